//! The section of a node without data.

use super::GIB;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// A gateway holds the connections of clients, and no data. It joins the cluster of `peer.seeds` by itself, and is
    /// forgotten when it stops.
    GatewaySettings = "gateway" {
        /// Whether this node is a gateway, as with `madang serve --gateway`. It needs `peer.seeds` and the cluster's
        /// secret. It keeps only temporary files in `node.data_dir`, and deletes them when it starts.
        enabled: bool = false, ValueShape::Flag, Restart, Machine;
        /// The id of the only cluster that this gateway may join, as `madang status --json` shows it. Empty: it joins the
        /// cluster of its seeds.
        cluster_id: String = String::new(), ValueShape::Text("id"), Restart, Machine;
        /// The memory limit for the newest pages of rooms, files and pictures that a gateway caches. 0: no cache.
        cache_bytes: usize = 256 * 1024 * 1024, number("bytes", 0, 64 * GIB), Restart, Machine;
    }
}
