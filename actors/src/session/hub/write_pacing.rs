//! Limits the writes that a thread makes for one room. A round of a run costs one write for each listener, whatever
//! its size. A room gets an allowance of writes each tick: with many listeners a round takes longer, and each write
//! carries more. So a room that suddenly becomes busy leaves time for others from its first message on, before its
//! load is measured, and its writes are spread evenly.
//!
//! The allowance follows the thread's load. While it is low, a round takes [`FREE_RUN_TICKS`]. Above
//! [`BUSY_PERCENT`] rooms get less, down to a fixed rate. How late a tick comes would say little: timers have steps of a
//! millisecond, and the room's own writes delay them. Pure: time is counted in the hub's ticks.

use std::time::Duration;

use madang_system::ThreadLoad;

use super::mailbox::DeliveryPace;

/// The length of a tick. Ticks run only while a room waits for one, or writes are deferred.
pub(super) const TICK: Duration = Duration::from_millis(5);
const TICKS_PER_S: u64 = 200;
/// On a busy thread gathered frames wait for this many ticks, on an idle one for one.
pub(super) const GATHER_TICKS: u64 = TICKS_PER_S / 10;
/// A head is due this many ticks after it came, or after the head that it replaces came.
pub(super) const HEAD_TICKS: u64 = TICKS_PER_S;
/// The longest round: the cursors of all sessions on the thread wait for frames that are being delivered.
const RUN_TICKS_MAX: u64 = TICKS_PER_S;
/// On a busy thread a room whose frames are gathered gets one write in this many.
const GATHERED_SHARE: u64 = 4;
/// A round takes so long on a thread that has time …
const FREE_RUN_TICKS: u64 = 10;
/// … and so long if the room's frames are gathered: such a room writes without a pause.
const FREE_GATHERED_RUN_TICKS: u64 = 20;
/// Rooms get more than the fixed rate only as far as their thread stays below this load.
const BUSY_PERCENT: u64 = 50;
/// From this load on others wait for the thread.
const OVERLOADED_PERCENT: u64 = 85;
/// The spare time of a thread that nobody waits for.
const ALL_SPARE: u64 = 256;
/// Stands for the fixed rate when the spare time is scaled, so that it can grow from 0.
const FIXED_SHARE: u64 = 32;
/// After a low load for so long, all that was before is forgotten.
const RESTED: Duration = Duration::from_secs(1);

/// The write rate of rooms on one thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WritePacing {
    /// On a busy thread. 0: no limit.
    writes_per_tick: u64,
    /// How much of its time the thread can spare, up to [`ALL_SPARE`].
    spare: u64,
}

/// The write allowance of one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Writes {
    left: u64,
    /// The allowance does not grow beyond this.
    most: u64,
    /// What is saved up during a pause.
    saved: u64,
    listeners: u64,
    per_busy_tick: u64,
    per_free_tick: u64,
}

/// Whether others wait for a thread with this load: it hardly ever sleeps.
pub(super) fn others_wait(load: ThreadLoad) -> bool {
    percent(load) >= OVERLOADED_PERCENT
}

/// From 1 to 100.
fn percent(load: ThreadLoad) -> u64 {
    let percent = load.busy.as_micros() * 100 / load.elapsed.as_micros().max(1);
    u64::try_from(percent).unwrap_or(u64::MAX).clamp(1, 100)
}

impl WritePacing {
    /// Limits a room to this many writes a second on a busy thread; 0: no limit.
    pub(super) fn new(writes_per_s: u32) -> Self {
        Self { writes_per_tick: u64::from(writes_per_s).div_ceil(TICKS_PER_S), spare: ALL_SPARE }
    }

    /// Takes the thread's load, about ten times a second. The spare time is scaled by how far the load is from
    /// [`BUSY_PERCENT`], so it settles whatever a write costs and however large rooms are. It grows by a quarter at most.
    pub(super) fn measured(&mut self, load: ThreadLoad) {
        let percent = percent(load);
        let share = self.spare + FIXED_SHARE;
        self.spare = if percent < BUSY_PERCENT && load.elapsed >= RESTED {
            ALL_SPARE
        } else {
            let scaled = (share * BUSY_PERCENT / percent).min(share + share / 4);
            scaled.saturating_sub(FIXED_SHARE).min(ALL_SPARE)
        };
    }

    /// The allowance of a room with this many listeners. After a pause, a frame that goes at once may reach
    /// all listeners in one run.
    pub(super) fn writes(self, listeners: usize, pace: DeliveryPace) -> Writes {
        let listeners = listeners as u64;
        let per_busy_tick = match (self.writes_per_tick, pace) {
            (0, _) => u64::MAX,
            (writes, DeliveryPace::AtOnce | DeliveryPace::Head) => writes,
            (writes, DeliveryPace::Gathered) => writes.div_ceil(GATHERED_SHARE),
        };
        let per_busy_tick = per_busy_tick.max(listeners.div_ceil(RUN_TICKS_MAX));
        let free_ticks =
            if pace == DeliveryPace::Gathered { FREE_GATHERED_RUN_TICKS } else { FREE_RUN_TICKS };
        let per_free_tick = per_busy_tick.max(listeners.div_ceil(free_ticks));
        let saved = if pace == DeliveryPace::AtOnce { listeners } else { 0 };
        let mut writes = Writes { left: 0, most: 0, saved, listeners, per_busy_tick, per_free_tick };
        writes.most = writes.per_tick(self).max(saved);
        writes.left = writes.most;
        writes
    }
}

impl Writes {
    fn per_tick(self, pacing: WritePacing) -> u64 {
        self.per_busy_tick + (self.per_free_tick - self.per_busy_tick) * pacing.spare / ALL_SPARE
    }

    /// How many ticks gathered frames wait. Where a round takes as long, it gathers them by itself.
    pub(super) fn gather_ticks(self, pacing: WritePacing) -> u64 {
        let ticks = GATHER_TICKS - (GATHER_TICKS - 1) * pacing.spare / ALL_SPARE;
        if self.listeners >= self.per_tick(pacing).saturating_mul(ticks) { 1 } else { ticks }
    }

    /// Switches to the rules of `now`, less the writes that were already taken.
    pub(super) fn under(self, now: Self) -> Self {
        Self { left: now.most.saturating_sub(self.most - self.left), ..now }
    }

    /// Adds the allowance of one tick.
    pub(super) fn tick(&mut self, pacing: WritePacing) {
        let per_tick = self.per_tick(pacing);
        self.most = per_tick.max(self.saved);
        self.left = self.left.saturating_add(per_tick).min(self.most);
    }

    /// Takes one write, if one is left.
    pub(super) fn take(&mut self) -> bool {
        let is_left = self.left > 0;
        self.left = self.left.saturating_sub(u64::from(self.most < u64::MAX));
        is_left
    }

    /// Whether a write is left.
    pub(super) fn any(self) -> bool {
        self.left > 0
    }

    /// Whether so few writes were taken that the state can be dropped: small rooms need no tick.
    pub(super) fn is_negligible(self) -> bool {
        self.most - self.left <= self.per_busy_tick / 2
    }
}

/// A tenth of a second with this load.
#[cfg(test)]
pub(super) fn load_of(percent: u64) -> ThreadLoad {
    ThreadLoad { elapsed: Duration::from_millis(100), busy: Duration::from_millis(percent) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn busy(writes_per_s: u32) -> WritePacing {
        let mut pacing = WritePacing::new(writes_per_s);
        (0..4).for_each(|_| pacing.measured(load_of(100)));
        pacing
    }

    fn taken(writes: &mut Writes) -> usize {
        (0..3_000).filter(|_| writes.take()).count()
    }

    #[test]
    fn after_a_pause_all_receive_at_once_and_then_some_each_tick() {
        let pacing = busy(20_000);
        let mut writes = pacing.writes(2_500, DeliveryPace::AtOnce);
        assert_eq!(taken(&mut writes), 2_500);
        for _ in 0..3 {
            writes.tick(pacing);
            assert_eq!((taken(&mut writes), writes.any()), (100, false));
        }
        (0..25).for_each(|_| writes.tick(pacing));
        assert!(writes.is_negligible());
    }

    #[test]
    fn gathered_frames_get_a_quarter_and_no_run_takes_longer_than_a_second() {
        let pacing = busy(20_000);
        let per_tick = |listeners, pace| taken(&mut pacing.writes(listeners, pace));
        assert_eq!(
            [1, 2_500, 100_000].map(|listeners| per_tick(listeners, DeliveryPace::Gathered)),
            [25, 25, 500]
        );
        assert_eq!(
            [1, 2_500, 100_000].map(|listeners| per_tick(listeners, DeliveryPace::Head)),
            [100, 100, 500]
        );
        let mut small = pacing.writes(50, DeliveryPace::AtOnce);
        assert!((0..50).all(|_| small.take()) && small.is_negligible());
        let gathered = pacing.writes(2_500, DeliveryPace::Gathered);
        assert_eq!(
            pacing.writes(2_500, DeliveryPace::AtOnce).under(gathered),
            gathered,
            "nothing is saved up"
        );
    }

    #[test]
    fn the_rate_falls_quickly_under_load_and_returns_slowly_or_after_a_rest() {
        let mut pacing = WritePacing::new(20_000);
        let mut per_tick = |load| {
            pacing.measured(load);
            taken(&mut pacing.writes(2_500, DeliveryPace::Gathered))
        };
        assert_eq!([0, 50, 100, 100, 100, 100].map(load_of).map(&mut per_tick), [125, 125, 68, 40, 26, 25]);
        assert_eq!([0, 0, 50].map(load_of).map(&mut per_tick), [28, 32, 32]);
        assert_eq!(per_tick(ThreadLoad { elapsed: RESTED, busy: RESTED }), 25);
        assert_eq!(per_tick(ThreadLoad { elapsed: RESTED, busy: RESTED / 10 }), 125);
    }

    #[test]
    fn the_load_settles_whatever_a_write_costs_and_others_take() {
        for (listeners, write_us, others_percent) in
            [(2_500, 30, 0), (2_500, 10, 35), (20_000, 10, 5), (50_000, 5, 0), (50_000, 2, 30)]
        {
            let mut pacing = WritePacing::new(20_000);
            let loads = [(); 40].map(|()| {
                let writes = pacing.writes(listeners, DeliveryPace::Gathered).per_tick(pacing) * TICKS_PER_S;
                let percent = (others_percent + writes * write_us / 10_000).min(100);
                pacing.measured(load_of(percent));
                percent
            });
            assert!(loads[20..].iter().all(|load| (47..=53).contains(load)), "{listeners}: {loads:?}");
        }
    }

    #[test]
    fn others_wait_only_for_a_thread_that_hardly_sleeps() {
        assert_eq!([0, 60, 84, 85, 120].map(load_of).map(others_wait), [false, false, false, true, true]);
    }

    #[test]
    fn frames_are_gathered_only_where_a_round_is_shorter() {
        let ticks = |pacing: WritePacing| {
            [1, 499, 500]
                .map(|listeners| pacing.writes(listeners, DeliveryPace::Gathered).gather_ticks(pacing))
        };
        assert_eq!(ticks(busy(20_000)), [GATHER_TICKS, GATHER_TICKS, 1]);
        assert_eq!(ticks(busy(0)), [GATHER_TICKS; 3]);
        assert_eq!(ticks(WritePacing::new(20_000)), [1; 3]);
    }

    #[test]
    fn without_a_limit_there_is_always_one_left() {
        let pacing = busy(0);
        let mut writes = pacing.writes(1, DeliveryPace::Gathered);
        assert!((0..100_000).all(|_| writes.take()) && writes.is_negligible());
        writes.tick(pacing);
        assert!(writes.any());
    }
}
