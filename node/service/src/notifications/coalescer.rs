//! Puts the items of many callers into pages, so that one request serves them all.
//!
//! There is no task: one of the callers sends the page. Several pages may be in flight. Each caller waits for its result, so
//! there are no more items than callers.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use madang_system::BackgroundApart;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, oneshot};

use super::wire::PAGE_ITEMS_MAX;

/// How long a page that is not full waits for further items.
const LINGER: Duration = Duration::from_millis(2);

type ByNode<T, R> = BTreeMap<u64, Arc<RequestCoalescer<T, R>>>;

/// A coalescer for each node that is being asked. Background work has its own, since callers wait for the one that sends.
pub(crate) struct NodeCoalescers<T, R>(BackgroundApart<Mutex<ByNode<T, R>>>);

impl<T, R> Default for NodeCoalescers<T, R> {
    fn default() -> Self {
        Self(BackgroundApart::default())
    }
}

impl<T: Clone, R: Default + Clone> NodeCoalescers<T, R> {
    /// See [`RequestCoalescer::submit`]. If `send` fails, each result is the default.
    pub(crate) async fn submit<F: Future<Output = Option<Vec<R>>>>(
        &self,
        node: u64,
        item: &T,
        send: impl Fn(Vec<T>) -> F,
    ) -> R {
        let coalescer = self.of_node(node);
        let send = |page: Vec<T>| {
            let count = page.len();
            let sent = send(page);
            async move {
                match sent.await {
                    Some(results) if results.len() == count => results,
                    _ => vec![R::default(); count],
                }
            }
        };
        loop {
            if let Some(result) = coalescer.submit(item.clone(), LINGER, send).await {
                return result;
            }
        }
    }

    fn of_node(&self, node: u64) -> Arc<RequestCoalescer<T, R>> {
        let mut nodes = self.0.get().lock();
        if !nodes.contains_key(&node) {
            // A gateway has a new id after each start, so those without a caller are forgotten.
            nodes.retain(|_, coalescer| Arc::strong_count(coalescer) > 1);
        }
        Arc::clone(nodes.entry(node).or_default())
    }
}

/// Items that wait for a page, each with the sender for its result.
struct RequestCoalescer<T, R> {
    waiting: Mutex<VecDeque<(T, oneshot::Sender<R>)>>,
    /// Held by the caller that fills the next page.
    permit: Semaphore,
}

impl<T, R> Default for RequestCoalescer<T, R> {
    fn default() -> Self {
        Self { waiting: Mutex::default(), permit: Semaphore::new(1) }
    }
}

impl<T, R> RequestCoalescer<T, R> {
    /// Returns the result for an item. A page that is not full waits `linger` for more. `send` returns one result for each
    /// item, in order. `None`: the caller that sent the page was cancelled, so the result is unknown.
    async fn submit<F: Future<Output = Vec<R>>>(
        &self,
        item: T,
        linger: Duration,
        send: impl Fn(Vec<T>) -> F,
    ) -> Option<R> {
        let (sender, mut result) = oneshot::channel();
        self.waiting.lock().push_back((item, sender));
        loop {
            let permit = tokio::select! {
                biased;
                result = &mut result => return result.ok(),
                permit = self.permit.acquire() => permit,
            };
            let count = self.waiting.lock().len();
            if (1..PAGE_ITEMS_MAX).contains(&count) && !linger.is_zero() {
                tokio::time::sleep(linger).await;
            }
            let (items, senders) = self.next_page();
            drop(permit);
            if items.is_empty() {
                return result.await.ok();
            }
            let results = send(items).await;
            for (sender, found) in senders.into_iter().zip(results) {
                // A caller that was cancelled needs none.
                let _ = sender.send(found);
            }
        }
    }

    fn next_page(&self) -> (Vec<T>, Vec<oneshot::Sender<R>>) {
        let mut waiting = self.waiting.lock();
        // The item of a caller that was cancelled may have waited for any time.
        waiting.retain(|(_, sender)| !sender.is_closed());
        let count = waiting.len().min(PAGE_ITEMS_MAX);
        waiting.drain(..count).unzip()
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use futures_util::FutureExt;
    use futures_util::future::join_all;
    use tokio::task::coop::unconstrained;

    use super::*;

    #[test]
    fn a_node_is_forgotten_when_nobody_asks_it() {
        let nodes = NodeCoalescers::<u8, u8>::default();
        let _asked = nodes.of_node(0);
        for gateway in 1..100 {
            nodes.of_node(gateway);
        }
        assert_eq!(Vec::from_iter(nodes.0.get().lock().keys().copied()), [0, 99]);
    }

    #[tokio::test]
    async fn many_callers_share_few_pages_and_each_gets_its_own_result() {
        let (coalescer, sizes) =
            (RequestCoalescer::<usize, usize>::default(), Mutex::new(Vec::<usize>::new()));
        let double = |page: Vec<usize>| {
            sizes.lock().push(page.len());
            ready(page.into_iter().map(|item| item * 2).collect::<Vec<_>>())
        };
        let permit = coalescer.permit.try_acquire().unwrap();
        let mut callers: Vec<_> = (0..450)
            .map(|item| Box::pin(unconstrained(coalescer.submit(item, Duration::ZERO, double))))
            .collect();
        assert!(callers.iter_mut().all(|caller| caller.as_mut().now_or_never().is_none()));
        drop(permit);
        assert_eq!(join_all(callers).await, (0..450).map(|item| Some(item * 2)).collect::<Vec<_>>());
        assert_eq!(*sizes.lock(), [200, 200, 50]);
    }

    #[tokio::test]
    async fn a_page_in_flight_delays_no_other_and_a_cancelled_sender_leaves_nobody_waiting() {
        let coalescer = RequestCoalescer::<u8, u8>::default();
        let permit = coalescer.permit.try_acquire().unwrap();
        let mut first = Box::pin(coalescer.submit(1, Duration::ZERO, |_| pending::<Vec<u8>>()));
        let mut second = Box::pin(coalescer.submit(2, Duration::ZERO, ready));
        assert_eq!((first.as_mut().now_or_never(), second.as_mut().now_or_never()), (None, None));
        drop(permit);
        assert_eq!((first.as_mut().now_or_never(), second.as_mut().now_or_never()), (None, None));
        assert_eq!(coalescer.submit(3, Duration::ZERO, ready).await, Some(3));
        drop(first);
        assert_eq!(second.await, None);
    }
}
