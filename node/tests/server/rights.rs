//! What a person set up ends with that person's right: each thing in `docs/security.md` is tried with each loss, and
//! each operation has its place there or here.

mod further;
mod scene;

use std::collections::BTreeSet;
use std::path::Path;

use futures_util::future::join_all;
use madang_node::config::{Config, SignUpRule};
use madang_protocol::Operation;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::TestNode;
use scene::{KeepsMail, Product, Scene};

/// The operations that set nothing up and take no right. Some end one thing by its name, or give a right back.
const NEITHER: &str = "connect renew_token sign_up_policy nodes me set_profile remove_picture sessions profile rooms \
    open_rooms room members unban bans unmute links revoke_link preview_link link_card archive unarchive set_my_room send history \
    forward edit delete edits react reactions pin pins thread mentions mark_read mark_unread follow_thread unfollow_thread threads web_preview search mark_received receipts \
    unread invitations decline contacts request_contact accept_contact decline_contact remove_contact blocks unblock \
    find_users people default_rooms first_admin privacy set_privacy focus unsubscribe notification_settings set_notification_settings notification_shown \
    poll_votes end_poll \
    second_factor begin_second_factor confirm_second_factor renew_recovery_codes end_second_factor remove_second_factor \
    inbox read_inbox report reports move_report delete_reported staff restore readmit suspensions sign_up_invitations \
    revoke_sign_up_invitation audit accounts account all_rooms inspect_room archive_any_room unarchive_any_room tunables \
    tune bots delete_bot bot_tokens revoke_bot_token webhooks delete_webhook listeners presence set_presence typing \
    sections set_sections set_community remove_logo test_mail \
    unsave_message saved_messages server_keys revoke_server_key server_user server_room server_set_room commands \
    server_notifications server_test_push server_rooms my_webhook delete_my_webhook ask_to_stop check_reset_link mail remove_mail \
    reauthenticate check_password limit_session watch unwatch follow signal reset_nickname \
    secret_device secret_room reset_person_key claim_key_packages commit secret_commit secret_send";

/// The table of `docs/security.md` whose header begins so, with its header.
fn table(first: &str) -> Vec<Vec<String>> {
    let page =
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/security.md")).unwrap();
    let lines = page.lines().skip_while(|line| !line.starts_with(&format!("| {first} |")));
    let rows = lines.take_while(|line| line.starts_with('|')).filter(|line| !line.starts_with("|-"));
    rows.map(|line| line.trim_matches('|').split('|').map(|cell| cell.trim().to_owned()).collect()).collect()
}

fn settings(config: &mut Config) {
    config.safety.admins = vec!["root".to_owned()];
    config.safety.private_hosts = vec!["127.0.0.1".to_owned()];
    config.push.contact = "admin@example.org".to_owned();
    config.limits.sign_ups_per_minute = 0;
    config.limits.logins_per_minute = 0;
}

/// Asks as a device that connects for this alone, with a token or without. `None`: it is refused.
async fn attempt(node: &TestNode, token: Option<&str>, operation: &str, fields: Value) -> Option<Value> {
    let mut client = Client::open(node).await;
    let connect = token.map(|token| ("connect", json!({ "token": token })));
    let mut answer = Value::Null;
    for (operation, fields) in connect.into_iter().chain([(operation, fields)]) {
        let id = client.begin(operation, fields).await;
        let mut reply = client.reply(id).await;
        if let Some(name) = reply["error"]["name"].as_str() {
            let of_rights =
                ["unauthenticated", "suspended", "forbidden", "not_found", "link_expired", "banned", "muted"];
            assert!(of_rights.contains(&name), "`{operation}`: {reply}");
            return None;
        }
        answer = reply[operation].take();
    }
    Some(answer)
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is no text")).to_owned()
}

#[test]
fn every_operation_sets_something_up_takes_a_right_or_does_neither() {
    let (things, losses) = (table("thing"), table("loss"));
    for named in things[1..].iter().flat_map(|row| row[2].split(", ")).filter(|named| *named != "none") {
        assert!(losses[1..].iter().any(|row| row[0] == named), "docs/security.md defines no loss `{named}`");
    }
    let cells = things[1..].iter().chain(&losses[1..]).map(|row| &row[1]);
    let written: BTreeSet<&str> = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)).collect();
    let neither: BTreeSet<&str> = NEITHER.split_whitespace().collect();
    assert!(written.is_disjoint(&neither));
    let all: BTreeSet<&str> = Operation::ALL.iter().map(|operation| operation.name()).collect();
    let placed = &written | &neither;
    let odd: Vec<_> = all.symmetric_difference(&placed).collect();
    assert!(odd.is_empty(), "each operation stands in a table of docs/security.md, or in NEITHER: {odd:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_thing_ends_and_stays_as_the_table_says() {
    let node = TestNode::start().await;
    let root = node.newcomer("root").await.token;
    let change = |config: &mut Config| {
        settings(config);
        crate::mail::settings(config);
        config.limits.password_changes_per_minute = 0;
        config.auth.sign_up = SignUpRule::Invited;
        config.limits.live_idle_ms = 3_600_000;
    };
    let node = TestNode::start_one(node.stop().await, change, &KeepsMail).await;
    let invitation =
        attempt(&node, Some(&root), "invite_to_sign_up", json!({})).await.unwrap()["code"].take();

    let (things, losses, product) = (table("thing"), table("loss"), Product::set_up(&node).await);
    let (node, root, invitation, things, product) = (&node, &root, &invitation, &things, &product);
    let scenes = losses.iter().map(|row| &row[0]).enumerate().skip(1).map(|(number, loss)| async move {
        let mut scene = Scene::set_up(node, root, invitation, product, number).await;
        scene.lose(loss).await;
        let mut wrong = Vec::new();
        for row in &things[1..] {
            let (thing, stays) = (&row[0], row[2].split(", ").all(|named| named != loss));
            if scene.works(thing, stays).await != stays {
                wrong.push(format!("{thing}, {loss}: it should {}", if stays { "stay" } else { "end" }));
            }
        }
        wrong
    });
    let wrong = join_all(scenes.map(Box::pin)).await.concat();
    assert!(wrong.is_empty(), "{wrong:#?}");
}
