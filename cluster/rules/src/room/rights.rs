//! The permissions in a room, in one table. State machines check it before every change, and readers before
//! they return anything.

use madang_model::row::{Feature, MemberRow, MemberState, Right, Role, RoomKind, RoomLife, RoomRow};

use super::MemberContext;
use super::restrictions::slow_mode_left_ms;
use crate::command::Refusal;

/// An action that needs a certain role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RoomAction {
    /// An action whose lowest role the room sets.
    Use(Right),
    /// Remove, ban and mute members with lower roles, and undo that; set slow mode, and freeze the room.
    Moderate,
    /// See the list of bans.
    SeeBans,
    /// See and revoke other members' links.
    ManageLinks,
    /// Create, see and delete webhooks.
    ManageWebhooks,
    /// Assign roles below one's own, to members with lower roles.
    AssignRole,
    /// Change features, rights, slow mode and the member limit.
    Configure,
    /// Archive and restore the room.
    Archive,
    /// Delete the room.
    Delete,
}

impl RoomAction {
    /// The lowest role that may do it.
    pub fn least(self, room_row: &RoomRow) -> Role {
        match self {
            Self::Use(right) => room_row.rights.least(right),
            Self::Moderate | Self::SeeBans => Role::Moderator,
            Self::ManageLinks | Self::ManageWebhooks | Self::AssignRole | Self::Configure | Self::Archive => {
                Role::Admin
            }
            Self::Delete => Role::Owner,
        }
    }

    /// Whether it is also allowed in an archived room: moderation is, sending and changing settings are not.
    pub fn is_done_in_archives(self) -> bool {
        match self {
            Self::Use(Right::DeleteOthers)
            | Self::Moderate
            | Self::SeeBans
            | Self::ManageLinks
            | Self::ManageWebhooks
            | Self::AssignRole
            | Self::Archive
            | Self::Delete => true,
            Self::Use(_) | Self::Configure => false,
        }
    }
}

/// Whether `member` may do it, regardless of an archived room.
pub fn allows(room_row: &RoomRow, member: &MemberRow, action: RoomAction) -> bool {
    member.state == MemberState::Joined && member.role >= action.least(room_row)
}

/// The lowest role that moderates; from it on slow mode does not apply.
pub(super) const MODERATING_ROLE: Role = Role::Moderator;

impl MemberContext<'_> {
    /// Refuses if the user may not do it. Errors: `NotMember`, `Forbidden`, `Archived`.
    pub(super) fn may(&self, action: RoomAction) -> Result<(), Refusal> {
        if !allows(&self.room_row, self.joined()?, action) {
            return Err(Refusal::Forbidden);
        }
        if action.is_done_in_archives() { Ok(()) } else { self.live() }
    }

    /// Refuses if the user may not change anything that others see in the conversation, such as by an edit or
    /// a reaction. Errors: as [`MemberContext::may`], `Muted`, `Frozen`.
    pub(super) fn may_take_part(&self) -> Result<(), Refusal> {
        self.may(RoomAction::Use(Right::Send))?;
        self.not_muted()?;
        self.not_frozen()
    }

    /// Refuses in a frozen room, unless the user moderates it. Errors: `NotMember`, `Frozen`.
    pub(super) fn not_frozen(&self) -> Result<(), Refusal> {
        if self.room_row.is_frozen && self.joined()?.role < MODERATING_ROLE {
            return Err(Refusal::Frozen);
        }
        Ok(())
    }

    /// Refuses if the user is muted. Errors: `NotMember`, `Muted`.
    pub(super) fn not_muted(&self) -> Result<(), Refusal> {
        let me = self.joined()?;
        if me.muted.holds(self.now_ms) {
            return Err(Refusal::Muted { retry_after_ms: me.muted.remaining_ms(self.now_ms) });
        }
        Ok(())
    }

    /// Refuses if the user may not send a message now. Errors: as [`MemberContext::may_take_part`],
    /// `SlowMode`.
    pub(super) fn may_speak(&self) -> Result<(), Refusal> {
        self.may_take_part()?;
        let me = self.joined()?;
        let retry_after_ms = slow_mode_left_ms(&self.room_row, me, self.now_ms);
        if me.role < MODERATING_ROLE && retry_after_ms > 0 {
            return Err(Refusal::SlowMode { retry_after_ms });
        }
        Ok(())
    }

    /// Refuses unless the user's role is higher than that of `other`.
    pub(super) fn outranks(&self, other: &MemberRow) -> Result<(), Refusal> {
        if self.joined()?.role > other.role { Ok(()) } else { Err(Refusal::Forbidden) }
    }

    /// Refuses if the room is archived.
    pub(super) fn live(&self) -> Result<(), Refusal> {
        if self.room_row.life == RoomLife::Live { Ok(()) } else { Err(Refusal::Archived) }
    }

    /// Refuses if the room has switched the feature off.
    pub(super) fn has(&self, feature: Feature) -> Result<(), Refusal> {
        if self.room_row.features.has(feature) { Ok(()) } else { Err(Refusal::FeatureOff) }
    }

    /// Refuses in a secret room.
    pub(super) fn not_secret(&self) -> Result<(), Refusal> {
        if self.room_row.is_secret { Err(Refusal::SecretRoom) } else { Ok(()) }
    }

    /// Refuses in a direct room, whose members never change.
    pub(super) fn not_direct(&self) -> Result<(), Refusal> {
        if self.room_row.kind == RoomKind::Direct { Err(Refusal::DirectRoom) } else { Ok(()) }
    }
}
