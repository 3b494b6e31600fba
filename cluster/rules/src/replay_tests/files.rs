//! The invariants of files.

use std::collections::BTreeMap;

use madang_model::id::{FileId, RoomId};
use madang_model::row::{Content, EventBody, FileState, FileTotalRow, MediaPlace, RoomLife, Row, table};

use super::invariants::rows;
use crate::rows::{FILES_KEY, MemoryBase};

/// Each file that waits is in the list of those. Each other one is named by its message, or is evidence. The
/// sizes add up.
pub(super) fn check(base: &MemoryBase) {
    let (files, log) = (rows(base, table::FILE), rows(base, table::ROOM_LOG));
    let room_rows = rows(base, table::ROOM);
    for (room, picture) in rows(base, table::ROOM_PICTURE) {
        assert!(
            room_rows[&room].life != RoomLife::Deleted && room_rows[&room].picture == picture.name(),
            "{picture:?}"
        );
    }
    let waiting = base.0.keys().filter(|(table, _)| *table == table::id::WAITING_FILE).count();
    let states = files.values().filter(|row| row.state == FileState::Waiting).count();
    assert_eq!(waiting, states);
    let (mut all, mut of_users) = (0, BTreeMap::<Vec<u8>, u64>::new());
    for (key, row) in &files {
        let (room, file) = (RoomId(key[..16].try_into().unwrap()), FileId(key[16..].try_into().unwrap()));
        all += row.details.bytes();
        if room_rows.get(room.0.as_slice()).is_none_or(|room_row| room_row.life == RoomLife::Deleted) {
            continue;
        }
        *of_users.entry([&room.0, row.user.as_str().as_bytes()].concat()).or_default() += row.details.bytes();
        match row.state {
            FileState::Waiting => {
                let listed = table::WAITING_FILE.row_key((row.at_ms, &room, &file));
                assert!(base.0.contains_key(&listed), "{row:?}");
            }
            FileState::Sent { seq } | FileState::Reported { seq } | FileState::Held { seq } => {
                let event = &log[&[room.0.as_slice(), &seq.to_be_bytes()].concat()];
                let EventBody::Message { extra: Some(extra), .. } = &event.body else { panic!("{event:?}") };
                if matches!(extra.content, Content::Opaque { file: Some(named), .. } if named == file) {
                    continue;
                }
                let (Content::Image(media) | Content::File(media)) = &extra.content else {
                    panic!("{extra:?}")
                };
                assert_eq!(media.place, MediaPlace::File(file));
                assert_eq!(media.bytes, Some(row.details.original.bytes), "the node tells what it is");
            }
            FileState::Evidence => {}
        }
    }
    let total = base.0.get(&(table::id::SHARD, FILES_KEY.to_vec()));
    let total = total.map(|bytes| FileTotalRow::decode(bytes).unwrap()).unwrap_or_default();
    assert_eq!(total.bytes, all);
    for (key, row) in rows(base, table::FILE_TOTAL) {
        let lives = room_rows.get(&key[..16]).is_some_and(|room_row| room_row.life != RoomLife::Deleted);
        assert!(!lives || of_users.get(&key).copied().unwrap_or_default() == row.bytes, "{row:?}");
    }
    let sums = rows(base, table::USER_FILES_SUM);
    for (user, sum) in sums {
        let prefix = [user.as_slice(), &[0]].concat();
        let of_user = rows(base, table::USER_FILES).into_iter();
        let added: u64 = of_user.filter(|(key, _)| key.starts_with(&prefix)).map(|(_, row)| row.bytes).sum();
        assert_eq!(sum.bytes, added);
    }
}
