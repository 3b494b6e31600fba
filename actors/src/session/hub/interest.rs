//! Which hub listens to what.

use std::future::ready;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::id::{RoomId, ShardId, UserId};

use crate::session::feed_position::Positions;
use crate::session::lease::SessionLeases;

/// Identifies one hub of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct HubId(pub u32);

/// Learns which hub has listeners in which room. Called on the hubs' threads: must return at once.
pub trait Interest: Send + Sync {
    /// The hub's first session entered these rooms.
    fn gained(&self, hub: HubId, rooms: &[RoomId]);
    /// The hub's last session left the room.
    fn lost(&self, hub: HubId, room: RoomId);
    /// These rooms had these newest seqs some time before this call.
    fn offer_heads(&self, _heads: &[(RoomId, u64)]) {}
    /// A session of this user opens.
    fn user_came(&self, _user: &UserId) {}
    /// It has closed.
    fn user_left(&self, _user: &UserId) {}
    /// The leases without which sessions get no pushes; `None`: sessions never end.
    fn leases(&self) -> Option<&SessionLeases> {
        None
    }
    /// Waits until the logs of these rooms include everything that is not pushed to their current listeners.
    fn begun(&self, _rooms: Vec<RoomId>) -> BoxFuture<'static, ()> {
        ready(()).boxed()
    }
    /// Up to which position of every feed everything was delivered to the hubs.
    fn reached(&self) -> Positions {
        Positions::start(0)
    }
    /// The hubs should learn at once how far this shard's feed was delivered.
    fn ask_reach(&self, _shard: ShardId) {}
    /// The position of every feed when rooms of its shard were last looked up.
    fn looked_up_at(&self) -> Positions {
        Positions::start(0)
    }
}
