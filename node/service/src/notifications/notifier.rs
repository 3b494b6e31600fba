//! The notifier of a shard: decides for each notice what follows for its user, notifies the devices, and stores the results.
//!
//! A notification for somebody who is offline is sent first, and stored with its result. Whatever must wait, has failed or
//! takes long is in the queue on disk, with which a new leader goes on.
//!
//! Invariant: a request gets its response when all its notices are stored in one of these ways. So a failure repeats a
//! notification, with the same id, and does not lose it.
//!
//! Reading order: `decision` and `quiet_hours`; `homes` and `responder` (how requests arrive); `notices` with `attention` and `focus`;
//! `mailbox`, `machine` (what is sent and stored next) and `actor`; `queue`, `queue_cursor` and `retries`; `attempt` with `due`
//! and `expired`; `review`; `changes` (how all of it is stored); `outcomes` and `inquiries` (what is recorded, and who asks).

mod actor;
mod attempt;
mod attention;
mod changes;
mod decision;
mod due;
mod expired;
mod focus;
mod homes;
mod inquiries;
mod machine;
#[cfg(test)]
mod machine_tests;
mod mailbox;
mod notices;
mod outcomes;
mod queue;
mod queue_cursor;
mod quiet_hours;
mod responder;
mod retries;
mod review;

pub(super) use actor::{NotifierParts, run};
pub(super) use attempt::AttemptRunner;
pub(super) use attention::AttentionSource;
pub(super) use changes::{NotificationStore, pages_by_shard};
pub(super) use decision::{Urgency, is_wanted};
pub(crate) use expired::SessionExpiry;
pub(super) use homes::UserHomes;
pub(super) use inquiries::HomeInquiries;
pub(super) use machine::SENT_WITHIN;
pub(super) use notices::{NoticeReceiver, blocks_owner};
pub(super) use responder::{NotificationResponder, NotificationsForPeers};
pub(super) use review::InboxReviewer;
pub(crate) use review::is_too_old;
