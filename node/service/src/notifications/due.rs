//! Decides about a notification when it is due. What held when it was queued does not count: the settings, blocks and
//! what is unread now do.

use madang_actors::views::NotificationChange;
use madang_cluster::{CalleeSettings, ClusterError};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AutomaticAuthor, DeliveredNotification, EventBody, InboxEntry, InboxRow, MemberRow,
    NotificationSubject as Subject, PushAddress, PushDevice, QueuedPushRow, RoomClass, RoomRow,
    ShownInNotification, Switch,
};
use madang_rules::command::Ring;
use madang_rules::event::RoomEvent;

use super::NotificationsShared;
use super::causes::{Causes, InboxCause};
use super::concerned;
use super::decision::decide;
use super::review::{ShownChange, change_of, least_reason};
use super::text::{NotificationAbout, mentions_by_name, without_open_spoiler};
use crate::readers::ShardReaders;
use crate::room_summary::default_title;

/// The most people whose names are looked up for one text.
const NAMES_MAX: usize = 10;

/// What goes to the devices.
pub(super) struct DueNotification {
    /// The same for each repeat.
    pub(super) id: String,
    /// What it is about; read, if it has ended.
    pub(super) entry: InboxEntry,
    /// How often its message was edited.
    pub(super) edits: u64,
    /// What it says; `None`: it has ended.
    pub(super) about: Option<NotificationAbout>,
    /// What it does to one that is shown; `None`: it rings.
    pub(super) change: Option<NotificationChange>,
    /// The name under which its user knows this server.
    pub(super) team: String,
    /// Who gets it.
    pub(super) devices: Vec<PushDevice>,
}

impl NotificationsShared {
    /// What follows from a row of the queue today; `None`: nothing. `callee` has only the devices that are still the user's.
    pub(super) async fn decide_due(
        &self,
        causes: &Causes<'_>,
        row: &QueuedPushRow,
        (callee, inbox): (&CalleeSettings, &InboxRow),
    ) -> Result<Option<DueNotification>, ClusterError> {
        let shown = inbox.delivered.iter().find(|shown| shown.entry.subject == row.subject);
        let (show, mut devices) = (callee.settings.show, callee.settings.devices.clone());
        let team = self.parts.cluster.meta().borrow().community.team_name.clone();
        let team = team.filter(|name| !name.is_empty()).unwrap_or_else(|| "madang".to_owned());
        if let Some(cause) = self.ringing(causes, row, (callee, shown)).await? {
            let logged_in = row.subject.login().map(|(session, _)| session);
            devices
                .retain(|device| !row.reached.contains(&device.session) && Some(device.session) != logged_in);
            let (about, edits) = (Some(self.about(causes, &row.user, &cause, show).await?), cause.edits());
            let InboxCause { entry, .. } = cause;
            return Ok(Some(DueNotification {
                id: id(&entry),
                entry,
                edits,
                about,
                change: None,
                team,
                devices,
            }));
        }
        let Some(shown) = shown.filter(|shown| shown.entry.unread == Switch::On) else { return Ok(None) };
        let Some(change) = Box::pin(change_of(causes, (&row.user, inbox), shown)).await? else {
            return Ok(None);
        };
        let is_quiet = self.facts(callee, row.reason, RoomClass::default()).is_quiet;
        devices.retain(|device| {
            let has_it = shown.devices.contains(&device.session);
            let is_told = row.is_update && row.reached.contains(&device.session);
            // An app that knows nothing of updates rings for them.
            let may_ring = matches!(device.address, PushAddress::Fcm(_) | PushAddress::Webhook(_));
            has_it && !is_told && (device.closes || !(change == ShownChange::Read || (may_ring && is_quiet)))
        });
        Ok(Some(match change {
            ShownChange::Replaced(cause) => {
                let (about, edits) =
                    (Some(self.about(causes, &row.user, &cause, show).await?), cause.edits());
                let id = format!("{}-{}-{edits}", id(&shown.entry), cause.entry.seq);
                let change = Some(NotificationChange::Replaced);
                DueNotification { id, entry: cause.entry, edits, about, change, team, devices }
            }
            ShownChange::Read | ShownChange::Gone => {
                let entry = InboxEntry { unread: Switch::Off, ..shown.entry.clone() };
                let (id, change) = (format!("{}-ended", id(&entry)), Some(NotificationChange::Closed));
                DueNotification { id, entry, edits: shown.edits, about: None, change, team, devices }
            }
        }))
    }

    /// What rings for a row, if anything.
    async fn ringing(
        &self,
        causes: &Causes<'_>,
        row: &QueuedPushRow,
        (callee, shown): (&CalleeSettings, Option<&DeliveredNotification>),
    ) -> Result<Option<InboxCause>, ClusterError> {
        if row.is_update || callee.settings.devices.iter().all(|device| row.reached.contains(&device.session))
        {
            return Ok(None);
        }
        let QueuedPushRow { subject, reason, by, seq, at_ms, .. } = row.clone();
        let queued = InboxEntry { subject, reason, by, seq, at_ms, unread: Switch::On };
        let class = causes.class_of(&queued.subject).await?;
        let least = least_reason(callee, class);
        Ok(causes.judge(&queued, least).await?.filter(|cause| {
            let is_queued =
                cause.entry.seq == seq || cause.message.as_deref().map(concerned::news_seq) == Some(seq);
            let has_rung = !is_queued && shown.is_some_and(|shown| shown.entry.seq >= cause.entry.seq);
            let rings =
                decide(self.facts(callee, cause.entry.reason, class), self.options.later).ring != Ring::No;
            cause.is_unread() && !has_rung && rings
        }))
    }

    /// What a notification says.
    async fn about(
        &self,
        causes: &Causes<'_>,
        user: &UserId,
        InboxCause { entry, message, reason_message }: &InboxCause,
        show: ShownInNotification,
    ) -> Result<NotificationAbout, ClusterError> {
        // Without the words, the text joins the sender with the reason.
        let with_reason = reason_message.as_deref().filter(|_| show != ShownInNotification::All);
        let by = with_reason.map_or(&entry.by, |message| &message.row.user);
        let sender = match with_reason
            .or(message.as_deref())
            .and_then(name_of_webhook)
            .or_else(|| causes.known_name(by))
        {
            Some(name) => name,
            None => self.name_of(by).await?.unwrap_or_else(|| by.to_string()),
        };
        let change = entry.subject.account_change();
        let mut about = NotificationAbout { show, sender, change, ..NotificationAbout::default() };
        if let Some((_, device)) = entry.subject.login() {
            device.clone_into(&mut about.device);
        }
        let Some(id) = entry.subject.room() else { return Ok(about) };
        let found = causes.membership(id).await?;
        let Some((room, member)) = found.as_deref() else { return Ok(about) };
        if let Some(event) = message.as_deref().filter(|_| !matches!(entry.subject, Subject::Reactions(..)))
            && let EventBody::Message { text, extra, .. } = &event.row.body
        {
            let extra = extra.as_deref().cloned().unwrap_or_default();
            let text = without_open_spoiler(text, extra.live);
            about.message = Some((self.with_names(&text, &extra.mentions.users).await?, extra.content));
            if concerned::only_thread(event).is_none() {
                about.unread = self.unread_in_room((id, user), (room, member)).await?;
            }
        }
        let (named, _) =
            default_title(&self.parts.cluster, causes.of_room(id).await?, (id, room), user).await?;
        about.room_title = room.pair.is_none().then(|| named.unwrap_or_else(|| room.title.clone()));
        Ok(about)
    }

    /// How many messages are unread in a room, without replies that stand only in threads.
    async fn unread_in_room(
        &self,
        (id, user): (&RoomId, &UserId),
        (room, member): (&RoomRow, &MemberRow),
    ) -> Result<u64, ClusterError> {
        if member.unread(room) < 2 && !member.is_before_live(room) {
            return Ok(1);
        }
        let readers = ShardReaders::new(&self.parts.cluster);
        let unread = readers.count_unread_outside_threads((id, user), (room, member), &self.log_ends).await;
        unread.map(|count| count.max(1)).map_err(|error| ClusterError::Unavailable { why: error.to_string() })
    }

    /// The text with the names of the people whom it mentions by id.
    async fn with_names(&self, text: &str, mentioned: &[UserId]) -> Result<String, ClusterError> {
        let mut names = Vec::new();
        let named = mentioned.iter().filter(|user| text.contains(&format!("@{user}")));
        for user in named.take(NAMES_MAX) {
            names.extend(self.name_of(user).await?.map(|name| (user.clone(), name)));
        }
        Ok(mentions_by_name(text, names))
    }

    async fn name_of(&self, user: &UserId) -> Result<Option<String>, ClusterError> {
        Ok(self.parts.cluster.reader_of_user(user).await?.user(user).await?.map(|row| row.display_name))
    }
}

/// The name that a webhook's message shows.
fn name_of_webhook(event: &RoomEvent) -> Option<String> {
    match &event.row.body {
        EventBody::Message { extra: Some(extra), .. } => match &extra.automatic {
            Some(AutomaticAuthor::Webhook { name, .. }) => Some(name.clone()),
            _ => None,
        },
        _ => None,
    }
}

fn id(entry: &InboxEntry) -> String {
    format!("{}-{}-{}", entry.subject.tag(), entry.seq, entry.at_ms)
}
