//! The operations that change what one connection gets. Its session carries them out.

use madang_protocol::{Request, Response};
use madang_service::caller::Caller;
use madang_service::service::ServiceError;

use super::dispatch::ResponseFuture;
use super::{Operations, errors};

impl Operations {
    /// Checks access and rates, and then lets the session answer at once.
    pub(crate) fn run_in_session(
        &self,
        caller: Caller,
        request: Request,
        answer: impl FnOnce(&Caller, Request) -> Result<Response, ServiceError>,
    ) -> ResponseFuture {
        let operation = request.operation();
        self.admit(caller, request, |caller, request| {
            let response = answer(&caller, request).map_err(|error| errors::api_error(operation, &error));
            Box::pin(std::future::ready(response))
        })
    }
}

pub(super) async fn only_here<R>(_: &Operations, _: &Caller, _: R) -> Result<(), ServiceError> {
    Err(ServiceError::BadRequest { what: "this needs a WebSocket connection".to_owned() })
}
