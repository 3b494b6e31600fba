//! Stores the entries of the audit log, and their index by user.
//!
//! The first [`SweepOp::IndexAudit`](crate::command::SweepOp::IndexAudit) of a shard creates its [`AuditMarks`]. Until then,
//! an entry is one row in the main part, as in older releases. From then on it is written to its own part and indexed at
//! once, and the leader has the same done to the older entries.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{AuditRow, Row, table};
use serde::{Deserialize, Serialize};

use super::rows::RowSet;

/// Key of [`AuditMarks`] in [`table::SHARD`].
pub const AUDIT_MARKS_KEY: &[u8] = b"audit";
/// Behind all keys of [`table::AUDIT`].
pub const AUDIT_END: (u64, u64) = (u64::MAX, u64::MAX);

/// How far the shard's leaders have come, as keys of [`table::AUDIT`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditMarks {
    /// All entries before it are indexed, and in their part.
    pub indexed_to: (u64, u64),
    /// No send of a server key is left before it.
    pub trimmed_to: (u64, u64),
}

impl Row for AuditMarks {}

impl AuditMarks {
    /// Whether the index has all entries.
    pub fn is_indexed(&self) -> bool {
        self.indexed_to == AUDIT_END
    }
}

/// Writes a new entry, with this time and number.
pub(super) fn add(rows: &mut RowSet<'_>, at: (u64, u64), row: &AuditRow) -> Result<(), StorageError> {
    let Some(marks) = marks(rows)? else { return rows.save(table::AUDIT, at, row) };
    let key = key_in_part(at, row);
    if row.is_of_key() && key < marks.trimmed_to {
        // The clock is behind.
        save(rows, AuditMarks { trimmed_to: key, ..marks })?;
    }
    index_keys(key, row).for_each(|key| rows.mark(table::AUDIT_USER, key));
    rows.save(table::AUDIT, key, row)
}

/// Indexes older entries, and moves those of server keys to their part.
pub(super) fn index(
    rows: &mut RowSet<'_>,
    entries: &[(u64, u64)],
    to: (u64, u64),
) -> Result<(), StorageError> {
    for at in entries.iter().copied() {
        let Some(row) = rows.load(table::AUDIT, at)? else { continue };
        let key = key_in_part(at, &row);
        if key != at {
            rows.remove(table::AUDIT, at);
            rows.save(table::AUDIT, key, &row)?;
        }
        index_keys(key, &row).for_each(|key| rows.mark(table::AUDIT_USER, key));
    }
    let marks = marks(rows)?.unwrap_or_default();
    save(rows, AuditMarks { indexed_to: marks.indexed_to.max(to), ..marks })
}

/// Removes entries of server keys. Other entries are never removed.
pub(super) fn trim(
    rows: &mut RowSet<'_>,
    entries: &[(u64, u64)],
    to: (u64, u64),
) -> Result<(), StorageError> {
    let Some(marks) = marks(rows)? else { return Ok(()) };
    for key in entries.iter().copied() {
        if let Some(row) = rows.load(table::AUDIT, key)?.filter(AuditRow::is_of_key) {
            rows.remove(table::AUDIT, key);
            index_keys(key, &row).for_each(|key| rows.remove(table::AUDIT_USER, key));
        }
    }
    save(rows, AuditMarks { trimmed_to: to, ..marks })
}

fn key_in_part((at_ms, number): (u64, u64), row: &AuditRow) -> (u64, u64) {
    (if row.is_of_key() { at_ms | AuditRow::KEYS_PART } else { at_ms }, number)
}

/// The account of the server keys has none: its entries are a whole part of the log.
fn index_keys((at_ms, number): (u64, u64), row: &AuditRow) -> impl Iterator<Item = (&UserId, u64, u64)> {
    row.named().filter(|user| !user.is_server()).map(move |user| (user, at_ms, number))
}

fn marks(rows: &RowSet<'_>) -> Result<Option<AuditMarks>, StorageError> {
    rows.load(table::shard_rows(), AUDIT_MARKS_KEY)
}

fn save(rows: &mut RowSet<'_>, marks: AuditMarks) -> Result<(), StorageError> {
    rows.save(table::shard_rows(), AUDIT_MARKS_KEY, &marks)
}

#[cfg(test)]
mod tests {
    use madang_model::row::{AuditAction, ServerAct};

    use super::*;
    use crate::audit::of_key;
    use crate::rows::{MemoryBase, RowKey};

    const KEYS: u64 = AuditRow::KEYS_PART;

    fn user(name: &str) -> UserId {
        UserId::parse(name).unwrap()
    }

    fn add_two(rows: &mut RowSet<'_>) -> Result<(), StorageError> {
        add(rows, (5, 1), &AuditRow { by: user("root"), act: AuditAction::Restored { user: user("jun") } })?;
        let act = of_key("shop", ServerAct::MessageSent, Some(&user("jun")));
        add(rows, (5, 2), &AuditRow { by: UserId::of_server(), act })
    }

    /// Returns the keys of the entries and of the index afterwards.
    fn change(
        base: &mut MemoryBase,
        step: impl Fn(&mut RowSet<'_>) -> Result<(), StorageError>,
    ) -> Vec<RowKey> {
        let mut rows = RowSet::new(&*base);
        step(&mut rows).unwrap();
        let writes = rows.into_writes();
        base.write(writes);
        base.0.keys().filter(|(table, _)| *table != table::id::SHARD).cloned().collect()
    }

    #[test]
    fn old_and_new_entries_get_the_same_rows_and_only_those_of_keys_are_removed() {
        let entry = |key: (u64, u64)| table::AUDIT.row_key(key);
        let of =
            |name: &str, at_ms: u64, number: u64| table::AUDIT_USER.row_key((&user(name), at_ms, number));
        let (mut old, mut new) = (MemoryBase::default(), MemoryBase::default());
        assert_eq!(change(&mut old, add_two), [entry((5, 1)), entry((5, 2))], "as in older releases");
        change(&mut new, |rows| index(rows, &[], AUDIT_END));
        let all =
            [entry((5, 1)), entry((KEYS | 5, 2)), of("jun", 5, 1), of("jun", KEYS | 5, 2), of("root", 5, 1)];
        assert_eq!(change(&mut new, add_two), all);
        for to in [AUDIT_END, (5, 3)] {
            change(&mut old, |rows| index(rows, &[(5, 1), (5, 2)], to));
            assert_eq!(old, new);
        }
        let left = change(&mut new, |rows| trim(rows, &[(5, 1), (KEYS | 5, 2)], (KEYS | 9, 0)));
        assert_eq!(left, [entry((5, 1)), of("jun", 5, 1), of("root", 5, 1)]);
        change(&mut new, add_two);
        assert_eq!(
            marks(&RowSet::new(&new)).unwrap().unwrap().trimmed_to,
            (KEYS | 5, 2),
            "a clock was behind"
        );
    }
}
