//! The state machine of a shard. It applies one command at a time; the results are an outcome, rows and
//! events. A refused command changes nothing.

use madang_model::StorageError;
use madang_model::row::table;

use super::command_scope::{CommandScope, CommandStop, ShardCounters};
use super::rows::RowSet;
use super::time::ClockStep;
use super::{account, effect, notice, own_webhooks, reindex, room, staff, sweep};
use crate::command::{Command, Op, Outcome, Refusal, Reply, StampedBy};
use crate::event::ShardEvent;
use crate::ownership::slot_of_op;
use crate::slots::Slot;
use crate::split;

/// Applies one command. Errors: only if the state cannot be read or written; then the shard must stop, and
/// the rows of the batch must not be written.
pub fn apply(
    rows: &mut RowSet<'_>,
    counters: &mut ShardCounters,
    events: &mut Vec<ShardEvent>,
    command: &Command,
) -> Result<Outcome, StorageError> {
    if cfg!(debug_assertions) {
        rows.slot = slot_of_op(&command.op);
    }
    let bytes_before = rows.bytes();
    let pos_before = counters.pos;
    let events_before = events.len();
    let outcome = run(rows, counters, events, command);
    rows.slot = None;
    debug_assert!(
        !matches!(outcome, Ok(Err(_))) || rows.bytes() == bytes_before,
        "invariant: a refused command writes no row"
    );
    debug_assert!(
        positions_grow(pos_before, events.iter().skip(events_before), counters.pos),
        "invariant: pos grows with each event"
    );
    outcome
}

fn run(
    rows: &mut RowSet<'_>,
    counters: &mut ShardCounters,
    events: &mut Vec<ShardEvent>,
    command: &Command,
) -> Result<Outcome, StorageError> {
    let Command { at_ms, by, .. } = *command;
    if is_given_away(counters, &command.op) {
        return Ok(Err(Refusal::OtherShard));
    }
    if by == StampedBy::Cluster && counters.time.get_or_insert_default().advance(at_ms) == ClockStep::Back {
        // Wakes the leader's sweeper, which corrects the timestamps written while the clock was ahead.
        events.push(ShardEvent::Sweep);
    }
    let mut scope = CommandScope {
        rows,
        at_ms,
        by,
        counters,
        events,
        outbox: Vec::new(),
        key: None,
        is_key_owner: false,
        is_backdated: false,
    };
    let done = match &command.op {
        Op::Room { room, user, op } => room::decide(&mut scope, room, user, op),
        Op::User { user, op } => account::decide(&mut scope, user, op),
        Op::Notifications(page) => account::decide_page(&mut scope, page).map(|()| None),
        Op::NameIdentity { identity, user, instead_of, tokens_until_ms } => {
            let before = (instead_of.as_ref(), *tokens_until_ms);
            Ok(account::identity::name(&mut scope, identity, user, before)?).map(|()| None)
        }
        Op::Staff { by, standing, op } => staff::decide(&mut scope, by, *standing, op).map(|()| None),
        Op::OwnWebhook { owner, op } => own_webhooks::decide(&mut scope, owner, op).map(|()| None),
        Op::Effect(effect) => effect::apply_effect(&mut scope, effect).map(|()| None),
        Op::Sweep(op) => sweep::decide(&mut scope, op).map(|()| None),
        Op::Reindex(op) => reindex::decide(&mut scope, op).map(|()| None),
        Op::Noticed(pos) => Ok(notice::save_position(&mut scope, *pos)?).map(|()| None),
        Op::OutboxDone(ids) => {
            for id in ids {
                scope.rows.remove(table::OUTBOX, *id);
            }
            Ok(None)
        }
        Op::Split(op) => {
            split::decide(&mut scope, op);
            Ok(None)
        }
        Op::Meta(_) => Err(Refusal::WrongGroup.into()),
    };
    match done {
        Ok(reply) => Ok(Ok(reply.unwrap_or(Reply::Done { outbox: scope.outbox }))),
        Err(CommandStop::Refused(refusal)) => Ok(Err(refusal)),
        Err(CommandStop::Failed(error)) => Err(error),
    }
}

/// Whether a split has given the command's rows, or some of them, to another shard.
fn is_given_away(counters: &ShardCounters, op: &Op) -> bool {
    match op {
        Op::Notifications(page) => {
            page.iter().any(|(user, _)| counters.has_given_away(|| Some(Slot::of_user(user))))
        }
        op => counters.has_given_away(|| slot_of_op(op)),
    }
}

/// Whether the events of rooms have growing positions, above `before` and up to `after`.
fn positions_grow<'a>(before: u64, events: impl Iterator<Item = &'a ShardEvent>, after: u64) -> bool {
    let mut last = before;
    for event in events {
        let ShardEvent::Room(event) = event else { continue };
        if event.row.pos <= last {
            return false;
        }
        last = event.row.pos;
    }
    last <= after
}
