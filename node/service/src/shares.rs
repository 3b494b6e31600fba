//! Gives each user a share of the places that a node has for some work, so that one user cannot take them all.
//!
//! A place that ends by itself is waited for: [`UserShares`], and for requests [`UserTurns`]. One that lasts is taken from whoever holds the most:
//! [`ShareLedger`].

mod holders;
mod ledger;
mod turns;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use madang_model::id::UserId;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};

pub(crate) use holders::{BotHolders, holder_of};
pub use ledger::{HeldPlace, ShareHolder, ShareLedger};
pub use turns::{EXPORTS_MAX, UserTurns};

/// A semaphore for each user who holds a place or waits for one. Take a user's place before the node's.
pub struct UserShares {
    places_each: usize,
    users: Mutex<BTreeMap<UserId, Weak<Semaphore>>>,
}

impl UserShares {
    /// With so many places for each user.
    pub fn new(places_each: usize) -> Self {
        Self { places_each, users: Mutex::default() }
    }

    /// Waits until the user has a free place, which is taken as long as the answer is kept.
    pub async fn place(&self, user: &UserId) -> Option<OwnedSemaphorePermit> {
        // Never closed.
        self.places_of(user).acquire_owned().await.ok()
    }

    fn places_of(&self, user: &UserId) -> Arc<Semaphore> {
        let mut users = self.users.lock();
        if let Some(places) = users.get(user).and_then(Weak::upgrade) {
            return places;
        }
        if users.len().is_power_of_two() {
            users.retain(|_, places| places.strong_count() > 0);
        }
        let places = Arc::new(Semaphore::new(self.places_each));
        users.insert(user.clone(), Arc::downgrade(&places));
        places
    }
}

/// One place, for which each user stands in line only once.
pub(crate) struct FairTurn {
    users: UserShares,
    place: Semaphore,
}

impl Default for FairTurn {
    fn default() -> Self {
        Self { users: UserShares::new(1), place: Semaphore::new(1) }
    }
}

impl FairTurn {
    /// Waits for the user's turn, which lasts as long as the answer is kept.
    pub(crate) async fn take(&self, user: &UserId) -> Option<(SemaphorePermit<'_>, OwnedSemaphorePermit)> {
        let own = self.users.place(user).await?;
        // Never closed.
        Some((self.place.acquire().await.ok()?, own))
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;
    use crate::test_values::user;

    #[tokio::test]
    async fn who_comes_later_passes_the_second_request_of_another_user() {
        let (turn, eve, jun) = (FairTurn::default(), user("eve"), user("jun"));
        let first = turn.take(&eve).await;
        let (mut second, mut later) = (Box::pin(turn.take(&eve)), Box::pin(turn.take(&jun)));
        assert!(second.as_mut().now_or_never().is_none() && later.as_mut().now_or_never().is_none());
        drop(first);
        assert!(second.as_mut().now_or_never().is_none());
        assert!(later.await.is_some());
    }

    #[tokio::test]
    async fn a_user_beyond_the_share_waits_alone_and_idle_users_are_forgotten() {
        let (shares, eve) = (UserShares::new(1), user("eve"));
        let held = shares.place(&eve).await;
        for number in 0..50 {
            assert!(shares.place(&user(&format!("user{number}"))).await.is_some());
        }
        assert!(shares.place(&eve).now_or_never().is_none());
        assert!(shares.users.lock().len() <= 2);
        drop(held);
        assert!(shares.place(&eve).await.is_some());
    }
}
