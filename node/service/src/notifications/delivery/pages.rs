//! Shows notifications on the pages that users have open, and waits until those confirm it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::feed::connected_devices::Devices;
use madang_actors::session::frame_encoder::FrameEncoder;
use madang_actors::session::hub::Hubs;
use madang_actors::session::views::{NotificationTranslation, PageNotification};
use madang_cluster::Cluster;
use madang_model::Since;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{PushDevice, PushLanguage};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

use super::message::SharedWords;
use crate::notifications::coalescer::NodeCoalescers;
use crate::notifications::content::PushText;
use crate::notifications::peers;
use crate::notifications::wire::{NotificationReply, NotificationRequest};

/// A user, and the id of a notification.
type ShownKey = (UserId, String);

/// The open pages, on this node and on others.
pub(crate) struct OpenPages {
    cluster: Cluster,
    hubs: Hubs,
    devices: Devices,
    encoder: Arc<dyn FrameEncoder>,
    /// How long a page may take to confirm a notification.
    confirmed_within: Duration,
    /// The notifications that wait for a request to another node. The result: the user's devices that are connected there.
    to_show: NodeCoalescers<PageNotification, Vec<SessionId>>,
    /// Who waits for confirmations.
    waiters: Mutex<HashMap<ShownKey, mpsc::UnboundedSender<SessionId>>>,
}

impl OpenPages {
    pub(crate) fn new(
        cluster: Cluster,
        hubs: Hubs,
        devices: Devices,
        encoder: Arc<dyn FrameEncoder>,
        confirmed_within: Duration,
    ) -> Self {
        Self {
            cluster,
            hubs,
            devices,
            encoder,
            confirmed_within,
            to_show: NodeCoalescers::default(),
            waiters: Mutex::default(),
        }
    }

    /// Shows a notification on the user's pages at this node and at `other_nodes`. Returns the devices that have confirmed it.
    pub(crate) async fn show(
        &self,
        id: &str,
        words: &SharedWords<'_>,
        other_nodes: Vec<u64>,
    ) -> Vec<SessionId> {
        let notification = self.notification(id, words);
        let (sender, mut confirmations) = mpsc::unbounded_channel();
        let key = (words.user.clone(), id.to_owned());
        self.waiters.lock().insert(key.clone(), sender);
        let _waiting = ShownWaiter { pages: self, key };

        let mut connected = self.show_here(&notification);
        let elsewhere = other_nodes.into_iter().map(|node| self.show_at(node, &notification));
        connected.extend(join_all(elsewhere).await.concat());

        let mut devices: Vec<_> = words.due.devices.iter().map(|device| device.session).collect();
        devices.retain(|session| !words.due.only_badge.contains(session));
        let expected = devices.iter().filter(|session| connected.contains(session)).count();
        let until = Instant::now() + self.confirmed_within;
        let mut shown = Vec::new();
        while shown.len() < expected
            && let Ok(Some(session)) = timeout_at(until, confirmations.recv()).await
        {
            if devices.contains(&session) && !shown.contains(&session) {
                shown.push(session);
            }
        }
        shown
    }

    /// Shows a notification on the user's pages at this node. Returns the devices that are connected here.
    pub(crate) fn show_here(&self, notification: &PageNotification) -> Vec<SessionId> {
        let connected = self.devices.connected_here(&notification.to);
        if connected.is_empty() {
            return connected;
        }
        let mut translated = Vec::new();
        for NotificationTranslation { session, title, body, language } in notification.translations.clone() {
            let own = PageNotification { title, body, language, ..notification.clone() };
            translated.push((session, self.encoder.notification(&own)));
        }
        self.hubs.deliver_devices(&notification.to, &self.encoder.notification(notification), &translated);
        connected
    }

    /// A page has shown a notification. Returns whether this node was waiting for that.
    pub(crate) fn confirm(&self, user: UserId, id: String, session: SessionId) -> bool {
        self.waiters.lock().get(&(user, id)).is_some_and(|waiter| waiter.send(session).is_ok())
    }

    async fn show_at(&self, node: u64, notification: &PageNotification) -> Vec<SessionId> {
        let send =
            async |page| match peers::try_request(&self.cluster, node, NotificationRequest::ShowAll(page))
                .await?
            {
                NotificationReply::AllConnected(there) => Some(there),
                _ => None,
            };
        self.to_show.submit(node, notification, send).await
    }

    /// A page that has not subscribed gets the language of the device that has subscribed last.
    fn notification(&self, id: &str, words: &SharedWords<'_>) -> PageNotification {
        let language = words.subscribed.last().map(|device| device.language).unwrap_or_default();
        let text = words.text(words.due.change, language);
        let entry = &words.due.entry;
        PageNotification {
            to: words.user.clone(),
            id: id.to_owned(),
            subject: entry.subject.clone(),
            reason: entry.reason,
            by: entry.by.clone(),
            seq: entry.seq,
            at_ms: entry.at_ms,
            title: text.title,
            body: text.body,
            language,
            badge: words.badge,
            change: words.due.change,
            translations: self.translations(words, language),
        }
    }

    /// The texts for the devices whose language is not this one.
    fn translations(&self, words: &SharedWords<'_>, usual: PushLanguage) -> Vec<NotificationTranslation> {
        if !self.cluster.supports(Since::TranslatedNotifications) {
            return Vec::new();
        }
        let translation = |device: &PushDevice| {
            let PushText { title, body, language } = words.text(words.due.change, device.language);
            NotificationTranslation { session: device.session, title, body, language }
        };
        words.subscribed.iter().filter(|device| device.language != usual).map(translation).collect()
    }
}

/// Waits for confirmations until it is dropped, also with its task.
struct ShownWaiter<'a> {
    pages: &'a OpenPages,
    key: ShownKey,
}

impl Drop for ShownWaiter<'_> {
    fn drop(&mut self) {
        self.pages.waiters.lock().remove(&self.key);
    }
}
