//! Pages of a room's log without the events about its members, of which a crowd leaves thousands.

use std::sync::Arc;

use madang_cluster::{EventPage, LogPage};
use madang_model::id::RoomId;
use madang_protocol::messages::Page;
use madang_rules::event::RoomEvent;

use crate::caller::Caller;
use crate::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Events in one read. The room's actor caches so many of the newest.
const EVENTS_AT_ONCE: usize = 200;
/// The most reads for one page.
const READS_MAX: usize = 10;

/// Which page is wanted.
#[derive(Debug, Clone, Copy)]
pub(in crate::service) struct ConversationRequest {
    pub(super) wanted: LogPage,
    pub(super) limit: usize,
    /// A page that is read backwards ends before this seq.
    pub(super) known_seq: u64,
}

impl ConversationRequest {
    /// The newest events, as far as they are behind `known_seq`.
    pub(in crate::service) fn newest_after(known_seq: u64, limit: usize) -> Self {
        Self { wanted: LogPage::Newest, limit, known_seq }
    }
}

/// Collects a page from reads of the log. Pure.
#[derive(Debug)]
struct ConversationScan {
    request: ConversationRequest,
    /// In the order of reading.
    kept: Vec<Arc<RoomEvent>>,
    /// The first seq that was read.
    first_seq: Option<u64>,
    /// The last seq that was kept or left out.
    last_seq: Option<u64>,
    more: bool,
}

impl Service {
    /// A page without the events about members, for a caller who may read the room.
    pub(in crate::service) async fn conversation(
        &self,
        readers: &ShardReaders,
        (caller, room): (&Caller, RoomId),
        request: ConversationRequest,
    ) -> Result<Page, ServiceError> {
        let (from, bytes_max) =
            (Arc::new(readers.of_room(&room).await?.clone()), self.0.options.history_bytes_max);
        if let LogPage::Around(_) = request.wanted {
            let mut page = self.0.rooms.history(from, room, request.wanted, request.limit, bytes_max).await?;
            page.events.retain(|event| !event.row.body.is_about_members());
            return self.page_response(readers, (caller, room), page, request.wanted).await;
        }
        let mut scan = ConversationScan::new(request);
        let mut wanted = request.wanted;
        for _ in 0..READS_MAX {
            let read = self.0.rooms.history(from.clone(), room, wanted, EVENTS_AT_ONCE, bytes_max).await?;
            let Some(next) = scan.take(&read, bytes_max) else { break };
            wanted = next;
        }
        let mut events = scan.kept.clone();
        events.sort_unstable_by_key(|event| event.seq);
        let page = EventPage { events, more: scan.more };
        let page = self.page_response(readers, (caller, room), page, request.wanted).await?;
        let (from_seq, through_seq) = scan.span(page.events.len());
        Ok(Page { from_seq: Some(from_seq), through_seq: Some(through_seq), ..page })
    }
}

impl ConversationScan {
    fn new(request: ConversationRequest) -> Self {
        Self { request, kept: Vec::new(), first_seq: None, last_seq: None, more: false }
    }

    fn is_forwards(&self) -> bool {
        matches!(self.request.wanted, LogPage::After(_))
    }

    /// Takes a read. Returns the next one, unless the page is complete.
    fn take(&mut self, read: &EventPage, bytes_max: usize) -> Option<LogPage> {
        let mut events: Vec<&Arc<RoomEvent>> = read.events.iter().collect();
        if !self.is_forwards() {
            events.reverse();
        }
        for event in events {
            self.first_seq.get_or_insert(event.seq);
            let is_kept = !event.row.body.is_about_members();
            let is_known = event.seq <= self.request.known_seq;
            if is_known || (is_kept && self.kept.len() == self.request.limit) {
                self.more = !is_known;
                return None;
            }
            self.last_seq = Some(event.seq);
            if is_kept {
                self.kept.push(Arc::clone(event));
            }
        }
        self.more = read.more;
        let bytes: usize = self.kept.iter().map(|event| event.approx_bytes()).sum();
        if !read.more || self.kept.len() == self.request.limit || bytes >= bytes_max {
            return None;
        }
        self.last_seq.map(if self.is_forwards() { LogPage::After } else { LogPage::Before })
    }

    /// The first and last seq that the page stands for, if only so many of its events fit into the response.
    fn span(&self, fitting: usize) -> (u64, u64) {
        let first_cut = self.kept.get(fitting).map(|event| event.seq);
        if let LogPage::After(after) = self.request.wanted {
            let through = first_cut.map(|seq| seq - 1).or(self.last_seq);
            return (after.saturating_add(1), through.unwrap_or(after));
        }
        let through = self.first_seq.unwrap_or(0);
        (first_cut.map(|seq| seq + 1).or(self.last_seq).unwrap_or(through + 1), through)
    }
}
