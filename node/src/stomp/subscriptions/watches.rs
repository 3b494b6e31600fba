//! The subscriptions that watch a room. All of one room share the session's watch.

use std::collections::BTreeSet;

use madang_model::id::RoomId;
use serde_json::json;
use serde_json::value::RawValue;

use super::{RoomMode, StompTopic, Subscriptions};
use crate::stomp::effect::StompEffect;
use crate::stomp::session_object::{BegunWatch, RoomLogPage};

/// The id of a command whose answer nobody waits for. Reads begin behind it.
const UNHEEDED_ID: u64 = 1;

impl Subscriptions {
    /// Sends the response to `watch`, and the events of its page one by one. If the client has missed more, these are read first.
    pub(super) fn on_watch(&mut self, key: u32, answer: &RawValue, out: &mut Vec<StompEffect>) {
        let Ok(BegunWatch { room, page, watchers, may_signal }) = serde_json::from_str(answer.get()) else {
            return;
        };
        let Some(StompTopic::Room { mode, position, after, .. }) = self.topic(key) else { return };
        *mode = RoomMode::Watcher;
        let (from_seq, through_seq) = (page.from_seq.unwrap_or(0), page.through_seq.unwrap_or(0));
        let before_page = from_seq.saturating_sub(1);
        let known_seq = position.through().or(*after).unwrap_or(before_page);
        position.on_room(through_seq, Some(known_seq));
        let empty =
            json!({ "events": [], "more": page.more, "from_seq": from_seq, "through_seq": through_seq });
        let body = format!(
            r#"{{"watch":{{"room":{room},"page":{empty},"watchers":{watchers},"may_signal":{may_signal}}}}}"#
        );
        self.send(key, &body, None, out);
        if known_seq < before_page {
            self.readers.push_back(key);
        } else {
            self.on_page(key, &RoomLogPage { more: false, ..page }, out);
        }
    }

    pub(super) fn watched_rooms(&self) -> BTreeSet<RoomId> {
        let watched = self.by_key.values().filter_map(|known| match known.topic {
            StompTopic::Room { room, mode: RoomMode::AboutToWatch | RoomMode::Watcher, .. } => Some(room),
            _ => None,
        });
        watched.collect()
    }

    /// Ends the watches of those rooms that have no subscription any more.
    pub(super) fn end_unused_watches(&self, rooms: &BTreeSet<RoomId>, out: &mut Vec<StompEffect>) {
        for room in rooms.difference(&self.watched_rooms()) {
            out.push(StompEffect::Command(
                json!({ "id": UNHEEDED_ID, "unwatch": { "room": room } }).to_string(),
            ));
        }
    }
}
