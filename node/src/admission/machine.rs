//! Decides which request begins, waits or is refused. Pure.
//!
//! The *window* limits the requests in flight. While work waits for a processor, it shrinks to what ends within
//! [`IN_FLIGHT_TARGET`]. Otherwise it grows, so a slow disk or link is no overload. Requests beyond it wait: the most
//! important first, then those of the lightest user, then the oldest. A burst is served in full. Only a queue that stands
//! makes the node refuse. From then on the queue is short, and whichever request would be its last is refused at once.
//!
//! While a lower class of work starves, a [`Throttle`] limits the rate too, and the node refuses what exceeds it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use madang_protocol::Operation;
use madang_protocol::operation::{AnswerSize, Priority};
use tokio::time::Instant;

use super::starvation::Starvation;
use super::throttle::Throttle;

/// The smallest window, in sends: what one connection may have in flight by default, and enough to fill raft's batches.
pub(super) const WINDOW_MIN: u32 = 256;
/// The same while requests are refused, which leaves less time for the others.
const OVERLOAD_WINDOW_MIN: u32 = 128;
const WINDOW_MAX: u32 = 65_536;
const _: () = assert!(WINDOW_MIN <= WINDOW_MAX);
/// How long the requests of a full window should take on busy processors.
pub(super) const IN_FLIGHT_TARGET: Duration = Duration::from_millis(150);
/// While requests are refused or a leader's load is unknown, the window grows only by this in a tick. An election
/// must not let the whole crowd in.
const CAUTIOUS_GROWTH: u32 = 64;
/// A request counts for one to two such periods. After that it waits for something else, such as a dead shard or its client.
const EPOCH: Duration = Duration::from_secs(1);
/// More requests are refused at once.
pub(super) const WAITING_MAX: usize = 16_384;
/// Refusing begins once any request has waited for so long.
const BURST_WAIT_MAX: Duration = Duration::from_secs(3);
/// The same if more than [`CROWD_REQUESTS`] of more than [`CROWD_USERS`] wait, and processors were busy for
/// [`CROWD_BUSY_TICKS`].
const CROWD_WAIT_MAX: Duration = Duration::from_millis(500);
const CROWD_REQUESTS: usize = 256;
const CROWD_BUSY_TICKS: u8 = 3;
const CROWD_USERS: usize = 64;
/// From then on, the queue takes only what can begin within this time.
const OVERLOAD_QUEUE_MAX: Duration = Duration::from_millis(100);
/// And no request waits longer than this and one tick, such as one that others keep overtaking.
const OVERLOAD_WAIT_MAX: Duration = Duration::from_millis(150);
/// Refusing ends after so long without a refusal.
const OVERLOAD_ENDS_AFTER: Duration = Duration::from_secs(2);
/// The shortest wait that a refused client is told.
pub(super) const RETRY_AFTER_MIN: Duration = Duration::from_secs(1);
/// The longest. It is below the default of `auth.auth_deadline_ms`.
pub(super) const RETRY_AFTER_MAX: Duration = Duration::from_secs(8);
const _: () = assert!(RETRY_AFTER_MIN.as_millis() <= RETRY_AFTER_MAX.as_millis());

/// What a request asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RequestDemand {
    pub(crate) priority: Priority,
    /// Its part of the window. A rough guess is enough, since the window follows what really ends.
    pub(crate) weight: u32,
}

/// A request that may have to wait.
#[derive(Debug)]
pub(super) struct AdmissionRequest<T> {
    pub(super) demand: RequestDemand,
    /// A hash of who asks.
    pub(super) user: u64,
    /// The leader of its shard, if that is known.
    pub(super) leader: Option<u64>,
    pub(super) arrived: Instant,
    pub(super) reply: T,
}

/// The part of the window that a running request has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct WindowShare {
    weight: u32,
    epoch: u64,
}

/// Whether work waits for a processor, here or at a leader for which requests wait.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Processors {
    Free,
    /// None is known to be busy, but a leader has yet to say.
    Unknown,
    /// With the leaders that have nothing to do with it. Their requests pass.
    Busy {
        idle_leaders: BTreeSet<u64>,
    },
}

/// A request that waits no longer: with its share, or refused with the time after which to retry.
pub(super) type AdmissionVerdict<T> = (AdmissionRequest<T>, Result<WindowShare, Duration>);
pub(super) type Verdicts<T> = Vec<AdmissionVerdict<T>>;

/// The window and the queue of one node.
#[derive(Debug)]
pub(super) struct AdmissionMachine<T> {
    window: u32,
    /// What ends within [`IN_FLIGHT_TARGET`], averaged over some ticks, since responses come in batches.
    fits: u32,
    /// Counts busy ticks up and others down.
    busy_ticks: u8,
    /// The weights of the running requests that began in this epoch, and in the one before.
    in_flight: [u32; 2],
    epoch: u64,
    epoch_began: Instant,
    /// By priority, the user's heaviness, arrival, and a number that keeps keys apart.
    waiting: BTreeMap<(Reverse<Priority>, u32, Instant, u64), AdmissionRequest<T>>,
    waiting_weight: u32,
    arrivals: u64,
    /// The recent requests of each user who had to wait, halved in each epoch. At most [`WAITING_MAX`] users.
    usage: BTreeMap<u64, u32>,
    idle_leaders: BTreeSet<u64>,
    throttle: Throttle,
    /// The last one that was reported.
    starvation: Starvation,
    /// When the last request was refused; `None`: there is no overload.
    refused_at: Option<Instant>,
    /// When the client that was refused last will retry.
    last_retry_at: Instant,
    ticked_at: Instant,
    since_tick: TickWeights,
}

#[derive(Debug, Default)]
struct TickWeights {
    ended: u32,
    in_flight_max: u32,
}

impl RequestDemand {
    pub(crate) fn of(operation: Operation) -> Self {
        let weight = match (operation, operation.priority(), operation.answer_size()) {
            (Operation::Search, ..) => 8,
            (Operation::Connect, ..) | (_, Priority::List, AnswerSize::Pages(_)) => 4,
            (.., AnswerSize::Large | AnswerSize::Pages(_)) => 2,
            (.., AnswerSize::Small) => 1,
        };
        Self { priority: operation.priority(), weight }
    }
}

impl<T> AdmissionMachine<T> {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            window: WINDOW_MIN,
            fits: WINDOW_MIN,
            busy_ticks: 0,
            in_flight: [0; 2],
            epoch: 0,
            epoch_began: now,
            waiting: BTreeMap::new(),
            waiting_weight: 0,
            arrivals: 0,
            usage: BTreeMap::new(),
            idle_leaders: BTreeSet::new(),
            throttle: Throttle::default(),
            starvation: Starvation::default(),
            refused_at: None,
            last_retry_at: now,
            ticked_at: now,
            since_tick: TickWeights::default(),
        }
    }

    /// Lets a request begin if it need not wait. It overtakes none, since nothing waits while one may begin.
    pub(super) fn try_begin(&mut self, demand: RequestDemand) -> Option<WindowShare> {
        (self.may_begin() || demand.priority == Priority::Always).then(|| self.begin(demand))
    }

    /// A request has arrived. The verdict may be that of another, whose place it takes.
    pub(super) fn on_request(
        &mut self,
        request: AdmissionRequest<T>,
        now: Instant,
    ) -> Option<AdmissionVerdict<T>> {
        let demand = request.demand;
        if let Some(share) = self.try_begin(demand) {
            return Some((request, Ok(share)));
        }
        if request.leader.is_some_and(|leader| self.idle_leaders.contains(&leader)) {
            return Some((request, Ok(WindowShare::default())));
        }
        if self.has_space() && self.is_spared(request.leader) {
            return Some((request, Ok(self.enter_window(demand))));
        }
        let used = self.usage.remove(&request.user).unwrap_or(0).saturating_add(1);
        if self.usage.len() < WAITING_MAX {
            self.usage.insert(request.user, used);
        }
        self.arrivals += 1;
        self.waiting_weight += demand.weight;
        // Users count as equal within a factor of four.
        self.waiting
            .insert((Reverse(demand.priority), used.ilog2() / 2, request.arrived, self.arrivals), request);
        let is_too_long = self.is_refusing() && self.time_for(self.waiting_weight) > OVERLOAD_QUEUE_MAX;
        if !is_too_long && self.waiting.len() <= WAITING_MAX {
            return None;
        }
        let (_, last) = self.waiting.pop_last()?;
        Some(self.refuse(last, now))
    }

    /// A request has its response, or was given up.
    pub(super) fn on_ended(&mut self, WindowShare { weight, epoch }: WindowShare) -> Verdicts<T> {
        let age = usize::try_from(self.epoch - epoch).unwrap_or(usize::MAX);
        if let Some(in_flight) = self.in_flight.get_mut(age) {
            *in_flight -= weight;
        }
        self.since_tick.ended = self.since_tick.ended.saturating_add(weight);
        self.fill_window()
    }

    /// Ticks begin again after a [rest](Self::is_at_rest).
    pub(super) fn on_woken(&mut self, now: Instant) {
        (self.ticked_at, self.epoch_began, self.since_tick) = (now, now, TickWeights::default());
        (self.fits, self.busy_ticks) = (WINDOW_MIN, 0);
        self.usage.clear();
    }

    pub(super) fn on_tick(&mut self, now: Instant, processors: Processors) -> Verdicts<T> {
        self.resize(now, processors);
        self.throttle.on_tick(now - self.ticked_at);
        if now >= self.epoch_began + EPOCH {
            (self.epoch, self.epoch_began, self.in_flight) = (self.epoch + 1, now, [0, self.in_flight[0]]);
            self.usage.retain(|_, used| {
                *used /= 2;
                *used > 0
            });
        }
        let mut verdicts = self.fill_window();
        verdicts.extend(self.expire(now));
        (self.ticked_at, self.since_tick) = (now, TickWeights::default());
        verdicts
    }

    /// The reading of each second, `elapsed` after the last. Afterwards it may need ticks.
    pub(super) fn on_starvation(&mut self, elapsed: Duration, starvation: Starvation) {
        self.throttle.on_reading(elapsed, starvation.lag_ms);
        if starvation.lag_ms.is_some() {
            self.starvation = starvation;
        }
    }

    /// Whether it needs no tick until a request waits.
    pub(super) fn is_at_rest(&self) -> bool {
        self.waiting.is_empty()
            && self.window == WINDOW_MIN
            && self.idle_leaders.is_empty()
            && !self.is_refusing()
            && !self.throttle.is_on()
    }

    pub(super) fn is_refusing(&self) -> bool {
        self.refused_at.is_some()
    }

    pub(super) fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// How long the node takes for so much, at its recent pace.
    fn time_for(&self, weight: u32) -> Duration {
        IN_FLIGHT_TARGET * weight / self.fits.max(OVERLOAD_WINDOW_MIN)
    }

    /// Refuses a request that was taken out of the queue. Retries are lined up at the pace of the node, so that they neither
    /// come all at once nor leave it idle. If they are too many for that, the line begins again.
    fn refuse(&mut self, request: AdmissionRequest<T>, now: Instant) -> AdmissionVerdict<T> {
        let weight = request.demand.weight;
        self.waiting_weight -= weight;
        let (first, next) = (now + RETRY_AFTER_MIN, self.last_retry_at + self.time_for(weight));
        self.last_retry_at = if next > now + RETRY_AFTER_MAX { first } else { next.max(first) };
        self.refused_at = Some(now);
        (request, Err(self.last_retry_at - now))
    }

    fn in_flight(&self) -> u32 {
        self.in_flight[0] + self.in_flight[1]
    }

    fn has_space(&self) -> bool {
        self.in_flight() < self.window
    }

    fn may_begin(&self) -> bool {
        self.has_space() && self.throttle.allows()
    }

    /// Whether a request to this leader takes nothing from the work that starves.
    fn is_spared(&self, leader: Option<u64>) -> bool {
        !self.starvation.is_here && leader.is_some_and(|leader| !self.starvation.elsewhere.contains(&leader))
    }

    fn begin(&mut self, demand: RequestDemand) -> WindowShare {
        self.throttle.on_begun(demand.weight);
        self.enter_window(demand)
    }

    fn enter_window(&mut self, RequestDemand { weight, .. }: RequestDemand) -> WindowShare {
        self.in_flight[0] += weight;
        self.since_tick.in_flight_max = self.since_tick.in_flight_max.max(self.in_flight());
        WindowShare { weight, epoch: self.epoch }
    }

    fn fill_window(&mut self) -> Verdicts<T> {
        let mut verdicts = Vec::new();
        while self.may_begin()
            && let Some((_, request)) = self.waiting.pop_first()
        {
            self.waiting_weight -= request.demand.weight;
            let share = self.begin(request.demand);
            verdicts.push((request, Ok(share)));
        }
        verdicts
    }

    fn resize(&mut self, now: Instant, processors: Processors) {
        let used = self.since_tick.in_flight_max.max(self.in_flight());
        self.idle_leaders.clear();
        let elapsed_ms = (now - self.ticked_at).as_millis().max(1);
        let fits = u128::from(self.since_tick.ended) * IN_FLIGHT_TARGET.as_millis() / elapsed_ms;
        self.fits = u32::try_from((3 * u128::from(self.fits) + fits) / 4).unwrap_or(u32::MAX);
        self.busy_ticks = match processors {
            Processors::Busy { .. } => CROWD_BUSY_TICKS.min(self.busy_ticks + 1),
            Processors::Free | Processors::Unknown => self.busy_ticks.saturating_sub(1),
        };
        let wanted = match processors {
            Processors::Free if !self.is_refusing() && self.busy_ticks == 0 => 2 * used,
            Processors::Free | Processors::Unknown => used + CAUTIOUS_GROWTH,
            Processors::Busy { idle_leaders } => {
                self.idle_leaders = idle_leaders;
                self.fits
            }
        };
        let least = if self.is_refusing() { OVERLOAD_WINDOW_MIN } else { WINDOW_MIN };
        self.window = wanted.max(self.window - self.window / 8).clamp(least, WINDOW_MAX);
    }

    /// Refuses the requests that have waited too long.
    fn expire(&mut self, now: Instant) -> Verdicts<T> {
        self.refused_at = self.refused_at.filter(|at| now < *at + OVERLOAD_ENDS_AFTER);
        if !self.is_refusing() && !self.throttle.is_on() && !self.queue_stands(now) {
            return Vec::new();
        }
        let expired = self.waiting.extract_if(.., |_, request| now >= request.arrived + OVERLOAD_WAIT_MAX);
        let expired: Vec<_> = expired.map(|(_, request)| request).collect();
        expired.into_iter().map(|request| self.refuse(request, now)).collect()
    }

    fn queue_stands(&self, now: Instant) -> bool {
        let Some(oldest) = self.waiting.values().map(|request| request.arrived).min() else {
            return false;
        };
        let users = || self.waiting.values().map(|request| request.user).collect::<BTreeSet<_>>().len();
        now >= oldest + BURST_WAIT_MAX
            || (now >= oldest + CROWD_WAIT_MAX
                && self.busy_ticks >= CROWD_BUSY_TICKS
                && self.waiting.len() > CROWD_REQUESTS
                && users() > CROWD_USERS)
    }
}
