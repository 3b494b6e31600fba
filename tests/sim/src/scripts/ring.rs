//! Promise: dead nodes cost nobody a message, and a minority acknowledges nothing.

use std::time::Duration;

use madang_loadtest::client::{ClientPage, SendMessage};
use madang_test_support::wait_for;
use madang_tests::people::{Person, messages};
use madang_tests::workload::Workload;
use tokio::time::{Instant, timeout};

use crate::script::{LIGHT_CHAT, Script, SimCluster, say, secs};

/// A minority must say within this that it cannot write.
const REFUSED_WITHIN: Duration = secs(5);
/// After healing all nodes must show the same within this.
const CONVERGED_WITHIN: Duration = secs(10);

scripts![
    a_kill_of_each_node_in_turn_costs_nobody_a_message,
    a_kill_of_all_nodes_at_once_costs_nobody_a_message,
    a_node_that_comes_back_without_its_disk_is_a_new_one_at_the_old_address,
    a_minority_refuses_writes_and_converges_when_the_others_are_back,
    a_node_that_is_cut_off_refuses_writes_while_the_others_go_on_and_converges_when_healed,
];

fn a_kill_of_each_node_in_turn_costs_nobody_a_message() -> Script {
    Script::nodes(3).run(async |cluster| {
        let chat = Workload::begin(&cluster.urls(), "turns", LIGHT_CHAT).await;
        chat.goes_on(20).await;
        for node in cluster.nodes::<3>() {
            cluster.kill(node);
            chat.goes_on(50).await;
            cluster.start_and_wait(node).await;
            chat.goes_on(20).await;
        }
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_kill_of_all_nodes_at_once_costs_nobody_a_message() -> Script {
    Script::nodes(3).run(async |cluster| {
        let chat = Workload::begin(&cluster.urls(), "all", LIGHT_CHAT).await;
        for _ in 0..2 {
            chat.goes_on(30).await;
            cluster.nodes::<3>().into_iter().for_each(|node| cluster.kill(node));
            cluster.nodes::<3>().into_iter().for_each(|node| cluster.start(node));
            cluster.wait_until_whole().await;
        }
        chat.goes_on(30).await;
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_node_that_comes_back_without_its_disk_is_a_new_one_at_the_old_address() -> Script {
    Script::nodes(3).run(async |cluster| {
        let chat = Workload::begin(&cluster.urls(), "wiped", LIGHT_CHAT).await;
        chat.goes_on(30).await;
        let [_, _, third] = cluster.nodes();
        let old_id = cluster.id_of(third);
        cluster.swap_disk(third, None);
        cluster.start_and_wait(third).await;
        assert_ne!(cluster.id_of(third), old_id);
        chat.goes_on(30).await;
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_minority_refuses_writes_and_converges_when_the_others_are_back() -> Script {
    Script::nodes(3).run(async |cluster| {
        let ([first, second, third], [minji]) = (cluster.nodes(), cluster.people(["minji"]).await);
        let room = cluster.room_of(&[&minji]).await;
        cluster.pause(second);
        cluster.pause(third);
        assert_refused(&first.url(), &minji, &room).await;
        cluster.resume(second);
        cluster.resume(third);
        timeout(CONVERGED_WITHIN, say(&minji, &second.url(), &room, "after")).await.expect("an ack in time");
        assert_converges(cluster, &minji, &room, "after").await;
    })
}

fn a_node_that_is_cut_off_refuses_writes_while_the_others_go_on_and_converges_when_healed() -> Script {
    Script::nodes(3).run(async |cluster| {
        let ([first, second], [minji]) = (cluster.nodes(), cluster.people(["minji"]).await);
        let room = cluster.room_of(&[&minji]).await;
        cluster.isolate(&[first]);
        assert_refused(&first.url(), &minji, &room).await;
        timeout(CONVERGED_WITHIN, say(&minji, &second.url(), &room, "majority"))
            .await
            .expect("an ack in time");
        cluster.heal();
        assert_converges(cluster, &minji, &room, "majority").await;
    })
}

/// A write at `url` must soon be refused with a temporary error.
async fn assert_refused(url: &str, person: &Person, room: &str) {
    let began = Instant::now();
    let send = SendMessage { room, cid: "minority", text: "is anybody there?", after: None };
    let error = person.http(url).send(send).await.expect_err("a minority must not acknowledge");
    assert!(error.refusal().is_some_and(|refusal| refusal.temporary), "{error}");
    assert!(began.elapsed() < REFUSED_WITHIN, "took {:?}: {error}", began.elapsed());
}

/// All nodes return the same log of a room, and it has this cid.
async fn assert_converges(cluster: SimCluster, person: &Person, room: &str, cid: &str) {
    wait_for("all nodes show the same", CONVERGED_WITHIN, || async {
        let mut logs = Vec::new();
        for url in cluster.urls() {
            logs.push(person.http(&url).history(room, ClientPage::Newest, 200).await.ok()?.events);
        }
        let is_there = messages(&logs[0]).iter().any(|(_, _, found, _)| found == cid);
        (is_there && logs.iter().all(|log| *log == logs[0])).then_some(())
    })
    .await;
}
