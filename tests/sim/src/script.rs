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
//! decides only timing and random ids. `steps` has what an operator and a fault can do, `chat` what people do, and
//! `monitoring` what nodes report over HTTP. The tests themselves are in `scripts`.

mod chat;
mod monitoring;
mod steps;

use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use madang_rules::fault_switch::FaultSwitch;

pub(crate) use chat::{LIGHT_CHAT, PASTED_BYTES, get, paste, post, request, say};
pub(crate) use monitoring::{ByteCount, is_ready, metric};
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
pub(crate) struct ScriptSetup {
    plan: Plan,
    prepare: fn(SimCluster),
}

pub(crate) struct ScriptSteps {
    prepare: fn(SimCluster),
    steps: Steps,
}

impl Script {
    /// So many nodes, with the default settings but for four shards and no rate limits.
    pub(crate) fn nodes(nodes: u8) -> ScriptSetup {
        ScriptSetup { plan: Plan::without_faults(nodes), prepare: |_| {} }
            .shards(4)
            .set("limits.sends_per_second", 1_000_000)
            .set("limits.sends_burst", 1_000_000)
    }
}

impl ScriptSetup {
    pub(crate) fn shards(self, shards: u16) -> Self {
        self.set("raft.shards", shards)
    }

    /// Names no number of shards, as the default settings do.
    pub(crate) fn automatic_shards(mut self) -> Self {
        self.plan.settings.retain(|(key, _)| *key != "raft.shards");
        self
    }

    /// Machines on which [`SimCluster::add_node`] can start further nodes.
    pub(crate) fn spares(self, spares: u8) -> Self {
        Self { plan: Plan { spares, ..self.plan }, ..self }
    }

    /// So many gateways. They are ready when the steps begin.
    pub(crate) fn gateways(self, gateways: u8) -> Self {
        Self { plan: Plan { gateways, ..self.plan }, ..self }
    }

    /// Steps, latencies and syncs of at most a millisecond, as in a data centre. Waiting then costs more real time.
    pub(crate) fn fast_machines(self) -> Self {
        Self { plan: Plan { step_ms: 1, latency_ms_max: 1, disk_ms_max: 1, ..self.plan }, ..self }
    }

    /// Notifications go through the real sender, to a webhook. [`SimCluster::push_requests`] has what arrives.
    pub(crate) fn push_webhook(self) -> Self {
        Self { plan: Plan { has_push_webhook: true, ..self.plan }, ..self }
    }

    /// Adds a negative control as a further test: with this fault the script must fail, and say this.
    pub(crate) fn finds(self, fault: FaultSwitch, message: &'static str) -> Self {
        Self { plan: Plan { control: Some((fault, message)), ..self.plan }, ..self }
    }

    /// What happens before the nodes start, such as settings for one node, or a clock that is wrong from the beginning.
    pub(crate) fn before_start(self, prepare: fn(SimCluster)) -> Self {
        Self { prepare, ..self }
    }

    /// A setting of all nodes, by its name in `madang.toml`.
    pub(crate) fn set(mut self, key: &'static str, value: impl ToString) -> Self {
        self.plan.settings.retain(|(other, _)| *other != key);
        self.plan.settings.push((key, value.to_string()));
        self
    }

    pub(crate) fn run(self, steps: impl AsyncFnOnce(SimCluster) + Send + 'static) -> Script {
        let steps: Steps = Box::new(|cluster| async move { steps(cluster).await }.boxed_local());
        Script { plan: self.plan, steps: ScriptSteps { prepare: self.prepare, steps } }
    }
}

impl ScriptSteps {
    /// Forms the cluster and takes the steps, as the process of the clients.
    pub(crate) async fn run(self, world: &'static World) {
        let cluster = SimCluster::new(world);
        (self.prepare)(cluster);
        world.install_first_nodes();
        cluster.wait_until_balanced().await;
        for gateway in &world.gateways {
            cluster.replace_gateway(gateway).await;
        }
        (self.steps)(cluster).await;
        world.all_machines().filter_map(Machine::node).for_each(|node| node.count_paths());
    }
}

pub(crate) const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

pub(crate) const fn millis(millis: u64) -> Duration {
    Duration::from_millis(millis)
}
