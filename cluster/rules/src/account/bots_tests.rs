//! Bots by script: their limits, their tokens, and what becomes of them with their owner.

use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::{BotScope, Effect, MemberState, SuspendedRow, Until, table};

use crate::command::{AccountOp, BotOp, Op, Refusal};
use crate::event::{SessionEnd, ShardEvent};
use crate::test_shard::{TestShard, sign_up, user};

/// A shard with the owner and a bot that has a token.
fn with_bot() -> TestShard {
    let mut shard = TestShard::with_users(&["minji"]);
    shard.now = 5;
    shard.ok("minji", AccountOp::Bot(BotOp::List { bot: user("ci"), bots_max: 2 }));
    shard.ok("ci", create("minji"));
    shard.ok("ci", token(1));
    shard
}

impl TestShard {
    fn ok(&mut self, who: &str, op: AccountOp) {
        self.tell(who, op).unwrap();
    }

    /// Delivers all effects, as the leader does.
    fn deliver(&mut self) {
        for effect in self.take_effects() {
            self.apply(Op::Effect(effect)).unwrap();
        }
    }

    fn bots(&self, of: &str) -> Vec<UserId> {
        self.load(table::BOTS, &user(of)).unwrap_or_default().bots
    }

    fn is_deleted(&self, who: &str) -> bool {
        self.load(table::USER, &user(who)).unwrap().is_deleted()
    }

    fn ended(&self) -> Vec<SessionEnd> {
        let why = |event: &ShardEvent| match event {
            ShardEvent::SessionEnded { why, .. } => Some(*why),
            _ => None,
        };
        self.events.iter().filter_map(why).collect()
    }
}

fn create(owner: &str) -> AccountOp {
    AccountOp::Bot(BotOp::Create { owner: user(owner), display_name: "CI".into(), names: Vec::new() })
}

fn token(number: u8) -> AccountOp {
    let (session, token_hash, name) = (SessionId([number; 16]), [number; 32], "ci".to_owned());
    let scopes = [BotScope::Send].into_iter().collect();
    AccountOp::Bot(BotOp::AddToken { session, token_hash, name, scopes, tokens_max: 2 })
}

fn suspended(until: Until, version: u64) -> Op {
    let now = SuspendedRow { until, reason: "spam".into(), version, at_ms: 0 };
    Op::Effect(Effect::Suspended { user: user("minji"), now })
}

#[test]
fn a_user_has_so_many_bots_and_nobody_takes_a_name_twice() {
    let mut shard = with_bot();
    let list = |bot| AccountOp::Bot(BotOp::List { bot: user(bot), bots_max: 2 });
    shard.ok("minji", list("ci"));
    shard.ok("minji", list("deploys"));
    let refused = shard.tell("minji", list("third")).unwrap_err();
    assert_eq!(refused, Refusal::TooMany { what: "bots".to_owned(), max: 2 });
    shard.ok("ci", create("minji"));
    assert_eq!(shard.tell("ci", create("jun")), Err(Refusal::UserExists));
    assert_eq!(shard.tell("minji", create("minji")), Err(Refusal::UserExists));
    assert_eq!(shard.tell("ci", sign_up("ci")), Err(Refusal::UserExists));
    assert_eq!(shard.tell("ci", list("botbot")), Err(Refusal::NoUser), "a bot has no bots");
    shard.ok("minji", AccountOp::Bot(BotOp::Unlist(user("deploys"))));
    assert_eq!(shard.bots("minji"), [user("ci")]);
}

#[test]
fn one_token_too_many_is_refused_and_ends_no_other() {
    let mut shard = with_bot();
    shard.ok("ci", token(1));
    shard.ok("ci", token(2));
    let refused = shard.tell("ci", token(3)).unwrap_err();
    assert_eq!(refused, Refusal::TooMany { what: "tokens of this bot".to_owned(), max: 2 });
    let row = shard.load(table::SESSION, (&user("ci"), &SessionId([1; 16]))).unwrap();
    assert!(row.scopes.unwrap().has(BotScope::Send) && !row.scopes.unwrap().has(BotScope::Read));
    assert_eq!(shard.tell("minji", token(4)), Err(Refusal::NoUser), "people log in");
    let (session, token_hash, device) = (SessionId([5; 16]), [5; 32], String::new());
    let log_in = AccountOp::OpenSession { session, token_hash, device, sessions_max: 5, checked: None };
    assert_eq!(shard.tell("ci", log_in), Err(Refusal::NoUser), "and bots do not");
    assert!(shard.ended().is_empty());
}

#[test]
fn bots_go_with_their_owner_and_leave_the_list_when_they_go_alone() {
    let delete = || AccountOp::Delete { checked: None, by: None };
    let mut shard = with_bot();
    shard.ok("ci", delete());
    shard.deliver();
    assert!(shard.bots("minji").is_empty() && !shard.is_deleted("minji"));

    let mut shard = with_bot();
    shard.ok("minji", delete());
    assert!(!shard.is_deleted("ci"));
    shard.deliver();
    assert!(shard.is_deleted("ci"));
    assert_eq!(shard.ended(), [SessionEnd::Revoked]);
    assert!(shard.load(table::SESSION, (&user("ci"), &SessionId([1; 16]))).is_none());
}

#[test]
fn a_suspended_owner_pauses_the_bots_and_their_tokens_stay() {
    let mut shard = with_bot();
    shard.apply(suspended(Until::FOREVER, 2)).unwrap();
    shard.deliver();
    assert_eq!(shard.ended(), [SessionEnd::Suspended]);
    let pause = |shard: &TestShard| {
        let row = shard.load(table::OWNER_SUSPENDED, &user("ci")).unwrap();
        row.until.holds(5)
    };
    assert!(pause(&shard));
    let key = (&user("ci"), &SessionId([1; 16]));
    assert!(shard.load(table::SESSION, key).is_some());
    shard.apply(suspended(Until::OVER, 3)).unwrap();
    shard.deliver();
    assert!(!pause(&shard));
    // What comes late changes nothing.
    let now = SuspendedRow { until: Until::FOREVER, reason: String::new(), version: 2, at_ms: 0 };
    shard.apply(Op::Effect(Effect::OwnerSuspended { bot: user("ci"), now })).unwrap();
    assert!(!pause(&shard));
}

#[test]
fn a_bot_accepts_every_invitation() {
    let mut shard = with_bot();
    let room = RoomId([1; 16]);
    for who in ["ci", "minji"] {
        let (user, state, by) = (user(who), Some(MemberState::Invited), Some(user("jun")));
        shard.apply(Op::Effect(Effect::UserRoom { user, room, state, room_seq: 3, by, at_ms: 4 })).unwrap();
    }
    assert_eq!(shard.effects(), [Effect::Accepted { room, bot: user("ci"), room_seq: 3 }]);
}

#[test]
fn a_deleted_uploader_keeps_its_place_until_another_one_takes_it() {
    let mut shard = with_bot();
    let add = |bot, instead_of: Option<&str>| {
        let instead_of = instead_of.map(user);
        AccountOp::Bot(BotOp::AddUploader { bot: user(bot), instead_of, uploaders_max: 1 })
    };
    shard.ok("minji", add("ci", None));
    shard.ok("minji", add("ci", None));
    shard.ok("minji", AccountOp::Bot(BotOp::Unlist(user("ci"))));
    assert!(matches!(shard.tell("minji", add("cd", None)), Err(Refusal::TooMany { max: 1, .. })));
    shard.ok("minji", add("cd", Some("ci")));
    assert!(matches!(shard.tell("minji", add("ci", None)), Err(Refusal::TooMany { max: 1, .. })));
}
