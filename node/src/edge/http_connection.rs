//! A client connection while it speaks HTTP. It holds a [`ConnectionPermit`] and ends if nothing can be written
//! to it for long. The HTTP service itself only limits the first request and idle connections, but not a later
//! request that stalls, or a client that does not read.
//!
//! Where the HTTP service cannot parse a request, it answers with an empty body and logs an error. This type
//! replaces that response by one that says what is wrong, then closes the connection. A connection that becomes
//! a WebSocket leaves this type.

use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::{Buf, Bytes};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep_until};

use super::connection::Connection;
use super::connection_limit::ConnectionPermit;
use super::refusal::ConnectionRefusal;
use super::unread_output::{CountedResponse, ThreadOutput};

/// Reads of unwanted input before other work of the thread gets its turn.
const READS_PER_TURN: usize = 64;
/// A client that sends this much makes progress, although nothing is written to it: it uploads a file.
const PROGRESS_BYTES: usize = 64 * 1024;

/// A client connection that speaks HTTP.
pub(super) struct HttpConnection {
    connection: Connection,
    place: ConnectionPermit,
    write_timeout: WriteTimeout,
    output: Rc<ThreadOutput>,
    /// What the writer holds, as long as the socket has not taken all of it.
    unread: Option<CountedResponse>,
    /// The rest of the final response, if the connection is closing.
    final_response: Option<Bytes>,
}

/// Expires when nothing was written for some time. Reads count only if they are many: single bytes are not a
/// request.
struct WriteTimeout {
    limit: Duration,
    end: Instant,
    /// Bytes that were read since it was started.
    read: usize,
    timer: Option<Pin<Box<Sleep>>>,
}

impl HttpConnection {
    /// `patience` must be enough for an idle connection, a request and its response together.
    pub(super) fn new(
        connection: Connection,
        place: ConnectionPermit,
        patience: Duration,
        output: Rc<ThreadOutput>,
    ) -> Self {
        let end = Instant::now() + patience;
        let patience = WriteTimeout { limit: patience, end, read: 0, timer: None };
        Self { connection, place, write_timeout: patience, output, unread: None, final_response: None }
    }

    /// Returns the bare connection, and the permit that it needs until it is counted elsewhere.
    pub(super) fn into_parts(self) -> (Connection, ConnectionPermit) {
        (self.connection, self.place)
    }

    /// Writes the final response, then ends the connection with an error for the writer.
    fn poll_final_response(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<usize>> {
        let connection = &mut self.connection;
        while let Some(words) = self.final_response.as_mut().filter(|words| words.has_remaining()) {
            let written = ready!(Pin::new(&mut *connection).poll_write(cx, words))?;
            if written == 0 {
                return Poll::Ready(Err(io::ErrorKind::WriteZero.into()));
            }
            words.advance(written);
        }
        ready!(Pin::new(&mut *connection).poll_shutdown(cx))?;
        // Closing with unread input would reset the connection, and the response would be lost.
        let mut sink = [0; 1024];
        for _ in 0..READS_PER_TURN {
            let mut buffer = ReadBuf::new(&mut sink);
            ready!(Pin::new(&mut *connection).poll_read(cx, &mut buffer))?;
            if buffer.filled().is_empty() {
                return Poll::Ready(Err(io::ErrorKind::InvalidData.into()));
            }
        }
        cx.waker().wake_by_ref();
        Poll::Pending
    }

    /// Counts the writer's buffer as unread output, from a write that leaves some of it to the one that takes the rest.
    fn count_unread(&mut self, offered: usize, written: usize) {
        match &self.unread {
            _ if written == offered => self.unread = None,
            None => self.unread = Some(self.output.count_response(offered, self.place.connection.clone())),
            Some(unread) if written > 0 => unread.note_write(),
            Some(_) => {}
        }
    }

    /// Passes on `outcome`, or a timeout if the connection has waited too long.
    fn check_timeout<T>(
        &mut self,
        outcome: Poll<io::Result<T>>,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<T>> {
        if outcome.is_ready() || !self.write_timeout.is_over(cx) {
            return outcome;
        }
        // If this fails, the kernel keeps unsent data for some minutes.
        let _ = self.connection.socket().and_then(|socket| socket.set_zero_linger());
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl WriteTimeout {
    fn restart(&mut self) {
        self.end = Instant::now() + self.limit;
        self.read = 0;
    }

    /// The client has sent `bytes` more.
    fn count_read(&mut self, bytes: usize) {
        self.read += bytes;
        if self.read >= PROGRESS_BYTES {
            self.restart();
        }
    }

    /// Whether the time is over. If not, the task is woken when it may be.
    fn is_over(&mut self, cx: &mut Context<'_>) -> bool {
        let timer = self.timer.get_or_insert_with(|| Box::pin(sleep_until(self.end)));
        while timer.as_mut().poll(cx).is_ready() {
            if self.end <= Instant::now() {
                return true;
            }
            timer.as_mut().reset(self.end);
        }
        false
    }
}

/// Recognises the HTTP service's response to a request that it could not parse: only these have an empty body.
fn parse_failure(answer: &[u8]) -> Option<ConnectionRefusal> {
    let behind_version = answer.strip_prefix(b"HTTP/1.")?.get(2..)?;
    let (refusal, line) = match behind_version.get(..3)? {
        b"400" => (ConnectionRefusal::Unreadable, "400 Bad Request"),
        b"408" => (ConnectionRefusal::HeadTooSlow, "408 Request Timeout"),
        b"431" => (ConnectionRefusal::HeadTooLarge, "431 Request Header Fields Too Large"),
        _ => return None,
    };
    let headers = behind_version.strip_prefix(line.as_bytes())?;
    headers.starts_with(b"\r\ncontent-length: 0\r\n").then_some(refusal)
}

impl AsyncRead for HttpConnection {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let before = buffer.filled().len();
        let read = Pin::new(&mut this.connection).poll_read(cx, buffer);
        this.write_timeout.count_read(buffer.filled().len() - before);
        this.check_timeout(read, cx)
    }
}

impl AsyncWrite for HttpConnection {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        if this.final_response.is_none() {
            this.final_response = parse_failure(bytes).map(|refusal| refusal.to_http().into());
        }
        if this.final_response.is_some() {
            let said = this.poll_final_response(cx);
            return this.check_timeout(said, cx);
        }
        let written = Pin::new(&mut this.connection).poll_write(cx, bytes);
        let taken = if let Poll::Ready(Ok(taken)) = written { taken } else { 0 };
        if taken > 0 {
            this.write_timeout.restart();
        }
        this.count_unread(bytes.len(), taken);
        this.check_timeout(written, cx)
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let flushed = Pin::new(&mut this.connection).poll_flush(cx);
        this.check_timeout(flushed, cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let shut_down = Pin::new(&mut this.connection).poll_shutdown(cx);
        this.check_timeout(shut_down, cx)
    }
}
