//! The load tester ages a folder in steps, and the drill that measures on such folders works at a small size.

use std::path::{Path, PathBuf};
use std::time::Duration;

use madang_loadtest::age::{self, AgeArgs};
use madang_loadtest::drill::DrillSetting;
use madang_loadtest::drill::aged::{self, AgedCase, AgedDrillArgs};
use madang_tests::node::binary;

fn contents(path: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    if path.is_file() {
        return vec![(path.to_owned(), std::fs::read(path).unwrap())];
    }
    let mut all: Vec<_> =
        path.read_dir().unwrap().flat_map(|entry| contents(&entry.unwrap().path())).collect();
    all.sort();
    all
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_is_aged_in_two_steps_and_the_drill_leaves_it_as_it_is() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("aged");
    let ageing = |messages| AgeArgs {
        folder: folder.clone(),
        messages,
        rooms: 501,
        probe_rooms: 4,
        words: None,
        step: Duration::ZERO,
        at_once: 2,
        madang: Some(binary()),
    };
    let setting = DrillSetting { madang: Some(binary()), keep: false, run_id: "small".to_owned() };
    let drill = AgedDrillArgs {
        small: folder.clone(),
        large: folder.clone(),
        cases: vec![AgedCase::Start, AgedCase::Search, AgedCase::Operations],
        turns: 1,
        duration: Duration::ZERO,
        settle: Duration::ZERO,
        terms: vec!["bal".to_owned()],
        purge_bytes: 0,
    };

    assert!((1..4_000).contains(&age::run(&ageing(4_000)).await.unwrap()));
    let refused = aged::run(&drill, &setting).await.unwrap_err().to_string();
    assert!(refused.contains("is not complete"), "{refused}");
    let refused = age::run(&ageing(5_000)).await.unwrap_err().to_string();
    assert!(refused.contains("was begun with --messages 4000"), "{refused}");
    assert_eq!(age::run(&ageing(4_000)).await.unwrap(), 0);

    let before = contents(&folder);
    let text = aged::run(&drill, &setting).await.unwrap().text();
    assert!(text.contains("search for \"bal\" in 4 rooms, 20 found"), "{text}");
    assert!(contents(&folder) == before, "the drill has changed the folder");
}
