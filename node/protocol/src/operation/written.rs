//! Requests as clients wrote them, and responses as another node wrote them. With these a node has an operation run
//! elsewhere, without a second encoding of its types.

use std::fmt;

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::super::error::ApiError;
use super::super::json;
use super::types::{Operation, Request, Response};

/// The fields of a request, with one variant for each reader of [`Request`]. It is sent between nodes.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum WrittenRequest {
    /// The object in a WebSocket command.
    #[serde(rename = "1")]
    Text(String),
    /// A query string.
    #[serde(rename = "2")]
    Query(String),
    /// An HTTP request with a body.
    #[serde(rename = "3")]
    Parsed {
        /// The fields of its path, headers and body, as a JSON object.
        tree: String,
        /// The body, which has `custom` as it was written.
        body: String,
    },
}

impl WrittenRequest {
    /// Reads it as the entry did.
    ///
    /// # Errors
    /// As [`Request::read`].
    pub fn read(&self, operation: Operation) -> Result<Request, ApiError> {
        match self {
            Self::Text(text) => Request::read_text(operation, text),
            Self::Query(query) => Request::read_query(operation, query),
            Self::Parsed { tree, body } => {
                let tree = json::parse_strict(tree.as_bytes());
                let tree = tree.map_err(|error| ApiError::bad_request(error.to_string()))?;
                Request::read_parsed(operation, tree, body.as_bytes())
            }
        }
    }
}

/// Without the text, which may have a secret.
impl fmt::Debug for WrittenRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("…")
    }
}

/// What a transport needs to know of a response besides its JSON. It is sent between nodes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResponseSummary {
    /// The seq of the message or edit that the request has logged.
    pub seq: Option<u64>,
    /// Whether an earlier request has created the message.
    pub is_repeat: bool,
    /// The room that the caller has entered.
    pub entered: Option<RoomId>,
}

/// A response of another node.
#[derive(Debug, Clone)]
pub struct WrittenResponse {
    /// The operation that it responds to.
    pub operation: Operation,
    /// The response object, which the client gets as it is.
    pub json: Box<RawValue>,
    /// What a transport needs to know of it.
    pub summary: ResponseSummary,
}

impl PartialEq for WrittenResponse {
    fn eq(&self, other: &Self) -> bool {
        (self.operation, self.json.get()) == (other.operation, other.json.get())
    }
}

impl Response {
    /// Transports look into a response only by this, so that they treat a [written](Self::Written) one alike.
    pub fn summary(&self) -> ResponseSummary {
        let none = ResponseSummary::default();
        match self {
            Self::Send(sent)
            | Self::Forward(sent)
            | Self::ServerSend(sent)
            | Self::Commit(sent)
            | Self::SecretSend(sent) => ResponseSummary { seq: Some(sent.seq), is_repeat: sent.dup, ..none },
            Self::Edit(sent) => ResponseSummary { seq: Some(sent.seq), ..none },
            Self::Join(room) | Self::JoinLink(room) | Self::CreateRoom(room) => {
                ResponseSummary { entered: Some(room.room), ..none }
            }
            Self::Written(written) => written.summary,
            _ => none,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::IncomingObject;
    use crate::messages::Sent;
    use crate::response::WebSocketReply;

    const ROOM: &str = "01K9ZZZZZZZZZZZZZZZZZZZZZZ";

    #[test]
    fn another_node_reads_the_same_request() {
        let fields = format!(r#"{{"room":"{ROOM}","cid":"c","text":"안녕","custom":{{"b":1.50}}}}"#);
        let command = format!(r#"{{"id":7,"send":{fields}}}"#);
        let Ok(IncomingObject::Command(command)) = IncomingObject::parse_keeping(&command, |_| true) else {
            panic!("{command}")
        };
        assert_eq!(command.written.unwrap().read(Operation::Send).unwrap(), command.request);

        let tree = json::parse_strict(fields.as_bytes()).unwrap().to_string();
        let parsed = WrittenRequest::Parsed { tree, body: r#"{"custom":{"b":1.50}}"#.to_owned() };
        assert_eq!(parsed.read(Operation::Send).unwrap(), command.request);
        assert!(!format!("{parsed:?}").contains("custom"));

        let history = WrittenRequest::Query(format!("room={ROOM}&limit=5")).read(Operation::History).unwrap();
        assert_eq!(history.room(), RoomId::parse(ROOM).ok());
    }

    #[test]
    fn a_client_cannot_tell_which_node_has_written_a_response() {
        let own = Response::Send(Sent { seq: 5, at_ms: 9, dup: true });
        let json = serde_json::value::to_raw_value(&own).unwrap();
        let written =
            Response::Written(WrittenResponse { operation: Operation::Send, json, summary: own.summary() });
        let reply =
            |response: &Response| WebSocketReply { id: Some(7), outcome: Ok(response) }.to_json().unwrap();
        assert_eq!(reply(&written), reply(&own));
        assert_eq!(written.summary(), ResponseSummary { seq: Some(5), is_repeat: true, entered: None });
    }
}
