//! Writes the body of a response after the [`handover`](super::handover), then closes the connection.
//!
//! It has no buffer while it is idle. It asks for a piece only when the one before is written, so what a slow client
//! does not take stays in the session's queue, which has a limit. The [`HttpConnection`] keeps its permit, and cuts off
//! a client that takes nothing for long.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use futures_util::stream::{self, LocalBoxStream, StreamExt};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::http_connection::HttpConnection;

/// A client that sends more than this during the response is cut off. No further request is answered.
const UNWANTED_BYTES_MAX: usize = 64 * 1024;

/// The body of a response whose length is not known.
pub(super) struct StreamedBody {
    pub(super) pieces: LocalBoxStream<'static, Bytes>,
    /// What the head has announced.
    pub(super) framing: Framing,
}

/// How the client finds the end of a body (RFC 9112, section 6.3).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Framing {
    Chunked,
    UntilClose,
}

/// Ready when the body is written and the connection is closed, or when the client is gone.
pub(super) struct BodyWriter {
    /// `None` once it has ended.
    body: Option<StreamedBody>,
    connection: HttpConnection,
    /// The rest of the current piece, with its framing.
    unwritten: Bytes,
    /// How much the client has sent.
    unwanted_bytes: usize,
}

impl BodyWriter {
    /// The head must be written to `connection`; it need not be flushed.
    pub(super) fn new(connection: HttpConnection, body: StreamedBody) -> Self {
        Self { body: Some(body), connection, unwritten: Bytes::new(), unwanted_bytes: 0 }
    }

    /// Reads what has arrived: that shows a reset at once, and closing with unread input would lose the end of the
    /// body. A client that has closed its side is gone, so the body ends.
    fn discard_input(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        let mut sink = [0; 1024];
        while self.unwanted_bytes <= UNWANTED_BYTES_MAX {
            let mut buffer = ReadBuf::new(&mut sink);
            if Pin::new(&mut self.connection).poll_read(cx, &mut buffer)?.is_pending() {
                return Ok(());
            }
            if buffer.filled().is_empty() {
                if let Some(body) = &mut self.body {
                    body.pieces = stream::empty().boxed_local();
                }
                return Ok(());
            }
            self.unwanted_bytes += buffer.filled().len();
        }
        Err(io::ErrorKind::InvalidData.into())
    }

    fn poll_written(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.unwritten.is_empty() {
            match ready!(Pin::new(&mut self.connection).poll_write(cx, &self.unwritten))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                written => self.unwritten.advance(written),
            }
        }
        // Advancing to the end does not free the memory.
        self.unwritten = Bytes::new();
        // Under TLS, accepted data may still wait to be sent.
        Pin::new(&mut self.connection).poll_flush(cx)
    }
}

impl Future for BodyWriter {
    type Output = io::Result<()>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let this = self.get_mut();
        this.discard_input(cx)?;
        loop {
            ready!(this.poll_written(cx))?;
            let Some(body) = &mut this.body else { return Pin::new(&mut this.connection).poll_shutdown(cx) };
            match ready!(body.pieces.poll_next_unpin(cx)) {
                Some(piece) => this.unwritten = body.framing.frame(piece),
                None => {
                    this.unwritten = body.framing.end();
                    this.body = None;
                }
            }
        }
    }
}

impl Framing {
    fn frame(self, piece: Bytes) -> Bytes {
        // An empty chunk would be the last one.
        if self == Self::UntilClose || piece.is_empty() {
            return piece;
        }
        let size = format!("{:X}\r\n", piece.len());
        [size.as_bytes(), piece.as_ref(), b"\r\n"].concat().into()
    }

    fn end(self) -> Bytes {
        match self {
            Self::Chunked => Bytes::from_static(b"0\r\n\r\n"),
            Self::UntilClose => Bytes::new(),
        }
    }
}
