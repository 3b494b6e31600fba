//! Counters of the links. The layer that serves metrics takes a snapshot when it is queried.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// A snapshot of the counters, since this node started to listen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LinkMeters {
    /// The raft lane, with the traffic of the log lane.
    pub raft: LaneMeters,
    /// The bulk lane.
    pub bulk: LaneMeters,
    /// Connections that this node refused with a reason: wrong secret, other cluster, unknown node …
    pub refused_handshakes: u64,
    /// Connections closed during the handshake, because of a timeout or invalid bytes.
    pub broken_handshakes: u64,
    /// Connections closed at once, since too many handshakes were running.
    pub refused_connections: u64,
    /// Client requests answered.
    pub asks: u64,
}

/// The counters of one lane, over all peers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LaneMeters {
    /// Bytes written to links.
    pub sent_bytes: u64,
    /// Bytes read from links.
    pub received_bytes: u64,
    /// Requests, answers and messages sent.
    pub sent_envelopes: u64,
    /// Requests, answers and messages received.
    pub received_envelopes: u64,
    /// Links established.
    pub links: u64,
    /// Links established to a peer that was linked before.
    pub reconnects: u64,
    /// Requests, messages and answers rejected because a queue was full, here or at the peer.
    pub overloads: u64,
}

/// A counter that only grows.
#[derive(Debug, Default)]
pub(super) struct Counter(AtomicU64);

impl Counter {
    pub(super) fn add(&self, more: usize) {
        // No other memory access depends on it.
        self.0.fetch_add(more as u64, Ordering::Relaxed);
    }

    pub(super) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// The counters of a lane.
#[derive(Debug, Default)]
pub(super) struct LaneCounters {
    pub(super) sent_bytes: Counter,
    pub(super) received_bytes: Counter,
    pub(super) sent_envelopes: Counter,
    pub(super) received_envelopes: Counter,
    pub(super) links: Counter,
    pub(super) reconnects: Counter,
    pub(super) overloads: Counter,
}

/// All counters of the links.
#[derive(Debug, Default)]
pub(super) struct LinkCounters {
    pub(super) raft: Arc<LaneCounters>,
    pub(super) bulk: Arc<LaneCounters>,
    pub(super) refused_handshakes: Counter,
    pub(super) broken_handshakes: Counter,
    pub(super) refused_connections: Counter,
    pub(super) asks: Counter,
}

impl LinkCounters {
    pub(super) fn snapshot(&self) -> LinkMeters {
        let lane = |counters: &LaneCounters| LaneMeters {
            sent_bytes: counters.sent_bytes.get(),
            received_bytes: counters.received_bytes.get(),
            sent_envelopes: counters.sent_envelopes.get(),
            received_envelopes: counters.received_envelopes.get(),
            links: counters.links.get(),
            reconnects: counters.reconnects.get(),
            overloads: counters.overloads.get(),
        };
        LinkMeters {
            raft: lane(&self.raft),
            bulk: lane(&self.bulk),
            refused_handshakes: self.refused_handshakes.get(),
            broken_handshakes: self.broken_handshakes.get(),
            refused_connections: self.refused_connections.get(),
            asks: self.asks.get(),
        }
    }
}
