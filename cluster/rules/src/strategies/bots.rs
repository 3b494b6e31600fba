//! Arbitrary commands on bots and webhooks.

use madang_model::id::{Cid, LinkId};
use madang_model::row::{BotScope, Effect, Everybody, Mentions, RevokedTokens, SigningSecret, SuspendedRow};
use proptest::prelude::*;

use super::accounts::session;
use super::commands::{SEQS, room, user};
use super::moderation::until;
use crate::command::{BotOp, DeliveredUpTo, WebhookOp, WebhookTarget};

/// An operation on a bot, or on its owner's list.
pub(super) fn op() -> impl Strategy<Value = BotOp> {
    let names = prop::collection::vec("[xy]{1,2}", 0..2);
    prop_oneof![
        3 => (user(), 1..4_u16).prop_map(|(bot, bots_max)| BotOp::List { bot, bots_max }),
        1 => user().prop_map(BotOp::Unlist),
        1 => session().prop_map(BotOp::EndTokensOf),
        1 => (user(), prop::option::of(user()), 1..3_u16)
            .prop_map(|(bot, instead_of, uploaders_max)| BotOp::AddUploader { bot, instead_of, uploaders_max }),
        4 => (user(), names)
            .prop_map(|(owner, names)| BotOp::Create { owner, display_name: "b".into(), names }),
        2 => (session(), 1..4_u16).prop_map(|(session, tokens_max)| BotOp::AddToken {
            session,
            token_hash: [session.0[0]; 32],
            name: String::new(),
            scopes: BotScope::ALL.into_iter().collect(),
            tokens_max,
        }),
    ]
}

/// What the shards of bots, owners and rooms tell each other.
pub(super) fn effect() -> impl Strategy<Value = Effect> {
    prop_oneof![
        1 => (user(), user()).prop_map(|(bot, owner)| Effect::BotDeleted { bot, owner }),
        1 => (user(), user()).prop_map(|(bot, owner)| Effect::OwnerDeleted { bot, owner }),
        1 => (user(), until(), 0..6_u64).prop_map(|(bot, until, version)| {
            let now = SuspendedRow { until, reason: String::new(), version, at_ms: 0 };
            Effect::OwnerSuspended { bot, now }
        }),
        1 => (user(), user(), session(), 0..4_u64).prop_map(|(bot, owner, session, number)| {
            let tokens = match number {
                0 => RevokedTokens::MadeBy(session),
                _ => RevokedTokens::AllBut { kept: vec![session], number },
            };
            Effect::TokensRevoked { bot, owner, tokens }
        }),
        1 => (room(), user(), SEQS).prop_map(|(room, bot, room_seq)| Effect::Accepted { room, bot, room_seq }),
    ]
}

fn webhook() -> impl Strategy<Value = LinkId> {
    (0..3_u8).prop_map(|n| LinkId([n; 16]))
}

fn up_to() -> impl Strategy<Value = DeliveredUpTo> {
    (0..6_u64, 0..6_u64).prop_map(|(done_seq, more)| DeliveredUpTo { done_seq, until_seq: done_seq + more })
}

/// An operation on a webhook.
pub(super) fn webhook_op() -> impl Strategy<Value = WebhookOp> {
    let target = prop::option::of(user())
        .prop_map(|bot| WebhookTarget {
            address: "a".into(),
            secret: SigningSecret([1; 32]),
            bot,
            revocation: 0,
        })
        .boxed();
    let everybody = prop_oneof![Just(Everybody::No), Just(Everybody::Yes)];
    prop_oneof![
        2 => (webhook(), target.clone())
            .prop_map(|(webhook, target)| WebhookOp::Listen { webhook, name: "w".into(), target }),
        1 => webhook().prop_map(WebhookOp::TakeOver),
        1 => (webhook(), 1..3_u64).prop_map(|(webhook, revocation)| WebhookOp::TakeOverAfter { webhook, revocation }),
        1 => user().prop_map(|user| WebhookOp::StopAllOf { user, why: "w".into() }),
        1 => (webhook(), up_to(), up_to()).prop_map(|(webhook, from, to)| WebhookOp::Advance { webhook, from, to }),
        4 => (webhook(), prop::option::of(target))
            .prop_map(|(webhook, target)| WebhookOp::Add { webhook, name: "w".into(), target }),
        1 => webhook().prop_map(WebhookOp::Remove),
        1 => webhook().prop_map(WebhookOp::Resume),
        4 => (webhook(), 0..12_u8, any::<u32>(), everybody).prop_map(|(webhook, cid, text, everybody)| {
            WebhookOp::Post {
                webhook,
                cid: Cid::parse(&cid.to_string()).unwrap(),
                text: format!("words{text:08x}"),
                name: None,
                mentions: Mentions { users: Vec::new(), everybody },
            }
        }),
        2 => (webhook(), up_to(), up_to()).prop_map(|(webhook, from, to)| WebhookOp::Deliver { webhook, from, to }),
        1 => (webhook(), 0..500_u64)
            .prop_map(|(webhook, off_after_ms)| WebhookOp::Fail { webhook, why: "w".into(), off_after_ms }),
    ]
}
