//! One session's watch of one room.
//!
//! The session listens first, and then reads its rights and the newest page. What the room delivers meanwhile waits. If the
//! rights may have changed in that time, it reads again. So it misses no event, and gets none behind the end of its right.

use std::fmt::Debug;

use madang_model::id::RoomId;

use super::delivery::{FrameOrigin, OutgoingFrame};
use super::sessions::HubSession;
use crate::session::outbound::Close;

/// The most rooms that one session watches.
pub const WATCHES_MAX: usize = 10;

/// What a session has read after it began to listen.
#[derive(Debug)]
pub struct WatchGrant {
    /// The rights are those of the room at this seq, or later.
    pub checked_seq: u64,
    /// The session gets the events up to this seq on a page.
    pub through_seq: u64,
    /// Whether its user has joined the room, and so gets the events as a member.
    pub is_member: bool,
    /// The kinds of signals that it may send; `None`: it has no right to any.
    pub signals: Option<Vec<String>>,
    /// Counts it in the room's crowd until it is dropped.
    pub counted: Box<dyn Debug + Send>,
}

#[derive(Debug)]
pub(super) struct RoomWatch {
    pub(super) room: RoomId,
    /// `None` while the session reads.
    pub(super) grant: Option<WatchGrant>,
    /// Set until the session has sent its page.
    pub(super) waiting: Option<Box<WaitingFrames>>,
}

#[derive(Debug, Default)]
pub(super) struct WaitingFrames {
    pub(super) frames: Vec<OutgoingFrame>,
    bytes: usize,
    /// The seq of the newest event that has changed the session's rights while it was reading.
    pub(super) changed_seq: u64,
}

impl HubSession {
    pub(super) fn watch_of(&mut self, room: RoomId) -> Option<&mut RoomWatch> {
        self.watches.iter_mut().find(|watch| watch.room == room)
    }

    /// Gives the session a frame for the room's watchers, without the events that it has or gets as a member. The caller writes
    /// the queue to the socket afterwards.
    pub(super) fn put_watched(&mut self, room: RoomId, frame: &OutgoingFrame) {
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.room == room) else { return };
        if let Some(waiting) = &mut watch.waiting {
            if waiting.bytes >= self.outbound.limit_bytes() {
                return self.outbound.close_at_once(Close::SLOW_READER);
            }
            waiting.bytes += frame.bytes.len();
            return waiting.frames.push(frame.clone());
        }
        let Some(grant) = &mut watch.grant else { return };
        if grant.is_member {
            for single in frame.singles().iter().filter(|single| single.is_for_watchers) {
                self.put(FrameOrigin::Watch, single);
            }
            return;
        }
        let next_seq = grant.through_seq + 1;
        grant.through_seq = grant.through_seq.max(frame.last_seq.unwrap_or(0));
        for new in frame.since(next_seq) {
            self.put(FrameOrigin::Watch, new);
        }
    }
}
