//! Golden bytes of the rows about bots and webhooks, checked as in `golden_tests.rs`.

use super::golden_tests::{check, user};
use super::*;
use crate::id::{LinkId, RoomId};

#[test]
fn bots_and_their_tokens_keep_their_bytes() {
    check(BotsRow { bots: vec![user()], uploaders: Vec::new() }, "9191a56d696e6a69");
    check(BotsRow { bots: Vec::new(), uploaders: vec![user()] }, "929091a56d696e6a69");
    let state = AccountState::Bot { owner: user() };
    let (display_name, password_hash) = ("B".into(), String::new());
    let bot = UserRow {
        display_name,
        password_hash,
        created_ms: 1,
        sessions: vec![],
        state,
        picture: None,
        custom: None,
    };
    check(bot, "95a142a0019081a331313091a56d696e6a69");
    let of = |scopes: &[BotScope]| {
        let scopes = Some(scopes.iter().copied().collect());
        SessionRow {
            token_hash: [9; 32],
            device: "d".into(),
            created_ms: 1,
            seen_ms: 2,
            scopes,
            late: None,
            ends_ms: None,
        }
    };
    check(
        of(&[BotScope::Read]),
        "95c4200909090909090909090909090909090909090909090909090909090909090909a164010201",
    );
    check(
        of(&BotScope::ALL),
        "95c4200909090909090909090909090909090909090909090909090909090909090909a164010207",
    );
}

#[test]
fn webhooks_keep_their_bytes() {
    let (id, name) = (LinkId([1; 16]), "CI".to_owned());
    let webhook = RoomWebhook { id, name: name.clone(), by: user(), created_ms: 2, stopped_ms: 0 };
    check(
        WebhooksRow { webhooks: vec![webhook] },
        "919194c41001010101010101010101010101010101a24349a56d696e6a6902",
    );
    let target = |state| WebhookTargetRow {
        address: "a".into(),
        secret: SigningSecret([9; 32]),
        bot: Some(user()),
        done_seq: 1,
        until_seq: 2,
        state,
        revocation: 0,
    };
    check(
        WebhookTargetRow { revocation: 3, ..target(ReceiverState::Working) },
        &format!("97a161c420{}a56d696e6a690102a13103", "09".repeat(32)),
    );
    check(
        target(ReceiverState::Working),
        "96a161c4200909090909090909090909090909090909090909090909090909090909090909a56d696e6a690102a131",
    );
    check(
        target(ReceiverState::Failing { since_ms: 3, why: "w".into() }),
        "96a161c4200909090909090909090909090909090909090909090909090909090909090909a56d696e6a69010281a1329203a177",
    );
    check(
        target(ReceiverState::Off { since_ms: 3, why: "w".into() }),
        "96a161c4200909090909090909090909090909090909090909090909090909090909090909a56d696e6a69010281a1339203a177",
    );
}

#[test]
fn what_no_person_wrote_keeps_its_bytes() {
    let event = |automatic| {
        let extra = Extra { automatic: Some(automatic), ..Extra::default() }.boxed();
        let cid = crate::id::Cid::parse("c1").unwrap();
        let body = EventBody::Message { cid, text: "hi".into(), extra };
        EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 }
    };
    check(
        event(AutomaticAuthor::Bot),
        "9501a56d696e6a69020381a13193a26331a2686996a131c0c09290a131c0a3313130",
    );
    check(
        event(AutomaticAuthor::Import),
        "9501a56d696e6a69020381a13193a26331a2686996a131c0c09290a131c0a3313330",
    );
    check(
        event(AutomaticAuthor::Webhook { id: LinkId([1; 16]), name: "CI".into() }),
        "9501a56d696e6a69020381a13193a26331a2686996a131c0c09290a131c081a331313192c41001010101010101010101010101010101a24349",
    );
}

#[test]
fn effects_on_bots_keep_their_bytes() {
    let (bot, owner, room) = (user(), user(), RoomId([1; 16]));
    let check = |effect, golden| check(OutboxRow { effect }, golden);
    check(
        Effect::BotDeleted { bot: bot.clone(), owner: owner.clone() },
        "9181a331313092a56d696e6a69a56d696e6a69",
    );
    check(Effect::OwnerDeleted { bot: bot.clone(), owner }, "9181a331313192a56d696e6a69a56d696e6a69");
    check(
        Effect::OwnerSuspended { bot: bot.clone(), now: SuspendedRow::default() },
        "9181a331313292a56d696e6a699300a000",
    );
    check(
        Effect::Accepted { room, bot, room_seq: 2 },
        "9181a331313393c41001010101010101010101010101010101a56d696e6a6902",
    );
}

#[test]
fn what_ends_with_a_right_keeps_its_bytes() {
    let stopped =
        RoomWebhook { id: LinkId([2; 16]), name: "n".into(), by: user(), created_ms: 2, stopped_ms: 3 };
    check(
        WebhooksRow { webhooks: vec![stopped] },
        "919195c41002020202020202020202020202020202a16ea56d696e6a690203",
    );
    let body = EventBody::Listening { name: "n".into() };
    let event = EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 };
    check(event, "9501a56d696e6a69020381a331343191a16e");
    assert_eq!(rmp_serde::to_vec(&FileState::Held { seq: 7 }).unwrap(), b"\x81\xa15\x91\x07");
    let report = (NotificationSubject::Reports, NotificationReason::Report);
    assert_eq!(rmp_serde::to_vec(&report).unwrap(), b"\x92\xa16\xa210");
    assert_eq!(NotificationSubject::Reports.key(), [6]);
}
