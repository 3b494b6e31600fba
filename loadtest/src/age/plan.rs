//! Which rooms an aged folder has, how large they are, and who is in them. Pure.

use serde::{Deserialize, Serialize};

/// The user who is in one probe room of a hundred, and the one who is in all of them.
pub(crate) const PROBES: [&str; 2] = ["probe-few", "probe-many"];
const FEW_EVERY: usize = 100;
/// The people of a team. The first owns all its rooms, and the second leaves some.
pub(super) const TEAM_PEOPLE: usize = 20;
/// Rooms of a team, without probe rooms.
const TEAM_ROOMS: usize = 500;
const YEAR_MS: u64 = 365 * 24 * 3_600_000;
/// One message of about so many is changed later.
const CHANGE_EVERY: usize = 500;

/// What a folder is to hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HistoryPlan {
    /// At least as many as rooms.
    pub(crate) messages: usize,
    pub(crate) rooms: usize,
    /// Further rooms, spread over the year. They hold the same in every folder, however large it is.
    pub(crate) probe_rooms: usize,
    /// When the year ends.
    pub(crate) end_ms: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PlannedRoom {
    pub(super) title: String,
    /// Chooses its texts.
    pub(super) seed: u64,
    pub(super) messages: usize,
    /// The first so many people of the team are its members, and write in turn.
    pub(super) people: usize,
    /// Members who only read.
    pub(super) probes: Vec<&'static str>,
}

impl HistoryPlan {
    pub(crate) fn teams(&self) -> usize {
        self.rooms.div_ceil(TEAM_ROOMS)
    }

    /// In how many rooms each of [`PROBES`] is.
    pub(crate) fn rooms_of_probes(&self) -> [usize; 2] {
        [self.probe_rooms.div_ceil(FEW_EVERY), self.probe_rooms]
    }

    /// When a team begins to write, and for how long.
    pub(super) fn period_ms(&self, team: usize) -> (u64, u64) {
        let length = YEAR_MS / self.teams() as u64;
        (self.end_ms.saturating_sub(YEAR_MS) + length * team as u64, length)
    }

    /// A team's rooms, the largest first, and its probe rooms last.
    pub(super) fn rooms_of(&self, team: usize) -> Vec<PlannedRoom> {
        let own = (team..self.rooms).step_by(self.teams()).map(|rank| {
            let messages = self.messages_before(rank + 1) - self.messages_before(rank);
            let people = (2 + messages / 50).min(TEAM_PEOPLE);
            PlannedRoom {
                title: format!("room-{rank}"),
                seed: 2 * rank as u64,
                messages,
                people,
                probes: Vec::new(),
            }
        });
        let first = |team: usize| self.probe_rooms * team / self.teams();
        let probed = (first(team)..first(team + 1)).map(|number| {
            let (messages, probes) =
                if number % FEW_EVERY == 0 { (500, PROBES.to_vec()) } else { (10, vec![PROBES[1]]) };
            PlannedRoom {
                title: format!("probe-{number}"),
                seed: 2 * number as u64 + 1,
                messages,
                people: 2,
                probes,
            }
        });
        own.chain(probed).collect()
    }

    /// The messages of the `rank` largest rooms. A room twice as far down has about half as many, and each has one.
    #[expect(clippy::cast_possible_truncation, reason = "a share of a usize, rounded down on purpose")]
    fn messages_before(&self, rank: usize) -> usize {
        let share = (rank as f64).ln_1p() / (self.rooms as f64).ln_1p();
        rank + ((self.messages - self.rooms) as f64 * share) as usize
    }
}

impl PlannedRoom {
    /// The seqs of the owner's messages that are edited or deleted, if the team's rooms before this one have `before`
    /// messages. Never the first message, which is left to the drill.
    pub(super) fn changed_seqs(&self, before: usize) -> impl Iterator<Item = usize> {
        let due = (CHANGE_EVERY - before % CHANGE_EVERY..self.messages).step_by(CHANGE_EVERY);
        // The event that creates the room has seq 1.
        due.map(|number| number - number % self.people).filter(|number| *number > 0).map(|number| number + 2)
    }
}

/// The user name of somebody in a team.
pub(crate) fn person(team: usize, number: usize) -> String {
    format!("team{team}-{number}")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The ordinary rooms, and the probe rooms.
    fn rooms(messages: usize, rooms: usize) -> (Vec<PlannedRoom>, Vec<PlannedRoom>) {
        let plan = HistoryPlan { messages, rooms, probe_rooms: 2_000, end_ms: 0 };
        (0..plan.teams()).flat_map(|team| plan.rooms_of(team)).partition(|room| room.probes.is_empty())
    }

    #[test]
    fn the_rooms_have_all_messages_and_very_different_sizes() {
        let sizes =
            |messages, count| rooms(messages, count).0.iter().map(|room| room.messages).collect::<Vec<_>>();
        for (messages, count) in [(1, 1), (501, 501), (1_000_003, 10_001)] {
            let sizes = sizes(messages, count);
            assert_eq!((sizes.iter().sum::<usize>(), sizes.len()), (messages, count));
            assert!(!sizes.contains(&0));
        }
        let sizes = sizes(1_000_000, 10_000);
        assert!(sizes[0] > 50_000 && sizes[9_999] < 15);
    }

    #[test]
    fn the_probes_have_the_same_rooms_in_a_small_and_in_a_large_history() {
        let probed = rooms(1_000, 10).1;
        assert_eq!(probed, rooms(1_000_000, 10_001).1);
        let count = |probe| probed.iter().filter(|room| room.probes.contains(&probe)).count();
        assert_eq!(PROBES.map(count), [20, 2_000]);
    }
}
