//! Takes HTTP requests through the node's [admission control](crate::admission).
//!
//! A refusal over HTTP costs a good part of a send, and lets its connection bring the next request. So a thread writes only a few
//! in each round of its scheduler. That delays none while the thread keeps up. Otherwise the refused clients wait, and rounds
//! stay short for the admitted requests, each of which needs several.

use std::sync::Arc;
use std::time::Duration;

use actix_web::HttpRequest;
use madang_model::id::RoomId;
use madang_protocol::{ApiError, Operation};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

use super::state::HttpState;
use crate::admission::{RequestDemand, RequestPermit, overloaded};
use crate::dispatch::ClientCaller;

const REFUSALS_PER_ROUND: usize = 32;
/// After so long a refusal is written without its turn, well before a client gives up.
const REFUSAL_WAIT_MAX: Duration = Duration::from_secs(4);

/// The refusals of one thread.
pub(super) struct RefusalQueue(Arc<Semaphore>);

impl RefusalQueue {
    pub(super) fn new() -> Self {
        Self(Arc::new(Semaphore::new(REFUSALS_PER_ROUND)))
    }

    async fn turn(&self) {
        if let Ok(turn) = timeout(REFUSAL_WAIT_MAX, Arc::clone(&self.0).acquire_owned()).await {
            // A new task runs behind all that are ready.
            tokio::task::spawn_local(async move { drop(turn) });
        }
    }
}

impl HttpState {
    /// Waits until a request like `operation` may begin. Its token is not checked yet, since a refusal must read no row.
    /// Errors: `overloaded`.
    pub(super) async fn admit(
        &self,
        operation: Operation,
        caller: &ClientCaller,
        http: &HttpRequest,
    ) -> Result<RequestPermit, ApiError> {
        let Some(parts) = &self.sessions else { return Ok(RequestPermit::default()) };
        let (control, demand) = (parts.operations.admission(), RequestDemand::of(operation));
        if let Some(permit) = control.try_admit(demand) {
            return Ok(permit);
        }
        let entered = match &caller.token {
            Some(token) => {
                let room = http.match_info().get("room").and_then(|room| RoomId::parse(room).ok());
                let shard = parts.operations.forwarder().shard_of_token(room, token.expose());
                control.enter(demand, (token.expose(), &caller.as_user), Some(shard), Instant::now())
            }
            None => control.enter(demand, caller.remote.ip(), None, Instant::now()),
        };
        let verdict = entered.verdict().await;
        if verdict.is_err()
            && let Some(refusals) = http.app_data::<RefusalQueue>()
        {
            refusals.turn().await;
        }
        verdict.map_err(overloaded)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::rc::Rc;

    use futures_util::future::try_join_all;
    use tokio::task::{LocalSet, spawn_local};

    use super::*;

    #[tokio::test]
    async fn admitted_work_overtakes_a_crowd_of_refusals_which_all_follow() {
        let shared = Rc::new((RefusalQueue::new(), Cell::new(0_usize)));
        let refuse = |_| {
            let shared = Rc::clone(&shared);
            spawn_local(async move {
                shared.0.turn().await;
                shared.1.set(shared.1.get() + 1);
            })
        };
        let run = async {
            let (refusals, seen) = ((0..1_000).map(refuse).collect::<Vec<_>>(), Rc::clone(&shared));
            assert_eq!(spawn_local(async move { seen.1.get() }).await.unwrap(), REFUSALS_PER_ROUND);
            try_join_all(refusals).await.unwrap();
            spawn_local(async {}).await.unwrap();
        };
        LocalSet::new().run_until(run).await;
        assert_eq!(shared.0.0.available_permits(), REFUSALS_PER_ROUND);
    }
}
