//! Arbitrary operations of imports.

use madang_model::id::{Emoji, UserId};
use madang_model::row::{
    AutomaticAuthor, BanRow, MemberState, Nickname, RoomChange, RoomKind, RoomLife, ServerRoomRow, Until,
};
use proptest::prelude::*;

use super::commands::{cid, mentions, role, switch, text, user};
use super::files::{details, file};
use crate::command::{
    ImportItem, ImportKey, ImportOp, ImportedMessage, MergedMember, MergedMessage, MergedThread, ReadPoint,
    RoomFinish, RoomStart, StandsIn,
};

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

fn key() -> impl Strategy<Value = ImportKey> {
    prop_oneof![4 => "[a-e]".prop_map(ImportKey::Id), 1 => (user(), cid()).prop_map(|(user, cid)| ImportKey::Sent(user, cid))]
}

fn merged_message() -> impl Strategy<Value = MergedMessage> {
    let named = || prop::option::weighted(0.4, key());
    (key(), message(), named(), named(), mentions(), 0..8_u8).prop_map(
        |(key, said, thread, reply, mentions, dice)| {
            let user = match &key {
                ImportKey::Sent(user, _) => user.clone(),
                ImportKey::Id(_) => said.user,
            };
            MergedMessage {
                thread,
                reply,
                mentions,
                reactions: said.reactions,
                pin: said.is_pinned.then(|| (user.clone(), said.at_ms)),
                is_deleted: dice == 0,
                edited_ms: (dice == 1).then_some(said.at_ms),
                automatic: (dice == 2).then_some(AutomaticAuthor::Import),
                ..MergedMessage::plain(key, user, said.at_ms, said.text)
            }
        },
    )
}

fn merged_member() -> impl Strategy<Value = MergedMember> {
    let read = || {
        (prop::option::of(key()), prop::option::of(0..2_000_u64))
            .prop_map(|(message, at_ms)| ReadPoint { message, at_ms })
    };
    let thread =
        (key(), read(), switch()).prop_map(|(root, read, follows)| MergedThread { root, read, follows });
    let parts = (
        user(),
        role(),
        read(),
        prop::collection::vec(thread, 0..2),
        prop::collection::vec(key(), 0..2),
        0..6_u8,
    );
    parts.prop_map(|(user, role, read, threads, mentions, dice)| MergedMember {
        state: if dice == 0 { MemberState::Invited } else { MemberState::Joined },
        muted: if dice == 1 { Until::FOREVER } else { Until::OVER },
        nickname: (dice == 2).then(|| Nickname { text: "n".into(), key: 1 }),
        read,
        threads,
        mentions,
        ..MergedMember::plain(user, role)
    })
}

fn item() -> impl Strategy<Value = ImportItem> {
    let ban = |(user, is_lifted): (UserId, bool)| {
        let ban = BanRow { by: user.clone(), at_ms: 1, until: Until::FOREVER, reason: String::new() };
        ImportItem::Ban(user, (!is_lifted).then_some(ban))
    };
    let finish = |(is_open, is_archived)| RoomFinish {
        kind: if is_open { RoomKind::Open } else { RoomKind::Group },
        life: if is_archived { RoomLife::Archived } else { RoomLife::Live },
        change: RoomChange { title: Some("m".into()), ..RoomChange::default() },
        sort_title: "m".into(),
        terms: Vec::new(),
        is_update: true,
    };
    prop_oneof![
        8 => merged_message().prop_map(|message| ImportItem::Message(Box::new(message))),
        5 => merged_member().prop_map(|member| ImportItem::Member(Box::new(member))),
        1 => user().prop_map(ImportItem::Departure),
        1 => (user(), user()).prop_map(|(from, to)| ImportItem::Handover { from, to }),
        1 => (user(), any::<bool>()).prop_map(ban),
        1 => (any::<bool>(), prop::bool::weighted(0.2)).prop_map(move |how| ImportItem::Finish(Box::new(finish(how)))),
    ]
}

fn merge() -> impl Strategy<Value = ImportOp> {
    (prop::option::of(user()), prop::collection::vec(item(), 0..12)).prop_map(|(creator, mut items)| {
        if let Some(creator) = creator {
            let start = RoomStart {
                kind: RoomKind::Group,
                pair: None,
                creator,
                title: "m".into(),
                topic: String::new(),
                created_ms: 0,
                server: None,
            };
            items.insert(0, ImportItem::Start(Box::new(start)));
        }
        ImportOp::Merge(items)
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
        4 => merge().boxed(),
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
