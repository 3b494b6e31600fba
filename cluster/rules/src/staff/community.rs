//! The staff's part of a change of the community: its entries in the audit log, and the logo. META has the values.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{AuditAction, CommunityValues, TeamLogo, table};

use crate::command_scope::CommandScope;

/// Audits each value of a change. A repeat changes nothing.
pub(super) fn change(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    change: u64,
    (values, logo): (&CommunityValues, Option<&TeamLogo>),
) -> Result<(), StorageError> {
    let mut row = scope.rows.load(table::COMMUNITY, ())?.unwrap_or_default();
    if row.last_change.replace(change) == Some(change) {
        return Ok(());
    }
    if values.team_logo.is_some() {
        row.logo = logo.cloned();
    }
    scope.rows.save(table::COMMUNITY, (), &row)?;
    for (field, value) in values.texts() {
        scope.audit(by, AuditAction::CommunitySet { field: field.to_owned(), value })?;
    }
    Ok(())
}

/// The same for settings that nodes name.
pub(super) fn note_settings(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    change: u64,
    values: &[(String, String)],
) -> Result<(), StorageError> {
    let mut row = scope.rows.load(table::COMMUNITY, ())?.unwrap_or_default();
    if row.last_change.replace(change) == Some(change) {
        return Ok(());
    }
    scope.rows.save(table::COMMUNITY, (), &row)?;
    for (field, value) in values {
        scope.audit(by, AuditAction::CommunitySet { field: field.clone(), value: value.clone() })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{MetaOp, StaffOp};

    #[test]
    fn the_commands_and_the_entry_keep_their_bytes() {
        let none = [[0x98].as_slice(), &[0xc0; 8]].concat();
        let op = StaffOp::ChangeCommunity { change: 7, values: Box::default(), logo: None };
        assert_eq!(
            rmp_serde::to_vec(&op).unwrap(),
            [b"\x81\xa3230\x93\x07".as_slice(), &none, &[0xc0]].concat()
        );
        let op = MetaOp::SetCommunity(Box::default());
        assert_eq!(rmp_serde::to_vec(&op).unwrap(), [b"\x81\xa3230".as_slice(), &none].concat());
        let op = StaffOp::NoteSettings { change: 7, values: vec![("k".to_owned(), "v".to_owned())] };
        assert_eq!(rmp_serde::to_vec(&op).unwrap(), b"\x81\xa3242\x92\x07\x91\x92\xa1k\xa1v");
        let act = AuditAction::CommunitySet { field: "k".to_owned(), value: "v".to_owned() };
        assert_eq!(rmp_serde::to_vec(&act).unwrap(), b"\x81\xa3230\x92\xa1k\xa1v");
    }
}
