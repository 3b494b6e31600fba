//! A recovery from shards of which one has lost a random run of rows.

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{self, SlotBy};
use madang_model::row::{Feature, MemberState, Nickname, Right, Role, RoomKind, RoomLife};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use super::history::{Step, everyday_history};
use super::{NOW_MS, SHARDS, agreement, folders, recover};
use crate::command::{Command, CrowdOp, Op, RoomOp, RoomSetup, ServerRoomOp};
use crate::reconcile::{Losses, Repair, Repairs, reconcile};
use crate::replay_tests::invariants::{count, rows};
use crate::rows::{MemoryBase, RowKey};
use crate::slots::SlotMap;
use crate::test_shard::{sign_up, user};

const ROOM: RoomId = RoomId([1; 16]);

fn together(shards: &[MemoryBase]) -> MemoryBase {
    MemoryBase(shards.iter().flat_map(|shard| shard.0.clone()).collect())
}

fn lose(shard: &mut MemoryBase, keys: &[RowKey]) -> Losses {
    let mut losses = Losses::default();
    for row @ (table, key) in keys {
        shard.0.remove(row);
        match table::slot_by(*table).unwrap() {
            SlotBy::Room => losses.add_room(RoomId(*key.first_chunk().unwrap()), "", *table),
            slot if slot == SlotBy::User || *table == table::id::SUSPENSION => {
                let name = str::from_utf8(key.split(|byte| *byte == 0).next().unwrap()).unwrap();
                losses.add_account(&UserId::stored(name).unwrap(), *table);
            }
            _ => losses.add_table(*table),
        }
    }
    losses
}

fn check(before: &MemoryBase, after: &MemoryBase, losses: &Losses) {
    let (rooms, members, were) =
        (rows(after, table::ROOM), rows(after, table::MEMBER), rows(before, table::MEMBER));
    for (room, row) in rooms.iter().filter(|(_, row)| row.life != RoomLife::Deleted) {
        assert_eq!(count(after, table::id::ROOM_LOG, room), row.last_seq - row.retention.expired.through);
        assert_eq!(count(after, table::id::MEMBER, room), row.joined + row.invited);
    }
    for (key, member) in &members {
        let was = were.get(key).expect("a new member");
        assert!(member.state == was.state || was.state == MemberState::Joined);
        assert!(member.role <= was.role || (member.role, was.role) == (Role::Owner, Role::Admin));
    }
    let text = losses.to_string();
    if !text.contains("messages") && !text.contains("account") {
        assert!(members.keys().eq(were.keys()), "{text}");
    }
    for key in rows(before, table::BAN).into_keys() {
        let is_closed = rooms.get(&key[..16]).is_none_or(|room| room.life != RoomLife::Live);
        assert!(is_closed || after.0.contains_key(&(table::id::BAN, key)), "a ban is lifted");
    }
    let (suspensions, accounts) = (rows(after, table::SUSPENSION), rows(after, table::USER));
    for (key, _) in rows(before, table::SUSPENSION).iter().filter(|(_, row)| row.until.holds(NOW_MS)) {
        assert!(suspensions.contains_key(key), "a suspension is lifted");
    }
    for (key, was) in rows(before, table::USER) {
        assert!(accounts[&key].password_hash.is_empty() || accounts[&key].password_hash == was.password_hash);
    }
}

#[test]
fn rooms_are_whole_after_any_run_of_rows_is_lost_and_nobody_gains_access() {
    let cases = (everyday_history(), prop::collection::vec((any::<Index>(), 1..16_usize), 8));
    let (mut seeded, mut made) = (TestRunner::deterministic(), Repairs::new());
    for case in 0..150 {
        let (steps, runs) = cases.new_tree(&mut seeded).unwrap().current();
        let mut before = folders(&steps, &[steps.len(); SHARDS as usize]);
        recover(&mut before);
        for (shard, (first, length)) in runs.into_iter().enumerate() {
            let (mut after, keys) = (before.clone(), before[shard].0.keys());
            let keys: Vec<RowKey> =
                keys.clone().skip(first.index(keys.len())).take(length).cloned().collect();
            let losses = lose(&mut after[shard], &keys);
            eprintln!("case {case}: {losses:?}");
            made.extend(reconcile(&mut after, SlotMap::new(SHARDS), &losses, NOW_MS).unwrap());
            agreement::check(&after);
            check(&together(&before), &together(&after), &losses);
        }
    }
    for repair in [Repair::LostEvent, Repair::Rebuilt, Repair::ArchivedRoom, Repair::LockedAccount] {
        assert!(made.contains_key(&repair), "{repair:?} was not tried");
    }
}

#[test]
fn a_password_ends_with_its_second_factor() {
    let steps = everyday_history().new_tree(&mut TestRunner::deterministic()).unwrap().current();
    let (mut shards, mut losses) = (folders(&steps, &[2; SHARDS as usize]), Losses::default());
    losses.add_account(&user("aa"), table::id::SECOND_FACTOR);
    reconcile(&mut shards, SlotMap::new(SHARDS), &losses, NOW_MS).unwrap();
    let accounts = rows(&together(&shards), table::USER);
    assert!(accounts.values().map(|row| row.password_hash.as_str()).eq(["", "hash"]));
}

/// All rows after these operations on a room, the loss of some of its rows, and a recovery.
fn recovered_room(ops: Vec<(&str, RoomOp)>, lost: &[RowKey]) -> MemoryBase {
    let run = |op| Step::Run(Box::new(Command::by_node(1, op)));
    let mut steps = Vec::new();
    for name in ["aa", "bb"] {
        steps.push(run(Op::User { user: user(name), op: sign_up(name) }));
    }
    for (name, op) in ops {
        steps.push(run(Op::Room { room: ROOM, user: user(name), op }));
        steps.push(Step::Deliver);
    }
    let slots = SlotMap::new(SHARDS);
    let mut shards = folders(&steps, &[steps.len(); SHARDS as usize]);
    let shard = &mut shards[usize::from(slots.of_room(&ROOM).0)];
    assert!(lost.iter().all(|key| shard.0.contains_key(key)));
    let losses = lose(shard, lost);
    reconcile(&mut shards, slots, &losses, NOW_MS).unwrap();
    together(&shards)
}

fn create_open_room() -> RoomOp {
    RoomOp::Create {
        kind: RoomKind::Open,
        title: "t".into(),
        topic: String::new(),
        members: Vec::new(),
        sort_title: "t".into(),
    }
}

#[test]
fn a_nickname_is_taken_exactly_if_its_member_still_has_it() {
    let named = |key| RoomOp::Crowd(CrowdOp::SetNickname(Some(Nickname { text: "n".into(), key })));
    let ops = vec![("aa", create_open_room()), ("bb", RoomOp::Join), ("aa", named(1)), ("bb", named(2))];
    let lost = [table::NICKNAME.row_key((&ROOM, 1)), table::MEMBER.row_key((&ROOM, &user("bb")))];
    let after = recovered_room(ops, &lost);
    let holders: Vec<UserId> = rows(&after, table::NICKNAME).into_values().map(|row| row.user).collect();
    assert_eq!(holders, [user("aa")]);
}

#[test]
fn a_room_that_a_key_has_taken_over_does_not_get_its_owner_back() {
    let op = Box::new(RoomOp::Crowd(CrowdOp::TakeOver { owner: user("aa"), terms: Vec::new() }));
    let ops = vec![("aa", create_open_room()), ("_server", RoomOp::ByOwningKey { key: "k".into(), op })];
    let lost = [table::ROOM_LOG.row_key((&ROOM, 2)), table::MEMBER.row_key((&ROOM, &user("aa")))];
    let after = recovered_room(ops, &lost);
    let roles: Vec<Role> = rows(&after, table::MEMBER).into_values().map(|row| row.role).collect();
    assert_eq!(roles, [Role::Member]);
}

#[test]
fn the_lost_row_of_a_frozen_open_room_of_a_key_has_its_settings_again() {
    let create = ServerRoomOp::Create {
        room_key: None,
        title: "t".into(),
        topic: String::new(),
        members: vec![user("aa")],
        custom: None,
        setup: Some(RoomSetup { terms: Vec::new(), places_max: None, open_as: Some("t".into()) }),
    };
    let freeze = Box::new(RoomOp::Crowd(CrowdOp::Restrain { slow_mode_s: None, is_frozen: Some(true) }));
    let ops = vec![
        ("_server", RoomOp::ByServer { key: "k".into(), op: create }),
        ("_server", RoomOp::ByKey { key: "k".into(), op: freeze }),
    ];
    let after = recovered_room(ops, &[table::ROOM.row_key(&ROOM)]);
    let row = rows(&after, table::ROOM).into_values().next().unwrap();
    assert_eq!((row.kind, row.rights.least(Right::Invite)), (RoomKind::Open, Role::Owner));
    assert!(row.is_frozen && !row.features.has(Feature::Presence), "{row:?}");
}
