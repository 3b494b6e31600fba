//! Promise: a notification waits only for its own push service and its own user's shard.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use madang_model::id::ShardId;
use madang_rules::fault_switch::FaultSwitch;
use madang_test_support::ask_until;
use madang_tests::people::Person;
use tokio::time::{Instant, sleep, timeout};

use super::crowds::subscribe;
use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, millis, say, secs};
use crate::timeline::note_measured;

const SHARDS: u16 = 8;
const PUSH_TAKES: Duration = millis(400);
/// The disks hang for so long.
const STALL: Duration = secs(40);

scripts![
    groups_are_notified_as_fast_as_a_slow_push_service_allows,
    a_shard_that_cannot_commit_holds_up_only_its_own_users
];

/// A shard's smallest window has 16 rooms, with which these would take 16 times as long as one push.
fn groups_are_notified_as_fast_as_a_slow_push_service_allows() -> Script {
    const ROOMS: usize = 256;
    let setup = Script::nodes(1).shards(SHARDS).set("limits.rooms_per_user_max", 10_000);
    setup.finds(FaultSwitch::FixedRoomWindows, "groups rang").run(async |cluster| {
        let [ann, mina] = cluster.people(["ann", "mina"]).await;
        let rooms = rooms_in(cluster, &[&ann, &mina], ShardId(0), ROOMS).await;
        subscribe(&mina, &cluster.any().url()).await;
        cluster.delay_pushes(PUSH_TAKES);
        say_in_each(cluster.any(), &ann, &rooms).await;
        let took = until_notified(cluster, &mina, ROOMS).await;
        assert!(took < 7 * PUSH_TAKES, "the last of {ROOMS} groups rang {took:?} after its ack");
    })
}

fn a_shard_that_cannot_commit_holds_up_only_its_own_users() -> Script {
    const ROOMS: usize = 20;
    Script::nodes(9).shards(SHARDS).finds(FaultSwitch::UnprobedShards, "to find that the shard").run(
        async |cluster| {
            cluster.wait_until_balanced().await;
            let StalledShard { shard, followers, unaffected } = StalledShard::choose(cluster).await;
            let ann = cluster.person_in("ann", |shard| shard == unaffected).await;
            let mina = cluster.person_in("mina", |shard| shard == unaffected).await;
            let stuck = cluster.person_in("jun", |of_user| of_user == shard).await;
            let rooms = rooms_in(cluster, &[&ann, &mina, &stuck], unaffected, 2 * ROOMS).await;
            let entry = cluster.leader_of(unaffected).await;
            for person in [&mina, &stuck] {
                subscribe(person, &entry.url()).await;
            }
            sleep(secs(5)).await;
            followers.iter().for_each(|node| *node.sync_takes.lock() = STALL);

            say_in_each(entry, &ann, &rooms[..ROOMS]).await;
            let found = timeout(secs(6), until_notified(cluster, &mina, ROOMS)).await;
            found.expect("it takes too long to find that the shard is stalled");
            let is_lost = entry.cluster().expect("a node").lacks_majority(shard).await;
            assert!(!is_lost, "the shard serves no reads either");
            say_in_each(entry, &ann, &rooms[ROOMS..]).await;
            let took = until_notified(cluster, &mina, 2 * ROOMS).await;
            assert!(took < secs(1), "further messages rang after {took:?}");

            followers.iter().for_each(|node| *node.sync_takes.lock() = Duration::ZERO);
            sleep(STALL).await;
            until_notified(cluster, &stuck, 2 * ROOMS).await;
        },
    )
}

/// A shard whose followers' disks will hang, and one that has no replica on these nodes.
struct StalledShard {
    shard: ShardId,
    followers: Vec<&'static Machine>,
    unaffected: ShardId,
}

impl StalledShard {
    async fn choose(cluster: SimCluster) -> Self {
        for shard in cluster.slots().all() {
            let leader = cluster.leader_of(shard).await;
            let mut followers = cluster.voters_of(shard);
            followers.retain(|node| *node != leader);
            let is_unaffected =
                |other: &ShardId| !cluster.voters_of(*other).iter().any(|node| followers.contains(node));
            if let Some(unaffected) = cluster.slots().all().find(is_unaffected) {
                return Self { shard, followers, unaffected };
            }
        }
        panic!("every shard shares a node with the followers of every other")
    }
}

async fn rooms_in(cluster: SimCluster, people: &[&Person], shard: ShardId, count: usize) -> Vec<String> {
    let mut rooms = Vec::new();
    for _ in 0..count {
        rooms.push(cluster.room_in(people, |of_room| of_room == shard).await);
    }
    rooms
}

async fn say_in_each(node: &Machine, author: &Person, rooms: &[String]) {
    let url = node.url();
    join_all(rooms.iter().map(|room| say(author, &url, room, "hello"))).await;
}

/// Waits until somebody has a notification of so many rooms. Returns how long that took.
async fn until_notified(cluster: SimCluster, person: &Person, rooms: usize) -> Duration {
    let began = Instant::now();
    ask_until("all rooms have rung", PATIENCE, async || {
        let pushes = cluster.notifications().into_iter().filter(|push| push.to.to_string() == person.user);
        pushes.map(|push| push.room).collect::<BTreeSet<_>>().len() >= rooms
    })
    .await;
    note_measured(format_args!("{rooms} rooms have rung after {:?}", began.elapsed()));
    began.elapsed()
}
