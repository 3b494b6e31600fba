//! Requests and responses about what the caller has read: markers, counts and followed threads.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Event;
use crate::fields::{Check, PageLimit};
use crate::is_zero;

/// Moves the caller's read marker.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkRead {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Everything up to this seq is read.
    pub seq: u64,
    /// What to mark as read: `all` (the default) is the room and all its threads, and `room` leaves out the threads
    /// that the caller follows.
    pub scope: Option<ReadScope>,
    /// The root of a thread. Only the replies that appear in this thread alone are marked as read. Cannot be combined
    /// with `scope`.
    pub thread: Option<u64>,
}

/// How much of a room is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReadScope {
    /// The room and all its threads.
    All,
    /// The room without the threads that the caller follows.
    Room,
}

/// The caller's read markers in a room, and what is unread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ReadMark {
    /// Everything up to this seq is read, in threads too.
    pub read_seq: u64,
    /// How far the room itself is read; absent: as far as `read_seq`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_read_seq: Option<u64>,
    /// Unread messages from other people.
    pub unread: u64,
    /// How many of them mention the user, by name or together with everybody.
    pub mentions: u64,
    /// How many of `unread` appear only in threads. Absent if there are none.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub unread_in_threads: u64,
    /// The threads that the user follows; absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub threads: Vec<ThreadReadMark>,
    /// The counts include the room's events up to this seq. If absent, they include the events received so far.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub last_seq: u64,
    /// Of two states with the same `last_seq`, the one with the greater version is newer. Absent if 0.
    #[serde(skip_serializing_if = "is_zero")]
    #[schema(required = false)]
    pub read_version: u64,
}

/// The marker of a followed thread, and what is unread in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ThreadReadMark {
    /// The seq of its root.
    pub thread: u64,
    /// Its replies up to this seq are read.
    pub read_seq: u64,
    /// Unread replies that appear only in this thread.
    pub unread: u64,
    /// How many of them mention the user.
    pub mentions: u64,
}

/// Asks for a page of the threads that the caller follows.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FollowedThreadsPage {
    /// Threads on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A page of followed threads: those with unread replies first, and within both groups by the newest reply.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct FollowedThreads {
    /// The threads.
    pub threads: Vec<FollowedThread>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its threads are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// A thread that the caller follows.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct FollowedThread {
    /// The message that started the thread.
    pub root: Event,
    /// Its newest reply.
    pub last: Event,
    /// Unread replies that appear only in this thread.
    pub unread: u64,
    /// How many of them mention the caller.
    pub mentions: u64,
}

impl Check for MarkRead {
    fn check(&self) -> Result<(), String> {
        match (self.scope, self.thread) {
            (Some(_), Some(_)) => Err("fields `scope`, `thread`: only one of them at a time".into()),
            _ => Ok(()),
        }
    }
}

impl Check for FollowedThreadsPage {}
