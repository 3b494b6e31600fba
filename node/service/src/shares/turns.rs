//! Lets only a few requests of one user run at a time on a node, so that those of others pass them. The product's backend
//! stands for all its users, and waits for no turn.

use std::time::Duration;

use futures_util::future::BoxFuture;
use madang_model::id::UserId;
use madang_system::WorkClass;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::timeout;

use super::UserShares;

/// The searches and lists of one user that run at the same time.
const LISTS_MAX: usize = 8;
/// The same for all other requests.
const REQUESTS_MAX: usize = 16;
/// A request that takes longer is waiting for something else, such as a shard without a leader, and lets the next one begin.
const TURN_MAX: Duration = Duration::from_millis(100);
/// The exports of one user that are under way. They last as long as the client reads, so a further one does not wait.
pub const EXPORTS_MAX: usize = 2;

/// The turns of all users of a node. Each method takes the user whose share the caller uses.
pub struct UserTurns {
    lists: UserShares,
    requests: UserShares,
    exports: UserShares,
}

impl Default for UserTurns {
    fn default() -> Self {
        Self {
            lists: UserShares::new(LISTS_MAX),
            requests: UserShares::new(REQUESTS_MAX),
            exports: UserShares::new(EXPORTS_MAX),
        }
    }
}

impl UserTurns {
    /// Runs a request that costs about the same for all users.
    pub async fn request<T>(&self, user: &UserId, mut request: impl Future<Output = T> + Unpin) -> T {
        if !user.is_server() {
            let _place = self.requests.place(user).await;
            if let Ok(response) = timeout(TURN_MAX, &mut request).await {
                return response;
            }
        }
        request.await
    }

    /// Runs a search or list, which costs as much as its user has data. It leaves the calling thread once it takes long.
    pub async fn list<T: Send + 'static>(&self, user: &UserId, list: BoxFuture<'static, T>) -> T {
        let _place = if user.is_server() { None } else { self.lists.place(user).await };
        WorkClass::Background.run_unless_quick(list).await
    }

    /// The place of an export, which is taken as long as the answer is kept. `None`: the user has [`EXPORTS_MAX`].
    pub fn export(&self, user: &UserId) -> Option<OwnedSemaphorePermit> {
        self.exports.places_of(user).try_acquire_owned().ok()
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures_util::FutureExt;
    use futures_util::future::join_all;
    use tokio::time::sleep;

    use super::*;
    use crate::test_values::user;

    /// Counts that it has begun, and never ends.
    fn endless(begun: &Arc<AtomicUsize>) -> BoxFuture<'static, ()> {
        let begun = Arc::clone(begun);
        async move {
            begun.fetch_add(1, Ordering::Relaxed);
            pending().await
        }
        .boxed()
    }

    #[tokio::test]
    async fn requests_of_one_user_begin_a_few_at_a_time_also_if_none_ends() {
        let (turns, eve, begun) = (UserTurns::default(), user("eve"), Arc::default());
        let mut all = join_all((0..30).map(|_| turns.request(&eve, endless(&begun))));
        assert!((&mut all).now_or_never().is_none());
        assert_eq!(begun.load(Ordering::Relaxed), REQUESTS_MAX);
        assert_eq!(turns.request(&user("jun"), ready(7)).now_or_never(), Some(7));
        sleep(2 * TURN_MAX).await;
        assert!((&mut all).now_or_never().is_none());
        assert_eq!(begun.load(Ordering::Relaxed), 30);
    }

    #[tokio::test]
    async fn lists_of_one_user_hold_up_only_her_further_lists() {
        let (turns, eve, begun) = (UserTurns::default(), user("eve"), Arc::default());
        let mut all = join_all((0..30).map(|_| turns.list(&eve, endless(&begun))));
        assert!(timeout(2 * TURN_MAX, &mut all).await.is_err());
        assert_eq!(begun.load(Ordering::Relaxed), LISTS_MAX);
        assert_eq!(turns.request(&eve, ready(7)).now_or_never(), Some(7));
        assert_eq!(turns.list(&user("jun"), ready(7).boxed()).now_or_never(), Some(7));
    }

    #[tokio::test]
    async fn the_backend_waits_for_no_turn() {
        let (turns, backend, begun) = (UserTurns::default(), UserId::of_server(), Arc::default());
        let requests = join_all((0..20).map(|_| turns.request(&backend, endless(&begun))));
        let lists = join_all((0..20).map(|_| turns.list(&backend, endless(&begun))));
        assert!(requests.now_or_never().is_none() && lists.now_or_never().is_none());
        assert_eq!(begun.load(Ordering::Relaxed), 40);
    }

    #[test]
    fn a_further_export_has_no_place_until_one_ends() {
        let (turns, eve) = (UserTurns::default(), user("eve"));
        let mut under_way: Vec<_> = (0..150).filter_map(|_| turns.export(&eve)).collect();
        assert_eq!(under_way.len(), EXPORTS_MAX);
        assert!(turns.export(&user("jun")).is_some());
        under_way.pop();
        assert!(turns.export(&eve).is_some());
    }
}
