//! What a notifier receives, and what it gives to the attempts that it starts.

use std::time::Duration;

use madang_cluster::CalleeSettings;
use madang_model::id::UserId;
use madang_model::row::{NotificationSubject, QueuedPushRow};
use madang_rules::command::{NotificationCall, NotificationOp};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::notifications::changes::UserChange;
use crate::notifications::decision::Urgency;
use crate::notifications::facts::InboxCause;

/// A user has one notification about a subject at a time.
pub(in crate::notifications) type NotificationKey = (UserId, NotificationSubject);

/// Gets a message when something is stored. It is dropped if that fails, or if another node leads.
pub(in crate::notifications) type StoredReceipt = oneshot::Sender<()>;

/// The mailbox has no limit of its own: each sender waits for a receipt, or is one of a limited number of tasks.
pub(in crate::notifications) enum NotifierMessage {
    /// What follows from the notices of one request. A repeat is dropped when it is stored.
    Notify(Vec<(NewNotification, StoredReceipt)>),
    /// The corrections of a review.
    Store(Vec<UserChange>, StoredReceipt),
    /// A review of these users begins. It cannot find what is not stored yet, so that is reviewed afterwards.
    Reviewing(Vec<UserId>),
    /// The user asks for the inbox, which must have all that the devices were notified of.
    Settle(UserId, StoredReceipt),
    /// An attempt has ended.
    Attempted(NotificationKey, AttemptOutcome),
    /// The changes that were under way are stored, or (`false`) may not be.
    Stored(bool),
}

pub(in crate::notifications) struct NewNotification {
    pub(super) user: UserId,
    pub(super) call: NotificationCall,
    pub(super) urgency: Urgency,
    /// Whether it may be sent before it is stored.
    pub(super) is_sent_first: bool,
    /// The seq of a queued notification that it takes the place of, although that one is about a later message.
    pub(super) displaces: Option<u64>,
    pub(super) prepared: Option<Box<Prepared>>,
}

/// What was read for a notice, and spares its attempt the same reads.
#[derive(Debug)]
pub(in crate::notifications) struct Prepared {
    pub(in crate::notifications) callee: CalleeSettings,
    pub(in crate::notifications) read_at: Instant,
    /// The facts that came with the notice, and when they were read, in milliseconds since the epoch.
    pub(in crate::notifications) facts: Option<(InboxCause, u64)>,
}

/// One attempt to notify the devices of a user.
#[derive(Debug)]
pub(in crate::notifications) struct NotificationAttempt {
    pub(in crate::notifications) key: NotificationKey,
    /// What is sent, if it is not stored yet. Its user has no open page.
    pub(in crate::notifications) unstored: Option<NotificationCall>,
    /// Its row in the queue, if that has just been read.
    pub(in crate::notifications) row: Option<QueuedPushRow>,
    pub(in crate::notifications) prepared: Option<Box<Prepared>>,
    /// The user's entries that the inbox may still lack.
    pub(in crate::notifications) coming: Vec<NotificationCall>,
    /// Whether it comes before its time, because a push service may have returned. It then uses no try.
    pub(in crate::notifications) is_early: bool,
}

#[derive(Debug, Default)]
pub(in crate::notifications) struct AttemptOutcome {
    pub(in crate::notifications) changes: Vec<NotificationOp>,
    /// When the queue has the notification due again.
    pub(in crate::notifications) again_after: Option<Duration>,
}
