//! Decides one user's state from the connections to all nodes. A short absence is ignored. Pure.

use crate::session::views::{Attention, Availability};

/// What the entry does next.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum PresenceEffect {
    /// Announce the current state.
    Announce,
    /// Call [`PresenceMachine::grace_over`] with this number after the grace period.
    Wait(u64),
}

/// One user's entry.
#[derive(Debug)]
pub(super) struct PresenceMachine {
    connection: UserConnection,
    absences: u64,
    last_active_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum UserConnection {
    Gone,
    Here(Attention),
    /// Without a connection for a moment. The number distinguishes this absence from earlier ones.
    Absent(Attention, u64),
}

/// What the home knows of a user's connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum HomeView {
    /// At least one connection to any node.
    Here(Attention),
    /// No connection.
    Nowhere,
}

/// Whether an absence still has its grace period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AbsenceKind {
    /// Yes: it has just begun.
    Fresh,
    /// No: the grace period has passed for the user's whole node.
    Over,
}

impl PresenceMachine {
    /// Starts from what an earlier entry or another home announced last.
    pub(super) fn new(announced: Availability, last_active_ms: Option<u64>) -> Self {
        let connection = match announced {
            Availability::Offline => UserConnection::Gone,
            Availability::Idle => UserConnection::Here(Attention::Away),
            Availability::Online => UserConnection::Here(Attention::Active),
        };
        Self { connection, absences: 0, last_active_ms }
    }

    /// Compares the user's connections with the current state. Repeats do nothing. `active_until_ms` is the user's last
    /// sign of life, and counts only if an active period ends.
    pub(super) fn check(
        &mut self,
        seen: HomeView,
        absence: AbsenceKind,
        active_until_ms: u64,
    ) -> Option<PresenceEffect> {
        match (self.connection, seen) {
            (UserConnection::Here(was) | UserConnection::Absent(was, _), HomeView::Here(is)) if was == is => {
                self.connection = UserConnection::Here(is);
                None
            }
            (_, HomeView::Here(is)) => {
                self.leave_off(active_until_ms);
                self.connection = UserConnection::Here(is);
                Some(PresenceEffect::Announce)
            }
            (UserConnection::Here(_) | UserConnection::Absent(..), HomeView::Nowhere)
                if absence == AbsenceKind::Over =>
            {
                self.leave_off(active_until_ms);
                self.connection = UserConnection::Gone;
                Some(PresenceEffect::Announce)
            }
            (UserConnection::Here(was), HomeView::Nowhere) => {
                self.leave_off(active_until_ms);
                self.absences += 1;
                self.connection = UserConnection::Absent(was, self.absences);
                Some(PresenceEffect::Wait(self.absences))
            }
            (UserConnection::Gone | UserConnection::Absent(..), HomeView::Nowhere) => None,
        }
    }

    /// The grace period of an absence is over.
    pub(super) fn grace_over(&mut self, absence: u64) -> Option<PresenceEffect> {
        if !matches!(self.connection, UserConnection::Absent(_, number) if number == absence) {
            return None;
        }
        self.connection = UserConnection::Gone;
        Some(PresenceEffect::Announce)
    }

    /// The state that others may see.
    pub(super) fn state(&self) -> Availability {
        match self.connection {
            UserConnection::Gone => Availability::Offline,
            UserConnection::Here(attention) | UserConnection::Absent(attention, _) => attention.into(),
        }
    }

    /// The end of the user's last active period, if it is known.
    pub(super) fn last_active_ms(&self) -> Option<u64> {
        self.last_active_ms
    }

    /// Whether everything is announced and no absence is pending.
    pub(super) fn is_at_rest(&self) -> bool {
        !matches!(self.connection, UserConnection::Absent(..))
    }

    /// Records the end of an active period.
    fn leave_off(&mut self, active_until_ms: u64) {
        if self.connection == UserConnection::Here(Attention::Active) {
            self.last_active_ms = Some(active_until_ms);
        }
    }
}
