//! [`Cluster`], the interface of this crate. The layers above submit commands, read shards and receive events
//! through it; they never see raft.
//!
//! Methods that run consensus return boxed futures. The body of an `async fn` would be compiled in each crate
//! that calls it, and all of consensus with it.

mod bursts;
mod gateways;
mod jobs;
mod live_key;
mod readiness;
mod settings;

use std::collections::{BTreeMap, BTreeSet};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_link::LinkMeters;
use madang_model::Since;
use madang_model::disk_space::DiskSpace;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::CommunityValues;
use madang_rules::command::{MetaOp, Op, Outcome};
use madang_rules::event::FeedBatch;
use madang_rules::meta::{MetaRow, SharedCertificate, TunableValues};
use madang_rules::slots::SlotMap;
use madang_storage::{LogStore, StateStore};
use madang_supervision::TaskSupervisor;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;
use tracing::Instrument;

use crate::error::ClusterError;
use crate::leader_tasks::shard_changes::ShardChanges;
use crate::leader_tasks::{sweeper, time_correction};
use crate::membership::format_version;
use crate::node_parts::NodeParts;
use crate::operators::overview::{missing_seeds, overview};
use crate::options::ClusterOptions;
use crate::peers::clocks::ClockReport;
use crate::peers::feed_request::FeedTopic;
use crate::peers::holdings::FileReporter;
use crate::peers::message::{ClientLoad, FormatView};
use crate::peers::overview::Overview;
use crate::peers::service::{PeerService, ServiceId};
use crate::placement::controller::Shortfalls;
use crate::placement::drain::drain;
use crate::reads::reader::ShardReader;
use crate::replication::batcher::OnResponse;
use crate::replication::checkpoint;
use crate::replication::group_handle::GroupHandle;
use crate::replication::identity::Beginning;
use crate::replication::known_leader::Leader;
use crate::replication::known_shards::KnownShards;
use crate::replication::metrics::ClusterMetrics;
use crate::replication::raft::{RaftGroup, ShardSeed, SharedRows};
use crate::start;

/// The target of spans that belong to traces. Logs never show them, and without a collector they cost nothing.
pub const TRACED: &str = "madang::trace";

/// This node's handle to the cluster. Cheap to clone.
#[derive(Clone)]
pub struct Cluster {
    pub(crate) parts: Arc<NodeParts>,
}

impl Cluster {
    /// Starts the node: with the identity in its data directory, or by forming or joining a cluster (see
    /// [`crate::start`]). Returns once the node has META's state. Its shards may have no leader yet, which
    /// can depend on other nodes. Must be called inside a tokio runtime, which then runs consensus.
    ///
    /// # Errors
    /// `Misfit` with a sentence that says what to do; `Storage`; `Link`, for example if the port for other
    /// nodes cannot be opened.
    pub fn start(
        options: ClusterOptions,
        log: LogStore,
        state: StateStore,
    ) -> BoxFuture<'static, Result<Self, ClusterError>> {
        async move { Ok(Self { parts: start::run(options, log, state).await? }) }.boxed()
    }

    /// This node's id.
    pub fn node_id(&self) -> u64 {
        self.parts.router.identity.node
    }

    /// Supervises the tasks of the whole node.
    pub fn supervisor(&self) -> &TaskSupervisor {
        self.parts.router.groups.options().supervisor()
    }

    /// How this node came to be part of the cluster.
    pub fn beginning(&self) -> Beginning {
        self.parts.beginning
    }

    /// The cluster's id, as hexadecimal text.
    pub fn cluster_id(&self) -> String {
        self.parts.router.identity.cluster_id.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// The cluster's time, on which all nodes agree, in milliseconds since the epoch. Every node judges by it
    /// whether something has expired.
    pub fn now_ms(&self) -> u64 {
        self.parts.router.clock.now_ms()
    }

    /// A time that has come even if the clocks are wrong. Whatever is removed for good because its time is over goes
    /// by this. It can be hours behind [`Self::now_ms`] after a stop, and further while retention is paused.
    pub fn sure_ms(&self) -> u64 {
        self.parts.router.clock.sure().now_ms
    }

    /// When a row with this time was written, at the latest: later than it says if the clocks were behind. Ages count from it.
    pub fn written_ms(&self, at_ms: u64) -> u64 {
        self.parts.router.clock.sure().written_ms(at_ms)
    }

    /// Which clocks are wrong, and whether retention is paused.
    pub fn clocks(&self) -> ClockReport {
        self.parts.router.clock.report()
    }

    /// By how much the cluster's time differs from the time that the nodes have counted, in milliseconds.
    pub fn clock_jump_ms(&self) -> u64 {
        self.parts.router.clock.keep(|keeper, at| keeper.ahead_ms(at)).map_or(0, i64::unsigned_abs)
    }

    /// The map of [`Self::slots`] with its changes, for whoever keeps something for each shard.
    pub fn known_shards(&self) -> &KnownShards {
        self.parts.router.groups.known_shards()
    }

    /// Maps rooms and users to shards. A split changes it before anything that follows the split can be seen on this node.
    pub fn slots(&self) -> SlotMap {
        self.parts.router.groups.slots()
    }

    /// META's state as this node knows it, and its changes.
    pub fn meta(&self) -> watch::Receiver<Arc<MetaRow>> {
        self.parts.router.meta.watch()
    }

    /// Waits until the cluster refuses this node for good, and answers why: its folder is an old copy, or its
    /// cluster was replaced. The process should end.
    pub fn refused(&self) -> impl Future<Output = String> + use<> {
        let mut refused = self.parts.membership.watch_refused();
        async move {
            match refused.wait_for(Option::is_some).await.map(|why| why.clone()) {
                Ok(Some(why)) => why,
                _ => std::future::pending().await,
            }
        }
    }

    /// The newest format in which rows, log entries and messages between nodes may be written: every node
    /// reads it. It never goes back.
    pub fn format_version(&self) -> u32 {
        self.parts.router.meta.format_version()
    }

    /// Whether the cluster has switched to a format that has `feature`.
    pub fn supports(&self, feature: Since) -> bool {
        self.parts.router.meta.supports(feature)
    }

    /// The format that the cluster writes, and what delays the switch to the newest one.
    pub fn format(&self) -> BoxFuture<'_, FormatView> {
        format_version::view(&self.parts.membership).boxed()
    }

    /// The address on which this node listens for other nodes, with the real port.
    pub fn peer_address(&self) -> std::net::SocketAddr {
        self.parts.router.peers.links().local_addr()
    }

    /// Sets the address where clients reach this node.
    pub fn serves_clients_at(&self, address: &str) {
        self.parts.membership.set_http(address);
    }

    /// Sets how many clients are connected to this node, and sends it to the other nodes. To be called every
    /// few seconds.
    pub fn tell_load(&self, load: ClientLoad) {
        self.parts.loads.set_own(load);
    }

    /// The number of clients on this node and on each node that can be reached.
    pub fn loads(&self) -> BTreeMap<u64, ClientLoad> {
        self.parts.loads.all()
    }

    /// The disk of this node, and of each node that can be reached.
    pub fn disks(&self) -> BTreeMap<u64, DiskSpace> {
        self.parts.router.peers.disks().all()
    }

    /// Whether the shard's data may grow; commands are checked by themselves. Errors: `Unavailable`, if no majority
    /// of its nodes has room; it names a full one.
    pub fn check_space(&self, shard: ShardId) -> Result<(), ClusterError> {
        self.parts.router.check_space(shard)
    }

    /// The leader of a shard, and its changes.
    pub fn leader(&self, shard: ShardId) -> Result<watch::Receiver<Leader>, ClusterError> {
        Ok(self.parts.router.groups.shard(shard)?.leader())
    }

    /// The changes of a shard from now on.
    pub fn changes(&self, shard: ShardId) -> Result<ShardChanges, ClusterError> {
        ShardChanges::of(&self.parts.router, shard)
    }

    /// Whether this node leads the shard.
    pub fn leads(&self, shard: ShardId) -> bool {
        self.parts.router.groups.leads(shard)
    }

    /// Whether this node leads META: then it does what one node does for all.
    pub fn leads_meta(&self) -> bool {
        self.parts.router.groups.leads_meta()
    }

    /// Gives all nodes a certificate for clients. It is in [`meta`](Self::meta) then.
    pub fn share_certificate(
        &self,
        certificate: SharedCertificate,
    ) -> BoxFuture<'_, Result<Outcome, ClusterError>> {
        self.parts.router.propose_meta(MetaOp::SetCertificate { certificate }).boxed()
    }

    /// The other data nodes that can be reached, and changes of that.
    pub fn peers(&self) -> watch::Receiver<BTreeSet<u64>> {
        self.parts.router.peers.watch_linked()
    }

    /// Enqueues a command for a shard that this node leads. The order of calls is the order in the shard's
    /// log. Never waits. `then` gets the answer; at once if the command was not enqueued: `NotLeader`,
    /// `Overloaded`, `Unavailable`.
    pub fn submit(&self, shard: ShardId, op: Op, then: OnResponse) {
        self.parts.router.submit(shard, op, then);
    }

    /// Sends a command to the shard's leader, on whichever node it is, and waits for the answer. It follows its room or
    /// user into a new shard, unless it is a sweep. Errors: `Unavailable`, `Overloaded` (nothing was done); `Timeout`,
    /// `Interrupted`, `Lost` (it may have been done).
    pub fn propose(&self, shard: ShardId, op: Op) -> BoxFuture<'_, Result<Outcome, ClusterError>> {
        let span = tracing::info_span!(target: TRACED, "propose", %shard);
        self.parts.router.propose(shard, op).instrument(span).boxed()
    }

    /// Waits until these effects of a reply have reached their shards, for two seconds at most. After that,
    /// reads of the affected users' own shards show them.
    pub fn settle(&self, shard: ShardId, outbox: &[u64]) -> BoxFuture<'_, ()> {
        match outbox.iter().max() {
            Some(last) => self.parts.router.settle(shard, *last).boxed(),
            None => ready(()).boxed(),
        }
    }

    /// Reads a shard. The reader shows everything that any node acknowledged before this call. If the shard's
    /// leader cannot be asked, it says that its data may be stale.
    pub fn reader(&self, shard: ShardId) -> BoxFuture<'_, Result<ShardReader, ClusterError>> {
        self.parts.reads.reader(shard).instrument(tracing::info_span!(target: TRACED, "read", %shard)).boxed()
    }

    /// Reads what has been applied to a shard so far, without asking the leader whether there is more: at
    /// least what the shard's feed and earlier reads have shown on this node, or an earlier reader would.
    pub fn reader_now(&self, shard: ShardId) -> Result<ShardReader, ClusterError> {
        self.parts.reads.reader_now(shard)
    }

    /// Whether a command that is over its time limit may still expect its outcome: see [`crate::while_committing`].
    pub fn is_committing(&self, shard: ShardId) -> bool {
        self.parts.router.is_committing(MetaRow::shard_group(shard).0)
    }

    /// Whether no node within reach can serve a current read of the shard, as earlier reads have shown. It is quick, and
    /// false during an election and in the first seconds of a failure.
    pub fn lacks_majority(&self, shard: ShardId) -> BoxFuture<'_, bool> {
        self.parts.reads.lacks_majority(shard).boxed()
    }

    /// Reads the shard that holds a room, like [`Self::reader`].
    pub async fn reader_of_room(&self, room: &RoomId) -> Result<ShardReader, ClusterError> {
        self.reader(self.slots().of_room(room)).await
    }

    /// Reads the shard that holds a user's account, like [`Self::reader`].
    pub async fn reader_of_user(&self, user: &UserId) -> Result<ShardReader, ClusterError> {
        self.reader(self.slots().of_user(user)).await
    }

    /// Says whether this node needs a shard's feed. Without a voter of the shard on this node, the feed is
    /// silent until it is needed, and then has the [wanted topics](Self::want_topic). With one, this changes nothing.
    pub fn want_feed(&self, shard: ShardId, wanted: bool) {
        // The first client of a gateway finds a lease.
        let wanted = wanted || self.is_gateway();
        if let Ok(handle) = self.parts.router.groups.shard(shard) {
            handle.feed_wanted.send_if_modified(|before| std::mem::replace(before, wanted) != wanted);
        }
    }

    /// A feed that is pulled from another node has every event of this topic that is applied after this call, or a skip.
    /// It may lack those of other topics. Calls are counted, and hold across splits.
    pub fn want_topic(&self, topic: FeedTopic) {
        let router = &self.parts.router;
        let shard = router.topics.lock().by(router.groups.slots()).add(topic);
        if let Ok(handle) = router.groups.shard(shard) {
            handle.topic_added.notify_one();
        }
    }

    /// Undoes one call of [`Self::want_topic`].
    pub fn forgo_topic(&self, topic: FeedTopic) {
        let router = &self.parts.router;
        router.topics.lock().by(router.groups.slots()).remove(topic);
    }

    /// Whether this node holds a replica of a shard.
    pub fn holds(&self, shard: ShardId) -> bool {
        self.parts.router.groups.shard(shard).is_ok_and(|handle| handle.replica().is_some())
    }

    /// The rows of this node's replicas, for tests that compare them. Nothing may be written there.
    pub fn state_store(&self) -> &StateStore {
        self.parts.router.groups.state()
    }

    /// Whether splits have left rows on this node that none of its replicas has. They are deleted by and by.
    pub fn has_leftovers(&self) -> Result<bool, ClusterError> {
        let state = self.parts.router.groups.state();
        Ok(!ShardSeed::all(state)?.is_empty() || !SharedRows::leftovers(state)?.is_empty())
    }

    /// Whether this node has a voter of a shard that is not paused for a full disk. Then reads and the feed use that replica.
    pub fn votes(&self, shard: ShardId) -> bool {
        self.parts
            .router
            .groups
            .shard(shard)
            .is_ok_and(|handle| handle.with_group(RaftGroup::has_vote) == Some(true))
    }

    /// The events that are applied in a shard from now on. A receiver that is too slow gets the number of
    /// batches that it missed, and reads them from the log.
    pub fn feed(&self, shard: ShardId) -> Result<broadcast::Receiver<FeedBatch>, ClusterError> {
        Ok(self.parts.router.groups.shard(shard)?.feed())
    }

    /// A time before which all that was acknowledged in a shard is in its feed, or a skip is. It advances about twice a
    /// second while this node has the feed and reaches the shard's leader.
    pub fn feed_complete_at(&self, shard: ShardId) -> Result<watch::Receiver<Option<Instant>>, ClusterError> {
        Ok(self.parts.router.groups.shard(shard)?.feed_complete_at.subscribe())
    }

    /// Whether the rows of a shard that this node holds may have times of a clock that was ahead, and is set back.
    pub fn was_clock_ahead(&self, shard: ShardId) -> Result<bool, ClusterError> {
        time_correction::was_ahead(&self.parts.router, shard)
    }

    /// For how long the oldest sweep in the shards that this node leads has been due; 0: none is.
    pub fn oldest_sweep_ms(&self) -> u64 {
        sweeper::oldest_work_ms(&self.parts.router)
    }

    /// For how long the compactions of this node's rows have been behind; 0: they keep up.
    pub fn compaction_lag_ms(&self) -> u64 {
        let lag = self.parts.router.groups.state().compaction_lag();
        lag.as_millis().try_into().unwrap_or(u64::MAX)
    }

    /// Reads on this node have shown nothing of the time after this, in any shard.
    pub fn heard_at(&self) -> Option<Instant> {
        let shards = self.parts.router.groups.all().filter(|group| group.shard().is_some());
        shards.filter_map(GroupHandle::heard_at).max()
    }

    /// Registers the handler of other nodes' requests to a service. Once for each service.
    pub fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>) {
        self.parts.services.serve(service, handler);
    }

    /// Sends a request to a service of another node. Order: requests to one node start there in the order of
    /// calls. Errors: `Unavailable` (nothing was done), `Lost` or `Timeout` (it may have been done),
    /// `Interrupted` with the service's error.
    pub fn request(
        &self,
        node: u64,
        service: ServiceId,
        payload: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, ClusterError>> {
        let answer = self.parts.router.peers.request((self.node_id(), node), service.0, payload);
        let span = tracing::info_span!(target: TRACED, "ask node", node);
        answer.instrument(span).boxed()
    }

    /// Changes settings that can be tuned at runtime, for an admin or (`None`) an operator. Values out of
    /// bounds are refused.
    pub fn tune(
        &self,
        by: Option<UserId>,
        values: TunableValues,
    ) -> BoxFuture<'_, Result<Outcome, ClusterError>> {
        self.parts.router.tune(by, values).boxed()
    }

    /// Changes the values of the community that `change` names.
    pub fn set_community(&self, change: CommunityValues) -> BoxFuture<'_, Result<Outcome, ClusterError>> {
        self.parts.router.set_community(change).boxed()
    }

    /// The state of the cluster, gathered from all nodes that can be reached.
    pub fn overview(&self) -> BoxFuture<'_, Overview> {
        overview(&self.parts).boxed()
    }

    /// Registers what reports this node's uploaded files, once. See [`ClusterOptions::reports_files`].
    pub fn report_files_by(&self, reporter: FileReporter) {
        let _ = self.parts.router.peers.file_reporter.set(reporter);
    }

    /// What the cluster lacks, if this node leads META.
    pub fn shortfalls(&self) -> Shortfalls {
        *self.parts.controller.shortfalls.lock()
    }

    /// The counters since the start, and the progress of the raft groups.
    pub fn metrics(&self) -> ClusterMetrics {
        let progress = self.parts.router.groups.replicas().map(|(_, replica)| replica.group.progress());
        let (groups, meta) = (self.parts.router.groups.all(), self.parts.router.meta.now());
        ClusterMetrics {
            groups_without_leader: groups.filter(|group| group.leader_now() == Leader::Unknown).count(),
            nodes: meta.alive().count(),
            shards: self.slots().shards(),
            missing_seeds: missing_seeds(&self.parts.router).len(),
            other_cluster_nodes: self.parts.membership.other_clusters.lock().len(),
            format_version: self.format_version(),
            gateways: self.gateways().len(),
            is_gateway: self.is_gateway(),
            is_trial: meta.is_trial,
            disk_check_age_s: self.parts.disk_checks.age_s(),
            replica_check_age_s: self.parts.replica_checks.age_s(),
            backed_up_s: meta.backed_up_ms.unwrap_or(0) / 1_000,
            damaged: self.parts.router.groups.state().damage().is_some(),
            ..ClusterMetrics::new(&self.parts.router.groups.resources().counters, progress)
        }
    }

    /// The counters of the links to other nodes.
    pub fn link_meters(&self) -> LinkMeters {
        self.parts.router.peers.links().meters()
    }

    /// Flushes the state of all groups. Returns when that is on the disk; the groups then purge their logs before it.
    pub fn checkpoint(&self) -> BoxFuture<'_, Result<(), ClusterError>> {
        checkpoint::once(&self.parts.router.groups).boxed()
    }

    /// Transfers leadership of all groups that this node leads, before it stops. Returns after `limit` at the
    /// latest. If the time is too short nothing is lost: the other nodes elect new leaders. A gateway only has the nodes
    /// stop recommending it.
    pub fn drain(&self, limit: Duration) -> BoxFuture<'_, ()> {
        if self.is_gateway() {
            self.parts.router.peers.gateways.describe(|own| own.draining = true);
            return ready(()).boxed();
        }
        drain(&self.parts.router, limit).boxed()
    }

    /// Stops the node: takes a last checkpoint, so that the next start has nothing to replay, then ends
    /// consensus. Commands that still wait get an error.
    pub fn shutdown(&self) -> BoxFuture<'_, Result<(), ClusterError>> {
        self.stop().boxed()
    }

    async fn stop(&self) -> Result<(), ClusterError> {
        let router = &self.parts.router;
        router.stop.cancel();
        checkpoint::once(&router.groups).await?;
        for (_, replica) in router.groups.replicas() {
            replica.group.shutdown().await?;
        }
        router.peers.links().shutdown().await;
        Ok(())
    }
}
