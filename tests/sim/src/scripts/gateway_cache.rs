//! Promise: a gateway's cache saves the trip to the nodes, and shows nothing that was deleted or by a right that has ended.
//! The checks are those of `visits`.

use madang_test_support::ask_until;

use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster};
use crate::visits::{Visit, VisitEnd};

scripts![
    a_cache_shows_nothing_after_a_deletion_a_ban_or_a_logout,
    a_gateway_that_is_cut_off_shows_nothing_from_its_cache_after_two_seconds,
];

fn a_cache_shows_nothing_after_a_deletion_a_ban_or_a_logout() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| visit_with_each_end(cluster, |_| {}).await)
}

fn a_gateway_that_is_cut_off_shows_nothing_from_its_cache_after_two_seconds() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        visit_with_each_end(cluster, |gateway| cluster.isolate_silently(&[gateway])).await;
    })
}

/// `strike` happens when all is cached, right before the end.
async fn visit_with_each_end(cluster: SimCluster, strike: impl Fn(&'static Machine)) {
    let [gateway] = cluster.gateways();
    for (number, end) in VisitEnd::ALL.into_iter().enumerate() {
        let visit = Visit::begin(&cluster.urls(), gateway, &number.to_string()).await;
        let steps = async {
            ask_until("the page and the file are cached", PATIENCE, async || visit.is_cached()).await;
            strike(gateway);
            visit.end(end, &cluster.running()).await;
        };
        visit.read_during(steps).await;
        cluster.heal();
    }
}
