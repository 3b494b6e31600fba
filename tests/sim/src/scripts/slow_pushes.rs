//! Promise: a push service that is slow or asks for a pause gets each notification once, and none during the pause. When
//! one returns from an outage, it gets what has waited.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use madang_rules::fault_switch::FaultSwitch;
use madang_test_support::ask_until;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::json;
use tokio::time::sleep;

use super::crowds::subscribe;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, metric, millis, request, secs};

const MEMBERS: usize = 20;
const ROOMS: usize = 6;
/// With so few requests at once, the last notifications wait for longer than `push.timeout_ms` if each takes a second.
const REQUESTS_AT_ONCE: usize = 8;

scripts![
    a_slow_push_service_gets_each_notification_once,
    a_device_that_is_logged_out_gets_nothing_that_has_waited,
    a_push_service_gets_nothing_during_its_pause,
    an_outage_is_a_backlog_and_its_end_wakes_what_waits,
    each_node_notices_an_outage_and_its_end_also_after_a_restart
];

/// Rooms with the same members, who are offline with a phone.
struct PhoneRooms {
    cluster: SimCluster,
    owner: Person,
    members: Vec<Person>,
    rooms: Vec<String>,
}

fn a_slow_push_service_gets_each_notification_once() -> Script {
    let setup = Script::nodes(1).shards(1).push_webhook().set("push.concurrency_max", REQUESTS_AT_ONCE);
    setup.run(async |cluster| {
        let phones = PhoneRooms::new(cluster).await;
        for (round, takes) in [(1, millis(100)), (2, secs(1))] {
            cluster.delay_pushes(takes);
            phones.mention(&phones.rooms).await;
            phones.assert_each_arrives_once(round * MEMBERS * ROOMS).await;
        }
    })
}

fn a_device_that_is_logged_out_gets_nothing_that_has_waited() -> Script {
    let setup = Script::nodes(1).shards(1).push_webhook().set("push.concurrency_max", REQUESTS_AT_ONCE);
    setup.finds(FaultSwitch::SentToEndedDevice, "requests after the logouts").run(async |cluster| {
        let (phones, url) = (PhoneRooms::new(cluster).await, cluster.any().url());
        cluster.delay_pushes(secs(3));
        phones.mention(&phones.rooms[..1]).await;
        sleep(secs(1)).await;
        for member in &phones.members {
            request(member, &url, Method::POST, "/v1/logout", json!({})).await.expect("a logout");
        }
        let before = cluster.push_requests().taken.len();
        assert!((1..MEMBERS).contains(&before), "{before} have left, so none waits");
        sleep(secs(30)).await;
        assert_eq!(cluster.push_requests().taken.len() - before, 0, "requests after the logouts");
    })
}

fn a_push_service_gets_nothing_during_its_pause() -> Script {
    Script::nodes(1).shards(1).push_webhook().run(async |cluster| {
        let phones = PhoneRooms::new(cluster).await;
        cluster.refuse_pushes_for(secs(20));
        phones.mention(&phones.rooms[..1]).await;
        ask_until("a request is refused", PATIENCE, async || cluster.push_requests().refused > 0).await;
        // By then the requests that had left have their responses.
        sleep(millis(200)).await;
        let refused = cluster.push_requests().refused;
        phones.mention(&phones.rooms[1..]).await;
        phones.assert_each_arrives_once(MEMBERS * ROOMS).await;
        assert_eq!(cluster.push_requests().refused, refused, "requests during the pause");
    })
}

fn an_outage_is_a_backlog_and_its_end_wakes_what_waits() -> Script {
    Script::nodes(1).shards(1).push_webhook().run(async |cluster| {
        let phones = PhoneRooms::new(cluster).await;
        let backlog_s = || metric(cluster.any(), r#"madang_backlog_age_seconds{backlog="notifications"}"#);
        cluster.set_push_webhook_down(true);
        phones.mention(&phones.rooms[1..]).await;
        // The third try is over by then, and the fourth comes after 105 s.
        sleep(secs(35)).await;
        assert!(backlog_s().await >= 30, "the outage is no backlog");
        cluster.set_push_webhook_down(false);
        phones.mention(&phones.rooms[..1]).await;
        sleep(secs(4)).await;
        assert_eq!((cluster.push_requests().bodies.len(), backlog_s().await), (MEMBERS * ROOMS, 0));
    })
}

/// No new message shows it to them.
fn each_node_notices_an_outage_and_its_end_also_after_a_restart() -> Script {
    Script::nodes(3).shards(3).push_webhook().run(async |cluster| {
        let (phones, nodes) = (PhoneRooms::new(cluster).await, cluster.running());
        cluster.set_push_webhook_down(true);
        phones.mention(&phones.rooms[..1]).await;
        sleep(secs(30)).await;
        join_all(nodes.iter().map(|node| cluster.stop(node))).await;
        nodes.iter().for_each(|node| cluster.start(node));
        cluster.wait_until_whole().await;
        sleep(secs(15)).await;
        let backlog = r#"madang_backlog_age_seconds{backlog="notifications"}"#;
        assert!(
            join_all(nodes.iter().map(|node| metric(node, backlog))).await.iter().any(|age_s| *age_s >= 5)
        );
        cluster.set_push_webhook_down(false);
        sleep(secs(14)).await;
        assert_eq!(cluster.push_requests().bodies.len(), MEMBERS);
    })
}

impl PhoneRooms {
    async fn new(cluster: SimCluster) -> Self {
        let ([owner], members) = (cluster.people(["minji"]).await, cluster.crowd(MEMBERS).await);
        let url = cluster.any().url();
        join_all(members.iter().map(|member| subscribe(member, &url))).await;
        let all: Vec<&Person> = [&owner].into_iter().chain(&members).collect();
        let rooms = join_all((0..ROOMS).map(|_| cluster.room_of(&all))).await;
        Self { cluster, owner, members, rooms }
    }

    async fn mention(&self, rooms: &[String]) {
        let users: Vec<&String> = self.members.iter().map(|member| &member.user).collect();
        let (url, cid) = (self.cluster.any().url(), rand::random::<u32>().to_string());
        for room in rooms {
            let message = json!({ "cid": cid, "text": "hello", "mentions": { "users": users } });
            let path = format!("/v1/rooms/{room}/messages");
            request(&self.owner, &url, Method::POST, &path, message).await.expect("an ack");
        }
    }

    async fn assert_each_arrives_once(&self, count: usize) {
        let taken = || self.cluster.push_requests().taken;
        ask_until("all have arrived", PATIENCE, async || BTreeSet::from_iter(taken()).len() >= count).await;
        // Longer than the pause before a second try.
        sleep(secs(10)).await;
        assert_eq!(taken().len(), count, "requests for {count} notifications");
    }
}
