//! Sends raft requests over the links. Snapshots use the bulk lane, at a limited rate, and entries the log lane.
//! So heartbeats and votes wait behind neither.

use std::num::NonZeroU32;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use madang_link::{Lane, PeerLinks};
use madang_model::GroupId;
use madang_rules::replica_id::ReplicaId;
use parking_lot::RwLock;

use super::message::number;
use super::settings::PeerLimits;
use crate::replication::raft::{PeerTransport, RaftCall, TransportAnswer, TransportError};

/// The number of bytes before the request.
const HEAD_BYTES: usize = 11;
/// The unit in which the rate of snapshots is limited.
const PACE_UNIT_BYTES: usize = 1024;

/// Sends raft requests over the links.
pub(crate) struct LinkTransport {
    links: PeerLinks,
    limits: Arc<PeerLimits>,
    pace: RwLock<Arc<SnapshotPace>>,
}

impl LinkTransport {
    pub(crate) fn new(links: PeerLinks, limits: Arc<PeerLimits>, bytes_per_second: u64) -> Self {
        Self { links, limits, pace: RwLock::new(Arc::new(SnapshotPace::new(bytes_per_second))) }
    }

    /// Sets how many bytes a second snapshots may take.
    pub(crate) fn set_pace(&self, bytes_per_second: u64) {
        *self.pace.write() = Arc::new(SnapshotPace::new(bytes_per_second));
    }
}

impl PeerTransport for LinkTransport {
    fn call(
        &self,
        to: ReplicaId,
        group: GroupId,
        call: RaftCall,
        request: Bytes,
        timeout: Duration,
    ) -> TransportAnswer {
        let node = to.node();
        let answer =
            self.links.request(node, lane(call), number::RAFT, envelope(group, call, to, &request), timeout);
        Box::pin(async move { answer.await.map_err(|error| TransportError { node, why: error.to_string() }) })
    }

    fn post(&self, to: ReplicaId, group: GroupId, call: RaftCall, request: Bytes) {
        // It may be lost.
        let _ = self.links.post(to.node(), lane(call), number::RAFT, envelope(group, call, to, &request));
    }

    fn pace(&self, bytes: usize) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        let pace = Arc::clone(&self.pace.read());
        Box::pin(async move {
            for units in portions(bytes, pace.per_second) {
                // Never more than the limiter lets through at once.
                let _ = pace.limiter.until_n_ready(units).await;
            }
        })
    }

    fn patience(&self, node: u64) -> Option<Duration> {
        self.limits.patience(node)
    }
}

fn lane(call: RaftCall) -> Lane {
    match call {
        RaftCall::Snapshot => Lane::Bulk,
        // The next leader needs the entries first.
        RaftCall::Append | RaftCall::Transfer => Lane::Log,
        RaftCall::Heartbeat | RaftCall::Vote | RaftCall::PreVote => Lane::Raft,
    }
}

/// How fast snapshots may be sent.
struct SnapshotPace {
    limiter: DefaultDirectRateLimiter,
    /// In units of [`PACE_UNIT_BYTES`].
    per_second: NonZeroU32,
}

impl SnapshotPace {
    fn new(bytes_per_second: u64) -> Self {
        let units = bytes_per_second / PACE_UNIT_BYTES as u64;
        let per_second = NonZeroU32::new(u32::try_from(units).unwrap_or(u32::MAX)).unwrap_or(NonZeroU32::MIN);
        Self { limiter: RateLimiter::direct(Quota::per_second(per_second)), per_second }
    }
}

/// The units of a part, in portions that the limiter can let through at once: those of a second at most.
fn portions(bytes: usize, per_second: NonZeroU32) -> impl Iterator<Item = NonZeroU32> {
    let mut left = u32::try_from(bytes.div_ceil(PACE_UNIT_BYTES)).unwrap_or(u32::MAX);
    std::iter::from_fn(move || {
        let portion = NonZeroU32::new(left.min(per_second.get()))?;
        left -= portion.get();
        Some(portion)
    })
}

/// The bytes of a request: `[group u16 BE][call u8][replica u64 BE][request]`.
fn envelope(group: GroupId, call: RaftCall, to: ReplicaId, request: &[u8]) -> Bytes {
    let mut bytes = BytesMut::with_capacity(HEAD_BYTES + request.len());
    bytes.put_u16(group.0);
    bytes.put_u8(call.number());
    bytes.put_u64(to.raw());
    bytes.put_slice(request);
    bytes.freeze()
}

/// A decoded request.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RaftEnvelope {
    pub(crate) group: GroupId,
    pub(crate) call: RaftCall,
    /// The replica that the sender wants to reach.
    pub(crate) to: ReplicaId,
    pub(crate) request: Bytes,
}

/// Decodes what `envelope` encoded. `None`: it is not a raft request.
pub(crate) fn open_envelope(bytes: &Bytes) -> Option<RaftEnvelope> {
    let mut head = bytes.get(..HEAD_BYTES)?;
    let (group, call, to) = (GroupId(head.get_u16()), head.get_u8(), ReplicaId::from_raw(head.get_u64()));
    Some(RaftEnvelope { group, call: RaftCall::from_number(call)?, to, request: bytes.slice(HEAD_BYTES..) })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn golden_bytes_of_an_envelope() {
        let to = ReplicaId::new(3, 7);
        let bytes = envelope(GroupId(0x0102), RaftCall::PreVote, to, b"raft");
        assert_eq!(bytes.as_ref(), b"\x01\x02\x03\0\0\0\0\0\x07\0\x03raft");
    }

    #[test]
    fn a_part_larger_than_the_limit_of_a_second_waits_for_all_of_its_seconds() {
        let portions = |bytes, per_second| {
            let per_second = NonZeroU32::new(per_second).unwrap();
            super::portions(bytes, per_second).map(NonZeroU32::get).collect::<Vec<_>>()
        };
        assert_eq!(portions(0, 4), [0_u32; 0]);
        assert_eq!(portions(2_049, 4), [3]);
        assert_eq!(portions(9 * PACE_UNIT_BYTES, 4), [4, 4, 1]);
    }

    proptest! {
        #[test]
        fn an_envelope_comes_back_and_arbitrary_bytes_do_no_harm(group: u16, to: u64, bytes: Vec<u8>) {
            let (group, to, call) = (GroupId(group), ReplicaId::from_raw(to), RaftCall::Append);
            let opened = open_envelope(&envelope(group, call, to, &bytes));
            prop_assert_eq!(opened, Some(RaftEnvelope { group, call, to, request: bytes.clone().into() }));
            let _ = open_envelope(&Bytes::from(bytes));
        }
    }
}
