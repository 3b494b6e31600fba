//! Rooms with a crowd, by script: nicknames, watch links, freezing, and open rooms of keys.

use madang_model::id::{Emoji, LinkSecret, SessionId};
use madang_model::row::{
    Ballot, ChosenAnswers, Content, EventBody, Extra, Feature, MemberName, MemberRow, Nickname, Poll,
    PollChoice, Right, Role, RoomChange, RoomKind, RoomLife, RoomLink, Switch, Until, WatchTerms, table,
};

use super::links::{holds, link_id};
use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    CrowdOp, ImportOp, MessageOp, ModerationOp, Refusal, RoomOp, RoomSetup, ServerRoomOp, StandsIn,
};
use crate::event::{RoomEvent, ShardEvent};
use crate::watch_change::WatchChange;

const SECRET: LinkSecret = LinkSecret([5; 16]);
const LINK_MS: u64 = 60_000;

/// An open room with the members `jun` and `sora`, and the moderator `mod`.
fn hall() -> TestRoom {
    let mut room = TestRoom::of(RoomKind::Open, &[]);
    for name in ["jun", "sora", "mod"] {
        room.ok(name, RoomOp::Join);
    }
    room.ok("owner", RoomOp::SetRole(user("mod"), Role::Moderator));
    room
}

/// Names with the same first letter count as written alike.
fn nickname(text: &str) -> RoomOp {
    let key = u64::from(text.as_bytes()[0]);
    RoomOp::Crowd(CrowdOp::SetNickname(Some(Nickname { text: text.into(), key })))
}

fn reset(target: &str) -> RoomOp {
    RoomOp::Crowd(CrowdOp::ResetNickname(user(target)))
}

fn freeze(to: Switch) -> RoomOp {
    RoomOp::Crowd(CrowdOp::Restrain { slow_mode_s: None, is_frozen: Some(to == Switch::On) })
}

fn change(change: RoomChange) -> RoomOp {
    RoomOp::Moderation(ModerationOp::Change { change: Box::new(change), sort_title: String::new() })
}

fn preview(to: Switch) -> RoomOp {
    change(RoomChange { features: vec![(Feature::Preview, to)], ..RoomChange::default() })
}

fn ban(target: &str) -> RoomOp {
    let target = user(target);
    RoomOp::Moderation(ModerationOp::Ban {
        target,
        until: Until::FOREVER,
        reason: String::new(),
        for_ms: None,
    })
}

fn mute(target: &str) -> RoomOp {
    RoomOp::Moderation(ModerationOp::Mute { target: user(target), until: Until::FOREVER, for_ms: None })
}

fn watch_link(key: Option<SessionId>) -> RoomOp {
    let terms = WatchTerms { has_files: false, has_signals: true, key };
    RoomOp::Crowd(CrowdOp::MakeWatchLink { secret: SECRET, for_ms: LINK_MS, terms })
}

fn revoke() -> RoomOp {
    RoomOp::Moderation(ModerationOp::RevokeLink(link_id(&SECRET)))
}

fn take_over(owner: &str) -> RoomOp {
    RoomOp::Crowd(CrowdOp::TakeOver { owner: user(owner), terms: vec![7] })
}

fn by_key(op: RoomOp) -> RoomOp {
    RoomOp::ByKey { key: "shop".into(), op: Box::new(op) }
}

fn by_owning_key(op: RoomOp) -> RoomOp {
    RoomOp::ByOwningKey { key: "shop".into(), op: Box::new(op) }
}

fn member(room: &TestRoom, who: &str) -> Option<MemberRow> {
    room.load(table::MEMBER, (&ROOM, &user(who)))
}

fn only_link(room: &TestRoom) -> RoomLink {
    let mut links = room.load(table::LINKS, &ROOM).unwrap().links;
    assert_eq!(links.len(), 1);
    links.remove(0)
}

/// The feed's copy of the newest event.
fn newest(room: &TestRoom) -> RoomEvent {
    let found = room.events.iter().rev().find_map(|event| match event {
        ShardEvent::Room(event) => Some(RoomEvent::clone(event)),
        _ => None,
    });
    found.unwrap()
}

fn newest_name(room: &TestRoom) -> Option<String> {
    newest(room).name.map(|name| name.text)
}

/// The tables of the rows that contain the text.
fn tables_with(room: &TestRoom, text: &str) -> Vec<u8> {
    let mut tables = Vec::new();
    for ((table, _), row) in &room.base.0 {
        if row.windows(text.len()).any(|part| part == text.as_bytes()) {
            tables.push(*table);
        }
    }
    tables
}

#[test]
fn a_nickname_belongs_to_one_member_until_that_member_takes_another() {
    let mut room = hall();
    room.ok("jun", nickname("Tiger"));
    assert_eq!(room.run("sora", nickname("TIGER")), Err(Refusal::NicknameTaken));
    room.ok("jun", nickname("TIGER"));
    assert_eq!(room.run("sora", nickname("Tiger")), Err(Refusal::NicknameTaken));
    room.ok("jun", nickname("Crane"));
    room.ok("sora", nickname("Tiger"));
    assert_eq!(room.run("sora", nickname("Crane")), Err(Refusal::NicknameTaken));
}

#[test]
fn a_nickname_leaves_no_trace_however_it_ends() {
    for (who, op) in [
        ("jun", RoomOp::Crowd(CrowdOp::SetNickname(None))),
        ("jun", RoomOp::Leave),
        ("jun", RoomOp::LeaveForGood { successor: None }),
        ("mod", RoomOp::Kick(user("jun"))),
        ("mod", ban("jun")),
        ("mod", reset("jun")),
    ] {
        let mut room = hall();
        room.ok("jun", send("a", "hello"));
        room.ok("jun", nickname("Tiger"));
        room.ok("jun", send("b", "hello"));
        assert_eq!(tables_with(&room, "Tiger"), [table::id::MEMBER]);
        room.ok(who, op.clone());
        assert!(tables_with(&room, "Tiger").is_empty(), "{op:?}");
        assert_eq!(room.load(table::NICKNAME, (&ROOM, u64::from(b'T'))), None, "{op:?}");
        room.ok("sora", nickname("Tiger"));
    }
}

#[test]
fn only_a_member_who_takes_part_in_an_open_room_sets_a_nickname() {
    assert_eq!(TestRoom::of(RoomKind::Group, &[]).run("owner", nickname("Tiger")), Err(Refusal::NotOpen));
    let mut room = hall();
    assert_eq!(room.run("hana", nickname("Tiger")), Err(Refusal::NotMember));
    room.ok("mod", mute("jun"));
    assert!(matches!(room.run("jun", nickname("Tiger")), Err(Refusal::Muted { .. })));
    room.ok("mod", freeze(Switch::On));
    assert_eq!(room.run("sora", nickname("Tiger")), Err(Refusal::Frozen));
    room.ok("mod", nickname("Tiger"));
    room.ok("owner", RoomOp::Moderation(ModerationOp::Archive));
    assert_eq!(room.run("owner", nickname("Crane")), Err(Refusal::Archived));
}

#[test]
fn a_moderator_resets_the_nicknames_of_lower_roles() {
    let mut room = hall();
    room.ok("owner", nickname("Crane"));
    room.ok("jun", RoomOp::Crowd(CrowdOp::CopyDisplayName("Jun".into())));
    room.ok("jun", nickname("Tiger"));
    assert_eq!(room.run("sora", reset("jun")), Err(Refusal::Forbidden));
    assert_eq!(room.run("mod", reset("owner")), Err(Refusal::Forbidden));
    assert_eq!(room.run("mod", reset("hana")), Err(Refusal::NotMember));
    room.ok("mod", reset("jun"));
    let event = newest(&room);
    assert_eq!(event.row.user, user("mod"));
    assert_eq!(event.row.body, EventBody::Named { target: user("jun") });
    let shown = MemberName { text: "Jun".into(), is_nickname: false, role: Role::Member };
    assert_eq!(event.name, Some(Box::new(shown)));
    room.ok("mod", reset("jun"));
    assert_eq!(room.room_row().last_seq, event.seq, "a repeat logs nothing");
}

#[test]
fn the_feed_has_the_name_with_messages_and_with_changes_of_name_and_role() {
    let mut room = hall();
    room.ok("jun", send("a", "hello"));
    assert_eq!(newest_name(&room), None);
    room.ok("jun", RoomOp::Crowd(CrowdOp::CopyDisplayName("Jun".into())));
    room.ok("jun", send("b", "hello"));
    assert_eq!(newest_name(&room).as_deref(), Some("Jun"));
    room.ok("jun", nickname("Tiger"));
    assert_eq!(newest(&room).row.body, EventBody::Named { target: user("jun") });
    assert_eq!(newest_name(&room).as_deref(), Some("Tiger"));
    room.ok("owner", RoomOp::SetRole(user("jun"), Role::Admin));
    let shown = MemberName { text: "Tiger".into(), is_nickname: true, role: Role::Admin };
    assert_eq!(newest(&room).name, Some(Box::new(shown)));
}

#[test]
fn names_that_nobody_shows_yet_log_no_event() {
    let mut room = hall();
    let last_seq = room.room_row().last_seq;
    room.ok("jun", RoomOp::Crowd(CrowdOp::CopyDisplayName("Jun".into())));
    room.ok("jun", nickname("Tiger"));
    assert_eq!(room.room_row().last_seq, last_seq);
    room.ok("jun", send("a", "hello"));
    assert_eq!(newest_name(&room).as_deref(), Some("Tiger"));
}

#[test]
fn a_watch_link_needs_an_admin_and_a_preview_and_admits_nobody() {
    let mut group = TestRoom::of(RoomKind::Group, &[]);
    group.ok("owner", preview(Switch::On));
    assert_eq!(group.run("owner", watch_link(None)), Err(Refusal::NotOpen));
    let mut room = hall();
    assert_eq!(room.run("owner", watch_link(None)), Err(Refusal::FeatureOff));
    room.ok("owner", preview(Switch::On));
    assert_eq!(room.run("mod", watch_link(None)), Err(Refusal::Forbidden));
    room.ok("owner", watch_link(None));
    let link = only_link(&room);
    room.ok("owner", watch_link(None));
    assert_eq!(only_link(&room), link, "a repeat changes nothing");
    assert_eq!(room.run("hana", RoomOp::JoinByLink(SECRET)), Err(Refusal::LinkExpired));
}

#[test]
fn a_watch_link_holds_until_its_end_while_its_creator_is_an_admin() {
    let mut room = hall();
    room.ok("owner", preview(Switch::On));
    room.ok("owner", RoomOp::SetRole(user("jun"), Role::Admin));
    room.ok("jun", watch_link(None));
    let link = only_link(&room);
    let holds_at =
        |room: &TestRoom, now_ms| holds(&room.room_row(), &link, member(room, "jun").as_ref(), now_ms);
    assert!(holds_at(&room, link.made_ms + LINK_MS - 1));
    assert!(!holds_at(&room, link.made_ms + LINK_MS + 1));
    room.ok("owner", RoomOp::SetRole(user("jun"), Role::Moderator));
    assert!(!holds_at(&room, link.made_ms));
}

#[test]
fn only_the_revocation_of_a_watch_link_is_logged() {
    let mut room = hall();
    room.ok("owner", preview(Switch::On));
    let last_seq = room.room_row().last_seq;
    let invitation =
        ModerationOp::MakeLink { secret: SECRET, until: Until::FOREVER, uses_max: None, for_ms: None };
    room.ok("owner", RoomOp::Moderation(invitation));
    room.ok("owner", revoke());
    room.ok("owner", watch_link(None));
    room.ok("mod", revoke());
    assert_eq!(room.room_row().last_seq, last_seq);
    room.ok("owner", revoke());
    room.ok("owner", revoke());
    assert_eq!(room.room_row().last_seq, last_seq + 1);
    assert_eq!(room.entry(last_seq + 1).body, EventBody::WatchLinkRevoked { link: link_id(&SECRET) });
}

#[test]
fn a_moderator_sets_slow_mode_and_freezes_but_configures_nothing() {
    let mut room = hall();
    let slow = RoomOp::Crowd(CrowdOp::Restrain { slow_mode_s: Some(5), is_frozen: None });
    assert_eq!(room.run("jun", slow.clone()), Err(Refusal::Forbidden));
    room.ok("mod", slow);
    room.ok("mod", freeze(Switch::On));
    let row = room.room_row();
    assert_eq!((row.slow_mode_s, row.is_frozen), (5, true));
    room.ok("mod", freeze(Switch::On));
    assert_eq!(room.room_row().last_seq, row.last_seq, "a repeat logs nothing");
    let signals = change(RoomChange { signals: Some(vec!["heart".into()]), ..RoomChange::default() });
    assert_eq!(room.run("mod", signals.clone()), Err(Refusal::Forbidden));
    room.ok("owner", signals);
    assert_eq!(room.room_row().signals, ["heart"]);
    room.ok("owner", mute("mod"));
    assert!(matches!(room.run("mod", freeze(Switch::Off)), Err(Refusal::Muted { .. })));
}

#[test]
fn in_a_frozen_room_members_only_take_back_what_they_have_done() {
    let mut room = hall();
    let answers = vec!["a".to_owned(), "b".to_owned()];
    let content =
        Content::Poll(Poll { answers, choice: PollChoice::One, ballot: Ballot::Open, for_ms: None });
    let extra = Extra { content, ..Extra::default() }.boxed();
    room.ok(
        "jun",
        RoomOp::Send { cid: cid("p"), text: "?".into(), after: None, extra, stands_in: StandsIn::Room },
    );
    let target = room.room_row().last_seq;
    let vote = |answers: ChosenAnswers| RoomOp::Message(MessageOp::Vote { target, answers });
    let react = |to| RoomOp::Message(MessageOp::React { target, emoji: Emoji::parse("👍").unwrap(), to });
    room.ok("jun", vote(ChosenAnswers::from([0])));
    room.ok("jun", react(Switch::On));
    room.ok("mod", freeze(Switch::On));
    for op in [send("a", "hello"), vote(ChosenAnswers::from([1])), react(Switch::On)] {
        assert_eq!(room.run("sora", op.clone()), Err(Refusal::Frozen), "{op:?}");
        room.ok("mod", op);
    }
    room.ok("jun", vote(ChosenAnswers::new()));
    room.ok("jun", react(Switch::Off));
    room.ok("jun", RoomOp::Message(MessageOp::DeleteCounted { target }));
    room.ok("mod", freeze(Switch::Off));
    room.ok("sora", send("a", "hello"));
}

#[test]
fn a_key_takes_a_room_from_its_owner_for_good() {
    let mut room = hall();
    let kick = RoomOp::Kick(user("owner"));
    assert_eq!(room.run("_server", by_owning_key(kick.clone())), Err(Refusal::Forbidden));
    assert_eq!(room.run("mod", take_over("owner")), Err(Refusal::Forbidden));
    assert_eq!(room.run("owner", by_key(take_over("owner"))), Err(Refusal::Forbidden));
    assert_eq!(room.run("_server", take_over("owner")), Err(Refusal::Forbidden));
    assert_eq!(room.run("_server", by_key(take_over("owner"))), Err(Refusal::NoRoom));
    room.ok("_server", by_owning_key(take_over("jun")));
    assert!(!room.room_row().has_server_row, "jun is not the owner");

    room.ok("_server", by_owning_key(take_over("owner")));
    assert_eq!(room.role("owner"), Some(Role::Admin));
    assert!(room.base.0.contains_key(&table::ROOM_TERM.row_key((7, &ROOM))));
    room.ok("_server", by_key(kick));
    for name in ["jun", "sora", "mod"] {
        room.ok(name, RoomOp::Leave);
    }
    room.ok("owner", RoomOp::Join);
    assert_eq!(room.role("owner"), Some(Role::Member));
}

#[test]
fn a_repeated_import_gives_no_owner_to_a_room_that_was_taken_over() {
    let mut room = TestRoom::of(RoomKind::Open, &[]);
    room.ok("_server", by_owning_key(take_over("owner")));
    room.ok("owner", RoomOp::Leave);
    let members = vec![user("owner")];
    let admit = ImportOp::Admit {
        members: members.clone(),
        kind: RoomKind::Open,
        life: RoomLife::Live,
        sort_title: String::new(),
    };
    room.ok("operator", RoomOp::Import(admit));
    assert_eq!(room.role("owner"), None);
    room.ok("operator", RoomOp::Import(ImportOp::Enter(members)));
    assert_eq!(room.role("owner"), Some(Role::Member));
}

#[test]
fn an_open_room_of_a_key_is_in_the_directory_and_has_no_owner() {
    let mut room = TestRoom::default();
    let create = ServerRoomOp::Create {
        room_key: Some("stream".into()),
        title: "Live".into(),
        topic: String::new(),
        members: Vec::new(),
        custom: None,
        setup: Some(RoomSetup { terms: vec![7], places_max: None, open_as: Some("live".into()) }),
    };
    room.ok("_server", RoomOp::ByServer { key: "shop".into(), op: create });
    let row = room.room_row();
    assert_eq!((row.kind, row.rights.least(Right::Invite)), (RoomKind::Open, Role::Owner));
    assert!(!row.features.has(Feature::Presence));
    assert!(room.base.0.contains_key(&table::DIRECTORY.row_key(("live", &ROOM))));
    room.ok("jun", RoomOp::Join);
    assert_eq!(room.role("jun"), Some(Role::Member));

    room.ok("_server", by_key(preview(Switch::On)));
    room.ok("_server", by_key(watch_link(Some(SessionId([1; 16])))));
    assert!(holds(&room.room_row(), &only_link(&room), None, room.now));
    assert_eq!(room.run("_server", by_key(nickname("Tiger"))), Err(Refusal::Forbidden));
    assert_eq!(room.role("_server"), None);
}

#[test]
fn each_change_of_what_watchers_may_do_is_an_event() {
    let mut room = hall();
    room.ok("owner", preview(Switch::On));
    room.ok("owner", watch_link(None));
    let kinds = vec!["heart".to_owned()];
    let signals = change(RoomChange { signals: Some(kinds.clone()), ..RoomChange::default() });
    // The last column says whether somebody must not get the later events.
    for (who, op, expected, is_end) in [
        ("jun", send("a", "hello"), None, false),
        ("mod", freeze(Switch::On), None, false),
        ("hana", RoomOp::Join, Some(WatchChange::Joined(user("hana"))), false),
        ("mod", mute("hana"), Some(WatchChange::Muted(user("hana"))), false),
        ("owner", signals, Some(WatchChange::Signals(kinds)), false),
        ("hana", RoomOp::Leave, Some(WatchChange::Left(user("hana"))), true),
        ("mod", RoomOp::Kick(user("jun")), Some(WatchChange::Left(user("jun"))), true),
        ("mod", ban("stranger"), Some(WatchChange::Banned(user("stranger"))), true),
        ("owner", revoke(), Some(WatchChange::LinkRevoked(link_id(&SECRET))), true),
        ("owner", preview(Switch::Off), Some(WatchChange::PreviewEnded), true),
        ("owner", preview(Switch::On), None, false),
        ("owner", RoomOp::Moderation(ModerationOp::Archive), Some(WatchChange::PreviewEnded), true),
        ("owner", RoomOp::Moderation(ModerationOp::Delete), Some(WatchChange::Deleted), true),
    ] {
        room.ok(who, op);
        let event = newest(&room);
        assert_eq!((event.watch_change(), event.ends_membership()), (expected, is_end), "{event:?}");
    }
}
