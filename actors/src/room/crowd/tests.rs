use madang_model::id::{RoomId, UserId};

use super::tally::NodeTally;
use super::{CrowdMachine, CrowdReport, CrowdSum};
use crate::session::views::Signals;
use crate::tests::fake_cluster::user;

const ROOM: RoomId = RoomId([1; 16]);

fn hearts(taps: u64) -> Signals {
    if taps == 0 { Signals::new() } else { Signals::from([("heart".to_owned(), taps)]) }
}

fn report(watchers: u64, taps: u64) -> CrowdReport {
    CrowdReport { room: ROOM, watchers, signals: hearts(taps) }
}

fn sum(watchers: u64, taps: u64) -> CrowdSum {
    CrowdSum { room: ROOM, watchers, signals: hearts(taps) }
}

#[test]
fn a_node_reports_changes_at_once_repeats_its_count_and_forgets_an_empty_room() {
    let mut tally = NodeTally::default();
    tally.add_watcher(ROOM);
    tally.add_signal(ROOM, &user("jun"), "heart", 3, 0).unwrap();
    tally.add_signal(ROOM, &user("ara"), "heart", 4, 0).unwrap();
    assert_eq!(tally.take_reports(500), [report(1, 7)]);
    assert_eq!(tally.take_reports(1_000), []);
    assert_eq!(tally.take_reports(2_500), [report(1, 0)]);
    tally.remove_watcher(&ROOM);
    assert_eq!(tally.take_reports(3_000), [report(0, 0)]);
    assert_eq!(tally.take_reports(5_000), []);
    assert!(tally.is_empty());
}

#[test]
fn signals_above_the_rate_are_refused_and_not_counted() {
    let mut tally = NodeTally::default();
    let mut accepted =
        |who: UserId| (0..1_000).filter(|_| tally.add_signal(ROOM, &who, "heart", 1, 0).is_ok()).count();
    assert_eq!((accepted(user("jun")), accepted(UserId::of_guest(1))), (8, 200));
    assert_eq!(tally.take_reports(500), [report(0, 208)]);
}

#[test]
fn only_a_sum_with_news_goes_to_watchers() {
    let mut tally = NodeTally::default();
    assert!(!tally.take_sum(&sum(5, 1)));
    tally.add_watcher(ROOM);
    let news = [sum(5, 0), sum(5, 0), sum(5, 1), sum(6, 0)].map(|sum| tally.take_sum(&sum));
    assert_eq!(news, [true, false, true, true]);
    assert_eq!(tally.watchers(&ROOM), 6);
}

#[test]
fn each_tap_is_in_one_sum_and_the_count_of_a_silent_node_expires() {
    let mut crowd = CrowdMachine::default();
    crowd.add_report(1, &report(10, 2), 0);
    crowd.add_report(2, &report(5, 3), 0);
    assert_eq!(crowd.take_sum(ROOM, 500), Some(sum(15, 5)));
    crowd.add_report(1, &report(11, 0), 600);
    assert_eq!(crowd.take_sum(ROOM, 1_000), None);
    assert_eq!(crowd.take_sum(ROOM, 1_500), Some(sum(16, 0)));
    crowd.add_report(1, &report(11, 0), 4_000);
    assert_eq!(crowd.take_sum(ROOM, 5_000), Some(sum(11, 0)));
    crowd.take_sum(ROOM, 9_000);
    assert!(crowd.is_empty());
}

#[test]
fn reports_and_sums_keep_their_bytes() {
    let golden = format!("93c410{}0581a5686561727402", "01".repeat(16));
    crate::runtime::wire::check(&report(5, 2), &golden);
    crate::runtime::wire::check(&sum(5, 2), &golden);
}
