//! Handles commands that other nodes forward to this one.

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_cluster::PeerService;
use tokio::time::Instant;

use super::RoomActors;
use crate::room::router::{Response, RouterRequest};
use crate::runtime::error::ActorError;

/// The rooms of this node, for requests from other nodes.
pub(crate) struct RoomsForPeers(pub(crate) RoomActors);

impl PeerService for RoomsForPeers {
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        match RouterRequest::read(&payload) {
            Ok(RouterRequest::Decide(room, user, op)) => {
                // Called here and not in the future, so that commands keep the order of the requests.
                let rooms = self.0.clone();
                let response = self.0.decide_for_peer(room, user, op);
                async move {
                    let result = rooms.outcome(room, Instant::now(), response).await;
                    Response::of(result).write().map_err(|error| error.to_string())
                }
                .boxed()
            }
            Ok(RouterRequest::Typing(room, user, session, typing)) => {
                let response = self.0.typing_for_peer(room, user, session, typing);
                async move {
                    let result = response.await.unwrap_or(Err(ActorError::Restarted));
                    Response::of(result).write().map_err(|error| error.to_string())
                }
                .boxed()
            }
            Err(error) => {
                tracing::warn!(from, %error, "a command of another node is refused");
                ready(Err(error.to_string())).boxed()
            }
        }
    }
}
