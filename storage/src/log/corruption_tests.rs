//! Opening is strict: damage is refused and the file named; only an unfinished last record is cut off.

use std::fs;
use std::path::{Path, PathBuf};

use madang_model::{GroupId, StorageError};
use tempfile::TempDir;

use super::test_log::*;
use super::{LogOptions, LogStore};

const G: GroupId = GroupId(1);

/// A directory as a killed process leaves it: entries 1 to 200, one sync each, all still in the write-ahead
/// log.
fn killed_log() -> (TempDir, PathBuf) {
    let dir = TempDir::new().unwrap();
    let live = dir.path().join("live");
    let log = LogStore::open(&live, &LogOptions::default()).unwrap();
    for index in 1..=200 {
        append_durably(&log, G, vec![entry(index, &format!("{index} {}", "payload ".repeat(100)))]);
    }
    let killed = copy(&live, &dir.path().join("killed"));
    (dir, killed)
}

fn copy(from: &Path, to: &Path) -> PathBuf {
    fs::create_dir(to).unwrap();
    for file in fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        if file.file_name() != "LOCK" {
            fs::copy(file.path(), to.join(file.file_name())).unwrap();
        }
    }
    to.to_owned()
}

/// Like `killed_log`, with entries 1 to 299 in one record and the last one, of 20 KB, in another. Also
/// answers where the last record begins in the write-ahead log.
fn killed_log_with_a_long_end() -> (TempDir, PathBuf, usize) {
    let dir = TempDir::new().unwrap();
    let live = dir.path().join("live");
    let log = LogStore::open(&live, &LogOptions::default()).unwrap();
    append_durably(&log, G, entries(1..300));
    let begin = fs::read(largest_wal(&live)).unwrap().len();
    append_durably(&log, G, vec![entry(300, &"payload ".repeat(2_500))]);
    let killed = copy(&live, &dir.path().join("killed"));
    (dir, killed, begin)
}

fn corrupt(path: &Path) -> String {
    match LogStore::open(path, &LogOptions::default()).unwrap_err() {
        StorageError::Corrupt { what } => what,
        error => panic!("{error}"),
    }
}

fn largest_wal(path: &Path) -> PathBuf {
    let files = fs::read_dir(path).unwrap().map(|file| file.unwrap().path());
    let wals = files.filter(|file| file.extension().is_some_and(|extension| extension == "log"));
    wals.max_by_key(|file| file.metadata().unwrap().len()).unwrap()
}

#[test]
fn what_a_killed_process_leaves_is_found_whole() {
    let (_dir, path) = killed_log();
    let log = LogStore::open(&path, &LogOptions::default()).unwrap();
    assert_eq!(read_all(&log, G).len(), 200);
}

#[test]
fn a_flipped_bit_in_the_write_ahead_log_is_refused_and_the_file_named() {
    let (_dir, path) = killed_log();
    let wal = largest_wal(&path);
    let mut bytes = fs::read(&wal).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x10;
    fs::write(&wal, bytes).unwrap();

    let error = LogStore::open(&path, &LogOptions::default()).unwrap_err();
    let StorageError::Corrupt { what } = error else { panic!("{error}") };
    let name = wal.file_name().unwrap().to_str().unwrap();
    assert!(what.contains(name), "{what} does not name {name}");
    assert!(what.contains("checksum"), "{what}");
}

#[test]
fn a_torn_end_is_cut_off_and_nothing_else() {
    let (_dir, path) = killed_log();
    let wal = largest_wal(&path);
    let bytes = fs::read(&wal).unwrap();
    fs::write(&wal, &bytes[..bytes.len() - 300]).unwrap();

    let log = LogStore::open(&path, &LogOptions::default()).unwrap();
    let found = read_all(&log, G);
    assert_eq!(found.len(), 199, "the last record was torn, the others were not");
    assert_eq!(found.last().unwrap().index, 199);
    append_durably(&log, G, entries(200..201));
}

#[test]
fn a_page_that_never_reached_the_disk_costs_only_the_record_that_was_being_written() {
    const PAGE_BYTES: usize = 4_096;
    let (dir, path, begin) = killed_log_with_a_long_end();
    let whole = fs::read(largest_wal(&path)).unwrap();
    let pages = (begin / PAGE_BYTES..).map(|page| page * PAGE_BYTES).take_while(|page| *page < whole.len());
    for page in pages {
        let torn = copy(&path, &dir.path().join(page.to_string()));
        let mut bytes = whole.clone();
        bytes[page.max(begin)..(page + PAGE_BYTES).min(whole.len())].fill(0);
        fs::write(largest_wal(&torn), bytes).unwrap();

        let log = LogStore::open(&torn, &LogOptions::default()).unwrap();
        assert_eq!(log.bounds(G).unwrap().last, 299, "page at {page}");
        append_durably(&log, G, entries(300..302));
        log.close();
        let log = LogStore::open(&torn, &LogOptions::default()).unwrap();
        assert_eq!(log.bounds(G).unwrap().last, 301);
    }
}

#[test]
fn a_last_record_that_was_whole_once_is_refused_since_it_may_have_been_acknowledged() {
    let (_dir, path, begin) = killed_log_with_a_long_end();
    let wal = largest_wal(&path);
    let whole = fs::read(&wal).unwrap();
    // A byte of the payload, and the length field, which makes the file look cut off.
    for (at, bit, why) in [(begin + 9_000, 0x10, "written once"), (begin + 5, 0x40, "its length")] {
        let mut bytes = whole.clone();
        bytes[at] ^= bit;
        fs::write(&wal, &bytes).unwrap();
        let what = corrupt(&path);
        assert!(what.contains(why), "{what}");
        assert_eq!(fs::read(&wal).unwrap(), bytes, "what is refused is left as it is");
    }
}

#[test]
fn a_lost_page_with_acknowledged_records_behind_it_is_refused() {
    let (_dir, path, begin) = killed_log_with_a_long_end();
    let wal = largest_wal(&path);
    let mut bytes = fs::read(&wal).unwrap();
    bytes[begin - 300..begin].fill(0);
    fs::write(&wal, bytes).unwrap();
    let what = corrupt(&path);
    assert!(what.contains("whole records come after it"), "{what}");
}

#[test]
fn a_missing_file_is_refused_and_named() {
    let dir = TempDir::new().unwrap();
    let (live, killed) = (dir.path().join("live"), dir.path().join("killed"));
    let log = LogStore::open(&live, &LogOptions::default()).unwrap();
    append_durably(&log, G, entries(1..100));
    drop(log);
    fs::create_dir(&killed).unwrap();
    for file in fs::read_dir(&live).unwrap() {
        let file = file.unwrap();
        let name = file.file_name().into_string().unwrap();
        if name != "LOCK" && !name.ends_with(".sst") {
            fs::copy(file.path(), killed.join(name)).unwrap();
        }
    }
    let error = LogStore::open(&killed, &LogOptions::default()).unwrap_err();
    assert!(matches!(error, StorageError::Corrupt { .. } | StorageError::Io { .. }), "{error}");
    assert!(error.to_string().contains(".sst"), "{error}");
}

#[test]
fn a_log_of_a_newer_format_is_refused() {
    let (dir, log) = fresh_log(&LogOptions::default());
    log.close();
    let path = dir.path().join("log");
    let db = rocksdb::DB::open_default(&path).unwrap();
    db.put(super::key::FORMAT_KEY, madang_model::record::encode(1, &[200])).unwrap();
    drop(db);
    let error = LogStore::open(&path, &LogOptions::default()).unwrap_err();
    let expected = StorageError::Unsupported {
        what: "log".to_owned(),
        found: 200,
        supported: super::store::FORMAT_VERSION,
    };
    assert_eq!(error, expected);
}

/// The result of opening the folder with a build that reads formats up to `supported`.
fn opened_by_a_build_that_reads(supported: u8, path: &std::path::Path) -> Result<(), StorageError> {
    let db = rocksdb::DB::open_default(path).unwrap();
    crate::rocks::check_format(&db, super::key::FORMAT_KEY, "log", supported)
}

#[test]
fn older_builds_open_a_folder_until_its_format_is_raised() {
    let (dir, log) = fresh_log(&LogOptions::default());
    append_durably(&log, G, entries(1..10));
    log.close();
    let path = dir.path().join("log");
    assert_eq!(opened_by_a_build_that_reads(1, &path), Ok(()));

    let log = LogStore::open(&path, &LogOptions::default()).unwrap();
    log.raise_format(2).unwrap();
    log.raise_format(1).unwrap();
    assert_eq!(read_all(&log, G), entries(1..10));
    log.close();
    let refused = StorageError::Unsupported { what: "log".to_owned(), found: 2, supported: 1 };
    assert_eq!(opened_by_a_build_that_reads(1, &path), Err(refused));
    assert_eq!(opened_by_a_build_that_reads(2, &path), Ok(()));
}

#[test]
fn an_entry_that_vanished_is_reported_and_not_skipped() {
    let (dir, log) = fresh_log(&LogOptions::default());
    append_durably(&log, G, entries(1..10));
    log.close();
    let path = dir.path().join("log");
    let db = rocksdb::DB::open_default(&path).unwrap();
    db.delete(super::key::entry(G, 5)).unwrap();
    drop(db);
    let log = LogStore::open(&path, &LogOptions::default()).unwrap();
    let error = log.read(G, 1..10, usize::MAX).unwrap_err();
    assert_eq!(error, StorageError::Corrupt { what: "entry 5 of group 1 is missing".to_owned() });
}
