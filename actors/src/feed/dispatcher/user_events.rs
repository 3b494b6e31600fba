//! Delivers changes of users whose rows are in this shard: their room lists and sessions. A
//! task beside the dispatcher sends those of one user in order, because a room must be read before it can be
//! shown. The feed's progress goes through the same queue, so that no hub gets a position before the changes
//! that it covers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use futures_util::future::join_all;
use futures_util::{FutureExt, StreamExt, TryStreamExt, stream};
use madang_cluster::ClusterError;
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{MemberState, PresenceRow, SectionsRow, UserRoomRow};
use madang_rules::event::{SessionEnd, ShardEvent};
use madang_supervision::TaskGuard;
use tokio::sync::{Notify, mpsc};

use super::handle::{EventDispatchers, ShardDispatcher};
use crate::presence::{ConnectedUsers, PresenceHandle};
use crate::runtime::cluster_port::{ClusterPort, USER_READS_AT_ONCE, USERS_PER_READ};
use crate::runtime::linked_tasks::LinkedTasks;
use crate::session::feed_position::FeedPos;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{BeginRoom, Hubs, RoomListEntry, RoomSeat};
use crate::session::outbound::Close;
use crate::session::views::{RoomViewer, Unreadable};

/// Users whose rooms are followed at the same time. On a gateway each takes several round trips.
const FOLLOWED_AT_ONCE: usize = 32;

/// What the task depends on.
#[derive(Clone)]
pub(crate) struct UserEventParts {
    pub(crate) shard: ShardId,
    pub(crate) cluster: Arc<dyn ClusterPort>,
    pub(crate) dispatchers: EventDispatchers,
    pub(crate) hubs: Hubs,
    pub(crate) encoder: Arc<dyn FrameEncoder>,
    pub(crate) viewer: Arc<dyn RoomViewer>,
    pub(crate) connected_users: ConnectedUsers,
    pub(crate) presence: PresenceHandle,
    pub(crate) sessions_per_user_max: usize,
}

/// The task's queue, in the order of the feed.
enum UserEvent {
    Moved(RoomListChange),
    /// All rooms' events up to this position were delivered to the hubs.
    Reached(u64),
}

/// A change of one user's room list.
struct RoomListChange {
    user: UserId,
    room: RoomId,
    state: Option<MemberState>,
    pos: u64,
}

/// The handle of the task, which ends when this is dropped.
pub(super) struct UserEventTask {
    parts: UserEventParts,
    dispatcher: Arc<ShardDispatcher>,
    news: mpsc::Sender<UserEvent>,
    catch_up: Arc<CatchUp>,
    _task: TaskGuard,
}

/// Set when a change was lost: all connected users of the shard are looked up again.
#[derive(Default)]
struct CatchUp {
    due: AtomicBool,
    is_running: AtomicBool,
    wake: Notify,
}

impl UserEventTask {
    /// Starts the task.
    pub(super) fn start(
        tasks: &LinkedTasks,
        parts: UserEventParts,
        dispatcher: Arc<ShardDispatcher>,
        news_max: usize,
    ) -> Self {
        let (news, receiver) = mpsc::channel(news_max.max(1));
        let catch_up = Arc::new(CatchUp::default());
        let task = Task { parts: parts.clone(), dispatcher: dispatcher.clone(), catch_up: catch_up.clone() };
        Self { parts, dispatcher, news, catch_up, _task: tasks.start("user events", task.run(receiver)) }
    }

    /// A user's room list changed. Order: a user's changes are sent in the order of these calls.
    pub(super) fn moved(&self, user: &UserId, room: RoomId, state: Option<MemberState>, pos: u64) {
        if self.parts.connected_users.is_here(user) {
            let moved = RoomListChange { user: user.clone(), room, state, pos };
            if self.news.try_send(UserEvent::Moved(moved)).is_err() {
                self.catch_up();
            }
        }
    }

    /// All rooms' events up to this position were delivered to the hubs. Called again and again, until all
    /// users' changes up to there were sent too, which it returns.
    pub(super) fn reached(&self, through: u64) -> bool {
        let behind = through > self.dispatcher.reached.load(Ordering::Acquire);
        let is_open = behind || self.catch_up.due.load(Ordering::Acquire);
        if is_open {
            // If the queue is full, the next call repeats it.
            let _ = self.news.try_send(UserEvent::Reached(through));
        }
        !is_open && !self.catch_up.is_running.load(Ordering::Acquire)
    }

    /// A user changed their presence settings on one device: the user's other devices and the presence home
    /// are notified.
    pub(super) fn shows(&self, user: &UserId, row: &PresenceRow) {
        if self.parts.connected_users.is_here(user) {
            self.parts.hubs.deliver_user(user, None, &self.parts.encoder.my_presence(row));
        }
        self.parts.presence.row_changed(user);
    }

    /// A user changed the sections of the room list. The push has a position, so that a cursor covers it.
    pub(super) fn sorted(&self, user: &UserId, row: &SectionsRow) {
        if self.parts.connected_users.is_here(user) {
            let at = FeedPos { shard: self.parts.shard, pos: row.pos };
            self.parts.hubs.deliver_user(user, Some(at), &self.parts.encoder.sections(row));
        }
    }

    /// A session was ended.
    pub(super) fn session_ended(&self, user: &UserId, session: SessionId, why: SessionEnd) {
        if self.parts.connected_users.is_here(user) {
            let close = match why {
                SessionEnd::Revoked => Close::REVOKED,
                SessionEnd::DeviceLimit => Close::DEVICE_LIMIT,
                SessionEnd::Suspended => Close::SUSPENDED,
            };
            self.parts.hubs.close_session(session, close);
        }
    }

    /// Sends a change that concerns only the user's own devices.
    pub(super) fn send_device_changes(&self, event: &ShardEvent) {
        match event {
            ShardEvent::Contact { user, other, relation, at_ms } => {
                self.send_to_user(user, |to| to.contact(other, *relation, *at_ms));
            }
            ShardEvent::RoomPreferences { user, room, quiet, pinned_ms, notify } => {
                self.send_to_user(user, |to| to.my_room(room, *quiet, *pinned_ms, *notify));
            }
            ShardEvent::NotificationChoice { user, notify } => {
                self.send_to_user(user, |to| to.my_notifications(*notify))
            }
            ShardEvent::Inbox { user, unread, read } => self.send_to_user(user, |to| to.inbox(*unread, read)),
            ShardEvent::Saved { user, room, seq, to } => {
                self.send_to_user(user, |encoder| encoder.saved(room, *seq, *to))
            }
            ShardEvent::Block { user, other, blocked } => {
                self.send_to_user(user, |to| to.block(other, *blocked));
                // The other one gets no presence of the user while the block holds.
                self.parts.presence.block_changed(user, other);
            }
            _ => {}
        }
    }

    fn send_to_user(&self, user: &UserId, frame: impl FnOnce(&dyn FrameEncoder) -> Bytes) {
        if self.parts.connected_users.is_here(user) {
            self.parts.hubs.deliver_user(user, None, &frame(&*self.parts.encoder));
        }
    }

    /// A change was lost: looks up all connected users of the shard.
    pub(super) fn catch_up(&self) {
        self.parts.presence.rows_may_have_changed(self.parts.shard);
        self.catch_up.due.store(true, Ordering::Release);
        self.catch_up.wake.notify_one();
    }
}

/// The task that sends the changes.
struct Task {
    parts: UserEventParts,
    dispatcher: Arc<ShardDispatcher>,
    catch_up: Arc<CatchUp>,
}

impl Task {
    async fn run(self, mut news: mpsc::Receiver<UserEvent>) {
        loop {
            let mut batch = Vec::new();
            tokio::select! {
                count = news.recv_many(&mut batch, FOLLOWED_AT_ONCE) => match count {
                    0 => return,
                    _ => self.send(batch).await,
                },
                () = self.catch_up.wake.notified() => self.set_right().await,
            }
        }
    }

    /// Sends the changes of different users side by side, and then the newest position.
    async fn send(&self, batch: Vec<UserEvent>) {
        let (mut by_user, mut newest) = (BTreeMap::<UserId, Vec<RoomListChange>>::new(), None);
        for event in batch {
            match event {
                UserEvent::Moved(moved) => by_user.entry(moved.user.clone()).or_default().push(moved),
                UserEvent::Reached(through) => newest = Some(through),
            }
        }
        let sends: Vec<_> = by_user.into_values().map(|changes| self.send_in_order(changes)).collect();
        join_all(sends).await;
        if let Some(through) = newest {
            self.reached(through).await;
        }
    }

    async fn send_in_order(&self, changes: Vec<RoomListChange>) {
        for moved in changes {
            self.parts.pass_on(moved).await;
        }
    }

    /// What was lost is sent before the position that covers it.
    async fn reached(&self, through: u64) {
        self.set_right().await;
        if !self.catch_up.due.load(Ordering::Acquire) {
            // First: the position does not hold for what a split has taken.
            let shards = self.parts.dispatchers.slots().shards();
            // Stored before the hubs are listed: a hub that starts meanwhile reads it or is sent it.
            self.dispatcher.reached.fetch_max(through, Ordering::AcqRel);
            self.parts.hubs.reached(FeedPos { shard: self.parts.shard, pos: through }, shards);
        }
    }

    /// Looks all users up if a change was lost. After a failure that stays due.
    async fn set_right(&self) {
        self.catch_up.is_running.store(true, Ordering::Release);
        if self.catch_up.due.swap(false, Ordering::AcqRel) {
            let sent_pos = self.dispatcher.reached.load(Ordering::Acquire);
            if let Err(error) = self.parts.catch_up(sent_pos).await {
                tracing::warn!(shard = %self.parts.shard, %error, "cannot look people's rooms up; trying again");
                self.catch_up.due.store(true, Ordering::Release);
            }
        }
        self.catch_up.is_running.store(false, Ordering::Release);
    }
}

impl UserEventParts {
    /// Sends a change only if it still holds: it may have waited behind a look-up of all users that was
    /// newer.
    async fn pass_on(&self, moved: RoomListChange) {
        let RoomListChange { user, room, state, pos } = moved;
        let entry = self.list_entry(&user, &room, pos).await;
        if self.dispatchers.slots().of_user(&user) != self.shard {
            // The dispatcher of the new shard looks the user up.
            return;
        }
        match entry {
            // A move to the shelf is no news, so it does not stand for an entering that it has overtaken.
            Ok(Some(row)) if row.is_shelved() && row.pos >= pos => {
                if row.pos > pos && row.state == state {
                    self.follow(&user, vec![(room, UserRoomRow { pos, ..row })], 0).await;
                }
            }
            // A newer change follows in the queue, or was lost and is looked up.
            Ok(Some(row)) if row.pos > pos => {}
            Ok(Some(row)) if row.pos == pos => self.follow(&user, vec![(room, row)], 0).await,
            // The row of a room that was left is removed sooner or later.
            Ok(_) if state.is_none() => {
                let entry = RoomListEntry { room, seat: RoomSeat::Out, seq: u64::MAX, pos };
                self.hubs.set_rooms(&user, &[entry]).await;
                let at = FeedPos { shard: self.shard, pos };
                self.hubs.deliver_user(&user, Some(at), &self.encoder.room_removed(&room));
            }
            Ok(_) => self.refuse(&user, &Unreadable("it is not in the user's list".to_owned())),
            Err(error) => self.refuse(&user, &Unreadable(error.to_string())),
        }
    }

    /// A room in a user's list, at least as of `pos`. A replica that has only just begun to vote may be behind the feed.
    async fn list_entry(
        &self,
        user: &UserId,
        room: &RoomId,
        pos: u64,
    ) -> Result<Option<UserRoomRow>, ClusterError> {
        match self.cluster.reader_now(self.shard)?.list_entry(user, room).await? {
            Some(row) if row.pos >= pos => Ok(Some(row)),
            _ => self.cluster.reader(self.shard).await?.list_entry(user, room).await,
        }
    }

    /// Has a user's sessions follow these entries of the room list. They are notified of those that change which rooms they
    /// receive, and of invitations and removals behind `news_after`.
    async fn follow(&self, user: &UserId, rows: Vec<(RoomId, UserRoomRow)>, news_after: u64) {
        let entries = rows.iter().map(|(room, row)| {
            let seat = if row.state == Some(MemberState::Joined) { RoomSeat::In } else { RoomSeat::Out };
            RoomListEntry { room: *room, seat, seq: row.room_seq, pos: row.pos }
        });
        let changed = self.hubs.set_rooms(user, &entries.collect::<Vec<_>>()).await;
        for (room, row) in rows {
            let is_news = row.state != Some(MemberState::Joined) && row.pos > news_after;
            if (is_news || changed.binary_search(&room).is_ok())
                && let Err(error) = self.send_list_entry(user, room, &row).await
            {
                return self.refuse(user, &error);
            }
        }
    }

    async fn send_list_entry(
        &self,
        user: &UserId,
        room: RoomId,
        row: &UserRoomRow,
    ) -> Result<(), Unreadable> {
        let at = Some(FeedPos { shard: self.shard, pos: row.pos });
        match row.state {
            None => self.hubs.deliver_user(user, at, &self.encoder.room_removed(&room)),
            Some(MemberState::Invited) => {
                // If the invitation is over, a newer change follows.
                let view = self.viewer.room_view(user, &room).await?;
                if let Some(view) =
                    view.filter(|view| view.my.as_ref().is_some_and(|my| my.state == MemberState::Invited))
                {
                    self.hubs.deliver_user(user, at, &self.encoder.room_added(view));
                }
            }
            Some(MemberState::Joined) => {
                let slots = self.cluster.slots();
                let pushes = match self.read_initial_pushes(user, room, row).await {
                    // The room's shard may have been split meanwhile.
                    Err(_) if self.cluster.slots() != slots => {
                        self.read_initial_pushes(user, room, row).await
                    }
                    pushes => pushes,
                }?;
                self.hubs.begin_room(&BeginRoom { user: user.clone(), room, seq: row.room_seq, pushes });
            }
        }
        Ok(())
    }

    /// Closes the connections of a user to whom a change cannot be sent. They reconnect with cursors that do
    /// not cover the change.
    fn refuse(&self, user: &UserId, why: &Unreadable) {
        tracing::warn!(%why, "a change of rooms cannot be sent: closing its user's connections");
        for session in self.connected_users.sessions_of(user) {
            self.hubs.close_session(session, Close::INTERNAL);
        }
    }

    /// Sends every connected user of the shard what was lost: changes after position `sent_pos`, and corrections
    /// of the rooms that the hubs have for the user.
    async fn catch_up(&self, sent_pos: u64) -> Result<(), ClusterError> {
        let slots = self.dispatchers.slots();
        let connected = self.connected_users.users_where(|user| slots.of_user(user) == self.shard);
        let mut users: Vec<UserId> = connected.into_iter().map(|(user, _)| user).collect();
        if !self.cluster.votes(self.shard) {
            let rows = self.cluster.reader_now(self.shard)?;
            let reads: Vec<_> = users
                .chunks(USERS_PER_READ)
                .map(|users| rows.users_with_changed_rooms(users.to_vec(), sent_pos))
                .collect();
            users = stream::iter(reads).buffer_unordered(USER_READS_AT_ONCE).try_concat().boxed().await?;
        }
        let followed = users.into_iter().map(|user| self.catch_up_user(user, sent_pos));
        let results: Vec<_> =
            stream::iter(followed).buffer_unordered(FOLLOWED_AT_ONCE).collect().boxed().await;
        results.into_iter().collect()
    }

    async fn catch_up_user(&self, user: UserId, sent_pos: u64) -> Result<(), ClusterError> {
        let rooms = self.cluster.reader_now(self.shard)?.rooms_of(&user).await?;
        // Each session drops what was in the list when it opened.
        self.follow(&user, rooms, sent_pos).await;
        Ok(())
    }
}
