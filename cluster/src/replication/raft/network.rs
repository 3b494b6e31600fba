//! Sends raft requests to other nodes. Requests and answers are bytes here; [`PeerTransport`] delivers them.

use std::future::{Future, ready};
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream};
use futures_util::{Stream, StreamExt};
use madang_model::GroupId;
use madang_rules::replica_id::ReplicaId;
use openraft::EmptyNode;
use openraft::alias::SnapshotOf;
use openraft::entry::RaftEntry;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, StreamAppendResult, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft_rt::Instant;
use openraft_rt_tokio::TokioInstant;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::answered_appends::AnsweredAppends;
use super::entry::{decode, encode, encode_append};
use super::full_disk::WithheldNodes;
use super::group_state::GroupState;
use super::snapshot::SnapshotRows;
use super::snapshot_transfer::{SnapshotPart, read_parts};
use super::types::{SnapshotMeta, TypeConfig, Vote};

/// The kind of a raft request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RaftCall {
    /// Append entries; without entries a heartbeat.
    Append,
    /// Request a vote.
    Vote,
    /// Ask whether a vote would be granted.
    PreVote,
    /// Send a part of a snapshot.
    Snapshot,
    /// Ask the replica to take over leadership.
    Transfer,
}

impl RaftCall {
    /// The number used between nodes; never changes.
    pub(crate) fn number(self) -> u8 {
        match self {
            Self::Append => 1,
            Self::Vote => 2,
            Self::PreVote => 3,
            Self::Snapshot => 4,
            Self::Transfer => 5,
        }
    }

    pub(crate) fn from_number(number: u8) -> Option<Self> {
        let calls = [Self::Append, Self::Vote, Self::PreVote, Self::Snapshot, Self::Transfer];
        calls.into_iter().find(|call| call.number() == number)
    }
}

/// Why a request got no answer.
#[derive(Debug, Clone, thiserror::Error)]
#[error("node {node}: {why}")]
pub(crate) struct TransportError {
    /// The node's id.
    pub node: u64,
    /// The reason.
    pub why: String,
}

/// How long one part of a snapshot transfer may take: the receiver writes it to disk, and flushes everything
/// at the end.
const PART_WITHIN: Duration = Duration::from_secs(60);

/// The pending answer to a request.
pub(crate) type RaftAnswer = Pin<Box<dyn Future<Output = Result<Bytes, TransportError>> + Send>>;

/// Delivers raft requests to replicas on other nodes. If there is no answer within `timeout`, it returns an
/// error; raft itself retries.
pub(crate) trait PeerTransport: Send + Sync + 'static {
    /// Sends a request to the replica `to` of `group`.
    fn call(
        &self,
        to: ReplicaId,
        group: GroupId,
        call: RaftCall,
        request: Bytes,
        timeout: Duration,
    ) -> RaftAnswer;

    /// Sends a request that needs no answer, and may be lost.
    fn post(&self, to: ReplicaId, group: GroupId, call: RaftCall, request: Bytes);

    /// Waits until `bytes` of a snapshot may be sent, so that transfers leave bandwidth for other traffic.
    fn pace(&self, bytes: usize) -> Pin<Box<dyn Future<Output = ()> + Send>>;

    /// How long the replicas on `node` vote for no other node after hearing from a leader, at least. `None`:
    /// the node has not reported it since it was linked.
    fn patience(&self, node: u64) -> Option<Duration>;
}

/// Creates a client for each peer of a group.
pub(super) struct GroupNetwork {
    pub(super) transport: Arc<dyn PeerTransport>,
    pub(super) group: GroupId,
    pub(super) withheld: WithheldNodes,
    pub(super) announced: AnnouncedCommit,
    pub(super) answered: AnsweredAppends,
    /// How many requests with entries may be on their way to one follower.
    pub(super) appends_max: usize,
}

/// How many entries this replica has reported to its followers as committed. A follower may apply them before the leader.
#[derive(Clone, Default)]
pub(super) struct AnnouncedCommit(Arc<AtomicU64>);

impl AnnouncedCommit {
    pub(super) fn entries(&self) -> u64 {
        self.0.load(Ordering::Acquire)
    }

    /// Called before the request is sent.
    fn note(&self, request: &AppendEntriesRequest<TypeConfig>) {
        self.0.fetch_max(request.leader_commit.map_or(0, |log_id| log_id.index + 1), Ordering::AcqRel);
    }
}

impl RaftNetworkFactory<TypeConfig> for GroupNetwork {
    type Network = RaftPeer;

    async fn new_client(&mut self, target: u64, _: &EmptyNode) -> RaftPeer {
        RaftPeer {
            transport: Arc::clone(&self.transport),
            group: self.group,
            to: ReplicaId::from_raw(target),
            withheld: self.withheld.clone(),
            announced: self.announced.clone(),
            answered: self.answered.clone(),
            appends_max: self.appends_max,
        }
    }
}

type AppendAnswers<'s> = BoxStream<'s, Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>>;

/// A peer of one group.
pub(super) struct RaftPeer {
    transport: Arc<dyn PeerTransport>,
    group: GroupId,
    to: ReplicaId,
    withheld: WithheldNodes,
    announced: AnnouncedCommit,
    answered: AnsweredAppends,
    appends_max: usize,
}

type AppendAnswer = Result<AppendEntriesResponse<TypeConfig>, RPCError<TypeConfig>>;

impl RaftPeer {
    async fn append(&self, request: &AppendEntriesRequest<TypeConfig>, timeout: Duration) -> AppendAnswer {
        if !request.entries.is_empty() {
            self.withheld.check(self.to)?;
        }
        self.announced.note(request);
        let request = encode_append(request).map_err(|error| Unreachable::<TypeConfig>::new(&error))?;
        let sent_at = TokioInstant::now();
        let answer = self.call_encoded(RaftCall::Append, request, timeout).await?;
        if !matches!(answer, AppendEntriesResponse::HigherVote(_)) {
            self.answered.note(self.to.raw(), sent_at);
        }
        Ok(answer)
    }

    /// Sends up to `appends_max` requests at a time, and returns their answers in order, up to the first that is no success.
    fn append_all(
        &self,
        requests: BoxStream<'static, AppendEntriesRequest<TypeConfig>>,
        timeout: Duration,
    ) -> AppendAnswers<'_> {
        let send = move |request| async move { (self.append(&request, timeout).await, request) };
        let answers = requests.map(send).buffered(self.appends_max).boxed();
        let in_order = stream::unfold(Some((answers, false)), move |state| async move {
            let (mut answers, follows_success) = state?;
            let (mut answer, request) = answers.next().await?;
            // It may have overtaken the one before. Raft would conclude that the follower has lost entries.
            if follows_success && matches!(answer, Ok(AppendEntriesResponse::Conflict)) {
                answer = self.append(&request, timeout).await;
            }
            let next = matches!(answer, Ok(AppendEntriesResponse::Success)).then_some((answers, true));
            let last = request.entries.last().map(RaftEntry::log_id).or(request.prev_log_id);
            Some((answer.map(|answer| answer.into_stream_result(request.prev_log_id, last)), next))
        });
        in_order.boxed()
    }

    async fn call<Q: Serialize, A: DeserializeOwned>(
        &self,
        call: RaftCall,
        request: &Q,
        timeout: Duration,
    ) -> Result<A, Unreachable<TypeConfig>> {
        let request = encode(request).map_err(|error| Unreachable::<TypeConfig>::new(&error))?;
        self.call_encoded(call, request, timeout).await
    }

    async fn call_encoded<A: DeserializeOwned>(
        &self,
        call: RaftCall,
        request: Bytes,
        timeout: Duration,
    ) -> Result<A, Unreachable<TypeConfig>> {
        let answer = self.transport.call(self.to, self.group, call, request, timeout).await;
        let answer = answer.map_err(|error| Unreachable::new(&error))?;
        decode("a peer's answer", &answer).map_err(|error: io::Error| Unreachable::new(&error))
    }
}

impl RaftPeer {
    /// Sends all rows in parts.
    async fn copy(
        &self,
        state: Arc<GroupState>,
        vote: Vote,
        meta: SnapshotMeta,
    ) -> Result<SnapshotResponse<TypeConfig>, Unreachable<TypeConfig>> {
        self.withheld.check(self.to)?;
        let copying = state.transfers.begin();
        let mut parts = read_parts(state);
        let (id, mut number) = (rand::random(), 0);
        while let Some(rows) = parts.recv().await {
            let rows = rows.map_err(|error| Unreachable::new(&error))?;
            let bytes = rows.iter().map(|(key, value)| key.len() + value.len()).sum();
            self.transport.pace(bytes).await;
            let part =
                encode(&SnapshotPart::Rows { id, number, rows }).map_err(|error| Unreachable::new(&error))?;
            let taken = self.transport.call(self.to, self.group, RaftCall::Snapshot, part, PART_WITHIN).await;
            taken.map_err(|error| Unreachable::new(&error))?;
            copying.sent(bytes);
            number += 1;
        }
        let end = SnapshotPart::End { id, parts: number, vote, meta };
        self.call(RaftCall::Snapshot, &end, PART_WITHIN).await
    }
}

impl RaftNetworkV2<TypeConfig> for RaftPeer {
    type SnapshotData = SnapshotRows;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> AppendAnswer {
        self.append(&rpc, option.hard_ttl()).await
    }

    /// What only says how far the log is committed needs no answer once the follower has
    /// taken entries: if it is lost, the next heartbeat says it again. Heartbeats and probes begin streams of their own.
    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<AppendAnswers<'s>, RPCError<TypeConfig>>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + Unpin + 'static,
    {
        let (transport, to, group) = (Arc::clone(&self.transport), self.to, self.group);
        let (announced, mut has_taken_entries) = (self.announced.clone(), false);
        let answered = requests.filter(move |request| {
            announced.note(request);
            let is_commit = request.entries.is_empty() && has_taken_entries;
            has_taken_entries |= !request.entries.is_empty();
            if is_commit && let Ok(request) = encode(request) {
                transport.post(to, group, RaftCall::Append, request);
            }
            ready(!is_commit)
        });
        Box::pin(ready(Ok(self.append_all(answered.boxed(), option.hard_ttl()))))
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.call(RaftCall::Vote, &rpc, option.hard_ttl()).await?)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.call(RaftCall::PreVote, &rpc, option.hard_ttl()).await?)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: SnapshotOf<TypeConfig, SnapshotRows>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let SnapshotRows::Here(state) = snapshot.snapshot else {
            return Err(Unreachable::new(&io::Error::other("rows of another node are not sent on")).into());
        };
        tokio::select! {
            sent = self.copy(state, vote, snapshot.meta) => Ok(sent?),
            closed = cancel => Err(closed.into()),
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.call(RaftCall::Transfer, &request, option.hard_ttl()).await?)
    }
}
