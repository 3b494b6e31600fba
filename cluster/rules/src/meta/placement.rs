//! Which nodes hold which group. META does not compute placements: it accepts the controller's, if the group
//! has not changed in the meantime and the placement is possible.

use std::collections::BTreeSet;

use super::row::{MetaRow, NodeState};
use crate::command::MetaRefusal;

/// Compare-and-set of a group's replicas.
pub(super) fn place(row: &mut MetaRow, group: u16, replicas: &[u64], was: &[u64]) -> Result<(), MetaRefusal> {
    if !(1..=row.shards).contains(&group) {
        return Err(MetaRefusal::NoGroup { group, last: row.shards });
    }
    let distinct: BTreeSet<&u64> = replicas.iter().collect();
    if replicas.is_empty() || distinct.len() != replicas.len() {
        return Err(MetaRefusal::NoPlacement { group });
    }
    for &node in replicas {
        match row.state_of(node) {
            None => return Err(MetaRefusal::NoNode { node }),
            Some(NodeState::Gone) => return Err(MetaRefusal::NodeGone { node }),
            Some(_) => {}
        }
    }
    let now = row.placed(group);
    // A retry whose first attempt was applied.
    if now == replicas {
        return Ok(());
    }
    if now != was || row.is_being_split(group) {
        return Err(MetaRefusal::Moved { group });
    }
    row.set_placed(group, replicas.to_vec());
    Ok(())
}
