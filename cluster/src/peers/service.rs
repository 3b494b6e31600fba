//! Services for requests between nodes above the cluster layer. Each has a number, and one handler on each
//! node. The cluster layer carries their bytes and does not interpret them.

use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use parking_lot::RwLock;

/// A service's number. It is sent between nodes, so it never changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ServiceId(pub(crate) u8);

impl ServiceId {
    /// Commands for the actors of rooms.
    pub const ROOMS: Self = Self(32);
    /// Who is online.
    pub const PRESENCE: Self = Self(33);
    /// Who is typing.
    pub const TYPING: Self = Self(34);
    /// Which rooms are hot.
    pub const HEAT: Self = Self(35);
    /// Which devices are connected.
    pub const DEVICES: Self = Self(36);
    /// Uploaded files.
    pub const FILES: Self = Self(37);
    /// Searches.
    pub const SEARCH: Self = Self(38);
    /// Accounts, for operators.
    pub const ACCOUNTS: Self = Self(90);
    /// The bytes of stored files, for backups.
    pub const STORED_FILES: Self = Self(120);
    /// Imports from other programs, for operators.
    pub const IMPORTS: Self = Self(130);
    /// Exports, for operators.
    pub const EXPORTS: Self = Self(131);
    /// Whether a node that leaves may go.
    pub const HANDOFF: Self = Self(40);
    /// Closes the connections of sessions that have ended.
    pub const SESSION_ENDS: Self = Self(149);
    /// Notifications.
    pub const NOTIFICATIONS: Self = Self(39);
    /// Whether a node is ready for clients.
    pub const READINESS: Self = Self(143);
    /// Messages that are written live, at the node that holds their text.
    pub const LIVE: Self = Self(41);
    /// The parts of such messages, for listeners.
    pub const LIVE_PARTS: Self = Self(42);
    /// Clients' operations, from nodes that lack their data.
    pub const OPERATIONS: Self = Self(43);
    /// How far background work is behind, for operators.
    pub const BACKLOGS: Self = Self(169);
    /// The progress of background jobs, for operators.
    pub const JOBS: Self = Self(170);
    /// The settings of the cluster that each machine names.
    pub const SETTINGS: Self = Self(44);
    /// Whose profile has changed, for listeners.
    pub const PROFILES: Self = Self(45);
    /// Functions that run at the rows of many rooms, users or shards.
    pub const LOOKUPS: Self = Self(46);
    /// Which nodes listen to the rooms and contacts of users whose presence has changed.
    pub const PRESENCE_LISTENERS: Self = Self(47);
    /// How many watch rooms on a node, and their signals, for the rooms' actors.
    pub const CROWD_REPORTS: Self = Self(48);
    /// The sums of these reports, for watchers.
    pub const CROWDS: Self = Self(49);
    /// How busy a node's processors are, and whether it refuses requests.
    pub const OVERLOAD: Self = Self(171);
    /// The record of the cluster's settings, for operators.
    pub const SETTINGS_RECORD: Self = Self(184);

    /// Whether its requests are work for operations, and not files, or reports that nodes exchange anyway.
    pub(crate) fn is_work(self) -> bool {
        ![Self::PRESENCE, Self::FILES, Self::HEAT, Self::READINESS, Self::SETTINGS, Self::OVERLOAD]
            .contains(&self)
    }
}

/// Handles other nodes' requests to a service.
pub trait PeerService: Send + Sync + 'static {
    /// Handles a request. Order: called in the order in which one node sends; the futures run concurrently.
    /// Errors are sentences for the node that asks.
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>>;
}

/// The handlers of this node.
#[derive(Default)]
pub(crate) struct Services(RwLock<HashMap<u8, Arc<dyn PeerService>>>);

impl Services {
    pub(crate) fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>) {
        self.0.write().insert(service.0, handler);
    }

    pub(crate) fn get(&self, service: u8) -> Option<Arc<dyn PeerService>> {
        self.0.read().get(&service).cloned()
    }
}
