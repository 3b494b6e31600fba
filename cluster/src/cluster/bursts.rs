//! Lets the commands of a burst of requests share a raft entry.

use std::sync::Arc;
use std::time::Duration;

use super::Cluster;

impl Cluster {
    /// A function to call whenever this node takes a burst of requests, with the time until the next one.
    pub fn burst_listener(&self) -> Arc<dyn Fn(Duration) + Send + Sync> {
        let turns = Arc::clone(&self.parts.router.groups.resources().turns);
        Arc::new(move |next_in| turns.burst_begins(next_in))
    }
}
