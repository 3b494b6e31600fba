//! What must come true on every node and gateway once the faults are over and nobody talks.

use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::Cluster;
use tokio::time::{Instant, sleep};

use crate::machine::Machine;
use crate::neighbours::Neighbours;
use crate::shop::Shop;
use crate::timeline::complain;
use crate::world::World;

const TRUE_WITHIN: Duration = Duration::from_secs(45);
const AGAIN_AFTER: Duration = Duration::from_millis(500);
/// Replicas compare what they have written once a second, and a node whose rows differ says so in `rows_damaged`.
const COMPARED_WITHIN: Duration = Duration::from_millis(1_200);
/// The metrics that must be 0: what waits, and what has failed.
const EMPTY: [&str; 7] = [
    "log_queue_operations",
    "raft_unapplied_entries",
    "raft_groups_without_leader",
    "fan_out_waiting_bytes",
    "notifications_under_way",
    "files_missing",
    "rows_damaged",
];

/// Waits until all is true, or complains of what is not.
pub(crate) async fn check(world: &'static World, neighbours: &Neighbours, shop: &Shop) {
    sleep(COMPARED_WITHIN).await;
    join_all(world.in_service().into_iter().chain(&world.gateways).map(async |machine| {
        let deadline = Instant::now() + TRUE_WITHIN;
        loop {
            let found = untruths(world, machine, neighbours, shop).await;
            if found.is_empty() {
                return;
            }
            if Instant::now() > deadline {
                return complain(format!(
                    "{TRUE_WITHIN:?} into the calm, at {machine}: {}",
                    found.join("; ")
                ));
            }
            sleep(AGAIN_AFTER).await;
        }
    }))
    .await;
}

async fn untruths(world: &World, machine: &Machine, neighbours: &Neighbours, shop: &Shop) -> Vec<String> {
    let mut found = neighbours.untruths(&machine.url()).await.unwrap_or_else(|error| vec![error.to_string()]);
    found.extend(shop.untruths(&machine.url()).await.unwrap_or_else(|error| vec![error.to_string()]));
    let metrics = machine.node().map(|node| node.metrics()).unwrap_or_default();
    if machine.is_gateway() {
        found.extend(machine.refusal.lock().iter().map(|why| format!("it was refused: {why}")));
        let waiting = metrics.get("fan_out_waiting_bytes").filter(|bytes| **bytes > 0.0);
        found.extend(waiting.map(|bytes| format!("madang_fan_out_waiting_bytes is {bytes}")));
        return found;
    }
    // Those that were replaced are forgotten.
    let gateways = metrics.get("gateways");
    if gateways != Some(&f64::from(world.plan.gateways)) {
        found.push(format!("madang_gateways is {gateways:?}"));
    }
    let filled =
        EMPTY.iter().map(|name| (name, metrics.get(*name))).filter(|(_, value)| *value != Some(&0.0));
    found.extend(filled.map(|(name, value)| format!("madang_{name} is {value:?}")));
    let leftovers = machine.node().and_then(|node| node.cluster().map(Cluster::has_leftovers));
    if !matches!(leftovers, Some(Ok(false))) {
        found.push(format!("whether splits have left rows over: {leftovers:?}"));
    }
    found
}
