//! The rows of a backup are those of one moment, on all nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::Bytes;
use madang_cluster::{BackupCheck, BackupRow, ClusterOptions, meta_row, unpack_part};
use madang_model::id::{RoomId, ShardId};
use madang_model::row::{Effect, MemberRow, MemberState, OutboxRow, Row, UserRoomRow, table};
use madang_rules::command::{AccountOp, Op, RoomOp};
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::ownership::slot_of_row;
use madang_test_support::{ask_until, wait_for};

use crate::support::LIMIT;
use crate::support::*;

const PEOPLE: u8 = 8;
const ROOMS: u8 = 8;
/// So many backups usually have a contradiction, if there can be one. It depends on chance.
const BACKUPS: usize = 6;

/// The rows of all groups, as an operator's program gets them.
async fn back_up(node: &TestNode) -> Vec<BackupRow> {
    let operator = operator(node);
    let begin = || async {
        match operator.begin_backup(1).await {
            // While one split follows the other, a new shard is often without a leader. The program asks again too.
            Err(_) if node.cluster.slots().has_grown() => None,
            cut => Some(cut.unwrap()),
        }
    };
    let cut = wait_for("the backup begins", LIMIT, begin).await;
    let mut rows: Vec<BackupRow> = Vec::new();
    for group in 0..u16::try_from(cut.nodes.len()).unwrap() {
        let first = rows.len();
        let (mut after, mut check) = (Bytes::new(), BackupCheck::default());
        loop {
            let parts = operator.backup_parts(&cut, group, after.clone()).await.unwrap();
            let Some(last) = parts.last() else { break };
            after = last.last_key.clone();
            for part in &parts {
                let packed = operator.backup_part(&cut, group, part).await.unwrap();
                let part = unpack_part(&packed).unwrap();
                part.iter().for_each(|row| check.row(row).unwrap());
                rows.extend(part);
            }
        }
        assert!(check.finish().is_empty(), "a shard contradicts itself");
        let slots = meta_row(&rows).unwrap().slots();
        assert_eq!(usize::from(slots.shards()) + 1, cut.nodes.len(), "META has other shards than the backup");
        for slot in rows[first..].iter().filter_map(|(key, _)| slot_of_row(key[0], &key[1..])) {
            assert_eq!(slots.of_slot(slot), ShardId(group - 1), "a row is in another shard");
        }
    }
    operator.end_backup(&cut).await.unwrap();
    rows
}

/// Users and rooms, by the bytes of their ids.
type Joined = BTreeSet<(Vec<u8>, Vec<u8>)>;

/// Who is in which room: as the rooms know it, and as the users' lists will once the outbox is delivered.
fn joined(rows: &[BackupRow]) -> (Joined, Joined) {
    let (mut members, mut listed) = (Joined::new(), BTreeMap::new());
    let of =
        |wanted: u8| rows.iter().filter(move |(key, _)| key[0] == wanted).map(|(key, row)| (&key[1..], row));
    for (key, row) in of(table::id::MEMBER) {
        if MemberRow::decode(row).unwrap().state == MemberState::Joined {
            members.insert((key[16..].to_vec(), key[..16].to_vec()));
        }
    }
    for (key, row) in of(table::id::USER_ROOM) {
        let (user, room) = key.split_at(key.len() - 16);
        let row = UserRoomRow::decode(row).unwrap();
        listed.insert((user[..user.len() - 1].to_vec(), room.to_vec()), (row.room_seq, row.state));
    }
    for (_, row) in of(table::id::OUTBOX) {
        if let Effect::UserRoom { user, room, state, room_seq, .. } = OutboxRow::decode(row).unwrap().effect {
            let known = listed.entry((user.as_str().into(), room.0.to_vec())).or_insert((0, None));
            if known.0 < room_seq {
                *known = (room_seq, state);
            }
        }
    }
    let listed = listed.into_iter().filter(|(_, (_, state))| *state == Some(MemberState::Joined));
    (members, listed.map(|(key, _)| key).collect())
}

/// Lets people join and leave rooms all the time, and backs up meanwhile. Answers how many backups agree before
/// one does not. Right before each, `splits` more shards are asked for.
async fn agreeing(fault: FaultSwitch, backups: usize, splits: u16) -> usize {
    let nodes = three_as(&ClusterOptions { fault_switch: fault, ..ClusterOptions::default() }).await;
    let cluster = &nodes[0].cluster;
    for number in 0..PEOPLE {
        let user = user(&format!("user{number}"));
        let op = AccountOp::SignUp { display_name: "U".into(), password_hash: "x".into(), names: vec![] };
        cluster.propose(cluster.slots().of_user(&user), Op::User { user, op }).await.unwrap().unwrap();
    }
    let rooms: Vec<RoomId> = (0..ROOMS).map(|number| RoomId([number; 16])).collect();
    for id in rooms.clone() {
        let op = Op::Room { room: id, user: user("user0"), op: room() };
        cluster.propose(cluster.slots().of_room(&id), op).await.unwrap().unwrap();
    }
    let (stop, steps) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicU64::new(0)));
    let restless = (1..PEOPLE).map(|number| {
        let (cluster, rooms) = (nodes[usize::from(number) % 3].cluster.clone(), rooms.clone());
        let (stop, steps, user) = (stop.clone(), steps.clone(), user(&format!("user{number}")));
        tokio::spawn(async move {
            while !stop.load(Ordering::Relaxed) {
                for op in [RoomOp::Join, RoomOp::Leave] {
                    for room in &rooms {
                        let op = Op::Room { room: *room, user: user.clone(), op: op.clone() };
                        let _ = cluster.propose(cluster.slots().of_room(room), op).await;
                        steps.fetch_add(1, Ordering::Relaxed);
                    }
                }
            }
        })
    });
    let restless: Vec<_> = restless.collect();
    let (mut agree, mut wanted) = (0, cluster.slots().shards());
    for number in 0..backups {
        let before = steps.load(Ordering::Relaxed);
        if splits > 0 {
            wanted += splits;
            operator(&nodes[0]).want_shards(wanted).await.unwrap();
            ask_until("a split begins", LIMIT, async || cluster.slots().shards() > wanted - splits).await;
        }
        let (members, listed) = joined(&back_up(&nodes[number % 3]).await);
        assert!(!members.is_empty());
        if members != listed {
            break;
        }
        agree += 1;
        ask_until("people go on", LIMIT, async || steps.load(Ordering::Relaxed) > before + 50).await;
    }
    stop.store(true, Ordering::Relaxed);
    for task in restless {
        task.await.unwrap();
    }
    agree
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_lists_nobody_in_a_room_that_does_not_know_them() {
    assert_eq!(agreeing(FaultSwitch::None, BACKUPS, 0).await, BACKUPS);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_that_meets_splits_has_each_row_in_the_shard_that_its_meta_names() {
    assert_eq!(agreeing(FaultSwitch::None, BACKUPS, 3).await, BACKUPS);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_common_moment_backups_contradict_themselves() {
    assert!(agreeing(FaultSwitch::BackupWithoutCut, 10 * BACKUPS, 0).await < 10 * BACKUPS);
}
