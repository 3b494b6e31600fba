//! The check in the background, and damage that is met before it.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use crate::test_index::{ROOM, SHARD, TestIndex, added, position, query};
use crate::{IndexChange, IndexOptions, SearchError};

/// One segment, with a deletion.
fn filled() -> TestIndex {
    let test = TestIndex::new(IndexOptions::default());
    test.feed(1, (0..300).map(|seq| added(seq, &format!("apple pie a{seq} 점심 apple"))).collect());
    test.commit();
    test.feed(2, vec![IndexChange::Removed { room: ROOM, seq: 0 }]);
    test.commit();
    test
}

/// Flips a bit, so many eighths into a file, while the index is closed.
fn flip(test: &mut TestIndex, ending: &str, eighths: usize) {
    let is_it = |(path, _): &(PathBuf, Vec<u8>)| path.extension() == Some(ending.as_ref());
    let (path, mut content) = test.files().into_iter().find(is_it).unwrap();
    // The footer has under 110 bytes.
    let at = (content.len() - 110) * eighths / 8;
    content[at] ^= 0x80 >> (eighths % 8);
    test.reopen_after(|_| fs::write(path, content).unwrap());
}

#[test]
fn the_check_keeps_its_budget_and_goes_on_after_each_restart() {
    let mut test = filled();
    let (whole, mut read) = (test.index().check(u64::MAX).unwrap(), 0);
    assert!(whole.left == 0 && whole.read > 3000, "{whole:?}");
    loop {
        let step = test.index().check(500).unwrap();
        read += step.read;
        assert!(step.read <= 500 && read <= whole.read, "{step:?}");
        if step.left == 0 {
            break;
        }
        test.reopen_after(|_| ());
    }
    assert_eq!(read, whole.read);
}

#[test]
fn a_start_does_not_read_the_words_and_no_merge_hides_their_damage() {
    let mut test = filled();
    flip(&mut test, "pos", 4);
    assert_eq!(test.index().position(SHARD), Some(position(2)));
    let purged = test.index().tick(test.now + Duration::from_hours(25));
    assert!(matches!(purged, Err(SearchError::Damaged { .. })), "{purged:?}");
    assert!(test.index().search(&query("apple")).is_err());
}

#[test]
fn searches_and_deletions_survive_a_flipped_bit_and_it_is_found() {
    for (ending, eighths) in
        ["idx", "pos", "term", "fast", "del"].into_iter().flat_map(|it| (0..=8).map(move |at| (it, at)))
    {
        let mut test = filled();
        flip(&mut test, ending, eighths);
        let index = test.index();
        if index.position(SHARD).is_some() {
            for words in ["apple", "a", "\"pie apple\"", "pie-a", "점심", "a7"] {
                let _ = index.search(&query(words));
            }
            test.feed(3, vec![IndexChange::Removed { room: ROOM, seq: 7 }]);
            let _ = (index.commit(test.now), index.tick(test.now));
            assert!(matches!(index.check(u64::MAX), Err(SearchError::Damaged { .. })), "{ending} {eighths}");
            index.clear(test.now).unwrap();
        }
        test.feed(1, vec![added(1, "apple")]);
        assert_eq!(test.find("apple"), [1], "{ending} {eighths}");
    }
}
