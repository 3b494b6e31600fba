//! People: contacts, blocks, search, and presence.

pub(crate) mod contacts;
mod list;
mod name_merge;
mod notification_reports;
pub(crate) mod notifications;
pub(crate) mod presence;
pub(crate) mod search;
