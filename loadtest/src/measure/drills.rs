//! Drills with the flags under which their rows are written.

use std::path::Path;

use super::row_flags;
use crate::program::{loadtest, run};
use crate::run_outcome::RunOutcome;

/// One drill; it may be there with several sets of flags.
struct MeasuredDrill {
    name: &'static str,
    row: &'static str,
    /// As `madang-loadtest drill` takes it.
    words: &'static str,
}

/// Those that do bad things to nodes come first; the others measure what something costs.
const DRILLS: [MeasuredDrill; 26] = [
    MeasuredDrill { name: "failover", row: "node with all clients killed", words: "failover" },
    MeasuredDrill { name: "rolling", row: "rolling restart", words: "rolling" },
    MeasuredDrill {
        name: "grow",
        row: "cluster grows and shrinks",
        words: "grow --sockets 500 --rooms 100 --rate 200 --text-bytes 1000 --fill 60",
    },
    MeasuredDrill { name: "split", row: "a shard is split, three nodes", words: "split" },
    MeasuredDrill { name: "scale", row: "the same load on more nodes", words: "scale --plots docs/plots" },
    MeasuredDrill {
        name: "cost",
        row: "one node against three",
        words: "cost --sockets 200 --rooms 20 --rate 500",
    },
    MeasuredDrill { name: "steady", row: "busy for ten minutes", words: "steady" },
    MeasuredDrill { name: "lists", row: "list of rooms", words: "lists" },
    MeasuredDrill { name: "members", row: "large room", words: "members" },
    MeasuredDrill { name: "idle", row: "idle connection, memory", words: "idle --tls --streams" },
    MeasuredDrill {
        name: "idle-ring",
        row: "idle connection, three nodes",
        // Past a checkpoint, after which nodes no longer hold in memory what they wrote.
        words: "idle --nodes 3 --connections 2000,6000,16667 --rest 75",
    },
    MeasuredDrill { name: "storm", row: "all connections cut at once", words: "storm" },
    MeasuredDrill { name: "slow", row: "members who never read", words: "slow" },
    MeasuredDrill { name: "notifications", row: "slow push service", words: "notifications" },
    MeasuredDrill { name: "live", row: "answers written live, three nodes", words: "live" },
    MeasuredDrill { name: "recovery", row: "ready after kill -9", words: "recovery" },
    MeasuredDrill { name: "life", row: "a realistic workload, three nodes", words: "life" },
    MeasuredDrill { name: "everybody", row: "everybody is mentioned", words: "everybody" },
    MeasuredDrill { name: "sweep", row: "a room is deleted", words: "sweep" },
    MeasuredDrill { name: "people", row: "a page of people", words: "people" },
    MeasuredDrill { name: "poll", row: "a message to a long poll", words: "poll" },
    MeasuredDrill { name: "far", row: "round trips from far away", words: "far" },
    MeasuredDrill { name: "gateways", row: "connections on gateways", words: "gateways" },
    MeasuredDrill {
        name: "transfer-small",
        row: "import and export, a tenth",
        words: "transfer --messages 100000",
    },
    MeasuredDrill { name: "transfer", row: "import and export, groups", words: "transfer" },
    MeasuredDrill {
        name: "transfer-direct",
        row: "import and export, direct rooms",
        words: "transfer --rooms direct --create-rooms 200000",
    },
];
/// Those that run unless others are named.
const USUAL: [&str; 3] = ["failover", "rolling", "grow"];

/// The drills that have a row.
pub fn drill_names() -> impl Iterator<Item = &'static str> {
    DRILLS.iter().map(|drill| drill.name)
}

/// Runs drills one after the other, with more flags for each, and writes their rows. Faulty when one found something lost,
/// doubled or out of order, or could not be done.
pub async fn drills(names: &[String], more: &[String], page: &Path) -> anyhow::Result<RunOutcome> {
    let usual = USUAL.map(str::to_owned);
    let names = if names.is_empty() { &usual[..] } else { names };
    let mut outcome = RunOutcome::Clean;
    for drill in names.iter().filter_map(|name| DRILLS.iter().find(|drill| drill.name == *name)) {
        let mut words: Vec<String> =
            ["drill"].into_iter().chain(drill.words.split(' ')).map(str::to_owned).collect();
        words.extend(more.iter().cloned());
        words.extend(row_flags(page, drill.row, &format!("make drill DRILLS={}", drill.name)));
        if !run(&mut loadtest(&words)?).await?.success() {
            outcome = RunOutcome::Faulty;
        }
    }
    Ok(outcome)
}
