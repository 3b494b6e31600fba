//! The entry's side: chooses the target, and sends it the work.

use std::time::Duration;

use madang_actors::runtime::wire;
use madang_cluster::{Cluster, ClusterError, Leader, ServiceId};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_protocol::operation::{WrittenRequest, WrittenResponse};
use madang_protocol::{ApiError, Operation, Request, Response};
use madang_rules::slots::hash;
use madang_service::auth::SessionToken;
use madang_service::service::caller::Caller;
use madang_service::service::{ListedRooms, Service, ServiceError};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::registry::Registry;
use serde_json::value::RawValue;

use super::wire::{
    ForwardedCaller, ForwardedOutcome, ForwardedRequest, ForwardedResponse, ForwardedWork, SecondOutcome,
};
use crate::config::Peer;
use crate::operations::api_error;

/// Has other nodes run operations.
pub struct Forwarder {
    cluster: Cluster,
    service: Service,
    is_on: bool,
    forwarded: Counter,
}

/// The leader of a shard for which this node has no voter.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ForwardingTarget {
    node: u64,
    shard: ShardId,
}

impl Forwarder {
    /// The time limit of an operation that is forwarded, with its repeat at the entry. The target has limits of its own for
    /// each step, and a silent target loses its link much sooner.
    pub(crate) const RESPONSE_WITHIN: Duration = Duration::from_secs(15);

    /// It forwards nothing without `peer.forward_operations`.
    pub fn new(cluster: Cluster, service: Service, settings: &Peer) -> Self {
        Self { cluster, service, is_on: settings.forward_operations, forwarded: Counter::default() }
    }

    /// Adds `madang_forwarded_operations_total` to the node's metrics.
    pub fn register(&self, registry: &mut Registry) {
        let help = "Operations that a shard's leader has run for this node; opening a session counts as two";
        registry.register("forwarded_operations", help, self.forwarded.clone());
    }

    pub(super) fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// The shard at whose leader a request of this user runs.
    pub(crate) fn shard_of(&self, room: Option<RoomId>, user: &UserId) -> ShardId {
        let slots = self.cluster.slots();
        room.map_or_else(|| slots.of_user(user), |room| slots.of_room(&room))
    }

    /// The same for a token that nobody has checked. An issuer's token does not show its user: it always gets the same one of
    /// all shards.
    pub(crate) fn shard_of_token(&self, room: Option<RoomId>, token: &str) -> ShardId {
        let slots = self.cluster.slots();
        if let Some(room) = room {
            return slots.of_room(&room);
        }
        match SessionToken::parse(token) {
            Ok(token) => slots.of_user(&token.user),
            Err(_) => {
                let shard = hash(0, token.as_bytes()).checked_rem(u64::from(slots.shards()));
                ShardId(shard.and_then(|shard| u16::try_from(shard).ok()).unwrap_or(0))
            }
        }
    }

    /// Whether the operations of a shard are forwarded, as long as it has a leader. The target would not apply a gateway's
    /// own rules.
    pub(crate) fn forwards(&self, shard: ShardId) -> bool {
        self.is_on && !self.cluster.votes(shard) && !self.service.has_own_rules()
    }

    /// The same for the shard of a request. `user` is unknown until a session's token is checked.
    pub(crate) fn may_forward(&self, request: &Request, user: Option<&UserId>) -> bool {
        match user {
            Some(user) => self.forwards(self.shard_of(request.room(), user)),
            None => self.cluster.slots().all().any(|shard| self.forwards(shard)),
        }
    }

    /// `None`: the operations of this shard run here now.
    pub(crate) fn target(&self, shard: ShardId) -> Option<ForwardingTarget> {
        if !self.forwards(shard) {
            return None;
        }
        let leader = *self.cluster.leader(shard).ok()?.borrow();
        match leader {
            Leader::Node(node) => Some(ForwardingTarget { node, shard }),
            Leader::Here | Leader::Unknown => None,
        }
    }

    /// Runs an operation at the target. Returns its response, and the user as whom it ran. `None`: it must run here, which
    /// repeats no command.
    pub(crate) async fn run(
        &self,
        target: ForwardingTarget,
        who: ForwardedCaller,
        (operation, written): (Operation, WrittenRequest),
    ) -> Option<Result<(Response, UserId), ApiError>> {
        let work = ForwardedWork::Run { operation: operation.name().to_owned(), written };
        match self.request(target, who, work).await {
            Ok(ForwardedOutcome::Ran { user, json, summary }) => {
                if let Ok(json) = RawValue::from_string(json) {
                    return Some(Ok((Response::Written(WrittenResponse { operation, json, summary }), user)));
                }
            }
            Ok(ForwardedOutcome::Failed(error)) => return Some(Err(error.into())),
            Ok(ForwardedOutcome::Declined) => return None,
            Err(error) if !error.may_have_happened() => return None,
            Ok(ForwardedOutcome::First { .. } | ForwardedOutcome::Second(_)) | Err(_) => {}
        }
        (!operation.only_reads()).then(|| Err(api_error(operation, &ServiceError::Timeout)))
    }

    /// Has the target check the token, if there is one, and read the user's rooms. `None`: both must be done here.
    pub(crate) async fn open_first(
        &self,
        target: ForwardingTarget,
        who: ForwardedCaller,
    ) -> Option<Result<(Caller, Option<ListedRooms>), ApiError>> {
        match self.request(target, who, ForwardedWork::OpenFirst).await.ok()? {
            ForwardedOutcome::First { caller, rooms } => Some(Ok((caller, rooms))),
            ForwardedOutcome::Failed(error) => Some(Err(error.into())),
            _ => None,
        }
    }

    /// [`Service::open_second`](madang_service::service::Service::open_second) at the target. `None`: it has failed.
    pub(crate) async fn open_second(
        &self,
        target: ForwardingTarget,
        (caller, joined): (Caller, Vec<(RoomId, u64)>),
        cursor: Option<String>,
        bytes_max: usize,
    ) -> Option<SecondOutcome> {
        let work = ForwardedWork::OpenSecond { joined, cursor, bytes_max };
        match self.request(target, ForwardedCaller::Session(caller), work).await.ok()? {
            ForwardedOutcome::Second(outcome) => Some(outcome),
            _ => None,
        }
    }

    async fn request(
        &self,
        ForwardingTarget { node, shard }: ForwardingTarget,
        who: ForwardedCaller,
        work: ForwardedWork,
    ) -> Result<ForwardedOutcome, ClusterError> {
        let request = ForwardedRequest { shards: self.cluster.slots().shards(), shard, who, work };
        let payload = wire::write(&request).map_err(|error| ClusterError::Misfit(error.to_string()))?;
        let response =
            self.cluster.request_within(node, ServiceId::OPERATIONS, payload, Self::RESPONSE_WITHIN).await;
        let response =
            response.inspect_err(|error| tracing::debug!(node, %error, "forwarding has failed"))?;
        let ForwardedResponse { shards, outcome } =
            wire::read(&response).map_err(|error| ClusterError::Interrupted { why: error.to_string() })?;
        self.cluster.known_shards().raise(shards);
        if !matches!(outcome, ForwardedOutcome::Declined) {
            self.cluster.note_forwarded();
            self.forwarded.inc();
        }
        Ok(outcome)
    }
}
