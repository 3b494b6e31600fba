//! Lets a busy node take the requests of its WebSocket clients in turns.
//!
//! A request that travels alone wakes each thread and task on its way, and has frames between nodes to itself. Requests that
//! start together share all that, and one raft entry. Turns begin at multiples of their length on the system
//! clock, so those of all threads and nodes fall together. If clocks differ, less is shared.
//!
//! Only the request of a client that was at rest waits, and only such requests make a node busy. It waits as bytes, and
//! nothing more is read from its connection meanwhile, so the order of requests stays.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use madang_actors::session::outbound::{CoarseTime, Outbound};
use parking_lot::Mutex;

use super::config::{EdgeConfig, TurnListener};
use super::pending_replies;

/// The masked frame of the ping `{}`. What is no longer than that is not a request.
const PING_BYTES: usize = 8;
/// Turns pay if a node has more requests than this in each.
const REQUESTS_PER_TURN_MIN: u32 = 4;
/// A node is busy once it is more than so many requests ahead of that rate.
pub(super) const AHEAD_NEEDED: u32 = 33;
/// No more are remembered, so the turns end soon after the load.
const AHEAD_MAX: u32 = 48;
/// So many connections of a thread go on at once: more would save little, and keep others waiting.
const WAITING_MAX: usize = 64;

/// Whether a node is busy: a leaky bucket, as the time at which it is empty.
#[derive(Debug)]
pub(super) struct RequestLoad {
    empty_at: Mutex<Option<Instant>>,
    ahead_needed: u32,
}

/// The turns of one thread.
pub(super) struct ThreadTurns {
    /// Zero: nothing waits.
    length: Duration,
    load: Arc<RequestLoad>,
    listener: Option<TurnListener>,
    waiting: RefCell<Vec<Outbound>>,
    /// The connections of the current turn.
    taken: RefCell<Vec<Outbound>>,
    is_running: Cell<bool>,
}

impl RequestLoad {
    pub(super) fn new(ahead_needed: u32) -> Self {
        Self { empty_at: Mutex::default(), ahead_needed }
    }

    /// Counts a request. Returns whether it should wait for a turn of this length.
    fn count(&self, now: Instant, turn: Duration) -> bool {
        let (each, mut empty_at) = (turn / REQUESTS_PER_TURN_MIN, self.empty_at.lock());
        let ahead = empty_at.map_or(Duration::ZERO, |at| at.saturating_duration_since(now));
        *empty_at = Some(now + (ahead + each).min(each * AHEAD_MAX));
        ahead + each > each * self.ahead_needed
    }
}

impl ThreadTurns {
    pub(super) fn new(config: &EdgeConfig, load: Arc<RequestLoad>) -> Rc<Self> {
        let (waiting, taken, is_running) = Default::default();
        let (length, listener) = (config.request_turn, config.turn_listener.clone());
        Rc::new(Self { length, load, listener, waiting, taken, is_running })
    }

    /// So many bytes were read from a connection. [`Outbound::waits_for_request_batch`] then says whether they wait.
    pub(super) fn arrived(self: &Rc<Self>, connection: &Outbound, bytes: usize, now: CoarseTime) {
        let waits = bytes > PING_BYTES
            && connection.request_arrived(now)
            && self.load.count(Instant::now(), self.length);
        if !waits {
            return;
        }
        connection.wait_for_request_batch();
        self.waiting.borrow_mut().push(connection.clone());
        if self.waiting.borrow().len() >= WAITING_MAX {
            self.take_waiting();
        }
        if !self.is_running.replace(true) {
            pending_replies::spawn(Rc::clone(self).run());
        }
    }

    /// Runs until a turn is empty.
    async fn run(self: Rc<Self>) {
        while self.is_running.get() {
            tokio::time::sleep(until_next_turn(self.length)).await;
            self.taken.borrow_mut().drain(..).for_each(|connection| connection.end_request_batch());
            self.take_waiting();
            self.is_running.set(!self.taken.borrow().is_empty());
            if let Some(TurnListener(tell)) = self.listener.as_ref().filter(|_| self.is_running.get()) {
                tell(until_next_turn(self.length));
            }
        }
    }

    fn take_waiting(&self) {
        let (now, mut waiting) = (CoarseTime::now(), self.waiting.borrow_mut());
        waiting.iter().for_each(|connection| connection.begin_request_batch(now));
        self.taken.borrow_mut().append(&mut waiting);
    }
}

/// The time until the next of the turns of this length begins.
pub(crate) fn until_next_turn(length: Duration) -> Duration {
    let now_ns = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos();
    let passed_ns = now_ns.checked_rem(length.as_nanos()).and_then(|ns| u64::try_from(ns).ok());
    length - Duration::from_nanos(passed_ns.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many of the requests at these milliseconds wait.
    fn waiting(turn_ms: u64, times_ms: impl IntoIterator<Item = u64>) -> usize {
        let (load, zero, turn) =
            (RequestLoad::new(AHEAD_NEEDED), Instant::now(), Duration::from_millis(turn_ms));
        times_ms.into_iter().filter(|ms| load.count(zero + Duration::from_millis(*ms), turn)).count()
    }

    #[test]
    fn requests_wait_only_while_many_keep_coming() {
        assert_eq!(waiting(20, 0..1_000), 959);
        assert_eq!(waiting(20, (0..1_000).chain([1_080])), 959, "after the load");
        assert_eq!(waiting(20, (0..10_000).step_by(5)), 0, "200 a second");
        assert_eq!(waiting(20, [0; 32]), 0, "a short burst");
        assert_eq!(waiting(0, [0; 1_000]), 0, "switched off");
        assert!(RequestLoad::new(0).count(Instant::now(), Duration::from_millis(20)), "always busy");
    }
}
