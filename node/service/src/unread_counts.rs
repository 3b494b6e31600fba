//! The one place where the unread messages of a room and its threads are counted.
//!
//! The rows' counters cost nothing, but know nothing of deletions, blocks and the markers of threads. Where one of
//! these may matter, the messages behind the markers are looked at, up to a bound.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use madang_cluster::{CountableMessage, CountedPart, ShardReader};
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Blocked, MemberRow, MemberState, RoomRow, UnreadCounts};
use madang_rules::room::{EVERYBODY_MENTIONS_MAX, UNREAD_MENTIONS_MAX};

use crate::error::ServiceError;
use crate::readers::ShardReaders;

/// With more events behind the room's marker, or more bytes of them, the counters count.
const EVENTS_MAX: usize = 1_000;
const BYTES_MAX: usize = 1024 * 1024;
/// They also count once one operation has looked at so many events, in all rooms together.
const ALL_EVENTS_MAX: usize = 50_000;
/// Of a followed thread, so many replies behind its marker are looked at.
const REPLIES_MAX: usize = 100;
/// Blocks that are read at once.
const BLOCKS_AT_ONCE: usize = 1_000;

impl ShardReaders {
    /// What is unread for the member with this row, as of the room's row.
    pub(crate) async fn count_unread(
        &self,
        user: &UserId,
        room: &RoomId,
        head: &RoomRow,
        row: &MemberRow,
    ) -> Result<UnreadCounts, ServiceError> {
        let mut counts = row.counters(head);
        if row.state == MemberState::Invited {
            return Ok(UnreadCounts { unread: 0, mentions: 0, unread_in_threads: 0, ..counts });
        }
        if row.has_read_all(head) || !self.supports(Since::ThreadMarkers) {
            return Ok(counts);
        }
        let mut row = row.clone();
        row.markers.drop_expired(head);
        let (reader, blocked) = (self.of_room(room).await?, self.blocked_by(user).await?);
        let count = RoomCount {
            reader,
            room,
            user,
            head,
            row: &row,
            blocked: &blocked,
            events_counted: &self.events_counted,
        };
        let mut replies = count.in_followed_threads(&counts).await?;
        let is_followed = |message: &CountableMessage| {
            counts.threads.iter().any(|thread| Some(thread.root) == message.thread)
        };
        if let Some(mut others) = count.behind_room_marker(&counts).await? {
            others.retain(|message| !is_followed(message));
            (counts.unread, counts.mentions, counts.unread_in_threads) = (0, 0, 0);
            others.iter().chain(&replies).for_each(|message| add(&mut counts, message));
        } else {
            if let Some(mentions) = count.listed_mentions().await? {
                counts.mentions = mentions.iter().filter(|message| !is_followed(message)).count() as u64;
            }
            // The counters have all that is behind the room's marker.
            let is_counted = |reply: &&CountableMessage| reply.seq > row.read_seq;
            counts.mentions +=
                replies.iter().filter(is_counted).filter(|reply| reply.mentions_user).count() as u64;
            replies.iter().filter(|reply| !is_counted(reply)).for_each(|reply| add(&mut counts, reply));
        }
        for thread in &mut counts.threads {
            for reply in replies.extract_if(.., |reply| reply.thread == Some(thread.root)) {
                thread.unread += 1;
                thread.mentions += u64::from(reply.mentions_user);
                counts.read_seq = counts.read_seq.min(reply.seq.saturating_sub(1));
            }
        }
        Ok(counts)
    }

    /// Whom a user blocks. Read once for the first user who is asked for.
    pub(crate) async fn blocked_by(&self, user: &UserId) -> Result<Arc<BTreeSet<UserId>>, ServiceError> {
        let read = || async { Ok::<_, ServiceError>((user.clone(), self.read_blocked(user).await?)) };
        let (first, blocked) = self.blocked.get_or_try_init(read).await?;
        if first == user { Ok(Arc::clone(blocked)) } else { self.read_blocked(user).await }
    }

    async fn read_blocked(&self, user: &UserId) -> Result<Arc<BTreeSet<UserId>>, ServiceError> {
        let reader = self.of_user(user).await?;
        let in_force = reader.people(user).await?.map_or(0, |people| u64::from(people.blocks));
        let (mut blocked, mut after) = (BTreeSet::new(), None);
        while (blocked.len() as u64) < in_force {
            let page = reader.blocks(user, after.as_ref(), BLOCKS_AT_ONCE).await?;
            let Some((last, _)) = page.last() else { break };
            after = Some(last.clone());
            blocked.extend(
                page.into_iter().filter(|(_, row)| row.blocked == Blocked::Yes).map(|(other, _)| other),
            );
        }
        Ok(Arc::new(blocked))
    }
}

fn add(counts: &mut UnreadCounts, message: &CountableMessage) {
    counts.unread += 1;
    counts.mentions += u64::from(message.mentions_user);
    counts.unread_in_threads += u64::from(message.thread.is_some());
}

/// Finds the unread messages of one member of a room.
struct RoomCount<'a> {
    reader: &'a ShardReader,
    room: &'a RoomId,
    user: &'a UserId,
    head: &'a RoomRow,
    row: &'a MemberRow,
    blocked: &'a BTreeSet<UserId>,
    events_counted: &'a AtomicUsize,
}

impl RoomCount<'_> {
    async fn in_followed_threads(
        &self,
        counters: &UnreadCounts,
    ) -> Result<Vec<CountableMessage>, ServiceError> {
        let threads = counters.threads.iter().map(|thread| (thread.root, thread.read_seq));
        let may_have_replies =
            |(_, read_seq): &(u64, u64)| counters.unread_in_threads > 0 || *read_seq < self.row.read_seq;
        let threads: Vec<(u64, u64)> = threads.filter(may_have_replies).collect();
        if threads.is_empty() {
            return Ok(Vec::new());
        }
        let part = CountedPart::Threads { threads, through: self.head.last_seq, replies_max: REPLIES_MAX };
        let mut replies = self.unread(part).await?.unwrap_or_default();
        replies.retain(|reply| reply.thread.is_some());
        Ok(replies)
    }

    /// `None`: the counters count, because they are exact, or because too much is there.
    async fn behind_room_marker(
        &self,
        counters: &UnreadCounts,
    ) -> Result<Option<Vec<CountableMessage>>, ServiceError> {
        let after = self.row.read_seq.max(self.head.retention.expired.through);
        let events = self.head.last_seq.saturating_sub(after);
        let markers = &self.row.markers;
        // A deletion and an edit are events that are no messages.
        let is_exact = events == counters.unread
            && self.blocked.is_empty()
            && markers.inexact_through == 0
            && (markers.threads.is_empty() || counters.unread_in_threads == 0)
            && self.row.mentions.len() < UNREAD_MENTIONS_MAX
            && self.head.calls.iter().filter(|seq| **seq > after).count() < EVERYBODY_MENTIONS_MAX;
        match usize::try_from(events) {
            Ok(events) if counters.unread > 0 && !is_exact && events <= EVENTS_MAX => {
                if self.events_counted.fetch_add(events, Ordering::Relaxed) >= ALL_EVENTS_MAX {
                    return Ok(None);
                }
                self.unread(CountedPart::Log { after, events, bytes_max: BYTES_MAX }).await
            }
            _ => Ok(None),
        }
    }

    /// Those of the mentions that the rows list which are unread. `None`: all are.
    async fn listed_mentions(&self) -> Result<Option<Vec<CountableMessage>>, ServiceError> {
        let markers = &self.row.markers;
        let listed = self.row.mentions.iter().chain(&self.head.calls).copied();
        let seqs: BTreeSet<u64> = listed.filter(|seq| *seq > self.row.read_seq).collect();
        if seqs.is_empty()
            || (self.blocked.is_empty() && markers.threads.is_empty() && markers.inexact_through == 0)
        {
            return Ok(None);
        }
        self.unread(CountedPart::At(seqs.into_iter().collect())).await
    }

    async fn unread(&self, part: CountedPart) -> Result<Option<Vec<CountableMessage>>, ServiceError> {
        let mut found = self.reader.countable_messages(self.room, self.user, part).await?;
        if let Some(found) = &mut found {
            found.retain(|message| {
                !self.blocked.contains(&message.by) && !self.row.has_read(message.seq, message.thread)
            });
        }
        Ok(found)
    }
}
