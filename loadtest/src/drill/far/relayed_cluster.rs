//! Nodes that advertise relays, so that all links pass through them. Clients reach their node directly.

use std::ops::Range;
use std::time::Instant;

use anyhow::{Context, ensure};

use super::line::LineShape;
use super::relay::{LineRelays, LineSite};
use super::{LIMIT, LOOK_EVERY};
use crate::drill::DrillSetting;
use crate::local::LocalCluster;

/// The sites of three nodes.
pub(super) const TOGETHER: &[usize] = &[0, 0, 0];
pub(super) const APART: &[usize] = &[0, 1, 2];

pub(super) struct RelayedCluster {
    /// A node that is started by this directly is taken for a gateway.
    pub(super) cluster: LocalCluster,
    pub(super) relays: LineRelays,
    pub(super) shape: LineShape,
    sites: &'static [usize],
}

impl RelayedCluster {
    /// One node at each of `sites`. None is started.
    pub(super) fn prepare(
        sites: &'static [usize],
        shape: LineShape,
        setting: &DrillSetting,
        more: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        let (mut cluster, mut relays) = (setting.prepare(sites.len(), more)?, LineRelays::new(shape));
        for (index, (peer, site)) in cluster.peers().into_iter().zip(sites).enumerate() {
            cluster.advertise(index, &relays.add(peer.parse()?, LineSite::Nodes(*site))?.to_string())?;
        }
        Ok(Self { cluster, relays, shape, sites })
    }

    /// Starts the first so many nodes as one cluster, and waits until it is well.
    pub(super) async fn start_first(&mut self, nodes: usize) -> anyhow::Result<()> {
        self.start(0..nodes, if nodes > 1 { nodes } else { 0 }).await
    }

    /// Starts further nodes, and waits until they have their replicas.
    pub(super) async fn join(&mut self, nodes: Range<usize>) -> anyhow::Result<()> {
        self.start(nodes, 1).await
    }

    /// Stops a node with SIGTERM, starts it, and waits until the cluster is well.
    pub(super) async fn restart(&mut self, index: usize) -> anyhow::Result<()> {
        self.cluster.stop(index).await?;
        self.start(index..index + 1, self.sites.len()).await
    }

    /// The node that leads the first shard.
    pub(super) async fn leader(&self) -> anyhow::Result<usize> {
        let deadline = Instant::now() + LIMIT;
        loop {
            for index in 0..self.sites.len() {
                if self.cluster.led_by(index).await.is_ok_and(|(led, _)| led.contains(&0)) {
                    return Ok(index);
                }
            }
            ensure!(Instant::now() < deadline, "the first shard has no leader within {LIMIT:?}");
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    pub(super) fn url(&self, index: usize) -> anyhow::Result<String> {
        Ok(self.cluster.nodes(self.sites.len())?.home(index).to_owned())
    }

    async fn start(&mut self, nodes: Range<usize>, seeds: usize) -> anyhow::Result<()> {
        let seeds: Vec<String> = self.cluster.peers().into_iter().take(seeds).collect();
        for index in nodes {
            let site = LineSite::Nodes(*self.sites.get(index).context("no such node")?);
            self.relays.place(site, || {
                self.cluster.start(index, &seeds)?;
                self.cluster.pid(index).context("a started node without a process")
            })?;
        }
        self.cluster.wait_well(self.cluster.pids().len()).await
    }
}
