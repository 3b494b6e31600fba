//! The task that drives one connection. It polls the session, writes queued frames that the hub could not write
//! directly, and closes the connection in order: our close frame, the peer's, then the end of the stream. A
//! peer that does not do its part in time is cut off.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use futures_util::Stream;
use madang_actors::session::outbound::{Close, CoarseTime};
use tokio::time::Sleep;

use super::open_connections::Permit;
use super::websocket_io::{Arrived, Flushed, WebSocketIo};

/// How often the session is polled for output before the output is written.
const SESSION_POLLS_PER_TURN: usize = 4;
/// The most bytes that a peer may send after our close frame before it is cut off.
const DISCARDED_BYTES_MAX: usize = 16 << 20;

/// Drives the session actor's output stream `S` and the connection's queue.
pub(super) struct Driver<S> {
    wire: Rc<WebSocketIo>,
    /// `None` once the connection is closing: the session ends before its socket does.
    session: Option<S>,
    /// Boxed, because few connections are closing at the same time.
    ending: Option<Box<ClosingState>>,
    close_timeout: Duration,
    _permit: Permit,
}

struct ClosingState {
    deadline: Pin<Box<Sleep>>,
    /// The peer's frames cannot be parsed any more, so only the end of the stream counts.
    garbled: bool,
    shut_down: bool,
    peer_ended: bool,
    discarded_bytes: usize,
}

impl<S, E> Driver<S>
where
    S: Stream<Item = Result<Bytes, E>> + Unpin,
{
    pub(super) fn new(wire: Rc<WebSocketIo>, session: S, close_timeout: Duration, permit: Permit) -> Self {
        Self { wire, session: Some(session), ending: None, close_timeout, _permit: permit }
    }

    /// Returns false if the connection was lost.
    fn poll_session(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(session) = &mut self.session else { return true };
        for _ in 0..SESSION_POLLS_PER_TURN {
            match Pin::new(&mut *session).poll_next(cx) {
                Poll::Ready(Some(Ok(frames))) => {
                    let _ = self.wire.outbound().push_or_close(frames);
                }
                Poll::Ready(Some(Err(_))) => self.wire.outbound().close_at_once(Close::INTERNAL),
                Poll::Ready(None) => {
                    self.session = None;
                    return self.wire.outbound().closing().is_some();
                }
                Poll::Pending => return true,
            }
        }
        cx.waker().wake_by_ref();
        true
    }

    fn begin_ending(&mut self, close: Close) {
        // Dropping the session notifies its handler.
        self.session = None;
        let close_timeout = self.close_timeout;
        self.ending.get_or_insert_with(|| {
            Box::new(ClosingState {
                deadline: Box::pin(tokio::time::sleep(close_timeout)),
                garbled: is_violation(close),
                shut_down: false,
                peer_ended: false,
                discarded_bytes: 0,
            })
        });
    }

    /// Ready when nothing is left to do for the connection.
    fn poll_ending(&mut self, cx: &mut Context<'_>, flushed: &Flushed) -> Poll<io::Result<()>> {
        let Some(ending) = &mut self.ending else { return Poll::Pending };
        if ending.deadline.as_mut().poll(cx).is_ready() {
            self.wire.discard_unsent();
            return Poll::Ready(Ok(()));
        }
        let flushed = *flushed == Flushed::All;
        loop {
            if flushed && (self.wire.peer_closed() || ending.peer_ended) {
                return Poll::Ready(self.wire.shut_down(cx));
            }
            if ending.peer_ended {
                return Poll::Pending;
            }
            if flushed && ending.garbled && !std::mem::replace(&mut ending.shut_down, true) {
                self.wire.shut_down(cx)?;
            }
            // Reading continues: a peer that is still writing would otherwise never read why it is closed.
            let bytes = ready!(ending.poll_discard(&self.wire, cx))?;
            ending.discarded_bytes += bytes;
            ending.peer_ended = bytes == 0;
            if ending.discarded_bytes > DISCARDED_BYTES_MAX {
                self.wire.discard_unsent();
                return Poll::Ready(Ok(()));
            }
        }
    }
}

impl ClosingState {
    /// Reads and discards. Returns the number of bytes, 0 at the end of the stream.
    fn poll_discard(&mut self, wire: &WebSocketIo, cx: &mut Context<'_>) -> Poll<io::Result<usize>> {
        if self.garbled {
            return wire.poll_discard(cx);
        }
        Poll::Ready(Ok(match ready!(wire.poll_arrived(cx))? {
            Arrived::Bytes(bytes, _) => bytes.len(),
            Arrived::Refused(_) => {
                self.garbled = true;
                1
            }
            Arrived::End => 0,
        }))
    }
}

impl<S, E> Future for Driver<S>
where
    S: Stream<Item = Result<Bytes, E>> + Unpin,
{
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let this = &mut *self;
        if !this.poll_session(cx) {
            return Poll::Ready(());
        }
        if let Some(close) = this.wire.outbound().closing() {
            this.begin_ending(close);
        }
        // From here on, everything that the hub or the session pushes wakes this task.
        this.wire.outbound().register(cx);
        let Ok(flushed) = this.wire.flush(cx) else {
            // A client may send a request and hang up.
            if this.wire.outbound().waits_for_request_batch() {
                this.wire.outbound().begin_request_batch(CoarseTime::now());
                this.poll_session(cx);
            }
            return Poll::Ready(());
        };
        if flushed == Flushed::Partly {
            this.wire.note_stall();
        }
        if this.wire.outbound().is_cut_off() {
            if flushed == Flushed::Partly {
                this.wire.discard_unsent();
            }
            return Poll::Ready(());
        }
        this.poll_ending(cx, &flushed).map(drop)
    }
}

impl<S> Drop for Driver<S> {
    fn drop(&mut self) {
        // The session is dropped first, while its queue still knows why the connection was closed.
        self.session = None;
        self.wire.outbound().hang_up();
    }
}

/// Whether the peer's frames cannot be parsed any more after this close.
fn is_violation(close: Close) -> bool {
    [Close::BROKEN, Close::BINARY, Close::TOO_LARGE].contains(&close)
}
