//! Golden bytes of the commands on bots and webhooks, checked as in `golden_tests.rs`.

use madang_model::id::{Cid, FileId, LinkId, LinkSecret, SessionId};
use madang_model::row::{BotScope, Mentions, SigningSecret, Switch};

use super::golden_tests::{ROOM_HEAD, USER_HEAD, account, check, room, user};
use super::*;

#[test]
fn commands_on_bots_keep_their_bytes() {
    let check = |op, golden: &str| {
        check(account(AccountOp::Bot(op)), &format!("{USER_HEAD}81a3313130{golden}"));
    };
    check(BotOp::List { bot: user(), bots_max: 3 }, "81a13192a56d696e6a6903");
    check(BotOp::Unlist(user()), "81a132a56d696e6a69");
    check(BotOp::EndTokensOf(SessionId([2; 16])), &format!("81a136c410{}", "02".repeat(16)));
    check(BotOp::AddUploader { bot: user(), instead_of: None, uploaders_max: 3 }, "81a13793a56d696e6a69c003");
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
    let target = Some(WebhookTarget { address: "a".into(), secret, bot: Some(user()), revocation: 0 });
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

#[test]
fn commands_that_end_with_a_right_keep_their_bytes() {
    const ID: &str = "c41002020202020202020202020202020202";
    let in_room = |op, golden: &str| check(room(op), &format!("{ROOM_HEAD}{golden}"));
    let of_webhook = |op, golden: &str| in_room(RoomOp::Webhook(op), &format!("81a3313130{golden}"));
    let webhook = LinkId([2; 16]);
    let target =
        WebhookTarget { address: "a".into(), secret: SigningSecret([9; 32]), bot: None, revocation: 0 };
    let later = WebhookTarget { revocation: 3, ..target.clone() };
    let listen = WebhookOp::Listen { webhook, name: "n".into(), target: later };
    of_webhook(listen, &format!("81a13793{ID}a16e94a161c420{}c003", "09".repeat(32)));
    of_webhook(WebhookOp::TakeOverAfter { webhook, revocation: 3 }, &format!("81a2313192{ID}03"));
    let listen = WebhookOp::Listen { webhook, name: "n".into(), target };
    of_webhook(listen, &format!("81a13793{ID}a16e93a161c420{}c0", "09".repeat(32)));
    of_webhook(WebhookOp::TakeOver(webhook), &format!("81a138{ID}"));
    of_webhook(WebhookOp::StopAllOf { user: user(), why: "w".into() }, "81a13992a56d696e6a69a177");
    let (from, to) =
        (DeliveredUpTo { done_seq: 1, until_seq: 2 }, DeliveredUpTo { done_seq: 2, until_seq: 5 });
    of_webhook(WebhookOp::Advance { webhook, from, to }, &format!("81a2313093{ID}920102920205"));
    for (entry, golden) in [
        (BotEntry::Join, "a131".to_owned()),
        (BotEntry::Link(LinkSecret([2; 16])), format!("81a132{ID}")),
        (BotEntry::Invite(user()), "81a133a56d696e6a69".to_owned()),
    ] {
        in_room(RoomOp::BotEnters { owner: user(), entry }, &format!("81a331333192a56d696e6a69{golden}"));
    }
    for (op, golden) in [
        (StaffRoomOp::DeleteMessage(7), "81a13107"),
        (StaffRoomOp::Archive, "a132"),
        (StaffRoomOp::Unarchive, "a133"),
        (StaffRoomOp::Delete, "a134"),
        (StaffRoomOp::DeleteCounted(7), "81a13507"),
    ] {
        in_room(RoomOp::ByStaff(op), &format!("81a3313332{golden}"));
    }
    in_room(RoomOp::File(FileOp::Hold { seq: 7 }), "81a2323181a1339107");
    let review = SweepOp::ReportedFile { room: RoomId([2; 16]), file: FileId([2; 16]), needed: Switch::On };
    check(review, &format!("81a331343193{ID}{ID}a131"));
}
