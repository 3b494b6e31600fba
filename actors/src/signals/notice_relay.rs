//! Brings notices that are in no log, and may be lost, to the nodes that may have listeners of their room.
//! Between two nodes one message is in progress at a time.
//! Notices that come meanwhile go together in the next one, so that busy rooms cost no more messages.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_cluster::{FeedTopic, PeerService, ServiceId};
use madang_model::id::RoomId;
use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::wire;

/// A kind of notice.
pub(crate) trait RelayedNotice: Clone + Serialize + DeserializeOwned + Send + Sync + 'static {
    /// The service that takes it on other nodes.
    const SERVICE: ServiceId;
    /// The name of the task that sends it.
    const TASK: &'static str;
    /// Once notices of this weight wait for one node, more are dropped.
    const WAITING_MAX: usize;

    /// What it counts towards that.
    fn weight(&self) -> usize;

    /// The room whose listeners get it. `None`: it goes to all nodes.
    fn room(&self) -> Option<RoomId>;
}

/// The relay of one kind of notice.
pub(crate) struct NoticeRelay<N> {
    cluster: Arc<dyn ClusterPort>,
    /// Delivers a notice to the listeners on this node.
    deliver_here: Box<dyn Fn(&N) + Send + Sync>,
    queues: Mutex<HashMap<u64, NodeQueue<N>>>,
}

/// The waiting notices for one node.
struct NodeQueue<N> {
    notices: Vec<N>,
    weight: usize,
    busy: bool,
}

impl<N: RelayedNotice> NoticeRelay<N> {
    /// Creates the relay and registers it for notices from other nodes.
    pub(crate) fn new(
        cluster: Arc<dyn ClusterPort>,
        deliver_here: impl Fn(&N) + Send + Sync + 'static,
    ) -> Arc<Self> {
        let relay =
            Arc::new(Self { cluster, deliver_here: Box::new(deliver_here), queues: Mutex::default() });
        relay.cluster.serve(N::SERVICE, Arc::new(NoticesOfPeers(Arc::downgrade(&relay))));
        relay
    }

    /// Sends a notice to the listeners of all nodes. Order: as of calls.
    pub(crate) fn broadcast(self: &Arc<Self>, notice: &N) {
        (self.deliver_here)(notice);
        let nodes = match notice.room() {
            Some(room) => self.cluster.nodes_listening_to(&FeedTopic::Room(room)),
            None => self.cluster.client_nodes(),
        };
        for node in nodes {
            self.send_to_node(node, notice);
        }
    }

    fn send_to_node(self: &Arc<Self>, node: u64, notice: &N) {
        let mut queues = self.queues.lock();
        let queue =
            queues.entry(node).or_insert_with(|| NodeQueue { notices: Vec::new(), weight: 0, busy: false });
        if queue.weight < N::WAITING_MAX {
            queue.weight += notice.weight();
            queue.notices.push(notice.clone());
        }
        if !std::mem::replace(&mut queue.busy, true) {
            let relay = self.clone();
            self.cluster.supervisor().start(N::TASK, move || relay.clone().send(node)).detach();
        }
    }

    /// Takes the waiting notices for a node. If there are none, the next notice starts a new sending task.
    fn take(&self, node: u64) -> Vec<N> {
        let mut queues = self.queues.lock();
        let Some(queue) = queues.get_mut(&node) else { return Vec::new() };
        if queue.notices.is_empty() {
            // Each start of a gateway has a new id.
            queues.remove(&node);
            return Vec::new();
        }
        queue.weight = 0;
        std::mem::take(&mut queue.notices)
    }

    /// Sends until no notice waits. Failed messages are not repeated.
    async fn send(self: Arc<Self>, node: u64) {
        loop {
            let notices = self.take(node);
            if notices.is_empty() {
                return;
            }
            match wire::write(&notices) {
                Ok(payload) => {
                    if let Err(error) = self.cluster.request(node, N::SERVICE, payload).await {
                        tracing::debug!(task = N::TASK, node, %error, "a node misses notices");
                    }
                }
                Err(error) => tracing::error!(task = N::TASK, %error, "all other nodes miss notices"),
            }
        }
    }
}

/// Handles notices from other nodes. The reference is weak, because the cluster holds this handler and the
/// relay holds the cluster.
struct NoticesOfPeers<N>(Weak<NoticeRelay<N>>);

impl<N: RelayedNotice> PeerService for NoticesOfPeers<N> {
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let received = match (wire::read::<Vec<N>>(&payload), self.0.upgrade()) {
            (Ok(notices), Some(relay)) => {
                notices.iter().for_each(|notice| (relay.deliver_here)(notice));
                Ok(Bytes::new())
            }
            (Err(error), _) => {
                tracing::warn!(task = N::TASK, from, %error, "the notices of another node are lost");
                Err(error.to_string())
            }
            (_, None) => Err("this node is stopping".to_owned()),
        };
        ready(received).boxed()
    }
}
