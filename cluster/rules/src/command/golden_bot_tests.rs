//! Golden bytes of the commands on bots and webhooks, checked as in `golden_tests.rs`.

use madang_model::id::{Cid, LinkId, SessionId};
use madang_model::row::{BotScope, Mentions, SigningSecret};

use super::golden_tests::{ROOM_HEAD, USER_HEAD, account, check, room, user};
use super::*;

#[test]
fn commands_on_bots_keep_their_bytes() {
    let check = |op, golden: &str| {
        check(account(AccountOp::Bot(op)), &format!("{USER_HEAD}81a3313130{golden}"));
    };
    check(BotOp::List { bot: user(), bots_max: 3 }, "81a13192a56d696e6a6903");
    check(BotOp::Unlist(user()), "81a132a56d696e6a69");
    let (owner, names) = (user(), vec!["b".to_owned()]);
    check(BotOp::Create { owner, display_name: "B".into(), names }, "81a13393a56d696e6a69a14291a162");
    let scopes = [BotScope::Read].into_iter().collect();
    let (session, token_hash) = (SessionId([2; 16]), [9; 32]);
    check(
        BotOp::AddToken { session, token_hash, name: "t".into(), scopes, tokens_max: 4 },
        "81a13495c41002020202020202020202020202020202c4200909090909090909090909090909090909090909090909090909090909090909a1740104",
    );
}

#[test]
fn commands_on_webhooks_keep_their_bytes() {
    let check = |op, golden: &str| {
        check(room(RoomOp::Webhook(op)), &format!("{ROOM_HEAD}81a3313130{golden}"));
    };
    let (webhook, secret) = (LinkId([2; 16]), SigningSecret([9; 32]));
    let target = Some(WebhookTarget { address: "a".into(), secret, bot: Some(user()) });
    check(
        WebhookOp::Add { webhook, name: "n".into(), target },
        "81a13193c41002020202020202020202020202020202a16e93a161c4200909090909090909090909090909090909090909090909090909090909090909a56d696e6a69",
    );
    check(WebhookOp::Remove(webhook), "81a132c41002020202020202020202020202020202");
    check(WebhookOp::Resume(webhook), "81a133c41002020202020202020202020202020202");
    let (cid, mentions) = (Cid::parse("c").unwrap(), Mentions::default());
    check(
        WebhookOp::Post { webhook, cid, text: "t".into(), name: Some("n".into()), mentions },
        "81a13495c41002020202020202020202020202020202a163a174a16e9290a131",
    );
    let (from, to) =
        (DeliveredUpTo { done_seq: 1, until_seq: 2 }, DeliveredUpTo { done_seq: 2, until_seq: 5 });
    check(
        WebhookOp::Deliver { webhook, from, to },
        "81a13593c41002020202020202020202020202020202920102920205",
    );
    check(
        WebhookOp::Fail { webhook, why: "w".into(), off_after_ms: 7 },
        "81a13693c41002020202020202020202020202020202a17707",
    );
}
