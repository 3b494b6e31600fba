//! An event's way up, from a shard to this node's threads.
//!
//! One [`dispatcher`] actor for each shard receives the shard's feed (`subscription`), encodes each event once and sends it to
//! the hubs that listen to its room. The feed also says which sessions have ended ([`session_ends`]), and for how long what a
//! gateway has cached is valid ([`cache_validity`]). `newest_events` is the cache of a room's last events, for gateways and
//! room actors. [`connected_devices`] asks who is connected where.

pub mod cache_validity;
pub mod connected_devices;
pub mod dispatcher;
pub(crate) mod newest_events;
pub mod session_ends;
mod subscription;
