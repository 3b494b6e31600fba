//! Writes a made-up file in madang's own format, line by line. Its messages go to the rooms in turn, so they are not
//! sorted by room. Users, rooms and messages have numbers as ids, and those of messages count from 0 in each room.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use anyhow::ensure;
use clap::ValueEnum;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::words::sentence;

const GROUPS: usize = 100;
const GROUP_MEMBERS: usize = 20;
const DIRECT_ROOM_MESSAGES: usize = 5;
/// One in so many messages of a room may begin a thread.
const THREAD_EVERY: usize = 20;
/// The time of the first message, in January 2024, and the time between two.
const BEGIN_MS: u64 = 1_704_067_200_000;
const STEP_MS: u64 = 100;

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(super) enum SeededRooms {
    /// 100 groups of 20 members
    Groups,
    /// A direct room for every five messages
    Direct,
}

#[derive(Debug)]
pub(super) struct SeededFile {
    pub(super) messages: usize,
    pub(super) kind: SeededRooms,
    pub(super) users: usize,
    pub(super) seed: u64,
}

impl SeededFile {
    pub(super) fn rooms(&self) -> usize {
        match self.kind {
            SeededRooms::Groups => GROUPS,
            SeededRooms::Direct => self.messages / DIRECT_ROOM_MESSAGES,
        }
    }

    /// Fails if there are too few users for the rooms.
    pub(super) fn check(&self) -> anyhow::Result<()> {
        match self.kind {
            SeededRooms::Groups => Ok(()),
            SeededRooms::Direct => check_pairs(self.rooms(), self.users),
        }
    }

    pub(super) fn write(&self, path: &Path) -> anyhow::Result<()> {
        let mut file = BufWriter::new(File::create(path)?);
        let mut put = |line: Value| writeln!(file, "{line}");
        let mut chance = StdRng::seed_from_u64(self.seed);
        put(json!({"type": "madang", "version": 1, "source": "loadtest"}))?;
        for user in 0..self.users {
            let (name, shown) = (format!("imported-{user}"), format!("User {user}"));
            put(json!({"type": "user", "id": user, "user_name": name, "display_name": shown}))?;
        }
        for room in 0..self.rooms() {
            let members = self.members(room);
            put(match self.kind {
                SeededRooms::Groups => {
                    json!({"type": "room", "id": room, "kind": "group", "title": format!("Group {room}")})
                }
                SeededRooms::Direct => {
                    json!({"type": "room", "id": room, "kind": "direct", "users": members})
                }
            })?;
            for user in members {
                let read = chance.random_range(0..self.messages / self.rooms());
                put(json!({"type": "member", "room": room, "user": user, "read": read}))?;
            }
        }
        for number in 0..self.messages {
            put(self.message(number, &mut chance))?;
        }
        Ok(file.flush()?)
    }

    fn members(&self, room: usize) -> Vec<usize> {
        match self.kind {
            SeededRooms::Groups => {
                (0..GROUP_MEMBERS).map(|place| (room * GROUP_MEMBERS + place) % self.users).collect()
            }
            SeededRooms::Direct => pair(room, self.users).to_vec(),
        }
    }

    /// About one in twenty stands in a thread, and one in twenty has a reaction.
    fn message(&self, number: usize, chance: &mut StdRng) -> Value {
        let (room, id) = (number % self.rooms(), number / self.rooms());
        let members = self.members(room);
        let author = members.get(chance.random_range(0..members.len()));
        let at_ms = BEGIN_MS + number as u64 * STEP_MS;
        let text = sentence(chance);
        let mut line =
            json!({"type": "message", "room": room, "id": id, "at_ms": at_ms, "user": author, "text": text});
        let mut add = |name: &str, value: Value| {
            if let Some(fields) = line.as_object_mut() {
                fields.insert(name.to_owned(), value);
            }
        };
        let thread = id - id % THREAD_EVERY;
        if thread != id && chance.random_ratio(1, 20) {
            add("thread", json!(thread));
        }
        if chance.random_ratio(1, 20) {
            let reactor = members.get(chance.random_range(0..members.len()));
            add("reactions", json!([{"emoji": "👍", "users": [reactor]}]));
        }
        line
    }
}

/// The two users of a direct room. All users have about as many rooms.
pub(super) fn pair(room: usize, users: usize) -> [usize; 2] {
    let (one, distance) = (room % users, room / users + 1);
    [one, (one + distance) % users]
}

/// Fails unless [`pair`] gives other users for each of so many rooms.
pub(super) fn check_pairs(rooms: usize, users: usize) -> anyhow::Result<()> {
    let rooms_max = users * ((users - 1) / 2);
    ensure!(
        rooms <= rooms_max,
        "{users} users are enough for {rooms_max} direct rooms, not {rooms}: raise --users"
    );
    Ok(())
}
