//! Drill `far`: what do clients notice of long and slow network links, and of slow disks? Each case starts its own nodes.

// What the cases share.
mod conversation;
mod findings;
mod line;
mod relay;
mod relayed_cluster;

// The cases.
mod costs;
mod far_gateway;
mod round_trips;
mod slow_nodes;

use std::time::Duration;

use clap::{Args, ValueEnum};

pub(super) use self::findings::median;
use super::DrillSetting;
use crate::flag_values::{number, whole_ms, whole_seconds};
pub use findings::{FarFigures, FarReport};
use line::LineShape;
pub use round_trips::{FarRow, RoundTrips};

const SLOW_MBIT_PER_S: usize = 20;
/// The goal for the bytes that cross a line, as a multiple of those that have to.
const BYTES_TIMES_MAX: f64 = 1.3;
const LIMIT: Duration = Duration::from_secs(60);
const LOOK_EVERY: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy, ValueEnum)]
enum FarCase {
    /// The round trips of requests at a far node, at a far gateway, and in three regions
    RoundTrips,
    /// Somebody pastes --bytes of text, with nodes in three regions
    Paste,
    /// The same with one raft entry of --entry-bytes
    Entry,
    /// Two remote nodes join one that has --bytes of text, while people talk
    Replica,
    /// Eight people talk on nodes with slow disks. Needs strace
    Syncs,
    /// The leader restarts, or the network link is cut, with and without idle users at a remote gateway
    IdleUsers,
    /// Downloads and uploads of --bytes at a far gateway
    Files,
    /// What a further gateway adds to the CPU time of the nodes
    GatewayCpu,
    /// The bytes of a message between nodes, and to and from a gateway
    Traffic,
}

#[derive(Debug, Args)]
pub struct FarArgs {
    /// What to measure, separated by commas
    #[arg(long, default_value = "round-trips", value_name = "NAME", value_delimiter = ',')]
    case: Vec<FarCase>,
    /// The rate of each network link in each direction, in Mbit/s. The default is 20, and no limit for round-trips
    #[arg(long, value_name = "N", value_parser = number(1..=10_000))]
    mbit: Option<usize>,
    /// The round trip between the far node or gateway and the other nodes, in milliseconds
    #[arg(long, default_value = "150", value_name = "MS", value_parser = whole_ms(10..=300))]
    far: Duration,
    /// The round trip between two of the three regions, in milliseconds
    #[arg(long, default_value = "70", value_name = "MS", value_parser = whole_ms(10..=300))]
    between_regions: Duration,
    /// How often round-trips measures each request
    #[arg(long, default_value_t = 15, value_name = "N", value_parser = number(1..=100))]
    rounds: usize,
    /// The size of the text in paste and replica, and of each file in files
    #[arg(long, default_value_t = 5_000_000, value_name = "N", value_parser = number(100_000..=50_000_000))]
    bytes: usize,
    /// The size of the message in entry. With default settings no entry is larger than the default
    #[arg(long, default_value_t = 1 << 20, value_name = "N", value_parser = number(16 << 10..=8 << 20))]
    entry_bytes: usize,
    /// What syncs adds to each sync, in milliseconds, separated by commas
    #[arg(long, default_value = "200,700", value_name = "MS", value_delimiter = ',', value_parser = whole_ms(1..=5_000))]
    syncs: Vec<Duration>,
    /// The values of `raft.entries_in_flight` in syncs, separated by commas
    #[arg(long, default_value = "2,32", value_name = "N", value_delimiter = ',', value_parser = number(1..=64))]
    entries_in_flight: Vec<usize>,
    /// The idle users in idle-users
    #[arg(long, default_value_t = 15_000, value_name = "N", value_parser = number(2..=100_000))]
    idle: usize,
    /// How many open the new file at once in files
    #[arg(long, default_value_t = 40, value_name = "N", value_parser = number(1..=200))]
    readers: usize,
    /// How often idle-users and gateway-cpu measure each figure. The median counts
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=15))]
    turns: usize,
    /// Seconds for each measurement of syncs, gateway-cpu and traffic
    #[arg(long, default_value = "10", value_name = "S", value_parser = whole_seconds(1..=600))]
    duration: Duration,
}

pub async fn run(args: &FarArgs, setting: &DrillSetting) -> anyhow::Result<FarReport> {
    let mut report = FarReport::empty();
    for case in &args.case {
        match case {
            FarCase::RoundTrips => round_trips::run(args, setting, &mut report).await?,
            FarCase::Paste => slow_nodes::paste(args, setting, &mut report).await?,
            FarCase::Entry => slow_nodes::entry(args, setting, &mut report).await?,
            FarCase::Replica => slow_nodes::replica(args, setting, &mut report).await?,
            FarCase::Syncs => slow_nodes::syncs(args, setting, &mut report).await?,
            FarCase::IdleUsers => far_gateway::idle_users(args, setting, &mut report).await?,
            FarCase::Files => far_gateway::files(args, setting, &mut report).await?,
            FarCase::GatewayCpu => costs::gateway_cpu(args, setting, &mut report).await?,
            FarCase::Traffic => costs::traffic(args, setting, &mut report).await?,
        }
    }
    Ok(report)
}

impl FarArgs {
    fn slow_line(&self, round_trip: Duration) -> LineShape {
        LineShape { round_trip, mbit_per_s: self.mbit.or(Some(SLOW_MBIT_PER_S)) }
    }

    /// Lets one measurement's time pass.
    async fn wait(&self) -> anyhow::Result<()> {
        tokio::time::sleep(self.duration).await;
        Ok(())
    }
}
