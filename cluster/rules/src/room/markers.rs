//! A member's read markers: that of the room, and those of threads, all in the member's row.
//!
//! A reply writes the rows of those whom it makes followers, and of no other follower: what is unread in a thread is
//! counted when somebody asks.
//!
//! Commands of formats before 9 come here too. They differ from what they did then only for rows with markers, which
//! only commands of format 9 begin.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{
    Extra, MemberRow, MemberState, ReadPrivacy, Switch, ThreadMark, ThreadMarker, UnreadCounts, table,
};

use super::member_rows::save_member;
use super::message::{self, FoundMessage};
use super::{MemberContext, receipts, threads};
use crate::command::{MarkerMove, Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// How many markers of threads a member keeps in one room.
pub const THREAD_MARKERS_MAX: usize = 50;
/// How many unfollowed threads of one room are remembered for a member. One more replaces the oldest.
pub(super) const UNFOLLOWED_THREADS_MAX: usize = 200;

/// What becomes of a member who has unfollowed a thread, when a message would make the member a follower.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfUnfollowed {
    StaysOut,
    /// The message mentions the member. Without a marker of the thread, reading the room would pass the mention.
    FollowsAgain,
}

/// Moves a marker of the sender.
pub(super) fn mark(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    moved: MarkerMove,
    reading: ReadPrivacy,
) -> Result<Reply, CommandStop> {
    let before = context.joined()?;
    let mut me = before.clone();
    let last_seq = context.room_row.last_seq;
    let moved = match moved {
        MarkerMove::All(seq) => MarkerMove::All(seq.min(last_seq)),
        MarkerMove::Room(seq) => MarkerMove::Room(seq.min(last_seq)),
        MarkerMove::Thread { root, seq } => MarkerMove::Thread { root, seq: seq.min(last_seq) },
        MarkerMove::Unread(_) | MarkerMove::Follow(_) | MarkerMove::Unfollow(_) => moved,
    };
    match moved {
        MarkerMove::All(seq) => read_all(scope, context, &mut me, seq)?,
        MarkerMove::Room(seq) => read_room(scope, context, &mut me, seq)?,
        MarkerMove::Thread { root, seq } => read_thread(scope, context, &mut me, root, seq)?,
        MarkerMove::Unread(seq) => unread(scope, context, &mut me, seq)?,
        MarkerMove::Follow(root) => {
            threads::root(scope, context, root)?.add_follower(scope, context)?;
            follow_from_marker(&mut me, root);
        }
        MarkerMove::Unfollow(root) => unfollow(scope, context, &mut me, root)?,
    }
    if me != *before {
        announce(scope, context, (context.user, &mut me), Some(moved));
    }
    if let (MarkerMove::All(seq) | MarkerMove::Room(seq), ReadPrivacy::Shown) = (moved, reading) {
        receipts::show(&mut me, seq);
    }
    receipts::save(scope, context, before, &me)?;
    Ok(Reply::Marked(counts(context, &me)))
}

/// Reads everything up to `seq`, which is in the log.
pub(super) fn read_all(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    seq: u64,
) -> Result<(), StorageError> {
    me.markers.threads.iter_mut().for_each(|thread| thread.read_seq = thread.read_seq.max(seq));
    read_room(scope, context, me, seq)
}

/// Moves the markers of the member of `context` forwards to where they are elsewhere, and tells the member's devices. The
/// caller saves the row.
pub(super) fn import(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    read_seq: u64,
    threads: &[ThreadMarker],
) -> Result<(), StorageError> {
    let before = me.clone();
    read_room(scope, context, me, read_seq)?;
    for thread in threads {
        let mut marker = *thread;
        if newest_reply(scope, context, marker.root)?.is_none_or(|newest| newest <= marker.read_seq) {
            marker.read_seq = marker.read_seq.max(me.read_seq);
        }
        if let Some(known) = me.markers.of_thread(marker.root) {
            marker.read_seq = marker.read_seq.max(known.read_seq);
        }
        if marker.follows == Switch::On {
            follow(me, marker.root, marker.read_seq);
        } else if marker.read_seq > me.read_seq {
            keep(me, marker);
        }
    }
    if *me != before {
        announce(scope, context, (context.user, me), None);
    }
    Ok(())
}

/// Moves the room's marker to the event that was logged last.
pub(super) fn read_room_to_end(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
) -> Result<(), StorageError> {
    let room_row = &context.room_row;
    advance(scope, context, me, room_row.last_seq, (room_row.messages, room_row.messages_in_threads))
}

/// Moves the sender's markers for the message that was logged last, which stands where its content says.
/// `had_unread`: whether a message may have been unread behind the room's marker before it.
pub(super) fn sent(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    (extra, had_unread): (&Extra, bool),
) -> Result<(), CommandStop> {
    let seq = context.room_row.last_seq;
    if let Some(thread) = extra.thread {
        let before = me.markers.of_thread(thread.root).map_or(me.read_seq, |marker| marker.read_seq);
        follow(me, thread.root, if extra.keeps_unread { before } else { seq });
    }
    // With nothing to pass over, the marker moves in any case: so the counters stay exact.
    if extra.reads_room() || !had_unread {
        read_room_to_end(scope, context, me)?;
    } else {
        me.markers.inexact_through = seq;
    }
    let Some(root) = extra.thread.map(|thread| thread.root) else { return Ok(()) };
    let moved = (!extra.keeps_unread).then_some(MarkerMove::Thread { root, seq });
    announce(scope, context, (context.user, me), moved);
    add_followers_of_reply(scope, context, extra)
}

/// The same for a message that a server key has sent in the member's name. It marks no other message as read.
pub(super) fn sent_by_key(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    (extra, had_unread): (Option<&Extra>, bool),
) -> Result<(), CommandStop> {
    if had_unread {
        me.markers.inexact_through = context.room_row.last_seq;
    } else {
        read_room_to_end(scope, context, me)?;
    }
    let Some(extra) = extra else { return Ok(()) };
    if let Some(thread) = extra.thread
        && me.markers.has_unfollowed(thread.root)
    {
        follow_from_marker(me, thread.root);
        announce(scope, context, (context.user, me), None);
    }
    add_followers_of_reply(scope, context, extra)
}

/// Has those follow a thread whom a reply in it concerns.
pub(super) fn add_followers_of_reply(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    extra: &Extra,
) -> Result<(), CommandStop> {
    let Some(root) = extra.thread.map(|thread| thread.root) else { return Ok(()) };
    add_followers(scope, context, root, &extra.mentions.users, IfUnfollowed::FollowsAgain)?;
    let author = match message::find(scope, context.room, root)? {
        FoundMessage::Message(message) => Some(message.user),
        FoundMessage::Tombstone { .. } => None,
    };
    // Whatever is said in a room of two is said to the other one.
    let pair = context.room_row.pair.clone().into_iter().flat_map(<[UserId; 2]>::from);
    let users: Vec<UserId> = author.into_iter().chain(pair).collect();
    Ok(add_followers(scope, context, root, &users, IfUnfollowed::StaysOut)?)
}

/// Has those of these users follow a thread who are members, and do not yet. The sender is left out.
pub(super) fn add_followers(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    root: u64,
    users: &[UserId],
    if_unfollowed: IfUnfollowed,
) -> Result<(), StorageError> {
    for user in users.iter().filter(|user| *user != context.user) {
        let is_new = |row: &MemberRow| {
            let follows = row.markers.of_thread(root).is_some_and(|thread| thread.follows == Switch::On);
            let stays_out = if_unfollowed == IfUnfollowed::StaysOut && row.markers.has_unfollowed(root);
            row.state == MemberState::Joined && !follows && !stays_out
        };
        let Some(mut row) = context.other(scope, user)?.filter(is_new) else { continue };
        follow_from_marker(&mut row, root);
        announce(scope, context, (user, &mut row), None);
        save_member(scope, context.room, user, &row)?;
    }
    Ok(())
}

fn read_room(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    seq: u64,
) -> Result<(), StorageError> {
    if seq <= me.read_seq {
        return Ok(());
    }
    let counters =
        counters_at(scope, context, seq)?.unwrap_or((me.read_messages, me.read_messages_in_threads));
    advance(scope, context, me, seq, counters)
}

/// Moves the room's marker forwards, and with it those of threads in which it passes no reply.
fn advance(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    seq: u64,
    (messages, in_threads): (u64, u64),
) -> Result<(), StorageError> {
    me.markers.drop_expired(&context.room_row);
    me.markers.threads.retain(|thread| thread.follows == Switch::On || thread.read_seq > seq);
    let passes_replies = in_threads != me.read_messages_in_threads || me.is_before_live(&context.room_row);
    for thread in me.markers.threads.iter_mut().filter(|thread| thread.read_seq < seq) {
        let is_read = if passes_replies {
            newest_reply(scope, context, thread.root)?.is_none_or(|newest| newest <= thread.read_seq)
        } else {
            thread.read_seq >= me.read_seq
        };
        if is_read {
            thread.read_seq = seq;
        }
    }
    (me.read_seq, me.read_messages, me.read_messages_in_threads) = (seq, messages, in_threads);
    me.mentions.retain(|mention| *mention > seq);
    if me.markers.inexact_through <= seq {
        me.markers.inexact_through = 0;
    }
    Ok(())
}

fn read_thread(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    root: u64,
    seq: u64,
) -> Result<(), CommandStop> {
    // What is left of such a thread is read with the room.
    if root <= context.room_row.retention.expired.through {
        return Ok(());
    }
    let Some(newest) = newest_reply(scope, context, root)? else {
        return match message::find(scope, context.room, root)? {
            FoundMessage::Message(message) if message.extra.thread.is_none() => Ok(()),
            FoundMessage::Tombstone { thread: None } => Ok(()),
            FoundMessage::Message(_) | FoundMessage::Tombstone { .. } => Err(Refusal::NoThread.into()),
        };
    };
    let seq = if seq >= newest { seq.max(me.read_seq) } else { seq };
    match me.markers.threads.iter_mut().find(|thread| thread.root == root) {
        Some(thread) => thread.read_seq = thread.read_seq.max(seq),
        None if seq > me.read_seq => keep(me, ThreadMarker { root, read_seq: seq, follows: Switch::Off }),
        None => {}
    }
    Ok(())
}

/// Moves the marker that reads the message at `seq` back to before it.
fn unread(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    seq: u64,
) -> Result<(), CommandStop> {
    let message = message::find_alive(scope, context.room, seq)?;
    let (before, expired) = (seq.saturating_sub(1), context.room_row.retention.expired);
    if let Some(root) = message.extra.only_thread().filter(|root| *root > expired.through) {
        let read_seq = me.markers.of_thread(root).map_or(me.read_seq, |thread| thread.read_seq);
        follow(me, root, read_seq.min(before));
        return Ok(());
    }
    if before < me.read_seq {
        me.markers.inexact_through = me.markers.inexact_through.max(me.read_seq);
        me.read_seq = before;
        (me.read_messages, me.read_messages_in_threads) =
            counters_at(scope, context, before)?.unwrap_or((expired.messages, expired.messages_in_threads));
    }
    for thread in me.markers.threads.iter_mut().filter(|thread| thread.follows == Switch::Off) {
        thread.read_seq = thread.read_seq.min(before);
    }
    me.markers.threads.retain(|thread| thread.follows == Switch::On || thread.read_seq > me.read_seq);
    Ok(())
}

/// Reads a thread to its end, and remembers that the member does not want to follow it.
fn unfollow(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    me: &mut MemberRow,
    root: u64,
) -> Result<(), CommandStop> {
    // Such a thread takes no more replies.
    if root <= context.room_row.retention.expired.through || me.markers.has_unfollowed(root) {
        return Ok(());
    }
    read_thread(scope, context, me, root, context.room_row.last_seq)?;
    threads::remove_follower(scope, context, root)?;
    let markers = &mut me.markers;
    if let Some(thread) = markers.threads.iter_mut().find(|thread| thread.root == root) {
        thread.follows = Switch::Off;
    }
    markers.threads.retain(|thread| thread.follows == Switch::On || thread.read_seq > me.read_seq);
    markers.unfollowed.push(root);
    if markers.unfollowed.len() > UNFOLLOWED_THREADS_MAX {
        markers.unfollowed.remove(0);
    }
    Ok(())
}

/// Follows a thread. What is unread in it stays so.
fn follow_from_marker(me: &mut MemberRow, root: u64) {
    let read_seq = me.markers.of_thread(root).map_or(me.read_seq, |thread| thread.read_seq);
    follow(me, root, read_seq);
}

fn follow(me: &mut MemberRow, root: u64, read_seq: u64) {
    me.markers.unfollowed.retain(|unfollowed| *unfollowed != root);
    keep(me, ThreadMarker { root, read_seq, follows: Switch::On });
}

/// Stores a marker as the newest. If there are too many, the oldest goes, first of threads that are not followed.
fn keep(me: &mut MemberRow, marker: ThreadMarker) {
    let threads = &mut me.markers.threads;
    threads.retain(|thread| thread.root != marker.root);
    threads.push(marker);
    if threads.len() > THREAD_MARKERS_MAX {
        let oldest = threads.iter().position(|thread| thread.follows == Switch::Off);
        threads.remove(oldest.unwrap_or(0));
    }
}

/// Tells a member's devices of changed markers. The caller saves the row.
fn announce(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    (user, row): (&UserId, &mut MemberRow),
    moved: Option<MarkerMove>,
) {
    row.markers.version += 1;
    scope.tell(ShardEvent::Marked {
        user: user.clone(),
        room: *context.room,
        moved,
        counts: counts(context, row),
    });
}

fn counts(context: &MemberContext<'_>, row: &MemberRow) -> Option<Box<UnreadCounts>> {
    row.has_read_all(&context.room_row).then(|| Box::new(row.counters(&context.room_row)))
}

/// How many messages the room had at an event, and how many of them only in threads. `None`: the event is gone.
fn counters_at(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
) -> Result<Option<(u64, u64)>, StorageError> {
    let event = scope.rows.load(table::ROOM_LOG, (context.room, seq))?;
    Ok(event.map(|event| (event.messages, event.messages_in_threads)))
}

/// The seq at which the newest reply of a thread came: its own, or that of its end.
fn newest_reply(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    root: u64,
) -> Result<Option<u64>, StorageError> {
    Ok(message::annotations(scope, context.room, root)?.thread.map(ThreadMark::news_seq))
}
