//! Stamps and cached pages, by script and under the actors of a node.

use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_model::id::SessionId;
use madang_rules::event::{LogChange, SessionEnd};
use madang_test_support::wait_until;

use super::*;
use crate::tests::fake_cluster::{LIMIT, event, text_of, user};
use crate::tests::test_node::{FIRST_SHARD, TestNode, options, run};

const ROOM: RoomId = RoomId([1; 16]);
const OTHER: RoomId = RoomId([2; 16]);

/// Follows both rooms and jun. The feed is confirmed far ahead, so the lease outlasts the test.
fn started(bytes_max: usize) -> CacheValidity {
    let validity = CacheValidity::new(SessionLeases::new(SlotMap::new(1)));
    validity.start(bytes_max, FaultSwitch::None);
    validity.leases.renew(FIRST_SHARD, Instant::now() + Duration::from_secs(3_600));
    validity.add_room(ROOM);
    validity.add_room(OTHER);
    validity.add_user(&user("jun"));
    validity
}

fn said(room: RoomId, seq: u64) -> Arc<RoomEvent> {
    event(room, seq, &user("minji"), &format!("m{seq}"))
}

fn happened(seq: u64, body: EventBody, changes: Vec<LogChange>) -> ShardEvent {
    let mut event = RoomEvent::clone(&said(ROOM, seq));
    (event.row.body, event.changes) = (body, changes);
    ShardEvent::Room(Arc::new(event))
}

/// The deletion of the first message. Any other body stands for its tombstone.
fn deletion(seq: u64) -> ShardEvent {
    let change = LogChange { seq: 1, body: Some(EventBody::Joined), overlay: None, user: None };
    happened(seq, EventBody::Deleted { target: 1, thread: None }, vec![change])
}

fn logout() -> ShardEvent {
    ShardEvent::SessionEnded { user: user("jun"), session: SessionId([1; 16]), why: SessionEnd::Revoked }
}

fn begin_load(validity: &CacheValidity, room: RoomId) -> EventsLoad {
    match validity.newest_page(&user("jun"), room, 50, usize::MAX) {
        NewestPage::ToLoad(load) => load,
        _ => panic!("the room is not to be loaded"),
    }
}

fn two_messages(room: RoomId) -> EventPage {
    EventPage { events: vec![said(room, 1), said(room, 2)], more: false }
}

fn load(validity: &CacheValidity, room: RoomId) {
    begin_load(validity, room).finish(two_messages(room));
}

/// The texts of jun's cached page.
fn texts(validity: &CacheValidity, room: RoomId) -> Option<String> {
    let NewestPage::Cached(page, _) = validity.newest_page(&user("jun"), room, 50, usize::MAX) else {
        return None;
    };
    Some(page.events.iter().map(|event| text_of(event)).collect::<Vec<_>>().join(", "))
}

#[test]
fn a_page_follows_the_feed_also_while_it_is_loaded() {
    let validity = started(usize::MAX);
    let loading = begin_load(&validity, ROOM);
    validity.fed(&[ShardEvent::Room(said(ROOM, 2)), deletion(3)]);
    assert!(matches!(validity.newest_page(&user("jun"), ROOM, 50, usize::MAX), NewestPage::Unusable));
    loading.finish(two_messages(ROOM));
    validity.fed(&[ShardEvent::Room(said(ROOM, 4))]);
    assert_eq!(texts(&validity, ROOM).unwrap(), "Joined, m2, Deleted { target: 1, thread: None }, m4");
}

#[test]
fn a_page_is_not_cached_if_a_change_of_it_was_rewritten_while_it_was_loaded() {
    let validity = started(usize::MAX);
    let loading = begin_load(&validity, ROOM);
    let rewrite = |seq| vec![LogChange { seq, body: Some(EventBody::Joined), overlay: None, user: None }];
    // A second edit takes the text out of the first one, and the deletion does so with the second.
    validity.fed(&[happened(3, EventBody::Left, rewrite(2)), happened(4, EventBody::Left, rewrite(3))]);
    loading.finish(two_messages(ROOM));
    assert_eq!(texts(&validity, ROOM), None);
}

#[test]
fn what_may_hide_a_change_ends_the_stamp_the_page_and_its_load() {
    let cases: [fn(&CacheValidity); 5] = [
        |validity| {
            validity.skipped(FIRST_SHARD);
            validity.caught_up(FIRST_SHARD);
        },
        |validity| validity.healed(&ROOM),
        |validity| validity.leases.split_off(FIRST_SHARD, ShardId(1)),
        |validity| validity.fed(&[happened(3, EventBody::RoomDeleted, Vec::new())]),
        |validity| {
            validity.remove_room(&ROOM);
            validity.add_room(ROOM);
        },
    ];
    for (number, happen) in cases.into_iter().enumerate() {
        let validity = started(usize::MAX);
        load(&validity, ROOM);
        let stamp = validity.room_stamp(&ROOM).unwrap();
        happen(&validity);
        assert_ne!(validity.room_stamp(&ROOM).unwrap(), stamp, "case {number}");
        assert_eq!(texts(&validity, ROOM), None, "case {number}");

        let validity = started(usize::MAX);
        let late = begin_load(&validity, ROOM);
        happen(&validity);
        late.finish(two_messages(ROOM));
        assert_eq!(texts(&validity, ROOM), None, "case {number}");
        load(&validity, ROOM);
        assert_eq!(texts(&validity, ROOM).unwrap(), "m1, m2", "case {number}");
    }
}

#[test]
fn a_stamp_outlasts_new_messages_and_other_topics_but_no_change() {
    let (validity, jun) = (started(usize::MAX), user("jun"));
    let stamps = || (validity.room_stamp(&ROOM), validity.room_stamp(&OTHER), validity.user_stamp(&jun));
    let first = stamps();
    validity.fed(&[ShardEvent::Room(said(ROOM, 1))]);
    validity.add_user(&jun);
    validity.remove_user(&jun);
    assert_eq!(stamps(), first);
    validity.fed(&[deletion(2), logout()]);
    let now = stamps();
    assert!(now.0 != first.0 && now.1 == first.1 && now.2 != first.2);
    validity.remove_user(&jun);
    validity.remove_room(&ROOM);
    assert_eq!(stamps(), (None, first.1, None));
}

#[test]
fn nothing_is_used_without_a_lease() {
    let validity = started(usize::MAX);
    load(&validity, ROOM);
    validity.leases.renew(FIRST_SHARD, Instant::now() - SESSION_LEASE);
    assert_eq!((validity.room_stamp(&ROOM), validity.user_stamp(&user("jun"))), (None, None));
    assert_eq!(texts(&validity, ROOM), None);
    assert!(!validity.is_recent(Instant::now() - SESSION_LEASE));
}

#[test]
fn a_user_who_is_ahead_of_the_feed_gets_no_page_until_it_is_confirmed() {
    for (about, is_other_served) in [(Some(ROOM), true), (None, false)] {
        let validity = started(usize::MAX);
        load(&validity, ROOM);
        load(&validity, OTHER);
        let (before, guard) = (Instant::now(), validity.note_command(&user("jun"), about));
        assert_eq!((texts(&validity, ROOM), texts(&validity, OTHER).is_some()), (None, is_other_served));
        drop(guard);
        validity.leases.renew(FIRST_SHARD, before);
        assert_eq!(texts(&validity, ROOM), None);
        validity.leases.renew(FIRST_SHARD, before + Duration::from_secs(3_600));
        assert!(texts(&validity, ROOM).is_some());
    }
}

#[test]
fn a_removed_member_gets_no_page_even_before_the_hub_knows() {
    let validity = started(usize::MAX);
    load(&validity, ROOM);
    validity.fed(&[happened(3, EventBody::Kicked { target: user("jun") }, Vec::new())]);
    assert_eq!(texts(&validity, ROOM), None);
}

#[test]
fn after_a_skip_no_page_is_served_until_the_hubs_know_who_was_removed() {
    let validity = started(usize::MAX);
    validity.skipped(FIRST_SHARD);
    assert!(matches!(validity.newest_page(&user("jun"), ROOM, 50, usize::MAX), NewestPage::Unusable));
    validity.caught_up(FIRST_SHARD);
    load(&validity, ROOM);
    assert_eq!(texts(&validity, ROOM).unwrap(), "m1, m2");
}

#[test]
fn above_the_limit_the_room_that_was_loaded_first_is_dropped() {
    let unlimited = started(usize::MAX);
    load(&unlimited, ROOM);
    let validity = started(unlimited.used_bytes());
    load(&validity, ROOM);
    load(&validity, OTHER);
    assert_eq!((texts(&validity, ROOM), texts(&validity, OTHER).is_some()), (None, true));
    validity.remove_room(&OTHER);
    assert_eq!(validity.used_bytes(), 0);
}

#[test]
fn the_dispatcher_feeds_the_page_and_drops_it_before_it_pushes_from_the_log() {
    run(async {
        let (node, cluster) = TestNode::fake(options()).await;
        let (jun, minji, validity) = (user("jun"), user("minji"), node.actors.cache_validity());
        validity.start(usize::MAX, FaultSwitch::None);
        let mut listener = node.listener(&jun, SessionId([1; 16]));
        node.hubs.user_came(&jun);
        listener.join(ROOM);
        cluster.log(ROOM, &minji, "m1");
        cluster.log(ROOM, &minji, "m2");
        wait_until("the messages are pushed", LIMIT, || listener.received().contains("m2")).await;
        let is_cached = || match validity.newest_page(&jun, ROOM, 50, usize::MAX) {
            NewestPage::ToLoad(load) => {
                load.finish(two_messages(ROOM));
                false
            }
            page => matches!(page, NewestPage::Cached(..)),
        };
        wait_until("the page is cached", LIMIT, is_cached).await;

        cluster.silent.store(true, Ordering::Relaxed);
        cluster.log(ROOM, &minji, "m3");
        cluster.silent.store(false, Ordering::Relaxed);
        cluster.log(ROOM, &minji, "m4");
        wait_until("the gap is healed", LIMIT, || listener.received().contains("m4")).await;
        drop(begin_load(validity, ROOM));

        let stamp = validity.user_stamp(&jun).unwrap();
        cluster.publish(FIRST_SHARD, logout());
        wait_until("the stamp has changed", LIMIT, || validity.user_stamp(&jun) != Some(stamp)).await;
        node.actors.stop().await;
    });
}
