//! A shard for tests of its state machines: runs commands by script, and keeps what they write and tell.

use madang_model::id::UserId;
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{AuditAction, AuditRow, Effect, OutboxRow, Row, ServerAct, table};

use super::command::{AccountOp, Command, Op, Outcome, StampedBy};
use super::command_scope::ShardCounters;
use super::event::ShardEvent;
use super::rows::{MemoryBase, RowSet};
use super::shard;

/// One shard and its events so far.
#[derive(Default)]
pub(super) struct TestShard {
    pub(super) base: MemoryBase,
    counters: ShardCounters,
    pub(super) events: Vec<ShardEvent>,
    /// The time of the next command.
    pub(super) now: u64,
    pub(super) by: StampedBy,
}

impl TestShard {
    /// With the accounts of these users.
    pub(super) fn with_users(names: &[&str]) -> Self {
        let mut shard = Self::default();
        for name in names {
            shard.tell(name, sign_up(name)).unwrap();
        }
        shard
    }

    pub(super) fn apply(&mut self, op: Op) -> Outcome {
        let command = Command { at_ms: self.now, op, by: self.by };
        let mut rows = RowSet::new(&self.base);
        let outcome = shard::apply(&mut rows, &mut self.counters, &mut self.events, &command).unwrap();
        let writes = rows.into_writes();
        assert!(outcome.is_ok() || writes.is_empty(), "a refusal wrote {writes:?}");
        self.base.write(writes);
        outcome
    }

    /// Runs a command on an account.
    pub(super) fn tell(&mut self, who: &str, op: AccountOp) -> Outcome {
        self.apply(Op::User { user: user(who), op })
    }

    pub(super) fn load<K: TableKey, R: Row>(&self, table: Table<K, R>, key: K) -> Option<R> {
        RowSet::new(&self.base).load(table, key).unwrap()
    }

    /// The audit log, which must have only acts of the server key `shop`, or on it.
    pub(super) fn server_acts(&self) -> Vec<ServerAct> {
        let log = self.base.0.iter().filter(|((table, _), _)| *table == table::id::AUDIT);
        let act = |row: &[u8]| match AuditRow::decode(row).unwrap().act {
            AuditAction::Server { key, act, .. } if key == "shop" => act,
            other => panic!("{other:?}"),
        };
        log.map(|(_, row)| act(row)).collect()
    }

    /// The effects that wait for delivery, in order.
    pub(super) fn effects(&self) -> Vec<Effect> {
        let outbox = self.base.0.iter().filter(|((table, _), _)| *table == table::id::OUTBOX);
        outbox.map(|(_, row)| OutboxRow::decode(row).unwrap().effect).collect()
    }

    /// Delivers the effects that wait, and those that they cause, to this shard itself.
    pub(super) fn deliver_all(&mut self) {
        while !self.effects().is_empty() {
            for effect in self.take_effects() {
                self.apply(Op::Effect(effect)).unwrap();
            }
        }
    }

    /// Returns the effects that wait, which then do not wait any more.
    pub(super) fn take_effects(&mut self) -> Vec<Effect> {
        let effects = self.effects();
        self.base.0.retain(|(table, _), _| *table != table::id::OUTBOX);
        effects
    }
}

pub(super) fn user(name: &str) -> UserId {
    UserId::stored(name).unwrap()
}

pub(super) fn sign_up(name: &str) -> AccountOp {
    AccountOp::SignUp { display_name: name.into(), password_hash: "hash".into(), names: vec!["x".into()] }
}
