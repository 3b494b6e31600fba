//! A command in a room of 100,000 members looks up and writes as many rows as in a room of three.
//!
//! The state machine cannot iterate over members, since [`Base`] only looks up single rows; but it could look
//! up too many of them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};

use madang_model::StorageError;
use madang_model::row::table::TableKey;
use madang_model::row::{
    Ballot, Content, Everybody, Extra, MemberRow, MemberState, Mentions, Poll, PollChoice, Role, RoomKind,
    RoomRow, Row, Switch, table,
};

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{Command, MessageOp, Op, RoomOp, StandsIn};
use crate::command_scope::ShardCounters;
use crate::rows::{Base, MemoryBase, RowSet};
use crate::shard::apply;

const MANY: u64 = 100_000;

/// Counts the rows that are looked up.
struct Counting<'a> {
    base: &'a MemoryBase,
    lookups: AtomicUsize,
}

impl Base for Counting<'_> {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.lookups.fetch_add(1, Ordering::Relaxed);
        self.base.get(table, key)
    }
}

/// The cost of a command.
#[derive(Debug, PartialEq, Eq)]
struct Cost {
    lookups: usize,
    writes: usize,
    events: usize,
}

/// An open room with owner, jun, sora and `others` further members.
fn room_of(others: u64) -> TestRoom {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    for name in ["jun", "sora"] {
        yard.ok(name, RoomOp::Join);
    }
    yard.ok("owner", send("a", "hi"));
    let row = MemberRow::new(MemberState::Joined, Role::Member, 1, 0).encode().unwrap();
    let members = (0..others).map(|number| {
        let key = (&ROOM, &user(&format!("m{number}"))).key_bytes();
        ((table::id::MEMBER, key), Some(row.clone()))
    });
    let members: BTreeMap<_, _> = members.collect();
    yard.base.write(members);
    let room_row = RoomRow { joined: 3 + others, places_max: 3 * MANY, ..yard.room_row() };
    let key = table::ROOM.row_key(&ROOM);
    yard.base.write(BTreeMap::from([(key, Some(room_row.encode().unwrap()))]));
    yard
}

fn cost(yard: &TestRoom, who: &str, op: RoomOp) -> Cost {
    let base = Counting { base: &yard.base, lookups: AtomicUsize::new(0) };
    let mut rows = RowSet::new(&base);
    let (mut counters, mut events) = (ShardCounters::default(), Vec::new());
    let command = Command::by_node(1_000, Op::Room { room: ROOM, user: user(who), op });
    apply(&mut rows, &mut counters, &mut events, &command).unwrap().unwrap();
    let writes = rows.into_writes().len();
    Cost { lookups: base.lookups.into_inner(), writes, events: events.len() }
}

#[test]
fn what_is_done_in_a_room_of_100_000_costs_what_it_costs_in_a_room_of_three() {
    let (small, large) = (room_of(0), room_of(MANY));
    let calling = |users: &[&str], everybody| {
        let mentions = Mentions { users: users.iter().map(|name| user(name)).collect(), everybody };
        let extra = Some(Box::new(Extra { mentions, ..Extra::default() }));
        RoomOp::Send { cid: cid("b"), text: "hey".into(), after: None, extra, stands_in: StandsIn::Room }
    };
    let react =
        MessageOp::React {
            target: 4, emoji: madang_model::id::Emoji::parse("👍").unwrap(), to: Switch::On
        };
    for (who, op) in [
        ("newcomer", RoomOp::Join),
        ("jun", RoomOp::Leave),
        ("jun", send("b", "hello")),
        ("owner", calling(&[], Everybody::Yes)),
        ("owner", calling(&["jun", "sora"], Everybody::No)),
        ("jun", RoomOp::MarkRead(4)),
        ("jun", RoomOp::Mark(crate::command::MarkerMove::Room(4), madang_model::row::ReadPrivacy::Shown)),
        ("jun", RoomOp::MarkReceived(4)),
        ("jun", RoomOp::Message(react)),
        ("owner", RoomOp::Kick(user("jun"))),
        ("owner", RoomOp::Invite(user("newcomer"))),
    ] {
        let (few, many) = (cost(&small, who, op.clone()), cost(&large, who, op.clone()));
        assert_eq!((few.lookups, few.writes), (many.lookups, many.writes), "{op:?}");
        // In a large room members do not receive each other's read positions.
        assert!(many.events <= few.events, "{op:?}: {few:?} {many:?}");
        assert!(many.lookups <= 16 && many.writes <= 12 && many.events <= 8, "{op:?}: {many:?}");
    }
}

#[test]
fn a_vote_among_5_000_costs_what_the_second_one_costs() {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    let (choice, ballot) = (PollChoice::One, Ballot::Open);
    let content = Content::Poll(Poll { answers: vec!["a".into(), "b".into()], choice, ballot, for_ms: None });
    let extra = Extra { content, ..Extra::default() }.boxed();
    yard.ok(
        "owner",
        RoomOp::Send { cid: cid("p"), text: "?".into(), after: None, extra, stands_in: StandsIn::Room },
    );
    let vote = RoomOp::Message(MessageOp::Vote { target: 2, answers: [1].into() });
    let mut costs = Vec::new();
    for voters in [0..1, 1..5_000] {
        for voter in voters.map(|number| format!("voter{number}")) {
            yard.ok(&voter, RoomOp::Join);
            yard.ok(&voter, vote.clone());
        }
        let Cost { lookups, writes, events } = cost(&yard, "owner", vote.clone());
        costs.push((lookups, writes, events));
    }
    assert_eq!(costs[0], costs[1]);
    assert!(costs[1].0 <= 8 && (costs[1].1, costs[1].2) == (4, 1), "{costs:?}");
}
