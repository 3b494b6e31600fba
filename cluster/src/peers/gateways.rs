//! The gateways that this node knows. A data node knows one for as long as they are linked. Gateways are not linked to
//! each other: each knows those that its data nodes list. Nothing of them is stored.

use std::collections::BTreeMap;

use madang_link::{PROTOCOL_VERSION, is_gateway};
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::release::NodeRelease;

/// What a gateway reports about itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GatewayInfo {
    /// Its id, which is new at each start.
    pub gateway: u64,
    /// The address where clients reach it; empty: they are not sent there.
    pub http: String,
    /// Its region; empty: none.
    pub region: String,
    /// The number of its connections.
    pub clients: u32,
    /// The most connections that it accepts; 0: it does not serve yet.
    pub clients_max: u32,
    /// Its version, such as "0.3.0".
    pub release: String,
    /// The newest format that it reads.
    pub protocol: u32,
    /// Whether it is stopping, and sends its clients away.
    pub draining: bool,
}

/// Gateways by id.
pub(crate) type GatewayList = BTreeMap<u64, GatewayInfo>;

/// The gateways that this node knows.
pub(crate) struct KnownGateways {
    /// What this node reports, if it is a gateway. Receivers are notified of all changes but those of `clients`.
    pub(crate) own: watch::Sender<GatewayInfo>,
    /// Those that are linked to this node. Receivers are notified when the [`digest`] changes.
    pub(crate) linked: watch::Sender<GatewayList>,
    /// On a gateway: the last list of each linked data node.
    pub(crate) listed: RwLock<BTreeMap<u64, GatewayList>>,
}

impl Default for KnownGateways {
    fn default() -> Self {
        let own = GatewayInfo {
            gateway: 0,
            http: String::new(),
            region: String::new(),
            clients: 0,
            clients_max: 0,
            release: NodeRelease::own().version,
            protocol: PROTOCOL_VERSION,
            draining: false,
        };
        Self { own: watch::Sender::new(own), linked: watch::Sender::default(), listed: RwLock::default() }
    }
}

impl KnownGateways {
    /// All that are linked to this node or listed by another, and this node if it is one.
    pub(crate) fn all(&self) -> GatewayList {
        let mut all = self.linked.borrow().clone();
        for (id, gateway) in self.listed.read().values().flatten() {
            all.entry(*id).or_insert_with(|| gateway.clone());
        }
        let own = self.own.borrow();
        all.extend(is_gateway(own.gateway).then(|| (own.gateway, own.clone())));
        all
    }

    /// Whether a linked gateway cannot read the newest format.
    pub(crate) fn has_older(&self) -> bool {
        self.linked.borrow().values().any(|gateway| gateway.protocol < PROTOCOL_VERSION)
    }

    /// Changes what this node reports.
    pub(crate) fn describe(&self, change: impl FnOnce(&mut GatewayInfo)) {
        self.own.send_if_modified(|own| {
            let before = own.clone();
            change(own);
            *own != GatewayInfo { clients: own.clients, ..before }
        });
    }

    /// Forgets a gateway or a data node that is not linked any more.
    pub(super) fn remove(&self, node: u64) {
        self.linked.send_if_modified(|linked| linked.remove(&node).is_some());
        self.listed.write().remove(&node);
    }
}

/// A number that changes when a gateway comes, begins to serve, drains or goes. Ids are random, so a sum will do.
pub(crate) fn digest(gateways: &GatewayList) -> u64 {
    let term = |(id, it): (&u64, &GatewayInfo)| {
        let stages = [!it.http.is_empty(), it.clients_max > 0, it.draining];
        id.rotate_left(stages.into_iter().map(u32::from).sum())
    };
    gateways.iter().map(term).fold(0, u64::wrapping_add)
}
