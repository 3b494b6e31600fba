//! The interface between the edge and the layer above, which implements the handlers.

use std::cell::{Cell, OnceCell};
use std::fmt;
use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use madang_actors::session::outbound::{Close, Outbound, Pushed, frame};
use madang_model::id::UserId;
use madang_service::shares::ShareHolder;

use super::open_connections::ConnectionShare;
use super::pending_replies;
use crate::client::{ClientAddress, RequestSource};

/// The logic of one session. It lives on one worker thread, and its methods must return at once: longer work is
/// [spawned](SessionLink::spawn) and answers through the link. A panic closes this connection (4003) but not
/// the worker.
pub trait SessionHandler {
    /// The connection is open. Called once, before all other methods.
    fn on_open(&mut self, link: SessionLink);

    /// The peer sent an object, or other text on a line of a text frame. Blank lines and the ping object `{}`
    /// are filtered out.
    fn on_text(&mut self, text: &str);

    /// The peer sent a part of its stream of bytes. Only what speaks [`WebSocketProtocol::Stomp`] gets this, in place of
    /// [`Self::on_text`].
    fn on_bytes(&mut self, _bytes: &[u8]) {}

    /// The connection is closed or about to be, and nothing more can be sent. Called once, as the last method,
    /// also after a panic.
    fn on_closed(&mut self, why: Closed);
}

/// What is spoken on a WebSocket. Its path says so.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WebSocketProtocol {
    /// JSON objects, one a line, in text messages.
    Madang,
    /// A stream of bytes with STOMP frames. Clients cut it into text or binary messages anywhere.
    Stomp {
        /// The version that the handshake has settled, such as `v12.stomp`.
        subprotocol: Option<&'static str>,
    },
}

/// Creates the handler of each new connection, on the connection's worker thread.
pub type SessionFactory = Arc<dyn Fn(WebSocketProtocol) -> Box<dyn SessionHandler> + Send + Sync>;

/// A label that the layer above gives a connection for its own [`LastFrameWriter`]. It has no meaning here, and
/// several connections may have the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ConnectionLabel(pub u32);

/// Writes the last frame for clients that a draining node disconnects.
pub trait LastFrameWriter: Send + Sync {
    /// The last frame of one connection, which is then closed. `reconnect_after` is how long the client should
    /// wait. Called on the connection's thread, so it must return at once.
    fn frame(&self, label: Option<ConnectionLabel>, reconnect_after: Duration) -> Bytes;
}

/// Why a connection ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Closed {
    /// The peer closed it, with this code if it sent one.
    ByPeer(Option<u16>),
    /// The handler, the hub or the edge closed it.
    ByServer(Close),
    /// The connection was lost.
    Lost,
}

/// A handler's link to its peer. Clones refer to the same connection. Once the connection is over, sends have
/// no effect. Bound to its thread.
///
/// It is a single pointer, because several places keep one for each connection.
#[derive(Clone)]
pub struct SessionLink(Rc<LinkShared>);

struct LinkShared {
    outbound: Outbound,
    /// Set later than the other fields.
    label: Cell<Option<ConnectionLabel>>,
    /// See [`SessionLink::translated`].
    session: OnceCell<SessionLink>,
    /// Set once the connection is admitted.
    share: OnceCell<Rc<ConnectionShare>>,
    remote: ClientAddress,
    source: RequestSource,
}

impl SessionLink {
    pub(super) fn new(outbound: Outbound, remote: ClientAddress, source: RequestSource) -> Self {
        Self(Rc::new(LinkShared {
            outbound,
            label: Cell::new(None),
            session: OnceCell::new(),
            share: OnceCell::new(),
            remote,
            source,
        }))
    }

    /// The link of a session whose frames the handler translates before it sends them here. What the node itself says to
    /// the session, such as where to go when it drains, goes there too.
    pub fn translated(&self) -> Self {
        let session = || {
            let session =
                Self::new(Outbound::new(self.0.outbound.limit_bytes()), self.0.remote, self.0.source);
            if let Some(share) = self.0.share.get() {
                session.set_share(Rc::clone(share));
            }
            session
        };
        self.0.session.get_or_init(session).clone()
    }

    /// The link on which the session is spoken to: this one, unless it is [translated](Self::translated).
    pub(super) fn of_session(&self) -> &Self {
        self.0.session.get().unwrap_or(self)
    }

    /// From now on the connection counts towards this user's share of the node, and not that of its address.
    pub fn count_for(&self, user: &UserId) {
        if let Some(share) = self.0.share.get() {
            share.pass_to(ShareHolder::user(user));
        }
    }

    /// From now on the connection gives way to any newcomer. Returns false if the node has no place for a guest.
    pub fn count_as_guest(&self) -> bool {
        self.0.share.get().is_none_or(|share| share.pass_to_guest(self.0.remote))
    }

    pub(super) fn set_share(&self, share: Rc<ConnectionShare>) {
        self.0.share.get_or_init(|| share);
    }

    pub(super) fn has_lost_place(&self) -> bool {
        self.0.share.get().is_some_and(|share| share.is_lost())
    }

    /// The bytes that wait for the client.
    pub(super) fn waiting_bytes(&self) -> usize {
        self.all_queues().map(Outbound::waiting_bytes).sum()
    }

    /// The queues in which something waits for the client.
    pub(super) fn queues(&self) -> impl Iterator<Item = &Outbound> {
        self.all_queues().filter(|queue| queue.waiting_bytes() > 0)
    }

    /// See [`Outbound::cut_off`].
    pub(super) fn cut_off(&self, close: Close) {
        self.all_queues().for_each(|queue| queue.cut_off(close));
    }

    fn all_queues(&self) -> impl Iterator<Item = &Outbound> {
        std::iter::once(self).chain(self.0.session.get()).map(Self::outbound)
    }

    /// Sets the label for the [`LastFrameWriter`].
    pub fn label(&self, label: ConnectionLabel) {
        self.0.label.set(Some(label));
    }

    /// The label, if it was set.
    pub(super) fn connection_label(&self) -> Option<ConnectionLabel> {
        self.0.label.get()
    }

    /// Sends one text frame. If too much waits, the client is closed as a slow reader.
    pub fn text(&self, text: &str) -> Pushed {
        self.push(frame::text(text.as_bytes()))
    }

    /// Sends an encoded frame, which may be shared with other connections. If too much waits, the client is
    /// closed as a slow reader.
    pub fn push(&self, frame: Bytes) -> Pushed {
        self.0.outbound.push_or_close(frame)
    }

    /// Closes the connection after its queued frames are written.
    pub fn close(&self, close: Close) {
        self.0.outbound.close_after_queue(close);
    }

    /// Whether the connection still accepts frames.
    pub fn is_open(&self) -> bool {
        self.0.outbound.is_open()
    }

    /// The outbound queue, for the hub.
    pub fn outbound(&self) -> &Outbound {
        &self.0.outbound
    }

    /// The address of the client.
    pub fn remote(&self) -> ClientAddress {
        self.0.remote
    }

    /// Whether a web page has opened the connection.
    pub fn source(&self) -> RequestSource {
        self.0.source
    }

    /// Runs asynchronous work of the session on this thread. If it panics, the connection is closed (4003).
    pub fn spawn(&self, work: impl Future<Output = ()> + 'static) {
        let outbound = self.0.outbound.clone();
        let guarded = AssertUnwindSafe(work).catch_unwind().map(move |result| {
            if result.is_err() {
                outbound.close_at_once(Close::INTERNAL);
            }
        });
        pending_replies::spawn(guarded);
    }
}

impl fmt::Debug for SessionLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SessionLink")
            .field("remote", &self.0.remote)
            .field("outbound", &self.0.outbound)
            .finish()
    }
}
