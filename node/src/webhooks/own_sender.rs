//! Posts events to the own webhook of a bot or of the product, and sends what it answers as its reply.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_cluster::Cluster;
use madang_model::id::RoomId;
use madang_protocol::request::IncomingObject;
use madang_protocol::{ApiError, ErrorKind, Operation, Request};
use madang_service::notifications::PushOutcome;
use madang_service::webhooks::{OwnWebhookAnswer, OwnWebhookGateway, WebhookReplier, WebhookRequest};
use reqwest::{Response, StatusCode};
use serde_json::value::{RawValue, to_raw_value};
use tokio_util::sync::CancellationToken;

use super::WebhookSender;
use crate::config::Config;
use crate::operations::Operations;
use crate::push_services::answer;

/// The longest answer that can be a reply.
const REPLY_BYTES_MAX: usize = 256 * 1024;
/// The fields of a send that an answer may have. Others are left out: it replies only as itself, and in that room.
const REPLY_FIELDS: [&str; 6] = ["text", "reply", "thread", "mentions", "custom", "buttons"];
/// The most of a refusal that is stored.
const WHY_CHARS_MAX: usize = 300;

/// The way to all own webhooks. Cheap to clone.
#[derive(Clone)]
pub(crate) struct OwnWebhookSender {
    sender: WebhookSender,
    operations: Operations,
}

impl OwnWebhookSender {
    /// Errors: TLS cannot be set up.
    pub(crate) fn new(
        config: &Config,
        cluster: Cluster,
        operations: Operations,
    ) -> Result<Self, reqwest::Error> {
        Ok(Self { sender: WebhookSender::new(config, cluster)?, operations })
    }

    /// Posts events until the node stops. The nodes that lead next go on.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let tasks = self.operations.service().post_to_own_webhooks(Arc::new(self.clone()));
        stop.cancelled().await;
        tasks.stop().await;
    }

    async fn exchange(
        &self,
        request: WebhookRequest,
        replier: Option<WebhookReplier>,
    ) -> Result<OwnWebhookAnswer, PushOutcome> {
        let response = self.sender.call(request)?.send().await.map_err(answer::no_answer)?;
        let status = response.status();
        let Some(replier) = replier.filter(|_| status == StatusCode::OK) else {
            return Ok(answer::read_for_user(response).await?.standard_outcome().into());
        };
        let (body, room, user) = (body_of(response).await?, replier.room, replier.caller.user.clone());
        let refused_reply = match self.reply(&body, room, replier).await {
            Ok(()) => None,
            // The reply is stored nowhere else: the receiver is asked again.
            Err(error) if error.kind.is_temporary() => {
                return Err(answer::later(
                    None,
                    format!("its reply could not be sent yet: {}", error.message),
                ));
            }
            Err(error) => {
                tracing::info!(%user, %room, why = ?error.kind, "the reply of a webhook is refused");
                Some(error.message.chars().take(WHY_CHARS_MAX).collect())
            }
        };
        Ok(OwnWebhookAnswer { outcome: PushOutcome::Taken, refused_reply })
    }

    /// Sends the reply like any request of the bot or key: with its scopes, its pace and the content filter.
    async fn reply(&self, body: &[u8], room: RoomId, replier: WebhookReplier) -> Result<(), ApiError> {
        let operation = if replier.caller.user.is_server() { Operation::ServerSend } else { Operation::Send };
        let Some(request) = reply_in(body, operation, (&room.to_string(), replier.cid.as_str()))? else {
            return Ok(());
        };
        self.operations.run(replier.caller, request).await.map(drop)
    }
}

impl OwnWebhookGateway for OwnWebhookSender {
    fn post(
        &self,
        request: WebhookRequest,
        replier: Option<WebhookReplier>,
    ) -> BoxFuture<'_, OwnWebhookAnswer> {
        self.exchange(request, replier).map(|outcome| outcome.unwrap_or_else(Into::into)).boxed()
    }
}

/// The body of an answer. Reading ends once it is too long for a reply.
async fn body_of(mut response: Response) -> Result<Vec<u8>, PushOutcome> {
    let mut body = Vec::new();
    while body.len() <= REPLY_BYTES_MAX
        && let Some(chunk) = response.chunk().await.map_err(answer::no_answer)?
    {
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

/// The send that an answer asks for; `None`: it is no JSON object with a `text`. Errors: as for a client's command.
fn reply_in(
    body: &[u8],
    operation: Operation,
    (room, cid): (&str, &str),
) -> Result<Option<Request>, ApiError> {
    if body.len() > REPLY_BYTES_MAX && body.trim_ascii_start().starts_with(b"{") {
        let message = format!("the response has more than {REPLY_BYTES_MAX} bytes; send a shorter reply");
        return Err(ApiError::new(ErrorKind::TooLarge, message));
    }
    // The values stay text, so that `custom` is stored as it was written.
    let mut fields: BTreeMap<String, Box<RawValue>> = serde_json::from_slice(body).unwrap_or_default();
    if !fields.contains_key("text") {
        return Ok(None);
    }
    fields.retain(|name, _| REPLY_FIELDS.contains(&name.as_str()));
    let unwritable = |error: serde_json::Error| ApiError::bad_request(error.to_string());
    for (name, value) in [("room", room), ("cid", cid)] {
        fields.insert(name.to_owned(), to_raw_value(value).map_err(unwritable)?);
    }
    let fields = serde_json::to_string(&fields).map_err(unwritable)?;
    match IncomingObject::parse(&format!(r#"{{"id":1,"{}":{fields}}}"#, operation.name())) {
        Ok(IncomingObject::Command(command)) => Ok(Some(command.request)),
        Ok(IncomingObject::Ping) => Ok(None),
        Err(invalid) => Err(invalid.error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: &str = "01K9ZZZZZZZZZZZZZZZZZZZZZZ";

    fn read(body: &str) -> Result<Option<Request>, ApiError> {
        reply_in(body.as_bytes(), Operation::Send, (ROOM, "c1"))
    }

    #[test]
    fn only_an_object_with_a_text_is_a_reply_and_it_chooses_neither_room_nor_cid() {
        for body in ["", "ok", "[]", r#""text""#, r#"{"ok":true}"#, r#"{"text":"cut"#] {
            assert_eq!(read(body), Ok(None), "{body}");
        }
        for body in [r#"{"text":""}"#, r#"{"text":5}"#, r#"{"text":"hi","custom":[1]}"#] {
            assert!(read(body).is_err(), "{body}");
        }
        let endless = format!(r#"{{"text":"{}"#, "x".repeat(REPLY_BYTES_MAX));
        assert_eq!(read(&endless).unwrap_err().kind, ErrorKind::TooLarge);
        let body = r#"{"text":"hi","thread":4,"room":"other","cid":"mine","user":"jun","ok":true}"#;
        let Ok(Some(Request::Send(send))) = read(body) else { panic!("{:?}", read(body)) };
        assert_eq!((send.room.to_string().as_str(), send.cid.as_str()), (ROOM, "c1"));
        assert_eq!((send.text.as_str(), send.thread), ("hi", Some(4)));
    }
}
