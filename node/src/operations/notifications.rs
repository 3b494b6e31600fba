//! The handlers of notifications, and what devices get of them.

use madang_actors::views::{NotificationChange, PageNotification};
use madang_cluster::Freshness;
use madang_model::id::UserId;
use madang_model::row;
use madang_model::row::{
    InboxEntry, NotificationReason, NotificationSettingsRow, NotificationSubject, PushAddress, PushLanguage,
    RoomNotifications, ShownInNotification, Switch, Until,
};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::notifications::{
    About, DeviceType, Entry, Inbox, InboxPage, InboxUnread, Language, NotificationSettings,
    NotificationShown, QuietTimes, ReadInbox, Reason, SetFocus, SetNotifications, Shows, Subscribe,
    time_text,
};
use madang_protocol::push::Notification;
use madang_protocol::rooms::RoomNotify;
use madang_rules::command::QuietHoursChange;
use madang_service::notifications::InboxCause;
use madang_service::service::ServiceError;
use madang_service::service::caller::Caller;

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn focus(
    operations: &Operations,
    caller: &Caller,
    ask: SetFocus,
) -> Result<Empty, ServiceError> {
    operations.service.focus(caller, ask.room);
    Ok(Empty {})
}

pub(super) async fn subscribe(
    operations: &Operations,
    caller: &Caller,
    ask: Subscribe,
) -> Result<Empty, ServiceError> {
    let language = match ask.language.unwrap_or_default() {
        Language::En => PushLanguage::English,
        Language::Ko => PushLanguage::Korean,
    };
    let text = |text: Option<String>| text.unwrap_or_default();
    let address = match ask.kind {
        DeviceType::Page => PushAddress::Page,
        DeviceType::Web => {
            PushAddress::Web { endpoint: text(ask.endpoint), p256dh: text(ask.p256dh), auth: text(ask.auth) }
        }
        DeviceType::Fcm => PushAddress::Fcm(text(ask.token)),
        DeviceType::Apns => PushAddress::Apns(text(ask.token)),
        DeviceType::Webhook => PushAddress::Webhook(text(ask.address)),
    };
    operations.service.subscribe(caller, address, (language, ask.closes == Some(true))).await?;
    Ok(Empty {})
}

pub(super) async fn unsubscribe(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<Empty, ServiceError> {
    operations.service.unsubscribe(caller).await?;
    Ok(Empty {})
}

pub(super) async fn settings(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<NotificationSettings, ServiceError> {
    let settings = operations.service.notification_settings(caller).await?;
    Ok(settings_answer(operations, caller, settings))
}

pub(super) async fn set(
    operations: &Operations,
    caller: &Caller,
    ask: SetNotifications,
) -> Result<NotificationSettings, ServiceError> {
    let show = ask.show.map(|show| match show {
        Shows::All => ShownInNotification::All,
        Shows::Sender => ShownInNotification::Sender,
        Shows::Nothing => ShownInNotification::Nothing,
    });
    let quiet_hours = match ask.quiet_hours.as_ref().map(|hours| hours.parse()) {
        None => None,
        Some(Err(what)) => return Err(ServiceError::BadRequest { what }),
        Some(Ok(None)) => Some(QuietHoursChange::Clear),
        Some(Ok(Some((from_minute, to_minute, zone)))) => {
            let time_zone = zone.to_owned();
            Some(QuietHoursChange::Set(row::QuietHours { from_minute, to_minute, time_zone }))
        }
    };
    let settings = operations.service.set_notifications(caller, show, quiet_hours, ask.paused_for_ms).await?;
    Ok(settings_answer(operations, caller, settings))
}

pub(super) async fn shown(
    operations: &Operations,
    caller: &Caller,
    ask: NotificationShown,
) -> Result<Empty, ServiceError> {
    operations.service.notification_shown(caller, ask.id).await;
    Ok(Empty {})
}

pub(super) async fn inbox(
    operations: &Operations,
    caller: &Caller,
    ask: InboxPage,
) -> Result<Inbox, ServiceError> {
    let limit = page_items(Operation::Inbox, ask.limit);
    let view = operations.service.inbox(caller, limit, ask.next.as_deref()).await?;
    let entries = view.entries.into_iter().map(entry).collect();
    Ok(Inbox { unread: view.unread, entries, next: view.next, stale: view.freshness == Freshness::Stale })
}

pub(super) async fn read_inbox(
    operations: &Operations,
    caller: &Caller,
    ask: ReadInbox,
) -> Result<InboxUnread, ServiceError> {
    Ok(InboxUnread { unread: operations.service.read_inbox(caller, ask.tags).await? })
}

fn settings_answer(
    operations: &Operations,
    caller: &Caller,
    settings: NotificationSettingsRow,
) -> NotificationSettings {
    let NotificationSettingsRow { show, quiet_hours, devices, paused } = settings;
    let mine = devices.into_iter().find(|device| device.session == caller.session);
    NotificationSettings {
        show: match show {
            ShownInNotification::All => Shows::All,
            ShownInNotification::Sender => Shows::Sender,
            ShownInNotification::Nothing => Shows::Nothing,
        },
        quiet_hours: quiet_hours.map(|hours| QuietTimes {
            from: time_text(hours.from_minute),
            to: time_text(hours.to_minute),
            time_zone: hours.time_zone,
        }),
        paused_until_ms: (paused != Until::OVER).then_some(paused.0),
        device: mine.map(|device| match device.address {
            PushAddress::Page => DeviceType::Page,
            PushAddress::Web { .. } => DeviceType::Web,
            PushAddress::Fcm(_) => DeviceType::Fcm,
            PushAddress::Apns(_) => DeviceType::Apns,
            PushAddress::Webhook(_) => DeviceType::Webhook,
        }),
        web_push_key: operations.service.notifications().gateway().ways().web_push_key,
    }
}

fn entry(InboxCause { entry, message }: InboxCause) -> Entry {
    let InboxEntry { subject, reason, by, seq, at_ms, unread } = entry;
    let message = message.as_deref().map(responses::event);
    Entry { about: about(&subject, reason, by, (seq, at_ms)), unread: unread == Switch::On, message }
}

fn about(
    subject: &NotificationSubject,
    reason: NotificationReason,
    user: UserId,
    (seq, at_ms): (u64, u64),
) -> About {
    let reason = match reason {
        NotificationReason::Message => Reason::Message,
        NotificationReason::Reaction => Reason::Reaction,
        NotificationReason::Thread => Reason::Thread,
        NotificationReason::Everybody => Reason::Everybody,
        NotificationReason::Reply => Reason::Reply,
        NotificationReason::Mention => Reason::Mention,
        NotificationReason::Direct => Reason::Direct,
        NotificationReason::Invitation => Reason::Invitation,
        NotificationReason::ContactRequest => Reason::ContactRequest,
        NotificationReason::Report => Reason::Report,
    };
    let (tag, room, seq) = (subject.tag(), subject.room().copied(), (seq > 0).then_some(seq));
    let thread = subject.root();
    About { tag, reason, room, seq, thread, user, at_ms }
}

/// A notification, as open pages get it.
pub fn notification(page: &PageNotification) -> Notification {
    let about = about(&page.subject, page.reason, page.by.clone(), (page.seq, page.at_ms));
    let (id, title, text) = (page.id.clone(), page.title.clone(), page.body.clone());
    Notification {
        id,
        about,
        title,
        text,
        badge: page.badge,
        closed: page.change == Some(NotificationChange::Closed),
    }
}

/// Which messages of a room call the user, as clients see it.
pub fn room_notify(notify: RoomNotifications) -> RoomNotify {
    match notify {
        RoomNotifications::All => RoomNotify::All,
        RoomNotifications::Mentions => RoomNotify::Mentions,
        RoomNotifications::Nothing => RoomNotify::Nothing,
    }
}

/// The same, as rooms store it.
pub(super) fn notifications_of(notify: RoomNotify) -> RoomNotifications {
    match notify {
        RoomNotify::All => RoomNotifications::All,
        RoomNotify::Mentions => RoomNotifications::Mentions,
        RoomNotify::Nothing => RoomNotifications::Nothing,
    }
}
