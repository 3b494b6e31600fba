//! How the caller is called: devices, settings, and the inbox.

use madang_cluster::Freshness;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    NotificationReason, NotificationSettingsRow, NotificationSubject, PushAddress, PushDevice, PushLanguage,
    ShownInNotification, Switch, Until,
};
use madang_rules::command::{AccountOp, NotificationOp, QuietHoursChange, ReadNotifications};

use crate::notifications::{
    CORRECTIONS_SINCE_FORMAT, InboxCause, NOTIFICATIONS_SINCE_FORMAT, NotificationMetrics, Notifications,
    addresses, is_too_old,
};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, json_size, page_cursor};

/// What concerned the caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InboxView {
    /// How many entries are unread, on all pages.
    pub unread: u32,
    /// The entries, newest first.
    pub entries: Vec<InboxCause>,
    /// The cursor of the next page, if there is one.
    pub next: Option<String>,
    /// Whether entries may be outdated.
    pub freshness: Freshness,
}

impl Service {
    /// The caller's device shows this room, and somebody uses it; `None`: it shows none.
    pub fn focus(&self, caller: &Caller, room: Option<RoomId>) {
        self.0.notifications.focus(&caller.user, caller.session, room);
    }

    /// The caller's device wants to be called from now on. `closes`: its app closes notifications when it is told to.
    pub async fn subscribe(
        &self,
        caller: &Caller,
        address: PushAddress,
        (language, closes): (PushLanguage, bool),
    ) -> Result<(), ServiceError> {
        if closes {
            self.check_format(CORRECTIONS_SINCE_FORMAT)?;
        }
        self.0.notifications.gateway().check(&address).map_err(|what| ServiceError::BadRequest { what })?;
        let device = PushDevice { session: caller.session, address: address.clone(), language, closes };
        self.notify(&caller.user, NotificationOp::AddDevice(device)).await?;
        Ok(addresses::claim(&self.0.cluster, &address, &caller.user).await?)
    }

    /// The caller's device wants to be called no more.
    pub async fn unsubscribe(&self, caller: &Caller) -> Result<(), ServiceError> {
        self.notify(&caller.user, NotificationOp::RemoveDevices(vec![caller.session])).await
    }

    /// The caller's settings for notifications.
    pub async fn notification_settings(
        &self,
        caller: &Caller,
    ) -> Result<NotificationSettingsRow, ServiceError> {
        let readers = self.readers();
        let row =
            readers.of_user(&caller.user).await?.callee(&caller.user, None, &caller.user).await?.settings;
        let devices = addresses::still_own(&self.0.cluster, &caller.user, row.devices).await?;
        let paused = if row.paused.holds(self.now_ms()) { row.paused } else { Until::OVER };
        Ok(NotificationSettingsRow { devices, paused, ..row })
    }

    /// Changes the caller's settings for notifications; `None` leaves a setting as it is.
    pub async fn set_notifications(
        &self,
        caller: &Caller,
        show: Option<ShownInNotification>,
        quiet_hours: Option<QuietHoursChange>,
        paused_for_ms: Option<u64>,
    ) -> Result<NotificationSettingsRow, ServiceError> {
        if let Some(for_ms) = paused_for_ms {
            self.check_format(CORRECTIONS_SINCE_FORMAT)?;
            self.notify(&caller.user, NotificationOp::Pause(for_ms)).await?;
        }
        if show.is_some() || quiet_hours.is_some() {
            self.notify(&caller.user, NotificationOp::Set { show, quiet_hours }).await?;
        }
        self.notification_settings(caller).await
    }

    /// A page on the caller's device showed a notification itself.
    pub async fn notification_shown(&self, caller: &Caller, id: String) {
        self.0.notifications.shown(&caller.user, caller.session, id).await;
    }

    /// What concerned the caller, newest first.
    pub async fn inbox(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<InboxView, ServiceError> {
        let after = page_cursor::parse::<(u64, u64)>(next)?;
        let (mut entries, freshness) = self.entries_of(&caller.user).await?;
        let unread = unread(&entries);
        let place = |cause: &InboxCause| (cause.entry.at_ms, cause.entry.seq);
        entries.retain(|cause| after.is_none_or(|after| place(cause) < (after.0, after.1)));
        entries.sort_by_key(|cause| std::cmp::Reverse(place(cause)));
        let (all, mut bytes) = (entries.len(), 0);
        let fits = |cause: &InboxCause| {
            let fits = bytes <= self.0.options.history_bytes_max;
            bytes += cause.message.as_deref().map_or(0, json_size::event);
            fits
        };
        let entries: Vec<InboxCause> = entries.into_iter().take(limit).take_while(fits).collect();
        let last = entries.last().filter(|_| entries.len() < all);
        let next = last.map(|cause| page_cursor::text(&(cause.entry.at_ms, cause.entry.seq)));
        Ok(InboxView { unread, entries, next, freshness })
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
    pub async fn read_inbox(&self, caller: &Caller, tags: Option<Vec<String>>) -> Result<u32, ServiceError> {
        let read = match tags {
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
        Ok(unread(&self.entries_of(&caller.user).await?.0))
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
        if self.0.cluster.format_version() < NOTIFICATIONS_SINCE_FORMAT {
            let why = "notifications begin when the upgrade of the cluster is finished".to_owned();
            return Err(ServiceError::Unavailable(why));
        }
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

fn unread(entries: &[InboxCause]) -> u32 {
    let unread = entries.iter().filter(|cause| cause.entry.unread == Switch::On).count();
    u32::try_from(unread).unwrap_or(u32::MAX)
}
