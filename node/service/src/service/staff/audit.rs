//! Reads the audit log. Each shard has a main part, a part with the entries of server keys, and once the log is long, an
//! index by user.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use madang_cluster::AuditPosition;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{AuditRow, RoomKind, RoomLife};
use madang_protocol::Operation;
use madang_protocol::staff::audit::{AuditActor, AuditPage};
use madang_protocol::staff::{Audit, AuditEntry};
use serde::{Deserialize, Serialize};

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::page_cursor::AuditCursor;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor};

/// The entries of each part that a page with a filter looks at, without an index.
const FILTERED_MAX: usize = 1_000;

/// Time, shard and number: the order of the whole log.
type AuditOrder = (u64, u16, u64);
/// Entries, newest first, and how many were asked for.
type AuditList<T> = (Vec<(AuditOrder, T)>, usize);

impl Service {
    /// The audit log of the whole cluster, newest first. Only for the staff.
    pub async fn audit(&self, caller: &Caller, request: AuditPage) -> Result<Audit, ServiceError> {
        let AuditPage { by, user, limit, next } = request;
        let limit = Operation::Audit.page_items(limit);
        let before = page_cursor::parse::<AuditCursor>(next.as_deref())?;
        self.check_staff(caller).await?;
        let read_max = if by.is_some() || user.is_some() { FILTERED_MAX } else { limit + 1 };
        let reads_keys = by != Some(AuditActor::Staff);
        // In this order an entry that is moved meanwhile is read twice, and never missed.
        let parts: &[u64] = if reads_keys { &[0, AuditRow::KEYS_PART] } else { &[0] };
        let (readers, only_keys) = (&self.readers(), by == Some(AuditActor::Keys));
        let query = AuditQuery {
            parts: parts.to_vec(),
            user: user.clone(),
            only_keys,
            page_max: limit + 1,
            read_max,
        };
        let starts = readers
            .shards()
            .map(|shard| (shard, before.map_or((u64::MAX, 0), |before| before_in(shard, before))));
        let lists: Vec<_> =
            readers.look_up_available(&AUDIT_LISTS, &query, starts).await?.into_iter().flatten().collect();
        let is_wanted = |row: &AuditRow| {
            by.is_none_or(|by| row.is_of_key() == (by == AuditActor::Keys))
                && user.as_ref().is_none_or(|user| row.names(user))
        };
        let (found, next) = merged(lists, limit, is_wanted);
        let rooms: BTreeSet<RoomId> = found.iter().filter_map(|(_, row)| row.room()).collect();
        let titles = titles(readers, rooms).await?;
        let entry = |((at_ms, ..), row): (AuditOrder, AuditRow)| AuditEntry {
            at_ms,
            room_title: row.room().and_then(|room| titles.get(&room).cloned()),
            by: row.by,
            act: row.act.into(),
        };
        let next =
            next.map(|(at_ms, shard, number)| page_cursor::text(&AuditCursor { at_ms, shard, number }));
        let (stale, partial) = readers.stale_and_partial();
        Ok(Audit { entries: found.into_iter().map(entry).collect(), next, stale, partial })
    }
}

/// The titles of those rooms that the staff may inspect, and whose shards are available.
pub(super) async fn titles(
    readers: &ShardReaders,
    rooms: BTreeSet<RoomId>,
) -> Result<BTreeMap<RoomId, String>, ServiceError> {
    let found = readers.look_up_all(&ROOM_TITLES, &(), rooms).await?.into_iter();
    Ok(found
        .filter_map(|(room, title)| Some((room, title??)))
        .filter(|(_, title)| !title.is_empty())
        .collect())
}

lookup!(ROOM_TITLES version 1 (readers, (): (), room: RoomId) -> Option<String> {
    let row = readers.of_room(room).await?.room(room).await?;
    Ok(row.filter(|row| row.kind != RoomKind::Direct && row.life != RoomLife::Deleted).map(|row| row.title))
});

/// What each shard reads of its audit log.
#[derive(Serialize, Deserialize)]
pub(crate) struct AuditQuery {
    parts: Vec<u64>,
    user: Option<UserId>,
    only_keys: bool,
    /// Entries from the user's index, and entries without it.
    page_max: usize,
    read_max: usize,
}

lookup!(AUDIT_LISTS version 1 (
    readers, query: AuditQuery, (shard, (at_ms, number)): (ShardId, AuditPosition)
) -> Vec<AuditList<AuditRow>> {
    let (reader, mut lists) = (readers.of(*shard).await?, Vec::new());
    for part in &query.parts {
        let before = (*at_ms.min(&!AuditRow::KEYS_PART) | part, *number);
        let indexed = match &query.user {
            Some(user) => reader.audit_of(user, before, query.page_max).await?,
            None => None,
        };
        let (rows, read_max) = match indexed {
            // The main part of an indexed log has no entries of keys.
            Some(_) if query.only_keys && *part == 0 => continue,
            Some(rows) => (rows, query.page_max),
            None => (reader.audit(Some(before), query.read_max).await?, query.read_max),
        };
        let ordered = rows.into_iter().map(|(at, row)| ((at.0 & !AuditRow::KEYS_PART, shard.0, at.1), row));
        lists.push((ordered.collect(), read_max));
    }
    Ok(lists)
});

/// A page from these lists, and the position before which the next one begins. A full list may go on, so the page ends with
/// it at the latest.
fn merged<T>(
    lists: Vec<AuditList<T>>,
    limit: usize,
    is_wanted: impl Fn(&T) -> bool,
) -> (Vec<(AuditOrder, T)>, Option<AuditOrder>) {
    let read_to =
        lists.iter().filter_map(|(list, read_max)| list.get(read_max - 1)).map(|(order, _)| *order).max();
    let mut found: Vec<_> = lists.into_iter().flat_map(|(list, _)| list).collect();
    found.retain(|(order, row)| Some(*order) >= read_to && is_wanted(row));
    found.sort_unstable_by_key(|(order, _)| Reverse(*order));
    found.dedup_by_key(|(order, _)| *order);
    if found.len() <= limit {
        return (found, read_to);
    }
    found.truncate(limit);
    let next = found.last().map(|(order, _)| *order);
    (found, next)
}

/// The position in a shard's audit log of the entries behind `cursor`.
fn before_in(shard: ShardId, cursor: AuditCursor) -> AuditPosition {
    match shard.0.cmp(&cursor.shard) {
        std::cmp::Ordering::Equal => (cursor.at_ms, cursor.number),
        // Within one millisecond, the greater shard comes first.
        std::cmp::Ordering::Less => (cursor.at_ms.saturating_add(1), 0),
        std::cmp::Ordering::Greater => (cursor.at_ms, 0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_the_audit_log_meet_without_gap_or_repeat() {
        let cursor = AuditCursor { at_ms: 5, shard: 1, number: 7 };
        assert_eq!(before_in(ShardId(1), cursor), (5, 7));
        assert_eq!(before_in(ShardId(0), cursor), (6, 0));
        assert_eq!(before_in(ShardId(2), cursor), (5, 0));
    }

    #[test]
    fn a_page_ends_where_a_list_may_go_on_and_has_a_moved_entry_once() {
        let list =
            |times: &[u64]| -> Vec<(AuditOrder, u64)> { times.iter().map(|at| ((*at, 0, 0), *at)).collect() };
        let lists = |read_max: usize| vec![(list(&[9, 8, 6]), read_max), (list(&[8, 2]), read_max)];
        assert_eq!(merged(lists(3), 5, |at| at % 2 == 0), (list(&[8, 6]), Some((6, 0, 0))));
        assert_eq!(merged(lists(3), 2, |_| true), (list(&[9, 8]), Some((8, 0, 0))));
        assert_eq!(merged(lists(4), 4, |_| true), (list(&[9, 8, 6, 2]), None));
    }
}
