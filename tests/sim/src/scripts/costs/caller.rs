//! Sends the requests of the table: over HTTP by the routes of the OpenAPI document, or else over a WebSocket.

use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientConnection, ClientError, DocumentedRoute, HttpClient, Pushes, Routes};
use madang_loadtest::scripted_request::{ScriptedRequest, plain};
use madang_test_support::mls::{FakeDevice, FakeGroup, welcome};
use madang_tests::people::LIMIT;
use serde_json::{Map, Value};
use totp_rs::Totp;

use crate::script::secs;

/// For how long a request is repeated after temporary errors, such as a rate limit.
const REPEATED_FOR: Duration = secs(3);

pub(super) struct Caller {
    url: String,
    http: HttpClient,
    routes: Routes,
}

impl Caller {
    pub(super) async fn new(url: String) -> Self {
        let http = HttpClient::new(&url, LIMIT).expect("an HTTP client");
        let routes = http.routes().await.expect("the OpenAPI document");
        Self { url, http, routes }
    }

    /// Returns the response, or what went wrong. That of `begin_second_factor` also gets the `code` that an app would show.
    pub(super) async fn call(
        &self,
        request: &ScriptedRequest,
        number: usize,
        saved: &Value,
    ) -> Result<Value, String> {
        let token = request.token(number, &[saved]).map_err(|error| error.to_string())?;
        let fields = request.filled_fields(number, &[saved]).map_err(|error| error.to_string())?;
        let response = match self.routes.get(&request.operation).filter(|route| route.is_command) {
            Some(route) => self.over_http(route, token, &fields).await,
            None => self.over_websocket(&request.operation, token, &fields).await,
        };
        let mut response =
            response.map_err(|error| format!("{error}; the request was {}", Value::Object(fields)))?;
        if request.operation == "begin_second_factor" {
            let app = Totp::from_url(plain(&response["uri"])).map_err(|error| error.to_string())?;
            response["code"] = app.generate_current().to_string().into();
        }
        add_mls_values(&request.operation, &mut response);
        Ok(response)
    }

    async fn over_http(
        &self,
        route: &DocumentedRoute,
        token: Option<String>,
        fields: &Map<String, Value>,
    ) -> Result<Value, ClientError> {
        let http = token.map_or_else(|| self.http.clone(), |token| self.http.with_token(&token));
        patiently(REPEATED_FOR, || http.call_route(route, fields, Vec::new())).await
    }

    async fn over_websocket(
        &self,
        operation: &str,
        token: Option<String>,
        fields: &Map<String, Value>,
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
        let response = connection.call::<Value>(operation, fields, LIMIT).await;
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
