//! Mail addresses, and the links that go to them. `tests/generated/mail.test.mjs` has the real SMTP server.

use std::sync::Arc;

use madang_actors::runtime::options::OnOff;
use madang_node::config::{Config, MailSecurity};
use madang_node::mail::{MailSink, OutgoingMail};
use madang_node::serve::Overrides;
use madang_test_support::ask_until;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::sync::mpsc;

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::reset_links::{link_of, reset};

const ADDRESS: &str = "Minji@example.org";

/// The address and the change.
type Notice = (String, &'static str);

struct ToChannel(mpsc::UnboundedSender<String>, mpsc::UnboundedSender<Notice>);

impl Overrides for ToChannel {
    fn guard_of_listed_names(&self) -> OnOff {
        OnOff::Off
    }

    fn mail_sink(&self) -> Option<MailSink> {
        let (codes, notices) = (self.0.clone(), self.1.clone());
        Some(Arc::new(move |mail: &OutgoingMail| {
            match mail {
                OutgoingMail::Notice(notice) => {
                    drop(notices.send((notice.address.clone(), notice.change.name())))
                }
                OutgoingMail::Confirm(link, _) | OutgoingMail::Reset(link, _) => {
                    drop(codes.send(link.code.clone()))
                }
            }
            Ok(())
        }))
    }
}

/// The codes of the links that a node has mailed, and its notices.
pub(crate) struct Mailbox(mpsc::UnboundedReceiver<String>, mpsc::UnboundedReceiver<Notice>);

impl Mailbox {
    pub(crate) async fn next(&mut self) -> Value {
        json!(tokio::time::timeout(LIMIT, self.0.recv()).await.expect("a mail").unwrap())
    }

    pub(crate) async fn notice(&mut self) -> Notice {
        tokio::time::timeout(LIMIT, self.1.recv()).await.expect("a notice").unwrap()
    }

    /// Gives a user a confirmed address.
    pub(crate) async fn confirm(&mut self, node: &TestNode, user: &mut Client, address: &str) {
        user.ask("set_mail", json!({ "address": address, "password": PASSWORD })).await;
        Client::open(node).await.ask("confirm_mail", json!({ "link": self.next().await })).await;
    }
}

/// For a node whose mail goes to a sink, so that it connects to no server.
pub(crate) fn settings(config: &mut Config) {
    config.mail.host = "127.0.0.1".to_owned();
    config.mail.security = MailSecurity::None;
    config.mail.from = "chat@example.org".to_owned();
    config.mail.page_url = "https://chat.example.org".to_owned();
}

pub(crate) async fn with_mail(change: impl Fn(&mut Config)) -> (TestNode, Mailbox) {
    let (codes, mailed) = mpsc::unbounded_channel();
    let (notices, noticed) = mpsc::unbounded_channel();
    let change = |config: &mut Config| {
        settings(config);
        change(config);
    };
    let node =
        TestNode::start_one(Arc::new(TempDir::new().unwrap()), change, &ToChannel(codes, notices)).await;
    (node, Mailbox(mailed, noticed))
}

async fn request(node: &TestNode, address: &str) -> Value {
    Client::open(node).await.ask("request_reset", json!({ "address": address })).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_address_gets_a_link_for_each_of_its_accounts_and_is_personal_data() {
    let (node, mut mailbox) = with_mail(|_| {}).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut anybody = Client::open(&node).await;
    assert_eq!(anybody.ask("sign_up_policy", json!({})).await["mail"], true);
    assert_eq!(minji.ask("mail", json!({})).await, json!({ "confirmed": false }));
    let set = |password: &str| json!({ "address": ADDRESS, "password": password });
    assert_eq!(minji.refused("set_mail", set("wrong")).await, "unauthenticated");
    assert_eq!(minji.ask("set_mail", set(PASSWORD)).await, json!({ "address": ADDRESS, "confirmed": false }));
    let confirmation = mailbox.next().await;
    assert_eq!(reset(&node, &confirmation).await, "link_expired");
    anybody.ask("confirm_mail", json!({ "link": confirmation })).await;
    assert_eq!(anybody.refused("confirm_mail", json!({ "link": confirmation })).await, "link_expired");
    mailbox.confirm(&node, &mut jun, "minji@example.org").await;

    assert_eq!(request(&node, "nobody@example.org").await, request(&node, "MINJI@example.org").await);
    let (of_jun, of_minji) = (mailbox.next().await, mailbox.next().await);
    assert_eq!(anybody.ask("check_reset_link", json!({ "link": of_jun })).await["user"], "jun");
    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&minji.token).send().await.unwrap();
    let export = export.text().await.unwrap();
    assert!(export.contains(r#"{"address":"Minji@example.org","confirmed":true}"#), "{export}");
    assert!(!export.contains(of_minji.as_str().unwrap()), "{export}");
    assert!(!jun.ask("profile", json!({ "user": "minji" })).await.to_string().contains('@'));

    jun.ask("remove_mail", json!({})).await;
    assert_eq!(reset(&node, &of_jun).await, "link_expired");
    assert_eq!(reset(&node, &of_minji).await, "done");
}

#[tokio::test(flavor = "multi_thread")]
async fn mails_are_limited_for_each_address_each_user_and_each_client() {
    let (node, mut mailbox) = with_mail(|config| {
        config.mail.per_address_per_hour = 1;
        (config.limits.loopback_exempt, config.limits.sign_ups_per_minute) = (false, 2);
    })
    .await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    mailbox.confirm(&node, &mut minji, ADDRESS).await;
    for (user, address) in [(&mut minji, "other@example.org"), (&mut jun, ADDRESS)] {
        let set = json!({ "address": address, "password": PASSWORD });
        assert_eq!(user.refused("set_mail", set).await, "rate_limited");
    }
    assert_eq!(minji.ask("mail", json!({})).await, json!({ "address": ADDRESS, "confirmed": true }));

    request(&node, ADDRESS).await;
    request(&node, ADDRESS).await;
    let third = json!({ "address": "nobody@example.org" });
    assert_eq!(Client::open(&node).await.refused("request_reset", third).await, "rate_limited");
    let link = mailbox.next().await;
    ask_until("the second reset to be dropped", LIMIT, async || {
        let metrics = node.metrics_text();
        metrics.contains("madang_mails_total{outcome=\"limited\"} 3")
    })
    .await;
    assert_eq!(reset(&node, &link).await, "done");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_server_without_mail_says_so() {
    let node = TestNode::start().await;
    let (mut minji, mut anybody) = (node.newcomer("minji").await, Client::open(&node).await);
    assert_eq!(anybody.ask("sign_up_policy", json!({})).await.get("mail"), None);
    assert_eq!(anybody.refused("request_reset", json!({ "address": ADDRESS })).await, "switched_off");
    let set = json!({ "address": ADDRESS, "password": PASSWORD });
    assert_eq!(minji.refused("set_mail", set).await, "switched_off");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_by_mail_ends_no_link_of_an_admin_or_a_device_and_no_fresh_one_of_a_mail() {
    let (node, mut mailbox) = with_mail(crate::server_keys::with_root).await;
    let (mut root, mut minji) = (node.newcomer("root").await, node.newcomer("minji").await);
    let mut anybody = Client::open(&node).await;
    mailbox.confirm(&node, &mut minji, ADDRESS).await;
    request(&node, ADDRESS).await;
    for dropped in 1..=3 {
        let link = match dropped {
            1 => mailbox.next().await,
            2 => link_of(&mut minji, json!({})).await,
            _ => link_of(&mut root, json!({ "user": "minji" })).await,
        };
        request(&node, ADDRESS).await;
        let counted = format!("madang_mails_total{{outcome=\"limited\"}} {dropped}");
        ask_until("the request to be dropped", LIMIT, async || node.metrics_text().contains(&counted)).await;
        anybody.ask("check_reset_link", json!({ "link": link })).await;
    }
}
