//! Arbitrary commands on rooms with a crowd: nicknames, watch links, freezing and take-overs.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{Feature, Nickname, RoomChange, WatchTerms};
use proptest::prelude::*;

use super::commands::{switch, user};
use super::moderation::secret;
use super::servers::{room, terms};
use crate::command::{CrowdOp, ModerationOp, Op, RoomOp};
use crate::room::links::link_id;

/// Any of them, by a person or by a key.
pub(super) fn op() -> impl Strategy<Value = Op> {
    let of_member = (room(), user(), naming()).prop_map(|(room, user, op)| Op::Room { room, user, op });
    let of_host = (room(), host(), hosting()).prop_map(|(room, user, op)| Op::Room { room, user, op });
    let of_key = (room(), hosting(), any::<bool>()).prop_map(|(room, op, owns_all)| {
        let key = "k".to_owned();
        let op = Box::new(op);
        let op = if owns_all { RoomOp::ByOwningKey { key, op } } else { RoomOp::ByKey { key, op } };
        Op::Room { room, user: UserId::of_server(), op }
    });
    prop_oneof![2 => of_member.boxed(), 2 => of_host.boxed(), 1 => of_key.boxed()]
}

/// Mostly the owner of the first room.
fn host() -> impl Strategy<Value = UserId> {
    prop_oneof![2 => Just(UserId::parse("aa").unwrap()), 1 => user()]
}

/// There are few keys, so that members ask for the same nickname.
fn naming() -> impl Strategy<Value = RoomOp> {
    let nickname = ("[nN]", 0..2_u64).prop_map(|(text, key)| Nickname { text, key });
    let op = prop_oneof![
        4 => prop::option::weighted(0.8, nickname).prop_map(CrowdOp::SetNickname),
        1 => "[nm]".prop_map(CrowdOp::CopyDisplayName),
    ];
    op.prop_map(RoomOp::Crowd)
}

fn hosting() -> BoxedStrategy<RoomOp> {
    let key = prop::option::weighted(0.3, Just(SessionId([1; 16])));
    let watch_link = (secret(), 0..1_500_u64, key).prop_map(|(secret, for_ms, key)| {
        let terms = WatchTerms { has_files: false, has_signals: true, key };
        CrowdOp::MakeWatchLink { secret, for_ms, terms }
    });
    let restrain = (prop::option::weighted(0.2, 0..2_u32), prop::option::of(any::<bool>()))
        .prop_map(|(slow_mode_s, is_frozen)| CrowdOp::Restrain { slow_mode_s, is_frozen });
    let of_crowd = prop_oneof![
        3 => watch_link,
        2 => restrain,
        2 => user().prop_map(CrowdOp::ResetNickname),
        1 => (host(), terms()).prop_map(|(owner, terms)| CrowdOp::TakeOver { owner, terms }),
    ];
    let revoke = secret().prop_map(|secret| ModerationOp::RevokeLink(link_id(&secret)));
    let op = prop_oneof![
        8 => of_crowd.prop_map(RoomOp::Crowd).boxed(),
        3 => change().prop_map(RoomOp::Moderation).boxed(),
        1 => revoke.prop_map(RoomOp::Moderation).boxed(),
    ];
    op.boxed()
}

/// It sets the preview, which watch links need.
fn change() -> impl Strategy<Value = ModerationOp> {
    let signals = prop::option::of(prop::collection::vec("[ab]", 0..2));
    let parts = (switch(), prop::option::weighted(0.2, any::<bool>()), signals);
    parts.prop_map(|(preview, is_frozen, signals)| {
        let features = vec![(Feature::Preview, preview)];
        let change = Box::new(RoomChange { features, is_frozen, signals, ..RoomChange::default() });
        ModerationOp::Change { change, sort_title: String::new() }
    })
}
