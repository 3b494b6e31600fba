//! Threads: replies to a root message, in the same log.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{AnnotationsRow, DeletedReply, Feature, InThread, ThreadMark, table};

use super::MemberContext;
use super::message::FoundMessage;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;
use crate::room::message;

/// How many members can ask to follow one thread. Those who only write in it do not count.
pub(super) const THREAD_FOLLOWERS_MAX: usize = 200;

/// A message that is the root of a thread, or may become one.
pub(super) struct Root {
    seq: u64,
    overlay: AnnotationsRow,
}

/// What the deletion of a reply does to the counts at its root.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplyCount {
    /// Nothing, as in the commands before format 13.
    Kept,
    Updated,
}

/// The root at `seq`. A message within a thread cannot be a root. A deleted message keeps an existing thread,
/// but cannot start one.
pub(super) fn root(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
) -> Result<Root, CommandStop> {
    context.has(Feature::Threads)?;
    let found = message::find(scope, context.room, seq)?;
    let overlay = message::annotations(scope, context.room, seq)?;
    match found {
        FoundMessage::Message(message) if message.extra.thread.is_none() => {}
        FoundMessage::Tombstone { thread: None } if overlay.thread.is_some() => {}
        FoundMessage::Tombstone { thread: None } => return Err(Refusal::MessageGone.into()),
        FoundMessage::Message(_) | FoundMessage::Tombstone { .. } => return Err(Refusal::NoThread.into()),
    }
    Ok(Root { seq, overlay })
}

/// The root at `seq` for an import, which may also be deleted, or in a room that has switched threads off.
pub(super) fn imported_root(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
) -> Result<Option<Root>, CommandStop> {
    let is_root = match message::find_kept(scope, room, seq)? {
        Some(FoundMessage::Message(message)) => message.extra.thread.is_none(),
        Some(FoundMessage::Tombstone { thread }) => thread.is_none(),
        None => false,
    };
    if !is_root {
        return Ok(None);
    }
    Ok(Some(Root { seq, overlay: message::annotations(scope, room, seq)? }))
}

/// Notes that the event at `seq` ends a live reply.
pub(super) fn note_live_end(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    root: u64,
    seq: u64,
) -> Result<LogChange, StorageError> {
    let mut overlay = message::annotations(scope, room, root)?;
    overlay.thread = overlay.thread.map(|thread| ThreadMark { live_end_seq: seq, ..thread });
    message::save_annotations(scope, room, root, overlay, None)
}

/// Counts a deleted reply, unless retention has removed the root.
pub(super) fn count_deleted(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    root: u64,
) -> Result<Option<(DeletedReply, LogChange)>, StorageError> {
    let mut overlay = message::annotations(scope, room, root)?;
    let Some(thread) = &mut overlay.thread else { return Ok(None) };
    thread.deleted += 1;
    let reply = DeletedReply { root, deleted: thread.deleted };
    Ok(Some((reply, message::save_annotations(scope, room, root, overlay, None)?)))
}

/// Takes the sender off the list of those who have asked to follow a thread.
pub(super) fn remove_follower(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    root: u64,
) -> Result<(), StorageError> {
    let mut overlay = message::annotations(scope, context.room, root)?;
    if overlay.followers.contains(context.user) {
        overlay.followers.retain(|follower| follower != context.user);
        message::save_annotations(scope, context.room, root, overlay, None)?;
    }
    Ok(())
}

impl Root {
    /// Lists the sender among those who have asked to follow the thread. In a full list, former members make way.
    pub(super) fn add_follower(
        mut self,
        scope: &mut CommandScope<'_, '_>,
        context: &MemberContext<'_>,
    ) -> Result<(), CommandStop> {
        let followers = &mut self.overlay.followers;
        if followers.contains(context.user) {
            return Ok(());
        }
        if followers.len() >= THREAD_FOLLOWERS_MAX {
            for follower in std::mem::take(followers) {
                if context.other(scope, &follower)?.is_some() {
                    followers.push(follower);
                }
            }
        }
        if followers.len() >= THREAD_FOLLOWERS_MAX {
            let what = "followers of this thread".to_owned();
            return Err(Refusal::TooMany { what, max: THREAD_FOLLOWERS_MAX as u64 }.into());
        }
        followers.push(context.user.clone());
        message::save_annotations(scope, context.room, self.seq, self.overlay, None)?;
        Ok(())
    }

    /// Adds the reply at `seq`.
    pub(super) fn grow(
        mut self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        seq: u64,
    ) -> Result<(InThread, LogChange), StorageError> {
        let number = self.overlay.thread.map_or(1, |thread| thread.replies + 1);
        let (live_end_seq, deleted) =
            self.overlay.thread.map_or((0, 0), |thread| (thread.live_end_seq, thread.deleted));
        self.overlay.thread = Some(ThreadMark { replies: number, last_seq: seq, live_end_seq, deleted });
        scope.rows.mark(table::THREAD, (room, self.seq, seq));
        let change = message::save_annotations(scope, room, self.seq, self.overlay, None)?;
        Ok((InThread { root: self.seq, number }, change))
    }
}
