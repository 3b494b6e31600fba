//! Decides what to do with each frame of the client and each object of the session. Pure: it is told the time, and uses no
//! socket or session.
//!
//! Frames are handled one after the other, so that messages keep their order when one has to wait.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use madang_actors::session::outbound::Close;
use madang_protocol::{ApiError, ErrorKind};
use serde::Serialize;
use serde_json::json;

use super::about_frame::AboutFrame;
use super::connect::{ConnectIdentity, ConnectRequest, HEART_BEATS_MS, connected_frame};
use super::effect::{StompEffect, Wake};
use super::frame::{ClientFrame, ServerFrame, StompCommand, StompVersion, unescape};
use super::send::{command_text, send_operation, send_request, signal_request, transaction};
use super::session_object::{SessionError, SessionObject, SessionOpened};
use super::subscriptions::{StompSubscription, StompTopic, Subscriptions, acknowledged};

/// Comes between the last object of a session and the first one of the next.
pub(super) const BETWEEN_SESSIONS: &str = r#"{"id":0}"#;
/// For how long a command is repeated that is refused only for the moment: a limit by time, or a leader that has just
/// died. Some clients wait 15 s for a receipt.
const PATIENCE: Duration = Duration::from_secs(10);
/// The wait before a repeat, unless the error says it.
const REPEAT_AFTER_MS: u64 = 250;
/// Errors after which the same command may succeed soon. The others that are temporary are about the message.
const PASSING: [ErrorKind; 4] =
    [ErrorKind::RateLimited, ErrorKind::Overloaded, ErrorKind::Unavailable, ErrorKind::Timeout];
/// The device that a login by password creates.
const DEVICE: &str = "STOMP, until it disconnects";

pub(super) struct StompMachine {
    /// What the WebSocket handshake has settled.
    subprotocol: Option<&'static str>,
    /// Makes up cids that no other connection has.
    connection: String,
    /// `None` until CONNECT has succeeded.
    open: Option<OpenSession>,
    /// From then on nothing is accepted or sent.
    is_over: bool,
    /// Frames behind the current one. They arrived in the same message, or in the next.
    waiting: VecDeque<ClientFrame>,
    current: Option<CurrentFrame>,
    /// When the newest frame or object came.
    now: Instant,
    /// The even ones. The odd ones are those of [`Subscriptions`].
    last_id: u64,
    /// The command that lists the user's devices.
    devices_id: Option<u64>,
    subscriptions: Subscriptions,
}

struct OpenSession {
    token: String,
    connected: SessionOpened,
}

/// What becomes of the session when the connection ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AfterConnection {
    /// It was there before, and stays.
    Stays,
    /// A password began it, and nobody else has its token.
    LoggedOut,
}

/// The command that is under way for a frame.
struct CurrentFrame {
    id: u64,
    command: String,
    about: AboutFrame,
    step: FrameStep,
    begun: Instant,
}

enum FrameStep {
    Login { heart_beat_ms: u64 },
    Connect { heart_beat_ms: u64, token: String, ends: AfterConnection },
    Resume { cursor: String, pushes: Option<StompSubscription> },
    Send,
    MarkRead,
}

type Effects = Vec<StompEffect>;

impl StompMachine {
    /// `connection` is a text of its own for each connection.
    pub(super) fn new(subprotocol: Option<&'static str>, connection: String, now: Instant) -> Self {
        Self {
            subprotocol,
            connection,
            open: None,
            is_over: false,
            waiting: VecDeque::new(),
            current: None,
            now,
            last_id: 0,
            devices_id: None,
            subscriptions: Subscriptions::new(StompVersion::V10),
        }
    }

    /// Whether frames wait for a command. Then nothing more is read from the client.
    pub(super) fn is_busy(&self) -> bool {
        self.current.is_some()
    }

    pub(super) fn on_frame(&mut self, frame: ClientFrame, now: Instant) -> Effects {
        self.now = now;
        let mut out = Vec::new();
        self.waiting.push_back(frame);
        self.go_on(&mut out);
        out
    }

    /// The client's stream cannot be read any further. `receipt`: that of the broken frame, as it was written.
    pub(super) fn on_broken(&mut self, problem: &str, receipt: Option<String>) -> Effects {
        let (mut out, version) = (Vec::new(), self.subscriptions.version);
        let plain =
            receipt.as_ref().filter(|_| version > StompVersion::V10).and_then(|it| unescape(it, version));
        self.end(&ApiError::bad_request(problem).into(), plain.or(receipt), Close::PROTOCOL, &mut out);
        out
    }

    /// Handles an object that the session has sent.
    pub(super) fn on_object(&mut self, text: &str, now: Instant) -> Effects {
        self.now = now;
        let mut out = Vec::new();
        if self.is_over {
            return out;
        }
        let Ok(object) = serde_json::from_str::<SessionObject<'_>>(text) else {
            tracing::error!("a session said what STOMP cannot read");
            self.on_closed(Close::INTERNAL, &mut out);
            return out;
        };
        match object.id {
            Some(0) => self.on_session_ended(&mut out),
            Some(id) if self.subscriptions.is_read(id) => {
                if let Some(ended) = self.subscriptions.on_read(object, &mut out) {
                    let about = AboutFrame {
                        command: StompCommand::Subscribe.name(),
                        destination: Some(ended.destination),
                        id: ended.id,
                        ..AboutFrame::default()
                    };
                    self.refuse(&about, &ended.why, &mut out);
                }
            }
            Some(id) if self.devices_id == Some(id) => {
                let devices = object.sessions.unwrap_or_default();
                for session in devices.left_behind(DEVICE) {
                    let revoke = json!({ "id": self.next_id(), "revoke": { "session": session } });
                    out.push(StompEffect::Command(revoke.to_string()));
                }
            }
            Some(id) => {
                if let Some(current) = self.current.take_if(|current| current.id == id) {
                    self.on_answer(current, object, &mut out);
                    self.go_on(&mut out);
                }
            }
            None => {
                if let (Some(cursor), Some(open)) = (&object.cursor, &mut self.open) {
                    open.connected.cursor.clone_from(cursor);
                }
                self.subscriptions.on_push(&object, text, &mut out);
            }
        }
        out
    }

    pub(super) fn on_wake(&mut self, wake: Wake) -> Effects {
        let mut out = Vec::new();
        match (wake, &self.current) {
            _ if self.is_over => {}
            (Wake::Command, Some(current)) => out.push(StompEffect::Command(current.command.clone())),
            (Wake::Command, None) => {}
            (Wake::Read(key), _) => self.subscriptions.on_wake(key, &mut out),
        }
        out
    }

    /// The server has closed the session.
    pub(super) fn on_session_closed(&mut self, close: Close) -> Effects {
        let mut out = Vec::new();
        self.on_closed(close, &mut out);
        out
    }

    /// The connection is over.
    pub(super) fn on_disconnected(&mut self) {
        self.is_over = true;
    }

    fn on_closed(&mut self, close: Close, out: &mut Effects) {
        let kind = match close {
            Close::UNAUTHENTICATED | Close::AUTH_DEADLINE | Close::REVOKED | Close::DEVICE_LIMIT => {
                ErrorKind::Unauthenticated
            }
            Close::SUSPENDED => ErrorKind::Suspended,
            _ => ErrorKind::Unavailable,
        };
        let what = format!("the session was closed: {}", close.reason);
        self.end(&ApiError::new(kind, what).into(), None, close, out);
    }

    fn go_on(&mut self, out: &mut Effects) {
        while self.current.is_none()
            && !self.is_over
            && let Some(frame) = self.waiting.pop_front()
        {
            let receipt = frame.header("receipt").map(str::to_owned);
            match frame.unescaped(self.subscriptions.version) {
                Ok(frame) => self.begin(&frame, out),
                Err(header) => {
                    let what = format!("`{header}` has an escape that STOMP does not know");
                    out.extend(self.on_broken(&what, receipt));
                }
            }
        }
    }

    fn begin(&mut self, frame: &ClientFrame, out: &mut Effects) {
        let about = AboutFrame::of(frame);
        let begun = match (&self.open, frame.command) {
            (None, StompCommand::Connect) => return self.connect(frame, about, out),
            (None, _) | (_, StompCommand::Connect) => {
                let what = "CONNECT is the first frame, and comes once";
                return self.end(&ApiError::bad_request(what).into(), about.receipt, Close::PROTOCOL, out);
            }
            (_, StompCommand::Send) => self.send(frame, &about, out),
            (_, StompCommand::Subscribe) => self.subscribe(frame, &about, out),
            (_, StompCommand::Unsubscribe) => {
                self.subscriptions.remove(frame, out);
                Ok(())
            }
            (_, StompCommand::Ack) => self.acknowledge(frame, &about, out),
            // The room stays unread.
            (_, StompCommand::Nack) => Ok(()),
            (_, StompCommand::Begin | StompCommand::Commit | StompCommand::Abort) => Err(transaction()),
            (_, StompCommand::Disconnect) => {
                self.receipt(&about, None, out);
                out.push(StompEffect::Close(Close::NORMAL));
                self.is_over = true;
                return;
            }
        };
        match begun {
            Ok(()) if self.current.is_none() => self.receipt(&about, None, out),
            // Its receipt comes with the answer.
            Ok(()) => {}
            Err(error) => self.refuse(&about, &error.into(), out),
        }
    }

    fn connect(&mut self, frame: &ClientFrame, about: AboutFrame, out: &mut Effects) {
        let request = match ConnectRequest::parse(frame, self.subprotocol) {
            Ok(request) => request,
            Err(error) => {
                let is_identity = error.kind == ErrorKind::Unauthenticated;
                let close = if is_identity { Close::UNAUTHENTICATED } else { Close::PROTOCOL };
                return self.end(&error.into(), None, close, out);
            }
        };
        self.subscriptions.version = request.version;
        let heart_beat_ms = request.heart_beat_ms;
        match request.identity {
            ConnectIdentity::Token(token) => {
                self.open(token, AfterConnection::Stays, heart_beat_ms, about, out)
            }
            ConnectIdentity::Password { user, password } => {
                let login = json!({ "user": user, "password": password, "device": DEVICE });
                self.ask("login", &login, about, FrameStep::Login { heart_beat_ms }, out);
            }
        }
    }

    fn open(
        &mut self,
        token: String,
        ends: AfterConnection,
        heart_beat_ms: u64,
        about: AboutFrame,
        out: &mut Effects,
    ) {
        let connect = json!({ "token": token });
        self.ask("connect", &connect, about, FrameStep::Connect { heart_beat_ms, token, ends }, out);
    }

    fn send(&mut self, frame: &ClientFrame, about: &AboutFrame, out: &mut Effects) -> Result<(), ApiError> {
        if let Some(signal) = signal_request(frame) {
            self.ask("signal", &signal, about.clone(), FrameStep::Send, out);
            return Ok(());
        }
        let made_up = format!("{}-{}", self.connection, self.last_id);
        let message = send_request(frame, made_up)?;
        let operation = send_operation(self.open.as_ref().map(|open| open.connected.user.as_str()));
        self.ask(operation, &message, about.clone(), FrameStep::Send, out);
        Ok(())
    }

    fn subscribe(
        &mut self,
        frame: &ClientFrame,
        about: &AboutFrame,
        out: &mut Effects,
    ) -> Result<(), ApiError> {
        let new = StompSubscription::parse(frame, self.subscriptions.version)?;
        let Some(open) = &self.open else { return Ok(()) };
        let is_pushes = frame.header("destination") == Some("/user/pushes");
        if let (true, Some(cursor)) = (is_pushes, frame.header("cursor").filter(|cursor| !cursor.is_empty()))
        {
            let (cursor, pushes) = (cursor.to_owned(), Some(new));
            let (id, command) = (self.next_id(), String::new());
            let step = FrameStep::Resume { cursor, pushes };
            self.current = Some(CurrentFrame { id, command, about: about.clone(), step, begun: self.now });
            out.push(StompEffect::NewSession);
            return Ok(());
        }
        let connected = is_pushes.then(|| json!({ "connect": open.connected }).to_string());
        let key = self.subscriptions.add(new, out)?;
        if let Some(connected) = connected {
            self.subscriptions.send(key, &connected, None, out);
        }
        Ok(())
    }

    /// All that the session before has said was heard: the next one connects from the client's cursor.
    fn on_session_ended(&mut self, out: &mut Effects) {
        let Some(open) = &self.open else { return };
        let Some(CurrentFrame { id, command, about, step: FrameStep::Resume { cursor, pushes }, .. }) =
            &mut self.current
        else {
            return;
        };
        let connect = json!({ "id": id, "connect": { "token": open.token, "cursor": cursor } });
        *command = connect.to_string();
        let (command, about) = (command.clone(), about.clone());
        // What was missed is pushed before the answer.
        if let Some(Err(error)) = pushes.take().map(|new| self.subscriptions.add(new, out)) {
            self.refuse(&about, &error.into(), out);
            self.current.iter_mut().for_each(|current| current.about = AboutFrame::default());
        }
        out.push(StompEffect::Command(command));
    }

    fn acknowledge(
        &mut self,
        frame: &ClientFrame,
        about: &AboutFrame,
        out: &mut Effects,
    ) -> Result<(), ApiError> {
        // 1.0 and 1.1 name the message, 1.2 its header `ack`. Both are the same here.
        let name = frame.header("message-id").or_else(|| frame.header("id"));
        let name = name.ok_or_else(|| ApiError::bad_request("ACK needs the `id` of a message"))?;
        if let Some((room, seq)) = acknowledged(name)? {
            self.ask(
                "mark_read",
                &json!({ "room": room, "seq": seq }),
                about.clone(),
                FrameStep::MarkRead,
                out,
            );
        }
        Ok(())
    }

    fn on_answer(&mut self, current: CurrentFrame, answer: SessionObject<'_>, out: &mut Effects) {
        if let Some(error) = answer.error {
            return self.on_refused(current, error, out);
        }
        match (current.step, answer) {
            (FrameStep::Login { heart_beat_ms }, SessionObject { login: Some(login), .. }) => {
                self.open(login.token, AfterConnection::LoggedOut, heart_beat_ms, current.about, out);
            }
            (
                FrameStep::Connect { heart_beat_ms, token, ends },
                SessionObject { connect: Some(connected), .. },
            ) => {
                out.push(StompEffect::Frame(connected_frame(self.subscriptions.version, &connected)));
                if heart_beat_ms > 0 {
                    // Early, since networks delay them.
                    let every_ms = heart_beat_ms.clamp(HEART_BEATS_MS.0, HEART_BEATS_MS.1) * 3 / 4;
                    out.push(StompEffect::HeartBeat(Duration::from_millis(every_ms)));
                }
                if ends == AfterConnection::LoggedOut {
                    let id = self.next_id();
                    self.devices_id = Some(id);
                    out.push(StompEffect::Command(json!({ "id": id, "sessions": {} }).to_string()));
                }
                self.open = Some(OpenSession { token, connected });
            }
            (FrameStep::Resume { .. }, SessionObject { connect: Some(connected), .. }) => {
                let told = json!({ "connect": connected }).to_string();
                self.subscriptions.tell(|topic| matches!(topic, StompTopic::Pushes), &told, out);
                self.open.iter_mut().for_each(|open| open.connected = connected.clone());
                self.subscriptions.on_break(out);
                self.receipt(&current.about, None, out);
            }
            (FrameStep::Send, SessionObject { send: Some(sent), .. }) => {
                self.receipt(&current.about, Some(sent.seq), out);
            }
            _ => self.receipt(&current.about, None, out),
        }
    }

    fn on_refused(&mut self, current: CurrentFrame, error: SessionError, out: &mut Effects) {
        let at_least_ms = error.retry_after_ms.unwrap_or(REPEAT_AFTER_MS);
        let passes = PASSING.iter().any(|kind| kind.code() == error.code);
        let next = self.now + Duration::from_millis(at_least_ms);
        if passes && next.duration_since(current.begun) <= PATIENCE {
            self.current = Some(current);
            return out.push(StompEffect::Wake { wake: Wake::Command, at_least_ms, spread_ms: 0 });
        }
        match current.step {
            FrameStep::Login { .. } | FrameStep::Connect { .. } | FrameStep::Resume { .. } => {
                let close = if error.temporary { Close::INTERNAL } else { Close::UNAUTHENTICATED };
                self.end(&error, current.about.receipt, close, out);
            }
            FrameStep::Send | FrameStep::MarkRead => self.refuse(&current.about, &error, out),
        }
    }

    /// Gives the session a command, and waits for its answer before the next frame.
    fn ask(
        &mut self,
        operation: &str,
        request: &impl Serialize,
        about: AboutFrame,
        step: FrameStep,
        out: &mut Effects,
    ) {
        let id = self.next_id();
        let command = command_text(id, operation, request);
        out.push(StompEffect::Command(command.clone()));
        self.current = Some(CurrentFrame { id, command, about, step, begun: self.now });
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 2;
        self.last_id
    }

    /// The frame was carried out.
    fn receipt(&self, about: &AboutFrame, seq: Option<u64>, out: &mut Effects) {
        if let Some(receipt) = &about.receipt {
            let mut frame =
                ServerFrame::new(self.subscriptions.version, "RECEIPT").header("receipt-id", receipt);
            if let Some(seq) = seq {
                frame = frame.header("seq", &seq.to_string());
            }
            out.push(StompEffect::Frame(frame.end()));
        }
    }

    /// The frame was refused. ERROR ends the connection, so clients can subscribe to errors instead.
    fn refuse(&mut self, about: &AboutFrame, error: &SessionError, out: &mut Effects) {
        let body = json!({ "error": error, "frame": about }).to_string();
        if !self.subscriptions.tell(|topic| matches!(topic, StompTopic::Errors), &body, out) {
            self.end(error, about.receipt.clone(), Close::PROTOCOL, out);
        }
    }

    fn end(&mut self, error: &SessionError, receipt: Option<String>, close: Close, out: &mut Effects) {
        if std::mem::replace(&mut self.is_over, true) {
            return;
        }
        let mut frame = ServerFrame::new(self.subscriptions.version, "ERROR").header("message", &error.name);
        if let Some(receipt) = receipt {
            frame = frame.header("receipt-id", &receipt);
        }
        out.push(StompEffect::Frame(frame.body("text/plain", &error.message)));
        out.push(StompEffect::Close(close));
        self.current = None;
    }
}

#[cfg(test)]
mod tests;
