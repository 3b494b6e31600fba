//! The routes of secret rooms.

use serde_json::{Value, json};

use super::{ROOM, Row};

pub(super) fn rows() -> Vec<Row> {
    let post = |end: &str, name: &'static str, body: Value| -> Row {
        let mut fields = body.clone();
        fields["room"] = json!(ROOM);
        ("POST", format!("/v1/rooms/{ROOM}/{end}"), Some(body), name, fields)
    };
    let devices = json!({"jun": ["BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="]});
    let packages = json!({"batch": 1, "packages": ["AAE="], "last_resort": "AAI="});
    vec![
        ("GET", "/v1/me/secret-device".into(), None, "secret_device", json!({})),
        ("POST", "/v1/me/key-packages".into(), Some(packages.clone()), "publish_key_packages", packages),
        ("GET", format!("/v1/rooms/{ROOM}/secret"), None, "secret_room", json!({"room": ROOM})),
        post("key-packages", "claim_key_packages", json!({"previous": 4, "devices": devices})),
        post("commits", "commit", json!({"cid": "k", "previous": 4, "roster": devices, "commit": "AAE="})),
        (
            "GET",
            format!("/v1/rooms/{ROOM}/commits/4"),
            None,
            "secret_commit",
            json!({"room": ROOM, "seq": 4}),
        ),
        post("secret-messages", "secret_send", json!({"cid": "c", "data": "AAE=", "target": 5})),
    ]
}
