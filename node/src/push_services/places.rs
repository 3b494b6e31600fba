//! Limits the attempts that are under way at a service, and lets others pass a crowd.

use madang_model::row::NotificationReason;
use tokio::sync::{Semaphore, SemaphorePermit};

/// Places for attempts. They are given in the order of arrival, but only one mention of everybody stands in that line.
pub(super) struct AttemptPlaces {
    places: Semaphore,
    /// The other mentions of everybody wait here.
    crowd: Semaphore,
}

impl AttemptPlaces {
    pub(super) fn new(places: usize) -> Self {
        Self { places: Semaphore::new(places), crowd: Semaphore::new(1) }
    }

    /// Waits for a place. The semaphores are never closed.
    pub(super) async fn take(&self, reason: NotificationReason) -> Option<SemaphorePermit<'_>> {
        let _in_line = match reason {
            NotificationReason::Everybody => self.crowd.acquire().await.ok(),
            _ => None,
        };
        self.places.acquire().await.ok()
    }

    #[cfg(test)]
    pub(super) fn free(&self) -> usize {
        self.places.available_permits()
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[tokio::test]
    async fn a_direct_message_waits_for_one_of_a_crowd_at_most() {
        use NotificationReason::{Direct, Everybody};
        let places = AttemptPlaces::new(1);
        let mut held = places.take(Everybody).await;
        let mut waiting =
            [Everybody, Everybody, Everybody, Direct].map(|reason| Box::pin(places.take(reason)));
        assert!(waiting.iter_mut().all(|attempt| attempt.as_mut().now_or_never().is_none()));
        for next in [0, 3, 1, 2] {
            drop(held);
            held = waiting[next].as_mut().now_or_never().unwrap();
        }
        assert!(held.is_some());
    }
}
