//! Limits the size of a history page in JSON. The log limits a page by the size of its stored rows. JSON
//! needs up to six times as many bytes for some characters, and a page that fills the connection's queue
//! would end the connection.

use std::sync::Arc;

use madang_cluster::{EventPage, Freshness, LogPage};
use madang_protocol::messages;
use madang_protocol::messages::HistoryEntry;
use madang_rules::event::RoomEvent;

use super::send::MyReactions;
use crate::service::json_size::fitting;
use crate::service::responses::{event, event_for};

/// The most bytes of the events on a page, in JSON. A single event may be larger.
const PAGE_BYTES_MAX: usize = 256 * 1024;

/// The page for the request `wanted`. Events that do not fit are left for the next page.
pub(super) fn page(
    page: &EventPage,
    mine: &MyReactions,
    wanted: LogPage,
    freshness: Freshness,
) -> messages::Page {
    let mut events: Vec<HistoryEntry> = page.events.iter().map(|event| entry(event, mine)).collect();
    let middle = match wanted {
        LogPage::After(_) => 0,
        LogPage::Newest | LogPage::Before(_) => events.len(),
        LogPage::Around(seq) => page.events.partition_point(|event| event.seq < seq),
    };
    let (older, newer) = events.split_at(middle);
    let sides = usize::from(!older.is_empty()) + usize::from(!newer.is_empty());
    let bytes_max = PAGE_BYTES_MAX / sides.max(1);
    let older = fitting(older.iter().rev().map(HistoryEntry::bytes), bytes_max);
    let newer = fitting(newer.iter().map(HistoryEntry::bytes), bytes_max);
    let is_cut = older < middle || (matches!(wanted, LogPage::After(_)) && newer < events.len());
    events.truncate(middle + newer);
    events.drain(..middle - older);
    messages::Page {
        events,
        more: page.more || is_cut,
        stale: freshness == Freshness::Stale,
        cached: false,
        from_seq: None,
        through_seq: None,
    }
}

/// An event on a page. Without reactions of the reader it looks the same to everybody. Then its JSON is
/// written once, and kept with the event while that is in memory.
fn entry(shown: &RoomEvent, mine: &MyReactions) -> HistoryEntry {
    if mine.contains_key(&shown.seq) {
        return HistoryEntry::Own(Box::new(event_for(shown, mine)));
    }
    let write = || serde_json::value::to_raw_value(&event(shown)).map(Arc::from).ok();
    match shown.shown.get_or(write) {
        Some(Some(text)) => HistoryEntry::Shared(Arc::clone(text)),
        _ => HistoryEntry::Own(Box::new(event(shown))),
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::{Cid, RoomId, UserId};
    use madang_model::row::{EventBody, EventRow};

    use super::*;

    /// Messages 1 to 30 of 16 KB each, which take 96 KB in JSON.
    fn log() -> EventPage {
        let event = |seq| {
            let (cid, text) = (Cid::parse("c").unwrap(), "\u{1}".repeat(16_000));
            let body = EventBody::Message { cid, text, extra: None };
            let user = UserId::parse("minji").unwrap();
            Arc::new(RoomEvent::new(
                RoomId([1; 16]),
                seq,
                EventRow { at_ms: 1, user, pos: seq, messages: seq, body, messages_in_threads: 0 },
            ))
        };
        EventPage { events: (1..=30).map(event).collect(), more: false }
    }

    #[test]
    fn a_page_ends_by_what_it_weighs_as_json_and_keeps_what_is_nearest_to_where_it_was_asked_for() {
        let cases = [
            (LogPage::Newest, vec![29, 30], true),
            (LogPage::Before(31), vec![29, 30], true),
            (LogPage::After(0), vec![1, 2], true),
            (LogPage::Around(15), vec![14, 15], true),
            (LogPage::Around(1), vec![1, 2], false),
        ];
        for (wanted, expected, more) in cases {
            let page = page(&log(), &MyReactions::new(), wanted, Freshness::Current);
            let json = serde_json::to_value(&page).unwrap();
            let seqs = json["events"].as_array().unwrap().iter().map(|event| event["seq"].as_u64().unwrap());
            assert_eq!((seqs.collect::<Vec<_>>(), page.more), (expected, more), "{wanted:?}");
            assert!(serde_json::to_vec(&page).unwrap().len() <= PAGE_BYTES_MAX + 100);
        }
    }
}
