//! No command, whoever sends it, exceeds the sender's role. The permissions are written down a second time
//! here, by their effect on the room instead of by the operation.

use std::collections::BTreeMap;

use madang_model::id::{LinkSecret, UserId};
use madang_model::row::{
    BanRow, EventBody, Feature, LinksRow, MemberRow, MemberState, Right, Role, RoomChange, RoomKind,
    RoomLife, RoomRow, Row, Switch, Until, table,
};
use proptest::prelude::*;

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{ModerationOp, Op, RoomOp, SweepOp};
use crate::rows::RowSet;

const PEOPLE: [&str; 5] = ["owner", "aa", "bb", "cc", "dd"];

/// The part of a room's state that permissions depend on.
#[derive(Debug, Clone, PartialEq)]
struct Picture {
    room_row: RoomRow,
    members: BTreeMap<UserId, MemberRow>,
    bans: BTreeMap<UserId, BanRow>,
    links: LinksRow,
}

fn look(yard: &TestRoom) -> Picture {
    let name = |key: &[u8]| UserId::parse(std::str::from_utf8(&key[16..]).unwrap()).unwrap();
    let of = |wanted| yard.base.0.iter().filter(move |((table, _), _)| *table == wanted);
    let members = of(table::id::MEMBER).map(|((_, key), row)| (name(key), MemberRow::decode(row).unwrap()));
    let bans = of(table::id::BAN).map(|((_, key), row)| (name(key), BanRow::decode(row).unwrap()));
    let links = RowSet::new(&yard.base).load(table::LINKS, &ROOM).unwrap().unwrap_or_default();
    Picture { room_row: yard.room_row(), members: members.collect(), bans: bans.collect(), links }
}

impl Picture {
    fn role(&self, user: &UserId) -> Option<Role> {
        self.members.get(user).filter(|row| row.state == MemberState::Joined).map(|row| row.role)
    }
}

fn person() -> impl Strategy<Value = UserId> {
    prop::sample::select(&PEOPLE[..]).prop_map(user)
}

fn role() -> impl Strategy<Value = Role> {
    prop::sample::select(vec![Role::Member, Role::Moderator, Role::Admin, Role::Owner])
}

fn until() -> impl Strategy<Value = Until> {
    prop_oneof![Just(Until::OVER), Just(Until::FOREVER), (1..400_u64).prop_map(Until)]
}

fn change() -> impl Strategy<Value = RoomChange> {
    let right = prop::sample::select(Right::ALL.to_vec());
    let feature = prop::sample::select(Feature::ALL.to_vec());
    prop_oneof![
        "[xy]".prop_map(|title| RoomChange { title: Some(title), ..RoomChange::default() }),
        (right, role()).prop_map(|right| RoomChange { rights: vec![right], ..RoomChange::default() }),
        feature.prop_map(|one| RoomChange { features: vec![(one, Switch::Off)], ..RoomChange::default() }),
        (0..2_u32).prop_map(|wait| RoomChange { slow_mode_s: Some(wait), ..RoomChange::default() }),
        (3..6_u64).prop_map(|places| RoomChange { places_max: Some(places), ..RoomChange::default() }),
    ]
}

fn admin_op() -> impl Strategy<Value = ModerationOp> {
    let secret = || (0..3_u8).prop_map(|secret| LinkSecret([secret; 16]));
    prop_oneof![
        6 => change().prop_map(|change| ModerationOp::Change { change: Box::new(change), sort_title: String::new() }),
        3 => (person(), until())
            .prop_map(|(target, until)| ModerationOp::Ban { target, until, reason: String::new(), for_ms: None }),
        2 => person().prop_map(ModerationOp::Unban),
        3 => (person(), until()).prop_map(|(target, until)| ModerationOp::Mute { target, until, for_ms: None }),
        2 => (secret(), until(), prop::option::of(1..3_u32))
            .prop_map(|(secret, until, uses_max)| ModerationOp::MakeLink { secret, until, uses_max, for_ms: None }),
        1 => secret().prop_map(|secret| ModerationOp::RevokeLink(super::links::link_id(&secret))),
        1 => Just(ModerationOp::Archive),
        2 => Just(ModerationOp::Unarchive),
    ]
}

fn op() -> impl Strategy<Value = RoomOp> {
    let say = (0..9_u8).prop_map(|id| send(cid(&id.to_string()).as_str(), "x"));
    let secret = (0..3_u8).prop_map(|secret| LinkSecret([secret; 16]));
    prop_oneof![
        4 => say,
        5 => Just(RoomOp::Join),
        2 => secret.prop_map(RoomOp::JoinByLink),
        1 => Just(RoomOp::Leave),
        2 => person().prop_map(RoomOp::Invite),
        1 => person().prop_map(RoomOp::Kick),
        5 => (person(), role()).prop_map(|(target, role)| RoomOp::SetRole(target, role)),
        8 => admin_op().prop_map(RoomOp::Moderation),
    ]
}

/// Checks the effect of one command against the sender's role.
fn check(who: &UserId, before: &Picture, after: &Picture, log: &[EventBody], now_ms: u64) {
    let mine = before.role(who);
    let at_least = |role| assert!(mine >= Some(role), "{who} is {mine:?} and did {log:?}");
    check_people(who, before, after);
    if before.room_row.title != after.room_row.title {
        at_least(before.room_row.rights.least(Right::Describe));
    }
    let configured = (before.room_row.slow_mode_s, before.room_row.places_max, before.room_row.features)
        != (after.room_row.slow_mode_s, after.room_row.places_max, after.room_row.features);
    if configured || before.room_row.life != after.room_row.life {
        at_least(Role::Admin);
    }
    for right in Right::ALL {
        let (was, is) = (before.room_row.rights.least(right), after.room_row.rights.least(right));
        if was != is {
            at_least(Role::Admin.max(was).max(is));
        }
    }
    for link in &after.links.links {
        if !before.links.links.iter().any(|known| known.id == link.id) {
            at_least(before.room_row.rights.least(Right::Invite));
        }
    }
    // An invitation may delete an expired ban.
    let lifted = |(user, ban): (&UserId, &BanRow)| ban.until.holds(now_ms) && !after.bans.contains_key(user);
    if before.bans.iter().any(lifted) {
        at_least(Role::Moderator);
    }
    if log.iter().any(EventBody::is_message) {
        at_least(before.room_row.rights.least(Right::Send));
        assert!(!before.members[who].muted.holds(now_ms), "{who} is muted and spoke");
    }
    if before.room_row.life == RoomLife::Archived && after.room_row.life == RoomLife::Archived {
        let quiet = |body: &EventBody| {
            !body.is_message()
                && !matches!(body, EventBody::Joined | EventBody::Invited { .. } | EventBody::Changed(_))
        };
        assert!(log.iter().all(quiet), "in the archive: {log:?}");
    }
}

/// Checks joins, departures, mutes and changes of roles.
fn check_people(who: &UserId, before: &Picture, after: &Picture) {
    let mine = before.role(who);
    let names = before.members.keys().chain(after.members.keys()).chain(after.bans.keys());
    for name in names.filter(|name| *name != who) {
        let (was, is) = (before.members.get(name), after.members.get(name));
        let new_ban = after.bans.get(name).is_some_and(|ban| before.bans.get(name) != Some(ban));
        let muted = was.is_some() && is.is_some() && was.map(|row| row.muted) != is.map(|row| row.muted);
        let handed_over = mine == Some(Role::Owner) && after.role(name) == Some(Role::Owner);
        if new_ban || was.is_some() && is.is_none() || muted && !handed_over {
            assert!(mine >= Some(Role::Moderator), "{who} {mine:?} against {name}");
            assert!(mine > was.map(|row| row.role), "{who} {mine:?} against {name} {was:?}");
        }
        if was.is_none() && is.is_some() {
            assert!(mine >= Some(before.room_row.rights.least(Right::Invite)), "{who} invited {name}");
        }
        if let (Some(was), Some(is)) = (was, is)
            && was.role != is.role
        {
            assert!(mine >= Some(Role::Admin) && mine > Some(was.role), "{who} {mine:?} {was:?} {is:?}");
            assert!(mine > Some(is.role) || handed_over, "{who} {mine:?} {was:?} {is:?}");
        }
    }
    // Users can join as a member, or as the owner of an empty room, but never raise their own role.
    if let Some(is) = after.role(who) {
        let first = before.room_row.joined == 0;
        assert!(mine.map_or(is == Role::Member || first, |mine| is <= mine), "{who} {mine:?} {is:?}");
    }
}

/// In every state: exactly one owner while there are members, and no banned members.
fn check_state(picture: &Picture, now_ms: u64) {
    let inside = picture.members.values().filter(|row| row.state == MemberState::Joined);
    let owners = inside.clone().filter(|row| row.role == Role::Owner).count();
    assert_eq!(owners, usize::from(inside.count() > 0), "{picture:?}");
    assert_eq!(picture.room_row.bans, picture.bans.len() as u64);
    assert!(picture.bans.keys().all(|user| !picture.members.contains_key(user)), "at {now_ms}: {picture:?}");
}

proptest! {
    #[test]
    fn no_command_does_what_the_role_does_not_allow(
        open: bool,
        commands in prop::collection::vec((person(), op()), 1..120),
    ) {
        let mut yard = TestRoom::of(if open { RoomKind::Open } else { RoomKind::Group }, &["aa", "bb"]);
        for (who, op) in commands {
            let (before, logged) = (look(&yard), yard.log().len());
            let outcome = yard.run(who.as_str(), op);
            let (after, log) = (look(&yard), yard.log());
            let log: Vec<EventBody> = log.into_iter().skip(logged).map(|(_, body)| body).collect();
            prop_assert!(outcome.is_ok() || before == after);
            check(&who, &before, &after, &log, yard.now);
            check_state(&after, yard.now);
        }
    }

    #[test]
    fn a_deleted_room_stays_deleted_whatever_is_asked(commands in prop::collection::vec((person(), op()), 1..40)) {
        let mut yard = TestRoom::of(RoomKind::Open, &["aa"]);
        yard.ok("owner", RoomOp::Moderation(ModerationOp::Delete));
        let before = yard.base.clone();
        for (who, op) in commands {
            prop_assert!(yard.run(who.as_str(), op).is_err());
        }
        prop_assert_eq!(&yard.base, &before);
        let users = vec![user("owner"), user("aa")];
        yard.apply(Op::Sweep(SweepOp::Members { room: ROOM, users })).unwrap();
        prop_assert!(look(&yard).members.is_empty());
    }
}
