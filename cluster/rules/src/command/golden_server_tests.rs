//! Golden bytes of the commands of servers, buttons and live messages, checked as in `golden_tests.rs`.

use madang_model::id::{Cid, SessionId};
use madang_model::row::{BotCommand, BotScope, CustomData, LiveEnd, LiveState, Mentions, Role};

use super::golden_tests::{check, user};
use super::*;

fn custom() -> Option<CustomData> {
    Some(CustomData("{}".into()))
}

#[test]
fn commands_on_accounts_keep_their_bytes() {
    let (session, scopes) = (SessionId([1; 16]), BotScope::OF_KEYS.into_iter().collect());
    let (identity, names) = (IdentityId([1; 32]), vec!["m".to_owned()]);
    let name = Some(("M".to_owned(), names.clone()));
    let commands = vec![BotCommand { name: "n".into(), description: "d".into(), usage: None }];
    check(
        AccountOp::Server(ServerAccountOp::AddKey {
            session,
            token_hash: [1; 32],
            name: "k".into(),
            scopes,
            by: user(),
        }),
        "81a331363081a13195c41001010101010101010101010101010101c4200101010101010101010101010101010101010101010101010101010101010101a16b1ea56d696e6a69",
    );
    check(
        ServerAccountOp::RevokeKey { session, by: user() },
        "81a13292c41001010101010101010101010101010101a56d696e6a69",
    );
    check(
        ServerAccountOp::CreateUser { key: "k".into(), display_name: "M".into(), names, identity },
        "81a13394a16ba14d91a16dc4200101010101010101010101010101010101010101010101010101010101010101",
    );
    check(
        ServerAccountOp::DescribeUser { key: "k".into(), name, custom: custom() },
        "81a13493a16b92a14d91a16da27b7d",
    );
    check(BotOp::SetCommands(commands), "81a1359193a16ea164c0");
}

#[test]
fn commands_on_rooms_keep_their_bytes() {
    let by_server = |op| RoomOp::ByServer { key: "k".into(), op };
    let (room_key, members) = (Some("o".to_owned()), vec![user()]);
    let end = Box::new(LiveEnd { state: LiveState::Finished, buttons: Vec::new(), custom: custom() });
    let (mentions, cid) = (Mentions::default(), Cid::parse("c").unwrap());
    check(
        by_server(ServerRoomOp::Create {
            room_key,
            title: "t".into(),
            topic: "p".into(),
            members,
            custom: custom(),
            setup: None,
        }),
        "81a331363092a16b81a13195a16fa174a17091a56d696e6a69a27b7d",
    );
    check(
        by_server(ServerRoomOp::Change {
            title: Some("T".into()),
            topic: None,
            sort_title: "t".into(),
            custom: custom(),
            terms: Vec::new(),
        }),
        "81a331363092a16b81a13294a154c0a174a27b7d",
    );
    check(
        by_server(ServerRoomOp::AddMember {
            user: user(),
            role: Some(Role::Admin),
            bot_owner: None,
            notify: false,
        }),
        "81a331363092a16b81a13393a56d696e6a69a132c0",
    );
    check(by_server(ServerRoomOp::RemoveMember(user())), "81a331363092a16b81a134a56d696e6a69");
    check(
        RoomOp::Live(LiveOp::Finish {
            target: 4,
            text: "x".into(),
            mentions: mentions.clone(),
            end,
            key: Some("k".into()),
            removes_buttons: false,
        }),
        "81a331363181a1319504a1789290a13193a13290a27b7da16b",
    );
    check(
        LiveOp::Close { target: 4, text: "x".into(), mentions, state: LiveState::Abandoned },
        "81a1329404a1789290a131a134",
    );
    check(LiveOp::AskToStop { target: 4 }, "81a1339104");
    let end = Box::new(LiveEnd { state: LiveState::Failed, buttons: Vec::new(), custom: None });
    let (text, mentions) = (String::new(), Mentions::default());
    check(
        LiveOp::Finish { target: 4, text, mentions, end, key: None, removes_buttons: true },
        "81a1319604a09290a13193a13590c0c0c3",
    );
    check(MessageOp::Press { target: 4, cid, button: "a".into() }, "81a231379304a163a161");
}

#[test]
fn what_keys_do_as_members_keeps_its_bytes() {
    let (key, text) = (|| "k".to_owned(), String::new);
    check(RoomOp::ByKey { key: key(), op: Box::new(RoomOp::Join) }, "81a331363292a16ba133");
    check(RoomOp::ByOwningKey { key: key(), op: Box::new(RoomOp::Join) }, "81a331373092a16ba133");
    check(ServerAccountOp::EraseUser { key: key() }, "81a2323091a16b");
    let free = SweepOp::FreePlaces { room: RoomId([1; 16]), users: Vec::new() };
    check(free, &format!("81a331373092c410{}90", "01".repeat(16)));
    check(RoomOp::UnlessMuted(Box::new(RoomOp::Join)), "81a3313635a133");
    let invitation = StaffOp::ReturnInvitation(madang_model::id::LinkId([1; 16]));
    check(
        StaffOp::ByKey { key: key(), op: Box::new(invitation) },
        "81a331363092a16b81a23933c41001010101010101010101010101010101",
    );
    check(ServerAccountOp::KeepSubject("7".into()), "81a135a137");
    check(ServerAccountOp::DeleteUser { key: key() }, "81a13691a16b");
    check(ServerAccountOp::NameSystem("S".into()), "81a137a153");
    let (permits, act) =
        (vec![madang_model::row::UserPermit::Rename], madang_model::row::ServerAct::UserChanged);
    check(ServerAccountOp::SetPermits { key: key(), permits }, "81a13892a16b91a133");
    use madang_model::row::UserPermit::*;
    let permits = vec![DeleteAccount, SetPicture, SetStatus, EditMessages, DeleteMessages, UploadFiles];
    check(ServerAccountOp::SetPermits { key: key(), permits }, "81a13892a16b96a136a137a138a139a23130a23131");
    check(ServerAccountOp::CompleteUser { custom: None, permits: Some(vec![]) }, "81a2313092c090");
    check(ServerAccountOp::AuditBot { key: key(), act }, "81a13992a16ba134");
    let setup = Some(RoomSetup { terms: vec![0], places_max: Some(5), open_as: None });
    check(
        ServerRoomOp::Create {
            room_key: None,
            title: text(),
            topic: text(),
            members: Vec::new(),
            custom: None,
            setup,
        },
        "81a13196c0a0a090c092910005",
    );
    check(
        ServerRoomOp::Change {
            title: None,
            topic: None,
            sort_title: text(),
            custom: custom(),
            terms: vec![0],
        },
        "81a13295c0c0a0a27b7d9100",
    );
    check(
        ServerRoomOp::AddMember { user: user(), role: None, bot_owner: None, notify: true },
        "81a13394a56d696e6a69c0c0c3",
    );
    check(
        ReindexOp::ServerRoom { room: madang_model::id::RoomId([1; 16]), custom: None, terms: vec![0] },
        "81a13393c41001010101010101010101010101010101c09100",
    );
}

#[test]
fn their_refusals_keep_their_bytes() {
    check(Refusal::NoButton, "a3313630");
    check(Refusal::StillWriting, "a3313631");
    check(Refusal::LiveEnded, "a3313632");
    check(Refusal::NotLive, "a3313633");
    check(Refusal::WrongOffset { length: 7 }, "81a33136349107");
    check(Refusal::OwnerFixed, "a3313635");
}
