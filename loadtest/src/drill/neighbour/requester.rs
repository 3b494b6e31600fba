//! Sends one request of the script: over an open WebSocket if there is one and the operation is a command, or else over HTTP.

use std::time::Duration;

use serde::de::IgnoredAny;
use serde_json::{Map, Value};

use crate::client::{ClientConnection, ClientError, HttpClient, NodeUrls, Pushes, Routes};
use crate::media::photo;
use crate::scripted_request::{ScriptError, ScriptedRequest};

/// How long a response may take.
pub(super) const PATIENCE: Duration = Duration::from_secs(60);
/// The route that opens a WebSocket. The drill also sends `connect` on it, and closes it.
const WEBSOCKET: &str = "websocket";
/// The field that gives an operation a photo of so many bytes as its body.
const PHOTO: &str = "photo";

pub(super) struct Requester {
    nodes: NodeUrls,
    http: HttpClient,
    routes: Routes,
}

/// A request whose placeholders are replaced.
pub(super) struct FilledRequest<'a> {
    script: &'a ScriptedRequest,
    token: Option<String>,
    fields: Map<String, Value>,
    photo_bytes: usize,
}

impl<'a> FilledRequest<'a> {
    pub(super) fn new(
        script: &'a ScriptedRequest,
        number: usize,
        saved: &[&Value],
    ) -> Result<Self, ScriptError> {
        let mut fields = script.filled_fields(number, saved)?;
        let photo_bytes = fields.remove(PHOTO).and_then(|bytes| usize::try_from(bytes.as_u64()?).ok());
        Ok(Self {
            script,
            token: script.token(number, saved)?,
            fields,
            photo_bytes: photo_bytes.unwrap_or(0),
        })
    }
}

impl Requester {
    pub(super) async fn new(nodes: NodeUrls) -> anyhow::Result<Self> {
        let http = HttpClient::among(&nodes, PATIENCE)?;
        let routes = http.routes().await?;
        Ok(Self { nodes, http, routes })
    }

    /// The names of all operations in the node's OpenAPI document.
    pub(super) fn operations(&self) -> impl Iterator<Item = &str> {
        self.routes.keys().map(String::as_str)
    }

    pub(super) fn nodes(&self) -> &NodeUrls {
        &self.nodes
    }

    /// Sends it to the node of the client with this number. `connection`: the caller's, to that node.
    pub(super) async fn send(
        &self,
        request: &FilledRequest<'_>,
        number: usize,
        connection: Option<&ClientConnection>,
    ) -> Result<Value, ClientError> {
        let FilledRequest { script, token, fields, photo_bytes } = request;
        let operation = script.operation.as_str();
        if operation == WEBSOCKET {
            let connection = self.connect(number, token.as_deref().unwrap_or_default()).await?;
            connection.close().await;
            return Ok(Value::Null);
        }
        let route = self.routes.get(operation);
        let is_command = route.is_none_or(|route| route.is_command);
        if is_command && let Some(connection) = connection {
            if script.saved_as.is_some() {
                return connection.call(operation, fields, PATIENCE).await;
            }
            // Building large responses would take the nodes' cores.
            return connection.call(operation, fields, PATIENCE).await.map(|IgnoredAny| Value::Null);
        }
        let route =
            route.ok_or_else(|| ClientError::Local(format!("the node has no route `{operation}`")))?;
        let http = self.http.numbered(number);
        let http = token.as_ref().map_or_else(|| http.clone(), |token| http.with_token(token));
        let file = if *photo_bytes > 0 { photo(*photo_bytes, number as u64 + 1) } else { Vec::new() };
        http.call_route(route, fields, file).await
    }

    pub(super) async fn connect(&self, number: usize, token: &str) -> Result<ClientConnection, ClientError> {
        let opened =
            ClientConnection::connect(self.nodes.home(number), token, Pushes::Ignored, PATIENCE).await;
        opened.map(|(connection, ..)| connection)
    }
}
