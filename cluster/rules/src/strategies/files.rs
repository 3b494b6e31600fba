//! Arbitrary commands on files.

use madang_model::id::FileId;
use madang_model::row::{
    Content, Effect, FileDetails, FileHash, FileKind, FileTotalRow, Media, MediaPlace, StoredFile,
};
use proptest::prelude::*;

use super::commands::{SEQS, room, switch, user};
use crate::command::{FileOp, RoomOp, SweepOp};
use crate::room::evidence_room;

pub(super) fn file() -> impl Strategy<Value = FileId> {
    (0..5_u8).prop_map(|n| FileId([n; 16]))
}

pub(super) fn details() -> impl Strategy<Value = Box<FileDetails>> {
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
        1 => SEQS.prop_map(|seq| FileOp::Hold { seq }),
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
    let stored_under = prop_oneof![2 => room(), 1 => room().prop_map(|room| evidence_room(&room))];
    prop_oneof![
        (room(), prop::collection::vec(file(), 0..4))
            .prop_map(|(room, files)| SweepOp::Files { room, files }),
        (stored_under, file(), switch()).prop_map(|(room, file, needed)| SweepOp::ReportedFile {
            room,
            file,
            needed
        }),
    ]
}

pub(super) fn effect() -> impl Strategy<Value = Effect> {
    (user(), room(), 0..100_u64, 0..5_u64).prop_map(|(user, room, bytes, version)| Effect::Files {
        user,
        room,
        total: FileTotalRow { bytes, version },
    })
}
