//! Promise: whoever leaves a room during a resume gets its events without a hole, or `room_removed` and none of them.

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientResume, Pushes, ServerPush};
use madang_tests::people::{LIMIT, Person};
use serde_json::json;
use tokio::time::sleep;

use crate::script::{Script, millis, post, say, secs};

scripts![a_stay_that_ends_during_a_resume_has_no_hole];

/// The ways in which a stay ends.
#[derive(Clone, Copy, Debug)]
enum StayEnd {
    Leave,
    Kick,
    Ban,
    LeaveAndReturn,
}

const STAY_ENDS: [StayEnd; 4] = [StayEnd::Leave, StayEnd::Kick, StayEnd::Ban, StayEnd::LeaveAndReturn];

impl StayEnd {
    async fn happen(self, owner: &Person, member: &Person, url: &str, room: &str) {
        let (by, route, body) = match self {
            Self::Leave | Self::LeaveAndReturn => (member, "leave", json!({})),
            Self::Kick => (owner, "kick", json!({ "user": member.user })),
            Self::Ban => (owner, "bans", json!({ "user": member.user })),
        };
        post(by, url, &format!("/v1/rooms/{room}/{route}"), body).await.expect("the stay ends");
        if matches!(self, Self::LeaveAndReturn) {
            member.join(url, room).await;
        }
    }
}

/// The resume waits for the election in one shard, and meanwhile the stays end in rooms of the others.
fn a_stay_that_ends_during_a_resume_has_no_hole() -> Script {
    Script::nodes(3).shards(3).run(async |cluster| {
        let [first, second, _] = cluster.slots().all().collect::<Vec<_>>()[..] else {
            panic!("three shards")
        };
        let (doomed, survivor) = (cluster.leader_of(first).await, cluster.leader_of(second).await);
        assert!(doomed != survivor, "each node leads one shard");
        let url = &survivor.url();
        let minji = &cluster.person_in("minji", |shard| shard == second).await;
        let jun = &cluster.person_in("jun", |shard| shard == second).await;
        cluster.room_in(&[minji, jun], |shard| shard == first).await;
        let mut rooms = Vec::new();
        for end in STAY_ENDS {
            rooms.push((cluster.room_in(&[minji, jun], |shard| shard == second).await, end));
        }
        sleep(secs(3)).await;
        let connected = ClientConnection::connect(url, &jun.token, Pushes::Ignored, LIMIT).await;
        let cursor = connected.expect("a connection").2.cursor;
        for end in STAY_ENDS {
            let room = cluster.room_in(&[minji], |shard| shard == second).await;
            jun.join(url, &room).await;
            rooms.push((room, end));
        }
        let missed = join_all(rooms.iter().map(|(room, _)| say(minji, url, room, "missed"))).await;

        cluster.kill(doomed);
        sleep(millis(20)).await;
        let resumes =
            ClientConnection::resume(url, &jun.token, Some(&cursor), Pushes::Kept { max: 1_000 }, LIMIT);
        let stays_end = async {
            sleep(millis(50)).await;
            join_all(rooms.iter().map(async |(room, end)| {
                say(minji, url, room, "meanwhile").await;
                end.happen(minji, jun, url, room).await;
            }))
            .await;
        };
        let (_connection, mut feed, welcome) = tokio::join!(resumes, stays_end).0.expect("a connection");
        assert_eq!(welcome.resume, Some(ClientResume::Ok));
        sleep(secs(3)).await;
        let pushes: Vec<ServerPush> = std::iter::from_fn(|| feed.try_next()).map(|(_, push)| push).collect();

        let mut without_events = 0;
        for ((room, end), missed) in rooms.iter().zip(missed) {
            let is_removal =
                |push: &ServerPush| matches!(push, ServerPush::RoomRemoved { room: id } if id == room);
            let seqs: Vec<u64> = (pushes.iter().take_while(|push| !is_removal(push)))
                .filter_map(|push| match push {
                    ServerPush::Event(event) if event.room == *room => Some(event.seq),
                    _ => None,
                })
                .collect();
            assert!(
                seqs.iter().copied().eq((missed..).take(seqs.len())),
                "{end:?}: {seqs:?}, not from {missed} on"
            );
            without_events += usize::from(seqs.is_empty());

            // The last push about the room says whether Jun is in it.
            let is_in = pushes.iter().rev().find_map(|push| match push {
                ServerPush::RoomAdded(added) if added.room == *room => Some(true),
                other => is_removal(other).then_some(false),
            });
            assert_eq!(is_in, Some(matches!(end, StayEnd::LeaveAndReturn)), "{end:?}");
        }
        assert!(without_events > 0, "no stay has ended during the resume");
    })
}
