//! The nodes of the cluster as clients reach them.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::Hash;

use madang_cluster::{ClientLoad, Cluster, Leader, is_gateway};
use madang_model::id::{ShardId, UserId};
use madang_rules::meta::NodeState;

use super::rank::{Candidate, has_places, near, rank, spread};
use crate::client::WebOrigin;
use crate::edge::Origins;

/// The list of nodes that serve clients. Clones share it.
#[derive(Clone)]
pub struct Directory {
    cluster: Cluster,
    /// The nodes to name instead of those that can be reached.
    chosen: Option<BTreeSet<u64>>,
}

impl Directory {
    /// Uses what this node knows of `cluster`.
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster, chosen: None }
    }

    /// A list of these nodes, whether this one reaches them or not.
    pub fn of_nodes(&self, nodes: BTreeSet<u64>) -> Self {
        Self { cluster: self.cluster.clone(), chosen: Some(nodes) }
    }

    /// The user's shard. The node that leads it is the user's home.
    pub fn home_shard(&self, user: &UserId) -> ShardId {
        self.cluster.slots().of_user(user)
    }

    /// Where a user's clients should connect, the best first. Empty if only this node is available: the client
    /// already has an address that works, and it may be better (a proxy's) than the one this node knows.
    pub fn best(&self, user: &UserId) -> Vec<String> {
        let (me, serving) = (self.cluster.node_id(), self.serving());
        if serving.iter().all(|candidate| candidate.node == me) {
            return Vec::new();
        }
        if has_places(&serving) {
            return self.near(serving, Some(self.home_shard(user)), user);
        }
        if self.lacks_homes(&serving) {
            return spread(serving, user);
        }
        rank(serving, self.home(self.home_shard(user)))
    }

    /// Where clients of this node should go when it closes, the best first. `shard` is the user's shard, if the
    /// client has logged in.
    pub fn other_nodes(&self, shard: Option<ShardId>) -> Vec<String> {
        let (me, mut serving) = (self.cluster.node_id(), self.serving());
        serving.retain(|candidate| candidate.node != me);
        if self.chosen.is_none() && has_places(&serving) {
            return self.near(serving, shard, rand::random::<u64>());
        }
        // A node that is cut off knows neither homes nor loads, and would send all to the same node.
        if self.chosen.is_some() || self.lacks_homes(&serving) {
            return spread(serving, rand::random::<u64>());
        }
        rank(serving, shard.and_then(|shard| self.home(shard)))
    }

    /// Whether the nodes that can be reached are in more than one region.
    pub fn has_regions(&self) -> bool {
        let of_gateways = self.cluster.gateways().into_values().map(|gateway| gateway.region);
        let regions = self.cluster.regions().into_values().chain(of_gateways);
        regions.filter(|region| !region.is_empty()).collect::<BTreeSet<_>>().len() > 1
    }

    /// The addresses of all nodes that are not removed, then those of the gateways.
    pub fn all(&self) -> Vec<String> {
        let meta = self.cluster.meta().borrow().clone();
        let of_gateways: BTreeSet<String> = self.cluster.gateways().into_values().map(|it| it.http).collect();
        let all = meta.alive().map(|(_, node)| &node.http).chain(&of_gateways);
        all.filter(|http| !http.is_empty()).map(|http| url(http)).collect()
    }

    /// The address of this node, or of another one if this one has none. Empty: clients are sent to no node.
    pub fn own(&self) -> String {
        let (me, meta) = (self.cluster.node_id(), self.cluster.meta().borrow().clone());
        let own = meta.alive().find(|(id, _)| *id == me).map(|(_, node)| node.http.clone());
        let own = own.or_else(|| self.cluster.gateways().remove(&me).map(|gateway| gateway.http));
        let own = own.filter(|http| !http.is_empty());
        own.map_or_else(|| self.all().into_iter().next().unwrap_or_default(), |http| url(&http))
    }

    /// Nodes and gateways that are up and reachable and have an address for clients.
    fn serving(&self) -> Vec<Candidate> {
        let (meta, loads) = (self.cluster.meta().borrow().clone(), self.cluster.loads());
        let mut reached = self.chosen.clone().unwrap_or_else(|| self.cluster.peers().borrow().clone());
        reached.insert(self.cluster.node_id());
        let up = meta.alive().filter(|(id, node)| {
            node.state == NodeState::Up && reached.contains(id) && !node.http.is_empty()
        });
        let mut regions = self.cluster.regions();
        let nodes = up.map(|(node, row)| {
            let region = regions.remove(&node).unwrap_or_default();
            Candidate { node, url: url(&row.http), region, load: loads.get(&node).copied() }
        });
        let gateways =
            self.cluster.gateways().into_values().filter(|it| {
                self.chosen.is_none() && !it.draining && it.clients_max > 0 && !it.http.is_empty()
            });
        let gateways = gateways.map(|it| {
            let load = Some(ClientLoad { clients: it.clients, clients_max: it.clients_max });
            Candidate { node: it.gateway, url: url(&it.http), region: it.region, load }
        });
        nodes.chain(gateways).collect()
    }

    /// The order in a cluster with gateways or regions, as seen from the region of this node.
    fn near(&self, serving: Vec<Candidate>, shard: Option<ShardId>, client: impl Hash) -> Vec<String> {
        let region = self.cluster.regions().remove(&self.cluster.node_id()).unwrap_or_default();
        let home = shard.filter(|_| !self.lacks_homes(&serving)).and_then(|shard| self.home(shard));
        near(serving, &region, home, client)
    }

    /// Whether some of these nodes are nobody's home, and would get no clients if homes came first.
    fn lacks_homes(&self, serving: &[Candidate]) -> bool {
        usize::from(self.cluster.slots().shards()) < serving.iter().filter(|it| !is_gateway(it.node)).count()
    }

    fn home(&self, shard: ShardId) -> Option<u64> {
        match *self.cluster.leader(shard).ok()?.borrow() {
            Leader::Here => Some(self.cluster.node_id()),
            Leader::Node(node) => Some(node),
            Leader::Unknown => None,
        }
    }
}

impl fmt::Debug for Directory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Directory").field(&self.all()).finish()
    }
}

/// A page connects to another node when its own goes away, so its origin must be allowed there. The address of a former
/// gateway counts only here: no client is sent to it, and no page's policy names it.
impl Origins for Directory {
    fn has(&self, origin: &WebOrigin) -> bool {
        let meta = self.cluster.meta().borrow().clone();
        let noted = meta.gateway_addresses.keys().map(|http| url(http));
        self.all().into_iter().chain(noted).any(|url| serves(&url, origin))
    }
}

/// Whether the node at `url` serves pages of this origin.
fn serves(url: &str, origin: &WebOrigin) -> bool {
    url.parse::<WebOrigin>().is_ok_and(|node| node == *origin)
}

/// An advertised address without a scheme means plain HTTP.
fn url(advertised: &str) -> String {
    if advertised.contains("://") { advertised.to_owned() } else { format!("http://{advertised}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_a_node_are_known_however_its_address_is_written() {
        for (advertised, origin) in [
            ("https://chat-1.example:443", "https://chat-1.example"),
            ("https://Chat-1.example", "https://chat-1.example"),
            ("10.0.0.1:80", "http://10.0.0.1"),
            ("10.0.0.1:7300", "http://10.0.0.1:7300"),
        ] {
            assert!(serves(&url(advertised), &origin.parse().unwrap()), "{advertised}");
        }
        for other in ["http://chat-1.example", "https://chat-1.example:8443", "https://chat-2.example"] {
            assert!(!serves("https://chat-1.example:443", &other.parse().unwrap()), "{other}");
        }
    }
}
