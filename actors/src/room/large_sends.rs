//! The large sends of a room that are not decided yet. If the sender of one has given up and repeats it, the repeat waits for
//! the first attempt. Proposed again, it would wait behind that attempt on a slow line, and time out too.

use std::sync::{Arc, Weak};

use madang_rules::command::{Op, Outcome, RoomOp, SecretOp};
use parking_lot::Mutex;

use crate::runtime::error::ActorError;
use crate::runtime::reply::ReplyTo;

/// A smaller command is not worth a copy.
const LARGE_BYTES_MIN: usize = 4096;

/// Bounded by the room's limit of commands in flight.
#[derive(Default)]
pub(super) struct LargeSends(Vec<Weak<LargeSend>>);

pub(super) struct LargeSend {
    op: Op,
    response: Mutex<Option<ReplyTo<Outcome>>>,
}

/// Who gets the outcome of a proposed command.
pub(super) enum OutcomeTaker {
    Sender(ReplyTo<Outcome>),
    NewestAttempt(Arc<LargeSend>),
}

impl LargeSends {
    /// `None`: the command is under way already, and `response` gets its outcome.
    pub(super) fn enter(&mut self, op: &Op, response: ReplyTo<Outcome>) -> Option<OutcomeTaker> {
        let Op::Room { op: in_room, .. } = op else { return Some(OutcomeTaker::Sender(response)) };
        let is_send = matches!(
            in_room.without_key(),
            RoomOp::Send { .. } | RoomOp::Secret(SecretOp::Send { .. } | SecretOp::Commit { .. })
        );
        if !is_send || op.approx_bytes() < LARGE_BYTES_MIN {
            return Some(OutcomeTaker::Sender(response));
        }
        self.0.retain(|send| send.strong_count() > 0);
        for send in self.0.iter().filter_map(Weak::upgrade) {
            let mut waiting = send.response.lock();
            if waiting.as_ref().is_some_and(ReplyTo::is_abandoned) && send.op == *op {
                *waiting = Some(response);
                return None;
            }
        }
        let send = Arc::new(LargeSend { op: op.clone(), response: Mutex::new(Some(response)) });
        self.0.push(Arc::downgrade(&send));
        Some(OutcomeTaker::NewestAttempt(send))
    }
}

impl OutcomeTaker {
    pub(super) fn send(self, result: Result<Outcome, ActorError>) {
        let response = match self {
            Self::Sender(response) => Some(response),
            Self::NewestAttempt(send) => send.response.lock().take(),
        };
        if let Some(response) = response {
            response.send(result);
        }
    }
}
