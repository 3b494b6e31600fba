//! An import or an export waits for a busy cluster.

use std::time::Duration;

use madang_cluster::ClusterError;

use crate::cli::operator;
use crate::cli::output::note;

/// The pauses for one request add up to ten minutes.
const PAUSE: Duration = Duration::from_secs(10);
const PAUSES_MAX: u32 = 60;

/// Repeats a request as other commands do, and goes on for longer while the cluster is only busy.
pub(super) async fn patiently<T>(
    request: impl AsyncFn() -> Result<T, ClusterError>,
) -> Result<T, ClusterError> {
    while_busy(PAUSE, async || operator::patiently(&request).await).await
}

async fn while_busy<T>(
    pause: Duration,
    request: impl AsyncFn() -> Result<T, ClusterError>,
) -> Result<T, ClusterError> {
    let mut pauses = 0;
    loop {
        match request().await {
            Err(error) if pauses < PAUSES_MAX && is_busy(&error) => pauses += 1,
            answer => return answer,
        }
        if pauses == 1 {
            note("The cluster is busy. The import waits for it\n");
        }
        tokio::time::sleep(pause).await;
    }
}

fn is_busy(error: &ClusterError) -> bool {
    match error {
        // The errors of a node's service reach an operator only as text.
        ClusterError::Unavailable { why } => why.contains("overloaded") || why.contains("no answer in time"),
        other => matches!(other, ClusterError::Overloaded { .. } | ClusterError::Timeout { .. }),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use madang_service::service::ServiceError;

    use super::*;

    #[tokio::test]
    async fn only_a_busy_cluster_is_waited_for_and_not_for_ever() {
        let said = |error: ServiceError| ClusterError::Unavailable { why: error.to_string() };
        for (error, expected) in [
            (said(ServiceError::Overloaded), PAUSES_MAX + 1),
            (said(ServiceError::Timeout), PAUSES_MAX + 1),
            (ClusterError::Timeout { after_ms: 10_000 }, PAUSES_MAX + 1),
            (said(ServiceError::Unavailable("the disk has failed".into())), 1),
            (ClusterError::Misfit("there is no such user".into()), 1),
        ] {
            let tries = Cell::new(0);
            let request = async || {
                tries.set(tries.get() + 1);
                Err::<(), _>(error.clone())
            };
            assert!(while_busy(Duration::ZERO, request).await.is_err());
            assert_eq!(tries.get(), expected, "{error}");
        }
    }
}
