//! Finds who sees a change of presence: the user's contacts, and the members of the user's smaller rooms. A home does that once
//! for all nodes. A node does it for itself only where no home announces the change (`announcements`). Either way the change is
//! then pushed to the listeners on each node.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::{FutureExt, StreamExt, stream};
use madang_cluster::{ClusterError, FeedTopic};
use madang_model::id::{RoomId, UserId};
use madang_model::row::MemberState;

use super::observed::{ChangeKind, ObservedChange};
use super::shared_state::PresenceCore;
use super::wire::{ListenerQuery, ListenerResponse};
use crate::runtime::cluster_port::Observers;
use crate::runtime::options::OnOff;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{Hubs, Notice, NoticeTopic};
use crate::session::shed::ShedClass;
use crate::session::views::{Availability, VisiblePresence};

/// Users whose lists are read at the same time. Rows of replicas on this node are ready at once.
const READS_AT_ONCE: usize = 16;
/// Users whose rooms share the requests to other nodes.
const USERS_AT_ONCE: usize = 128;

/// The delay after a failed look-up, for example while a shard has no leader. The announcer must try again
/// itself, because nobody publishes an unchanged state again.
const TRY_AGAIN_AFTER: Duration = Duration::from_millis(200);

type ListenerResponses = BTreeMap<ListenerQuery, ListenerResponse>;

/// Where the listeners are for whom changes are announced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NoticeScope {
    Here,
    /// On any node, for the homes on this one.
    Anywhere,
}

/// Pushes presence changes to listeners on this node.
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
    pub(super) async fn run(self: Arc<Self>, core: Arc<PresenceCore>) {
        tokio::join!(
            self.announce(&core, NoticeScope::Here),
            self.announce(&core, NoticeScope::Anywhere),
            self.push_arrived(&core),
            core.repeat(),
        );
    }

    /// Announces changes, without end. Several changes of a user meanwhile are announced as one.
    async fn announce(&self, core: &PresenceCore, scope: NoticeScope) {
        let pending = match scope {
            NoticeScope::Here => &core.pending_notices,
            NoticeScope::Anywhere => &core.queues.pending,
        };
        loop {
            let change = |(user, (shown, kind))| ObservedChange { kind, ..ObservedChange::new(user, shown) };
            let mut news: Vec<ObservedChange> = pending.changes.lock().drain().map(change).collect();
            let mut partings = std::mem::take(&mut *pending.blocks.lock());
            if news.is_empty() && partings.is_empty() {
                pending.wake.notified().await;
                continue;
            }
            if scope == NoticeScope::Anywhere {
                let is_needed = core.exchange.has_tableless_peer();
                news.retain(|it| (is_needed || !it.kind.is_for_tableless()) && core.seen(&it.user).is_some());
                partings.retain(|(user, _)| core.seen(user).is_some());
            } else if core.connected_users.connections() == 0 {
                // A node without clients need not read everybody's rooms. Who connects later reads the table.
                news.clear();
            }
            let mut failed = false;
            for (user, other) in partings {
                // A user who has just come or gone is in `news`, whose notices leave out blocked users.
                let is_news = news.iter().any(|change| change.user == user);
                // If the user was offline anyway, a notice would only reveal the block.
                let was_seen = is_news || core.announced(&user).state != Availability::Offline;
                if was_seen && self.part(core, &user, &other).await.is_none() {
                    failed = true;
                    pending.add_block(&user, &other);
                }
            }
            for news in news.chunks(USERS_AT_ONCE) {
                let (changes, found) = self.observe(core, scope, news.to_vec()).await;
                for (ObservedChange { user, shown, kind, .. }, change) in news.iter().zip(changes) {
                    let Some(change) = change else {
                        failed = true;
                        // A newer change is kept.
                        let mut changes = pending.changes.lock();
                        let (_, waiting) = changes.entry(user.clone()).or_insert((shown.clone(), *kind));
                        *waiting = (*kind).max(*waiting);
                        continue;
                    };
                    if scope == NoticeScope::Anywhere {
                        send(core, &change, &found);
                    } else if !core.announcements.lock().is_outdated(user, shown) {
                        self.push(core, change);
                    }
                    tokio::task::coop::consume_budget().await;
                }
            }
            if failed {
                tokio::time::sleep(TRY_AGAIN_AFTER).await;
            }
        }
    }

    /// Announces a deleted user as offline. There is no second try: it is lost if its observers cannot be found out now.
    pub(super) async fn announce_deleted(&self, core: &PresenceCore, user: &UserId) {
        let gone = ObservedChange::new(user.clone(), VisiblePresence::hidden());
        let change = ObservedChange { kind: ChangeKind::Announced, ..gone };
        let (changes, found) = self.observe(core, NoticeScope::Anywhere, vec![change]).await;
        for change in changes.iter().flatten() {
            send(core, change, &found);
        }
    }

    /// Pushes the changes that homes have sent, without end.
    async fn push_arrived(&self, core: &PresenceCore) {
        loop {
            for mut change in core.queues.next_arrived().await {
                change.rooms.retain(|room| self.is_pushed_here(room));
                self.push(core, change);
                tokio::task::coop::consume_budget().await;
            }
        }
    }

    /// Adds to each change who is notified of it. `None`: that cannot be found out now.
    async fn observe(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        changes: Vec<ObservedChange>,
    ) -> (Vec<Option<ObservedChange>>, ListenerResponses) {
        let listed = stream::iter(changes).map(|change| self.with_candidates(core, scope, change));
        let listed: Vec<_> = listed.buffered(READS_AT_ONCE).collect().boxed().await;
        let mut queries = BTreeSet::new();
        for change in listed.iter().flatten() {
            queries.extend(change.rooms.iter().map(|room| core.query_of(room)));
            if !change.kind.is_for_tableless() {
                queries.extend(change.users.iter().cloned().map(ListenerQuery::Contact));
            }
            queries.extend(change.except.iter().cloned().map(ListenerQuery::Bots));
        }
        let found = core.find_listeners(queries).await;
        let complete = |change: Result<ObservedChange, ClusterError>| {
            let change = change.inspect_err(|error| tracing::debug!(%error, "who sees a user is not known"));
            let (mut change, mut is_known) = (change.ok()?, true);
            change.rooms.retain(|room| {
                let response = found.get(&core.query_of(room));
                is_known &= response != Some(&ListenerResponse::Unknown);
                matches!(response, Some(ListenerResponse::Nodes(_)))
            });
            // A block holds for bots that are made later too.
            for blocked in change.except.clone() {
                if let Some(ListenerResponse::Bots(bots)) = found.get(&ListenerQuery::Bots(blocked)) {
                    change.except.extend(bots.iter().cloned());
                }
            }
            is_known.then_some(change)
        };
        (listed.into_iter().map(complete).collect(), found)
    }

    /// Adds what the user's own shard knows: contacts, blocks, and the rooms that may have listeners in the scope.
    async fn with_candidates(
        &self,
        core: &PresenceCore,
        scope: NoticeScope,
        change: ObservedChange,
    ) -> Result<ObservedChange, ClusterError> {
        // Reads of local rows never wait, so yield to other tasks now and then.
        tokio::task::coop::consume_budget().await;
        let of_user = core.cluster.reader_now(core.shard_of(&change.user))?;
        let Observers { mut contacts, blocked } = of_user.circle(&change.user).await?;
        if *core.to_contacts.lock() == OnOff::Off {
            contacts.clear();
        }
        contacts.extend(change.users);
        let mut rooms = of_user.rooms_of(&change.user).await?;
        let is_only_here = scope == NoticeScope::Here || core.cluster.linked().borrow().is_empty();
        rooms.retain(|(room, row)| {
            row.state == Some(MemberState::Joined) && (!is_only_here || self.is_pushed_here(room))
        });
        let rooms = rooms.into_iter().rev().map(|(room, _)| room).collect();
        Ok(ObservedChange { rooms, users: contacts, except: blocked, ..change })
    }

    fn push(&self, core: &PresenceCore, mut change: ObservedChange) {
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
    fn is_pushed_here(&self, room: &RoomId) -> bool {
        (self.has_listeners)(room) && !self.hubs.levels().sheds(room, ShedClass::Presence)
    }

    /// After a block, notifies `other` one last time about `user`: offline. After an unblock, sends the current
    /// state. Only if `other` otherwise gets the user's presence, or the notice would reveal the block.
    /// `None`: that cannot be found out now.
    async fn part(&self, core: &PresenceCore, user: &UserId, other: &UserId) -> Option<()> {
        let unseen = ObservedChange::new(user.clone(), VisiblePresence::hidden());
        let mut change =
            ObservedChange { users: vec![other.clone()], kind: ChangeKind::AfterBlock, ..unseen };
        let (mut changes, found) = self.observe(core, NoticeScope::Anywhere, vec![change.clone()]).await;
        let observed = changes.pop()??;
        let theirs = core.cluster.reader_now(core.shard_of(other)).ok()?.rooms_of(other).await.ok()?;
        let joined = theirs.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let joined: HashSet<RoomId> = joined.map(|(room, _)| room).collect();
        if !observed.except.contains(other) {
            change.shown = core.announced(user);
        }
        if observed.rooms.iter().any(|room| joined.contains(room)) {
            send(core, &change, &found);
        }
        Some(())
    }
}

/// Sends a change to the holders of its rooms and users and, unless those pass it on, to the nodes that their leaders have named.
fn send(core: &PresenceCore, change: &ObservedChange, found: &ListenerResponses) {
    let slots = core.cluster.slots();
    let mut holders = BTreeMap::new();
    core.send_to(change, |topic| {
        let (shard, query) = match topic {
            FeedTopic::Room(room) => (slots.of_room(room), core.query_of(room)),
            FeedTopic::User(user) => (slots.of_user(user), ListenerQuery::Contact(user.clone())),
        };
        let mut nodes = holders.entry(shard).or_insert_with(|| core.cluster.holders(shard)).clone();
        if !change.kind.is_for_tableless()
            && let Some(ListenerResponse::Nodes(named)) = found.get(&query)
        {
            nodes.retain(|node| !named.contains(node));
            nodes.extend(named);
        }
        nodes
    });
}
