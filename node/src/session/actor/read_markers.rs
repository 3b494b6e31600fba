//! Lets a read marker wait for a busy node's next turn, although its client is not at rest.
//!
//! A client often moves a marker when it gets a response, and shows nothing that depends on it. Between two turns the marker
//! would cost a raft entry of its own. Only one waits after each pause, and the client's next request lets it go first.

use std::rc::Rc;

use madang_protocol::Request;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::SessionShared;
use crate::edge::until_next_turn;

impl SessionShared {
    /// What this request waits for before it is carried out, if anything.
    pub(super) fn marker_turn(
        self: &Rc<Self>,
        request: &Request,
    ) -> Option<impl Future<Output = ()> + use<>> {
        let is_marker = matches!(request, Request::MarkRead(_) | Request::MarkReceived(_));
        (is_marker && self.link.outbound().take_responded_in_batch()).then(|| {
            let (live, released) = (Rc::clone(self), Rc::new(Notify::new()));
            self.waiting_marker.set(Some(Rc::clone(&released)));
            async move {
                let _ = timeout(until_next_turn(live.parts.options.request_turn), released.notified()).await;
                live.release_marker();
            }
        })
    }

    pub(super) fn release_marker(&self) {
        if let Some(released) = self.waiting_marker.take() {
            released.notify_one();
        }
    }
}
