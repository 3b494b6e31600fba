//! The handlers of read markers, unread counts and followed threads.

use madang_model::row::{ThreadCounts, UnreadCounts};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::messages::reading::{
    FollowedThread, FollowedThreads, FollowedThreadsPage, MarkRead, ReadMark, ReadScope, ThreadReadMark,
};
use madang_protocol::people::Unread;
use madang_rules::command::MarkerMove;
use madang_service::service::caller::Caller;
use madang_service::service::{FollowedThreadView, ServiceError};

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn mark_read(
    operations: &Operations,
    caller: &Caller,
    ask: MarkRead,
) -> Result<ReadMark, ServiceError> {
    let moved = match (ask.thread, ask.scope) {
        (Some(root), _) => MarkerMove::Thread { root, seq: ask.seq },
        (None, Some(ReadScope::Room)) => MarkerMove::Room(ask.seq),
        (None, Some(ReadScope::All) | None) => MarkerMove::All(ask.seq),
    };
    Ok(read_mark(operations.service.mark(caller, ask.room, moved).await?))
}

pub(super) async fn mark_unread(
    operations: &Operations,
    caller: &Caller,
    ask: AtMessage,
) -> Result<ReadMark, ServiceError> {
    Ok(read_mark(operations.service.mark(caller, ask.room, MarkerMove::Unread(ask.seq)).await?))
}

pub(super) async fn threads(
    operations: &Operations,
    caller: &Caller,
    ask: FollowedThreadsPage,
) -> Result<FollowedThreads, ServiceError> {
    let items = page_items(Operation::Threads, ask.limit);
    let page = operations.service.threads(caller, items, ask.next.as_deref()).await?;
    let thread = |FollowedThreadView { root, last, counts }| FollowedThread {
        root: responses::event(&root),
        last: responses::event(&last),
        unread: counts.unread,
        mentions: counts.mentions,
    };
    let threads = page.threads.into_iter().map(thread).collect();
    Ok(FollowedThreads {
        threads,
        next: page.next,
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    })
}

pub(super) async fn unread(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<Unread, ServiceError> {
    let totals = operations.service.unread(caller).await?;
    Ok(Unread {
        rooms: totals.rooms,
        unread: totals.unread,
        mentions: totals.mentions,
        unread_in_threads: totals.unread_in_threads,
        threads: totals.threads,
        stale: totals.completeness.is_stale(),
        partial: totals.completeness.is_partial(),
    })
}

/// Markers and counts, as answers and pushes show them.
pub fn read_mark(counts: UnreadCounts) -> ReadMark {
    let thread = |ThreadCounts { root, read_seq, unread, mentions }| ThreadReadMark {
        thread: root,
        read_seq,
        unread,
        mentions,
    };
    ReadMark {
        read_seq: counts.read_seq,
        room_read_seq: Some(counts.room_read_seq).filter(|seq| *seq > counts.read_seq),
        unread: counts.unread,
        mentions: counts.mentions,
        unread_in_threads: counts.unread_in_threads,
        threads: counts.threads.into_iter().map(thread).collect(),
        last_seq: counts.last_seq,
        read_version: counts.version,
    }
}
