//! People who share groups, and their rooms.

use std::ops::Range;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use anyhow::Context;
use rand::RngExt;
use rand::rngs::StdRng;

use super::LifeArgs;
use crate::accounts::patiently;
use crate::client::NewRoomOptions;
use crate::drill::push_service::subscribe_phone;
use crate::scenario::{Crowd, join_room};

const PATIENCE: Duration = Duration::from_secs(180);

/// The first members are online. The others, four of five recipients, are offline with a phone.
pub(super) struct Circle {
    /// The numbers of the members who are online.
    pub(super) online: Range<usize>,
    groups: Vec<CircleRoom>,
    /// Each member who is online has one with each other member.
    directs: Vec<([usize; 2], CircleRoom)>,
}

pub(super) struct CircleRoom {
    pub(super) id: String,
    /// The recipients of a message who are online.
    pub(super) listeners: usize,
    /// The numbers of its members who have a phone.
    pub(super) phones: Range<usize>,
    /// The seq of its newest message; 0 if it has none.
    pub(super) newest: AtomicU64,
}

impl Circle {
    /// Makes the rooms of the users from the number `first` on, and subscribes the phones.
    pub(super) async fn found(crowd: &Crowd, first: usize, args: &LifeArgs) -> anyhow::Result<Self> {
        let (listeners, end) = (args.recipients / 5, first + 1 + args.recipients);
        let online = first..first + 1 + listeners;
        let room = |id, listeners, phones| CircleRoom { id, listeners, phones, newest: AtomicU64::new(0) };
        let (owner, mut groups, mut directs) = (crowd.http(first)?, Vec::new(), Vec::new());
        for number in 0..args.groups_each {
            let title = format!("group {first}.{number}");
            let wanted = NewRoomOptions::open(&title);
            let id = patiently(PATIENCE, || owner.create_room(&wanted)).await?.room;
            for user in first + 1..end {
                join_room(&crowd.http(user)?, &id).await?;
            }
            groups.push(room(id, listeners, online.end..end));
        }
        for user in online.clone() {
            for other in user + 1..end {
                let id = crowd.direct(user, other).await?.room;
                let direct =
                    if online.contains(&other) { room(id, 1, 0..0) } else { room(id, 0, other..other + 1) };
                directs.push(([user, other], direct));
            }
        }
        for user in online.end..end {
            subscribe_phone(crowd, user).await?;
        }
        Ok(Self { online, groups, directs })
    }

    /// One of the groups, or one of this user's direct rooms.
    pub(super) fn choose(
        &self,
        user: usize,
        direct_percent: usize,
        chance: &mut StdRng,
    ) -> anyhow::Result<&CircleRoom> {
        let room = if chance.random_range(0..100_usize) < direct_percent {
            let own = || self.directs.iter().filter(|(pair, _)| pair.contains(&user));
            own().nth(chance.random_range(0..own().count())).map(|(_, room)| room)
        } else {
            self.groups.get(chance.random_range(0..self.groups.len()))
        };
        room.context("no such room")
    }
}
