//! Bodies as programs send them, written after the documentation of each.

use madang_model::row::Everybody;
use proptest::prelude::*;
use serde_json::json;

use super::*;

fn text(body: &str) -> String {
    read(body.as_bytes()).unwrap().text
}

#[test]
fn what_curl_sends_is_understood() {
    for body in [
        "text=hello",
        "{\"text\":\"hello\"}",
        " {\"text\":\"hello\"}\n",
        "payload=%7B%22text%22%3A%22hello%22%7D",
    ] {
        assert_eq!(text(body), "hello", "{body}");
    }
    assert_eq!(text("text=a+b%20%26%20c&username=CI"), "a b & c");
    assert_eq!(read(b"text=a&username=CI").unwrap().name.as_deref(), Some("CI"));
}

#[test]
fn errors_say_what_to_send() {
    for body in
        ["", "hello", "{}", "{\"text\":\"\"}", "{\"text\":7}", "text=", "a=b", "{\"attachments\":[{}]}"]
    {
        assert!(read(body.as_bytes()).unwrap_err().contains("text=hello"), "{body}");
    }
    assert!(read(b"{\"text\":").unwrap_err().starts_with("this is no JSON"));
    assert!(read(&[0xff, 0xfe]).unwrap_err().contains("UTF-8"));
}

#[test]
fn an_alert_of_alertmanager_has_no_text_at_the_top() {
    let body = json!({
        "channel": "#alerts", "username": "Alertmanager",
        "attachments": [{
            "title": "[FIRING:1] DiskFull (db-1)", "title_link": "http://am.example.org/#/alerts?receiver=chat",
            "text": "*db-1* has 3&lt;5 % left", "fallback": "[FIRING:1] DiskFull (db-1) | http://am.example.org",
            "fields": [{ "title": "Severity", "value": "page", "short": true }],
            "footer": "", "color": "danger", "mrkdwn_in": ["fallback", "pretext", "text"], "actions": [],
        }],
    });
    let message = read(body.to_string().as_bytes()).unwrap();
    assert_eq!(message.name.as_deref(), Some("Alertmanager"));
    assert_eq!(
        message.text,
        "[FIRING:1] DiskFull (db-1) (http://am.example.org/#/alerts?receiver=chat)\n\
         *db-1* has 3<5 % left\nSeverity: page"
    );
}

#[test]
fn a_workflow_of_github_sends_attachments_or_blocks() {
    let attachments = json!({
        "text": "CI: success", "username": "GitHub", "icon_url": "https://github.com/github.png",
        "attachments": [{
            "color": "good", "author_name": "minji", "fallback": "CI: success",
            "fields": [
                { "title": "Repo", "value": "<https://github.com/o/r|o/r>", "short": true },
                { "title": "Run", "value": 42 },
            ],
        }],
    });
    assert_eq!(text(&attachments.to_string()), "CI: success\nRepo: o/r (https://github.com/o/r)\nRun: 42");
    let blocks = json!({
        "text": "only for notifications",
        "blocks": [
            { "type": "header", "text": { "type": "plain_text", "text": "Deployed 🚀" } },
            { "type": "divider" },
            { "type": "section", "text": { "type": "mrkdwn", "text": "<https://github.com/o/r/pull/7>" },
              "fields": [{ "type": "mrkdwn", "text": "*Branch* main" }] },
            { "type": "context", "elements": [{ "type": "mrkdwn", "text": "by" }, { "type": "plain_text", "text": "jun" }] },
        ],
    });
    assert_eq!(
        text(&blocks.to_string()),
        "Deployed 🚀\nhttps://github.com/o/r/pull/7\n*Branch* main\nby jun"
    );
}

#[test]
fn grafana_sends_its_alert_in_an_attachment_and_mentions_beside_it() {
    let body = json!({
        "channel": "", "username": "Grafana", "text": "",
        "blocks": [{ "type": "section", "text": { "type": "mrkdwn", "text": "<!here>" } }],
        "attachments": [{
            "color": "#D63232", "title": "[FIRING:1] High load", "title_link": "https://grafana.example.org/alerting/list",
            "text": "**Firing**\n\nValue: A=9", "fallback": "[FIRING:1] High load", "footer": "Grafana v12",
            "footer_icon": "https://grafana.com/assets/img/fav32.png", "ts": 1766480000,
        }],
    });
    let message = read(body.to_string().as_bytes()).unwrap();
    assert_eq!(message.mentions.everybody, Everybody::Yes);
    assert_eq!(
        message.text,
        "@here\n[FIRING:1] High load (https://grafana.example.org/alerting/list)\n**Firing**\n\nValue: A=9"
    );
}

#[test]
fn rich_text_and_fallbacks_are_read() {
    let body = json!({ "blocks": [{ "type": "rich_text", "elements": [
        { "type": "rich_text_section", "elements": [
            { "type": "text", "text": "Hello " }, { "type": "emoji", "name": "wave" }, { "type": "user", "user_id": "U1" },
        ] },
        { "type": "rich_text_list", "elements": [
            { "type": "rich_text_section", "elements": [{ "type": "link", "url": "https://example.org" }] },
        ] },
    ] }] });
    assert_eq!(text(&body.to_string()), "Hello :wave:@U1\nhttps://example.org");
    assert_eq!(text(r#"{"attachments":[{"fallback":"plain","image_url":"https://x"}]}"#), "plain");
}

#[test]
fn a_name_is_one_visible_line() {
    let name =
        |name: &str| read(json!({ "text": "a", "username": name }).to_string().as_bytes()).unwrap().name;
    assert_eq!(name(" C\nI\u{202e} ").as_deref(), Some("CI"));
    assert_eq!(name("\u{200b}"), None);
    assert_eq!(name(&"가".repeat(100)).unwrap().chars().count(), NAME_CHARS_MAX);
}

proptest! {
    #[test]
    fn no_body_makes_the_reader_fail(body in prop::collection::vec(any::<u8>(), 0..200), text in "[{}\\[\\]\":,a-z<>&=%]{0,200}") {
        let _ = read(&body);
        let _ = read(text.as_bytes());
    }
}
