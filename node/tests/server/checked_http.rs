//! The HTTP client of these tests: `reqwest`, with each answer checked against the OpenAPI document, and each request
//! that the node has taken.

use std::fmt::Display;

use http::header::{CONTENT_TYPE, HeaderName, HeaderValue};
use http_body_util::BodyExt;
use reqwest::{Body, ClientBuilder, IntoUrl, Method, Response, ResponseBuilderExt};
use serde::Serialize;
use serde_json::Value;

use crate::document::{check, check_error, check_parameter, json_body, named, operation_at, parameters};

#[derive(Clone)]
pub(crate) struct Http(reqwest::Client);

pub(crate) async fn get(url: impl IntoUrl) -> reqwest::Result<Response> {
    Http::new().get(url).send().await
}

impl Http {
    pub(crate) fn new() -> Self {
        Self::with(|builder| builder)
    }

    /// It trusts no certificate authority but those of `settings`, since those of the system take long to read.
    pub(crate) fn with(settings: impl FnOnce(ClientBuilder) -> ClientBuilder) -> Self {
        Self(settings(ClientBuilder::new().tls_certs_only([])).build().unwrap())
    }

    pub(crate) fn request(&self, method: Method, url: impl IntoUrl) -> HttpRequest {
        HttpRequest(self.0.request(method, url))
    }

    pub(crate) fn get(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::GET, url)
    }

    pub(crate) fn head(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::HEAD, url)
    }

    pub(crate) fn post(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::POST, url)
    }

    pub(crate) fn put(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::PUT, url)
    }

    pub(crate) fn patch(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::PATCH, url)
    }

    pub(crate) fn delete(&self, url: impl IntoUrl) -> HttpRequest {
        self.request(Method::DELETE, url)
    }
}

pub(crate) struct HttpRequest(reqwest::RequestBuilder);

impl HttpRequest {
    pub(crate) fn bearer_auth(self, token: impl Display) -> Self {
        Self(self.0.bearer_auth(token))
    }

    pub(crate) fn header(
        self,
        name: impl TryInto<HeaderName, Error: std::fmt::Debug>,
        value: impl TryInto<HeaderValue, Error: std::fmt::Debug>,
    ) -> Self {
        Self(self.0.header(name.try_into().unwrap(), value.try_into().unwrap()))
    }

    pub(crate) fn headers(self, headers: http::HeaderMap) -> Self {
        Self(self.0.headers(headers))
    }

    pub(crate) fn query(self, query: &(impl Serialize + ?Sized)) -> Self {
        Self(self.0.query(query))
    }

    pub(crate) fn json(self, json: &(impl Serialize + ?Sized)) -> Self {
        Self(self.0.json(json))
    }

    pub(crate) fn body(self, body: impl Into<Body>) -> Self {
        Self(self.0.body(body))
    }

    pub(crate) async fn send(self) -> reqwest::Result<Response> {
        let (client, request) = self.0.build_split();
        let request = request?;
        let asked = Asked::of(&request);
        asked.check(client.execute(request).await?).await
    }
}

/// What is kept of a request until its answer comes.
pub(crate) struct Asked {
    method: Method,
    url: reqwest::Url,
    headers: http::HeaderMap,
    json: Option<Value>,
}

impl Asked {
    pub(crate) fn of(request: &reqwest::Request) -> Self {
        let (method, url, headers) =
            (request.method().clone(), request.url().clone(), request.headers().clone());
        let body =
            request.body().and_then(Body::as_bytes).filter(|_| media_type(&headers) == "application/json");
        let json = body.and_then(|body| serde_json::from_slice(body).ok());
        Self { method, url, headers, json }
    }

    /// Hands the answer on as it came. JSON is checked now, the events of a stream when they are read.
    pub(crate) async fn check(self, response: Response) -> reqwest::Result<Response> {
        let what =
            format!("the answer {} to {} {}", response.status().as_u16(), self.method, self.url.path());
        let media_type = media_type(response.headers());
        let Some(schema) = self.answer_schema(&what, &response, &media_type) else { return Ok(response) };
        let (with_url, ()) =
            http::Response::builder().url(response.url().clone()).body(()).unwrap().into_parts();
        let (mut head, mut body) = http::Response::<Body>::from(response).into_parts();
        head.extensions.extend(with_url.extensions);
        if media_type == "text/event-stream" {
            body = checked_events(body);
        } else if schema["format"] != "binary" && media_type.ends_with("json") && self.method != Method::HEAD
        {
            let bytes = body.collect().await?.to_bytes();
            let json: Value = serde_json::from_slice(&bytes).unwrap();
            check(&what, schema, &json);
            if let Some(operation) = self.operation().filter(|_| media_type == "application/problem+json") {
                check_error(operation["operationId"].as_str().unwrap(), &json["title"]);
            }
            body = bytes.into();
        }
        Ok(http::Response::from_parts(head, body).into())
    }

    fn operation(&self) -> Option<&'static Value> {
        let method = self.headers.get("x-http-method-override").and_then(|method| method.to_str().ok());
        operation_at(method.unwrap_or(self.method.as_str()), self.url.path())
    }

    /// `None`: the answer has no body, or is a page, or is not that of a node.
    fn answer_schema(&self, what: &str, response: &Response, media_type: &str) -> Option<&'static Value> {
        let (status, path) = (response.status(), self.url.path());
        let is_refused = status.is_client_error() || status.is_server_error();
        if self.headers.contains_key("access-control-request-method") {
            return None;
        }
        let Some(operation) = self.operation() else {
            let is_api = path.starts_with("/v1/") && !path.starts_with("/v1/docs");
            assert!(is_refused || !is_api, "the OpenAPI document has no route for {what}");
            return (media_type == "application/problem+json").then(|| named("Problem"));
        };
        if !is_refused {
            self.check_request(operation);
        }
        let responses = &operation["responses"];
        let described = responses.get(status.as_str()).or(responses.get("default").filter(|_| is_refused));
        let content =
            described.unwrap_or_else(|| panic!("the OpenAPI document lacks {what}")).get("content")?;
        let family = format!("{}/*", media_type.split('/').next().unwrap());
        let found = [media_type, family.as_str(), "*/*"].into_iter().find_map(|name| content.get(name));
        Some(
            &found.unwrap_or_else(|| panic!("the OpenAPI document lacks `{media_type}` for {what}"))["schema"],
        )
    }

    fn check_request(&self, operation: &Value) {
        let what = format!("the request {} {}", self.method, self.url.path());
        for parameter in parameters(operation).filter(|parameter| parameter["in"] != "path") {
            let name = parameter["name"].as_str().unwrap();
            let text = match parameter["in"] == "header" {
                true => self.headers.get(name).map(|value| String::from_utf8_lossy(value.as_bytes())),
                // An empty field is none.
                false => {
                    self.url.query_pairs().find(|(key, text)| key == name && !text.is_empty()).map(|it| it.1)
                }
            };
            let is_text = parameter["schema"]["type"].to_string().contains("string");
            let value = text.map(|text| {
                serde_json::from_str(&text).ok().filter(|_| !is_text).unwrap_or_else(|| Value::from(&*text))
            });
            check_parameter(&what, parameter, value);
        }
        if let (Some(schema), Some(json)) = (json_body(operation), &self.json) {
            check(&what, schema, json);
        }
    }
}

fn media_type(headers: &http::HeaderMap) -> String {
    let whole = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    whole.split(';').next().unwrap().trim().to_owned()
}

fn checked_events(body: Body) -> Body {
    let mut unread = Vec::new();
    Body::wrap(body.map_frame(move |frame| {
        unread.extend_from_slice(frame.data_ref().map_or(&[][..], |bytes| &bytes[..]));
        let whole = unread.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
        let lines = String::from_utf8(unread.drain(..whole).collect()).unwrap();
        for data in lines.lines().filter_map(|line| line.strip_prefix("data: ")) {
            check("an event of a stream", named("StreamData"), &serde_json::from_str(data).unwrap());
        }
        frame
    }))
}
