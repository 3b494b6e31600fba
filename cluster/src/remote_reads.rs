//! Reads and feeds that need other nodes: current reads of this node's replicas, and shards for which this
//! node has no voter.

pub(crate) mod feed_confirmation;
mod feed_filter;
pub(crate) mod feed_stream;
pub(crate) mod read_barrier;
pub(crate) mod remote_feed;
pub(crate) mod remote_read;
