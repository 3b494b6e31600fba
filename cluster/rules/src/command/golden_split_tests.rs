//! Golden bytes of the commands that split shards, checked as in `golden_tests.rs`.

use madang_model::id::ShardId;

use super::golden_tests::check;
use super::*;
use crate::command_scope::ShardCounters;
use crate::slots::{SlotMap, SlotRange};
use crate::split::{HeldSlots, SplitOp};

#[test]
fn commands_that_split_shards_keep_their_bytes() {
    let (_, op) = SplitOp::of(SlotMap::new(8), ShardId(8)).unwrap();
    check(Op::Split(op), "81a331353093089200409240cc80");
    check(MetaOp::WantShards { shards: 32 }, "81a232359120");
    check(MetaOp::BeginSplit { child: 8, was: vec![1, 2] }, "81a232369208920102");
    check(MetaOp::EndSplit { child: 8 }, "81a232379108");
    check(MetaOp::AutomateShards, "a23238");
    check(MetaOp::GrowShards { shards: 32 }, "81a232399120");
    check(Refusal::OtherShard, "a3313530");
    check(MetaRefusal::FewerShards { now: 8 }, "81a231379108");
    let held = Some(HeldSlots { shards: 9, slots: SlotRange { from: 0, to: 64 } });
    let counters = ShardCounters { pos: 1, outbox: 2, audit: 3, time: Some(Default::default()), held };
    check(counters, "950102039200c09209920040");
}
