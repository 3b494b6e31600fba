//! Reports, roles in the staff, invitations to sign up, and the audit log.

use madang_model::id::{ReportId, RoomId, UserId};
use madang_model::row::{self, AuditAction, ReportRow, ReportTarget, RoomAuditAction, RoomLink, ServerAct};

use super::{same_variants, until_ms};
use crate::accounts::invitations::{InvitationCode, SignUpInvitation};
use crate::staff::{
    Act, KeyDeed, QuotedMessage, Reason, Report, ReportState, ReportStep, RoomDeed, StaffRole,
};

same_variants!(row::ReportState, ReportState: Open, Taken, Resolved, Dismissed);
same_variants!(row::Reason, Reason: Spam, Harassment, Hate, Violence, Sexual, Other);

impl From<Option<row::StaffRole>> for StaffRole {
    fn from(role: Option<row::StaffRole>) -> Self {
        match role {
            Some(row::StaffRole::Moderator) => Self::Moderator,
            Some(row::StaffRole::Admin) => Self::Admin,
            None => Self::None,
        }
    }
}

impl From<StaffRole> for Option<row::StaffRole> {
    fn from(role: StaffRole) -> Self {
        match role {
            StaffRole::Moderator => Some(row::StaffRole::Moderator),
            StaffRole::Admin => Some(row::StaffRole::Admin),
            StaffRole::None => None,
        }
    }
}

impl From<RoomLink> for SignUpInvitation {
    fn from(link: RoomLink) -> Self {
        Self {
            link: link.id,
            code: InvitationCode(link.secret),
            by: link.by,
            created_ms: link.made_ms,
            until_ms: until_ms(link.until),
            uses: link.uses,
            uses_max: link.uses_max,
        }
    }
}

impl From<(ReportId, ReportRow)> for Report {
    fn from((report, row): (ReportId, ReportRow)) -> Self {
        let ReportRow { by, at_ms, target, reason, note, context, state, steps, is_unverified } = row;
        let (user, room, seq) = match target {
            ReportTarget::Message { room, seq, user } => (user, Some(room), Some(seq)),
            ReportTarget::User(user) => (user, None, None),
        };
        let context = context.into_iter().map(|quoted| QuotedMessage {
            seq: quoted.seq,
            at_ms: quoted.at_ms,
            user: quoted.user,
            text: quoted.text,
        });
        let steps = steps.into_iter().map(|step| ReportStep {
            at_ms: step.at_ms,
            by: step.by,
            state: step.state.into(),
            note: step.note,
        });
        Self {
            report,
            by,
            at_ms,
            user,
            room,
            room_title: None,
            seq,
            reason: reason.into(),
            note,
            context: context.collect(),
            state: state.into(),
            steps: steps.collect(),
            unverified: is_unverified,
        }
    }
}

impl From<AuditAction> for Act {
    fn from(act: AuditAction) -> Self {
        match act {
            AuditAction::Appointed { user, role } => Self::Appointed { user, role: role.into() },
            AuditAction::Report { report, state, note } => Self::Report { report, state: state.into(), note },
            AuditAction::Suspended { user, until, reason } => {
                Self::Suspended { user, until_ms: until_ms(until), reason }
            }
            AuditAction::Restored { user } => Self::Restored { user },
            AuditAction::SessionEnded { user } => Self::SessionEnded { user },
            AuditAction::PasswordRenewed { user } => Self::PasswordRenewed { user },
            AuditAction::ResetLinkMade { user } => Self::ResetLinkMade { user },
            AuditAction::SecondFactorRemoved { user } => Self::SecondFactorRemoved { user },
            AuditAction::Readmitted { user } => Self::Readmitted { user },
            AuditAction::AccountDeleted { user } => Self::AccountDeleted { user },
            AuditAction::CommunitySet { field, value } => Self::CommunitySet { field, value },
            // Not acts of their own, because a generated client fails on an act that it does not know.
            AuditAction::SubjectGiven { user } => {
                Self::CommunitySet { field: "subject_given".to_owned(), value: user.to_string() }
            }
            AuditAction::SubjectRemoved { user } => {
                Self::CommunitySet { field: "subject_removed".to_owned(), value: user.to_string() }
            }
            AuditAction::Invited { link } => Self::Invited { link },
            AuditAction::InvitationRevoked { link } => Self::InvitationRevoked { link },
            AuditAction::Server { key, act, room, user, seq } => server_act(key, act, (room, user, seq)),
            AuditAction::Room { room, user, act } => {
                let (action, given, seq, reason) = match act {
                    RoomAuditAction::Kicked => (RoomDeed::Kicked, None, None, None),
                    RoomAuditAction::Role(given) => (RoomDeed::Role, Some(given.into()), None, None),
                    RoomAuditAction::Banned { reason } => (RoomDeed::Banned, None, None, Some(reason)),
                    RoomAuditAction::Unbanned => (RoomDeed::Unbanned, None, None, None),
                    RoomAuditAction::Muted => (RoomDeed::Muted, None, None, None),
                    RoomAuditAction::Unmuted => (RoomDeed::Unmuted, None, None, None),
                    RoomAuditAction::Archived => (RoomDeed::Archived, None, None, None),
                    RoomAuditAction::Unarchived => (RoomDeed::Unarchived, None, None, None),
                    RoomAuditAction::Deleted => (RoomDeed::Deleted, None, None, None),
                    RoomAuditAction::MessageDeleted { seq } => {
                        (RoomDeed::MessageDeleted, None, Some(seq), None)
                    }
                    RoomAuditAction::Configured { seq } => (RoomDeed::Configured, None, Some(seq), None),
                    RoomAuditAction::LinkRevoked => (RoomDeed::LinkRevoked, None, None, None),
                    RoomAuditAction::WebhookAdded => (RoomDeed::WebhookAdded, None, None, None),
                    RoomAuditAction::WebhookRemoved => (RoomDeed::WebhookRemoved, None, None, None),
                    RoomAuditAction::DefaultSet => (RoomDeed::DefaultSet, None, None, None),
                    RoomAuditAction::DefaultUnset => (RoomDeed::DefaultUnset, None, None, None),
                    RoomAuditAction::SignUpLinkMade => (RoomDeed::SignUpLinkMade, None, None, None),
                };
                Self::Room { room, user, deed: action, role: given, seq, reason }
            }
        }
    }
}

/// What was done with the key `name`, or to it.
fn server_act(name: String, act: ServerAct, about: (Option<RoomId>, Option<UserId>, Option<u64>)) -> Act {
    let action = match act {
        ServerAct::KeyMade => return Act::KeyMade { name },
        ServerAct::KeyRevoked => return Act::KeyRevoked { name },
        ServerAct::UserCreated | ServerAct::UserChanged => KeyDeed::UserSet,
        ServerAct::RoomCreated => KeyDeed::RoomMade,
        ServerAct::RoomChanged => KeyDeed::RoomSet,
        ServerAct::MemberAdded => KeyDeed::MemberAdded,
        ServerAct::RoleChanged => KeyDeed::RoleSet,
        ServerAct::MemberRemoved => KeyDeed::MemberRemoved,
        ServerAct::MessageSent => KeyDeed::Sent,
        ServerAct::MessageFinished => KeyDeed::Finished,
        ServerAct::WebhookSet => KeyDeed::WebhookSet,
        ServerAct::WebhookRemoved => KeyDeed::WebhookDeleted,
        ServerAct::MessageChanged => KeyDeed::MessageChanged,
        ServerAct::MessageDeleted => KeyDeed::MessageDeleted,
        ServerAct::RoomDeleted => KeyDeed::RoomDeleted,
        ServerAct::MemberBanned => KeyDeed::MemberBanned,
        ServerAct::MemberUnbanned => KeyDeed::MemberUnbanned,
        ServerAct::MemberMuted => KeyDeed::MemberMuted,
        ServerAct::MemberUnmuted => KeyDeed::MemberUnmuted,
        ServerAct::RoomArchived => KeyDeed::RoomArchived,
        ServerAct::RoomUnarchived => KeyDeed::RoomUnarchived,
        ServerAct::TokenMade => KeyDeed::TokenMade,
        ServerAct::TokenRevoked => KeyDeed::TokenRevoked,
        ServerAct::UserSuspended => KeyDeed::UserSuspended,
        ServerAct::UserRestored => KeyDeed::UserRestored,
        ServerAct::UserDeleted => KeyDeed::UserDeleted,
    };
    let (room, user, seq) = about;
    Act::Server { name, deed: action, room, user, seq }
}
