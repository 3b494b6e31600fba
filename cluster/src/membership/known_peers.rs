//! The nodes to which this node keeps links: those in its copy of META's state, and, while another node has a
//! newer copy, those in that copy too.
//!
//! The second part is necessary. A node gets META's log from META's leader: a new node from the beginning, a
//! node that was offline from where it stopped. The leader may be a node that its copy does not contain yet.
//! If this node linked only to nodes in its copy, it would refuse exactly the one that can update it.

use std::collections::BTreeMap;

use madang_link::PeerAddress;

use crate::peers::message::ClusterView;

/// The addresses of nodes, by id.
pub(crate) type PeerAddresses = BTreeMap<u64, PeerAddress>;

/// What other nodes have reported about addresses, besides META.
#[derive(Debug, Default)]
pub(crate) struct KnownPeerAddresses {
    /// The newest known addresses. META's state may have older ones, or none.
    seen: PeerAddresses,
    /// The newest version of META's state that another node has reported.
    version: u64,
    /// The nodes in that version.
    named: PeerAddresses,
}

impl KnownPeerAddresses {
    /// Records that a node answered at this address.
    pub(crate) fn see(&mut self, known: &ClusterView, address: &str) {
        let at = PeerAddress { incarnation: known.incarnation, address: address.to_owned() };
        self.seen.insert(known.node, at);
        self.hear(known);
    }

    /// Records the nodes that another one knows. For a node that does not have META's state yet.
    pub(crate) fn meet(&mut self, known: &ClusterView) {
        // New nodes know few others, so several reports are combined.
        self.seen.extend(peers_of(known));
        self.hear(known);
    }

    fn hear(&mut self, known: &ClusterView) {
        if known.version > self.version {
            self.version = known.version;
            self.named = peers_of(known).collect();
        }
    }

    /// The nodes to which `me` keeps links, if its copy of META's state has this `version` and contains the
    /// nodes `named`.
    pub(crate) fn peers(&self, me: u64, version: u64, named: PeerAddresses) -> PeerAddresses {
        let mut peers = if version == 0 { self.seen.clone() } else { named };
        for (node, at) in &mut peers {
            if let Some(seen) = self.seen.get(node).filter(|seen| seen.incarnation == at.incarnation) {
                at.clone_from(seen);
            }
        }
        if self.version > version {
            for (node, at) in &self.named {
                peers.entry(*node).or_insert_with(|| at.clone());
            }
        }
        peers.remove(&me);
        peers
    }
}

fn peers_of(known: &ClusterView) -> impl Iterator<Item = (u64, PeerAddress)> + '_ {
    known.peers.iter().map(|(node, (incarnation, address))| {
        (*node, PeerAddress { incarnation: *incarnation, address: address.clone() })
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const ME: u64 = 4;

    /// Node `n` has incarnation `10 n` and is at `n:1`.
    fn peers(nodes: &[u64]) -> PeerAddresses {
        let at = |node: &u64| PeerAddress { incarnation: node * 10, address: format!("{node}:1") };
        nodes.iter().map(|node| (*node, at(node))).collect()
    }

    fn known(node: u64, version: u64, nodes: &[u64]) -> ClusterView {
        let named = peers(nodes).into_iter().map(|(node, at)| (node, (at.incarnation, at.address)));
        let (cluster_id, shards, incarnation) = ([0; 16], 16, node * 10);
        let (peers, renewed) = (named.collect(), BTreeSet::new());
        ClusterView { cluster_id, shards, node, incarnation, version, peers, renewed }
    }

    #[test]
    fn a_node_that_hears_meta_from_its_beginning_keeps_whoever_can_tell_it_the_rest() {
        let mut acquaintances = KnownPeerAddresses::default();
        acquaintances.meet(&known(2, 7, &[1, 2, 3]));
        assert_eq!(acquaintances.peers(ME, 0, PeerAddresses::new()), peers(&[1, 2, 3]));
        // META's leader is node 3, which the first versions do not contain.
        assert_eq!(acquaintances.peers(ME, 1, peers(&[1])), peers(&[1, 2, 3]));
        assert_eq!(acquaintances.peers(ME, 6, peers(&[1, 2])), peers(&[1, 2, 3]));
        // It has caught up: node 1 was removed.
        assert_eq!(acquaintances.peers(ME, 8, peers(&[2, 3, ME])), peers(&[2, 3]));
    }

    #[test]
    fn a_node_that_was_away_links_to_a_newcomer_of_which_only_others_have_heard() {
        let mut acquaintances = KnownPeerAddresses::default();
        acquaintances.see(&known(1, 9, &[1, 2, ME, 5]), "1:1");
        assert_eq!(acquaintances.peers(ME, 5, peers(&[1, 2])), peers(&[1, 2, 5]));
        acquaintances.see(&known(2, 6, &[1, 2, ME]), "2:1");
        assert_eq!(
            acquaintances.peers(ME, 5, peers(&[1, 2])),
            peers(&[1, 2, 5]),
            "older news change nothing"
        );
    }

    #[test]
    fn a_node_is_where_it_was_seen_last_if_it_is_still_the_same() {
        let mut acquaintances = KnownPeerAddresses::default();
        acquaintances.see(&known(1, 3, &[1, 2, ME]), "moved:1");
        assert_eq!(acquaintances.peers(ME, 3, peers(&[1, 2]))[&1].address, "moved:1");
        let another = PeerAddress { incarnation: 99, address: "1:1".into() };
        let named = PeerAddresses::from([(1, another.clone())]);
        assert_eq!(acquaintances.peers(ME, 4, named)[&1], another);
    }
}
