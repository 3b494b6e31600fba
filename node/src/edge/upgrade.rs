//! The upgrade service of one worker thread: turns an upgrade request into a running driver, or refuses it.

use std::convert::Infallible;
use std::rc::{Rc, Weak};

use actix::AsyncContext;
use actix_codec::{Framed, FramedParts};
use actix_http::{Request, h1};
use actix_web_actors::ws::WebsocketContext;
use bytes::BytesMut;
use futures_util::stream::empty;
use madang_actors::session::outbound::Outbound;

use super::config::EdgeConfig;
use super::connection::Connection;
use super::driver::Driver;
use super::frame_guard::Guard;
use super::handler::{SessionFactory, SessionLink, WebSocketProtocol};
use super::handover::DispatchedConnection;
use super::handshake::Accepted;
use super::inbound::Frames;
use super::open_connections::{AdmissionRefusal, ConnectionKind, Permit, Worker};
use super::refusal::{ConnectionRefusal, REFUSAL_TIMEOUT, refuse};
use super::session::DrivenSession;
use super::websocket_io::{ThreadIo, WebSocketIo};
use crate::client::RequestSource;

/// How much a client may have sent while it waits for its turn. It should send nothing before the response (RFC
/// 6455, section 4.1).
const EARLY_BYTES_MAX: usize = 4 * 1024;

/// What upgrades on one worker need.
pub(super) struct Upgrader {
    pub(super) config: EdgeConfig,
    pub(super) worker: Rc<Worker>,
    pub(super) io: Rc<ThreadIo>,
    pub(super) factory: SessionFactory,
}

impl Upgrader {
    /// Takes the stream from the HTTP dispatcher. Returns soon, because the dispatcher's buffers live as long
    /// as this future; the connection gets a task of its own.
    pub(super) async fn upgrade(
        self: Rc<Self>,
        request: Request,
        framed: Framed<DispatchedConnection, h1::Codec>,
    ) -> Result<(), Infallible> {
        let FramedParts { io: visitor, read_buf: early, .. } = framed.into_parts();
        let Some(visitor) = visitor.into_inner() else { return Ok(()) };
        // The permit is held until the connection is counted as a WebSocket, or its refusal is written.
        let (connection, _place) = visitor.into_parts();
        if let Err((refusal, connection)) = self.open(&request, connection, &early) {
            tracing::debug!(?refusal, path = request.path(), "an upgrade was refused");
            drop((request, early));
            // If the client does not read the refusal, only the reason is lost.
            let _ = tokio::time::timeout(REFUSAL_TIMEOUT, refuse(connection, refusal)).await;
        }
        Ok(())
    }

    fn open(
        self: &Rc<Self>,
        request: &Request,
        connection: Connection,
        early: &BytesMut,
    ) -> Result<(), (ConnectionRefusal, Connection)> {
        let accepted = match Accepted::check(request.head(), &self.config) {
            Ok(accepted) => accepted,
            Err(refusal) => return Err((refusal, connection)),
        };
        let outbound = Outbound::new(self.config.outbound_bytes_max);
        let client = self.config.trusted_proxies.client(request.head());
        let link = SessionLink::new(outbound.clone(), client, RequestSource::of(&request.head().headers));
        let (permit, turn) = match self.worker.admit(link.clone(), ConnectionKind::WebSocket) {
            Ok(admitted) => admitted,
            Err(AdmissionRefusal::Limit) => return Err((ConnectionRefusal::Full, connection)),
            Err(AdmissionRefusal::Draining) => return Err((ConnectionRefusal::Draining, connection)),
            Err(AdmissionRefusal::Later(wait)) => return Err((ConnectionRefusal::Later(wait), connection)),
        };
        if !turn.is_zero() && early.len() > EARLY_BYTES_MAX {
            return Err((ConnectionRefusal::BadRequest("wait for the answer to the handshake"), connection));
        }
        tune(&connection, self.config.send_buffer_bytes);
        // The queue is new, so the 101 response is its first entry and fits.
        let _ = outbound.push(accepted.to_http());
        if turn.is_zero() {
            self.begin(connection, (link, accepted.protocol), early, permit);
            return Ok(());
        }
        let (upgrader, early) = (Rc::clone(self), early.clone());
        drop(actix_rt::spawn(async move {
            upgrader.worker.wait(turn, &link).await;
            upgrader.begin(connection, (link, accepted.protocol), &early, permit);
        }));
        Ok(())
    }

    /// Starts an admitted connection.
    fn begin(
        &self,
        connection: Connection,
        (link, protocol): (SessionLink, WebSocketProtocol),
        early: &BytesMut,
        permit: Permit,
    ) {
        let outbound = link.outbound().clone();
        let guard = Guard::new(self.config.frame_bytes_max, protocol);
        let wire = Rc::new(WebSocketIo::new(connection, outbound, early, guard, Rc::clone(&self.io)));
        let direct: Weak<WebSocketIo> = Rc::downgrade(&wire);
        wire.outbound().write_to(direct);
        let frames = Frames::new(wire.clone(), self.config.frame_bytes_max);
        let session = DrivenSession::new((self.factory)(protocol), link, protocol);
        // The context gets no stream of its own: that would keep the memory of the longest message for good.
        let output = WebsocketContext::with_factory(empty(), move |context| {
            context.add_stream(frames);
            session
        });
        drop(actix_rt::spawn(Driver::new(wire, output, self.config.close_timeout, permit)));
    }
}

/// Fixes the size of the send buffer, because the kernel would let it grow to megabytes for a reader that stalls.
fn tune(connection: &Connection, send_buffer_bytes: usize) {
    let tuned = connection
        .socket()
        .and_then(|socket| socket2::SockRef::from(socket).set_send_buffer_size(send_buffer_bytes));
    if let Err(error) = tuned {
        tracing::debug!(%error, "a socket could not be tuned");
    }
}
