//! What nodes say to each other about notifications, as MessagePack. The number of a variant (its serde name)
//! and the order of fields never change.

mod facts;
mod record;

use std::time::Duration;

use madang_actors::session::views::PageNotification;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject, PushDevice, RoomClass};
use madang_model::serialize_row;
use madang_rules::command::{MarkerMove, NotificationIntent};
use madang_system::WorkClass;
use serde::{Deserialize, Serialize};

pub use facts::InboxCause;
pub(crate) use facts::{
    ALL_MESSAGES, FactsDetail, FactsQuery, MessagePreview, NO_PLAIN_MESSAGES, NotificationAbout,
    NotifyChoice, SharedAccount,
};
pub(crate) use record::{RecordedCause, RecordedNotification, RecordedResult, TestPushEnd, UserRecord};

/// The most notices, changes or queries in one request or command.
pub(crate) const PAGE_ITEMS_MAX: usize = 200;
/// A notifier names only notifications that are delayed for longer than this.
pub(crate) const DELAYED_FOR: Duration = Duration::from_secs(8);

/// The users whose notification about a room is delayed for longer than [`DELAYED_FOR`].
pub(crate) type DelayedUsers = Vec<(UserId, RoomId)>;

/// A notice, with its text if the fan-out has it.
pub(crate) type CompleteNotice = (UserNotice, Option<NoticeText>);

/// What a notifier would otherwise ask the room about a message that is unread, and as it was sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NoticeText {
    pub(crate) about: NotificationAbout,
    pub(crate) class: RoomClass,
    /// When it was read, milliseconds since the epoch.
    pub(crate) read_ms: u64,
}

impl NoticeText {
    /// The facts for the intent that follows from its notice.
    pub(crate) fn facts_of(self, intent: &NotificationIntent) -> DatedFacts {
        let cause =
            InboxCause { class: self.class, about: Some(self.about), ..InboxCause::bare(intent.entry()) };
        DatedFacts { cause, read_ms: self.read_ms }
    }
}

/// Facts that have come with a notice.
#[derive(Debug)]
pub(crate) struct DatedFacts {
    pub(crate) cause: InboxCause,
    /// When they were read, milliseconds since the epoch.
    pub(crate) read_ms: u64,
}

/// Something that concerns a user, on its way to the user's home.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(crate) struct UserNotice {
    /// Whom it concerns.
    pub(crate) to: UserId,
    /// What it is about.
    pub(crate) subject: NotificationSubject,
    /// Why it concerns the user.
    pub(crate) reason: NotificationReason,
    /// Who caused it.
    pub(crate) by: UserId,
    /// Seq of the event in the room; 0: none.
    pub(crate) seq: u64,
    /// When it happened, milliseconds since the epoch.
    pub(crate) at_ms: u64,
    /// Whether the room is hot.
    pub(crate) is_hot: bool,
    /// The room's class, for a plain message.
    #[serde(default)]
    pub(crate) class: RoomClass,
    /// A plain message also stands for those since this time, which got no notice; 0: for none. From format 16 on.
    #[serde(default)]
    pub(crate) since_ms: u64,
}

serialize_row! { UserNotice {
    to, subject, reason, by, seq, at_ms, is_hot;
    class if !class.is_private(),
    since_ms if *since_ms > 0,
} }

/// A cause of what concerns a user may have ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct InboxRecheck {
    pub(crate) user: UserId,
    /// In this room; `None`: anywhere.
    pub(crate) room: Option<RoomId>,
    /// What the user has just read there.
    pub(crate) read: Vec<MarkerMove>,
    /// Only what this user has caused may have ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) by: Option<UserId>,
}

/// How near a user is to a room. Of several devices the greatest counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum UserAttention {
    /// No device is connected.
    #[serde(rename = "1")]
    Offline,
    /// One is connected, or may be.
    #[serde(rename = "2")]
    Connected,
    /// One shows the room, and somebody uses it.
    #[serde(rename = "3")]
    Looking,
}

/// A request to another node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NotificationRequest {
    /// Only 0.6.0 sends this: [`Self::Notify`] without texts and reviews. The first list is empty.
    #[serde(rename = "1")]
    Take(Vec<(UserId, RoomId, u64)>, Vec<UserNotice>),
    // 2 and 3 are retired.
    /// To the user's home: a page showed the notification.
    #[serde(rename = "4")]
    Shown { user: UserId, id: String, session: SessionId },
    /// To the home of these users.
    #[serde(rename = "10")]
    Review(Vec<InboxRecheck>),
    /// Show these on the pages that their users have open there.
    #[serde(rename = "11")]
    ShowAll(Vec<PageNotification>),
    /// How near are the devices that these users have there to the rooms?
    #[serde(rename = "12")]
    Attention(Vec<(UserId, RoomId)>),
    /// To the user's home: respond when what was sent to the user's devices is stored.
    #[serde(rename = "13")]
    Settle(UserId),
    /// To the home of these users: what concerns them, and then [`Self::Review`].
    #[serde(rename = "14")]
    Notify(Vec<CompleteNotice>, Vec<InboxRecheck>),
    /// Only 0.6.0 sends this, to a node that has the rooms of these entries.
    #[serde(rename = "15")]
    Facts(Vec<FactsQuery>),
    /// To the user's home: a device shows this room, or none.
    #[serde(rename = "16")]
    Focus(UserId, SessionId, Option<RoomId>),
    /// Like [`Self::Notify`], as background work. From format 16 on.
    #[serde(rename = "20")]
    NotifyInBackground(Vec<CompleteNotice>, Vec<InboxRecheck>),
    /// To the user's home: why were the last notifications sent or not? 0.6.0 refuses it.
    #[serde(rename = "30")]
    Record(UserId),
    /// To the user's home: send a test to these devices. 0.6.0 refuses it.
    #[serde(rename = "31")]
    TestPush(UserId, Vec<PushDevice>),
}

/// The answer of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NotificationReply {
    #[serde(rename = "1")]
    Done,
    // 2 and 3 are retired.
    /// For each notification of the request, in order: its user's devices that are connected there.
    #[serde(rename = "4")]
    AllConnected(Vec<Vec<SessionId>>),
    /// In the order of the request.
    #[serde(rename = "5")]
    Attention(Vec<UserAttention>),
    /// The notices are taken, and those of further plain messages for these may be held.
    #[serde(rename = "6")]
    Delayed(DelayedUsers),
    /// In the order of the request.
    #[serde(rename = "7")]
    Facts(Vec<Option<InboxCause>>),
    #[serde(rename = "30")]
    Record(UserRecord),
    #[serde(rename = "31")]
    Tested(TestPushEnd),
}

impl NotificationRequest {
    /// The class of work in which it is carried out.
    pub(crate) fn class(&self) -> WorkClass {
        match self {
            Self::Take(..) | Self::Notify(..) => WorkClass::Urgent,
            Self::NotifyInBackground(..) => WorkClass::Background,
            // These take little, or a client waits for them.
            _ => WorkClass::Requests,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use madang_model::row::{InboxEntry, PushLanguage, ShownInNotification, Switch};

    use madang_actors::runtime::wire::read;
    use madang_actors::session::views::{NotificationChange, NotificationTranslation};

    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_nodes_say_about_notifications_never_changes() {
        let (room, id) = (RoomId([7; 16]), format!("c410{}", "07".repeat(16)));
        let (session, user) = (SessionId([7; 16]), UserId::parse("jun").unwrap());
        let subject = NotificationSubject::Room(room);
        let (reason, by) = (NotificationReason::Mention, user.clone());
        let notice = UserNotice {
            to: by.clone(),
            subject: subject.clone(),
            reason,
            by: by.clone(),
            seq: 1,
            at_ms: 2,
            is_hot: true,
            class: RoomClass::Private,
            since_ms: 0,
        };
        let in_large = UserNotice { class: RoomClass::Large, ..notice.clone() };
        check(&in_large, &format!("98a36a756e81a131{id}a136a36a756e0102c3a133"));
        let merged = UserNotice { since_ms: 1, ..in_large };
        check(&merged, &format!("99a36a756e81a131{id}a136a36a756e0102c3a13301"));
        check(
            &NotificationRequest::Take(Vec::new(), vec![notice]),
            &format!("81a13192909197a36a756e81a131{id}a136a36a756e0102c3"),
        );
        let shown = PageNotification {
            to: by.clone(),
            id: "i".into(),
            subject,
            reason,
            by,
            seq: 1,
            at_ms: 2,
            title: "t".into(),
            body: "b".into(),
            language: PushLanguage::Korean,
            badge: 3,
            change: None,
            translations: Vec::new(),
        };
        let (title, body) = ("t".into(), "b".into());
        let translations =
            vec![NotificationTranslation { session, title, body, language: PushLanguage::English }];
        check(
            &PageNotification { translations, ..shown.clone() },
            &format!("9da36a756ea16981a131{id}a136a36a756e0102a174a162a13203c09194{id}a174a162a131"),
        );
        for (change, number) in [(NotificationChange::Replaced, 1), (NotificationChange::Closed, 2)] {
            check(
                &NotificationRequest::ShowAll(vec![PageNotification {
                    change: Some(change),
                    ..shown.clone()
                }]),
                &format!("81a23131919ca36a756ea16981a131{id}a136a36a756e0102a174a162a13203a13{number}"),
            );
        }
        let review =
            InboxRecheck { user: user.clone(), room: Some(room), read: vec![MarkerMove::All(3)], by: None };
        check(
            &NotificationRequest::Review(vec![InboxRecheck { by: Some(user.clone()), ..review.clone() }]),
            &format!("81a231309194a36a756e{id}9181a13103a36a756e"),
        );
        check(
            &NotificationRequest::ShowAll(vec![shown]),
            &format!("81a23131919ba36a756ea16981a131{id}a136a36a756e0102a174a162a13203"),
        );
        check(&NotificationReply::AllConnected(vec![vec![session]]), &format!("81a1349191{id}"));
        check(&NotificationRequest::Review(vec![review]), &format!("81a231309193a36a756e{id}9181a13103"));
        check(
            &NotificationRequest::Shown { user, id: "i".into(), session },
            &format!("81a13493a36a756ea169{id}"),
        );
        check(&NotificationReply::Done, "a131");
    }

    #[test]
    fn what_nodes_say_about_attention_and_delays_never_changes() {
        let (user, id) = (UserId::parse("jun").unwrap(), format!("c410{}", "07".repeat(16)));
        let in_room = vec![(user.clone(), RoomId([7; 16]))];
        check(&NotificationRequest::Attention(in_room.clone()), &format!("81a231329192a36a756e{id}"));
        check(&NotificationRequest::Settle(user), "81a23133a36a756e");
        let all = vec![UserAttention::Offline, UserAttention::Connected, UserAttention::Looking];
        check(&NotificationReply::Attention(all), "81a13593a131a132a133");
        check(&NotificationReply::Delayed(in_room), &format!("81a1369192a36a756e{id}"));
    }

    #[test]
    fn what_nodes_say_about_facts_never_changes() {
        let (user, id) = (UserId::parse("jun").unwrap(), format!("c410{}", "07".repeat(16)));
        check(
            &NotificationRequest::Focus(user.clone(), SessionId([7; 16]), None),
            &format!("81a2313693a36a756e{id}c0"),
        );
        let (subject, reason, by) = (NotificationSubject::Reports, NotificationReason::Mention, user.clone());
        let entry = InboxEntry {
            subject: subject.clone(),
            reason,
            by: by.clone(),
            seq: 1,
            at_ms: 2,
            unread: Switch::On,
        };
        let (entry_bytes, about_bytes) = ("96a136a136a36a756e0102a131", "94a173c081a131a17703");
        let about = NotificationAbout {
            sender: "s".into(),
            room_title: None,
            message: Some(MessagePreview::Words("w".into())),
            unread: 3,
        };
        let notice = UserNotice {
            to: user.clone(),
            subject,
            reason,
            by,
            seq: 1,
            at_ms: 2,
            is_hot: false,
            class: RoomClass::Private,
            since_ms: 0,
        };
        let text = NoticeText { about: about.clone(), class: RoomClass::Open, read_ms: 4 };
        check(
            &NotificationRequest::Notify(vec![(notice, Some(text))], Vec::new()),
            &format!("81a2313492919297a36a756ea136a136a36a756e0102c293{about_bytes}a1320490"),
        );
        check(&NotificationRequest::NotifyInBackground(Vec::new(), Vec::new()), "81a23230929090");
        let (blocked, detail) =
            (Arc::new([user.clone()].into()), FactsDetail::Text(ShownInNotification::All));
        let query = FactsQuery {
            author: None,
            user,
            entry: entry.clone(),
            choice: ALL_MESSAGES,
            read: Vec::new(),
            blocked,
            detail,
        };
        check(
            &NotificationRequest::Facts(vec![query]),
            &format!("81a231359196a36a756e{entry_bytes}92a134a1319091a36a756e81a133a131"),
        );
        let cause = InboxCause { about: Some(about), ..InboxCause::bare(entry) };
        check(
            &NotificationReply::Facts(vec![None, Some(cause)]),
            &format!("81a13792c097{entry_bytes}c0c00001a131{about_bytes}"),
        );
        let previews = [
            MessagePreview::Poll("p".into()),
            MessagePreview::Picture,
            MessagePreview::Voice,
            MessagePreview::File,
            MessagePreview::Opaque,
        ];
        check(
            &(previews, FactsDetail::Nothing, FactsDetail::Messages),
            "939581a132a170a133a134a135a136a131a132",
        );
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<NotificationRequest>(&bytes);
            let _ = read::<NotificationReply>(&bytes);
        }
    }
}
