//! Reads of the staff shard, and of the audit log.

use madang_model::StorageError;
use madang_model::id::{ReportId, UserId};
use madang_model::row::{
    AuditRow, DefaultRoomsRow, LinksRow, ReportRow, ReportState, Row, StaffRow, SuspensionRow, table,
};
use madang_rules::rows::{DEFAULT_ROOMS_KEY, SIGN_UP_LINKS_KEY, report_key, user_key};
use madang_storage::{Direction, KeyRange, prefix_end};
use serde::{Deserialize, Serialize};

use super::LocalReader;
use super::local::{odd_key, text_id};
use crate::error::ClusterError;

/// A report's position in the queue: its time and id.
pub type ReportPosition = (u64, ReportId);
/// The position of an entry in a shard's audit log: its time and number.
pub type AuditPosition = (u64, u64);

/// Reads of staff, reports, suspensions and the audit log. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StaffQuery {
    #[serde(rename = "1")]
    Staff(UserId),
    #[serde(rename = "2")]
    AllStaff,
    #[serde(rename = "3")]
    Report(ReportId),
    #[serde(rename = "4")]
    Queue { state: ReportState, after: Option<ReportPosition>, limit: usize },
    #[serde(rename = "5")]
    Audit { before: Option<AuditPosition>, limit: usize },
    #[serde(rename = "6")]
    Suspensions { after: Option<UserId>, limit: usize },
    /// Only from format 4 on. The answer is [`StaffAnswer::Suspensions`].
    #[serde(rename = "90")]
    SuspensionsOf(Vec<UserId>),
    /// Only from format 4 on.
    #[serde(rename = "91")]
    Invitations,
    /// Only from format 9 on.
    #[serde(rename = "112")]
    DefaultRooms,
}

/// The answer: the variant with the query's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StaffAnswer {
    #[serde(rename = "1")]
    Staff(Option<StaffRow>),
    #[serde(rename = "2")]
    AllStaff(Vec<(UserId, StaffRow)>),
    #[serde(rename = "3")]
    Report(Option<ReportRow>),
    #[serde(rename = "4")]
    Queue(Vec<(ReportPosition, ReportRow)>),
    #[serde(rename = "5")]
    Audit(Vec<(AuditPosition, AuditRow)>),
    #[serde(rename = "6")]
    Suspensions(Vec<(UserId, SuspensionRow)>),
    #[serde(rename = "91")]
    Invitations(LinksRow),
    #[serde(rename = "112")]
    DefaultRooms(DefaultRoomsRow),
}

impl StaffQuery {
    pub(super) fn reads_many_rows(&self) -> bool {
        !matches!(self, Self::Staff(_) | Self::Report(_) | Self::Invitations | Self::DefaultRooms)
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<StaffAnswer, ClusterError> {
        Ok(match self {
            Self::Staff(user) => StaffAnswer::Staff(local.load(table::STAFF, &user_key(user))?),
            Self::AllStaff => {
                StaffAnswer::AllStaff(local.list(table::STAFF, &[], None, usize::MAX, |key, bytes| {
                    Ok((text_id(key, UserId::parse)?, StaffRow::decode(bytes)?))
                })?)
            }
            Self::Report(report) => StaffAnswer::Report(local.load(table::REPORT, &report_key(report))?),
            Self::Queue { state, after, limit } => StaffAnswer::Queue(queue(local, *state, *after, *limit)?),
            Self::Audit { before, limit } => StaffAnswer::Audit(audit(local, *before, *limit)?),
            Self::Invitations => StaffAnswer::Invitations(
                local.load(table::SIGN_UP_LINKS, SIGN_UP_LINKS_KEY)?.unwrap_or_default(),
            ),
            Self::DefaultRooms => StaffAnswer::DefaultRooms(
                local.load(table::DEFAULT_ROOMS, DEFAULT_ROOMS_KEY)?.unwrap_or_default(),
            ),
            Self::SuspensionsOf(users) => {
                let mut rows = Vec::new();
                for user in users {
                    if let Some(row) = local.load(table::SUSPENSION, &user_key(user))? {
                        rows.push((user.clone(), row));
                    }
                }
                StaffAnswer::Suspensions(rows)
            }
            Self::Suspensions { after, limit } => {
                let after = after.as_ref().map(|user| user.as_str().as_bytes());
                StaffAnswer::Suspensions(local.list(
                    table::SUSPENSION,
                    &[],
                    after,
                    *limit,
                    |key, bytes| Ok((text_id(key, UserId::parse)?, SuspensionRow::decode(bytes)?)),
                )?)
            }
        })
    }
}

/// Reports in this state, oldest first, after `after`.
pub(crate) fn queue(
    local: &LocalReader,
    state: ReportState,
    after: Option<ReportPosition>,
    limit: usize,
) -> Result<Vec<(ReportPosition, ReportRow)>, ClusterError> {
    let after = after.map(|(at_ms, report)| [at_ms.to_be_bytes().as_slice(), &report.0].concat());
    let places =
        local.list(table::REPORT_QUEUE, &[state.number()], after.as_deref(), limit, |key, _| place(key))?;
    let mut rows = Vec::with_capacity(places.len());
    for place in places {
        // A report whose state changed between the two reads is returned with its new state.
        if let Some(row) = local.load::<ReportRow>(table::REPORT, &report_key(&place.1))? {
            rows.push((place, row));
        }
    }
    Ok(rows)
}

/// The newest entries before `before`, newest first.
pub(crate) fn audit(
    local: &LocalReader,
    before: Option<AuditPosition>,
    limit: usize,
) -> Result<Vec<(AuditPosition, AuditRow)>, ClusterError> {
    let before = before.map(|(at_ms, number)| [at_ms.to_be_bytes(), number.to_be_bytes()].concat());
    let whole = local.state().key(table::AUDIT, &[]);
    let to = match before {
        Some(before) => [whole.as_slice(), &before].concat(),
        None => prefix_end(&whole),
    };
    let range = KeyRange { from: whole.clone(), to };
    local.walk(&range, Direction::Descending, limit, |key, bytes| {
        let key = key.get(whole.len()..).unwrap_or_default();
        let (at_ms, number) = key.split_first_chunk::<8>().ok_or_else(|| odd_key(key))?;
        let number: [u8; 8] = number.try_into().map_err(|_| odd_key(key))?;
        let at = (u64::from_be_bytes(*at_ms), u64::from_be_bytes(number));
        Ok((at, AuditRow::decode(bytes)?))
    })
}

fn place(key: &[u8]) -> Result<ReportPosition, StorageError> {
    let (at_ms, report) = key.split_first_chunk::<8>().ok_or_else(|| odd_key(key))?;
    let report: [u8; 16] = report.try_into().map_err(|_| odd_key(key))?;
    Ok((u64::from_be_bytes(*at_ms), ReportId(report)))
}
