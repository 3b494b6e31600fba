//! Promise: a right that has ended opens nothing, also on a node that is cut off, and a command that was given up does not
//! come back to life.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{PushFeed, SendMessage, ServerPush};
use madang_tests::community::{Community, log_out};
use madang_tests::people::{LIMIT, messages};
use reqwest::Method;
use serde_json::{Value, json};

use crate::script::{Script, request};

/// The bound of `docs/security.md`.
const ENDED_WITHIN: Duration = Duration::from_secs(2);

scripts![
    a_node_that_was_cut_off_takes_and_shows_nothing_by_a_right_that_ended_meanwhile,
    a_command_that_was_given_up_does_not_undo_what_came_later,
];

fn a_node_that_was_cut_off_takes_and_shows_nothing_by_a_right_that_ended_meanwhile() -> Script {
    Script::nodes(3).shards(6).run(async |cluster| {
        let [first, _, third] = cluster.nodes();
        let (cut_off, other) = (first.url(), third.url());
        let community = Community::found(&other, 12).await;
        let Community { owner, rooms, members } = &community;
        let mut listeners = join_all(members.iter().map(|member| member.listen(&cut_off))).await;
        let (logged_out, banned) = members.split_at(6);

        cluster.isolate_silently(&[first]);
        join_all(logged_out.iter().map(|member| log_out(member, &other))).await;
        let bans = rooms.iter().flat_map(|room| banned.iter().map(move |member| (room, member)));
        let bans = bans.map(async |(room, member)| {
            let path = format!("/v1/rooms/{room}/bans");
            request(owner, &other, Method::POST, &path, json!({ "user": member.user })).await.unwrap();
        });
        tokio::join!(join_all(bans), tokio::time::sleep(ENDED_WITHIN));
        let http = owner.http(&other);
        join_all(rooms.iter().map(|room| patiently(LIMIT, || http.send(message(room, "secret"))))).await;
        // It has heard nothing since, so what it has may still be read.
        let read = owner.http(&cut_off).request(Method::GET, "/v1/rooms", &Value::Null, None::<&Value>).await;
        assert_eq!(read.map(|page: Value| page["stale"].clone()).unwrap(), true);

        let late =
            logged_out.iter().zip(&listeners).zip(rooms).map(async |((member, (connection, _)), room)| {
                let http = member.http(&cut_off);
                let _ = tokio::join!(
                    connection.send(message(room, "late"), LIMIT),
                    http.send(message(room, "late"))
                );
            });
        tokio::join!(join_all(late), async { cluster.heal() });
        let mut heard_by = Vec::new();
        for (member, (_, feed)) in members.iter().zip(&mut listeners) {
            if hears(feed, "secret", rooms.len()).await {
                heard_by.push(member.user.clone());
            }
        }
        cluster.wait_until_whole().await;
        let said_by = community.who_said(&other, "late").await;
        assert_eq!(
            (heard_by, said_by),
            (Vec::new(), Vec::new()),
            "the first six were logged out, the others banned"
        );
    })
}

fn a_command_that_was_given_up_does_not_undo_what_came_later() -> Script {
    Script::nodes(3).shards(6).run(async |cluster| {
        let [first, _, third] = cluster.nodes();
        let (cut_off, other) = (first.url(), third.url());
        let Community { owner, rooms, .. } = Community::found(&other, 0).await;
        let (talker, gives_up) =
            (owner.connect(&cut_off).await.unwrap(), owner.connect(&cut_off).await.unwrap());

        cluster.isolate_silently(&[first]);
        let talk = async {
            for cid in (0..).map(|number: u32| number.to_string()) {
                for room in &rooms {
                    let _ = talker.begin_send(message(room, &cid)).await;
                }
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        let change = async {
            // Until the node has noticed the cut, commands get lost on their way to the leader.
            tokio::time::sleep(Duration::from_millis(1_200)).await;
            for room in &rooms {
                gives_up.begin("set_room", &json!({ "room": room, "topic": "old" })).await.unwrap();
            }
            // No try begins later than that.
            tokio::time::sleep(ENDED_WITHIN).await;
            gives_up.hang_up();
            for room in &rooms {
                let path = format!("/v1/rooms/{room}");
                request(&owner, &other, Method::PATCH, &path, json!({ "topic": "new" })).await.unwrap();
            }
            cluster.heal();
        };
        tokio::select! {
            () = talk => {}
            () = change => {}
        }
        cluster.wait_until_whole().await;
        for room in &rooms {
            let path = format!("/v1/rooms/{room}");
            let shown: Value =
                owner.http(&other).request(Method::GET, &path, &Value::Null, None::<&Value>).await.unwrap();
            assert_eq!(shown["topic"], "new");
        }
    })
}

fn message<'a>(room: &'a str, text: &'a str) -> SendMessage<'a> {
    SendMessage { room, cid: text, text, after: None }
}

/// Whether this is pushed before the connection ends, or before the user is out of so many rooms.
async fn hears(feed: &mut PushFeed, text: &str, mut rooms: usize) -> bool {
    while rooms > 0 {
        match tokio::time::timeout(LIMIT, feed.next()).await.expect("the end in time") {
            Some((_, ServerPush::Event(event)))
                if messages(&[*event.clone()]).iter().any(|said| said.3 == text) =>
            {
                return true;
            }
            Some((_, ServerPush::RoomRemoved { .. })) => rooms -= 1,
            Some(_) => {}
            None => break,
        }
    }
    false
}
