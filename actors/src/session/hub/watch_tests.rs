//! Sessions that watch a room, or follow only some of theirs. In these tests an event's seq is its position.

use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use madang_rules::watch_change::WatchChange;

use super::machine_tests::{Bench, OTHER, ROOM, at, received};
use super::mailbox::{ChangeWatches, Deliver, DeliveryPace, Logged, Receivers};
use super::sessions::SessionKey;
use super::watch::WatchGrant;
use crate::room::crowd::Crowds;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::outbound::CoarseTime;
use crate::tests::fake_cluster::user;
use crate::tests::fake_encoder::Words;

fn bench() -> Bench {
    let Bench { machine, backlog } = Bench::new();
    let encoder: Arc<dyn FrameEncoder> = Arc::new(Words);
    Bench { machine: machine.with_encoder(Arc::new(OnceLock::from(encoder))), backlog }
}

fn deliver(bench: &mut Bench, to: Receivers, seq: Option<u64>, text: &'static str) {
    bench.backlog.insist(text.len());
    let logged = seq.map(|seq| Logged { seq, at: at(seq) });
    bench.machine.deliver(Deliver {
        room: ROOM,
        logged,
        frame: Bytes::from(text),
        pace: DeliveryPace::AtOnce,
        to,
    });
}

fn change(bench: &mut Bench, seq: u64, change: WatchChange) -> usize {
    bench.machine.change_watches(&ChangeWatches { room: ROOM, seq, change }).lost.len()
}

/// The session has read the room through `seq`.
fn grant(bench: &mut Bench, crowds: &Crowds, key: SessionKey, seq: u64) -> bool {
    let grant = WatchGrant {
        checked_seq: seq,
        through_seq: seq,
        is_member: false,
        signals: Some(vec!["heart".to_owned()]),
        counted: Box::new(crowds.count_watcher(ROOM)),
    };
    let holds = bench.machine.grant_watch(key, ROOM, grant);
    bench.machine.release_watch(key, ROOM);
    holds
}

#[test]
fn a_watcher_gets_what_follows_its_page_and_is_sent_what_it_may_skip() {
    let (mut bench, crowds) = (bench(), Crowds::new());
    let (key, outbound) = bench.session("jun");
    assert_eq!(bench.machine.begin_watch(key, ROOM).unwrap().gained, [ROOM]);
    bench.deliver(ROOM, 4, "d");
    bench.deliver(ROOM, 5, "e");
    bench.settle();
    assert_eq!(received(&outbound), "");
    assert!(grant(&mut bench, &crowds, key, 4));
    deliver(&mut bench, Receivers::Members, Some(6), "joined");
    deliver(&mut bench, Receivers::Members, None, "receipt");
    deliver(&mut bench, Receivers::Members, Some(7), "left");
    bench.deliver(ROOM, 8, "h");
    bench.settle();
    assert_eq!(received(&outbound), "eskip 5..7\nh");
    assert_eq!(crowds.watchers(&ROOM), 1);
    assert_eq!(bench.machine.unregister(key), [ROOM]);
    assert_eq!(crowds.watchers(&ROOM), 0);
}

#[test]
fn a_ban_ends_a_watch_behind_the_earlier_events_and_an_older_ban_does_not() {
    let (mut bench, crowds) = (bench(), Crowds::new());
    let (key, outbound) = bench.session("jun");
    bench.machine.begin_watch(key, ROOM);
    assert!(grant(&mut bench, &crowds, key, 4));
    assert_eq!(change(&mut bench, 3, WatchChange::Banned(user("jun"))), 0);
    bench.deliver(ROOM, 5, "e");
    assert_eq!(change(&mut bench, 6, WatchChange::Banned(user("ara"))), 0);
    assert_eq!(change(&mut bench, 7, WatchChange::Banned(user("jun"))), 1);
    bench.deliver(ROOM, 8, "secret");
    bench.settle();
    assert_eq!(received(&outbound), "eunwatched Banned\n");
    assert_eq!(crowds.watchers(&ROOM), 0);
}

#[test]
fn rights_that_have_changed_during_the_read_must_be_read_again() {
    let (mut bench, crowds) = (bench(), Crowds::new());
    let (key, outbound) = bench.session("jun");
    bench.machine.begin_watch(key, ROOM);
    change(&mut bench, 5, WatchChange::PreviewEnded);
    bench.deliver(ROOM, 6, "secret");
    bench.settle();
    assert!(!grant(&mut bench, &crowds, key, 4));
    assert_eq!(received(&outbound), "");
}

#[test]
fn a_watcher_who_joins_gets_each_event_once_and_still_the_crowd() {
    let (mut bench, crowds) = (bench(), Crowds::new());
    let (key, outbound) = bench.session("jun");
    bench.machine.begin_watch(key, ROOM);
    assert!(grant(&mut bench, &crowds, key, 1));
    bench.deliver(ROOM, 2, "b");
    deliver(&mut bench, Receivers::Members, Some(3), "joined");
    change(&mut bench, 3, WatchChange::Joined(user("jun")));
    bench.machine.join(key, ROOM, 3);
    bench.deliver(ROOM, 4, "d");
    bench.settle();
    deliver(&mut bench, Receivers::Watchers, None, "crowd");
    bench.settle();
    assert_eq!(received(&outbound), "bskip 2..3\ndcrowd");
    assert_eq!(bench.machine.leave_user(&user("jun"), ROOM, 5).lost, []);
    assert_eq!(change(&mut bench, 5, WatchChange::Left(user("jun"))), 1);
}

#[test]
fn the_right_to_signal_follows_the_log() {
    let (mut bench, crowds) = (bench(), Crowds::new());
    let (key, _outbound) = bench.session("jun");
    bench.machine.begin_watch(key, ROOM);
    assert!(!bench.machine.may_signal(key, ROOM, "heart"));
    assert!(grant(&mut bench, &crowds, key, 1));
    assert!(bench.machine.may_signal(key, ROOM, "heart"));
    change(&mut bench, 2, WatchChange::Signals(vec!["clap".to_owned()]));
    assert!(!bench.machine.may_signal(key, ROOM, "heart") && bench.machine.may_signal(key, ROOM, "clap"));
    change(&mut bench, 3, WatchChange::Muted(user("jun")));
    change(&mut bench, 4, WatchChange::Signals(vec!["heart".to_owned()]));
    assert!(!bench.machine.may_signal(key, ROOM, "heart"));
}

#[test]
fn a_room_that_is_not_followed_brings_one_head_a_second() {
    let mut bench = bench();
    let (key, outbound) = bench.session("jun");
    bench.machine.join(key, ROOM, 0);
    bench.machine.join(key, OTHER, 0);
    bench.machine.follow(key, Some(vec![OTHER]));
    (1..=3).for_each(|seq| bench.deliver(ROOM, seq, "hidden"));
    bench.deliver(OTHER, 4, "shown");
    bench.settle();
    assert_eq!(received(&outbound), "shown");
    bench.machine.sweep(CoarseTime::now());
    bench.settle();
    assert_eq!(received(&outbound).as_bytes(), Words.head(&ROOM, 3));
}
