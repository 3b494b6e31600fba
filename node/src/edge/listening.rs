//! Connections that only listen: event streams and long polls. They are HTTP requests, but are counted, paced, drained
//! and closed like WebSockets.

use std::time::Duration;

use madang_actors::session::outbound::Outbound;

use super::handler::SessionLink;
use super::open_connections::{AdmissionRefusal, ConnectionKind, Permit, Worker};
use crate::client::{ClientAddress, RequestSource};

/// When a client comes back to a full node.
const FULL_RETRY: Duration = Duration::from_secs(10);
/// When a client comes back to a draining node: another one answers at the same address, or this one after its start.
const DRAINING_RETRY: Duration = Duration::from_secs(1);

/// A connection that listens. It ends when this is dropped.
pub struct ListeningConnection {
    /// What the session uses.
    pub link: SessionLink,
    _permit: Permit,
}

impl ListeningConnection {
    /// Opens one on this worker thread and waits for its turn. Errors: it is refused, and may be tried again after this
    /// time.
    pub async fn open(remote: ClientAddress, outbound_bytes_max: usize) -> Result<Self, Duration> {
        let worker = Worker::current().ok_or(DRAINING_RETRY)?;
        // Its token is checked already, with the request's own source. It takes no other.
        let link = SessionLink::new(Outbound::new(outbound_bytes_max), remote, RequestSource::Page);
        let (permit, turn) =
            worker.admit(link.clone(), ConnectionKind::Http).map_err(|refusal| match refusal {
                AdmissionRefusal::Limit => FULL_RETRY,
                AdmissionRefusal::Draining => DRAINING_RETRY,
                AdmissionRefusal::Later(wait) => wait,
            })?;
        let connection = Self { link, _permit: permit };
        if !turn.is_zero() {
            worker.wait(turn, &connection.link).await;
        }
        Ok(connection)
    }
}

impl Drop for ListeningConnection {
    fn drop(&mut self) {
        self.link.outbound().hang_up();
    }
}
