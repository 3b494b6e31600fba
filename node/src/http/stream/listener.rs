//! An open session that only listens, and the objects that it says.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use actix_web::HttpRequest;
use madang_actors::session::outbound::CoarseTime;
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::caller::Caller;
use tokio::time::Instant;

use crate::admission::{RequestDemand, overloaded};
use crate::edge::{ListeningConnection, SessionLink};
use crate::http::state::HttpState;
use crate::session::{ListeningSession, OpeningWishes, SessionOutput, SessionParts, poll_heard};

/// An open session. It ends when this is dropped.
pub(super) struct Listener {
    // Dropped first, so that nothing more is pushed to the connection.
    pub(super) session: ListeningSession,
    connection: ListeningConnection,
}

impl Listener {
    pub(super) async fn open(
        request: &HttpRequest,
        state: &HttpState,
        parts: &Arc<SessionParts>,
        caller: Caller,
        start: (Option<String>, OpeningWishes),
    ) -> Result<Self, ApiError> {
        let remote = state.trusted_proxies.client(request.head());
        let bytes_max = state.config.get().limits.outbound_bytes_max;
        let connection = ListeningConnection::open(remote, bytes_max).await.map_err(refused)?;
        let (control, demand) = (parts.operations.admission(), RequestDemand::of(Operation::Connect));
        let permit = match control.try_admit(demand) {
            Some(permit) => permit,
            None => {
                let shard = parts.operations.forwarder().shard_of(None, &caller.user);
                control
                    .enter(demand, &caller.user, Some(shard), Instant::now())
                    .verdict()
                    .await
                    .map_err(overloaded)?
            }
        };
        let session = ListeningSession::open(parts, connection.link.clone(), caller, start, permit);
        Ok(Self { session, connection })
    }

    /// Hands each object that waits to `take`.
    pub(super) fn poll_heard(&self, cx: &Context<'_>, mut take: impl FnMut(&[u8])) -> Poll<SessionOutput> {
        let no_ping = |object: &[u8]| {
            if object != b"{}" {
                take(object);
            }
        };
        poll_heard(&self.connection.link, cx, no_ping)
    }

    /// What the session pushes to.
    pub(super) fn link(&self) -> &SessionLink {
        &self.connection.link
    }

    /// The client has shown that it is there.
    pub(super) fn mark_alive(&self) {
        self.connection.link.outbound().mark_alive(CoarseTime::now());
    }
}

fn refused(retry_after: Duration) -> ApiError {
    let wait_ms = u64::try_from(retry_after.as_millis()).unwrap_or(u64::MAX).max(1);
    ApiError::new(ErrorKind::Overloaded, "this node takes no more connections now").retry_after_ms(wait_ms)
}
