//! The life cycle of nodes: joining, starting again, draining, leaving, gone.

use madang_model::folder_stamp::is_old_copy;

use super::check;
use super::row::{MetaRow, NodeRow, NodeState};
use crate::command::{MetaRefusal, NewNode};
use crate::replica_id::NODE_MAX;

/// The most nodes, not counting those that are gone.
pub(super) const NODES_MAX: usize = 64;
/// How many rows of gone nodes are kept. Older ones are deleted; their ids still count as gone.
pub(super) const GONE_MAX: usize = 256;
const ADDRESS_BYTES_MAX: u64 = 255;
const ZONE_BYTES_MAX: u64 = 64;
const WEIGHT_MAX: u64 = 10_000;

/// Adds the first node. Answers its id.
pub(super) fn form(row: &mut MetaRow, node: &NewNode, at_ms: u64) -> Result<u64, MetaRefusal> {
    check_node(node)?;
    Ok(take_in(row, node, NodeState::Up, at_ms))
}

/// Adds a node with an empty data directory. Answers its id; a repeat gets the same one.
pub(super) fn join(row: &mut MetaRow, node: &NewNode, at_ms: u64) -> Result<u64, MetaRefusal> {
    check_node(node)?;
    check_release(row, node)?;
    let same_data = row.nodes.iter().find(|(_, known)| known.incarnation == node.incarnation);
    if let Some((&id, known)) = same_data {
        return if known.state == NodeState::Gone { Err(MetaRefusal::NodeGone { node: id }) } else { Ok(id) };
    }
    let replaced = replaced_by(row, node)?;
    if row.next_node > NODE_MAX {
        return Err(MetaRefusal::ClusterFull { max: NODE_MAX });
    }
    if row.alive().count() - usize::from(replaced.is_some()) >= NODES_MAX {
        return Err(MetaRefusal::ClusterFull { max: NODES_MAX as u64 });
    }
    if let Some(replaced) = replaced {
        mark_gone(row, replaced, at_ms);
    }
    Ok(take_in(row, node, NodeState::Joining, at_ms))
}

/// A known node has started, again or for the first time.
pub(super) fn meet(row: &mut MetaRow, id: u64, now: &NewNode, at_ms: u64) -> Result<(), MetaRefusal> {
    check_node(now)?;
    check_release(row, now)?;
    let known = live(row, id)?;
    if known.incarnation != now.incarnation {
        return Err(MetaRefusal::OtherData { node: id });
    }
    if is_old_copy(now.stamp, known.stamp) {
        return Err(MetaRefusal::OldCopy { node: id });
    }
    let state = match known.state {
        // An away node stays away for now, since it may fail again: the controller changes the state once the
        // node has been back long enough.
        NodeState::Leaving | NodeState::Away => known.state,
        NodeState::Joining | NodeState::Up | NodeState::Draining | NodeState::Gone => NodeState::Up,
    };
    let since_ms = if known.state == state { known.since_ms } else { at_ms };
    // The address may still belong to another node in META: machines that swap addresses report one after the
    // other. The handshake of a link proves which node was reached.
    let renews = known.renews;
    *known = NodeRow { since_ms, renews, ..node_row(now, state, at_ms) };
    Ok(())
}

/// Changes a node's state, for an operator, the node itself or the controller.
pub(super) fn set_state(row: &mut MetaRow, id: u64, to: NodeState, at_ms: u64) -> Result<(), MetaRefusal> {
    use NodeState::{Away, Draining, Gone, Joining, Leaving, Up};
    let from = live(row, id)?.state;
    match (from, to) {
        (from, to) if from == to => return Ok(()),
        (Joining | Up | Draining | Away, Leaving) => check_not_last(row, id)?,
        (Up, Draining) | (Draining | Leaving | Away, Up) => {}
        (Up | Draining, Away) => check_not_last(row, id)?,
        (Joining | Up | Draining | Leaving | Gone | Away, _) => {
            return Err(MetaRefusal::Transition { node: id, from, to });
        }
    }
    let known = live(row, id)?;
    (known.state, known.since_ms, known.renews) = (to, at_ms, false);
    Ok(())
}

/// Has a node leave that is to join again with an empty folder. One that leaves anyway does not come back.
pub(super) fn renew(row: &mut MetaRow, id: u64, at_ms: u64) -> Result<(), MetaRefusal> {
    let (known, to) = (live(row, id)?, NodeState::Leaving);
    let from = known.state;
    // In the row's bytes `renews` follows the stamp, which is left out if there is none.
    if known.stamp.is_none() {
        return Err(MetaRefusal::Transition { node: id, from, to });
    }
    set_state(row, id, to, at_ms)?;
    live(row, id)?.renews |= from != to;
    Ok(())
}

/// Removes a node that is dead or has handed over everything it held.
pub(super) fn remove(row: &mut MetaRow, id: u64, at_ms: u64) -> Result<(), MetaRefusal> {
    match row.state_of(id) {
        None => Err(MetaRefusal::NoNode { node: id }),
        Some(NodeState::Gone) => Ok(()),
        Some(_) => {
            check_not_last(row, id)?;
            mark_gone(row, id, at_ms);
            Ok(())
        }
    }
}

/// The node that the new node replaces: the one known at the same peer address.
fn replaced_by(row: &MetaRow, newcomer: &NewNode) -> Result<Option<u64>, MetaRefusal> {
    let at_address =
        row.alive().filter(|(_, known)| !newcomer.peer.is_empty() && known.peer == newcomer.peer);
    let ids: Vec<u64> = at_address.map(|(id, _)| id).collect();
    match ids.as_slice() {
        [] => Ok(None),
        // Two nodes at one address are a configuration mistake. Replacing the last serving node would lose
        // its data.
        [node] if check_not_last(row, *node).is_ok() => Ok(Some(*node)),
        [node, ..] => Err(MetaRefusal::AddressTaken { node: *node, peer: newcomer.peer.clone() }),
    }
}

/// Refuses if no other node could take over the data.
fn check_not_last(row: &MetaRow, id: u64) -> Result<(), MetaRefusal> {
    let serves = |state| matches!(state, NodeState::Up | NodeState::Draining);
    let others = row.alive().any(|(other, known)| other != id && serves(known.state));
    if others { Ok(()) } else { Err(MetaRefusal::LastNode { node: id }) }
}

fn live(row: &mut MetaRow, id: u64) -> Result<&mut NodeRow, MetaRefusal> {
    match row.state_of(id) {
        None => Err(MetaRefusal::NoNode { node: id }),
        Some(NodeState::Gone) => Err(MetaRefusal::NodeGone { node: id }),
        Some(_) => row.nodes.get_mut(&id).ok_or(MetaRefusal::NoNode { node: id }),
    }
}

fn take_in(row: &mut MetaRow, node: &NewNode, state: NodeState, at_ms: u64) -> u64 {
    let id = row.next_node;
    debug_assert!(row.nodes.range(id..).next().is_none(), "invariant: node ids are never reused");
    row.next_node += 1;
    row.nodes.insert(id, node_row(node, state, at_ms));
    id
}

/// Marks the node as gone. Its addresses are deleted. Its incarnation is kept, so that a node which starts
/// with the old data gets a clear refusal. Only the newest of these rows are kept.
fn mark_gone(row: &mut MetaRow, id: u64, at_ms: u64) {
    if let Some(known) = row.nodes.get_mut(&id) {
        known.state = NodeState::Gone;
        known.since_ms = at_ms;
        known.peer.clear();
        known.http.clear();
        known.zone.clear();
    }
    let gone = row.nodes.iter().filter(|(_, known)| known.state == NodeState::Gone);
    let ids: Vec<u64> = gone.map(|(id, _)| *id).collect();
    for forgotten in ids.iter().take(ids.len().saturating_sub(GONE_MAX)) {
        row.nodes.remove(forgotten);
    }
}

fn node_row(node: &NewNode, state: NodeState, since_ms: u64) -> NodeRow {
    let NewNode { incarnation, peer, http, zone, weight, protocol, stamp } = node.clone();
    NodeRow { incarnation, state, peer, http, zone, weight, protocol, since_ms, stamp, renews: false }
}

/// Refuses a node whose release cannot read the format in use.
fn check_release(row: &MetaRow, node: &NewNode) -> Result<(), MetaRefusal> {
    let (reads, needed) = (node.protocol, row.format_version());
    if reads < needed { Err(MetaRefusal::OldRelease { reads, needed }) } else { Ok(()) }
}

fn check_node(node: &NewNode) -> Result<(), MetaRefusal> {
    check("the bytes of a peer address", node.peer.len() as u64, 0, ADDRESS_BYTES_MAX)?;
    check("the bytes of a client address", node.http.len() as u64, 0, ADDRESS_BYTES_MAX)?;
    check("the bytes of a zone", node.zone.len() as u64, 0, ZONE_BYTES_MAX)?;
    check("a node's weight", u64::from(node.weight), 1, WEIGHT_MAX)
}
