//! Bytes that change on the disk of a real RocksDB: found by a check, remembered, and no reason to stop.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use madang_model::StorageError;
use tempfile::TempDir;

use super::{CheckProgress, KeyRange, ScanLimit, StateBatch, StateOptions, StateStore};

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
    let (mut check, mut steps) = (store.check()?, 1);
    while check.advance(10_000)? == CheckProgress::More {
        steps += 1;
    }
    Ok(steps)
}

#[test]
fn a_check_reads_everything_in_steps_and_leaves_nothing_behind() {
    let dir = TempDir::new().unwrap();
    let path = dir.path().join("state");
    let store = filled(&path);
    let interrupted = || std::fs::create_dir(path.join("check")).unwrap();
    interrupted();
    assert!(check(&store).unwrap() >= 4);
    assert_eq!(store.damage(), None);
    assert!(!path.join("check").exists());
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
        let visit = &mut |_: &[u8], _: &[u8]| std::ops::ControlFlow::Continue(());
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
