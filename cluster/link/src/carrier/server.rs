//! The node server of a lane: accepts streams, and reports when their sessions are ready and when they have
//! ended.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use parking_lot::Mutex;
use ractor::registry::pid_registry;
use ractor::{Actor, ActorRef};
use ractor_cluster::node::{NodeConnectionMode, NodeServerSessionInformation};
use ractor_cluster::{
    BoxRead, BoxWrite, ClusterBidiStream, NodeEventSubscription, NodeServer, NodeServerMessage,
};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio_util::sync::{CancellationToken, DropGuard};

use super::locked::locked;
use super::pipe::{Inbox, Pipe, PipeMessage, RemotePipe};
use crate::stream::LinkStream;

/// Which side of a connection this node is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CarrierSide {
    Caller,
    Listener,
}

/// The options of a lane's node server.
#[derive(Debug, Clone)]
pub(crate) struct CarrierOptions {
    /// The name; must be unique among all node servers of all processes.
    pub(crate) name: String,
    /// The cookie; the same on all nodes.
    pub(crate) cookie: String,
    /// The largest frame that a peer may send, in bytes.
    pub(crate) frame_bytes_max: u64,
}

/// The node server and the pipe of a lane.
pub(crate) struct Carrier {
    server: ActorRef<NodeServerMessage>,
    pipe: ActorRef<PipeMessage>,
    sessions: SessionWaiters,
    tasks: Mutex<Option<Tasks>>,
}

struct Tasks {
    server: JoinHandle<()>,
    pipe: JoinHandle<()>,
}

/// A stream that was passed to the node server.
pub(crate) struct Carried {
    /// Resolves when batches can be sent; closed if that never happens.
    pub(crate) ready: oneshot::Receiver<RemotePipe>,
    /// Cancelled when the session has ended.
    pub(crate) gone: CancellationToken,
}

impl Carrier {
    /// Starts both actors on the current runtime. Errors: the reason as text.
    pub(crate) async fn start(options: &CarrierOptions, inbox: Arc<dyn Inbox>) -> Result<Self, String> {
        let server = NodeServer::new(
            0,
            options.cookie.clone(),
            options.name.clone(),
            // Also the host in the `host:port` by which node servers are distinguished, so it must be unique.
            options.name.clone(),
            Some(locked().map_err(|error| error.to_string())?),
            Some(NodeConnectionMode::Isolated),
        )
        .with_listen_addr(IpAddr::V4(Ipv4Addr::LOCALHOST))
        .with_max_inbound_frame_size(options.frame_bytes_max);
        let (server, server_task) =
            Actor::spawn(None, server, ()).await.map_err(|error| error.to_string())?;
        let sessions = SessionWaiters::default();
        let subscription = NodeServerMessage::SubscribeToEvents {
            id: String::new(),
            subscription: Box::new(sessions.clone()),
        };
        let subscribed = server.cast(subscription).map_err(|error| error.to_string());
        let pipe = match subscribed {
            Ok(()) => Actor::spawn(None, Pipe, inbox).await.map_err(|error| error.to_string()),
            Err(why) => Err(why),
        };
        let (pipe, pipe_task) = pipe.inspect_err(|_| server.stop(None))?;
        let tasks = Mutex::new(Some(Tasks { server: server_task, pipe: pipe_task }));
        Ok(Self { server, pipe, sessions, tasks })
    }

    /// The number by which a peer finds this lane's pipe.
    pub(crate) fn pipe(&self) -> u64 {
        self.pipe.get_id().pid()
    }

    /// Turns a stream into a session. The peer got `self.pipe()` in the handshake, and sent `pipe`.
    /// `number` must be unique among all streams.
    pub(crate) fn carry(&self, stream: LinkStream, side: CarrierSide, number: u64, pipe: u64) -> Carried {
        let label = number.to_string();
        let (ready_sender, ready) = oneshot::channel();
        let gone = CancellationToken::new();
        let signals = CarrierSignals { pipe, ready: Some(ready_sender), _gone: gone.clone().drop_guard() };
        self.sessions.0.lock().insert(label.clone(), signals);
        let stream = Box::new(LabelledStream { stream, label: label.clone() });
        let is_server = side == CarrierSide::Listener;
        let handed = self.server.cast(NodeServerMessage::ConnectionOpenedExternal { stream, is_server });
        if handed.is_err() {
            self.forget(number);
        }
        Carried { ready, gone }
    }

    /// Forgets a stream that was cut before it became a session.
    pub(crate) fn forget(&self, number: u64) {
        self.sessions.0.lock().remove(&number.to_string());
    }

    /// Returns when one of the two actors has ended, which is never expected. May be awaited once.
    pub(crate) async fn ended(&self) {
        let Some(mut tasks) = self.tasks.lock().take() else { return };
        tokio::select! {
            _ = &mut tasks.server => {}
            _ = &mut tasks.pipe => {}
        }
    }

    /// Stops both actors; all streams must have been cut before.
    pub(crate) async fn stop(&self) {
        let limit = Some(std::time::Duration::from_secs(2));
        // The actors hold nothing that could be lost, so one that does not stop in time is abandoned.
        let _ = self.server.stop_and_wait(None, limit).await;
        let _ = self.pipe.stop_and_wait(None, limit).await;
        self.sessions.0.lock().clear();
    }
}

/// A stream with the label that identifies its session.
struct LabelledStream {
    stream: LinkStream,
    label: String,
}

impl ClusterBidiStream for LabelledStream {
    fn split(self: Box<Self>) -> (BoxRead, BoxWrite) {
        let (reader, writer) = self.stream.split();
        (Box::new(reader), Box::new(writer))
    }

    fn peer_label(&self) -> Option<String> {
        Some(self.label.clone())
    }
}

/// The signals for each expected or running session, by label.
#[derive(Clone, Default)]
struct SessionWaiters(Arc<Mutex<HashMap<String, CarrierSignals>>>);

struct CarrierSignals {
    pipe: u64,
    ready: Option<oneshot::Sender<RemotePipe>>,
    /// Dropped with the rest when the session ends.
    _gone: DropGuard,
}

impl NodeEventSubscription for SessionWaiters {
    fn node_session_opened(&self, _: NodeServerSessionInformation) {}

    fn node_session_authenticated(&self, _: NodeServerSessionInformation) {}

    fn node_session_ready(&self, session: NodeServerSessionInformation) {
        pid_registry::demonitor(session.actor.get_id());
        let mut sessions = self.0.lock();
        let Some(signals) = sessions.get_mut(&session.peer_addr) else { return };
        let ready = signals.ready.take();
        let pipe = RemotePipe::of(&session.actor.get_cell(), signals.pipe);
        if let (Some(ready), Some(pipe)) = (ready, pipe) {
            let _ = ready.send(pipe);
        }
    }

    fn node_session_disconnected(&self, session: NodeServerSessionInformation) {
        self.0.lock().remove(&session.peer_addr);
    }
}
