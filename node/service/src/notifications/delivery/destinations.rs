//! The push services as destinations: FCM, APNs, the webhook, and each host of Web Push.
//!
//! A notification waits in memory only for a limited time, and not through a long pause. It then goes back to the stored
//! queue, so that a service that is slow or paused leaves the memory to the others.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use madang_model::row::{NotificationReason, PushAddress};
use parking_lot::Mutex;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout_at};

use super::device_limits::{DeviceLimits, LimitedDevice};
use super::outages::ServiceOutages;
use super::push::{PushGateway, PushMessage, PushOutcome, WebPushHost};
use crate::destination::{Destination, RequestEnd, RequestPlace, WindowLimits};

/// The requests in flight to a service of which nothing is known.
const FIRST_IN_FLIGHT: usize = 64;
/// The hosts that users may run share one of so many requests of Web Push, up to [`FIRST_IN_FLIGHT`]: each may need a socket.
const OTHERS_SHARE: usize = 4;
/// With so many destinations, those that are not in use are forgotten.
const KNOWN_MAX: usize = 4_096;
/// For how long a notification is postponed that has found all places taken.
pub(crate) const BUSY_PAUSE: Duration = Duration::from_secs(5);
/// The longest pause of a service, of a device, and between two attempts.
pub(crate) const PAUSE_MAX: Duration = Duration::from_secs(3600);
/// For so long a postponed notification counts as backlog. It has had its next turn by then.
const HELD_FOR: Duration = Duration::from_secs(90);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum PushServiceKey {
    Fcm,
    Apns,
    Webhook,
    Web(WebPushHost),
}

impl PushServiceKey {
    fn is_of_users(&self) -> bool {
        self.name().is_none()
    }

    /// Its name for operators. A host that a user runs has none, since no operator could mend it.
    fn name(&self) -> Option<&str> {
        match self {
            Self::Fcm => Some("fcm"),
            Self::Apns => Some("apns"),
            Self::Webhook => Some("webhook"),
            Self::Web(WebPushHost::Common(origin)) => Some(origin),
            Self::Web(WebPushHost::Other(_)) => None,
        }
    }
}

/// The push services of a node.
pub(crate) struct PushDestinations {
    gateway: Arc<dyn PushGateway>,
    limits: WindowLimits,
    known: Mutex<BTreeMap<PushServiceKey, Arc<Destination>>>,
    /// The requests that all hosts of Web Push may have together. Never closed.
    web: Semaphore,
    /// The same for those that users may run.
    others: Semaphore,
    devices: Mutex<DeviceLimits>,
    /// The time of the oldest notification that was postponed, and until when that counts.
    held: Mutex<Option<(u64, Instant)>>,
    outages: Mutex<ServiceOutages>,
    /// Changes when a service works again after an outage.
    returned: watch::Sender<()>,
}

impl PushDestinations {
    pub(crate) fn new(gateway: Arc<dyn PushGateway>, max: usize, timeout: Duration) -> Self {
        Self {
            gateway,
            limits: WindowLimits { first: FIRST_IN_FLIGHT, max, timeout },
            known: Mutex::default(),
            web: Semaphore::new(max),
            others: Semaphore::new((max / OTHERS_SHARE).clamp(1, FIRST_IN_FLIGHT)),
            devices: Mutex::default(),
            held: Mutex::default(),
            outages: Mutex::default(),
            returned: watch::Sender::new(()),
        }
    }

    pub(crate) fn returns(&self) -> watch::Receiver<()> {
        self.returned.subscribe()
    }

    /// The services whose last requests have all failed, and since when.
    pub(crate) fn failing(&self) -> Vec<(String, Duration)> {
        self.outages.lock().failing(Instant::now())
    }

    /// Waits for a place, and sends the notification if it then `is_still_due`. Errors: nothing was sent, and it should
    /// come again after this time.
    pub(crate) async fn send(
        &self,
        push: PushMessage,
        is_still_due: impl Future<Output = bool>,
    ) -> Result<PushOutcome, Duration> {
        let key = match &push.address {
            // It has no other way, and shows what waits when it connects.
            PushAddress::Page => return Ok(PushOutcome::Taken),
            PushAddress::Fcm(_) => PushServiceKey::Fcm,
            PushAddress::Apns(_) => PushServiceKey::Apns,
            PushAddress::Webhook(_) => PushServiceKey::Webhook,
            PushAddress::Web { endpoint, .. } => PushServiceKey::Web(self.gateway.web_host(endpoint)),
        };
        let destination = self.destination(&key);
        let until = Instant::now() + self.limits.timeout;
        let place = match push.reason {
            NotificationReason::Everybody => destination.place_in_crowd(until).await,
            reason if is_addressed(reason) => destination.urgent_place(until).await,
            _ => destination.place(until).await,
        };
        let postpone = || self.postpone(&key, &destination, push.at_ms);
        let place = place.ok_or_else(postpone)?;
        let shares = async {
            let of_others = if key.is_of_users() { Some(self.others.acquire().await) } else { None };
            (
                of_others,
                if matches!(key, PushServiceKey::Web(_)) { Some(self.web.acquire().await) } else { None },
            )
        };
        let _shares = timeout_at(until, shares).await.map_err(|_| postpone())?;
        if !is_still_due.await {
            return Err(Duration::ZERO);
        }
        if !destination.paused_for().is_zero() {
            return Err(postpone());
        }
        let user = push.to.clone();
        let outcome = self.send_in(place, push).await?;
        if key.name().is_some_and(|name| self.outages.lock().note(name, &user, &outcome, Instant::now())) {
            self.returned.send_replace(());
        }
        Ok(outcome)
    }

    /// Errors: the device must wait for so long. That is no backlog.
    async fn send_in(&self, place: RequestPlace<'_>, push: PushMessage) -> Result<PushOutcome, Duration> {
        // These services also ask for a pause when one device gets too much, which any user can cause.
        let device = match &push.address {
            PushAddress::Fcm(address) | PushAddress::Web { endpoint: address, .. } => {
                Some(LimitedDevice::new(&push.to, address))
            }
            PushAddress::Page | PushAddress::Apns(_) | PushAddress::Webhook(_) => None,
        };
        if let Some(device) = device {
            self.devices.lock().take(device, Instant::now())?;
        }
        let user = push.to.clone();
        let room = push.room.clone();
        let sent = place.send(self.gateway.send(push), |outcome| match outcome {
            PushOutcome::Taken
            | PushOutcome::Gone
            | PushOutcome::Refused { .. }
            | PushOutcome::DeviceDenied { .. } => RequestEnd::Responded,
            PushOutcome::Later { after: None, .. } | PushOutcome::Denied { .. } => RequestEnd::Failed,
            PushOutcome::Later { after: Some(pause), .. } => {
                let pause = PAUSE_MAX.min(*pause);
                let Some(device) = device else { return RequestEnd::Later(pause) };
                self.devices.lock().pause(device, pause, Instant::now());
                RequestEnd::LaterFor { user: &user, room: room.as_deref(), pause }
            }
        });
        Ok(sent.await)
    }

    /// The time of the oldest notification that waits for its service, milliseconds since the epoch.
    pub(crate) fn oldest_held_ms(&self) -> Option<u64> {
        self.held.lock().filter(|(_, until)| Instant::now() < *until).map(|(at_ms, _)| at_ms)
    }

    /// A host that a user runs causes no backlog: no operator could end it.
    fn postpone(&self, key: &PushServiceKey, destination: &Destination, at_ms: u64) -> Duration {
        if !key.is_of_users() && self.oldest_held_ms().is_none_or(|oldest_ms| at_ms <= oldest_ms) {
            *self.held.lock() = Some((at_ms, Instant::now() + HELD_FOR));
        }
        destination.paused_for().max(BUSY_PAUSE)
    }

    fn destination(&self, key: &PushServiceKey) -> Arc<Destination> {
        let mut known = self.known.lock();
        if let Some(destination) = known.get(key) {
            return Arc::clone(destination);
        }
        if known.len() >= KNOWN_MAX {
            known.retain(|key, to| {
                Arc::strong_count(to) > 1 || !(key.is_of_users() || to.paused_for().is_zero())
            });
        }
        Arc::clone(known.entry(key.clone()).or_insert_with(|| Arc::new(Destination::new(self.limits))))
    }
}

/// Whether a notification is meant for its user in person, such as a direct message or a mention. It is then urgent.
pub(crate) fn is_addressed(reason: NotificationReason) -> bool {
    reason > NotificationReason::Everybody
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use futures_util::FutureExt;
    use futures_util::future::{BoxFuture, join_all};
    use madang_model::row::PushLanguage;

    use super::*;
    use crate::notifications::{PushText, PushWays};
    use crate::test_values::user;

    const MINUTE: Duration = Duration::from_secs(60);

    /// Hosts that do what their names say. Counts their requests.
    #[derive(Default)]
    struct NamedHosts(Mutex<usize>);

    impl PushGateway for NamedHosts {
        fn ways(&self) -> PushWays {
            PushWays::default()
        }

        fn check(&self, _: &PushAddress) -> Result<(), String> {
            Ok(())
        }

        fn web_host(&self, endpoint: &str) -> WebPushHost {
            if endpoint == "common" {
                WebPushHost::Common(endpoint.into())
            } else {
                WebPushHost::Other(endpoint.into())
            }
        }

        fn send(&self, push: PushMessage) -> BoxFuture<'static, PushOutcome> {
            *self.0.lock() += 1;
            match push.id.as_str() {
                "busy" => ready(PushOutcome::Later { after: Some(10 * MINUTE), why: String::new() }).boxed(),
                "silent" | "mute" => pending().boxed(),
                _ => ready(PushOutcome::Taken).boxed(),
            }
        }
    }

    async fn send(to: &PushDestinations, host: &str, name: &str) -> Result<PushOutcome, Duration> {
        let none = String::new;
        let push = PushMessage {
            address: PushAddress::Web { endpoint: host.to_owned(), p256dh: none(), auth: none() },
            to: user(name),
            id: host.to_owned(),
            tag: none(),
            text: PushText { title: none(), body: none(), language: PushLanguage::default() },
            reason: NotificationReason::Direct,
            room: None,
            seq: None,
            thread: None,
            path: none(),
            badge: 0,
            at_ms: 1,
            change: None,
            is_repeat: false,
            has_other_unread: false,
            subscribed_ms: 0,
            ended: Vec::new(),
        };
        to.send(push, ready(true)).await
    }

    #[tokio::test]
    async fn a_host_of_web_push_pauses_only_itself() {
        let to = PushDestinations::new(Arc::new(NamedHosts::default()), 8, MINUTE);
        for name in ["eve", "jun", "mia", "minji", "sora"] {
            assert!(matches!(send(&to, "busy", name).await, Ok(PushOutcome::Later { .. })), "{name}");
            assert!(send(&to, "busy", name).await.is_err_and(|pause| pause > 9 * MINUTE), "{name}");
        }
        assert!(send(&to, "busy", "hana").await.is_err_and(|pause| pause > 9 * MINUTE));
        for host in ["other", "common"] {
            assert_eq!(send(&to, host, "eve").await, Ok(PushOutcome::Taken));
        }
        assert_eq!(to.oldest_held_ms(), None);
    }

    #[tokio::test]
    async fn services_that_users_run_take_a_part_of_the_requests_only() {
        let hosts = Arc::new(NamedHosts::default());
        let to = PushDestinations::new(hosts.clone(), 8, MINUTE);
        let mut stuck = join_all(["silent", "mute"].repeat(5).into_iter().map(|host| send(&to, host, "eve")));
        assert!((&mut stuck).now_or_never().is_none());
        assert_eq!(*hosts.0.lock(), 2);
        assert_eq!(send(&to, "common", "jun").await, Ok(PushOutcome::Taken));
    }
}
