//! Notifies those who probably show a user's profile that it has changed: the user's devices and contacts, and the members of
//! the user's smaller rooms. The node that has run the change finds them, and relays one notice to all nodes.
//!
//! The push names only the user. So its order does not matter, and `profile` alone decides who sees what. It may be lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use madang_cluster::{ClusterError, ServiceId};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::MemberState;
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use crate::feed::dispatcher::EventDispatchers;
use crate::runtime::cluster_port::{ClusterPort, Observers};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{Hubs, Notice, NoticeTopic};
use crate::session::shed::ShedClass;
use crate::signals::notice_relay::{NoticeRelay, RelayedNotice};

/// Larger rooms are not notified, because each member would read the profile.
const ROOM_MEMBERS_MAX: u64 = 200;
/// Of a user's rooms, so many are notified.
const ROOMS_MAX: usize = 2_000;
/// Once so many users wait, the changes of others are dropped.
const WAITING_USERS_MAX: usize = 10_000;
/// The changes of a user within this time are announced as one.
const PAUSE: Duration = Duration::from_secs(1);

/// Announces changed profiles.
pub struct ProfileChanges {
    cluster: Arc<dyn ClusterPort>,
    relay: Arc<NoticeRelay<ProfileNotice>>,
    waiting: Mutex<BTreeSet<UserId>>,
    woken: Notify,
}

/// It is sent between nodes: the order of its fields never changes. They mean what those of a [`Notice`] mean.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct ProfileNotice {
    about: UserId,
    rooms: Vec<RoomId>,
    users: Vec<UserId>,
    except: Vec<UserId>,
}

impl ProfileChanges {
    /// It works as long as the guard is kept.
    pub(crate) fn start(
        cluster: &Arc<dyn ClusterPort>,
        dispatchers: &EventDispatchers,
        hubs: &Hubs,
        encoder: &Arc<dyn FrameEncoder>,
    ) -> (Arc<Self>, TaskGuard) {
        let dispatchers = dispatchers.clone();
        let hubs = hubs.clone();
        let encoder = encoder.clone();
        let relay = NoticeRelay::new(cluster.clone(), move |notice: &ProfileNotice| {
            let ProfileNotice { about, mut rooms, users, except } = notice.clone();
            rooms.retain(|room| {
                dispatchers.is_listened_to(room) && !hubs.levels().sheds(room, ShedClass::Presence)
            });
            let line = encoder.profile_changed(&about);
            hubs.notice(&Notice { about, topic: NoticeTopic::Profile, rooms, users, except, line });
        });
        let changes = Arc::new(Self {
            cluster: cluster.clone(),
            relay,
            waiting: Mutex::default(),
            woken: Notify::new(),
        });
        (changes.clone(), cluster.supervisor().start("profile changes", move || changes.clone().run()))
    }

    /// A change of this user's profile is stored. It never waits.
    pub fn announce(&self, user: &UserId) {
        let mut waiting = self.waiting.lock();
        if waiting.len() < WAITING_USERS_MAX {
            waiting.insert(user.clone());
        }
        self.woken.notify_one();
    }

    /// The same for a user who is about to lose rooms and contacts: it returns once they are read.
    pub async fn announce_now(&self, user: UserId) {
        match self.notice_of(user).await {
            Ok(notice) => self.relay.broadcast(&notice),
            Err(error) => tracing::debug!(%error, "nobody is notified of a changed profile"),
        }
    }

    async fn run(self: Arc<Self>) {
        loop {
            self.woken.notified().await;
            let users = std::mem::take(&mut *self.waiting.lock());
            for user in users {
                self.announce_now(user).await;
                tokio::task::yield_now().await;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn notice_of(&self, about: UserId) -> Result<ProfileNotice, ClusterError> {
        let slots = self.cluster.slots();
        let home = self.cluster.reader_now(slots.of_user(&about))?;
        let Observers { contacts: mut users, blocked: except } = home.circle(&about).await?;
        users.push(about.clone());
        let mut joined = home.rooms_of(&about).await?;
        joined.retain(|(_, row)| row.state == Some(MemberState::Joined));
        let mut by_shard = BTreeMap::<ShardId, Vec<RoomId>>::new();
        for (room, _) in joined.into_iter().rev().take(ROOMS_MAX) {
            by_shard.entry(slots.of_room(&room)).or_default().push(room);
        }
        let mut rooms = Vec::new();
        for (shard, listed) in by_shard {
            let reader = self.cluster.reader_now(shard)?;
            let mut sizes = reader.member_counts(&about, listed.clone()).await.unwrap_or_default();
            for room in listed.iter().skip(sizes.len()) {
                let Ok(head) = reader.head(room).await else { break };
                sizes.push(head.map_or(0, |head| head.joined));
                tokio::task::coop::consume_budget().await;
            }
            rooms.extend(
                listed
                    .into_iter()
                    .zip(sizes)
                    .filter(|(_, size)| *size <= ROOM_MEMBERS_MAX)
                    .map(|(room, _)| room),
            );
        }
        Ok(ProfileNotice { about, rooms, users, except })
    }
}

impl RelayedNotice for ProfileNotice {
    const SERVICE: ServiceId = ServiceId::PROFILES;
    const TASK: &'static str = "relay of profiles";
    const WAITING_MAX: usize = 10_000;

    fn room(&self) -> Option<RoomId> {
        None
    }

    fn weight(&self) -> usize {
        self.rooms.len() + self.users.len() + self.except.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::wire::check;
    use crate::tests::fake_cluster::user;

    #[test]
    fn notices_between_nodes_never_change() {
        let (rooms, users) = (vec![RoomId([1; 16])], vec![user("ara")]);
        let notice = ProfileNotice { about: user("jun"), rooms, users, except: Vec::new() };
        check(&vec![notice], &format!("9194a36a756e91c410{}91a361726190", "01".repeat(16)));
    }
}
