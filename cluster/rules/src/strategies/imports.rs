//! Arbitrary operations of imports.

use madang_model::id::Emoji;
use madang_model::row::{RoomKind, RoomLife, ServerRoomRow};
use proptest::prelude::*;

use super::commands::{cid, text, user};
use super::files::{details, file};
use crate::command::{ImportOp, ImportedMessage, StandsIn};

fn message() -> impl Strategy<Value = ImportedMessage> {
    let root = prop::option::weighted(0.4, (user(), cid()));
    let stands_in = prop_oneof![Just(StandsIn::Room), Just(StandsIn::Thread)];
    let emoji = prop_oneof!["👍", "🎉"].prop_map(|text| Emoji::parse(&text).unwrap());
    let reactions = prop::collection::vec((emoji, user()), 0..3);
    let parts = (user(), cid(), 0..2_000_u64, text(), root, stands_in, reactions);
    parts.prop_map(|(user, cid, at_ms, text, root, stands_in, reactions)| ImportedMessage {
        user,
        cid,
        at_ms,
        text,
        root,
        stands_in,
        reactions,
        is_pinned: at_ms.is_multiple_of(3),
    })
}

/// An operation of an import.
pub(super) fn op() -> impl Strategy<Value = ImportOp> {
    let kind = prop_oneof![Just(RoomKind::Direct), Just(RoomKind::Group), Just(RoomKind::Open)];
    let life = prop_oneof![4 => Just(RoomLife::Live), 1 => Just(RoomLife::Archived)];
    let members = || prop::collection::vec(user(), 0..4);
    prop_oneof![
        2 => (0..2_000_u64).prop_map(|created_ms| ImportOp::Begin {
            title: "i".into(),
            topic: String::new(),
            created_ms,
        }),
        3 => prop::collection::vec(message(), 0..5).prop_map(ImportOp::Add),
        1 => (user(), 0..2_000_u64).prop_map(|(with, created_ms)| ImportOp::BeginDirect { with, created_ms }),
        1 => members().prop_map(ImportOp::Enter),
        1 => (prop::collection::vec(message(), 0..3), file(), details())
            .prop_map(|(messages, file, details)| ImportOp::AddWithFile { messages, file, details }),
        2 => (members(), members(), kind, life).prop_map(|(members, admins, kind, life)| match admins.len() {
            0 | 1 => ImportOp::Admit { members, kind, life, sort_title: "i".into() },
            _ => ImportOp::AdmitTeam { members, admins, kind, life, sort_title: "i".into() },
        }),
    ]
}

/// One for the rooms of server keys.
pub(super) fn keyed_op() -> impl Strategy<Value = ImportOp> {
    let life = prop_oneof![4 => Just(RoomLife::Live), 1 => Just(RoomLife::Archived)];
    let members = prop::collection::vec(user(), 0..4);
    prop_oneof![
        (0..2_000_u64).prop_map(|created_ms| ImportOp::BeginKeyed {
            title: "i".into(),
            topic: String::new(),
            created_ms,
            row: Box::new(ServerRoomRow { is_ownerless: true, terms: vec![0], ..ServerRoomRow::default() }),
        }),
        (members, life).prop_map(|(members, life)| ImportOp::EnterKeyed { members, life }),
    ]
}
