//! A session that only listens: it gets the pushes of a WebSocket session, but takes no commands.

use std::rc::Rc;
use std::sync::Arc;

use madang_actors::session::feed_position::ExactCursor;
use madang_service::service::caller::Caller;

use super::actor::{OpeningWishes, SessionParts, SessionShared};
use crate::admission::RequestPermit;
use crate::edge::SessionLink;

/// An open session. It ends when this is dropped.
pub struct ListeningSession(Rc<SessionShared>);

impl ListeningSession {
    /// Opens a session for an authenticated caller. The link gets what a WebSocket gets after `connect`: first what was
    /// missed since `cursor`, then `{"connect":{…}}`, then the pushes.
    pub(crate) fn open(
        parts: &Arc<SessionParts>,
        link: SessionLink,
        caller: Caller,
        (cursor, wishes): (Option<String>, OpeningWishes),
        permit: RequestPermit,
    ) -> Self {
        let live = Rc::new(SessionShared::new(Arc::clone(parts), link));
        live.wishes.set(Some(Box::new(wishes)));
        live.welcome(None, (caller, None), cursor, permit);
        Self(live)
    }

    /// Whether it can get [exact cursors](Self::exact_cursor) now.
    pub fn has_exact_cursors(&self) -> bool {
        self.0.with_registration(|hub, key| hub.has_exact_cursors(key)).unwrap_or(false)
    }

    /// A cursor that covers all that the link has got.
    pub fn exact_cursor(&self) -> ExactCursor {
        self.0.with_registration(|hub, key| hub.exact_cursor(key)).unwrap_or(ExactCursor::Unknown)
    }
}

impl Drop for ListeningSession {
    fn drop(&mut self) {
        self.0.leave();
    }
}
