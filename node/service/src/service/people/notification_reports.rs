//! Tells operators and server keys why a user was notified or not, and sends test pushes for them.
//!
//! The staff has neither: a report shows who writes to the user, in which rooms, and whom the user blocks.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{BotScope, MemberState, PushDevice};
use madang_protocol::people::OfUser;
use madang_protocol::rows::until_ms;
use madang_protocol::server::notifications::{
    DeviceResult, ExplainedNotification, LastDeviceResult, NotificationReport, NotifiedDevice,
    RoomNotifyChoice, TestedDevices,
};

use super::notifications::{device_type, quiet_times};
use crate::notifications::{RecordedNotification, RecordedResult, TestPushEnd, addresses};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// A device that is logged in.
struct SessionDevice {
    session: SessionId,
    name: String,
    subscription: Option<PushDevice>,
    /// Why it gets nothing although it is subscribed.
    obstacle: Option<DeviceResult>,
}

impl Service {
    /// Why a user of the product was notified or not.
    pub async fn server_notifications(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<NotificationReport, ServiceError> {
        caller.check_scope(BotScope::Read)?;
        self.key_over_person(caller, &user).await?;
        self.notification_report(&user).await
    }

    /// Sends a test push to the devices of a user of the product.
    pub async fn server_test_push(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<TestedDevices, ServiceError> {
        let key = self.key_over_person(caller, &user).await?;
        self.test_push(&user, Some(&key)).await
    }

    /// A user's devices, settings and record.
    pub(in crate::service) async fn notification_report(
        &self,
        user: &UserId,
    ) -> Result<NotificationReport, ServiceError> {
        self.account_row(user).await?;
        // The record is read first: it has a refused token before the rows have lost its subscription.
        let record = self.0.notifications.record(user).await;
        let recorded_since_ms = record.as_ref().map(|record| record.since_ms);
        let record = record.unwrap_or_default();
        let settings = self.readers().of_user(user).await?.callee(user, None).await?.settings;
        // While the shard of an address is down, the report only lacks that the address may be taken.
        let own = addresses::still_own(&self.0.cluster, user, settings.devices.clone()).await;
        let own = own.unwrap_or_else(|_| settings.devices.clone());
        let devices = self.session_devices(user, &settings.devices, &own).await?;
        let now_ms = self.now_ms();
        Ok(NotificationReport {
            devices: devices.into_iter().map(|device| device.with_result(&record.devices, now_ms)).collect(),
            notify: settings.notify.into(),
            quiet_hours: settings.quiet_hours.map(quiet_times),
            paused_until_ms: settings.paused.holds(now_ms).then_some(settings.paused.0),
            rooms: self.room_choices(user).await?,
            recorded_since_ms,
            notifications: record.notifications.into_iter().rev().map(explained).collect(),
        })
    }

    /// Sends a test to each subscribed device that is still the user's. `key`: who asks; `None`: the operator.
    pub(in crate::service) async fn test_push(
        &self,
        user: &UserId,
        key: Option<&str>,
    ) -> Result<TestedDevices, ServiceError> {
        self.account_row(user).await?;
        let settings = self.readers().of_user(user).await?.callee(user, None).await?.settings;
        let own = addresses::still_own(&self.0.cluster, user, settings.devices.clone()).await?;
        let mut devices = self.session_devices(user, &settings.devices, &own).await?;
        devices.retain(|device| device.subscription.is_some());
        let reachable = devices.iter().filter(|device| device.obstacle.is_none());
        let reachable: Vec<_> = reachable.filter_map(|device| device.subscription.clone()).collect();
        let mut results = Vec::new();
        if !reachable.is_empty() {
            results = match self.0.notifications.test(user, reachable).await? {
                TestPushEnd::Tried(results) => results,
                TestPushEnd::TooSoon(retry_after_ms) => {
                    return Err(ServiceError::RateLimited { retry_after_ms });
                }
            };
            tracing::info!(%user, key, devices = results.len(), "a test push was sent");
        }
        let now_ms = self.now_ms();
        Ok(TestedDevices {
            devices: devices.into_iter().map(|device| device.with_result(&results, now_ms)).collect(),
        })
    }

    /// `own`: those of the subscribed devices whose addresses nobody else has taken.
    async fn session_devices(
        &self,
        user: &UserId,
        subscribed: &[PushDevice],
        own: &[PushDevice],
    ) -> Result<Vec<SessionDevice>, ServiceError> {
        let mut devices = Vec::new();
        for session in self.sessions_of(user, None).await? {
            let subscription = subscribed.iter().find(|device| device.session == session.session).cloned();
            let obstacle = match &subscription {
                Some(device) if !own.contains(device) => Some(DeviceResult::AddressTaken),
                Some(_) if session.expired => Some(DeviceResult::SessionExpired),
                _ => None,
            };
            devices.push(SessionDevice {
                session: session.session,
                name: session.device,
                subscription,
                obstacle,
            });
        }
        Ok(devices)
    }

    async fn room_choices(&self, user: &UserId) -> Result<Vec<RoomNotifyChoice>, ServiceError> {
        let now_ms = self.now_ms();
        let mut choices = Vec::new();
        for (room, row) in self.readers().of_user(user).await?.user_rooms(user).await? {
            let notify = (!row.notify.is_all()).then(|| row.notify.into());
            let quiet_until_ms = row.quiet.holds(now_ms).then(|| until_ms(row.quiet));
            if row.state == Some(MemberState::Joined) && (notify.is_some() || quiet_until_ms.is_some()) {
                choices.push(RoomNotifyChoice { room, notify, quiet_until_ms });
            }
        }
        Ok(choices)
    }
}

impl SessionDevice {
    /// An obstacle holds now, and so is newer than any result.
    fn with_result(self, results: &[RecordedResult], now_ms: u64) -> NotifiedDevice {
        let last = match self.obstacle {
            Some(result) => Some(LastDeviceResult { result, at_ms: now_ms, detail: None }),
            None => results.iter().find(|one| one.session == self.session).map(|one| LastDeviceResult {
                result: one.result,
                at_ms: one.at_ms,
                detail: one.detail.clone(),
            }),
        };
        let kind = self.subscription.map(|device| device_type(&device.address));
        NotifiedDevice { session: self.session, device: self.name, kind, last }
    }
}

fn explained(notification: RecordedNotification) -> ExplainedNotification {
    let RecordedNotification { cause, outcome, count, devices, .. } = notification;
    ExplainedNotification {
        at_ms: cause.at_ms,
        reason: cause.reason.into(),
        room: cause.subject.room().copied(),
        user: cause.by,
        seq: (cause.seq > 0).then_some(cause.seq),
        outcome,
        count,
        devices,
    }
}
