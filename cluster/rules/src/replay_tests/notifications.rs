//! The invariants of notifications.

use madang_model::row::table::{self, TableKey};

use super::invariants::rows;
use crate::account::notifications::INBOX_MAX;
use crate::account::notifications::corrections::DELIVERED_MAX;
use crate::rows::MemoryBase;

/// Devices have a session, an inbox has one entry for each subject, and what waits is found both ways.
pub(super) fn check(base: &MemoryBase) {
    let users = rows(base, table::USER);
    for (user, row) in rows(base, table::NOTIFICATION_SETTINGS) {
        let sessions = &users[&user].sessions;
        assert!(row.devices.iter().all(|device| sessions.contains(&device.session)), "{row:?}");
    }
    for row in rows(base, table::INBOX).values() {
        let mut subjects: Vec<_> = row.entries.iter().map(|entry| &entry.subject).collect();
        subjects.sort();
        subjects.dedup();
        assert_eq!(subjects.len(), row.entries.len(), "{row:?}");
        assert!(row.entries.len() <= INBOX_MAX && row.delivered.len() <= DELIVERED_MAX);
    }
    let mut due = rows(base, table::PUSH_DUE);
    due.retain(|_, row| row.due_ms > 0);
    let queue = rows(base, table::PUSH_QUEUE);
    assert_eq!(due.len(), queue.len());
    for row in queue.values() {
        let due_ms = due[&(&row.user, &row.subject).key_bytes()].due_ms;
        assert_eq!(queue.get(&(due_ms, &row.user, &row.subject).key_bytes()), Some(row));
    }
}
