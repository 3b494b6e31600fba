//! What the lines of a bulk export become, and which are refused.

use std::fs;

use madang_model::row::RoomKind;
use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::import::fuzz::{mattermost_lines, read_bulk};
use crate::import::{ChatExport, ReadOptions};

const BEGAN: u64 = 1_700_000_000_000;
const HEAD: &str = r#"{"type":"version","version":1}
{"type":"team","team":{"name":"t","allow_open_invite":false}}
{"type":"channel","channel":{"team":"t","name":"c0","type":"O"}}
{"type":"channel","channel":{"team":"t","name":"c1","type":"O","key":"k"}}
{"type":"user","user":{"username":"a","subject":"1","teams":[{"name":"t","channels":[{"name":"c0"}]}]}}
"#;

fn line(kind: &str, body: Value) -> String {
    format!("{}\n", json!({ "type": kind, kind: body }))
}

/// A post with these fields instead of the usual ones.
fn post(fields: Value) -> String {
    let mut post = json!({ "team": "t", "channel": "c0", "user": "a", "message": "hi", "create_at": BEGAN });
    post.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    line("post", post)
}

fn read(text: &str) -> Result<MattermostExport, String> {
    read_bulk(text, &mut Remarks::default()).map(Option::unwrap).map_err(|error| error.to_string())
}

#[test]
fn a_wrong_line_is_refused_with_its_number() {
    let channel = |name: &str, key: Value| line("channel", json!({ "team": "t", "name": name, "key": key }));
    let user = |name: &str, subject: &str| line("user", json!({ "username": name, "subject": subject }));
    for (lines, said) in [
        (
            post(json!({ "channel": "x" })) + &channel("x", Value::Null),
            "line 7: it is out of order, since line 6",
        ),
        (post(json!({ "user": "b" })) + "\n" + &user("b", "2"), "line 8: it is out of order, since line 6"),
        (post(json!({ "create_at": BEGAN / 1_000 })), "line 6: `create_at`"),
        (post(json!({ "replies": {} })), "line 6: `replies` must be a list"),
        (post(json!({ "message": 5 })), "line 6: `message`"),
        (post(json!({ "user": null })), "line 6: `user`"),
        (channel("x", json!("k")), "line 6: the channel `t/c1` has the same `key`"),
        (channel("c0", Value::Null), "line 6: an earlier channel"),
        (post(json!({})).replace(":\"post", ":\"Post"), "line 6: the type \"Post\""),
        (user("b", "1"), "line 6: the user `a` has the same `subject`"),
        (user("a", "2"), "line 6: an earlier user"),
        (
            post(json!({ "user": "a".repeat(100_000), "replies": vec![json!({}); 3_000] })),
            "line 6: it holds so much",
        ),
        (format!("[{}0]", "{},".repeat(250_000)), "line 6: it holds so much"),
    ] {
        let error = read(&format!("{HEAD}{lines}")).err().unwrap();
        assert!(error.contains(said), "{said}: {error}");
    }
    assert!(read(&(post(json!({})) + HEAD)).err().unwrap().contains("line 1: a bulk export"));
}

#[test]
fn a_room_is_open_only_if_everybody_could_join_its_channel() {
    use RoomKind::{Group, Open};
    let kinds =
        |text: String| read(&text).unwrap().directory.rooms.iter().map(|room| room.kind).collect::<Vec<_>>();
    let outsider = |roles: &str| HEAD.to_owned() + &line("user", json!({ "username": "b", "roles": roles }));
    assert_eq!(kinds(outsider("system_guest")), [Open, Open]);
    assert_eq!(kinds(outsider("system_user")), [Group, Group]);
    assert_eq!(kinds(outsider("system_user").replace("false", "true")), [Open, Open]);
    assert_eq!(kinds(HEAD.replace('O', "P") + &post(json!({ "channel": "x" }))), [Group; 3]);
}

#[test]
fn webhooks_emojis_notices_and_repeats_are_told_apart() {
    let props =
        json!({ "from_webhook": "true", "override_username": "a", "attachments": [{ "text": "built" }] });
    let emojis = json!({ "message": ":+1_medium_light_skin_tone:! `a :tada: b` 1:100:2 :ours:" });
    let posts = [
        json!({ "message": "", "props": props }),
        emojis.clone(),
        emojis,
        json!({ "type": "system_join_channel" }),
    ];
    let mut remarks = Remarks::default();
    let export = read_bulk(&(HEAD.to_owned() + &posts.map(post).concat()), &mut remarks).unwrap().unwrap();
    let said: Vec<_> =
        export.messages(0, 0).unwrap().iter().map(|it| format!("{}: {}", it.by, it.text)).collect();
    assert_eq!(said, ["webhook/a: built", "a: 👍🏼! `a :tada: b` 1:100:2 :ours:"]);
    assert_eq!(Vec::from_iter(remarks.left_out), [(LeftOut::Notice, 1), (LeftOut::Repeated, 1)]);
}

#[test]
fn long_names_and_paths_are_read() {
    let name = "a".repeat(2_000);
    let posts = [
        json!({ "user": name, "attachments": [{ "path": name }] }),
        json!({ "props": { "from_webhook": true, "override_username": name } }),
    ];
    let export = read(&(HEAD.to_owned() + &posts.map(post).concat())).unwrap();
    let authors = Vec::from_iter(export.messages(0, 0).unwrap().into_iter().map(|message| message.by));
    assert_eq!(authors, [name.clone(), format!("webhook/{name}")]);
}

#[test]
fn what_is_not_read_is_counted_by_name() {
    let teams = json!([{ "name": "t", "roles": "team_user team_admin", "channels": [{ "name": "c0", "favorite": true }] }]);
    let reply = json!({ "user": "a", "create_at": BEGAN, "message": "\"{".repeat(250_000), "edit_at": 5 });
    let lines = [
        HEAD.to_owned(),
        line("emoji", json!({ "name": "ours" })),
        line("user", json!({ "username": "b", "position": "cook", "locale": "", "teams": teams })),
        post(json!({ "edit_at": 0, "is_pinned": true, "novel": [1], "replies": [reply] })),
    ];
    let mut remarks = Remarks::default();
    read_bulk(&lines.concat(), &mut remarks).unwrap();
    let fields = ["channels.favorite", "post.novel", "replies.edit_at", "roles.team_admin", "user.position"];
    assert_eq!(Vec::from_iter(remarks.fields), fields.map(|name| (name.to_owned(), 1)));
    assert_eq!(Vec::from_iter(remarks.details), [("lines of the type `emoji`".to_owned(), 1)]);
}

#[test]
fn attachments_come_only_from_the_export_however_the_lines_are_saved() {
    let folder = tempfile::tempdir().unwrap();
    let at = |path: &str| folder.path().join("export").join(path);
    fs::create_dir_all(at("data/x")).unwrap();
    ["data/x/in", "beside", "../out"].iter().for_each(|path| fs::write(at(path), "abc").unwrap());
    std::os::unix::fs::symlink(at("../out"), at("data/link")).unwrap();
    let whole = at("../out").display().to_string();
    let paths = ["x/in", "data\\x\\in", "../out", "beside", "x/../../../out", "link", "x", &whole];
    // The letters have the byte of a line feed in UTF-16.
    let post = post(json!({ "message": "上ਅ一", "attachments": paths.map(|path| json!({ "path": path })) }));
    let text = format!("\u{feff}{HEAD}{post}").replace('\n', "\r\n");
    let utf16 = |order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect::<Vec<u8>>();
    for bytes in [text.as_bytes().to_vec(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
        fs::write(at("import.jsonl"), bytes).unwrap();
        for (path, inside) in [("", "x/in data/x/in beside"), ("import.jsonl", "x/in data/x/in")] {
            let options = ReadOptions { unpacked_bytes_max: 1 << 20, time_zone: None, title: None };
            let mut remarks = Remarks::default();
            let messages = ChatExport::open(&[at(path)], &options, &mut remarks)
                .unwrap()
                .messages(0, 0, &mut remarks)
                .unwrap();
            let found: Vec<_> =
                messages.iter().filter_map(|it| Some(it.file.as_ref()?.path.as_str())).collect();
            assert_eq!((found.join(" ").as_str(), found.len() as u64 + remarks.missing_files), (inside, 8));
            assert_eq!([&messages[0].text, &messages[2].text], ["上ਅ一", "out (not in the export)"]);
        }
    }
}

#[test]
fn a_line_in_a_code_page_is_refused_with_its_number() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("import.jsonl");
    let post = post(json!({ "message": "안녕" }));
    for mark in ["", "\u{feff}"] {
        let mut bytes = format!("{mark}{HEAD}").into_bytes();
        bytes.extend_from_slice(&encoding_rs::EUC_KR.encode(&post).0);
        fs::write(&path, bytes).unwrap();
        let options = ReadOptions { unpacked_bytes_max: 1 << 20, time_zone: None, title: None };
        let opened = ChatExport::open(std::slice::from_ref(&path), &options, &mut Remarks::default());
        let said = opened.err().unwrap().to_string();
        assert!(said.contains("line 6") && said.contains("not saved as UTF-8"), "{said}");
    }
}

proptest! {
    #[test]
    fn lines_are_sorted_in_runs_of_any_size(mut lines in vec("[a-c민]{0,5}", 0..40), bytes in 1..60_usize) {
        let (mut sorter, mut sorted) = (LineSorter::new(bytes).unwrap(), Vec::new());
        lines.iter().for_each(|line| sorter.add(line.clone()).unwrap());
        let keep = |line: &str| {
            sorted.push(line.to_owned());
            std::io::Result::Ok(())
        };
        sorter.for_each(keep).unwrap();
        lines.sort();
        prop_assert_eq!(sorted, lines);
    }

    /// Few authors and times, so that many messages have the same.
    #[test]
    fn each_message_keeps_its_room_author_time_and_root(
        threads in vec((0..2_usize, vec(("[ab]", BEGAN..BEGAN + 3), 1..4)), 1..8),
        cut in 2..60_usize,
    ) {
        let (mut text, mut expected, mut found) = (HEAD.to_owned(), Vec::new(), Vec::new());
        for (thread, (room, said)) in threads.iter().enumerate() {
            let mut entries = Vec::new();
            for (index, (by, at_ms)) in said.iter().enumerate() {
                let (words, root) = (format!("{thread}.{index}"), (index > 0).then(|| format!("{thread}.0")));
                entries.push(json!({ "user": by, "create_at": at_ms, "message": words }));
                expected.push((said[0].1.max(*at_ms), (*room, words, by.clone(), *at_ms, root)));
            }
            let mut root = entries.remove(0);
            root["channel"] = json!(format!("c{room}"));
            root["replies"] = json!(entries);
            text += &post(root);
        }
        expected.sort_by_key(|(sort_ms, message)| (message.0, *sort_ms));
        mattermost_lines(&text);
        let export = read(&text).unwrap();
        for room in 0..2 {
            let mut texts = HashMap::<(String, Cid), String>::new();
            for message in export.messages(room, 0).unwrap() {
                let root = message.root_by.zip(message.root).map(|root| texts[&root].clone());
                texts.insert((message.by.clone(), message.cid), message.text.clone());
                found.push((room, message.text, message.by, message.at_ms, root));
            }
        }
        prop_assert_eq!(found, Vec::from_iter(expected.into_iter().map(|(_, message)| message)));
        let said = format!("line {}: it is cut off", text.lines().count());
        prop_assert!(read(&text[..text.len() - cut]).is_err_and(|error| error.contains(&said)));
    }
}
