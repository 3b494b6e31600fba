//! The cluster's time. Commands are stamped with it, and every node judges by it whether something has
//! expired.
//!
//! Nodes compare their clocks every two seconds (`membership/clock_comparison.rs`) and use the median
//! (`clock/agreement.rs`, pure). So a clock that is wrong, or is set while the node runs, changes nothing as
//! long as most clocks are right, and nodes whose clocks differ show the same time. Between two comparisons
//! the node's steady clock counts on.
//!
//! If the agreed time was wrong nevertheless, the timestamps written meanwhile are corrected
//! (`leader_tasks/time_correction.rs`). What is removed cannot be corrected, so removal goes by a time that the nodes
//! count themselves (`clock/counted.rs`, pure). It is in no raft log, and so needs no format.
//!
//! Deliberately absent: order. The order of a room's events comes from `seq` alone, whatever their times are.

mod agreement;
mod counted;
#[cfg(test)]
mod counted_tests;

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use madang_model::GroupId;
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_storage::{LogStore, StateStore};
use parking_lot::{Mutex, RwLock};

pub(crate) use agreement::{ClockAgreement, ClockNews, ClockReading};
pub(crate) use counted::{ClockMoment, ClockVotes, SLACK_MS, Timekeeper};

use crate::peers::clocks::{ClockReport, CountedTime};
use crate::peers::message::{decode, encode};
use crate::replication::group_handle::GroupResources;
use crate::replication::identity::Beginning;
use crate::replication::raft::GroupState;

/// The name under which the log stores the counted time.
const COUNTED: &str = "counted time";

/// The cluster's time, as this node computes it.
pub(crate) struct ClusterClock {
    began_ms: u64,
    compared: RwLock<ComparedClocks>,
    keeper: Mutex<Timekeeper>,
    log: LogStore,
    is_gateway: bool,
}

/// The result of a comparison. Each time is what it was when this node's steady clock was at zero.
#[derive(Default)]
pub(crate) struct ComparedClocks {
    /// The other nodes' clocks, sorted.
    pub(crate) others: Vec<u64>,
    /// The counted time.
    pub(crate) counted: Option<u64>,
    /// The nodes whose clocks are wrong, and by how much each is ahead.
    pub(crate) wrong: BTreeMap<u64, i64>,
}

impl ClusterClock {
    /// Goes on with the time that this node has counted. If an older release or a restore wrote its folder, the count
    /// begins at the newest command in its rows.
    pub(crate) fn open(resources: &GroupResources, shards: u16, beginning: Beginning) -> Self {
        let stored = stored_count(&resources.log);
        let counted = match beginning {
            Beginning::Formed => Some(CountedTime::beginning(wall_ms())),
            Beginning::Joined => None,
            Beginning::Resumed => stored.or_else(|| {
                let now_ms = (1..=shards).filter_map(|group| newest_ms(&resources.state, group)).max()?;
                Some(CountedTime { now_ms, ..CountedTime::default() })
            }),
        };
        let keeper = Mutex::new(Timekeeper::new(counted));
        let (log, is_gateway) = (resources.log.clone(), resources.options.peers.gateway.is_some());
        Self { began_ms: since_boot_ms(), compared: RwLock::default(), keeper, log, is_gateway }
    }

    /// The cluster's time, in milliseconds since the epoch.
    pub(crate) fn now_ms(&self) -> u64 {
        self.moment().clock_ms
    }

    /// The cluster's time, for a command. If it is too early, that is stored before the command is.
    pub(crate) fn stamp_ms(&self) -> u64 {
        self.keep(|keeper, at| {
            keeper.on_reading(at);
            at.clock_ms
        })
    }

    /// Reads or changes the counted time.
    pub(crate) fn keep<T>(&self, work: impl FnOnce(&mut Timekeeper, ClockMoment) -> T) -> T {
        let mut keeper = self.keeper.lock();
        let answer = work(&mut keeper, self.moment());
        if let Some(bytes) = keeper.take_unstored().and_then(|counted| encode(counted).ok()) {
            // A log that cannot be written stops the node.
            self.log.put_meta(COUNTED, bytes, Box::new(drop));
        }
        answer
    }

    /// The time that has surely come. Whatever is removed for good because of its age goes by it.
    pub(crate) fn sure(&self) -> CountedTime {
        self.keep(|keeper, at| keeper.sure(at))
    }

    /// Which clocks are wrong, and whether retention is paused.
    pub(crate) fn report(&self) -> ClockReport {
        let (now_ms, pause) = self.keep(|keeper, at| (at.clock_ms, keeper.pause(at)));
        ClockReport { now_ms, wrong: self.compared.read().wrong.clone(), pause }
    }

    /// Sets the result of a comparison.
    pub(crate) fn set_compared(&self, compared: ComparedClocks) {
        *self.compared.write() = compared;
    }

    /// This node's steady clock: milliseconds since this value was created. It runs on evenly when the node's
    /// wall clock is set, and while the machine is suspended.
    pub(crate) fn steady_ms(&self) -> u64 {
        since_boot_ms().saturating_sub(self.began_ms)
    }

    fn moment(&self) -> ClockMoment {
        let (steady_ms, compared) = (self.steady_ms(), self.compared.read());
        // The clock of a gateway has no vote, like one that was never set.
        let abstains = self.is_gateway && !compared.others.is_empty();
        let own = if abstains { 0 } else { wall_ms().saturating_sub(steady_ms) };
        let clock_ms = agreement::agreed(&compared.others, own, compared.counted).saturating_add(steady_ms);
        ClockMoment { steady_ms, clock_ms }
    }
}

fn stored_count(log: &LogStore) -> Option<CountedTime> {
    decode(&log.read_meta(COUNTED).ok()??).ok()
}

/// Has a new folder go on with the time that stopped nodes have counted. Durable with the next write to its log.
pub(crate) fn carry_count_over<'a>(from: impl Iterator<Item = &'a LogStore>, to: &LogStore) {
    if let Some(Ok(bytes)) = from.filter_map(stored_count).reduce(CountedTime::joined).as_ref().map(encode) {
        to.put_meta(COUNTED, bytes, Box::new(drop));
    }
}

/// This node's wall clock, which may be wrong, in milliseconds since the epoch.
pub(crate) fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

fn since_boot_ms() -> u64 {
    u64::try_from(madang_system::since_boot().as_millis()).unwrap_or(u64::MAX)
}

/// The time of the newest command in the rows of a group on this node, if they have one and can be read.
fn newest_ms(store: &StateStore, group: u16) -> Option<u64> {
    let rows = GroupState::open(store.clone(), GroupId(group)).ok()?;
    Some(rows.load::<ShardCounters>(COUNTERS_KEY).ok()??.time?.newest_ms())
}
