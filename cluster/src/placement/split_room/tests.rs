//! Tests of the room that more shards need on the disks.

use super::*;
use crate::test_meta::formed;

#[test]
fn a_node_needs_room_only_for_what_it_does_not_hold_yet() {
    let mut row = formed(1);
    let second = row.nodes[&1].clone();
    row.nodes.insert(2, second);
    row.next_node = 3;
    let incoming = incoming_bytes(&row, 4, &[(0, 40 << 20)].into());
    assert_eq!(incoming, BTreeMap::from([(2, 40 << 20)]));
    let check = |node: u64, free_mib: u64, state: DiskState| {
        let disk = DiskSpace { free_bytes: free_mib << 20, total_bytes: 1 << 30, state };
        check_disks(&[(node, disk)].into(), &incoming).err().map(|error| error.to_string())
    };
    assert_eq!((check(1, 1, DiskState::Low), check(2, 80, DiskState::Low)), (None, None));
    let why = check(2, 79, DiskState::Enough).unwrap();
    assert!(why.contains("node 2 has 79 MiB free") && why.contains("about 80 MiB"), "{why}");
    assert!(check(1, 99, DiskState::Full).unwrap().contains("node 1 is full"));
}
