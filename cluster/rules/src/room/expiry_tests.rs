//! Retention by script and as a property: what goes, what stays, and who notices.

use madang_model::id::Emoji;
use madang_model::row::{
    DefaultRetention, EditedTo, EventBody, Extra, InThread, Mentions, Retention, RoomChange, RoomKind,
    Switch, table,
};
use proptest::prelude::*;

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    ImportOp, ImportedMessage, MessageOp, ModerationOp, Op, Refusal, Reply, RoomOp, StandsIn, SweepOp,
};

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;

fn keep(days: u64, messages: u64) -> DefaultRetention {
    DefaultRetention { limits: Retention { days, messages }, longer: Switch::Off }
}

impl TestRoom {
    /// Takes steps until nothing is due.
    fn expire(&mut self, default: DefaultRetention) {
        for _ in 0..100 {
            let before = self.base.clone();
            self.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default })).unwrap();
            if self.base == before {
                return;
            }
        }
        panic!("it never ends");
    }

    /// The seqs that are left.
    fn seqs(&self) -> Vec<u64> {
        let log = self.base.0.keys().filter(|(table, _)| *table == table::id::ROOM_LOG);
        log.map(|(_, key)| u64::from_be_bytes(key[16..].try_into().unwrap())).collect()
    }

    fn notices(&self) -> Vec<EventBody> {
        let log = self.log().into_iter().map(|(_, body)| body);
        log.filter(|body| matches!(body, EventBody::Expired { .. })).collect()
    }

    /// The texts of the messages that are left.
    fn texts(&self) -> Vec<String> {
        let bodies = self.seqs().into_iter().map(|seq| self.entry(seq).body);
        bodies
            .filter_map(|body| match body {
                EventBody::Message { text, .. } => Some(text),
                _ => None,
            })
            .collect()
    }
}

/// A room in which one message was sent on each of so many days.
fn room(days: u64) -> TestRoom {
    let mut room = TestRoom::of(RoomKind::Group, &["jun"]);
    room.ok("jun", RoomOp::Join);
    for day in 0..days {
        room.now = day * DAY;
        room.ok("jun", send(&day.to_string(), &format!("day {day}")));
    }
    room
}

#[test]
fn nothing_is_removed_unless_somebody_asked_for_it() {
    let mut room = room(400);
    let before = room.base.clone();
    room.expire(keep(0, 0));
    assert_eq!(room.base, before);
}

#[test]
fn old_messages_go_by_age_and_those_beyond_the_newest_by_number() {
    let mut aged = room(10);
    aged.expire(keep(3, 0));
    assert_eq!(aged.texts(), ["day 7", "day 8", "day 9"]);
    let mut counted = room(10);
    counted.expire(keep(0, 4));
    assert_eq!(counted.texts(), ["day 6", "day 7", "day 8", "day 9"]);
    let first = counted.seqs()[0];
    assert_eq!(counted.notices(), [EventBody::Expired { after: 0, before: first }]);
    assert_eq!(counted.room_row().retention.expired.through, first - 1);
    counted.now += DAY;
    counted.ok("jun", send("next", "next"));
    counted.now += 2 * HOUR;
    counted.expire(keep(0, 4));
    let after = first - 1;
    assert_eq!(counted.notices()[1..], [EventBody::Expired { after, before: counted.seqs()[0] }]);
}

#[test]
fn what_was_said_in_the_last_hour_stays() {
    let mut room = room(1);
    for number in 0..10 {
        room.ok("jun", send(&format!("n{number}"), "quick"));
    }
    room.expire(keep(0, 1));
    assert_eq!(room.texts().len(), 11);
    room.now += HOUR;
    room.expire(keep(0, 1));
    assert_eq!(room.texts(), ["quick"]);
}

#[test]
fn many_messages_go_in_steps_and_members_are_told_once() {
    let mut room = room(1_000);
    let rises = room.room_row().last_event_ms;
    room.now += 10 * DAY;
    room.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default: keep(1, 0) })).unwrap();
    assert!((700..800).contains(&room.texts().len()), "one step is bounded: {}", room.texts().len());
    assert_eq!(room.notices(), []);
    room.expire(keep(1, 0));
    assert_eq!((room.texts().len(), room.notices().len(), room.seqs().len()), (0, 1, 1));
    assert_eq!(room.room_row().last_event_ms, rises, "the room does not rise in lists");
    room.now += 1_000 * DAY;
    room.expire(keep(1, 0));
    assert_eq!(room.notices().len(), 1, "a notice is not replaced by the next");
    let Reply::Sent { seq, .. } = room.ok("owner", send("new", "anybody here?")) else { panic!() };
    assert_eq!(room.seqs(), [seq - 1, seq]);
}

#[test]
fn a_room_may_keep_less_than_the_operator_says_and_more_if_that_is_allowed() {
    let set = |days| {
        let retention = Some(Retention { days, messages: 0 });
        let change = Box::new(RoomChange { retention, ..RoomChange::default() });
        RoomOp::Moderation(ModerationOp::Change { change, sort_title: String::new() })
    };
    for (own, longer, left) in
        [(2, Switch::Off, 2), (5, Switch::Off, 3), (5, Switch::On, 5), (0, Switch::On, 3)]
    {
        let mut room = room(10);
        assert_eq!(room.run("jun", set(1)), Err(Refusal::Forbidden));
        room.ok("owner", set(own));
        room.now -= 10 * 2;
        room.expire(DefaultRetention { longer, ..keep(3, 0) });
        assert_eq!(room.texts().len(), left, "{own} {longer:?}");
    }
}

#[test]
fn what_hangs_on_a_message_goes_with_it() {
    let mut room = room(0);
    let Reply::Sent { seq: root, .. } = room.ok("jun", send("a", "first words")) else { panic!() };
    let thumb = Emoji::parse("👍").unwrap();
    room.ok("owner", RoomOp::Message(MessageOp::React { target: root, emoji: thumb, to: Switch::On }));
    room.ok("owner", RoomOp::Message(MessageOp::Pin { target: root, to: Switch::On }));
    room.now = 5 * DAY;
    let extra = Extra { thread: Some(InThread { root, number: 0 }), ..Extra::default() }.boxed();
    let reply = RoomOp::Send {
        cid: cid("reply"),
        text: "a reply".into(),
        after: None,
        extra,
        stands_in: StandsIn::Room,
    };
    room.ok("owner", reply.clone());
    let to = EditedTo {
        text: "other words".into(),
        data: None,
        mentions: Mentions::default(),
        live: None,
        details: None,
    };
    let edit = MessageOp::Edit { target: root, cid: Some(cid("edit")), to: Box::new(to) };
    room.ok("jun", RoomOp::Message(edit));
    room.expire(keep(3, 0));

    assert_eq!(room.texts(), ["a reply"], "a thread loses its first message, not its replies");
    let rows = |wanted: u8| room.base.0.keys().filter(|(table, _)| *table == wanted).count();
    let gone = [table::id::ANNOTATIONS, table::id::VERSION, table::id::REACTION, table::id::MY_REACTIONS];
    assert_eq!(gone.map(rows), [0; 4]);
    assert_eq!((rows(table::id::SENT), rows(table::id::THREAD)), (2, 1), "of the reply, and of the edit");
    let holds = |row: &[u8], text: &str| row.windows(text.len()).any(|part| part == text.as_bytes());
    for text in ["first words", "other words"] {
        assert!(!room.base.0.values().any(|row| holds(row, text)), "{text}");
    }
    assert_eq!(
        room.run("owner", RoomOp::Message(MessageOp::Delete { target: root })),
        Err(Refusal::NoMessage)
    );
    let RoomOp::Send { cid: _, text, after, extra, stands_in } = reply else { panic!() };
    let another = RoomOp::Send { cid: cid("another"), text, after, extra, stands_in };
    assert_eq!(room.run("owner", another), Err(Refusal::NoMessage));
}

#[test]
fn only_what_is_left_is_unread() {
    let mut room = room(10);
    assert_eq!(room.unread("owner"), 10);
    room.expire(keep(3, 0));
    assert_eq!(room.unread("owner"), 3);
    let first = room.seqs()[0];
    room.ok("owner", RoomOp::MarkRead(first - 2));
    assert_eq!(room.unread("owner"), 3, "a client may mark what is gone");
    room.ok("owner", RoomOp::MarkRead(first));
    assert_eq!(room.unread("owner"), 2);
}

proptest! {
    /// Messages at any times, limits of any size.
    #[test]
    fn exactly_the_beginning_that_is_due_goes(
        pauses in prop::collection::vec(0..40 * HOUR, 1..60),
        (days, messages, later) in (0..5_u64, 0..20_u64, 0..5 * DAY),
    ) {
        let mut room = room(0);
        let mut sent = Vec::new();
        for (number, pause) in pauses.iter().enumerate() {
            room.now += pause;
            room.ok("jun", send(&number.to_string(), &number.to_string()));
            sent.push(room.now);
        }
        room.now += later;
        let now = room.now;
        room.expire(keep(days, messages));
        let is_due = |(number, at_ms): (usize, &u64)| {
            let (age, newer) = (now - at_ms, (sent.len() - 1 - number) as u64);
            age >= HOUR && (days > 0 && age >= days * DAY || messages > 0 && newer >= messages)
        };
        let gone = sent.iter().enumerate().take_while(|one| is_due(*one)).count();
        let left: Vec<String> = (gone..sent.len()).map(|number| number.to_string()).collect();
        prop_assert_eq!(room.texts(), left);
        let seqs = room.seqs();
        prop_assert_eq!(seqs.len() as u64, room.room_row().last_seq + 1 - seqs[0], "without gaps");
    }
}

#[test]
fn imported_reactions_go_with_their_message_also_if_it_was_deleted() {
    let mut room = room(0);
    let said = |id: &str| ImportedMessage {
        user: user("jun"),
        cid: cid(id),
        at_ms: 0,
        text: id.to_owned(),
        root: None,
        stands_in: StandsIn::Room,
        reactions: ["👍", "🎉"].map(|emoji| (Emoji::parse(emoji).unwrap(), user("haru"))).into(),
        is_pinned: false,
    };
    room.ok("operator", RoomOp::Import(ImportOp::Add(vec![said("a"), said("b")])));
    let target = room.room_row().last_seq;
    room.ok("jun", RoomOp::Message(MessageOp::Delete { target }));
    let rows = |room: &TestRoom| {
        [table::id::REACTION, table::id::MY_REACTIONS]
            .map(|wanted| room.base.0.keys().filter(|(table, _)| *table == wanted).count())
    };
    assert_eq!(rows(&room), [4, 2]);
    room.now = 5 * DAY;
    room.expire(keep(3, 0));
    assert_eq!(rows(&room), [0, 0]);
}
