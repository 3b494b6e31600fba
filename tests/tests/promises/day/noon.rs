//! The fourth person connects and finds the invitation; a laptop sleeps and resumes at another node; a node dies.

use madang_loadtest::client::ClientResume;
use madang_tests::cluster::WHOLE_WITHIN;
use serde_json::json;

use crate::day::cast::{Cast, cid, create, reads, say, send, shows};
use crate::day::messages::SentMessages;

/// The node that dies. Jun is connected to it.
const FRAGILE: usize = 1;

/// Whoever was never there finds an invitation and two requests.
pub(crate) async fn somebody_comes_late(cast: &mut Cast, book: &str) {
    let url = cast.urls[2].clone();
    cast.haneul.wake(&url).await;
    let by = cast.haneul.sees("an invitation", |model| model.invited_by(book).map(str::to_owned)).await;
    assert_eq!(by, "minji");
    for user in ["minji", "sora"] {
        cast.haneul.sees("a request", |model| (model.contact(user) == "asking").then_some(())).await;
    }
    cast.haneul.ask("accept_contact", json!({ "user": "minji" })).await;
    cast.haneul.ask("decline_contact", json!({ "user": "sora" })).await;
    cast.sora.sees("a no", |model| (model.contact("haneul") == "none").then_some(())).await;
    cast.haneul.ask("join", json!({ "room": book })).await;
    let late = say(&cast.haneul, book, "늦었습니다").await;
    reads(&cast.phone, book, late, "늦었습니다").await;
}

/// While the laptop sleeps much happens, an invitation among it; it goes on at another node, by its cursor.
/// Answers the room of the invitation.
pub(crate) async fn a_device_sleeps(cast: &mut Cast, book: &str, talk: &SentMessages) -> String {
    cast.laptop.sleep().await;
    let missed = say(&cast.jun, book, "그동안").await;
    let edit = json!({ "room": book, "seq": missed, "text": "그동안에", "cid": cid() });
    cast.jun.ask("edit", edit).await;
    let gone = say(&cast.haneul, book, "지워질 말").await;
    cast.haneul.ask("delete", json!({ "room": book, "seq": gone })).await;
    cast.haneul.ask("react", json!({ "room": book, "seq": talk.plan, "emoji": "🙏" })).await;
    send(&cast.sora, book, "여덟 시로", json!({ "thread": talk.plan })).await;
    cast.phone.ask("react", json!({ "room": book, "seq": missed, "emoji": "👀" })).await;
    cast.phone.ask("mark_read", json!({ "room": book, "seq": missed })).await;
    cast.phone
        .ask("set_my_room", json!({ "room": talk.direct, "quiet_until_ms": 4_102_444_800_000_u64 }))
        .await;
    let members = ["minji", "jun"];
    let lunch = create(&cast.sora, json!({ "kind": "group", "title": "점심", "members": members })).await;
    cast.jun.sees("an invitation", |model| model.invited_by(&lunch).map(drop)).await;
    cast.jun.ask("join", json!({ "room": lunch })).await;
    say(&cast.jun, &lunch, "배고파요").await;

    let url = cast.urls[2].clone();
    assert_eq!(cast.laptop.wake(&url).await, Some(ClientResume::Ok), "a cursor of another node");
    reads(&cast.laptop, book, missed, "그동안에").await;
    reads(&cast.laptop, book, gone, "").await;
    let by = cast.laptop.sees("an invitation", |model| model.invited_by(&lunch).map(str::to_owned)).await;
    assert_eq!(by, "sora");
    cast.laptop.ask("join", json!({ "room": lunch })).await;
    cast.phone
        .sees("the room", |model| (model.room(&lunch)?["head"]["my"]["state"] == "joined").then_some(()))
        .await;
    lunch
}

/// A node is killed; its people go on elsewhere, and nobody misses what was said meanwhile. It comes back.
pub(crate) async fn a_node_dies(cast: &mut Cast, book: &str) {
    cast.cluster.node_mut(FRAGILE).kill();
    cast.jun.lose_connection().await;
    let alone = say(&cast.phone, book, "한 명이 안 보여요").await;
    cast.haneul.ask("react", json!({ "room": book, "seq": alone, "emoji": "😮" })).await;
    let url = cast.urls[0].clone();
    let resume = cast.jun.wake(&url).await;
    assert!(matches!(resume, Some(ClientResume::Ok | ClientResume::Limited)), "{resume:?}");
    reads(&cast.jun, book, alone, "한 명이 안 보여요").await;
    let back = say(&cast.jun, book, "돌아왔어요").await;
    for device in cast.devices() {
        reads(device, book, back, "돌아왔어요").await;
    }
    cast.cluster.node_mut(FRAGILE).start_and_wait(WHOLE_WITHIN).await;
    cast.cluster.wait_whole(WHOLE_WITHIN).await;
    // The laptop goes on at the node that has just come back.
    cast.laptop.sleep().await;
    let away = say(&cast.sora, book, "다시 셋").await;
    let url = cast.urls[FRAGILE].clone();
    assert_eq!(cast.laptop.wake(&url).await, Some(ClientResume::Ok));
    reads(&cast.laptop, book, away, "다시 셋").await;
    shows(&cast.laptop, book, alone, ("reactions", json!([{ "emoji": "😮", "count": 1 }]))).await;
}
