//! Promise: the numbers that a phone shows fall when what they count is read or deleted, also across a restart.

use madang_actors::session::views::NotificationChange;
use madang_service::notifications::PushMessage;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::script::{Script, SimCluster, millis, post, request, say, secs};

scripts![
    an_iphone_loses_its_badge_without_code_in_its_app,
    a_badge_falls_also_for_an_entry_that_has_not_rung,
    a_closing_does_not_count_what_it_closes,
    a_deletion_lowers_the_number_of_unread_messages_and_reading_does_not,
    what_is_read_just_before_a_restart_is_closed,
    what_is_read_just_before_the_leader_dies_is_closed,
];

/// Minji writes to Jun, who is offline with a phone.
struct BadgeChat {
    cluster: SimCluster,
    minji: Person,
    jun: Person,
    direct: String,
    group: String,
}

impl BadgeChat {
    async fn new(cluster: SimCluster, phone: Value) -> Self {
        let ([minji, jun], url) = (cluster.people(["minji", "jun"]).await, cluster.any().url());
        let group = cluster.room_of(&[&minji, &jun]).await;
        let direct = post(&minji, &url, "/v1/rooms", json!({ "kind": "direct", "with": jun.user })).await;
        let direct = direct.expect("a room")["room"].as_str().expect("an id").to_owned();
        sleep(secs(1)).await;
        post(&jun, &url, "/v1/me/push", phone).await.expect("a subscription");
        Self { cluster, minji, jun, direct, group }
    }

    async fn with_closing_phone(cluster: SimCluster) -> Self {
        Self::new(cluster, json!({ "type": "webhook", "address": "jun", "closes": true })).await
    }

    async fn post(&self, person: &Person, (room, path): (&str, &str), body: Value) -> Value {
        post(person, &self.cluster.any().url(), &format!("/v1/rooms/{room}/{path}"), body)
            .await
            .expect("a response")
    }

    async fn say(&self, text: &str) -> u64 {
        let seq = say(&self.minji, &self.cluster.any().url(), &self.direct, text).await;
        sleep(secs(1)).await;
        seq
    }

    async fn read(&self, room: &str, seq: u64) {
        self.post(&self.jun, (room, "read"), json!({ "seq": seq })).await;
    }

    /// The last push, once all has settled.
    async fn last(&self) -> PushMessage {
        sleep(secs(4)).await;
        self.cluster.notifications().pop().expect("a notification")
    }

    async fn assert_is_closed(&self) {
        let last = self.last().await;
        assert_eq!((last.change, last.badge), (Some(NotificationChange::Closed), 0), "{last:?}");
    }
}

fn an_iphone_loses_its_badge_without_code_in_its_app() -> Script {
    Script::nodes(1).run(async |cluster| {
        let chat = BadgeChat::new(cluster, json!({ "type": "apns", "token": "ab" })).await;
        let seq = chat.say("hello").await;
        assert_eq!(chat.last().await.badge, 1);
        chat.read(&chat.direct, seq).await;
        chat.assert_is_closed().await;
        assert_eq!(cluster.notifications().len(), 2);
    })
}

/// A reaction has an entry, and no notification.
fn a_badge_falls_also_for_an_entry_that_has_not_rung() -> Script {
    Script::nodes(1).run(async |cluster| {
        let chat = BadgeChat::with_closing_phone(cluster).await;
        let mine = say(&chat.jun, &cluster.any().url(), &chat.group, "mine").await;
        let reaction = async |emoji, cid| {
            chat.post(
                &chat.minji,
                (&chat.group, &format!("messages/{mine}/reactions")),
                json!({ "emoji": emoji }),
            )
            .await;
            sleep(secs(1)).await;
            chat.say(cid).await;
            assert_eq!(chat.last().await.badge, 2);
        };
        let assert_has_fallen = async || {
            let last = chat.last().await;
            assert_eq!((&*last.tag, last.change, last.badge), ("badge", Some(NotificationChange::Closed), 1));
        };
        reaction("👍", "one").await;
        chat.read(&chat.group, mine + 1).await;
        assert_has_fallen().await;

        reaction("🎉", "two").await;
        let tags = json!({ "tags": [format!("reactions-{}-{mine}", chat.group)] });
        post(&chat.jun, &cluster.any().url(), "/v1/me/inbox/read", tags).await.expect("a response");
        assert_has_fallen().await;
        assert_eq!(cluster.notifications().len(), 4);
    })
}

/// Jun reads at each moment between the send and the storing of its notification.
fn a_closing_does_not_count_what_it_closes() -> Script {
    Script::nodes(3).shards(2).run(async |cluster| {
        let chat = BadgeChat::with_closing_phone(cluster).await;
        let root = say(&chat.jun, &cluster.any().url(), &chat.group, "mine").await;
        cluster.delay_pushes(millis(150));
        for step in 0..10 {
            let message = match step % 2 {
                0 => json!({ "cid": step.to_string(), "text": "reply", "thread": root }),
                _ => json!({ "cid": step.to_string(), "text": "all", "mentions": { "room": true } }),
            };
            let seq = chat.post(&chat.minji, (&chat.group, "messages"), message).await["seq"].clone();
            sleep(millis(80 + 25 * step)).await;
            let thread = (step % 2 == 0).then_some(root);
            chat.post(&chat.jun, (&chat.group, "read"), json!({ "seq": seq, "thread": thread })).await;
            chat.assert_is_closed().await;
        }
        let closings: Vec<_> =
            cluster.notifications().into_iter().filter(|push| push.change.is_some()).collect();
        assert!(closings.len() >= 5 && closings.iter().all(|push| push.badge == 0), "{closings:?}");
    })
}

fn a_deletion_lowers_the_number_of_unread_messages_and_reading_does_not() -> Script {
    Script::nodes(1).run(async |cluster| {
        let (chat, mut seqs) = (BadgeChat::with_closing_phone(cluster).await, Vec::new());
        for text in ["one", "two", "three", "four"] {
            seqs.push(chat.say(text).await);
        }
        chat.read(&chat.direct, seqs[0]).await;
        assert_eq!(chat.last().await.text.body, "four\n4 unread");
        for (seq, body) in [(seqs[1], "four\n2 unread"), (seqs[2], "four")] {
            let path = format!("/v1/rooms/{}/messages/{seq}", chat.direct);
            request(&chat.minji, &cluster.any().url(), Method::DELETE, &path, json!({}))
                .await
                .expect("an ack");
            let last = chat.last().await;
            assert_eq!((&*last.text.body, last.change), (body, Some(NotificationChange::Replaced)));
        }
        let ids = cluster.notifications().into_iter().map(|push| push.id);
        assert_eq!(std::collections::BTreeSet::from_iter(ids).len(), 6);
    })
}

fn what_is_read_just_before_a_restart_is_closed() -> Script {
    Script::nodes(1).fast_machines().run(async |cluster| {
        let (chat, node) = (BadgeChat::with_closing_phone(cluster).await, cluster.any());
        let seq = chat.say("hello").await;
        // Its position is stored by then, so it is not read from the log again.
        sleep(secs(8)).await;
        chat.read(&chat.direct, seq).await;
        cluster.stop(node).await;
        cluster.start_and_wait(node).await;
        chat.assert_is_closed().await;
    })
}

fn what_is_read_just_before_the_leader_dies_is_closed() -> Script {
    Script::nodes(3).shards(1).fast_machines().run(async |cluster| {
        let chat = BadgeChat::with_closing_phone(cluster).await;
        let (seq, leader) = (chat.say("hello").await, cluster.leader_of_room(&chat.direct).await);
        sleep(secs(8)).await;
        chat.read(&chat.direct, seq).await;
        cluster.kill(leader);
        sleep(secs(4)).await;
        chat.assert_is_closed().await;
    })
}
