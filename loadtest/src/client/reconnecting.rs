//! The client that reconnects: it knows which node is next, how long to wait, and from which cursor to resume.
//!
//! A caller that only asks uses [`ReconnectingClient::call`], and the client holds the connection. A caller that
//! listens, or measures each step, holds the connection itself: `connect`, and after its end `keep_cursor` and
//! `move_on`. Without `keep_cursor` each connection begins anew.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::Mutex;

use super::backoff::Backoff;
use super::connection::{ClientConnection, Goodbye, PushFeed, Pushes};
use super::error::ClientError;
use super::model::{ClientResume, Welcome};
use super::nodes::{NodeUrls, Rotation};

/// A connection that was just made, its pushes, and the answer to `connect`.
pub type NewConnection = (ClientConnection, PushFeed, Welcome);

/// What a lost connection means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Restarts {
    /// Come back and go on: the server may be stopped and started at any time.
    Tolerated,
    /// It is an error.
    Fatal,
}

/// How patient a [`ReconnectingClient`] is.
#[derive(Debug, Clone, Copy)]
pub struct RetryPolicy {
    /// Limit of one attempt.
    pub command_timeout: Duration,
    /// Limit of all attempts of one command together.
    pub give_up_after: Duration,
    /// What a lost connection means.
    pub restarts: Restarts,
    /// Delay between attempts.
    pub backoff: Backoff,
}

impl RetryPolicy {
    /// Comes back as the protocol says, and outlasts any run.
    pub fn patient(command_timeout: Duration) -> Self {
        let give_up_after = Duration::from_secs(365 * 24 * 3600);
        Self { command_timeout, give_up_after, restarts: Restarts::Tolerated, backoff: Backoff::default() }
    }

    /// When attempts that begin now are given up.
    pub fn deadline(&self) -> Instant {
        Instant::now() + self.give_up_after
    }

    /// How long to wait after an attempt, counted from 0: as long as the server asks, and full jitter.
    ///
    /// Errors: `error` itself, when another attempt is pointless or would come after `deadline`.
    fn delay(&self, error: &ClientError, attempt: u32, deadline: Instant) -> Result<Duration, ClientError> {
        let lost = matches!(error, ClientError::Disconnected(_) | ClientError::Unreachable(_));
        let pointless = !error.is_temporary() || (lost && self.restarts == Restarts::Fatal);
        let delay = error.retry_after().unwrap_or_default() + self.backoff.random_delay(attempt);
        if pointless || Instant::now() + delay >= deadline { Err(error.clone()) } else { Ok(delay) }
    }
}

/// What a [`ReconnectingClient`] has been through.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RetryCounts {
    /// Connections after the first.
    pub reconnects: u64,
    /// Attempts after the first, of any command.
    pub retries: u64,
    /// Resumes that were answered with `reset`.
    pub resets: u64,
}

/// The connection that the client holds for its callers.
#[derive(Debug, Default)]
struct SharedConnection {
    current: Option<Arc<ClientConnection>>,
    /// Its node was to blame for an error. It may not have ended yet.
    hung_up: bool,
    connected_before: bool,
}

/// One user's way from connection to connection.
#[derive(Debug)]
pub struct ReconnectingClient {
    /// The node that it is at or goes to next, and those after it.
    pub rotation: Rotation,
    /// How patient it is.
    pub policy: RetryPolicy,
    token: String,
    cursor: parking_lot::Mutex<Option<String>>,
    shared: Mutex<SharedConnection>,
    reconnects: AtomicU64,
    retries: AtomicU64,
    resets: AtomicU64,
}

impl ReconnectingClient {
    /// The client of that number, with a session. Not connected yet.
    pub fn new(nodes: &NodeUrls, number: usize, token: &str, policy: RetryPolicy) -> Self {
        Self {
            rotation: nodes.rotation(number),
            policy,
            token: token.to_owned(),
            cursor: parking_lot::Mutex::default(),
            shared: Mutex::default(),
            reconnects: AtomicU64::new(0),
            retries: AtomicU64::new(0),
            resets: AtomicU64::new(0),
        }
    }

    /// A [patient](RetryPolicy::patient) client of one node.
    pub fn of_node(url: &str, token: &str, command_timeout: Duration) -> Self {
        Self::new(&NodeUrls::one(url), 0, token, RetryPolicy::patient(command_timeout))
    }

    /// What it has been through.
    pub fn counts(&self) -> RetryCounts {
        RetryCounts {
            reconnects: self.reconnects.load(Ordering::Relaxed),
            retries: self.retries.load(Ordering::Relaxed),
            resets: self.resets.load(Ordering::Relaxed),
        }
    }

    /// The node that it is at, or goes to next.
    pub fn address(&self) -> &str {
        self.rotation.address(self.rotation.turn())
    }

    /// The place of that node in the list, from 0.
    pub fn node_index(&self) -> usize {
        self.rotation.index(self.rotation.turn())
    }

    /// One attempt to connect, with the cursor if one was kept.
    pub async fn connect(&self, pushes: Pushes) -> Result<NewConnection, ClientError> {
        let (cursor, limit) = (self.cursor.lock().clone(), self.policy.command_timeout);
        let (connection, feed, welcome) =
            ClientConnection::resume(self.address(), &self.token, cursor.as_deref(), pushes, limit).await?;
        self.resets.fetch_add(u64::from(welcome.resume == Some(ClientResume::Reset)), Ordering::Relaxed);
        Ok((connection, feed, welcome))
    }

    /// Repeats an attempt, [`Self::connect`] and whatever belongs to it, until it succeeds.
    ///
    /// Errors: the last attempt's, when `deadline` has passed or coming back is pointless.
    pub async fn retry<T, F>(&self, deadline: Instant, connect: impl Fn() -> F) -> Result<T, ClientError>
    where
        F: Future<Output = Result<T, ClientError>>,
    {
        let mut attempt = 0;
        loop {
            match connect().await {
                Ok(connected) => return Ok(connected),
                Err(error) => self.back_off(&error, attempt, deadline).await?,
            }
            attempt = attempt.saturating_add(1);
        }
    }

    /// Waits after a failed attempt to connect. The next goes to the next node if this one is to blame.
    ///
    /// Errors: `error` itself, when another attempt is pointless or would come after `deadline`.
    pub async fn back_off(
        &self,
        error: &ClientError,
        attempt: u32,
        deadline: Instant,
    ) -> Result<(), ClientError> {
        if error.blames_node() {
            self.rotation.go_on(self.rotation.turn());
        }
        tokio::time::sleep(self.policy.delay(error, attempt, deadline)?).await;
        Ok(())
    }

    /// The next connection resumes where this one stopped. A caller that listens must take everything from its
    /// feed, and must have read what a resume that was not `ok` left out.
    pub fn keep_cursor(&self, connection: &ClientConnection) {
        *self.cursor.lock() = connection.cursor();
    }

    /// Leaves the node for one that its goodbye names, or else the next, and waits until it is time to connect.
    pub async fn move_on(&self, goodbye: Option<Goodbye>, attempt: u32) {
        let (asked, nodes) =
            goodbye.map(|goodbye| (goodbye.reconnect_after, goodbye.nodes)).unwrap_or_default();
        self.rotation.go_to(self.rotation.turn(), &nodes);
        // Everybody lost the connection at the same moment; not everybody may come back at the same.
        tokio::time::sleep(asked + self.policy.backoff.random_delay(attempt)).await;
    }

    /// The connection that the client holds, resumed if the last one has ended. Its pushes are ignored. A second
    /// caller waits for the first.
    ///
    /// Errors: the last attempt's, when `deadline` has passed or coming back is pointless.
    pub async fn connection(&self, deadline: Instant) -> Result<Arc<ClientConnection>, ClientError> {
        let mut shared = self.shared.lock().await;
        if let Some(connection) = shared.current.clone() {
            match connection.closed() {
                _ if shared.hung_up => {}
                None => return Ok(connection),
                Some(reason) if self.policy.restarts == Restarts::Fatal || !reason.may_come_back() => {
                    return Err(ClientError::Disconnected(reason));
                }
                Some(_) => {}
            }
            shared.current = None;
            self.keep_cursor(&connection);
            self.move_on(connection.goodbye(), 0).await;
        }
        let connection = Arc::new(self.retry(deadline, || self.connect(Pushes::Ignored)).await?.0);
        self.reconnects.fetch_add(u64::from(shared.connected_before), Ordering::Relaxed);
        *shared = SharedConnection {
            current: Some(Arc::clone(&connection)),
            hung_up: false,
            connected_before: true,
        };
        Ok(connection)
    }

    /// Keeps the connection up, for a client that is to be there also while it has nothing to ask. Returns
    /// why it cannot be kept up.
    pub async fn keep(&self) -> ClientError {
        loop {
            match self.connection(self.policy.deadline()).await {
                Ok(connection) => drop(connection.wait_closed().await),
                Err(error) => return error,
            }
        }
    }

    /// Sends a command until it is answered for good: repeats it after a lost connection, an overdue
    /// answer and a temporary refusal. Gives the answer and how many attempts it took, from 1.
    ///
    /// Only for commands that may be repeated.
    pub async fn call<T: DeserializeOwned>(
        &self,
        operation: &str,
        fields: &impl Serialize,
    ) -> (Result<T, ClientError>, u32) {
        let deadline = self.policy.deadline();
        let mut attempt = 0;
        loop {
            let answer = match self.connection(deadline).await {
                Ok(connection) => connection.call(operation, fields, self.policy.command_timeout).await,
                // It has tried long enough by itself.
                Err(error) => return (Err(error), attempt.max(1)),
            };
            let error = match answer {
                Ok(answer) => return (Ok(answer), attempt.saturating_add(1)),
                Err(error) => error,
            };
            if let Err(error) = self.pause(&error, attempt, deadline).await {
                return (Err(error), attempt.saturating_add(1));
            }
            attempt = attempt.saturating_add(1);
            self.count_retry();
        }
    }

    /// Waits after a failed command. Its next attempt goes to the next node if this one is to blame.
    ///
    /// Errors: `error` itself, when another attempt is pointless or would come after `deadline`.
    pub async fn pause(
        &self,
        error: &ClientError,
        attempt: u32,
        deadline: Instant,
    ) -> Result<(), ClientError> {
        let delay = self.policy.delay(error, attempt, deadline)?;
        let may_leave = self.rotation.has_others() && self.policy.restarts == Restarts::Tolerated;
        // Whoever holds the lock is looking after the connection already.
        if may_leave
            && error.blames_node()
            && let Ok(mut shared) = self.shared.try_lock()
            && let Some(connection) = shared.current.as_ref().filter(|current| current.closed().is_none())
        {
            connection.hang_up();
            shared.hung_up = true;
        }
        // `connection` waits itself before it comes back.
        if !matches!(error, ClientError::Disconnected(_)) {
            tokio::time::sleep(delay).await;
        }
        Ok(())
    }

    /// Counts an attempt after the first, for those who repeat by themselves.
    pub fn count_retry(&self) {
        self.retries.fetch_add(1, Ordering::Relaxed);
    }
}
