//! Own webhooks by script.

use madang_model::id::{LinkId, RoomId, SessionId, UserId};
use madang_model::row::{
    OwnDeliveryRow, OwnWebhookRow, ReceiverState, RoomKind, RoomRow, Row, SigningSecret, Switch,
    WebhookVersion, table,
};

use crate::command::{Op, Outcome, OwnWebhookOp, Refusal};
use crate::own_webhooks::{BOT_WEBHOOKS_MAX, BOT_WEBHOOKS_SHARE};
use crate::test_shard::{TestShard, user};

fn run(shard: &mut TestShard, owner: &UserId, op: OwnWebhookOp) -> Outcome {
    shard.apply(Op::OwnWebhook { owner: owner.clone(), op })
}

fn set(number: u8, key: Option<&str>) -> OwnWebhookOp {
    OwnWebhookOp::Set {
        id: LinkId([number; 16]),
        session: SessionId([number; 16]),
        address: format!("https://example.com/{number}"),
        secret: SigningSecret([number; 32]),
        key: key.map(str::to_owned),
        bot_owner: None,
    }
}

fn version(id: u8, changes: u64) -> WebhookVersion {
    WebhookVersion { id: LinkId([id; 16]), changes }
}

fn stored(shard: &TestShard, owner: &UserId) -> Option<OwnWebhookRow> {
    shard.load(table::OWN_WEBHOOK, owner)
}

fn listed(shard: &TestShard) -> Vec<(WebhookVersion, Switch)> {
    let list = shard.load(table::OWN_WEBHOOKS, ()).unwrap();
    list.webhooks.iter().map(|listed| (listed.version, listed.posting)).collect()
}

#[test]
fn a_new_address_goes_on_and_what_concerns_the_old_one_changes_nothing() {
    let (mut shard, bot) = (TestShard::default(), user("helper"));
    for (now, number) in [(10, 1), (20, 2), (30, 2)] {
        shard.now = now;
        run(&mut shard, &bot, set(number, None)).unwrap();
    }
    let gone = OwnWebhookOp::Fail { version: version(1, 0), why: "gone".into(), off_after_ms: 0 };
    run(&mut shard, &bot, gone).unwrap();
    run(&mut shard, &bot, OwnWebhookOp::End(version(1, 0))).unwrap();
    let row = stored(&shard, &bot).unwrap();
    assert_eq!((row.created_ms, row.session, row.state), (10, SessionId([2; 16]), ReceiverState::Working));
    assert_eq!(listed(&shard), [(version(1, 1), Switch::On)]);

    run(&mut shard, &bot, OwnWebhookOp::End(version(1, 1))).unwrap();
    assert_eq!((stored(&shard, &bot), listed(&shard)), (None, Vec::new()));
}

#[test]
fn a_webhook_that_fails_for_long_is_off_until_it_is_set_anew() {
    let (mut shard, bot) = (TestShard::default(), user("helper"));
    run(&mut shard, &bot, set(1, None)).unwrap();
    let fail = OwnWebhookOp::Fail { version: version(1, 0), why: "503".into(), off_after_ms: 100 };
    let recover = OwnWebhookOp::Recover(version(1, 0));
    let failing = |since_ms| ReceiverState::Failing { since_ms, why: "503".into() };
    let off = ReceiverState::Off { since_ms: 300, why: "503".into() };
    for (now, op, state) in [
        (10, &fail, failing(10)),
        (20, &recover, ReceiverState::Working),
        (200, &fail, failing(200)),
        (299, &fail, failing(200)),
        (300, &fail, off.clone()),
        (400, &recover, off),
    ] {
        shard.now = now;
        run(&mut shard, &bot, op.clone()).unwrap();
        assert_eq!(stored(&shard, &bot).unwrap().state, state, "at {now}");
    }
    assert_eq!(listed(&shard), [(version(1, 0), Switch::Off)]);
    run(&mut shard, &bot, set(2, None)).unwrap();
    assert_eq!(listed(&shard), [(version(2, 0), Switch::On)]);
    assert_eq!(stored(&shard, &bot).unwrap().created_ms, 400);
}

#[test]
fn bots_have_a_limit_which_does_not_keep_the_product_out_and_its_acts_are_audited_once() {
    let (mut shard, product) = (TestShard::default(), UserId::of_server());
    for number in 0..BOT_WEBHOOKS_MAX {
        run(&mut shard, &user(&format!("bot{number}")), set(1, None)).unwrap();
    }
    let refused = run(&mut shard, &user("late"), set(1, None));
    assert!(matches!(refused, Err(Refusal::TooMany { max: BOT_WEBHOOKS_MAX, .. })), "{refused:?}");
    run(&mut shard, &user("bot0"), set(2, None)).unwrap();

    let delete = OwnWebhookOp::Delete { key: Some("shop".into()) };
    for op in [set(1, Some("shop")), set(1, Some("shop")), delete.clone(), delete] {
        run(&mut shard, &product, op).unwrap();
    }
    assert_eq!(shard.base.0.keys().filter(|(of, _)| *of == table::id::AUDIT).count(), 2);
    assert_eq!(stored(&shard, &product), None);
}

#[test]
fn a_former_leader_does_not_move_a_webhook_in_a_room() {
    let (mut shard, bot, room) = (TestShard::default(), user("helper"), RoomId([7; 16]));
    let at = |done_seq, until_seq| OwnDeliveryRow { webhook: LinkId([1; 16]), done_seq, until_seq };
    let advance = |from, to| OwnWebhookOp::Advance { room, from, to };
    assert_eq!(run(&mut shard, &bot, advance(None, at(0, 3))), Err(Refusal::NoRoom));

    let room_row = RoomRow::new(RoomKind::Group, "yard".into(), String::new(), 1);
    shard.base.0.insert(table::ROOM.row_key(&room), room_row.encode().unwrap());
    for (from, to, now) in [
        (None, at(0, 3), at(0, 3)),
        (None, at(0, 5), at(0, 3)),
        (Some(at(0, 3)), at(3, 6), at(3, 6)),
        (Some(at(0, 3)), at(3, 3), at(3, 6)),
    ] {
        run(&mut shard, &bot, advance(from, to)).unwrap();
        assert_eq!(shard.load(table::OWN_DELIVERY, (&room, &bot)), Some(now));
    }
}

#[test]
fn a_few_people_cannot_take_all_places_and_nobody_those_of_the_product() {
    let mut shard = TestShard::default();
    let mut set_for = |bot: &str, owner: UserId| {
        let mut op = set(1, None);
        if let OwnWebhookOp::Set { bot_owner, .. } = &mut op {
            *bot_owner = Some(owner);
        }
        run(&mut shard, &user(bot), op)
    };
    for number in 0..BOT_WEBHOOKS_MAX / 2 {
        set_for(&format!("greedy{number}"), user("minji")).unwrap();
    }
    let refused = set_for("more", user("minji"));
    assert!(matches!(refused, Err(Refusal::TooMany { max: BOT_WEBHOOKS_SHARE, .. })), "{refused:?}");
    for number in 0..BOT_WEBHOOKS_MAX / 2 {
        set_for(&format!("bot{number}"), user(&format!("person{number}"))).unwrap();
    }
    assert!(matches!(set_for("late", user("jun")), Err(Refusal::TooMany { max: BOT_WEBHOOKS_MAX, .. })));
    set_for("assistant", UserId::of_server()).unwrap();
}

#[test]
fn a_pause_is_shortened_only_by_a_new_address_or_a_clock_that_was_ahead() {
    let (mut shard, bot) = (TestShard::default(), user("helper"));
    run(&mut shard, &bot, set(1, None)).unwrap();
    shard.now = 100_000;
    for for_ms in [5_000, 1_000] {
        run(&mut shard, &bot, OwnWebhookOp::Pause { version: version(1, 0), for_ms }).unwrap();
    }
    run(&mut shard, &bot, OwnWebhookOp::Recover(version(1, 0))).unwrap();
    let row = stored(&shard, &bot).unwrap();
    assert_eq!([99_990, 102_000, 105_000, 7].map(|now_ms| row.paused_for_ms(now_ms)), [5_010, 3_000, 0, 0]);
    run(&mut shard, &bot, set(2, None)).unwrap();
    run(&mut shard, &bot, OwnWebhookOp::Pause { version: version(1, 0), for_ms: 5_000 }).unwrap();
    assert_eq!(stored(&shard, &bot).unwrap().pause, None);
}

#[test]
fn only_the_entries_of_keys_leave_the_main_part_of_the_audit_log() {
    use madang_model::row::AuditRow;

    let mut shard = TestShard::default();
    for (number, owner) in [(1, UserId::of_server()), (2, user("root")), (3, UserId::of_server())] {
        run(&mut shard, &owner, set(number, Some("shop"))).unwrap();
    }
    let step =
        crate::command::SweepOp::Audit { moved: vec![(0, 1), (0, 2), (0, 3)], removed: vec![(0, 1), (0, 2)] };
    for _ in 0..2 {
        shard.apply(Op::Sweep(step.clone())).unwrap();
        let has = |part| [1, 2, 3].map(|number| shard.load(table::AUDIT, (part, number)).is_some());
        assert_eq!((has(0), has(AuditRow::KEYS_PART)), ([false, true, false], [false, false, true]));
    }
}
