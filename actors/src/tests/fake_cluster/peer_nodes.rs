//! A fake cluster as one of several nodes.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::future::ready;
use madang_cluster::{ClusterError, FeedTopic, Leader, PeerService, ServiceId};
use madang_model::id::ShardId;
use tokio::sync::watch;

use super::FakeCluster;
use crate::runtime::cluster_port::{PeerNodes, ReadFuture};

impl FakeCluster {
    fn peers_where(&self, which: impl Fn(&Self) -> bool) -> Vec<u64> {
        let peers: Vec<Arc<Self>> = self.links.lock().values().filter_map(Weak::upgrade).collect();
        peers.into_iter().filter(|peer| which(peer)).map(|peer| peer.node).collect()
    }
}

impl PeerNodes for FakeCluster {
    fn node_id(&self) -> u64 {
        self.node
    }

    fn leader(&self, shard: ShardId) -> Result<watch::Receiver<Leader>, ClusterError> {
        Ok(self.own_leaders.lock().get(&shard).cloned().unwrap_or_else(|| self.leader.subscribe()))
    }

    fn linked(&self) -> watch::Receiver<BTreeSet<u64>> {
        self.linked.subscribe()
    }

    fn votes(&self, _: ShardId) -> bool {
        self.is_voter.load(Ordering::Relaxed)
    }

    fn holders(&self, shard: ShardId) -> Vec<u64> {
        let own = self.votes(shard).then_some(self.node);
        self.peers_where(|peer| peer.votes(shard)).into_iter().chain(own).collect()
    }

    /// A node without a vote pulls from all that are linked to it.
    fn watchers_of(&self, topic: &FeedTopic) -> Vec<u64> {
        self.peers_where(|peer| !peer.votes(ShardId(0)) && peer.topics.lock().contains(topic))
    }

    fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>) {
        self.services.lock().insert(service, handler);
    }

    fn request(&self, node: u64, service: ServiceId, payload: Bytes) -> ReadFuture<'static, Bytes> {
        if service == ServiceId::ROOMS {
            self.requests.fetch_add(1, Ordering::Relaxed);
        }
        if service == ServiceId::PRESENCE {
            self.presence_sent.lock().push((node, payload.clone()));
        }
        let peer = self.links.lock().get(&node).and_then(Weak::upgrade);
        let handler = peer.and_then(|peer| peer.services.lock().get(&service).cloned());
        let Some(handler) = handler else {
            let why = format!("node {node} is not linked");
            return Box::pin(ready(Err(ClusterError::Unavailable { why })));
        };
        // Called now, so that requests begin in the order of calls.
        let response = handler.request(self.node, payload);
        Box::pin(async move { response.await.map_err(|why| ClusterError::Interrupted { why }) })
    }
}
