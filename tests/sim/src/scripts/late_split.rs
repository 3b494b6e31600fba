//! Promise: whoever resumes at a node that lags behind a split gets a response, gets no event twice and misses none.

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientResume, Pushes, ServerPush};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, Person};
use tokio::time::{sleep, timeout};

use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, millis, say, secs};

const CHILD: ShardId = ShardId(1);

scripts![
    a_resume_at_a_node_that_lags_behind_a_split_repeats_and_misses_nothing,
    a_resume_does_not_wait_for_a_new_replica_whose_log_is_frozen,
];

/// The node takes the child's feed from the others, until its own replica opens and publishes all events since the split.
fn a_resume_at_a_node_that_lags_behind_a_split_repeats_and_misses_nothing() -> Script {
    Script::nodes(3).shards(1).fast_machines().run(async |cluster| {
        let (url, [host]) = (cluster.leader_of(ShardId(0)).await.url(), cluster.people(["host"]).await);
        let (people, [quiet, busy]) = people_and_rooms_of_child(cluster, &host, &url).await;
        let cursors = people.iter().map(async |person| {
            ClientConnection::connect(&url, &person.token, Pushes::Ignored, LIMIT).await.unwrap().2.cursor
        });
        let cursors = join_all(cursors).await;

        // The job in which the node writes its replica of the child.
        let lagging = split_with_a_frozen_disk(cluster, |node| cluster.slow_jobs_of(node, secs(15))).await;
        sleep(secs(1)).await;
        cluster.slow_jobs_of(lagging, secs(0));
        let mut said = vec![(quiet.clone(), say(&host, &url, &quiet, "missed").await)];
        // The node's feed passes that event while nobody listens there.
        sleep(secs(2)).await;
        let clients = people.iter().zip(&cursors).map(async |(person, cursor)| {
            let (url, pushes) = (lagging.url(), Pushes::Kept { max: 1_000 });
            let resumed = ClientConnection::resume(&url, &person.token, Some(cursor), pushes, LIMIT).await;
            let (connection, feed, welcome) = resumed.expect("a connection");
            assert_eq!(welcome.resume, Some(ClientResume::Ok));
            (connection, feed)
        });
        let clients = join_all(clients).await;
        // With the cursor that follows this event, a session forgets where it has resumed.
        said.push((busy.clone(), say(&host, &url, &busy, "meanwhile").await));
        sleep(secs(4)).await;
        let has_replica = || cluster.voters_of(CHILD).contains(&lagging);
        assert!(!has_replica(), "not much of a test: the node does not lag");

        ask_until("the node has applied the split", PATIENCE, async || has_replica()).await;
        for room in [&quiet, &busy] {
            said.push((room.clone(), say(&host, &url, room, "afterwards").await));
        }
        // The sort is stable, so each room keeps its order.
        let by_room = |(room, _): &(String, u64)| *room == busy;
        said.sort_by_key(by_room);
        for (_connection, mut feed) in clients {
            let mut heard = Vec::new();
            while heard.len() < said.len() {
                let pushed = timeout(LIMIT, feed.next()).await.expect("a push in time");
                if let (_, ServerPush::Event(event)) = pushed.expect("a connection that stays") {
                    heard.push((event.room, event.seq));
                }
            }
            heard.sort_by_key(by_room);
            assert_eq!(heard, said, "each event comes once");
        }
    })
}

/// The node's replica of the child is a voter at once, but applies nothing until it has stored its first vote.
fn a_resume_does_not_wait_for_a_new_replica_whose_log_is_frozen() -> Script {
    Script::nodes(3).shards(1).fast_machines().run(async |cluster| {
        let (url, [host]) = (cluster.leader_of(ShardId(0)).await.url(), cluster.people(["host"]).await);
        let (people, [room, _]) = people_and_rooms_of_child(cluster, &host, &url).await;
        let (token, sync) = (&people[0].token, secs(12));
        let cursor = ClientConnection::connect(&url, token, Pushes::Ignored, LIMIT).await.unwrap().2.cursor;

        let lagging = split_with_a_frozen_disk(cluster, |node| *node.sync_takes.lock() = sync).await;
        let missed = say(&host, &url, &room, "missed").await;
        sleep(secs(2)).await;
        let resume = async || {
            let (url, pushes) = (lagging.url(), Pushes::Kept { max: 1_000 });
            let resumed = ClientConnection::resume(&url, token, Some(cursor.as_str()), pushes, sync).await;
            resumed.expect("a response before one sync is over")
        };
        // Several, since a read that begins during another's wait has to wait for longer.
        for (_connection, _feed, welcome) in join_all([resume(), resume()]).await {
            assert_eq!(welcome.resume, Some(ClientResume::Limited), "the node has no session lease");
        }

        *lagging.sync_takes.lock() = secs(0);
        let resumes = async || resume().await.2.resume == Some(ClientResume::Ok);
        ask_until("the node has caught up", PATIENCE, resumes).await;
        let (_connection, mut feed, _) = resume().await;
        let said = [missed, say(&host, &url, &room, "afterwards").await];
        let mut heard = Vec::new();
        while heard.len() < said.len() {
            let pushed = timeout(LIMIT, feed.next()).await.expect("a push in time");
            if let (_, ServerPush::Event(event)) = pushed.expect("a connection that stays") {
                heard.push(event.seq);
            }
        }
        assert_eq!(heard, said, "each event comes once");
    })
}

/// Two people in two rooms, all of which the first split gives to the child.
async fn people_and_rooms_of_child(
    cluster: SimCluster,
    host: &Person,
    url: &str,
) -> (Vec<Person>, [String; 2]) {
    let (slots, mut rooms) = (cluster.slots().with_shards(2), Vec::new());
    let names = (0..100).map(|number| format!("person{number}"));
    let names = names.filter(|name| slots.of_user(&UserId::parse(name).unwrap()) == CHILD);
    let people = join_all(names.take(2).map(async |name| Person::sign_up(url, &name).await)).await;
    while rooms.len() < 2 {
        let room = host.open_room(url, "yard").await;
        if slots.of_room(&RoomId::parse(&room).unwrap()) == CHILD {
            join_all(people.iter().map(|person| person.join(url, &room))).await;
            rooms.push(room);
        }
    }
    (people, rooms.try_into().expect("two rooms"))
}

/// Slows a node down that leads nothing, once it knows where the child is and before the parent logs the split.
async fn split_with_a_frozen_disk(cluster: SimCluster, slow_down: impl Fn(&Machine)) -> &'static Machine {
    let groups = cluster.wait_until_balanced().await.groups;
    let follows = |node: &&Machine| groups.iter().all(|group| group.leader != Some(cluster.id_of(node)));
    let lagging = cluster.running().into_iter().find(follows).expect("a node that leads nothing");
    let split = async { cluster.operator().want_shards(2).await.expect("more shards") };
    let freeze = async {
        while lagging.cluster().expect("a running node").holders(CHILD).is_empty() {
            sleep(millis(1)).await;
        }
        slow_down(lagging);
    };
    tokio::join!(split, timeout(PATIENCE, freeze)).1.expect("a split in time");
    cluster.leader_of(CHILD).await;
    lagging
}
