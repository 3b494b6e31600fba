//! Starts and stops all actors of a node together.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_cluster::ServiceId;
use madang_model::id::RoomId;
use madang_supervision::{TaskGuard, TaskSupervisor};
use ractor::{Actor, ActorRef, SpawnErr};
use tokio::task::JoinHandle;

use crate::feed::cache_validity::CacheValidity;
use crate::feed::connected_devices::Devices;
use crate::feed::dispatcher::EventDispatchers;
use crate::feed::newest_events::TailBudget;
use crate::feed::session_ends::SessionEnds;
use crate::metrics::ActorMeter;
use crate::presence::{Announcer, ConnectedUsers, PresenceHandle};
use crate::room::crowd::{CrowdSum, Crowds};
use crate::room::handle::{RoomActors, RoomsForPeers};
use crate::room::hot_rooms::{HotRoomBoard, HotRoomReporter};
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::counters::ActorCounters;
use crate::runtime::options::{ActorOptions, OnOff};
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::Hubs;
use crate::session::shedder;
use crate::session::views::RoomViewer;
use crate::signals::live_parts::LivePartRelay;
use crate::signals::notice_relay::NoticeRelay;
use crate::signals::profile_changes::ProfileChanges;
use crate::signals::typing::TypingRelay;
use crate::supervisor::{Supervisor, SupervisorArguments, SupervisorMessage};

/// All actors of one node.
///
/// ```text
/// let dispatchers = EventDispatchers::new(cluster.clone());
/// let hubs = Hubs::new(hub_options, Some(Arc::new(dispatchers.clone())));
/// let actors = Actors::start(ActorParts { … }, options).await?;
/// ```
pub struct Actors {
    rooms: RoomActors,
    presence: PresenceHandle,
    devices: Devices,
    session_ends: Arc<SessionEnds>,
    validity: CacheValidity,
    live_parts: LivePartRelay,
    crowds: Crowds,
    _crowd_reports: TaskGuard,
    profiles: Arc<ProfileChanges>,
    _profiles_task: TaskGuard,
    heats: HotRoomReporter,
    meter: ActorMeter,
    root: ActorRef<SupervisorMessage>,
    ended: JoinHandle<()>,
    /// Ends the node if the root ends: nobody would restart anything.
    root_watch: TaskGuard,
    _shedder: Option<TaskGuard>,
}

/// What the actors depend on.
pub struct ActorParts {
    /// The cluster.
    pub cluster: Arc<dyn ClusterPort>,
    /// The fan-out hubs. Their [`Interest`](crate::session::hub::Interest) must be the dispatchers below.
    pub hubs: Hubs,
    /// Which hubs listen to which rooms.
    pub dispatchers: EventDispatchers,
    /// Encodes frames for clients.
    pub encoder: Arc<dyn FrameEncoder>,
    /// Shows rooms to those who enter them.
    pub viewer: Arc<dyn RoomViewer>,
}

/// Why the actors did not start.
#[derive(Debug, thiserror::Error)]
pub enum ActorsError {
    /// The root actor or one of its children failed to start.
    #[error("the node's actors cannot start: {0}")]
    Root(#[from] SpawnErr),
    /// The presence thread failed to start.
    #[error("the presence thread cannot start: {0}")]
    Thread(#[from] io::Error),
}

impl Actors {
    /// Starts all actors on the current tokio runtime; presence gets a thread of its own. The future is
    /// boxed, because the body of an `async fn`, and with it all actors, would be compiled in each crate that
    /// calls it.
    pub fn start(parts: ActorParts, options: ActorOptions) -> BoxFuture<'static, Result<Self, ActorsError>> {
        Self::begin(parts, options).boxed()
    }

    async fn begin(parts: ActorParts, options: ActorOptions) -> Result<Self, ActorsError> {
        let ActorParts { cluster, hubs, dispatchers, encoder, viewer } = parts;
        let (options, supervisor) = (Arc::new(options), cluster.supervisor().clone());
        hubs.write_with(encoder.clone());
        hubs.supervise_by(supervisor.clone());
        let connected_users = ConnectedUsers::new(options.presence.idle_after_ms);
        let presence = start_presence(&cluster, &dispatchers, &hubs, &encoder, &connected_users, &options)?;
        let devices = Devices::new(cluster.clone(), connected_users.clone());
        let (leases, validity) = (dispatchers.session_leases(), dispatchers.cache_validity().clone());
        let session_ends = SessionEnds::serve(&cluster, &hubs, &connected_users, leases, &options);
        let typing = TypingRelay::new(cluster.clone(), dispatchers.clone(), hubs.clone(), encoder.clone());
        let live_parts =
            LivePartRelay::new(cluster.clone(), dispatchers.clone(), hubs.clone(), encoder.clone());
        let (profiles, profiles_task) = ProfileChanges::start(&cluster, &dispatchers, &hubs, &encoder);
        let rooms = RoomActors::new(&cluster, &options);
        cluster.serve(ServiceId::ROOMS, Arc::new(RoomsForPeers(rooms.clone())));
        let crowds = Crowds::new();
        let crowd_reports = rooms.start_crowd_reports(&cluster, crowds.clone());
        let crowd_relay = relay_crowds(&cluster, crowds.clone(), hubs.clone(), encoder.clone());
        let (budget, board) = (TailBudget::new(options.tails_bytes_max), HotRoomBoard::default());
        let heats = HotRoomReporter::new(cluster.clone(), board.clone(), hubs.levels().clone());
        cluster.serve(ServiceId::HEAT, heats.for_peers());
        let meter = ActorMeter {
            counters: Arc::new(ActorCounters::default()),
            budget: budget.clone(),
            board: board.clone(),
            connected_users: connected_users.clone(),
            hubs: hubs.clone(),
            supervisor: supervisor.clone(),
        };
        let start_shedder =
            || shedder::start(cluster.clone(), hubs.clone(), encoder.clone(), meter.counters.clone());
        let shedder = (options.shedding == OnOff::On).then(start_shedder);
        let arguments = SupervisorArguments {
            cluster,
            rooms: rooms.clone(),
            dispatchers,
            hubs,
            encoder,
            viewer,
            connected_users,
            presence: presence.clone(),
            typing,
            crowds: crowd_relay,
            budget,
            board,
            counters: meter.counters.clone(),
            options,
        };
        let (root, ended) = Supervisor::spawn(None, Supervisor, arguments).await?;
        let root_watch = watch_root(&supervisor, root.clone());
        Ok(Self {
            rooms,
            presence,
            devices,
            session_ends,
            validity,
            live_parts,
            crowds,
            _crowd_reports: crowd_reports,
            profiles,
            _profiles_task: profiles_task,
            heats,
            meter,
            root,
            ended,
            root_watch,
            _shedder: shedder,
        })
    }

    /// The room actors.
    pub fn rooms(&self) -> &RoomActors {
        &self.rooms
    }

    /// Who is online.
    pub fn presence(&self) -> &PresenceHandle {
        &self.presence
    }

    /// Reports which rooms are hot.
    pub fn heats(&self) -> &HotRoomReporter {
        &self.heats
    }

    /// Which devices are connected.
    pub fn devices(&self) -> &Devices {
        &self.devices
    }

    /// Carries out the ends of sessions.
    pub fn session_ends(&self) -> &Arc<SessionEnds> {
        &self.session_ends
    }

    /// What a gateway's cache may rely on.
    pub fn cache_validity(&self) -> &CacheValidity {
        &self.validity
    }

    /// Brings the parts of live messages to listeners.
    pub fn live_parts(&self) -> &LivePartRelay {
        &self.live_parts
    }

    /// Counts watchers and signals.
    pub fn crowds(&self) -> &Crowds {
        &self.crowds
    }

    /// Announces changed profiles.
    pub fn profile_changes(&self) -> &Arc<ProfileChanges> {
        &self.profiles
    }

    /// The actors' counters and gauges.
    pub fn meter(&self) -> &ActorMeter {
        &self.meter
    }

    /// Stops all actors and waits for their end. Commands that were already submitted to the cluster are
    /// still completed.
    pub async fn stop(self) {
        self.presence.stop();
        // First, since this end is wanted.
        self.root_watch.stop().await;
        self.root.stop(None);
        // A child that hangs must not block the node's shutdown.
        let _ = tokio::time::timeout(Duration::from_secs(5), self.ended).await;
    }
}

fn watch_root(supervisor: &TaskSupervisor, root: ActorRef<SupervisorMessage>) -> TaskGuard {
    const NAME: &str = "root of the actors";
    let node = supervisor.clone();
    supervisor.start_vital(NAME, async move {
        // There is no error without a time limit.
        let _ = root.wait(None).await;
        node.end_node(NAME);
    })
}

fn start_presence(
    cluster: &Arc<dyn ClusterPort>,
    dispatchers: &EventDispatchers,
    hubs: &Hubs,
    encoder: &Arc<dyn FrameEncoder>,
    connected_users: &ConnectedUsers,
    options: &ActorOptions,
) -> io::Result<PresenceHandle> {
    if options.presence.switch == OnOff::Off {
        return Ok(PresenceHandle::off(connected_users.clone()));
    }
    let dispatchers = dispatchers.clone();
    let has_listeners = Arc::new(move |room: &RoomId| dispatchers.is_listened_to(room));
    let announcer = Announcer { has_listeners, hubs: hubs.clone(), encoder: encoder.clone() };
    PresenceHandle::start(cluster.clone(), connected_users.clone(), announcer, options.presence)
}

/// The relay that brings the sums of crowds to this node's watchers, and to other nodes.
fn relay_crowds(
    cluster: &Arc<dyn ClusterPort>,
    crowds: Crowds,
    hubs: Hubs,
    encoder: Arc<dyn FrameEncoder>,
) -> Arc<NoticeRelay<CrowdSum>> {
    NoticeRelay::new(Arc::clone(cluster), move |sum: &CrowdSum| {
        if crowds.take_sum(sum) {
            hubs.deliver_crowd(sum.room, &encoder.crowd(&sum.room, sum.watchers, &sum.signals));
        }
    })
}
