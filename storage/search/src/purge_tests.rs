//! When the words of removed and edited messages leave the disk.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use tantivy::Directory;
use tantivy::directory::META_LOCK;

use crate::IndexOptions;
use crate::test_index::{TestIndex, added, edited, removed};

/// Those of some words that stand in a file of the index. Dictionaries are compressed, so that a plain search
/// through the files finds nothing.
fn on_disk(test: &TestIndex) -> Vec<&'static str> {
    let index = tantivy::Index::open_in_dir(test.folder().join("messages-4")).unwrap();
    let text = index.schema().get_field("text").unwrap();
    // While it is held, merges delete no files.
    let _lock = index.directory().acquire_lock(&META_LOCK).unwrap();
    let segments = index.searchable_segments().unwrap();
    let is_known = |file: &PathBuf| {
        let name = file.file_stem().unwrap().to_string_lossy().into_owned();
        segments.iter().any(|segment| name.starts_with(&segment.id().uuid_string()))
    };
    let mut files = test.files().into_iter().map(|(path, _)| path);
    if files.any(|file| file.extension().is_some_and(|ending| ending == "term") && !is_known(&file)) {
        return vec!["a segment that is no longer in use"];
    }
    let has = |word: &&str| {
        segments.iter().any(|segment| {
            let reader = tantivy::SegmentReader::open(segment).unwrap();
            reader.inverted_index(text).unwrap().terms().get(word).unwrap().is_some()
        })
    };
    ["balloon", "kept", "xylophone", "zeppelin"].into_iter().filter(has).collect()
}

#[test]
fn words_of_removed_and_edited_messages_leave_the_disk_in_time() {
    let options = IndexOptions { purge_after: Duration::from_secs(3600), ..IndexOptions::default() };
    let mut test = TestIndex::new(options);
    let many = (10..200).map(|seq| added(seq, "kept words"));
    test.feed(1, many.chain([added(1, "xylophone"), added(2, "zeppelin")]).collect());
    test.commit();
    test.feed(2, vec![removed(1), edited(2, "balloon")]);
    test.commit();
    test.pass(Duration::from_secs(3599));
    assert_eq!(on_disk(&test), ["balloon", "kept", "xylophone", "zeppelin"]);
    test.pass(Duration::from_secs(1));
    let started = Instant::now();
    while on_disk(&test) != ["balloon", "kept"] {
        assert!(started.elapsed() < Duration::from_secs(20), "the words are still on the disk");
        std::thread::yield_now();
    }
    test.pass(Duration::from_secs(1));
    assert_eq!((test.find("balloon"), test.find("kept").len()), (vec![2], 100));
}

#[test]
fn restarts_do_not_keep_the_words_of_removed_messages() {
    let mut test = TestIndex::new(IndexOptions::default());
    test.feed(1, (10..200).map(|seq| added(seq, "kept words")).chain([added(1, "xylophone")]).collect());
    test.commit();
    test.feed(2, vec![removed(1)]);
    test.commit();
    test.pass(Duration::from_hours(23));
    test.reopen_after(|_| {});
    test.pass(Duration::from_mins(50));
    test.settle();
    assert_eq!(on_disk(&test), ["kept", "xylophone"], "a restart makes nothing due");
    test.pass(Duration::from_mins(11));
    let started = Instant::now();
    while on_disk(&test) != ["kept"] {
        assert!(started.elapsed() < Duration::from_secs(20), "the words are still on the disk");
        std::thread::yield_now();
    }
}

#[test]
fn purging_takes_the_oldest_deletion_first_and_keeps_its_budget_across_restarts() {
    // Each segment has more than half of the budget.
    const BUDGET: u64 = 40_000;
    let mut test = TestIndex::new(IndexOptions { purge_bytes_per_day: BUDGET, ..IndexOptions::default() });
    let text = "kept and some more words which are in each of them ".repeat(20);
    for (first, word) in [(1000, "balloon"), (2000, "xylophone"), (3000, "zeppelin")] {
        test.feed(
            1,
            (first + 1..first + 150).map(|seq| added(seq, &text)).chain([added(first, word)]).collect(),
        );
        test.commit();
    }
    for seq in [2000, 3000, 1000, 2001] {
        test.feed(2, vec![removed(seq)]);
        test.commit();
        test.pass(Duration::from_mins(1));
    }
    for left in [&["balloon", "kept", "zeppelin"][..], &["balloon", "kept"], &["kept"]] {
        test.now += Duration::from_hours(24);
        let written = test.settle();
        assert!((BUDGET / 2..=BUDGET).contains(&written), "{written}");
        test.reopen_after(|_| ());
        test.now += Duration::from_hours(23);
        assert_eq!((test.settle(), &on_disk(&test)[..]), (0, left));
    }
}
