//! Asks the leaders of shards for many keys, with one request to each node, and all nodes at once. The lookups of operations and
//! of presence use it. They name the node for each key, encode the request, and say what happens to a key without a result.

use std::collections::{BTreeMap, VecDeque};

use futures_util::StreamExt;
use futures_util::future::{BoxFuture, join_all};
use futures_util::stream::{self, BoxStream};

/// Keys that are read at the same time. Rows on this node are ready at once, so each read should first consume task budget.
pub const KEYS_AT_ONCE: usize = 32;
/// Keys in one request. The rest follows in the next.
const KEYS_MAX: usize = 10_000;

/// A node's results for the first keys of a request, with `None` for a key that has failed there. The other keys are requested
/// again. If the list is empty, all keys have failed.
pub type LeaderResults<'a, F> = BoxFuture<'a, Vec<Option<F>>>;

/// What has become of a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LeaderResponse<F> {
    /// The key has no node to ask.
    NotAsked,
    /// The node has given no result for the key.
    Failed,
    /// The node's result.
    Received(F),
}

enum KeyProgress<F> {
    WaitsFor(u64),
    Done(LeaderResponse<F>),
}

/// Returns each key with its response, in the order of the keys. Nodes are asked only as far as the stream is taken.
pub fn ask_leaders<'a, K, F, R>(
    keys: Vec<(K, Option<u64>)>,
    request: R,
) -> BoxStream<'a, (K, LeaderResponse<F>)>
where
    K: Send + Sync + 'static,
    F: Send + 'static,
    R: Fn(u64, &[&K]) -> LeaderResults<'a, F> + Send + 'a,
{
    let mut waiting = VecDeque::with_capacity(keys.len());
    for (key, node) in keys {
        let progress = node.map_or(KeyProgress::Done(LeaderResponse::NotAsked), KeyProgress::WaitsFor);
        waiting.push_back((key, progress));
    }
    let requests = LeaderRequests { waiting, request: Box::new(request) };
    let responses = stream::unfold(requests, |mut requests| async move {
        let next = requests.next_response().await?;
        Some((next, requests))
    });
    responses.boxed()
}

type SendKeys<'a, K, F> = Box<dyn Fn(u64, &[&K]) -> LeaderResults<'a, F> + Send + 'a>;

struct LeaderRequests<'a, K, F> {
    waiting: VecDeque<(K, KeyProgress<F>)>,
    request: SendKeys<'a, K, F>,
}

impl<'a, K: Send + Sync + 'static, F: Send + 'static> LeaderRequests<'a, K, F> {
    async fn next_response(&mut self) -> Option<(K, LeaderResponse<F>)> {
        if matches!(self.waiting.front(), Some((_, KeyProgress::WaitsFor(_)))) {
            self.ask_nodes().await;
        }
        match self.waiting.pop_front()? {
            (key, KeyProgress::Done(response)) => Some((key, response)),
            (key, KeyProgress::WaitsFor(_)) => Some((key, LeaderResponse::Failed)),
        }
    }

    /// Sends each node its next keys, and records the results.
    fn ask_nodes(&mut self) -> BoxFuture<'_, ()> {
        let (indexes, requests) = self.next_requests();
        let waiting = &mut self.waiting;
        Box::pin(async move {
            let responses = join_all(requests).await;
            for (indexes, results) in indexes.into_iter().zip(responses) {
                record(waiting, indexes, results);
            }
        })
    }

    /// The indexes of the next keys of each node, and the request for them.
    fn next_requests(&self) -> (Vec<Vec<usize>>, Vec<LeaderResults<'a, F>>) {
        let mut by_node = BTreeMap::<u64, (Vec<usize>, Vec<&K>)>::new();
        for (index, (key, progress)) in self.waiting.iter().enumerate() {
            let KeyProgress::WaitsFor(node) = progress else { continue };
            let (indexes, keys) = by_node.entry(*node).or_default();
            if keys.len() < KEYS_MAX {
                indexes.push(index);
                keys.push(key);
            }
        }
        by_node.into_iter().map(|(node, (indexes, keys))| (indexes, (self.request)(node, &keys))).unzip()
    }
}

/// Gives a node's results to the keys at `indexes`. Afterwards at least the first of them is done.
fn record<K, F>(
    waiting: &mut VecDeque<(K, KeyProgress<F>)>,
    indexes: Vec<usize>,
    mut results: Vec<Option<F>>,
) {
    if results.is_empty() {
        results.resize_with(indexes.len(), || None);
    }
    for (index, result) in indexes.into_iter().zip(results) {
        if let Some((_, progress)) = waiting.get_mut(index) {
            *progress = KeyProgress::Done(result.map_or(LeaderResponse::Failed, LeaderResponse::Received));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use futures_util::FutureExt;
    use parking_lot::Mutex;

    use super::LeaderResponse::{Failed, NotAsked, Received};
    use super::*;

    /// Node 1 doubles each key but 0. Node 2 does that only for the first key of a request. Other nodes do not respond.
    /// Returns the first `taken` responses, and the node and the number of keys of each request.
    fn ask(keys: Vec<(usize, Option<u64>)>, taken: usize) -> (Vec<LeaderResponse<usize>>, Vec<(u64, usize)>) {
        let requests = Mutex::new(Vec::new());
        let responses = ask_leaders(keys, |node, keys: &[&usize]| {
            requests.lock().push((node, keys.len()));
            let count = match node {
                1 => keys.len(),
                2 => 1,
                _ => 0,
            };
            let results = keys.iter().take(count).map(|key| if **key == 0 { None } else { Some(**key * 2) });
            ready(results.collect::<Vec<_>>()).boxed()
        });
        let responses = responses.take(taken).map(|(_, response)| response).collect::<Vec<_>>();
        let responses = responses.now_or_never().unwrap();
        (responses, requests.into_inner())
    }

    #[test]
    fn each_node_gets_one_request_and_a_failure_concerns_only_its_keys() {
        let keys = vec![(1, None), (2, Some(3)), (3, Some(1)), (0, Some(1)), (4, Some(3)), (5, Some(1))];
        let (responses, requests) = ask(keys, 6);
        assert_eq!(responses, [NotAsked, Failed, Received(6), Failed, Failed, Received(10)]);
        assert_eq!(requests, [(1, 3), (3, 2)]);
    }

    #[test]
    fn the_rest_of_a_short_response_is_requested_only_when_it_is_taken() {
        let (responses, requests) = ask(vec![(1, Some(2)), (2, Some(2)), (3, Some(2))], 2);
        assert_eq!(responses, [Received(2), Received(4)]);
        assert_eq!(requests, [(2, 3), (2, 2)]);
    }

    #[test]
    fn a_request_has_a_bounded_number_of_keys() {
        let (responses, requests) = ask(vec![(1, Some(1)); KEYS_MAX + 1], usize::MAX);
        assert_eq!(responses, vec![Received(2); KEYS_MAX + 1]);
        assert_eq!(requests, [(1, KEYS_MAX), (1, 1)]);
    }
}
