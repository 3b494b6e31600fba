//! The session on its worker thread: receives the client's objects, carries out the effects of the machine, and
//! sends replies as they complete.

mod admission;
mod forwarded;
mod lease;
mod opening;
mod read_markers;
mod token_expiry;
mod watching;

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use madang_actors::presence::PresenceHandle;
use madang_actors::session::hub::{Hubs, LocalHub, SessionKey};
use madang_actors::session::outbound::{Close, CoarseTime, frame};
use madang_model::id::RoomId;
use madang_protocol::accounts::ClientLimits;
use madang_protocol::fields::Secret;
use madang_protocol::operation::{AnswerSize, WrittenRequest};
use madang_protocol::response::WebSocketReply;
use madang_protocol::watching::Watch;
use madang_protocol::{ApiError, ClientCommand, IncomingObject, Request, Response};
use madang_service::service::caller::Caller;
use madang_supervision::TaskGuard;
use tokio::sync::{Notify, Semaphore, SemaphorePermit};
use tracing::{Instrument, Span};

use super::command_order::CommandOrder;
use super::expected_bytes::ExpectedOutput;
use super::guest_links::GuestLinks;
use super::machine::{AfterAnswer, SessionEffect, SessionMachine};
use super::transient_login::TransientLogin;
use crate::admission::RequestPermit;
use crate::dispatch::{ClientCaller, Dispatch};
use crate::edge::{Closed, SessionHandler, SessionLink};
use crate::operations::Operations;
use crate::session::expected_bytes;
use crate::telemetry::traces;

/// How often presence is told that a session is in use.
const ACTIVITY_REPORT_INTERVAL_MS: u32 = 20_000;

/// How long the answer to a `join` waits for the room's pushes to begin. They come whole in any case.
const HEARD_WITHIN: Duration = Duration::from_secs(1);

/// How often a reply that waits for space in the queue checks again.
const LOOKS_EVERY: Duration = Duration::from_millis(10);

/// What all sessions of a node share.
pub struct SessionParts {
    /// Carries out the operations of authenticated sessions.
    pub operations: Operations,
    /// Carries out public operations, with rate limits per address.
    pub public: Arc<dyn Dispatch>,
    /// Delivers pushes.
    pub hubs: Hubs,
    /// Keeps track of which users are online.
    pub presence: PresenceHandle,
    /// Checks the links of guests.
    pub guest_links: GuestLinks,
    /// The options of all sessions.
    pub options: SessionOptions,
}

/// Limits of a session, and data for the response to `connect`.
#[derive(Debug, Clone)]
pub struct SessionOptions {
    /// How long a connection may stay without a successful `connect`.
    pub auth_deadline: Duration,
    /// The name of this node.
    pub node: String,
    /// How often an idle connection is pinged, in milliseconds.
    pub ping_ms: u64,
    /// The limits that clients are told.
    pub limits: ClientLimits,
    /// While more bytes than this wait to be sent to the client, page reads and replies wait too. So a client's
    /// own requests cannot make it a slow reader.
    pub page_backlog_bytes_max: usize,
    /// The time between the turns in which a busy node takes requests.
    pub request_turn: Duration,
}

/// One WebSocket session.
pub struct WebSocketSession {
    parts: Arc<SessionParts>,
    live: Option<Rc<SessionShared>>,
    /// `None`: a login outlives the connection.
    transient: Option<Rc<TransientLogin>>,
}

impl WebSocketSession {
    /// Creates the handler for a new connection.
    pub fn new(parts: Arc<SessionParts>) -> Self {
        Self { parts, live: None, transient: None }
    }

    /// The same for a connection that keeps the token of a login from its client, and logs out when it closes.
    pub(crate) fn with_transient_login(parts: Arc<SessionParts>, login: Rc<TransientLogin>) -> Self {
        Self { parts, live: None, transient: Some(login) }
    }
}

impl SessionHandler for WebSocketSession {
    fn on_open(&mut self, link: SessionLink) {
        let live = Rc::new(SessionShared::new(Arc::clone(&self.parts), link));
        let (waiting, deadline) = (Rc::downgrade(&live), self.parts.options.auth_deadline);
        live.link.spawn(async move {
            tokio::time::sleep(deadline).await;
            while waiting.upgrade().is_some_and(|live| live.take_connect_put_off()) {
                tokio::time::sleep(deadline).await;
            }
            if let Some(live) = waiting.upgrade()
                && let Some(close) = live.machine.borrow_mut().on_auth_deadline()
            {
                live.link.close(close);
            }
        });
        self.live = Some(live);
    }

    fn on_text(&mut self, text: &str) {
        if let Some(live) = &self.live {
            let text_bytes_max = live.parts.options.limits.text_bytes_max;
            let object = expected_bytes::read(text, text_bytes_max, |request| live.may_forward(request));
            if let Ok(IncomingObject::Command(ClientCommand { request: Request::Connect(connect), .. })) =
                &object
            {
                live.wishes.set(Some(Box::new(OpeningWishes {
                    follow: connect.follow.clone(),
                    ..OpeningWishes::default()
                })));
            }
            let effect = live.machine.borrow_mut().on_object(object, live.room());
            live.update_expected_bytes();
            match (effect, &self.transient) {
                (Some(SessionEffect::RunPublic { id, request: Request::Login(login) }), Some(transient)) => {
                    let answer = Rc::clone(transient).log_in(live.client(), login);
                    // The queue of the password hashes limits it.
                    live.answer(id, answer, AfterAnswer::Continue, None, RequestPermit::default());
                }
                (Some(effect), _) => live.admit(effect),
                (None, _) => {}
            }
        }
    }

    fn on_closed(&mut self, _why: Closed) {
        if let Some(live) = self.live.take() {
            live.machine.borrow_mut().on_closed();
            live.leave();
        }
    }
}

/// The state of an open connection, shared by the handler and its running tasks. Every connection of the node
/// has one, so it holds nothing that is available elsewhere.
pub(super) struct SessionShared {
    parts: Arc<SessionParts>,
    link: SessionLink,
    machine: RefCell<SessionMachine>,
    place: RefCell<Option<HubRegistration>>,
    /// Held while a page is read: one at a time.
    pages: Semaphore,
    /// That page, and those that wait for it.
    pages_in_flight: Cell<u32>,
    admission: RefCell<Option<Box<admission::SessionAdmission>>>,
    /// When presence was last told that the session is in use.
    used: Cell<Option<CoarseTime>>,
    /// The last command that has waited for a lease.
    last_waiting: Cell<Option<lease::CommandStarted>>,
    /// The commands in flight to shards for which this node has no voter.
    order: RefCell<CommandOrder>,
    /// Releases the read marker that waits for a turn.
    waiting_marker: Cell<Option<Rc<Notify>>>,
    /// Set until the session opens.
    pub(super) wishes: Cell<Option<Box<OpeningWishes>>>,
}

/// What a client asks for as it connects, beside its cursor.
#[derive(Debug, Default)]
pub(crate) struct OpeningWishes {
    /// The rooms whose events it gets; `None`: all.
    pub(crate) follow: Option<Vec<RoomId>>,
    /// The watch of an event stream.
    pub(crate) watch: Option<Watch>,
    /// Whether it is a long poll that continues an earlier one.
    pub(crate) continues_poll: bool,
}

/// The session's registration in the hub of this thread. It is undone exactly once.
struct HubRegistration {
    key: SessionKey,
    caller: Caller,
    _token_watch: Option<token_expiry::TokenWatch>,
    /// Set once a guest watches.
    checked_link: Option<Arc<TaskGuard>>,
}

impl SessionShared {
    pub(super) fn new(parts: Arc<SessionParts>, link: SessionLink) -> Self {
        let machine = RefCell::new(SessionMachine::new(parts.options.limits.commands_in_flight_max));
        let (place, pages) = (RefCell::new(None), Semaphore::new(1));
        Self {
            parts,
            link,
            machine,
            place,
            pages,
            pages_in_flight: Cell::default(),
            admission: RefCell::default(),
            used: Cell::default(),
            last_waiting: Cell::default(),
            order: RefCell::default(),
            waiting_marker: Cell::default(),
            wishes: Cell::default(),
        }
    }

    fn carry_out(self: &Rc<Self>, effect: SessionEffect, permit: RequestPermit) {
        self.release_marker();
        match effect {
            SessionEffect::CheckToken { id, token } => {
                self.link.spawn(Rc::clone(self).check_token(id, token, permit));
            }
            SessionEffect::Welcome { id, caller, cursor } => {
                self.welcome(Some(id), (caller, None), cursor, permit)
            }
            SessionEffect::RunPublic { id, request } => {
                let answer = self.parts.public.dispatch(self.client(), request);
                self.answer(id, answer, AfterAnswer::Continue, None, permit);
            }
            SessionEffect::Run { id, caller, request, written, traceparent, then, brings } => {
                let span = traceparent.map_or_else(Span::none, traces::of_websocket);
                let echo = Some(ExpectedOutput::of(&request, brings, then));
                self.used(&caller);
                match then {
                    AfterAnswer::Continue => {}
                    // The session leaves the hub first, so that the event about its end does not close it
                    // before the reply is sent.
                    AfterAnswer::Close => self.leave(),
                    AfterAnswer::AllClosed => self.link.outbound().hold_close(),
                }
                if request.operation().answer_size() != AnswerSize::Small {
                    self.pages_in_flight.update(|pages| pages + 1);
                    let live = Rc::clone(self);
                    let answer = async move {
                        let _turn = live.page_turn().await;
                        let page = live.run_in(span, caller, request, written).await;
                        live.pages_in_flight.update(|pages| pages - 1);
                        page
                    };
                    return self.answer(id, answer, then, echo, permit);
                }
                // A request with its text may be forwarded, which begins at once.
                if written.is_none()
                    && let Some(turn) = self.marker_turn(&request)
                {
                    let answer = self.run_in(span, caller, request, None);
                    return self.answer(id, turn.then(|()| answer), then, echo, permit);
                }
                // Called here and not in the spawned task, so that sends keep the order in which they arrive.
                let answer = self.run_in(span, caller, request, written);
                self.answer(id, answer, then, echo, permit);
            }
            SessionEffect::Refuse { id, error } => self.reply(id, Err(&error)),
            SessionEffect::RefuseAndClose { id, error, close } => {
                self.reply(id, Err(&error));
                self.link.close(close);
            }
        }
    }

    /// Carries out a request in a span, whether it begins at once or when it is polled.
    fn run_in(
        self: &Rc<Self>,
        span: Span,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> impl Future<Output = Result<Response, ApiError>> + use<> {
        let answer = span.in_scope(|| self.run(caller, request, written));
        answer.instrument(span)
    }

    async fn check_token(self: Rc<Self>, id: u64, token: Secret, mut permit: RequestPermit) {
        let (checked, mut rooms) =
            match self.parts.operations.authenticate_to_open(&token, &self.client()).await {
                Ok((caller, rooms)) => (Ok(caller), rooms),
                Err(error) => (Err(error), None),
            };
        let effects = self.machine.borrow_mut().on_token(id, checked);
        self.update_expected_bytes();
        for effect in effects {
            match effect {
                SessionEffect::Welcome { id, caller, cursor } => {
                    self.welcome(Some(id), (caller, rooms.take()), cursor, std::mem::take(&mut permit))
                }
                effect => self.admit(effect),
            }
        }
    }

    /// The client, without its token.
    fn client(&self) -> ClientCaller {
        ClientCaller { token: None, remote: self.link.remote(), source: self.link.source(), as_user: None }
    }

    /// Sends the reply once `answer` is ready.
    fn answer(
        self: &Rc<Self>,
        id: u64,
        answer: impl Future<Output = Result<Response, ApiError>> + 'static,
        then: AfterAnswer,
        echo: Option<ExpectedOutput>,
        permit: RequestPermit,
    ) {
        let live = Rc::clone(self);
        self.link.spawn(async move {
            let outcome = answer.await;
            drop(permit);
            if let Some(room) = outcome.as_ref().ok().and_then(|response| response.summary().entered)
                && let Some((hub, key)) = live.with_registration(|hub, key| (hub.clone(), key))
            {
                let _ = tokio::time::timeout(HEARD_WITHIN, hub.wait_for_room(key, room)).await;
            }
            if echo.is_some_and(|echo| echo.waits) {
                live.wait_until_read().await;
            }
            live.machine.borrow_mut().on_answered();
            live.reply(Some(id), outcome.as_ref());
            match (then, &outcome) {
                (AfterAnswer::Continue, _) => {}
                (AfterAnswer::AllClosed, _) => live.link.outbound().release_close(),
                (AfterAnswer::Close, Ok(_)) => live.link.close(Close::REVOKED),
                // It is unknown whether the session still exists; the client finds out when it reconnects.
                (AfterAnswer::Close, Err(_)) => live.link.close(Close::INTERNAL),
            }
            if let Some(echo) = echo {
                echo.wait_until_pushed(&outcome, &live.parts.hubs).await;
                live.machine.borrow_mut().on_output_queued(echo.bytes);
                live.update_expected_bytes();
            }
        });
    }

    /// The free bytes in the client's outbound queue.
    fn room(&self) -> usize {
        let outbound = self.link.outbound();
        outbound.limit_bytes().saturating_sub(outbound.waiting_bytes())
    }

    /// Updates the number of expected bytes. With too many, no further commands are read.
    fn update_expected_bytes(&self) {
        let bytes = if self.is_paused() { usize::MAX } else { self.machine.borrow().expected_bytes() };
        self.link.outbound().set_expected(bytes);
    }

    /// Waits until no other page is being read and the client has read most of its queued output.
    async fn page_turn(&self) -> Option<SemaphorePermit<'_>> {
        let turn = self.pages.acquire().await.ok();
        self.wait_until_read().await;
        turn
    }

    /// Waits until the client has read most of its queued output, so that its own requests do not make it a
    /// slow reader.
    async fn wait_until_read(&self) {
        let backlog_max = self.parts.options.page_backlog_bytes_max;
        while self.link.is_open() && self.link.outbound().waiting_bytes() > backlog_max {
            tokio::time::sleep(LOOKS_EVERY).await;
        }
    }

    /// Calls `act` with the session's registration; `None` if it is not registered.
    pub(super) fn with_registration<T>(&self, act: impl FnOnce(&LocalHub, SessionKey) -> T) -> Option<T> {
        let key = self.place.borrow().as_ref().map(|place| place.key)?;
        Some(act(&self.parts.hubs.local(), key))
    }

    fn reply(&self, id: Option<u64>, outcome: Result<&Response, &ApiError>) {
        match (WebSocketReply { id, outcome }).to_json() {
            Ok(json) => {
                // The link handles a peer that is too slow or gone.
                let _ = self.link.push(frame::text(json.as_bytes()));
            }
            Err(error) => {
                tracing::error!(%error, "a reply cannot be written");
                self.link.close(Close::INTERNAL);
            }
        }
        if let Ok(Response::Watch(watching)) = outcome {
            self.with_registration(|hub, key| hub.release_watch(key, watching.room.room));
        }
    }

    /// Reports to presence that the client is active, at most every [`ACTIVITY_REPORT_INTERVAL_MS`].
    fn used(&self, caller: &Caller) {
        let now = CoarseTime::now();
        let due = self.used.get().is_none_or(|used| used.age_ms(now) >= ACTIVITY_REPORT_INTERVAL_MS);
        if due && !caller.is_guest() {
            self.used.set(Some(now));
            self.parts.presence.active(&caller.user, caller.session);
        }
    }

    /// Undoes the registrations of [`Self::welcome`]. Further calls have no effect.
    pub(super) fn leave(&self) {
        if let Some(HubRegistration { key, caller, .. }) = self.place.borrow_mut().take() {
            self.parts.hubs.local().unregister(key);
            if caller.is_guest() {
                return;
            }
            let outbound = self.link.outbound();
            if outbound.closing() == Some(Close::IDLE) {
                let silent_ms = outbound.last_alive().age_ms(CoarseTime::now());
                self.parts.presence.lost(&caller.user, caller.session, u64::from(silent_ms));
            } else {
                self.parts.presence.closed(&caller.user, caller.session);
            }
            self.parts.hubs.user_left(&caller.user);
            self.parts.operations.service().device_disconnected(&caller);
        }
    }
}
