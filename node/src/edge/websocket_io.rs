//! The input and output of one connection. The session's inbound stream reads from it. The driver writes to it
//! and, at the end, reads on until the peer has closed.

use std::cell::{Cell, RefCell};
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use madang_actors::session::outbound::{Close, CoarseTime, Direct, Outbound};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::connection::Connection;
use super::frame_guard::{EndedFrame, Guard, PassedBytes};
use super::request_turns::ThreadTurns;
use super::unread_output::ThreadOutput;

/// Bytes per read. The buffer belongs to the thread, so idle connections need none.
const READ_BYTES: usize = 16 * 1024;
/// Writes to one connection before other work of the thread gets its turn.
const WRITES_PER_TURN: usize = 8;

thread_local! {
    static SCRATCH: RefCell<Box<[u8]>> = RefCell::new(vec![0; READ_BYTES].into_boxed_slice());
}

pub(super) struct WebSocketIo {
    connection: RefCell<Connection>,
    inbound: RefCell<Inbound>,
    outbound: Outbound,
    peer_closed: Cell<bool>,
    thread: Rc<ThreadIo>,
}

/// What the connections of a thread share.
pub(super) struct ThreadIo {
    /// Counts the writes of all connections of the node.
    pub(super) writes: Arc<AtomicU64>,
    pub(super) turns: Rc<ThreadTurns>,
    pub(super) output: Rc<ThreadOutput>,
}

struct Inbound {
    guard: Guard,
    /// Bytes that were read and have not passed the guard yet.
    rest: Bytes,
}

/// The result of a read.
pub(super) enum Arrived {
    /// Bytes of at most one frame, and the kind of frame if they complete it.
    Bytes(Bytes, Option<EndedFrame>),
    /// The guard refused the input.
    Refused(Close),
    /// The peer closed its side of the stream.
    End,
}

/// The result of a flush.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Flushed {
    /// Everything is written.
    All,
    /// The socket accepts no more for now, or other connections get their turn.
    Partly,
}

impl WebSocketIo {
    /// `early` is what the peer sent right after its handshake.
    pub(super) fn new(
        connection: Connection,
        outbound: Outbound,
        early: &[u8],
        guard: Guard,
        thread: Rc<ThreadIo>,
    ) -> Self {
        let inbound = Inbound { guard, rest: Bytes::copy_from_slice(early) };
        Self {
            connection: RefCell::new(connection),
            inbound: RefCell::new(inbound),
            outbound,
            peer_closed: Cell::new(false),
            thread,
        }
    }

    pub(super) fn outbound(&self) -> &Outbound {
        &self.outbound
    }

    /// Whether the peer's close frame has arrived.
    pub(super) fn peer_closed(&self) -> bool {
        self.peer_closed.get()
    }

    /// The next bytes that pass the guard.
    pub(super) fn poll_arrived(&self, cx: &mut Context<'_>) -> Poll<io::Result<Arrived>> {
        let mut inbound = self.inbound.borrow_mut();
        if inbound.rest.is_empty() {
            inbound.rest = ready!(self.poll_read(cx))?;
            if inbound.rest.is_empty() {
                return Poll::Ready(Ok(Arrived::End));
            }
            let now = CoarseTime::now();
            self.outbound.mark_alive(now);
            self.thread.turns.arrived(&self.outbound, inbound.rest.len(), now);
        }
        if self.outbound.waits_for_request_batch() {
            // The turn wakes the driver.
            return Poll::Pending;
        }
        let Inbound { guard, rest } = &mut *inbound;
        Poll::Ready(Ok(match guard.pass(rest) {
            Ok(PassedBytes { bytes, ends }) => {
                // Taking all of it releases the buffer; splitting would keep it alive.
                let passed = if bytes == rest.len() { std::mem::take(rest) } else { rest.split_to(bytes) };
                if ends == Some(EndedFrame::Close) {
                    self.peer_closed.set(true);
                }
                Arrived::Bytes(passed, ends)
            }
            Err(close) => {
                rest.clear();
                Arrived::Refused(close)
            }
        }))
    }

    /// Reads and discards. Returns the number of bytes, 0 at the end of the stream.
    pub(super) fn poll_discard(&self, cx: &mut Context<'_>) -> Poll<io::Result<usize>> {
        self.inbound.borrow_mut().rest.clear();
        self.poll_read(cx).map_ok(|bytes| bytes.len())
    }

    /// Writes the frames in the outbound queue.
    pub(super) fn flush(&self, cx: &mut Context<'_>) -> io::Result<Flushed> {
        let mut connection = self.connection.borrow_mut();
        for _ in 0..WRITES_PER_TURN {
            let written = self.outbound.write_batch(|slices| {
                let connection = Pin::new(&mut *connection);
                let written = match slices {
                    // Less work for the kernel than a list of one.
                    [slice] => connection.poll_write(cx, slice),
                    slices => connection.poll_write_vectored(cx, slices),
                };
                match written {
                    Poll::Ready(Ok(0)) => Err(Some(io::ErrorKind::WriteZero.into())),
                    Poll::Ready(result) => result.map_err(Some),
                    Poll::Pending => Err(None),
                }
            });
            match written {
                // Under TLS, accepted data may still wait to be sent. A plain socket has nothing to flush.
                None => {
                    return Ok(match Pin::new(&mut *connection).poll_flush(cx)? {
                        Poll::Ready(()) => Flushed::All,
                        Poll::Pending => Flushed::Partly,
                    });
                }
                Some(Ok(_)) => self.count_write(),
                Some(Err(None)) => return Ok(Flushed::Partly),
                Some(Err(Some(error))) => return Err(error),
            }
        }
        cx.waker().wake_by_ref();
        Ok(Flushed::Partly)
    }

    /// Tells the thread that frames are left in the queue.
    pub(super) fn note_stall(&self) {
        self.thread.output.note_stall();
    }

    /// Closes our side of the stream.
    pub(super) fn shut_down(&self, cx: &mut Context<'_>) -> io::Result<()> {
        match Pin::new(&mut *self.connection.borrow_mut()).poll_shutdown(cx) {
            Poll::Ready(result) => result,
            Poll::Pending => Ok(()),
        }
    }

    /// Makes the kernel discard unread data at once instead of keeping it for minutes.
    pub(super) fn discard_unsent(&self) {
        // If this fails, the kernel's own timeouts do the same later.
        let _ = self.connection.borrow().socket().and_then(|socket| socket.set_zero_linger());
    }

    fn count_write(&self) {
        self.thread.writes.fetch_add(1, Ordering::Relaxed);
    }

    fn poll_read(&self, cx: &mut Context<'_>) -> Poll<io::Result<Bytes>> {
        SCRATCH.with_borrow_mut(|scratch| {
            let mut buffer = ReadBuf::new(scratch);
            ready!(Pin::new(&mut *self.connection.borrow_mut()).poll_read(cx, &mut buffer))?;
            Poll::Ready(Ok(Bytes::copy_from_slice(buffer.filled())))
        })
    }
}

/// Lets the hub write directly to a plain socket. Under TLS only the driver writes.
impl Direct for WebSocketIo {
    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        match self.connection.try_borrow().as_deref() {
            Ok(Connection::Plain(socket)) => socket.try_write(slices).inspect(|_| self.count_write()),
            _ => Err(io::ErrorKind::WouldBlock.into()),
        }
    }
}
