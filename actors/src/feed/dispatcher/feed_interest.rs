//! Decides whether this node needs the feed of a shard: while it has a listener to one of its rooms, or a
//! connected user whose rows are there, and at least 30 seconds longer. Pure.
//!
//! That matters where this node has no replica: the feed then comes from another node, and a feed without
//! listeners should cost nothing. What is missed meanwhile concerns nobody on this node. When the feed is
//! requested again it begins with a skip, so all rooms and users are looked up.

use std::time::{Duration, Instant};

/// How long a feed is kept after its last listener has left.
const KEPT_FOR: Duration = Duration::from_secs(30);

/// Whether the shard's feed has a listener on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ListenerState {
    Some,
    None,
}

/// What the dispatcher asks of the cluster. Repeats are harmless.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FeedWish {
    Want,
    Forgo,
}

/// This node's interest in one shard's feed.
#[derive(Debug, Default)]
pub(super) struct FeedInterest {
    /// Since when there has been no listener.
    quiet_since: Option<Instant>,
}

impl FeedInterest {
    /// Takes note of whether there are listeners now. Returns what to request; `None`: no change yet.
    pub(super) fn on_poll(&mut self, listeners: ListenerState, now: Instant) -> Option<FeedWish> {
        if listeners == ListenerState::Some {
            self.quiet_since = None;
            return Some(FeedWish::Want);
        }
        let since = *self.quiet_since.get_or_insert(now);
        if now.saturating_duration_since(since) < KEPT_FOR {
            return None;
        }
        Some(FeedWish::Forgo)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_feed_is_wanted_while_somebody_listens_and_a_little_longer() {
        let (mut interest, began) = (FeedInterest::default(), Instant::now());
        let mut poll = |listeners, seconds| interest.on_poll(listeners, began + Duration::from_secs(seconds));
        assert_eq!(poll(ListenerState::None, 0), None, "nobody has said yet that it is not");
        assert_eq!(poll(ListenerState::Some, 1), Some(FeedWish::Want));
        assert_eq!(poll(ListenerState::None, 2), None);
        assert_eq!(poll(ListenerState::None, 31), None);
        assert_eq!(poll(ListenerState::None, 32), Some(FeedWish::Forgo));
        assert_eq!(poll(ListenerState::None, 33), Some(FeedWish::Forgo));
        assert_eq!(poll(ListenerState::Some, 34), Some(FeedWish::Want));
    }

    #[test]
    fn who_comes_and_goes_keeps_it() {
        let (mut interest, began) = (FeedInterest::default(), Instant::now());
        for tick in 0..10 {
            let at = began + KEPT_FOR * tick;
            assert_ne!(interest.on_poll(ListenerState::None, at), Some(FeedWish::Forgo));
            assert_eq!(interest.on_poll(ListenerState::Some, at + KEPT_FOR / 2), Some(FeedWish::Want));
        }
    }
}
