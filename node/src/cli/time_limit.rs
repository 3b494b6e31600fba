//! `--timeout` of the commands that wait.

use std::time::Duration;

use anyhow::anyhow;

/// How long a command may wait.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct TimeLimit {
    /// Stop waiting and exit with 1 after this time, such as 90s or 10m [default: no limit]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    timeout: Option<Duration>,
}

impl TimeLimit {
    /// Waits for `work`. `missing` says what has not happened if the time is over first.
    pub(super) async fn wait_for<T>(
        self,
        missing: &str,
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<T> {
        let Some(limit) = self.timeout else { return work.await };
        let ended = tokio::time::timeout(limit, work).await;
        ended.unwrap_or_else(|_| Err(anyhow!("--timeout ({limit:?}) has expired: {missing}")))
    }
}

/// Reads a time such as `90s`, `10m` or `2h`.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let wrong = || format!("`{text}` is not a time such as 90s, 10m or 2h");
    let read: jiff::SignedDuration = text.parse().map_err(|_| wrong())?;
    Duration::try_from(read).ok().filter(|limit| !limit.is_zero()).ok_or_else(wrong)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_has_a_unit_and_lies_ahead() {
        for (text, ms) in [("500ms", 500), ("90s", 90_000), ("10m", 600_000), ("1h30m", 5_400_000)] {
            assert_eq!(duration(text), Ok(Duration::from_millis(ms)));
        }
        for wrong in ["", "90", "0s", "-1s", "soon"] {
            assert!(duration(wrong).unwrap_err().contains("90s, 10m or 2h"), "{wrong}");
        }
    }
}
