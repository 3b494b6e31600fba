//! Lets the requests about one file run one after the other, in the order of their arrival.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_model::id::FileId;
use madang_model::row::FileHash;
use tokio::sync::{Mutex, OwnedMutexGuard};

/// What requests take turns at.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum TurnSubject {
    /// Changing an upload on the disk.
    Upload(FileId),
    /// Passing its pieces on to other nodes.
    Relay(FileId),
    /// Reading a stored file. The first read hashes all of it, which the others need not repeat.
    Stored(FileHash),
}

/// A queue for each subject that is in use.
#[derive(Default)]
pub(super) struct RequestTurns(parking_lot::Mutex<BTreeMap<TurnSubject, Weak<Mutex<()>>>>);

impl RequestTurns {
    /// Joins the queue during the call. Later turns wait until the future is dropped, or its guard.
    pub(super) fn take(&self, subject: TurnSubject) -> BoxFuture<'static, OwnedMutexGuard<()>> {
        let mut queues = self.0.lock();
        if queues.len().is_power_of_two() {
            queues.retain(|_, queue| queue.strong_count() > 0);
        }
        let queue = queues.get(&subject).and_then(Weak::upgrade).unwrap_or_default();
        queues.insert(subject, Arc::downgrade(&queue));
        // The mutex is fair from the first poll on, which a task that has used up its budget would skip.
        let mut turn = tokio::task::unconstrained(queue.lock_owned()).boxed();
        match (&mut turn).now_or_never() {
            Some(guard) => std::future::ready(guard).boxed(),
            None => turn,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turns_follow_the_calls_and_not_the_polls() {
        let (turns, file) = (RequestTurns::default(), FileId([1; 16]));
        let [first, second, mut third] = [TurnSubject::Upload(file); 3].map(|subject| turns.take(subject));
        assert!(turns.take(TurnSubject::Relay(file)).now_or_never().is_some());
        drop(first);
        assert!((&mut third).now_or_never().is_none());
        assert!(second.now_or_never().is_some());
        assert!(third.now_or_never().is_some());
    }
}
