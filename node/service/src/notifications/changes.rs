//! Stores changes of users' notifications: one command for a page of users of one shard.
//!
//! Before format 12, and for a page whose users a split has divided, each change is a command of its own.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::options::shard_share;
use madang_cluster::ClusterError;
use madang_model::Since;
use madang_model::id::{ShardId, UserId};
use madang_rules::command::{AccountOp, NotificationCall, NotificationOp, Op, Outcome};
use tokio::time::timeout;

use super::NotificationsShared;
use super::pager::{PAGE_ITEMS_MAX, Pager};

/// So many single commands wait for their turn at the same time. Each shard has its [`shard_share`].
pub(super) const STORED_AT_ONCE: usize = 64;
/// How long a single command keeps the next one waiting. One message can call many people, and all that follows from it at
/// once would delay the messages of others; but a slow log must not delay calls for long.
const TURN: Duration = Duration::from_millis(2);
/// A command that finds the shard's queue full is tried so often, so far apart. If it failed at once, the whole batch of
/// notices would be repeated and fail in the same place.
const FULL_QUEUE_TRIES: (usize, Duration) = (40, Duration::from_millis(25));
/// While more deliveries than these are under way, a page waits so long for further items.
const LINGER: (u64, Duration) = (4, Duration::from_millis(10));

/// An operation on the notifications of a user.
pub(super) type UserChange = (UserId, NotificationOp);
/// The changes of one shard that wait for a page.
pub(super) type ChangePager = Pager<UserChange, Result<(), ClusterError>>;

impl NotificationsShared {
    /// Whether all nodes know pages.
    pub(super) fn has_pages(&self) -> bool {
        self.parts.cluster.supports(Since::NotificationPages)
    }

    /// Whether all nodes know notifications that are sent before they are stored, and notices that are held.
    pub(super) fn has_immediate(&self) -> bool {
        self.parts.cluster.supports(Since::ImmediateNotifications)
    }

    /// The command that stores a call.
    pub(super) fn call_op(&self, call: &NotificationCall) -> NotificationOp {
        if self.parts.cluster.supports(Since::DevicePauses) {
            NotificationOp::CallAnew(call.clone())
        } else {
            NotificationOp::Call(call.clone())
        }
    }

    /// How long a page waits for further items.
    pub(super) fn linger(&self) -> Duration {
        if self.counters.waiting.load(Ordering::Relaxed) > LINGER.0 { LINGER.1 } else { Duration::ZERO }
    }

    /// Stores one change, in a page with those of other callers. A refusal is final: there is no such user any more.
    pub(super) async fn change(&self, user: &UserId, op: NotificationOp) -> Result<(), ClusterError> {
        let (shard, change) = (self.parts.cluster.slots().of_user(user), (user.clone(), op));
        let pager = self.changes.get_or(shard.0, ChangePager::default).filter(|_| self.has_pages());
        let Some(pager) = pager else { return self.store_one(change).await };
        let stored = pager.submit(change, self.linger(), |page| self.store_for_each(page)).await;
        stored.unwrap_or_else(|| {
            Err(ClusterError::Interrupted { why: "the request that sent the page was cancelled".to_owned() })
        })
    }

    async fn store_for_each(&self, page: Vec<UserChange>) -> Vec<Result<(), ClusterError>> {
        let count = page.len();
        let stored = self.change_all(page).await;
        vec![stored; count]
    }

    /// Stores changes. Errors: some of them may be stored; to repeat them does no harm.
    pub(super) async fn change_all(&self, changes: Vec<UserChange>) -> Result<(), ClusterError> {
        if !self.has_pages() {
            return self.store_singly(changes).await;
        }
        let (slots, mut by_shard) = (self.parts.cluster.slots(), BTreeMap::<ShardId, Vec<UserChange>>::new());
        for change in changes {
            by_shard.entry(slots.of_user(&change.0)).or_default().push(change);
        }
        let stored = by_shard.into_iter().map(|(shard, changes)| self.store_pages(shard, changes));
        join_all(stored).await.into_iter().collect()
    }

    async fn store_pages(&self, shard: ShardId, changes: Vec<UserChange>) -> Result<(), ClusterError> {
        for page in changes.chunks(PAGE_ITEMS_MAX) {
            // Only a split refuses a page. Single commands follow their users.
            if self.propose_patiently(shard, Op::Notifications(page.to_vec())).await?.is_err() {
                self.store_singly(page.to_vec()).await?;
            }
        }
        Ok(())
    }

    async fn store_singly(&self, changes: Vec<UserChange>) -> Result<(), ClusterError> {
        let at_once = shard_share(STORED_AT_ONCE, self.parts.cluster.slots().shards());
        let stored = stream::iter(changes).map(|change| self.store_one(change));
        stored.buffer_unordered(at_once).try_collect().await
    }

    async fn store_one(&self, (user, op): UserChange) -> Result<(), ClusterError> {
        let turn = self.turns.acquire().await;
        let shard = self.parts.cluster.slots().of_user(&user);
        let mut stored =
            pin!(self.propose_patiently(shard, Op::User { user, op: AccountOp::Notification(op) }));
        let outcome = match timeout(TURN, &mut stored).await {
            Ok(outcome) => outcome,
            Err(_slow) => {
                drop(turn);
                stored.await
            }
        };
        outcome.map(|_refused| ())
    }

    async fn propose_patiently(&self, shard: ShardId, op: Op) -> Result<Outcome, ClusterError> {
        for _ in 1..FULL_QUEUE_TRIES.0 {
            match self.parts.cluster.propose(shard, op.clone()).await {
                Err(ClusterError::Overloaded { .. }) => tokio::time::sleep(FULL_QUEUE_TRIES.1).await,
                other => return other,
            }
        }
        self.parts.cluster.propose(shard, op).await
    }
}
