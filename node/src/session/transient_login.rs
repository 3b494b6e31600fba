//! A login that is for one connection only, whose client never gets the token.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use madang_protocol::accounts::{Empty, Login};
use madang_protocol::fields::Secret;
use madang_protocol::{ApiError, Request, Response};

use crate::dispatch::{ClientCaller, Dispatch};

/// How often a logout is tried that fails for the moment, as during an election.
const TRIES_MAX: usize = 30;
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// Logs out when the connection has closed, whether or not it has connected, and also if the login ends only later.
pub(crate) struct TransientLogin {
    operations: Arc<dyn Dispatch>,
    logged_in: Cell<Option<ClientCaller>>,
    is_closed: Cell<bool>,
}

impl TransientLogin {
    pub(crate) fn new(operations: Arc<dyn Dispatch>) -> Rc<Self> {
        Rc::new(Self { operations, logged_in: Cell::default(), is_closed: Cell::default() })
    }

    pub(super) async fn log_in(
        self: Rc<Self>,
        client: ClientCaller,
        login: Login,
    ) -> Result<Response, ApiError> {
        let request = Request::Login(Login { is_transient: true, ..login });
        let response = self.operations.dispatch(client.clone(), request).await?;
        if let Response::Login(login) = &response {
            self.logged_in.set(Some(ClientCaller { token: Some(Secret::new(&login.token)), ..client }));
        }
        if self.is_closed.get() {
            self.close().await;
        }
        Ok(response)
    }

    /// The connection is over.
    pub(crate) async fn close(self: Rc<Self>) {
        self.is_closed.set(true);
        let Some(client) = self.logged_in.take() else { return };
        for _ in 0..TRIES_MAX {
            match self.operations.dispatch(client.clone(), Request::Logout(Empty {})).await {
                Err(error) if error.kind.is_temporary() => tokio::time::sleep(AGAIN_AFTER).await,
                _ => return,
            }
        }
    }
}
