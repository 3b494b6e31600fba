//! A cluster with many accounts, each in several rooms with other people, for drills that need many connections.

use std::time::Duration;

use clap::Args;

use super::DrillSetting;
use crate::client::HttpClient;
use crate::flag_values::number;
use crate::local::LocalCluster;
use crate::scenario::Crowd;

/// How long one request may take.
const REQUEST_WITHIN: Duration = Duration::from_secs(30);
/// Sign-ups at the same time.
const AT_ONCE: usize = 16;

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct PopulationArgs {
    /// Nodes
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = number(1..=9))]
    pub(super) nodes: usize,
    /// Rooms of each user
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(1..=100))]
    pub(super) rooms_each: usize,
    /// Members of a room
    #[arg(long, default_value_t = 20, value_name = "N", value_parser = number(1..=1_000))]
    pub(super) room_size: usize,
}

/// Who is in which room.
#[derive(Debug, Clone, Copy)]
struct Neighbourhood {
    users: usize,
    /// Some rooms have fewer members.
    room_size: usize,
    rooms_each: usize,
}

impl Neighbourhood {
    /// Rooms of one round; everybody is in one room of each round.
    fn rooms_a_round(&self) -> usize {
        self.users.div_ceil(self.room_size)
    }

    /// All rooms, as round and number.
    fn rooms(&self) -> impl Iterator<Item = (usize, usize)> {
        let numbers = self.rooms_a_round();
        (0..self.rooms_each).flat_map(move |round| (0..numbers).map(move |number| (round, number)))
    }

    /// The members of a room: one of each place in a block of people, of a block further on each time.
    fn members_of(&self, round: usize, number: usize) -> impl Iterator<Item = usize> {
        let (blocks, size, users) = (self.rooms_a_round(), self.room_size, self.users);
        let member = move |place| (number + round * place) % blocks * size + place;
        (0..size).map(member).filter(move |user| *user < users)
    }
}

/// So many nodes that are one cluster, with everybody in it; the tokens of all. The first node is alone while people
/// come, and the others take their copies afterwards: among several nodes each command costs many times as much.
pub(super) async fn inhabited(
    PopulationArgs { nodes, rooms_each, room_size }: PopulationArgs,
    users_per_node: usize,
    setting: &DrillSetting,
) -> anyhow::Result<(LocalCluster, Vec<String>)> {
    let plan = Neighbourhood { users: users_per_node * nodes, room_size, rooms_each };
    let mut cluster = setting.prepare(nodes, &[])?;
    cluster.start_first(1).await?;
    eprintln!("{} people sign up and enter {} rooms each", plan.users, plan.rooms_each);
    let http = HttpClient::among(&cluster.nodes(1)?, REQUEST_WITHIN)?;
    let crowd = Crowd::gather(http, &setting.run_id, plan.users, AT_ONCE).await?;
    let groups = plan.rooms().map(|(round, number)| plan.members_of(round, number).collect::<Vec<_>>());
    let groups = groups.filter(|members| !members.is_empty()).collect();
    crowd.halls(&format!("{} room", setting.run_id), groups).await?;
    let tokens = crowd.into_tokens();
    if nodes > 1 {
        eprintln!("one node becomes {nodes}");
        cluster.join(1..nodes)?;
        cluster.wait_well(nodes).await?;
    }
    Ok((cluster, tokens))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everybody_is_in_as_many_rooms_as_planned_and_meets_others_in_each() {
        for (users, room_size, rooms_each) in [(100, 5, 4), (103, 7, 3), (1, 20, 5)] {
            let plan = Neighbourhood { users, room_size, rooms_each };
            let mut rooms = vec![0; users];
            let mut met = std::collections::BTreeSet::new();
            for (round, number) in plan.rooms() {
                let members: Vec<usize> = plan.members_of(round, number).collect();
                assert!(members.len() <= room_size);
                for user in &members {
                    rooms[*user] += 1;
                    let others = members.iter().filter(|other| *other > user);
                    let new = others.map(|other| (*user, *other)).filter(|pair| !met.insert(*pair)).count();
                    assert_eq!(new, 0, "nobody meets the same person in two rooms: {plan:?}");
                }
            }
            assert!(rooms.iter().all(|count| *count == rooms_each), "{plan:?}");
        }
    }
}
