//! How the caller is called: devices, settings, and the inbox.

use madang_cluster::Freshness;
use madang_model::Since;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{
    AccountNotifications, InboxEntry, MemberState, NotificationReason, NotificationSubject, PushAddress,
    PushDevice, PushLanguage, QuietHours, RoomClass, Switch,
};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::notifications::{
    About, DeviceType, Entry, Inbox, InboxPage, InboxUnread, Language, NotificationSettings,
    NotificationShown, QuietTimes, ReadInbox, SetFocus, SetNotifications, Subscribe, time_text,
};
use madang_rules::command::{AccountOp, NotificationOp, QuietHoursChange, ReadNotifications};

use crate::notifications::{InboxCause, NotificationMetrics, Notifications, addresses, is_too_old};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, json_size, page_cursor, responses};

/// The rooms that one command tells of a new choice.
const ROOMS_AT_ONCE: usize = 100;
/// For how long an account counts as new.
const NEW_ACCOUNT_MS: u64 = 7 * 24 * 3_600_000;

impl Service {
    /// The caller's device shows this room, and somebody uses it; `None`: it shows none.
    pub async fn focus(&self, caller: &Caller, SetFocus { room }: SetFocus) -> Result<(), ServiceError> {
        self.0.notifications.focus(&caller.user, caller.session, room).await;
        Ok(())
    }

    /// Registers the caller's device for notifications.
    pub async fn subscribe(&self, caller: &Caller, request: Subscribe) -> Result<(), ServiceError> {
        let language = match request.language.unwrap_or_default() {
            Language::En => PushLanguage::English,
            Language::Ko => PushLanguage::Korean,
        };
        let text = |text: Option<String>| text.unwrap_or_default();
        let address = match request.kind {
            DeviceType::Page => PushAddress::Page,
            DeviceType::Web => PushAddress::Web {
                endpoint: text(request.endpoint),
                p256dh: text(request.p256dh),
                auth: text(request.auth),
            },
            DeviceType::Fcm => PushAddress::Fcm(text(request.token)),
            DeviceType::Apns => PushAddress::Apns(text(request.token)),
            DeviceType::Webhook => PushAddress::Webhook(text(request.address)),
        };
        let closes = request.closes == Some(true);
        self.0.notifications.gateway().check(&address).map_err(|what| ServiceError::BadRequest { what })?;
        // Only Apple says since when an address is gone.
        let is_dated =
            matches!(address, PushAddress::Apns(_)) && self.0.cluster.supports(Since::ExactSubscriptions);
        let subscribed_ms = if is_dated { self.0.cluster.now_ms() } else { 0 };
        let device =
            PushDevice { session: caller.session, address: address.clone(), language, closes, subscribed_ms };
        self.notify(&caller.user, NotificationOp::AddDevice(device)).await?;
        Ok(addresses::claim(&self.0.cluster, &address, &caller.user).await?)
    }

    /// Ends the notifications of the caller's device.
    pub async fn unsubscribe(&self, caller: &Caller, _: Empty) -> Result<(), ServiceError> {
        self.notify(&caller.user, NotificationOp::RemoveDevices(vec![caller.session])).await
    }

    /// The caller's settings for notifications.
    pub async fn notification_settings(
        &self,
        caller: &Caller,
        _: Empty,
    ) -> Result<NotificationSettings, ServiceError> {
        let readers = self.readers();
        let row = readers.of_user(&caller.user).await?.callee(&caller.user, None).await?.settings;
        let devices = addresses::still_own(&self.0.cluster, &caller.user, row.devices).await?;
        let mine = devices.into_iter().find(|device| device.session == caller.session);
        let account = readers.of_user(&caller.user).await?.user(&caller.user).await?;
        Ok(NotificationSettings {
            new_account: account
                .is_some_and(|row| self.now_ms().saturating_sub(row.created_ms) < NEW_ACCOUNT_MS),
            show: row.show.into(),
            notify: row.notify.into(),
            quiet_hours: row.quiet_hours.map(quiet_times),
            paused_until_ms: row.paused.holds(self.now_ms()).then_some(row.paused.0),
            device: mine.map(|device| device_type(&device.address)),
            web_push_key: self.0.notifications.gateway().ways().web_push_key,
        })
    }

    /// Changes the caller's settings for notifications; `None` leaves a setting as it is.
    pub async fn set_notification_settings(
        &self,
        caller: &Caller,
        request: SetNotifications,
    ) -> Result<NotificationSettings, ServiceError> {
        let show = request.show.map(Into::into);
        let quiet_hours = match request.quiet_hours.as_ref().map(|hours| hours.parse()) {
            None => None,
            Some(Err(what)) => return Err(ServiceError::BadRequest { what }),
            Some(Ok(None)) => Some(QuietHoursChange::Clear),
            Some(Ok(Some((from_minute, to_minute, zone)))) => {
                let time_zone = zone.to_owned();
                Some(QuietHoursChange::Set(QuietHours { from_minute, to_minute, time_zone }))
            }
        };
        if let Some(notify) = request.notify {
            self.choose_notifications(caller, notify.into()).await?;
        }
        if let Some(for_ms) = request.paused_for_ms {
            self.notify(&caller.user, NotificationOp::Pause(for_ms)).await?;
        }
        if show.is_some() || quiet_hours.is_some() {
            self.notify(&caller.user, NotificationOp::Set { show, quiet_hours }).await?;
        }
        self.notification_settings(caller, Empty {}).await
    }

    /// Stores the account's choice, and then tells the rooms that have gained or lost a subscriber. A repeat continues what a
    /// failure has left undone. Rooms that are joined meanwhile are told with the join.
    async fn choose_notifications(
        &self,
        caller: &Caller,
        notify: AccountNotifications,
    ) -> Result<(), ServiceError> {
        self.check_list_is_short(caller).await?;
        self.notify(&caller.user, NotificationOp::SetAccount(notify)).await?;
        let mut rooms = self.readers().of_user(&caller.user).await?.user_rooms(&caller.user).await?;
        rooms.retain(|(_, row)| {
            row.state == Some(MemberState::Joined)
                && row.notify.in_force(notify, RoomClass::Large).is_all()
                    != row.subscription.is_some_and(|told| told.is_on)
        });
        for page in rooms.chunks(ROOMS_AT_ONCE) {
            let rooms = page.iter().map(|(room, _)| *room).collect();
            self.notify(&caller.user, NotificationOp::UpdateSubscriptions(rooms)).await?;
        }
        Ok(())
    }

    /// A page on the caller's device showed a notification itself.
    pub async fn notification_shown(
        &self,
        caller: &Caller,
        NotificationShown { id }: NotificationShown,
    ) -> Result<(), ServiceError> {
        self.0.notifications.shown(&caller.user, caller.session, id).await;
        Ok(())
    }

    /// What concerned the caller, newest first.
    pub async fn inbox(&self, caller: &Caller, request: InboxPage) -> Result<Inbox, ServiceError> {
        let limit = Operation::Inbox.page_items(request.limit);
        let after = page_cursor::parse::<(u64, u64)>(request.next.as_deref())?;
        self.0.notifications.settle(&caller.user).await;
        let (mut entries, freshness) = self.entries_of(&caller.user).await?;
        let unread = unread(&entries);
        let lists =
            |(session, _): (SessionId, &str)| request.logins == Some(true) && session != caller.session;
        entries.retain(|cause| cause.entry.subject.login().is_none_or(lists));
        entries
            .retain(|cause| request.account == Some(true) || cause.entry.subject.account_change().is_none());
        let place = |cause: &InboxCause| (cause.entry.at_ms, cause.entry.seq);
        entries.retain(|cause| after.is_none_or(|after| place(cause) < (after.0, after.1)));
        entries.sort_by_key(|cause| std::cmp::Reverse(place(cause)));
        let (all, mut bytes) = (entries.len(), 0);
        let fits = |cause: &InboxCause| {
            let fits = bytes <= self.0.options.history_bytes_max;
            bytes += cause
                .message
                .iter()
                .chain(&cause.reason_message)
                .map(|event| json_size::event(event))
                .sum::<usize>();
            fits
        };
        let entries: Vec<InboxCause> = entries.into_iter().take(limit).take_while(fits).collect();
        let last = entries.last().filter(|_| entries.len() < all);
        let next = last.map(|cause| page_cursor::text(&(cause.entry.at_ms, cause.entry.seq)));
        Ok(Inbox {
            unread,
            entries: entries.into_iter().map(entry).collect(),
            next,
            stale: freshness == Freshness::Stale,
        })
    }

    /// The entries of a user's inbox that are left today.
    async fn entries_of(&self, user: &UserId) -> Result<(Vec<InboxCause>, Freshness), ServiceError> {
        let inbox = self.readers().of_user(user).await?.inbox(user).await?;
        let (mut entries, freshness) = self.0.notifications.reviewed(user, &inbox).await?;
        let now_ms = self.now_ms();
        entries.retain(|cause| !is_too_old(&self.0.cluster, &cause.entry, now_ms));
        Ok((entries, freshness))
    }

    /// Marks entries of the caller's inbox as read, by their tags; `None`: all. Returns how many are unread.
    pub async fn read_inbox(&self, caller: &Caller, request: ReadInbox) -> Result<InboxUnread, ServiceError> {
        self.0.notifications.settle(&caller.user).await;
        let read = match request.tags {
            None => ReadNotifications::All,
            Some(tags) => {
                let readers = self.readers();
                let inbox = readers.of_user(&caller.user).await?.inbox(&caller.user).await?;
                let subjects = inbox.entries.into_iter().map(|entry| entry.subject);
                ReadNotifications::Subjects(
                    subjects.filter(|subject| tags.contains(&subject.tag())).collect(),
                )
            }
        };
        self.notify(&caller.user, NotificationOp::Read(read)).await?;
        Ok(InboxUnread { unread: unread(&self.entries_of(&caller.user).await?.0) })
    }

    /// Counters of notifications.
    pub fn notification_metrics(&self) -> NotificationMetrics {
        self.0.notifications.metrics()
    }

    /// Notifications of this node.
    pub fn notifications(&self) -> &Notifications {
        &self.0.notifications
    }

    /// Submits a command on a user's notifications.
    pub(crate) async fn notify(&self, user: &UserId, op: NotificationOp) -> Result<(), ServiceError> {
        self.change_user(user, AccountOp::Notification(op)).await
    }

    /// The caller has answered a contact request: it is unread no more.
    pub(crate) async fn forget_contact_request(&self, caller: &Caller, other: &UserId) {
        let subjects = vec![NotificationSubject::ContactRequest(other.clone())];
        let read = NotificationOp::Read(ReadNotifications::Subjects(subjects));
        if let Err(error) = self.notify(&caller.user, read).await {
            tracing::debug!(%error, "an answered contact request stays in the inbox");
        }
    }

    /// Tells a user of a contact request. If this is lost, the request still waits in the user's contacts.
    pub(crate) async fn call_for_contact(&self, caller: &Caller, other: &UserId) {
        let subject = NotificationSubject::ContactRequest(caller.user.clone());
        let reason = NotificationReason::ContactRequest;
        self.0.notifications.concern(other, subject, reason, &caller.user).await;
    }
}

pub(super) fn quiet_times(hours: QuietHours) -> QuietTimes {
    QuietTimes {
        from: time_text(hours.from_minute),
        to: time_text(hours.to_minute),
        time_zone: hours.time_zone,
    }
}

pub(super) fn device_type(address: &PushAddress) -> DeviceType {
    match address {
        PushAddress::Page => DeviceType::Page,
        PushAddress::Web { .. } => DeviceType::Web,
        PushAddress::Fcm(_) => DeviceType::Fcm,
        PushAddress::Apns(_) => DeviceType::Apns,
        PushAddress::Webhook(_) => DeviceType::Webhook,
    }
}

fn unread(entries: &[InboxCause]) -> u32 {
    let unread = entries.iter().filter(|cause| cause.entry.counts_as_unread()).count();
    u32::try_from(unread).unwrap_or(u32::MAX)
}

fn entry(InboxCause { entry, message, reason_message, .. }: InboxCause) -> Entry {
    let InboxEntry { subject, reason, by, seq, at_ms, unread } = entry;
    let [message, reason_message] =
        [message, reason_message].map(|event| event.as_deref().map(responses::event));
    Entry {
        about: About::new(&subject, reason, by, (seq, at_ms)),
        unread: unread == Switch::On,
        message,
        reason_message,
    }
}
