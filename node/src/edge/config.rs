//! The options of the edge. The configuration has already checked them.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use madang_supervision::TaskSupervisor;

use super::handshake_rate::ConnectionAdmission;
use super::tls::Tls;
use crate::client::{TrustedProxies, WebOrigin};

/// Allowed origins that change while the node runs.
pub trait Origins: fmt::Debug + Send + Sync {
    /// Whether pages of this origin may connect. Called for each connection, so it must return at once.
    fn has(&self, origin: &WebOrigin) -> bool;
}

/// Called by each thread that takes a turn of requests, with the time until the next turn. It must return at once.
#[derive(Clone)]
pub struct TurnListener(pub Arc<dyn Fn(Duration) + Send + Sync>);

impl fmt::Debug for TurnListener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TurnListener")
    }
}

/// Limits and addresses of the edge.
#[derive(Debug, Clone)]
pub struct EdgeConfig {
    /// The addresses to listen on; port 0 picks a free one.
    pub listen: Vec<SocketAddr>,
    /// TLS for clients; `None`: connections are plain.
    pub tls: Option<Arc<Tls>>,
    /// Worker threads. 0: connections are local tasks of the caller's thread.
    pub workers: usize,
    /// The maximum number of WebSocket connections.
    pub connections_max: usize,
    /// The maximum number of client sockets, of WebSockets and HTTP together. Further ones are closed at once.
    pub sockets_max: usize,
    /// The rate at which WebSocket connections are admitted.
    pub admission: ConnectionAdmission,
    /// The time between the turns in which a busy node takes requests. Zero: it takes each at once.
    pub request_turn: Duration,
    /// A burst of more requests than this makes a node busy. 0: it always is.
    pub busy_after_requests: u32,
    /// Who is told of the turns.
    pub turn_listener: Option<TurnListener>,
    /// The longest message in bytes, all fragments together.
    pub frame_bytes_max: usize,
    /// The most bytes that may wait for one connection; with more, the client is closed as a slow reader.
    pub outbound_bytes_max: usize,
    /// The same for all connections and responses together; with more, the slowest readers are cut off.
    pub unread_bytes_max: usize,
    /// The kernel's send buffer for one connection (`SO_SNDBUF`). A larger one only hides slow readers.
    pub send_buffer_bytes: usize,
    /// Origins other than the node's own whose pages may connect, like `https://chat.example.com`.
    pub allowed_origins: Vec<WebOrigin>,
    /// Origins of the pages that other nodes of the cluster serve.
    pub peer_origins: Option<Arc<dyn Origins>>,
    /// The proxies whose forwarding headers are trusted.
    pub trusted_proxies: TrustedProxies,
    /// How long to wait for the peer's part of the close handshake.
    pub close_timeout: Duration,
    /// How long the head of a request may take to arrive.
    pub request_head_timeout: Duration,
    /// How long an idle HTTP connection stays open.
    pub keep_alive: Duration,
    /// How long an HTTP response may take to begin after the whole request has arrived.
    pub answer_timeout: Duration,
    /// How long shutdown waits for running HTTP requests.
    pub http_drain_timeout: Duration,
    /// Supervises the tasks of the whole node.
    pub supervisor: TaskSupervisor,
}

impl EdgeConfig {
    /// The longest time an HTTP connection may go without a write: idle time, head, body, and the start of the
    /// response. A client that accepts nothing for so long has stopped reading.
    pub(super) fn http_write_timeout(&self) -> Duration {
        self.keep_alive + 2 * self.request_head_timeout + self.answer_timeout
    }

    /// Whether pages of an origin other than the node's own may connect.
    pub(super) fn allows(&self, origin: &WebOrigin) -> bool {
        self.allowed_origins.contains(origin)
            || self.peer_origins.as_ref().is_some_and(|peers| peers.has(origin))
    }
}

impl Default for EdgeConfig {
    fn default() -> Self {
        Self {
            listen: vec![SocketAddr::from(([127, 0, 0, 1], 0))],
            tls: None,
            supervisor: TaskSupervisor::default(),
            workers: 2,
            connections_max: 50_000,
            sockets_max: 60_000,
            admission: ConnectionAdmission::default(),
            request_turn: Duration::ZERO,
            busy_after_requests: super::request_turns::AHEAD_NEEDED,
            turn_listener: None,
            frame_bytes_max: 64 * 1024,
            outbound_bytes_max: 256 * 1024,
            unread_bytes_max: 256 * 1024 * 1024,
            send_buffer_bytes: 64 * 1024,
            allowed_origins: Vec::new(),
            peer_origins: None,
            trusted_proxies: TrustedProxies::default(),
            close_timeout: Duration::from_secs(3),
            request_head_timeout: Duration::from_secs(5),
            keep_alive: Duration::from_secs(15),
            answer_timeout: Duration::from_secs(60),
            http_drain_timeout: Duration::from_secs(5),
        }
    }
}
