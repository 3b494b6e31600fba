//! Runs the requests of an open connection, as far as this node's [lease](madang_actors::session::lease) for its session
//! allows. A session that ends is closed before the lease is renewed, so what has waited for that is dropped.

use std::convert::Infallible;
use std::rc::Rc;

use futures_util::FutureExt;
use futures_util::future::Either;
use madang_actors::room::handle::for_client;
use madang_protocol::operation::WrittenRequest;
use madang_protocol::{ApiError, Request, Response};
use madang_service::service::caller::Caller;
use tokio::sync::oneshot;
use tokio::sync::oneshot::error::TryRecvError;

use super::SessionShared;
use crate::operations::Operations;

/// Is closed once a command that has waited is started or refused.
pub(super) type CommandStarted = oneshot::Receiver<Infallible>;

impl SessionShared {
    /// Carries out a request of the client. Order: commands start in the order of these calls.
    pub(super) fn run(
        self: &Rc<Self>,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> impl Future<Output = Result<Response, ApiError>> + use<> {
        let live = Rc::clone(self);
        let request = match request {
            Request::RenewToken(renewal) => {
                return Either::Left(live.renew_token(caller, renewal.token).boxed_local());
            }
            request if self.is_for_hub(&request) => return Either::Left(self.run_in_hub(caller, request)),
            request if request.operation().only_reads() => {
                return Either::Left(live.read(caller, request, written).boxed_local());
            }
            // A guest has no session that could have ended.
            request if caller.is_guest() => return Either::Right(self.parts.operations.run(caller, request)),
            request => request,
        };
        let before = self
            .last_waiting
            .take()
            .and_then(|mut before| matches!(before.try_recv(), Err(TryRecvError::Empty)).then_some(before));
        let is_ending = self.link.outbound().is_ending();
        if before.is_none()
            && !is_ending
            && self.parts.operations.service().session_leases().holds(&caller.user)
        {
            return match request {
                request if self.needs_order(&caller, &request) => {
                    Either::Left(self.start_in_order(caller, request, written))
                }
                // A send goes on if its client hangs up, for as long as it may wait for a leader.
                Request::Send(_) => Either::Right(self.parts.operations.run(caller, request)),
                request => Either::Left(self.start(caller, request).boxed_local()),
            };
        }
        let (started, waiting) = oneshot::channel();
        self.last_waiting.set(Some(waiting));
        let in_turn = async move {
            let has_lease = live.parts.operations.service().session_leases().wait(&caller.user).await;
            if let Some(before) = before {
                let _ = before.await;
            }
            if !has_lease || live.link.outbound().is_ending() {
                return Err(Operations::session_unconfirmed(request.operation()));
            }
            let answer = match live.needs_order(&caller, &request) {
                true => live.start_in_order(caller, request, written),
                false => live.start(caller, request).boxed_local(),
            };
            drop(started);
            answer.await
        };
        Either::Left(in_turn.boxed_local())
    }

    pub(super) fn start(
        &self,
        caller: Caller,
        request: Request,
    ) -> impl Future<Output = Result<Response, ApiError>> + use<> {
        let outbound = self.link.outbound().clone();
        for_client(move || !outbound.is_open(), self.parts.operations.run(caller, request))
    }

    pub(super) async fn read(
        self: Rc<Self>,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> Result<Response, ApiError> {
        let (service, user, operation) =
            (self.parts.operations.service(), caller.user.clone(), request.operation());
        let response = self.start_read(caller, request, written).await?;
        let may_show =
            user.is_guest() || service.may_show(&user) || service.session_leases().wait(&user).await;
        if may_show && !self.link.outbound().is_ending() {
            Ok(response)
        } else {
            Err(Operations::session_unconfirmed(operation))
        }
    }
}
