//! The changes and blocks that wait for the announcer.

use std::collections::HashMap;

use madang_model::id::UserId;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::observed::ChangeKind;
use crate::session::views::VisiblePresence;

/// Pending notices about blocks at most.
const BLOCKS_MAX: usize = 1_000;

/// What is still to be announced.
#[derive(Default)]
pub(super) struct PendingNotices {
    /// The newest state of each user, and which nodes still need it.
    pub(super) changes: Mutex<HashMap<UserId, (VisiblePresence, ChangeKind)>>,
    /// Users who were just blocked or unblocked, each behind the user who did it.
    pub(super) blocks: Mutex<Vec<(UserId, UserId)>>,
    /// Notified when there is a change or a block.
    pub(super) wake: Notify,
}

impl PendingNotices {
    /// Adds changes, in place of earlier ones of their users.
    pub(super) fn add(&self, changes: Vec<(UserId, VisiblePresence)>, kind: ChangeKind) {
        let mut pending = self.changes.lock();
        for (user, shown) in changes {
            let waiting = pending.entry(user).or_default();
            *waiting = (shown, kind.max(waiting.1));
        }
        self.wake.notify_one();
    }

    /// `user` blocked or unblocked `other`. Above the limit the notice is dropped: `other` sees the change
    /// with the next read.
    pub(super) fn add_block(&self, user: &UserId, other: &UserId) {
        let mut blocks = self.blocks.lock();
        if blocks.len() < BLOCKS_MAX {
            blocks.push((user.clone(), other.clone()));
        }
        drop(blocks);
        self.wake.notify_one();
    }
}
