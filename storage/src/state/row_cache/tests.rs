//! The row cache against a model, and on top of a real RocksDB.

use std::collections::BTreeMap;
use std::ops::Range;

use proptest::prelude::*;
use tempfile::TempDir;

use super::*;
use crate::state::{KeyRange, StateBatch, StateOptions, StateStore};

type StoredRows = BTreeMap<Vec<u8>, Arc<CachedRow>>;

fn prefix(table: u8, room: u128) -> Vec<u8> {
    [[0, 0, 0, 0, 0, 0, table].as_slice(), &room.to_be_bytes()].concat()
}

/// Four members of one room, and then queued notifications.
fn key(number: u8) -> Vec<u8> {
    [prefix(if number < 4 { table::id::MEMBER } else { table::id::PUSH_QUEUE }, 0), vec![number]].concat()
}

fn first_members(stored: &StoredRows, limit: usize) -> (Vec<ListedRow>, ScanEnd) {
    let mut rows = stored.range(..key(4)).map(|(key, row)| (Arc::from(key.as_slice()), Arc::clone(row)));
    let first = rows.by_ref().take(limit).collect();
    (first, if rows.next().is_some() { ScanEnd::Limit } else { ScanEnd::Exhausted })
}

fn plain(rows: &[ListedRow]) -> Vec<(&[u8], &[u8])> {
    rows.iter().map(|(key, row)| (&**key, row.bytes())).collect()
}

fn assert_agrees(cache: &RowCache, stored: &StoredRows) {
    for number in 0..6 {
        if let Ok(row) = cache.row(&key(number)) {
            assert_eq!(row.as_deref().map(CachedRow::bytes), stored.get(&key(number)).map(|row| row.bytes()));
        }
        if let Ok(rows) = cache.list(&prefix(table::id::MEMBER, 0), number.into()) {
            assert_eq!(plain(&rows), plain(&first_members(stored, number.into()).0));
        }
    }
}

proptest! {
    /// A reader and the writer of a batch take three steps each, in any order, between the writes of a state machine.
    #[test]
    fn what_is_cached_is_what_is_stored(
        steps in prop::collection::vec((0..9_u8, 0..6_u8), 0..250),
        bytes_max in prop::sample::select(vec![0_usize, 1, 8 << 10, 32 << 10, 1 << 20]),
    ) {
        let (mut cache, mut stored) = (RowCache::new(bytes_max, CacheUpdates::All), StoredRows::new());
        let (mut reader, mut missed, mut seen) = (0, MissedAt(0), stored.clone());
        let (mut writer, mut changed) = (0, ChangedKeys::default());
        for (time, (who, number)) in steps.into_iter().enumerate() {
            let row = Arc::new(CachedRow::new(vec![0; time]));
            match (who, writer % 3, reader % 3) {
                (0, ..) => {
                    cache.write(&key(number), Some(row.bytes()));
                    stored.insert(key(number), row);
                }
                (1, ..) => {
                    cache.write(&key(number), None);
                    stored.remove(&key(number));
                }
                (2, 0, _) => {
                    let span = (time % 3 == 0).then(|| KeyRange { from: key(number), to: key(number + 2) });
                    changed = ChangedKeys { single: vec![key(5 - number)], span };
                    cache.begin_batch(&changed);
                }
                (2, 1, _) => {
                    stored.retain(|key, _| !changed.span.as_ref().is_some_and(|span| span.contains(key)));
                    stored.insert(changed.single[0].clone(), row);
                }
                (2, ..) => cache.end_batch(),
                (_, _, 0) => missed = MissedAt(cache.now),
                (_, _, 1) => seen = stored.clone(),
                _ => {
                    let (rows, end) = first_members(&seen, usize::from(number) + 1);
                    cache.keep_list(missed, &prefix(table::id::MEMBER, 0), &rows, end);
                    cache.keep_row(missed, &key(number), seen.get(&key(number)).cloned());
                }
            }
            writer += usize::from(who == 2);
            reader += usize::from(who > 2);
            assert_agrees(&cache, &stored);
            prop_assert!(cache.bytes() <= bytes_max);
        }
    }
}

/// Reads each room three times in a row, and counts the misses.
fn misses(cache: &mut RowCache, rooms: Range<u128>) -> usize {
    let keys = rooms.flat_map(|room| [room; 3]).map(|room| prefix(table::id::ROOM, room));
    let row = Arc::new(CachedRow::new(vec![0; 100]));
    keys.filter_map(|key| {
        cache.row(&key).err().map(|missed| cache.keep_row(missed, &key, Some(Arc::clone(&row))))
    })
    .count()
}

#[test]
fn rows_that_never_return_take_little_memory_and_displace_no_hot_rows() {
    let mut cache = RowCache::new(1 << 20, CacheUpdates::All);
    for round in 1..10 {
        misses(&mut cache, 0..300);
        misses(&mut cache, round * 1_000..round * 1_000 + 100);
    }
    assert_eq!(misses(&mut cache, 10_000..20_000), 10_000);
    assert!(cache.bytes() < 300 << 10, "{}", cache.bytes());
    // Two keys may share the place that remembers them.
    assert!(misses(&mut cache, 0..300) < 30);
}

#[test]
fn a_cache_that_is_too_small_keeps_its_limit_and_the_rows_that_are_used_most() {
    let mut cache = RowCache::new(1 << 20, CacheUpdates::All);
    let mut hot_misses = 0;
    for first in (1_000..20_000).step_by(200) {
        misses(&mut cache, first..first + 400);
        hot_misses += misses(&mut cache, 0..10);
        assert!(cache.bytes() <= 1 << 20);
    }
    assert!(cache.bytes() > 1_000 << 10 && hot_misses < 50, "{} {hot_misses}", cache.bytes());
}

#[test]
fn every_write_of_the_store_reaches_its_cache() {
    let folder = TempDir::new().unwrap();
    let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
    let (counts, keys) = (store.row_counts(), [0, 1, 2].map(key));
    let assert_rows = |expected: [Option<u8>; 3]| {
        let byte = |row: FoundRow| row.map(|row| row.bytes()[0]);
        let from_store = [(); 2].map(|()| {
            let listed = store.list_cached(&prefix(table::id::MEMBER, 0), 9).unwrap();
            assert!(listed.iter().map(|(_, row)| row.bytes()[0]).eq(expected.into_iter().flatten()));
            assert_eq!(keys.each_ref().map(|key| byte(store.get_cached(key).unwrap())), expected);
            assert!(store.multi_get_cached(&keys).unwrap().into_iter().map(byte).eq(expected));
            counts.read() - counts.cached()
        });
        assert_eq!(from_store[0], from_store[1]);
    };
    let write = |change: &dyn Fn(&mut StateBatch)| {
        let mut batch = StateBatch::new();
        change(&mut batch);
        store.write(batch).unwrap();
    };
    store.uncached().get_cached(&key(0)).unwrap();
    assert_eq!(counts.cache_bytes(), 0);
    assert_rows([None; 3]);
    store.write_later([(key(0), Some(vec![1])), (key(2), Some(vec![2]))]).unwrap();
    assert_rows([Some(1), None, Some(2)]);
    write(&|batch| batch.put(&key(1), &[3]));
    assert_rows([Some(1), Some(3), Some(2)]);
    write(&|batch| [2, 0].into_iter().for_each(|first| batch.delete_range(&key(first), &key(first + 1))));
    assert_rows([None, Some(3), None]);
    write(&|batch| batch.delete(&key(1)));
    assert_rows([None; 3]);
}

#[test]
fn the_blocks_of_rooms_are_cached_only_if_the_row_cache_is_too_small() {
    let [enough, too_small] = [1 << 20, 4 << 10].map(|row_cache_bytes| {
        let (folder, options) =
            (TempDir::new().unwrap(), StateOptions { row_cache_bytes, ..StateOptions::default() });
        let store = StateStore::open(folder.path(), &options).unwrap();
        store
            .write_later((0..2_000).map(|room| (prefix(table::id::ROOM, room), Some(vec![0; 1_000]))))
            .unwrap();
        drop(store);
        let store = StateStore::open(folder.path(), &options).unwrap();
        let before = options.memory.cache_used_bytes();
        let keys: Vec<_> = (0..2_000).step_by(10).map(|room| prefix(table::id::ROOM, room)).collect();
        assert!(store.multi_get_cached(&keys).unwrap().iter().all(Option::is_some));
        options.memory.cache_used_bytes().saturating_sub(before)
    });
    assert!(enough < 100_000 && too_small > 1_000_000, "{enough} {too_small}");
}
