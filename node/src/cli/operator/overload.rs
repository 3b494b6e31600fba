//! How busy the nodes are, and which nodes and gateways refuse requests, for `madang status`.

use std::collections::BTreeMap;

use madang_cluster::Overview;

use super::backlogs::ask_each;
use super::contact::OperatorContact;
use crate::admission::{OverloadReport, OverloadReports, Remedy};

/// From this load on, a node has little room for a peak, or for the share of another that fails.
const GROW_FROM_PERCENT: u8 = 60;

/// By node id. A node that does not respond is missing.
pub(super) type NodeLoads = BTreeMap<u64, u8>;

/// How busy each node is, and the reports of those that refuse.
pub(super) async fn of_all_nodes(
    contact: &OperatorContact,
    overview: &Overview,
) -> (NodeLoads, OverloadReports) {
    let reports = ask_each(overview, async |peer| contact.overload_at(peer).await.ok()).await;
    let own = |(node, reports): (&u64, &Option<OverloadReports>)| {
        Some((*node, reports.as_ref()?.get(node)?.busy_percent))
    };
    let loads = reports.iter().filter_map(own).collect();
    (loads, reports.into_values().flatten().flatten().filter(|(_, report)| report.needs.is_some()).collect())
}

/// One line for all nodes.
pub(super) fn loads_text(loads: &NodeLoads) -> String {
    let each: Vec<String> =
        loads.iter().map(|(node, percent)| format!("{percent} % on node {node}")).collect();
    let advice = match loads.values().max() {
        None => return "busy: unknown\n".to_owned(),
        Some(GROW_FROM_PERCENT..) => "; if that lasts, see docs/operating/growing.md",
        Some(_) => "",
    };
    format!("busy: {}{advice}\n", each.join(", "))
}

/// One line for each.
pub(super) fn text(reports: &OverloadReports, overview: &Overview) -> String {
    let line = |(id, OverloadReport { busy_percent, needs }): (&u64, &OverloadReport)| {
        let kind = if overview.nodes.iter().any(|node| node.node == *id) { "node" } else { "gateway" };
        let remedy = match needs {
            Some(Remedy::Gateway) => "its connections take most of the time, so add a gateway",
            Some(Remedy::Node) | None => "the shards are the limit, so add data nodes or cores",
        };
        format!("overloaded: {kind} {id} refuses requests ({busy_percent} % busy); {remedy}\n")
    };
    reports.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_node_brings_the_advice_to_grow() {
        assert_eq!(loads_text(&[(1, 59), (3, 0)].into()), "busy: 59 % on node 1, 0 % on node 3\n");
        assert_eq!(
            loads_text(&[(1, 60)].into()),
            "busy: 60 % on node 1; if that lasts, see docs/operating/growing.md\n"
        );
        assert_eq!(loads_text(&NodeLoads::new()), "busy: unknown\n");
    }
}
