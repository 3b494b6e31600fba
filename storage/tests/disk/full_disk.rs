//! On a full disk the stores report it, refuse further writes and stay readable. After a restart with free
//! space they hold everything that was acknowledged. With a watched disk, or a caller that can wait, they go on by
//! themselves.
//!
//! Needs root and `tmpfs`.

use std::path::PathBuf;
use std::sync::mpsc;
use std::time::Duration;

use bytes::Bytes;
use madang_model::{GroupId, StorageError};
use madang_storage::{
    DataDisk, LogEntry, LogOptions, LogStore, SpaceSettings, StateBatch, StateOptions, StateStore,
    passes_with_space,
};
use madang_test_support::{block_for, skip};

use crate::command::{run, text};

const G: GroupId = GroupId(1);
const LIMIT: Duration = Duration::from_secs(30);

#[test]
fn the_stores_say_that_the_disk_is_full_and_lose_nothing() {
    let disk = match SmallDisk::new() {
        Ok(disk) => disk,
        Err(reason) => return skip(format!("root and tmpfs ({reason})")),
    };
    log_says_full_and_keeps_what_it_acknowledged(&disk);
    state_says_full_and_stays_readable(&disk);
}

#[test]
fn a_log_whose_last_byte_is_taken_uses_the_reserve_then_waits_and_goes_on() {
    let disk = match SmallDisk::new() {
        Ok(disk) => disk,
        Err(reason) => return skip(format!("root and tmpfs ({reason})")),
    };
    disk.grow();
    let options =
        LogOptions { disk: DataDisk::new(&disk.mount, SpaceSettings::default()), ..LogOptions::default() };
    let log = LogStore::open(&disk.mount.join("log"), &options).expect("open the log");
    options.disk.look();
    let append = |index| {
        let (tx, rx) = mpsc::channel();
        let done = Box::new(move |result| drop(tx.send(result)));
        log.append(G, vec![entry(index)], done).expect("the log takes it");
        rx
    };
    disk.fill("first");
    assert_eq!(append(1).recv_timeout(LIMIT), Ok(Ok(())), "the reserve has room for it");
    disk.fill("second");
    let waiting = append(2);
    assert_eq!(waiting.recv_timeout(Duration::from_millis(500)), Err(mpsc::RecvTimeoutError::Timeout));
    std::fs::remove_file(disk.mount.join("first")).expect("make room");
    assert_eq!(waiting.recv_timeout(LIMIT), Ok(Ok(())));
    assert_eq!(log.fenced(), None);
}

#[test]
fn a_state_that_had_no_space_for_a_table_goes_on_by_itself() {
    let disk = match SmallDisk::new() {
        Ok(disk) => disk,
        Err(reason) => return skip(format!("root and tmpfs ({reason})")),
    };
    // Not watched: as if the disk had run full right after the store asked for room.
    let options = StateOptions { memtable_bytes: 1 << 20, ..StateOptions::default() };
    let state = StateStore::open(&disk.mount.join("state"), &options).expect("open the state");
    let write = |row: u64| {
        let mut batch = StateBatch::new();
        batch.put(&row.to_be_bytes(), &noise(row));
        state.try_write(batch)
    };
    write(1).expect("a row");
    disk.fill("ballast");
    for error in [state.try_flush(), write(2)].map(|refused| refused.expect_err("there is no space")) {
        assert!(passes_with_space(&error), "{error}");
    }
    std::fs::remove_file(disk.mount.join("ballast")).expect("make room");
    block_for("the state takes rows again", LIMIT, || write(2).ok());
    state.flush().expect("a flush");
    for row in [1_u64, 2] {
        assert_eq!(state.get_durable(&row.to_be_bytes()), Ok(Some(noise(row))));
    }
}

#[test]
fn a_flush_does_not_wait_for_a_merge_that_has_no_space() {
    let disk = match SmallDisk::new() {
        Ok(disk) => disk,
        Err(reason) => return skip(format!("root and tmpfs ({reason})")),
    };
    let state =
        StateStore::open(&disk.mount.join("state"), &StateOptions::default()).expect("open the state");
    let flush = |rows: &mut dyn Iterator<Item = u64>| {
        let mut batch = StateBatch::new();
        rows.for_each(|row| batch.put(&row.to_be_bytes(), &noise(row)));
        state.try_write(batch).and_then(|()| state.try_flush())
    };
    // They take more than half of the disk. The first goes to the last level alone, the other eight are merged with it.
    for file in 0..9 {
        flush(&mut (0..280).map(|row| row * 9 + file)).expect("there is space for it");
    }
    // A flush beside that merge would find no space itself.
    block_for("RocksDB has given the merge up", LIMIT, || {
        let said = std::fs::read_to_string(disk.mount.join("state/LOG")).ok()?;
        said.contains("Cancelled compaction because not enough room").then_some(())
    });
    block_for("a flush is refused", LIMIT, || {
        flush(&mut [0].into_iter()).err().filter(|error| error.to_string().contains("to be merged"))
    });
    disk.grow();
    block_for("a flush works again", LIMIT, || flush(&mut [0].into_iter()).ok());
}

fn log_says_full_and_keeps_what_it_acknowledged(disk: &SmallDisk) {
    let path = disk.mount.join("log");
    let log = LogStore::open(&path, &LogOptions::default()).expect("open the log");
    let mut acked = 0;
    let error = loop {
        let (tx, rx) = mpsc::channel();
        let done = Box::new(move |result| drop(tx.send(result)));
        log.append(G, vec![entry(acked + 1)], done).expect("the log takes it");
        match rx.recv().expect("an answer") {
            Ok(()) => acked += 1,
            Err(error) => break error,
        }
        assert!(acked < 100_000, "the disk never filled up");
    };
    println!("full_disk: log after {acked} entries: {error}");
    assert!(matches!(error, StorageError::Full { .. }), "{error}");
    assert_eq!(log.fenced(), Some(error));
    let later = log.append(G, vec![entry(acked + 2)], Box::new(|_| {}));
    assert!(matches!(later, Err(StorageError::Fenced { .. })), "{later:?}");
    check_entries(&log, acked);
    log.close();

    disk.grow();
    let log = LogStore::open(&path, &LogOptions::default()).expect("open the log with space");
    check_entries(&log, acked);
    log.close();
    std::fs::remove_dir_all(&path).expect("make room");
    disk.shrink();
}

fn check_entries(log: &LogStore, acked: u64) {
    for index in [1, 2, acked / 2, acked] {
        assert_eq!(log.read(G, index..index + 1, usize::MAX), Ok(vec![entry(index)]));
    }
}

fn state_says_full_and_stays_readable(disk: &SmallDisk) {
    // With 19 unmerged files RocksDB lets a flush wait for space. Files of this size fill the disk before that.
    const ROWS_IN_A_FILE: u64 = 384;
    let path = disk.mount.join("state");
    let options = StateOptions { memtable_bytes: 4 << 20, ..StateOptions::default() };
    let state = StateStore::open(&path, &options).expect("open the state");
    let mut written = 0_u64;
    let error = loop {
        let mut batch = StateBatch::new();
        batch.put(&written.to_be_bytes(), &noise(written));
        let ends_file = (written + 1).is_multiple_of(ROWS_IN_A_FILE);
        if let Err(error) = state.write(batch).and_then(|()| if ends_file { state.flush() } else { Ok(()) }) {
            break error;
        }
        written += 1;
        assert!(written < 100_000, "the disk never filled up");
    };
    println!("full_disk: state after {written} rows: {error}");
    assert!(matches!(error, StorageError::Full { .. }), "{error}");
    assert_eq!(state.fenced(), Some(error));
    let later = state.write(StateBatch::new());
    assert!(matches!(later, Err(StorageError::Fenced { .. })), "{later:?}");
    for row in [0, written / 2, written - 1] {
        assert_eq!(state.get(&row.to_be_bytes()), Ok(Some(noise(row))));
    }
}

fn entry(index: u64) -> LogEntry {
    LogEntry { index, bytes: Bytes::from(noise(index)) }
}

/// Four kilobytes that do not compress (xorshift, Marsaglia 2003).
fn noise(seed: u64) -> Vec<u8> {
    let mut word = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    let words = std::iter::repeat_with(|| {
        word ^= word << 13;
        word ^= word >> 7;
        word ^= word << 17;
        word
    });
    words.take(512).flat_map(u64::to_le_bytes).collect()
}

/// A file system of a few megabytes, mounted until this value is dropped.
struct SmallDisk {
    _dir: tempfile::TempDir,
    mount: PathBuf,
}

impl SmallDisk {
    /// Errors: why this machine can't mount it.
    fn new() -> Result<Self, String> {
        let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
        let mount = dir.path().join("mount");
        std::fs::create_dir(&mount).map_err(|error| error.to_string())?;
        run("mount", &["-t", "tmpfs", "-o", "size=16m", "tmpfs", &text(&mount)])?;
        Ok(Self { _dir: dir, mount })
    }

    /// Takes the last byte, with a file of this name.
    fn fill(&self, name: &str) {
        let mut ballast = std::fs::File::create(self.mount.join(name)).expect("a file of ballast");
        std::io::copy(&mut std::io::repeat(1), &mut ballast).expect_err("the disk has an end");
    }

    fn grow(&self) {
        run("mount", &["-o", "remount,size=128m", &text(&self.mount)]).expect("grow the disk");
    }

    fn shrink(&self) {
        run("mount", &["-o", "remount,size=16m", &text(&self.mount)]).expect("shrink the disk");
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        if let Err(error) = run("umount", &[&text(&self.mount)]) {
            println!("full_disk: {error}");
        }
    }
}
