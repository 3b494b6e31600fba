//! Binds the ports, starts the workers and shuts them down in order.

use std::fmt;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_codec::Framed;
use actix_http::body::MessageBody;
use actix_http::error::DispatchError;
use actix_http::{HttpService, Protocol, Request, Response, h1};
use actix_service::boxed::BoxServiceFactory;
use actix_service::{
    IntoServiceFactory, Service, ServiceFactory, ServiceFactoryExt, apply_fn_factory, boxed, fn_factory,
    fn_service, map_config,
};
use actix_web::dev::AppConfig;
use futures_util::FutureExt;
use futures_util::future::{AbortHandle, Abortable};
use madang_actors::session::outbound::Close;
use madang_system::Socket;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;

use super::config::EdgeConfig;
use super::connection::Connection;
use super::connection_limit::{ConnectionLimit, ConnectionPermit};
use super::drain::{Drain, DrainPace, DrainStep, OtherNodes};
use super::handler::{LastFrameWriter, SessionFactory};
use super::handover::{DispatchedConnection, Handover};
use super::http_connection::HttpConnection;
use super::open_connections::{Connections, Worker};
use super::request_turns::{RequestLoad, ThreadTurns};
use super::tls::Tls;
use super::unread_output::{OutputBudget, ThreadOutput};
use super::upgrade::Upgrader;
use super::websocket_io::ThreadIo;
use super::workers::{EdgeWorkers, WorkerService};

/// The edge: serves HTTP and WebSocket on the same ports.
pub struct EdgeServer;

impl EdgeServer {
    /// Binds and starts the workers on threads of their own. `app` is called once per worker and listening
    /// address, on the worker's thread; `sessions` is called there for each connection. Must be called inside a
    /// tokio runtime. The caller handles signals.
    ///
    /// # Errors
    /// An address cannot be bound.
    pub fn start<F, I, S, B>(config: EdgeConfig, app: F, sessions: SessionFactory) -> io::Result<EdgeHandle>
    where
        F: Fn() -> I + Send + Clone + 'static,
        I: IntoServiceFactory<S, Request>,
        S: ServiceFactory<Request, Config = AppConfig> + 'static,
        S::Error: Into<actix_web::Error> + 'static,
        S::InitError: fmt::Debug,
        S::Response: Into<Response<B>> + 'static,
        <S::Service as Service<Request>>::Future: 'static,
        S::Service: 'static,
        B: MessageBody + 'static,
    {
        let connections = Arc::new(Connections::new(config.connections_max, config.admission));
        let places = ConnectionLimit::new(config.sockets_max);
        let stopping = CancellationToken::new();
        let parts = (config.clone(), connections.clone(), places.clone(), stopping.clone());
        let load = Arc::new(RequestLoad::new(config.busy_after_requests));
        let budget = OutputBudget::new(config.unread_bytes_max, config.workers.max(1));
        let budget_of_workers = Arc::clone(&budget);
        let service = move |addr| {
            let (config, connections, places, stopping) = parts.clone();
            let output = ThreadOutput::new(Arc::clone(&budget_of_workers));
            let app = app().into_factory().map_err(|error| error.into().error_response());
            let requests_end = stopping.clone();
            let http = HttpService::build()
                .graceful_shutdown_signal(move || requests_end.clone().cancelled_owned())
                .keep_alive(config.keep_alive)
                .client_request_timeout(config.request_head_timeout)
                .client_disconnect_timeout(config.close_timeout)
                .local_addr(addr)
                .on_connect_ext(DispatchedConnection::offer_handover)
                .upgrade(upgrades(
                    config.clone(),
                    connections.clone(),
                    load.clone(),
                    output.clone(),
                    sessions.clone(),
                ))
                .finish(map_config(app, |()| AppConfig::default()));
            let enter = move |(socket, handover, abort): (Socket, Handover, AbortHandle)| {
                let peer = socket.peer_addr().map_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED), |peer| peer.ip());
                // A socket without a permit is closed here, before any buffer is allocated for it.
                let placed = places.take(peer, abort, connections.websockets()).map(|place| (socket, place));
                enter(
                    placed,
                    handover,
                    config.http_write_timeout(),
                    config.tls.clone(),
                    output.clone(),
                    stopping.clone(),
                )
            };
            with_handover(boxed::factory(fn_service(enter).and_then(http)))
        };
        let (addrs, workers) = EdgeWorkers::start(&config, service)?;
        Ok(EdgeHandle { addrs, connections, places, budget, stopping, workers: Mutex::new(Some(workers)) })
    }
}

/// Lets each connection outlive its HTTP dispatcher, and gives it the handle by which others can close it.
fn with_handover(
    http: BoxServiceFactory<(), (Socket, Handover, AbortHandle), (), DispatchError, ()>,
) -> WorkerService {
    boxed::factory(apply_fn_factory(http, |socket: Socket, http| {
        let handover = Handover::default();
        let (abort, aborted) = AbortHandle::new_pair();
        let dispatcher = http.call((socket, handover.clone(), abort));
        Abortable::new(handover.serve(dispatcher), aborted).map(|served| served.unwrap_or(Ok(())))
    }))
}

/// Prepares a new connection for the HTTP service.
async fn enter(
    placed: Option<(Socket, ConnectionPermit)>,
    handover: Handover,
    patience: Duration,
    tls: Option<Arc<Tls>>,
    output: Rc<ThreadOutput>,
    stopping: CancellationToken,
) -> Result<(DispatchedConnection, Protocol, Option<SocketAddr>), DispatchError> {
    let (socket, place) = placed.ok_or(DispatchError::DisconnectTimeout)?;
    let peer = socket.peer_addr().ok();
    let connection = match tls {
        Some(tls) => tokio::select! {
            accepted = tls.accept(socket) => accepted.map_err(DispatchError::Io)?,
            // Shutdown does not wait for slow handshakes.
            () = stopping.cancelled() => return Err(DispatchError::DisconnectTimeout),
        },
        None => Connection::Plain(socket),
    };
    let connection = HttpConnection::new(connection, place, patience, output);
    Ok((DispatchedConnection::new(connection, handover), Protocol::Http1, peer))
}

/// Builds the upgrade service of each worker.
fn upgrades(
    config: EdgeConfig,
    connections: Arc<Connections>,
    load: Arc<RequestLoad>,
    output: Rc<ThreadOutput>,
    factory: SessionFactory,
) -> impl ServiceFactory<
    (Request, Framed<DispatchedConnection, h1::Codec>),
    Config = (),
    Response = (),
    Error = std::convert::Infallible,
    InitError = (),
> {
    fn_factory(move || {
        let worker = Worker::start(connections.clone(), output.clone(), config.supervisor.clone());
        let turns = ThreadTurns::new(&config, load.clone());
        let io = Rc::new(ThreadIo { writes: worker.socket_writes(), turns, output: output.clone() });
        let upgrader = Rc::new(Upgrader { config: config.clone(), worker, io, factory: factory.clone() });
        async move {
            Ok(fn_service(move |(request, framed): (Request, Framed<DispatchedConnection, h1::Codec>)| {
                upgrader.clone().upgrade(request, framed)
            }))
        }
    })
}

/// A running edge.
pub struct EdgeHandle {
    addrs: Vec<SocketAddr>,
    connections: Arc<Connections>,
    places: Arc<ConnectionLimit>,
    budget: Arc<OutputBudget>,
    /// Ends idle connections and slow handshakes.
    stopping: CancellationToken,
    workers: Mutex<Option<EdgeWorkers>>,
}

impl EdgeHandle {
    /// The addresses it listens on, with the real ports.
    pub fn addrs(&self) -> &[SocketAddr] {
        &self.addrs
    }

    /// The number of open WebSocket connections.
    pub fn connections(&self) -> usize {
        self.connections.open()
    }

    /// The number of client sockets that are not WebSockets now, and of those closed at once because there were
    /// too many.
    pub fn http_sockets(&self) -> (usize, u64) {
        (self.places.taken(), self.places.refused())
    }

    /// How many connections and sockets were closed for a newcomer, because their user or address held the most.
    pub fn given_way(&self) -> u64 {
        self.connections.given_way() + self.places.given_way()
    }

    /// The bytes that wait for clients to read them, and how many clients were cut off because those were too many.
    pub fn unread_output(&self) -> (usize, u64) {
        self.budget.read()
    }

    /// The number of handshakes that wait for their turn now, and of clients that were told to try again.
    pub fn deferred_handshakes(&self) -> (usize, u64) {
        self.connections.put_off()
    }

    /// How often bytes were written to the socket of a WebSocket connection.
    pub fn socket_writes(&self) -> u64 {
        self.connections.socket_writes()
    }

    /// The maximum number of WebSocket connections.
    pub fn connections_max(&self) -> usize {
        self.connections.open_max()
    }

    /// The first step of a drain: upgrades are refused with 503; HTTP and open connections continue.
    pub fn refuse_connections(&self) {
        self.connections.stop_admitting();
    }

    /// Cancels a drain: upgrades are accepted again.
    pub fn admit_connections(&self) {
        self.connections.resume_admitting();
    }

    /// Turns each client away once, and admits it when it comes back, until [`Self::admit_connections`].
    pub fn admit_returning(&self) {
        self.connections.admit_returning();
    }

    /// Disconnects all WebSocket clients (4000) at the given rate, each after a last frame of its own, and
    /// admits no more. Returns once all close frames are queued; the clients' part of the close handshake may
    /// still be missing.
    pub async fn send_away(&self, pace: DrainPace, elsewhere: OtherNodes, goodbye: Arc<dyn LastFrameWriter>) {
        self.connections.stop_admitting();
        let mut drain = Drain::new(pace, elsewhere, Instant::now());
        let mut left = self.connections.count().await;
        while let DrainStep::SendAway { shares, respite, again_after } = drain.on_turn(&left, Instant::now())
        {
            self.connections.send_away(&shares, &goodbye, respite);
            tokio::time::sleep(again_after).await;
            // Includes connections whose handshake was still running when the drain began.
            left = self.connections.count().await;
        }
    }

    /// Accepts nothing more and closes all WebSocket connections (4000) after their queued frames. Waits up to
    /// `limit` for their close handshakes, lets running HTTP requests finish, and stops the workers. A second
    /// call waits for the first.
    ///
    /// # Errors
    /// The server ended with an error.
    pub async fn stop(&self, limit: Duration) -> io::Result<()> {
        let mut running = self.workers.lock().await;
        let Some(workers) = running.take() else { return Ok(()) };
        workers.pause().await;
        self.connections.close_all(Close::DRAINING);
        if tokio::time::timeout(limit, self.connections.wait_until_empty()).await.is_err() {
            tracing::warn!(left = self.connections.open(), "connections are cut that did not close in time");
        }
        self.stopping.cancel();
        workers.stop().await
    }
}

impl fmt::Debug for EdgeHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EdgeHandle")
            .field("addrs", &self.addrs)
            .field("connections", &self.connections())
            .finish_non_exhaustive()
    }
}
