//! Accepts the connections of clients and serves them: on a thread for each core, or on the caller's thread.

use std::future::ready;
use std::io;
use std::net::{SocketAddr, TcpListener};
use std::time::Duration;

use actix_http::error::DispatchError;
use actix_server::{Server, ServerHandle};
use actix_service::boxed::BoxServiceFactory;
use actix_service::{Service, ServiceFactory, apply_fn_factory};
use madang_system::{BACKLOG, Socket, SocketListener};
use socket2::{Domain, Type};
use tokio::net::TcpStream;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::config::EdgeConfig;

/// The pause after a failure to accept, for example for lack of file descriptors.
const ACCEPT_AGAIN_AFTER: Duration = Duration::from_millis(500);

/// Sockets that are accepted, and that no worker has counted yet. They take open files too. Further ones wait in the kernel.
const UNCOUNTED_MAX: usize = 120;
/// With a low limit of sockets they are one of so many at most.
const UNCOUNTED_SHARE: usize = 8;

/// Makes the service of one worker and address, which serves a connection to its end.
pub(super) type WorkerService = BoxServiceFactory<(), Socket, (), DispatchError, ()>;

/// The workers of a running edge.
pub(super) struct EdgeWorkers {
    acceptor: Acceptor,
    /// A task for each connection that speaks HTTP.
    tasks: TaskTracker,
    end_within: Duration,
}

enum Acceptor {
    Threads { server: ServerHandle, running: JoinHandle<io::Result<()>> },
    Tasks { paused: CancellationToken },
}

impl EdgeWorkers {
    /// Opens the ports, and answers their addresses. `service` is called on each worker's thread.
    pub(super) fn start(
        config: &EdgeConfig,
        service: impl Fn(SocketAddr) -> WorkerService + Send + Clone + 'static,
    ) -> io::Result<(Vec<SocketAddr>, Self)> {
        if config.workers == 0 || madang_system::is_simulated() {
            return Self::tasks(config, service);
        }
        let tasks = TaskTracker::new();
        let workers = config.workers.min(512);
        let uncounted_max = UNCOUNTED_MAX.min(config.sockets_max / UNCOUNTED_SHARE);
        let mut addrs = Vec::new();
        let mut builder = Server::build()
            .workers(workers)
            // For the server a connection ends once a worker has counted it, and has given it a task.
            .max_concurrent_connections((uncounted_max / workers).max(1))
            .shutdown_timeout(config.http_drain_timeout.as_secs())
            .disable_signals();
        for addr in &config.listen {
            let listener = bind(*addr)?;
            let (addr, service) = (listener.local_addr()?, service.clone());
            addrs.push(addr);
            let tasks = tasks.clone();
            builder = builder.listen(format!("madang-{addr}"), listener, move || {
                let tasks = tasks.clone();
                apply_fn_factory(service(addr), move |stream: TcpStream, service| {
                    drop(tasks.spawn_local(service.call(stream.into())));
                    ready(Ok::<_, DispatchError>(()))
                })
            })?;
        }
        let server = builder.run();
        let handle = server.handle();
        let running = tokio::spawn(config.supervisor.clone().vital("port for clients", server));
        let acceptor = Acceptor::Threads { server: handle, running };
        Ok((addrs, Self { acceptor, tasks, end_within: config.http_drain_timeout }))
    }

    fn tasks(
        config: &EdgeConfig,
        service: impl Fn(SocketAddr) -> WorkerService,
    ) -> io::Result<(Vec<SocketAddr>, Self)> {
        let (paused, tasks) = (CancellationToken::new(), TaskTracker::new());
        let mut addrs = Vec::new();
        for addr in &config.listen {
            let mut listener = SocketListener::bind(*addr)?;
            let addr = SocketAddr::new(addr.ip(), listener.local_addr()?.port());
            let made = service(addr).new_service(());
            addrs.push(addr);
            let (paused, connections) = (paused.clone(), tasks.clone());
            tasks.spawn_local(config.supervisor.clone().vital("port for clients", async move {
                let Ok(service) = made.await else { return };
                while let Some(accepted) = paused.run_until_cancelled(listener.accept()).await {
                    match accepted {
                        Ok((socket, _)) => drop(connections.spawn_local(service.call(socket))),
                        Err(error) => {
                            tracing::warn!(%error, "cannot accept a connection, trying again");
                            tokio::time::sleep(ACCEPT_AGAIN_AFTER).await;
                        }
                    }
                }
            }));
        }
        Ok((
            addrs,
            Self { acceptor: Acceptor::Tasks { paused }, tasks, end_within: config.http_drain_timeout },
        ))
    }

    /// Accepts nothing more.
    pub(super) async fn pause(&self) {
        match &self.acceptor {
            Acceptor::Threads { server, .. } => server.pause().await,
            Acceptor::Tasks { paused } => paused.cancel(),
        }
    }

    /// Lets running requests finish, for a limited time, and ends.
    pub(super) async fn stop(self) -> io::Result<()> {
        self.tasks.close();
        let _ = tokio::time::timeout(self.end_within, self.tasks.wait()).await;
        let Acceptor::Threads { server, running } = self.acceptor else { return Ok(()) };
        server.stop(true).await;
        running.await.map_err(io::Error::other)?
    }
}

fn bind(addr: SocketAddr) -> io::Result<TcpListener> {
    let socket = socket2::Socket::new(Domain::for_address(addr), Type::STREAM, None)?;
    // A restarted node must not wait until its old connections time out.
    socket.set_reuse_address(true)?;
    socket.bind(&addr.into())?;
    socket.listen(BACKLOG.cast_signed())?;
    Ok(socket.into())
}
