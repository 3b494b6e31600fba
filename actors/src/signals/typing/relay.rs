//! Forwards typing notices from a room's actor to the listeners of all nodes.

use std::sync::Arc;

use madang_cluster::ServiceId;
use madang_model::id::{RoomId, SessionId, UserId};

use super::Typing;
use super::wire::TypingNotice;
use crate::feed::dispatcher::EventDispatchers;
use crate::runtime::cluster_port::ClusterPort;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{Hubs, TransientFrame};
use crate::session::shed::ShedClass;
use crate::signals::notice_relay::{NoticeRelay, RelayedNotice};

/// Forwards typing notices from this node's room actors to all listeners. Clones share it.
#[derive(Clone)]
pub(crate) struct TypingRelay(Arc<NoticeRelay<TypingNotice>>);

impl TypingRelay {
    /// Creates the relay and registers it for notices from other nodes.
    pub(crate) fn new(
        cluster: Arc<dyn ClusterPort>,
        dispatchers: EventDispatchers,
        hubs: Hubs,
        encoder: Arc<dyn FrameEncoder>,
    ) -> Self {
        Self(NoticeRelay::new(cluster, move |note: &TypingNotice| {
            if dispatchers.is_listened_to(&note.room) && !hubs.levels().sheds(&note.room, ShedClass::Typing) {
                let frame = encoder.typing(&note.room, &note.user, note.typing);
                hubs.send_transient(&TransientFrame { room: note.room, except: note.session, frame });
            }
        }))
    }

    /// Sends a notice to all listeners of the room except the device that types.
    pub(crate) fn broadcast(&self, room: RoomId, user: UserId, session: SessionId, typing: Typing) {
        self.0.broadcast(&TypingNotice { room, user, session, typing });
    }
}

impl RelayedNotice for TypingNotice {
    const SERVICE: ServiceId = ServiceId::TYPING;
    const TASK: &'static str = "typing relay";
    const WAITING_MAX: usize = 1_024;

    fn room(&self) -> Option<RoomId> {
        Some(self.room)
    }

    fn weight(&self) -> usize {
        1
    }
}
