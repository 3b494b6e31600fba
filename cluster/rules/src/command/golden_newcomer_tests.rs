//! Golden bytes of the commands for newcomers, checked as in `golden_tests.rs`.

use madang_model::id::{LinkId, LinkSecret};

use super::golden_tests::{ROOM_HEAD, check, room, user};
use super::*;

#[test]
fn commands_for_newcomers_keep_their_bytes() {
    let run = |op, golden: &str| {
        check(room(RoomOp::Newcomer(op)), &format!("{ROOM_HEAD}81a3313533{golden}"));
    };
    let (secret, five) = (LinkSecret([5; 16]), format!("c410{}", "05".repeat(16)));
    run(NewcomerOp::MakeLink { secret, for_ms: Some(6), uses_max: None }, &format!("81a13193{five}06c0"));
    run(NewcomerOp::TakeUse(secret), &format!("81a132{five}"));
    run(NewcomerOp::ReturnUse(LinkId([5; 16])), &format!("81a133{five}"));
    run(NewcomerOp::BringIn { by: user() }, "81a13491a56d696e6a69");
    run(NewcomerOp::BringInQuietly { by: user() }, "81a13591a56d696e6a69");
}
