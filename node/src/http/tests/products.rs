//! The routes of products' servers, buttons, own webhooks and live messages.

use super::*;
use crate::client::RequestSource;

pub(super) fn rows() -> Vec<Row> {
    let (room, at) = (format!("/v1/server/rooms/{ROOM}"), format!("/v1/rooms/{ROOM}/messages/7"));
    let (of_room, of_member) = (json!({"room": ROOM}), json!({"room": ROOM, "user": "jun"}));
    let (of_message, none) = (json!({"room": ROOM, "seq": 7}), json!({}));
    let row = |method: &'static str, path: &str, name: &'static str, in_path: &Value, body: Option<Value>| {
        let mut fields = in_path.as_object().unwrap().clone();
        fields.extend(body.iter().flat_map(|body| body.as_object().unwrap().clone()));
        (method, path.to_owned(), body, name, Value::Object(fields))
    };
    let commands = json!({"commands": [{"name": "help", "description": "Helps"}]});
    vec![
        row("GET", "/v1/server-keys", "server_keys", &none, None),
        row("DELETE", &format!("/v1/server-keys/{ROOM}"), "revoke_server_key", &json!({"id": ROOM}), None),
        row("POST", "/v1/server/users", "server_user", &none, Some(json!({"subject": "7"}))),
        row("DELETE", "/v1/server/users/jun", "server_delete_user", &json!({"user": "jun"}), None),
        row(
            "GET",
            "/v1/server/rooms?field=n&value=7",
            "server_rooms",
            &json!({"field": "n", "value": "7"}),
            None,
        ),
        row("POST", "/v1/server/rooms", "server_room", &none, Some(json!({"key": "k", "title": "T"}))),
        row("PATCH", &room, "server_set_room", &of_room, Some(json!({"custom": {"a": [1]}}))),
        row("POST", &format!("{room}/members/jun"), "server_add_member", &of_member, None),
        row("DELETE", &format!("{room}/members/jun"), "server_remove_member", &of_member, None),
        row(
            "POST",
            &format!("{room}/messages"),
            "server_send",
            &of_room,
            Some(json!({"cid": "c", "text": "t"})),
        ),
        row("POST", &format!("{at}/presses"), "press", &of_message, Some(json!({"cid": "c", "button": "b"}))),
        row("POST", "/v1/me/commands", "set_commands", &none, Some(commands)),
        row("GET", &format!("/v1/rooms/{ROOM}/commands"), "commands", &of_room, None),
        row("POST", "/v1/me/webhook", "set_my_webhook", &none, Some(json!({"url": "https://a.example"}))),
        row("GET", "/v1/me/webhook", "my_webhook", &none, None),
        row("DELETE", "/v1/me/webhook", "delete_my_webhook", &none, None),
        row("POST", &format!("{at}/parts"), "append", &of_message, Some(json!({"offset": 3, "text": "t"}))),
        row("POST", &format!("{at}/finish"), "finish", &of_message, Some(json!({"offset": 4}))),
        row("GET", &format!("{at}/live"), "live_text", &of_message, None),
        row("POST", &format!("{at}/stop"), "ask_to_stop", &of_message, None),
    ]
}

#[actix_web::test]
async fn a_request_with_an_origin_is_that_of_a_page() {
    let fixture = fixture();
    fixture.ask(get("/v1/connect")).await;
    assert_eq!(fixture.only_request().0.source, RequestSource::Program);
    let from_page = get("/v1/connect").insert_header((header::ORIGIN, "http://a.example:7300"));
    fixture.ask(from_page).await;
    assert_eq!(fixture.only_request().0.source, RequestSource::Page);
}
