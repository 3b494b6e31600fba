//! Bots: from the first token to the end of their owner.

use std::time::Duration;

use madang_test_support::ask_until;
use madang_test_support::push_service::PushService;
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::node::{LIMIT, PASSWORD, TestNode};

/// Gives a bot a token with these scopes.
async fn token(owner: &mut Client, bot: &str, scopes: &[&str]) -> String {
    let fields = json!({ "bot": bot, "scopes": scopes, "name": scopes.join("+") });
    owner.ask("create_bot_token", fields).await["token"].as_str().unwrap().to_owned()
}

pub(crate) async fn bot(owner: &mut Client, name: &str, scopes: &[&str]) -> String {
    owner.ask("create_bot", json!({ "bot": name, "display_name": "Build bot" })).await;
    token(owner, name, scopes).await
}

/// Asks over HTTP. Returns the status and the answer.
async fn http(
    node: &TestNode,
    token: &str,
    (method, path): (Method, &str),
    body: Value,
) -> (StatusCode, Value) {
    let request = Http::new().request(method.clone(), node.url(path)).bearer_auth(token);
    let request = if method == Method::GET { request } else { request.json(&body) };
    let response = request.send().await.unwrap();
    (response.status(), json_of(response).await)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bot_lives_over_http_and_websocket_like_anybody_and_everybody_sees_what_it_is() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let token = bot(&mut minji, "ci", &["read", "send"]).await;
    let profile = jun.ask("profile", json!({ "user": "ci" })).await;
    assert_eq!((&profile["bot"], &profile["owner"]), (&json!(true), &json!("minji")), "{profile}");
    assert_eq!(jun.ask("find_users", json!({ "prefix": "ci" })).await["users"][0]["bot"], true);

    // It is invited and there: nobody has to accept for it.
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    let mut listening = Client::open(&node).await;
    listening.connect(&token).await;
    minji.ask("invite", json!({ "room": room, "user": "ci" })).await;
    let members = jun.ask("members", json!({ "room": room })).await["members"].take();
    assert!(
        members.as_array().unwrap().iter().any(|member| member["bot"] == true && member["state"] == "joined")
    );
    assert_eq!(listening.push("room_added").await["room"], json!(room));

    let path = format!("/v1/rooms/{room}/messages");
    let (status, sent) =
        http(&node, &token, (Method::POST, &path), json!({ "cid": "1", "text": "built" })).await;
    assert_eq!(status, StatusCode::CREATED, "{sent}");
    let event = loop {
        let event = jun.push("event").await;
        if event["kind"] == "message" {
            break event;
        }
    };
    assert_eq!(
        (&event["user"], &event["bot"], &event["text"]),
        (&json!("ci"), &json!(true), &json!("built"))
    );
    jun.send(&room, "j1", "thanks").await;
    for text in ["built", "thanks"] {
        assert_eq!(listening.hears(&room).await.1, text);
    }
    let polled = http(&node, &token, (Method::GET, &path), Value::Null).await.1;
    assert_eq!(polled["events"].as_array().unwrap().last().unwrap()["text"], "thanks");

    let tokens = minji.ask("bot_tokens", json!({ "bot": "ci" })).await["tokens"].take();
    assert_eq!((&tokens[0]["name"], &tokens[0]["scopes"]), (&json!("read+send"), &json!(["read", "send"])));
    assert_eq!((&tokens[0]["online"], tokens[0].get("token")), (&json!(true), None), "shown once");
    let named = json!({ "bot": "ci", "session": tokens[0]["session"] });
    assert_eq!(jun.refused("revoke_bot_token", named.clone()).await, "not_found", "it is not jun's");
    minji.ask("revoke_bot_token", named).await;
    assert_eq!(listening.closed().await, 3502);
    assert_eq!(http(&node, &token, (Method::GET, "/v1/me"), Value::Null).await.0, StatusCode::UNAUTHORIZED);

    minji.ask("delete_bot", json!({ "bot": "ci" })).await;
    assert_eq!(minji.ask("bots", json!({})).await, json!({ "bots": [] }));
    assert_eq!(jun.ask("profile", json!({ "user": "ci" })).await["deleted"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_scope_admits_to_its_own_and_nothing_makes_a_person_of_a_bot() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let reads = bot(&mut minji, "ci", &["read"]).await;
    let (sends, keeps) =
        (token(&mut minji, "ci", &["send"]).await, token(&mut minji, "ci", &["rooms"]).await);
    let other = minji.create_room("open", &[]).await;
    minji.ask("set_room", json!({ "room": other, "features": { "preview": true } })).await;
    let preview =
        http(&node, &reads, (Method::GET, &format!("/v1/rooms/{other}/messages")), json!(null)).await;
    assert_eq!(preview.0, StatusCode::FORBIDDEN, "only people read before they join");
    let room = minji.create_room("open", &["ci"]).await;
    let messages = format!("/v1/rooms/{room}/messages");
    let rows = [
        ((Method::GET, messages.as_str()), json!(null), "read"),
        ((Method::POST, messages.as_str()), json!({ "cid": "c", "text": "hi" }), "send"),
        ((Method::POST, "/v1/rooms"), json!({ "kind": "group", "title": "ops" }), "rooms"),
    ];
    ask_until("the bot has joined", LIMIT, async || {
        http(&node, &reads, (Method::GET, &messages), Value::Null).await.0 == StatusCode::OK
    })
    .await;
    for (route, body, needed) in rows {
        for (scope, token) in [("read", &reads), ("send", &sends), ("rooms", &keeps)] {
            let (status, answer) = http(&node, token, route.clone(), body.clone()).await;
            if scope == needed {
                assert!(status.is_success(), "{scope} {route:?}: {answer}");
            } else {
                assert_eq!(status, StatusCode::FORBIDDEN, "{scope} {route:?}: {answer}");
                assert!(answer["detail"].as_str().unwrap().contains(&format!("`{needed}`")), "{answer}");
            }
        }
    }
    let all = token(&mut minji, "ci", &["read", "send", "rooms"]).await;
    for route in ["/v1/me/bots", "/v1/me/sessions", "/v1/me/contacts", "/v1/me/privacy"] {
        let (status, answer) = http(&node, &all, (Method::GET, route), Value::Null).await;
        assert_eq!((status, &answer["title"]), (StatusCode::FORBIDDEN, &json!("forbidden")), "{route}");
    }
    // Events are read too, and files are sent.
    let mut send_only = Client::open(&node).await;
    assert_eq!(send_only.refused("connect", json!({ "token": sends })).await, "forbidden");
    let upload = |token: &str| {
        let url = node.url(&format!("/v1/rooms/{room}/files?name=a.txt"));
        Http::new().post(url).bearer_auth(token).body("hello").send()
    };
    assert_eq!(upload(&reads).await.unwrap().status(), StatusCode::FORBIDDEN);
    assert_eq!(upload(&sends).await.unwrap().status(), StatusCode::CREATED);
    // There is no password that would open a bot.
    let mut stranger = Client::open(&node).await;
    for password in ["", "correct horse"] {
        assert_eq!(
            stranger.refused("login", json!({ "user": "ci", "password": password })).await,
            "unauthenticated"
        );
    }
}

/// Waits until the bot has accepted the invitation to a room.
async fn joined(keeper: &mut Client, room: &str) {
    ask_until("the bot has joined", LIMIT, async || {
        keeper.ask("room", json!({ "room": room })).await["members"] == 2
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_also_reads_sends_or_moderates_needs_these_scopes_too() {
    let node = TestNode::start_with(|config| config.safety.private_hosts = vec!["127.0.0.1".into()]).await;
    let mut minji = node.newcomer("minji").await;
    bot(&mut minji, "ci", &["read"]).await;
    let room = minji.create_room("open", &["ci"]).await;
    joined(&mut minji, &room).await;
    minji.ask("set_role", json!({ "room": room, "user": "ci", "role": "admin" })).await;
    let secret = minji.send(&room, "m1", "secret").await["seq"].take();
    let receiver = PushService::that_says(200).await;

    let (forwards, webhooks) = (format!("/v1/rooms/{room}/forwards"), format!("/v1/rooms/{room}/webhooks"));
    let forward = json!({ "cid": "f", "from_room": room, "from_seq": secret });
    let hears = json!({ "name": "CI", "address": receiver.url("/") });
    let message = format!("/v1/rooms/{room}/messages/{secret}");
    let rows = [
        ((Method::POST, forwards.as_str()), forward, vec!["send"], "read"),
        ((Method::POST, webhooks.as_str()), json!({ "name": "CI" }), vec!["rooms"], "send"),
        ((Method::POST, webhooks.as_str()), hears, vec!["rooms", "send"], "read"),
        ((Method::DELETE, message.as_str()), json!({}), vec!["send"], "rooms"),
    ];
    for (route, body, mut scopes, lacking) in rows {
        let few = token(&mut minji, "ci", &scopes).await;
        let (status, answer) = http(&node, &few, route.clone(), body.clone()).await;
        assert_eq!(status, StatusCode::FORBIDDEN, "{scopes:?} {route:?}: {answer}");
        assert!(answer["detail"].as_str().unwrap().contains(&format!("`{lacking}`")), "{answer}");
        scopes.push(lacking);
        let enough = token(&mut minji, "ci", &scopes).await;
        let (status, answer) = http(&node, &enough, route.clone(), body).await;
        assert!(status.is_success(), "{scopes:?} {route:?}: {answer}");
    }

    let sends = token(&mut minji, "ci", &["send"]).await;
    let messages = format!("/v1/rooms/{room}/messages");
    let own = http(&node, &sends, (Method::POST, &messages), json!({ "cid": "o", "text": "own" })).await.1;
    let own = format!("{messages}/{}", own["seq"]);
    assert_eq!(http(&node, &sends, (Method::DELETE, &own), json!({})).await.0, StatusCode::OK);

    minji.send(&room, "m2", "secret").await;
    let join = format!("/v1/rooms/{room}/join");
    for (scopes, is_shown) in [(vec!["rooms"], false), (vec!["rooms", "read"], true)] {
        let keeps = token(&mut minji, "ci", &scopes).await;
        let answer = http(&node, &keeps, (Method::POST, &join), json!({})).await.1;
        assert_eq!(
            (&answer["room"], answer["last"]["text"] == "secret"),
            (&json!(room), is_shown),
            "{answer}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bots_fill_their_list_of_rooms_are_nobodys_contact_and_own_no_room_that_has_people() {
    let node = TestNode::start_with(|config| config.limits.rooms_per_user_max = 1).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    bot(&mut jun, "ant", &["read"]).await;
    let room = minji.create_room("group", &["ant", "jun"]).await;
    joined(&mut minji, &room).await;
    jun.ask("join", json!({ "room": room })).await;
    minji.ask("set_role", json!({ "room": room, "user": "ant", "role": "admin" })).await;
    assert_eq!(minji.refused("request_contact", json!({ "user": "ant" })).await, "forbidden");
    let mut haru = node.newcomer("haru").await;
    let another = haru.create_room("group", &[]).await;
    assert_eq!(haru.refused("invite", json!({ "room": another, "user": "ant" })).await, "too_large");
    haru.ask("invite", json!({ "room": another, "user": "jun" })).await;

    minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    ask_until("the person owns the room", LIMIT, async || {
        let members = jun.ask("members", json!({ "room": room })).await["members"].take();
        let owner = members.as_array().unwrap().iter().find(|member| member["role"] == "owner").unwrap();
        assert_ne!(owner["user"], "ant");
        owner["user"] == "jun"
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bots_that_are_created_at_once_keep_to_the_limit_and_leave_no_place_taken() {
    let node = TestNode::start_with(|config| config.limits.bots_per_user_max = 1).await;
    let mut minji = node.newcomer("minji").await;
    let names = ["bot1", "bot2", "bot3", "bot4", "bot5"];
    let create = |name| http(&node, &minji.token, (Method::POST, "/v1/me/bots"), json!({ "bot": name }));
    futures_util::future::join_all(names.map(create)).await;
    let listed = minji.ask("bots", json!({})).await["bots"].take();
    let listed: Vec<_> = listed.as_array().unwrap().iter().map(|bot| bot["user"].clone()).collect();
    assert!(listed.len() <= 1, "{listed:?}");
    for name in names.iter().filter(|name| !listed.contains(&json!(name))) {
        let (status, profile) =
            http(&node, &minji.token, (Method::GET, &format!("/v1/users/{name}")), Value::Null).await;
        assert!(status == StatusCode::NOT_FOUND || profile["deleted"] == true, "{profile}");
    }
    for bot in listed {
        minji.ask("delete_bot", json!({ "bot": bot })).await;
    }
    minji.ask("create_bot", json!({ "bot": "next" })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bots_and_tokens_have_limits_and_a_taken_name_takes_no_place() {
    let node = TestNode::start_with(|config| {
        config.limits.bots_per_user_max = 1;
        config.limits.tokens_per_bot_max = 2;
        config.limits.bot_commands_per_second = 1;
    })
    .await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    assert_eq!(minji.refused("create_bot", json!({ "bot": "jun" })).await, "already_exists");
    assert_eq!(minji.refused("create_bot", json!({ "bot": "webhook" })).await, "bad_request");
    let token = bot(&mut minji, "ci", &["read"]).await;
    assert_eq!(minji.refused("create_bot", json!({ "bot": "second" })).await, "too_large");
    assert_eq!(jun.refused("create_bot", json!({ "bot": "ci" })).await, "already_exists");
    assert_eq!(
        jun.refused("create_bot_token", json!({ "bot": "ci", "scopes": ["read"] })).await,
        "not_found"
    );
    assert_eq!(minji.refused("create_bot_token", json!({ "bot": "ci", "scopes": [] })).await, "bad_request");
    super::bots::token(&mut minji, "ci", &["send"]).await;
    assert_eq!(
        minji.refused("create_bot_token", json!({ "bot": "ci", "scopes": ["read"] })).await,
        "too_large"
    );
    let mut limited = 0_usize;
    ask_until("five are too fast", LIMIT, async || {
        let (status, _) = http(&node, &token, (Method::GET, "/v1/me"), Value::Null).await;
        limited += usize::from(status == StatusCode::TOO_MANY_REQUESTS);
        limited == 5
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bots_pause_while_their_owner_is_suspended_and_go_when_the_owner_goes() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["root".to_owned()]).await;
    let (mut minji, mut root) = (node.newcomer("minji").await, node.newcomer("root").await);
    let token = bot(&mut minji, "ci", &["read"]).await;
    let mut listening = Client::open(&node).await;
    listening.connect(&token).await;
    root.ask("suspend", json!({ "user": "minji", "reason": "spam" })).await;
    assert_eq!(listening.closed().await, 3505);
    let me = async || http(&node, &token, (Method::GET, "/v1/me"), Value::Null).await;
    let (status, answer) = me().await;
    assert_eq!((status, &answer["title"]), (StatusCode::FORBIDDEN, &json!("suspended")), "{answer}");
    root.ask("restore", json!({ "user": "minji" })).await;
    ask_until("the same token works again", LIMIT, async || me().await.0 == StatusCode::OK).await;

    let mut minji = node.again("minji").await;
    minji.ask("delete_account", json!({ "password": PASSWORD })).await;
    ask_until("the bot is gone too", LIMIT, async || me().await.0 == StatusCode::UNAUTHORIZED).await;
    tokio::time::timeout(Duration::from_secs(10), async {
        while root.ask("profile", json!({ "user": "ci" })).await["deleted"] != true {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    })
    .await
    .unwrap();
}
