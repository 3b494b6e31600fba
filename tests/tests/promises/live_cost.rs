//! Promise: a live message costs the log a few commands, however many parts it has, and listeners on all nodes get it whole.

use madang_loadtest::drill::{AnswerPace, Drill, DrillReport, LiveDrillOptions, run};
use madang_loadtest::local::KeepFiles;
use madang_tests::node::binary;

#[tokio::test(flavor = "multi_thread")]
async fn a_small_drill_brings_every_part_to_every_listener_and_logs_none() {
    let options = LiveDrillOptions {
        madang: binary(),
        files: KeepFiles::No,
        nodes: 3,
        answers: 4,
        listeners: 3,
        pace: AnswerPace { rounds: 1, parts: 60, parts_per_s: 20.0 },
        run_id: "live".to_owned(),
    };
    let report = run(&Drill::Live(options)).await.unwrap();
    let (DrillReport::Live(found), text) = (&report, report.text()) else { panic!("{report:?}") };
    assert_eq!(report.wrong().total(), 0, "{text}");
    assert_eq!([found.live.delay.count, found.edits.delay.count], [4 * 3 * 60; 2], "{text}");
    // The opening and the finish, and how far notifications have come.
    assert!((2.0..10.0).contains(&found.live.commands), "{text}");
    assert!(found.edits.commands >= found.edits.calls, "{text}");
}
