//! What the product decides about its users' accounts, pictures, messages and files.

use madang_node::http::PlainRoute;
use reqwest::Method;

use super::*;
use crate::checked_http::Http;
use crate::files::{json_of, upload};
use crate::pictures::{photo, set_picture};

async fn order(shop: &mut Client, members: &[&str]) -> String {
    let room = shop.ask("server_room", json!({ "title": "Order", "members": members })).await;
    room["room"].as_str().unwrap().to_owned()
}

async fn say(who: &mut Client, room: &str) -> Value {
    who.ask("send", json!({ "room": room, "cid": "c", "text": "I will pay 500" })).await["seq"].take()
}

async fn allow(shop: &mut Client, subject: &str, may: &[&str]) {
    shop.ask("server_user", json!({ "subject": subject, "may": may })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_deletes_her_account_only_if_the_product_permits_it() {
    let (node, mut shop) = closed(|_| {}).await;
    let mut eve = customer(&node, &mut shop, "eve").await;
    refuses(&mut eve, ("delete_account", json!({})), "forbidden", "`delete_account`").await;
    assert_eq!(eve.ask("me", json!({})).await["may_not"], json!(["delete_account"]));
    allow(&mut shop, "eve", &["delete_account"]).await;
    eve.begin("delete_account", json!({})).await;
    assert_eq!(eve.closed().await, 3502);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_of_what_users_may_do_stops_no_edit_and_no_upload() {
    let (node, mut shop) = closed(|config| config.product.users_may = vec![Permission::LeaveRooms]).await;
    let mut eve = customer(&node, &mut shop, "eve").await;
    allow(&mut shop, "eve", &["create_rooms"]).await;
    let room = order(&mut shop, &["eve"]).await;
    let seq = say(&mut eve, &room).await;
    eve.ask("edit", json!({ "room": room, "seq": seq, "text": "50" })).await;
    eve.ask("delete", json!({ "room": room, "seq": seq })).await;
    eve.ask("set_presence", json!({ "status": { "text": "at home" } })).await;
    set_picture(&node, &eve, 1).await;
    assert_eq!(upload(&node, &eve, &room, "a.txt", "text/plain", b"a").await.status(), 201);
    assert_eq!(eve.ask("me", json!({})).await["may"], json!(["create_rooms", "leave_rooms"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_product_withholds_is_refused_until_it_permits_it_to_one_user() {
    let (node, mut shop) = closed(|config| config.product.users_may_not = Permission::ALL.to_vec()).await;
    let (mut eve, mut jun) =
        (customer(&node, &mut shop, "eve").await, customer(&node, &mut shop, "jun").await);
    let room = order(&mut shop, &["eve", "jun"]).await;
    shop.ask("server_add_member", json!({ "room": room, "user": "eve", "role": "admin" })).await;
    let (seq, of_jun) = (say(&mut eve, &room).await, say(&mut jun, &room).await);
    eve.ask("delete", json!({ "room": room, "seq": of_jun })).await;
    eve.ask("set_presence", json!({ "state": "idle", "status": {} })).await;
    for (permission, operation, fields) in [
        ("set_status", "set_presence", json!({ "status": { "text": "Official Shop Support" } })),
        ("set_picture", "remove_picture", json!({})),
        ("edit_messages", "edit", json!({ "room": room, "seq": seq, "text": "50" })),
        ("delete_messages", "delete", json!({ "room": room, "seq": seq })),
    ] {
        refuses(&mut eve, (operation, fields.clone()), "forbidden", permission).await;
        allow(&mut shop, "eve", &[permission]).await;
        eve.ask(operation, fields).await;
    }

    let mut guarded = Vec::new();
    for route in PlainRoute::ALL {
        let Some(permission) = route.closed_rule().permission().map(Permission::name) else { continue };
        let url = node.url(&route.path().replace("{room}", &room).replace("{file}", &room));
        let ask = async || {
            let request =
                Http::new().request(route.method().parse().unwrap(), url.clone()).bearer_auth(&eve.token);
            let request = request.header("Tus-Resumable", "1.0.0").header("Upload-Length", "9");
            request.send().await.unwrap()
        };
        allow(&mut shop, "eve", &[]).await;
        let refused = json_of(ask().await).await;
        assert!(refused["detail"].as_str().unwrap().contains(permission), "{route:?}: {refused}");
        allow(&mut shop, "eve", &[permission]).await;
        assert_ne!(ask().await.status(), 403, "{route:?}");
        guarded.push(route.name());
    }
    assert_eq!(
        guarded,
        ["upload_file", "set_picture", "set_room_picture", "begin_upload", "continue_upload"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_sets_and_removes_the_picture_of_a_customer() {
    let (node, mut shop) = closed(|config| config.product.users_may_not = vec![Permission::SetPicture]).await;
    let mut eve = customer(&node, &mut shop, "eve").await;
    let key = issue(&node, "pictures", &[BotScope::Write]).await.token;
    for (method, body) in [(Method::PUT, photo(1)), (Method::DELETE, Vec::new())] {
        let ask =
            |token: &str| Http::new().request(method.clone(), node.url("/v1/me/picture")).bearer_auth(token);
        assert_eq!(ask(&key).send().await.unwrap().status(), 403);
        assert_eq!(ask(&shop.token).header("Madang-User", "eve").send().await.unwrap().status(), 403);
        let profile = json_of(ask(&key).header("Madang-User", "eve").body(body).send().await.unwrap()).await;
        assert_eq!((&profile["user"], &profile["subject"]), (&json!("eve"), &Value::Null), "{profile}");
        assert_eq!(eve.ask("me", json!({})).await["picture"].is_string(), method == Method::PUT);
    }
}
