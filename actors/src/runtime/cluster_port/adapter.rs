//! The traits of the port, carried out by the cluster.

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_cluster::{
    Cluster, ClusterError, CommandResponse, EventPage, FeedTopic, Freshness, KnownShards, Leader, LogEnds,
    LogPage, OnResponse, PeerService, ServiceId, ShardReader,
};
use madang_model::Since;
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{PresenceRow, UserRoomRow, Visibility};
use madang_rules::command::Op;
use madang_rules::event::FeedBatch;
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::meta::Tunables;
use madang_supervision::TaskSupervisor;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

use super::{
    ClusterPort, EndedSessions, Observers, PeerNodes, Proposer, ReadFuture, RoomHead, RoomSecrecy, ShardLog,
    TypingPermission, observers, secrecy, typing_permission,
};

impl Proposer for Cluster {
    fn submit(&self, shard: ShardId, op: Op, then: OnResponse) {
        Self::submit(self, shard, op, then);
    }

    fn propose(&self, shard: ShardId, op: Op) -> BoxFuture<'_, CommandResponse> {
        Self::propose(self, shard, op)
    }
}

impl PeerNodes for Cluster {
    fn node_id(&self) -> u64 {
        Self::node_id(self)
    }

    fn leader(&self, shard: ShardId) -> Result<watch::Receiver<Leader>, ClusterError> {
        Self::leader(self, shard)
    }

    fn linked(&self) -> watch::Receiver<BTreeSet<u64>> {
        self.linked_all()
    }

    fn client_nodes(&self) -> Vec<u64> {
        Self::client_nodes(self)
    }

    fn nodes_listening_to(&self, topic: &FeedTopic) -> Vec<u64> {
        Self::nodes_listening_to(self, topic)
    }

    fn votes(&self, shard: ShardId) -> bool {
        Self::votes(self, shard)
    }

    fn holders(&self, shard: ShardId) -> Vec<u64> {
        Self::holders(self, shard)
    }

    fn watchers_of(&self, topic: &FeedTopic) -> Vec<u64> {
        Self::watchers_of(self, topic)
    }

    fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>) {
        Self::serve(self, service, handler);
    }

    fn request(&self, node: u64, service: ServiceId, payload: Bytes) -> ReadFuture<'static, Bytes> {
        Self::request(self, node, service, payload)
    }
}

impl ShardLog for ShardReader {
    fn head<'a>(&'a self, room: &'a RoomId) -> ReadFuture<'a, Option<RoomHead>> {
        Box::pin(async move {
            let row = self.room(room).await?;
            Ok(row.map(|row| RoomHead {
                last_seq: row.last_seq,
                joined: row.joined,
                features: row.features,
                kind: row.kind,
            }))
        })
    }

    fn heads_here(&self, rooms: &[RoomId]) -> Option<Result<Vec<u64>, ClusterError>> {
        Self::newest_seqs_here(self, rooms)
    }

    fn tails(&self, rooms: Vec<RoomId>) -> ReadFuture<'_, LogEnds> {
        Box::pin(Self::log_ends(self, rooms))
    }

    fn page<'a>(
        &'a self,
        room: &'a RoomId,
        page: LogPage,
        limit: usize,
        bytes_max: usize,
    ) -> ReadFuture<'a, EventPage> {
        Box::pin(self.events(room, page, limit, bytes_max))
    }

    fn rooms_of<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<(RoomId, UserRoomRow)>> {
        Box::pin(self.user_rooms(user))
    }

    fn list_entry<'a>(&'a self, user: &'a UserId, room: &'a RoomId) -> ReadFuture<'a, Option<UserRoomRow>> {
        Box::pin(self.user_room(user, room))
    }

    fn ended_sessions<'a>(
        &'a self,
        user: &'a UserId,
        mut sessions: Vec<SessionId>,
        now_ms: u64,
    ) -> ReadFuture<'a, EndedSessions> {
        Box::pin(async move {
            ensure_current(self)?;
            let row = self.user(user).await?;
            let is_bot = row.as_ref().is_some_and(|row| row.bot_owner().is_some());
            let living = row.map(|row| row.sessions).unwrap_or_default();
            // A suspension ends all sessions of a person, and keeps those of a bot.
            let suspensions =
                if is_bot || living.is_empty() { self.bot_suspensions(user).await? } else { Vec::new() };
            let is_suspended = suspensions.iter().any(|row| row.until.holds(now_ms));
            sessions.retain(|session| is_suspended || !living.contains(session));
            Ok(EndedSessions { sessions, is_suspended, devices: living.len() })
        })
    }

    fn users_with_ended_sessions(&self, users: Vec<(UserId, Vec<SessionId>)>) -> ReadFuture<'_, Vec<UserId>> {
        Box::pin(async move {
            ensure_current(self)?;
            Self::users_with_ended_sessions(self, users).await
        })
    }

    fn users_with_changed_rooms(&self, users: Vec<UserId>, after_pos: u64) -> ReadFuture<'_, Vec<UserId>> {
        Box::pin(Self::users_with_changed_rooms(self, users, after_pos))
    }

    fn member_counts<'a>(&'a self, user: &'a UserId, rooms: Vec<RoomId>) -> ReadFuture<'a, Vec<u64>> {
        Box::pin(async move {
            let rows = self.memberships(user, rooms).await?;
            // Nobody is notified in a room that the user has just left.
            Ok(rows.into_iter().map(|rows| rows.map_or(u64::MAX, |(room, _)| room.joined)).collect())
        })
    }

    fn presence<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, PresenceRow> {
        Box::pin(async move {
            let mut row = PresenceRow::default();
            if let Some(stored) = Self::presence(self, user).await? {
                row = stored;
            } else if self.user(user).await?.is_some_and(|account| account.is_deleted()) {
                // The user is announced as offline at once: after the grace period no rooms and contacts are left.
                row.visibility = Visibility::Invisible;
            }
            Ok(row)
        })
    }

    fn circle<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Observers> {
        Box::pin(observers::read_observers(self, user))
    }

    fn bots<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<UserId>> {
        Box::pin(Self::bots(self, user))
    }

    fn secrecy<'a>(&'a self, room: &'a RoomId, user: &'a UserId) -> ReadFuture<'a, Option<RoomSecrecy>> {
        Box::pin(secrecy::read_secrecy(self, room, user))
    }

    fn display_name<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Option<String>> {
        Box::pin(async move {
            Ok(self.user(user).await?.filter(|row| !row.is_deleted()).map(|row| row.display_name))
        })
    }

    fn copied_name<'a>(&'a self, room: &'a RoomId, user: &'a UserId) -> ReadFuture<'a, Option<String>> {
        Box::pin(async move { Ok(self.member(room, user).await?.map(|row| row.display_name)) })
    }

    fn typist<'a>(
        &'a self,
        room: &'a RoomId,
        user: &'a UserId,
        now_ms: u64,
    ) -> ReadFuture<'a, TypingPermission> {
        Box::pin(typing_permission::typing_permission(self, room, user, now_ms))
    }
}

fn ensure_current(reader: &ShardReader) -> Result<(), ClusterError> {
    match reader.freshness() {
        Freshness::Current => Ok(()),
        Freshness::Stale => Err(ClusterError::Unavailable { why: "this node may be behind".to_owned() }),
    }
}

impl ClusterPort for Cluster {
    fn supports(&self, feature: Since) -> bool {
        Self::supports(self, feature)
    }

    fn supervisor(&self) -> &TaskSupervisor {
        Self::supervisor(self)
    }

    fn known_shards(&self) -> &KnownShards {
        Self::known_shards(self)
    }

    fn feed(&self, shard: ShardId) -> Result<broadcast::Receiver<FeedBatch>, ClusterError> {
        Self::feed(self, shard)
    }

    fn feed_complete_at(&self, shard: ShardId) -> Result<watch::Receiver<Option<Instant>>, ClusterError> {
        Self::feed_complete_at(self, shard)
    }

    fn want_feed(&self, shard: ShardId) {
        Self::want_feed(self, shard, true);
    }

    fn forgo_feed(&self, shard: ShardId) {
        Self::want_feed(self, shard, false);
    }

    fn want_topic(&self, topic: FeedTopic) {
        Self::want_topic(self, topic);
    }

    fn forgo_topic(&self, topic: FeedTopic) {
        Self::forgo_topic(self, topic);
    }

    fn reader(&self, shard: ShardId) -> ReadFuture<'_, Arc<dyn ShardLog>> {
        Box::pin(async move { Ok(Arc::new(Self::reader(self, shard).await?) as Arc<dyn ShardLog>) })
    }

    fn reader_now(&self, shard: ShardId) -> Result<Arc<dyn ShardLog>, ClusterError> {
        Ok(Arc::new(Self::reader_now(self, shard)?))
    }

    fn is_committing(&self, shard: ShardId) -> bool {
        Self::is_committing(self, shard)
    }

    fn lacks_majority(&self, shard: ShardId) -> BoxFuture<'_, bool> {
        Self::lacks_majority(self, shard)
    }

    fn fault_switch(&self) -> FaultSwitch {
        Self::fault_switch(self)
    }

    fn tuned(&self) -> Tunables {
        self.meta().borrow().tunables.clone()
    }

    fn now_ms(&self) -> u64 {
        Self::now_ms(self)
    }
}
