//! Golden bytes of fields that exist only from format 2 on: the clock that stamped a command, and durations.

use bytes::Bytes;
use madang_model::id::{LinkSecret, RoomId, UserId};
use madang_model::row::{Row, Until};
use serde::{Serialize, de::DeserializeOwned};

use super::{AccountOp, Command, ModerationOp, Op, PresenceOp, StaffOp, SweepOp};
use crate::audit_index::AuditMarks;
use crate::command_scope::ShardCounters;
use crate::room::expiry::RetentionPass;

const FOREVER: &str = "cfffffffffffffffff";

fn check<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(value: T, golden: &str) {
    let bytes = rmp_serde::to_vec(&value).unwrap();
    let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
    assert_eq!(hex, golden, "{value:?}");
    assert_eq!(madang_model::msgpack::from_slice::<T>(&bytes).unwrap(), value);
}

#[test]
fn the_clock_of_a_command_keeps_its_bytes() {
    check(Command::by_cluster(1, Op::OutboxDone(vec![1])), "930181a1349101a132");
    check(Command::by_node(1, Op::OutboxDone(vec![1])), "920181a1349101");
}

#[test]
fn lengths_keep_their_bytes() {
    let (until, for_ms, target) = (Until::FOREVER, Some(5), UserId::parse("minji").unwrap());
    let user = "a56d696e6a69";
    let ban = ModerationOp::Ban { target: target.clone(), until, reason: "r".into(), for_ms };
    check(ban, &format!("81a13294{user}{FOREVER}a17205"));
    check(
        ModerationOp::Mute { target: target.clone(), until, for_ms },
        &format!("81a13493{user}{FOREVER}05"),
    );
    let link = ModerationOp::MakeLink { secret: LinkSecret([2; 16]), until, uses_max: None, for_ms };
    check(link, &format!("81a13594c410{}{FOREVER}c005", "02".repeat(16)));
    let suspend = StaffOp::Suspend { user: target, until, reason: "r".into(), for_ms };
    check(suspend, &format!("81a13494{user}{FOREVER}a17205"));
    let quiet = AccountOp::SetRoom { room: RoomId([1; 16]), quiet: None, pinned: None, quiet_for_ms: for_ms };
    check(quiet, &format!("81a2343094c410{}c0c005", "01".repeat(16)));
    let show = PresenceOp::Show { visibility: None, status: None, status_for_ms: for_ms };
    check(show, "81a13193c0c005");
}

#[test]
fn setting_times_right_keeps_its_bytes() {
    check(SweepOp::CorrectTimes { table: 3, keys: vec![Bytes::from_static(&[8])] }, "81a134920391c40108");
    check(SweepOp::TimesCorrected, "a135");
    check(SweepOp::Audit { moved: vec![(1, 2)], removed: Vec::new() }, "81a3313630929192010290");
    check(SweepOp::IndexAudit { entries: vec![(1, 2)], to: (3, 4) }, "81a33136319291920102920304");
    check(SweepOp::TrimAudit { entries: vec![(1, 2)], to: (3, 4) }, "81a33136329291920102920304");
    check(AuditMarks { indexed_to: (1, 2), trimmed_to: (3, 4) }, "92920102920304");
    check(SweepOp::RetentionAt(RetentionPass { after: None, rooms: 1, ended_ms: 2 }), "81a331343293c00102");
}

#[test]
fn what_time_a_shard_has_keeps_its_bytes() {
    let of = |hex: &str| {
        let bytes: Vec<u8> =
            (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect();
        let counters = ShardCounters::decode(&bytes).unwrap();
        assert_eq!(counters.encode().unwrap(), bytes);
        counters
    };
    assert_eq!(of("93010203"), ShardCounters { pos: 1, outbox: 2, audit: 3, ..ShardCounters::default() });
    assert!(of("940102039204c0").time.is_some());
    assert!(of("940102039204930a0602").time.is_some());
}
