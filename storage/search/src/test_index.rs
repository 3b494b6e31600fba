//! An index in a folder of its own, for tests.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::{
    IndexChange, IndexOptions, IndexPosition, IndexedMessage, RoomRange, SearchIndex, SearchQuery,
    WordReading,
};

pub(crate) const SHARD: u16 = 3;
pub(crate) const ROOM: [u8; 16] = [1; 16];

pub(crate) struct TestIndex {
    dir: TempDir,
    options: IndexOptions,
    index: Option<SearchIndex>,
    pub(crate) now: Instant,
}

impl TestIndex {
    pub(crate) fn new(options: IndexOptions) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let now = Instant::now();
        let index = Some(SearchIndex::open(dir.path(), options.clone(), now).unwrap());
        Self { dir, options, index, now }
    }

    pub(crate) fn index(&self) -> &SearchIndex {
        self.index.as_ref().unwrap()
    }

    pub(crate) fn folder(&self) -> &Path {
        self.dir.path()
    }

    /// Opens the folder again after something happened to it. What was not committed is lost.
    pub(crate) fn reopen_after(&mut self, change: impl FnOnce(&Path)) {
        self.index = None;
        change(self.dir.path());
        self.index = Some(SearchIndex::open(self.dir.path(), self.options.clone(), self.now).unwrap());
    }

    pub(crate) fn feed(&self, place: u64, changes: Vec<IndexChange>) {
        self.index().apply(SHARD, position(place), changes, self.now).unwrap();
    }

    pub(crate) fn commit(&self) {
        self.index().commit(self.now).unwrap();
    }

    pub(crate) fn pass(&mut self, time: Duration) {
        self.now += time;
        self.index().tick(self.now).unwrap();
    }

    /// Ticks until no merge runs, and returns the bytes that were purged.
    pub(crate) fn settle(&self) -> u64 {
        let (started, mut written) = (Instant::now(), 0);
        loop {
            written += self.index().tick(self.now).unwrap().written;
            if !self.index().is_merging() {
                return written;
            }
            assert!(started.elapsed() < Duration::from_secs(60), "the merges do not end");
            std::thread::yield_now();
        }
    }

    pub(crate) fn mentioned(&self, rooms: &[[u8; 16]]) -> Vec<String> {
        let rooms = rooms.iter().copied().map(whole).collect();
        self.index()
            .search(&SearchQuery { rooms, lists_mentioned: true, ..query("nothing") })
            .unwrap()
            .mentioned
    }

    /// The numbers of the messages that are found, from new to old.
    pub(crate) fn find(&self, words: &str) -> Vec<u64> {
        self.find_as(words, &WordReading::default())
    }

    pub(crate) fn find_as(&self, words: &str, reading: &WordReading) -> Vec<u64> {
        let page = self.index().search(&SearchQuery { reading: reading.clone(), ..query(words) }).unwrap();
        page.hits.iter().map(|hit| hit.seq).collect()
    }

    /// All files, with their contents.
    pub(crate) fn files(&self) -> Vec<(PathBuf, Vec<u8>)> {
        let mut files = Vec::new();
        let mut folders = vec![self.dir.path().to_owned()];
        while let Some(folder) = folders.pop() {
            for entry in std::fs::read_dir(folder).unwrap() {
                let path = entry.unwrap().path();
                match path.is_dir() {
                    true => folders.push(path),
                    // A merge may have removed it meanwhile.
                    false => files.extend(std::fs::read(&path).ok().map(|content| (path, content))),
                }
            }
        }
        files
    }
}

pub(crate) fn position(place: u64) -> IndexPosition {
    IndexPosition { copy: 7, place, catch_up: None }
}

pub(crate) fn message(seq: u64, text: &str) -> IndexedMessage {
    let user = "minji".to_owned();
    IndexedMessage {
        room: ROOM,
        seq,
        at_ms: 1000 + seq,
        user,
        text: text.to_owned(),
        mentions: Vec::new(),
        has: Vec::new(),
    }
}

pub(crate) fn added(seq: u64, text: &str) -> IndexChange {
    IndexChange::Added(message(seq, text))
}

pub(crate) fn removed(seq: u64) -> IndexChange {
    IndexChange::Removed { room: ROOM, seq }
}

pub(crate) fn edited(seq: u64, text: &str) -> IndexChange {
    IndexChange::Edited(message(seq, text))
}

pub(crate) fn whole(room: [u8; 16]) -> RoomRange {
    RoomRange { room, first_seq: None, last_seq: None }
}

pub(crate) fn query(words: &str) -> SearchQuery {
    SearchQuery { words: words.to_owned(), rooms: vec![whole(ROOM)], limit: 100, ..SearchQuery::default() }
}
