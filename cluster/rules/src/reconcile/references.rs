//! Rows outside a room's shard that name one of its events. The seq of a lost event is given to a new one, so nothing may
//! name it any more.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{
    InboxEntry, InboxRow, MentionRow, PushDueRow, ReportRow, ReportTarget, Row, SavedRow, Switch, table,
};

use super::{Reconciler, Repair, split_room, split_user};

pub(super) fn reconcile(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::MENTION, mention)?;
    all.each(table::id::INBOX, inbox)?;
    all.each(table::id::PUSH_DUE, push_due)?;
    all.each(table::id::SAVED, saved)?;
    all.each(table::id::REPORT, report)
}

fn is_lost(all: &Reconciler<'_>, room: &RoomId, seq: u64) -> Result<bool, StorageError> {
    Ok(all.room(room)?.is_none_or(|row| row.last_seq < seq))
}

fn mention(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let row = MentionRow::decode(row)?;
    if is_lost(all, &row.room, row.seq)? {
        all.count(Repair::Reference);
        all.remove(table::MENTION_AT, (&split_user(key)?.0, &row.room, row.seq))?;
        all.remove(table::MENTION.by_bytes(), key)?;
    } else if is_lost(all, &row.room, row.room_seq)? {
        // An edit is lost. Readers check whether the message names the user.
        all.count(Repair::Reference);
        all.save(
            table::MENTION.by_bytes(),
            key,
            &MentionRow { state: Switch::On, room_seq: row.seq, ..row },
        )?;
    }
    Ok(())
}

fn inbox(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let InboxRow { entries, delivered } = InboxRow::decode(row)?;
    let is_entry_lost = |all: &Reconciler<'_>, entry: &InboxEntry| {
        let seq = entry.seq.max(entry.subject.root().unwrap_or(0));
        entry.subject.room().map_or(Ok(false), |room| is_lost(all, room, seq))
    };
    let before = entries.len() + delivered.len();
    let entries = without(all, entries, is_entry_lost)?;
    let delivered = without(all, delivered, |all, shown| is_entry_lost(all, &shown.entry))?;
    if entries.len() + delivered.len() == before {
        return Ok(());
    }
    all.save(table::INBOX.by_bytes(), key, &InboxRow { entries, delivered })
}

/// The row would keep the user from being notified of the new events up to its seq.
fn push_due(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    // The kinds of `NotificationSubject::key` that go on with a room.
    let [1..=4, subject @ ..] = split_user(key)?.1 else { return Ok(()) };
    if is_lost(all, &split_room(subject)?.0, PushDueRow::decode(row)?.seq)? {
        all.count(Repair::Reference);
        all.remove(table::PUSH_DUE.by_bytes(), key)?;
    }
    Ok(())
}

fn saved(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let SavedRow { number, entries } = SavedRow::decode(row)?;
    let before = entries.len();
    let entries = without(all, entries, |all, entry| is_lost(all, &entry.room, entry.seq))?;
    if entries.len() == before {
        Ok(())
    } else {
        all.save(table::SAVED.by_bytes(), key, &SavedRow { number, entries })
    }
}

/// The report of a lost message becomes one of its author, and keeps its quotes. The staff would delete another message.
fn report(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let row = ReportRow::decode(row)?;
    if let ReportTarget::Message { room, seq, user } = &row.target
        && is_lost(all, room, *seq)?
    {
        let target = ReportTarget::User(user.clone());
        all.count(Repair::Reference);
        all.save(table::REPORT.by_bytes(), key, &ReportRow { target, ..row })?;
    }
    Ok(())
}

/// Leaves out the items that are lost, and counts them.
fn without<T>(
    all: &mut Reconciler<'_>,
    items: Vec<T>,
    is_lost: impl Fn(&Reconciler<'_>, &T) -> Result<bool, StorageError>,
) -> Result<Vec<T>, StorageError> {
    let mut kept = Vec::new();
    for item in items {
        if is_lost(all, &item)? {
            all.count(Repair::Reference);
        } else {
            kept.push(item);
        }
    }
    Ok(kept)
}
