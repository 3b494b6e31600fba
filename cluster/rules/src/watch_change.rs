//! What an event means for those who watch its room. A watcher has no row, so these events are all that ends a watch.

use madang_model::id::{LinkId, UserId};
use madang_model::row::{EventBody, EventRow, Feature, Switch};

/// A change of what watchers may do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchChange {
    /// This user gets the further events as a member.
    Joined(UserId),
    /// This user is no member any more.
    Left(UserId),
    /// This user must get nothing further.
    Banned(UserId),
    /// This user was muted or unmuted.
    Muted(UserId),
    /// The guests of this link must get nothing further.
    LinkRevoked(LinkId),
    /// Only members get the further events.
    PreviewEnded,
    /// The room has these kinds of signals now.
    Signals(Vec<String>),
    /// The room is deleted.
    Deleted,
}

impl WatchChange {
    pub(crate) fn of(event: &EventRow) -> Option<Self> {
        Some(match &event.body {
            EventBody::Joined => Self::Joined(event.user.clone()),
            EventBody::Left => Self::Left(event.user.clone()),
            EventBody::Kicked { target } => Self::Left(target.clone()),
            EventBody::Banned { target, .. } => Self::Banned(target.clone()),
            EventBody::Muted { target, .. } => Self::Muted(target.clone()),
            EventBody::WatchLinkRevoked { link } => Self::LinkRevoked(*link),
            EventBody::Archived => Self::PreviewEnded,
            EventBody::RoomDeleted => Self::Deleted,
            EventBody::Changed(change) if change.features.contains(&(Feature::Preview, Switch::Off)) => {
                Self::PreviewEnded
            }
            EventBody::Changed(change) => Self::Signals(change.signals.clone()?),
            _ => return None,
        })
    }

    /// Whether a watcher must not get the events after it.
    pub fn ends_watches(&self) -> bool {
        !matches!(self, Self::Joined(_) | Self::Muted(_) | Self::Signals(_))
    }
}
