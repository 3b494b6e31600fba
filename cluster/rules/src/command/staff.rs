//! Operations in the staff shard, which holds staff, reports and suspensions.

use madang_model::id::{LinkId, LinkSecret, ReportId, RoomId, UserId};
use madang_model::row::{
    CommunityValues, Reason, ReportQuote, ReportState, ReportTarget, StaffRole, Switch, TeamLogo, Until,
};
use serde::{Deserialize, Serialize};

/// An operation in the staff shard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffOp {
    /// Report a message or user. A repeat changes nothing.
    #[serde(rename = "1")]
    Report {
        /// The report's id: one for each reporter and target.
        report: ReportId,
        /// What is reported.
        target: ReportTarget,
        /// The reason.
        reason: Reason,
        /// The reporter's comment; may be empty.
        note: String,
        /// The reported message and those around it.
        context: Vec<ReportQuote>,
        /// Whether the reporter has supplied the quoted words.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_unverified: bool,
    },
    /// Change the state of a report.
    #[serde(rename = "2")]
    Move {
        /// The report.
        report: ReportId,
        /// The new state.
        to: ReportState,
        /// A comment; may be empty.
        note: String,
    },
    /// Appoint a staff member, change the role, or dismiss the member.
    #[serde(rename = "3")]
    Appoint {
        /// The user.
        user: UserId,
        /// The new role; `None` dismisses.
        role: Option<StaffRole>,
    },
    /// Suspend a user from the whole cluster.
    #[serde(rename = "4")]
    Suspend {
        /// The user.
        user: UserId,
        /// When the suspension ends.
        until: Until,
        /// The reason, shown to the user; may be empty.
        reason: String,
        /// The maximum duration, counted from the command's time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        for_ms: Option<u64>,
    },
    /// Lift a suspension.
    #[serde(rename = "5")]
    Restore(UserId),
    /// Make an invitation to sign up. A repeat with the same secret changes nothing.
    #[serde(rename = "90")]
    Invite {
        /// The secret that admits people.
        secret: LinkSecret,
        /// For how long it does, counted from the command's time; `None`: until it is revoked.
        for_ms: Option<u64>,
        /// The most accounts that it admits; `None`: any number.
        uses_max: Option<u32>,
        /// Whether it is the link for the first admin. From format 16 on.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        makes_admin: bool,
    },
    /// Revoke an invitation to sign up.
    #[serde(rename = "91")]
    RevokeInvitation(LinkId),
    /// Use an invitation for the account that the sender is about to create. Each user name counts once.
    #[serde(rename = "92")]
    UseInvitation(LinkSecret),
    /// Give a use back, because the sender did not get the user name.
    #[serde(rename = "93")]
    ReturnInvitation(LinkId),
    /// Mark a room as one that everybody is brought into, or take the mark away.
    #[serde(rename = "114")]
    SetDefaultRoom(RoomId, Switch),
    /// Allow and audit a change of the community, and store its logo. The node that submits it then submits the values
    /// to META.
    #[serde(rename = "230")]
    ChangeCommunity {
        /// A random id: a repeat changes nothing.
        change: u64,
        /// The values that change.
        values: Box<CommunityValues>,
        /// The logo from now on, if `values` has a `team_logo`.
        logo: Option<Box<TeamLogo>>,
    },
    /// Audit changes of the cluster's settings, which META has stored.
    #[serde(rename = "242")]
    NoteSettings {
        /// An id: a repeat changes nothing.
        change: u64,
        /// Each setting, with its new value in words.
        values: Vec<(String, String)>,
    },
    /// The sender, an admin, takes a lower role or none, if another user is still an admin. So of two admins who step
    /// down at the same time, one stays. From format 16 on.
    #[serde(rename = "6")]
    StepDown {
        /// The sender's new role.
        role: Option<StaffRole>,
        /// The admin who remains.
        remaining: UserId,
    },
    /// An operation that a server key runs. The node that accepts it checks the key.
    #[serde(rename = "160")]
    ByKey {
        /// The name of the key, for the audit log.
        key: String,
        /// The operation.
        op: Box<StaffOp>,
    },
}

/// Where the sender's staff role comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Authority {
    /// From the list of staff in the staff shard.
    #[serde(rename = "1")]
    Listed,
    /// From the settings of the node that accepted the command, which name the sender as an admin.
    #[serde(rename = "2")]
    Named,
}

impl StaffOp {
    /// Approximate size in bytes.
    pub(super) fn approx_bytes(&self) -> usize {
        match self {
            Self::Report { note, context, .. } => {
                note.len() + context.iter().map(|quoted| 64 + quoted.text.len()).sum::<usize>()
            }
            Self::Move { note, .. } => note.len(),
            Self::Suspend { reason, .. } => reason.len(),
            Self::ChangeCommunity { logo, .. } => 512 + logo.as_ref().map_or(0, |logo| logo.bytes.len()),
            Self::NoteSettings { values, .. } => {
                values.iter().map(|(key, value)| key.len() + value.len()).sum()
            }
            Self::ByKey { key, op } => key.len() + op.approx_bytes(),
            Self::Appoint { .. }
            | Self::StepDown { .. }
            | Self::Restore(_)
            | Self::Invite { .. }
            | Self::RevokeInvitation(_)
            | Self::UseInvitation(_)
            | Self::ReturnInvitation(_)
            | Self::SetDefaultRoom(..) => 0,
        }
    }
}
