//! What format 12 stores: a team's settings, ways into an account, a secret room, and a key that acts as an owner.

use std::process::Command;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use madang_test_support::mls::{FakeDevice, FakeGroup, welcome};
use madang_tests::frozen::FrozenHost;
use madang_tests::people::{LIMIT, PASSWORD};
use serde_json::{Value, json};

use crate::day::{PICTURE, steps};
use crate::visit::Visit;

pub(crate) async fn morning(visit: &mut Visit, host: &FrozenHost, mails: &Receiver<String>) {
    for user in ["ara", "bom"] {
        let session = visit.done("", "POST /v1/users", json!({ "user": user, "password": PASSWORD })).await;
        visit.admit(user, &session["token"]);
        let mail = json!({ "address": format!("{user}@example.org"), "password": PASSWORD });
        visit.done(user, "PUT /v1/me/mail", mail).await;
        let text = mails.recv_timeout(LIMIT).expect("a mail");
        if user == "ara" {
            let link = text.split_once("#confirm-mail/").unwrap().1.split_whitespace().next();
            visit.done("", "POST /v1/mail/confirm", json!({ "link": link })).await;
        }
    }
    second_factor(visit).await;
    secret_room(visit).await;
    tickets(visit, host).await;
    visit.upload("minji", "PUT /v1/community/logo", "image/png", PICTURE).await;
    let policy = visit.done("", "GET /v1/sign-up", Value::Null).await;
    visit.keep("logo", &policy["team_logo"]);
    half_a_day(visit, "am", 0).await;
}

pub(crate) async fn evening(visit: &mut Visit) {
    half_a_day(visit, "pm", 1).await;
    let link = visit.done("bom", "POST /v1/reset-links", json!({})).await;
    visit.keep("reset", &link["link"]);
    let left = visit.done("ara", "POST /v1/rooms", json!({ "kind": "direct", "with": "bom" })).await;
    visit.keep("left", &left["room"]);
    steps(
        visit,
        [
            ("", "POST /v1/login", json!({ "user": "ara", "password": PASSWORD, "code": "{recovery}" })),
            ("ara", "POST /v1/rooms/{left}/leave", json!({})),
            ("agency", "POST /v1/suspensions/eun", json!({ "reason": "미납" })),
        ],
    )
    .await;
}

async fn second_factor(visit: &mut Visit) {
    let begun = visit.done("ara", "POST /v1/me/second-factor", json!({ "password": PASSWORD })).await;
    let sent =
        visit.done("ara", "POST /v1/rooms/{plaza}/messages", json!({ "cid": "hi", "text": "안녕" })).await;
    let now = format!("@{}", sent["at_ms"].as_u64().unwrap() / 1_000);
    let arguments = ["--totp", "--base32", "--now", &now, begun["secret"].as_str().unwrap()];
    let code = Command::new("oathtool").args(arguments).output().expect("oathtool").stdout;
    let code = json!({ "code": String::from_utf8_lossy(&code).trim() });
    let confirmed = visit.done("ara", "POST /v1/me/second-factor/confirm", code).await;
    visit.keep("recovery", &confirmed["recovery_codes"][0]);
}

async fn secret_room(visit: &mut Visit) {
    let mut roster = json!({});
    for user in ["ara", "bom"] {
        let device = FakeDevice::new(user, 1);
        let batch = json!({ "batch": 1, "packages": [device.package(0), device.package(1)], "last_resort": device.package(255) });
        visit.done(user, "POST /v1/me/key-packages", batch).await;
        roster[user] = json!([device.key()]);
    }
    let room =
        visit.done("ara", "POST /v1/rooms", json!({ "kind": "direct", "with": "bom", "secret": true })).await;
    visit.keep("secret", &room["room"]);
    madang_test_support::ask_until("the room knows the devices", LIMIT, async || {
        visit.done("ara", "GET /v1/rooms/{secret}/secret", Value::Null).await["devices"] == roster
    })
    .await;
    let claim = json!({ "previous": 0, "devices": { "bom": roster["bom"] } });
    visit.done("ara", "POST /v1/rooms/{secret}/key-packages", claim).await;
    let group = FakeGroup::new(&visit.fill("{secret}"), 1).id();
    let commit =
        json!({ "cid": "k1", "previous": 0, "roster": roster, "group": group, "welcome": welcome(100) });
    let commit = visit.done("ara", "POST /v1/rooms/{secret}/commits", commit).await;
    visit.keep("commit", &commit["seq"]);
}

async fn tickets(visit: &mut Visit, host: &FrozenHost) {
    let scopes = "users,rooms,send,read,write,moderate,accounts,bots";
    let key: Value =
        serde_json::from_str(&host.operate(&["key", "create", "agency", "--scopes", scopes, "--json"]))
            .unwrap();
    visit.admit("agency", &key["key"]);
    visit
        .done(
            "agency",
            "POST /v1/server/users",
            json!({ "subject": "4714", "user": "eun", "may": ["rename"] }),
        )
        .await;
    visit.done("agency", "POST /v1/me/bots", json!({ "bot": "clerk" })).await;
    let token =
        visit.done("agency", "POST /v1/me/bots/clerk/tokens", json!({ "scopes": ["read", "send"] })).await;
    visit.admit("clerk", &token["token"]);
    for (name, members) in [("ticket", json!(["ara", "eun", "clerk"])), ("ticker", json!([]))] {
        let room = json!({ "title": name, "members": members, "custom": { "queue": name } });
        let room = visit.done("agency", "POST /v1/server/rooms", room).await;
        visit.keep(name, &room["room"]);
    }
    // So many that the leader moves them to their own part of the audit log.
    for number in 0..500 {
        let tick = json!({ "cid": format!("t{number}"), "text": "tick" });
        visit.done("agency", "POST /v1/server/rooms/{ticker}/messages", tick).await;
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    tokio::time::sleep(Duration::from_secs(10)).await;
}

async fn half_a_day(visit: &mut Visit, half: &str, version: u64) {
    let buttons = json!([{ "id": "yes", "label": "예", "once": true }, { "id": "no", "label": "아니요" }]);
    let offer =
        visit.send("clerk", "ticket", json!({ "cid": half, "text": "닫을까요?", "buttons": buttons })).await;
    visit.keep("offer", &offer);
    let live = json!({ "cid": format!("{half}-live"), "text": "", "live": true, "stop_by": ["ara"] });
    let live = visit.send("clerk", "ticket", live).await;
    visit.keep("failed", &live);
    let data = FakeGroup::new(&visit.fill("{secret}"), 1).message(1, half.as_bytes());
    let sections = json!([{ "id": "work", "name": half, "rooms": ["{ticket}"], "folded": false }]);
    steps(
        visit,
        [
            (
                "clerk",
                "POST /v1/rooms/{ticket}/messages/{failed}/finish",
                json!({ "offset": 0, "text": "잠", "failed": true }),
            ),
            (
                "ara",
                "POST /v1/rooms/{ticket}/messages/{offer}/presses",
                json!({ "cid": format!("{half}-press"), "button": "yes" }),
            ),
            (
                "clerk",
                "PATCH /v1/rooms/{ticket}/messages/{offer}",
                json!({ "text": "닫았어요", "buttons": [], "custom": { "done": true } }),
            ),
            ("agency", "POST /v1/rooms/{ticket}/messages/{offer}/pin", json!({})),
            (
                "ara",
                "POST /v1/rooms/{ticket}/messages",
                json!({ "cid": half, "text": "나중에 읽을게요", "keep_unread": true }),
            ),
            ("ara", "PUT /v1/me/sections", json!({ "version": version, "sections": sections })),
            ("bom", "POST /v1/rooms/{secret}/secret-messages", json!({ "cid": half, "data": data })),
            (
                "minji",
                "PATCH /v1/community",
                json!({ "team_name": format!("마당 {half}"), "file_bytes_max": 5_000_000 + version }),
            ),
        ],
    )
    .await;
}
