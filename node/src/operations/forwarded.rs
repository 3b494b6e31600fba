//! The ways of a request on a node that lacks its data: to [the shard's leader](crate::forwarding), or to a gateway's cache.

use futures_util::FutureExt;
use futures_util::future::ready;
use madang_model::id::{LinkCode, UserId};
use madang_protocol::fields::Secret;
use madang_protocol::operation::{ChangedHistory, OperationPlace, WrittenRequest};
use madang_protocol::{ApiError, Request, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{CommandGuard, ListedRooms, ServiceError};
use tokio::time::timeout;

use super::dispatch::{Operations, ResponseFuture};
use super::errors::api_error;
use crate::dispatch::{ClientCaller, Dispatch};
use crate::forwarding::wire::{ForwardedCaller, UncheckedClient};
use crate::forwarding::{Forwarder, ForwardingTarget};

impl Operations {
    /// Like [`Self::run`], at the leader of the request's shard if this node has no voter. The session must have a lease.
    /// Order: none. A later command may overtake it until it has its response.
    pub(crate) fn run_written(
        &self,
        caller: Caller,
        request: Request,
        written: WrittenRequest,
    ) -> ResponseFuture {
        self.admit(caller, request, |caller, request| self.begin_written(caller, request, Some(written)))
    }

    /// The same for a session that listens to the request's room, so that it may get a page from the cache.
    pub(crate) fn run_for_listener(
        &self,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> ResponseFuture {
        self.admit(caller, request, |caller, request| {
            // The cache serves nobody until this node has checked the demand for a second factor itself.
            if self.service.has_cache() && !self.service.is_known_to_meet_demand(&caller) {
                return self.begin(caller, request);
            }
            if let Request::History(history) = &request
                && let Some(page) = self.service.cached_history(&caller, history)
            {
                return ready(Ok(Response::History(page))).boxed();
            }
            self.begin_written(caller, request, written)
        })
    }

    /// Like [`Self::authenticate`]. If another node checks the token, that node also reads the user's rooms.
    pub(crate) async fn authenticate_to_open(
        &self,
        token: &Secret,
        client: &ClientCaller,
    ) -> Result<(Caller, Option<ListedRooms>), ApiError> {
        // A guest has no rooms to read.
        if LinkCode::parse(token.expose()).is_err()
            && let Some(target) = self.forwarder.target(self.forwarder.shard_of_token(None, token.expose()))
        {
            let who = ForwardedCaller::Client(UncheckedClient::new(token, client));
            // Boxed, so that this path does not enlarge the future of every connection.
            if let Some(first) = Box::pin(self.forwarder.open_first(target, who)).await {
                return first;
            }
        }
        Ok((self.authenticate(token.expose(), client).await?, None))
    }

    /// See [`Dispatch::dispatch_written`]. The target also checks the token, which would otherwise take a round trip.
    pub(super) fn dispatch_or_forward(
        &self,
        client: ClientCaller,
        request: Request,
        written: &dyn Fn() -> Option<WrittenRequest>,
    ) -> ResponseFuture {
        let token = client.token.as_ref().filter(|_| request.operation().place() != OperationPlace::Entry);
        let way = token.and_then(|token| {
            let target =
                self.forwarder.target(self.forwarder.shard_of_token(request.room(), token.expose()))?;
            Some((target, ForwardedCaller::Client(UncheckedClient::new(token, &client)), written()?))
        });
        match way {
            Some(way) => self.forward(way, request, move |here, request| here.dispatch(client, request)),
            None => self.dispatch(client, request),
        }
    }

    /// While this is held, and until the feed has caught up, the cache shows the user no page that the request may change.
    pub(super) fn note_command(&self, user: &UserId, request: &Request) -> Option<CommandGuard> {
        if !self.service.has_cache() {
            return None;
        }
        let room = match request.operation().changed_history() {
            ChangedHistory::Unchanged => return None,
            ChangedHistory::OfItsRoom => Some(request.room_in_path()?),
            ChangedHistory::OfAnyRoom => None,
        };
        Some(self.service.note_command(user, room))
    }

    fn begin_written(
        &self,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> ResponseFuture {
        match (self.forwarder.target(self.forwarder.shard_of(request.room(), &caller.user)), written) {
            (Some(target), Some(written)) => {
                let way = (target, ForwardedCaller::Session(caller.clone()), written);
                self.forward(way, request, move |here, request| here.begin(caller, request))
            }
            _ => self.begin(caller, request),
        }
    }

    /// Runs a request at the target, or else by `run_here`. Both share one deadline.
    fn forward(
        &self,
        (target, who, written): (ForwardingTarget, ForwardedCaller, WrittenRequest),
        request: Request,
        run_here: impl FnOnce(&Self, Request) -> ResponseFuture + Send + 'static,
    ) -> ResponseFuture {
        let (operations, operation) = (self.clone(), request.operation());
        let response = async move {
            let Some(ran) = operations.forwarder.run(target, who, (operation, written)).await else {
                return run_here(&operations, request).await;
            };
            let (response, user) = ran?;
            // Over HTTP the user is known only now.
            drop(operations.note_command(&user, &request));
            Ok(response)
        };
        async move {
            let response = timeout(Forwarder::RESPONSE_WITHIN, response).await;
            response.unwrap_or_else(|_| Err(api_error(operation, &ServiceError::Timeout)))
        }
        .boxed()
    }
}
