//! Handles what arrives on a link: answers to pending requests, and requests and messages for the request
//! handler.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use tokio::task::unconstrained;

use super::{LinkSession, RequestOutcome, SessionLife};
use crate::budget::BudgetShare;
use crate::envelope::{Envelope, EnvelopeBatch, PROBE, UNANSWERED};
use crate::error::LinkError;
use crate::identity::Lane;
use crate::request_handler::RequestHandler;

/// What a request adds to the budget beside its payload: the future that computes the answer.
const HANDLER_BYTES: usize = 1_024;

impl LinkSession {
    /// Handles a batch of the peer, in order: resolves pending requests, and passes requests and messages to
    /// the request handler `door`. Must run on the links' runtime.
    pub(crate) fn receive(self: &Arc<Self>, batch: EnvelopeBatch, door: &Arc<dyn RequestHandler>) {
        self.counters.received_envelopes.add(batch.envelopes.len());
        let cost = batch.cost_bytes() as u64;
        self.state.lock().window.credit(batch.credit_bytes);
        for envelope in batch.envelopes {
            self.take_in(envelope, door);
        }
        let mut state = self.state.lock();
        state.owed_bytes += cost;
        if !state.window.is_empty() || state.owed_bytes >= self.owed_bytes_max() {
            self.wake.notify_one();
        }
    }

    fn take_in(self: &Arc<Self>, envelope: Envelope, door: &Arc<dyn RequestHandler>) {
        let (node, lane) = (self.agreement.node, self.agreement.lane);
        let cost = envelope.cost_bytes() + HANDLER_BYTES;
        match envelope {
            Envelope::Request(id, PROBE, _) => self.answer(id, Ok(Bytes::new())),
            Envelope::Request(id, service, payload) => match self.budget.take(cost) {
                Some(share) => {
                    let mut answer = door.request(node, lane, service, payload);
                    let reply = HandlerReply {
                        session: Arc::clone(self),
                        id,
                        _share: share,
                        said: ReplyState::Nothing,
                    };
                    // Tasks begin in any order, and entries that overtake others would have to be sent again.
                    if lane == Lane::Log
                        && let Some(outcome) = unconstrained(&mut answer).now_or_never()
                    {
                        return reply.say(outcome);
                    }
                    tokio::spawn(async move { reply.say(answer.await) });
                }
                None => {
                    self.counters.overloads.add(1);
                    self.state.lock().window.push_anyway(Envelope::Busy(id));
                }
            },
            Envelope::Tell(PROBE, proofs) => self.state.lock().proofs = proofs,
            Envelope::Tell(service, payload) => door.tell(node, lane, service, payload),
            Envelope::Answer(id, payload) => self.resolve(id, Ok(payload)),
            Envelope::Failed(id, why) => self.resolve(id, Err(LinkError::Remote { why })),
            Envelope::Busy(id) => self.resolve(id, Err(LinkError::Busy { node })),
        }
    }

    fn resolve(&self, id: u64, outcome: RequestOutcome) {
        let waiting = self.state.lock().pending.remove(&id);
        if let Some(waiting) = waiting {
            // The caller may have stopped waiting.
            let _ = waiting.send(outcome);
        }
    }

    fn answer(&self, id: u64, outcome: Result<Bytes, String>) {
        if id == UNANSWERED {
            return;
        }
        let envelope = match outcome {
            Ok(payload) if payload.len() > self.payload_bytes_max => Envelope::failed(
                id,
                &format!(
                    "the answer of {} bytes is over the limit of {}",
                    payload.len(),
                    self.payload_bytes_max
                ),
            ),
            Ok(payload) => Envelope::Answer(id, payload),
            Err(why) => Envelope::failed(id, &why),
        };
        let mut state = self.state.lock();
        if state.life == SessionLife::Closed {
            return;
        }
        if state.window.push(envelope).is_err() {
            self.counters.overloads.add(1);
            state
                .window
                .push_anyway(Envelope::failed(id, "done, but too much waits for you to send the answer"));
        }
        drop(state);
        self.wake.notify_one();
    }
}

/// Guarantees that a peer's request gets an answer, even if its handler panics or is dropped.
struct HandlerReply {
    session: Arc<LinkSession>,
    id: u64,
    _share: BudgetShare,
    said: ReplyState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReplyState {
    Nothing,
    Something,
}

impl HandlerReply {
    fn say(mut self, outcome: Result<Bytes, String>) {
        self.said = ReplyState::Something;
        self.session.answer(self.id, outcome);
    }
}

impl Drop for HandlerReply {
    fn drop(&mut self) {
        if self.said == ReplyState::Nothing {
            self.session.answer(self.id, Err("the request was dropped without an answer".to_owned()));
        }
    }
}
