//! For how long this node believes that its sessions have not ended.
//!
//! A session ends in its user's shard, and a node that is cut off from that shard learns nothing of it. So the node holds a
//! lease for each shard. It begins at a time before which all ends of sessions were carried out here, and lasts
//! [`SESSION_LEASE`]. Without it, that shard's users get no pushes, and their commands wait. A suspension of the machine ends
//! all leases, since the clock that measures them stands still meanwhile.

use std::sync::Arc;
use std::time::Duration;

use madang_cluster::{GrowingTable, KnownShards};
use madang_model::id::{ShardId, UserId};
use madang_rules::slots::SlotMap;
use parking_lot::RwLock;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

/// For how long after its end a session may still work on a node that has not learned of it.
pub const SESSION_LEASE: Duration = Duration::from_secs(2);
/// How long somebody waits for a lease that has expired: longer than an election takes.
const RENEWED_WITHIN: Duration = Duration::from_secs(2);
/// A shorter difference between two clocks is no suspension: they cannot be read at the same moment.
const SUSPENSION_MIN: Duration = Duration::from_millis(20);

/// The leases of this node. Clones share them.
#[derive(Debug, Clone)]
pub struct SessionLeases {
    /// The shards that have a lease of their own. It follows the cluster's map by [`Self::split_off`].
    shards: KnownShards,
    /// By shard: when its lease ends or ended; `None`: there was none yet.
    ends: Arc<GrowingTable<watch::Sender<Option<Instant>>>>,
    waking: Arc<RwLock<LastWaking>>,
}

/// The end of the machine's last suspension.
#[derive(Debug, Clone, Copy)]
struct LastWaking {
    /// When it was noticed; `None`: there was none since the node started.
    at: Option<Instant>,
    /// How long all suspensions up to it have lasted.
    suspended: Duration,
}

impl LastWaking {
    /// When a lease really ends that would last until `end`: one from before the suspension counts for no time at all.
    fn end_of(self, end: Instant) -> Instant {
        let began = end.checked_sub(SESSION_LEASE).unwrap_or(end);
        if self.at.is_some_and(|at| began < at) { began } else { end }
    }
}

/// The shards without a lease at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ExpiredLeases(Option<(SlotMap, Vec<ShardId>)>);

impl ExpiredLeases {
    /// Whether the user's shard is among them.
    pub(crate) fn has(&self, user: &UserId) -> bool {
        self.0.as_ref().is_some_and(|(slots, shards)| shards.binary_search(&slots.of_user(user)).is_ok())
    }
}

impl SessionLeases {
    /// Without any lease yet.
    pub(crate) fn new(slots: SlotMap) -> Self {
        let waking = Arc::new(RwLock::new(LastWaking { at: None, suspended: madang_system::suspended() }));
        Self { shards: KnownShards::new(slots), ends: Arc::default(), waking }
    }

    /// The shards that have a lease of their own.
    pub(crate) fn slots(&self) -> SlotMap {
        self.shards.now()
    }

    /// The next shard gets a lease of its own: what is left of its parent's, which was for its users too.
    pub(crate) fn split_off(&self, parent: ShardId, child: ShardId) {
        debug_assert!(
            child.0 == self.slots().shards(),
            "invariant: each new shard inherits its parent's lease once, in the order of the splits"
        );
        if let (Some(parent), Some(child)) = (self.of(parent), self.of(child)) {
            child.send_replace(*parent.borrow());
        }
        self.shards.raise(child.0.saturating_add(1));
    }

    /// When the lease of the user's shard ends or ended; `None`: there was none since the node started.
    pub fn end(&self, user: &UserId) -> Option<Instant> {
        self.end_of_shard(self.slots().of_user(user))
    }

    /// When the lease of a shard ends.
    pub(crate) fn end_of_shard(&self, shard: ShardId) -> Option<Instant> {
        self.of(shard)?.borrow().map(|end| self.real_end(end))
    }

    /// Whether the user's shard has a lease now.
    pub fn holds(&self, user: &UserId) -> bool {
        holds(self.end(user))
    }

    /// Waits a while until it has. Returns whether it has.
    pub async fn wait(&self, user: &UserId) -> bool {
        let renewed = async {
            let mut splits = self.shards.watch();
            while let Some(mut end) = self.of(self.slots().of_user(user)).map(watch::Sender::subscribe) {
                if self.holds(user) {
                    return true;
                }
                tokio::select! {
                    _ = end.changed() => {}
                    _ = splits.changed() => {}
                }
            }
            false
        };
        timeout(RENEWED_WITHIN, renewed).await.unwrap_or(false)
    }

    /// All sessions of the shard that ended before `as_of` are closed. Returns whether the lease had expired.
    pub(crate) fn renew(&self, shard: ShardId, as_of: Instant) -> bool {
        let before = self.of(shard).map(|end| end.send_replace(Some(as_of + SESSION_LEASE)));
        before.is_some_and(|end| !holds(end.map(|end| self.real_end(end))))
    }

    /// The shards without a lease at `now`, and when the next lease ends.
    pub(crate) fn expired(&self, now: Instant) -> (ExpiredLeases, Option<Instant>) {
        let mut expired = Vec::new();
        let mut next = None::<Instant>;
        let slots = self.slots();
        for shard in slots.all() {
            match self.of(shard).and_then(|end| *end.borrow()).filter(|end| now < self.real_end(*end)) {
                Some(end) => next = Some(next.map_or(end, |next| next.min(end))),
                None => expired.push(shard),
            }
        }
        if expired.is_empty() {
            return (ExpiredLeases(None), next);
        }
        (ExpiredLeases(Some((slots, expired))), next)
    }

    /// When a lease ends that would last until `end` if the machine had not been suspended.
    pub(crate) fn real_end(&self, end: Instant) -> Instant {
        let mut waking = *self.waking.read();
        let is_longer = |suspended: &Duration| *suspended > waking.suspended + SUSPENSION_MIN;
        // Twice, since a thread that is interrupted while it reads gets too much.
        if is_longer(&madang_system::suspended())
            && let Some(suspended) = Some(madang_system::suspended()).filter(is_longer)
        {
            waking = LastWaking { at: Some(Instant::now()), suspended };
            *self.waking.write() = waking;
        }
        waking.end_of(end)
    }

    fn of(&self, shard: ShardId) -> Option<&watch::Sender<Option<Instant>>> {
        self.ends.get_or(shard.0, watch::Sender::default)
    }
}

fn holds(end: Option<Instant>) -> bool {
    end.is_some_and(|end| Instant::now() < end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_from_before_a_suspension_has_ended() {
        let woke = Instant::now() + Duration::from_secs(10);
        let (before, after) = (woke - Duration::from_millis(1), woke + Duration::from_millis(1));
        let waking = LastWaking { at: Some(woke), suspended: Duration::from_secs(60) };
        assert_eq!(waking.end_of(before + SESSION_LEASE), before);
        assert_eq!(waking.end_of(after + SESSION_LEASE), after + SESSION_LEASE);
        assert_eq!(LastWaking { at: None, ..waking }.end_of(before + SESSION_LEASE), before + SESSION_LEASE);
    }
}
