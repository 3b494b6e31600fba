//! Moderation: reports, the moderators' queue, the audit log, blocks; and going idle.

use std::collections::BTreeSet;

use reqwest::Method;
use serde_json::{Value, json};

use crate::day::cast::{Cast, head_shows, is_shown, say};
use crate::day::messages::SentMessages;

/// Haneul reports what Jun said; Minji, who has just become a moderator, takes it and closes it.
pub(crate) async fn somebody_reports(cast: &Cast, book: &str, talk: &SentMessages) {
    let report = json!({ "room": book, "seq": talk.plan, "reason": "other", "note": "시간이 또 바뀜" });
    let report = cast.haneul.ask("report", report).await["report"].clone();
    assert_eq!(cast.jun.refused("reports", json!({})).await, "forbidden");
    let queue = cast.sora.ask("reports", json!({})).await;
    let first = &queue["reports"][0];
    assert_eq!((&first["report"], &first["by"], &first["user"]), (&report, &json!("haneul"), &json!("sora")));
    let context = first["context"].as_array().expect("what was said around it");
    assert!(context.iter().any(|said| said["text"] == "금요일에 만날까요?"), "{first}");

    cast.sora.ask("appoint", json!({ "user": "minji", "role": "moderator" })).await;
    for state in ["taken", "dismissed"] {
        let go = json!({ "report": report, "state": state, "note": "합의됨" });
        assert_eq!(cast.laptop.ask("move_report", go).await["state"], state);
    }
    assert_eq!(cast.phone.ask("reports", json!({})).await["reports"], json!([]));
}

/// A moderator deletes somebody's words, and what they were stays with those who keep order until then.
pub(crate) async fn words_are_taken_away(cast: &Cast, book: &str) {
    let rude = say(&cast.haneul, book, "심한 말").await;
    cast.haneul.ask("edit", json!({ "room": book, "seq": rude, "text": "더 심한 말" })).await;
    let edits = cast.sora.ask("edits", json!({ "room": book, "seq": rude })).await;
    assert_eq!(edits["versions"][0]["text"], "심한 말");
    cast.phone.ask("delete", json!({ "room": book, "seq": rude })).await;
    let by = |model: &madang_tests::device::Model| {
        (model.message(book, rude)?["deleted"]["user"] == "minji").then_some(())
    };
    cast.haneul.sees("who deleted it", by).await;
}

/// Everything that was done by power over others is in the audit log, on every node.
pub(crate) async fn the_audit_log_has_it_all(cast: &Cast) {
    let wanted = [
        "archived",
        "banned",
        "configured",
        "deleted",
        "kicked",
        "message_deleted",
        "muted",
        "role",
        "unmuted",
    ];
    let wanted: BTreeSet<&str> = wanted.into_iter().collect();
    for url in &cast.urls {
        let http = cast.sora.person.http(url);
        let limit = json!({ "limit": 200 });
        let log: Value =
            http.request(Method::GET, "/v1/audit", &limit, None::<&Value>).await.expect("the audit log");
        let entries = log["entries"].as_array().expect("entries");
        let deeds: BTreeSet<&str> = entries.iter().filter_map(|entry| entry["deed"].as_str()).collect();
        assert_eq!(deeds, wanted, "{url}");
        let acts: BTreeSet<&str> = entries.iter().filter_map(|entry| entry["act"].as_str()).collect();
        assert_eq!(acts, BTreeSet::from(["appointed", "report", "room"]), "{url}");
    }
}

/// Jun blocks Sora and thinks better of it; Haneul blocks Jun and does not. Some are there and do not show it.
pub(crate) async fn people_look_away(cast: &Cast, book: &str) {
    cast.jun.ask("set_presence", json!({ "state": "online" })).await;
    is_shown(&cast.sora, "jun", "online").await;
    cast.jun.ask("block", json!({ "user": "sora" })).await;
    is_shown(&cast.sora, "jun", "offline").await;
    assert_eq!(cast.sora.refused("request_contact", json!({ "user": "jun" })).await, "forbidden");
    cast.jun.ask("unblock", json!({ "user": "sora" })).await;
    is_shown(&cast.sora, "jun", "online").await;
    cast.haneul.ask("block", json!({ "user": "jun" })).await;
    is_shown(&cast.jun, "haneul", "offline").await;
    assert_eq!(
        cast.jun.refused("create_room", json!({ "kind": "direct", "with": "haneul" })).await,
        "forbidden"
    );

    cast.haneul.ask("set_presence", json!({ "state": "invisible" })).await;
    cast.haneul
        .sees("its own state", |model| (model.my_presence()?["invisible"] == true).then_some(()))
        .await;
    is_shown(&cast.phone, "haneul", "offline").await;
    // Whoever reads in private tells their own devices only.
    let private = say(&cast.sora, book, "비밀 투표합시다").await;
    cast.phone.ask("set_privacy", json!({ "private_reading": true })).await;
    cast.phone.ask("mark_read", json!({ "room": book, "seq": private })).await;
    head_shows(&cast.laptop, book, "/my/read_seq", json!(private)).await;
    let told = cast.jun.ask("receipts", json!({ "room": book })).await;
    let minji =
        told["receipts"].as_array().expect("receipts").iter().find(|receipt| receipt["user"] == "minji");
    assert!(minji.is_some_and(|receipt| receipt["read_seq"].as_u64() < Some(private)), "{told}");
}
