//! Reads of what may be unread for a member: messages without their words.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{EventBody, EventRow, Everybody, MemberRow, RoomRow, Row, ThreadMark, table};
use madang_storage::{Direction, KeyRange, RoomPageLimit};
use serde::{Deserialize, Serialize};

use super::local::{LocalReader, odd_key};
use super::query::FEW_ROWS;
use super::read_table::reads;
use crate::error::ClusterError;

/// A live reply is found at its end, unless a marker has passed so many later replies while it was being written.
const PASSED_REPLIES_MAX: usize = 20;
/// So many deleted replies are passed over in search of a thread's newest one.
const DELETED_REPLIES_MAX: usize = 200;

/// A message that can be unread for a user: neither deleted, nor imported, nor the user's own, nor live without words yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CountableMessage {
    /// Its seq, or that of its end if it counts at its end.
    pub seq: u64,
    /// Who wrote it.
    pub by: UserId,
    /// The root of its thread, if it stands only there.
    pub thread: Option<u64>,
    /// Whether it mentions the user, by name or with everybody.
    pub mentions_user: bool,
}

/// Where to look for such messages. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CountedPart {
    /// In a part of the log.
    #[serde(rename = "1")]
    Log {
        /// Behind this seq.
        after: u64,
        /// So many events.
        events: usize,
        /// Nothing is returned if they have more bytes.
        bytes_max: usize,
    },
    /// Among the replies of threads.
    #[serde(rename = "2")]
    Threads {
        /// Each thread's root, and the seq behind which to look.
        threads: Vec<(u64, u64)>,
        /// Up to this seq.
        through: u64,
        /// Among the first so many replies of each.
        replies_max: usize,
    },
    /// At these seqs.
    #[serde(rename = "3")]
    At(Vec<u64>),
}

/// The newest reply of a thread, deleted or not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewestReply {
    /// Seq of the thread's root.
    pub root: u64,
    /// Its own seq.
    pub seq: u64,
    /// When it was sent, milliseconds since the epoch.
    pub at_ms: u64,
}

reads! {
    UnreadQuery => UnreadResponse;

    /// The messages in a part of a room that can be unread for a user. `None`: the part has too many bytes.
    pub fn countable_messages(room: &RoomId, user: &UserId, part: CountedPart)
        -> Option<Vec<CountableMessage>>,
        wire: "1" Messages(room: RoomId, user: UserId, part: CountedPart) => "1" Messages,
        scope: of_room(room),
        many_rows: !matches!(part, CountedPart::Log { events, .. } if *events <= FEW_ROWS),
        read: |local| countable_messages(local, room, user, part);

    /// The newest replies of those of these threads that are still there.
    pub fn newest_replies(room: &RoomId, roots: Vec<u64>) -> Vec<NewestReply>,
        wire: "2" NewestReplies(room: RoomId, roots: Vec<u64>) => "2" NewestReplies,
        scope: of_room(room), many_rows: true,
        read: |local| local.newest_replies(room, roots);

    /// These rooms without those in which the user is a member who follows no thread.
    pub fn rooms_with_threads(user: &UserId, rooms: Vec<RoomId>) -> Vec<RoomId>,
        wire: "211" WithThreads(user: UserId, rooms: Vec<RoomId>) => "211" WithThreads,
        scope: of_rooms(rooms), many_rows: rooms.len() > FEW_ROWS,
        read: |local| rooms_with_threads(local, user, rooms);

    /// For each of these rooms its row and that of the user, if both exist.
    pub fn memberships(user: &UserId, rooms: Vec<RoomId>) -> Vec<Option<(RoomRow, MemberRow)>>,
        wire: "212" Memberships(user: UserId, rooms: Vec<RoomId>) => "212" Memberships,
        scope: of_rooms(rooms), many_rows: 2 * rooms.len() > FEW_ROWS,
        read: |local| memberships(local, user, rooms);
}

fn memberships(
    local: &LocalReader,
    user: &UserId,
    rooms: &[RoomId],
) -> Result<Vec<Option<(RoomRow, MemberRow)>>, ClusterError> {
    let heads = local.load_all(table::ROOM, rooms)?;
    let rows = local.load_all(table::MEMBER, rooms.iter().map(|room| (room, user)))?;
    Ok(heads.into_iter().zip(rows).map(|(head, row)| head.zip(row)).collect())
}

fn rooms_with_threads(
    local: &LocalReader,
    user: &UserId,
    rooms: &[RoomId],
) -> Result<Vec<RoomId>, ClusterError> {
    let rows = local.load_all(table::MEMBER, rooms.iter().map(|room| (room, user)))?;
    let kept = rooms
        .iter()
        .zip(rows)
        .filter(|(_, row)| row.as_ref().is_none_or(|row| !row.markers.threads.is_empty()));
    Ok(kept.map(|(room, _)| *room).collect())
}

fn countable_messages(
    local: &LocalReader,
    room: &RoomId,
    user: &UserId,
    part: &CountedPart,
) -> Result<Option<Vec<CountableMessage>>, ClusterError> {
    match part {
        CountedPart::Log { after, events, bytes_max } => {
            local.countable_in_log(room, user, *after, RoomPageLimit { items: *events, bytes: *bytes_max })
        }
        CountedPart::Threads { threads, through, replies_max } => {
            local.countable_in_threads(room, user, threads, (*through, *replies_max)).map(Some)
        }
        CountedPart::At(seqs) => local.countable_at(room, user, seqs).map(Some),
    }
}

impl LocalReader {
    fn countable_in_log(
        &self,
        room: &RoomId,
        user: &UserId,
        after: u64,
        limit: RoomPageLimit,
    ) -> Result<Option<Vec<CountableMessage>>, ClusterError> {
        let ((shard, generation), items) = (self.room_logs(), limit.items);
        let page = self.state().store().page_after(shard, generation, *room, after, limit)?;
        self.check_rows_are_here()?;
        if page.more && page.events.len() < items {
            return Ok(None);
        }
        let mut found = Vec::new();
        // Retention may have removed the first ones, so that later ones took their place.
        for (seq, bytes) in page.events.iter().filter(|(seq, _)| seq - after <= items as u64) {
            let row = EventRow::decode(bytes)?;
            if let EventBody::Edited { target, now: Some(now), .. } = &row.body {
                if now.live.is_some() {
                    let message = self.event_row(room, *target)?;
                    let message = message.and_then(|message| countable(*target, message, user));
                    found.extend(message.filter(|message| message.seq == *seq));
                }
            } else {
                found.extend(countable(*seq, row, user).filter(|message| message.seq == *seq));
            }
        }
        Ok(Some(found))
    }

    fn countable_in_threads(
        &self,
        room: &RoomId,
        user: &UserId,
        threads: &[(u64, u64)],
        (through, replies_max): (u64, usize),
    ) -> Result<Vec<CountableMessage>, ClusterError> {
        let roots: Vec<u64> = threads.iter().map(|(root, _)| *root).collect();
        let mut found = Vec::new();
        for ((root, after), mark) in threads.iter().zip(self.thread_marks(room, &roots)?) {
            let Some(mark) = mark.filter(|mark| mark.news_seq() > *after) else { continue };
            let behind =
                |seq: u64| self.state().key(table::THREAD, &(room, *root, seq.saturating_add(1)).key_bytes());
            let replies = |from: u64, to: u64, direction: Direction, limit: usize| {
                self.walk(&KeyRange { from: behind(from), to: behind(to) }, direction, limit, |key, _| {
                    seq_of(key)
                })
            };
            let mut seqs = replies(*after, through, Direction::Ascending, replies_max)?;
            if mark.live_end_seq > *after {
                seqs.extend(replies(0, *after, Direction::Descending, PASSED_REPLIES_MAX)?);
            }
            let messages = self.countable_at(room, user, &seqs)?.into_iter();
            found.extend(messages.filter(|message| message.seq > *after && message.seq <= through));
        }
        Ok(found)
    }

    fn countable_at(
        &self,
        room: &RoomId,
        user: &UserId,
        seqs: &[u64],
    ) -> Result<Vec<CountableMessage>, ClusterError> {
        let keys = seqs.iter().map(|seq| (room, *seq));
        let rows = self.load_all(table::ROOM_LOG, keys)?;
        Ok(seqs.iter().zip(rows).filter_map(|(seq, row)| countable(*seq, row?, user)).collect())
    }

    fn newest_replies(&self, room: &RoomId, roots: &[u64]) -> Result<Vec<NewestReply>, ClusterError> {
        let mut found = Vec::new();
        for (root, mark) in roots.iter().zip(self.thread_marks(room, roots)?) {
            let Some(mark) = mark.filter(|mark| mark.deleted < mark.replies) else { continue };
            found.extend(self.newest_reply(room, *root, mark.last_seq)?);
        }
        Ok(found)
    }

    /// The newest reply that is not deleted. If too many are, one of them stands for it.
    fn newest_reply(
        &self,
        room: &RoomId,
        root: u64,
        mut seq: u64,
    ) -> Result<Option<NewestReply>, ClusterError> {
        let key = |seq: u64| self.state().key(table::THREAD, &(room, root, seq).key_bytes());
        for passed in 0.. {
            let Some(row) = self.event_row(room, seq)? else { break };
            if matches!(row.body, EventBody::Message { .. }) || passed == DELETED_REPLIES_MAX {
                return Ok(Some(NewestReply { root, seq, at_ms: row.at_ms }));
            }
            let older = KeyRange { from: key(0), to: key(seq) };
            let Some(before) = self.walk(&older, Direction::Descending, 1, |key, _| seq_of(key))?.pop()
            else {
                break;
            };
            seq = before;
        }
        Ok(None)
    }

    fn thread_marks(&self, room: &RoomId, roots: &[u64]) -> Result<Vec<Option<ThreadMark>>, ClusterError> {
        let keys = roots.iter().map(|root| (room, *root));
        let rows = self.load_all(table::ANNOTATIONS, keys)?;
        Ok(rows.into_iter().map(|row| row?.thread).collect())
    }
}

fn seq_of(key: &[u8]) -> Result<u64, StorageError> {
    key.last_chunk().map(|seq| u64::from_be_bytes(*seq)).ok_or_else(|| odd_key(key))
}

fn countable(seq: u64, row: EventRow, user: &UserId) -> Option<CountableMessage> {
    let EventBody::Message { text, extra, .. } = &row.body else { return None };
    let has_no_words = extra
        .as_ref()
        .is_some_and(|extra| extra.counts_at_end && (extra.is_being_written() || text.is_empty()));
    if row.user == *user || row.body.is_never_unread() || has_no_words {
        return None;
    }
    let seq = extra.as_ref().map_or(seq, |extra| extra.news_seq(seq));
    let thread = extra.as_ref().and_then(|extra| extra.only_thread());
    let mentions = extra.as_ref().map(|extra| &extra.mentions);
    let mentions_user =
        mentions.is_some_and(|named| named.everybody == Everybody::Yes || named.users.contains(user));
    Some(CountableMessage { seq, by: row.user, thread, mentions_user })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reads::reader::{Query, QueryResponse};

    fn hex(value: &impl Serialize) -> String {
        madang_model::msgpack::to_vec(value).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
    }

    #[test]
    fn queries_and_responses_keep_their_bytes() {
        let (room, id) = (RoomId([1; 16]), format!("c410{}", "01".repeat(16)));
        let by = UserId::parse("jun").unwrap();
        for (part, golden) in [
            (CountedPart::Log { after: 1, events: 2, bytes_max: 3 }, "81a13193010203"),
            (
                CountedPart::Threads { threads: vec![(1, 2)], through: 3, replies_max: 4 },
                "81a13293919201020304",
            ),
            (CountedPart::At(vec![1]), "81a1339101"),
        ] {
            let query = Query::Unread(UnreadQuery::Messages(room, by.clone(), part));
            assert_eq!(hex(&query), format!("81a331313281a13193{id}a36a756e{golden}"));
        }
        assert_eq!(hex(&UnreadQuery::NewestReplies(room, vec![1])), format!("81a13292{id}9101"));
        assert_eq!(
            hex(&UnreadQuery::Memberships(by.clone(), vec![room])),
            format!("81a332313292a36a756e91{id}")
        );
        assert_eq!(hex(&UnreadResponse::Memberships(vec![None])), "81a332313291c0");
        let message = CountableMessage { seq: 2, by, thread: Some(1), mentions_user: true };
        let response = QueryResponse::Unread(UnreadResponse::Messages(Some(vec![message])));
        assert_eq!(hex(&response), "81a331313281a131919402a36a756e01c3");
        let newest = UnreadResponse::NewestReplies(vec![NewestReply { root: 1, seq: 2, at_ms: 3 }]);
        assert_eq!(hex(&newest), "81a1329193010203");
    }
}
