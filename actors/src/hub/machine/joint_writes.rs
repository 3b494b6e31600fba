//! Lets a message's event and the response to its sender leave in one write.
//!
//! The two reach this thread by different ways, in either order. On a thread with many senders the first stays in the
//! session's queue until the second comes, or for two ticks at most. Only sessions with a send in flight wait, and on
//! a thread with few senders only those whose queue is corked, because their send has waited for the node's turn.

use madang_model::id::RoomId;

use super::HubMachine;
use crate::hub::sessions::{DeferredWrite, HubSession, HubSessions, SessionKey};
use crate::outbound::Outbound;

/// Writes are deferred while this many sessions of the thread have a send in flight.
const SENDERS_MIN: usize = 8;
/// In a room with more listeners on the thread, an event may take long to reach its sender. The response does not wait.
const LISTENERS_MAX: usize = 64;

/// The deferred writes of one thread.
#[derive(Default)]
pub(super) struct JointWrites {
    /// Sessions with a send in flight.
    senders: usize,
    /// Whether writes are deferred until the next tick. It is set only where the actor then starts the ticks.
    is_on: bool,
    /// The sessions whose write was deferred since the last tick.
    new: Vec<u32>,
    /// Those of the tick before.
    old: Vec<u32>,
}

impl JointWrites {
    /// An event has arrived.
    pub(super) fn delivered(&mut self) {
        self.is_on |= self.senders >= SENDERS_MIN;
    }

    pub(super) fn unregistered(&mut self, session: &HubSession) {
        self.senders -= usize::from(session.sends > 0);
    }

    pub(super) fn needs_tick(&self) -> bool {
        self.is_on || !self.old.is_empty()
    }

    /// Has the drivers write what has waited for a whole tick.
    pub(super) fn tick(&mut self, sessions: &mut HubSessions) {
        for index in self.old.drain(..) {
            if let Some(session) = sessions.by_index(index)
                && session.deferred.take().is_some()
            {
                session.outbound.wake();
            }
        }
        std::mem::swap(&mut self.old, &mut self.new);
        self.is_on = self.senders >= SENDERS_MIN;
    }

    /// Writes the events that a turn has given a session, unless they can wait for a response.
    pub(super) fn write_events(&mut self, index: u32, session: &mut HubSession) {
        if session.sends > 0 && session.outbound.is_corked() {
            return;
        }
        session.outbound.uncork();
        let awaits_response = session.sends > 0 && session.deferred != Some(DeferredWrite::Response);
        if !(awaits_response && self.defer(index, session, DeferredWrite::Events)) {
            session.deferred = None;
            session.outbound.write_now();
        }
    }

    /// Returns whether the session's queue may wait.
    fn defer(&mut self, index: u32, session: &mut HubSession, what: DeferredWrite) -> bool {
        let waits = self.is_on && session.outbound.waiting_bytes() > 0 && session.outbound.may_defer();
        if waits && session.deferred.replace(what).is_none() {
            self.new.push(index);
        }
        waits
    }
}

impl HubMachine {
    /// A session has begun a send. [`Self::send_answered`] follows.
    pub(in crate::hub) fn send_began(&mut self, key: SessionKey) {
        if let Some(session) = self.sessions.by_key(key) {
            self.joint_writes.senders += usize::from(session.sends == 0);
            session.sends = session.sends.saturating_add(1);
            session.outbound.cork_for_send();
        }
    }

    /// The response to a send is in `outbound`, the session's queue: writes it, now or with the send's `event`.
    pub(in crate::hub) fn send_answered(
        &mut self,
        key: SessionKey,
        outbound: &Outbound,
        event: Option<(RoomId, u64)>,
    ) {
        let Some(session) = self.sessions.by_key(key) else { return outbound.wake() };
        self.joint_writes.senders -= usize::from(session.sends == 1);
        session.sends = session.sends.saturating_sub(1);
        let awaits_event = session.held.is_none()
            && event.is_some_and(|(room, seq)| self.rooms.is_coming(room, seq, key.index, LISTENERS_MAX));
        if awaits_event && outbound.is_corked() {
            return;
        }
        outbound.uncork();
        if awaits_event && self.joint_writes.defer(key.index, session, DeferredWrite::Response) {
            return;
        }
        session.deferred = None;
        if awaits_event || session.sends > 0 {
            // More may come before the driver runs.
            outbound.wake();
        } else {
            outbound.write_now();
        }
    }
}
