//! Rooms: creating and finding them, joining and leaving, moderation, and each user's own room list.

mod archive;
pub(crate) mod bots;
pub(crate) mod commands;
pub(crate) mod default_rooms;
pub(crate) mod directory;
mod entrants;
mod former_bans;
pub(crate) mod invitations;
pub(crate) mod links;
pub(crate) mod list_order;
mod long_lists;
pub(crate) mod member_pages;
pub(crate) mod members;
pub(crate) mod membership;
pub(crate) mod moderation;
mod mutes;
pub(crate) mod picture;
pub(crate) mod preferences;
pub(crate) mod preview;
pub(crate) mod room_list;
mod sections;
pub(crate) mod webhooks;

pub(crate) use crate::room_summary as summary;
