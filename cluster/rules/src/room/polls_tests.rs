//! Polls, by script.

use madang_model::row::table::TableKey;
use madang_model::row::{
    Ballot, Content, DefaultRetention, EditedTo, EventBody, Extra, Mentions, Poll, PollChoice, Retention,
    Right, Role, RoomChange, RoomKind, Switch, Until, table,
};

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    MessageOp, ModerationOp, Op, Outcome, Refusal, Repeat, Reply, RoomOp, StandsIn, SweepOp,
};
use crate::event::ShardEvent;

/// The seq of the poll.
const POLL: u64 = 4;
const FOR_MS: u64 = 60_000;

/// An open room with the members `jun` and `sora`, in which `jun` has asked for one of three answers, or for several.
fn asked(choice: PollChoice, ballot: Ballot) -> TestRoom {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    yard.ok("jun", RoomOp::Join);
    yard.ok("sora", RoomOp::Join);
    let answers = ["a", "b", "c"].map(str::to_owned).to_vec();
    let content = Content::Poll(Poll { answers, choice, ballot, for_ms: Some(FOR_MS) });
    let extra = Extra { content, ..Extra::default() }.boxed();
    yard.ok(
        "jun",
        RoomOp::Send { cid: cid("p"), text: "?".into(), after: None, extra, stands_in: StandsIn::Room },
    );
    yard
}

fn vote(answers: &[u8]) -> RoomOp {
    RoomOp::Message(MessageOp::Vote { target: POLL, answers: answers.iter().copied().collect() })
}

fn end() -> RoomOp {
    RoomOp::Message(MessageOp::EndPoll { target: POLL })
}

fn repeat(outcome: Outcome) -> Result<Repeat, Refusal> {
    outcome.map(|reply| match reply {
        Reply::Sent { dup, .. } => dup,
        other => panic!("{other:?}"),
    })
}

fn result(yard: &TestRoom) -> (Vec<u64>, u64) {
    let tally = yard.overlay(POLL).poll.unwrap();
    (tally.counts, tally.voters)
}

#[test]
fn a_vote_sets_the_whole_choice_and_counts_once() {
    let mut yard = asked(PollChoice::Several, Ballot::Open);
    for (who, answers, dup, counts, voters) in [
        ("sora", &[0, 2][..], Repeat::First, [1, 0, 1], 1),
        ("sora", &[2, 0], Repeat::Again, [1, 0, 1], 1),
        ("jun", &[2], Repeat::First, [1, 0, 2], 2),
        ("sora", &[1, 2], Repeat::First, [0, 1, 2], 2),
        ("sora", &[], Repeat::First, [0, 0, 1], 1),
        ("sora", &[], Repeat::Again, [0, 0, 1], 1),
    ] {
        assert_eq!(repeat(yard.run(who, vote(answers))), Ok(dup), "{who} {answers:?}");
        assert_eq!(result(&yard), (counts.to_vec(), voters), "{who} {answers:?}");
    }
    assert_eq!((yard.room_row().last_seq, yard.room_row().last_message_seq), (POLL + 4, POLL));
    assert_eq!(yard.unread("owner"), 1, "only the poll itself");
    // Who leaves stays counted, and has no second vote after coming back.
    yard.ok("jun", RoomOp::Leave);
    assert_eq!(yard.run("jun", vote(&[])), Err(Refusal::NotMember));
    yard.ok("jun", RoomOp::Join);
    yard.ok("jun", vote(&[0]));
    assert_eq!(result(&yard), (vec![1, 0, 0], 1));
}

#[test]
fn only_the_key_of_its_row_names_the_voter_of_a_secret_poll() {
    let mut yard = asked(PollChoice::One, Ballot::Secret);
    let (before, heard) = (yard.base.clone(), yard.events.len());
    yard.ok("sora", vote(&[1]));
    let names_her = |bytes: &[u8]| bytes.windows(4).any(|part| part == b"sora");
    let written = yard.base.0.iter().filter(|(key, row)| before.0.get(*key) != Some(*row));
    let naming = written.filter(|((_, key), row)| names_her(key) || names_her(row));
    assert_eq!(naming.map(|((table, _), _)| *table).collect::<Vec<_>>(), [table::id::VOTE]);
    assert!(!format!("{:?}", &yard.events[heard..]).contains("sora"));
    let voted = EventBody::Voted { target: POLL, answers: None, counts: vec![0, 1, 0], voters: 1 };
    assert_eq!((yard.entry(POLL + 1).user, yard.entry(POLL + 1).body), (user("jun"), voted));
}

#[test]
fn what_is_no_answer_is_refused_and_a_poll_is_not_edited() {
    let mut yard = asked(PollChoice::One, Ballot::Open);
    yard.ok("jun", send("a", "words"));
    let at = |target| RoomOp::Message(MessageOp::Vote { target, answers: [0].into() });
    let to = Box::new(EditedTo {
        text: "!".into(),
        data: None,
        mentions: Mentions::default(),
        live: None,
        details: None,
    });
    for (op, refusal) in [
        (vote(&[3]), Refusal::NoAnswer { answers: 3 }),
        (vote(&[0, 1]), Refusal::OneAnswer),
        (at(POLL + 1), Refusal::NoPoll),
        (at(1), Refusal::NoMessage),
        (RoomOp::Message(MessageOp::EndPoll { target: POLL + 1 }), Refusal::NoPoll),
        (RoomOp::Message(MessageOp::Edit { target: POLL, cid: None, to }), Refusal::PollFixed),
    ] {
        assert_eq!(yard.run("jun", op), Err(refusal));
    }
}

#[test]
fn a_poll_ends_by_its_asker_a_moderator_or_its_time() {
    for by in [Some("jun"), Some("owner"), None] {
        let mut yard = asked(PollChoice::One, Ballot::Open);
        yard.ok("sora", vote(&[1]));
        assert_eq!(yard.run("sora", end()), Err(Refusal::Forbidden));
        // Each command takes 10 ms.
        yard.now = yard.entry(POLL).at_ms + FOR_MS - if by.is_some() { 1_000 } else { 20 };
        yard.ok("owner", vote(&[1]));
        if let Some(by) = by {
            assert_eq!(repeat(yard.run(by, end())), Ok(Repeat::First));
        }
        for answers in [&[0][..], &[]] {
            assert_eq!(yard.run("sora", vote(answers)), Err(Refusal::PollEnded), "{by:?}");
        }
        assert_eq!(repeat(yard.run("sora", vote(&[1]))), Ok(Repeat::Again), "a retry gets its answer");
        assert_eq!(repeat(yard.run("jun", end())), Ok(Repeat::Again));
        assert_eq!(result(&yard), (vec![0, 2, 0], 2));
    }
}

#[test]
fn members_vote_where_they_may_not_send_but_not_while_muted_or_archived() {
    let mut yard = asked(PollChoice::One, Ballot::Open);
    let rights = vec![(Right::Send, Role::Moderator)];
    let change = Box::new(RoomChange { rights, ..RoomChange::default() });
    yard.ok("owner", RoomOp::Moderation(ModerationOp::Change { change, sort_title: String::new() }));
    yard.ok("sora", vote(&[0]));
    let mute = ModerationOp::Mute { target: user("sora"), until: Until::FOREVER, for_ms: None };
    yard.ok("owner", RoomOp::Moderation(mute));
    assert_eq!(yard.run("sora", vote(&[1])), Err(Refusal::Muted { retry_after_ms: None }));
    yard.ok("sora", vote(&[]));
    yard.ok("jun", vote(&[2]));
    yard.ok("owner", RoomOp::Moderation(ModerationOp::Archive));
    for op in [vote(&[1]), vote(&[]), end()] {
        assert_eq!(yard.run("jun", op), Err(Refusal::Archived));
    }
}

#[test]
fn votes_are_swept_when_their_poll_is_deleted_or_expires() {
    let default = DefaultRetention { limits: Retention { days: 1, messages: 0 }, longer: Switch::Off };
    let delete =
        Op::Room { room: ROOM, user: user("jun"), op: RoomOp::Message(MessageOp::Delete { target: POLL }) };
    for removal in [delete, Op::Sweep(SweepOp::Expire { room: ROOM, default })] {
        let mut yard = asked(PollChoice::One, Ballot::Secret);
        yard.ok("sora", vote(&[1]));
        let under = bytes::Bytes::from((&ROOM, POLL).key_prefix());
        let sweep = Op::Sweep(SweepOp::Rows { under, table: table::id::VOTE, keys: vec!["sora".into()] });
        let has_votes = |yard: &TestRoom| yard.base.0.keys().any(|(table, _)| *table == table::id::VOTE);
        yard.apply(sweep.clone()).unwrap();
        assert!(has_votes(&yard), "the poll is still there");
        yard.now += 25 * 3_600_000;
        yard.apply(removal).unwrap();
        assert!(yard.events.contains(&ShardEvent::Sweep) && yard.overlay(POLL).poll.is_none());
        yard.apply(sweep).unwrap();
        assert!(!has_votes(&yard));
    }
}
