//! Promise: a shard that fails costs only its part, and a replica that moves away costs nothing.

use std::cell::Cell;

use futures_util::future::join_all;
use madang_loadtest::client::ServerPush;
use madang_model::id::ShardId;
use madang_test_support::ask_until;
use madang_tests::people::Person;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout};

use crate::machine::Machine;
use crate::script::{Script, SimCluster, get, millis, post, say, secs};

scripts![
    a_shard_without_a_majority_is_listed_as_stale_and_the_other_rooms_go_on,
    a_shard_without_any_replica_is_left_out_and_each_list_says_so,
    a_node_that_loses_replicas_during_reads_reads_elsewhere,
];

/// Minji's account is in a shard that stays, and so are those of her rooms but one.
struct Yard {
    minji: Person,
    jun: Person,
    /// Her account is in the shard that fails.
    ara: Person,
    /// With all three.
    served_room: String,
    lost_room: String,
    /// Of Minji and somebody in the shard that fails.
    direct_room: String,
}

impl Yard {
    async fn new(cluster: SimCluster, is_lost: impl Fn(ShardId) -> bool) -> Self {
        let (url, stays) = (&cluster.any().url(), |shard| !is_lost(shard));
        let (minji, jun) = (cluster.person_in("minji", stays).await, cluster.person_in("jun", stays).await);
        let ara = cluster.person_in("ara", &is_lost).await;
        let served_room = cluster.room_in(&[&minji, &jun, &ara], stays).await;
        let lost_room = cluster.room_in(&[&minji, &jun], &is_lost).await;
        for room in [&served_room, &lost_room] {
            let mention = json!({ "cid": "c1", "text": "hello", "mentions": { "users": [minji.user] } });
            let sent = post(&jun, url, &format!("/v1/rooms/{room}/messages"), mention).await.unwrap();
            post(&minji, url, &format!("/v1/me/saved/{room}/{}", sent["seq"]), json!({})).await.unwrap();
        }
        post(&ara, url, &format!("/v1/me/contacts/{}", minji.user), json!({})).await.unwrap();
        let mut number = 0;
        let direct_room = loop {
            let other = cluster.person_in(&format!("bora{number}-"), &is_lost).await;
            let room = post(&other, url, "/v1/rooms", json!({ "kind": "direct", "with": minji.user }))
                .await
                .unwrap();
            let room = room["room"].as_str().unwrap().to_owned();
            if stays(cluster.shard_of_room(&room)) {
                break room;
            }
            number += 1;
        };
        Self { minji, jun, ara, served_room, lost_room, direct_room }
    }

    /// Each operation that reads many shards, with its response.
    async fn lists(&self, node: &Machine) -> Vec<(String, Value)> {
        let members = format!("/v1/rooms/{}/members", self.served_room);
        let own = ["unread", "threads", "mentions", "saved", "contacts"].map(|list| format!("/v1/me/{list}"));
        let shared = ["/v1/rooms", "/v1/open-rooms", "/v1/people", "/v1/users?prefix=a", &members];
        let mut lists = Vec::new();
        for path in own.into_iter().chain(shared.map(str::to_owned)) {
            let list = get(&self.minji, &node.url(), &path).await;
            let list = list.unwrap_or_else(|error| panic!("{path} at {node}: {error}"));
            lists.push((path, list));
        }
        let presence =
            post(&self.minji, &node.url(), "/v1/presence", json!({ "users": [self.ara.user] })).await;
        lists.push(("/v1/presence".to_owned(), presence.expect("presence")));
        lists
    }

    /// Minji connects without waiting for the lost shard, and receives what Jun sends.
    async fn assert_people_talk_at(&self, node: &Machine) {
        let (url, began) = (node.url(), Instant::now());
        for path in ["/readyz", "/readyz?replicas"] {
            get(&self.minji, &url, path).await.unwrap_or_else(|error| panic!("{path} at {node}: {error}"));
        }
        let (_connection, mut feed) = self.minji.listen(&url).await;
        assert!(began.elapsed() < secs(2), "{node} has taken {:?} to connect", began.elapsed());
        let seq = say(&self.jun, &url, &self.served_room, &format!("at-{}", node.number)).await;
        loop {
            let pushed =
                timeout(secs(2), feed.next()).await.expect("a push").expect("a connection that stays");
            if matches!(pushed.1, ServerPush::Event(event) if event.seq == seq) {
                return;
            }
        }
    }

    /// Minji sees Jun come online, although one of their rooms is in the lost shard.
    async fn assert_presence_is_pushed_at(&self, node: &Machine) {
        let (_connection, mut feed) = self.minji.listen(&node.url()).await;
        let _online = self.jun.listen(&node.url()).await;
        loop {
            let pushed =
                timeout(secs(5), feed.next()).await.expect("a push").expect("a connection that stays");
            if matches!(pushed.1, ServerPush::Other(name, body) if name == "presence" && body["user"] == *self.jun.user)
            {
                return;
            }
        }
    }

    /// Jun mentions Ara, and then Minji, who is notified although Ara cannot be. Returns the `seq` of the first message.
    async fn assert_others_are_notified(&self, url: &str) -> Value {
        let mut seqs = Vec::new();
        for person in [&self.ara, &self.minji] {
            let mention =
                json!({ "cid": person.user, "text": "hello", "mentions": { "users": [person.user] } });
            let sent =
                post(&self.jun, url, &format!("/v1/rooms/{}/messages", self.served_room), mention).await;
            seqs.push(sent.expect("an ack")["seq"].clone());
            sleep(secs(1)).await;
        }
        self.wait_for_inbox_entry(&self.minji, url, &seqs[1]).await;
        seqs.swap_remove(0)
    }

    async fn wait_for_inbox_entry(&self, person: &Person, url: &str, seq: &Value) {
        let is_meant = |entry: &Value| entry["room"] == *self.served_room && entry["seq"] == *seq;
        ask_until(&format!("{} is notified", person.user), secs(10), async || {
            let inbox = get(person, url, "/v1/me/inbox").await.unwrap_or_default();
            inbox["entries"].as_array().is_some_and(|entries| entries.iter().any(is_meant))
        })
        .await;
    }

    /// The entry of a room in Minji's list.
    async fn listed(&self, node: &Machine, room: &str) -> Option<Value> {
        let page = get(&self.minji, &node.url(), "/v1/rooms").await.expect("a list of rooms");
        page["rooms"].as_array().unwrap().iter().find(|listed| listed["room"] == room).cloned()
    }

    /// Starts the nodes again. Then Ara is notified of what she has missed, and nothing is marked any more.
    async fn assert_all_returns(&self, cluster: SimCluster, killed: &[&'static Machine]) {
        let holders = cluster.voters_of(cluster.shard_of_room(&self.lost_room));
        let without_replica = cluster.running().into_iter().find(|node| !holders.contains(node));
        self.assert_presence_is_pushed_at(without_replica.expect("a node without the shard")).await;
        let url = cluster.any().url();
        let missed_seq = self.assert_others_are_notified(&url).await;
        killed.iter().for_each(|node| cluster.start(node));
        cluster.wait_until_whole().await;
        self.wait_for_inbox_entry(&self.ara, &url, &missed_seq).await;
        for node in cluster.running() {
            for (path, list) in self.lists(node).await {
                assert_eq!(
                    (&list["stale"], &list["partial"]),
                    (&Value::Null, &Value::Null),
                    "{path} at {node}"
                );
            }
            assert!(self.listed(node, &self.lost_room).await.is_some());
        }
    }
}

/// Two of seven nodes die that share the staff's shard, and as few others as possible.
fn a_shard_without_a_majority_is_listed_as_stale_and_the_other_rooms_go_on() -> Script {
    Script::nodes(7).shards(16).run(async |cluster| {
        let shared_by = |pair: [&'static Machine; 2]| -> Vec<ShardId> {
            let has_both = |shard: &ShardId| pair.iter().all(|node| cluster.voters_of(*shard).contains(node));
            cluster.slots().all().filter(has_both).collect()
        };
        let [a, b, c] = cluster.voters_of(cluster.slots().staff_shard())[..] else { panic!("three voters") };
        let killed = [[a, b], [a, c], [b, c]].into_iter().min_by_key(|pair| shared_by(*pair).len()).unwrap();
        let lost = shared_by(killed);
        let yard = Yard::new(cluster, |shard| lost.contains(&shard)).await;

        killed.iter().for_each(|node| cluster.kill(node));
        sleep(secs(12)).await;
        for node in cluster.running() {
            for (path, list) in yard.lists(node).await {
                assert_eq!(list["stale"], true, "{path} at {node}");
                assert_eq!(list["partial"], Value::Null, "{path} at {node}");
            }
            let old = yard.listed(node, &yard.lost_room).await.expect("the room, as its last replica has it");
            assert_eq!((&old["stale"], &old["last"]["text"]), (&json!(true), &json!("hello")));
            assert_eq!(yard.listed(node, &yard.served_room).await.expect("the room")["stale"], Value::Null);
            let history =
                get(&yard.minji, &node.url(), &format!("/v1/rooms/{}/messages", yard.lost_room)).await;
            assert_eq!(history.expect("its history")["stale"], true);
            yard.assert_people_talk_at(node).await;
            let refused =
                get(&yard.ara, &node.url(), "/v1/rooms").await.expect_err("her session may have ended");
            assert!(refused.is("unavailable"), "{refused}");
        }
        for _ in 0..40 {
            let (url, group) = (cluster.any().url(), json!({ "kind": "group", "title": "new" }));
            post(&yard.jun, &url, "/v1/rooms", group).await.expect("a room in a shard that works");
        }
        yard.assert_all_returns(cluster, &killed).await;
    })
}

fn a_shard_without_any_replica_is_left_out_and_each_list_says_so() -> Script {
    Script::nodes(3).shards(3).set("raft.replication", 1).run(async |cluster| {
        let staff = cluster.leader_of(cluster.slots().staff_shard()).await;
        let killed = *cluster.running().iter().rfind(|node| **node != staff).unwrap();
        let lost: Vec<_> =
            cluster.slots().all().filter(|shard| cluster.voters_of(*shard) == [killed]).collect();
        let yard = Yard::new(cluster, |shard| lost.contains(&shard)).await;

        cluster.kill(killed);
        sleep(secs(12)).await;
        for node in cluster.running() {
            let lists = yard.lists(node).await;
            for (path, list) in &lists {
                assert_eq!(
                    (&list["stale"], &list["partial"]),
                    (&json!(true), &json!(true)),
                    "{path} at {node}"
                );
            }
            let list = |end: &str| &lists.iter().find(|(path, _)| path.ends_with(end)).unwrap().1;
            assert_eq!(list("/unread")["mentions"], 1);
            assert_eq!(list("/mentions")["mentions"].as_array().unwrap().len(), 1);
            assert_eq!(list("/saved")["saved"].as_array().unwrap().len(), 1);
            assert_eq!(list("/members")["members"].as_array().unwrap().len(), 3);
            assert_eq!(list("/contacts")["contacts"][0]["user"], yard.ara.user);
            assert_eq!(
                get(&yard.minji, &node.url(), "/v1/me/inbox").await.expect("the inbox")["stale"],
                true
            );
            assert_eq!(yard.listed(node, &yard.lost_room).await, None);
            assert_eq!(yard.listed(node, &yard.direct_room).await.expect("a room that works")["stale"], true);
            yard.assert_people_talk_at(node).await;
        }
        yard.assert_all_returns(cluster, &[killed]).await;
    })
}

/// The node's links are slow, so it is taken out of groups before it has their last entries.
fn a_node_that_loses_replicas_during_reads_reads_elsewhere() -> Script {
    Script::nodes(3).shards(6).spares(3).run(async |cluster| {
        let ([minji], [first, _, slow]) = (cluster.people(["minji"]).await, cluster.nodes());
        let mut rooms = Vec::new();
        for shard in cluster.slots().all() {
            rooms.push(cluster.room_in(&[&minji], |other| other == shard).await);
        }
        cluster.tune(&[("moves_at_once", 8)]).await;
        cluster.delay_links(slow, millis(250));
        let (is_over, minji) = (&Cell::new(false), &minji);
        let talk = rooms.iter().map(async |room| {
            for number in (0..).take_while(|_| !is_over.get()) {
                say(minji, &first.url(), room, &format!("m{number}")).await;
                sleep(millis(100)).await;
            }
        });
        let read = rooms.iter().cycle().take(3 * rooms.len()).map(async |room| {
            while !is_over.get() {
                let read = get(minji, &slow.url(), &format!("/v1/rooms/{room}")).await;
                assert_eq!(
                    read.expect("the room")["stale"],
                    Value::Null,
                    "in shard {}",
                    cluster.shard_of_room(room)
                );
            }
        });
        let grow = async {
            (0..3).for_each(|_| _ = cluster.add_node());
            cluster.wait_until_whole().await;
            is_over.set(true);
        };
        tokio::join!(join_all(talk), join_all(read), grow);
        assert!(
            cluster.slots().all().any(|shard| !cluster.voters_of(shard).contains(&slow)),
            "it has lost none"
        );
    })
}
