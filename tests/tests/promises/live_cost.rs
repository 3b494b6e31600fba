//! Promise: a live message costs the log a few commands, however many parts it has, and listeners on all nodes get it whole.

use madang_loadtest::drill::DrillSetting;
use madang_loadtest::drill::live::{LiveDrillArgs, run};
use madang_tests::node::binary;

#[tokio::test(flavor = "multi_thread")]
async fn a_small_drill_brings_every_part_to_every_listener_and_logs_none() {
    let args = LiveDrillArgs { nodes: 3, answers: 4, listeners: 3, parts: 60, rate: 20, rounds: 1 };
    let setting = DrillSetting { madang: Some(binary()), keep: false, run_id: "live".to_owned() };
    let report = run(&args, &setting).await.unwrap();
    let (found, text) = (&report.figures, report.text());
    assert_eq!(report.wrong.total(), 0, "{text}");
    assert_eq!([found.live.delay.count, found.edits.delay.count], [4 * 3 * 60; 2], "{text}");
    // The opening and the finish, and how far notifications have come.
    assert!((2.0..10.0).contains(&found.live.commands), "{text}");
    assert!(found.edits.commands >= found.edits.calls, "{text}");
}
