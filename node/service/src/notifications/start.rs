//! Makes the parts of a node's notifications, gives each the others that it needs, and starts the actors of each shard.

use std::sync::{Arc, OnceLock};

use madang_actors::feed::connected_devices::Devices;
use madang_actors::presence::PresenceHandle;
use madang_actors::room::hot_rooms::HotRoomReporter;
use madang_actors::session::frame_encoder::FrameEncoder;
use madang_actors::session::hub::Hubs;
use madang_cluster::{Cluster, ServiceId};
use madang_supervision::TaskGuard;
use tokio::sync::watch;
use tokio::time::Instant;

use super::content::FactsSource;
use super::delivery::{DevicePusher, OpenPages, PushDestinations, PushGateway};
use super::fan_out::{self, FanOutParts};
use super::metrics::NotificationCounters;
use super::notifier::{
    self, AttemptRunner, AttentionSource, HomeInquiries, InboxReviewer, NoticeReceiver,
    NotificationResponder, NotificationStore, NotificationsForPeers, NotifierParts, UserHomes,
};
use super::options::NotificationOptions;
use super::record::NotificationRecords;

/// What notifications depend on.
pub struct NotificationParts {
    /// The cluster.
    pub cluster: Cluster,
    /// The connections of this node.
    pub hubs: Hubs,
    /// Which devices are connected.
    pub devices: Devices,
    /// To which nodes users are connected.
    pub presence: PresenceHandle,
    /// Encodes what open pages get.
    pub encoder: Arc<dyn FrameEncoder>,
    /// Knows the hot rooms.
    pub heats: HotRoomReporter,
    /// The push services.
    pub gateway: Arc<dyn PushGateway>,
}

/// The parts that several others use.
pub(super) struct CommonParts {
    cluster: Cluster,
    options: NotificationOptions,
    facts: Arc<FactsSource>,
    pages: Arc<OpenPages>,
    store: Arc<NotificationStore>,
    attention: Arc<AttentionSource>,
    reviewer: Arc<InboxReviewer>,
    destinations: Arc<PushDestinations>,
    records: Arc<NotificationRecords>,
    counters: Arc<NotificationCounters>,
}

impl CommonParts {
    pub(super) fn new(parts: &NotificationParts, options: NotificationOptions) -> Self {
        let NotificationParts { cluster, hubs, devices, presence, encoder, .. } = parts;
        let facts = Arc::new(FactsSource::new(cluster.clone()));
        let store = Arc::new(NotificationStore::new(cluster.clone()));
        let pages = OpenPages::new(
            cluster.clone(),
            hubs.clone(),
            devices.clone(),
            Arc::clone(encoder),
            options.page_answer,
        );
        let attention = AttentionSource::new(
            cluster.clone(),
            devices.clone(),
            presence.clone(),
            Arc::clone(&store),
            options.focus,
        );
        let records = Arc::new(NotificationRecords::new());
        let reviewer = InboxReviewer {
            cluster: cluster.clone(),
            facts: Arc::clone(&facts),
            store: Arc::clone(&store),
            records: Arc::clone(&records),
        };
        let destinations =
            PushDestinations::new(Arc::clone(&parts.gateway), options.requests_max, options.timeout);
        Self {
            cluster: cluster.clone(),
            options,
            facts,
            pages: Arc::new(pages),
            store,
            attention: Arc::new(attention),
            reviewer: Arc::new(reviewer),
            destinations: Arc::new(destinations),
            records,
            counters: Arc::default(),
        }
    }

    pub(super) fn for_notifiers(&self) -> NotifierParts {
        let destinations = Arc::clone(&self.destinations);
        let pusher = DevicePusher {
            cluster: self.cluster.clone(),
            destinations: Arc::clone(&destinations),
            counters: Arc::clone(&self.counters),
        };
        let attempts = AttemptRunner {
            cluster: self.cluster.clone(),
            options: self.options,
            facts: Arc::clone(&self.facts),
            reviewer: Arc::clone(&self.reviewer),
            attention: Arc::clone(&self.attention),
            pages: Arc::clone(&self.pages),
            pusher,
            records: Arc::clone(&self.records),
            counters: Arc::clone(&self.counters),
            expiry: OnceLock::new(),
            started: Instant::now(),
        };
        NotifierParts {
            cluster: self.cluster.clone(),
            options: self.options,
            store: Arc::clone(&self.store),
            reviewer: Arc::clone(&self.reviewer),
            attempts,
            destinations,
            counters: Arc::clone(&self.counters),
        }
    }

    pub(super) fn for_fan_outs(&self, heats: HotRoomReporter, homes: UserHomes) -> FanOutParts {
        FanOutParts {
            cluster: self.cluster.clone(),
            facts: Arc::clone(&self.facts),
            heats,
            homes,
            counters: Arc::clone(&self.counters),
            stopping: watch::Sender::new(false),
        }
    }

    /// Responds to other nodes for as long as the result is kept.
    pub(super) fn serve(&self) -> UserHomes {
        let notices = NoticeReceiver {
            cluster: self.cluster.clone(),
            later: self.options.later,
            records: Arc::clone(&self.records),
            facts: Arc::clone(&self.facts),
            attention: Arc::clone(&self.attention),
            reviewer: Arc::clone(&self.reviewer),
            store: Arc::clone(&self.store),
            counters: Arc::clone(&self.counters),
        };
        let inquiries = HomeInquiries {
            cluster: self.cluster.clone(),
            store: Arc::clone(&self.store),
            destinations: Arc::clone(&self.destinations),
            records: Arc::clone(&self.records),
        };
        let responder = Arc::new(NotificationResponder {
            cluster: self.cluster.clone(),
            notices,
            inquiries,
            reviewer: Arc::clone(&self.reviewer),
            store: Arc::clone(&self.store),
            attention: Arc::clone(&self.attention),
            pages: Arc::clone(&self.pages),
            facts: Arc::clone(&self.facts),
            counters: Arc::clone(&self.counters),
        });
        self.cluster
            .serve(ServiceId::NOTIFICATIONS, Arc::new(NotificationsForPeers(Arc::downgrade(&responder))));
        UserHomes { cluster: self.cluster.clone(), responder }
    }
}

/// Starts a fan-out and a notifier for each shard, also for those of later splits.
pub(super) fn start_actors(
    cluster: &Cluster,
    fan_outs: &Arc<FanOutParts>,
    notifiers: &Arc<NotifierParts>,
) -> TaskGuard {
    let supervisor = cluster.supervisor().clone();
    let fan_outs = Arc::downgrade(fan_outs);
    let notifiers = Arc::downgrade(notifiers);
    cluster.known_shards().for_each(cluster.supervisor(), move |shard| {
        let fan_outs = fan_outs.upgrade()?;
        let notifiers = notifiers.upgrade()?;
        Some([
            supervisor.start_on("notification follower", &fan_outs, move |parts| fan_out::run(parts, shard)),
            supervisor.start_on("notification queue", &notifiers, move |parts| notifier::run(parts, shard)),
        ])
    })
}
