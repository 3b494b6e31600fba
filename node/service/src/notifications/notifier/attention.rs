//! How near users are to rooms, and to which nodes they are connected.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::feed::connected_devices::Devices;
use madang_actors::presence::PresenceHandle;
use madang_cluster::Cluster;
use madang_model::id::{RoomId, SessionId, UserId};

use super::changes::NotificationStore;
use super::focus::FocusTable;
use crate::notifications::peers;
use crate::notifications::wire::{NotificationReply, NotificationRequest, UserAttention};

/// What this node knows of the users' devices.
pub(crate) struct AttentionSource {
    cluster: Cluster,
    devices: Devices,
    presence: PresenceHandle,
    store: Arc<NotificationStore>,
    focus: FocusTable,
    /// How long a focus holds.
    focus_lease: Duration,
}

impl AttentionSource {
    pub(crate) fn new(
        cluster: Cluster,
        devices: Devices,
        presence: PresenceHandle,
        store: Arc<NotificationStore>,
        focus_lease: Duration,
    ) -> Self {
        Self { cluster, devices, presence, store, focus: FocusTable::default(), focus_lease }
    }

    /// A device shows this room, or none.
    pub(super) fn set_focus(&self, user: &UserId, session: SessionId, room: Option<RoomId>) {
        let now_ms = self.cluster.now_ms();
        let lease_ms = u64::try_from(self.focus_lease.as_millis()).unwrap_or(u64::MAX);
        self.focus.set(user, session, room, now_ms..now_ms.saturating_add(lease_ms));
    }

    /// The other nodes that may have a connection of a user whose home is here.
    pub(super) fn other_nodes_of(&self, user: &UserId) -> Vec<u64> {
        self.known_nodes_of(user).unwrap_or_else(|| self.cluster.client_nodes())
    }

    /// How near these users are to the rooms, on whichever node. At most one request to each node.
    pub(super) async fn anywhere(&self, asked: Vec<(UserId, RoomId)>) -> Vec<UserAttention> {
        let mut all = self.here(&asked);
        let elsewhere = match asked.iter().map(|(user, _)| self.by_presence(user)).collect() {
            Some(known) => vec![known],
            None => self.ask_all_nodes(asked).await,
        };
        for of_node in elsewhere {
            for (known, there) in all.iter_mut().zip(of_node) {
                *known = there.max(*known);
            }
        }
        all
    }

    /// How near these users are to the rooms, as far as this node's connections and focuses show.
    pub(super) fn here(&self, asked: &[(UserId, RoomId)]) -> Vec<UserAttention> {
        let now_ms = self.cluster.now_ms();
        let of_one = |(user, room): &(UserId, RoomId)| {
            if self.focus.is_looking(user, room, now_ms) {
                UserAttention::Looking
            } else if self.devices.connected_here(user).is_empty() {
                UserAttention::Offline
            } else {
                UserAttention::Connected
            }
        };
        asked.iter().map(of_one).collect()
    }

    /// `None`: all nodes have to be asked, also for a focus. One that has gone to the last leader holds for a while.
    fn known_nodes_of(&self, user: &UserId) -> Option<Vec<u64>> {
        let notifier = self.store.notifier(self.cluster.slots().of_user(user))?;
        if notifier.since.elapsed() < self.focus_lease {
            return None;
        }
        self.presence.other_nodes_of(user)
    }

    fn by_presence(&self, user: &UserId) -> Option<UserAttention> {
        let is_offline = self.known_nodes_of(user)?.is_empty();
        Some(if is_offline { UserAttention::Offline } else { UserAttention::Connected })
    }

    /// At a node that does not respond, everybody may be connected.
    async fn ask_all_nodes(&self, asked: Vec<(UserId, RoomId)>) -> Vec<Vec<UserAttention>> {
        let count = asked.len();
        let request = NotificationRequest::Attention(asked);
        let ask = async |node| match peers::try_request(&self.cluster, node, request.clone()).await {
            Some(NotificationReply::Attention(there)) => there,
            _ => vec![UserAttention::Connected; count],
        };
        join_all(self.cluster.client_nodes().into_iter().map(ask)).await
    }
}
