//! The other nodes: requests to them, and what this node knows of their settings, load and raft groups.

pub(crate) mod ailments;
pub(crate) mod backup;
pub(crate) mod client_load;
pub(crate) mod clocks;
pub(crate) mod disks;
pub(crate) mod feed_request;
pub(crate) mod fuzz;
pub(crate) mod group_statuses;
pub(crate) mod health;
pub(crate) mod holdings;
pub(crate) mod message;
#[cfg(test)]
mod message_tests;
pub(crate) mod overview;
pub(crate) mod quiet_heartbeats;
pub(crate) mod raft_transport;
pub(crate) mod release;
pub(crate) mod service;
pub(crate) mod settings;
pub(crate) mod settings_exchange;
#[cfg(test)]
mod settings_tests;
pub(crate) mod shard_usage;
pub(crate) mod wanted_topics;

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use madang_link::{Lane, PeerLinks};
use tokio::sync::watch;

use crate::error::ClusterError;
use crate::replication::known_shards::KnownShards;
use disks::NodeDisks;
use holdings::FileReporter;
use message::{
    OperatorAnswer, OperatorRequest, PeerAnswer, PeerRequest, PeerTold, decode, decode_with_shards, encode,
    encode_with_shards, number,
};
use settings::PeerLimits;

/// How long a program at an address may take to answer.
const ADDRESS_ANSWERS_WITHIN: Duration = Duration::from_secs(2);

/// The other nodes.
pub(crate) struct Peers {
    links: PeerLinks,
    linked: watch::Sender<BTreeSet<u64>>,
    settings: Arc<PeerLimits>,
    disks: NodeDisks,
    /// What this node reports to the others about its uploaded files.
    pub(crate) file_reporter: OnceLock<FileReporter>,
    shards: KnownShards,
    /// How long a node may take to answer.
    timeout: Duration,
}

impl Peers {
    pub(crate) fn new(
        links: PeerLinks,
        settings: Arc<PeerLimits>,
        shards: KnownShards,
        timeout: Duration,
    ) -> Self {
        Self {
            links,
            linked: watch::Sender::default(),
            settings,
            disks: NodeDisks::default(),
            file_reporter: OnceLock::new(),
            shards,
            timeout,
        }
    }

    pub(crate) fn links(&self) -> &PeerLinks {
        &self.links
    }

    /// What this node knows of the others' settings.
    pub(crate) fn settings(&self) -> &PeerLimits {
        &self.settings
    }

    /// What this node knows of all disks, its own included.
    pub(crate) fn disks(&self) -> &NodeDisks {
        &self.disks
    }

    /// The nodes that can be reached, and changes of that.
    pub(crate) fn watch_linked(&self) -> watch::Receiver<BTreeSet<u64>> {
        self.linked.subscribe()
    }

    /// The nodes that can be reached now.
    pub(crate) fn linked(&self) -> BTreeSet<u64> {
        self.linked.borrow().clone()
    }

    pub(crate) fn is_linked(&self, node: u64) -> bool {
        self.linked.borrow().contains(&node)
    }

    /// Records that a node can be reached.
    pub(crate) fn add(&self, node: u64) {
        self.linked.send_if_modified(|linked| linked.insert(node));
    }

    /// Records that a node cannot be reached any more.
    pub(crate) fn remove(&self, node: u64) {
        self.linked.send_if_modified(|linked| linked.remove(&node));
        self.settings.unlinked(node);
        self.disks.remove(node);
    }

    /// Sends a request to another node. Errors: [`ClusterError::may_have_happened`] tells whether the request
    /// may have been carried out.
    pub(crate) async fn ask(&self, node: u64, request: PeerRequest) -> Result<PeerAnswer, ClusterError> {
        self.ask_on(Lane::Bulk, node, request, self.timeout).await
    }

    /// The same on any lane, with its own time limit.
    async fn ask_on(
        &self,
        lane: Lane,
        node: u64,
        request: PeerRequest,
        within: Duration,
    ) -> Result<PeerAnswer, ClusterError> {
        let request = encode_with_shards(&request, &self.shards)?;
        let answer = self.links.request(node, lane, number::CLUSTER, request, within).await?;
        match decode_with_shards(&answer, &self.shards)? {
            PeerAnswer::Failed(failure) => Err(failure.into()),
            answer => Ok(answer),
        }
    }

    /// Sends a request to the program at an address, a node or not. `None`: there was no valid answer.
    pub(crate) async fn ask_address(
        &self,
        address: &str,
        request: &OperatorRequest,
    ) -> Option<OperatorAnswer> {
        let request = encode(request).ok()?;
        let answer = self.links.ask(address, request, ADDRESS_ANSWERS_WITHIN).await.ok()?;
        decode(&answer).ok()
    }

    /// Sends a message without an answer. Nodes that are not linked do not get it; when a node is linked
    /// again, this node sends it the current values.
    pub(crate) fn tell(&self, nodes: impl IntoIterator<Item = u64>, message: &PeerTold) {
        let Ok(message) = encode(message) else { return };
        for node in nodes {
            let _ = self.links.tell(node, Lane::Bulk, number::TOLD, message.clone());
        }
    }
}
