//! Whether a cause in a room still holds, and what its notification says. This is the only place that says so: for the inbox,
//! for what waits to be sent, and for what devices show. It reads today's rows, whichever release stored the entry.

use std::collections::BTreeSet;
use std::sync::Arc;

use madang_cluster::{ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AutomaticAuthor, EventBody, Extra, InboxEntry, MemberRow, NotificationReason as Reason,
    NotificationSubject as Subject, RoomClass, RoomRow, Switch,
};
use madang_rules::event::RoomEvent;
use tokio::sync::OnceCell;

use super::facts::FactsReader;
use super::messages::{self, READ_BYTES_MAX};
use super::text::{mentions_by_name, without_open_spoiler};
use crate::notifications::wire::{
    FactsQuery, InboxCause, MessagePreview, NoticeText, NotificationAbout, UserNotice,
};
use crate::room_summary::{joined_names, named_members, others_among};

/// Among so many events before a cause that has ended, another one is looked for; and among all unread mentions.
const EVENTS_BEFORE: usize = 100;
/// The most people whose names are looked up for one text.
const NAMES_MAX: usize = 10;

/// A room, for one entry or for all recipients of one message.
pub(crate) struct RoomFacts<'a> {
    source: &'a FactsReader<'a>,
    reader: &'a ShardReader,
    id: &'a RoomId,
    room: &'a RoomRow,
    preview: OnceCell<MessagePreview>,
    named_members: OnceCell<Vec<UserId>>,
}

/// An entry, and the place of its user in the room.
struct JudgedEntry<'a> {
    query: &'a FactsQuery,
    member: &'a MemberRow,
    is_in_thread: bool,
}

impl JudgedEntry<'_> {
    fn has_read(&self, event: &RoomEvent) -> bool {
        self.member.has_read(messages::news_seq(event), messages::only_thread(event))
            || messages::is_read_by(&self.query.read, event)
    }
}

impl<'a> RoomFacts<'a> {
    pub(crate) fn new(
        source: &'a FactsReader<'a>,
        reader: &'a ShardReader,
        (id, room): (&'a RoomId, &'a RoomRow),
    ) -> Self {
        Self { source, reader, id, room, preview: OnceCell::new(), named_members: OnceCell::new() }
    }

    /// The text for a notice that has just been made. `None`: the message is not as it was sent, or something cannot be read.
    /// The notifier then asks for the facts.
    pub(crate) async fn of_notice(
        &self,
        notice: &UserNotice,
        message: &RoomEvent,
        member: &MemberRow,
    ) -> Option<NoticeText> {
        let is_as_sent = matches!(message.row.body, EventBody::Message { .. })
            && edits(message) == 0
            && messages::news_seq(message) == message.seq;
        let nobody = BTreeSet::new();
        if !is_as_sent || self.source.is_shut_out(&notice.by, &nobody).await {
            return None;
        }
        let about = self
            .about((&notice.subject, &notice.by), (Some(message), None), (&notice.to, member, &nobody))
            .await
            .ok()?;
        Some(NoticeText { about, class: RoomClass::of(self.room), read_ms: self.source.made_ms })
    }

    /// What a notification says. The sender is that of `with_reason`, if there is one.
    pub(crate) async fn about(
        &self,
        (subject, by): (&Subject, &UserId),
        (message, with_reason): (Option<&RoomEvent>, Option<&RoomEvent>),
        (user, member, blocked): (&UserId, &MemberRow, &BTreeSet<UserId>),
    ) -> Result<NotificationAbout, ClusterError> {
        let nickname =
            |message: &RoomEvent| Some(message.name.as_ref().filter(|name| name.is_nickname)?.text.clone());
        let named = with_reason
            .or(message)
            .and_then(|message| name_of_webhook(message).or_else(|| nickname(message)));
        let sender = match named {
            Some(name) => name,
            None => self.source.name(with_reason.map_or(by, |message| &message.row.user)).await?,
        };
        let mut about = NotificationAbout { sender, ..NotificationAbout::default() };
        if !matches!(subject, Subject::Reactions(..))
            && let Some(event) = message
            && let EventBody::Message { text, extra, .. } = &event.row.body
        {
            about.message =
                Some(self.preview.get_or_try_init(|| self.preview(text, extra.as_deref())).await?.clone());
            if messages::only_thread(event).is_none() {
                about.unread = 1;
            }
            if about.unread == 1 && (member.unread(self.room) > 1 || member.is_before_live(self.room)) {
                let rows = (self.room, member);
                let counted =
                    self.source.log_ends().count_outside_threads(self.reader, (self.id, user), rows, blocked);
                about.unread = Box::pin(counted)
                    .await
                    .map_err(|error| ClusterError::Unavailable { why: error.to_string() })?
                    .max(1);
            }
        }
        if self.room.pair.is_none() {
            let first = self
                .named_members
                .get_or_try_init(|| named_members(self.reader, (self.id, self.room)))
                .await?;
            let mut names = Vec::new();
            for other in others_among(first, user) {
                names.push((
                    other,
                    self.source.account(other).await.unwrap_or_default().map(|row| row.display_name.clone()),
                ));
            }
            about.room_title =
                Some(joined_names(self.room, names).unwrap_or_else(|| self.room.title.clone()));
        }
        Ok(about)
    }

    /// The words, with the names of the people whom they mention by id.
    async fn preview(&self, text: &str, extra: Option<&Extra>) -> Result<MessagePreview, ClusterError> {
        let plain = Extra::default();
        let mut names = Vec::new();
        let extra = extra.unwrap_or(&plain);
        let text = without_open_spoiler(text, extra.live);
        for user in
            extra.mentions.users.iter().filter(|user| text.contains(&format!("@{user}"))).take(NAMES_MAX)
        {
            names.push((user.clone(), self.source.name(user).await?));
        }
        Ok(MessagePreview::of(&mentions_by_name(&text, names), &extra.content))
    }

    /// What the entry of a member has become; `None`: nothing is left of it.
    pub(super) async fn judge(
        &self,
        query: &FactsQuery,
        member: &MemberRow,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let Self { reader, id, .. } = self;
        let entry = &query.entry;
        let is_in_thread = match entry.subject {
            Subject::Thread(..) if entry.reason == Reason::Thread => true,
            Subject::Thread(_, root) => messages::in_thread(reader, id, root).await?.contains(&query.user),
            _ => false,
        };
        let judged = JudgedEntry { query, member, is_in_thread };
        let mut own = match reader.event(id, entry.seq).await? {
            Some(event) => {
                let ended = messages::live_message_ended_by(reader, &event).await?;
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
            if own.is_unread() { own.entry.reason >= entry.reason } else { member.has_read_all(self.room) }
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
                newest.entry.reason = reason;
                newest.reason_message = reason_message;
            }
            newest
        }))
    }

    /// The unread causes that came before the entry's own. Later ones have notices of their own, which may be on their way.
    async fn unread_before(&self, judged: &JudgedEntry<'_>) -> Result<Vec<InboxCause>, ClusterError> {
        let Self { reader, id, room, .. } = self;
        let entry = &judged.query.entry;
        let member = judged.member;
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
            if (event.seq < entry.seq || event.row.at_ms < entry.at_ms) && !judged.has_read(event) {
                unread.extend(self.cause(judged, event).await?.filter(InboxCause::is_unread));
            }
        }
        Ok(unread)
    }

    /// The entry for one event alone, if it concerns the user.
    async fn cause(
        &self,
        judged: &JudgedEntry<'_>,
        event: &Arc<RoomEvent>,
    ) -> Result<Option<InboxCause>, ClusterError> {
        let Self { reader, id, room, .. } = self;
        let FactsQuery { user, entry, choice, .. } = judged.query;
        let by = &event.row.user;
        if by == user || event.row.body.is_imported() || messages::says_nothing_yet(event) {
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
                if event.seq == entry.seq || messages::subject_of(event) == entry.subject =>
            {
                let plain = Extra::default();
                (self.reason(judged, extra.as_deref().unwrap_or(&plain)).await?, Arc::clone(event))
            }
            _ => return Ok(None),
        };
        let counts_plain = choice.0.in_force(choice.1, RoomClass::of(room)).is_all();
        let Some(reason) = reason.filter(|reason| counts_plain || *reason != Reason::Message) else {
            return Ok(None);
        };
        if self.source.is_shut_out_for(judged.query, by).await {
            return Ok(None);
        }
        // If it counted as gone, devices would show that its notification was taken back.
        let is_read = judged.has_read(event) || messages::is_unfollowed(judged.member, event, reason);
        let unread = if is_read { Switch::Off } else { Switch::On };
        let subject = entry.subject.clone();
        let by = by.clone();
        let seq = event.seq;
        let at_ms = event.row.at_ms;
        let cause = InboxCause::bare(InboxEntry { subject, reason, by, seq, at_ms, unread });
        Ok(Some(InboxCause {
            edits: edits(&message),
            news_seq: messages::news_seq(&message),
            message: Some(message),
            ..cause
        }))
    }

    /// The strongest reason for which a message in a room of many concerns the user.
    async fn reason(&self, judged: &JudgedEntry<'_>, extra: &Extra) -> Result<Option<Reason>, ClusterError> {
        if extra.mentions.users.contains(&judged.query.user) {
            return Ok(Some(Reason::Mention));
        }
        if let Some(reply) = extra.reply
            && messages::author(self.reader, self.id, reply).await?.as_ref() == Some(&judged.query.user)
        {
            return Ok(Some(Reason::Reply));
        }
        Ok(messages::everybody(self.room, extra).max(judged.is_in_thread.then_some(Reason::Thread)))
    }
}

/// How often a message was edited.
fn edits(message: &RoomEvent) -> u64 {
    message.overlay.as_ref().and_then(|overlay| overlay.edited).map_or(0, |edited| edited.count)
}

/// The name that a webhook's message shows.
fn name_of_webhook(event: &RoomEvent) -> Option<String> {
    let EventBody::Message { extra: Some(extra), .. } = &event.row.body else { return None };
    let Some(AutomaticAuthor::Webhook { name, .. }) = &extra.automatic else { return None };
    Some(name.clone())
}
