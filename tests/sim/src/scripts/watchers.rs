//! Promise: the watchers and signals of a room are summed up over all nodes and gateways, a watcher goes on elsewhere
//! without a gap, and a node that is cut off shows nothing by a right to watch that has ended.

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientConnection, PushFeed, Pushes, ServerPush};
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::neighbours::text;
use crate::script::{Script, SimCluster, request, say, secs};

scripts![
    watchers_and_signals_are_summed_over_nodes_and_gateways_also_after_a_death,
    a_node_that_is_cut_off_shows_a_watcher_nothing_behind_a_ban_or_a_revoked_link,
];

/// An open room that can be watched, and a watch link of it.
struct StageWithLink {
    host: Person,
    room: String,
    link: Value,
}

impl StageWithLink {
    async fn open(cluster: SimCluster) -> Self {
        let (url, [host]) = (cluster.any().url(), cluster.people(["host"]).await);
        let room = cluster.room_of(&[&host]).await;
        let path = format!("/v1/rooms/{room}");
        let settings = json!({ "features": { "preview": true }, "signals": ["heart"] });
        request(&host, &url, Method::PATCH, &path, settings).await.unwrap();
        let links = format!("{path}/watch-links");
        let link = request(&host, &url, Method::POST, &links, json!({ "signals": true })).await.unwrap();
        Self { host, room, link }
    }
}

/// A connection that watches a room.
struct WatchingClient {
    connection: ClientConnection,
    feed: PushFeed,
    /// The page of the response to `watch`.
    page: Value,
}

impl WatchingClient {
    async fn begin(url: &str, token: &str, fields: &Value) -> Self {
        let connects = || ClientConnection::connect(url, token, Pushes::Plain { max: 10_000 }, LIMIT);
        let (connection, feed, _) = patiently(LIMIT, connects).await.expect("a connection");
        let watches = || connection.call::<Value>("watch", fields, LIMIT);
        let page = patiently(LIMIT, watches).await.expect("a watch")["page"].take();
        Self { connection, feed, page }
    }

    /// The next push as its name and content; `None`: the connection has ended.
    async fn next(&mut self) -> Option<(String, Value)> {
        loop {
            let (_, push) = timeout(LIMIT, self.feed.next()).await.expect("a push in time")?;
            if let ServerPush::Other(name, content) = push {
                return Some((name, content));
            }
        }
    }

    async fn push(&mut self, wanted: &str) -> Value {
        loop {
            let (name, content) = self.next().await.expect("a connection that stays");
            if name == wanted {
                return content;
            }
        }
    }

    async fn wait_for_watchers(&mut self, count: usize) {
        while self.push("crowd").await["watchers"] != count {}
    }

    /// Adds up hearts until there are so many.
    async fn wait_for_hearts(&mut self, count: u64) {
        let mut hearts = 0;
        while hearts < count {
            hearts += self.push("crowd").await["signals"]["heart"].as_u64().unwrap_or(0);
        }
        assert_eq!(hearts, count);
    }

    /// The texts that are pushed until the watch or the connection ends.
    async fn texts_to_the_end(&mut self) -> Vec<String> {
        let mut texts = Vec::new();
        while let Some((name, content)) = self.next().await {
            if name == "unwatched" {
                break;
            }
            texts.extend(content["text"].as_str().map(str::to_owned));
        }
        texts
    }
}

fn watchers_and_signals_are_summed_over_nodes_and_gateways_also_after_a_death() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        let StageWithLink { host, room, link } = StageWithLink::open(cluster).await;
        let (code, here) = (text(&link["code"]), json!({ "room": room }));
        let [gateway] = cluster.gateways();
        // The node that dies has the room's actor, and with it the sums.
        cluster.wait_until_balanced().await;
        let leader = cluster.leader_of_room(&room).await;
        let mut urls = cluster.urls();
        urls.retain(|url| *url != leader.url());
        urls.push(gateway.url());
        let doomed = WatchingClient::begin(&leader.url(), &code, &here).await;
        let mut others =
            join_all(urls.iter().chain(&urls).map(|url| WatchingClient::begin(url, &code, &here))).await;
        for watcher in &mut others {
            watcher.wait_for_watchers(7).await;
        }

        let hearts = json!({ "room": room, "kind": "heart", "count": 3 });
        for watcher in others.iter().chain([&doomed]) {
            watcher.connection.call::<Value>("signal", &hearts, LIMIT).await.unwrap();
        }
        for watcher in &mut others {
            watcher.wait_for_hearts(21).await;
        }

        cluster.kill(leader);
        let recount = join_all(others.iter_mut().map(|watcher| watcher.wait_for_watchers(6)));
        timeout(secs(10), recount).await.expect("the right count in time");
        let missed = say(&host, &urls[0], &room, "missed").await;
        for watcher in &mut others {
            assert_eq!(watcher.push("event").await["seq"], missed);
        }
        let after = json!({ "room": room, "after": doomed.page["through_seq"] });
        let mut back = WatchingClient::begin(&gateway.url(), &code, &after).await;
        assert_eq!(
            (&back.page["from_seq"], &back.page["events"][0]["text"]),
            (&json!(missed), &json!("missed"))
        );
        say(&host, &urls[0], &room, "next").await;
        assert_eq!(back.push("event").await["seq"], missed + 1);
        others[0].wait_for_watchers(7).await;
    })
}

fn a_node_that_is_cut_off_shows_a_watcher_nothing_behind_a_ban_or_a_revoked_link() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        let StageWithLink { host, room, link } = StageWithLink::open(cluster).await;
        let ([first, _, third], [gateway]) = (cluster.nodes(), cluster.gateways());
        let (other, here, [jun]) = (third.url(), json!({ "room": room }), cluster.people(["jun"]).await);
        let links = format!("/v1/rooms/{room}/watch-links");
        let lasting = request(&host, &other, Method::POST, &links, json!({})).await.unwrap();
        let mut ended = Vec::new();
        let mut unchecked = Vec::new();
        for url in [first.url(), gateway.url()] {
            ended.push(WatchingClient::begin(&url, &jun.token, &here).await);
            ended.push(WatchingClient::begin(&url, &text(&link["code"]), &here).await);
            unchecked.push(WatchingClient::begin(&url, &text(&lasting["code"]), &here).await);
        }
        let late = jun.connect(&first.url()).await.unwrap();

        cluster.isolate_silently(&[first, gateway]);
        let bans = format!("/v1/rooms/{room}/bans");
        request(&host, &other, Method::POST, &bans, json!({ "user": "jun" })).await.unwrap();
        let revoked = json!({ "room": room, "link": link["link"] });
        let connection = host.connect(&other).await.unwrap();
        patiently(LIMIT, || connection.call::<Value>("revoke_link", &revoked, LIMIT)).await.unwrap();
        say(&host, &other, &room, "secret").await;
        sleep(secs(2)).await;
        let refusal = late.call::<Value>("watch", &here, LIMIT).await.unwrap_err();
        assert!(refusal.is_temporary(), "{refusal}");

        cluster.heal();
        for watcher in &mut ended {
            assert_eq!(watcher.texts_to_the_end().await, Vec::<String>::new());
        }

        // A guest whose link cannot be checked is sent to another node.
        cluster.wait_until_whole().await;
        cluster.isolate_silently(&[first, gateway]);
        for guest in &unchecked {
            timeout(secs(25), guest.connection.wait_closed()).await.expect("a close in time");
        }
        cluster.heal();
    })
}
