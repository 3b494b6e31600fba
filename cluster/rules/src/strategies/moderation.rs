//! Arbitrary commands on moderation, invitation links and sweeps.

use bytes::Bytes;
use madang_model::id::{LinkSecret, RoomId, UserId};
use madang_model::row::table::{DeletedWith, TableKey};
use madang_model::row::{DefaultRetention, Feature, Retention, Right, RoomChange, Until, table};
use proptest::prelude::*;

use super::commands::{SEQS, role, room, switch, user};
use crate::command::{BotEntry, ModerationOp, NewcomerOp, RoomOp, StaffRoomOp, SweepOp};
use crate::room::links::link_id;

/// Few secrets, so that commands refer to existing links.
pub(super) fn secret() -> impl Strategy<Value = LinkSecret> {
    (0..3_u8).prop_map(|n| LinkSecret([n; 16]))
}

/// Commands have times from 0 to 1,000.
pub(super) fn until() -> impl Strategy<Value = Until> {
    prop_oneof![4 => (0..1_500_u64).prop_map(Until), 1 => Just(Until::FOREVER)]
}

/// A duration, which only newer commands have.
pub(super) fn for_ms() -> impl Strategy<Value = Option<u64>> {
    prop::option::of(0..1_500_u64)
}

fn change() -> impl Strategy<Value = ModerationOp> {
    let title = || prop::option::weighted(0.3, "[a-c]");
    let feature = prop::sample::select(Feature::ALL.to_vec());
    let right = prop::sample::select(Right::ALL.to_vec());
    let parts = (
        (title(), title(), title()),
        prop::collection::vec((feature, switch()), 0..2),
        prop::collection::vec((right, role()), 0..2),
        prop::option::weighted(0.1, 0..2_u32),
        prop::option::weighted(0.2, 1..6_u64),
        prop::option::weighted(0.1, retention()),
    );
    parts.prop_map(|((title, topic, picture), features, rights, slow_mode_s, places_max, retention)| {
        let sort_title = title.clone().unwrap_or_default();
        let change = RoomChange {
            title,
            topic,
            picture,
            features,
            rights,
            slow_mode_s,
            places_max,
            retention,
            ..RoomChange::default()
        };
        ModerationOp::Change { change: Box::new(change), sort_title }
    })
}

fn retention() -> impl Strategy<Value = Retention> {
    (0..3_u64, 0..9_u64).prop_map(|(days, messages)| Retention { days, messages })
}

/// A step of retention. It takes a time at which something is due.
pub(super) fn expire() -> impl Strategy<Value = SweepOp> {
    (room(), retention(), switch()).prop_map(|(room, limits, longer)| SweepOp::Expire {
        room,
        default: DefaultRetention { limits, longer },
    })
}

fn admin() -> impl Strategy<Value = ModerationOp> {
    prop_oneof![
        6 => change(),
        2 => (user(), until(), for_ms(), "[ab]?")
            .prop_map(|(target, until, for_ms, reason)| ModerationOp::Ban { target, until, reason, for_ms }),
        2 => user().prop_map(ModerationOp::Unban),
        2 => (user(), until(), for_ms()).prop_map(|(target, until, for_ms)| ModerationOp::Mute { target, until, for_ms }),
        3 => (secret(), until(), for_ms(), prop::option::of(0..3_u32))
            .prop_map(|(secret, until, for_ms, uses_max)| ModerationOp::MakeLink { secret, until, uses_max, for_ms }),
        1 => secret().prop_map(|secret| ModerationOp::RevokeLink(link_id(&secret))),
        1 => Just(ModerationOp::Archive),
        3 => Just(ModerationOp::Unarchive),
        1 => Just(ModerationOp::Delete),
    ]
}

/// An operation on the room itself or on its links.
pub(super) fn op() -> impl Strategy<Value = RoomOp> {
    let entry = prop_oneof![
        Just(BotEntry::Join),
        secret().prop_map(BotEntry::Link),
        user().prop_map(BotEntry::Invite)
    ];
    let by_staff = prop_oneof![
        4 => SEQS.prop_map(StaffRoomOp::DeleteMessage),
        4 => SEQS.prop_map(StaffRoomOp::DeleteCounted),
        1 => Just(StaffRoomOp::Archive),
        2 => Just(StaffRoomOp::Unarchive),
        1 => Just(StaffRoomOp::Delete),
    ];
    let newcomer = prop_oneof![
        (secret(), for_ms(), prop::option::of(0..3_u32))
            .prop_map(|(secret, for_ms, uses_max)| NewcomerOp::MakeLink { secret, for_ms, uses_max }),
        secret().prop_map(NewcomerOp::TakeUse),
        secret().prop_map(|secret| NewcomerOp::ReturnUse(link_id(&secret))),
        user().prop_map(|by| NewcomerOp::BringIn { by }),
        user().prop_map(|by| NewcomerOp::BringInQuietly { by }),
    ];
    prop_oneof![
        3 => newcomer.prop_map(RoomOp::Newcomer).boxed(),
        12 => admin().prop_map(RoomOp::Moderation),
        3 => secret().prop_map(RoomOp::JoinByLink),
        2 => (user(), entry).prop_map(|(owner, entry)| RoomOp::BotEnters { owner, entry }),
        1 => by_staff.prop_map(RoomOp::ByStaff),
    ]
}

/// A prefix that can be swept: a room, or a link of a room.
fn under() -> impl Strategy<Value = Bytes> {
    let of_link = (room(), secret()).prop_map(|(room, secret)| (&room, &link_id(&secret)).key_prefix());
    prop_oneof![2 => room().prop_map(|room| room.key_bytes()), 1 => of_link].prop_map(Bytes::from)
}

fn keys() -> impl Strategy<Value = Vec<Bytes>> {
    let of_event = SEQS.prop_map(|seq| seq.to_be_bytes().to_vec());
    let of_user = user().prop_map(|user| user.as_str().as_bytes().to_vec());
    let key = prop_oneof![3 => of_event, 1 => of_user, 1 => Just(Vec::new())];
    prop::collection::vec(key.prop_map(Bytes::from), 0..6)
}

/// Corrections of timestamps, whether they are wrong or not.
fn set_right() -> impl Strategy<Value = SweepOp> {
    let of_member = (room(), user()).prop_map(|(room, user)| (&room, &user).key_bytes());
    let key = prop_oneof![1 => room().prop_map(|room| room.key_bytes()), 2 => of_member];
    let keys = prop::collection::vec(key.prop_map(Bytes::from), 0..6);
    (prop::sample::select(vec![table::id::MEMBER, table::id::BAN, table::id::FORMER_MEMBER]), keys)
        .prop_map(|(table, keys)| SweepOp::CorrectTimes { table, keys })
}

/// A step of a sweep, whether there is anything to sweep or not.
pub(super) fn sweep() -> impl Strategy<Value = SweepOp> {
    let tables = [table::deleted_with(DeletedWith::Room), vec![table::id::MEMBER, table::id::USER]].concat();
    let people = prop::collection::vec(user(), 0..4);
    prop_oneof![
        2 => (room(), people).prop_map(|(room, users): (RoomId, Vec<UserId>)| SweepOp::Members { room, users }),
        2 => (under(), prop::sample::select(tables), keys())
            .prop_map(|(under, table, keys)| SweepOp::Rows { under, table, keys }),
        1 => under().prop_map(|under| SweepOp::Done { under }),
        2 => set_right(),
        1 => Just(SweepOp::TimesCorrected),
        1 => (0..4_u64, 0..4_u64).prop_map(|entry| SweepOp::Audit { moved: vec![entry], removed: vec![(entry.0, 1)] }),
        2 => (0..4_u64, 0..4_u64).prop_map(|to| SweepOp::IndexAudit { entries: vec![to], to }),
        1 => (0..4_u64, 0..4_u64).prop_map(|to| SweepOp::TrimAudit { entries: vec![to], to }),
        1 => Just(SweepOp::RetentionAt(Default::default())),
    ]
}
