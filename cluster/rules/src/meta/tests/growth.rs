//! META adds shards one at a time.

use madang_model::GroupId;
use madang_model::row::Row;

use super::{Meta, new_node, place};
use crate::command::{MetaOp, MetaRefusal};
use crate::meta::{MetaRow, restored};

fn begin(child: u16, was: &[u64]) -> MetaOp {
    MetaOp::BeginSplit { child, was: was.to_vec() }
}

#[test]
fn a_new_shard_has_the_replicas_of_its_parent_and_neither_moves_until_the_split_has_ended() {
    let mut meta = Meta::of(3);
    meta.run(place(1, &[2, 1], &[1])).unwrap();
    assert_eq!(
        meta.refused(begin(4, &[2, 1])),
        MetaRefusal::NoGroup { group: 5, last: 4 },
        "nobody has asked"
    );
    meta.run(MetaOp::WantShards { shards: 6 }).unwrap();
    assert_eq!(meta.refused(begin(4, &[1])), MetaRefusal::Moved { group: 1 });
    meta.run(begin(4, &[2, 1])).unwrap();
    meta.unchanged(begin(4, &[2, 1]));
    let row = meta.row();
    assert_eq!((row.shards, row.placed(5)), (5, [2, 1].as_slice()));
    assert_eq!(row.replica(GroupId(5), 2), row.replica(GroupId(1), 2));
    for group in [1, 5] {
        assert_eq!(meta.refused(place(group, &[2, 1, 3], &[2, 1])), MetaRefusal::Moved { group });
    }
    assert_eq!(meta.refused(begin(5, &[1])), MetaRefusal::NoGroup { group: 6, last: 5 }, "one at a time");
    meta.unchanged(MetaOp::EndSplit { child: 3 });
    meta.run(MetaOp::EndSplit { child: 4 }).unwrap();
    meta.run(place(5, &[2, 1, 3], &[2, 1])).unwrap();
    meta.run(begin(5, &[1])).unwrap();
    meta.run(MetaOp::EndSplit { child: 5 }).unwrap();
    assert!(!meta.row().is_growing());
    assert_eq!(meta.refused(begin(6, &[1])), MetaRefusal::NoGroup { group: 7, last: 6 });
}

#[test]
fn fewer_shards_and_more_than_there_are_slots_are_refused() {
    let mut meta = Meta::formed();
    assert_eq!(meta.refused(MetaOp::WantShards { shards: 3 }), MetaRefusal::FewerShards { now: 4 });
    let refusal = meta.refused(MetaOp::WantShards { shards: 1_025 });
    assert_eq!(refusal.to_string(), "the number of shards must be between 4 and 1024");
}

#[test]
fn a_restored_cluster_has_the_same_map_and_does_not_grow_on_by_itself() {
    let mut meta = Meta::formed();
    meta.run(MetaOp::WantShards { shards: 8 }).unwrap();
    meta.run(begin(4, &[1])).unwrap();
    let row = restored(&meta.row(), ([9; 16], 10), new_node(1), 1).unwrap();
    assert_eq!((row.slots(), row.is_growing()), (meta.row().slots(), false));
}

#[test]
fn the_growth_keeps_its_bytes() {
    let mut meta = Meta::formed();
    meta.run(MetaOp::WantShards { shards: 8 }).unwrap();
    let bytes = meta.row().encode().unwrap();
    assert!(
        bytes.starts_with(&[0xdc, 0, 18])
            && bytes.ends_with(&[0xc0, 0xc0, 0x90, 0xc0, 0xc0, 0xc0, 0, 0x93, 4, 8, 0xc2])
    );
    assert_eq!(MetaRow::decode(&bytes).unwrap(), meta.row());
}

#[test]
fn a_cluster_chooses_its_number_of_shards_until_an_operator_names_one() {
    let mut meta = Meta::formed();
    meta.unchanged(MetaOp::GrowShards { shards: 8 });
    meta.run(MetaOp::AutomateShards).unwrap();
    meta.run(MetaOp::GrowShards { shards: 16 }).unwrap();
    meta.unchanged(MetaOp::GrowShards { shards: 8 });
    assert_eq!(meta.refused(MetaOp::WantShards { shards: 3 }), MetaRefusal::FewerShards { now: 4 });
    assert_eq!((meta.row().wanted_shards(), meta.row().has_automatic_shards), (16, true));
    assert!(restored(&meta.row(), ([9; 16], 12), new_node(1), 1).unwrap().has_automatic_shards);
    let bytes = meta.row().encode().unwrap();
    assert!(bytes.starts_with(&[0xdc, 0, 20]) && bytes.ends_with(&[0x93, 4, 16, 0xc2, 0x90, 0xc3]));
    assert_eq!(MetaRow::decode(&bytes).unwrap(), meta.row());

    meta.run(MetaOp::WantShards { shards: 4 }).unwrap();
    meta.unchanged(MetaOp::GrowShards { shards: 16 });
    meta.unchanged(MetaOp::AutomateShards);
    assert_eq!((meta.row().wanted_shards(), meta.row().has_automatic_shards), (4, false));
}
