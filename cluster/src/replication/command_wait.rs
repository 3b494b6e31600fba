//! How long a command waits for its outcome. Its time limit is for a shard that is silent. Behind other commands on a slow line
//! or disk it waits longer, because its sender would only repeat it into the same queue.

use std::time::Duration;

use tokio::time::{Instant, timeout_at};

use crate::error::ClusterError;

/// A command waits at most so many times its limit.
pub(crate) const LIMITS_MAX: u32 = 5;
/// How often a command that is over its limit looks whether its shard still commits.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Waits for `outcome` until `limit_ms` after `began`, and from then on while the shard `is_committing`. Errors: `Timeout`.
pub async fn while_committing<T>(
    began: Instant,
    limit_ms: u64,
    is_committing: impl Fn() -> bool,
    mut outcome: impl Future<Output = T> + Unpin,
) -> Result<T, ClusterError> {
    let limit = Duration::from_millis(limit_ms);
    let mut waited = limit;
    loop {
        if let Ok(outcome) = timeout_at(began + waited, &mut outcome).await {
            return Ok(outcome);
        }
        if waited >= limit * LIMITS_MAX || !is_committing() {
            return Err(ClusterError::Timeout {
                after_ms: u64::try_from(waited.as_millis()).unwrap_or(u64::MAX),
            });
        }
        waited += LOOK_EVERY;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[tokio::test]
    async fn a_command_waits_beyond_its_limit_while_the_shard_commits_but_not_without_end() {
        // All these times are over already.
        let began = Instant::now() - Duration::from_secs(2);
        for (looks, expected_ms) in [(0, 200), (3, 500), (99, 1_000)] {
            let left = Cell::new(looks);
            let is_committing = || left.replace(left.get() - 1) > 0;
            let waited = while_committing(began, 200, is_committing, std::future::pending::<()>()).await;
            assert!(
                matches!(waited, Err(ClusterError::Timeout { after_ms }) if after_ms == expected_ms),
                "{waited:?}"
            );
        }
    }
}
