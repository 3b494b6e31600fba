//! Messages: sending, history, changes, mentions, receipts, and resuming a session.

pub(crate) mod annotations;
mod buttons;
mod cached_history;
pub(crate) mod changes;
pub(crate) mod conversation;
mod custom_retry;
mod history_page;
pub(crate) mod live;
pub(crate) mod mentions;
mod missed_rooms;
pub(crate) mod own;
pub(crate) mod polls;
pub mod reactions;
pub(crate) mod receipts;
pub(crate) mod resume;
pub(crate) mod saved;
pub(crate) mod search;
pub(crate) mod send;
pub(crate) mod threads;
pub(crate) mod unread;
pub(crate) mod web_previews;
