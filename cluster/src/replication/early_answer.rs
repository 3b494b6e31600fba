//! Computes the answers that commands will get if their entry is committed. Only
//! [`FaultSwitch::AckBeforeCommit`] sends them.

use std::sync::Arc;

use super::known_leader::Leader;
use super::raft::RaftGroup;
use madang_rules::command::{Command, Outcome};
use madang_rules::command_scope::COUNTERS_KEY;
#[cfg(doc)]
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::rows::RowSet;
use madang_rules::shard;

/// The answers, from the applied rows. `None` if only the usual answer is possible: this node does not lead,
/// cannot read its rows, or the group is META.
pub(crate) fn guess(group: &RaftGroup, commands: &[Command]) -> Option<Vec<Outcome>> {
    let state = Arc::clone(group.state());
    if group.leader() != Leader::Here || state.shard().is_none() {
        return None;
    }
    let mut rows = RowSet::new(state.as_ref());
    let mut counters = state.load(COUNTERS_KEY).ok()?.unwrap_or_default();
    let mut events = Vec::new();
    let guessed = commands.iter().map(|command| shard::apply(&mut rows, &mut counters, &mut events, command));
    guessed.collect::<Result<Vec<_>, _>>().ok()
}
