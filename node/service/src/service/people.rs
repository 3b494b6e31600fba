//! People: contacts, blocks, search, and presence.

pub(crate) mod contacts;
mod list;
pub(crate) mod notifications;
pub(crate) mod presence;
pub(crate) mod search;
