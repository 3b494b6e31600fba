//! Which nodes hold which shard, how replicas and leadership move between them, and how shards are split.

pub(crate) mod controller;
pub(crate) mod drain;
pub(crate) mod full_disks;
pub(crate) mod leftovers;
pub mod ring;
pub(crate) mod split;
pub(crate) mod split_room;
