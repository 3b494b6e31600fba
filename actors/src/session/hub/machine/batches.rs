//! Carries out the hub's waiting work, one bounded batch at a time.

use bytes::Bytes;

use super::{BatchEnd, HubMachine, HubWork, SessionPass};
use crate::session::hub::heartbeat::check_heartbeat;
use crate::session::hub::room_feed::{AfterRun, RUN_BYTES_MAX};
use crate::session::hub::rooms::{HOLE, HubList};
use crate::session::hub::sessions::SessionKey;

/// Checking this many sessions costs as much as one write.
const CHECKS_PER_WRITE: u32 = 16;
/// A write of this many bytes counts as two, of twice as many as three, and so on.
const LONG_WRITE_BYTES: usize = 4 * 1024;
/// A batch ends once its runs have this many bytes (the last one may overshoot), because a session in all
/// these rooms gets all of them.
const BATCH_BYTES_MAX: usize = RUN_BYTES_MAX;

impl HubMachine {
    /// Makes up to `writes` writes, and gives no session more than its queue can take. A session gets
    /// everything that the batch has for it in one write, from whatever rooms.
    pub(in crate::session::hub) fn run_batch(&mut self, writes: u32) -> BatchEnd {
        let end = self.fill_batch(writes);
        for index in self.unwritten.drain(..) {
            if let Some(session) = self.sessions.by_index(index) {
                session.outbound.write_now();
            }
        }
        end
    }

    fn fill_batch(&mut self, writes: u32) -> BatchEnd {
        let mut checks = writes.saturating_mul(CHECKS_PER_WRITE);
        let mut bytes = 0;
        while checks > 0 && bytes < BATCH_BYTES_MAX {
            let Some(work) = self.work.pop_front() else { return BatchEnd::Idle };
            match work {
                HubWork::Room(index) => bytes += self.serve_room(index, &mut checks),
                HubWork::Notices(notices) => self.serve_notices(notices, &mut checks),
                HubWork::AllSessions { next, what } => self.serve_all_sessions(next, what, &mut checks),
            }
        }
        if self.work.is_empty() { BatchEnd::Idle } else { BatchEnd::More }
    }

    /// Continues a room's run, at most to the end of a stretch. Returns the bytes of the run.
    fn serve_room(&mut self, index: u32, checks: &mut u32) -> usize {
        let Some(room) = self.rooms.get(index) else { return 0 };
        let Some(feed) = &mut room.feed else { return 0 };
        feed.begin();
        let bytes = feed.run_bytes();
        // Long writes count for more.
        let checks_each = CHECKS_PER_WRITE * u32::try_from(bytes / LONG_WRITE_BYTES + 1).unwrap_or(u32::MAX);
        let is_early = feed.run.iter().any(|frame| frame.begins_before(room.entered_seq_max));
        for member in feed.stretch(&room.members) {
            if *checks == 0 {
                self.work.push_back(HubWork::Room(index));
                return bytes;
            }
            if !feed.may_write() {
                self.rooms.hold(index);
                self.held.push(index);
                return bytes;
            }
            feed.next += 1;
            if *member == HOLE {
                continue;
            }
            let Some(session) = self.sessions.by_index(*member) else { continue };
            if room.kind == HubList::Watcher {
                feed.run.iter().for_each(|frame| session.put_watched(room.id, frame));
            } else if is_early && let Some(seq) = session.entered_seq(index) {
                let since = feed.run.iter().flat_map(|frame| frame.since(seq));
                since.for_each(|frame| session.put_of_room(room.id, frame));
            } else {
                feed.run.iter().for_each(|frame| session.put_of_room(room.id, frame));
            }
            self.unwritten.push(*member);
            *checks = checks.saturating_sub(checks_each);
        }
        let (next, delivered_bytes) = self.rooms.end_stretch(index);
        self.backlog.remove(delivered_bytes);
        match next {
            AfterRun::Run => self.work.push_back(HubWork::Room(index)),
            AfterRun::Held => self.held.push(index),
            AfterRun::Nothing => {}
        }
        self.check_mark();
        bytes
    }

    fn serve_notices(&mut self, mut notices: std::vec::IntoIter<(SessionKey, Bytes)>, checks: &mut u32) {
        while *checks > 0 {
            let Some((key, frame)) = notices.next() else { return };
            if let Some(session) = self.sessions.by_key(key) {
                session.give_if_it_fits(&frame);
            }
            *checks = checks.saturating_sub(CHECKS_PER_WRITE);
        }
        self.work.push_back(HubWork::Notices(notices));
    }

    fn serve_all_sessions(&mut self, first: u32, what: SessionPass, checks: &mut u32) {
        for index in first..self.sessions.end() {
            if *checks == 0 {
                self.work.push_back(HubWork::AllSessions { next: index, what });
                return;
            }
            let Some(session) = self.sessions.by_index(index) else { continue };
            // Before a cursor, which covers what they announce.
            if let Some(encoder) = self.encoder.get() {
                session.give_heads(&**encoder);
            }
            let wrote = match &what {
                SessionPass::Sweep(now) => check_heartbeat(session, *now, &self.options),
                SessionPass::Cursor { positions, frame, encode } => {
                    session.give_cursor(positions, frame, &**encode)
                }
            };
            *checks = checks.saturating_sub(if wrote { CHECKS_PER_WRITE } else { 1 });
        }
        if matches!(what, SessionPass::Sweep(_)) {
            self.sweeping = false;
        }
    }
}
