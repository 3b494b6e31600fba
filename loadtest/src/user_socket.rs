//! For scenarios of one's own, which are plain goose: a WebSocket whose commands are rows of goose's report.

use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use goose::goose::{GooseUser, TransactionError};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::accounts::{Applicant, enter};
use crate::client::{ClientConnection, ClientError, HttpClient, Pushes};
use crate::goose_attack::{Sample, record};

/// Of one command, and of signing up: goose cannot interrupt a transaction.
const LIMIT: Duration = Duration::from_secs(10);

/// The connection of one goose user; it fits into the session data. Pushes are read and dropped.
#[derive(Debug, Clone)]
pub struct UserSocket(Arc<ClientConnection>);

impl UserSocket {
    /// Makes a new account at goose's `--host` and connects: the rows `WS sign up` and `WS connect`.
    pub async fn sign_up(user: &mut GooseUser) -> Result<Self, Box<TransactionError>> {
        static RUN: LazyLock<u32> = LazyLock::new(rand::random);
        let url = user.base_url.as_str().trim_end_matches('/').to_owned();
        let name = format!("u{:x}-{}", *RUN, user.weighted_users_index);
        let applicant = Applicant { user: name.clone(), display_name: name };
        let http = HttpClient::new(&url, LIMIT).map_err(|error| error.to_string())?;
        let session = timed(user, "sign up", enter(&http, &applicant, LIMIT)).await?;
        let connecting = ClientConnection::connect(&url, &session.token, Pushes::Ignored, LIMIT);
        Ok(Self(Arc::new(timed(user, "connect", connecting).await?.0)))
    }

    /// Sends a command of `docs/operations.md` and waits for its answer: the row `WS <operation>`.
    pub async fn call<T: DeserializeOwned>(
        &self,
        user: &mut GooseUser,
        operation: &'static str,
        fields: impl Serialize,
    ) -> Result<T, Box<TransactionError>> {
        timed(user, operation, self.0.call(operation, &fields, LIMIT)).await
    }
}

async fn timed<T>(
    user: &mut GooseUser,
    operation: &'static str,
    work: impl Future<Output = Result<T, ClientError>>,
) -> Result<T, Box<TransactionError>> {
    let started = Instant::now();
    let done = work.await;
    record(user, &Sample::of(operation, started, done.as_ref().err())).await?;
    done.map_err(|error| error.to_string().into())
}
