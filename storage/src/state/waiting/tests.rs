//! Waiting rows on top of a real RocksDB.

use std::ops::ControlFlow;

use proptest::prelude::*;
use tempfile::TempDir;

use super::*;
use crate::state::{ScanEnd, ScanLimit, StateBatch, StateOptions, StateStore};

type Model = BTreeMap<Vec<u8>, Vec<u8>>;

fn open(folder: &TempDir) -> StateStore {
    StateStore::open(folder.path(), &StateOptions::default()).unwrap()
}

fn key() -> impl Strategy<Value = Vec<u8>> {
    (1..5_u8, 0..6_u8).prop_map(|(first, second)| vec![first, second])
}

fn changes() -> impl Strategy<Value = Vec<RowChange>> {
    let payload = prop::option::weighted(0.7, any::<u8>().prop_map(|byte| vec![byte]));
    prop::collection::vec((key(), payload), 0..16)
}

fn apply(model: &mut Model, changes: &[RowChange]) {
    for (key, payload) in changes.iter().cloned() {
        match payload {
            Some(payload) => model.insert(key, payload),
            None => model.remove(&key),
        };
    }
}

fn choose(key: &[u8]) -> KeyChoice {
    match key {
        [2, _] => KeyChoice::SkipPrefix(1),
        [_, 3] => KeyChoice::Skip,
        _ => KeyChoice::Visit,
    }
}

/// Keys that often agree in their first bytes, and often end in zeros.
fn similar_key() -> impl Strategy<Value = Vec<u8>> {
    let byte = prop::sample::select(vec![0_u8, 0, 1, 255]);
    (prop::sample::select(vec![0_usize, 14, 30]), prop::collection::vec(byte, 0..5))
        .prop_map(|(zeros, end)| [vec![0_u8; zeros], end].concat())
}

proptest! {
    #[test]
    fn waiting_keys_sort_as_their_bytes(one in similar_key(), other in similar_key()) {
        prop_assert_eq!(WaitingKey::new(one.as_slice()).cmp(&WaitingKey::new(other.as_slice())), one.cmp(&other));
    }

    #[test]
    fn reads_see_the_same_rows_wherever_they_are(
        (stored, being_written, waiting) in (changes(), changes(), changes()),
        (from, to) in (key(), prop_oneof![key(), Just(Vec::new())]),
        direction in prop::sample::select(vec![Direction::Ascending, Direction::Descending]),
        items in 1..12_usize,
    ) {
        prop_assume!(to.is_empty() || from < to);
        let folder = TempDir::new().unwrap();
        let (store, mut model) = (open(&folder), Model::new());
        store.write_later(stored.clone()).unwrap();
        store.write_waiting().unwrap();
        store.write_later(being_written.clone()).unwrap();
        store.begin_write_and_stop();
        store.write_later(waiting.clone()).unwrap();
        [stored, being_written, waiting].iter().for_each(|changes| apply(&mut model, changes));

        let is_chosen = |key: &Vec<u8>| *key >= from && (to.is_empty() || *key < to) && choose(key) == KeyChoice::Visit;
        let mut expected: Vec<_> = model.clone().into_iter().filter(|(key, _)| is_chosen(key)).collect();
        if direction == Direction::Descending {
            expected.reverse();
        }
        let end = if expected.len() > items { ScanEnd::Limit } else { ScanEnd::Exhausted };
        expected.truncate(items);
        let (range, limit) = (KeyRange { from, to }, ScanLimit { items, bytes: usize::MAX });
        let keys: Vec<Vec<u8>> = (1..5).flat_map(|first| (0..6).map(move |second| vec![first, second])).collect();
        let rows: Vec<_> = keys.iter().map(|key| model.get(key).cloned()).collect();
        let view = store.view();
        for _ in 0..2 {
            let mut found = Vec::new();
            let mut visit = |key: &[u8], payload: &[u8]| {
                found.push((key.to_vec(), payload.to_vec()));
                ControlFlow::Continue(())
            };
            prop_assert_eq!(store.scan_where(&range, direction, limit, &choose, &mut visit).unwrap(), end);
            prop_assert_eq!(view.scan_where(&range, direction, limit, &choose, &mut visit).unwrap(), end);
            prop_assert_eq!(found, [expected.clone(), expected.clone()].concat());
            prop_assert_eq!(&store.multi_get(&keys).unwrap(), &rows);
            prop_assert_eq!(&keys.iter().map(|key| store.get(key).unwrap()).collect::<Vec<_>>(), &rows);
            prop_assert_eq!(&keys.iter().map(|key| view.get(key).unwrap()).collect::<Vec<_>>(), &rows);
            store.write_waiting().unwrap();
        }
    }
}

fn put(key: &str, payload: &str) -> [RowChange; 1] {
    [(key.into(), Some(payload.into()))]
}

#[test]
fn a_batch_is_written_after_the_rows_that_wait() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder);
    store.write_later(put("b", "waits")).unwrap();
    let mut batch = StateBatch::new();
    batch.delete_range(b"a", b"c");
    store.write(batch).unwrap();
    assert_eq!(store.get(b"b").unwrap(), None);
}

#[test]
fn waiting_rows_become_durable_by_a_flush_and_by_closing() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder);
    store.write_later(put("a", "1")).unwrap();
    assert_eq!(store.get_durable(b"a").unwrap(), None);
    store.try_flush().unwrap();
    assert_eq!(store.get_durable(b"a").unwrap(), Some(b"1".to_vec()));
    store.write_later(put("a", "2")).unwrap();
    drop(store);
    assert_eq!(open(&folder).get(b"a").unwrap(), Some(b"2".to_vec()));
}

#[test]
fn a_view_does_not_see_later_rows() {
    let folder = TempDir::new().unwrap();
    let store = open(&folder);
    store.write_later(put("a", "1")).unwrap();
    let view = store.view();
    store.write_later(put("a", "2")).unwrap();
    store.write_waiting().unwrap();
    assert_eq!(view.get(b"a").unwrap(), Some(b"1".to_vec()));
}

#[test]
fn a_row_that_changes_often_takes_memory_once() {
    let mut rows = WaitingRows::default();
    (0..100).for_each(|_| rows.add(put("a", "1")));
    assert_eq!(rows.bytes(), 2 + ROW_BYTES);
    rows.begin_write();
    assert_eq!(rows.bytes(), 2 + ROW_BYTES);
    rows.end_write();
    assert_eq!(rows.bytes(), 0);
}
