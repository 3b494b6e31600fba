//! How busy the nodes are, and which nodes and gateways refuse requests, for `madang status`.

use std::collections::BTreeMap;

use madang_cluster::Overview;
use madang_system::WorkClass;
use serde::Serialize;

use super::backlogs::{SHOWN_FROM_MS, ask_each};
use super::contact::OperatorContact;
use super::status_text::time;
use crate::admission::{ClassReport, ClassReports, OverloadReport, OverloadReports, Remedy};

/// From this load on, a node has little room for a peak, or for the share of another that fails.
const GROW_FROM_PERCENT: u8 = 60;

/// By node id. A node that does not respond is missing.
pub(super) type NodeLoads = BTreeMap<u64, u8>;

/// By the name of the class, and then by node id.
pub(super) type NodeClasses = BTreeMap<&'static str, BTreeMap<u64, ClassReport>>;

/// What the nodes say about their load.
#[derive(Default, Serialize)]
pub(super) struct ClusterLoad {
    pub(super) busy_percent: NodeLoads,
    pub(super) classes: NodeClasses,
    /// The reports of the nodes and gateways that refuse.
    pub(super) overloaded: OverloadReports,
}

/// Asks all reachable nodes at the same time.
pub(super) async fn of_all_nodes(contact: &OperatorContact, overview: &Overview) -> ClusterLoad {
    let mut load = ClusterLoad::default();
    for (node, reports) in ask_each(overview, async |peer| contact.overload_at(peer).await.ok()).await {
        let reports = reports.unwrap_or_default();
        if let Some(own) = reports.get(&node) {
            load.busy_percent.insert(node, own.busy_percent);
            add_classes(&mut load.classes, node, own.classes);
        }
        let refusing = reports.into_iter().filter(|(_, report)| report.needs.is_some());
        load.overloaded
            .extend(refusing.map(|(node, report)| (node, OverloadReport { classes: None, ..report })));
    }
    load
}

fn add_classes(classes: &mut NodeClasses, node: u64, reports: Option<ClassReports>) {
    for (class, report) in WorkClass::ALL.iter().zip(reports.into_iter().flatten()) {
        classes.entry(class.name()).or_default().insert(node, report);
    }
}

/// One line for each class of work, with the node that is furthest behind, or else the busiest.
pub(super) fn classes_text(classes: &NodeClasses) -> String {
    let line = |class: &WorkClass| {
        let nodes = classes.get(class.name())?;
        let (node, report) = nodes
            .iter()
            .max_by_key(|(_, report)| (report.is_starving, report.lag_ms, report.cores_percent))?;
        let ClassReport { cores_percent, waited_percent, lag_ms, is_starving } = *report;
        let mut line = format!(
            "class {}: {cores_percent} % of a core on node {node}, waits {waited_percent} % of the time",
            class.name()
        );
        if lag_ms >= SHOWN_FROM_MS {
            line += &format!(", {} behind", time(lag_ms));
        }
        if is_starving {
            line += "; it starves, so requests give way";
        }
        Some(line + "\n")
    };
    WorkClass::ALL.iter().filter_map(line).collect()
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
    let line = |(id, OverloadReport { busy_percent, needs, .. }): (&u64, &OverloadReport)| {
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
    fn each_class_is_shown_with_the_node_that_is_worst_off() {
        let class = |cores_percent, lag_ms| ClassReport {
            cores_percent,
            waited_percent: 30,
            lag_ms,
            is_starving: lag_ms > 60_000,
        };
        let mut classes = NodeClasses::new();
        add_classes(&mut classes, 1, Some([class(150, 0), class(2, 0), class(40, 0)]));
        add_classes(&mut classes, 2, Some([class(90, 0), class(3, 999), class(10, 61_000)]));
        add_classes(&mut classes, 3, None);
        let expected = [
            "class requests: 150 % of a core on node 1, waits 30 % of the time\n".to_owned(),
            "class urgent: 3 % of a core on node 2, waits 30 % of the time\n".to_owned(),
            format!(
                "class background: 10 % of a core on node 2, waits 30 % of the time, {} behind; it starves, so requests \
                 give way\n",
                time(61_000)
            ),
        ];
        assert_eq!(classes_text(&classes), expected.concat());
    }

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
