//! Search for messages.

use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// The texts that are found, the newest first.
async fn found(who: &mut Client, fields: Value) -> Vec<String> {
    let page = who.ask("search", fields).await;
    let texts = page["found"].as_array().unwrap().iter();
    texts.map(|found| found["event"]["text"].as_str().unwrap().to_owned()).collect()
}

/// The texts of all pages, with one on each.
async fn all_pages(who: &mut Client, text: &str) -> Vec<String> {
    pages_of(who, json!({ "text": text, "limit": 1 })).await
}

/// The first text of each page.
async fn pages_of(who: &mut Client, mut fields: Value) -> Vec<String> {
    let mut texts = Vec::new();
    loop {
        let page = who.ask("search", fields.clone()).await;
        texts.extend(page["found"][0]["event"]["text"].as_str().map(str::to_owned));
        if page["next"].is_null() {
            return texts;
        }
        fields["next"] = page["next"].clone();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn words_are_found_within_addresses_and_across_formatting() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let text = "un**believ**able **이**사 https://example.org/wiki/%EA%B9%80%EC%B9%98/annual%20report";
    minji.send(&room, "c1", text).await;
    ask_until("it is indexed", LIMIT, async || found(&mut minji, json!({ "text": "wiki" })).await == [text])
        .await;
    for words in ["김치", "report", "unbelievable", "이사", "believ", "%EA%B9%80", "annual%20report", text]
    {
        assert_eq!(found(&mut minji, json!({ "text": words })).await, [text], "{words}");
    }
    assert_eq!(minji.ask("search", json!({ "text": "김치" })).await["found"][0]["marks"], json!([[49, 67]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_of_long_messages_or_of_many_marks_ends_at_its_size_and_the_pages_miss_nothing() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    for (word, text) in [("하".repeat(120), "하".repeat(5_400)), ("a".to_owned(), "a ".repeat(2_000))] {
        let room = minji.create_room("group", &[]).await;
        let mut sent = Vec::new();
        for number in 0..20 {
            sent.insert(0, minji.send(&room, &format!("c{number}"), &text).await["seq"].clone());
        }
        // The index follows the log, and the response to a send does not wait for it.
        let newest = json!({ "text": word, "room": room, "limit": 1 });
        ask_until("all is indexed", LIMIT, async || {
            minji.ask("search", newest.clone()).await["found"][0]["event"]["seq"] == sent[0]
        })
        .await;
        let (mut fields, mut seqs) = (json!({ "text": word, "room": room, "limit": 100 }), Vec::new());
        loop {
            let page = minji.ask("search", fields.clone()).await;
            let bytes = page.to_string().len();
            assert!(bytes <= 270_000, "a page of {bytes} bytes");
            seqs.extend(page["found"].as_array().unwrap().iter().map(|found| found["event"]["seq"].clone()));
            if page["next"].is_null() {
                break;
            }
            fields["next"] = page["next"].clone();
        }
        assert_eq!(seqs, sent);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_of_ones_own_rooms_are_found_as_they_are_now() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let (one, other) = (minji.create_room("group", &["jun"]).await, minji.create_room("group", &[]).await);
    jun.ask("join", json!({ "room": one })).await;
    minji.send(&one, "c1", "우리 점심모임에서 봐요").await;
    let edited = minji.send(&one, "c2", "lunch is at noon").await;
    let deleted = minji.send(&one, "c3", "lunch is over").await;
    minji.send(&other, "c4", "a secret lunch").await;
    minji.ask("edit", json!({ "room": one, "seq": edited["seq"], "text": "Dinner is at seven" })).await;
    minji.ask("delete", json!({ "room": one, "seq": deleted["seq"] })).await;

    ask_until("a new message is found", LIMIT, async || {
        found(&mut jun, json!({ "text": "점심" })).await.len() == 1
    })
    .await;
    ask_until("an edit is found", LIMIT, async || {
        found(&mut jun, json!({ "text": "dinner" })).await.len() == 1
    })
    .await;
    assert!(found(&mut jun, json!({ "text": "lunch" })).await.is_empty());
    ask_until("the other room is searched too", LIMIT, async || {
        found(&mut minji, json!({ "text": "LUNCH" })).await == ["a secret lunch"]
    })
    .await;
    let page = minji.ask("search", json!({ "text": "점심", "from": "minji" })).await;
    assert_eq!(page["found"][0]["marks"], json!([[3, 5]]));
    assert!(found(&mut jun, json!({ "has": "image" })).await.is_empty());
    assert_eq!(jun.refused("search", json!({})).await, "bad_request");
    assert_eq!(jun.refused("search", json!({ "text": "x", "room": other })).await, "not_found");
    minji.ask("delete_room", json!({ "room": other })).await;
    assert!(found(&mut minji, json!({ "text": "secret" })).await.is_empty());
    jun.ask("leave", json!({ "room": one })).await;
    assert!(found(&mut jun, json!({ "text": "dinner" })).await.is_empty(), "the room was left");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_or_a_time_is_searched_without_words() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let (one, other) = (minji.create_room("group", &[]).await, minji.create_room("group", &[]).await);
    for (room, cid, text) in [(&one, "c1", "first"), (&one, "c2", ":)"), (&other, "c3", "elsewhere")] {
        minji.send(room, cid, text).await;
    }
    ask_until("all are found", LIMIT, async || found(&mut minji, json!({ "after_ms": 0 })).await.len() == 3)
        .await;
    assert_eq!(pages_of(&mut minji, json!({ "room": one, "limit": 1 })).await, [":)", "first"]);
    assert!(found(&mut minji, json!({ "before_ms": 9, "other_forms": true })).await.is_empty());
    assert!(found(&mut jun, json!({ "after_ms": 0 })).await.is_empty());
    assert_eq!(jun.refused("search", json!({ "room": one })).await, "not_found");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_finds_what_people_mean() {
    let node = TestNode::start().await;
    let (mut minji, mut jisu) = (node.newcomer("minji").await, node.newcomer("jisu").await);
    let (room, secret) = (minji.create_room("group", &[]).await, jisu.create_room("group", &[]).await);
    jisu.ask("set_profile", json!({ "display_name": "김지수" })).await;
    jisu.ask("set_privacy", json!({ "findable": false })).await;
    let calls = |room: &str, cid: &str, text: &str| json!({ "room": room, "cid": cid, "text": text, "mentions": { "users": ["jisu", "nobody"] } });
    jisu.ask("send", calls(&secret, "s", "@jisu remember")).await;
    minji.ask("send", calls(&room, "m", "안녕 @jisu @nobody")).await;
    let texts = [
        "이상 없음",
        "내일 이사",
        "이상해",
        "이사 끝",
        "코스피 지수",
        "회의실 1",
        "회의실 2",
        "회의실 3",
        "lunch",
    ];
    let mut last = Value::Null;
    for (number, text) in texts.into_iter().enumerate() {
        last = minji.send(&room, &format!("c{number}"), text).await;
    }
    ask_until("all are found", LIMIT, async || {
        let page = minji.ask("search", json!({ "text": "lunch" })).await;
        page["found"][0].is_object() && page["partial"] != true
    })
    .await;
    // The index follows an edit a moment later.
    minji.ask("edit", json!({ "room": room, "seq": last["seq"], "text": "dinner" })).await;
    let called = "안녕 @jisu @nobody";
    for (text, expected) in [
        ("lunch", &[][..]),
        ("지수", &["코스피 지수", called]),
        ("김지수님 안녕", &[called]),
        ("김짓", &[called]),
        ("이사", &["이사 끝", "내일 이사"]),
        ("회읫", &["회의실 3", "회의실 2", "회의실 1"]),
    ] {
        assert_eq!(all_pages(&mut minji, text).await, expected, "{text}");
    }
    let page = minji.ask("search", json!({ "text": "김지수" })).await;
    assert_eq!((&page["found"][0]["marks"], &page["partial"]), (&json!([[3, 8]]), &Value::Null));
    jisu.ask("set_profile", json!({ "display_name": "Sue Park" })).await;
    assert_eq!(all_pages(&mut minji, "park").await, [called]);
    assert!(all_pages(&mut minji, "김지수").await.is_empty());

    // The rest of a word's hits goes between two pages.
    let first = minji.ask("search", json!({ "text": "이사", "limit": 1 })).await;
    let second = json!({ "text": "이사", "next": first["next"] });
    let seq = minji.ask("search", second.clone()).await["found"][0]["event"]["seq"].clone();
    minji.ask("edit", json!({ "room": room, "seq": seq, "text": "moved" })).await;
    ask_until("the edit is found", LIMIT, async || all_pages(&mut minji, "moved").await == ["moved"]).await;
    assert!(found(&mut minji, second).await.is_empty(), "the word is as finished as on the first page");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_misses_nothing_in_silence_that_the_index_has_not_taken_yet() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    minji.send(&room, "c", "word").await;
    let page = minji.ask("search", json!({ "text": "word" })).await;
    assert!(page["found"][0].is_object() || page["partial"] == true, "{page}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_index_that_was_lost_is_made_again_from_the_log() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    for number in 0..5 {
        minji.send(&room, &format!("c{number}"), &format!("word {number}")).await;
    }
    drop(minji);
    let folder = node.stop_and_close().await;
    std::fs::remove_dir_all(folder.path().join("data/search")).unwrap();
    let node = TestNode::start_in(folder, |_| {}).await;
    let mut minji = node.again("minji").await;
    ask_until("all are found again", LIMIT, async || {
        let page = minji.ask("search", json!({ "text": "word" })).await;
        let is_whole = page["found"].as_array().unwrap().len() == 5;
        assert!(is_whole || page["partial"] == true, "messages are missing, and nothing says so: {page}");
        is_whole && page["partial"] != true
    })
    .await;
    let first = minji.ask("search", json!({ "text": "word", "limit": 3 })).await;
    let rest = found(&mut minji, json!({ "text": "word", "limit": 3, "next": first["next"] })).await;
    assert_eq!(rest, ["word 1", "word 0"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_that_finds_nothing_is_repeated_in_another_form_on_all_its_pages() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let (room, secret) = (minji.create_room("group", &[]).await, jun.create_room("group", &[]).await);
    let texts = ["road map 1", "road map 2", "the healthcheck", "자료를 보냈어요", "회의 1", "회의 2", "end"];
    for (number, text) in texts.into_iter().enumerate() {
        jun.send(&secret, &format!("c{number}"), "merger").await;
        minji.send(&room, &format!("c{number}"), text).await;
    }
    for (who, word, count) in [(&mut minji, "end", 1), (&mut jun, "merger", texts.len())] {
        ask_until("all are found", LIMIT, async || {
            let page = who.ask("search", json!({ "text": word })).await;
            page["found"].as_array().unwrap().len() == count && page["partial"] != true
        })
        .await;
    }
    let (maps, meetings) = (["road map 2", "road map 1"], ["회의 2", "회의 1"]);
    for (text, searched_for, expected) in [
        ("road maps", None, &maps[..]),
        ("roadmap", Some("road map"), &maps[..]),
        ("health check", Some("healthcheck"), &["the healthcheck"][..]),
        ("자료 보내기", Some("자료 보내"), &["자료를 보냈어요"][..]),
        ("ghldml", Some("회의"), &meetings[..]),
        // The word is common, but only in a room of somebody else.
        ("merger road", Some("road"), &maps[..]),
        ("\"roadmap\"", None, &[][..]),
        ("\"merger\" road", None, &[][..]),
    ] {
        let unasked = if searched_for.is_some() { &[][..] } else { expected };
        assert_eq!(all_pages(&mut minji, text).await, unasked, "{text} without `other_forms`");
        let mut fields = json!({ "text": text, "limit": 1, "other_forms": true });
        assert_eq!(pages_of(&mut minji, fields.clone()).await, expected, "{text}");
        let first = minji.ask("search", fields.clone()).await;
        fields["next"] = first["next"].clone();
        let second = minji.ask("search", fields).await;
        assert_eq!([&first, &second].map(|page| page["searched_for"].as_str()), [searched_for; 2], "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_without_time_stops_and_its_pages_miss_nothing_in_any_form() {
    let nodes = TestNode::start_three(|config| {
        config.limits.search_ms = 0;
        config.limits.searches_per_minute = 0;
    })
    .await;
    let gateway = nodes[0].gateway(|config| config.limits.searches_per_minute = 0).await;
    let mut minji = gateway.newcomer("minji").await;
    minji.ask("set_profile", json!({ "display_name": "Sue Park" })).await;
    for number in 0..8 {
        let room = minji.create_room("group", &[]).await;
        // The last has the terms of the queries in another order, so each form has candidates that are no hits.
        for (cid, text) in
            [("a", "road map"), ("b", "실회의실 ends"), ("c", "hi @minji"), ("d", "map road 회읫 a 실회")]
        {
            let text = format!("{text} {number}");
            minji
                .ask(
                    "send",
                    json!({ "room": room, "cid": cid, "text": text, "mentions": { "users": ["minji"] } }),
                )
                .await;
        }
    }
    // What waits for a commit is searched whole.
    ask_until("the index is committed", LIMIT, async || {
        let page = minji.ask("search", json!({ "text": "road", "limit": 100 })).await;
        page["partial"] == true && page["next"].is_string()
    })
    .await;
    for who in [&mut minji, &mut nodes[1].again("minji").await] {
        for (text, part, count) in [
            ("road", "road", 16),
            ("roadmap", "road map", 8),
            ("park", "@minji", 8),
            ("실회읫", "ends", 8),
            ("zebra road", "road", 16),
            ("\"hi road\"", "", 0),
        ] {
            let (mut fields, mut found) =
                (json!({ "text": text, "limit": 100, "other_forms": true }), Vec::new());
            loop {
                let page = who.ask("search", fields).await;
                found.extend(page["found"].as_array().unwrap().iter().map(|found| found["event"].clone()));
                assert_eq!(page["partial"] == true, page["next"].is_string(), "{text}: {page}");
                if page["next"].is_null() {
                    break;
                }
                fields = json!({ "text": text, "limit": 100, "next": page["next"] });
            }
            assert!(
                found.is_sorted_by(|a, b| a != b && a["at_ms"].as_u64() >= b["at_ms"].as_u64()),
                "{text}"
            );
            assert!(
                found.iter().all(|event| event["text"].as_str().unwrap().contains(part)),
                "{text}: {found:?}"
            );
            assert_eq!(found.len(), count, "{text}");
        }
    }
}
