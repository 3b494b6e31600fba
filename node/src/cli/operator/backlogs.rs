//! How far the background work of the nodes is behind, and how far their jobs are, for `madang status`. Each node knows only its own.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::{join, join_all};
use madang_cluster::{JobReports, NodeView, Overview};
use madang_service::service::backlogs::{BACKLOGS, BacklogAges, FAILING_SERVICE};
use tokio::time::timeout;

use super::contact::OperatorContact;
use super::status_text::{join_ids, time};

/// The backlogs of a node that takes longer to respond are shown as unknown.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// Younger work is not shown.
pub(super) const SHOWN_FROM_MS: u64 = 1_000;
/// A push service has its second try before this time, so one failed request is no warning.
const FAILING_FROM_MS: u64 = 8_000;

/// By node id. `None`: the node does not respond.
pub(super) type NodeBacklogs = BTreeMap<u64, Option<BacklogAges>>;
/// Like [`NodeBacklogs`].
pub(super) type NodeJobs = BTreeMap<u64, Option<JobReports>>;

/// Asks all reachable nodes at the same time.
pub(super) async fn of_all_nodes(contact: &OperatorContact, overview: &Overview) -> (NodeBacklogs, NodeJobs) {
    let backlogs = ask_each(overview, async |peer| contact.backlogs_at(peer).await.ok());
    join(backlogs, ask_each(overview, async |peer| contact.jobs_at(peer).await.ok())).await
}

pub(super) async fn ask_each<T>(
    overview: &Overview,
    request: impl AsyncFn(&str) -> Option<T>,
) -> BTreeMap<u64, Option<T>> {
    let ask = async |node: &NodeView| {
        if !node.reachable {
            return (node.node, None);
        }
        let response = timeout(RESPONSE_TIMEOUT, request(&node.peer)).await;
        (node.node, response.ok().flatten())
    };
    join_all(overview.nodes.iter().map(ask)).await.into_iter().collect()
}

/// One line for each backlog, with the node that is furthest behind.
pub(super) fn text(backlogs: &NodeBacklogs) -> String {
    BACKLOGS.iter().map(|job| line(job.name, backlogs)).collect()
}

/// A warning for each push service that fails on a node.
pub(super) fn warnings(backlogs: &NodeBacklogs) -> Vec<String> {
    let all = backlogs.iter().flat_map(|(node, ages)| ages.iter().flatten().map(move |age| (node, age)));
    let failing =
        all.filter(|(_, (name, age_ms))| name.starts_with(FAILING_SERVICE) && **age_ms >= FAILING_FROM_MS);
    let warning = |(node, (name, age_ms)): (_, (_, &u64))| {
        format!(
            "the {name} has failed for {} on node {node}, so notifications wait: see that node's log",
            time(*age_ms)
        )
    };
    failing.map(warning).collect()
}

/// One line for each job that is running on a node.
pub(super) fn jobs_text(jobs: &NodeJobs) -> String {
    let mut lines = Vec::new();
    for (node, reports) in jobs {
        for (name, report) in reports.iter().flatten().filter(|(_, report)| report.running > 0) {
            let percent = report.done.saturating_mul(100).checked_div(report.total);
            let state = percent.map_or_else(|| "running".to_owned(), |percent| format!("{percent} % done"));
            let mib = report.bytes as f64 / f64::from(1 << 20);
            lines.push(format!("job {name} on node {node}: {state} ({mib:.1} MiB since the node started)\n"));
        }
    }
    lines.concat()
}

fn line(name: &str, backlogs: &NodeBacklogs) -> String {
    let (mut ages, mut unknown) = (Vec::new(), Vec::new());
    for (node, of_node) in backlogs {
        match of_node.as_ref().and_then(|of_node| of_node.get(name)) {
            Some(age_ms) => ages.push((*age_ms, *node)),
            None => unknown.push(*node),
        }
    }
    let oldest = match ages.into_iter().max() {
        None => return format!("backlog of {name}: unknown\n"),
        Some((age_ms, node)) if age_ms >= SHOWN_FROM_MS => format!("{} on node {node}", time(age_ms)),
        Some(_) => "none".to_owned(),
    };
    let unknown = if unknown.is_empty() {
        String::new()
    } else {
        format!(" (unknown on nodes {})", join_ids(&unknown))
    };
    format!("backlog of {name}: {oldest}{unknown}\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_running_jobs_are_shown() {
        let job = |name: &str, running, total| {
            (name.to_owned(), madang_cluster::JobReport { running, done: 999, total, bytes: 3 << 19 })
        };
        let reports =
            JobReports::from([job("backup", 0, 0), job("disk_check", 1, 1_000), job("sweeping", 2, 0)]);
        let expected = "\
job disk_check on node 2: 99 % done (1.5 MiB since the node started)
job sweeping on node 2: running (1.5 MiB since the node started)
";
        assert_eq!(jobs_text(&NodeJobs::from([(1, None), (2, Some(reports))])), expected);
    }

    #[test]
    fn each_backlog_shows_the_node_that_is_furthest_behind_and_those_that_did_not_say() {
        let of = |webhooks_ms: u64, search_ms: u64| {
            Some(BacklogAges::from([("webhooks".to_owned(), webhooks_ms), ("search".to_owned(), search_ms)]))
        };
        let mut backlogs = NodeBacklogs::from([(1, of(125_000, 0)), (2, of(3_000, 999))]);
        let expected = "\
backlog of notifications: unknown
backlog of webhooks: 2 min 5 s on node 1
backlog of search: none
backlog of sweeping: unknown
backlog of compactions: unknown
";
        assert_eq!(text(&backlogs), expected);
        backlogs.insert(3, None);
        assert_eq!(line("search", &backlogs), "backlog of search: none (unknown on nodes 3)\n");
    }
}
