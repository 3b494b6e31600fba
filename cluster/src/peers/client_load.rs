//! The number of clients on each node. Every node reports it to the others every few seconds, so that clients
//! can be sent where there is room. The numbers are never exact, and nothing that must be right depends on
//! them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_link::is_gateway;
use parking_lot::Mutex;

use super::Peers;
use super::message::PeerTold;
use crate::peers::message::ClientLoad;

/// The last report of each node.
pub(crate) struct ClientLoads {
    me: u64,
    peers: Arc<Peers>,
    loads: Mutex<BTreeMap<u64, ClientLoad>>,
}

impl ClientLoads {
    pub(crate) fn new(me: u64, peers: Arc<Peers>) -> Self {
        Self { me, peers, loads: Mutex::default() }
    }

    /// The loads of this node and of the others that can be reached.
    pub(crate) fn all(&self) -> BTreeMap<u64, ClientLoad> {
        self.loads.lock().clone()
    }

    /// Sets the load of this node, and sends it to the others.
    pub(crate) fn set_own(&self, load: ClientLoad) {
        self.loads.lock().insert(self.me, load);
        if is_gateway(self.me) {
            self.peers
                .gateways
                .describe(|own| (own.clients, own.clients_max) = (load.clients, load.clients_max));
        }
        self.tell(&self.peers.linked_all());
    }

    /// Sends the region of this node to these nodes, and its load if that is known yet. A gateway has both in its
    /// description instead.
    pub(crate) fn tell(&self, nodes: &BTreeSet<u64>) {
        if is_gateway(self.me) {
            return;
        }
        self.peers.tell_region(self.me, nodes.iter().copied());
        let Some(load) = self.loads.lock().get(&self.me).copied() else { return };
        self.peers.tell(nodes.iter().copied(), &PeerTold::Load(load));
    }

    /// Records the load of another node.
    pub(crate) fn set(&self, node: u64, load: ClientLoad) {
        if self.peers.is_linked(node) {
            self.loads.lock().insert(node, load);
        }
    }

    /// Forgets the load of a node that cannot be reached any more.
    pub(crate) fn remove(&self, node: u64) {
        self.loads.lock().remove(&node);
    }
}
