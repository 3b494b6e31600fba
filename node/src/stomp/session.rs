//! A STOMP connection on its worker thread: a session like that of a WebSocket, and the machine that translates between
//! it and the client.

use std::cell::RefCell;
use std::future::poll_fn;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::time::{Duration, Instant};

use madang_actors::session::outbound::{Close, frame};
use tokio::time::sleep;

use super::effect::{StompEffect, Wake};
use super::machine::{BETWEEN_SESSIONS, StompMachine};
use super::parser::Parser;
use crate::edge::{Closed, SessionHandler, SessionLink};
use crate::session::{SessionOutput, SessionParts, TransientLogin, WebSocketSession, poll_heard};

/// The ping of the session. Clients of STOMP get one of WebSocket, which every WebSocket library answers.
const PING: &[u8] = b"{}";
/// How often it is looked whether the client has read what waits.
const LOOKS_EVERY: Duration = Duration::from_millis(10);

/// One STOMP connection.
pub struct StompSession {
    parts: Arc<SessionParts>,
    subprotocol: Option<&'static str>,
    live: Option<Rc<StompShared>>,
}

struct StompShared {
    parts: Arc<SessionParts>,
    /// To the client.
    client: SessionLink,
    /// What the session says, before it is translated.
    said: SessionLink,
    session: RefCell<WebSocketSession>,
    login: Rc<TransientLogin>,
    parser: RefCell<Parser>,
    machine: RefCell<StompMachine>,
}

impl StompSession {
    /// Creates the handler for a new connection. `subprotocol`: what its handshake has settled.
    pub fn new(parts: Arc<SessionParts>, subprotocol: Option<&'static str>) -> Self {
        Self { parts, subprotocol, live: None }
    }
}

impl SessionHandler for StompSession {
    fn on_open(&mut self, link: SessionLink) {
        let connection = format!("stomp-{:016x}", rand::random::<u64>());
        let login = TransientLogin::new(Arc::clone(&self.parts.public));
        let session = WebSocketSession::with_transient_login(Arc::clone(&self.parts), Rc::clone(&login));
        let live = Rc::new(StompShared {
            said: link.translated(),
            client: link,
            session: RefCell::new(session),
            login,
            parser: RefCell::new(Parser::new(self.parts.options.limits.frame_bytes_max)),
            machine: RefCell::new(StompMachine::new(self.subprotocol, connection, Instant::now())),
            parts: Arc::clone(&self.parts),
        });
        live.session.borrow_mut().on_open(live.said.clone());
        live.client.spawn(Rc::clone(&live).translate());
        self.live = Some(live);
    }

    fn on_text(&mut self, _text: &str) {
        // The bytes come to `on_bytes`.
    }

    fn on_bytes(&mut self, bytes: &[u8]) {
        let Some(live) = &self.live else { return };
        let mut frames = Vec::new();
        let read = live.parser.borrow_mut().read(bytes, |frame| frames.push(frame));
        for frame in frames {
            let effects = live.machine.borrow_mut().on_frame(frame, Instant::now());
            live.carry_out(effects);
        }
        if let Err(problem) = read {
            let receipt = live.parser.borrow().receipt();
            let effects = live.machine.borrow_mut().on_broken(&problem.to_string(), receipt);
            // What still arrives before the connection is closed has no effects.
            if !effects.is_empty() {
                tracing::info!(problem = %problem.for_log(), "a STOMP client sent what cannot be read, and is closed");
            }
            live.carry_out(effects);
        }
    }

    fn on_closed(&mut self, why: Closed) {
        if let Some(live) = self.live.take() {
            live.machine.borrow_mut().on_disconnected();
            live.session.borrow_mut().on_closed(why);
            live.client.spawn(Rc::clone(&live.login).close());
            // Ends the translation.
            live.said.close(Close::NORMAL);
        }
    }
}

impl StompShared {
    /// Hands what the session says to the machine, until the session is closed.
    async fn translate(self: Rc<Self>) {
        loop {
            self.wait_until_read().await;
            let mut objects = Vec::new();
            let heard =
                poll_fn(|cx| poll_heard(&self.said, cx, |object| objects.push(object.to_vec()))).await;
            // The session is pinged and closed by what it hears of its client.
            self.said.outbound().mark_alive(self.client.outbound().last_alive());
            for object in objects {
                if object == PING {
                    let _ = self.client.push(frame::WEBSOCKET_PING);
                } else {
                    let effects = self
                        .machine
                        .borrow_mut()
                        .on_object(&String::from_utf8_lossy(&object), Instant::now());
                    self.carry_out(effects);
                }
            }
            if let SessionOutput::Closed(close) = heard {
                let effects = self.machine.borrow_mut().on_session_closed(close);
                return self.carry_out(effects);
            }
        }
    }

    /// Waits until the client has read most of what was translated. What waits longer makes the session a slow reader.
    async fn wait_until_read(&self) {
        let backlog_max = self.parts.options.page_backlog_bytes_max;
        while self.client.is_open() && self.client.outbound().waiting_bytes() > backlog_max {
            sleep(LOOKS_EVERY).await;
        }
    }

    fn carry_out(self: &Rc<Self>, effects: Vec<StompEffect>) {
        for effect in effects {
            match effect {
                StompEffect::Command(command) => self.session.borrow_mut().on_text(&command),
                StompEffect::NewSession => self.begin_session(),
                StompEffect::Frame(frame) => {
                    // The link handles a peer that is too slow or gone.
                    let _ = self.client.text(&frame);
                }
                StompEffect::HeartBeat(every) => self.client.spawn(beat(self.client.clone(), every)),
                StompEffect::Wake { wake, at_least_ms, spread_ms } => {
                    let wait_ms = at_least_ms.saturating_add(rand::random_range(0..=spread_ms));
                    self.client.spawn(wake_later(Rc::downgrade(self), wake, Duration::from_millis(wait_ms)));
                }
                StompEffect::Close(close) => self.client.close(close),
            }
        }
        // While a frame is carried out, no further one is read.
        let expected = if self.machine.borrow().is_busy() { usize::MAX } else { 0 };
        self.client.outbound().set_expected(expected);
    }

    fn begin_session(&self) {
        let mut session = self.session.borrow_mut();
        session.on_closed(Closed::Lost);
        let _ = self.said.text(BETWEEN_SESSIONS);
        *session = WebSocketSession::new(Arc::clone(&self.parts));
        session.on_open(self.said.clone());
    }
}

async fn beat(client: SessionLink, every: Duration) {
    while client.is_open() {
        let _ = client.text("\n");
        sleep(every).await;
    }
}

async fn wake_later(live: Weak<StompShared>, wake: Wake, wait: Duration) {
    sleep(wait).await;
    if let Some(live) = live.upgrade() {
        let effects = live.machine.borrow_mut().on_wake(wake);
        live.carry_out(effects);
    }
}
