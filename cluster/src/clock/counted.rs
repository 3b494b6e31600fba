//! The time by which things are removed for good, and whether retention must pause. Pure: times are passed in as
//! numbers.
//!
//! The counted time goes on by the steady clock. It follows the cluster's time at no more than twice that pace, and
//! only while most clocks agree and the two are less than a day apart. Beyond that only an operator moves it.
//!
//! Invariant: whatever the clocks show, a row counts as at most twice as old as it is, plus [`SLACK_MS`]. That holds
//! across an agreement too, if the operator is right.

use crate::peers::clocks::{ClocksBefore, CountedTime, EarlyTimes, RetentionPause};

/// Clocks that differ by no more than this show the same time, as far as retention cares.
pub(crate) const SLACK_MS: u64 = 10 * 60_000;
/// The counted time follows the clocks by itself up to this distance.
const JUMP_MAX_MS: u64 = 24 * 3_600_000;
/// The most spans of early times. Beyond that the two closest become one.
const EARLY_MAX: usize = 32;

/// One reading of this node's steady clock and of the cluster's time.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockMoment {
    pub(crate) steady_ms: u64,
    pub(crate) clock_ms: u64,
}

/// How many clocks show the cluster's time.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockVotes {
    pub(crate) agreeing: usize,
    pub(crate) voters: usize,
}

impl ClockVotes {
    fn is_majority(self) -> bool {
        self.agreeing > self.voters / 2
    }
}

/// Keeps the counted time on one node.
#[derive(Debug, Clone)]
pub(crate) struct Timekeeper {
    /// As of `steady_ms`. `None` on a new node, until it hears the others.
    counted: Option<CountedTime>,
    steady_ms: u64,
    /// `None` before the first comparison of clocks.
    votes: Option<ClockVotes>,
    /// Since this node started: the earliest time that the clocks showed, and the least that they were ahead.
    seen: Option<(u64, i64)>,
    stored: Option<CountedTime>,
}

impl Timekeeper {
    /// For a node that starts, with its steady clock at zero.
    pub(crate) fn new(counted: Option<CountedTime>) -> Self {
        Self { counted, steady_ms: 0, votes: None, seen: None, stored: None }
    }

    /// The counted time at a reading of the steady clock.
    pub(crate) fn counted_ms(&self, steady_ms: u64) -> Option<u64> {
        Some(self.counted.as_ref()?.now_ms.saturating_add(steady_ms.saturating_sub(self.steady_ms)))
    }

    /// What to tell other nodes.
    pub(crate) fn told(&self) -> Option<CountedTime> {
        self.counted.clone()
    }

    /// By how much the clocks are ahead of the counted time; negative: behind.
    pub(crate) fn ahead_ms(&self, at: ClockMoment) -> Option<i64> {
        Some(difference(at.clock_ms, self.counted_ms(at.steady_ms)?))
    }

    /// Why retention must wait.
    pub(crate) fn pause(&self, at: ClockMoment) -> Option<RetentionPause> {
        let votes @ ClockVotes { agreeing, voters } = self.votes?;
        if !votes.is_majority() {
            return Some(RetentionPause::ClocksDiffer { agreeing, voters });
        }
        let ahead_ms = self.ahead_ms(at).filter(|ahead_ms| ahead_ms.unsigned_abs() > JUMP_MAX_MS)?;
        Some(RetentionPause::ClocksJumped { ahead_ms })
    }

    /// The time that has surely come: the earlier of the counted time and the cluster's. Nothing has, if this node
    /// has not counted yet.
    pub(crate) fn sure(&self, at: ClockMoment) -> CountedTime {
        let now_ms = self.counted_ms(at.steady_ms).unwrap_or(0).min(at.clock_ms);
        CountedTime { now_ms, ..self.counted.clone().unwrap_or_default() }
    }

    /// [`Self::sure`], if retention may go on.
    pub(crate) fn for_retention(&self, at: ClockMoment) -> Option<CountedTime> {
        (self.votes.is_some() && self.pause(at).is_none()).then(|| self.sure(at))
    }

    /// The time that will count without an operator's word. After a stop the counted time is behind, and catches up by itself.
    pub(crate) fn caught_up(&self, at: ClockMoment) -> CountedTime {
        let sure = self.sure(at);
        if at.clock_ms - sure.now_ms > JUMP_MAX_MS {
            return sure;
        }
        CountedTime { now_ms: at.clock_ms, ..sure }
    }

    /// Counts on after a comparison of the clocks, and takes what other nodes have counted if they are further.
    pub(crate) fn on_comparison(&mut self, at: ClockMoment, votes: ClockVotes, heard: Vec<CountedTime>) {
        self.votes = Some(votes);
        let (follows, passed_ms) = (self.pause(at).is_none(), at.steady_ms.saturating_sub(self.steady_ms));
        self.steady_ms = self.steady_ms.max(at.steady_ms);
        if let Some(CountedTime { now_ms, .. }) = &mut self.counted {
            let before_ms = *now_ms;
            let on_ms = now_ms.saturating_add(passed_ms);
            *now_ms =
                if follows { at.clock_ms.clamp(*now_ms, on_ms.saturating_add(passed_ms)) } else { on_ms };
            debug_assert!(
                before_ms <= *now_ms && *now_ms - before_ms <= passed_ms.saturating_mul(2),
                "invariant: no clock makes the counted time go back, or on at more than twice the pace"
            );
        }
        // Only now: what the others have counted includes the time that has passed.
        self.counted = self.counted.take().into_iter().chain(heard).reduce(CountedTime::joined);
        self.on_reading(at);
    }

    /// Begins to count if most clocks agree. For when every node has answered and none has counted.
    pub(crate) fn begin(&mut self, at: ClockMoment) {
        if self.votes.is_some_and(ClockVotes::is_majority) {
            self.counted.get_or_insert(CountedTime::beginning(at.clock_ms));
        }
    }

    /// Notes a time that is written into rows, here or on another node.
    pub(crate) fn on_reading(&mut self, at: ClockMoment) {
        let (Some(now_ms), Some(counted)) = (self.counted_ms(at.steady_ms), &mut self.counted) else {
            return;
        };
        let (clock_ms, ahead_ms) = (at.clock_ms, difference(at.clock_ms, now_ms));
        let (earliest_ms, least_ms) = self.seen.unwrap_or((clock_ms, ahead_ms));
        self.seen = Some((earliest_ms.min(clock_ms), least_ms.min(ahead_ms)));
        if clock_ms.saturating_sub(now_ms) <= JUMP_MAX_MS {
            counted.doubted_from_ms = None;
        } else if ahead_ms > least_ms.saturating_add_unsigned(SLACK_MS) {
            counted.doubted_from_ms = earlier(counted.doubted_from_ms, Some(earliest_ms));
        }
        if counted.written_ms(clock_ms).saturating_add(SLACK_MS) < now_ms {
            counted.add(EarlyTimes {
                from_ms: clock_ms.saturating_sub(SLACK_MS),
                to_ms: clock_ms.saturating_add(SLACK_MS),
                by_ms: now_ms - clock_ms,
                written_by_ms: now_ms.saturating_add(SLACK_MS),
            });
        }
    }

    /// An operator says that the clocks are right. Does nothing unless they have jumped.
    pub(crate) fn agree(&mut self, at: ClockMoment, before: ClocksBefore) {
        self.on_reading(at);
        let Some(RetentionPause::ClocksJumped { ahead_ms }) = self.pause(at) else { return };
        let Some(counted) = &mut self.counted else { return };
        for early in &mut counted.early {
            early.by_ms = early.by_ms.saturating_add_signed(ahead_ms);
            early.written_by_ms = early.written_by_ms.saturating_add_signed(ahead_ms);
        }
        counted.early.retain(|early| early.by_ms > 0);
        let said = (before == ClocksBefore::Behind).then_some(counted.since_ms);
        let doubted = earlier(counted.doubted_from_ms.take(), said);
        if let (Some(from_ms), Ok(by_ms)) = (doubted, u64::try_from(ahead_ms)) {
            let from_ms = from_ms.saturating_sub(SLACK_MS);
            counted.add(EarlyTimes { from_ms, to_ms: at.clock_ms, by_ms, written_by_ms: at.clock_ms });
        }
        counted.since_ms = counted.since_ms.min(at.clock_ms);
        counted.agreements = counted.agreements.saturating_add(1);
        (counted.now_ms, self.steady_ms) = (at.clock_ms, at.steady_ms);
    }

    /// What must be stored now: every change at once, and the mere passing of time every [`SLACK_MS`].
    pub(crate) fn take_unstored(&mut self) -> Option<&CountedTime> {
        let counted = self.counted.as_ref()?;
        let is_stored = self.stored.as_ref().is_some_and(|stored| {
            let CountedTime { agreements, now_ms, since_ms, doubted_from_ms, early } = stored;
            now_ms.abs_diff(counted.now_ms) < SLACK_MS
                && (*agreements, *since_ms) == (counted.agreements, counted.since_ms)
                && (*doubted_from_ms, early) == (counted.doubted_from_ms, &counted.early)
        });
        if is_stored { None } else { Some(self.stored.insert(counted.clone())) }
    }
}

impl CountedTime {
    /// The count of a cluster that has no rows from before `now_ms`.
    pub(crate) fn beginning(now_ms: u64) -> Self {
        Self { now_ms, since_ms: now_ms, ..Self::default() }
    }

    /// When a row with this time was written, at the latest.
    pub(crate) fn written_ms(&self, at_ms: u64) -> u64 {
        let spans = self.early.iter().filter(|early| (early.from_ms..=early.to_ms).contains(&at_ms));
        spans.map(|early| at_ms.saturating_add(early.by_ms).min(early.written_by_ms)).fold(at_ms, u64::max)
    }

    /// How old a row with this time is, at least.
    pub(crate) fn age_ms(&self, at_ms: u64) -> u64 {
        self.now_ms.saturating_sub(self.written_ms(at_ms))
    }

    /// What two nodes know together.
    pub(super) fn joined(mut self, other: Self) -> Self {
        if self.agreements != other.agreements {
            return if self.agreements > other.agreements { self } else { other };
        }
        self.now_ms = self.now_ms.max(other.now_ms);
        self.since_ms = self.since_ms.min(other.since_ms);
        self.doubted_from_ms = earlier(self.doubted_from_ms, other.doubted_from_ms);
        other.early.into_iter().for_each(|early| self.add(early));
        self
    }

    /// Adds a span. No time counts as written earlier than before.
    fn add(&mut self, new: EarlyTimes) {
        self.early.push(new);
        self.early.sort_by_key(|early| early.from_ms);
        let gap = |(one, next): (&EarlyTimes, &EarlyTimes)| next.from_ms.saturating_sub(one.to_ms);
        while let Some((gap_ms, index)) =
            self.early.iter().zip(self.early.iter().skip(1)).map(gap).zip(0..).min()
            && (gap_ms == 0 || self.early.len() > EARLY_MAX)
        {
            let next = self.early.remove(index + 1);
            if let Some(one) = self.early.get_mut(index) {
                one.to_ms = one.to_ms.max(next.to_ms);
                one.by_ms = one.by_ms.max(next.by_ms);
                one.written_by_ms = one.written_by_ms.max(next.written_by_ms);
            }
        }
    }
}

/// By how much `one_ms` is later than `other_ms`.
pub(super) fn difference(one_ms: u64, other_ms: u64) -> i64 {
    let off_ms = i64::try_from(one_ms.abs_diff(other_ms)).unwrap_or(i64::MAX);
    if one_ms > other_ms { off_ms } else { -off_ms }
}

fn earlier(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    one.into_iter().chain(other).min()
}
