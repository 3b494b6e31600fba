//! Checks what the tests send and get against the OpenAPI document. [`crate::client`] does it for WebSocket, and
//! [`crate::checked_http`] for HTTP. Of requests only those count that the node has taken.

mod schema;

use std::collections::HashMap;
use std::sync::LazyLock;

use madang_protocol::Operation;
use serde_json::{Map, Value, json};

use schema::fits;

pub(crate) static DOCUMENT: LazyLock<Value> = LazyLock::new(madang_node::http::document);

/// The operations of the document by their ids.
static OPERATIONS: LazyLock<HashMap<&str, &Value>> = LazyLock::new(|| {
    let methods = fields(&DOCUMENT["paths"]).flat_map(|(_, methods)| fields(methods));
    methods.map(|(_, operation)| (operation["operationId"].as_str().unwrap(), operation)).collect()
});

pub(crate) fn named(name: &str) -> &'static Value {
    DOCUMENT["components"]["schemas"].get(name).unwrap_or_else(|| panic!("there is no schema {name}"))
}

#[track_caller]
pub(crate) fn check(what: &str, schema: &Value, value: &Value) {
    if let Err(mismatch) = fits(schema, value) {
        panic!("the OpenAPI document refuses {what}: {mismatch}\n{value}");
    }
}

/// Checks an object that came over WebSocket.
pub(crate) fn check_frame(object: &Value) {
    let said: Vec<_> = fields(object).filter(|(name, _)| *name != "id").collect();
    match said[..] {
        // A ping.
        [] => {}
        [(name, error)] if name == "error" => check("an error", named("CommandError"), error),
        [(name, answer)] if object.get("id").is_some() => {
            let schema = match OPERATIONS.get(name.as_str()) {
                Some(operation) => {
                    &fields(&operation["responses"]).next().unwrap().1["content"]["application/json"]["schema"]
                }
                None => named(&Operation::from_name(name).unwrap().response_schema().0),
            };
            check(&format!("the answer to `{name}`"), schema, answer);
        }
        _ => check("a push", named("Push"), object),
    }
}

/// Checks the fields of a command over WebSocket, which stand together wherever HTTP has them.
pub(crate) fn check_command(name: &str, command: &Value) {
    let what = format!("the command `{name}`");
    let operation = match name {
        "connect" => return check(&what, named("Connect"), command),
        "renew_token" => return check(&what, named("RenewToken"), command),
        "watch" | "unwatch" | "follow" => {
            return check(&what, &json!(Operation::from_name(name).unwrap().request_schema()), command);
        }
        _ => OPERATIONS[name],
    };
    let mut body = command.as_object().cloned().unwrap_or_default();
    for parameter in parameters(operation).filter(|parameter| parameter["in"] != "header") {
        check_parameter(&what, parameter, body.remove(parameter["name"].as_str().unwrap()));
    }
    let none = json!({ "type": "object" });
    check(&what, json_body(operation).unwrap_or(&none), &Value::Object(body));
}

/// Checks that the row of an operation lists an error that a test has received. Other routes list no errors.
pub(crate) fn check_error(name: &str, error: &Value) {
    let Some(operation) = OPERATIONS.get(name).filter(|operation| operation["x-websocket"] == true) else {
        return;
    };
    let lists = fields(&operation["responses"]).filter_map(|(_, response)| response["x-errors"].as_array());
    assert!(
        lists.flatten().any(|listed| listed == error),
        "`{name}` has returned {error}: add it to `Errors:` of its row in the table of operations"
    );
}

/// The operation with this method and path.
pub(crate) fn operation_at(method: &str, path: &str) -> Option<&'static Value> {
    let segments = |path: &'_ str| -> Vec<String> {
        path.split('/').filter(|segment| !segment.is_empty()).map(str::to_owned).collect()
    };
    let asked = segments(path);
    let is_asked = |template: &str| {
        let known = segments(template);
        known.len() == asked.len()
            && known.iter().zip(&asked).all(|(known, asked)| known == asked || known.starts_with('{'))
    };
    // `{` sorts behind letters, so a path without a field comes first.
    let (_, methods) = fields(&DOCUMENT["paths"]).find(|(template, _)| is_asked(template))?;
    let same = match method {
        "HEAD" => "get",
        "GET" => "head",
        _ => "",
    };
    methods.get(method.to_lowercase()).or_else(|| methods.get(same))
}

pub(crate) fn parameters(operation: &Value) -> impl Iterator<Item = &Value> {
    operation["parameters"].as_array().into_iter().flatten()
}

pub(crate) fn check_parameter(what: &str, parameter: &Value, value: Option<Value>) {
    let what = format!("{} of {what}", parameter["name"]);
    match value {
        Some(value) => check(&what, &parameter["schema"], &value),
        None => assert_eq!(parameter["required"], false, "the OpenAPI document requires {what}"),
    }
}

pub(crate) fn json_body(operation: &Value) -> Option<&Value> {
    operation["requestBody"]["content"]["application/json"].get("schema")
}

fn fields(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flat_map(Map::iter)
}
