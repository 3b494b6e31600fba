//! FCM's two requests, checked with the account's public key, and its answers.

use std::io::Write;

use aws_lc_rs::encoding::AsDer;
use aws_lc_rs::rsa::KeySize;
use aws_lc_rs::signature::{KeyPair, RSA_PKCS1_2048_8192_SHA256};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use madang_model::row::PushAddress;
use madang_test_support::push_service::{Answer, PushService, Received, read_token};
use proptest::prelude::*;

use super::*;
use crate::push_services::tests::push_to;

/// A service account as Google's console makes it, and its public key.
fn account(token_uri: String) -> (tempfile::NamedTempFile, Vec<u8>) {
    let key = aws_lc_rs::rsa::KeyPair::generate(KeySize::Rsa2048).unwrap();
    let der = key.as_der().unwrap();
    let pem = format!(
        "-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n",
        STANDARD.encode(der.as_ref())
    );
    let account = json!({
        "type": "service_account",
        "project_id": "chat",
        "private_key_id": "1",
        "private_key": pem,
        "client_email": "madang@chat.example",
        "token_uri": token_uri,
    });
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(account.to_string().as_bytes()).unwrap();
    (file, key.public_key().as_ref().to_vec())
}

async fn client(
    answer: impl Fn(&Received) -> Answer + Send + Sync + 'static,
) -> (PushService, FcmClient, Vec<u8>) {
    let service = PushService::start(answer).await;
    let (file, public_key) = account(service.url("/token"));
    let settings = PushSettings {
        fcm_account_file: file.path().to_owned(),
        fcm_url: service.url(""),
        ..PushSettings::default()
    };
    (service, FcmClient::new(&settings).unwrap().unwrap(), public_key)
}

fn says(status: u16, body: &Value) -> Answer {
    (status, Vec::new(), body.to_string())
}

fn access(token: &str) -> Answer {
    says(200, &json!({ "access_token": token, "expires_in": 3_599, "token_type": "Bearer" }))
}

#[tokio::test]
async fn a_message_has_data_only_and_the_access_token_is_kept() {
    let (mut service, fcm, public_key) = client(|request| match request.path.as_str() {
        "/token" => access("first"),
        _ => says(200, &json!({ "name": "projects/chat/messages/1" })),
    })
    .await;
    assert_eq!(fcm.send(&push_to(PushAddress::Page), "phone").await, PushOutcome::Taken);
    assert_eq!(fcm.send(&push_to(PushAddress::Page), "phone").await, PushOutcome::Taken);

    let request = service.next().await;
    assert_eq!(request.path, "/token");
    let form: Vec<(String, String)> = form_urlencoded::parse(&request.body).into_owned().collect();
    assert_eq!(form[0].1, GRANT);
    let (header, claims) = read_token(&form[1].1, &RSA_PKCS1_2048_8192_SHA256, &public_key);
    assert_eq!(header["alg"], "RS256");
    assert_eq!((&claims["iss"], &claims["scope"]), (&"madang@chat.example".into(), &SCOPE.into()));
    assert_eq!(claims["aud"], service.url("/token"));
    assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), 3_600);

    for _ in 0..2 {
        let request = service.next().await;
        assert_eq!(request.path, "/v1/projects/chat/messages:send");
        assert_eq!(request.header("authorization"), "Bearer first");
        let message = &request.json()["message"];
        assert_eq!(message["token"], "phone");
        assert_eq!(message["android"], json!({ "priority": "HIGH", "ttl": "259200s" }));
        assert!(message.get("notification").is_none());
        let data = message["data"].as_object().unwrap();
        assert!(data.values().all(Value::is_string), "{data:?}");
        let shown = ["title", "body", "badge", "seq", "url", "lang"].map(|name| data[name].as_str().unwrap());
        assert_eq!(shown, ["Minji", "점심 먹을래?", "3", "17", "/#01JROOM/17", "ko"]);
        assert_eq!(data["message"], data["body"]);
    }
}

#[test]
fn a_long_text_fits_under_both_of_its_names() {
    let mut push = push_to(PushAddress::Page);
    push.text.body = "가".repeat(5_000);
    let sent = message(&push, "phone");
    assert!(sent.len() <= DATA_BYTES_MAX, "{} bytes", sent.len());
    let sent: Value = serde_json::from_str(&sent).unwrap();
    let [body, beginning] = ["body", "message"].map(|name| sent["message"]["data"][name].as_str().unwrap());
    assert!(beginning.len() > 900 && body.starts_with(beginning.trim_end_matches('…')), "{sent}");
}

#[test]
fn only_what_is_shown_is_urgent_and_changes_have_a_channel_of_their_own() {
    use madang_actors::session::views::NotificationChange::{Closed, Replaced};
    let sent = |change| {
        let push = PushMessage { change, ..push_to(PushAddress::Page) };
        let sent: Value = serde_json::from_str(&message(&push, "phone")).unwrap();
        let sent = &sent["message"];
        json!([
            sent["android"]["priority"],
            sent["data"]["silent"],
            sent["data"]["closed"],
            sent["data"]["channelId"]
        ])
    };
    assert_eq!(sent(None), json!(["HIGH", null, null, "default"]));
    assert_eq!(sent(Some(Replaced)), json!(["HIGH", "true", null, "changes"]));
    assert_eq!(sent(Some(Closed)), json!(["NORMAL", "true", "true", "changes"]));
}

#[test]
fn only_a_repeat_that_rings_takes_the_place_of_the_one_that_google_keeps() {
    use madang_actors::session::views::NotificationChange::Replaced;
    let key = |is_repeat, change| {
        let push = PushMessage { is_repeat, change, ..push_to(PushAddress::Page) };
        let mut sent: Value = serde_json::from_str(&message(&push, "phone")).unwrap();
        sent["message"]["android"]["collapse_key"].take()
    };
    assert_eq!(key(true, None), hashed("phone", "room-01JROOM"));
    assert_eq!([key(false, None), key(true, Some(Replaced))], [Value::Null, Value::Null]);
}

#[tokio::test]
async fn an_access_token_that_google_ended_is_replaced_once() {
    let count = std::sync::atomic::AtomicUsize::new(0);
    let (_service, fcm, _) =
        client(move |request| match (request.path.as_str(), request.header("authorization")) {
            ("/token", _) => access(&count.fetch_add(1, std::sync::atomic::Ordering::Relaxed).to_string()),
            (_, "Bearer 1") => says(200, &json!({})),
            _ => says(401, &json!({ "error": { "status": "UNAUTHENTICATED" } })),
        })
        .await;
    assert_eq!(fcm.send(&push_to(PushAddress::Page), "phone").await, PushOutcome::Taken);
    let (_service, fcm, _) = client(|request| match request.path.as_str() {
        "/token" => access("same"),
        _ => says(401, &json!({})),
    })
    .await;
    assert!(matches!(fcm.send(&push_to(PushAddress::Page), "phone").await, PushOutcome::Denied { .. }));
}

#[tokio::test]
async fn an_account_that_google_refuses_is_our_mistake() {
    let (mut service, fcm, _) = client(|_| says(400, &json!({ "error": "invalid_grant" }))).await;
    let outcome = fcm.send(&push_to(PushAddress::Page), "phone").await;
    let is_named = |why: &str| why.contains("invalid_grant") && why.contains("push.fcm_account_file");
    assert!(matches!(&outcome, PushOutcome::Denied { why } if is_named(why)), "{outcome:?}");
    service.next().await;
    fcm.access.lock().await.as_mut().unwrap().renewed_at += Duration::from_secs(3_600);
    assert_eq!(fcm.send(&push_to(PushAddress::Page), "tablet").await, outcome);
    assert!(service.is_quiet(), "Google is not asked for each device");
}

#[test]
fn google_gets_the_pauses_that_it_asks_for() {
    for (status, asked, least) in [(429, None, 60), (429, Some(200), 200), (503, None, 10)] {
        let (status, retry_after) = (StatusCode::from_u16(status).unwrap(), asked.map(Duration::from_secs));
        let outcome = outcome(&ServiceAnswer { status, retry_after, text: String::new() });
        let fits = |after: Duration| (least..2 * least).contains(&after.as_secs());
        assert!(
            matches!(outcome, PushOutcome::Later { after: Some(after), .. } if fits(after)),
            "{outcome:?}"
        );
    }
}

#[test]
fn only_a_dead_token_ends_a_device() {
    let error = |details: Value| json!({ "error": { "code": 400, "details": details } }).to_string();
    let token = json!({ "@type": "type.googleapis.com/google.firebase.fcm.v1.FcmError", "errorCode": "INVALID_ARGUMENT" });
    let field = |name: &str| {
        let fields = [json!({ "field": name, "description": "wrong" })];
        json!({ "@type": "type.googleapis.com/google.rpc.BadRequest", "fieldViolations": fields })
    };
    let said = |status: u16, text: String| {
        let status = reqwest::StatusCode::from_u16(status).unwrap();
        match outcome(&ServiceAnswer { status, retry_after: None, text }) {
            PushOutcome::Taken => "taken",
            PushOutcome::Gone => "gone",
            PushOutcome::Later { .. } => "later",
            PushOutcome::Denied { .. } => "denied",
            PushOutcome::DeviceDenied { .. } => "device denied",
            PushOutcome::Refused { .. } => "refused",
        }
    };
    assert_eq!(said(404, error(json!([token]))), "gone");
    assert_eq!([said(404, String::new()), said(404, error(json!([])))], ["denied", "denied"]);
    assert_eq!(said(400, error(json!([token]))), "gone");
    assert_eq!(said(400, error(json!([token, field("message.token")]))), "gone");
    assert_eq!(said(400, error(json!([field("message.data[0].value")]))), "refused");
    assert_eq!(said(400, error(json!([token, field("message.data[0].value")]))), "refused");
    assert_eq!(said(400, "<html>".to_owned()), "refused");
    assert_eq!(said(403, error(json!([token]))), "denied");
    let other_project = json!({ "@type": token["@type"], "errorCode": "SENDER_ID_MISMATCH" });
    assert_eq!(said(403, error(json!([other_project]))), "device denied");
    assert_eq!([said(429, String::new()), said(503, String::new())], ["later", "later"]);
}

proptest! {
    #[test]
    fn any_text_is_no_dead_token(text in "\\PC{0,100}") {
        prop_assert!(!is_dead_token(&text));
    }
}
