//! Bytes that change on the disk of a real RocksDB: found by a check, remembered, and no reason to stop.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use madang_model::StorageError;
use tempfile::TempDir;

use super::{CheckProgress, KeyChoice, KeyRange, ScanLimit, StateBatch, StateOptions, StateStore};

const ROWS: u32 = 2_000;
/// How long files may take to be merged.
const MERGED_WITHIN: Duration = Duration::from_secs(30);

fn open(path: &Path) -> StateStore {
    StateStore::open(path, &StateOptions::default()).unwrap()
}

fn key(row: u32) -> Vec<u8> {
    format!("row {row:05}").into_bytes()
}

/// A state with rows in one file on disk.
fn filled(path: &Path) -> StateStore {
    let store = open(path);
    let mut batch = StateBatch::new();
    for row in 0..ROWS {
        // Compression must not make them vanish.
        batch.put(&key(row), &row.wrapping_mul(2_654_435_761).to_be_bytes().repeat(4));
    }
    store.write(batch).unwrap();
    store.flush().unwrap();
    store
}

/// The files with rows.
fn tables(path: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(path).unwrap().map(|file| file.unwrap().path());
    files.filter(|file| file.extension().is_some_and(|end| end == "sst")).collect()
}

fn flip(table: &Path, place: impl Fn(usize) -> usize) {
    let mut bytes = std::fs::read(table).unwrap();
    let at = place(bytes.len());
    bytes[at] ^= 0x10;
    std::fs::write(table, bytes).unwrap();
}

/// Changes a byte of the rows in the largest file.
fn flip_a_byte(path: &Path) {
    let largest = tables(path).into_iter().max_by_key(|file| file.metadata().unwrap().len()).unwrap();
    flip(&largest, |length| length / 2);
}

/// Writes new files that would be merged with the first one.
fn write_on(store: &StateStore) -> Result<(), StorageError> {
    for round in 0..12_u8 {
        let mut batch = StateBatch::new();
        (0..ROWS).step_by(100).for_each(|row| batch.put(&key(row), &[round]));
        store.write(batch)?;
        store.flush()?;
    }
    Ok(())
}

/// Checks in small steps. Answers how many there were.
fn check(store: &StateStore) -> Result<u32, StorageError> {
    let (mut check, mut steps) = (store.check(&[])?, 1);
    while let CheckProgress::More(_) = check.advance(4_000)? {
        steps += 1;
    }
    Ok(steps)
}

#[test]
fn a_check_reads_everything_in_steps_and_leaves_nothing_behind() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = filled(&path);
    let interrupted = || std::fs::create_dir_all(path.join("check/left")).unwrap();
    assert!(check(&store).unwrap() >= 4);
    assert_eq!(store.damage(), None);
    assert_eq!(path.join("check").read_dir().unwrap().count(), 0);
    interrupted();
    drop(store);
    drop(open(&path));
    assert!(!path.join("check").exists());
}

#[test]
fn a_byte_that_changed_under_a_running_store_is_found_and_remembered() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = filled(&path);
    let all = KeyRange { from: vec![b'r'], to: Vec::new() };
    let read = |store: &StateStore| {
        let visit = &mut |_: &[u8], _: &[u8]| ControlFlow::Continue(());
        store.scan(&all, super::Direction::Ascending, ScanLimit::NONE, visit).is_ok()
    };
    assert!(read(&store));
    flip_a_byte(&path);
    assert!(read(&store), "what is in memory hides it");
    assert!(matches!(check(&store), Err(StorageError::Corrupt { .. })));
    let found = store.damage().unwrap().to_owned();
    assert!(found.contains(".sst"), "{found}");

    write_on(&store).unwrap();
    drop(store);
    let store = open(&path);
    assert_eq!(store.damage(), Some(found.as_str()));
    write_on(&store).unwrap();
    assert!(!read(&store));
    assert_eq!(store.fenced(), None);
}

#[test]
fn a_check_goes_on_after_each_restart_and_reads_each_byte_once() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    drop(filled(&path));
    let (mut position, mut read) = (Vec::new(), 0);
    for restarts in 0..20 {
        let mut check = open(&path).check(&position).unwrap();
        let step = check.advance(4_000).unwrap();
        let (CheckProgress::More(bytes) | CheckProgress::Complete(bytes)) = step;
        (position, read) = (check.position(), read + bytes);
        assert_eq!(
            check.progress(),
            (read, tables(&path).iter().map(|file| file.metadata().unwrap().len()).sum())
        );
        if step == CheckProgress::Complete(bytes) {
            return assert!(restarts >= 3);
        }
    }
    panic!("it never ends");
}

#[test]
fn a_check_keeps_no_file_that_was_merged() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = filled(&path);
    let mut check = store.check(&[]).unwrap();
    write_on(&store).unwrap();
    store.db().compact_range(None::<&[u8]>, None::<&[u8]>);
    let done = check.advance(u64::MAX).unwrap();
    assert!(matches!(done, CheckProgress::Complete(0..4_000)), "{done:?}");
    assert_eq!(store.damage(), None);
}

/// The rows that are left, and the holes.
fn salvaged(store: &StateStore) -> (BTreeMap<Vec<u8>, Vec<u8>>, Vec<KeyRange>) {
    let (mut rows, mut holes) = (BTreeMap::<Vec<u8>, Vec<u8>>::new(), Vec::new());
    let visit = &mut |key: &[u8], row: &[u8]| {
        assert!(rows.last_key_value().is_none_or(|(last, _)| last.as_slice() < key));
        rows.insert(key.to_vec(), row.to_vec());
        ControlFlow::Continue(())
    };
    store.view().scan_past_damage(&KeyRange::prefix(b"r"), &|_| KeyChoice::Visit, visit, &mut holes).unwrap();
    (rows, holes)
}

#[test]
fn a_scan_loses_only_the_damaged_block_and_brings_no_old_row_back() {
    // The newest file has one block, which spans all rows.
    for (damaged, lost) in [(&[1][..], 300..600), (&[2], 38..90), (&[1, 2], 300..2_000)] {
        let dir = TempDir::new().unwrap();
        let path = dir.path().join("state");
        let (store, mut batch) = (filled(&path), StateBatch::new());
        (0..ROWS).step_by(50).for_each(|row| batch.put(&key(row), b"newer"));
        batch.delete(&key(1_001));
        store.write(batch).unwrap();
        store.flush().unwrap();
        // Not by a view: when that ends, RocksDB may write files anew.
        let stored = |key: Vec<u8>| store.get(&key).unwrap().map(|row| (key, row));
        let mut expected: BTreeMap<_, _> = (0..ROWS).map(key).filter_map(stored).collect();
        drop(store);
        let mut files = tables(&path);
        files.sort();
        damaged.iter().for_each(|file| flip(&files[*file], |length| if *file == 1 { length / 2 } else { 9 }));
        let store = open(&path);
        for row in [1_000, 1_100] {
            // The first is in a memtable then, and the second waits.
            store.write_waiting().unwrap();
            let key = [key(row), vec![1]].concat();
            store.write_later([(key.clone(), Some(vec![7]))]).unwrap();
            expected.insert(key, vec![7]);
        }
        let (rows, holes) = salvaged(&store);
        assert!(rows.iter().all(|(key, row)| expected.remove(key).as_ref() == Some(row)));
        assert!(lost.contains(&expected.len()), "{damaged:?}: {}", expected.len());
        assert!(expected.iter().all(|(key, row)| *row != [7] && holes.iter().any(|hole| hole.contains(key))));
    }
}

#[test]
fn a_table_that_cannot_be_opened_costs_only_its_own_rows() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = open(&path);
    store.write_later([(b"r".to_vec(), Some(vec![7]))]).unwrap();
    store.flush().unwrap();
    drop(store);
    let old = tables(&path).into_iter().max().unwrap();
    drop(filled(&path));
    flip(&old, |length| length - 1);
    let (rows, holes) = salvaged(&StateStore::open_before_damage(&path, &StateOptions::default()).unwrap());
    assert_eq!(
        (rows.len(), holes),
        (ROWS as usize, vec![KeyRange { from: b"r".to_vec(), to: b"r\0".to_vec() }])
    );
}

#[test]
fn a_flipped_bit_is_corrected_in_each_part_of_a_table() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let (store, mut batch) = (open(&path), StateBatch::new());
    (0..20).for_each(|row| batch.put(&key(row), b"row"));
    batch.delete_range(b"a", b"b");
    store.write(batch).unwrap();
    store.flush().unwrap();
    drop(store);
    let table = tables(&path).into_iter().max().unwrap();
    let sound = std::fs::read(&table).unwrap();
    // No block is shorter than a step.
    for at in (0..sound.len()).step_by(13) {
        flip(&table, |_| at);
        let said = crate::correct_flipped_bits(dir.path());
        assert!(
            said.len() == 1 && std::fs::read(&table).unwrap() == sound,
            "byte {at} of {}: {said:?}",
            sound.len()
        );
    }
}

#[test]
fn a_read_finds_damage_too() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    drop(filled(&path));
    flip_a_byte(&path);
    let store = open(&path);
    assert_eq!(store.damage(), None);
    let keys: Vec<Vec<u8>> = (0..ROWS).map(key).collect();
    assert!(store.multi_get(&keys).is_err());
    assert!(store.damage().is_some());
}

#[test]
fn a_merge_that_meets_damage_ends_writes_only_until_the_next_start() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = filled(&path);
    flip_a_byte(&path);
    let begun = Instant::now();
    while write_on(&store).is_ok() {
        assert!(begun.elapsed() < MERGED_WITHIN, "nothing was merged");
    }
    assert!(matches!(store.fenced(), Some(StorageError::Corrupt { .. })), "{:?}", store.fenced());
    assert!(store.damage().is_some());
    drop(store);
    let store = open(&path);
    assert!(store.damage().is_some());
    write_on(&store).unwrap();
}

#[test]
fn a_store_opens_although_the_row_with_its_format_is_damaged() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    drop(filled(&path));
    tables(&path).iter().for_each(|table| flip(table, |_| 0));
    assert!(open(&path).damage().is_some());
}
