//! One method of one path: what OpenAPI calls an operation.

use std::collections::BTreeMap;

use madang_protocol::ErrorKind;
use madang_protocol::operation::Repeatable;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::row_comment::on_closed_servers;
use super::schema::{binary, named, text, unmarked, with};
use crate::http::{PlainRoute, Route};

/// The name of the bearer token in the document.
pub(super) const TOKEN: &str = "token";
pub(super) const JSON: &str = "application/json";
pub(super) const PROBLEM: &str = "application/problem+json";
pub(super) const TEXT: &str = "text/plain";
pub(super) const BYTES: &str = "application/octet-stream";

/// A real request of an operation with all its fields, wherever HTTP has them, and the response.
#[derive(Deserialize)]
pub(super) struct ApiExample {
    request: Map<String, Value>,
    response: Value,
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Endpoint {
    #[serde(skip)]
    pub(super) method: &'static str,
    /// Of a webhook: its name.
    #[serde(skip)]
    pub(super) path: &'static str,
    operation_id: &'static str,
    tags: [&'static str; 1],
    summary: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    description: String,
    /// Written even if it is empty, so that a reader can tell a public route from a forgotten entry.
    security: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    parameters: Vec<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    request_body: Option<Value>,
    responses: BTreeMap<String, Value>,
    #[serde(rename = "x-websocket", skip_serializing_if = "std::ops::Not::not")]
    is_command: bool,
    /// `true`, or the field with which a request is safe to retry.
    #[serde(rename = "x-repeatable", skip_serializing_if = "Option::is_none")]
    repeatable: Option<Value>,
}

impl Endpoint {
    pub(super) fn of_operation(route: &'static Route) -> Self {
        let repeatable = match route.operation.repeatable() {
            Repeatable::No => None,
            Repeatable::Yes => Some(json!(true)),
            Repeatable::With(field) => Some(json!(field)),
        };
        Self {
            is_command: true,
            repeatable,
            ..Self::new(route.method.as_str(), route.path, route.operation.name())
        }
    }

    pub(super) fn plain(route: PlainRoute) -> Self {
        Self::new(route.method(), route.path(), route.name())
            .described(on_closed_servers(route.closed_rule()).unwrap_or_default())
    }

    /// A route of the node. It needs a token, and fails with a problem document. The fields in its path are texts.
    fn new(method: &'static str, path: &'static str, operation_id: &'static str) -> Self {
        let security = vec![json!({ TOKEN: [] })];
        let endpoint = Self { method, path, operation_id, security, ..Self::default() };
        let names = path.split(['{', '}']).skip(1).step_by(2);
        let endpoint = names.fold(endpoint, |endpoint, name| endpoint.in_path(name, text("")));
        endpoint.returns(
            "default",
            "an error from the protocol's table of errors",
            [(PROBLEM, named("Problem"))],
        )
    }

    /// What the node posts to other programs.
    pub(super) fn webhook(name: &'static str) -> Self {
        Self { method: "POST", path: name, operation_id: name, ..Self::default() }
    }

    pub(super) fn about(self, chapter: &'static str, summary: &str) -> Self {
        Self { tags: [tag(chapter)], summary: summary.to_owned(), ..self }
    }

    pub(super) fn described(self, description: String) -> Self {
        Self { description, ..self }
    }

    pub(super) fn public(self) -> Self {
        Self { security: Vec::new(), ..self }
    }

    /// It needs another bearer than a token.
    pub(super) fn needs(self, scheme: &str) -> Self {
        Self { security: vec![json!({ scheme: [] })], ..self }
    }

    /// There is also a way without a bearer.
    pub(super) fn or_without_bearer(mut self) -> Self {
        self.security.push(json!({}));
        self
    }

    pub(super) fn in_path(mut self, name: &str, schema: Value) -> Self {
        self.parameters.retain(|known| known.get("name").is_none_or(|known| known != name));
        self.parameter("path", name, schema)
    }

    pub(super) fn query(self, name: &str, schema: Value) -> Self {
        self.parameter("query", name, schema)
    }

    pub(super) fn header(self, name: &str, schema: Value) -> Self {
        self.parameter("header", name, schema)
    }

    /// A server key can run it as a user.
    pub(super) fn for_named_user(self) -> Self {
        self.header(
            "Madang-User?",
            super::schema::text("Only with a server key: the user of the product as whom it acts."),
        )
    }

    /// Its body, by media type.
    pub(super) fn takes<const N: usize>(self, body: [(&str, Value); N]) -> Self {
        Self { request_body: Some(json!({ "required": true, "content": content(body) })), ..self }
    }

    pub(super) fn may_take<const N: usize>(self, body: [(&str, Value); N]) -> Self {
        Self { request_body: Some(json!({ "content": content(body) })), ..self }
    }

    pub(super) fn returns<const N: usize>(
        mut self,
        status: impl ToString,
        about: &str,
        body: [(&str, Value); N],
    ) -> Self {
        let response = match N {
            0 => json!({ "description": about }),
            _ => json!({ "description": about, "content": content(body) }),
        };
        self.responses.insert(status.to_string(), response);
        self
    }

    /// Generators know bytes only as `application/octet-stream`, so that is listed beside `media_type`.
    pub(super) fn returns_bytes(self, status: u16, about: &str, media_type: &str) -> Self {
        self.returns(status, about, [(media_type, binary()), (BYTES, binary())])
    }

    /// Errors that it returns with this status. `x-errors` has their names for programs.
    pub(super) fn fails(mut self, status: impl ToString, about: &str, errors: &[ErrorKind]) -> Self {
        let names: Vec<_> = errors.iter().map(|kind| kind.name()).collect();
        let body = content([(PROBLEM, named("Problem"))]);
        let response = json!({ "description": about, "content": body, "x-errors": names });
        self.responses.insert(status.to_string(), response);
        self
    }

    /// Adds the example to its parameters, its body, and its response with this status.
    pub(super) fn with_example(mut self, status: u16, example: ApiExample) -> Self {
        let ApiExample { mut request, response } = example;
        for parameter in &mut self.parameters {
            let name = parameter.get("name").and_then(Value::as_str);
            if let Some(value) = name.and_then(|name| request.remove(name)) {
                *parameter = with(parameter.take(), "example", value);
            }
        }
        let request = (self.request_body.as_mut(), Value::Object(request));
        for (body, example) in [request, (self.responses.get_mut(&status.to_string()), response)] {
            if let Some(json) = body.and_then(|body| body.pointer_mut("/content/application~1json")) {
                *json = with(json.take(), "example", example);
            }
        }
        self
    }

    fn parameter(mut self, place: &str, name: &str, schema: Value) -> Self {
        let (name, required) = unmarked(name);
        self.parameters.push(json!({ "name": name, "in": place, "required": required, "schema": schema }));
        self
    }
}

/// The tag of a chapter. Generated clients name their modules after the tags, so a tag stays when its chapter is renamed.
pub(super) fn tag(chapter: &'static str) -> &'static str {
    match chapter {
        "Moderation" => "Keeping rooms",
        "Staff" => "Safety",
        "Account-wide webhook" => "One webhook for all rooms",
        same => same,
    }
}

fn content<const N: usize>(body: [(&str, Value); N]) -> Value {
    body.into_iter().map(|(media_type, schema)| (media_type, json!({ "schema": schema }))).collect()
}
