//! Sends a leader's appends to one follower, and returns the responses in order, up to the first that is no success.
//!
//! A near follower with a fast disk has few appends in flight, so that entries gather. The longer its responses take, the more
//! follow, up to a limit in bytes. An append is repeated only if the follower has refused it.

use std::future::ready;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream, Fuse, FuturesOrdered};
use futures_util::{FutureExt, StreamExt};
use openraft::errors::RPCError;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult};
use tokio::time::{Instant, sleep_until};

use super::network::RaftPeer;
use super::types::TypeConfig;

/// While as many entries are in flight as the settings say, one more may follow after each such time.
pub(crate) const EXTRA_AFTER: Duration = Duration::from_millis(50);
/// The same for appends. It is shorter, since their entries may have waited already.
const EXTRA_APPEND_AFTER: Duration = Duration::from_millis(20);
/// The most of either.
pub(crate) const EXTRA_MAX: usize = 32;
/// From so many bytes in flight on, no append follows. Those of other groups would wait behind it.
const IN_FLIGHT_BYTES_MAX: usize = 768 * 1024;

pub(super) type AppendAnswer = Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>;
type Append = AppendEntriesRequest<TypeConfig>;

/// `usual`: how many appends may be in flight without a wait.
pub(super) fn send_all<'p>(
    peer: &'p RaftPeer,
    requests: BoxStream<'static, Append>,
    usual: usize,
) -> BoxStream<'p, AppendAnswer> {
    let appends = AppendStream {
        peer,
        requests: requests.fuse(),
        usual,
        in_flight: FuturesOrdered::new(),
        in_flight_bytes: 0,
        sent_at: Instant::now(),
        order: AppendOrder::Unknown,
    };
    let answers = stream::unfold(Some(appends), |appends| async move {
        let mut appends = appends?;
        let answer = appends.next_answer().await?;
        let goes_on = matches!(answer, Ok(Ok(_)));
        Some((answer, goes_on.then_some(appends)))
    });
    answers.boxed()
}

struct AppendStream<'p> {
    peer: &'p RaftPeer,
    requests: Fuse<BoxStream<'static, Append>>,
    usual: usize,
    in_flight: FuturesOrdered<BoxFuture<'static, (AppendAnswer, Append, usize)>>,
    in_flight_bytes: usize,
    /// When the newest was sent.
    sent_at: Instant,
    order: AppendOrder,
}

/// Whether the appends fit the follower's log.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AppendOrder {
    /// None is answered yet.
    Unknown,
    Kept,
    /// One has overtaken the one before. The follower refuses all that follow, until these are repeated.
    Broken,
}

impl AppendStream<'_> {
    async fn next_answer(&mut self) -> Option<AppendAnswer> {
        let (mut answer, request, bytes) = loop {
            let count = self.in_flight.len();
            if count == 0 {
                let request = self.requests.next().await?;
                self.send(request);
                continue;
            }
            let has_room = self.order != AppendOrder::Broken
                && count < self.usual + EXTRA_MAX
                && self.in_flight_bytes < IN_FLIGHT_BYTES_MAX;
            let (extra_at, requests) =
                ((count >= self.usual).then_some(self.sent_at + EXTRA_APPEND_AFTER), &mut self.requests);
            let next = async move {
                if let Some(at) = extra_at {
                    sleep_until(at).await;
                }
                requests.next().await
            };
            tokio::select! {
                biased;
                answered = self.in_flight.next() => break answered?,
                Some(request) = next, if has_room => self.send(request),
            }
        };
        self.in_flight_bytes -= bytes;
        // Raft would conclude that the follower has lost entries.
        if self.order != AppendOrder::Unknown && matches!(answer, Ok(Err(AppendError::Conflict { .. }))) {
            self.order = AppendOrder::Broken;
            answer = self.peer.append(&request).await;
        }
        if self.order == AppendOrder::Unknown || self.in_flight.is_empty() {
            self.order = AppendOrder::Kept;
        }
        Some(answer)
    }

    fn send(&mut self, request: Append) {
        self.sent_at = Instant::now();
        let answered = match self.peer.send_append(&request) {
            Ok((bytes, response)) => {
                self.in_flight_bytes += bytes;
                response.map(move |response| (RaftPeer::appended(&request, response), request, bytes)).boxed()
            }
            Err(error) => ready((Err(error), request, 0)).boxed(),
        };
        self.in_flight.push_back(answered);
    }
}
