//! Takes a session's requests through the node's [admission control](crate::admission), in the order of their arrival.
//!
//! After a refusal, the session itself refuses all that is no more important, for at least a second. So no send that was under
//! way overtakes a refused one. The client is read only now and then meanwhile, so that its requests share one read and one
//! write, which cost more than the refusals.

use std::collections::VecDeque;
use std::rc::Rc;
use std::time::Duration;

use madang_actors::session::outbound::CoarseTime;
use madang_protocol::Operation;
use madang_protocol::operation::{AnswerSize, Priority};
use tokio::time::{Instant, sleep};

use super::SessionShared;
use crate::admission::{Entered, PermitOrWait, RequestDemand, RequestPermit, overloaded};
use crate::session::machine::SessionEffect;

/// For how long a session refuses by itself at most. It ends sooner if the client may retry sooner.
const BACKOFF_MAX: Duration = Duration::from_millis(1_500);
/// For how long a client is not read at most.
const PAUSE_MAX: Duration = Duration::from_millis(450);
/// The last pause ends so long before the backoff, so that a retry in time is not taken for an early one.
const READ_WITHIN: Duration = Duration::from_millis(100);
/// So many first reads of a session that had to wait for its `connect` go before further connections. Otherwise a crowd would
/// connect, and nobody would get a list of rooms.
const FIRST_READS: u8 = 4;

/// Only a session that has found the window full has this.
#[derive(Default)]
pub(super) struct SessionAdmission {
    /// With their arrival. The first has entered. They count as in flight, which limits them.
    waiting: VecDeque<(SessionEffect, Instant)>,
    backoff: Option<ClientBackoff>,
    first_reads: u8,
    /// The backoff lasts meanwhile: also on a thread that lags, what was not read must not overtake the refused request.
    reads_in_batches: bool,
    is_paused: bool,
    was_connect_refused: bool,
}

#[derive(Clone, Copy)]
struct ClientBackoff {
    priority: Priority,
    until: Instant,
    retry_at: Instant,
}

impl SessionShared {
    /// Carries out an effect, after its admission if it is a request.
    pub(super) fn admit(self: &Rc<Self>, effect: SessionEffect) {
        if effect.operation().is_none() {
            return self.carry_out(effect, RequestPermit::default());
        }
        if let Some(state) = self.admission.borrow_mut().as_mut().filter(|state| !state.waiting.is_empty()) {
            return state.waiting.push_back((effect, Instant::now()));
        }
        if let Some(first) = self.begin_or_enter(effect, Instant::now) {
            self.link.spawn(Rc::clone(self).serve_waiting(first));
        }
    }

    pub(super) fn is_paused(&self) -> bool {
        self.admission.borrow().as_ref().is_some_and(|state| state.is_paused)
    }

    /// Whether a `connect` waits, or was refused since the last call.
    pub(super) fn take_connect_put_off(&self) -> bool {
        let mut state = self.admission.borrow_mut();
        state.as_mut().is_some_and(|state| {
            std::mem::take(&mut state.was_connect_refused)
                || matches!(state.waiting.front(), Some((SessionEffect::CheckToken { .. }, _)))
        })
    }

    /// `None`: the request has begun or was refused. Otherwise it is now the first that waits.
    fn begin_or_enter(
        self: &Rc<Self>,
        effect: SessionEffect,
        arrived: impl FnOnce() -> Instant,
    ) -> Option<(Entered, Priority)> {
        let (operations, demand) = (&self.parts.operations, self.demand(effect.operation()?));
        let control = operations.admission();
        if let Some(backoff) = self.backoff().filter(|backoff| demand.priority <= backoff.priority) {
            control.count_refusal(demand.priority);
            self.refuse(effect, backoff.retry_at.max(backoff.until) - Instant::now());
            return None;
        }
        if let Some(permit) = control.try_admit(demand) {
            self.carry_out(effect, permit);
            return None;
        }
        let (arrived, shards) = (arrived(), operations.forwarder());
        let mut entered = match &effect {
            SessionEffect::Run { caller, request, .. } => control.enter(
                demand,
                &caller.user,
                Some(shards.shard_of(request.room(), &caller.user)),
                arrived,
            ),
            SessionEffect::CheckToken { token, .. } => {
                self.with_admission(|state| state.first_reads = FIRST_READS);
                control.enter(
                    demand,
                    token.expose(),
                    Some(shards.shard_of_token(None, token.expose())),
                    arrived,
                )
            }
            _ => control.enter(demand, self.link.remote().ip(), None, arrived),
        };
        if let Some(verdict) = entered.early_verdict() {
            self.on_verdict(effect, demand.priority, verdict);
            return None;
        }
        self.with_admission(|state| state.waiting.push_front((effect, arrived)));
        Some((entered, demand.priority))
    }

    async fn serve_waiting(self: Rc<Self>, first: (Entered, Priority)) {
        let mut next = Some(first);
        while let Some((entered, priority)) = next.take() {
            let verdict = entered.verdict().await;
            let Some((effect, _)) = self.with_admission(|state| state.waiting.pop_front()) else { return };
            self.on_verdict(effect, priority, verdict);
            while next.is_none()
                && let Some((effect, arrived)) = self.with_admission(|state| state.waiting.pop_front())
            {
                next = self.begin_or_enter(effect, || arrived);
            }
        }
        self.with_admission(|state| state.waiting.shrink_to_fit());
    }

    fn on_verdict(self: &Rc<Self>, effect: SessionEffect, priority: Priority, verdict: PermitOrWait) {
        let wait = match verdict {
            Ok(permit) => return self.carry_out(effect, permit),
            Err(wait) => wait,
        };
        // Typing has no order, and clients do not wait after it.
        if priority != Priority::Typing {
            let now = Instant::now();
            let backoff =
                ClientBackoff { priority, until: now + wait.min(BACKOFF_MAX), retry_at: now + wait };
            self.with_admission(|state| state.backoff = Some(backoff));
            self.read_in_batches();
        }
        self.refuse(effect, wait);
    }

    fn demand(&self, operation: Operation) -> RequestDemand {
        let mut demand = RequestDemand::of(operation);
        // A session reads one page at a time, so its batch must not fill the window of an idle node.
        if operation.answer_size() != AnswerSize::Small
            && self.pages_in_flight.get() > 0
            && self.admission.borrow().is_none()
        {
            demand.weight = 1;
        }
        if let Some(state) = self.admission.borrow_mut().as_mut()
            && state.first_reads > 0
            && operation.only_reads()
        {
            state.first_reads -= 1;
            demand.priority = demand.priority.max(Priority::Write);
        }
        demand
    }

    fn backoff(&self) -> Option<ClientBackoff> {
        let mut state = self.admission.borrow_mut();
        let state = state.as_mut()?;
        state.backoff =
            state.backoff.filter(|backoff| state.reads_in_batches || Instant::now() < backoff.until);
        state.backoff
    }

    fn refuse(self: &Rc<Self>, effect: SessionEffect, wait: Duration) {
        if matches!(effect, SessionEffect::CheckToken { .. }) {
            self.with_admission(|state| state.was_connect_refused = true);
        }
        let ids = self.machine.borrow_mut().on_not_admitted(&effect);
        let error = overloaded(wait.max(READ_WITHIN));
        ids.into_iter().for_each(|id| self.reply(Some(id), Err(&error)));
        self.update_expected_bytes();
    }

    /// Reads the client only now and then, until shortly before its backoff ends. This begins in a task of its own, so that all
    /// that was read gets its response first.
    fn read_in_batches(self: &Rc<Self>) {
        if self.with_admission(|state| std::mem::replace(&mut state.reads_in_batches, true)) {
            return;
        }
        let live = Rc::clone(self);
        self.link.spawn(async move {
            while let Some(backoff) = live.backoff()
                && let left = (backoff.until - Instant::now()).saturating_sub(READ_WITHIN)
                && left >= READ_WITHIN
            {
                live.set_paused(true);
                sleep(left.min(PAUSE_MAX)).await;
                // The pause was not the client's silence.
                live.link.outbound().mark_alive(CoarseTime::now());
                live.set_paused(false);
                // This task runs behind that of the connection, which has then read what has arrived.
                drop(tokio::task::spawn_local(async {}).await);
            }
            live.with_admission(|state| state.reads_in_batches = false);
        });
    }

    fn set_paused(&self, is_paused: bool) {
        self.with_admission(|state| state.is_paused = is_paused);
        self.update_expected_bytes();
    }

    fn with_admission<T>(&self, act: impl FnOnce(&mut SessionAdmission) -> T) -> T {
        act(self.admission.borrow_mut().get_or_insert_default())
    }
}
