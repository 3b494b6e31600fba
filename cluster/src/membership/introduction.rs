//! Reports to META where this node can be reached, and the stamp of its folder: at its start, and whenever one of them
//! changes.

use std::sync::Weak;
use std::time::Duration;

use madang_rules::command::MetaOp;
use tokio_util::sync::CancellationToken;

use super::members::Membership;
use super::old_copy;

/// How long to wait before a failed report is sent again.
const AGAIN_AFTER: Duration = Duration::from_millis(500);
/// How long to wait after META has refused the report: an operator may solve the cause.
const REFUSED_AGAIN_AFTER: Duration = Duration::from_secs(10);

/// Runs until the cluster stops, or refuses this node for good.
pub(crate) async fn run(membership: Weak<Membership>, stop: CancellationToken) {
    let watched =
        membership.upgrade().map(|membership| (membership.watch_http(), membership.stamp.subscribe()));
    let Some((mut http, mut stamp)) = watched else { return };
    loop {
        http.mark_unchanged();
        stamp.mark_unchanged();
        let Some(membership) = membership.upgrade() else { return };
        let again_after = match report(&membership).await {
            ReportEnd::Accepted => None,
            ReportEnd::Failed { again_after } => Some(again_after),
            ReportEnd::OldCopy { why } => return membership.refused_for(why),
        };
        drop(membership);
        let next = async {
            match again_after {
                Some(after) => tokio::time::sleep(after).await,
                None => tokio::select! {
                    _ = http.changed() => {}
                    _ = stamp.changed() => {}
                },
            }
        };
        tokio::select! {
            () = stop.cancelled() => return,
            () = next => {}
        }
    }
}

/// How a report ended.
enum ReportEnd {
    Accepted,
    Failed {
        again_after: Duration,
    },
    /// This node must end.
    OldCopy {
        why: String,
    },
}

async fn report(membership: &Membership) -> ReportEnd {
    let (router, now) = (&membership.router, membership.describe());
    let (node, stamp) = (router.identity.node, now.stamp);
    match router.propose_meta(MetaOp::NodeStarted { node, now }).await {
        Ok(Ok(_)) => ReportEnd::Accepted,
        Ok(Err(refusal)) if old_copy::is_about_copy(&refusal) => {
            ReportEnd::OldCopy { why: refusal.to_string() }
        }
        Ok(Err(refusal)) => {
            tracing::error!(%refusal, "the cluster does not take this node back");
            ReportEnd::Failed { again_after: REFUSED_AGAIN_AFTER }
        }
        Err(error) => {
            tracing::debug!(%error, "cannot tell the cluster where this node is");
            // Perhaps nobody links to this node.
            match old_copy::check(router.peers.links(), &router.meta.now(), node, stamp).await {
                Ok(()) => ReportEnd::Failed { again_after: AGAIN_AFTER },
                Err(refused) => ReportEnd::OldCopy { why: refused.to_string() },
            }
        }
    }
}
