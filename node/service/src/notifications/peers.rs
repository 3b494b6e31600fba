//! Asks other nodes, and answers them.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join_all};
use madang_actors::views::PageNotification;
use madang_actors::wire;
use madang_cluster::{ClusterError, Leader, PeerService, ServiceId};
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use tokio::time::timeout;

use super::NotificationsShared;
use super::held::DelayedUsers;
use super::metrics::count;
use super::wire::{NotificationReply, NotificationRequest, UserAttention};
use crate::splits::is_being_split;

/// How long another node may take to answer.
const ANSWERED_WITHIN: Duration = Duration::from_secs(5);
/// How long a node may take to say who looks at a room. Then it counts as nobody.
const LOOKED_WITHIN: Duration = Duration::from_secs(1);

/// Answers other nodes. The reference is weak, because the cluster holds this handler and the notifications hold
/// the cluster.
pub(super) struct NotificationsForPeers(pub(super) Weak<NotificationsShared>);

impl PeerService for NotificationsForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let shared = self.0.upgrade();
        async move {
            let shared = shared.ok_or("this node is stopping")?;
            let asked = wire::read(&payload).map_err(|error| error.to_string())?;
            let reply = shared.answer(asked).await.map_err(|error| error.to_string())?;
            wire::write(&reply).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl NotificationsShared {
    /// Carries out a request of another node, or of this one.
    async fn answer(self: &Arc<Self>, asked: NotificationRequest) -> Result<NotificationReply, ClusterError> {
        match asked {
            NotificationRequest::Take(reads, notices) => {
                let delayed = self.take(reads, notices).await?;
                Ok(if self.has_immediate() {
                    NotificationReply::Delayed(delayed)
                } else {
                    NotificationReply::Done
                })
            }
            NotificationRequest::Settle(user) => {
                self.unstored.settle(&user).await;
                Ok(NotificationReply::Done)
            }
            NotificationRequest::Review(reviews) => {
                self.take_reviews(reviews).await?;
                Ok(NotificationReply::Done)
            }
            NotificationRequest::Looking(asked) => {
                let here = self.attention_here(&asked).into_iter();
                Ok(NotificationReply::Looking(here.map(|one| one == UserAttention::Looking).collect()))
            }
            NotificationRequest::Attention(asked) => {
                Ok(NotificationReply::Attention(self.attention_here(&asked)))
            }
            NotificationRequest::Show(notification) => {
                Ok(NotificationReply::Connected(self.show_here(&notification)))
            }
            NotificationRequest::ShowAll(page) => {
                Ok(NotificationReply::AllConnected(page.iter().map(|one| self.show_here(one)).collect()))
            }
            NotificationRequest::Shown { user, id, session } => {
                self.confirm(user, id, session);
                Ok(NotificationReply::Done)
            }
        }
    }

    /// Asks one node, which may be this one.
    fn ask(
        self: &Arc<Self>,
        node: u64,
        request: NotificationRequest,
    ) -> BoxFuture<'_, Result<NotificationReply, ClusterError>> {
        if node == self.parts.cluster.node_id() {
            return self.answer(request).boxed();
        }
        self.ask_other(node, request).boxed()
    }

    async fn ask_other(
        &self,
        node: u64,
        request: NotificationRequest,
    ) -> Result<NotificationReply, ClusterError> {
        let cluster = &self.parts.cluster;
        let odd = |error: wire::WireError| ClusterError::Unavailable { why: error.to_string() };
        let request = cluster.request(node, ServiceId::NOTIFICATIONS, wire::write(&request).map_err(odd)?);
        let late = |_| ClusterError::Unavailable { why: format!("node {node} does not answer") };
        let answer = timeout(ANSWERED_WITHIN, request).await.map_err(late)??;
        wire::read(&answer).map_err(odd)
    }

    /// Asks the home of the users of a shard.
    pub(super) async fn ask_home(
        self: &Arc<Self>,
        shard: ShardId,
        request: NotificationRequest,
    ) -> Result<DelayedUsers, ClusterError> {
        let leader = *self.parts.cluster.leader(shard)?.borrow();
        let node = match leader {
            Leader::Here => self.parts.cluster.node_id(),
            Leader::Node(node) => node,
            // Any node can store it, and waits for the first leader of a new shard.
            Leader::Unknown if is_being_split(&self.parts.cluster, shard) => self.parts.cluster.node_id(),
            Leader::Unknown => {
                return Err(ClusterError::Unavailable { why: format!("shard {shard} has no leader") });
            }
        };
        Ok(match self.ask(node, request).await? {
            NotificationReply::Delayed(delayed) => delayed,
            _ => Vec::new(),
        })
    }

    /// See [`super::Notifications::settle`].
    pub(super) async fn settle_at_home(self: &Arc<Self>, user: &UserId) {
        if self.has_immediate() {
            let (home, request) =
                (self.parts.cluster.slots().of_user(user), NotificationRequest::Settle(user.clone()));
            let _without_response = timeout(LOOKED_WITHIN, self.ask_home(home, request)).await;
        }
    }

    fn all_nodes(&self) -> Vec<u64> {
        let others = self.parts.cluster.client_nodes();
        others.into_iter().chain([self.parts.cluster.node_id()]).collect()
    }

    /// How near these users are to the rooms, on whichever node. One request to each node, however many devices there are.
    pub(super) async fn attention(self: &Arc<Self>, asked: Vec<(UserId, RoomId)>) -> Vec<UserAttention> {
        let mut all = self.attention_here(&asked);
        if asked.is_empty() {
            return all;
        }
        let request = if self.has_immediate() {
            NotificationRequest::Attention(asked)
        } else {
            NotificationRequest::Looking(asked)
        };
        let nodes = self.parts.cluster.client_nodes().into_iter();
        let answers = nodes.map(|node| timeout(LOOKED_WITHIN, self.ask(node, request.clone())));
        for answer in join_all(answers).await {
            let of_older = |looks| if looks { UserAttention::Looking } else { UserAttention::Connected };
            let there = match answer {
                Ok(Ok(NotificationReply::Attention(there))) => there,
                Ok(Ok(NotificationReply::Looking(there))) => there.into_iter().map(of_older).collect(),
                _ => vec![UserAttention::Connected; all.len()],
            };
            all.iter_mut().zip(there).for_each(|(known, there)| *known = there.max(*known));
        }
        all
    }

    fn attention_here(&self, asked: &[(UserId, RoomId)]) -> Vec<UserAttention> {
        let now_ms = self.parts.cluster.now_ms();
        let of_one = |(user, room): &(UserId, RoomId)| {
            if self.focus.is_looking(user, room, now_ms) {
                UserAttention::Looking
            } else if self.parts.devices.connected_here(user).is_empty() {
                UserAttention::Offline
            } else {
                UserAttention::Connected
            }
        };
        asked.iter().map(of_one).collect()
    }

    /// Shows a notification on all open pages of the user. Returns the connected devices.
    pub(super) async fn show(self: &Arc<Self>, notification: PageNotification) -> Vec<SessionId> {
        if self.parts.cluster.client_nodes().is_empty() {
            return self.show_here(&notification);
        }
        if self.has_pages() {
            let paged = self.to_show.submit(notification.clone(), self.linger(), |page| self.show_all(page));
            // Otherwise the delivery that sent the page was cancelled, perhaps with another shard's queue.
            if let Some(connected) = paged.await {
                return connected;
            }
        }
        let answers = self.all_nodes().into_iter().map(|node| {
            let request = NotificationRequest::Show(Box::new(notification.clone()));
            async move { timeout(LOOKED_WITHIN, self.ask(node, request)).await }
        });
        let mut connected = Vec::new();
        for answer in join_all(answers).await {
            if let Ok(Ok(NotificationReply::Connected(there))) = answer {
                connected.extend(there);
            }
        }
        connected
    }

    /// The same for a page of notifications, with one request to each node.
    async fn show_all(self: &Arc<Self>, page: Vec<PageNotification>) -> Vec<Vec<SessionId>> {
        let mut connected: Vec<Vec<SessionId>> = vec![Vec::new(); page.len()];
        let answers = self.all_nodes().into_iter().map(|node| {
            let request = NotificationRequest::ShowAll(page.clone());
            async move { timeout(LOOKED_WITHIN, self.ask(node, request)).await }
        });
        for answer in join_all(answers).await {
            if let Ok(Ok(NotificationReply::AllConnected(there))) = answer {
                connected.iter_mut().zip(there).for_each(|(devices, there)| devices.extend(there));
            }
        }
        connected
    }

    fn show_here(&self, notification: &PageNotification) -> Vec<SessionId> {
        let connected = self.parts.devices.connected_here(&notification.to);
        if !connected.is_empty() {
            let frame = self.parts.encoder.notification(notification);
            self.parts.hubs.deliver_user(&notification.to, None, &frame);
        }
        connected
    }

    /// Tells the node that waits for it that a page showed a notification. That is the user's home, or the node that was
    /// it a moment ago, so all are told. If this is lost, the device gets the same notification once more, and knows it by
    /// its id.
    pub(super) async fn page_showed(self: &Arc<Self>, user: &UserId, session: SessionId, id: String) {
        let told = self.all_nodes().into_iter().map(|node| {
            let request = NotificationRequest::Shown { user: user.clone(), id: id.clone(), session };
            async move { timeout(LOOKED_WITHIN, self.ask(node, request)).await }
        });
        join_all(told).await;
    }

    fn confirm(&self, user: UserId, id: String, session: SessionId) {
        if let Some(waiting) = self.shown.lock().get(&(user, id))
            && waiting.send(session).is_ok()
        {
            count(&self.counters.shown);
        }
    }
}
