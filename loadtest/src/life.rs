//! The realistic workload: messages at a fixed rate to direct rooms and groups, in which four of five recipients are
//! offline with a phone. The scenario `life` puts it on any cluster, and `drill life` on nodes of its own.
//!
//! `schedule`, `message`, `rate_search` and `figures` are pure.

mod circle;

mod schedule;

mod load;

mod message;

mod sender;

mod world;

mod rate_search;

mod figures;

mod check;

mod run;

mod report;

use std::time::Duration;

use anyhow::ensure;
use clap::Args;
use rustix::process::{Resource, getrlimit};

use crate::flag_values::{number, rate, whole_ms, whole_seconds};
use crate::push_service::StubArgs;
pub(crate) use circle::Circle;
pub use figures::{LifeFigures, LifePeriod, RateFigures, RateTrial};
pub(crate) use load::LifeLoad;
pub(crate) use rate_search::RateSearch;
pub(crate) use run::{LifeScenarioArgs, run};
pub(crate) use world::LifeWorld;

/// A node begins with up to so many connections to the push service, which runs in this process.
const FILES_PER_NODE: usize = 64;
/// For the runtime, the nodes' logs and the visits of people with a phone.
const OTHER_FILES: usize = 32;

/// The flags that the scenario and the drill share.
#[derive(Debug, Clone, Args)]
pub struct Workload {
    /// Groups, each with people of its own unless --groups-each says otherwise
    #[arg(long, default_value_t = 300, value_name = "N", value_parser = number(1..=100_000))]
    pub groups: usize,
    /// Groups of each person, all with the same members. Many groups then need fewer accounts and connections
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = number(1..=1_000))]
    pub groups_each: usize,
    /// Recipients of a message to a group: a multiple of 5, up to 95
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(5..=95))]
    pub recipients: usize,
    /// Messages a second, of all senders together
    #[arg(long, default_value_t = 1_000.0, value_name = "R", value_parser = rate)]
    pub rate: f64,
    /// Search for the highest rate at which no backlog grows and an ack's p99 stays under 250 ms. The search begins at
    /// --rate, and tries each rate for --duration
    #[arg(long)]
    pub find_rate: bool,
    /// The share of the messages that go to direct rooms
    #[arg(long, default_value_t = 70, value_name = "PERCENT", value_parser = number(0..=100))]
    pub direct_percent: usize,
    /// The share of the messages that have custom data, a reply or a picture's address, a third of them each
    #[arg(long, default_value_t = 33, value_name = "PERCENT", value_parser = number(0..=100))]
    pub rich_percent: usize,
    /// Milliseconds that the push service takes for nine of ten responses
    #[arg(long, default_value = "100", value_name = "MS", value_parser = whole_ms(0..=10_000))]
    pub push_ms: Duration,
    /// Milliseconds that it takes at most for the others; up to --push-ms, none is slower
    #[arg(long, default_value = "500", value_name = "MS", value_parser = whole_ms(0..=10_000))]
    pub push_tail_ms: Duration,
    /// Only send: no typing and no read receipts, and nobody comes or goes
    #[arg(long)]
    pub only_messages: bool,
    /// Subscribe no phones, so that nobody is notified
    #[arg(long)]
    pub without_phones: bool,
    /// Seconds of load
    #[arg(long, default_value = "120", value_name = "S", value_parser = whole_seconds(1..=86_400))]
    pub duration: Duration,
}

impl Workload {
    /// How its push service responds.
    pub(crate) fn push_service(&self) -> StubArgs {
        StubArgs::taking(self.push_ms).with_tail(self.push_tail_ms)
    }

    /// The members of one group who are online.
    fn online_in_circle(&self) -> usize {
        1 + self.recipients / 5
    }

    fn online(&self) -> usize {
        self.groups / self.groups_each * self.online_in_circle()
    }

    /// People connect only after the set-up, which can take minutes. So this refuses at once a size that would fail then.
    pub(crate) fn check(&self, nodes: usize) -> anyhow::Result<()> {
        ensure!(self.recipients.is_multiple_of(5), "--recipients must be a multiple of 5");
        ensure!(self.groups.is_multiple_of(self.groups_each), "--groups must be a multiple of --groups-each");
        let online = self.online();
        let needed = (online + nodes * FILES_PER_NODE + OTHER_FILES) as u64;
        let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
        ensure!(
            needed <= limit,
            "{online} people are online at this size, which needs {needed} open files, but the limit is {limit}; \
             raise `ulimit -n`, or lower their number with --groups-each"
        );
        Ok(())
    }
}
