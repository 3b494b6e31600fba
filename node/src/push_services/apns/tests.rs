//! What Apple gets, over HTTP/2, and its answers.

use std::io::Write;

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED, ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use madang_actors::session::views::NotificationChange;
use madang_model::row::PushAddress;
use madang_test_support::push_service::{PushService, read_token};

use super::*;
use crate::push_services::tests::push_to;

const DEVICE: &str = "00fc13adff785122b4ad28809a3420982341241421348097878e577c991de8f0";

fn client(service: &PushService) -> (ApnsClient, Vec<u8>) {
    let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
    let der = key.to_pkcs8v1().unwrap();
    let mut file = tempfile::NamedTempFile::new().unwrap();
    writeln!(
        file,
        "-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----",
        STANDARD.encode(der.as_ref())
    )
    .unwrap();
    let settings = PushSettings {
        apns_key_file: file.path().to_owned(),
        apns_key_id: "KEY1".to_owned(),
        apns_team_id: "TEAM1".to_owned(),
        apns_topic: "org.example.chat".to_owned(),
        apns_url: service.url(""),
        ..PushSettings::default()
    };
    (ApnsClient::new(&settings).unwrap().unwrap(), key.public_key().as_ref().to_vec())
}

#[tokio::test]
async fn a_phone_gets_an_alert_over_http_2_and_the_token_is_made_once() {
    let mut service = PushService::that_says(200).await;
    let (apns, public_key) = client(&service);
    let mut tokens = Vec::new();
    for _ in 0..2 {
        assert_eq!(apns.send(&push_to(PushAddress::Page), DEVICE).await, PushOutcome::Taken);
        let request = service.next().await;
        assert_eq!(request.version, hyper::Version::HTTP_2);
        assert_eq!(request.path, format!("/3/device/{DEVICE}"));
        let headers = ["apns-topic", "apns-push-type", "apns-priority"].map(|name| request.header(name));
        assert_eq!(headers, ["org.example.chat", "alert", "10"]);
        assert_eq!(request.header("apns-collapse-id").len(), 32);
        let payload = request.json();
        assert_eq!(payload["aps"]["alert"], json!({ "title": "Minji", "body": "점심 먹을래?" }));
        assert_eq!((&payload["aps"]["badge"], &payload["url"]), (&3.into(), &"/#01JROOM/17".into()));
        tokens.push(request.header("authorization").to_owned());
    }
    assert_eq!(tokens[0], tokens[1]);
    let token = tokens[0].strip_prefix("Bearer ").unwrap();
    let (header, claims) = read_token(token, &ECDSA_P256_SHA256_FIXED, &public_key);
    assert_eq!(header, json!({ "typ": "JWT", "alg": "ES256", "kid": "KEY1" }));
    assert_eq!(claims["iss"], "TEAM1");
    assert!(now_seconds().abs_diff(claims["iat"].as_u64().unwrap()) < 300);
}

#[tokio::test]
async fn what_replaces_makes_no_sound_and_what_closes_only_sets_the_badge() {
    let mut service = PushService::that_says(200).await;
    let (apns, _) = client(&service);
    let mut sent = async |change| {
        let push = PushMessage { change, ..push_to(PushAddress::Page) };
        assert_eq!(apns.send(&push, DEVICE).await, PushOutcome::Taken);
        service.next().await
    };
    let (first, replaced) = (sent(None).await, sent(Some(NotificationChange::Replaced)).await);
    assert_eq!(replaced.header("apns-collapse-id"), first.header("apns-collapse-id"));
    let shown = &replaced.json()["aps"];
    assert!(shown.get("sound").is_none() && shown["alert"]["title"] == "Minji", "{shown}");
    let closed = sent(Some(NotificationChange::Closed)).await;
    assert_eq!(closed.json()["aps"], json!({ "badge": 3, "content-available": 1 }));
    assert_eq!((closed.header("apns-priority"), &closed.json()["closed"]), ("5", &json!(true)));
}

#[tokio::test]
async fn a_badge_displaces_the_alert_of_a_phone_that_is_off_only_if_all_is_read() {
    let mut service = PushService::that_says(200).await;
    let (apns, _) = client(&service);
    let closed = Some(NotificationChange::Closed);
    for (change, badge, is_kept) in [(None, 1, true), (closed, 1, false), (closed, 0, true)] {
        apns.send(&PushMessage { change, badge, ..push_to(PushAddress::Page) }, DEVICE).await;
        assert_eq!(service.next().await.header("apns-expiration") != "0", is_kept, "{change:?} {badge}");
    }
    let beside_a_group =
        PushMessage { change: closed, badge: 0, has_other_unread: true, ..push_to(PushAddress::Page) };
    apns.send(&beside_a_group, DEVICE).await;
    assert_eq!(service.next().await.header("apns-expiration"), "0");
}

#[tokio::test]
async fn a_token_is_renewed_before_apple_refuses_it() {
    let service = PushService::that_says(200).await;
    let (apns, _) = client(&service);
    let start = Instant::now();
    let first = apns.token(start).unwrap();
    assert_eq!(apns.token(start + Duration::from_secs(49 * 60)).unwrap(), first);
    // Signatures differ also when the time is the same.
    assert_ne!(apns.token(start + Duration::from_secs(50 * 60)).unwrap(), first);
}

#[tokio::test]
async fn a_token_that_apple_takes_for_expired_is_made_anew_but_not_twice_within_20_minutes() {
    let service = PushService::that_says(200).await;
    let (apns, _) = client(&service);
    let start = Instant::now();
    let first = apns.token(start).unwrap();
    apns.drop_token(start + Duration::from_secs(19 * 60));
    assert_eq!(apns.token(start + Duration::from_secs(19 * 60)).unwrap(), first);
    apns.drop_token(start + TOKEN_PAUSE);
    assert_ne!(apns.token(start + TOKEN_PAUSE).unwrap(), first);
}

#[tokio::test]
async fn answers_say_what_becomes_of_the_phone() {
    let service = PushService::start(|request| {
        let (status, reason) = match request.path.as_str() {
            "/3/device/01" => (410, "Unregistered"),
            "/3/device/02" => (400, "BadDeviceToken"),
            "/3/device/03" => (400, "DeviceTokenNotForTopic"),
            "/3/device/04" => (403, "InvalidProviderToken"),
            "/3/device/05" => (429, "TooManyRequests"),
            "/3/device/06" => (429, "TooManyProviderTokenUpdates"),
            "/3/device/08" => (403, "ExpiredProviderToken"),
            _ => (503, "ServiceUnavailable"),
        };
        (status, Vec::new(), json!({ "reason": reason, "timestamp": 1 }).to_string())
    })
    .await;
    let (apns, _) = client(&service);
    let send = async |device: &str| apns.send(&push_to(PushAddress::Page), device).await;
    assert_eq!(send("01").await, PushOutcome::Gone);
    let subscribed_since = PushMessage { subscribed_ms: 2, ..push_to(PushAddress::Page) };
    assert!(matches!(apns.send(&subscribed_since, "01").await, PushOutcome::Refused { .. }));
    for (device, setting) in [("02", "apns_url"), ("03", "apns_topic")] {
        let outcome = send(device).await;
        assert!(matches!(outcome, PushOutcome::DeviceDenied { why } if why.contains(setting)), "{device}");
    }
    for (device, setting) in [("04", "apns_key_id"), ("08", "clock")] {
        assert!(
            matches!(send(device).await, PushOutcome::Denied { why } if why.contains(setting)),
            "{device}"
        );
    }
    for device in ["../../other", ""] {
        assert!(matches!(send(device).await, PushOutcome::Refused { .. }), "{device}");
    }
    for (device, wait) in [("05", None), ("06", Some(TOKEN_PAUSE)), ("07", None)] {
        assert!(matches!(send(device).await, PushOutcome::Later { after, .. } if after == wait), "{device}");
    }
}

#[tokio::test]
async fn a_device_is_removed_only_if_neither_environment_knows_it() {
    let says = |status, reason: &str| (status, Vec::new(), json!({ "reason": reason }).to_string());
    let production = PushService::start(move |_| says(400, "BadDeviceToken")).await;
    let sandbox = PushService::start(move |request| match request.path.as_str() {
        "/3/device/01" => (200, Vec::new(), String::new()),
        "/3/device/02" => says(400, "BadDeviceToken"),
        "/3/device/03" => says(403, "BadEnvironmentKeyInToken"),
        _ => says(503, "Shutdown"),
    })
    .await;
    let apns = ApnsClient { other: sandbox.url("").parse().ok(), ..client(&production).0 };
    let send = async |device: &str| apns.send(&push_to(PushAddress::Page), device).await;
    assert_eq!([send("01").await, send("02").await], [PushOutcome::Taken, PushOutcome::Gone]);
    assert!(matches!(send("03").await, PushOutcome::DeviceDenied { why } if why.contains("push.apns_url")));
    assert!(matches!(send("04").await, PushOutcome::Later { .. }));
}

#[test]
fn only_apples_own_addresses_have_another_environment() {
    let other = |address: &str| other_environment(&address.parse().unwrap()).map(String::from);
    assert_eq!(other(&PushSettings::default().apns_url).unwrap(), "https://api.sandbox.push.apple.com/");
    assert_eq!(other("https://api.sandbox.push.apple.com:2197").unwrap(), "https://api.push.apple.com:2197/");
    assert_eq!(other("https://relay.example.org"), None);
}

#[test]
fn a_long_text_fits_into_a_payload() {
    let mut push = push_to(PushAddress::Page);
    push.text.body = "가".repeat(3_000);
    let bytes = payload(&push, DEVICE).len();
    assert!((4_080..=PAYLOAD_BYTES_MAX).contains(&bytes), "{bytes}");
}
