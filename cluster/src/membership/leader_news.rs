//! Messages between nodes about which groups each of them leads.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use crate::peers::message::PeerTold;
use crate::replication::groups::Groups;
use crate::replication::known_leader::Leader;
use crate::router::ClusterRouter;

/// How often nodes repeat which groups they lead.
const TELL_EVERY: Duration = Duration::from_secs(3);

/// Records that `node` leads these groups and no others.
pub(crate) fn heard(groups: &Groups, node: u64, leads: &[u16]) {
    // The last group has the number of shards as its number.
    groups.known_shards().raise(leads.iter().copied().max().unwrap_or(0));
    for handle in groups.all() {
        if leads.contains(&handle.id().0) {
            handle.known_leader().claim(node);
        } else {
            handle.known_leader().deny(node);
        }
    }
}

/// Tells these nodes which groups this one leads.
pub(crate) fn tell(router: &ClusterRouter, nodes: impl IntoIterator<Item = u64>) {
    let led = router.groups.all().filter(|handle| handle.leader_now() == Leader::Here);
    router.peers.tell(nodes, &PeerTold::Leads(led.map(|handle| handle.id().0).collect()));
}

/// Tells all linked nodes whenever a leader changes, and every [`TELL_EVERY`]: messages can overtake each
/// other, and a node's wrong view must not last.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let Some(changed) = router.upgrade().map(|router| Arc::clone(router.groups.leaders_changed())) else {
        return;
    };
    let mut again = interval(TELL_EVERY);
    again.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = changed.notified() => {}
            _ = again.tick() => {}
        }
        let Some(router) = router.upgrade() else { return };
        tell(&router, router.peers.linked_all());
    }
}
