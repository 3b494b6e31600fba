//! Sends clients to other nodes: when the node stops, when its state in META is draining or leaving, and when it
//! cannot serve ([`unready`]).

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_cluster::{ClientLoad, Cluster, Leader};
use madang_rules::meta::{MetaRow, NodeState};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::unready;
use crate::config;
use crate::edge::{DrainPace, EdgeHandle};
use crate::nodes::Directory;
use crate::session::DrainPush;
use crate::telemetry::{Readiness, Ready};

/// How often the other nodes are told the number of clients.
const TELL_LOAD_EVERY: Duration = Duration::from_secs(2);

/// Sends the node's clients away. Clones share the same edge.
#[derive(Clone)]
pub(super) struct ClientDrain {
    edge: Arc<EdgeHandle>,
    directory: Directory,
    per_second: u32,
    limit: Duration,
}

impl ClientDrain {
    pub(super) fn new(edge: Arc<EdgeHandle>, directory: Directory, config: &config::Drain) -> Self {
        Self {
            edge,
            directory,
            per_second: config.connections_per_second,
            limit: Duration::from_millis(config.limit_ms),
        }
    }

    /// The time limit of a whole drain.
    pub(super) fn limit(&self) -> Duration {
        self.limit
    }

    /// Stops admitting connections and closes all open ones, evenly until `deadline`.
    pub(super) async fn send_clients_away(&self, deadline: Instant) {
        self.send_away(self.directory.clone(), deadline.saturating_duration_since(Instant::now())).await;
    }

    /// The same within the time limit, to these nodes.
    pub(super) async fn send_clients_to(&self, nodes: BTreeSet<u64>) {
        self.send_away(self.directory.of_nodes(nodes), self.limit).await;
    }

    /// Admits the clients that come back after they were turned away.
    pub(super) fn admit_returning(&self) {
        self.edge.admit_returning();
    }

    /// Admits all clients again.
    pub(super) fn admit_all(&self) {
        self.edge.admit_connections();
    }

    async fn send_away(&self, to: Directory, within: Duration) {
        let goodbye = DrainPush::new(to);
        let (clients, elsewhere) = (self.edge.connections(), goodbye.elsewhere());
        tracing::info!(clients, ?elsewhere, "sending the clients away");
        let pace = DrainPace { per_second: self.per_second, within };
        self.edge.send_away(pace, elsewhere, Arc::new(goodbye)).await;
    }
}

/// Whether the node has to be drained, by its state in META.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DrainWanted {
    Yes,
    No,
}

impl DrainWanted {
    /// `said` is the node's state in META and the time since when it holds. A node that stops also sets itself
    /// to draining, and stays so until META knows that it is back. So a state from before the start of this
    /// process does not count.
    fn of(said: Option<(NodeState, u64)>, started_ms: u64) -> Self {
        match said {
            Some((NodeState::Leaving | NodeState::Gone, _)) => Self::Yes,
            Some((NodeState::Draining, since_ms)) if since_ms > started_ms => Self::Yes,
            _ => Self::No,
        }
    }
}

/// Drains this node when an operator drains it or makes it leave the cluster, and serves again when the drain
/// is cancelled. In between it follows the readiness. `started_ms` is the start of this process in milliseconds since 1970.
pub(super) async fn follow(
    cluster: Cluster,
    farewell: ClientDrain,
    readiness: Readiness,
    started_ms: u64,
    stop: CancellationToken,
) {
    let me = cluster.node_id();
    let drains = |wanted: DrainWanted| {
        let mut meta = cluster.meta();
        let of = move |row: &MetaRow| {
            DrainWanted::of(row.nodes.get(&me).map(|node| (node.state, node.since_ms)), started_ms)
        };
        async move { meta.wait_for(|row| of(row) == wanted).await.is_ok() }
    };
    let turns = async {
        loop {
            tokio::select! {
                wanted = drains(DrainWanted::Yes) => if !wanted { return },
                never = unready::follow(&cluster, &farewell, &readiness) => match never {},
            }
            tracing::info!("an operator drains this node");
            readiness.set(Ready::Draining);
            let drained = async {
                let deadline = Instant::now() + farewell.limit();
                let _ = timeout(farewell.limit(), wait_until_nothing_is_led(&cluster)).await;
                farewell.send_clients_away(deadline).await;
                std::future::pending::<()>().await;
            };
            tokio::select! {
                () = drained => {}
                called_off = drains(DrainWanted::No) => if !called_off { return },
            }
            tracing::info!("the drain was called off: this node serves again");
            farewell.admit_all();
            readiness.serve_again();
        }
    };
    let _ = stop.run_until_cancelled(turns).await;
}

/// Regularly tells the other nodes how many clients are connected.
pub(super) async fn report_load(cluster: Cluster, edge: Arc<EdgeHandle>, stop: CancellationToken) {
    let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let clients_max = count(edge.connections_max());
    let turns = async {
        loop {
            cluster.tell_load(ClientLoad { clients: count(edge.connections()), clients_max });
            tokio::time::sleep(TELL_LOAD_EVERY).await;
        }
    };
    let _: Option<()> = stop.run_until_cancelled(turns).await;
}

/// Waits until the controller has moved all leaderships to other nodes.
async fn wait_until_nothing_is_led(cluster: &Cluster) {
    let mut waited_for = None;
    // A shard that is split off meanwhile begins with the leader of its parent.
    while waited_for != Some(cluster.slots()) {
        let slots = *waited_for.insert(cluster.slots());
        let leaders = slots.all().filter_map(|shard| cluster.leader(shard).ok());
        join_all(leaders.map(|mut leader| async move {
            // An error means that the shard is closed, so it has no leader here.
            let _ = leader.wait_for(|leader| *leader != Leader::Here).await;
        }))
        .await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_last_stop_left_is_no_wish() {
        let said = |state, since_ms| DrainWanted::of(Some((state, since_ms)), 1_000);
        assert_eq!(said(NodeState::Draining, 900), DrainWanted::No);
        assert_eq!(said(NodeState::Draining, 1_100), DrainWanted::Yes);
        assert_eq!(said(NodeState::Leaving, 900), DrainWanted::Yes, "that goes on after a restart");
        assert_eq!(said(NodeState::Gone, 1_100), DrainWanted::Yes, "it has left, and does not serve again");
        assert_eq!(said(NodeState::Up, 1_100), DrainWanted::No);
        assert_eq!(DrainWanted::of(None, 1_000), DrainWanted::No);
    }
}
