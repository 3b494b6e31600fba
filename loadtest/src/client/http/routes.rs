//! Calls any operation over HTTP by its name, with the routes of the node's OpenAPI document.

use std::collections::BTreeMap;

use reqwest::header::{CONTENT_TYPE, LOCATION};
use reqwest::{Method, Response};
use serde_json::{Map, Value, json};

use super::{ClientError, HttpClient, response_to, unreachable_because};
use crate::scripted_request::plain;

/// The operations of a node by their names.
pub type Routes = BTreeMap<String, DocumentedRoute>;

/// How an operation is called.
#[derive(Debug, Clone)]
pub struct DocumentedRoute {
    method: Method,
    path: String,
    takes_json: bool,
    /// Whether it is a command of the WebSocket too.
    pub is_command: bool,
}

impl DocumentedRoute {
    fn new(path: &str, method: &str, operation: &Value) -> Option<Self> {
        Some(Self {
            method: method.to_uppercase().parse().ok()?,
            path: path.to_owned(),
            takes_json: operation.pointer("/requestBody/content/application~1json").is_some(),
            is_command: operation.get("x-websocket") == Some(&Value::Bool(true)),
        })
    }
}

impl HttpClient {
    /// Reads the node's OpenAPI document.
    pub async fn routes(&self) -> Result<Routes, ClientError> {
        let document: Value = self.get("/v1/openapi.json", &Value::Null).await?;
        let mut routes = Routes::new();
        for (path, methods) in document.get("paths").and_then(Value::as_object).into_iter().flatten() {
            for (method, operation) in methods.as_object().into_iter().flatten() {
                let name = operation.get("operationId").map(plain);
                routes.extend(name.zip(DocumentedRoute::new(path, method, operation)));
            }
        }
        Ok(routes)
    }

    /// Puts each field where the route wants it. One that begins with a capital is a header, and of an address the path takes
    /// only the last part. `file` is the body of an operation that takes bytes. A response that is no JSON gives its `location`.
    pub async fn call_route(
        &self,
        route: &DocumentedRoute,
        fields: &Map<String, Value>,
        file: Vec<u8>,
    ) -> Result<Value, ClientError> {
        let response = self.send_to_route(route, fields, file).await?;
        let header = |name| response.headers().get(name).and_then(|value| value.to_str().ok());
        let media_type = header(CONTENT_TYPE).and_then(|value| value.split(';').next());
        if media_type == Some("application/json") {
            return response.json().await.map_err(|error| unreachable_because(&error));
        }
        let headers = json!({ "location": header(LOCATION) });
        // A stream never ends.
        if media_type != Some("text/event-stream") {
            discard_body(response).await?;
        }
        Ok(headers)
    }

    async fn send_to_route(
        &self,
        route: &DocumentedRoute,
        fields: &Map<String, Value>,
        file: Vec<u8>,
    ) -> Result<Response, ClientError> {
        let (mut path, mut headers, mut rest) = (route.path.clone(), Vec::new(), BTreeMap::new());
        for (name, value) in fields {
            let place = format!("{{{name}}}");
            if path.contains(&place) {
                path = path.replace(&place, plain(value).rsplit('/').next().unwrap_or_default());
            } else if name.starts_with(char::is_uppercase) {
                headers.push((name, plain(value)));
            } else {
                rest.insert(name, value);
            }
        }
        let (turn, mut request) = self.begin(route.method.clone(), &path);
        for (name, value) in headers {
            request = request.header(name, value);
        }
        request = if route.takes_json { request.json(&rest) } else { request.query(&rest) };
        if !file.is_empty() {
            request = request.body(file);
        }
        self.learn(turn, response_to(request, &path).await)
    }
}

async fn discard_body(mut response: Response) -> Result<(), ClientError> {
    while response.chunk().await.map_err(|error| unreachable_because(&error))?.is_some() {}
    Ok(())
}
