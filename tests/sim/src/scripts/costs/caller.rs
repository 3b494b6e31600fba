//! Sends the requests of the table: over HTTP by the routes of the OpenAPI document, or else over a WebSocket.

use std::collections::BTreeMap;
use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientConnection, ClientError, HttpClient, Pushes};
use madang_test_support::mls::{FakeDevice, FakeGroup, welcome};
use madang_tests::people::LIMIT;
use reqwest::Method;
use serde_json::{Map, Value};
use totp_rs::Totp;

use super::table::{TableRequest, numbered};
use crate::script::secs;

/// For how long a request is repeated after temporary errors, such as a rate limit.
const REPEATED_FOR: Duration = secs(3);

pub(super) struct Caller {
    url: String,
    http: HttpClient,
    routes: BTreeMap<String, Route>,
}

struct Route {
    method: Method,
    path: String,
    has_body: bool,
}

impl Caller {
    pub(super) async fn new(url: String) -> Self {
        let http = HttpClient::new(&url, LIMIT).expect("an HTTP client");
        let document =
            http.request::<Value>(Method::GET, "/v1/openapi.json", &Value::Null, None::<&Value>).await;
        let document = document.expect("the OpenAPI document");
        let mut routes = BTreeMap::new();
        for (path, methods) in document["paths"].as_object().expect("paths") {
            for (method, route) in methods.as_object().expect("methods") {
                if let (Some(name), Some(true)) =
                    (route["operationId"].as_str(), route["x-websocket"].as_bool())
                {
                    let method = Method::from_bytes(method.to_uppercase().as_bytes()).expect("a method");
                    let has_body = route.get("requestBody").is_some();
                    routes.insert(name.to_owned(), Route { method, path: path.clone(), has_body });
                }
            }
        }
        Self { url, http, routes }
    }

    /// Returns the response, or what went wrong. That of `begin_second_factor` also gets the `code` that an app would show.
    pub(super) async fn call(
        &self,
        request: &TableRequest,
        number: usize,
        saved: &Value,
    ) -> Result<Value, String> {
        let token =
            request.caller.map(|caller| filled(&format!("<{caller}/token>"), number, saved)).transpose()?;
        let text = filled(request.fields, number, saved)?;
        let fields: Map<String, Value> =
            serde_json::from_str(&text).map_err(|error| format!("{error} in {text}"))?;
        let response = match self.routes.get(request.operation) {
            Some(route) => self.over_http(route, token, fields).await,
            None => self.over_websocket(request.operation, token, fields).await,
        };
        let mut response = response.map_err(|error| format!("{error}; the request was {text}"))?;
        if request.operation == "begin_second_factor" {
            let app = Totp::from_url(plain(&response["uri"])).map_err(|error| error.to_string())?;
            response["code"] = app.generate_current().to_string().into();
        }
        add_mls_values(request.operation, &mut response);
        Ok(response)
    }

    async fn over_http(
        &self,
        route: &Route,
        token: Option<String>,
        fields: Map<String, Value>,
    ) -> Result<Value, ClientError> {
        let http = token.map_or_else(|| self.http.clone(), |token| self.http.with_token(&token));
        let (mut path, mut rest) = (route.path.clone(), Map::new());
        for (name, value) in fields {
            let place = format!("{{{name}}}");
            if path.contains(&place) {
                path = path.replace(&place, &plain(&value));
            } else {
                rest.insert(name, value);
            }
        }
        let (query, body) = match (route.has_body, rest.is_empty()) {
            (true, _) => (Value::Null, Some(Value::Object(rest))),
            (false, true) => (Value::Null, None),
            (false, false) => (Value::Object(rest), None),
        };
        patiently(REPEATED_FOR, || http.request::<Value>(route.method.clone(), &path, &query, body.as_ref()))
            .await
    }

    async fn over_websocket(
        &self,
        operation: &str,
        token: Option<String>,
        fields: Map<String, Value>,
    ) -> Result<Value, ClientError> {
        let pushes = Pushes::Kept { max: 100_000 };
        let (connection, _feed) = match token {
            Some(token) => {
                let (connection, feed, _) =
                    ClientConnection::connect(&self.url, &token, pushes, LIMIT).await?;
                (connection, feed)
            }
            None => ClientConnection::open(&self.url, pushes, LIMIT).await?,
        };
        let response = connection.call::<Value>(operation, &fields, LIMIT).await;
        connection.close().await;
        response
    }
}

/// Adds what a client of secret rooms would compute: a device to a new user, and a group in epoch 1 to a secret room.
fn add_mls_values(operation: &str, response: &mut Value) {
    if operation == "sign_up" {
        let device = FakeDevice::new(&plain(&response["user"]), 1);
        response["key"] = device.key().into();
        response["package"] = device.package(0).into();
        response["last_resort"] = device.package(1).into();
    } else if operation == "create_room" && response["secret"] == true {
        let group = FakeGroup::new(&plain(&response["room"]), 1);
        response["group"] = group.id().into();
        response["welcome"] = welcome(100).into();
        response["message"] = group.message(1, b"ciphertext").into();
        response["commit"] = group.commit(1).into();
    }
}

/// Replaces each `<name/field>` by what is saved there.
pub(super) fn filled(text: &str, number: usize, saved: &Value) -> Result<String, String> {
    let text = numbered(text, number);
    let mut parts = text.split('<');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = part.split_once('>').ok_or_else(|| format!("`<` without `>` in {text}"))?;
        let value =
            saved.pointer(&format!("/{name}")).ok_or_else(|| format!("no line has saved <{name}>"))?;
        result.push_str(&plain(value));
        result.push_str(rest);
    }
    Ok(result)
}

/// A value as JSON, but a string without its quotes.
fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
