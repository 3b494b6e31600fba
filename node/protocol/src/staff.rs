//! Requests and responses of reports, staff and the audit log.

pub mod accounts;
pub mod audit;
pub mod community;
pub mod rooms;
pub mod suspension;
pub mod tunables;

use madang_model::id::{LinkId, ReportId, RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::{Check, Note, PageLimit, ReportedWords};
use super::rooms::role::Role;
pub use audit::{KeyDeed, RoomDeed};

/// The reason of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ReportReason)]
pub enum Reason {
    /// Unwanted advertising.
    Spam,
    /// Insults, threats, stalking.
    Harassment,
    /// Hate against a group of people.
    Hate,
    /// Violence, or the threat of it.
    Violence,
    /// Sexual content.
    Sexual,
    /// Another reason, which the note explains.
    Other,
}

/// Reports a message or a user.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MakeReport {
    /// The room of the message, if a message is reported.
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
    /// The seq of the message, if a message is reported.
    pub seq: Option<u64>,
    /// The user, if no message is reported.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
    /// The reason.
    pub reason: Reason,
    /// An explanation in the caller's own words.
    #[schema(value_type = Option<String>, max_length = 1000)]
    pub note: Option<Note>,
    /// Only for a message of a secret room: its decrypted text, which the caller hands over to the staff.
    #[schema(value_type = Option<String>, max_length = 4000)]
    pub words: Option<ReportedWords>,
}

impl Check for MakeReport {
    fn check(&self) -> Result<(), String> {
        if self.words.is_some() && self.user.is_some() {
            return Err("field `words`: only with a message of a secret room".into());
        }
        match (&self.room, self.seq, &self.user) {
            (Some(_), Some(_), None) | (None, None, Some(_)) => Ok(()),
            _ => Err("fields `room` and `seq`, or `user`: either a message or a user is reported".into()),
        }
    }
}

/// The report was added to the queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Reported {
    /// Its id.
    #[schema(value_type = String)]
    pub report: ReportId,
}

/// The state of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReportState {
    /// Nobody works on it yet.
    Open,
    /// A member of the staff works on it.
    Taken,
    /// Action was taken.
    Resolved,
    /// No action was needed.
    Dismissed,
}

/// Asks for a page of the report queue.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportsPage {
    /// Reports in this state; `open` if absent.
    pub state: Option<ReportState>,
    /// Reports on the page, 1 to 100; 20 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// Changes the state of a report.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveReport {
    /// The report.
    #[schema(value_type = String)]
    pub report: ReportId,
    /// The new state.
    pub state: ReportState,
    /// A note for the staff.
    #[schema(value_type = Option<String>, max_length = 1000)]
    pub note: Option<Note>,
}

/// Names a report.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OfReport {
    /// The report.
    #[schema(value_type = String)]
    pub report: ReportId,
}

/// A copy of a message, made when it was reported.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct QuotedMessage {
    /// The seq in the room's log.
    pub seq: u64,
    /// When the message was sent.
    pub at_ms: u64,
    /// The sender.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The text, cut off after 2,000 bytes. In a secret room it is empty, or the `words` of the report.
    pub text: String,
}

/// A change of a report's state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ReportStep {
    /// When it was made.
    pub at_ms: u64,
    /// The member of the staff who made it.
    #[schema(value_type = String)]
    pub by: UserId,
    /// The new state.
    pub state: ReportState,
    /// The note of the staff member.
    pub note: String,
}

/// A report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Report {
    /// Its id.
    #[schema(value_type = String)]
    pub report: ReportId,
    /// The user who made the report.
    #[schema(value_type = String)]
    pub by: UserId,
    /// When it was made.
    pub at_ms: u64,
    /// The reported user, or the sender of the reported message.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The room of the message, if a message was reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
    /// Only in `reports`: that room's title. Absent if it has none, is direct or deleted, or its shard is unavailable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_title: Option<String>,
    /// The seq of the message, if a message was reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// The reason.
    pub reason: Reason,
    /// The reporter's explanation.
    pub note: String,
    /// The reported message and those around it. Empty from 30 days after the report was closed
    /// (`safety.reported_files_ms`).
    pub context: Vec<QuotedMessage>,
    /// The state of the report.
    pub state: ReportState,
    /// The newest changes of its state, oldest first.
    pub steps: Vec<ReportStep>,
    /// Present and true if the text of the reported message comes from the reporter, who may have invented it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub unverified: bool,
}

/// A page of the report queue, oldest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Reports {
    /// The reports.
    pub reports: Vec<Report>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
}

/// The role of a member of the staff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum StaffRole {
    /// Handles reports and suspends users.
    Moderator,
    /// Also appoints staff.
    Admin,
    /// Not a member of the staff.
    None,
}

/// Changes a user's role in the staff.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Appoint {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The new role.
    pub role: StaffRole,
}

/// A member of the staff.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct StaffMember {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The role.
    pub role: StaffRole,
    /// The user who appointed them. Null for admins who are listed in `safety.admins`.
    #[schema(value_type = Option<String>)]
    pub by: Option<UserId>,
}

/// All members of the staff.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Staff {
    /// The members.
    pub staff: Vec<StaffMember>,
}

/// An action of a moderator or a member of the staff.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct AuditEntry {
    /// When it was taken.
    pub at_ms: u64,
    /// The user who took it.
    #[schema(value_type = String)]
    pub by: UserId,
    /// The action.
    #[serde(flatten)]
    pub act: Act,
    /// The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_title: Option<String>,
}

/// The actions that the audit log records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(tag = "act", rename_all = "snake_case")]
pub enum Act {
    /// Changed somebody's role in the staff.
    Appointed {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
        /// The new role.
        role: StaffRole,
    },
    /// Changed the state of a report.
    Report {
        /// The report.
        #[schema(value_type = String)]
        report: ReportId,
        /// The new state.
        state: ReportState,
        /// The note of the staff member.
        note: String,
    },
    /// Acted on a room or its members.
    Room {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The user affected, if there is one.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        user: Option<UserId>,
        /// The action.
        deed: RoomDeed,
        /// The new role.
        #[serde(skip_serializing_if = "Option::is_none")]
        role: Option<Role>,
        /// The seq of the deleted message, or of the event with the new settings.
        #[serde(skip_serializing_if = "Option::is_none")]
        seq: Option<u64>,
        /// The reason, if one was given.
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    /// Created a sign-up invitation.
    Invited {
        /// The invitation.
        #[schema(value_type = String)]
        link: LinkId,
    },
    /// Deleted the account of a user.
    AccountDeleted {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Revoked an invitation to sign up.
    InvitationRevoked {
        /// The invitation.
        #[schema(value_type = String)]
        link: LinkId,
    },
    /// Suspended a user in the whole cluster.
    Suspended {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
        /// When the suspension ends.
        until_ms: u64,
        /// The reason; may be empty.
        reason: String,
    },
    /// Ended a suspension.
    Restored {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Removed the second factor of a user.
    SecondFactorRemoved {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Ended a session of a user.
    SessionEnded {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Allowed a single sign-on user to get a new account, after an operator had deleted the old one.
    Readmitted {
        /// The deleted account.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Gave a user a new password.
    PasswordRenewed {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Created a reset link for a user.
    ResetLinkMade {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// Changed a setting of the community, or as `operator` one of the cluster.
    CommunitySet {
        /// A field of `set_community`, `team_logo`, or a setting such as `safety.admins`.
        /// With `subject_given` or `subject_removed`, the user in `value` has got or lost a login by single sign-on.
        /// With `exported` or `exported_with_hashes`, `madang export` has read the rooms in `value`, or all if it is empty.
        field: String,
        /// The new value as text. Empty if it was removed.
        value: String,
    },
    /// Created a server key.
    KeyMade {
        /// The key's name.
        name: String,
    },
    /// Revoked a server key.
    KeyRevoked {
        /// The key's name.
        name: String,
    },
    /// A product's server changed something.
    Server {
        /// The name of its key.
        name: String,
        /// What it did.
        deed: KeyDeed,
        /// The room, if it was about one.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        room: Option<RoomId>,
        /// The user affected, or as whom it sent.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        user: Option<UserId>,
        /// The seq of the message.
        #[serde(skip_serializing_if = "Option::is_none")]
        seq: Option<u64>,
    },
}

/// A page of the audit log, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Audit {
    /// The entries.
    pub entries: Vec<AuditEntry>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its entries are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

impl Check for ReportsPage {}
impl Check for MoveReport {}
impl Check for OfReport {}
impl Check for Appoint {}
