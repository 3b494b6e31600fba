//! Promise: when a leader dies, another leads about a second later.

use crate::script::{Script, secs};

scripts![a_room_goes_on_when_its_leader_is_killed];

fn a_room_goes_on_when_its_leader_is_killed() -> Script {
    Script::nodes(3).run(async |cluster| {
        let [minji, jun] = cluster.people(["minji", "jun"]).await;
        let room = cluster.room_of(&[&minji, &jun]).await;
        cluster.kill(cluster.leader_of_room(&room).await);
        cluster.assert_next_send_acked_within(&minji, &room, secs(3)).await;
    })
}
