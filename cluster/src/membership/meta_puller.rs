//! How a gateway follows META without a replica of it: it long-polls every linked data node, so that one which is cut off
//! from the others cannot hold it back. Each request describes the gateway, and each response lists the others.

use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use madang_link::Lane;
use madang_rules::meta::MetaRow;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::members::Membership;
use crate::error::ClusterError;
use crate::peers::gateways::{GatewayInfo, digest};
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::router::ClusterRouter;

/// How long a node holds a request while there is no news. A gateway's load is reported this often.
const NEWS_WITHIN: Duration = Duration::from_secs(2);
/// How long a request may be ahead of the news that its link is usable.
const LINKED_WITHIN: Duration = Duration::from_secs(1);
/// How long a gateway waits for a response.
const RESPONSE_WITHIN: Duration = Duration::from_secs(6);
/// The pause after a request that failed.
const AGAIN_AFTER: Duration = Duration::from_millis(200);

/// Runs until the cluster stops. All requests begin anew when the links or the gateway's description change.
pub(crate) async fn run(membership: Weak<Membership>, stop: CancellationToken) {
    let Some(peers) = membership.upgrade().map(|membership| Arc::clone(&membership.router.peers)) else {
        return;
    };
    let (mut linked, mut own) = (peers.watch_linked(), peers.gateways.own.subscribe());
    drop(peers);
    loop {
        own.mark_unchanged();
        let nodes = linked.borrow_and_update().clone();
        tokio::select! {
            () = stop.cancelled() => return,
            _ = join_all(nodes.iter().map(|node| follow(&membership, *node))), if !nodes.is_empty() => return,
            changed = linked.changed() => if changed.is_err() { return },
            changed = own.changed() => if changed.is_err() { return },
        }
    }
}

async fn follow(membership: &Weak<Membership>, node: u64) {
    while let Some(membership) = membership.upgrade() {
        if let Err(error) = pull(&membership, node).await {
            tracing::debug!(node, %error, "a node does not send META's state");
            drop(membership);
            sleep(AGAIN_AFTER).await;
        }
    }
}

async fn pull(membership: &Membership, node: u64) -> Result<(), ClusterError> {
    let (router, peers) = (&membership.router, &membership.router.peers);
    let known = peers.gateways.listed.read().get(&node).map_or(0, digest);
    let sender = Box::new(peers.gateways.own.borrow().clone());
    let request = PeerRequest::FollowMeta { version: router.meta.now().version, digest: known, sender };
    let (row, gateways) = match peers.ask_on(Lane::Bulk, node, request, RESPONSE_WITHIN).await? {
        PeerAnswer::Meta { row, gateways } => (row, gateways),
        other => return Err(other.misfit()),
    };
    if let Some(row) = row {
        take(membership, *row);
    }
    // Locked first, so that a link that breaks now leaves nothing behind.
    let mut listed = peers.gateways.listed.write();
    if peers.is_linked(node) {
        listed.insert(node, gateways);
    }
    Ok(())
}

/// Carries out META's state on a gateway, unless it has a newer one.
pub(crate) fn take(membership: &Membership, row: MetaRow) {
    let router = &membership.router;
    router.peers.links().need_version(row.format_version());
    router.groups.known_shards().raise(row.shards);
    router.meta.update(&Arc::new(row));
    membership.update_links();
}

/// Serves a gateway's [`PeerRequest::FollowMeta`].
pub(crate) async fn serve(
    router: &ClusterRouter,
    sender: GatewayInfo,
    version: u64,
    known: u64,
) -> PeerAnswer {
    let (id, peers) = (sender.gateway, &router.peers);
    let mut links = peers.watch_linked_all();
    let _ = timeout(LINKED_WITHIN, links.wait_for(|linked| linked.contains(&id))).await.is_ok();
    peers.gateways.linked.send_if_modified(|all| {
        let before = digest(all);
        // Under the lock, so that a link that breaks now leaves nothing behind.
        if links.borrow().contains(&id) {
            all.insert(id, sender);
        }
        digest(all) != before
    });
    let (mut meta, mut gateways) = (router.meta.watch(), peers.gateways.linked.subscribe());
    tokio::select! {
        _ = async { meta.wait_for(|row| row.version > version).await.is_ok() } => {}
        _ = async { gateways.wait_for(|all| digest(all) != known).await.is_ok() } => {}
        () = sleep(NEWS_WITHIN) => {}
    }
    let (row, gateways) = (router.meta.now(), peers.gateways.linked.borrow().clone());
    PeerAnswer::Meta { row: (row.version > version).then(|| Box::new(MetaRow::clone(&row))), gateways }
}
