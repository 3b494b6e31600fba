//! Requests of command lines: read, answered as long as the node runs, and written.

use std::future::Future;
use std::sync::Weak;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_actors::runtime::wire::{read, write};
use madang_model::Since;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Service, ServiceError, ServiceShared};

/// How long each request of an import or an export waits while the node refuses clients.
const OVERLOAD_PAUSE: Duration = Duration::from_secs(1);

/// Answers one request. Errors: the cluster cannot answer now. The reference is weak, because the cluster holds the
/// handlers of these requests and must not be kept alive by them.
pub(super) fn respond<Q, A, F>(
    shared: &Weak<ServiceShared>,
    payload: &Bytes,
    answer: impl FnOnce(Service, Q) -> F,
) -> BoxFuture<'static, Result<Bytes, String>>
where
    Q: DeserializeOwned,
    A: Serialize,
    F: Future<Output = Result<A, String>> + Send + 'static,
{
    let Some(shared) = shared.upgrade() else {
        return ready(Err("this node is stopping".to_owned())).boxed();
    };
    match read::<Q>(payload) {
        Ok(request) => {
            let answer = answer(Service(shared), request);
            async move { write(&answer.await?).map_err(|error| error.to_string()) }.boxed()
        }
        Err(error) => {
            let why = format!("this node runs another release than the command line: {error}");
            ready(Err(why)).boxed()
        }
    }
}

/// The refusal for the operator. Errors: the cluster cannot answer now.
pub(super) fn refusal(error: ServiceError) -> Result<String, String> {
    match error {
        ServiceError::NoUser(user) => {
            Ok(format!("there is no user {user}; `madang user add {user}` makes one"))
        }
        ServiceError::BadRequest { .. } | ServiceError::Refused(_) | ServiceError::TooLarge { .. } => {
            Ok(error.to_string())
        }
        other => Err(other.to_string()),
    }
}

impl Service {
    /// Slows an import or an export down while the node refuses clients.
    pub(super) async fn yield_to_clients(&self) {
        if self.0.is_overloaded.load(Ordering::Relaxed) {
            tokio::time::sleep(OVERLOAD_PAUSE).await;
        }
    }

    /// Refuses an import or an export in a cluster whose older nodes would not understand it.
    pub(super) fn check_transfers_format(&self) -> Result<(), ServiceError> {
        if self.0.cluster.supports(Since::Transfers) {
            return Ok(());
        }
        let what = "the cluster's upgrade is not finished; `madang upgrade` shows what is missing".to_owned();
        Err(ServiceError::BadRequest { what })
    }
}
