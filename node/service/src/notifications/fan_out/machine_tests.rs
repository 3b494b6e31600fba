use std::sync::Arc;
use std::time::Duration;

use madang_model::id::{RoomId, ShardId};
use madang_model::row::{
    CustomData, EventBody, Extra, Mentions, NotificationReason, NotificationSubject, RoomClass,
};
use madang_rules::command::MarkerMove;
use madang_rules::event::{RoomEvent, ShardEvent};
use madang_rules::slots::SlotRange;
use madang_system::WorkClass;
use tokio::time::Instant;

use super::backlog::{CrowdTask, EventTime, RemainingMembers, RoomWork};
use super::concerned::{MemberScope, ToEverybody};
use super::machine::{FanOutMachine, FeedGap};
use super::mailbox::BatchOutcome;
use crate::test_values::{event, user};

/// The rooms from this number on are direct rooms.
const DIRECT: u128 = 1_000_000;

fn room(number: u128) -> RoomId {
    RoomId(number.to_be_bytes())
}

/// Its position is its seq.
fn message(number: u128, seq: u64) -> Arc<RoomEvent> {
    event(room(number), seq, &user("jun"), "hi")
}

fn send(machine: &mut FanOutMachine, event: Arc<RoomEvent>) {
    machine.add(&ShardEvent::Room(event), 0, |id| *id >= room(DIRECT));
}

fn read(machine: &mut FanOutMachine, name: &str) {
    let moved = Some(MarkerMove::Room(1));
    machine.add(&ShardEvent::Marked { user: user(name), room: room(1), moved, counts: None }, 0, |_| false);
}

fn catch_up(machine: &mut FanOutMachine) {
    machine.begin_catch_up(machine.gaps()[0]);
    machine.end_catch_up(Some(0), 0);
}

/// With eight shards, 16 rooms that are not urgent may be in flight.
fn leader() -> FanOutMachine {
    let mut machine = FanOutMachine::new(8);
    machine.set_leading(Some(8));
    catch_up(&mut machine);
    machine
}

fn next(machine: &mut FanOutMachine) -> Vec<RoomWork> {
    machine.next_batches(Instant::now()).into_iter().flat_map(|batch| batch.rooms).collect()
}

fn seqs(works: &[RoomWork]) -> Vec<u64> {
    works.iter().flat_map(|work| &work.events).map(|(event, _)| event.seq).collect()
}

fn stored(number: u128) -> BatchOutcome {
    BatchOutcome { rooms: [(Some(room(number)), Vec::new())].into(), ..BatchOutcome::default() }
}

#[test]
fn a_room_has_one_batch_at_a_time_and_of_its_plain_messages_the_newest_stays() {
    let mut machine = leader();
    send(&mut machine, message(1, 1));
    assert_eq!(seqs(&next(&mut machine)), [1]);
    let mut invitation = message(1, 3);
    Arc::make_mut(&mut invitation).row.body = EventBody::Invited { target: user("mia") };
    for event in [message(1, 2), invitation, message(1, 4), message(2, 5)] {
        send(&mut machine, event);
    }
    assert_eq!((seqs(&next(&mut machine)), machine.position()), (vec![5], 0));
    machine.end_batch(stored(1), Instant::now());
    assert_eq!((seqs(&next(&mut machine)), machine.position()), (vec![3, 4], 1));
    for number in [1, 2] {
        machine.end_batch(stored(number), Instant::now());
    }
    assert_eq!((machine.position(), machine.has_work()), (5, false));
}

#[test]
fn a_direct_message_passes_the_groups_and_what_does_not_fit_is_left_to_the_log() {
    let mut machine = leader();
    (1..=5_000).for_each(|seq| send(&mut machine, message(seq.into(), seq)));
    assert_eq!(machine.gaps(), [FeedGap { after: 4_096, only: None }]);
    assert_eq!(next(&mut machine).len(), 16);
    send(&mut machine, message(DIRECT, 5_001));
    assert_eq!(seqs(&next(&mut machine)), [5_001]);
}

#[test]
fn a_direct_message_shares_no_batch_with_a_group_also_while_nothing_waits() {
    let mut machine = leader();
    send(&mut machine, message(1, 1));
    send(&mut machine, message(DIRECT, 2));
    let batches = machine.next_batches(Instant::now());
    let classes = Vec::from_iter(batches.iter().map(|batch| (batch.urgency.class(), seqs(&batch.rooms))));
    assert_eq!(classes, [(WorkClass::Urgent, vec![2]), (WorkClass::Background, vec![1])]);
    machine.end_batch(stored(DIRECT), Instant::now());
    assert!(
        machine.oldest_ms(WorkClass::Urgent).is_none() && machine.oldest_ms(WorkClass::Background).is_some()
    );
}

fn with_extra(mut message: Arc<RoomEvent>, further: Extra) -> Arc<RoomEvent> {
    let EventBody::Message { extra, .. } = &mut Arc::make_mut(&mut message).row.body else { unreachable!() };
    *extra = Some(Box::new(further));
    message
}

#[test]
fn of_the_messages_to_groups_only_a_mention_passes_others() {
    let mentions = Mentions { users: vec![user("mia")], ..Mentions::default() };
    for (extra, passes) in [
        (Extra { custom: Some(CustomData("1".into())), ..Extra::default() }, false),
        (Extra { server: Some("shop".to_owned()), ..Extra::default() }, false),
        (Extra { reply: Some(1), ..Extra::default() }, false),
        (Extra { mentions, ..Extra::default() }, true),
    ] {
        let mut machine = leader();
        (1..=16).for_each(|seq| send(&mut machine, message(seq.into(), seq)));
        next(&mut machine);
        send(&mut machine, with_extra(message(17, 17), extra.clone()));
        assert_eq!(!next(&mut machine).is_empty(), passes, "{extra:?}");
    }
}

#[test]
fn messages_with_further_data_are_merged_unless_somebody_would_miss_one() {
    let custom = Extra { custom: Some(CustomData("1".into())), ..Extra::default() };
    let by_key = Extra { server: Some("shop".to_owned()), ..Extra::default() };
    let reply = Extra { reply: Some(1), ..Extra::default() };
    for (extra, expected) in [(custom, vec![3]), (by_key, vec![1, 3]), (reply, vec![1, 2, 3])] {
        let mut machine = leader();
        send(&mut machine, event(room(1), 1, &user("mia"), "hi"));
        for seq in [2, 3] {
            send(&mut machine, with_extra(message(1, seq), extra.clone()));
        }
        assert_eq!(seqs(&next(&mut machine)), expected, "{extra:?}");
    }
}

#[test]
fn a_batch_stands_for_its_oldest_message_also_behind_a_read_that_was_received_later() {
    let mut machine = leader();
    let marked = ShardEvent::Marked {
        user: user("mia"),
        room: room(1),
        moved: Some(MarkerMove::Room(1)),
        counts: None,
    };
    machine.add(&marked, u64::MAX, |_| false);
    let older = message(1, 2);
    for event in [Arc::clone(&older), message(1, 3)] {
        send(&mut machine, event);
    }
    assert_eq!(next(&mut machine)[0].since, Some(EventTime { pos: 1, at_ms: older.row.at_ms }));
}

#[test]
fn a_message_for_a_delayed_notification_is_held_until_its_time_or_until_its_user_reads() {
    for is_read in [false, true] {
        let (mut machine, now) = (leader(), Instant::now());
        send(&mut machine, message(1, 1));
        next(&mut machine);
        machine.end_batch(BatchOutcome { delayed: vec![(user("mia"), room(1))], ..stored(1) }, now);
        send(&mut machine, message(1, 2));
        assert_eq!(next(&mut machine)[0].delayed, [user("mia")].into());
        machine.end_batch(stored(1), now);
        assert_eq!(
            (next(&mut machine).len(), machine.position(), machine.oldest_ms(WorkClass::Background)),
            (0, 1, None)
        );
        if is_read {
            read(&mut machine, "mia");
        }
        let released =
            machine.next_batches(now + Duration::from_secs(if is_read { 0 } else { 5 })).remove(0).rooms;
        assert_eq!((seqs(&released), released[0].delayed.len()), (vec![2], 0));
    }
}

#[test]
fn the_next_leader_reviews_the_reads_that_the_stored_position_has_not_passed() {
    let mut machine = FanOutMachine::new(1);
    for (seq, name) in [(1, "mia"), (2, "sora")] {
        send(&mut machine, message(1, seq));
        read(&mut machine, name);
    }
    assert!(machine.forget_before(Some(1)) && !machine.forget_before(Some(2)));
    machine.set_leading(Some(1));
    catch_up(&mut machine);
    assert_eq!(Vec::from_iter(next(&mut machine)[0].reads.keys()), [&user("sora")]);
}

#[test]
fn a_shard_without_a_majority_keeps_the_position_and_alone_gets_the_repeats() {
    let (mut machine, slots) = (leader(), SlotRange { from: 0, to: 9 });
    send(&mut machine, message(1, 7));
    next(&mut machine);
    machine.end_batch(BatchOutcome { skipped: vec![(ShardId(3), slots)], ..stored(1) }, Instant::now());
    assert_eq!((machine.position(), machine.skipped()), (6, vec![slots]));
    machine.begin_catch_up(machine.gaps()[0]);
    machine.add_missed(&message(1, 7), |_| false);
    assert_eq!((next(&mut machine)[0].events[0].1, machine.skipped()), (Some(slots), Vec::new()));
}

#[test]
fn crowds_that_have_not_begun_are_merged_but_no_review_passes_a_mention() {
    let crowd = |task, pos| RemainingMembers {
        task,
        after: user("mia"),
        oldest: EventTime { pos, at_ms: 0 },
        has_begun: false,
    };
    let review = |pos| crowd(CrowdTask::Review(MemberScope::All, None), pos);
    let notify = |reason, pos| {
        let (message, subject, class) =
            (message(1, pos), NotificationSubject::Room(room(1)), RoomClass::Large);
        let everybody = ToEverybody { message, subject, reason, named: [].into(), pair: None, class };
        crowd(CrowdTask::Notify { everybody, only: None, stands_for_older: false }, pos)
    };
    let (mut machine, [plain, mention]) =
        (leader(), [NotificationReason::Message, NotificationReason::Everybody]);
    let crowds =
        vec![review(1), notify(plain, 2), review(3), notify(plain, 4), notify(mention, 5), review(6)];
    machine.end_batch(
        BatchOutcome { rooms: [(Some(room(1)), crowds)].into(), ..BatchOutcome::default() },
        Instant::now(),
    );
    let mut order = Vec::new();
    while let Some(RemainingMembers { task, oldest, .. }) =
        next(&mut machine).pop().and_then(|work| work.crowd)
    {
        order.push((
            oldest.pos,
            if let CrowdTask::Notify { everybody, .. } = task { everybody.message.seq } else { 0 },
        ));
        machine.end_batch(stored(1), Instant::now());
    }
    assert_eq!(order, [(1, 0), (2, 4), (5, 5), (6, 0)]);
}
