//! Pushes presence changes from the board to listeners on this node: the user's contacts, and the members of
//! the user's smaller rooms. For the homes on this node it also finds those listeners on nodes without boards.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use madang_cluster::ClusterError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, MemberState};

use super::observed::ObservedChange;
use super::shared_state::PresenceCore;
use crate::cluster_port::{Observers, RoomHead, ShardLog};
use crate::frame_encoder::FrameEncoder;
use crate::hub::{Hubs, Notice, NoticeTopic};
use crate::options::OnOff;
use crate::shed::ShedClass;
use crate::views::{Availability, VisiblePresence};

/// Users whose rooms are looked up at the same time. Rows of replicas on this node are ready at once.
const LOOKS_AT_ONCE: usize = 16;

/// The delay after a failed look-up, for example while a shard has no leader. The announcer must try again
/// itself, because nobody posts an unchanged state again.
const TRY_AGAIN_AFTER: Duration = Duration::from_millis(200);

/// A change that could not be announced yet.
struct FailedNotice {
    user: UserId,
    shown: VisiblePresence,
}

/// Where the listeners are for whom changes are announced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NoticeScope {
    Here,
    /// On nodes without the user's board.
    Boardless,
}

/// Pushes presence changes to listeners on this node.
#[derive(Clone)]
pub(crate) struct Announcer {
    /// Whether a room has listeners on this node.
    pub(crate) has_listeners: Arc<dyn Fn(&RoomId) -> bool + Send + Sync>,
    /// Reaches the listeners.
    pub(crate) hubs: Hubs,
    /// Encodes the lines.
    pub(crate) encoder: Arc<dyn FrameEncoder>,
}

impl Announcer {
    /// Runs without end.
    pub(super) async fn run(self, core: Arc<PresenceCore>) {
        tokio::join!(
            self.announce(&core, NoticeScope::Here),
            self.announce(&core, NoticeScope::Boardless),
            self.push_arrived(&core),
            core.boardless.repeat(),
        );
    }

    /// Announces changes one user after the other, without end. Several changes of a user meanwhile are
    /// announced as one.
    async fn announce(&self, core: &PresenceCore, scope: NoticeScope) {
        let pending = match scope {
            NoticeScope::Here => &core.pending_notices,
            NoticeScope::Boardless => &core.boardless.pending,
        };
        loop {
            let mut news: Vec<(UserId, VisiblePresence)> = pending.changes.lock().drain().collect();
            let mut partings = std::mem::take(&mut *pending.blocks.lock());
            if news.is_empty() && partings.is_empty() {
                pending.wake.notified().await;
                continue;
            }
            if scope == NoticeScope::Boardless {
                let is_needed = core.exchange.has_boardless();
                news.retain(|(user, _)| is_needed && core.seen(user).is_some());
                partings.retain(|(user, _)| is_needed && core.seen(user).is_some());
            } else if core.boardless.is_used() && core.connected_users.connections() == 0 {
                // A node behind gateways need not read everybody's rooms. Who connects later reads the board.
                news.clear();
            }
            let mut failed = false;
            for (user, other) in partings {
                // A user who has just come or gone is in `news`, whose notices leave out blocked users.
                let is_news = news.iter().any(|(who, _)| *who == user);
                // If the user was offline anyway, a notice would only reveal the block.
                let was_seen = is_news || core.announced(&user).state != Availability::Offline;
                if was_seen && self.part(core, scope, &user, &other).await.is_err() {
                    failed = true;
                    pending.add_block(&user, &other);
                }
            }
            let changes = news.into_iter().map(|(user, shown)| self.observe(core, scope, user, shown));
            let mut changes = stream::iter(changes).buffered(LOOKS_AT_ONCE);
            while let Some(change) = changes.next().await {
                match change {
                    Ok(change) => self.deliver(core, scope, change),
                    Err(FailedNotice { user, shown }) => {
                        failed = true;
                        // A newer change is kept.
                        pending.changes.lock().entry(user).or_insert(shown);
                    }
                }
            }
            if failed {
                tokio::time::sleep(TRY_AGAIN_AFTER).await;
            }
        }
    }

    /// Pushes the changes of users whose board this node lacks, without end.
    async fn push_arrived(&self, core: &PresenceCore) {
        loop {
            for mut change in core.boardless.next_arrived().await {
                change.rooms.retain(|room| self.is_told_here(room));
                self.deliver(core, NoticeScope::Here, change);
                tokio::task::coop::consume_budget().await;
            }
        }
    }

    /// Finds who is told of a changed user.
    async fn observe(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        user: UserId,
        shown: VisiblePresence,
    ) -> Result<ObservedChange, FailedNotice> {
        // Reads of local rows never wait, so yield to other tasks now and then.
        tokio::task::coop::consume_budget().await;
        let found = self.whom_to_tell(core, scope, &user).await;
        match found {
            Ok((rooms, Observers { contacts, blocked })) => {
                Ok(ObservedChange { user, shown, rooms, users: contacts, except: blocked, passed_on: false })
            }
            Err(error) => {
                tracing::debug!(%error, "cannot tell yet who came or went");
                Err(FailedNotice { user, shown })
            }
        }
    }

    fn deliver(&self, core: &PresenceCore, scope: NoticeScope, mut change: ObservedChange) {
        if scope == NoticeScope::Boardless {
            return core.send_to_holders(&change);
        }
        change.users.retain(|user| core.connected_users.is_here(user));
        if change.has_observers() {
            let ObservedChange { user, shown, rooms, users, except, .. } = change;
            let line = self.encoder.presence(&user, &shown);
            self.hubs.notice(&Notice {
                about: user,
                topic: NoticeTopic::Presence,
                rooms,
                users,
                except,
                line,
            });
        }
    }

    /// Whether a room has listeners on this node that get presence now.
    fn is_told_here(&self, room: &RoomId) -> bool {
        (self.has_listeners)(room) && !self.hubs.levels().sheds(room, ShedClass::Presence)
    }

    /// After a block, tells `other` one last time about `user`: offline. After an unblock, sends the current
    /// state. Only if `other` otherwise gets the user's presence, or the notice would reveal the block.
    async fn part(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        user: &UserId,
        other: &UserId,
    ) -> Result<(), ClusterError> {
        let shared = async {
            let mine = core.cluster.reader_now(core.shard_of(user))?;
            let told = self.rooms_to_tell(core, scope, &*mine, user).await?;
            let theirs = core.cluster.reader_now(core.shard_of(other))?.rooms_of(other).await?;
            let joined = theirs.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
            let joined: HashSet<RoomId> = joined.map(|(room, _)| room).collect();
            let is_shared = told.iter().any(|room| joined.contains(room));
            let is_blocked = mine.circle(user).await?.blocked.contains(other);
            Ok::<_, ClusterError>(is_shared.then_some(is_blocked))
        };
        let is_blocked = shared.await.inspect_err(|error| {
            tracing::debug!(%error, "cannot tell yet somebody who is blocked, or no longer");
        })?;
        if let Some(is_blocked) = is_blocked {
            let shown = if is_blocked { VisiblePresence::hidden() } else { core.announced(user) };
            let users = vec![other.clone()];
            self.deliver(core, scope, ObservedChange { users, ..ObservedChange::new(user.clone(), shown) });
        }
        Ok(())
    }

    async fn whom_to_tell(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        user: &UserId,
    ) -> Result<(Vec<RoomId>, Observers), ClusterError> {
        let of_user = core.cluster.reader_now(core.shard_of(user))?;
        let mut observers = of_user.circle(user).await?;
        if *core.to_contacts.lock() == OnOff::Off {
            observers.contacts.clear();
        }
        for blocked in observers.blocked.clone() {
            // A block holds for bots that are made later too. Nodes of the first formats do not know this read.
            let bots = async { core.cluster.reader_now(core.shard_of(&blocked))?.bots(&blocked).await };
            observers.blocked.extend(bots.await.unwrap_or_default());
        }
        Ok((self.rooms_to_tell(core, scope, &*of_user, user).await?, observers))
    }

    /// The user's rooms that may have listeners in the scope, are not too large and have presence switched on.
    async fn rooms_to_tell(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        of_user: &dyn ShardLog,
        user: &UserId,
    ) -> Result<Vec<RoomId>, ClusterError> {
        let slots = core.cluster.slots();
        let mut rooms = of_user.rooms_of(user).await?;
        rooms.retain(|(_, row)| row.state == Some(MemberState::Joined));
        let mut told = Vec::new();
        // Most rooms of most users have listeners on other nodes only.
        let told_of = |room: &RoomId| scope == NoticeScope::Boardless || self.is_told_here(room);
        for (room, _) in rooms.into_iter().rev().filter(|(room, _)| told_of(room)) {
            let shard = slots.of_room(&room);
            let head = match core.cluster.reader_now(shard)?.head(&room).await {
                // The user's other rooms and contacts must not wait for it.
                Err(_) if core.cluster.lacks_majority(shard).await => None,
                head => head?,
            };
            let is_told = |head: RoomHead| {
                head.joined <= core.options.room_members_max && head.features.has(Feature::Presence)
            };
            if head.is_some_and(is_told) {
                told.push(room);
            }
            tokio::task::coop::consume_budget().await;
        }
        Ok(told)
    }
}
