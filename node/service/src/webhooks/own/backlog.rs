//! The rooms of a shard that may have events for own webhooks, and when each has its turn. Pure.
//!
//! Invariant: a webhook has at most one turn at a time in a room. A room that fails holds up no other, unless the receiver
//! asks for a pause. Then no turn begins until it is over, and after it one at a time: each success allows one more.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use madang_actors::runtime::options::shard_share;
use madang_model::id::RoomId;
use tokio::time::Instant;

use crate::destination::{DestinationWindow, RequestEnd, WindowLimits};
use crate::webhooks::receiver::{CLUSTER_AGAIN_AFTER, pause_after, with_jitter};

/// The rooms in which one webhook has a turn at the same time. Each shard has its [`shard_share`].
const ROOMS_AT_ONCE: usize = 256;

/// How a turn ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum WebhookTurnEnd {
    /// Nothing waits.
    Idle,
    /// Nothing is due before this time has passed, whatever happens in the room.
    Early(Duration),
    /// A request is planned.
    Planned,
    /// A request was taken; more may wait.
    Taken,
    /// A request failed, and the receiver has asked to wait so long, in all rooms.
    Failed(Duration),
    /// Nothing was sent: an earlier pause, perhaps of another shard, lasts so long.
    Paused(Duration),
    /// The owner is suspended.
    Held,
    /// The cluster could not be asked, or its answer may be outdated.
    Broken,
}

/// At most one entry for each room and each `K`, which names a webhook or one kind of its requests.
pub(super) struct WebhookBacklog<K> {
    owners: BTreeMap<K, OwnerBacklog>,
    limits: WindowLimits,
}

struct OwnerBacklog {
    rooms: BTreeMap<RoomId, WaitingRoom>,
    /// The rooms that have no turn now, by when it comes.
    due: BTreeSet<(Instant, RoomId)>,
    /// Counts turns.
    window: DestinationWindow,
}

#[derive(Clone, Copy)]
struct WaitingRoom {
    /// Turns in a row that have failed or were held.
    failures: u32,
    turn: TurnState,
}

#[derive(Clone, Copy)]
enum TurnState {
    /// It comes at this time.
    Due(Instant),
    /// It comes at this time, or with the next event.
    Held(Instant),
    Running,
    /// It runs, and may miss an event that came meanwhile.
    Overtaken,
}

impl<K: Ord + Clone> WebhookBacklog<K> {
    /// For one of so many shards.
    pub(super) fn new(shards: u16) -> Self {
        Self { owners: BTreeMap::new(), limits: WindowLimits::fixed(shard_share(ROOMS_AT_ONCE, shards)) }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.owners.is_empty()
    }

    /// A room has new events. The pause after a failure goes on.
    pub(super) fn wake(&mut self, owner: &K, room: RoomId, now: Instant) {
        let backlog = self.owners.entry(owner.clone()).or_insert_with(|| OwnerBacklog {
            rooms: BTreeMap::new(),
            due: BTreeSet::new(),
            window: DestinationWindow::new(self.limits),
        });
        match backlog.rooms.get(&room).copied() {
            None => backlog.put(room, 0, TurnState::Due(now)),
            Some(WaitingRoom { failures, turn }) => match turn {
                TurnState::Held(_) => backlog.put(room, failures, TurnState::Due(now)),
                TurnState::Running => backlog.put(room, failures, TurnState::Overtaken),
                TurnState::Due(_) | TurnState::Overtaken => {}
            },
        }
    }

    /// Ends all pauses of a webhook: it has a new address.
    pub(super) fn hurry(&mut self, owner: &K, now: Instant) {
        if let Some(backlog) = self.owners.get_mut(owner) {
            backlog.window = DestinationWindow::new(self.limits);
            backlog.hurry(now, 0);
        }
    }

    /// The turns that begin now. Each must be [ended](Self::end).
    pub(super) fn begin(&mut self, now: Instant) -> Vec<(K, RoomId)> {
        let mut begun = Vec::new();
        for (owner, backlog) in &mut self.owners {
            while let Some((_, room)) = backlog.next().filter(|(at, _)| *at <= now) {
                backlog.put(room, backlog.failures(room), TurnState::Running);
                begun.push((owner.clone(), room));
            }
        }
        begun
    }

    /// When the next turn begins, unless one ends or an event comes before.
    pub(super) fn next_at(&self) -> Option<Instant> {
        self.owners.values().filter_map(|backlog| backlog.next()).map(|(at, _)| at).min()
    }

    pub(super) fn end(&mut self, owner: &K, room: RoomId, end: WebhookTurnEnd, now: Instant) {
        let Some(backlog) = self.owners.get_mut(owner) else { return };
        let Some(WaitingRoom { failures, turn }) = backlog.rooms.remove(&room) else { return };
        let (more, pause) = (failures.saturating_add(1), with_jitter(pause_after(failures), room));
        match (end, turn) {
            (WebhookTurnEnd::Idle, TurnState::Running) => {}
            (WebhookTurnEnd::Idle | WebhookTurnEnd::Planned, _)
            | (WebhookTurnEnd::Held, TurnState::Overtaken) => {
                backlog.put(room, failures, TurnState::Due(now));
            }
            (WebhookTurnEnd::Early(wait), _) => backlog.put(room, 0, TurnState::Due(now + wait)),
            (WebhookTurnEnd::Taken, _) => {
                if failures > 0 {
                    // The receiver is back.
                    backlog.hurry(now, 1);
                }
                // A fixed window does not depend on how long it took.
                backlog.window.end(RequestEnd::Responded, (Duration::ZERO, 1), now);
                backlog.put(room, 0, TurnState::Due(now));
            }
            (WebhookTurnEnd::Failed(wait), _) => {
                if !wait.is_zero() {
                    backlog.window.pause(now + with_jitter(wait, room));
                }
                backlog.put(room, more, TurnState::Due(now + pause));
            }
            (WebhookTurnEnd::Paused(wait), _) => {
                backlog.window.pause(now + wait);
                backlog.put(room, failures, TurnState::Due(now));
            }
            (WebhookTurnEnd::Held, _) => backlog.put(room, more, TurnState::Held(now + pause)),
            (WebhookTurnEnd::Broken, _) => {
                backlog.put(room, failures, TurnState::Due(now + CLUSTER_AGAIN_AFTER))
            }
        }
        if backlog.rooms.is_empty() {
            self.owners.remove(owner);
        }
    }
}

impl OwnerBacklog {
    /// The room whose turn is next, if one more may run.
    fn next(&self) -> Option<(Instant, RoomId)> {
        let (at, room) = *self.due.first()?;
        (self.rooms.len() < self.due.len() + self.window.size()).then_some((self.window.open_at(at), room))
    }

    fn failures(&self, room: RoomId) -> u32 {
        self.rooms.get(&room).map_or(0, |waiting| waiting.failures)
    }

    /// Ends the waits of the rooms that have failed at least so often.
    fn hurry(&mut self, now: Instant, failures_min: u32) {
        let paused: Vec<_> = self.due.iter().rev().take_while(|(at, _)| *at > now).copied().collect();
        for (_, room) in paused {
            if self.failures(room) >= failures_min {
                self.put(room, self.failures(room), TurnState::Due(now));
            }
        }
    }

    fn put(&mut self, room: RoomId, failures: u32, turn: TurnState) {
        let before = self.rooms.insert(room, WaitingRoom { failures, turn });
        if let Some(TurnState::Due(at) | TurnState::Held(at)) = before.map(|before| before.turn) {
            self.due.remove(&(at, room));
        }
        if let TurnState::Due(at) | TurnState::Held(at) = turn {
            self.due.insert((at, room));
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::UserId;

    use super::*;
    use crate::test_values::user;

    const SECOND: Duration = Duration::from_secs(1);

    fn room(number: u8) -> RoomId {
        let mut id = [number; 16];
        // Without jitter.
        id[15] = 0;
        RoomId(id)
    }

    fn begun(backlog: &mut WebhookBacklog<UserId>, now: Instant) -> Vec<u8> {
        backlog.begin(now).into_iter().map(|(_, room)| room.0[0]).collect()
    }

    #[test]
    fn a_room_has_one_turn_at_a_time_and_one_more_for_an_event_that_came_meanwhile() {
        let (mut backlog, bot, now) = (WebhookBacklog::new(8), user("helper"), Instant::now());
        backlog.wake(&bot, room(1), now);
        assert_eq!(begun(&mut backlog, now), [1]);
        backlog.wake(&bot, room(1), now);
        assert!(begun(&mut backlog, now).is_empty());
        backlog.end(&bot, room(1), WebhookTurnEnd::Idle, now);
        assert_eq!(begun(&mut backlog, now), [1]);
        backlog.end(&bot, room(1), WebhookTurnEnd::Idle, now);
        assert!(backlog.is_empty());
    }

    #[test]
    fn a_slow_webhook_has_few_turns_at_once_and_holds_up_no_other() {
        let (mut backlog, slow, now) = (WebhookBacklog::new(8), user("slow"), Instant::now());
        (0..100).for_each(|number| backlog.wake(&slow, room(number), now));
        assert_eq!((begun(&mut backlog, now).len(), backlog.next_at()), (32, None));
        backlog.wake(&user("other"), room(200), now);
        backlog.end(&slow, room(0), WebhookTurnEnd::Failed(Duration::ZERO), now);
        assert_eq!(begun(&mut backlog, now), [200, 32]);
    }

    #[test]
    fn a_single_shard_has_as_many_turns_at_once_as_eight_together() {
        let (mut backlog, bot, now) = (WebhookBacklog::new(1), user("helper"), Instant::now());
        (0..300_u128).for_each(|number| backlog.wake(&bot, RoomId(number.to_be_bytes()), now));
        assert_eq!(backlog.begin(now).len(), 8 * 32);
    }

    #[test]
    fn a_pause_that_was_asked_for_holds_in_all_rooms_and_then_the_rate_grows_with_each_success() {
        let (mut backlog, bot, now) = (WebhookBacklog::new(8), user("helper"), Instant::now());
        (1..=3).for_each(|number| backlog.wake(&bot, room(number), now));
        assert_eq!(begun(&mut backlog, now), [1, 2, 3]);
        backlog.end(&bot, room(1), WebhookTurnEnd::Failed(5 * SECOND), now);
        backlog.end(&bot, room(2), WebhookTurnEnd::Paused(SECOND), now);
        backlog.end(&bot, room(3), WebhookTurnEnd::Taken, now);
        backlog.wake(&bot, room(4), now);
        backlog.wake(&user("other"), room(9), now);
        assert_eq!(begun(&mut backlog, now + 4 * SECOND), [9]);
        let over = now + 5 * SECOND;
        assert_eq!((backlog.next_at(), begun(&mut backlog, over)), (Some(over), vec![2]));
        backlog.end(&bot, room(2), WebhookTurnEnd::Taken, over);
        assert_eq!(begun(&mut backlog, over), [3, 4]);
    }

    #[test]
    fn events_end_the_pause_of_a_suspension_and_a_success_those_of_failures() {
        let (mut backlog, bot, now) = (WebhookBacklog::new(8), user("helper"), Instant::now());
        let ends = [
            WebhookTurnEnd::Failed(Duration::ZERO),
            WebhookTurnEnd::Failed(Duration::ZERO),
            WebhookTurnEnd::Held,
        ];
        for (number, end) in (1..=3).zip(ends) {
            backlog.wake(&bot, room(number), now);
            assert_eq!(begun(&mut backlog, now), [number]);
            backlog.end(&bot, room(number), end, now);
            backlog.wake(&bot, room(number), now);
        }
        assert_eq!(begun(&mut backlog, now), [3]);
        assert_eq!(backlog.next_at(), Some(now + SECOND));
        assert_eq!(begun(&mut backlog, now + SECOND), [1, 2]);
        backlog.end(&bot, room(2), WebhookTurnEnd::Failed(Duration::ZERO), now + SECOND);
        backlog.end(&bot, room(1), WebhookTurnEnd::Taken, now + SECOND);
        assert_eq!(begun(&mut backlog, now + SECOND), [1, 2]);
    }
}
