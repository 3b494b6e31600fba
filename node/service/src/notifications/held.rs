//! The notices of plain messages that a follower keeps back. While a user's notification about a room is delayed, each further
//! message only takes its place in the queue. So the home hears of the newest one every few seconds, and not of each.
//!
//! Invariant: they are sent before the follower stores its position, and before anything else about their user and room.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use madang_model::id::{RoomId, UserId};
use madang_model::row::NotificationReason;

use super::gathered::GatheredEvents;
use super::wire::UserNotice;

/// A home names only notifications that are delayed for longer than this. A follower that keeps up holds no notice so long.
pub(super) const HELD_WITHIN: Duration = Duration::from_secs(8);
/// For so many users in rooms a follower holds a notice.
const HELD_MAX: usize = 8_192;

/// The users whose notification about a room is delayed for longer than [`HELD_WITHIN`].
pub(super) type DelayedUsers = Vec<(UserId, RoomId)>;

/// For each delayed notification the newest notice that its home does not have.
#[derive(Default)]
pub(super) struct HeldNotices(BTreeMap<(UserId, RoomId), Option<UserNotice>>);

impl HeldNotices {
    /// Notices for these are held from now on, unless the events that were just told may end their delay.
    pub(super) fn admit(&mut self, mut delayed: DelayedUsers, told: &GatheredEvents) {
        let rooms: BTreeSet<RoomId> = told.not_plain().map(|event| event.room).collect();
        delayed.retain(|key| !rooms.contains(&key.1) && !told.reads.contains_key(key));
        for key in delayed.into_iter().take(HELD_MAX.saturating_sub(self.0.len())) {
            self.0.entry(key).or_default();
        }
    }

    /// Returns the notice unless it is held.
    pub(super) fn pass(&mut self, notice: UserNotice) -> Option<UserNotice> {
        let room = notice.subject.room().filter(|_| notice.reason == NotificationReason::Message);
        let Some(held) = room.and_then(|room| self.0.get_mut(&(notice.to.clone(), *room))) else {
            return Some(notice);
        };
        *held = Some(notice);
        None
    }

    /// Holds nothing more where these events may end a delay. Returns what was held there.
    pub(super) fn release(&mut self, gathered: &GatheredEvents) -> Vec<UserNotice> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let mut rooms = BTreeSet::new();
        for event in gathered.not_plain() {
            rooms.insert(event.room);
            if let Some(user) = event.row.removed_user() {
                self.0.remove(&(user.clone(), event.room));
            }
        }
        let mut released: Vec<_> = gathered.reads.keys().filter_map(|key| self.0.remove(key)?).collect();
        if !rooms.is_empty() {
            self.0.retain(|(_, room), held| {
                let ends = rooms.contains(room);
                released.extend(held.take_if(|_| ends));
                !ends
            });
        }
        released
    }

    /// The negative control.
    pub(super) fn lose_all(&mut self) {
        self.0.values_mut().for_each(|held| *held = None);
    }

    /// Holds nothing more. Returns what was held.
    pub(super) fn release_all(&mut self) -> Vec<UserNotice> {
        std::mem::take(&mut self.0).into_values().flatten().collect()
    }
}
