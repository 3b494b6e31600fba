//! Which users have commands in flight to which rooms. A command that has been the only one of its user in its room can be
//! submitted again without changing their order.

use std::collections::HashMap;
use std::sync::Arc;

use madang_model::id::{RoomId, UserId};
use parking_lot::Mutex;

type RoomAndUser = (RoomId, UserId);

/// The commands of one node. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct CommandsInFlight(Arc<Mutex<HashMap<RoomAndUser, CommandCount>>>);

#[derive(Default)]
struct CommandCount {
    count: usize,
    /// Whether there were two at once since there was none.
    have_overlapped: bool,
}

/// One command. It is in flight until this is dropped.
pub(crate) struct CommandInFlight {
    all: CommandsInFlight,
    key: RoomAndUser,
}

impl CommandsInFlight {
    /// To be called before the command is submitted.
    pub(crate) fn add(&self, room: RoomId, user: UserId) -> CommandInFlight {
        let key = (room, user);
        let mut all = self.0.lock();
        let own = all.entry(key.clone()).or_default();
        own.count += 1;
        own.have_overlapped |= own.count > 1;
        CommandInFlight { all: self.clone(), key }
    }

    pub(crate) fn has(&self, room: RoomId, user: UserId) -> bool {
        self.0.lock().contains_key(&(room, user))
    }
}

impl CommandInFlight {
    /// Calls `submit` if the command has been the only one so far. No other is added meanwhile.
    pub(crate) fn if_alone<T>(&self, submit: impl FnOnce(RoomId, &UserId) -> T) -> Option<T> {
        let all = self.all.0.lock();
        if all.get(&self.key)?.have_overlapped {
            return None;
        }
        Some(submit(self.key.0, &self.key.1))
    }
}

impl Drop for CommandInFlight {
    fn drop(&mut self) {
        let mut all = self.all.0.lock();
        debug_assert!(all.contains_key(&self.key), "invariant: a command is counted while it is in flight");
        match all.get_mut(&self.key) {
            Some(own) if own.count > 1 => own.count -= 1,
            _ => drop(all.remove(&self.key)),
        }
    }
}
