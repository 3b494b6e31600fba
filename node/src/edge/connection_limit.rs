//! Limits the number of client sockets. They share the process's limit of open files with the database, which
//! shuts the node down if it cannot open one. So sockets above the limit are closed right after they are
//! accepted, unless an address that holds more sockets gives way.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use futures_util::future::AbortHandle;
use madang_service::shares::{HeldPlace, ShareHolder, ShareLedger};
use parking_lot::Mutex;

use crate::client::counted_address;

/// Sockets beyond the limit: those that have given way, and that their threads have yet to close.
const LEAVING_MAX: usize = 16;

/// The socket limit of a node.
#[derive(Debug)]
pub(super) struct ConnectionLimit {
    max: usize,
    /// Sockets that are not WebSockets: TLS handshakes and HTTP connections.
    taken: AtomicUsize,
    places: Mutex<ShareLedger<AbortHandle>>,
    refused: AtomicU64,
    given_way: AtomicU64,
}

impl ConnectionLimit {
    pub(super) fn new(max: usize) -> Arc<Self> {
        let (taken, places, refused, given_way) = Default::default();
        Arc::new(Self { max, taken, places, refused, given_way })
    }

    /// Takes a permit for a socket that was just accepted from `peer`, and that `connection` closes. `websockets` is the number
    /// of open WebSockets, which are counted elsewhere.
    pub(super) fn take(
        self: &Arc<Self>,
        peer: IpAddr,
        connection: AbortHandle,
        websockets: usize,
    ) -> Option<ConnectionPermit> {
        let holder = ShareHolder::address(counted_address(peer));
        let mut places = self.places.lock();
        if places.held().saturating_add(websockets) >= self.max {
            let may_leave = self.taken().saturating_sub(places.held()) < LEAVING_MAX;
            let Some(displaced) = may_leave.then(|| places.make_room_for(holder)).flatten() else {
                self.count_refusal();
                return None;
            };
            self.given_way.fetch_add(1, Ordering::Relaxed);
            displaced.abort();
        }
        self.taken.fetch_add(1, Ordering::AcqRel);
        let place = places.add(holder, connection.clone());
        Some(ConnectionPermit { limit: Arc::clone(self), place, connection })
    }

    pub(super) fn given_way(&self) -> u64 {
        self.given_way.load(Ordering::Relaxed)
    }

    pub(super) fn taken(&self) -> usize {
        self.taken.load(Ordering::Relaxed)
    }

    pub(super) fn refused(&self) -> u64 {
        self.refused.load(Ordering::Relaxed)
    }

    fn count_refusal(&self) {
        if self.refused.fetch_add(1, Ordering::Relaxed) == 0 {
            let max = self.max;
            tracing::warn!(max, "clients have as many sockets open as they may: more are closed at once");
        }
    }
}

/// A permit for one socket; dropping it returns it.
#[derive(Debug)]
pub(super) struct ConnectionPermit {
    limit: Arc<ConnectionLimit>,
    place: HeldPlace,
    /// Closes the socket.
    pub(super) connection: AbortHandle,
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        self.limit.places.lock().remove(self.place);
        self.limit.taken.fetch_sub(1, Ordering::AcqRel);
    }
}
