//! The routes of people and of staff, each with the equivalent command.

use serde_json::{Value, json};

use super::{ROOM, Row};

/// Builds a row of the table.
fn row(method: &'static str, path: &str, body: Option<Value>, name: &'static str, fields: Value) -> Row {
    (method, path.to_owned(), body, name, fields)
}

pub(super) fn rows() -> Vec<Row> {
    let in_room = |end: &str| format!("/v1/rooms/{ROOM}/{end}");
    let (jun, of_room) = (json!({"user": "jun"}), json!({"room": ROOM}));
    let seq = json!({"seq": 9});
    vec![
        row("POST", &in_room("received"), Some(seq), "mark_received", json!({"room": ROOM, "seq": 9})),
        row("GET", &in_room("receipts"), None, "receipts", of_room.clone()),
        row("GET", "/v1/me/unread", None, "unread", json!({})),
        row("GET", "/v1/me/invitations", None, "invitations", json!({})),
        row("POST", &in_room("decline"), None, "decline", of_room),
        row("GET", "/v1/me/contacts?limit=5", None, "contacts", json!({"limit": 5})),
        row("POST", "/v1/me/contacts/jun", None, "request_contact", jun.clone()),
        row("POST", "/v1/me/contacts/jun/accept", None, "accept_contact", jun.clone()),
        row("POST", "/v1/me/contacts/jun/decline", None, "decline_contact", jun.clone()),
        row("DELETE", "/v1/me/contacts/jun", None, "remove_contact", jun.clone()),
        row("GET", "/v1/me/blocks?next=x", None, "blocks", json!({"next": "x"})),
        row("POST", "/v1/me/blocks/jun", None, "block", jun.clone()),
        row("DELETE", "/v1/me/blocks/jun", None, "unblock", jun),
        row(
            "GET",
            "/v1/users?prefix=ju%20n&limit=5",
            None,
            "find_users",
            json!({"prefix": "ju n", "limit": 5}),
        ),
        row("GET", "/v1/me/privacy", None, "privacy", json!({})),
        row(
            "PATCH",
            "/v1/me/privacy",
            Some(json!({"findable": false})),
            "set_privacy",
            json!({"findable": false}),
        ),
        row("POST", "/v1/me/focus", Some(json!({"room": ROOM})), "focus", json!({"room": ROOM})),
        row("POST", "/v1/me/push", Some(json!({"type": "page"})), "subscribe", json!({"type": "page"})),
        row("DELETE", "/v1/me/push", None, "unsubscribe", json!({})),
        row("GET", "/v1/me/notifications", None, "notification_settings", json!({})),
        row(
            "PATCH",
            "/v1/me/notifications",
            Some(json!({"show": "sender"})),
            "set_notification_settings",
            json!({"show": "sender"}),
        ),
        row(
            "POST",
            "/v1/me/notifications/shown",
            Some(json!({"id": "n1"})),
            "notification_shown",
            json!({"id": "n1"}),
        ),
        row("GET", "/v1/me/inbox?limit=5", None, "inbox", json!({"limit": 5})),
        row("POST", "/v1/me/inbox/read", Some(json!({"tags": ["t"]})), "read_inbox", json!({"tags": ["t"]})),
        row(
            "POST",
            "/v1/reports",
            Some(json!({"user": "jun", "reason": "spam"})),
            "report",
            json!({"user": "jun", "reason": "spam"}),
        ),
        row("GET", "/v1/reports?state=taken", None, "reports", json!({"state": "taken"})),
        row(
            "PATCH",
            &format!("/v1/reports/{ROOM}"),
            Some(json!({"state": "resolved", "note": "n"})),
            "move_report",
            json!({"report": ROOM, "state": "resolved", "note": "n"}),
        ),
        row("GET", "/v1/staff", None, "staff", json!({})),
        row(
            "POST",
            "/v1/staff/jun",
            Some(json!({"role": "moderator"})),
            "appoint",
            json!({"user": "jun", "role": "moderator"}),
        ),
        row(
            "POST",
            "/v1/suspensions/jun",
            Some(json!({"for_ms": 5, "reason": "r"})),
            "suspend",
            json!({"user": "jun", "for_ms": 5, "reason": "r"}),
        ),
        row("DELETE", "/v1/suspensions/jun", None, "restore", json!({"user": "jun"})),
        row("GET", "/v1/suspensions?limit=5", None, "suspensions", json!({"limit": 5})),
        row("GET", "/v1/audit?limit=5", None, "audit", json!({"limit": 5})),
        row("GET", "/v1/sign-up", None, "sign_up_policy", json!({})),
        row(
            "POST",
            "/v1/me/delete",
            Some(json!({"password": "correct horse"})),
            "delete_account",
            json!({"password": "correct horse"}),
        ),
        row(
            "POST",
            "/v1/sign-up/invitations",
            Some(json!({"for_ms": 5, "uses_max": 2})),
            "invite_to_sign_up",
            json!({"for_ms": 5, "uses_max": 2}),
        ),
        row("GET", "/v1/sign-up/invitations", None, "sign_up_invitations", json!({})),
        row("POST", "/v1/me/bots", Some(json!({"bot": "ci"})), "create_bot", json!({"bot": "ci"})),
        row("GET", "/v1/me/bots", None, "bots", json!({})),
        row("DELETE", "/v1/me/bots/ci", None, "delete_bot", json!({"bot": "ci"})),
        row(
            "POST",
            "/v1/me/bots/ci/tokens",
            Some(json!({"scopes": ["read"]})),
            "create_bot_token",
            json!({"bot": "ci", "scopes": ["read"]}),
        ),
        row("GET", "/v1/me/bots/ci/tokens", None, "bot_tokens", json!({"bot": "ci"})),
        row(
            "DELETE",
            &format!("/v1/me/bots/ci/tokens/{ROOM}"),
            None,
            "revoke_bot_token",
            json!({"bot": "ci", "session": ROOM}),
        ),
        row(
            "POST",
            &format!("/v1/rooms/{ROOM}/webhooks"),
            Some(json!({"name": "CI"})),
            "create_webhook",
            json!({"room": ROOM, "name": "CI"}),
        ),
        row("GET", &format!("/v1/rooms/{ROOM}/webhooks"), None, "webhooks", json!({"room": ROOM})),
        row(
            "DELETE",
            &format!("/v1/rooms/{ROOM}/webhooks/{ROOM}"),
            None,
            "delete_webhook",
            json!({"room": ROOM, "webhook": ROOM}),
        ),
        row(
            "POST",
            &format!("/v1/rooms/{ROOM}/webhooks/{ROOM}/resume"),
            None,
            "resume_webhook",
            json!({"room": ROOM, "webhook": ROOM}),
        ),
        row(
            "DELETE",
            &format!("/v1/sign-up/invitations/{ROOM}"),
            None,
            "revoke_sign_up_invitation",
            json!({"link": ROOM}),
        ),
        row("GET", "/v1/accounts?search=kim&limit=5", None, "accounts", json!({"search": "kim", "limit": 5})),
        row("GET", "/v1/accounts/jun", None, "account", json!({"user": "jun"})),
        row(
            "DELETE",
            &format!("/v1/accounts/jun/sessions/{ROOM}"),
            None,
            "end_session",
            json!({"user": "jun", "session": ROOM}),
        ),
        row("POST", "/v1/accounts/jun/password", None, "renew_password", json!({"user": "jun"})),
        row("GET", "/v1/all-rooms?search=yard", None, "all_rooms", json!({"search": "yard"})),
        row(
            "GET",
            &format!("/v1/all-rooms/{ROOM}?limit=5"),
            None,
            "inspect_room",
            json!({"room": ROOM, "limit": 5}),
        ),
        row("GET", "/v1/tunables", None, "tunables", json!({})),
        row(
            "PATCH",
            "/v1/tunables",
            Some(json!({"name": "joins.per_s", "value": 5})),
            "tune",
            json!({"name": "joins.per_s", "value": 5}),
        ),
    ]
}
