//! Roles in a room, kinds of rooms, and states of a member.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The kind of a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RoomKind {
    /// A room for two users; each pair has only one.
    Direct,
    /// Users join by invitation.
    Group,
    /// Anybody can find the room and join.
    Open,
}

/// The role of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// May do everything, also delete the room or hand it over.
    Owner,
    /// Changes the room's settings and gives lower roles.
    Admin,
    /// Kicks, bans and mutes members.
    Moderator,
    /// Sends messages.
    Member,
}

/// Whether a user has joined a room or is invited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MemberState {
    /// The user has joined.
    Joined,
    /// The user is invited and has not accepted yet.
    Invited,
}
