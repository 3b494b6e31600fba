//! What the webhook gets, checked as the standard tells receivers to.

use std::time::Duration;

use madang_model::row::PushAddress;
use madang_test_support::push_service::PushService;
use serde_json::json;

use super::*;
use crate::push_services::answer::later;
use crate::push_services::tests::push_to;

const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

fn webhook(url: String) -> PushWebhook {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), format!("{SECRET}\n")).unwrap();
    let settings = PushSettings {
        webhook_url: url,
        webhook_secret_file: file.path().to_owned(),
        ..PushSettings::default()
    };
    PushWebhook::new(&settings).unwrap().unwrap()
}

#[tokio::test]
async fn a_webhook_can_check_who_calls_it_and_drop_repeats() {
    let mut service = PushService::that_says(204).await;
    let webhook = webhook(service.url("/hook"));
    let push = push_to(PushAddress::Page);
    let mut ids = Vec::new();
    for device in ["phone", "phone", "watch"] {
        assert_eq!(webhook.send(&push, device).await, PushOutcome::Taken);
        let request = service.next().await;
        let [id, time] = ["webhook-id", "webhook-timestamp"].map(|name| request.header(name).to_owned());
        let signature = request.header("webhook-signature").strip_prefix("v1,").unwrap();
        let secret = STANDARD.decode(&SECRET[6..]).unwrap();
        let signed = [id.as_bytes(), b".", time.as_bytes(), b".", &request.body].concat();
        let key = hmac::Key::new(hmac::HMAC_SHA256, &secret);
        hmac::verify(&key, &signed, &STANDARD.decode(signature).unwrap()).unwrap();
        assert!(now_seconds().abs_diff(time.parse().unwrap()) < 300);
        let expected = json!({
            "type": "notification",
            "data": {
                "address": device,
                "id": "01JABC",
                "tag": "room-01JROOM",
                "reason": "direct",
                "room": "01JROOM",
                "seq": 17,
                "title": "Minji",
                "body": "점심 먹을래?",
                "language": "ko",
                "url": "/#01JROOM/17",
                "badge": 3,
                "to": "jun",
                "at_ms": 1_700_000_000_000_u64,
            },
        });
        assert_eq!(request.json(), expected);
        ids.push(id);
    }
    assert_eq!(ids[0], ids[1], "a repeat");
    assert_ne!(ids[0], ids[2], "another device");
}

#[tokio::test]
async fn everything_but_a_success_and_410_is_tried_again() {
    let service = PushService::start(|request| {
        (
            request.path.trim_start_matches('/').parse().unwrap(),
            vec![("retry-after", "7".to_owned())],
            String::new(),
        )
    })
    .await;
    let after = Some(Duration::from_secs(7));
    let of_device = |status: &str| PushOutcome::DeviceDenied {
        why: format!("if other devices fail too, check the receiver at push.webhook_url: {status}"),
    };
    for (status, outcome) in [
        (202, PushOutcome::Taken),
        (400, of_device("400 Bad Request")),
        (422, of_device("422 Unprocessable Entity")),
        (410, PushOutcome::Gone),
        (404, later(after, "404 Not Found")),
        (307, later(after, "307 Temporary Redirect")),
        (502, later(after, "502 Bad Gateway")),
    ] {
        let webhook = webhook(service.url(&format!("/{status}")));
        assert_eq!(webhook.send(&push_to(PushAddress::Page), "phone").await, outcome);
    }
}

#[test]
fn a_secret_has_the_form_of_the_standard() {
    assert_eq!(secret(SECRET).unwrap().len(), 24);
    for wrong in ["", "whsec_", "whsec_AAAA", &SECRET[6..], "whsec_not base64"] {
        assert!(secret(wrong).is_err(), "{wrong}");
    }
}
