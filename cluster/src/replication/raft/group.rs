//! One raft group of this node, with its log, state, consensus and feed.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bytes::Bytes;
use madang_model::GroupId;
use madang_rules::command::{CommandBatch, Outcome};
use madang_rules::event::FeedBatch;
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::replica_id::ReplicaId;
use madang_storage::{LogStore, StateStore};
use madang_supervision::TaskSupervisor;
use openraft::errors::{ClientWriteError, InitializeError, RaftError};
use openraft::impls::ProgressResponder;
use openraft::raft::{TransferLeaderError, TransferLeaderRequest};
use openraft::{Raft, SnapshotPolicy, StepDownPolicy};
use parking_lot::Mutex;
use tokio::sync::{broadcast, oneshot};

use super::applied::AppliedWatch;
use super::early_election::EarlyElection;
use super::election_hold::ElectionHold;
use super::entry::{decode, decode_append, encode};
use super::feed_source::FeedSource;
use super::full_disk::WithheldNodes;
use super::group_state::GroupState;
use super::lease::{AwakeSince, ClockLook};
use super::log::GroupLog;
use super::network::{AnnouncedCommit, GroupNetwork, PeerTransport, RaftCall};
use super::quiescence::Quiescence;
use super::runtime::supervised;
use super::snapshot_transfer::Receiving;
use super::state_machine::GroupMachine;
use super::types::{EntryBatch, Outcomes, TypeConfig};
use super::wire::{Candidacy, encode_appended};
use crate::error::ClusterError;
use crate::options::RaftOptions;
use crate::replication::known_shards::KnownShards;
use crate::replication::leader_calls::LeaderCalls;

/// The parts of a group.
pub(crate) struct GroupParts {
    pub(crate) group: GroupId,
    pub(crate) replica: ReplicaId,
    pub(crate) log: LogStore,
    pub(crate) state: StateStore,
    pub(crate) transport: Arc<dyn PeerTransport>,
    pub(crate) feed: broadcast::Sender<FeedBatch>,
    pub(crate) streamed: Arc<Mutex<Range<u64>>>,
    pub(crate) calls: Arc<LeaderCalls>,
    pub(crate) shards: KnownShards,
    pub(crate) options: RaftOptions,
    pub(crate) fault: FaultSwitch,
    pub(crate) supervisor: TaskSupervisor,
}

/// A running group. Cheap to clone.
#[derive(Clone)]
pub(crate) struct RaftGroup {
    pub(super) me: u64,
    pub(super) raft: Raft<TypeConfig, GroupMachine>,
    state: Arc<GroupState>,
    pub(super) applied: AppliedWatch,
    pub(super) announced: AnnouncedCommit,
    pub(super) hold: ElectionHold,
    pub(super) receiving: Arc<tokio::sync::Mutex<Receiving>>,
    /// The term in which this node began to transfer leadership; 0: none. From then on another node may be
    /// elected at once, so the lease of that term is void.
    pub(super) transfer_term: Arc<AtomicU64>,
    /// How long this replica votes for no other node after hearing from a leader, at least.
    pub(super) vote_delay: Duration,
    /// Also knows that time for the other nodes.
    pub(super) transport: Arc<dyn PeerTransport>,
    /// Since when the machine has not been suspended.
    pub(super) awake: Arc<Mutex<AwakeSince>>,
    pub(super) early: Arc<EarlyElection>,
    pub(super) quiescence: Arc<Quiescence>,
    pub(super) withheld: WithheldNodes,
    /// A clone of the state machine's, to pause it.
    pub(super) feed_source: FeedSource,
}

impl RaftGroup {
    /// Opens the group's log and state and starts consensus.
    pub(crate) async fn open(parts: GroupParts) -> Result<Self, ClusterError> {
        let GroupParts {
            group: id,
            replica,
            log,
            state,
            transport,
            feed,
            streamed,
            calls,
            shards,
            options,
            fault: fault_switch,
            supervisor,
        } = parts;
        let state = Arc::new(GroupState::open(state, id)?);
        let receiving = Receiving::open(&state);
        let applied = AppliedWatch::default();
        let feed_source = FeedSource::new(replica, feed, calls).after_stream(streamed);
        let (voice, withheld) = (feed_source.clone(), WithheldNodes::default());
        let machine = GroupMachine::open(Arc::clone(&state), voice, applied.clone(), shards, fault_switch)?;
        let log = GroupLog::new(log, id);
        let (announced, hold) = (AnnouncedCommit::default(), log.hold.clone());
        let network = GroupNetwork {
            transport: Arc::clone(&transport),
            group: id,
            withheld: withheld.clone(),
            announced: announced.clone(),
            hold: hold.clone(),
            appends_max: options.appends_in_flight_max,
        };
        let config = Arc::new(raft_config(&options)?);
        let raft = Box::pin(Raft::new(replica.raw(), config, network, log, machine));
        let raft = supervised(supervisor.clone(), raft).await.map_err(unavailable)?;
        // Until openraft has answered once, its metrics name no members. If it has failed, they say that.
        let _ = raft.with_raft_state(|_| ()).await;
        let group = Self {
            me: replica.raw(),
            raft,
            state,
            applied,
            announced,
            hold,
            receiving,
            transfer_term: Arc::default(),
            vote_delay: options.patience(),
            transport,
            awake: Arc::new(Mutex::new(AwakeSince::new(ClockLook::take()))),
            early: Arc::new(EarlyElection::new(id, &options)),
            quiescence: Arc::new(Quiescence::new(&options)),
            withheld,
            feed_source,
        };
        let electing = group.clone();
        supervisor.start("early election", move || electing.clone().run_election_timers()).detach();
        Ok(group)
    }

    /// Runs until consensus stops.
    async fn run_election_timers(self) {
        tokio::select! {
            () = self.elect_early() => {}
            () = self.resume_elections() => {}
        }
    }

    pub(crate) fn state(&self) -> &Arc<GroupState> {
        &self.state
    }

    /// Forms the group with this node as its only voter, unless it has been formed already.
    pub(crate) async fn form(&self) -> Result<(), ClusterError> {
        match self.raft.initialize(BTreeSet::from([self.me])).await {
            Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
            Err(error) => Err(unavailable(error)),
        }
    }

    /// Starts an election at once instead of after the timeout, if this node is the only voter.
    pub(crate) async fn lead_if_alone(&self) -> Result<(), ClusterError> {
        if self.members().voters != BTreeSet::from([self.replica()]) {
            return Ok(());
        }
        let _activity = self.activity();
        self.raft.trigger().elect(false).await.map_err(unavailable)
    }

    /// Asks for pre-votes, if this replica has never voted: a group that is split off needs a leader at once.
    pub(crate) async fn elect_first_leader(&self) -> Result<(), ClusterError> {
        // Not from the metrics: they stand still while a slow disk stores the vote, and each call would begin another election.
        if self.vote_now().await.is_none_or(|vote| vote.leader_id.term > 0) {
            return Ok(());
        }
        let has_others = self.members().voters.len() > 1;
        self.raft.trigger().elect(has_others).await.map_err(unavailable)
    }

    /// Proposes a batch; the order of calls is the order in the log. The answer arrives when the batch is
    /// applied.
    pub(crate) async fn write(&self, batch: CommandBatch) -> Result<WriteAnswer, ClusterError> {
        let _activity = self.activity_of_leader().await;
        let (responder, answer) = ProgressResponder::complete_only();
        self.raft.client_write_ff(EntryBatch::from(batch), Some(responder)).await.map_err(unavailable)?;
        Ok(WriteAnswer { answer })
    }

    /// The applied position on this node.
    pub(crate) fn applied(&self) -> &AppliedWatch {
        &self.applied
    }

    /// Takes a snapshot of the durable state and purges the log before it, unless a snapshot transfer needs
    /// the log. `written`: the total of bytes ever written to the node's log.
    pub(crate) async fn compact(&self, written: u64) -> Result<(), ClusterError> {
        if self.state.transfers.need_log(written) || self.state.durable_applied()?.is_none() {
            return Ok(());
        }
        self.raft.trigger().snapshot().await.map_err(unavailable)
    }

    /// Purges the first so many entries, also those that are kept for followers, as far as the snapshot has them and no
    /// transfer needs them. `written` is as for [`Self::compact`].
    pub(crate) async fn purge(&self, entries: u64, written: u64) -> Result<(), ClusterError> {
        let Some(last) = entries.checked_sub(1).filter(|_| !self.state.transfers.need_log(written)) else {
            return Ok(());
        };
        self.raft.trigger().purge_log(last).await.map_err(unavailable)
    }

    /// The id of this replica.
    pub(crate) fn replica(&self) -> ReplicaId {
        ReplicaId::from_raw(self.me)
    }

    /// Answers a raft request from another node.
    pub(crate) async fn answer(&self, call: RaftCall, request: &[u8]) -> Result<Bytes, ClusterError> {
        let (_activity, what) = (self.activity(), "a peer's request");
        let answer = match call {
            RaftCall::Append | RaftCall::Heartbeat => {
                let request = decode_append(what, request).map_err(unavailable)?;
                encode_appended(self.raft.append_entries(request).await.map_err(unavailable)?)
            }
            RaftCall::Vote => {
                let candidacy: Candidacy = decode(what, request).map_err(unavailable)?;
                let own = if candidacy.leadership_transfer { self.vote_now().await } else { None };
                let request = candidacy.request(own);
                if request.leadership_transfer_from.is_none() {
                    self.may_vote()?;
                }
                encode(&self.raft.vote(request).await.map_err(unavailable)?)
            }
            RaftCall::PreVote => {
                self.may_vote()?;
                let candidacy: Candidacy = decode(what, request).map_err(unavailable)?;
                let mut answer = self.raft.pre_vote(candidacy.request(None)).await.map_err(unavailable)?;
                answer.vote_granted &= !self.hold.is_on();
                if answer.vote_granted {
                    self.early.give_way();
                }
                encode(&answer)
            }
            RaftCall::Snapshot => return self.take(request).await,
            RaftCall::Transfer => {
                let request: TransferLeaderRequest<TypeConfig> =
                    decode(what, request).map_err(unavailable)?;
                self.hold.renew();
                loop {
                    // Each attempt waits for the disk for one election timeout.
                    let taken =
                        self.raft.handle_transfer_leader(request.clone()).await.map_err(unavailable)?;
                    if !matches!(taken, Err(TransferLeaderError::LogNotFlushed { .. })) || !self.hold.is_on()
                    {
                        break encode(&taken);
                    }
                }
            }
        };
        answer.map_err(unavailable)
    }

    pub(super) fn may_vote(&self) -> Result<(), ClusterError> {
        if self.quiescence.has_promised() {
            Err(unavailable("this replica may have promised to follow"))
        } else {
            Ok(())
        }
    }

    /// Stops consensus. Nothing is lost: all acknowledged entries are durable.
    pub(crate) async fn shutdown(&self) -> Result<(), ClusterError> {
        self.raft.shutdown().await.map_err(unavailable)
    }
}

/// The pending answer to a proposed batch.
pub(crate) struct WriteAnswer {
    answer: oneshot::Receiver<openraft::raft::ClientWriteResult<TypeConfig>>,
}

impl WriteAnswer {
    /// Waits for the outcomes. Errors: `NotLeader` (nothing was done), `Interrupted` (the batch may or may
    /// not be applied).
    pub(crate) async fn outcomes(self) -> Result<Vec<Outcome>, ClusterError> {
        let stopped = || ClusterError::Interrupted { why: "the shard is stopping".to_owned() };
        match self.answer.await.map_err(|_| stopped())? {
            Ok(response) => {
                let Outcomes(outcomes) = response.data;
                Ok(outcomes)
            }
            Err(ClientWriteError::ForwardToLeader(forward)) => {
                Err(ClusterError::NotLeader { leader: node_of(forward.leader_id) })
            }
            // The entry may still be committed by another leader, if a majority has stored it.
            Err(error) => Err(ClusterError::Interrupted { why: error.to_string() }),
        }
    }
}

/// How long before a timer tick a heartbeat is due, in milliseconds.
const HASTE_MS: u64 = 20;

fn raft_config(options: &RaftOptions) -> Result<openraft::Config, ClusterError> {
    let config = openraft::Config {
        cluster_name: "madang".to_owned(),
        // Due slightly before the tick that sends it. A heartbeat due just after a tick would wait for the
        // next one.
        heartbeat_interval: options.heartbeat_ms.saturating_sub(HASTE_MS),
        election_timeout_min: options.election_min_ms,
        election_timeout_max: options.election_max_ms,
        install_snapshot_timeout: options.snapshot_timeout_ms,
        // Snapshots are triggered by the node's checkpointer, which flushes the state of all groups at once.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: options.log_entries_kept,
        purge_batch_size: options.purge_entries_min,
        enable_pre_vote: Some(true),
        // A restarted leader asks for pre-votes like any replica, so that it does not disturb its successor.
        enable_leader_restore: Some(false),
        // Only this node's own code transfers leadership (`membership_change.rs`), since it ends the lease
        // first. A leader that loses its vote keeps leading, without a lease, until the controller has it
        // transfer leadership.
        removed_leader_step_down: StepDownPolicy::Never,
        // The size in bytes is limited where entries are read.
        max_payload_entries: 64,
        ..openraft::Config::default()
    };
    config.validate().map_err(|error| ClusterError::Misfit(format!("raft settings: {error}")))
}

/// The node of a replica.
pub(super) fn node_of(replica: Option<u64>) -> Option<u64> {
    replica.map(|raw| ReplicaId::from_raw(raw).node())
}

pub(super) fn unavailable(error: impl std::fmt::Display) -> ClusterError {
    ClusterError::Unavailable { why: error.to_string() }
}
