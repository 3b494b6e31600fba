//! Reads the SEND frame.

use std::collections::BTreeMap;

use madang_model::id::UserId;
use madang_protocol::ApiError;
use madang_protocol::custom::Custom;
use serde::Serialize;
use serde_json::value::to_raw_value;
use serde_json::{Map, Value, json};

use super::frame::ClientFrame;
use super::subscriptions::{room_behind, room_of};

const JSON: &str = "application/json";

/// The request of the operation `send`.
#[derive(Serialize)]
pub(super) struct StompSend {
    #[serde(flatten)]
    fields: Map<String, Value>,
    /// As it was written.
    #[serde(skip_serializing_if = "Option::is_none")]
    custom: Option<Custom>,
}

/// Reads the frame. `made_up` is the cid of a message that has none.
pub(super) fn send_request(frame: &ClientFrame, made_up: String) -> Result<StompSend, ApiError> {
    if frame.header("transaction").is_some() {
        return Err(transaction());
    }
    let room = room_of(frame.header("destination").unwrap_or_default())?;
    let text = std::str::from_utf8(&frame.body)
        .map_err(|_| ApiError::bad_request("the body of SEND is not UTF-8"))?;
    let is_json = frame
        .header("content-type")
        .and_then(|kind| kind.get(..JSON.len()))
        .is_some_and(|begin| begin.eq_ignore_ascii_case(JSON));
    let mut message =
        if is_json { message_of(text)? } else { Map::from_iter([("text".to_owned(), text.into())]) };
    let cid = message.remove("cid").or_else(|| frame.header("cid").map(Value::from));
    message.insert("cid".to_owned(), cid.unwrap_or_else(|| made_up.into()));
    message.insert("room".to_owned(), room.to_string().into());
    message.entry("text").or_insert_with(|| "".into());
    let custom = match message.remove("custom") {
        Some(_) => Custom::written_in(&frame.body)?,
        None => None,
    };
    Ok(StompSend { fields: message, custom })
}

/// The request of the operation `signal`, if the frame is one.
pub(super) fn signal_request(frame: &ClientFrame) -> Option<Value> {
    let room = room_behind("/signal/", frame.header("destination")?)?;
    // The session refuses a count that is no number.
    let count = frame
        .header("count")
        .map(|count| count.parse::<u64>().map_or_else(|_| Value::from(count), Value::from));
    Some(json!({ "room": room, "kind": String::from_utf8_lossy(&frame.body).trim(), "count": count }))
}

/// The error for everything that belongs to a transaction.
pub(super) fn transaction() -> ApiError {
    ApiError::bad_request("there are no transactions: send each message by itself, and ask for a receipt")
}

/// A JSON body: the fields of `send`, or only its text.
fn message_of(body: &str) -> Result<Map<String, Value>, ApiError> {
    match serde_json::from_str(body) {
        Ok(Value::Object(fields)) => Ok(fields),
        Ok(Value::String(text)) => Ok(Map::from_iter([("text".to_owned(), text.into())])),
        Ok(_) => Err(ApiError::bad_request("the body of SEND is neither an object nor a text")),
        Err(error) => Err(ApiError::bad_request(format!("the body of SEND is no JSON: {error}"))),
    }
}

/// A command for the session. It is no tree, which would change the numbers in `custom`.
pub(super) fn command_text(id: u64, operation: &str, request: &impl Serialize) -> String {
    let fields = [("id", to_raw_value(&id)), (operation, to_raw_value(request))];
    // Cannot fail for these types.
    let command: BTreeMap<_, _> =
        fields.into_iter().filter_map(|(name, value)| Some((name, value.ok()?))).collect();
    serde_json::to_string(&command).unwrap_or_default()
}

/// The operation that a SEND of this user is: a server key speaks as a member, or as the system.
pub(super) fn send_operation(user: Option<&str>) -> &'static str {
    if user == Some(UserId::of_server().as_str()) { "server_send" } else { "send" }
}
