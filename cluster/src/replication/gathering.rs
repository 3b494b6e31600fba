//! Decides when the commands that were submitted on a node go into the logs of their groups. Pure.
//!
//! Most of what a raft entry costs does not depend on its size: syncs, frames and the waking of threads. So a busy node
//! gathers commands, and all its groups propose them in one turn. The turn begins when the first has waited long enough,
//! or when no more are expected: clients that each wait for their answer are not kept waiting once they are all back.
//!
//! A node gathers only while that pays. A command on a quiet node, or of a single client that waits for each answer,
//! does not wait. With a single shard a turn is one entry, which is cheap enough to be proposed more often. So such a node
//! waits the whole time only while commands come fast, and not only in short bursts.
//!
//! While the nodes take their clients' requests in bursts, the commands of a burst arrive over some milliseconds, and
//! their number says nothing about the next. So one turn waits for the whole burst.

use std::ops::Range;
use std::time::Duration;

use tokio::time::Instant;

/// With so many commands a turn begins at once: more would save little.
pub(super) const COMMANDS_ENOUGH: usize = 256;
/// A node gathers from this much credit on. Each command that comes while another is under way adds one.
const CREDIT_NEEDED: u32 = 32;
const CREDIT_MAX: u32 = 128;
/// The credit that it costs if a command has waited alone.
const IN_VAIN: u32 = 16;
/// A short turn waits for this part of the whole time.
const SHORT_TURNS_PER_WAIT: u32 = 4;
/// With a single shard, turns are short below this many commands in the whole time.
const COMMANDS_FOR_LONG_TURNS: u32 = 32;
/// They are also short below this many on average. A busy node takes its clients' requests in bursts.
const COMMANDS_ON_AVERAGE: u32 = 20;
/// A burst counts towards that average for at most so many times the whole time.
const AVERAGED_TIMES: u32 = 20;
/// The commands of a burst, forwarded ones too, have arrived after so many short turns.
const SHORT_TURNS_PER_BURST: u32 = 3;
/// Those of other nodes may come this part of the whole time before the burst.
const EARLY_PARTS_PER_WAIT: u32 = 20;
/// After so long without a command all credit is gone.
const QUIET: Duration = Duration::from_millis(100);

/// The number of a turn.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Turn(u64);

/// What follows for a submitted command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TurnStep {
    /// It goes at once, alone.
    AtOnce,
    /// It waits for this turn.
    Waits(Turn),
    /// The turn that others wait for begins, with this command.
    Begins,
}

/// The commands of one node.
#[derive(Debug, Default)]
pub(super) struct Gathering {
    wait_max: Duration,
    /// How long the newest turn waits at most.
    wait: Duration,
    /// How many commands the last turn would have gathered in `wait_max`.
    pace: u32,
    /// Until when the commands so far keep the average at [`COMMANDS_ON_AVERAGE`].
    fast_until: Option<Instant>,
    next: Turn,
    /// When the next turn's time is up, and how many commands wait for it; `None`: none.
    waiting: Option<(Instant, usize)>,
    /// Commands that are submitted and not answered.
    under_way: usize,
    /// How many commands a turn waits for.
    expected: usize,
    credit: u32,
    /// When the last command came.
    last_at: Option<Instant>,
    /// When the commands of the newest burst of requests arrive, and those of the next.
    bursts: Option<[Range<Instant>; 2]>,
    /// Whether the newest turn is a short one that waits for a burst.
    is_for_burst: bool,
}

impl Gathering {
    /// No command waits longer than `wait_max`.
    pub(super) fn new(wait_max: Duration) -> Self {
        Self { wait_max, ..Self::default() }
    }

    /// This node takes a burst of requests.
    pub(super) fn burst_begins(&mut self, now: Instant, next_in: Duration) {
        let length = self.wait_max / SHORT_TURNS_PER_WAIT * SHORT_TURNS_PER_BURST;
        let early = now + next_in.saturating_sub(self.wait_max / EARLY_PARTS_PER_WAIT);
        self.bursts = Some([now..now + length, early..now + next_in + length]);
    }

    /// A command is submitted, in a cluster with so many shards.
    pub(super) fn submitted(&mut self, now: Instant, shards: u16) -> TurnStep {
        if self.last_at.replace(now).is_none_or(|last| now >= last + QUIET) {
            self.credit = 0;
        }
        self.credit = CREDIT_MAX.min(self.credit + u32::from(self.under_way > 0));
        self.under_way += 1;
        if self.under_way > self.expected {
            // There are more senders than were known, perhaps many more.
            self.expected = 2 * self.under_way;
        }
        let ahead = self.fast_until.map_or(Duration::ZERO, |until| until.saturating_duration_since(now));
        let each = self.wait_max / COMMANDS_ON_AVERAGE;
        self.fast_until = Some(now + (ahead + each).min(self.wait_max * AVERAGED_TIMES));
        let burst_end =
            self.bursts.iter().flatten().find(|burst| burst.contains(&now)).map(|burst| burst.end);
        if self.waiting.is_none() {
            let is_short = shards == 1 && (self.pace < COMMANDS_FOR_LONG_TURNS || ahead < 2 * self.wait_max);
            self.wait = if is_short { self.wait_max / SHORT_TURNS_PER_WAIT } else { self.wait_max };
            self.wait = self.wait.max(burst_end.map_or(Duration::ZERO, |end| end - now));
            self.is_for_burst = is_short && burst_end.is_some();
        }
        let (until, before) = self.waiting.unwrap_or((now + self.wait, 0));
        let enough = if burst_end.is_some() { COMMANDS_ENOUGH } else { self.expected.min(COMMANDS_ENOUGH) };
        if self.credit >= CREDIT_NEEDED && now < until && before + 1 < enough {
            self.waiting = Some((until, before + 1));
            return TurnStep::Waits(self.next);
        }
        self.begin();
        if before == 0 { TurnStep::AtOnce } else { TurnStep::Begins }
    }

    /// A command was answered, or given up.
    pub(super) fn answered(&mut self) {
        self.under_way = self.under_way.saturating_sub(1);
    }

    /// When a turn's time is up. `None`: it has begun.
    pub(super) fn begins_at(&self, turn: Turn) -> Option<Instant> {
        self.waiting.filter(|_| turn == self.next).map(|(until, _)| until)
    }

    /// That time has come. Returns whether the turn begins by this.
    pub(super) fn time_is_up(&mut self, turn: Turn) -> bool {
        let Some((until, commands)) = self.waiting.filter(|_| turn == self.next) else { return false };
        if commands == 1 {
            self.credit = self.credit.saturating_sub(IN_VAIN);
        }
        if self.is_for_burst {
            // Its senders rest now, so the next command must not wait for them.
            self.expected = 1;
        } else if self.last_at.is_some_and(|last| last + self.wait / 2 < until) {
            // The second half of the time has brought nothing, so these are all senders.
            self.expected = self.under_way;
        }
        self.begin();
        true
    }

    fn begin(&mut self) {
        let commands = self.waiting.map_or(0, |(_, commands)| u32::try_from(commands).unwrap_or(u32::MAX));
        let was_short = self.wait <= self.wait_max / SHORT_TURNS_PER_WAIT;
        self.pace = commands.saturating_mul(if was_short { SHORT_TURNS_PER_WAIT } else { 1 });
        (self.next, self.waiting) = (Turn(self.next.0 + 1), None);
    }
}
