//! What others see of a user, and how it is derived.

use madang_model::row::{PresenceRow, Status, Visibility};
use serde::{Deserialize, Serialize};

/// Whether a connected user is active. Of several devices the greater value counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Attention {
    /// The client reports that nobody is looking, or there was no activity for a while.
    #[serde(rename = "1")]
    Away,
    /// Yes.
    #[serde(rename = "2")]
    Active,
}

/// Whether a user is online. The serde name is sent between nodes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Availability {
    /// Without a connection for the grace period, or invisible.
    #[default]
    #[serde(rename = "1")]
    Offline,
    /// Connected, but not active on any device.
    #[serde(rename = "2")]
    Idle,
    /// Connected and active on at least one device.
    #[serde(rename = "3")]
    Online,
}

impl Availability {
    /// The user's attention; `None`: the user is offline.
    pub(crate) fn attention(self) -> Option<Attention> {
        match self {
            Self::Offline => None,
            Self::Idle => Some(Attention::Away),
            Self::Online => Some(Attention::Active),
        }
    }
}

/// What others see of a user.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VisiblePresence {
    /// Whether the user is online.
    pub state: Availability,
    /// The user's status text. Boxed, because most users have none and every node keeps this for each user
    /// who is online.
    pub status: Option<Box<Status>>,
    /// When the user was last active, in milliseconds since the epoch; `None`: unknown, or active now.
    pub last_active_ms: Option<u64>,
}

impl VisiblePresence {
    /// What others see of a user in this state. `last_active_ms` is what the home has measured since the user
    /// connected; without it the stored time is used.
    pub(crate) fn of(
        state: Availability,
        last_active_ms: Option<u64>,
        row: &PresenceRow,
        now_ms: u64,
    ) -> Self {
        let stored = (row.last_active_ms > 0).then_some(row.last_active_ms);
        let (state, last_active_ms) = match (row.visibility, state) {
            (Visibility::Visible, Availability::Online) => (Availability::Online, None),
            (Visibility::Visible, state) => (state, last_active_ms.or(stored)),
            // It must not reveal that the user was online.
            (Visibility::Invisible, _) => (Availability::Offline, stored),
        };
        let status = row.status.clone().filter(|status| status.holds(now_ms)).map(Box::new);
        Self { state, status, last_active_ms }
    }

    /// What others see of a user about whom no home has posted anything.
    pub fn gone(row: &PresenceRow, now_ms: u64) -> Self {
        Self::of(Availability::Offline, None, row, now_ms)
    }

    /// Removes a status that has expired.
    #[must_use]
    pub fn at(mut self, now_ms: u64) -> Self {
        self.status = self.status.filter(|status| status.holds(now_ms));
        self
    }

    /// What a user sees of another who blocks them.
    pub fn hidden() -> Self {
        Self::default()
    }
}

impl From<Attention> for Availability {
    fn from(attention: Attention) -> Self {
        match attention {
            Attention::Active => Self::Online,
            Attention::Away => Self::Idle,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(visibility: Visibility) -> PresenceRow {
        let status = Status { text: "lunch".into(), emoji: String::new(), expires_ms: Some(100) };
        PresenceRow { visibility, status: Some(status), last_active_ms: 7, said_ms: 0 }
    }

    #[test]
    fn who_is_invisible_looks_like_somebody_who_was_gone_all_the_time() {
        let hidden = row(Visibility::Invisible);
        let gone = VisiblePresence::of(Availability::Offline, None, &row(Visibility::Visible), 50);
        assert_eq!(gone.last_active_ms, Some(7));
        for state in [Availability::Online, Availability::Idle, Availability::Offline] {
            assert_eq!(VisiblePresence::of(state, Some(60), &hidden, 50), gone);
        }
    }

    #[test]
    fn a_status_ends_when_it_says() {
        let shown =
            |now_ms| VisiblePresence::of(Availability::Online, None, &row(Visibility::Visible), now_ms);
        assert!(shown(99).status.is_some());
        assert_eq!(shown(100).status, None);
        assert_eq!(shown(99).at(100), shown(100));
    }

    #[test]
    fn last_activity_is_shown_of_those_who_are_not_active() {
        let of =
            |state, since| VisiblePresence::of(state, since, &row(Visibility::Visible), 50).last_active_ms;
        assert_eq!(of(Availability::Online, Some(40)), None);
        assert_eq!(of(Availability::Idle, Some(40)), Some(40));
        assert_eq!(of(Availability::Offline, None), Some(7));
    }
}
