//! Promise: the feed of a far gateway continues wherever it can, ends rights in time whatever waits in it, and carries only what
//! has listeners. A gateway without it is not ready.

use std::cell::Cell;

use futures_util::future::join_all;
use madang_loadtest::client::{PushFeed, SendMessage, ServerPush};
use madang_model::id::ShardId;
use madang_test_support::ask_until;
use madang_tests::community::log_out;
use madang_tests::people::{LIMIT, Person};
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};

use crate::line::{Line, RELAY_ENDS_WITHIN};
use crate::machine::Machine;
use crate::script::{Script, ScriptSetup, SimCluster, is_ready, metric, millis, paste, post, say, secs};
use crate::timeline::note_measured;

const SHARD: ShardId = ShardId(0);
/// The close code of an ended session.
const REVOKED: u16 = 3502;

scripts![
    a_feed_skips_nothing_through_a_cut_line_and_the_restart_of_each_node,
    after_a_true_skip_and_a_split_all_users_are_looked_up_together,
    a_room_that_is_too_busy_for_the_line_is_shed_and_delays_no_end_of_a_right,
    a_gateway_without_a_lease_is_not_ready,
    typing_goes_only_to_gateways_with_a_listener,
];

fn one_gateway() -> ScriptSetup {
    Script::nodes(3).shards(1).gateways(1).set("http.connections_max", 2_000)
}

fn far_gateway(cluster: SimCluster) -> &'static Machine {
    let [gateway] = cluster.gateways();
    cluster.set_lines_of(gateway, Line::new(millis(150), 20_000));
    gateway
}

async fn wait_for(feed: &mut PushFeed, mut is_awaited: impl FnMut(&ServerPush) -> bool) {
    let pushes = async { while !is_awaited(&feed.next().await.expect("the listener stays connected").1) {} };
    timeout(LIMIT, pushes).await.expect("a push");
}

/// How far a push says that its room's log has come; 0: it does not.
fn seq_of(push: &ServerPush) -> u64 {
    match push {
        ServerPush::Event(event) => event.seq,
        ServerPush::Head { last_seq, .. } => *last_seq,
        _ => 0,
    }
}

fn pushed(feed: &mut PushFeed) -> impl Iterator<Item = ServerPush> {
    std::iter::from_fn(|| feed.try_next()).map(|(_, push)| push)
}

fn a_feed_skips_nothing_through_a_cut_line_and_the_restart_of_each_node() -> Script {
    one_gateway().run(async |cluster| {
        let [minji, jun, sora] = cluster.people(["minji", "jun", "sora"]).await;
        let (room, gateway) = (cluster.room_of(&[&minji, &jun, &sora]).await, far_gateway(cluster));
        sleep(secs(1)).await;
        let (_staying, mut feed) = jun.listen(&gateway.url()).await;
        let (ending, mut ended_feed) = sora.listen(&gateway.url()).await;

        cluster.isolate(&[gateway]);
        sleep(millis(1_500)).await;
        let url = cluster.any().url();
        log_out(&sora, &url).await;
        let mut seqs = vec![say(&minji, &url, &room, "unseen").await];
        cluster.kill(cluster.leader_of(SHARD).await);
        cluster.heal();
        assert_eq!(timeout(LIMIT, ending.wait_closed()).await.expect("the end").code, Some(REVOKED));
        assert!(pushed(&mut ended_feed).all(|push| seq_of(&push) < seqs[0]));

        for node in cluster.nodes::<3>().into_iter().filter(|node| node.node().is_none()) {
            cluster.start_and_wait(node).await;
        }
        // The link to the node that was down may be relayed. It would end with its relay, and leave the gateway only a node that
        // has just started, and has no earlier events.
        sleep(RELAY_ENDS_WITHIN).await;
        let peers = gateway.cluster().expect("a gateway").peers();
        for (number, node) in cluster.nodes::<3>().into_iter().enumerate() {
            // A node restarts here in less time than a far gateway needs to link to it.
            ask_until("the gateway has its links", LIMIT, async || peers.borrow().len() == 3).await;
            cluster.stop(node).await;
            seqs.push(say(&minji, &cluster.any().url(), &room, &number.to_string()).await);
            cluster.start_and_wait(node).await;
        }
        sleep(secs(2)).await;
        assert_eq!(Vec::from_iter(pushed(&mut feed).map(|push| seq_of(&push)).filter(|seq| *seq > 0)), seqs);
        assert_eq!(metric(gateway, "madang_feed_heal_reads_total").await, 0, "reads of a log");
    })
}

/// No node has the events from before its start, and a new shard has none of its parent's.
fn after_a_true_skip_and_a_split_all_users_are_looked_up_together() -> Script {
    one_gateway().run(async |cluster| {
        let ([minji, sora], crowd) = (cluster.people(["minji", "sora"]).await, cluster.crowd(100).await);
        let (gateway, url) = (far_gateway(cluster), cluster.any().url());
        let far = gateway.url();
        let mut idle = join_all(crowd.iter().map(|person| person.listen(&far))).await;
        let (ending, _feed) = sora.listen(&far).await;
        let some_join = async || {
            let room = cluster.room_of(&[&minji]).await;
            join_all(crowd.iter().take(30).map(|person| person.join(&url, &room))).await;
        };
        let mut are_told = async |after: &str| {
            let began = Instant::now();
            for (_, feed) in idle.iter_mut().take(30) {
                wait_for(feed, |push| matches!(push, ServerPush::RoomAdded(_))).await;
            }
            note_measured(format_args!("new rooms are pushed {:?} after {after}", began.elapsed()));
            // A round trip for each user would be 15 s.
            assert!(began.elapsed() < secs(7), "{:?} after {after}", began.elapsed());
        };

        sleep(secs(2)).await;
        cluster.pause(gateway);
        cluster.nodes::<3>().into_iter().for_each(|node| cluster.kill(node));
        join_all(cluster.nodes::<3>().map(|node| cluster.start_and_wait(node))).await;
        log_out(&sora, &url).await;
        some_join().await;
        cluster.resume(gateway);
        are_told("a skip").await;
        assert_eq!(ending.closed().and_then(|closed| closed.code), Some(REVOKED));

        cluster.operator().want_shards(2).await.expect("more shards");
        cluster.wait_for_overview("the shard is split", |overview| overview.slots().shards() == 2).await;
        some_join().await;
        are_told("a split").await;
        assert!(
            idle.iter().all(|(connection, _)| connection.closed().is_none()),
            "an idle user was sent away"
        );
    })
}

fn a_room_that_is_too_busy_for_the_line_is_shed_and_delays_no_end_of_a_right() -> Script {
    one_gateway().run(async |cluster| {
        let [writer, reader, kicked, sora, jun] =
            cluster.people(["writer", "reader", "kicked", "sora", "jun"]).await;
        let (busy, calm) =
            (cluster.room_of(&[&writer, &reader, &kicked]).await, cluster.room_of(&[&jun]).await);
        let ([gateway], url) = (cluster.gateways(), cluster.leader_of(SHARD).await.url());
        // The pasted text would take 26 s.
        cluster.set_lines_of(gateway, Line::new(millis(150), 2_000));
        let listen = async |person: &Person| person.listen(&gateway.url()).await;
        let (mut reading, mut removed, ending, mut talking) =
            tokio::join!(listen(&reader), listen(&kicked), listen(&sora), listen(&jun));
        let is_over = Cell::new(false);
        let trouble = async {
            assert_eq!(paste(&writer, &url, &busy, 400).await, 400);
            post(&writer, &url, &format!("/v1/rooms/{busy}/kick"), json!({ "user": "kicked" }))
                .await
                .expect("a kick");
            let last = say(&writer, &url, &busy, "last").await;
            let is_out = wait_for(&mut removed.1, |push| matches!(push, ServerPush::RoomRemoved { .. }));
            timeout(secs(2), is_out).await.expect("the kick passes the backlog");
            log_out(&sora, &url).await;
            assert_eq!(timeout(secs(2), ending.0.wait_closed()).await.expect("the end").code, Some(REVOKED));
            wait_for(&mut reading.1, |push| matches!(push, ServerPush::Head { .. })).await;
            wait_for(&mut reading.1, |push| seq_of(push) == last).await;
            assert!(pushed(&mut removed.1).all(|push| seq_of(&push) < last));
            is_over.set(true);
        };
        let talk = async {
            while !is_over.get() {
                let (began, cid) = (Instant::now(), rand::random::<u64>().to_string());
                let message = SendMessage { room: &calm, cid: &cid, text: "hello", after: None };
                let seq = talking.0.send(message, LIMIT).await.expect("an ack at the first try").seq;
                wait_for(&mut talking.1, |push| seq_of(push) == seq).await;
                assert!(
                    began.elapsed() < millis(1_500),
                    "a message in another room took {:?}",
                    began.elapsed()
                );
            }
        };
        tokio::join!(trouble, talk);
    })
}

/// Twice, so that no regular round of probes can come at the right moment by chance.
fn a_gateway_without_a_lease_is_not_ready() -> Script {
    one_gateway().run(async |cluster| {
        let gateway = far_gateway(cluster);
        for _ in 0..2 {
            cluster.isolate_silently(&[gateway]);
            // The lease lasts 2 s, and a command waits 2 s for the next.
            sleep(millis(3_500)).await;
            assert!(!is_ready(gateway, "/readyz").await);
            cluster.heal();
            ask_until("the gateway is ready", LIMIT, async || is_ready(gateway, "/readyz").await).await;
        }
    })
}

fn typing_goes_only_to_gateways_with_a_listener() -> Script {
    Script::nodes(3).shards(1).gateways(2).run(async |cluster| {
        let ([with, without], crowd) = (cluster.gateways(), cluster.crowd(60).await);
        let room = cluster.room_of(&Vec::from_iter(&crowd)).await;
        let (_listening, mut feed) = crowd[0].listen(&with.url()).await;
        cluster.wait_until_balanced().await;
        // The streams move to the leader.
        sleep(secs(7)).await;
        let (leader, path) = (cluster.leader_of(SHARD).await, format!("/v1/rooms/{room}/typing"));
        let bytes =
            || cluster.nodes::<3>().iter().map(|node| node.kernel.bytes_sent_to(without.ip())).sum::<u64>();
        let bytes_while_typing = async |typists: &[Person]| {
            let (before, end) = (bytes(), sleep(secs(10)));
            for person in typists {
                post(person, &leader.url(), &path, json!({ "on": true })).await.expect("typing");
            }
            end.await;
            bytes() - before
        };
        let (calm, typed) = (bytes_while_typing(&[]).await, bytes_while_typing(&crowd[1..]).await);
        let notices =
            pushed(&mut feed).filter(|push| matches!(push, ServerPush::Other(name, _) if name == "typing"));
        assert_eq!(notices.count(), 59);
        // A notice has the ids of its room and its session.
        assert!(typed < calm + 59 * 32, "the other gateway got {typed} bytes, and {calm} without typing");
    })
}
