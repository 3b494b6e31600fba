//! What a device shows as unread in a room: it counts the messages that it has behind the user's read markers.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::message::{calls, is_only_in_thread, number, set, text};

/// The user's read markers in one room.
#[derive(Debug, Clone)]
pub(super) struct ShownMarkers {
    /// Which of two that are told is newer.
    version: u64,
    room: u64,
    /// Root and marker of each followed thread.
    threads: Vec<(u64, u64)>,
}

impl ShownMarkers {
    /// As a room's `my` or a push `read` tells them.
    pub(super) fn told(mark: &Value) -> Self {
        let threads = mark["threads"].as_array().into_iter().flatten();
        Self {
            version: number(mark, "read_version"),
            room: number(mark, "read_seq").max(number(mark, "room_read_seq")),
            threads: threads.map(|thread| (number(thread, "thread"), number(thread, "read_seq"))).collect(),
        }
    }

    /// Takes markers as of the event at `last_seq`, unless newer ones are known.
    pub(super) fn hear(&mut self, mark: &Value, last_seq: u64, messages: &BTreeMap<u64, Value>, me: &str) {
        let told = Self::told(mark);
        if told.version >= self.version {
            *self = told;
            let own = messages.range(last_seq + 1..).filter(|(_, message)| text(message, "user") == me);
            own.for_each(|(_, message)| self.sent(message, messages));
        }
    }

    /// The user has sent a message. What it reads of its own thread is pushed.
    pub(super) fn sent(&mut self, own: &Value, messages: &BTreeMap<u64, Value>) {
        let seq = number(own, "seq");
        if seq <= self.room {
            return;
        }
        let passed = || messages.range(self.room + 1..seq).map(|(_, message)| message);
        if (is_only_in_thread(own) || own.get("forward").is_some() || own["keep_unread"] == true)
            && passed().next().is_some()
        {
            return;
        }
        let passes_replies = is_only_in_thread(own) || passed().any(is_only_in_thread);
        for (root, marker) in &mut self.threads {
            let has_replies =
                messages.range(*marker + 1..).any(|(at, reply)| *at <= seq && reply["thread"] == *root);
            let is_read = if passes_replies { !has_replies } else { *marker >= self.room };
            if is_read {
                *marker = seq.max(*marker);
            }
        }
        self.room = seq;
    }

    /// Writes markers and counts into a room's `my`.
    pub(super) fn show(
        &self,
        my: &mut Value,
        messages: &BTreeMap<u64, Value>,
        me: &str,
        blocks: &BTreeSet<String>,
    ) {
        let followed = |message: &Value| {
            self.threads.iter().find(|(root, _)| is_only_in_thread(message) && message["thread"] == *root)
        };
        let is_unread = |message: &&Value| {
            let user = text(message, "user");
            let counts = user != me && !blocks.contains(user) && message.get("deleted").is_none();
            counts && number(message, "seq") > followed(message).map_or(self.room, |(_, marker)| *marker)
        };
        let unread: Vec<&Value> = messages.values().filter(is_unread).collect();
        let count =
            |is_meant: &dyn Fn(&Value) -> bool| unread.iter().filter(|message| is_meant(message)).count();
        let thread = |thread: &(u64, u64)| {
            let is_in = |message: &Value| followed(message) == Some(thread);
            let mentions = count(&|message| is_in(message) && calls(message, me));
            json!({ "thread": thread.0, "read_seq": thread.1, "unread": count(&is_in), "mentions": mentions })
        };
        let read_seq = unread.first().map_or(self.room, |first| self.room.min(number(first, "seq") - 1));
        let in_threads = count(&is_only_in_thread);
        my["read_seq"] = json!(read_seq);
        my["unread"] = json!(unread.len());
        my["mentions"] = json!(count(&|message| calls(message, me)));
        set(my, "room_read_seq", (self.room > read_seq).then(|| json!(self.room)));
        set(my, "unread_in_threads", (in_threads > 0).then(|| json!(in_threads)));
        set(my, "threads", (!self.threads.is_empty()).then(|| self.threads.iter().map(thread).collect()));
        set(my, "read_version", (self.version > 0).then(|| json!(self.version)));
    }
}
