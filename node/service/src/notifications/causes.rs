//! Whether the cause of an entry or a notification still holds. This is the only place that says so: for the inbox, for
//! what waits to ring, and for what devices show. It reads today's rows, whichever release stored the entry.

use std::sync::{Arc, OnceLock};

use madang_cluster::{Cluster, ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{
    ContactRow, EventBody, Extra, InboxEntry, MemberRow, MemberState, NotificationReason as Reason,
    NotificationSubject as Subject, Relation, RoomClass, RoomLife, RoomRow, Switch, UserRow,
};
use madang_rules::command::MarkerMove;
use madang_rules::event::RoomEvent;
use madang_rules::slots::SlotMap;
use tokio::sync::OnceCell;

use super::concerned::{self, READ_BYTES_MAX};
use crate::validity::current;

/// Among so many events before a cause that has ended, another one is looked for; and among all unread mentions.
const EVENTS_BEFORE: usize = 100;

/// What an entry or a notification is about today.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InboxCause {
    /// The entry.
    pub entry: InboxEntry,
    /// Its message as it is now, if it has one.
    pub message: Option<Arc<RoomEvent>>,
    /// The earlier message that has the entry's reason, if its own has a weaker one.
    pub reason_message: Option<Arc<RoomEvent>>,
}

impl InboxCause {
    /// An entry without a message.
    pub(super) fn bare(entry: InboxEntry) -> Self {
        Self { entry, message: None, reason_message: None }
    }

    /// How often the message was edited.
    pub(super) fn edits(&self) -> u64 {
        let edited = self.message.as_ref().and_then(|message| message.overlay.as_ref()?.edited);
        edited.map_or(0, |edited| edited.count)
    }

    pub(super) fn is_unread(&self) -> bool {
        self.entry.unread == Switch::On
    }
}

type RoomAndMember = Arc<(RoomRow, MemberRow)>;

/// Judges what concerns one user. It shows all that was acknowledged before it was made.
pub(super) struct Causes<'a> {
    cluster: &'a Cluster,
    user: &'a UserId,
    /// What the user has just read in the room that is judged. It counts even if it is marked as unread again by now.
    read: &'a [MarkerMove],
    shards: SharedReaders,
    /// The first room that was read, and the first author's display name. A notification needs both again for its text.
    first_room: OnceLock<(RoomId, Option<RoomAndMember>)>,
    first_name: OnceLock<(UserId, String)>,
}

/// A reader for each shard, made at its first use. So a shard that does not answer is waited for once, also for many users.
#[derive(Clone)]
pub(super) struct SharedReaders {
    /// The map when they were made. Reads of one room or user follow it into a new shard.
    slots: SlotMap,
    readers: Arc<[OnceCell<Result<ShardReader, String>>]>,
}

impl SharedReaders {
    pub(super) fn new(cluster: &Cluster) -> Self {
        let slots = cluster.slots();
        Self { slots, readers: slots.all().map(|_| OnceCell::new()).collect() }
    }
}

/// An entry, and its room as the user has it.
struct JudgedEntry<'a> {
    entry: &'a InboxEntry,
    reader: &'a ShardReader,
    id: &'a RoomId,
    room: &'a RoomRow,
    member: &'a MemberRow,
    is_in_thread: bool,
    least: Reason,
}

impl<'a> Causes<'a> {
    pub(super) fn new(cluster: &'a Cluster, user: &'a UserId, read: &'a [MarkerMove]) -> Self {
        Self::sharing(cluster, user, read, SharedReaders::new(cluster))
    }

    /// The same with readers that others use too. It shows all that was acknowledged before these were made.
    pub(super) fn sharing(
        cluster: &'a Cluster,
        user: &'a UserId,
        read: &'a [MarkerMove],
        shards: SharedReaders,
    ) -> Self {
        Self { cluster, user, read, shards, first_room: OnceLock::new(), first_name: OnceLock::new() }
    }

    /// Whether a shard could not be read, so that an entry was left as it was.
    pub(super) fn has_missed_shard(&self) -> bool {
        self.shards.readers.iter().any(|reader| reader.get().is_some_and(Result::is_err))
    }

    /// What an entry has become; `None`: nothing is left of it. Reasons below `least` do not count. Errors: the shard of
    /// its room does not answer.
    pub(super) async fn judge(
        &self,
        entry: &InboxEntry,
        least: Reason,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let is_open = match &entry.subject {
            Subject::Room(room) | Subject::Thread(room, _) | Subject::Reactions(room, _) => {
                return self.in_room(entry, room, least).await;
            }
            Subject::Reports | Subject::Login(..) | Subject::Account(_) => {
                return Ok(Some(InboxCause::bare(entry.clone())));
            }
            Subject::Invitation(room) => self
                .membership(room)
                .await?
                .map(|found| concerned::is_open_invitation(&found.1, &entry.by, entry.seq)),
            Subject::ContactRequest(other) => match self.relation(other).await? {
                Relation::RequestReceived => Some(true),
                Relation::Contact => Some(false),
                Relation::None | Relation::RequestSent => None,
            },
        };
        let Some(is_open) = is_open else { return Ok(None) };
        let entry = InboxEntry { unread: if is_open { entry.unread } else { Switch::Off }, ..entry.clone() };
        Ok((!self.is_shut_out(&entry.by).await?).then_some(InboxCause::bare(entry)))
    }

    /// The room and the user's place in it, if there is one.
    pub(super) async fn membership(&self, id: &RoomId) -> Result<Option<RoomAndMember>, ClusterError> {
        if let Some((_, known)) = self.first_room.get().filter(|(room, _)| room == id) {
            return Ok(known.clone());
        }
        let reader = self.of_room(id).await?;
        let room = reader.room(id).await?.filter(|room| room.life != RoomLife::Deleted);
        let found = room.zip(reader.member(id, self.user).await?).map(Arc::new);
        self.first_room.get_or_init(|| (*id, found.clone()));
        Ok(found)
    }

    /// The class of the subject's room, if the user is in one.
    pub(super) async fn class_of(&self, subject: &Subject) -> Result<RoomClass, ClusterError> {
        let Some(id) = subject.room() else { return Ok(RoomClass::default()) };
        Ok(self.membership(id).await?.map(|found| RoomClass::of(&found.0)).unwrap_or_default())
    }

    /// The display name of an author, if it was read while judging.
    pub(super) fn known_name(&self, by: &UserId) -> Option<String> {
        self.first_name.get().filter(|(user, _)| user == by).map(|(_, name)| name.clone())
    }

    pub(super) async fn of_room(&self, room: &RoomId) -> Result<&ShardReader, ClusterError> {
        self.of(self.shards.slots.of_room(room)).await
    }

    pub(super) async fn of_user(&self, user: &UserId) -> Result<&ShardReader, ClusterError> {
        self.of(self.shards.slots.of_user(user)).await
    }

    async fn of(&self, shard: ShardId) -> Result<&ShardReader, ClusterError> {
        let unavailable = |why| ClusterError::Unavailable { why };
        let cell = self.shards.readers.get(usize::from(shard.0));
        let cell = cell.ok_or_else(|| unavailable(format!("there is no shard {shard}")))?;
        let reader =
            || async { Box::pin(current(self.cluster, shard)).await.map_err(|error| error.to_string()) };
        cell.get_or_init(reader).await.as_ref().map_err(|why| unavailable(why.clone()))
    }

    /// Each side from its own shard: the copy in the other one may not have arrived.
    async fn relation(&self, other: &UserId) -> Result<Relation, ClusterError> {
        let mine = self.of_user(self.user).await?.contact(self.user, other).await?.unwrap_or_default();
        let theirs = self.of_user(other).await?.contact(other, self.user).await?.unwrap_or_default().mine;
        Ok(ContactRow { theirs, ..mine }.relation())
    }

    /// Whether somebody's account is deleted, or the user blocks it or the owner of this bot. If its shard does not
    /// answer, only the user's own block counts: that must not hold up what others have said.
    async fn is_shut_out(&self, by: &UserId) -> Result<bool, ClusterError> {
        let account = match self.of_user(by).await {
            Ok(reader) => reader.user(by).await.unwrap_or_default(),
            Err(_) => None,
        };
        if let Some(row) = &account {
            self.first_name.get_or_init(|| (by.clone(), row.display_name.clone()));
        }
        let (mine, owner) = (self.of_user(self.user).await?, account.as_ref().and_then(UserRow::bot_owner));
        for other in std::iter::once(by).chain(owner) {
            if mine.has_blocks(self.user).await? && mine.is_blocking(self.user, other).await? {
                return Ok(true);
            }
        }
        Ok(account.is_some_and(|row| row.is_deleted()))
    }

    async fn in_room(
        &self,
        entry: &InboxEntry,
        id: &RoomId,
        least: Reason,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let joined = self.membership(id).await?.filter(|found| found.1.state == MemberState::Joined);
        let Some((room, member)) = joined.as_deref() else { return Ok(None) };
        let reader = self.of_room(id).await?;
        let is_in_thread = match entry.subject {
            Subject::Thread(..) if entry.reason == Reason::Thread => true,
            Subject::Thread(_, root) => concerned::in_thread(reader, id, root).await?.contains(self.user),
            _ => false,
        };
        let judged = JudgedEntry { entry, reader, id, room, member, is_in_thread, least };
        let mut own = match reader.event(id, entry.seq).await? {
            Some(event) => {
                let ended = concerned::live_message_ended_by(reader, &event).await?;
                self.cause(&judged, ended.as_ref().unwrap_or(&event)).await?
            }
            None => None,
        };
        if let Some(own) = &mut own {
            // Who is new in an edit was notified then.
            own.entry.at_ms = entry.at_ms;
            if entry.unread == Switch::Off {
                own.entry.unread = Switch::Off;
            }
        }
        let is_settled = own.as_ref().is_some_and(|own| {
            if own.is_unread() {
                own.entry.reason >= entry.reason
            } else {
                judged.member.has_read_all(judged.room)
            }
        });
        if is_settled || entry.unread == Switch::Off {
            return Ok(own);
        }
        let earlier = Box::pin(self.unread_before(&judged)).await?;
        let Some(strongest) = earlier.iter().map(|cause| cause.entry.reason).max() else { return Ok(own) };
        let reason = strongest.min(entry.reason);
        let with_reason = earlier.iter().filter(|cause| cause.entry.reason >= reason);
        let with_reason = with_reason.max_by_key(|cause| (cause.entry.reason == reason, cause.entry.seq));
        let reason_message = with_reason.and_then(|cause| cause.message.clone());
        let newest =
            own.filter(InboxCause::is_unread).or(earlier.into_iter().max_by_key(|cause| cause.entry.seq));
        Ok(newest.map(|mut newest| {
            if newest.entry.reason < reason {
                (newest.entry.reason, newest.reason_message) = (reason, reason_message);
            }
            newest
        }))
    }

    /// The unread causes that came before the entry's own. Later ones have notices of their own, which may be on their way.
    async fn unread_before(&self, judged: &JudgedEntry<'_>) -> Result<Vec<InboxCause>, ClusterError> {
        let JudgedEntry { entry, reader, id, room, member, .. } = judged;
        let page = |page| async move {
            match entry.subject {
                Subject::Thread(_, root) => {
                    reader.thread(id, root, page, EVENTS_BEFORE, READ_BYTES_MAX).await
                }
                _ => reader.events(id, page, EVENTS_BEFORE, READ_BYTES_MAX).await,
            }
        };
        let mut events = page(LogPage::Before(entry.seq)).await?.events;
        // A cause that came with an edit came after messages that stand behind it.
        if reader.event(id, entry.seq).await?.is_some_and(|own| own.row.at_ms < entry.at_ms) {
            events.extend(page(LogPage::After(entry.seq)).await?.events);
        }
        let mut mentions: Vec<u64> = member.mentions.iter().chain(&room.calls).copied().collect();
        mentions.retain(|seq| *seq != entry.seq && !events.iter().any(|event| event.seq == *seq));
        mentions.sort_unstable_by(|a, b| b.cmp(a));
        let mentions = reader.events_at(id, mentions, READ_BYTES_MAX).await?;
        let mut unread = Vec::new();
        for event in events.iter().chain(&mentions) {
            if (event.seq < entry.seq || event.row.at_ms < entry.at_ms) && !self.has_read(member, event) {
                unread.extend(self.cause(judged, event).await?);
            }
        }
        Ok(unread)
    }

    fn has_read(&self, member: &MemberRow, event: &RoomEvent) -> bool {
        member.has_read(concerned::news_seq(event), concerned::only_thread(event))
            || concerned::is_read_by(self.read, event)
    }

    /// The entry for one event alone, if it concerns the user.
    async fn cause(
        &self,
        judged: &JudgedEntry<'_>,
        event: &Arc<RoomEvent>,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let JudgedEntry { entry, reader, id, room, .. } = judged;
        let by = &event.row.user;
        if by == self.user || event.row.body.is_imported() || concerned::says_nothing_yet(event) {
            return Ok(None);
        }
        let (reason, message) = match (&event.row.body, &entry.subject) {
            (EventBody::Reacted { target, emoji, to: Switch::On, .. }, Subject::Reactions(_, seq))
                if target == seq =>
            {
                let theirs = reader.my_reactions(id, by, vec![*seq]).await?;
                let is_there = theirs.iter().any(|(_, emojis)| emojis.contains(emoji));
                let is_alive =
                    |message: &Arc<RoomEvent>| matches!(message.row.body, EventBody::Message { .. });
                let Some(message) = reader.event(id, *seq).await?.filter(is_alive) else { return Ok(None) };
                (is_there.then_some(Reason::Reaction), message)
            }
            (EventBody::Message { .. }, Subject::Room(_)) if room.pair.is_some() => {
                (Some(Reason::Direct), Arc::clone(event))
            }
            // Older releases put a mention of everybody in a thread under the room.
            (EventBody::Message { extra, .. }, Subject::Room(_) | Subject::Thread(..))
                if event.seq == entry.seq || concerned::subject_of(event) == entry.subject =>
            {
                let plain = Extra::default();
                (self.reason(judged, extra.as_deref().unwrap_or(&plain)).await?, Arc::clone(event))
            }
            _ => return Ok(None),
        };
        let Some(reason) = reason.filter(|reason| *reason >= judged.least) else { return Ok(None) };
        if self.is_shut_out(by).await? {
            return Ok(None);
        }
        let unread = if self.has_read(judged.member, event) { Switch::Off } else { Switch::On };
        let (subject, by, seq, at_ms) = (entry.subject.clone(), by.clone(), event.seq, event.row.at_ms);
        Ok(Some(InboxCause {
            entry: InboxEntry { subject, reason, by, seq, at_ms, unread },
            message: Some(message),
            reason_message: None,
        }))
    }

    /// The strongest reason for which a message in a room of many concerns the user.
    async fn reason(&self, judged: &JudgedEntry<'_>, extra: &Extra) -> Result<Option<Reason>, ClusterError> {
        if extra.mentions.users.contains(self.user) {
            return Ok(Some(Reason::Mention));
        }
        if let Some(reply) = extra.reply
            && concerned::author(judged.reader, judged.id, reply).await?.as_ref() == Some(self.user)
        {
            return Ok(Some(Reason::Reply));
        }
        Ok(concerned::everybody(judged.room, extra).max(judged.is_in_thread.then_some(Reason::Thread)))
    }
}
