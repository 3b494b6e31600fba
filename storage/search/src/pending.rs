//! What the index was fed since the last commit. It is searched as it is.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::Instant;

use crate::fold::fold;
use crate::mentions::{MentionedUsers, mentions_in};
use crate::message::{ContentKind, IndexChange, IndexPosition, IndexedMessage, MessageKey};
use crate::options::IndexOptions;
use crate::pattern::Pattern;
use crate::positions::ShardPositions;
use crate::query::{NewestHits, SearchHit, SearchRequest};
use crate::trigrams::Trigrams;

/// What a waiting message costs besides its text.
const MESSAGE_BYTES: usize = 384;
/// What it costs to know that a message is replaced or removed.
const REPLACED_BYTES: usize = 64;

/// A message that waits for a commit. Its key and time are the key of the table.
#[derive(Debug)]
pub(crate) struct PendingMessage {
    pub(crate) shard: u16,
    pub(crate) user: String,
    pub(crate) has: Vec<ContentKind>,
    pub(crate) folded: String,
    trigrams: Trigrams,
    /// The users that its text mentions.
    pub(crate) mentions: Vec<String>,
}

impl PendingMessage {
    pub(crate) fn new(shard: u16, message: IndexedMessage) -> Self {
        let IndexedMessage { user, text, mentions, has, .. } = message;
        let shown: BTreeSet<&String> =
            mentions_in(&text, &mentions).into_iter().map(|(_, user)| user).collect();
        let mentions = shown.into_iter().cloned().collect();
        let folded = fold(&text);
        let trigrams = Trigrams::of(&folded);
        Self { shard, user, has, folded, trigrams, mentions }
    }

    pub(crate) fn has_words(&self, patterns: &[Pattern]) -> bool {
        // First what is quick for all patterns: a common word takes long to confirm.
        patterns.iter().all(|it| it.may_be_in(&self.trigrams) || self.names(it))
            && patterns.iter().all(|it| self.names(it) || it.is_in(&self.folded))
    }

    /// Whether it mentions somebody in whose name the pattern is.
    fn names(&self, pattern: &Pattern) -> bool {
        self.mentions.iter().any(|user| pattern.users.contains(user))
    }
}

/// A change with its text folded, which needs no lock.
pub(crate) struct PreparedChange {
    key: MessageKey,
    /// `None` removes the message.
    message: Option<(u64, Box<PendingMessage>)>,
    /// Whether the index may hold an older version.
    is_replacing: bool,
}

impl PreparedChange {
    pub(crate) fn new(shard: u16, change: IndexChange) -> Self {
        let (message, is_replacing) = match change {
            IndexChange::Added(message) => (message, false),
            IndexChange::Edited(message) => (message, true),
            IndexChange::Removed { room, seq } => {
                return Self { key: MessageKey { room, seq }, message: None, is_replacing: true };
            }
        };
        let key = MessageKey { room: message.room, seq: message.seq };
        Self {
            key,
            message: Some((message.at_ms, Box::new(PendingMessage::new(shard, message)))),
            is_replacing,
        }
    }
}

/// All changes since the last commit, and how far each shard was fed.
#[derive(Debug, Default)]
pub(crate) struct PendingChanges {
    messages: BTreeMap<SearchHit, Box<PendingMessage>>,
    times: HashMap<MessageKey, u64>,
    /// Messages of which the committed index may hold an older version.
    replaced: Arc<HashSet<MessageKey>>,
    /// Rooms of which the committed index is to keep nothing.
    forgotten: BTreeSet<[u8; 16]>,
    positions: ShardPositions,
    bytes: usize,
    /// When the first change or position came.
    since: Option<Instant>,
    /// When a message last changed. Positions do not count: they also move while nobody writes.
    changed_at: Option<Instant>,
}

impl PendingChanges {
    pub(crate) fn new(positions: ShardPositions) -> Self {
        Self { positions, ..Self::default() }
    }

    pub(crate) fn take(
        &mut self,
        shard: u16,
        position: IndexPosition,
        changes: Vec<PreparedChange>,
        now: Instant,
    ) {
        for change in changes {
            self.changed_at = Some(now);
            self.remove(change.key);
            if change.is_replacing {
                Arc::make_mut(&mut self.replaced).insert(change.key);
            }
            if let Some((at_ms, message)) = change.message {
                self.bytes += bytes(&message);
                self.times.insert(change.key, at_ms);
                self.messages.insert(change.key.at(at_ms), message);
            }
        }
        self.positions.insert(shard, position);
        self.since.get_or_insert(now);
    }

    pub(crate) fn forget_shard(&mut self, shard: u16, rooms: BTreeSet<[u8; 16]>, now: Instant) {
        let of_shard = self.messages.iter().filter(|(hit, _)| rooms.contains(&hit.room));
        for key in of_shard.map(|(hit, _)| hit.key()).collect::<Vec<_>>() {
            self.remove(key);
        }
        self.positions.remove(&shard);
        self.forgotten.extend(rooms);
        self.since.get_or_insert(now);
    }

    fn remove(&mut self, key: MessageKey) {
        if let Some(message) = self.times.remove(&key).and_then(|at_ms| self.messages.remove(&key.at(at_ms)))
        {
            self.bytes -= bytes(&message);
        }
    }

    /// All of it is in the index now.
    pub(crate) fn committed(&mut self) {
        *self = Self::new(std::mem::take(&mut self.positions));
    }

    /// The commit failed. It may be on the disk all the same, so that the next one replaces what it finds.
    pub(crate) fn not_committed(&mut self, now: Instant) {
        Arc::make_mut(&mut self.replaced).extend(self.times.keys().copied());
        (self.since, self.changed_at) = (Some(now), Some(now));
    }

    /// When the oldest change came; `None` if there is nothing to commit.
    pub(crate) fn since(&self) -> Option<Instant> {
        self.since
    }

    /// Whether changes have waited long enough, or no more come.
    pub(crate) fn is_due(&self, options: &IndexOptions, now: Instant) -> bool {
        let waited = |at: Instant| now.saturating_duration_since(at);
        self.since.is_some_and(|at| waited(at) >= options.commit_every)
            || self.changed_at.is_some_and(|at| waited(at) >= options.commit_when_quiet_for)
    }

    /// Whether no more may wait.
    pub(crate) fn is_full(&self, options: &IndexOptions) -> bool {
        self.messages.len() >= options.pending_messages_max
            || self.bytes + self.replaced.len() * REPLACED_BYTES >= options.pending_bytes_max
    }

    pub(crate) fn newest_first(&self) -> impl Iterator<Item = (&SearchHit, &PendingMessage)> {
        self.messages.iter().rev().map(|(hit, message)| (hit, &**message))
    }

    pub(crate) fn replaced(&self) -> &Arc<HashSet<MessageKey>> {
        &self.replaced
    }

    pub(crate) fn forgotten(&self) -> &BTreeSet<[u8; 16]> {
        &self.forgotten
    }

    pub(crate) fn positions(&self) -> &ShardPositions {
        &self.positions
    }

    /// Offers who is mentioned in the messages that a search covers.
    pub(crate) fn mentioned(&self, request: &SearchRequest<'_>, mentioned: &mut MentionedUsers) {
        for (hit, message) in self.newest_first() {
            for user in message.mentions.iter().filter(|_| request.covers(hit)) {
                mentioned.offer(hit.room, user);
            }
        }
    }

    /// Offers what matches, from new to old.
    pub(crate) fn search(&self, request: &SearchRequest<'_>, newest: &mut NewestHits) {
        for (hit, message) in self.messages.range(..request.before()).rev() {
            if hit.at_ms < request.oldest_ms() || newest.is_past(hit.at_ms) {
                return;
            }
            let matches = request.covers(hit)
                && request.user.is_none_or(|user| user == message.user)
                && request.has.iter().all(|kind| message.has.contains(kind))
                && message.has_words(&request.patterns);
            if matches {
                newest.offer(*hit);
            }
        }
    }
}

fn bytes(message: &PendingMessage) -> usize {
    let mentions: usize = message.mentions.iter().map(|user| size_of::<String>() + user.len()).sum();
    MESSAGE_BYTES + message.folded.len() + message.user.len() + mentions
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_position_that_moves_alone_neither_delays_nor_hastens_a_commit() {
        let (options, start) = (IndexOptions::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        let position = IndexPosition { copy: 0, place: 1, catch_up: None };
        let mut pending = PendingChanges::default();
        let change = PreparedChange::new(0, IndexChange::Removed { room: [1; 16], seq: 1 });
        pending.take(0, position, vec![change], at(0));
        pending.take(0, position, Vec::new(), at(3));
        assert_eq!([4, 5].map(|seconds| pending.is_due(&options, at(seconds))), [false, true]);

        pending.committed();
        pending.take(0, position, Vec::new(), at(10));
        assert_eq!([39, 40].map(|seconds| pending.is_due(&options, at(seconds))), [false, true]);
    }
}
