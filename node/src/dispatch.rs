//! The interface that HTTP and WebSocket use to have a request carried out: [`Dispatch`].

use std::sync::Arc;

use futures_util::future::BoxFuture;
use madang_model::id::UserId;
use madang_protocol::error::ApiError;
use madang_protocol::fields::Secret;
use madang_protocol::operation::{Request, Response, WrittenRequest};

use crate::client::{ClientAddress, RequestSource};

/// The caller of a request.
#[derive(Debug, Clone)]
pub struct ClientCaller {
    /// The session token, not yet checked.
    pub token: Option<Secret>,
    /// The address of the client.
    pub remote: ClientAddress,
    /// Whether it is a web page.
    pub source: RequestSource,
    /// The user as whom a server key wants to act.
    pub as_user: Option<UserId>,
}

/// Carries out requests.
pub trait Dispatch: Send + Sync + 'static {
    /// Carries out `request` for `caller`. It checks the token first if the operation needs one.
    ///
    /// Dropping the future only stops waiting for the response; the request may still take effect.
    fn dispatch(
        &self,
        caller: ClientCaller,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, ApiError>>;

    /// The same, but another node may carry it out. Only then `written` is called, for the text of the request.
    fn dispatch_written(
        &self,
        caller: ClientCaller,
        request: Request,
        _written: &dyn Fn() -> Option<WrittenRequest>,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        self.dispatch(caller, request)
    }

    /// Counts a step of a login that is no request. Errors: there were too many logins from this address.
    fn count_login(&self, _remote: ClientAddress) -> Result<(), ApiError> {
        Ok(())
    }
}

impl<D: Dispatch + ?Sized> Dispatch for Arc<D> {
    fn dispatch(
        &self,
        caller: ClientCaller,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        (**self).dispatch(caller, request)
    }

    fn dispatch_written(
        &self,
        caller: ClientCaller,
        request: Request,
        written: &dyn Fn() -> Option<WrittenRequest>,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        (**self).dispatch_written(caller, request, written)
    }

    fn count_login(&self, remote: ClientAddress) -> Result<(), ApiError> {
        (**self).count_login(remote)
    }
}
