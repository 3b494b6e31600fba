//! Retries of a send or an edit after its sender has lost the right to it.

use madang_model::row::{EditedTo, Mentions, RoomKind, Until};

use super::test_room::{TestRoom, cid, send, user};
use crate::command::{MessageOp, ModerationOp, Refusal, Repeat, Reply, RoomOp};

fn edit(id: &str, target: u64) -> RoomOp {
    let to =
        EditedTo { text: "ho".into(), data: None, mentions: Mentions::default(), live: None, details: None };
    RoomOp::Message(MessageOp::Edit { target, cid: Some(cid(id)), to: Box::new(to) })
}

/// A room in which Jun has sent `hi` with the cid `a`, and the seq of that message.
fn with_message(kind: RoomKind) -> (TestRoom, u64) {
    let mut yard = TestRoom::of(kind, &["jun"]);
    yard.ok("jun", RoomOp::Join);
    yard.ok("jun", send("a", "hi"));
    let seq = yard.room_row().last_seq;
    (yard, seq)
}

#[test]
fn a_retry_gets_its_first_result_after_each_loss_of_the_right_and_writes_nothing() {
    let ban =
        ModerationOp::Ban { target: user("jun"), until: Until::FOREVER, reason: String::new(), for_ms: None };
    let mute = ModerationOp::Mute { target: user("jun"), until: Until::FOREVER, for_ms: None };
    let losses = [
        ("owner", RoomOp::Kick(user("jun"))),
        ("owner", RoomOp::Moderation(ban)),
        ("owner", RoomOp::Moderation(mute)),
        ("owner", RoomOp::Moderation(ModerationOp::Archive)),
        ("jun", RoomOp::Leave),
    ];
    for kind in [RoomKind::Group, RoomKind::Open] {
        for (who, loss) in &losses {
            let (mut yard, seq) = with_message(kind);
            let commands = [send("b", "bye"), edit("e", seq)];
            let results = commands.clone().map(|op| yard.ok("jun", op));
            yard.ok(who, loss.clone());
            let rows = yard.base.clone();
            for (op, first) in commands.into_iter().zip(results) {
                let Reply::Sent { seq, at_ms, dup: Repeat::First } = first else { panic!("{first:?}") };
                let again = Reply::Sent { seq, at_ms, dup: Repeat::Again };
                assert_eq!(yard.run("jun", op), Ok(again), "{kind:?} after {loss:?}");
            }
            assert!(yard.run("jun", send("c", "bye")).is_err(), "{kind:?} after {loss:?}");
            assert_eq!(yard.base, rows);
        }
    }
}

#[test]
fn an_outsider_learns_nothing_from_what_is_no_exact_retry() {
    let (mut yard, seq) = with_message(RoomKind::Group);
    yard.ok("owner", RoomOp::Kick(user("jun")));
    assert_eq!(yard.run("jun", send("a", "other words")), Err(Refusal::NoRoom));
    assert_eq!(yard.run("stranger", send("a", "hi")), Err(Refusal::NoRoom));
    yard.ok("owner", RoomOp::Message(MessageOp::Delete { target: seq }));
    for text in ["hi", "other words"] {
        assert_eq!(yard.run("jun", send("a", text)), Err(Refusal::NoRoom));
    }
}

#[test]
fn a_deleted_room_knows_no_retry() {
    let (mut yard, _) = with_message(RoomKind::Group);
    yard.ok("owner", RoomOp::Moderation(ModerationOp::Delete));
    assert_eq!(yard.run("jun", send("a", "hi")), Err(Refusal::NoRoom));
}
