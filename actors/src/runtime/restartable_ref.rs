//! The address of an actor that may be restarted. Callers keep this reference, and the supervisor replaces
//! the actor behind it.

use parking_lot::RwLock;
use ractor::{ActorRef, Message};

/// The address of one actor across restarts.
pub(crate) struct RestartableRef<M: Message>(RwLock<Option<ActorRef<M>>>);

impl<M: Message> RestartableRef<M> {
    /// Without an actor.
    pub(crate) fn shut() -> Self {
        Self(RwLock::new(None))
    }

    /// Sets the current actor.
    pub(crate) fn open(&self, actor: ActorRef<M>) {
        *self.0.write() = Some(actor);
    }

    /// Removes the actor.
    pub(crate) fn close(&self) {
        *self.0.write() = None;
    }

    /// Sends a message, in the order of calls. Without an actor the message is dropped, and a reply in it
    /// reports that.
    pub(crate) fn cast(&self, message: M) {
        if let Some(actor) = &*self.0.read() {
            let _ = actor.cast(message);
        }
    }
}
