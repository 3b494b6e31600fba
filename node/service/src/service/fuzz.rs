//! What `make fuzz` does with the cursors of lists.

use super::page_cursor::{self, AuditCursor, MentionsCursor, RoomsCursor};

/// The text of a `next` leads back to the same place, or is refused.
pub fn page_cursors(text: &str) {
    same(text, RoomsCursor::parse, RoomsCursor::text);
    same(text, page_cursor::parse_hit, page_cursor::hit_text);
    same(text, page_cursor::parse_listed, page_cursor::listed_text);
    same(text, page_cursor::parse_member, page_cursor::member_text);
    same(text, |text| page_cursor::parse_found(text, ""), page_cursor::found_text);
    same(text, page_cursor::parse_name, page_cursor::name_text);
    same(text, page_cursor::parse_reaction, |(emoji, user)| page_cursor::reaction_text(emoji, user));
    same(text, page_cursor::parse_entry, |(at_ms, seq)| page_cursor::entry_text(*at_ms, *seq));
    same(text, MentionsCursor::parse, |cursor| cursor.text());
    same(text, page_cursor::parse_place, |place| page_cursor::place_text(*place));
    same(text, AuditCursor::parse, |cursor| cursor.text());
}

/// What was read is written as a text that is read alike. The text itself may differ: names have one normal form.
fn same<T, E>(text: &str, read: impl Fn(&str) -> Result<T, E>, write: impl Fn(&T) -> String) {
    if let Ok(place) = read(text) {
        let normal = write(&place);
        assert_eq!(read(&normal).ok().map(|again| write(&again)), Some(normal));
    }
}
