//! Promise: people who are offline are notified under a realistic workload, and of an `@everybody`. The drills that measure
//! this, and the cost of an operation by size, work at small sizes.

use std::time::Duration;

use madang_loadtest::drill::everybody::EverybodyArgs;
use madang_loadtest::drill::life::LifeArgs;
use madang_loadtest::drill::proportion::{PeopleDrillArgs, PollDrillArgs};
use madang_loadtest::drill::{DrillSetting, everybody, life, proportion};
use madang_loadtest::life::Workload;
use madang_tests::node::binary;

const SECOND: Duration = Duration::from_secs(1);

fn setting() -> DrillSetting {
    DrillSetting { madang: Some(binary()), keep: false, run_id: "small".to_owned() }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_small_realistic_workload_notifies_phones_and_reads_the_backlogs() {
    let workload = Workload {
        groups: 8,
        groups_each: 2,
        recipients: 5,
        rate: 50.0,
        find_rate: false,
        rich_percent: 33,
        push_ms: Duration::from_millis(100),
        push_tail_ms: Duration::from_millis(500),
        direct_percent: 70,
        only_messages: false,
        without_phones: false,
        duration: 4 * SECOND,
    };
    let args = LifeArgs { nodes: 1, shards: None, workload, periods: 2 };
    let report = life::run(&args, &setting()).await.unwrap();
    let (found, text) = (&report.figures, report.text());
    assert!(found.periods.iter().all(|period| period.failed == 0), "{text}");
    assert!(found.periods.iter().any(|period| period.deliveries.count > 0), "{text}");
    assert_eq!(found.acks.count + found.unsent, 200, "every message that was due is counted: {text}");
    assert!(found.periods.iter().any(|period| period.to_phones > 0), "{text}");
    assert!(found.periods.iter().any(|period| period.notifications.count > 0), "{text}");
    assert!(found.periods.iter().any(|period| period.backlog_s.len() == 5), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mention_of_everybody_and_the_direct_messages_after_it_reach_all_phones() {
    let args = EverybodyArgs { phones: 120, directs: 3, answer: SECOND / 10, shards: 2, limit: 120 * SECOND };
    let report = everybody::run(&args, &setting()).await.unwrap();
    let (found, text) = (&report.figures, report.text());
    assert_eq!((found.notified, found.direct_missing), (120, 0), "{text}");
    assert!(found.direct_before.count >= 3, "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_page_of_people_is_full_before_and_after_a_split() {
    // The drill fails at a page that is not full.
    let args = PeopleDrillArgs { accounts: 60, small: 1, large: 2, duration: SECOND };
    proportion::people(&args, &setting()).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn each_message_reaches_the_long_poll_of_a_user_in_few_rooms_and_in_more() {
    // The drill fails at a message that no poll returns.
    let args = PollDrillArgs { small: 2, large: 20, pause: Duration::from_millis(50), duration: SECOND };
    proportion::poll(&args, &setting()).await.unwrap();
}
