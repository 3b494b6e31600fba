//! Arbitrary commands on files, and their invariants.

use std::collections::BTreeMap;

use madang_model::id::{FileId, RoomId};
use madang_model::row::{
    Content, Effect, EventBody, EventRow, FileDetails, FileHash, FileKind, FileRow, FileState, FileTotalRow,
    Media, MediaPlace, RoomLife, RoomRow, Row, StoredFile, table,
};
use proptest::prelude::*;

use super::commands::{SEQS, room, user};
use super::invariants::rows;
use crate::rules::command::{FileOp, RoomOp, SweepOp};
use crate::rules::rows::{FILES_KEY, MemoryBase, waiting_file_key};

fn file() -> impl Strategy<Value = FileId> {
    (0..5_u8).prop_map(|n| FileId([n; 16]))
}

fn details() -> impl Strategy<Value = Box<FileDetails>> {
    let kind = prop_oneof![Just(FileKind::Image), Just(FileKind::Voice), Just(FileKind::File)];
    (kind, 0..100_u64).prop_map(|(kind, bytes)| {
        Box::new(FileDetails {
            name: "n".into(),
            mime: "m".into(),
            kind,
            original: StoredFile { hash: FileHash([1; 32]), bytes },
            previews: Vec::new(),
            width: None,
            height: None,
            duration_ms: None,
        })
    })
}

pub(super) fn op() -> impl Strategy<Value = RoomOp> {
    let op = prop_oneof![
        4 => (file(), details()).prop_map(|(file, details)| FileOp::Add { file, details }),
        1 => SEQS.prop_map(|seq| FileOp::Report { seq }),
    ];
    op.prop_map(RoomOp::File)
}

/// The content of a message that names an uploaded file, whether there is one or not.
pub(super) fn content() -> impl Strategy<Value = Content> {
    file().prop_map(|file| {
        let (place, name, mime) = (MediaPlace::File(file), String::new(), String::new());
        let (bytes, width, height, duration_ms, waveform) = (None, None, None, None, Vec::new());
        Content::Image(Media { place, name, mime, bytes, width, height, duration_ms, waveform })
    })
}

pub(super) fn sweep() -> impl Strategy<Value = SweepOp> {
    (room(), prop::collection::vec(file(), 0..4)).prop_map(|(room, files)| SweepOp::Files { room, files })
}

pub(super) fn effect() -> impl Strategy<Value = Effect> {
    (user(), room(), 0..100_u64, 0..5_u64).prop_map(|(user, room, bytes, version)| Effect::Files {
        user,
        room,
        total: FileTotalRow { bytes, version },
    })
}

/// Each file that waits is in the list of those. Each other one is named by its message, or is evidence. The
/// sizes add up.
pub(super) fn check(base: &MemoryBase) {
    let (files, log) = (rows::<FileRow>(base, table::FILE), rows::<EventRow>(base, table::ROOM_LOG));
    let heads = rows::<RoomRow>(base, table::ROOM);
    let waiting = base.0.keys().filter(|(table, _)| *table == table::WAITING_FILE).count();
    let states = files.values().filter(|row| row.state == FileState::Waiting).count();
    assert_eq!(waiting, states);
    let (mut all, mut of_users) = (0, BTreeMap::<Vec<u8>, u64>::new());
    for (key, row) in &files {
        let (room, file) = (RoomId(key[..16].try_into().unwrap()), FileId(key[16..].try_into().unwrap()));
        all += row.details.bytes();
        if heads.get(room.0.as_slice()).is_none_or(|head| head.life == RoomLife::Deleted) {
            continue;
        }
        *of_users.entry([&room.0, row.user.as_str().as_bytes()].concat()).or_default() += row.details.bytes();
        match row.state {
            FileState::Waiting => {
                let listed = (table::WAITING_FILE, waiting_file_key(row.at_ms, &room, &file));
                assert!(base.0.contains_key(&listed), "{row:?}");
            }
            FileState::Sent { seq } | FileState::Reported { seq } => {
                let event = &log[&[room.0.as_slice(), &seq.to_be_bytes()].concat()];
                let EventBody::Message { extra: Some(extra), .. } = &event.body else { panic!("{event:?}") };
                let (Content::Image(media) | Content::File(media)) = &extra.content else {
                    panic!("{extra:?}")
                };
                assert_eq!(media.place, MediaPlace::File(file));
                assert_eq!(media.bytes, Some(row.details.original.bytes), "the node tells what it is");
            }
            FileState::Evidence => {}
        }
    }
    let total = base.0.get(&(table::SHARD, FILES_KEY.to_vec()));
    let total = total.map(|bytes| FileTotalRow::decode(bytes).unwrap()).unwrap_or_default();
    assert_eq!(total.bytes, all);
    for (key, row) in rows::<FileTotalRow>(base, table::FILE_TOTAL) {
        let lives = heads.get(&key[..16]).is_some_and(|head| head.life != RoomLife::Deleted);
        assert!(!lives || of_users.get(&key).copied().unwrap_or_default() == row.bytes, "{row:?}");
    }
    let sums = rows::<FileTotalRow>(base, table::USER_FILES_SUM);
    for (user, sum) in sums {
        let prefix = [user.as_slice(), &[0]].concat();
        let of_user = rows::<FileTotalRow>(base, table::USER_FILES).into_iter();
        let added: u64 = of_user.filter(|(key, _)| key.starts_with(&prefix)).map(|(_, row)| row.bytes).sum();
        assert_eq!(sum.bytes, added);
    }
}
