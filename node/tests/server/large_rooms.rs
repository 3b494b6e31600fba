//! Results do not depend on where a name sorts in a large room, or in another long list.

use futures_util::future::join_all;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{BotCommand, Effect, RoomKind, StaffRole, SubscriberRow};
use madang_rules::command::{AccountOp, Authority, BotOp, ImportOp, Op, RoomOp, StaffOp};
use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::notifications::say;
use crate::server_keys::connected;

/// Members whose names sort before those of everybody who matters in a test.
const CROWD: usize = 2_100;

fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

/// Names that begin with `prefix`, in order.
fn numbered(prefix: &str) -> impl Iterator<Item = UserId> {
    (0..100_000).map(move |number| user(&format!("{prefix}{number:05}")))
}

/// Commits commands in any order. As requests, so many would take too long.
async fn commit(node: &TestNode, commands: Vec<(ShardId, Op)>) {
    for some in commands.chunks(200) {
        let outcomes = join_all(some.iter().map(|(shard, op)| node.cluster().propose(*shard, op.clone())));
        for outcome in outcomes.await {
            outcome.unwrap().unwrap();
        }
    }
}

fn in_room(node: &TestNode, room: RoomId, name: &str, op: RoomOp) -> (ShardId, Op) {
    (node.cluster().slots().of_room(&room), Op::Room { room, user: user(name), op })
}

/// An open room of `owner` with the crowd and these users in it.
async fn large_room(node: &TestNode, owner: &mut Client, others: &[&str]) -> String {
    let room = owner.create_room("open", &[]).await;
    let members = numbered("a").take(CROWD).chain(others.iter().map(|name| user(name))).collect();
    let enter = RoomOp::Import(ImportOp::Enter(members));
    commit(node, vec![in_room(node, RoomId::parse(&room).unwrap(), "minji", enter)]).await;
    room
}

/// The role of a member; null for anybody else.
async fn role(client: &mut Client, room: &str, name: &str) -> Value {
    client.ask("members", json!({ "room": room, "search": name })).await["members"][0]["role"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_room_of_a_deleted_account_goes_to_the_highest_role_wherever_the_name_sorts() {
    let node = TestNode::start().await;
    let (mut minji, mut zoe) = (node.newcomer("minji").await, node.newcomer("zoe").await);
    for name in ["a00000", "yuna"] {
        node.newcomer(name).await;
    }
    let room = large_room(&node, &mut minji, &["yuna", "zoe"]).await;
    for (name, role) in [("yuna", "moderator"), ("zoe", "admin")] {
        minji.ask("set_role", json!({ "room": room, "user": name, "role": role })).await;
    }

    minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    ask_until("the owner has left", LIMIT, async || role(&mut zoe, &room, "minji").await.is_null()).await;
    assert_eq!(role(&mut zoe, &room, "a00000").await, "member");
    assert_eq!(role(&mut zoe, &room, "yuna").await, "moderator");
    assert_eq!(role(&mut zoe, &room, "zoe").await, "owner");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_staff_sees_the_owner_of_a_large_room_that_has_changed_hands() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["root".to_owned()]).await;
    let (mut root, mut minji) = (node.newcomer("root").await, node.newcomer("minji").await);
    node.newcomer("zoe").await;
    let room = large_room(&node, &mut minji, &["zoe"]).await;
    minji.ask("set_role", json!({ "room": room, "user": "zoe", "role": "owner" })).await;
    assert_eq!(root.ask("all_rooms", json!({})).await["rooms"][0]["owner"], "zoe");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_room_has_the_commands_of_all_its_bots_whether_the_cluster_has_few_bots_or_many() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    for name in ["ci", "elsewhere", "zbot"] {
        minji.ask("create_bot", json!({ "bot": name })).await;
        let token = minji.ask("create_bot_token", json!({ "bot": name, "scopes": ["read", "send"] })).await;
        let mut bot = connected(&node, token["token"].as_str().unwrap()).await;
        bot.ask("set_commands", json!({ "commands": [{ "name": "help", "description": "Helps" }] })).await;
    }
    let here = json!({ "room": large_room(&node, &mut minji, &["ci", "zbot"]).await });
    let help = |bot: &str| json!({ "bot": bot, "name": "help", "description": "Helps" });
    let both = json!({ "commands": [help("ci"), help("zbot")] });
    assert_eq!(minji.ask("commands", here.clone()).await, both);

    // With so many bots before `zbot` in its shard, the members are read instead of the bots.
    let slots = node.cluster().slots();
    let shard = slots.of_user(&user("zbot"));
    let create = BotOp::Create { owner: user("minji"), display_name: String::new(), names: Vec::new() };
    let command = BotCommand { name: "other".to_owned(), description: String::new(), usage: None };
    for op in [create, BotOp::SetCommands(vec![command])] {
        let bots = numbered("b").filter(|bot| slots.of_user(bot) == shard).take(CROWD / 2);
        let commands = bots.map(|user| (shard, Op::User { user, op: AccountOp::Bot(op.clone()) }));
        commit(&node, commands.collect()).await;
    }
    assert_eq!(minji.ask("commands", here).await, both);
}

#[tokio::test(flavor = "multi_thread")]
async fn receipts_have_every_member_however_many_users_are_invited() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let invite = |guest| in_room(&node, RoomId::parse(&room).unwrap(), "minji", RoomOp::Invite(guest));
    // A client that does not read is disconnected.
    drop(minji);
    commit(&node, numbered("a").take(CROWD).map(invite).collect()).await;
    let receipts = node.again("minji").await.ask("receipts", json!({ "room": room })).await;
    let users: Vec<_> = receipts["receipts"].as_array().unwrap().iter().map(|it| &it["user"]).collect();
    assert_eq!(users, [&json!("minji")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn presence_reaches_the_oldest_room_of_a_user_with_many_rooms() {
    const ROOMS: usize = 600;
    let node = TestNode::start_with(|config| config.presence.notice_after_ms = 10).await;
    for name in ["minji", "jun"] {
        node.newcomer(name).await;
    }
    let rooms = many_rooms(&node, ROOMS).await;
    node.again("jun").await.ask("join", json!({ "room": rooms[0].to_string() })).await;

    let (mut minji, mut jun) = (node.again("minji").await, node.again("jun").await);
    let status = json!({ "text": "at lunch" });
    minji.ask("set_presence", json!({ "status": status })).await;
    while jun.push("presence").await["status"] != status {}
}

#[tokio::test(flavor = "multi_thread")]
async fn the_whole_staff_is_read_however_large_it_is() {
    const STAFF: usize = 10_001;
    let node = TestNode::start().await;
    let shard = node.cluster().slots().staff_shard();
    let appoint = |member| {
        let op = StaffOp::Appoint { user: member, role: Some(StaffRole::Moderator) };
        (shard, Op::Staff { by: user("root"), standing: Authority::Named, op })
    };
    commit(&node, numbered("a").take(STAFF).map(appoint).collect()).await;
    assert_eq!(node.cluster().reader(shard).await.unwrap().all_staff().await.unwrap().len(), STAFF);
}

/// Makes open rooms of minji, and waits until her list has them. Returns their ids, in order.
pub(crate) async fn many_rooms(node: &TestNode, count: usize) -> Vec<RoomId> {
    let rooms: Vec<RoomId> = (1..=count as u128).map(|number| RoomId(number.to_be_bytes())).collect();
    let create = |room: &RoomId| {
        let (title, topic, sort_title) = (String::new(), String::new(), String::new());
        let op = RoomOp::Create { kind: RoomKind::Open, title, topic, members: Vec::new(), sort_title };
        in_room(node, *room, "minji", op)
    };
    commit(node, rooms.iter().map(create).collect()).await;
    until_listed(node, count).await;
    rooms
}

async fn until_listed(node: &TestNode, count: usize) {
    ask_until("all rooms are in the user's list", LIMIT, async || {
        let reader = node.cluster().reader_of_user(&user("minji")).await.unwrap();
        reader.user_rooms(&user("minji")).await.unwrap().len() == count
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_limit_of_rooms_is_exact_for_a_list_whose_length_is_remembered() {
    let node = TestNode::start_with(|config| config.limits.rooms_per_user_max = 50).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let last = jun.create_room("open", &[]).await;
    many_rooms(&node, 47).await;
    for count in 48..=50 {
        minji.create_room("open", &[]).await;
        until_listed(&node, count).await;
    }
    assert_eq!(minji.refused("join", json!({ "room": last })).await, "too_large");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_reads_a_long_list_of_rooms_page_by_page_and_skips_none() {
    let node = TestNode::start().await;
    node.newcomer("minji").await;
    let rooms = many_rooms(&node, 120).await;
    let reader = node.cluster().reader_of_user(&user("minji")).await.unwrap();
    assert_eq!(reader.user_room_ids(&user("minji"), Some(rooms[50]), 3).await.unwrap(), rooms[50..53]);

    let mut minji = node.again("minji").await;
    let texts = [0, 49, 50, 100, 119].map(|index| (rooms[index].to_string(), format!("in room {index}.")));
    for (room, text) in &texts {
        minji.send(room, "c", text).await;
    }
    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&minji.token).send().await.unwrap();
    let export = export.text().await.unwrap();
    let lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let messages = lines.filter(|line| line["type"] == "message");
    let found: Vec<String> = messages.map(|line| line["data"]["text"].as_str().unwrap().to_owned()).collect();
    assert_eq!(found, texts.map(|(_, text)| text));
}

/// The field at `pointer` of each item of a list, page by page.
async fn all_pages(client: &mut Client, list: &str, limit: usize, pointer: &str) -> Vec<Value> {
    let (mut found, mut request) = (Vec::new(), json!({ "limit": limit }));
    loop {
        let page = client.ask(list, request.clone()).await;
        found
            .extend(page[list].as_array().unwrap().iter().map(|item| item.pointer(pointer).unwrap().clone()));
        if page["next"].is_null() {
            return found;
        }
        request["next"] = page["next"].clone();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_threads_and_the_mentions_of_everybody_come_from_all_rooms_of_a_user() {
    let node = TestNode::start_with(|config| config.limits.requests_per_minute = 0).await;
    let mut minji = node.newcomer("minji").await;
    let mut jun = node.newcomer("jun").await;
    let mut rooms = Vec::new();
    for _ in 0..110 {
        let room = minji.create_room("open", &[]).await;
        jun.ask("join", json!({ "room": room })).await;
        let root = jun.send(&room, "root", "a question").await["seq"].clone();
        let reply = json!({ "room": room, "cid": "reply", "text": "a reply", "thread": root });
        minji.ask("send", reply).await;
        let to_all = json!({ "room": room, "cid": "all", "text": "@all", "mentions": { "room": true } });
        minji.ask("send", to_all).await;
        rooms.push(json!(room));
    }
    rooms.sort_by_key(Value::to_string);

    for (list, pointer) in [("threads", "/root/room"), ("mentions", "/room")] {
        let listed = all_pages(&mut jun, list, 100, pointer).await;
        assert_eq!(all_pages(&mut jun, list, 7, pointer).await, listed, "{list}");
        let mut sorted = listed;
        sorted.sort_by_key(Value::to_string);
        assert_eq!(sorted, rooms, "{list}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_choice_of_the_account_holds_unless_the_room_has_one_and_all_means_all_at_any_size() {
    let node = TestNode::start_with(|config| config.notifications.page_answer_ms = 3_000).await;
    let mut minji = node.newcomer("minji").await;
    // A user, the choices for the account and for each room, and whether the large room, the open one and the group notify.
    let table = [
        ("za", "default", None, [false, true, true]),
        ("zb", "default", Some("all"), [true, true, true]),
        ("zc", "all", None, [true, true, true]),
        ("zd", "all", Some("mentions"), [false, false, false]),
        ("ze", "groups", None, [false, false, true]),
        ("zf", "mentions", None, [false, false, false]),
        ("zg", "nothing", Some("all"), [true, true, true]),
    ];
    let names = table.map(|(name, ..)| name);
    let mut clients = Vec::new();
    for name in names {
        clients.push(node.newcomer(name).await);
    }
    let large = large_room(&node, &mut minji, &[]).await;
    let rooms = [large, minji.create_room("open", &[]).await, minji.create_room("group", &names).await];
    // So many subscribers come first that these users are notified with a crowd.
    let (id, now) =
        (RoomId::parse(&rooms[0]).unwrap(), SubscriberRow { room_seq: 1, version: 1, is_on: true });
    let subscribe =
        |user| (node.cluster().slots().of_room(&id), Op::Effect(Effect::Subscriber { room: id, user, now }));
    commit(&node, numbered("a").take(450).map(subscribe).collect()).await;
    for (client, (_, of_account, of_room, _)) in clients.iter_mut().zip(table) {
        for room in &rooms {
            client.ask("join", json!({ "room": room })).await;
            let chosen =
                client.ask("set_my_room", json!({ "room": room, "notify": of_room.unwrap_or("all") })).await;
            assert_eq!(chosen["my"]["notify_all"] == true, of_room != Some("mentions"));
            client.ask("set_my_room", json!({ "room": room, "reset_notify": of_room.is_none() })).await;
        }
        let settings = client.ask("set_notification_settings", json!({ "notify": of_account })).await;
        assert_eq!(settings["notify"], of_account);
        client.ask("subscribe", json!({ "type": "page" })).await;
    }
    assert_eq!(clients[2].push("my_notifications").await, json!({ "notify": "all" }));
    let knows_choices = async || {
        let (reader, after) =
            (node.cluster().reader_of_room(&id).await.unwrap(), UserId::parse("yz").unwrap());
        let rows = reader.subscribers(&id, Some(&after), names.len()).await.unwrap();
        let on: Vec<_> = rows.iter().filter(|(_, row)| row.is_on).map(|(user, _)| user.to_string()).collect();
        on == ["zb", "zc", "zg"]
    };
    ask_until("the large room knows the choices", LIMIT, knows_choices).await;

    for (at, room) in rooms.iter().enumerate() {
        let seq = say(&mut minji, room, "plain", json!({})).await;
        for (client, (name, ..)) in clients.iter_mut().zip(table).filter(|(_, row)| row.3[at]) {
            let called = client.push("notification").await;
            assert_eq!(json!([called["room"], called["seq"]]), json!([room, seq]), "{name}");
            client.ask("notification_shown", json!({ "id": called["id"] })).await;
        }
    }
    // It is everybody's next notification, so nothing else has rung.
    say(&mut minji, &rooms[2], "last", json!({ "mentions": { "users": names } })).await;
    for (client, name) in clients.iter_mut().zip(names) {
        assert_eq!(client.push("notification").await["reason"], "mention", "{name}");
    }

    let seq = minji.ask("room", json!({ "room": rooms[0] })).await["last_seq"].take();
    minji.ask("delete", json!({ "room": rooms[0], "seq": seq })).await;
    let change = clients[1].push("notification_changed").await;
    assert_eq!(json!([change["room"], change["closed"]]), json!([rooms[0], true]));
}
