//! The messages in large rooms whose people are not all notified yet: mentions of everybody, and plain messages to many
//! subscribers. They take turns, with each other and with new events.
//!
//! Invariant: the stored position stays before the event of each of them. So a new leader begins them again.

use std::collections::VecDeque;

use madang_model::id::{RoomId, UserId};
use madang_model::row::NotificationReason;
use madang_rules::event::RoomEvent;

use super::concerned::{ToEverybody, news_seq};

/// With more crowds, the follower reads no further events until one is done.
const CROWDS_MAX: usize = 64;

/// The rest of a large room's members.
pub(super) struct RoomCrowd {
    pub(super) everybody: ToEverybody,
    /// The member behind whom it goes on.
    pub(super) after: UserId,
    /// The position of the event in the feed. That may be an edit of the message.
    pub(super) pos: u64,
    /// The time of that event, milliseconds since the epoch.
    pub(super) at_ms: u64,
    /// Whether older messages were left out in favour of this one. They are found from its notices, even if it is deleted.
    pub(super) stands_for_older: bool,
}

impl RoomCrowd {
    fn is_plain(&self) -> bool {
        self.everybody.reason == NotificationReason::Message
    }
}

/// The crowds of a shard, in the order of their turns.
#[derive(Default)]
pub(super) struct RoomCrowds(VecDeque<RoomCrowd>);

impl RoomCrowds {
    /// Adds the crowd of a new message. A room has at most two of plain messages, however fast these come: the older one goes
    /// on to its end, and the other begins again with each newer message.
    pub(super) fn begin(&mut self, new: RoomCrowd) {
        let room = new.everybody.message.room;
        let is_alike = |crowd: &&mut RoomCrowd| {
            new.is_plain() && crowd.is_plain() && crowd.everybody.message.room == room
        };
        let mut alike: Vec<_> = self.0.iter_mut().filter(is_alike).collect();
        alike.sort_by_key(|crowd| crowd.pos);
        let Some(second) = alike.into_iter().nth(1) else { return self.push(new) };
        // A catch-up brings older messages too.
        if news_seq(&new.everybody.message) > news_seq(&second.everybody.message) {
            (second.everybody, second.after) = (new.everybody, new.after);
        }
        second.stands_for_older = true;
    }

    /// The crowd has its turn after all others.
    pub(super) fn push(&mut self, crowd: RoomCrowd) {
        self.0.push_back(crowd);
    }

    /// Takes out the crowd whose turn it is.
    pub(super) fn pop(&mut self) -> Option<RoomCrowd> {
        self.0.pop_front()
    }

    /// Leaves out the members who have read a crowd's message. They may mark it as unread before their page.
    pub(super) fn leave_out(&mut self, readers_of: impl Fn(&RoomEvent) -> Vec<UserId>) {
        for RoomCrowd { everybody, .. } in &mut self.0 {
            let readers = readers_of(&everybody.message);
            everybody.named.extend(readers);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn are_too_many(&self) -> bool {
        self.0.len() > CROWDS_MAX
    }

    /// Whether entries of inboxes are still to be made for a room. Plain messages make none.
    pub(super) fn has_room(&self, room: &RoomId) -> bool {
        self.0.iter().any(|crowd| !crowd.is_plain() && crowd.everybody.message.room == *room)
    }

    /// The position that may be stored when all events up to `read` were looked at.
    pub(super) fn told_up_to(&self, read: u64) -> u64 {
        self.0.iter().map(|crowd| crowd.pos.saturating_sub(1)).fold(read, u64::min)
    }

    /// The time of the oldest event.
    pub(super) fn oldest_ms(&self) -> Option<u64> {
        self.0.iter().map(|crowd| crowd.at_ms).min()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use madang_model::row::{NotificationSubject, RoomClass};

    use super::*;
    use crate::test_values::{event, user};

    fn crowd(room: u8, pos: u64) -> RoomCrowd {
        let room = RoomId([room; 16]);
        let (message, subject) = (event(room, pos, &user("jun"), "hi"), NotificationSubject::Room(room));
        let everybody = ToEverybody {
            message,
            subject,
            reason: NotificationReason::Everybody,
            named: BTreeSet::new(),
            pair: None,
            class: RoomClass::default(),
        };
        RoomCrowd { everybody, after: user("mia"), pos, at_ms: pos * 10, stands_for_older: false }
    }

    #[test]
    fn a_room_has_two_crowds_of_plain_messages_at_most_and_the_newest_message_is_among_them() {
        let mut crowds = RoomCrowds::default();
        for (room, pos) in [(1, 5), (1, 6), (2, 7), (1, 8), (1, 9), (1, 3)] {
            let mut plain = crowd(room, pos);
            plain.everybody.reason = NotificationReason::Message;
            crowds.begin(plain);
        }
        assert!(!crowds.has_room(&RoomId([1; 16])), "reviews do not wait for them");
        crowds.begin(crowd(1, 10));
        let left =
            crowds.0.iter().map(|crowd| (crowd.pos, crowd.everybody.message.seq, crowd.stands_for_older));
        assert_eq!(left.collect::<Vec<_>>(), [(5, 5, false), (6, 9, true), (7, 7, false), (10, 10, false)]);
    }

    #[test]
    fn crowds_take_turns_and_the_position_stays_before_the_oldest() {
        let mut crowds = RoomCrowds::default();
        crowds.push(crowd(1, 5));
        crowds.push(crowd(2, 8));
        let first = crowds.pop().unwrap();
        crowds.push(first);
        assert_eq!((crowds.told_up_to(20), crowds.oldest_ms()), (4, Some(50)));
        assert_eq!(crowds.pop().unwrap().pos, 8);
        assert!(crowds.has_room(&RoomId([1; 16])) && !crowds.has_room(&RoomId([2; 16])));
        assert_eq!(crowds.pop().unwrap().pos, 5);
        assert_eq!((crowds.told_up_to(20), crowds.oldest_ms()), (20, None));
    }
}
