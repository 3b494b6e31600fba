//! Kills nodes while a replay runs: one after the other with `kill -9`; each is started again, and the next one
//! follows when the cluster is well.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::Notify;

use crate::local::LocalCluster;

/// How often nodes were killed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct KillCount {
    /// While everybody signed up: good to have, and not what a replay is about.
    pub before: usize,
    /// While people talked.
    pub while_playing: usize,
}

/// Kills the nodes in turn, `every` so long after the cluster is well, until the replay is over. `is_playing` tells
/// whether everybody has signed up.
pub async fn kill_in_turn(
    cluster: &mut LocalCluster,
    every: Duration,
    is_playing: &AtomicBool,
    over: &Notify,
) -> anyhow::Result<KillCount> {
    let mut kills = KillCount::default();
    let nodes = cluster.len();
    for node in (0..nodes).cycle() {
        tokio::select! {
            biased;
            () = over.notified() => break,
            () = tokio::time::sleep(every) => {}
        }
        if is_playing.load(Ordering::Relaxed) {
            kills.while_playing += 1;
        } else {
            kills.before += 1;
        }
        cluster.kill_and_start(node)?;
        cluster.wait_well(nodes).await?;
        eprintln!("node {} was killed, and the cluster is well again", node + 1);
    }
    Ok(kills)
}
