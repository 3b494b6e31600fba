//! Promise: a mention of everybody reaches each member with few commands, also through a failover or a split, and other
//! notifications do not wait for it.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use madang_model::id::ShardId;
use madang_test_support::ask_until;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::json;
use tokio::time::sleep;

use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, millis, request, say, secs};

/// More than are queued with the event, and more than twice as many as one of eight shards has under way.
const MEMBERS: usize = 280;
/// With this `push.concurrency_max`, that is 128.
const REQUESTS_MAX: usize = 64;
const SIGN_UPS_AT_ONCE: usize = 20;
/// The shard of the room and of all members.
const HOME: ShardId = ShardId(0);

scripts![
    a_crowd_is_notified_with_few_commands,
    a_new_leader_notifies_the_rest_of_a_crowd,
    a_crowd_is_notified_although_its_shard_is_split,
    a_direct_message_passes_a_crowd,
    a_crowd_waits_for_a_paused_service_without_a_try_and_holds_up_no_other,
    a_deleted_message_does_not_reach_the_rest_of_a_crowd,
];

/// A room whose members are offline with a phone.
struct PhoneRoom {
    cluster: SimCluster,
    owner: Person,
    room: String,
    members: Vec<String>,
}

impl PhoneRoom {
    async fn new(cluster: SimCluster) -> Self {
        let ([owner], url) = (cluster.people(["minji"]).await, cluster.any().url());
        let room = cluster.room_in(&[&owner], |shard| shard == HOME).await;
        let names = (0..100_000).map(|number| format!("member{number}"));
        let members: Vec<String> =
            names.filter(|name| cluster.shard_of_user(name) == HOME).take(MEMBERS).collect();
        for some in members.chunks(SIGN_UPS_AT_ONCE) {
            join_all(some.iter().map(async |name| {
                let member = Person::sign_up(&url, name).await;
                member.join(&url, &room).await;
                subscribe(&member, &url).await;
            }))
            .await;
        }
        Self { cluster, owner, room, members }
    }

    /// `push_takes`: how long the push service takes for each request from now on. Returns the message's `seq`.
    async fn mention_everybody(&self, push_takes: Duration) -> u64 {
        self.cluster.delay_pushes(push_takes);
        let (url, path) = (self.cluster.any().url(), format!("/v1/rooms/{}/messages", self.room));
        let mention = json!({ "cid": "all", "text": "hello", "mentions": { "room": true } });
        let sent = request(&self.owner, &url, Method::POST, &path, mention).await.expect("an ack");
        sent["seq"].as_u64().expect("a seq")
    }

    async fn wait_for_all(&self) {
        ask_until("each member is notified", PATIENCE, async || {
            let notified: BTreeSet<String> = self.cluster.notified().into_iter().collect();
            self.members.iter().all(|member| notified.contains(member))
        })
        .await;
    }
}

pub(super) async fn subscribe(person: &Person, url: &str) {
    let phone = json!({ "type": "webhook", "address": person.user });
    request(person, url, Method::POST, "/v1/me/push", phone).await.expect("a subscription");
}

fn a_crowd_is_notified_with_few_commands() -> Script {
    Script::nodes(1).shards(1).run(async |cluster| {
        let crowd = PhoneRoom::new(cluster).await;
        let commands = || cluster.any().node().expect("a node").metrics()["commands_total"];
        // What follows from the joins is done by then.
        sleep(secs(5)).await;
        let before = commands();
        crowd.mention_everybody(millis(20)).await;
        crowd.wait_for_all().await;
        sleep(secs(3)).await;
        let used = commands() - before;
        assert!(used > 0.0 && used <= (MEMBERS / 10) as f64, "{used} commands for {MEMBERS} members");
        assert_eq!(cluster.notified().len(), MEMBERS, "nobody is notified twice");
    })
}

fn a_new_leader_notifies_the_rest_of_a_crowd() -> Script {
    Script::nodes(3).shards(8).set("push.concurrency_max", REQUESTS_MAX).run(async |cluster| {
        let crowd = PhoneRoom::new(cluster).await;
        let leader = cluster.leader_of(HOME).await;
        crowd.mention_everybody(secs(2)).await;
        // Some are under way, some are in the queue, and the last ones wait to be queued.
        sleep(millis(500)).await;
        cluster.kill(leader);
        assert!(cluster.notified().len() < MEMBERS, "the crowd was over too soon");
        crowd.wait_for_all().await;
    })
}

fn a_crowd_is_notified_although_its_shard_is_split() -> Script {
    Script::nodes(3).shards(1).run(async |cluster| {
        let crowd = PhoneRoom::new(cluster).await;
        crowd.mention_everybody(secs(30)).await;
        cluster.operator().want_shards(2).await.expect("more shards");
        ask_until("the shard is split", PATIENCE, async || cluster.slots().shards() == 2).await;
        assert!(cluster.notified().len() < MEMBERS, "the crowd was over too soon");
        cluster.delay_pushes(millis(20));
        crowd.wait_for_all().await;
        // Both leaders may have sent a notification, but then neither queue has it any more.
        sleep(secs(35)).await;
        let sent = cluster.notified().len();
        sleep(secs(5)).await;
        assert_eq!(cluster.notified().len(), sent, "notifications are repeated without end");
    })
}

fn a_direct_message_passes_a_crowd() -> Script {
    Script::nodes(1).shards(8).set("push.concurrency_max", REQUESTS_MAX).run(async |cluster| {
        let (crowd, url) = (PhoneRoom::new(cluster).await, cluster.any().url());
        let jun = cluster.person_in("jun", |shard| shard == HOME).await;
        subscribe(&jun, &url).await;
        let direct = json!({ "kind": "direct", "with": jun.user });
        let direct = request(&crowd.owner, &url, Method::POST, "/v1/rooms", direct).await.expect("a room");
        crowd.mention_everybody(secs(4)).await;
        // The whole crowd is in the queue by then, and its first notifications are still under way.
        sleep(secs(2)).await;
        say(&crowd.owner, &url, direct["room"].as_str().expect("an id"), "hello").await;
        crowd.wait_for_all().await;
        let place = cluster.notified().iter().position(|user| *user == jun.user);
        assert!(place.is_some_and(|place| place < MEMBERS / 2), "its place is {place:?}");
    })
}

fn a_deleted_message_does_not_reach_the_rest_of_a_crowd() -> Script {
    Script::nodes(1).shards(1).run(async |cluster| {
        let (crowd, url) = (PhoneRoom::new(cluster).await, cluster.any().url());
        let seq = crowd.mention_everybody(secs(4)).await;
        // The whole crowd is taken from the queue by then, and the push service has the first ones.
        sleep(secs(2)).await;
        let path = format!("/v1/rooms/{}/messages/{seq}", crowd.room);
        request(&crowd.owner, &url, Method::DELETE, &path, json!({})).await.expect("an ack");
        sleep(secs(30)).await;
        let reached: BTreeSet<String> = cluster.notified().into_iter().collect();
        assert!((1..MEMBERS / 2).contains(&reached.len()), "{} phones got the text", reached.len());
    })
}

fn a_crowd_waits_for_a_paused_service_without_a_try_and_holds_up_no_other() -> Script {
    let setup = Script::nodes(1).shards(8).set("push.concurrency_max", 1).set("notifications.tries_max", 3);
    setup.set("notifications.later_ms", 10_000).run(async |cluster| {
        let (crowd, url) = (PhoneRoom::new(cluster).await, cluster.any().url());
        let zoe = cluster.person_in("zoe", |shard| shard == HOME).await;
        zoe.join(&url, &crowd.room).await;
        let android = json!({ "type": "fcm", "token": "android" });
        request(&zoe, &url, Method::POST, "/v1/me/push", android).await.expect("a subscription");
        cluster.refuse_pushes_for(secs(35));
        crowd.mention_everybody(millis(5)).await;
        sleep(secs(5)).await;
        assert_eq!(cluster.notified(), [zoe.user], "the last member has another service");
        sleep(secs(28)).await;
        assert_eq!(cluster.push_requests().refused, 1, "requests during the pause");
        // The first notification after the pause is refused too, and must still have a try left.
        cluster.refuse_pushes_for(secs(4));
        sleep(secs(20)).await;
        assert_eq!((cluster.push_requests().refused, cluster.notified().len()), (2, MEMBERS + 1));
    })
}
