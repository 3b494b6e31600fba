//! Keeps the session of a long poll for a moment, so that the next poll does not subscribe to all rooms again.
//!
//! Invariant: a kept session has said exactly what its cursor covers. So a poll gets the same events from it as from a new
//! session, which it opens if it comes late, or to another thread or node.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::time::Duration;

use madang_service::service::caller::Caller;

use super::poll::Conversation;
use crate::session::SessionParts;

/// How long a session waits for the next poll. It counts as a connection meanwhile.
const KEPT_FOR: Duration = Duration::from_secs(2);

/// Belongs to the task that ends the session when the time is over.
type KeptConversation = Cell<Option<Conversation>>;

thread_local! {
    static KEPT: RefCell<HashMap<NextPoll, Weak<KeptConversation>>> = RefCell::default();
}

/// The poll that may go on with a session.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct NextPoll {
    /// Simulated nodes share a thread.
    node: usize,
    caller: Caller,
    cursor: String,
}

impl NextPoll {
    pub(super) fn new(parts: &Arc<SessionParts>, caller: &Caller, cursor: &str) -> Self {
        Self { node: Arc::as_ptr(parts).addr(), caller: caller.clone(), cursor: cursor.to_owned() }
    }

    /// Keeps a session for this poll, if it can go on.
    pub(super) fn keep(self, conversation: Conversation) {
        if !conversation.can_go_on() {
            return;
        }
        let link = conversation.listener.link().clone();
        let own = Rc::new(Cell::new(Some(conversation)));
        KEPT.with_borrow_mut(|kept| kept.insert(self.clone(), Rc::downgrade(&own)));
        link.spawn(async move {
            tokio::time::sleep(KEPT_FOR).await;
            drop(own);
            KEPT.with_borrow_mut(|kept| {
                // A later session may be kept for the same cursor.
                if kept.get(&self).is_some_and(|entry| entry.strong_count() == 0) {
                    kept.remove(&self);
                }
            });
        });
    }

    /// The session that was kept for this poll.
    pub(super) fn take(&self) -> Option<Conversation> {
        let kept = KEPT.with_borrow_mut(|kept| kept.remove(self))?.upgrade()?;
        kept.take().filter(Conversation::can_go_on)
    }
}
