//! What each device of a user gets for a notification that is due. Pure.

use madang_actors::session::views::NotificationChange;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{
    DeliveredNotification, InboxEntry, InboxRow, NotificationReason, NotificationSubject as Subject,
    PushDevice, PushLanguage, ShownInNotification, Switch,
};

use super::push::PushMessage;
use crate::notifications::content::{PushText, taken_back};
use crate::notifications::wire::NotificationAbout;

/// How many notifications that have ended a push names to a browser.
const ENDED_MAX: usize = 8;
/// From so many unread messages on, a room's further notifications are repeats.
const REPEATS_FROM_UNREAD: u64 = 5;
/// The tag of a push that only sets the badge.
const BADGE_TAG: &str = "badge";
const EXPIRED_TAG: &str = "session-expired";

/// What goes to the devices.
pub(crate) struct DueNotification {
    /// The same for each repeat; `None`: what devices show is right, and at most the badge is not.
    pub(crate) id: Option<String>,
    /// What it is about; read, if it has ended.
    pub(crate) entry: InboxEntry,
    /// How often its message was edited.
    pub(crate) edits: u64,
    /// What it says; `None`: it has ended.
    pub(crate) about: Option<NotificationAbout>,
    /// What it does to one that is shown; `None`: it rings.
    pub(crate) change: Option<NotificationChange>,
    /// Who gets it.
    pub(crate) devices: Vec<PushDevice>,
    /// Those of them that get only the badge.
    pub(crate) only_badge: Vec<SessionId>,
    /// Those of them on which it has rung before, while others failed. They get today's text in silence.
    pub(crate) only_replaced: Vec<SessionId>,
}

/// What all devices of a user get alike.
pub(crate) struct SharedWords<'a> {
    pub(crate) user: &'a UserId,
    pub(crate) due: &'a DueNotification,
    /// All devices of the user, also those that do not get it.
    pub(crate) subscribed: &'a [PushDevice],
    pub(crate) show: ShownInNotification,
    /// The name under which the user knows this server.
    pub(crate) team: String,
    pub(crate) badge: u32,
}

impl SharedWords<'_> {
    pub(super) fn text(&self, change: Option<NotificationChange>, language: PushLanguage) -> PushText {
        let InboxEntry { subject, reason, .. } = &self.due.entry;
        match &self.due.about {
            Some(about) => about.text((subject, *reason), (self.show, language), &self.team),
            None if change == Some(NotificationChange::Replaced) => taken_back(language, &self.team),
            None => PushText { title: String::new(), body: String::new(), language },
        }
    }

    /// The unread messages of a thread are not counted, so there every further notification is a repeat.
    fn is_repeat(&self, inbox: &InboxRow, device: &PushDevice) -> bool {
        let has_rung = |shown: &DeliveredNotification| {
            shown.entry.subject == self.due.entry.subject
                && shown.entry.unread == Switch::On
                && shown.devices.contains(&device.session)
        };
        let unread = self.due.about.as_ref().map_or(0, |about| about.unread);
        let is_among_the_first = (1..REPEATS_FROM_UNREAD).contains(&unread);
        !is_among_the_first && inbox.delivered.iter().any(has_rung)
    }

    pub(crate) fn push(&self, inbox: &InboxRow, device: &PushDevice) -> PushMessage {
        let Self { user, due: due @ DueNotification { id, entry, .. }, badge, .. } = *self;
        let room = entry.subject.room().map(ToString::to_string);
        let path = match (&entry.subject, &room) {
            (Subject::Login(..), _) => "/#devices".to_owned(),
            (Subject::Invitation(_) | Subject::ContactRequest(_), _) | (_, None) => "/#inbox".to_owned(),
            // The event of a reaction is not shown; its message is.
            (Subject::Reactions(_, seq), Some(room)) => format!("/#{room}/{seq}"),
            (_, Some(room)) => format!("/#{room}/{}", entry.seq),
        };
        // What cannot be closed is replaced.
        let change =
            due.change.map(|change| if device.closes { change } else { NotificationChange::Replaced });
        let is_other = |shown: &&DeliveredNotification| {
            shown.entry.subject != entry.subject && shown.devices.contains(&device.session)
        };
        let others = inbox.delivered.iter().rev().filter(is_other);
        let has_other_unread = others.clone().any(|shown| shown.entry.unread == Switch::On);
        let ended = others.filter(|shown| shown.entry.unread == Switch::Off).take(ENDED_MAX);
        let push = PushMessage {
            address: device.address.clone(),
            to: user.clone(),
            id: id.clone().unwrap_or_default(),
            tag: entry.subject.tag(),
            text: self.text(change, device.language),
            reason: entry.reason,
            room,
            seq: (entry.seq > 0).then_some(entry.seq),
            thread: entry.subject.root(),
            path,
            badge,
            at_ms: entry.at_ms,
            change,
            is_repeat: self.is_repeat(inbox, device),
            has_other_unread,
            subscribed_ms: device.subscribed_ms,
            ended: ended.map(|shown| (shown.entry.subject.tag(), shown.entry.seq)).collect(),
        };
        if due.only_replaced.contains(&device.session) {
            let id =
                format!("{}-{}-{}", push.id, due.edits, due.about.as_ref().map_or(0, |about| about.unread));
            return PushMessage { id, change: Some(NotificationChange::Replaced), ..push };
        }
        if !due.only_badge.contains(&device.session) {
            return push;
        }
        // It closes a notification that no device has.
        let last_ms = inbox.delivered.last().map_or(0, |last| last.entry.at_ms);
        let id = format!("{BADGE_TAG}-{last_ms}-{badge}");
        let tag = BADGE_TAG.to_owned();
        let text = PushText { title: String::new(), body: String::new(), ..push.text };
        let change = Some(NotificationChange::Closed);
        let path = "/#inbox".to_owned();
        PushMessage { id, tag, text, change, path, room: None, seq: None, thread: None, ..push }
    }
}

/// What a device gets whose session has expired. It tells nothing of its cause.
pub(crate) fn last_push(user: &UserId, device: &PushDevice, at_ms: u64) -> PushMessage {
    let (title, body) = match device.language {
        PushLanguage::English => {
            ("Log in again", "Your session has expired, so this device gets no more notifications")
        }
        PushLanguage::Korean => {
            ("다시 로그인해 주세요", "로그인이 만료되어 이 기기에는 더 이상 알림이 오지 않아요")
        }
    };
    PushMessage {
        address: device.address.clone(),
        to: user.clone(),
        id: format!("{EXPIRED_TAG}-{}", device.session),
        tag: EXPIRED_TAG.to_owned(),
        text: PushText { title: title.to_owned(), body: body.to_owned(), language: device.language },
        reason: NotificationReason::Account,
        room: None,
        seq: None,
        thread: None,
        path: "/".to_owned(),
        badge: 0,
        at_ms,
        change: None,
        is_repeat: false,
        has_other_unread: false,
        subscribed_ms: device.subscribed_ms,
        ended: Vec::new(),
    }
}
