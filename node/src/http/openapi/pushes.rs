//! The routes by which a client connects and receives pushes.

use madang_protocol::{ErrorReason, Operation};
use serde_json::{Value, json};

use super::endpoint::{Endpoint, JSON};
use super::schema::{closed, flag, named, number, object, text};
use crate::http::PlainRoute;

const CONNECTING: &str = Operation::Connect.chapter();

pub(super) fn endpoints() -> Vec<Endpoint> {
    let mut endpoints = vec![
        Endpoint::plain(PlainRoute::Poll)
            .about(CONNECTING, "What was pushed since a cursor, as soon as there is something.")
            .query(
                "cursor?",
                text("The cursor of the last response. Without it, a cursor is returned at once."),
            )
            .query("wait_ms?", number("How long to wait for a push, up to 50,000; 25,000 if absent."))
            .returns(200, "done", [(JSON, named("Polled"))]),
        Endpoint::plain(PlainRoute::Stream)
            .about(CONNECTING, "The pushes as server-sent events.")
            .or_without_bearer()
            .query("ticket?", text("From `stream_ticket`, instead of a token."))
            .query(
                "code?",
                text("The code of a watch link, instead of a token. The stream watches its room."),
            )
            .query("watch?", text("An open room that the stream watches too."))
            .query("after?", number("The seq up to which the client has the watched room already."))
            .query("follow?", text("Rooms, separated by commas. Of the other joined rooms only heads come."))
            .query("cursor?", text("Where to begin."))
            .header("Last-Event-ID?", text("Where the last stream ended; it takes precedence over `cursor`."))
            .returns(200, "the `data` of each event is a `StreamData`", [("text/event-stream", text(""))]),
        Endpoint::plain(PlainRoute::Websocket)
            .about(CONNECTING, "Opens a WebSocket (`madang.v1+json`). Its first command is a `Connect`.")
            .public()
            .returns(
                101,
                "frames have each `Push`, and responses or a `CommandError` with the command's `id`",
                [],
            ),
        Endpoint::plain(PlainRoute::Stomp)
            .about(CONNECTING, "Opens a WebSocket that speaks STOMP.")
            .public()
            .returns(101, "done", []),
    ];
    endpoints.extend(openid());
    endpoints
}

fn openid() -> [Endpoint; 4] {
    let device = json!({ "type": ["string", "null"], "maxLength": 64 });
    let invitation =
        text("The code of an invitation or of a link to a room, for a person without an account.");
    let session = closed(object("", [("device?", device), ("invitation?", invitation)]));
    [
        Endpoint::plain(PlainRoute::BeginOpenidLogin)
            .about(
                CONNECTING,
                "Sends a browser to the OpenID Connect provider, with a cookie for this login.",
            )
            .public()
            .query("again?", flag("Has the provider ask who the user is, for `openid_reauthenticate`."))
            .returns(302, "to the provider, or after a failure to the chat page", []),
        Endpoint::plain(PlainRoute::FinishOpenidLogin)
            .about(CONNECTING, "Where the provider sends the browser back to.")
            .public()
            .query("state?", text("From the provider."))
            .query("code?", text("From the provider."))
            .query("error?", text("From the provider."))
            .returns(302, "to the chat page", []),
        Endpoint::plain(PlainRoute::OpenidSession)
            .about(CONNECTING, "Logs in with the cookie of a login that the provider has confirmed.")
            .public()
            .may_take([(JSON, session)])
            .returns(200, "done", [(JSON, named("LoggedIn"))]),
        Endpoint::plain(PlainRoute::OpenidReauthenticate)
            .about(
                CONNECTING,
                "Makes a login that began with `again` the fresh proof of the caller's session.",
            )
            .returns(204, "done", []),
    ]
}

pub(super) fn schemas() -> Vec<(&'static str, Value)> {
    let reasons: Vec<String> = ErrorReason::ALL.iter().map(|reason| format!("`{}`", reason.name())).collect();
    let error = [
        ("code", number("The error's code in the error table.")),
        ("name", text("Its name there.")),
        ("message", text("Details for people.")),
        ("temporary", flag("Whether the same command may succeed later.")),
        ("retry_after_ms?", number("How long to wait before trying again, if waiting helps.")),
        (
            "reason?",
            text(&format!("The cause, if the error has several: {}. More may come.", reasons.join(", "))),
        ),
        ("field?", text("The field of the request that is wrong.")),
        ("limit?", number("The limit that is reached.")),
        ("user?", text("The user whom it is about.")),
        ("note?", text("What the staff, or the operator's content hook, gave as the reason.")),
        ("length?", number("With `wrong_offset`: the bytes that the live message has.")),
    ];
    let close = [("code", number("The close code of the protocol.")), ("name", text("Its name there."))];
    let data = ["Push", "StreamConnect", "StreamWatch", "StreamError", "StreamClose"].map(named);
    vec![
        ("CommandError", object("The `error` in the response to a command over WebSocket.", error)),
        ("StreamData", json!({ "description": "The `data` of a server-sent event.", "oneOf": data })),
        ("StreamWatch", object("The stream watches its room.", [("watch", named("Watching"))])),
        ("StreamError", object("Why the stream cannot open or watch.", [("error", named("CommandError"))])),
        ("StreamConnect", object("What was missed has been pushed.", [("connect", named("Connected"))])),
        ("StreamClose", object("The server has ended the session.", [("close", named("StreamCloseData"))])),
        ("StreamCloseData", object("Why a stream ends.", close)),
    ]
}
