//! Server keys, the users of a product and the commands of bots, by script.

use madang_model::id::{IdentityId, SessionId};
use madang_model::row::{BotCommand, BotCommandsRow, BotScope, CustomData, ServerAct, UserRow, table};

use super::SERVER_KEYS_MAX;
use crate::command::{AccountOp, BotOp, Refusal, ServerAccountOp};
use crate::event::{SessionEnd, ShardEvent};
use crate::test_shard::{TestShard, sign_up, user};

const DELETE: AccountOp = AccountOp::Delete { checked: None, by: None };

fn add_key(number: u64) -> AccountOp {
    let (session, scopes) = (SessionId([number as u8; 16]), BotScope::OF_KEYS.into_iter().collect());
    let (name, by) = ("shop".to_owned(), user("operator"));
    AccountOp::Server(ServerAccountOp::AddKey { session, token_hash: [1; 32], name, scopes, by })
}

fn row(shard: &TestShard, who: &str) -> UserRow {
    shard.load(table::USER, &user(who)).unwrap()
}

#[test]
fn a_key_is_made_once_and_ends_as_a_session() {
    let (mut shard, session) = (TestShard::default(), SessionId([1; 16]));
    let revoke = AccountOp::Server(ServerAccountOp::RevokeKey { session, by: user("admin") });
    for op in [revoke.clone(), add_key(1), add_key(1), revoke.clone(), revoke] {
        shard.tell("_server", op).unwrap();
    }
    let ended = ShardEvent::SessionEnded { user: user("_server"), session, why: SessionEnd::Revoked };
    assert_eq!(shard.events, [ended]);
    assert_eq!(shard.server_acts(), [ServerAct::KeyMade, ServerAct::KeyRevoked]);
    assert!(shard.base.0.keys().all(|(table, _)| [table::id::USER, table::id::AUDIT].contains(table)));
}

#[test]
fn no_key_pushes_another_out_and_their_account_is_no_person() {
    let mut shard = TestShard::with_users(&["jun"]);
    assert_eq!(shard.tell("_server", sign_up("x")), Err(Refusal::NoUser));
    assert_eq!(shard.tell("jun", add_key(0)), Err(Refusal::NoUser));
    for number in 0..SERVER_KEYS_MAX {
        shard.tell("_server", add_key(number)).unwrap();
    }
    let refused = shard.tell("_server", add_key(SERVER_KEYS_MAX));
    assert!(matches!(refused, Err(Refusal::TooMany { max: SERVER_KEYS_MAX, .. })), "{refused:?}");
    assert_eq!(shard.tell("_server", DELETE), Err(Refusal::NoUser));
    assert_eq!(row(&shard, "_server").sessions.len() as u64, SERVER_KEYS_MAX);
}

#[test]
fn a_server_creates_and_describes_a_user_whose_data_goes_with_the_account() {
    let mut shard = TestShard::default();
    let create = |number| {
        let (display_name, identity) = ("Jun".to_owned(), IdentityId([number; 32]));
        AccountOp::Server(ServerAccountOp::CreateUser {
            key: "shop".into(),
            display_name,
            names: vec![],
            identity,
        })
    };
    let (name, custom) = (Some(("Junho".to_owned(), vec![])), Some(CustomData("{}".into())));
    let describe =
        AccountOp::Server(ServerAccountOp::DescribeUser { key: "shop".into(), name, custom: custom.clone() });
    for op in [create(1), create(1), describe.clone(), describe.clone()] {
        shard.tell("jun", op).unwrap();
    }
    assert_eq!(shard.tell("jun", create(2)), Err(Refusal::UserExists));
    assert_eq!(shard.server_acts(), [ServerAct::UserCreated, ServerAct::UserChanged]);
    assert_eq!((row(&shard, "jun").display_name, row(&shard, "jun").custom), ("Junho".to_owned(), custom));
    shard.tell("jun", DELETE).unwrap();
    assert_eq!((row(&shard, "jun").custom, shard.tell("jun", describe)), (None, Err(Refusal::NoUser)));
}

#[test]
fn only_a_bot_has_commands_and_they_go_with_it() {
    let mut shard = TestShard::with_users(&["jun"]);
    let create = BotOp::Create { owner: user("jun"), display_name: "CI".into(), names: Vec::new() };
    shard.tell("ci", AccountOp::Bot(create)).unwrap();
    let commands = vec![BotCommand { name: "build".into(), description: "Builds".into(), usage: None }];
    let set = AccountOp::Bot(BotOp::SetCommands(commands.clone()));
    assert_eq!(shard.tell("jun", set.clone()), Err(Refusal::NoUser));
    shard.tell("ci", set).unwrap();
    let stored = |shard: &TestShard| shard.load(table::BOT_COMMANDS, &user("ci"));
    assert_eq!(stored(&shard), Some(BotCommandsRow { commands }));
    shard.tell("ci", DELETE).unwrap();
    assert_eq!(stored(&shard), None);
}
