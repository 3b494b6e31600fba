//! Takes the connection of a response that lasts, such as an event stream, from the HTTP dispatcher, whose buffers
//! need several times the memory of a session.
//!
//! The dispatcher still writes the head, so all middleware has run. When it asks for the body, the body is put into
//! the connection's [`Handover`]. The dispatcher flushes a connection only after it has written all that it has. So the
//! next flush moves the connection there too, and ends the dispatcher with an error. The same task then runs a
//! [`BodyWriter`], so shutdown waits for it as for any request.

use std::cell::Cell;
use std::convert::Infallible;
use std::future::{pending, poll_fn};
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker, ready};

use actix_http::error::DispatchError;
use actix_http::{Extensions, Version};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder};
use bytes::Bytes;
use futures_util::stream::{self, Stream, StreamExt};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::body_writer::{BodyWriter, Framing, StreamedBody};
use super::http_connection::HttpConnection;

/// Answers a `GET` with a body that lasts. The connection ends with it. Middleware sees the head, but not the body.
pub fn lasting_response(
    request: &HttpRequest,
    mut head: HttpResponseBuilder,
    pieces: impl Stream<Item = Bytes> + 'static,
) -> HttpResponse {
    let Some(handover) = request.conn_data::<Handover>().cloned() else {
        // The application runs without the edge.
        return head.streaming(pieces.map(Ok::<_, Infallible>));
    };
    // HTTP/1.0 has no chunks (RFC 9112, section 6.1).
    let framing = if request.version() < Version::HTTP_11 { Framing::UntilClose } else { Framing::Chunked };
    let mut body = Some(StreamedBody { pieces: pieces.boxed_local(), framing });
    let mut response = head.force_close().streaming(stream::poll_fn(move |_| {
        if let Some(body) = body.take() {
            handover.0.body.set(Some(body));
        }
        Poll::<Option<Result<Bytes, Infallible>>>::Pending
    }));
    response.head_mut().no_chunking(framing == Framing::UntilClose);
    response
}

/// Waits until the client has closed its side of the request's connection. The dispatcher lets such a request run on.
pub async fn input_ended(request: &HttpRequest) {
    let Some(Handover(slots)) = request.conn_data::<Handover>() else { return pending().await };
    poll_fn(|cx| {
        slots.waits_for_end.set(Some(cx.waker().clone()));
        if slots.has_input_ended.get() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

/// Where a body and its connection meet. Each connection has one; clones share it.
#[derive(Clone, Default)]
pub(super) struct Handover(Rc<HandoverSlots>);

#[derive(Default)]
struct HandoverSlots {
    /// A body whose head the dispatcher has yet to write.
    body: Cell<Option<StreamedBody>>,
    /// Boxed, because most connections never need it.
    writer: Cell<Option<Box<BodyWriter>>>,
    has_input_ended: Cell<bool>,
    waits_for_end: Cell<Option<Waker>>,
}

impl Handover {
    /// Runs the dispatcher, then writes the body that it has handed over, if any. The dispatcher is boxed, so that its
    /// memory is freed when it ends.
    pub(super) async fn serve(
        self,
        dispatcher: Pin<Box<dyn Future<Output = Result<(), DispatchError>>>>,
    ) -> Result<(), DispatchError> {
        let dispatched = dispatcher.await;
        let Some(writer) = self.0.writer.take() else { return dispatched };
        drop((self, dispatched));
        writer.await.map_err(DispatchError::Io)
    }
}

/// A connection while the dispatcher has it.
pub(super) struct DispatchedConnection {
    /// `None` once it is handed over.
    connection: Option<HttpConnection>,
    handover: Handover,
}

impl DispatchedConnection {
    pub(super) fn new(connection: HttpConnection, handover: Handover) -> Self {
        Self { connection: Some(connection), handover }
    }

    /// Lets [`lasting_response`] find the handover in the requests of this connection.
    pub(super) fn offer_handover(&self, data: &mut Extensions) {
        data.insert(self.handover.clone());
    }

    /// The connection, unless it was handed over.
    pub(super) fn into_inner(self) -> Option<HttpConnection> {
        self.connection
    }

    fn connection(&mut self) -> io::Result<Pin<&mut HttpConnection>> {
        self.connection.as_mut().map(Pin::new).ok_or_else(|| io::ErrorKind::NotConnected.into())
    }
}

impl AsyncRead for DispatchedConnection {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let (this, space) = (self.get_mut(), buffer.remaining());
        ready!(this.connection()?.poll_read(cx, buffer))?;
        if space > 0 && buffer.remaining() == space {
            this.handover.0.has_input_ended.set(true);
            if let Some(waker) = this.handover.0.waits_for_end.take() {
                waker.wake();
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for DispatchedConnection {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.get_mut().connection()?.poll_write(cx, bytes)
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        if let Some(body) = this.handover.0.body.take() {
            let writer = this.connection.take().map(|connection| Box::new(BodyWriter::new(connection, body)));
            this.handover.0.writer.set(writer);
        }
        this.connection()?.poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.get_mut().connection()?.poll_shutdown(cx)
    }
}
