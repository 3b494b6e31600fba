//! The read markers of rooms and threads, by script.

use madang_model::row::{
    DefaultRetention, EditedTo, Extra, Forward, InThread, MemberRow, Mentions, ReadPrivacy, Retention,
    RoomKind, Switch, ThreadCounts, UnreadCounts, table,
};

use super::THREAD_MARKERS_MAX;
use super::markers::UNFOLLOWED_THREADS_MAX;
use super::test_room::{ROOM, TestRoom, cid, create, user};
use super::threads::THREAD_FOLLOWERS_MAX;
use crate::command::{MarkerMove, MessageOp, Op, Refusal, Reply, RoomOp, StandsIn, SweepOp};
use crate::direct_room::direct_room;
use crate::event::ShardEvent;
use crate::rows::RowSet;

fn room() -> TestRoom {
    let mut room = TestRoom::of(RoomKind::Open, &[]);
    room.ok("jun", RoomOp::Join);
    room.ok("sora", RoomOp::Join);
    room
}

fn naming(users: &[&str]) -> Mentions {
    Mentions { users: users.iter().map(|name| user(name)).collect(), ..Mentions::default() }
}

fn in_thread(root: u64, named: &[&str]) -> Extra {
    Extra { thread: Some(InThread { root, number: 0 }), mentions: naming(named), ..Extra::default() }
}

fn message(id: u64, extra: Extra) -> RoomOp {
    let extra = extra.boxed();
    let stands_in = if extra.is_some() { StandsIn::ByContent } else { StandsIn::Room };
    RoomOp::Send { cid: cid(&id.to_string()), text: "x".into(), after: None, extra, stands_in }
}

fn say(room: &mut TestRoom, who: &str, extra: Extra) -> u64 {
    let seq = room.room_row().last_seq + 1;
    room.ok(who, message(seq, extra));
    seq
}

fn mark(room: &mut TestRoom, who: &str, moved: MarkerMove) -> Reply {
    room.ok(who, RoomOp::Mark(moved, ReadPrivacy::Shown))
}

fn row(room: &TestRoom, who: &str) -> MemberRow {
    RowSet::new(&room.base).load(table::MEMBER, (&ROOM, &user(who))).unwrap().unwrap()
}

fn followed(room: &TestRoom, who: &str) -> Vec<u64> {
    row(room, who).counters(&room.room_row()).threads.iter().map(|thread| thread.root).collect()
}

#[test]
fn a_followed_thread_is_read_by_its_own_marker_and_any_other_with_the_room() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let reply = say(&mut room, "sora", in_thread(root, &[]));
    let plain = say(&mut room, "sora", Extra::default());
    assert_eq!(mark(&mut room, "owner", MarkerMove::Room(plain)), Reply::Marked(None));
    mark(&mut room, "jun", MarkerMove::Room(plain));
    assert!(row(&room, "jun").has_read(reply, Some(root)));
    let last_seq = say(&mut room, "owner", Extra::default());
    let owner = row(&room, "owner");
    assert!(owner.has_read(plain, None) && !owner.has_read(reply, Some(root)), "nor does writing read it");

    let threads = vec![ThreadCounts { root, read_seq: last_seq, unread: 0, mentions: 0 }];
    let (read_seq, room_read_seq) = (last_seq, last_seq);
    let counts =
        UnreadCounts { last_seq, version: 3, read_seq, room_read_seq, threads, ..UnreadCounts::default() };
    let read = mark(&mut room, "owner", MarkerMove::Thread { root, seq: reply });
    assert_eq!(read, Reply::Marked(Some(Box::new(counts))));
    assert_eq!(row(&room, "owner").shown_seq, plain, "a thread moves no receipt");
    room.events.clear();
    assert_eq!(mark(&mut room, "owner", MarkerMove::Thread { root, seq: reply }), read);
    assert_eq!(room.events, [], "a repeat changes nothing");

    for all in [RoomOp::MarkRead(99), RoomOp::Mark(MarkerMove::All(99), ReadPrivacy::Private)] {
        let reply = say(&mut room, "sora", in_thread(root, &[]));
        mark(&mut room, "owner", MarkerMove::Room(reply));
        assert!(!row(&room, "owner").has_read_all(&room.room_row()));
        room.ok("owner", all);
        assert!(row(&room, "owner").has_read_all(&room.room_row()));
    }
    let nested = RoomOp::Mark(MarkerMove::Thread { root: reply, seq: 99 }, ReadPrivacy::Shown);
    assert_eq!(room.run("owner", nested), Err(Refusal::NoThread));
}

#[test]
fn a_thread_that_is_only_read_is_not_followed() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let reply = say(&mut room, "sora", in_thread(root, &[]));
    mark(&mut room, "jun", MarkerMove::Thread { root, seq: reply });
    assert!(row(&room, "jun").has_read(reply, Some(root)) && !row(&room, "jun").has_read(root, None));
    let later = say(&mut room, "sora", in_thread(root, &[]));
    mark(&mut room, "jun", MarkerMove::Room(later));
    assert_eq!(row(&room, "jun").markers.threads, []);
}

#[test]
fn a_forward_and_a_reply_only_in_a_thread_read_nothing_of_the_room() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let mention = say(&mut room, "owner", Extra { mentions: naming(&["jun"]), ..Extra::default() });
    let reply = say(&mut room, "sora", in_thread(root, &[]));
    let forward = Some(Forward { room: ROOM, seq: root, user: user("owner"), at_ms: 1 });
    say(&mut room, "jun", Extra { forward, ..Extra::default() });
    let own = say(&mut room, "jun", in_thread(root, &[]));
    let jun = row(&room, "jun");
    assert!(!jun.has_read(mention, None) && jun.has_read(reply, Some(root)));
    assert_eq!((jun.mentions, jun.markers.inexact_through), (vec![mention], own));
    say(&mut room, "jun", Extra { reply: Some(root), ..in_thread(root, &[]) });
    let jun = row(&room, "jun");
    assert!(
        jun.has_read_all(&room.room_row()) && jun.markers.inexact_through == 0,
        "this one stands in the room"
    );
}

#[test]
fn a_reply_writes_only_the_rows_of_new_followers() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let reply = say(&mut room, "sora", in_thread(root, &["nobody"]));
    assert_eq!(["owner", "sora", "jun"].map(|who| followed(&room, who)), [vec![root], vec![root], vec![]]);
    let to = Box::new(EditedTo {
        text: "y".into(),
        data: None,
        mentions: naming(&["jun"]),
        live: None,
        details: None,
    });
    room.ok("sora", RoomOp::Message(MessageOp::Edit { target: reply, cid: None, to }));
    assert_eq!(followed(&room, "jun"), [root]);

    let others = |room: &TestRoom| [row(room, "owner"), row(room, "jun")];
    let before = others(&room);
    room.events.clear();
    say(&mut room, "sora", in_thread(root, &[]));
    assert_eq!(others(&room), before);
    assert!(matches!(room.events.as_slice(), [ShardEvent::Room(_), ShardEvent::Marked { .. }]));
}

#[test]
fn commands_of_older_formats_begin_no_markers() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let (extra, stands_in) = (in_thread(root, &[]).boxed(), StandsIn::Thread);
    room.ok("sora", RoomOp::Send { cid: cid("old"), text: "x".into(), after: None, extra, stands_in });
    let to = Box::new(EditedTo {
        text: "y".into(),
        data: None,
        mentions: naming(&["jun"]),
        live: None,
        details: None,
    });
    room.ok("sora", RoomOp::Message(MessageOp::Edit { target: root + 1, cid: None, to }));
    room.ok("jun", RoomOp::MarkRead(99));
    assert!(["owner", "sora", "jun"].iter().all(|who| row(&room, who).markers.is_empty()));
    assert_eq!(row(&room, "sora").read_seq, root + 1);
}

#[test]
fn both_follow_the_threads_of_a_direct_room() {
    let room = direct_room(&user("jun"), &user("minji"));
    let mut shard = TestRoom::default();
    for op in
        [create(RoomKind::Direct, &["minji"]), message(1, Extra::default()), message(2, in_thread(2, &[]))]
    {
        shard.apply(Op::Room { room, user: user("jun"), op }).unwrap();
    }
    let key = (&room, &user("minji"));
    let minji = RowSet::new(&shard.base).load(table::MEMBER, key).unwrap().unwrap();
    assert_eq!(minji.markers.of_thread(2).map(|thread| thread.follows), Some(Switch::On));
}

#[test]
fn the_oldest_thread_makes_way_and_expired_ones_go() {
    let mut room = room();
    let mut roots = Vec::new();
    for _ in 0..=THREAD_MARKERS_MAX {
        let root = say(&mut room, "owner", Extra::default());
        say(&mut room, "sora", in_thread(root, &["jun"]));
        roots.push(root);
    }
    assert_eq!(followed(&room, "jun"), roots[1..]);
    mark(&mut room, "jun", MarkerMove::Thread { root: roots[0], seq: u64::MAX });
    assert_eq!(followed(&room, "jun"), roots[1..], "reading another thread pushes none out");

    room.now += 2 * 3_600_000;
    let default = DefaultRetention { limits: Retention { days: 0, messages: 2 }, longer: Switch::Off };
    room.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default })).unwrap();
    assert_eq!(followed(&room, "jun"), roots[THREAD_MARKERS_MAX..]);
    mark(&mut room, "jun", MarkerMove::Room(u64::MAX));
    assert_eq!(row(&room, "jun").markers.threads.len(), 1);
}

#[test]
fn marking_as_unread_moves_one_marker_back_and_no_receipt() {
    let mut room = room();
    let first = say(&mut room, "owner", Extra::default());
    let reply = say(&mut room, "sora", in_thread(first, &[]));
    let second = say(&mut room, "owner", Extra::default());
    mark(&mut room, "jun", MarkerMove::All(second));
    room.events.clear();
    mark(&mut room, "jun", MarkerMove::Unread(reply));
    let jun = row(&room, "jun");
    assert!(!jun.has_read(reply, Some(first)) && jun.has_read(second, None));
    mark(&mut room, "jun", MarkerMove::Unread(second));
    let jun = row(&room, "jun");
    assert_eq!((jun.unread(&room.room_row()), jun.read_seq, jun.shown_seq), (1, reply, second));
    assert!(matches!(room.events.as_slice(), [ShardEvent::Marked { .. }, ShardEvent::Marked { .. }]));
    let unread = |seq| RoomOp::Mark(MarkerMove::Unread(seq), ReadPrivacy::Shown);
    assert_eq!(room.run("jun", unread(1)), Err(Refusal::NoMessage));
    assert_eq!(room.run("stranger", unread(first)), Err(Refusal::NotMember));
}

#[test]
fn an_unfollowed_thread_is_read_and_only_a_new_mention_or_an_own_act_follows_it_again() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    let old = say(&mut room, "sora", in_thread(root, &["owner"]));
    let edit = |target, text: &str| {
        let mentions = naming(&["owner"]);
        let to = Box::new(EditedTo { text: text.into(), data: None, mentions, live: None, details: None });
        RoomOp::Message(MessageOp::Edit { target, cid: None, to })
    };
    mark(&mut room, "owner", MarkerMove::Unfollow(root));
    assert!(row(&room, "owner").has_read(old, Some(root)));
    let plain = say(&mut room, "sora", in_thread(root, &[]));
    room.ok("sora", edit(old, "a typo less"));
    assert!(followed(&room, "owner").is_empty());

    let by_key = RoomOp::ByKey { key: "shop".into(), op: Box::new(message(102, in_thread(root, &[]))) };
    for (who, op) in [
        ("sora", message(100, in_thread(root, &["owner"]))),
        ("sora", edit(plain, "now with a name")),
        ("owner", message(101, in_thread(root, &[]))),
        ("owner", by_key),
        ("owner", RoomOp::Mark(MarkerMove::Unread(plain), ReadPrivacy::Shown)),
        ("owner", RoomOp::Mark(MarkerMove::Follow(root), ReadPrivacy::Shown)),
    ] {
        let case = format!("{op:?}");
        room.ok(who, op);
        assert_eq!(followed(&room, "owner"), [root], "{case}");
        assert!(!row(&room, "owner").markers.has_unfollowed(root), "{case}");
        mark(&mut room, "owner", MarkerMove::Unfollow(root));
        assert!(followed(&room, "owner").is_empty(), "{case}");
    }
    assert!(room.overlay(root).followers.is_empty());
}

#[test]
fn unfollowed_threads_are_bounded_and_expire_with_their_roots() {
    let mut room = room();
    let mut roots = Vec::new();
    for _ in 0..=UNFOLLOWED_THREADS_MAX {
        let root = say(&mut room, "owner", Extra::default());
        mark(&mut room, "jun", MarkerMove::Unfollow(root));
        roots.push(root);
    }
    assert_eq!(row(&room, "jun").markers.unfollowed, roots[1..]);
    room.now += 2 * 3_600_000;
    let default = DefaultRetention { limits: Retention { days: 0, messages: 2 }, longer: Switch::Off };
    room.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default })).unwrap();
    mark(&mut room, "jun", MarkerMove::Room(u64::MAX));
    let through = room.room_row().retention.expired.through;
    assert!(through > roots[1]);
    roots.retain(|root| *root > through);
    assert_eq!(row(&room, "jun").markers.unfollowed, roots);
}

#[test]
fn the_followers_of_a_thread_are_bounded_and_outlive_its_root() {
    let mut room = room();
    let root = say(&mut room, "owner", Extra::default());
    say(&mut room, "sora", in_thread(root, &[]));
    let follow = RoomOp::Mark(MarkerMove::Follow(root), ReadPrivacy::Shown);
    for number in 0..THREAD_FOLLOWERS_MAX {
        room.ok(&format!("user{number}"), RoomOp::Join);
        room.ok(&format!("user{number}"), follow.clone());
    }
    room.ok("user0", follow.clone());
    assert!(matches!(room.run("jun", follow.clone()), Err(Refusal::TooMany { .. })));
    room.ok("user0", RoomOp::Leave);
    room.ok("jun", follow);
    room.ok("owner", RoomOp::Message(MessageOp::Delete { target: root }));
    let followers = room.overlay(root).followers;
    assert_eq!((followers.len(), followers.last()), (THREAD_FOLLOWERS_MAX, Some(&user("jun"))));
}

#[test]
fn what_moves_markers_keeps_its_bytes() {
    fn hex(value: &impl serde::Serialize) -> String {
        rmp_serde::to_vec(value).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
    }
    let thread = MarkerMove::Thread { root: 2, seq: 3 };
    let moves = [MarkerMove::All(1), MarkerMove::Room(2), thread, MarkerMove::Unread(4)];
    assert_eq!(hex(&moves), "9481a1310181a1320281a13392020381a13404");
    assert_eq!(hex(&RoomOp::Mark(MarkerMove::All(1), ReadPrivacy::Shown)), "81a33133339281a13101a131");
    assert_eq!(hex(&[MarkerMove::Follow(5), MarkerMove::Unfollow(6)]), "9281a1350581a13606");
    assert_eq!(hex(&StandsIn::ByContent), "a133");
    assert_eq!(hex(&StandsIn::ByContentAtEnd), "a134");
    let counts = UnreadCounts {
        last_seq: 1,
        version: 2,
        read_seq: 3,
        room_read_seq: 4,
        unread: 5,
        mentions: 6,
        unread_in_threads: 7,
        threads: vec![ThreadCounts { root: 8, read_seq: 9, unread: 10, mentions: 11 }],
    };
    assert_eq!(hex(&Reply::Marked(Some(Box::new(counts)))), "81a33133319801020304050607919408090a0b");
    let event =
        ShardEvent::Marked { user: user("jun"), room: ROOM, moved: Some(MarkerMove::All(1)), counts: None };
    assert_eq!(hex(&event), format!("81a2393194a36a756ec410{}81a13101c0", "01".repeat(16)));
}
