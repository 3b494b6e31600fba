//! The metrics of the clients' connections.

use super::{counter, gauge, number};
use crate::edge::EdgeHandle;
use crate::telemetry::collector::MetricRow;

/// The counters of the edge.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct EdgeMetrics {
    connections: u64,
    visitors: u64,
    refused: u64,
    waiting: u64,
    put_off: u64,
    socket_writes: u64,
    given_way: u64,
    unread_bytes: u64,
    cut_off: u64,
}

impl EdgeMetrics {
    pub(super) fn of(edge: &EdgeHandle) -> Self {
        let (waiting, put_off) = edge.deferred_handshakes();
        let (visitors, refused) = edge.http_sockets();
        let (unread_bytes, cut_off) = edge.unread_output();
        Self {
            connections: number(edge.connections()),
            visitors: number(visitors),
            refused,
            waiting: number(waiting),
            put_off,
            socket_writes: edge.socket_writes(),
            given_way: edge.given_way(),
            unread_bytes: number(unread_bytes),
            cut_off,
        }
    }
}

pub(super) const EDGE: &[MetricRow<EdgeMetrics>] = &[
    gauge("connections", "Open WebSocket connections, and those that wait to be", |door| door.connections),
    gauge("http_connections", "Open connections of clients that are no WebSockets", |door| door.visitors),
    counter(
        "connections_refused",
        "Connections closed at once, since clients had as many open as they may",
        |door| door.refused,
    ),
    counter(
        "connections_displaced",
        "Connections closed for a newcomer, since their user or address held the most",
        |door| door.given_way,
    ),
    gauge("unread_output_bytes", "What waits for clients to read it", |door| door.unread_bytes),
    counter(
        "slow_readers_cut_off",
        "Clients disconnected because too much waited for all clients together",
        |door| door.cut_off,
    ),
    gauge("handshakes_waiting", "WebSocket handshakes that wait for their turn", |door| door.waiting),
    counter("handshakes_put_off", "WebSocket handshakes refused, with a time to retry", |door| door.put_off),
    counter(
        "socket_writes",
        "Writes to the sockets of WebSocket clients, each of one or more frames",
        |door| door.socket_writes,
    ),
];
