//! People who share groups, and their rooms.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use anyhow::Context;
use futures_util::{StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use super::Workload;
use crate::client::{HttpClient, NodeUrls, Session};
use crate::push_service::subscribe_phone;
use crate::scenario::Crowd;

const PATIENCE: Duration = Duration::from_secs(60);
/// Requests at the same time during the set-up. Many groups are made with up to four times as many.
pub(super) const AT_ONCE: usize = 64;

/// The first members are online. The others, four of five recipients, are offline with a phone.
pub(crate) struct Circle {
    /// The numbers of the members who are online.
    pub(super) online: Range<usize>,
    sessions: Vec<Session>,
    groups: Vec<CircleRoom>,
    /// Each member who is online has one with each other member.
    directs: Vec<CircleRoom>,
}

pub(super) struct CircleRoom {
    pub(super) id: String,
    /// The numbers of its members who are online.
    pub(super) senders: Vec<usize>,
    /// The numbers of its members who have a phone.
    pub(super) phones: Range<usize>,
    /// The seq of its newest message; 0 if it has none.
    pub(super) newest: AtomicU64,
    /// The seq of each acknowledged message, and the number with which its cid ends.
    pub(super) acks: Mutex<Vec<(u64, u64)>>,
}

impl Circle {
    /// Signs everybody up, makes their rooms and subscribes the phones.
    pub(crate) async fn found_all(
        nodes: &NodeUrls,
        run_id: &str,
        workload: &Workload,
        sign_ups_at_once: usize,
    ) -> anyhow::Result<Vec<Arc<Self>>> {
        let (circles, members) = (workload.groups / workload.groups_each, 1 + workload.recipients);
        let http = HttpClient::among(nodes, PATIENCE)?;
        let crowd = Crowd::gather(http, run_id, circles * members, sign_ups_at_once).await?;
        let founding = (0..circles).map(|circle| Self::found(&crowd, circle * members, workload));
        stream::iter(founding).buffered((circles / 8).clamp(AT_ONCE, 4 * AT_ONCE)).try_collect().await
    }

    #[expect(clippy::indexing_slicing, reason = "the numbers of its rooms are those of its members")]
    pub(super) fn session(&self, user: usize) -> &Session {
        &self.sessions[user - self.online.start]
    }

    pub(super) fn rooms(&self) -> impl Iterator<Item = &CircleRoom> {
        self.groups.iter().chain(&self.directs)
    }

    /// One of the groups, or one of this user's direct rooms.
    pub(super) fn choose(
        &self,
        user: usize,
        direct_percent: usize,
        chance: &mut StdRng,
    ) -> anyhow::Result<&CircleRoom> {
        let room = if chance.random_range(0..100_usize) < direct_percent {
            let own = || self.directs.iter().filter(|room| room.senders.contains(&user));
            own().nth(chance.random_range(0..own().count()))
        } else {
            self.groups.get(chance.random_range(0..self.groups.len()))
        };
        room.context("no such room")
    }

    /// One of this user's rooms, so that all rooms of the circle get as many messages if all senders choose this way.
    pub(super) fn choose_alike(&self, user: usize, chance: &mut StdRng) -> anyhow::Result<&CircleRoom> {
        let own: Vec<_> = self.rooms().filter(|room| room.senders.contains(&user)).collect();
        Ok(own.choose_weighted(chance, |room| 1.0 / room.senders.len() as f64)?)
    }

    /// The circle of the users from the number `first` on.
    async fn found(crowd: &Crowd, first: usize, workload: &Workload) -> anyhow::Result<Arc<Self>> {
        let (online, end) = (first..first + workload.online_in_circle(), first + 1 + workload.recipients);
        let room = |id, senders, phones| CircleRoom {
            id,
            senders,
            phones,
            newest: 0.into(),
            acks: Mutex::default(),
        };
        let (mut groups, mut directs) = (Vec::new(), Vec::new());
        for number in 0..workload.groups_each {
            let id = crowd.hall(&format!("group {first}.{number}"), first..end).await?.room;
            groups.push(room(id, online.clone().collect(), online.end..end));
        }
        for user in online.clone() {
            for other in user + 1..end {
                let id = crowd.direct(user, other).await?.room;
                directs.push(if online.contains(&other) {
                    room(id, vec![user, other], 0..0)
                } else {
                    room(id, vec![user], other..other + 1)
                });
            }
        }
        for user in (online.end..end).filter(|_| !workload.without_phones) {
            subscribe_phone(crowd, user).await?;
        }
        let sessions = crowd.sessions.get(first..end).unwrap_or_default().to_vec();
        Ok(Arc::new(Self { online, sessions, groups, directs }))
    }
}
