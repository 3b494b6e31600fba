//! What `make fuzz` does with the cursors of lists.

use madang_cluster::{DirectoryEntry, Name, ReportPosition};
use madang_model::id::{Emoji, UserId};

use super::page_cursor::{self, AuditCursor, MentionsCursor, PageCursor, RoomsCursor, SharedRoomsCursor};
use super::rooms::members::FoundBy;
use crate::search::MessageHit;

/// The text of a `next` leads back to the same place, or is refused.
pub fn page_cursors(text: &str) {
    same::<RoomsCursor>(text);
    same::<MessageHit>(text);
    same::<DirectoryEntry>(text);
    same::<UserId>(text);
    same::<FoundBy>(text);
    same::<Name>(text);
    same::<(Emoji, UserId)>(text);
    same::<(u64, u64)>(text);
    same::<MentionsCursor>(text);
    same::<ReportPosition>(text);
    same::<AuditCursor>(text);
    same::<SharedRoomsCursor>(text);
}

/// What was read is written as a text that is read alike. The text itself may differ: names have one normal form.
fn same<C: PageCursor>(text: &str) {
    let rewritten =
        |text: &str| page_cursor::parse::<C>(Some(text)).ok().flatten().as_ref().map(page_cursor::text);
    if let Some(normal) = rewritten(text) {
        assert_eq!(rewritten(&normal), Some(normal));
    }
}
