//! How many pages and pictures are fetched at the same time: in all, and for one user.

use std::sync::Arc;
use std::time::Duration;

use madang_model::id::UserId;
use madang_service::shares::UserShares;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout_at};

use super::TooManyRequests;

/// Pages that are fetched at the same time. One more waits.
pub(super) const PAGES_MAX: usize = 32;
/// Pages for one user, so that a message with many links to silent sites does not keep others from theirs. The chat page
/// asks for as many.
pub(super) const PAGES_PER_USER_MAX: usize = 4;
/// Pictures are larger than pages, and whoever waits for one sees the rest of the preview already.
const PICTURES_MAX: usize = 16;
const _: () = assert!(PAGES_PER_USER_MAX * 4 <= PAGES_MAX);

/// How long a request waits for its permits, until the client is told to come back later.
const PERMITTED_WITHIN: Duration = Duration::from_secs(5);

pub(super) struct RequestLimits {
    pages: Arc<Semaphore>,
    pictures: Arc<Semaphore>,
    users: UserShares,
}

impl RequestLimits {
    pub(super) fn new() -> Self {
        Self {
            pages: Arc::new(Semaphore::new(PAGES_MAX)),
            pictures: Arc::new(Semaphore::new(PICTURES_MAX)),
            users: UserShares::new(PAGES_PER_USER_MAX),
        }
    }

    /// Until when a request that begins now waits for its permits.
    pub(super) fn deadline() -> Instant {
        Instant::now() + PERMITTED_WITHIN
    }

    /// Permits a user to ask for a page, which somebody else may be fetching already.
    pub(super) async fn user(
        &self,
        user: &UserId,
        until: Instant,
    ) -> Result<OwnedSemaphorePermit, TooManyRequests> {
        let place = timeout_at(until, self.users.place(user)).await;
        place.ok().flatten().ok_or(TooManyRequests)
    }

    /// Permits to fetch a page.
    pub(super) async fn page(&self, until: Instant) -> Result<OwnedSemaphorePermit, TooManyRequests> {
        permit(Arc::clone(&self.pages), until).await
    }

    /// Permits to fetch a picture.
    pub(super) async fn picture(&self, until: Instant) -> Result<OwnedSemaphorePermit, TooManyRequests> {
        permit(Arc::clone(&self.pictures), until).await
    }
}

async fn permit(limit: Arc<Semaphore>, until: Instant) -> Result<OwnedSemaphorePermit, TooManyRequests> {
    match timeout_at(until, limit.acquire_owned()).await {
        Ok(Ok(permit)) => Ok(permit),
        // Never closed, so the time is over.
        Ok(Err(_)) | Err(_) => Err(TooManyRequests),
    }
}
