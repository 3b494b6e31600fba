//! When devices were last seen: stored some time after they disconnect, and not at all if they are back by
//! then.

use std::time::{SystemTime, UNIX_EPOCH};

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::http::{commands, metric};
use crate::node::{LIMIT, TestNode};

fn now_ms() -> u64 {
    u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap()
}

/// When a device was last seen, as another device of the same user is told.
async fn seen_ms(asking: &mut Client, session: &str) -> u64 {
    let sessions = asking.ask("sessions", json!({})).await;
    let is_it = |row: &&Value| row["session"] == session;
    let row = sessions["sessions"].as_array().unwrap().iter().find(is_it).unwrap().clone();
    row["seen_ms"].as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_that_comes_and_goes_costs_no_commands() {
    const TIMES: u32 = 60;
    let node = TestNode::start().await;
    let minji = node.newcomer("minji").await;
    let before = commands(&node).await;
    for _ in 0..TIMES {
        Client::open(&node).await.connect(&minji.token).await;
    }
    let spent = commands(&node).await - before;
    assert!(spent < f64::from(TIMES) / 4.0, "{spent}");
    ask_until("it waits", LIMIT, async || metric(&node, "madang_devices_seen_waiting").await == 1.0).await;
    assert_eq!(metric(&node, "madang_devices_seen_total").await, 0.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn when_a_device_went_is_written_down_if_it_stays_away() {
    let node = TestNode::start_with(|config| config.session.seen_after_ms = 50).await;
    let (phone, mut desk) = (node.newcomer("minji").await, node.again("minji").await);
    let session = phone.session.clone();
    let went_ms = now_ms();
    drop(phone);
    ask_until("so is when one went", LIMIT, async || seen_ms(&mut desk, &session).await > went_ms).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_stops_writes_down_who_was_here() {
    let node = TestNode::start().await;
    let (phone, desk) = (node.newcomer("minji").await, node.again("minji").await);
    let (session, token, went_ms) = (phone.session.clone(), desk.token.clone(), now_ms());
    drop((phone, desk));
    let node = TestNode::start_in(node.stop().await, |_| {}).await;
    let mut desk = Client::open(&node).await;
    desk.connect(&token).await;
    assert!(seen_ms(&mut desk, &session).await >= went_ms);
}

#[tokio::test(flavor = "multi_thread")]
async fn of_more_devices_than_may_wait_it_is_not_written_down() {
    let node = TestNode::start_with(|config| config.session.seen_waiting_max = 1).await;
    drop((node.newcomer("minji").await, node.newcomer("jun").await));
    let dropped = "madang_devices_seen_dropped_total";
    ask_until("one is too many", LIMIT, async || metric(&node, dropped).await == 1.0).await;
    assert_eq!(metric(&node, "madang_devices_seen_waiting").await, 1.0);
}
