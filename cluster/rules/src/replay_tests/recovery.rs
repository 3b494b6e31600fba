//! A recovery from shards of random ages. The seeds are fixed, so that a failure repeats.

mod agreement;
mod damage;
mod history;

use std::collections::BTreeMap;

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{Effect, PushDueRow, RoomKind, RoomNotifications, Row, table};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use self::history::{Step, everyday_history, wild_history};
use super::{Replica, accounts, files, invariants, people};
use crate::command::{AccountOp, Command, NotificationOp, Op, RoomOp, SecretOp};
use crate::command_scope::COUNTERS_KEY;
use crate::direct_room::direct_room;
use crate::ownership::slot_of_op;
use crate::reconcile::{Losses, OfflineShard, Repair, Repairs, TablePage, reconcile};
use crate::rows::{MemoryBase, RowKey};
use crate::slots::SlotMap;
use crate::strategies::secret::{device, open_session, publish};
use crate::test_shard::{sign_up, user};

const SHARDS: u16 = 8;
/// The time of the recovery: some suspensions and bans have ended then.
const NOW_MS: u64 = 1_000;

/// Pages are tiny, so that every table has several.
impl OfflineShard for MemoryBase {
    fn page(&self, table: u8, after: &[u8]) -> Result<TablePage, StorageError> {
        let rows = self.0.range((table, [after, &[0]].concat())..).take_while(|((of, _), _)| *of == table);
        Ok(rows.take(3).map(|((_, key), row)| (key.clone(), row.clone())).collect())
    }

    fn store(&mut self, writes: BTreeMap<RowKey, Option<Vec<u8>>>) -> Result<(), StorageError> {
        self.write(writes);
        Ok(())
    }
}

/// A running cluster.
struct Shards(Vec<Replica>);

impl Shards {
    fn run(&mut self, command: &Command) {
        let shard = SlotMap::new(SHARDS).of_slot(slot_of_op(&command.op).unwrap());
        self.0[usize::from(shard.0)].run(std::slice::from_ref(command), 1);
    }

    fn take_effects(&mut self) -> Vec<Effect> {
        let mut effects = Vec::new();
        for shard in &mut self.0 {
            for (key, row) in invariants::rows(&shard.base, table::OUTBOX) {
                shard.base.0.remove(&(table::id::OUTBOX, key));
                effects.push(row.effect);
            }
        }
        effects
    }

    fn folder(&self, shard: usize) -> MemoryBase {
        let mut rows = self.0[shard].base.clone();
        // A new cluster does not get the notifications that waited.
        rows.0.retain(|(table, _), _| *table != table::id::PUSH_QUEUE);
        for (key, row) in invariants::rows(&rows, table::PUSH_DUE) {
            rows.0.insert((table::id::PUSH_DUE, key), PushDueRow { due_ms: 0, ..row }.encode().unwrap());
        }
        rows.0.insert((table::id::SHARD, COUNTERS_KEY.to_vec()), self.0[shard].counters.encode().unwrap());
        rows
    }
}

/// Each shard as it was after its number of steps. After none it is lost.
fn folders(steps: &[Step], ages: &[usize]) -> Vec<MemoryBase> {
    let mut shards = Shards(ages.iter().map(|_| Replica::default()).collect());
    let mut folders = vec![MemoryBase::default(); ages.len()];
    for (done, step) in (1..).zip(steps) {
        match step {
            Step::Run(command) => shards.run(command),
            Step::Deliver => {
                for effect in shards.take_effects() {
                    shards.run(&Command::by_node(1, Op::Effect(effect)));
                }
            }
        }
        for shard in (0..ages.len()).filter(|shard| ages[*shard] == done) {
            folders[shard] = shards.folder(shard);
        }
    }
    folders
}

fn recover(shards: &mut [MemoryBase]) -> Repairs {
    reconcile(shards, SlotMap::new(SHARDS), &Losses::default(), NOW_MS).unwrap()
}

#[test]
fn shards_of_random_ages_agree_after_a_recovery_and_nobody_reads_more_than_before() {
    let ages = prop::collection::vec(prop::option::weighted(0.6, any::<Index>()), usize::from(SHARDS));
    let cases = (prop_oneof![3 => everyday_history(), 1 => wild_history()], ages);
    let (mut seeded, mut made) = (TestRunner::deterministic(), Repairs::new());
    for case in 0..600 {
        let (steps, ages) = cases.new_tree(&mut seeded).unwrap().current();
        let age = |age: &Option<Index>| age.map_or(steps.len(), |age| age.index(steps.len()));
        let ages: Vec<usize> = ages.iter().map(age).collect();
        eprintln!("case {case}: {ages:?} of {} steps", steps.len());
        let before = folders(&steps, &ages);
        let mut after = before.clone();
        for (repair, count) in recover(&mut after) {
            *made.entry(repair).or_default() += count;
        }
        agreement::check(&after);
        agreement::check_access(&before, &after);
        for shard in &after {
            invariants::check(shard, &[]);
            people::check(shard);
            accounts::check(shard);
            files::check(shard);
        }
        assert_eq!(recover(&mut after), Repairs::new(), "a second recovery finds nothing");
    }
    assert_eq!(made.len(), Repair::FileTotal as usize + 1, "not every kind of repair was tried: {made:?}");
}

#[test]
fn a_direct_room_stays_closed_though_its_shard_has_lost_that() {
    let (slots, me) = (SlotMap::new(SHARDS), user("aa"));
    let mut others = (0..100).map(|number| user(&format!("b{number}")));
    let other = others.find(|other| slots.of_room(&direct_room(&me, other)) != slots.of_user(&me)).unwrap();
    let room = direct_room(&me, &other);
    let run = |op| Step::Run(Box::new(Command::by_node(1, op)));
    let (title, topic, sort_title) = (String::new(), String::new(), String::new());
    let create =
        RoomOp::Create { kind: RoomKind::Direct, title, topic, members: vec![other.clone()], sort_title };
    let steps = [
        run(Op::User { user: me.clone(), op: sign_up("aa") }),
        run(Op::User { user: other.clone(), op: sign_up(other.as_str()) }),
        run(Op::Room { room, user: me.clone(), op: create }),
        Step::Deliver,
        run(Op::Room { room, user: me, op: RoomOp::CloseDirect }),
        Step::Deliver,
    ];
    let mut ages = [steps.len(); SHARDS as usize];
    ages[usize::from(slots.of_room(&room).0)] = 4;
    assert_eq!(recover(&mut folders(&steps, &ages)).get(&Repair::Departure), Some(&1));
}

#[test]
fn a_secret_room_and_its_member_agree_whichever_shard_is_older() {
    let (slots, me) = (SlotMap::new(SHARDS), user("aa"));
    let room = (1..100)
        .map(|byte| RoomId([byte; 16]))
        .find(|room| slots.of_room(room) != slots.of_user(&me))
        .unwrap();
    let run = |op| Step::Run(Box::new(Command::by_node(1, op)));
    let of_me = |op| run(Op::User { user: me.clone(), op });
    let (title, topic) = (String::new(), String::new());
    let create = SecretOp::Create { kind: RoomKind::Group, title, topic, members: Vec::new() };
    let steps = [
        of_me(sign_up("aa")),
        run(Op::Room { room, user: me.clone(), op: RoomOp::Secret(create) }),
        Step::Deliver,
        of_me(open_session(1)),
        of_me(publish(device(1), 1, 2)),
        Step::Deliver,
        of_me(open_session(2)),
        of_me(publish(device(2), 1, 2)),
        Step::Deliver,
    ];
    for of_room in 0..=steps.len() {
        for of_user in 0..=steps.len() {
            let mut ages = [of_user; SHARDS as usize];
            ages[usize::from(slots.of_room(&room).0)] = of_room;
            let mut shards = folders(&steps, &ages);
            recover(&mut shards);
            agreement::check(&shards);
            for shard in &shards {
                invariants::check(shard, &[]);
            }
        }
    }
}

#[test]
fn a_room_has_its_subscribers_choice_whichever_shard_is_older() {
    let (slots, me) = (SlotMap::new(SHARDS), user("aa"));
    let mut rooms = (1..100).map(|byte| RoomId([byte; 16]));
    let room = rooms.find(|room| slots.of_room(room) != slots.of_user(&me)).unwrap();
    let [of_room, of_user] = [slots.of_room(&room), slots.of_user(&me)].map(|shard| usize::from(shard.0));
    let run = |op| Step::Run(Box::new(Command::by_node(1, op)));
    let of_me = |op| run(Op::User { user: me.clone(), op });
    let (title, topic, sort_title) = (String::new(), String::new(), String::new());
    let op = RoomOp::Create { kind: RoomKind::Group, title, topic, members: Vec::new(), sort_title };
    let mut steps = vec![of_me(sign_up("aa")), run(Op::Room { room, user: me.clone(), op }), Step::Deliver];
    for notify in [RoomNotifications::ChosenAll, RoomNotifications::Nothing] {
        steps.extend([of_me(AccountOp::Notification(NotificationOp::SetRoom(room, notify))), Step::Deliver]);
    }
    for (room_age, user_age, expected) in
        [(3, 5, Some(true)), (7, 5, Some(true)), (5, 7, Some(false)), (5, 3, None)]
    {
        let mut ages = [user_age; SHARDS as usize];
        ages[of_room] = room_age;
        let mut shards = folders(&steps, &ages);
        recover(&mut shards);
        let copy = invariants::rows(&shards[of_room], table::SUBSCRIBER).into_values().next();
        assert_eq!(copy.map(|row| row.is_on), expected, "{room_age} and {user_age}");
        assert!(
            invariants::rows(&shards[of_user], table::USER_ROOM).values().all(|row| row.subscription == copy)
        );
    }
}

#[test]
fn shards_of_one_age_need_no_repair() {
    let (histories, mut seeded) = (everyday_history(), TestRunner::deterministic());
    for case in 0..200 {
        let steps = histories.new_tree(&mut seeded).unwrap().current();
        let mut shards = folders(&steps, &[steps.len(); SHARDS as usize]);
        assert_eq!(recover(&mut shards), Repairs::new(), "case {case}");
        agreement::check(&shards);
    }
}
