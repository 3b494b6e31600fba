//! Requests of command lines: read, answered as long as the node runs, and written.

use std::future::Future;
use std::sync::Weak;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_actors::wire::{read, write};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Service, ServiceShared};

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
