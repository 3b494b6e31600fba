//! Keeps a session's commands to one room in order, where some are [forwarded](crate::forwarding). Commands without a room
//! count as those of one more room.
//!
//! A target runs operations concurrently. So a command is forwarded only while no other is in flight, and those that follow
//! it wait for its response. They then start in order on this node, without waiting for each other's responses.

use std::convert::Infallible;

use madang_model::id::RoomId;
use tokio::sync::oneshot;
use tokio::sync::oneshot::error::TryRecvError;

/// The rooms with commands in flight: at most as many as a session may have commands.
#[derive(Default)]
pub(super) struct CommandOrder(Vec<RoomInFlight>);

struct RoomInFlight {
    room: Option<RoomId>,
    commands: usize,
    /// Is closed once the last of them lets the next one start.
    last: oneshot::Receiver<Infallible>,
}

/// The position of one command.
pub(super) struct OrderTicket {
    /// Whether no other is in flight.
    pub(super) is_alone: bool,
    /// Is closed once it may start; `None`: at once.
    pub(super) before: Option<oneshot::Receiver<Infallible>>,
    /// Dropping it lets the next one start.
    pub(super) release: oneshot::Sender<Infallible>,
}

impl CommandOrder {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// A command has arrived.
    pub(super) fn enter(&mut self, room: Option<RoomId>) -> OrderTicket {
        let (release, last) = oneshot::channel();
        let Some(known) = self.0.iter_mut().find(|known| known.room == room) else {
            self.0.push(RoomInFlight { room, commands: 1, last });
            return OrderTicket { is_alone: true, before: None, release };
        };
        known.commands += 1;
        let mut before = std::mem::replace(&mut known.last, last);
        let waits = matches!(before.try_recv(), Err(TryRecvError::Empty));
        OrderTicket { is_alone: false, before: waits.then_some(before), release }
    }

    /// It has its response.
    pub(super) fn leave(&mut self, room: Option<RoomId>) {
        self.0.retain_mut(|known| {
            known.commands -= usize::from(known.room == room);
            known.commands > 0
        });
        if self.0.is_empty() {
            // Most connections are idle.
            self.0.shrink_to_fit();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: Option<RoomId> = Some(RoomId([1; 16]));

    fn waits(turn: &mut OrderTicket) -> bool {
        turn.before.as_mut().is_some_and(|before| matches!(before.try_recv(), Err(TryRecvError::Empty)))
    }

    #[test]
    fn commands_wait_for_a_forwarded_one_of_their_room_and_start_in_order() {
        let mut order = CommandOrder::default();
        let (first, mut second, mut third) = (order.enter(ROOM), order.enter(ROOM), order.enter(ROOM));
        assert!(first.is_alone && !second.is_alone && !third.is_alone);
        assert!(waits(&mut second) && waits(&mut third));
        assert!(order.enter(None).is_alone);

        drop(first);
        order.leave(ROOM);
        assert!(!waits(&mut second) && waits(&mut third));
        drop(second);
        assert!(!waits(&mut third));
    }

    #[test]
    fn a_command_is_alone_only_after_the_responses_to_all_earlier_ones() {
        let mut order = CommandOrder::default();
        drop(order.enter(ROOM));
        let second = order.enter(ROOM);
        assert!(!second.is_alone && second.before.is_none());
        order.leave(ROOM);
        order.leave(ROOM);
        assert!(order.is_empty() && order.enter(ROOM).is_alone);
    }
}
