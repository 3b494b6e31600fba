//! Takes HTTP requests through the node's [admission control](crate::admission).

use actix_web::HttpRequest;
use madang_model::id::RoomId;
use madang_protocol::{ApiError, Operation};
use tokio::time::Instant;

use super::state::HttpState;
use crate::admission::{RequestDemand, RequestPermit, overloaded};
use crate::dispatch::ClientCaller;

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
        entered.verdict().await.map_err(overloaded)
    }
}
