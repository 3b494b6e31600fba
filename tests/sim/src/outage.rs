//! One shard has no majority for a long time, while people go on talking. That must cost only its part: the nodes that are
//! left stay ready, and list a user's rooms with what is old or missing marked.

use std::time::Duration;

use madang_model::id::ShardId;
use madang_tests::people::Person;
use madang_tests::schedule::Dice;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use crate::machine::Machine;
use crate::script::{SimCluster, get};
use crate::timeline::{complain, count_fault, count_path, note};
use crate::world::World;

/// By then each node has probed the shard, and elections in the other shards are over.
const NOTICED_WITHIN: Duration = Duration::from_secs(16);

/// Kills a majority of one shard, checks the other nodes, and starts the killed ones again. The cluster must be whole.
/// Returns for how long they were down.
pub(crate) async fn run(world: &'static World, user: &Person, rooms: &[String]) -> Duration {
    let (cluster, dice) = (SimCluster::new(world), &mut Dice::new(world.plan.seed));
    let voters: Vec<_> = cluster.slots().all().map(|shard| cluster.voters_of(shard)).collect();
    let shard = cluster.shard_of_room(dice.pick(&rooms.iter().map(String::as_str).collect::<Vec<_>>()));
    let of_shard = &voters[usize::from(shard.0)];
    let killed = &of_shard[..of_shard.len().div_ceil(2)];
    let has_majority = |shard: ShardId| {
        let voters = &voters[usize::from(shard.0)];
        2 * voters.iter().filter(|voter| !killed.contains(voter)).count() > voters.len()
    };
    count_fault("Outage", format_args!("shard {shard} loses its majority"));
    killed.iter().for_each(|node| node.kill(world));
    let began = Instant::now();
    sleep(NOTICED_WITHIN).await;

    let left = cluster.running();
    if left.len() > killed.len() && cluster.slots().all().any(has_majority) {
        count_path("outage checked", 1);
        for node in left {
            if let Err(error) = get(user, &node.url(), "/readyz").await {
                complain(format!("{node} is not ready, although it is as well as all others: {error}"));
            }
            if has_majority(cluster.shard_of_user(&user.user)) {
                let is_served = |room: &String| has_majority(cluster.shard_of_room(room));
                check_list(node, user, rooms.iter().map(|room| (room, is_served(room))).collect()).await;
            }
        }
    }
    killed.iter().for_each(|node| node.start(world));
    note(format_args!("== the outage is over"));
    began.elapsed()
}

/// `rooms`: each of the user's rooms, and whether its shard has a majority.
async fn check_list(node: &Machine, user: &Person, rooms: Vec<(&String, bool)>) {
    let page = match get(user, &node.url(), "/v1/rooms").await {
        Ok(page) => page,
        Err(error) => return complain(format!("{node} lists no rooms during an outage: {error}")),
    };
    for (room, is_served) in rooms {
        let listed = page["rooms"].as_array().into_iter().flatten().find(|listed| listed["room"] == **room);
        let is_right = match listed {
            Some(listed) => is_served != (listed["stale"] == Value::Bool(true)),
            None => !is_served && page["partial"] == true,
        };
        if !is_right || page["stale"] != true {
            complain(format!(
                "{node} lists room {room} wrongly during an outage (served: {is_served}): {page}"
            ));
        }
    }
}
