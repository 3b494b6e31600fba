//! The routes of the second factor.

use serde_json::{Value, json};

use super::Row;

pub(super) fn rows() -> Vec<Row> {
    let post = |end: &str, name: &'static str, body: Value| -> Row {
        ("POST", format!("/v1/me/second-factor{end}"), Some(body.clone()), name, body)
    };
    let both = json!({"password": "a", "code": "1"});
    vec![
        ("GET", "/v1/me/second-factor".into(), None, "second_factor", json!({})),
        post("", "begin_second_factor", json!({"password": "a"})),
        post("/confirm", "confirm_second_factor", json!({"code": "1"})),
        post("/recovery-codes", "renew_recovery_codes", both.clone()),
        post("/end", "end_second_factor", both),
        (
            "DELETE",
            "/v1/accounts/jun/second-factor".into(),
            None,
            "remove_second_factor",
            json!({"user": "jun"}),
        ),
    ]
}
