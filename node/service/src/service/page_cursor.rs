//! The pages of lists, and their cursors, which clients get as the opaque `next`.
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

/// A position in a list. Its bytes never change, since clients keep cursors across an upgrade.
pub(super) trait PageCursor: Sized {
    fn write(&self) -> Vec<u8>;

    /// Takes a cursor from the front of `bytes`.
    fn read(bytes: &mut &[u8]) -> Option<Self>;
}

/// The `next` of a response.
pub(super) fn text(cursor: &impl PageCursor) -> String {
    URL_SAFE_NO_PAD.encode(cursor.write())
}

/// The position that the `next` of a request refers to.
pub(super) fn parse<C: PageCursor>(next: Option<&str>) -> Result<Option<C>, ServiceError> {
    let read = |text| {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let mut rest = bytes.as_slice();
        C::read(&mut rest).filter(|_| rest.is_empty())
    };
    next.map(|text| read(text).ok_or_else(bad)).transpose()
}

/// Parses a cursor of a member search for `prefix`.
pub(super) fn parse_found(next: Option<&str>, prefix: &str) -> Result<Option<FoundBy>, ServiceError> {
    match parse::<FoundBy>(next)? {
        Some(by) if !by.is_of(prefix) => Err(bad()),
        by => Ok(by),
    }
}

/// Cuts `rows` down to a page, and returns its `next`. Callers read `limit + 1` rows: the extra one shows that there
/// is a next page.
pub(super) fn cut<T, C: PageCursor>(
    rows: &mut Vec<T>,
    limit: usize,
    position: impl FnOnce(&T) -> C,
) -> Option<String> {
    let has_more = rows.len() > limit;
    rows.truncate(limit);
    rows.last().filter(|_| has_more).map(|last| text(&position(last)))
}

/// The sort key of a room in a user's list, which is in descending order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RoomKey {
    pub(super) pinned_ms: u64,
    pub(super) last_message_ms: u64,
    pub(super) room: RoomId,
}

/// The cursor of a user's room list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RoomsCursor {
    pub(super) behind: RoomKey,
    /// The time to which the list's order belongs.
    pub(super) as_of_ms: u64,
}

impl PageCursor for RoomsCursor {
    fn write(&self) -> Vec<u8> {
        let RoomKey { pinned_ms, last_message_ms, room } = &self.behind;
        let as_of_ms = self.as_of_ms.to_be_bytes();
        [pinned_ms.to_be_bytes().as_slice(), &last_message_ms.to_be_bytes(), &room.0, &as_of_ms].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let behind = RoomKey {
            pinned_ms: number(bytes)?,
            last_message_ms: number(bytes)?,
            room: RoomId(take(bytes)?),
        };
        Some(Self { behind, as_of_ms: number(bytes)? })
    }
}

/// The cursor of the shelved rooms that follow the order of a list: those between two ids.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ShelfCursor {
    pub(super) after: RoomId,
    pub(super) before: RoomId,
}

impl PageCursor for ShelfCursor {
    fn write(&self) -> Vec<u8> {
        // The byte between them tells it from other cursors.
        [self.after.0.as_slice(), &[0], &self.before.0].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let after = RoomId(take(bytes)?);
        *bytes = bytes.strip_prefix(&[0])?;
        Some(Self { after, before: RoomId(take(bytes)?) })
    }
}

impl PageCursor for MessageHit {
    fn write(&self) -> Vec<u8> {
        [&self.at_ms.to_be_bytes()[..], &self.room.0, &self.seq.to_be_bytes()].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self { at_ms: number(bytes)?, room: RoomId(take(bytes)?), seq: number(bytes)? })
    }
}

/// The cursor of a search for messages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SearchCursor {
    pub(super) behind: MessageHit,
    pub(super) stage: SearchStage,
}

/// How the words of a search are read. Once that has found something, it holds for all pages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SearchStage {
    pub(super) form: SearchForm,
    /// The form to try last. It is a later one only while nothing has been found.
    pub(super) last_form: SearchForm,
    /// From [`SearchForm::Loose`] on. After that form, it takes the place of the typed words.
    pub(super) searched_for: Option<String>,
}

/// The forms of a search, in the order in which they are tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SearchForm {
    Typed = 0,
    /// 이사 may become 이상.
    Unfinished = 1,
    /// With other spaces and endings.
    Loose = 2,
    /// The same keys on a Korean keyboard.
    Hangul = 3,
    /// Without the rarest word.
    Shorter = 4,
}

impl SearchForm {
    pub(super) const ALL: [Self; 5] =
        [Self::Typed, Self::Unfinished, Self::Loose, Self::Hangul, Self::Shorter];
}

impl PageCursor for SearchCursor {
    fn write(&self) -> Vec<u8> {
        let SearchStage { form, last_form, searched_for } = &self.stage;
        let mut bytes = self.behind.write();
        match (form, form == last_form) {
            (SearchForm::Typed, true) => {}
            (SearchForm::Hangul | SearchForm::Shorter, true) => bytes.push(0),
            (SearchForm::Loose, true) => bytes.push(1),
            _ => bytes.extend([2, *form as u8, *last_form as u8]),
        }
        bytes.extend(searched_for.iter().flat_map(|words| words.bytes()));
        bytes
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let behind = <MessageHit as PageCursor>::read(bytes)?;
        let [form, last_form] = match take::<1>(bytes) {
            None => [Some(SearchForm::Typed); 2],
            Some([0]) => [Some(SearchForm::Shorter); 2],
            Some([1]) => [Some(SearchForm::Loose); 2],
            Some([2]) => take::<2>(bytes)?.map(|form| SearchForm::ALL.get(usize::from(form)).copied()),
            Some(_) => return None,
        };
        let searched_for = match form? >= SearchForm::Loose {
            true => Some(rest(bytes).filter(|words| !words.is_empty())?.to_owned()),
            false => None,
        };
        Some(Self { behind, stage: SearchStage { form: form?, last_form: last_form?, searched_for } })
    }
}

impl PageCursor for DirectoryEntry {
    fn write(&self) -> Vec<u8> {
        [&self.1.0, self.0.as_bytes()].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let room = RoomId(take(bytes)?);
        Some((rest(bytes)?.to_owned(), room))
    }
}

/// The cursor of the threads that a user follows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ThreadsCursor {
    /// Its text has [`THREAD_RANK_BYTES`].
    pub(super) behind: DirectoryEntry,
    /// Names the order of the earlier pages. Only from format 16 on.
    pub(super) as_of_ms: Option<u64>,
}

/// The length of the text by which threads are sorted.
pub(super) const THREAD_RANK_BYTES: usize = 33;

impl PageCursor for ThreadsCursor {
    fn write(&self) -> Vec<u8> {
        let mut bytes = self.behind.write();
        bytes.extend(self.as_of_ms.into_iter().flat_map(u64::to_be_bytes));
        bytes
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let room = RoomId(take(bytes)?);
        let rank = String::from_utf8(take::<THREAD_RANK_BYTES>(bytes)?.into()).ok()?;
        Some(Self { behind: (rank, room), as_of_ms: number(bytes) })
    }
}

impl PageCursor for RoomId {
    fn write(&self) -> Vec<u8> {
        self.0.to_vec()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        take(bytes).map(Self)
    }
}

impl PageCursor for UserId {
    fn write(&self) -> Vec<u8> {
        self.as_str().into()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Self::parse(rest(bytes)?).ok()
    }
}

impl PageCursor for Name {
    fn write(&self) -> Vec<u8> {
        format!("{}\0{}", self.0, self.1).into()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let (name, user) = rest(bytes)?.split_once('\0')?;
        Some((name.to_owned(), UserId::parse(user).ok()?))
    }
}

/// Only the cursor of a name contains a 0 byte.
impl PageCursor for FoundBy {
    fn write(&self) -> Vec<u8> {
        match self {
            Self::Id(user) => user.write(),
            Self::Name(name) => name.write(),
        }
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        if bytes.contains(&0) { Name::read(bytes).map(Self::Name) } else { UserId::read(bytes).map(Self::Id) }
    }
}

/// In the reactions to a message.
impl PageCursor for (Emoji, UserId) {
    fn write(&self) -> Vec<u8> {
        format!("{}\0{}", self.0, self.1).into()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let (emoji, user) = Name::read(bytes)?;
        Some((Emoji::parse(&emoji).ok()?, user))
    }
}

/// In the pins of a room, or in an inbox: the time of the last entry, and the event's seq.
impl PageCursor for (u64, u64) {
    fn write(&self) -> Vec<u8> {
        [self.0.to_be_bytes(), self.1.to_be_bytes()].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some((number(bytes)?, number(bytes)?))
    }
}

/// The sort key of a mention of everybody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub(crate) struct EverybodyMentionKey {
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

impl PageCursor for MentionsCursor {
    fn write(&self) -> Vec<u8> {
        // Numbers start at 1, so 0 means none.
        let mut bytes = self.number.unwrap_or(0).to_be_bytes().to_vec();
        if let Some(EverybodyMentionKey { at_ms, room, seq }) = self.call {
            bytes.extend([at_ms.to_be_bytes(), seq.to_be_bytes()].concat());
            bytes.extend(room.0);
        }
        bytes
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        let by_name = Some(number(bytes)?).filter(|number| *number > 0);
        if bytes.is_empty() {
            return Some(Self { number: by_name, call: None });
        }
        let call =
            EverybodyMentionKey { at_ms: number(bytes)?, seq: number(bytes)?, room: RoomId(take(bytes)?) };
        Some(Self { number: by_name, call: Some(call) })
    }
}

impl PageCursor for ReportPosition {
    fn write(&self) -> Vec<u8> {
        [self.0.to_be_bytes().as_slice(), &self.1.0].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some((number(bytes)?, ReportId(take(bytes)?)))
    }
}

/// The cursor of the audit log of all shards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct AuditCursor {
    pub(super) at_ms: u64,
    pub(super) shard: u16,
    pub(super) number: u64,
}

impl PageCursor for AuditCursor {
    fn write(&self) -> Vec<u8> {
        [self.at_ms.to_be_bytes().as_slice(), &self.shard.to_be_bytes(), &self.number.to_be_bytes()].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self { at_ms: number(bytes)?, shard: u16::from_be_bytes(take(bytes)?), number: number(bytes)? })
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

impl PageCursor for SharedRoomsCursor {
    fn write(&self) -> Vec<u8> {
        [self.newest.0, self.before.0].concat()
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self { newest: RoomId(take(bytes)?), before: RoomId(take(bytes)?) })
    }
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (first, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*first)
}

fn number(bytes: &mut &[u8]) -> Option<u64> {
    take(bytes).map(u64::from_be_bytes)
}

/// All remaining bytes, as text.
fn rest<'a>(bytes: &mut &'a [u8]) -> Option<&'a str> {
    std::str::from_utf8(std::mem::take(bytes)).ok()
}

fn bad() -> ServiceError {
    ServiceError::BadRequest { what: "field `next`: not a `next` of this list".to_owned() }
}

#[cfg(test)]
mod tests {
    use std::fmt::Debug;

    use proptest::prelude::*;

    use super::*;

    fn comes_back<C: PageCursor + PartialEq + Debug>(cursor: C) {
        assert_eq!(parse(Some(&text(&cursor))), Ok(Some(cursor)));
    }

    fn is_read_or_refused<C: PageCursor>(text: &str) {
        let refused = parse::<C>(Some(text)).err();
        assert!(matches!(refused, None | Some(ServiceError::BadRequest { .. })), "{refused:?}");
    }

    proptest! {
        #[test]
        fn a_cursor_comes_back_from_its_text(last_message_ms: u64, shard: u16, room: [u8; 16]) {
            let (room, minji) = (RoomId(room), UserId::parse("minji").unwrap());
            let behind = RoomKey { pinned_ms: last_message_ms / 7, last_message_ms, room };
            let in_order = RoomsCursor { behind, as_of_ms: last_message_ms / 5 };
            comes_back(in_order);
            assert!(parse::<ShelfCursor>(Some(&text(&in_order))).is_err());
            comes_back(ShelfCursor { after: room, before: room });
            comes_back(("마당".to_owned(), room));
            for as_of_ms in [None, Some(last_message_ms)] {
                comes_back(ThreadsCursor { behind: ("1".repeat(THREAD_RANK_BYTES), room), as_of_ms });
            }
            comes_back(AuditCursor { at_ms: last_message_ms, shard, number: last_message_ms / 3 });
            comes_back(SharedRoomsCursor { newest: room, before: RoomId([shard.to_be_bytes()[0]; 16]) });
            let call = EverybodyMentionKey { at_ms: last_message_ms, room, seq: last_message_ms / 5 };
            comes_back(MentionsCursor { number: Some(last_message_ms).filter(|n| *n > 0), call: Some(call) });
            comes_back((last_message_ms, ReportId(room.0)));
            comes_back((Emoji::parse("👍").unwrap(), minji.clone()));
            comes_back((last_message_ms, last_message_ms / 7));
            let name = ("민지 kim".to_owned(), minji.clone());
            comes_back(name.clone());
            for by in [FoundBy::Id(minji), FoundBy::Name(name)] {
                let found = |prefix| parse_found(Some(&text(&by)), prefix).ok().flatten();
                prop_assert_eq!(found("mi"), matches!(by, FoundBy::Id(_)).then(|| by.clone()));
                prop_assert_eq!(found(""), Some(by.clone()));
            }
        }

        #[test]
        fn anything_else_is_a_bad_request(text in ".{0,60}") {
            is_read_or_refused::<RoomsCursor>(&text);
            is_read_or_refused::<DirectoryEntry>(&text);
            is_read_or_refused::<ShelfCursor>(&text);
            is_read_or_refused::<ThreadsCursor>(&text);
            is_read_or_refused::<FoundBy>(&text);
            is_read_or_refused::<UserId>(&text);
            is_read_or_refused::<Name>(&text);
            is_read_or_refused::<ReportPosition>(&text);
            is_read_or_refused::<(Emoji, UserId)>(&text);
            is_read_or_refused::<(u64, u64)>(&text);
            is_read_or_refused::<AuditCursor>(&text);
            is_read_or_refused::<MentionsCursor>(&text);
            is_read_or_refused::<SharedRoomsCursor>(&text);
        }
    }

    #[test]
    fn a_cursor_of_rooms_keeps_its_bytes() {
        let behind = RoomKey { pinned_ms: 1, last_message_ms: 2, room: RoomId([3; 16]) };
        let expected = "AAAAAAAAAAEAAAAAAAAAAgMDAwMDAwMDAwMDAwMDAwMAAAAAAAAABA";
        assert_eq!(text(&RoomsCursor { behind, as_of_ms: 4 }), expected);
    }
}
