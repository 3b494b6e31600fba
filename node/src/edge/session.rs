//! The session actor: turns WebSocket frames into JSON objects or a stream of bytes for the handler, and catches the
//! handler's panics.

use std::panic::{AssertUnwindSafe, catch_unwind};

use actix::{Actor, ActorContext, StreamHandler};
use actix_http::ws::{Frame, Item, Message, ProtocolError};
use actix_web_actors::ws::WebsocketContext;
use madang_actors::session::outbound::{Close, frame};

use super::handler::{Closed, SessionHandler, SessionLink, WebSocketProtocol};
use super::objects::objects;

/// The object that clients send to show that they are still there. It is not a command.
const PING_OBJECT: &str = "{}";

pub(super) struct DrivenSession {
    handler: Box<dyn SessionHandler>,
    link: SessionLink,
    protocol: WebSocketProtocol,
    /// The fragments of the current message so far.
    fragments: Vec<u8>,
    /// Set when the peer closed the connection, with its close code if it sent one.
    by_peer: Option<Option<u16>>,
    state: HandlerState,
}

#[derive(PartialEq, Eq)]
enum HandlerState {
    Open,
    Panicked,
    /// The handler knows that the connection is over.
    Finished,
}

impl DrivenSession {
    pub(super) fn new(
        handler: Box<dyn SessionHandler>,
        link: SessionLink,
        protocol: WebSocketProtocol,
    ) -> Self {
        Self { handler, link, protocol, fragments: Vec::new(), by_peer: None, state: HandlerState::Open }
    }

    fn on_frame(&mut self, frame: Frame) {
        match frame {
            Frame::Text(bytes)
            | Frame::Binary(bytes)
            | Frame::Continuation(
                Item::FirstText(bytes) | Item::FirstBinary(bytes) | Item::Continue(bytes) | Item::Last(bytes),
            ) if self.protocol != WebSocketProtocol::Madang => {
                self.call_handler(|handler| handler.on_bytes(&bytes));
            }
            Frame::Text(text) => self.on_text(&text),
            Frame::Continuation(Item::FirstText(part) | Item::Continue(part)) => {
                self.fragments.extend_from_slice(&part);
            }
            Frame::Continuation(Item::Last(part)) => {
                let mut whole = std::mem::take(&mut self.fragments);
                whole.extend_from_slice(&part);
                self.on_text(&whole);
            }
            // Pongs use the outbound queue too. The actor context's own output has no fixed order relative to
            // it.
            Frame::Ping(payload) => drop(self.link.push(frame::pong(&payload))),
            Frame::Close(reason) => {
                let code = reason.map(|reason| u16::from(reason.code));
                self.by_peer = Some(code);
                self.link.close(code.map_or(Close::NORMAL, |code| Close::new(code, "")));
            }
            Frame::Binary(_) | Frame::Continuation(Item::FirstBinary(_)) => self.link.close(Close::BINARY),
            Frame::Pong(_) => {}
        }
    }

    fn on_text(&mut self, bytes: &[u8]) {
        let Ok(text) = std::str::from_utf8(bytes) else { return self.link.close(Close::NOT_UTF8) };
        for object in objects(text).filter(|object| *object != PING_OBJECT) {
            if !self.link.is_open() {
                return;
            }
            self.call_handler(|handler| handler.on_text(object));
        }
    }

    fn call_handler(&mut self, what: impl FnOnce(&mut dyn SessionHandler)) {
        let handler = &mut *self.handler;
        if self.state == HandlerState::Open && catch_unwind(AssertUnwindSafe(|| what(handler))).is_err() {
            self.state = HandlerState::Panicked;
            tracing::error!(remote = %self.link.remote(), "a session's handler panicked; closing it");
            self.link.outbound().close_at_once(Close::INTERNAL);
        }
    }

    /// Notifies the handler of the end, even after a panic, so that it can leave the hub.
    fn finish(&mut self) {
        if self.state == HandlerState::Finished {
            return;
        }
        self.state = HandlerState::Finished;
        let by_server = self.link.outbound().closing().map(Closed::ByServer);
        let why = self.by_peer.map(Closed::ByPeer).or(by_server).unwrap_or(Closed::Lost);
        let handler = &mut *self.handler;
        if catch_unwind(AssertUnwindSafe(|| handler.on_closed(why))).is_err() {
            tracing::error!(remote = %self.link.remote(), "a session's handler panicked at its end");
        }
    }
}

impl Actor for DrivenSession {
    type Context = WebsocketContext<Self>;

    fn started(&mut self, _: &mut Self::Context) {
        let link = self.link.clone();
        self.call_handler(|handler| handler.on_open(link));
    }

    fn stopped(&mut self, _: &mut Self::Context) {
        self.finish();
    }
}

impl Drop for DrivenSession {
    fn drop(&mut self) {
        self.finish();
    }
}

impl StreamHandler<Result<Frame, ProtocolError>> for DrivenSession {
    fn handle(&mut self, frame: Result<Frame, ProtocolError>, ctx: &mut Self::Context) {
        if self.link.is_open() {
            match frame {
                Ok(frame) => self.on_frame(frame),
                Err(_) => self.link.close(Close::BROKEN),
            }
        }
        if !self.link.is_open() {
            ctx.stop();
        }
    }
}

/// `WebsocketContext` requires this stream of messages. Ours is empty, and its end has no meaning.
impl StreamHandler<Result<Message, ProtocolError>> for DrivenSession {
    fn handle(&mut self, _: Result<Message, ProtocolError>, _: &mut Self::Context) {}

    fn finished(&mut self, _: &mut Self::Context) {}
}
