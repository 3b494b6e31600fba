//! Watch links: what a guest can do, and when that ends.

use madang_model::row::BotScope;
use madang_node::http::{PlainRoute, ROUTES};
use madang_protocol::{Operation, Request};
use serde_json::{Value, json};

use super::{Spectator, events_of, kinds, member, over_http, plain, say, stage, texts, watch_code};
use crate::checked_http::{self, Http};
use crate::client::Client;
use crate::files::{json_of, send, upload};
use crate::node::TestNode;
use crate::server_keys::{connected, issue, with_root};

const EXAMPLES: &str = include_str!("../../../src/http/openapi/examples.json");
/// What a guest can do in the link's room.
const OF_GUESTS: [&str; 6] = ["watch", "unwatch", "history", "thread", "signal", "file_addresses"];
/// The operations and routes that take no token, or only begin a connection.
const FOR_ANYBODY: &str = "connect sign_up sign_up_policy login check_password check_reset_link reset_password
    request_reset confirm_mail link_card
    web_picture picture room_picture logo describe_uploads describe_upload websocket stomp begin_openid_login
    finish_openid_login openid_session openid_reauthenticate post_by_webhook tune_cluster livez readyz metrics openapi
    cluster cluster_rooms cluster_tunables";
/// Other tests here try these routes.
const ROUTES_OF_GUESTS: [&str; 2] = ["download_file", "stream"];

fn is_for_anybody(name: &str) -> bool {
    FOR_ANYBODY.split_whitespace().any(|listed| listed == name)
}

/// The example of the reference, aimed at this room.
fn request(examples: &Value, operation: &str, room: &str) -> Value {
    let mut fields = match operation {
        "renew_token" => json!({ "token": "another" }),
        "watch" | "unwatch" => json!({ "room": room }),
        "follow" => json!({}),
        _ => examples[operation]["request"].clone(),
    };
    assert!(fields.is_object(), "`{operation}` has no example: run `make docs`");
    if let Some(aim) = fields.get_mut("room") {
        *aim = json!(room);
    }
    fields
}

async fn status(node: &TestNode, path: &str) -> u16 {
    checked_http::get(node.url(path)).await.unwrap().status().as_u16()
}

async fn assert_opens_nothing(node: &TestNode, code: &str, room: &str) {
    let refusal = Client::open(node).await.refused("connect", json!({ "token": code })).await;
    assert_eq!(refusal, "unauthenticated");
    let read = over_http(node, code, "history", &json!({ "room": room })).await;
    assert_eq!(read.unwrap_err(), "unauthenticated");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_can_do_nothing_but_watch_the_room_of_the_link() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let (room, other) = (stage(&mut host).await, stage(&mut host).await);
    let code = watch_code(&mut host, json!({ "room": room, "files": true, "signals": true })).await;
    let mut guest = Client::open(&node).await;
    assert!(plain(&guest.connect(&code).await["user"]).starts_with("_guest-"));
    let examples: Value = serde_json::from_str(EXAMPLES).unwrap();

    let mut wrong = Vec::new();
    for &operation in Operation::ALL {
        let name = operation.name();
        if is_for_anybody(name) || name == "unwatch" {
            continue;
        }
        let is_of_guests = OF_GUESTS.contains(&name);
        let fields = request(&examples, name, if is_of_guests { &other } else { &room });
        // The reference shortens the ciphertexts of secret rooms, which makes their requests invalid.
        let is_valid = Request::read(operation, fields.clone()).is_ok();
        let id = guest.begin(name, fields.clone()).await;
        let mut outcomes = vec![plain(&guest.reply(id).await["error"]["name"])];
        if ROUTES.iter().any(|route| route.operation == operation) {
            outcomes.push(over_http(&node, &code, name, &fields).await.err().unwrap_or_default());
        }
        let is_refusal = |outcome: &String| outcome == "forbidden" || (!is_valid && outcome == "bad_request");
        if !outcomes.iter().all(is_refusal) {
            wrong.push(format!("{name}: {outcomes:?}"));
        }
    }
    for route in PlainRoute::ALL {
        if is_for_anybody(route.name()) || ROUTES_OF_GUESTS.contains(&route.name()) {
            continue;
        }
        let url = node.url(&route.path().replace("{room}", &room).replace("{file}", &room));
        let asked = Http::new().request(route.method().parse().unwrap(), url).bearer_auth(&code);
        let response =
            asked.header("Tus-Resumable", "1.0.0").header("Upload-Length", "9").send().await.unwrap();
        if ![401, 403].contains(&response.status().as_u16()) {
            wrong.push(format!("{route:?}: {}", response.status()));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");

    let mut viewer = Spectator::new(guest, &room).await;
    let seq = say(&mut host, &room, "welcome").await;
    viewer.follow_through(seq).await;
    let page = over_http(&node, &code, "history", &json!({ "room": room })).await.unwrap();
    assert_eq!(texts(events_of(&page)), ["welcome"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_sees_nothing_deleted_nothing_about_members_and_files_only_if_the_link_says_so() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let code = watch_code(&mut host, here.clone()).await;
    let with_files = watch_code(&mut host, json!({ "room": room, "files": true })).await;
    let (mut guest, mut trusted) = (connected(&node, &code).await, connected(&node, &with_files).await);

    let _jun = member(&node, "jun", &room).await;
    host.ask("ban", json!({ "room": room, "user": "jun", "reason": "hidden-reason" })).await;
    let root = say(&mut host, &room, "root").await;
    let reply =
        |text: &str| json!({ "room": room, "cid": text.len().to_string(), "text": text, "thread": root });
    host.ask("send", reply("kept")).await;
    let gone_reply = host.ask("send", reply("hidden-reply")).await["seq"].take();
    let gone = host.send(&room, "gone", "hidden-message").await["seq"].take();
    assert!(guest.ask("watch", here.clone()).await.to_string().contains("hidden-message"));
    guest.ask("unwatch", here.clone()).await;
    for seq in [gone, gone_reply] {
        host.ask("delete", json!({ "room": room, "seq": seq })).await;
    }
    for page in [
        guest.ask("watch", here.clone()).await["page"].take(),
        guest.ask("history", json!({ "room": room, "skip_members": false })).await,
        guest.ask("history", json!({ "room": room, "after": 0 })).await,
        guest.ask("history", json!({ "room": room, "around": root })).await,
        guest.ask("thread", json!({ "room": room, "seq": root })).await,
    ] {
        let events = events_of(&page);
        assert!(texts(events).contains(&"kept") && !page.to_string().contains("hidden-"), "{page}");
        assert!(!kinds(events).contains(&"joined") && !kinds(events).contains(&"banned"), "{page}");
    }

    let file = json_of(upload(&node, &host, &room, "a.txt", "text/plain", b"a").await).await["file"].take();
    let path = format!("/v1/rooms/{room}/files/{}", plain(&file));
    assert_eq!(status(&node, &format!("{path}?code={with_files}")).await, 404, "no message has it yet");
    let seq = send(&mut host, &room, "file", "file", &file).await["seq"].take();
    let wanted = json!({ "room": room, "files": [file] });
    let address = plain(&trusted.ask("file_addresses", wanted.clone()).await["addresses"][plain(&file)]);
    assert_eq!(status(&node, &address).await, 200, "{address}");
    assert_eq!(guest.refused("file_addresses", wanted.clone()).await, "forbidden");
    assert!([403, 404].contains(&status(&node, &format!("{path}?code={code}")).await));
    let mut watcher = Spectator::new(node.newcomer("sora").await, &room).await;
    assert_eq!(watcher.client.refused("file_addresses", wanted).await, "forbidden");
    host.ask("delete", json!({ "room": room, "seq": seq })).await;
    assert_eq!(status(&node, &address).await, 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_is_closed_when_the_link_or_the_right_of_its_creator_ends() {
    let node = TestNode::start_with(with_root).await;
    let (mut root, mut host) = (node.newcomer("root").await, node.newcomer("host").await);
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let watches = async |code: &str, room: &str| Spectator::new(connected(&node, code).await, room).await;

    let mut of_admins = Vec::new();
    for user in ["suspended", "demoted"] {
        let mut admin = member(&node, user, &room).await;
        assert_eq!(admin.refused("create_watch_link", here.clone()).await, "forbidden");
        host.ask("set_role", json!({ "room": room, "user": user, "role": "admin" })).await;
        of_admins.push(watches(&watch_code(&mut admin, here.clone()).await, &room).await);
    }
    let key = issue(&node, "shop", &[BotScope::Rooms, BotScope::Moderate]).await.token;
    let made =
        over_http(&node, &key, "server_room", &json!({ "title": "Show", "open": true })).await.unwrap();
    let show = plain(&made["room"]);
    over_http(&node, &key, "set_room", &json!({ "room": show, "features": { "preview": true } }))
        .await
        .unwrap();
    let link = over_http(&node, &key, "create_watch_link", &json!({ "room": show })).await.unwrap();
    let of_key = watches(&plain(&link["code"]), &show).await;
    let link = host.ask("create_watch_link", here.clone()).await;
    let mut revoked = watches(&plain(&link["code"]), &room).await;
    let mut stays = watches(&watch_code(&mut host, here).await, &room).await;
    let mut expired =
        connected(&node, &watch_code(&mut host, json!({ "room": room, "for_ms": 5_000 })).await).await;

    host.ask("revoke_link", json!({ "room": room, "link": link["link"] })).await;
    say(&mut host, &room, "afterwards").await;
    assert_eq!(revoked.client.closed().await, 3502);
    let pushes = revoked.client.pushes();
    assert!(pushes.iter().all(|push| push["event"]["text"] != "afterwards"), "{pushes:?}");
    assert_opens_nothing(&node, &revoked.client.token, &room).await;

    root.ask("suspend", json!({ "user": "suspended" })).await;
    host.ask("set_role", json!({ "room": room, "user": "demoted", "role": "moderator" })).await;
    let id = root.ask("server_keys", json!({})).await["keys"][0]["id"].take();
    root.ask("revoke_server_key", json!({ "id": id })).await;
    for mut viewer in of_admins.into_iter().chain([of_key]) {
        assert_eq!(viewer.client.closed().await, 3502);
        assert_opens_nothing(&node, &viewer.client.token, &viewer.room).await;
    }
    assert_eq!(expired.closed().await, 3500);
    assert_opens_nothing(&node, &expired.token, &room).await;

    let last = say(&mut host, &room, "last").await;
    stays.follow_through(last).await;
    assert_eq!(texts(&stays.events), ["afterwards", "last"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_code_of_an_invitation_is_no_token_and_that_of_a_watch_link_admits_nobody() {
    let node = TestNode::start().await;
    let (mut host, mut sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    let room = stage(&mut host).await;
    let here = json!({ "room": room });
    let invitation = plain(&host.ask("create_link", here.clone()).await["code"]);
    let code = watch_code(&mut host, json!({ "room": room, "signals": true })).await;
    assert_opens_nothing(&node, &invitation, &room).await;
    assert_opens_nothing(&node, &format!("{room}{room}"), &room).await;
    for operation in ["join_link", "preview_link", "link_card"] {
        assert_eq!(sora.refused(operation, json!({ "code": code })).await, "link_expired", "{operation}");
    }
    let listed = host.ask("links", here.clone()).await["links"].take();
    let rights: Vec<&Value> =
        listed.as_array().unwrap().iter().filter_map(|link| link.get("watch")).collect();
    assert_eq!(rights, [&json!({ "files": false, "signals": true })]);

    host.ask("set_room", json!({ "room": room, "features": { "preview": false } })).await;
    assert!(over_http(&node, &code, "history", &here).await.is_err());
    assert_eq!(host.refused("create_watch_link", here).await, "feature_off");
}
