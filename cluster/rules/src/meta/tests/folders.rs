//! What META knows of the nodes' folders: old copies, and damaged ones.

use madang_model::folder_stamp::FolderStamp;

use super::*;
use crate::meta::NodeRow;

fn started(node: u64, stamp: Option<FolderStamp>) -> MetaOp {
    MetaOp::NodeStarted { node, now: NewNode { stamp, ..new_node(node) } }
}

fn stamped(node: u64, count: u64) -> MetaOp {
    started(node, Some(FolderStamp { count, mark: 10 * count }))
}

#[test]
fn a_node_with_an_old_copy_of_its_folder_is_refused() {
    let mut meta = Meta::of(3);
    // The second start was not reported: the node was killed before.
    meta.run(stamped(2, 1)).unwrap();
    meta.run(stamped(2, 3)).unwrap();
    meta.unchanged(stamped(2, 3));
    for copy in [stamped(2, 2), started(2, Some(FolderStamp { count: 3, mark: 7 })), started(2, None)] {
        assert_eq!(meta.refused(copy), MetaRefusal::OldCopy { node: 2 });
    }
    meta.run(meet(3)).unwrap();
}

#[test]
fn a_node_with_damaged_rows_leaves_to_begin_anew_unless_it_leaves_for_good() {
    let mut meta = Meta::of(4);
    let renews = |meta: &Meta, node: u64| meta.row().nodes[&node].renews;
    let (from, to) = (NodeState::Up, NodeState::Leaving);
    let without_stamp = meta.refused(MetaOp::Renew { node: 2 });
    assert_eq!(without_stamp, MetaRefusal::Transition { node: 2, from, to });
    (1..=4).for_each(|node| assert!(meta.run(stamped(node, 1)).is_ok()));
    meta.run(MetaOp::Renew { node: 2 }).unwrap();
    assert_eq!((meta.state(2), renews(&meta, 2)), (NodeState::Leaving, true));
    meta.unchanged(MetaOp::Renew { node: 2 });
    meta.run(stamped(2, 2)).unwrap();
    assert!(renews(&meta, 2), "a restart changes nothing");
    assert!(!meta.row().begins_anew(2), "it still has replicas");
    meta.run(MetaOp::Remove { node: 2 }).unwrap();
    assert!(meta.row().begins_anew(2));

    meta.run(set(3, NodeState::Leaving)).unwrap();
    meta.unchanged(MetaOp::Renew { node: 3 });
    assert!(!renews(&meta, 3), "an operator took it out");
    meta.run(MetaOp::Remove { node: 3 }).unwrap();
    assert!(!meta.row().begins_anew(3));
    meta.run(MetaOp::Renew { node: 4 }).unwrap();
    meta.run(set(4, NodeState::Up)).unwrap();
    assert!(!renews(&meta, 4), "it was called off");
    meta.run(set(4, NodeState::Leaving)).unwrap();
    assert_eq!(meta.refused(MetaOp::Renew { node: 1 }), MetaRefusal::LastNode { node: 1 });
}

#[test]
fn the_row_of_a_node_keeps_its_bytes() {
    let stamp = Some(FolderStamp { count: 3, mark: 4 });
    let row = NodeRow {
        incarnation: 1,
        state: NodeState::Up,
        peer: "p".to_owned(),
        http: "h".to_owned(),
        zone: String::new(),
        weight: 5,
        protocol: 6,
        since_ms: 7,
        stamp: None,
        renews: false,
    };
    let hex = |row: &NodeRow| {
        let bytes = rmp_serde::to_vec(row).unwrap();
        assert_eq!(madang_model::msgpack::from_slice::<NodeRow>(&bytes).unwrap(), *row);
        bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>()
    };
    assert_eq!(hex(&row), "9801a132a170a168a0050607");
    assert_eq!(hex(&NodeRow { stamp, ..row.clone() }), "9901a132a170a168a0050607920304");
    assert_eq!(hex(&NodeRow { stamp, renews: true, ..row }), "9a01a132a170a168a0050607920304c3");
}
