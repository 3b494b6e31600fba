//! On a full disk the index says so, loses nothing that it took, and goes on when there is space again.
//!
//! Needs root and `tmpfs`.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use madang_search::{
    IndexChange, IndexOptions, IndexPosition, IndexedMessage, RoomRange, SearchError, SearchIndex,
    SearchQuery,
};
use madang_test_support::skip;

const ROOM: [u8; 16] = [1; 16];

#[test]
fn a_full_disk_loses_nothing_and_the_index_goes_on_with_space() {
    let disk = match SmallDisk::new() {
        Ok(disk) => disk,
        Err(reason) => return skip(format!("root and tmpfs ({reason})")),
    };
    let options = IndexOptions { pending_messages_max: 1000, ..IndexOptions::default() };
    let now = Instant::now();
    let index = SearchIndex::open(&disk.mount, options.clone(), now).unwrap();
    let mut taken = 0;
    let refused = loop {
        match index.apply(1, IndexPosition { copy: 0, place: taken + 500, catch_up: None }, batch(taken), now)
        {
            Ok(()) => taken += 500,
            Err(error) => break error,
        }
        assert!(taken < 1_000_000, "the disk never filled up");
    };
    assert!(matches!(refused, SearchError::Disk { .. }), "{refused}");
    let all_are_there = |index: &SearchIndex| {
        assert_eq!(index.position(1).map(|position| position.place), Some(taken));
        assert_eq!(count(index), taken);
    };
    all_are_there(&index);
    let files = || {
        std::fs::read_dir(&disk.mount)
            .unwrap()
            .flatten()
            .flat_map(|folder| std::fs::read_dir(folder.path()))
            .flatten()
            .count()
    };
    let before = files();
    index.remove_leftovers().unwrap();
    assert!(files() < before, "what the failed commit left behind is still there");
    let _ = index.tick(now + Duration::from_secs(10));
    all_are_there(&index);

    disk.resize("64m");
    index.tick(now + Duration::from_secs(20)).unwrap();
    all_are_there(&index);
    drop(index);
    all_are_there(&SearchIndex::open(&disk.mount, options, now).unwrap());
}

/// Messages with words that nobody else has, so that the disk fills up soon.
fn batch(first: u64) -> Vec<IndexChange> {
    let message = |seq: u64| {
        let word = |n: u64| format!("{:x}", (seq * 16 + n).wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let text = (0..16).map(word).collect::<Vec<_>>().join(" ");
        IndexedMessage {
            room: ROOM,
            seq,
            at_ms: seq,
            user: "minji".to_owned(),
            text,
            mentions: Vec::new(),
            has: Vec::new(),
        }
    };
    (first..first + 500).map(|seq| IndexChange::Added(message(seq))).collect()
}

fn count(index: &SearchIndex) -> u64 {
    let rooms = vec![RoomRange { room: ROOM, first_seq: None, last_seq: None }];
    let mut query = SearchQuery { rooms, limit: 1000, ..SearchQuery::default() };
    let mut count = 0;
    loop {
        let page = index.search(&query).unwrap();
        count += page.hits.len() as u64;
        query.next = page.next;
        if query.next.is_none() {
            return count;
        }
    }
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
        run("mount", &["-t", "tmpfs", "-o", "size=8m", "tmpfs"], &mount)?;
        Ok(Self { _dir: dir, mount })
    }

    fn resize(&self, size: &str) {
        run("mount", &["-o", &format!("remount,size={size}")], &self.mount).unwrap();
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        if let Err(error) = run("umount", &[], &self.mount) {
            println!("{error}");
        }
    }
}

fn run(program: &str, args: &[&str], path: &Path) -> Result<(), String> {
    let output = Command::new(program).args(args).arg(path).output();
    let output = output.map_err(|error| format!("{program}: {error}"))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(format!("{program}: {}", String::from_utf8_lossy(&output.stderr).trim())),
    }
}
