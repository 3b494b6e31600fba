//! Builds the parts of a node, from the storage up to the edge, and stops them in order.

use std::fs::File;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant, SystemTime};

use madang_actors::actors::{ActorParts, Actors};
use madang_actors::feed::dispatcher::EventDispatchers;
use madang_actors::runtime::options::OnOff;
use madang_actors::session::feed_position::Cursors;
use madang_actors::session::frame_encoder::FrameEncoder;
use madang_actors::session::hub::Hubs;
use madang_cluster::{Beginning, Cluster, ClusterError};
use madang_link::LinkTrust;
use madang_search::{IndexOptions, SearchIndex};
use madang_service::auth::Passwords;
use madang_service::files::ClusterFiles;
use madang_service::live::LiveMessages;
use madang_service::notifications::{NotificationParts, Notifications, PushGateway};
use madang_service::search::{ClusterSearch, SearchBudgets};
use madang_service::service::{ClusterRoomViewer, Service, ServiceParts};
use madang_service::webhooks::WebhookDelivery;
use madang_storage::FileStore;
use madang_supervision::TaskSupervisor;
use madang_system::WorkClass;

use super::background::BackgroundTasks;
use super::departure::{self, Departure};
use super::disk_watch::DiskWatch;
use super::drain::ClientDrain;
use super::error::NodeError;
use super::open_files::SocketLimits;
use super::overrides::{NoOverrides, Overrides};
use super::rules::{self, RuleReaders};
use super::secret::SecretForms;
use super::trust::TrustKeeper;
use super::{advertise, bucket, certificate, gateway_folder, options, renewal, stores};
use crate::admission::AdmissionControl;
use crate::cluster_settings::{SettingsExchange, SettingsInForce};
use crate::command_line::OperatorCommandLine;
use crate::config::{Config, LiveConfig};
use crate::content_filter::ContentFilter;
use crate::edge::{EdgeConfig, EdgeHandle, EdgeServer, SessionFactory, TurnListener, WebSocketProtocol};
use crate::forwarding::{self, Forwarder};
use crate::http::state::HttpState;
use crate::http::{ClusterAccess, LiveClusterSource, app};
use crate::identity::Issuers;
use crate::login_rate::LoginRate;
use crate::mail::Mailer;
use crate::nodes::Directory;
use crate::operations::{OperationParts, Operations};
use crate::push_services::{PushServices, page_address};
use crate::rate_limit::UserRateLimits;
use crate::session::{GuestLinks, JsonFrames, SessionParts, WebSocketSession};
use crate::stomp::StompSession;
use crate::telemetry::{MeasuredParts, Metrics, Readiness, Ready};
use crate::web_previews::WebPreviews;
use crate::webhooks::{WebhookPace, WebhookSender};

/// The time limit for recording when the connected devices were last seen.
const LAST_SEEN_TIMEOUT: Duration = Duration::from_secs(1);

/// The time limit for handing over leaderships.
const LEADERSHIP_TRANSFER_TIMEOUT: Duration = Duration::from_secs(3);

/// A running node.
pub struct RunningNode {
    edge: Arc<EdgeHandle>,
    drain: ClientDrain,
    service: Service,
    actors: Actors,
    cluster: Cluster,
    readiness: Readiness,
    metrics: Arc<Metrics>,
    config: Box<Config>,
    /// Background tasks: the canary, and those that follow META and report the load.
    background: BackgroundTasks,
    /// Keeps other gateways out of the folder of this one.
    _lock: Option<File>,
}

impl RunningNode {
    /// Opens the data folder, replays the log and starts to serve. Needs a multi-threaded tokio runtime, which
    /// also runs raft and the rooms. `disk` hears from all stores.
    pub async fn start(live: LiveConfig, disk: &DiskWatch) -> Result<Self, NodeError> {
        Self::start_with(live, disk, &NoOverrides).await
    }

    /// The same with changes that no setting makes.
    pub async fn start_with(
        live: LiveConfig,
        disk: &DiskWatch,
        overrides: &dyn Overrides,
    ) -> Result<Self, NodeError> {
        let (config, started_ms) = (live.get(), wall_ms());
        // Errors in the settings are found first, before anything is opened and before other nodes are
        // contacted.
        let tls = options::client_tls(&config)?;
        // Read only once, because it may be a pipe.
        let spellings = SecretForms::read(&config)?;
        let (own, memory) = (rules::read_own(&live)?, options::memory(&config));
        let trust = TrustKeeper::new(&live, spellings, tls.clone()).await;
        super::open_files::raise();
        let (log, state, _lock) = stores::open_watched(&config, &memory, disk, overrides).await?;
        let rows = state.row_counts();
        let mut options = options::cluster(&config, trust.first_secret())?;
        options.peers.link.trust = trust.links.clone();
        overrides.cluster(&mut options);
        let supervisor = options.supervisor().clone();
        renewal::find_others(&gateway_folder::of(&config), &mut options.peers);
        let (readiness, mut beside) = (Readiness::starting(), BackgroundTasks::new(supervisor.clone()));
        trust.start(&mut beside);
        let (cluster, exchange, settings) =
            rules::join(own, tls.clone(), options, (log.clone(), state), &mut beside).await?;
        trust.report_to(&exchange);
        let (config, files) = (&settings.config, rules::write_files(&settings)?);
        let room = SocketLimits::make(config);
        let mut edge = EdgeConfig { tls: tls.clone(), supervisor, ..options::edge(config, room) };
        overrides.edge(&mut edge);
        if let Some(tls) = &tls {
            // Before the first client comes.
            certificate::keep_current(config, tls, &cluster, &mut beside)?;
        }

        let (actors, hubs, encoder) = start_actors(config, &cluster, overrides).await?;
        let (directory, push) = (Directory::new(cluster.clone()), push_services(&settings, &cluster)?);
        let below = BelowService {
            cluster: &cluster,
            actors: &actors,
            hubs: &hubs,
            encoder,
            directory: directory.clone(),
            push: overrides.push_gateway(Arc::new(push.clone())),
            files_removed_after: overrides.files_removed_after(),
            guard_of_listed_names: overrides.guard_of_listed_names(),
            mailer: Mailer::new(config, overrides.mail_sink())?,
            disk,
        };
        let (operations, readers) = operations(&settings, below).await?;
        drop(files);
        let (service, this_edge) = (operations.service().clone(), Arc::new(OnceLock::new()));
        let measured = MeasuredParts {
            memory,
            log,
            rows,
            cluster: cluster.clone(),
            actors: actors.meter().clone(),
            edge: Arc::clone(&this_edge),
            tls: tls.clone(),
            service: service.clone(),
        };
        beside.start_services(config, &cluster, &operations)?;
        let metrics = metrics(&push, &operations, measured, (&exchange, &readers.issuers, &trust));
        beside.serve_metrics(config, metrics.clone())?;
        beside.start("rules", (exchange, readers), rules::follow);
        let served = Served { operations, metrics: metrics.clone(), trust: trust.links };
        let edge = Arc::new(start_edge(config, &cluster, &actors, &hubs, served, (edge, readiness.clone()))?);
        cluster.serves_clients_at(&advertise::for_clients_of(config, bound_address(&edge, config)));
        // Nothing else sets it.
        let _ = this_edge.set(Arc::downgrade(&edge));
        let drain = ClientDrain::new(edge.clone(), directory, &config.drain);
        beside.follow(&cluster, &service, &edge, &drain, &readiness, started_ms);
        let (config, background) = (Box::new(settings.config), beside);
        Ok(Self { edge, drain, service, actors, cluster, readiness, metrics, config, background, _lock })
    }

    /// The addresses it listens on, with the real ports.
    pub fn addresses(&self) -> &[SocketAddr] {
        self.edge.addrs()
    }

    /// The id of the cluster and of this node.
    pub fn identity(&self) -> (String, u64) {
        (self.cluster.cluster_id(), self.cluster.node_id())
    }

    /// The listen address for other nodes, with the real port.
    pub fn peer_address(&self) -> SocketAddr {
        self.cluster.peer_address()
    }

    /// The number of nodes in the cluster, as far as this one knows.
    pub fn nodes(&self) -> usize {
        self.cluster.meta().borrow().alive().count()
    }

    /// Whether it formed or joined the cluster, or resumed.
    pub fn beginning(&self) -> Beginning {
        self.cluster.beginning()
    }

    /// The settings from which its parts were built: its own, and the cluster's at its start.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Its operations.
    pub fn service(&self) -> &Service {
        &self.service
    }

    /// Its view of the cluster.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// What `/metrics` shows.
    pub fn metrics(&self) -> &Arc<Metrics> {
        &self.metrics
    }

    /// Whether the node is ready for clients.
    pub fn readiness(&self) -> &Readiness {
        &self.readiness
    }

    /// Supervises its tasks. Once a vital one has failed, the process should end.
    pub fn supervisor(&self) -> &TaskSupervisor {
        self.cluster.supervisor()
    }

    /// Waits until the node is removed from the cluster, because it left or an operator removed it. From then
    /// on it takes part in nothing, and the process should end.
    pub fn removed(&self) -> impl Future<Output = Departure> + use<> {
        departure::wait(self.cluster.meta(), self.cluster.node_id())
    }

    /// Where the other nodes are, if this one was removed to begin anew with an empty folder.
    pub fn renewal(&self) -> Option<Vec<String>> {
        let (me, meta) = (self.cluster.node_id(), self.cluster.meta());
        let row = meta.borrow();
        row.begins_anew(me).then(|| row.peers_of(me).map(|(_, node)| node.peer.clone()).collect())
    }

    /// Waits until the cluster refuses this node for good, and answers why.
    pub fn refused(&self) -> impl Future<Output = String> + use<> {
        self.cluster.refused()
    }

    /// Stops in order: hands over leaderships, sends clients away, finishes requests, stops actors and raft,
    /// and writes everything to disk. Close handshakes and requests get `grace`. Errors: the last checkpoint
    /// failed. Nothing is lost, because the next start replays the log.
    pub async fn stop(self, grace: Duration) -> Result<(), ClusterError> {
        let deadline = Instant::now() + self.drain.limit();
        self.readiness.set(Ready::Draining);
        self.background.stop().await;
        self.cluster.drain(LEADERSHIP_TRANSFER_TIMEOUT.min(self.drain.limit())).await;
        self.drain.send_clients_away(deadline).await;
        if let Err(error) = self.edge.stop(grace).await {
            tracing::warn!(%error, "the edge did not stop cleanly");
        }
        self.service.stop(LAST_SEEN_TIMEOUT).await;
        self.actors.stop().await;
        self.cluster.shutdown().await
    }
}

fn wall_ms() -> u64 {
    let since_1970 = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_1970.as_millis()).unwrap_or(u64::MAX)
}

/// Web Push follows the secret and the contact in META.
fn push_services(settings: &SettingsInForce, cluster: &Cluster) -> Result<PushServices, NodeError> {
    let (own, meta, keys) = (options::community(settings).push_contact, cluster.meta(), cluster.meta());
    let contact = move || own.in_force(meta.borrow().community.push_contact.clone());
    Ok(PushServices::following(&settings.config, move || keys.borrow().key.clone(), contact)?)
}

fn metrics(
    push: &PushServices,
    operations: &Operations,
    measured: MeasuredParts,
    (exchange, issuers, trust): (&SettingsExchange, &Issuers, &TrustKeeper),
) -> Arc<Metrics> {
    Arc::new(Metrics::new(|registry| {
        push.metrics().register(registry);
        operations.times().register(registry);
        operations.mailer().register(registry);
        operations.forwarder().register(registry);
        operations.admission().register(registry);
        exchange.register(registry);
        trust.register(registry);
        measured.register(registry, issuers.clone());
    }))
}

async fn start_actors(
    config: &Config,
    cluster: &Cluster,
    overrides: &dyn Overrides,
) -> Result<(Actors, Hubs, Arc<dyn FrameEncoder>), NodeError> {
    let dispatchers = EventDispatchers::new(Arc::new(cluster.clone()));
    let hubs = Hubs::new(options::hubs(config), Some(Arc::new(dispatchers.clone())));
    let encoder: Arc<dyn FrameEncoder> =
        Arc::new(JsonFrames::new(Cursors::new(&cluster.cluster_id(), cluster.slots())));
    let parts = ActorParts {
        cluster: Arc::new(cluster.clone()),
        hubs: hubs.clone(),
        dispatchers,
        encoder: encoder.clone(),
        viewer: Arc::new(ClusterRoomViewer(cluster.clone())),
    };
    let mut options = options::actors(config);
    overrides.actors(&mut options);
    let actors = Actors::start(parts, options).await?;
    Ok((actors, hubs, encoder))
}

/// What is there before the service starts.
struct BelowService<'a> {
    cluster: &'a Cluster,
    actors: &'a Actors,
    hubs: &'a Hubs,
    encoder: Arc<dyn FrameEncoder>,
    directory: Directory,
    push: Arc<dyn PushGateway>,
    files_removed_after: Duration,
    guard_of_listed_names: OnOff,
    mailer: Mailer,
    disk: &'a DiskWatch,
}

/// Runs a step of the start that blocks.
pub(super) async fn blocking<T: Send + 'static>(
    what: &str,
    step: impl FnOnce() -> T + Send + 'static,
) -> Result<T, NodeError> {
    let failed = |error| NodeError::System { what: what.to_owned(), error: io::Error::other(error) };
    madang_system::blocking(step).await.map_err(failed)
}

async fn search(config: &Config, cluster: &Cluster) -> Result<ClusterSearch, NodeError> {
    let (folder, storage) = (gateway_folder::of(config).join("search"), &config.storage);
    let options = IndexOptions {
        purge_after: Duration::from_millis(storage.search_purge_after_ms),
        purge_bytes_per_day: storage.search_purge_bytes_per_day,
        ..IndexOptions::default()
    };
    let budgets = SearchBudgets {
        query_within: Duration::from_millis(config.limits.search_ms),
        check_every: Duration::from_millis(storage.check_every_ms),
        check_bytes_per_second: storage.check_bytes_per_second as u64,
        build_bytes_per_second: storage.search_build_bytes_per_second,
    };
    let open = move || SearchIndex::open(&folder, options, Instant::now());
    // The threads of its library inherit the priority.
    let index = WorkClass::Background.run(blocking("opening the search index", open)).await??;
    Ok(ClusterSearch::start(cluster.clone(), index, budgets))
}

async fn operations(
    settings: &SettingsInForce,
    below: BelowService<'_>,
) -> Result<(Operations, RuleReaders), NodeError> {
    let config = &settings.config;
    let BelowService { cluster, actors, hubs, encoder, directory, push, disk, .. } = below;
    let options = options::passwords(config);
    let passwords = blocking("hashing a first password", move || Passwords::new(options)).await??;
    let (folder, data_disk) = (gateway_folder::of(config).join("files"), stores::data_disk(config));
    let files =
        blocking("opening the folder for files", move || FileStore::open(&folder, data_disk)).await??;
    files.on_fence(disk.listener());
    let bucket = bucket::open(&config.files, bucket::options(&config.files)?, cluster.cluster_id())?;
    let files = ClusterFiles::start(cluster.clone(), files, bucket, below.files_removed_after);
    let search = search(config, cluster).await?;
    let parts = NotificationParts {
        cluster: cluster.clone(),
        hubs: hubs.clone(),
        devices: actors.devices().clone(),
        presence: actors.presence().clone(),
        encoder,
        heats: actors.heats().clone(),
        gateway: push,
    };
    let notifications = Notifications::start(parts, options::notifications(config));
    let sender = Arc::new(WebhookSender::new(config, cluster.clone())?);
    let webhooks = WebhookDelivery::start(cluster.clone(), sender, options::webhooks(config));
    let filter = ContentFilter::new(&config.safety)?;
    let relay = actors.live_parts().clone();
    let live = LiveMessages::start(cluster.clone(), relay, Arc::new(filter.clone()), options::live(config));
    let parts = ServiceParts {
        cluster: cluster.clone(),
        rooms: actors.rooms().clone(),
        presence: actors.presence().clone(),
        devices: actors.devices().clone(),
        profile_changes: actors.profile_changes().clone(),
        crowds: actors.crowds().clone(),
        session_ends: actors.session_ends().clone(),
        validity: actors.cache_validity().clone(),
        passwords,
        files,
        search,
        notifications,
        webhooks,
        live,
        guard_of_listed_names: below.guard_of_listed_names,
    };
    let service = Service::new(parts, options::service(settings));
    let web_previews = WebPreviews::new(&config.safety, filter.clone())?;
    let readers = RuleReaders::new(settings, cluster, (&service, &filter, actors.presence()))?;
    let parts = OperationParts {
        service: service.clone(),
        directory,
        public_url: page_address(&config.push.page_url, &config.http),
        filter,
        web_previews,
        paces: UserRateLimits::new(&config.limits),
        webhook_pace: WebhookPace::new(config.webhooks.messages_per_minute),
        limits: options::client_limits(config),
        issuers: readers.issuers.clone(),
        mailer: below.mailer,
        forwarder: Forwarder::new(cluster.clone(), service, &config.peer),
        admission: AdmissionControl::new(cluster.clone(), options::admission()),
        command_line: OperatorCommandLine::for_users(&config.peer, cluster.peer_address()),
    };
    Ok((Operations::new(parts), readers))
}

/// What the edge serves to clients and operators.
struct Served {
    operations: Operations,
    metrics: Arc<Metrics>,
    /// Has the secret that operators must send.
    trust: LinkTrust,
}

fn start_edge(
    config: &Config,
    cluster: &Cluster,
    actors: &Actors,
    hubs: &Hubs,
    served: Served,
    (edge, readiness): (EdgeConfig, Readiness),
) -> Result<EdgeHandle, NodeError> {
    let Served { operations, metrics, trust } = served;
    let (directory, files) = (operations.directory().clone(), Some(operations.clone()));
    let dispatch = Arc::new(LoginRate::new(operations.clone(), &config.limits));
    let sessions = Arc::new(SessionParts {
        guest_links: GuestLinks::new(cluster.supervisor().clone()),
        operations,
        public: dispatch.clone(),
        hubs: hubs.clone(),
        presence: actors.presence().clone(),
        options: options::sessions(config, cluster.node_id()),
    });
    forwarding::serve(cluster, &sessions);
    let listening = Some(Arc::clone(&sessions));
    let factory: SessionFactory = Arc::new(move |protocol| match protocol {
        WebSocketProtocol::Madang => Box::new(WebSocketSession::new(Arc::clone(&sessions))),
        WebSocketProtocol::Stomp { subprotocol } => {
            Box::new(StompSession::new(Arc::clone(&sessions), subprotocol))
        }
    });
    let standing = LiveClusterSource { cluster: cluster.clone(), heats: actors.heats().clone() };
    let door = ClusterAccess { source: Arc::new(standing), trust };
    let nodes = directory.clone();
    let http = HttpState {
        dispatch,
        config: LiveConfig::fixed(config.clone()),
        trusted_proxies: edge.trusted_proxies.clone(),
        cluster: door,
        readiness,
        metrics,
        files,
        sessions: listening,
        nodes: Arc::new(move || nodes.all()),
        peer_origins: Some(Arc::new(directory)),
    };
    let turn_listener = Some(TurnListener(cluster.burst_listener()));
    let edge = EdgeConfig { peer_origins: http.peer_origins.clone(), turn_listener, ..edge };
    EdgeServer::start(edge, move || app(http.clone()), factory)
        .map_err(|error| NodeError::Listen { address: config.http.listen, error })
}

fn bound_address(edge: &EdgeHandle, config: &Config) -> SocketAddr {
    edge.addrs().first().copied().unwrap_or(config.http.listen)
}
