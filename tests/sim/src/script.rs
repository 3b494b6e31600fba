//! A test that names its steps, and runs in simulated time:
//!
//! ```text
//! Script::nodes(3).shards(4).run(async |cluster| {
//!     let [minji, jun] = cluster.people(["minji", "jun"]).await;
//!     let room = cluster.room_of(&[&minji, &jun]).await;
//!     cluster.kill(cluster.leader_of_room(&room).await);
//!     cluster.assert_next_send_acked_within(&minji, &room, secs(3)).await;
//! })
//! ```
//!
//! The steps begin when the cluster has formed and each shard has its preferred leader. A panic fails the test. The seed
//! decides only timing and random ids. `steps` has what an operator and a fault can do, `chat` what people do. The tests
//! themselves are in `scripts`.

mod chat;
mod steps;

use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;

pub(crate) use chat::{get, post, say};
pub(crate) use steps::SimCluster;

use crate::machine::Machine;
use crate::plan::Plan;
use crate::world::World;

type Steps = Box<dyn FnOnce(SimCluster) -> LocalBoxFuture<'static, ()> + Send>;

/// A cluster, and what happens to it.
pub(crate) struct Script {
    pub(crate) plan: Plan,
    pub(crate) steps: ScriptSteps,
}

/// The cluster of a script.
pub(crate) struct ScriptSetup(Plan);

pub(crate) struct ScriptSteps(Steps);

impl Script {
    /// So many nodes, with the default settings but for four shards and no rate limits.
    pub(crate) fn nodes(nodes: u8) -> ScriptSetup {
        ScriptSetup(Plan::without_faults(nodes))
            .shards(4)
            .set("limits.sends_per_second", 1_000_000)
            .set("limits.sends_burst", 1_000_000)
    }
}

impl ScriptSetup {
    pub(crate) fn shards(self, shards: u16) -> Self {
        self.set("raft.shards", shards)
    }

    /// Machines on which [`SimCluster::add_node`] can start further nodes.
    pub(crate) fn spares(self, spares: u8) -> Self {
        Self(Plan { spares, ..self.0 })
    }

    /// A setting of all nodes, by its name in `madang.toml`.
    pub(crate) fn set(mut self, key: &'static str, value: impl ToString) -> Self {
        self.0.settings.retain(|(other, _)| *other != key);
        self.0.settings.push((key, value.to_string()));
        self
    }

    pub(crate) fn run(self, steps: impl AsyncFnOnce(SimCluster) + Send + 'static) -> Script {
        let steps: Steps = Box::new(|cluster| async move { steps(cluster).await }.boxed_local());
        Script { plan: self.0, steps: ScriptSteps(steps) }
    }
}

impl ScriptSteps {
    /// Forms the cluster and takes the steps, as the process of the clients.
    pub(crate) async fn run(self, world: &'static World) {
        world.install_first_nodes();
        let cluster = SimCluster::new(world);
        cluster.wait_until_balanced().await;
        (self.0)(cluster).await;
        world.machines.iter().filter_map(Machine::node).for_each(|node| node.count_paths());
    }
}

pub(crate) const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

pub(crate) const fn millis(millis: u64) -> Duration {
    Duration::from_millis(millis)
}
