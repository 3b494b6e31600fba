//! Waits for a condition instead of sleeping. Each function panics with `what` when `limit` has passed, also while the
//! condition itself hangs.

use std::time::{Duration, Instant};

use tokio::time::{sleep, timeout};

async fn within<T>(what: &str, limit: Duration, waiting: impl Future<Output = T>) -> T {
    timeout(limit, waiting).await.unwrap_or_else(|_| panic!("{what}: not within {limit:?}"))
}

/// Waits until `holds`, which is cheap: it is called every millisecond.
pub async fn wait_until(what: &str, limit: Duration, mut holds: impl FnMut() -> bool) {
    within(what, limit, async {
        while !holds() {
            sleep(Duration::from_millis(1)).await;
        }
    })
    .await;
}

/// Waits until `found` returns a value. It is called every five milliseconds at first. Later the pause is a twentieth of
/// the time so far, up to 100 ms, so that the questions do not take the cores from the nodes that are waited for.
pub async fn wait_for<T, F: Future<Output = Option<T>>>(
    what: &str,
    limit: Duration,
    mut found: impl FnMut() -> F,
) -> T {
    let began = Instant::now();
    within(what, limit, async {
        loop {
            if let Some(value) = found().await {
                return value;
            }
            sleep((began.elapsed() / 20).clamp(Duration::from_millis(5), Duration::from_millis(100))).await;
        }
    })
    .await
}

/// Waits until `holds`, which asks a node. The pauses grow, so that a slow machine does not bring the test over a rate
/// limit.
pub async fn ask_until(what: &str, limit: Duration, mut holds: impl AsyncFnMut() -> bool) {
    within(what, limit, async {
        let mut pause = Duration::from_millis(10);
        while !holds().await {
            sleep(pause).await;
            pause = (pause * 2).min(Duration::from_millis(160));
        }
    })
    .await;
}

/// As [`wait_for`], for tests without a runtime. A call of `found` is not interrupted.
pub fn block_for<T>(what: &str, limit: Duration, mut found: impl FnMut() -> Option<T>) -> T {
    let end = Instant::now() + limit;
    loop {
        if let Some(value) = found() {
            return value;
        }
        assert!(Instant::now() < end, "{what}: not within {limit:?}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    #[should_panic(expected = "an answer: not within 20ms")]
    async fn a_question_that_hangs_ends_at_the_limit() {
        ask_until("an answer", Duration::from_millis(20), async || std::future::pending().await).await;
    }
}
