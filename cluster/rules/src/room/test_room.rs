//! A room for tests of its state machine: runs commands by script and collects the events.

use std::ops::{Deref, DerefMut};

use madang_model::id::{Cid, RoomId};
use madang_model::row::{AnnotationsRow, EventBody, EventRow, Role, RoomKind, RoomRow, table};

use crate::command::{Op, Outcome, Reply, RoomOp, StandsIn};
use crate::event::ShardEvent;
use crate::rows::RowSet;
use crate::test_shard::TestShard;
pub(super) use crate::test_shard::user;

pub(super) const ROOM: RoomId = RoomId([1; 16]);

/// A shard with one room.
#[derive(Default)]
pub(super) struct TestRoom(TestShard);

impl Deref for TestRoom {
    type Target = TestShard;

    fn deref(&self) -> &TestShard {
        &self.0
    }
}

impl DerefMut for TestRoom {
    fn deref_mut(&mut self) -> &mut TestShard {
        &mut self.0
    }
}

impl TestRoom {
    pub(super) fn of(kind: RoomKind, members: &[&str]) -> Self {
        let mut yard = Self::default();
        yard.ok("owner", create(kind, members));
        yard
    }

    pub(super) fn run(&mut self, who: &str, op: RoomOp) -> Outcome {
        self.now += 10;
        self.apply(Op::Room { room: ROOM, user: user(who), op })
    }

    pub(super) fn ok(&mut self, who: &str, op: RoomOp) -> Reply {
        self.run(who, op).unwrap()
    }

    pub(super) fn room_row(&self) -> RoomRow {
        RowSet::new(&self.base).load(table::ROOM, &ROOM).unwrap().unwrap()
    }

    pub(super) fn role(&self, who: &str) -> Option<Role> {
        let row = RowSet::new(&self.base).load(table::MEMBER, (&ROOM, &user(who)));
        row.unwrap().map(|row| row.role)
    }

    pub(super) fn unread(&mut self, who: &str) -> u64 {
        match self.ok(who, RoomOp::MarkRead(0)) {
            Reply::Read { unread, .. } => unread,
            other => panic!("{other:?}"),
        }
    }

    /// The current content of an event in the log.
    pub(super) fn entry(&self, seq: u64) -> EventRow {
        RowSet::new(&self.base).load(table::ROOM_LOG, (&ROOM, seq)).unwrap().unwrap()
    }

    /// The annotations of a message.
    pub(super) fn overlay(&self, seq: u64) -> AnnotationsRow {
        let row = RowSet::new(&self.base).load(table::ANNOTATIONS, (&ROOM, seq));
        row.unwrap().unwrap_or_default()
    }

    /// How many unread messages mention a user.
    pub(super) fn mentions(&mut self, who: &str) -> u64 {
        match self.ok(who, RoomOp::MarkRead(0)) {
            Reply::Read { mentions, .. } => mentions,
            other => panic!("{other:?}"),
        }
    }

    pub(super) fn log(&self) -> Vec<(u64, EventBody)> {
        let room = self.events.iter().filter_map(|event| match event {
            ShardEvent::Room(event) => Some((event.seq, event.row.body.clone())),
            _ => None,
        });
        room.collect()
    }
}

pub(super) fn cid(cid: &str) -> Cid {
    Cid::parse(cid).unwrap()
}

pub(super) fn create(kind: RoomKind, members: &[&str]) -> RoomOp {
    let members = members.iter().map(|name| user(name)).collect();
    RoomOp::Create { kind, title: "t".into(), topic: String::new(), members, sort_title: String::new() }
}

pub(super) fn send(id: &str, text: &str) -> RoomOp {
    RoomOp::Send { cid: cid(id), text: text.into(), after: None, extra: None, stands_in: StandsIn::Room }
}
