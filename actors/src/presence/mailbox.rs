//! The messages of the registry and the entries. None of them has a response.

use actix::Message;
use madang_model::id::UserId;

use super::machine::AbsenceKind;

/// Why a user is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CheckReason {
    /// The user's connections may have changed.
    Connections(AbsenceKind),
    /// The user's presence settings have changed.
    Row,
    /// The home may have moved to another node.
    Home,
}

/// To the registry: something may have changed for this user. Repeats do nothing.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(super) struct CheckPresence {
    pub(super) user: UserId,
    pub(super) why: CheckReason,
}

/// To the registry, from an entry: nothing is pending any more, or the user has another home. The registry
/// stops the entry unless it has asked for another check meanwhile.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(super) struct Idle {
    pub(super) user: UserId,
    /// The number of the last check that the entry was asked for.
    pub(super) check: u64,
}

/// To an entry, from the registry.
#[derive(Debug, Message)]
#[rtype(result = "()")]
pub(super) enum ToEntry {
    /// Check the user's state.
    Check {
        why: CheckReason,
        /// Increases with each check.
        number: u64,
    },
    /// Stop. The registry sends nothing after this.
    Stop,
}
