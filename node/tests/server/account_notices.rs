//! A user is told of each change of the ways into the account.

use serde_json::json;

use crate::client::Client;
use crate::mail::with_mail;
use crate::node::PASSWORD;
use crate::reset_links::reset;
use crate::server_keys::with_root;

const OWN: &str = "minji@example.org";
const FOREIGN: &str = "thief@example.org";

#[tokio::test(flavor = "multi_thread")]
async fn the_address_of_a_thief_is_announced_and_ends_with_the_password() {
    let (node, mut mailbox) = with_mail(|_| {}).await;
    let (mut owner, mut thief) = (node.newcomer("minji").await, node.again("minji").await);
    mailbox.confirm(&node, &mut owner, OWN).await;
    owner.ask("subscribe", json!({ "type": "page" })).await;
    thief.ask("set_notification_settings", json!({ "paused_for_ms": 3_600_000 })).await;

    thief.ask("set_mail", json!({ "address": FOREIGN, "password": PASSWORD })).await;
    assert_eq!(owner.push("notification").await["change"], "mail_set");
    assert_eq!(mailbox.notice().await, (OWN.to_owned(), "mail_set"));
    assert_eq!(
        owner.ask("mail", json!({})).await,
        json!({ "address": OWN, "confirmed": true, "pending": FOREIGN })
    );
    let mut anybody = Client::open(&node).await;
    anybody.ask("confirm_mail", json!({ "link": mailbox.next().await })).await;
    assert_eq!(mailbox.notice().await, (OWN.to_owned(), "mail_confirmed"));
    anybody.ask("request_reset", json!({ "address": FOREIGN })).await;
    let link = mailbox.next().await;

    owner.ask("change_password", json!({ "old_password": PASSWORD, "new_password": "another horse" })).await;
    assert_eq!(owner.ask("mail", json!({})).await, json!({ "confirmed": false }));
    assert_eq!(reset(&node, &link).await, "link_expired");
    assert_eq!(owner.ask("inbox", json!({})).await, json!({ "unread": 0, "entries": [] }));
    assert_eq!(owner.ask("inbox", json!({ "account": true })).await["entries"][0]["change"], "mail_removed");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_staff_does_to_an_account_is_mailed_and_a_repeat_is_not() {
    let (node, mut mailbox) = with_mail(with_root).await;
    let (mut root, mut minji) = (node.newcomer("root").await, node.newcomer("minji").await);
    mailbox.confirm(&node, &mut minji, OWN).await;
    let her = json!({ "user": "minji" });
    for (operation, fields, change) in [
        ("create_reset_link", her.clone(), Some("reset_link_made")),
        ("remove_second_factor", her.clone(), None),
        ("end_session", json!({ "user": "minji", "session": minji.session }), Some("session_ended")),
        ("suspend", her.clone(), Some("suspended")),
        ("restore", her.clone(), Some("restored")),
        ("restore", her.clone(), None),
        ("appoint", json!({ "user": "minji", "role": "moderator" }), Some("role_changed")),
        ("renew_password", her.clone(), Some("password_given")),
    ] {
        root.ask(operation, fields).await;
        if let Some(change) = change {
            assert_eq!(mailbox.notice().await, (OWN.to_owned(), change));
        }
    }
}
