//! This node's membership: its own addresses, and those of the other nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_link::{PROTOCOL_VERSION, PeerAddress, PeerLinks, is_gateway};
use madang_model::folder_stamp::FolderStamp;
use madang_rules::command::NewNode;
use madang_rules::meta::{MetaRow, NodeState};
use parking_lot::Mutex;
use tokio::sync::watch;

use super::format_switch::FormatSwitch;
use super::known_peers::KnownPeerAddresses;
use crate::options::ClusterOptions;
use crate::peers::message::ClusterView;
use crate::peers::raft_transport::LinkTransport;
use crate::replication::identity::Identity;
use crate::router::ClusterRouter;

/// What this node knows about the members of its cluster, besides META's state.
pub(crate) struct Membership {
    pub(crate) router: Arc<ClusterRouter>,
    pub(crate) transport: Arc<LinkTransport>,
    /// When to switch to a newer format.
    pub(crate) format_switch: Mutex<FormatSwitch>,
    known_addresses: Mutex<KnownPeerAddresses>,
    /// Where clients reach this node.
    http: watch::Sender<String>,
    /// The stamp of this node's folder; `None`: it has none yet.
    pub(super) stamp: watch::Sender<Option<FolderStamp>>,
    /// Why the cluster refuses this node for good.
    refused: watch::Sender<Option<String>>,
    /// The addresses of seeds and members at which a node of another cluster answered when they were asked last.
    pub(crate) other_clusters: Mutex<BTreeSet<String>>,
    /// The members of another cluster that has looked for one of them here since the last round of discovery.
    pub(super) rival: Mutex<Option<Vec<String>>>,
}

impl Membership {
    pub(crate) fn new(
        router: Arc<ClusterRouter>,
        transport: Arc<LinkTransport>,
        stamp: Option<FolderStamp>,
    ) -> Self {
        let http = watch::Sender::new(router.groups.options().peers.http.clone());
        let (format_switch, known_addresses) = (Mutex::default(), Mutex::default());
        let (stamp, refused) = (watch::Sender::new(stamp), watch::Sender::new(None));
        Self {
            router,
            transport,
            format_switch,
            known_addresses,
            http,
            stamp,
            refused,
            other_clusters: Mutex::default(),
            rival: Mutex::default(),
        }
    }

    /// Sets the address where clients reach this node.
    pub(crate) fn set_http(&self, address: &str) {
        self.router.peers.gateways.describe(|own| address.clone_into(&mut own.http));
        self.http.send_if_modified(|known| {
            let changed = known != address;
            address.clone_into(known);
            changed
        });
    }

    /// The address where clients reach this node, and its changes.
    pub(crate) fn watch_http(&self) -> watch::Receiver<String> {
        self.http.subscribe()
    }

    /// Sets the stamp of this node's folder, after it was renewed there.
    pub(super) fn set_stamp(&self, stamp: Option<FolderStamp>) {
        self.router.peers.links().set_stamp(stamp);
        self.stamp.send_replace(stamp);
    }

    /// Records that the cluster refuses this node for good.
    pub(super) fn refused_for(&self, why: String) {
        self.refused.send_replace(Some(why));
    }

    /// Why the cluster refuses this node for good, once it does.
    pub(crate) fn watch_refused(&self) -> watch::Receiver<Option<String>> {
        self.refused.subscribe()
    }

    /// This node's description, for META.
    pub(crate) fn describe(&self) -> NewNode {
        let router = &self.router;
        let http = self.http.borrow();
        let node =
            describe(router.groups.options(), router.peers.links(), router.identity.incarnation, &http);
        NewNode { stamp: *self.stamp.borrow(), ..node }
    }

    /// The cluster as this node knows it, for other nodes.
    pub(crate) fn view(&self) -> ClusterView {
        let Identity { node, cluster_id, incarnation, shards } = self.router.identity;
        let row = self.router.meta.now();
        let mut peers: BTreeMap<u64, (u64, String)> =
            row.alive().map(|(id, node)| (id, (node.incarnation, node.peer.clone()))).collect();
        if row.version == 0 {
            // Without META's state, as on the node that has just formed the cluster, only this node itself is
            // known.
            peers.insert(node, (incarnation, self.router.peers.links().advertised()));
        }
        let renewed = row.nodes.keys().copied().filter(|node| row.begins_anew(*node)).collect();
        ClusterView { cluster_id, shards, node, incarnation, version: row.version, peers, renewed }
    }

    /// Links to the nodes that another member knows. For a node without META's state, which it gets from
    /// them.
    pub(crate) fn meet_first(&self, view: &ClusterView) {
        self.known_addresses.lock().meet(view);
        self.update_links();
    }

    /// Handles the answer of a cluster's member at this address. Members of other clusters are ignored.
    pub(crate) fn heard_of(&self, view: &ClusterView, address: &str) {
        let (identity, row) = (self.router.identity, self.router.meta.now());
        if view.cluster_id != identity.cluster_id || view.node == identity.node {
            return;
        }
        if row.version == 0 {
            return self.meet_first(view);
        }
        if view.version > row.version
            && !is_gateway(identity.node)
            && !view.peers.contains_key(&identity.node)
        {
            // This node was removed, and META's log no longer reaches it.
            let (mut last, renews) = (MetaRow::clone(&row), view.renewed.contains(&identity.node));
            last.nodes
                .entry(identity.node)
                .and_modify(|node| (node.state, node.renews) = (NodeState::Gone, renews));
            self.router.meta.replace(last);
        }
        self.known_addresses.lock().see(view, address);
    }

    /// Keeps links to the nodes in META's state, and to those that a member with a newer version of it has
    /// reported.
    pub(crate) fn update_links(&self) {
        let (me, row) = (self.router.identity.node, self.router.meta.now());
        let named = row.peers_of(me).map(|(id, node)| {
            (id, PeerAddress { incarnation: node.incarnation, address: node.peer.clone() })
        });
        let stamps = row.alive().filter_map(|(id, node)| Some((id, node.stamp?)));
        self.router.peers.links().set_seen_stamps(stamps.collect());
        let addresses = self.known_addresses.lock().peers(me, row.version, named.collect());
        self.router.peers.links().set_peers(addresses);
    }
}

/// A node's description, for META.
pub(crate) fn describe(options: &ClusterOptions, links: &PeerLinks, incarnation: u64, http: &str) -> NewNode {
    let peers = &options.peers;
    NewNode {
        incarnation,
        peer: links.advertised(),
        http: http.to_owned(),
        zone: peers.zone.clone(),
        weight: peers.weight,
        protocol: PROTOCOL_VERSION,
        stamp: None,
    }
}
