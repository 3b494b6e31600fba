//! How fast programs may post. One that is too fast waits first, because many programs drop what is refused.

use std::num::NonZeroU32;
use std::time::Duration;

use governor::Quota;
use madang_model::id::LinkId;

use crate::rate_limit::{OverLimit, RateLimit};

/// How long a message waits for its turn at most.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// The rate limit of all webhooks on this node.
pub struct WebhookPace(RateLimit<LinkId>);

impl WebhookPace {
    /// `per_minute`: messages of one webhook, as many at once after a pause. 0: no limit.
    pub fn new(per_minute: u32) -> Self {
        Self(RateLimit::new(NonZeroU32::new(per_minute).map(Quota::per_minute)))
    }

    /// Waits until the webhook may post. Errors: it would take too long; this long.
    pub async fn turn(&self, webhook: &LinkId) -> Result<(), Duration> {
        let mut waited = Duration::ZERO;
        // One message is never too many at once.
        while let Err(OverLimit::Wait(wait)) = self.0.check(webhook, NonZeroU32::MIN) {
            let wait = wait.max(Duration::from_millis(1));
            waited += wait;
            if waited > WAIT_MAX {
                return Err(wait);
            }
            tokio::time::sleep(wait).await;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn who_is_a_little_too_fast_waits_and_who_is_much_too_fast_is_told_how_long() {
        let (one, other) = (LinkId([1; 16]), LinkId([2; 16]));
        let quick = WebhookPace::new(6_000);
        for _ in 0..6_010 {
            quick.turn(&one).await.unwrap();
        }
        let slow = WebhookPace::new(2);
        slow.turn(&one).await.unwrap();
        slow.turn(&one).await.unwrap();
        let wait = slow.turn(&one).await.unwrap_err();
        assert!(wait > Duration::from_secs(20) && wait <= Duration::from_secs(30), "{wait:?}");
        slow.turn(&other).await.unwrap();
        assert!(WebhookPace::new(0).turn(&one).await.is_ok());
    }
}
