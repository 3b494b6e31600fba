//! Cursors for paged lists, which clients get as the opaque `next`.
//!
//! A cursor is the sort key of the previous page's last item, in base64url. It is parsed like any other
//! input: text that is not exactly a cursor of that list is a bad request.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_cluster::{DirectoryEntry, Name, ReportPosition};
use madang_model::id::{Emoji, ReportId, RoomId, UserId};

use super::ServiceError;
use super::rooms::members::FoundBy;
use crate::search::MessageHit;

/// The sort key of a room in a user's list, which is in descending order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RoomKey {
    pub(super) pinned_ms: u64,
    pub(super) last_event_ms: u64,
    pub(super) room: RoomId,
}

/// The cursor of a user's room list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RoomsCursor {
    pub(super) behind: RoomKey,
    /// The time to which the list's order belongs. `None` in cursors that every release reads: the order is
    /// the current one.
    pub(super) as_of_ms: Option<u64>,
}

impl RoomsCursor {
    pub(super) fn text(&self) -> String {
        let RoomKey { pinned_ms, last_event_ms, room } = &self.behind;
        let mut bytes = [pinned_ms.to_be_bytes().as_slice(), &last_event_ms.to_be_bytes(), &room.0].concat();
        bytes.extend(self.as_of_ms.iter().flat_map(|as_of_ms| as_of_ms.to_be_bytes()));
        URL_SAFE_NO_PAD.encode(bytes)
    }

    pub(super) fn parse(text: &str) -> Result<Self, ServiceError> {
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
        let (pinned, rest) = bytes.split_first_chunk().ok_or_else(bad)?;
        let (ms, rest) = rest.split_first_chunk().ok_or_else(bad)?;
        let (room, as_of) = rest.split_first_chunk().ok_or_else(bad)?;
        let as_of_ms = match as_of {
            [] => None,
            bytes => Some(u64::from_be_bytes(bytes.try_into().map_err(|_| bad())?)),
        };
        let (pinned_ms, last_event_ms) = (u64::from_be_bytes(*pinned), u64::from_be_bytes(*ms));
        Ok(Self { behind: RoomKey { pinned_ms, last_event_ms, room: RoomId(*room) }, as_of_ms })
    }
}

/// The cursor of a search for messages.
pub(super) fn hit_text(hit: &MessageHit) -> String {
    URL_SAFE_NO_PAD.encode([&hit.at_ms.to_be_bytes()[..], &hit.room.0, &hit.seq.to_be_bytes()].concat())
}

/// Parses a cursor of a search for messages.
pub(super) fn parse_hit(text: &str) -> Result<MessageHit, ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let (at_ms, rest) = bytes.split_first_chunk().ok_or_else(bad)?;
    let (room, seq) = rest.split_first_chunk().ok_or_else(bad)?;
    let (at_ms, seq) = (u64::from_be_bytes(*at_ms), u64::from_be_bytes(seq.try_into().map_err(|_| bad())?));
    Ok(MessageHit { at_ms, room: RoomId(*room), seq })
}

/// The cursor of the room directory.
pub(super) fn listed_text((title, room): &DirectoryEntry) -> String {
    URL_SAFE_NO_PAD.encode([&room.0, title.as_bytes()].concat())
}

/// Parses a cursor of the room directory.
pub(super) fn parse_listed(text: &str) -> Result<DirectoryEntry, ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let (room, title) = bytes.split_first_chunk::<16>().ok_or_else(bad)?;
    let title = String::from_utf8(title.to_vec()).map_err(|_| bad())?;
    Ok((title, RoomId(*room)))
}

/// The cursor of a member list.
pub(super) fn member_text(user: &UserId) -> String {
    URL_SAFE_NO_PAD.encode(user.as_str())
}

/// Parses a cursor of a member list.
pub(super) fn parse_member(text: &str) -> Result<UserId, ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let text = String::from_utf8(bytes).map_err(|_| bad())?;
    UserId::parse(&text).map_err(|_| bad())
}

/// The cursor of a member search: a member's or a name's. Only a name's cursor contains a 0 byte.
pub(super) fn found_text(by: &FoundBy) -> String {
    match by {
        FoundBy::Id(user) => member_text(user),
        FoundBy::Name(name) => name_text(name),
    }
}

/// Parses a cursor of a member search for `prefix`.
pub(super) fn parse_found(text: &str, prefix: &str) -> Result<FoundBy, ServiceError> {
    let by = parse_member(text).map(FoundBy::Id).or_else(|_| parse_name(text).map(FoundBy::Name))?;
    if by.is_of(prefix) { Ok(by) } else { Err(bad()) }
}

/// The cursor of a search for names.
pub(super) fn name_text((name, user): &Name) -> String {
    URL_SAFE_NO_PAD.encode(format!("{name}\0{user}"))
}

/// Parses a cursor of a search for names.
pub(super) fn parse_name(text: &str) -> Result<Name, ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let text = String::from_utf8(bytes).map_err(|_| bad())?;
    let (name, user) = text.split_once('\0').ok_or_else(bad)?;
    Ok((name.to_owned(), UserId::parse(user).map_err(|_| bad())?))
}

/// The cursor of a message's reactions.
pub(super) fn reaction_text(emoji: &Emoji, user: &UserId) -> String {
    URL_SAFE_NO_PAD.encode(format!("{emoji}\0{user}"))
}

/// Parses a cursor of a message's reactions.
pub(super) fn parse_reaction(text: &str) -> Result<(Emoji, UserId), ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let text = String::from_utf8(bytes).map_err(|_| bad())?;
    let (emoji, user) = text.split_once('\0').ok_or_else(bad)?;
    Ok((Emoji::parse(emoji).map_err(|_| bad())?, UserId::parse(user).map_err(|_| bad())?))
}

/// The cursor of a room's pins or of an inbox: the time of the last entry, and the event's seq.
pub(super) fn entry_text(at_ms: u64, seq: u64) -> String {
    URL_SAFE_NO_PAD.encode([at_ms.to_be_bytes(), seq.to_be_bytes()].concat())
}

/// Parses a cursor of a room's pins or of an inbox.
pub(super) fn parse_entry(text: &str) -> Result<(u64, u64), ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let (at_ms, rest) = bytes.split_first_chunk().ok_or_else(bad)?;
    let seq = rest.try_into().map_err(|_| bad())?;
    Ok((u64::from_be_bytes(*at_ms), u64::from_be_bytes(seq)))
}

/// The sort key of a mention of everybody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct EverybodyMentionKey {
    pub(super) at_ms: u64,
    pub(super) room: RoomId,
    pub(super) seq: u64,
}

/// The cursor of a user's mentions: one position among the mentions by name, and one among the mentions of
/// everybody.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct MentionsCursor {
    pub(super) number: Option<u64>,
    pub(super) call: Option<EverybodyMentionKey>,
}

impl MentionsCursor {
    pub(super) fn text(self) -> String {
        // Numbers start at 1, so 0 means none.
        let mut bytes = self.number.unwrap_or(0).to_be_bytes().to_vec();
        if let Some(EverybodyMentionKey { at_ms, room, seq }) = self.call {
            bytes.extend([at_ms.to_be_bytes(), seq.to_be_bytes()].concat());
            bytes.extend(room.0);
        }
        URL_SAFE_NO_PAD.encode(bytes)
    }

    pub(super) fn parse(text: &str) -> Result<Self, ServiceError> {
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
        let (number, rest) = bytes.split_first_chunk().ok_or_else(bad)?;
        let number = Some(u64::from_be_bytes(*number)).filter(|number| *number > 0);
        if rest.is_empty() {
            return Ok(Self { number, call: None });
        }
        let (at_ms, rest) = rest.split_first_chunk().ok_or_else(bad)?;
        let (seq, room) = rest.split_first_chunk().ok_or_else(bad)?;
        let (at_ms, seq) = (u64::from_be_bytes(*at_ms), u64::from_be_bytes(*seq));
        let room = RoomId(room.try_into().map_err(|_| bad())?);
        Ok(Self { number, call: Some(EverybodyMentionKey { at_ms, room, seq }) })
    }
}

/// The cursor of the report queue.
pub(super) fn place_text((at_ms, report): ReportPosition) -> String {
    URL_SAFE_NO_PAD.encode([at_ms.to_be_bytes().as_slice(), &report.0].concat())
}

/// Parses a cursor of the report queue.
pub(super) fn parse_place(text: &str) -> Result<ReportPosition, ServiceError> {
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
    let (at_ms, report) = bytes.split_first_chunk().ok_or_else(bad)?;
    Ok((u64::from_be_bytes(*at_ms), ReportId(report.try_into().map_err(|_| bad())?)))
}

/// The cursor of the audit log of all shards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct AuditCursor {
    pub(super) at_ms: u64,
    pub(super) shard: u16,
    pub(super) number: u64,
}

impl AuditCursor {
    pub(super) fn text(self) -> String {
        let (at_ms, shard, number) =
            (self.at_ms.to_be_bytes(), self.shard.to_be_bytes(), self.number.to_be_bytes());
        URL_SAFE_NO_PAD.encode([at_ms.as_slice(), &shard, &number].concat())
    }

    pub(super) fn parse(text: &str) -> Result<Self, ServiceError> {
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
        let (at_ms, rest) = bytes.split_first_chunk().ok_or_else(bad)?;
        let (shard, number) = rest.split_first_chunk().ok_or_else(bad)?;
        let number = number.try_into().map_err(|_| bad())?;
        Ok(Self {
            at_ms: u64::from_be_bytes(*at_ms),
            shard: u16::from_be_bytes(*shard),
            number: u64::from_be_bytes(number),
        })
    }
}

/// The cursor of the list of all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SharedRoomsCursor {
    /// Where the list began.
    pub(super) newest: RoomId,
    /// The rooms with smaller ids follow.
    pub(super) before: RoomId,
}

impl SharedRoomsCursor {
    pub(super) fn text(self) -> String {
        URL_SAFE_NO_PAD.encode([self.newest.0, self.before.0].concat())
    }

    pub(super) fn parse(text: &str) -> Result<Self, ServiceError> {
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| bad())?;
        let (newest, before) = bytes.split_first_chunk().ok_or_else(bad)?;
        Ok(Self { newest: RoomId(*newest), before: RoomId(before.try_into().map_err(|_| bad())?) })
    }
}

fn bad() -> ServiceError {
    ServiceError::BadRequest { what: "field `next`: not a `next` of this list".to_owned() }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_cursor_comes_back_from_its_text(last_event_ms: u64, shard: u16, room: [u8; 16]) {
            let room = RoomId(room);
            let behind = RoomKey { pinned_ms: last_event_ms / 7, last_event_ms, room };
            for as_of_ms in [None, Some(last_event_ms / 5)] {
                let rooms = RoomsCursor { behind, as_of_ms };
                prop_assert_eq!(RoomsCursor::parse(&rooms.text()), Ok(rooms));
            }
            let listed = ("마당".to_owned(), room);
            prop_assert_eq!(parse_listed(&listed_text(&listed)), Ok(listed));
            let audit = AuditCursor { at_ms: last_event_ms, shard, number: last_event_ms / 3 };
            prop_assert_eq!(AuditCursor::parse(&audit.text()), Ok(audit));
            let shared = SharedRoomsCursor { newest: room, before: RoomId([shard.to_be_bytes()[0]; 16]) };
            prop_assert_eq!(SharedRoomsCursor::parse(&shared.text()), Ok(shared));
            let call = EverybodyMentionKey { at_ms: last_event_ms, room, seq: last_event_ms / 5 };
            let called = MentionsCursor { number: Some(last_event_ms).filter(|n| *n > 0), call: Some(call) };
            prop_assert_eq!(MentionsCursor::parse(&called.text()), Ok(called));
            let place = (last_event_ms, ReportId(room.0));
            prop_assert_eq!(parse_place(&place_text(place)), Ok(place));
            let emoji = (Emoji::parse("👍").unwrap(), UserId::parse("minji").unwrap());
            prop_assert_eq!(parse_reaction(&reaction_text(&emoji.0, &emoji.1)), Ok(emoji));
            let entry = (last_event_ms, last_event_ms / 7);
            prop_assert_eq!(parse_entry(&entry_text(entry.0, entry.1)), Ok(entry));
            let name = ("민지 kim".to_owned(), UserId::parse("minji").unwrap());
            prop_assert_eq!(parse_name(&name_text(&name)), Ok(name.clone()));
            for by in [FoundBy::Id(name.1.clone()), FoundBy::Name(name)] {
                let text = found_text(&by);
                prop_assert_eq!(parse_found(&text, "mi").ok(), matches!(by, FoundBy::Id(_)).then(|| by.clone()));
                prop_assert_eq!(parse_found(&text, "").ok(), Some(by));
            }
        }

        #[test]
        fn anything_else_is_a_bad_request(text in ".{0,60}") {
            for refused in [RoomsCursor::parse(&text).err(), parse_listed(&text).err()] {
                let bad_request = matches!(refused, None | Some(ServiceError::BadRequest { .. }));
                prop_assert!(bad_request, "{:?}", refused);
            }
            let _ = (parse_member(&text), parse_name(&text), parse_place(&text), parse_reaction(&text), parse_entry(&text), AuditCursor::parse(&text));
            let _ = (MentionsCursor::parse(&text), parse_found(&text, ""), SharedRoomsCursor::parse(&text));
        }
    }

    #[test]
    fn a_cursor_without_a_moment_keeps_its_bytes() {
        let behind = RoomKey { pinned_ms: 1, last_event_ms: 2, room: RoomId([3; 16]) };
        let text = "AAAAAAAAAAEAAAAAAAAAAgMDAwMDAwMDAwMDAwMDAwM";
        assert_eq!(RoomsCursor { behind, as_of_ms: None }.text(), text);
    }
}
