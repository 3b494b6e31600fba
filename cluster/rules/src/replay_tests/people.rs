//! The invariants of contacts and staff.

use madang_model::id::{ReportId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{Blocked, Relation, table};

use super::invariants::rows;
use crate::rows::MemoryBase;

/// The invariants of contacts, reports and read positions.
pub(super) fn check(base: &MemoryBase) {
    check_counts(base);
    let reports = rows(base, table::REPORT);
    let queue = base.0.keys().filter(|(table, _)| *table == table::id::REPORT_QUEUE).count();
    assert_eq!(queue, reports.len(), "each report stands once in the queue");
    for (key, report) in &reports {
        let id = ReportId(key.as_slice().try_into().unwrap());
        let place = (report.state, report.at_ms, &id).key_bytes();
        assert!(base.0.contains_key(&(table::id::REPORT_QUEUE, place)), "{report:?}");
    }
    let room_rows = rows(base, table::ROOM);
    for (key, row) in rows(base, table::MEMBER) {
        let room_row = &room_rows[&key[..16]];
        // Marking as unread takes no receipt back.
        let read_seq = row.read_seq.max(row.markers.inexact_through);
        assert!(row.shown_seq <= read_seq && row.received_seq <= room_row.last_seq, "{row:?}");
    }
    // All rows can be decoded.
    let _ = rows(base, table::AUDIT);
}

/// Counts match the lengths of the lists.
fn check_counts(base: &MemoryBase) {
    let (contacts, blocks) = (rows(base, table::CONTACT), rows(base, table::BLOCK));
    for name in ["aa", "bb", "cc", "dd"] {
        let user = UserId::parse(name).unwrap();
        let row = rows(base, table::CONTACT_SETTINGS).remove(&user.key_bytes()).unwrap_or_default();
        let prefix = user.key_prefix();
        let mine = contacts.iter().filter(|(key, _)| key.starts_with(&prefix));
        let live = mine.filter(|(_, contact)| contact.relation() != Relation::None).count();
        assert_eq!(row.contacts as usize, live, "{name}: {row:?}");
        let mine = blocks.iter().filter(|(key, _)| key.starts_with(&prefix));
        let holds = mine.filter(|(_, block)| block.blocked == Blocked::Yes).count();
        assert_eq!(row.blocks as usize, holds, "{name}: {row:?}");
    }
}
