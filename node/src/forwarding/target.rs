//! The target's side: runs what other nodes forward, as it would for its own clients.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire;
use madang_cluster::{Cluster, Freshness, KnownShards, PeerService, ServiceId};
use madang_model::id::ShardId;
use madang_protocol::operation::WrittenRequest;
use madang_protocol::{ApiError, Operation};
use madang_service::service::{SecondRead, ServiceError};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::wire::{
    ForwardedCaller, ForwardedOutcome, ForwardedRequest, ForwardedResponse, ForwardedWork, SecondOutcome,
};
use crate::operations::{Operations, api_error};
use crate::session::{SessionParts, missed_events};

/// Forwarded operations that run at the same time. Further ones are declined.
const RUNNING_MAX: usize = 4_096;
/// How long a target may take to find that its rows are current. After that it declines: the entry may reach a new leader.
const CURRENT_WITHIN: Duration = Duration::from_millis(500);
/// How long the response to a token waits for the user's rooms.
const LISTED_WITHIN: Duration = Duration::from_secs(1);

/// Serves other nodes as long as this node serves sessions.
pub(crate) fn serve(cluster: &Cluster, parts: &Arc<SessionParts>) {
    let running = Arc::new(Semaphore::new(RUNNING_MAX));
    let shards = cluster.known_shards().clone();
    cluster.serve(
        ServiceId::OPERATIONS,
        Arc::new(OperationsForPeers { parts: Arc::downgrade(parts), shards, running }),
    );
}

struct OperationsForPeers {
    /// Weak, because they hold the cluster, which holds this.
    parts: Weak<SessionParts>,
    shards: KnownShards,
    running: Arc<Semaphore>,
}

impl PeerService for OperationsForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let (parts, permit) = (self.parts.upgrade(), Arc::clone(&self.running).try_acquire_owned());
        let shards = self.shards.clone();
        async move {
            let request = wire::read::<ForwardedRequest>(&payload).ok();
            let outcome = match (parts, permit, request) {
                (Some(parts), Ok(_permit), Some(request)) => {
                    shards.raise(request.shards);
                    carry_out(&parts.operations, request).await
                }
                _ => None,
            };
            let outcome = outcome.unwrap_or(ForwardedOutcome::Declined);
            wire::write(&ForwardedResponse { shards: shards.now().shards(), outcome })
                .map_err(|error| error.to_string())
        }
        .boxed()
    }
}

/// `None`: it is declined.
async fn carry_out(operations: &Operations, request: ForwardedRequest) -> Option<ForwardedOutcome> {
    let ForwardedRequest { shard, who, work, .. } = request;
    if !is_current(operations.forwarder().cluster(), shard).await {
        return None;
    }
    match (who, work) {
        (who, ForwardedWork::Run { operation, written }) => {
            run(operations, who, Operation::from_name(&operation)?, &written).await
        }
        (who, ForwardedWork::OpenFirst) => open_first(operations, who).await,
        (ForwardedCaller::Session(caller), ForwardedWork::OpenSecond { joined, cursor, bytes_max }) => {
            let (service, limits) = (operations.service(), missed_events::limits(bytes_max));
            let read = service.open_second(&caller, &joined, cursor.as_deref(), limits).await.ok()?;
            Some(ForwardedOutcome::Second(match read {
                SecondRead::Changed(rooms) => SecondOutcome::Changed(rooms),
                SecondRead::Confirmed(rooms, resumed) => SecondOutcome::Confirmed(
                    rooms,
                    resumed.map(|resumed| missed_events::encoded(*resumed, bytes_max)),
                ),
            }))
        }
        (ForwardedCaller::Client(_), ForwardedWork::OpenSecond { .. }) => None,
    }
}

async fn is_current(cluster: &Cluster, shard: ShardId) -> bool {
    if !cluster.votes(shard) {
        return false;
    }
    let reader = timeout(CURRENT_WITHIN, cluster.reader(shard)).await;
    matches!(reader, Ok(Ok(reader)) if reader.freshness() == Freshness::Current)
}

async fn run(
    operations: &Operations,
    who: ForwardedCaller,
    operation: Operation,
    written: &WrittenRequest,
) -> Option<ForwardedOutcome> {
    // The entry could read it, so it has a newer release.
    let request = written.read(operation).ok()?;
    let ran = match who {
        ForwardedCaller::Session(caller) => {
            let user = caller.user.clone();
            operations.begin(caller, request).await.map(|response| (response, user))
        }
        ForwardedCaller::Client(client) => {
            let (token, client) = client.into_parts();
            operations.run_by_token(&token, &client, request).await
        }
    };
    let outcome = ran.and_then(|(response, user)| match serde_json::to_string(&response) {
        Ok(json) => Ok(ForwardedOutcome::Ran { user, json, summary: response.summary() }),
        Err(error) => Err(api_error(operation, &ServiceError::Internal(error.to_string()))),
    });
    Some(outcome.unwrap_or_else(failed))
}

async fn open_first(operations: &Operations, who: ForwardedCaller) -> Option<ForwardedOutcome> {
    let caller = match who {
        ForwardedCaller::Session(caller) => caller,
        ForwardedCaller::Client(client) => {
            let (token, client) = client.into_parts();
            match operations.authenticate(token.expose(), &client).await {
                Ok(caller) => caller,
                Err(error) => return (!error.kind.is_temporary()).then(|| failed(error)),
            }
        }
    };
    // The client's deadline for `connect` must not pass while a shard of its rooms has no leader.
    let rooms = timeout(LISTED_WITHIN, operations.service().open_first(&caller)).await;
    Some(ForwardedOutcome::First { caller, rooms: rooms.ok().and_then(Result::ok) })
}

fn failed(error: ApiError) -> ForwardedOutcome {
    ForwardedOutcome::Failed(error.into())
}
