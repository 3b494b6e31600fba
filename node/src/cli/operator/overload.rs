//! Which nodes and gateways refuse requests, for `madang status`.

use madang_cluster::Overview;

use super::backlogs::ask_each;
use super::contact::OperatorContact;
use crate::admission::{OverloadReport, OverloadReports, Remedy};

/// The reports of those that refuse.
pub(super) async fn of_all_nodes(contact: &OperatorContact, overview: &Overview) -> OverloadReports {
    let reports = ask_each(overview, async |peer| contact.overload_at(peer).await.ok()).await;
    reports.into_values().flatten().flatten().filter(|(_, report)| report.needs.is_some()).collect()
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
