//! The flags of the scenario, and when each of its phases is. Pure.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use clap::Args;

use crate::flag_values::{number, seconds, whole_seconds};
use crate::scenario::{Beside, Span};

/// The pause after the arrival and after the last phase, in which counts and hearts reach everybody.
pub(super) const SETTLE: Duration = Duration::from_secs(3);
/// The most members who write.
const SENDERS_MAX: usize = 20;

/// The knobs.
#[derive(Debug, Clone, Args)]
#[command(mut_arg("normal_rooms", |arg| {
    arg.value_parser(clap::value_parser!(u32).range(0..=10_000))
        .default_value("20")
        .help("Normal rooms beside it. With 0, the report tells whether the crowd writes to the raft log")
}), mut_arg("calm", |arg| arg.default_value("5")))]
pub struct LiveStreamArgs {
    /// Watchers, each with a connection. They are guests of a watch link
    #[arg(long, default_value_t = 15_000, value_name = "N", value_parser = number(2..=1_000_000))]
    pub(super) watchers: usize,
    /// Give each watcher an account instead
    #[arg(long)]
    pub(super) with_accounts: bool,
    /// Seconds in which the watchers arrive
    #[arg(long, default_value = "10", value_name = "S", value_parser = whole_seconds(1..=3_600))]
    arrive: Duration,
    /// Messages per second, of up to 20 members together
    #[arg(long, default_value_t = 20, value_name = "N", value_parser = number(0..=10_000))]
    pub(super) rate: usize,
    /// Bytes of a message
    #[arg(long, default_value_t = 60, value_name = "BYTES", value_parser = number(1..=16_384))]
    pub(super) text_bytes: usize,
    /// People who join per second; each needs an account
    #[arg(long, default_value_t = 20, value_name = "N", value_parser = number(0..=1_000))]
    pub(super) joins: usize,
    /// Hearts per second, of all watchers together. Each is a request of its own
    #[arg(long, default_value_t = 5_000, value_name = "N", value_parser = number(0..=1_000_000))]
    pub(super) hearts: usize,
    /// Seconds of each phase: messages alone, with requests that do nothing, and with hearts. Without hearts there is
    /// only the first
    #[arg(long, default_value = "20", value_name = "S", value_parser = whole_seconds(1..=3_600))]
    duration: Duration,
    /// Kill the last of three or more `--own-nodes` so many seconds after the messages begin. Only watchers connect
    /// to it
    #[arg(long, value_name = "S", value_parser = seconds)]
    pub(super) kill_after: Option<Duration>,
    /// The first address of this machine from which watchers connect. The default is 127.254.0.1 for nodes on the
    /// loopback network; for others the system chooses one address
    #[arg(long, value_name = "IP")]
    pub(super) from: Option<Ipv4Addr>,
    /// Over how many consecutive addresses the watchers are spread; with 0 the system chooses one
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = number(0..=60_000))]
    pub(super) addresses: usize,
    /// Seconds that the watchers have at the end to get everything and leave
    #[arg(long, default_value = "60", value_name = "S", value_parser = whole_seconds(20..=3_600))]
    pub(super) drain: Duration,
    #[command(flatten)]
    pub(super) beside: Beside,
}

/// The phases of a run. Without hearts, the last two are empty.
#[derive(Debug, Clone, Copy)]
pub(super) struct StreamPhases {
    pub(super) calm: Span,
    pub(super) arrival: Span,
    pub(super) messages: Span,
    pub(super) empty_requests: Span,
    pub(super) hearts: Span,
}

impl LiveStreamArgs {
    pub(super) fn phases(&self, start: Instant) -> StreamPhases {
        let span = |from: Instant, length: Duration| Span { from, to: from + length };
        let calm = span(start, self.beside.calm);
        let arrival = span(calm.to, self.arrive);
        let messages = span(arrival.to + SETTLE, self.duration);
        let empty_requests = span(messages.to, self.tapping());
        let hearts = span(empty_requests.to, self.tapping());
        StreamPhases { calm, arrival, messages, empty_requests, hearts }
    }

    /// For how long members write and join.
    pub(super) fn writing(&self) -> Duration {
        self.duration + 2 * self.tapping()
    }

    /// From the first watcher's arrival to the end of the last phase.
    pub(super) fn busy(&self) -> Duration {
        self.arrive + SETTLE + self.writing()
    }

    /// How many members write.
    pub(super) fn senders(&self) -> usize {
        self.rate.min(SENDERS_MAX)
    }

    /// How many people join.
    pub(super) fn joiners(&self) -> usize {
        self.joins * usize::try_from(self.writing().as_secs()).unwrap_or(0)
    }

    fn tapping(&self) -> Duration {
        if self.hearts > 0 { self.duration } else { Duration::ZERO }
    }
}

impl StreamPhases {
    /// When members write and join.
    pub(super) fn writing(&self) -> Span {
        Span { from: self.messages.from, to: self.hearts.to }
    }
}
