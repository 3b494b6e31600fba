//! Keeps the session of a long poll for a moment, so that the next poll does not subscribe to all rooms again.
//!
//! Invariant: a kept session has said exactly what its cursor covers. So a poll gets the same events from it as from a new
//! session, which it opens if it comes late, or to another thread or node.
//!
//! A thread keeps at most one session for a caller. So polls that never find theirs, as behind a proxy that opens a
//! connection for each, do not use up the node's connections.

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

/// A session, with the cursor of its last response. Belongs to the task that ends the session when the time is over.
type KeptConversation = Cell<Option<(String, Conversation)>>;

thread_local! {
    static KEPT: RefCell<HashMap<PollKey, Weak<KeptConversation>>> = RefCell::default();
}

/// The poll that may go on with a session.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct PollKey {
    /// Simulated nodes share a thread.
    node: usize,
    caller: Caller,
}

impl PollKey {
    pub(super) fn new(parts: &Arc<SessionParts>, caller: &Caller) -> Self {
        Self { node: Arc::as_ptr(parts).addr(), caller: caller.clone() }
    }

    /// Keeps a session that has said all up to `cursor`, if it can go on. It ends the one that was kept before.
    pub(super) fn keep(self, cursor: &str, conversation: Conversation) {
        if !conversation.can_go_on() {
            return;
        }
        drop(self.remove());
        let link = conversation.listener.link().clone();
        let own = Rc::new(Cell::new(Some((cursor.to_owned(), conversation))));
        KEPT.with_borrow_mut(|kept| kept.insert(self.clone(), Rc::downgrade(&own)));
        link.spawn(async move {
            tokio::time::sleep(KEPT_FOR).await;
            drop(own);
            KEPT.with_borrow_mut(|kept| {
                // A later session may be kept for the same caller.
                if kept.get(&self).is_some_and(|entry| entry.strong_count() == 0) {
                    kept.remove(&self);
                }
            });
        });
    }

    /// The session that was kept for a poll with this cursor. One that was kept for another cursor ends.
    pub(super) fn take(&self, cursor: &str) -> Option<Conversation> {
        let (kept_for, conversation) = self.remove()?;
        (kept_for == cursor && conversation.can_go_on()).then_some(conversation)
    }

    fn remove(&self) -> Option<(String, Conversation)> {
        KEPT.with_borrow_mut(|kept| kept.remove(self))?.upgrade()?.take()
    }
}
