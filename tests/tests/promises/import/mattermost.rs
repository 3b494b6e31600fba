//! A bulk export of Mattermost, laid out as its server writes it.

use std::fs;
use std::io::Write;
use std::path::Path;
use std::time::Duration;

use madang_tests::cluster::TestCluster;
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::readers::{texts, write};
use super::{events, get, messages, room};

const BEGAN_MS: u64 = 1_700_000_000_000;
const PLAN: &str = "20231114/teams/noteam/channels/c/users/u/f/plan.txt";

fn lines() -> Vec<String> {
    let line = |kind: &str, body: Value| format!("{}\n", json!({ "type": kind, kind: body }));
    let user = |name: &str, channels: Value| {
        line("user", json!({ "username": name, "teams": [{ "name": "acme", "channels": channels }] }))
    };
    let said = |user: &str, at: u64, text: &str, mut more: Value| {
        for (name, value) in
            [("user", json!(user)), ("create_at", json!(BEGAN_MS + at)), ("message", json!(text))]
        {
            more[name] = value;
        }
        more
    };
    let place = |channel: &str| json!({ "team": "acme", "channel": channel, "replies": null });
    let mut root = said("minji", 1, "root", place("town"));
    let files =
        json!({ "attachments": [{ "path": PLAN }, { "path": "empty.txt" }, { "path": "../import.jsonl" }] });
    root["replies"] = json!([said("haru", 3, "reply", files)]);
    root["reactions"] = json!([{ "user": "haru", "emoji_name": "tada" }]);
    vec![
        line("version", json!(1)),
        line("team", json!({ "name": "acme", "type": "O" })),
        line("channel", json!({ "team": "acme", "name": "town", "type": "O" })),
        line("channel", json!({ "team": "acme", "name": "board", "type": "P" })),
        user("minji", json!([{ "name": "town" }])),
        user("haru", json!([{ "name": "town", "roles": "channel_admin channel_user" }, { "name": "board" }])),
        user("bora", Value::Null),
        line("post", said("bora", 4, "last", place("town"))),
        line("post", said("minji", 1, "before she left", place("board"))),
        line("post", root),
        line("post", said("haru", 1, "at once", place("town"))),
        line("direct_channel", json!({ "participants": [{ "username": "minji" }, { "username": "haru" }] })),
        line("direct_post", said("haru", 5, "we two", json!({ "channel_members": ["haru", "minji"] }))),
        line("direct_post", said("haru", 7, "a note", json!({ "channel_members": ["haru", "haru"] }))),
        line(
            "direct_post",
            said("bora", 6, "we three", json!({ "channel_members": ["minji", "bora", "haru"] })),
        ),
    ]
}

/// Writes the files into the folder `unpacked`, and into a ZIP file whose path it answers.
fn pack(folder: &Path, files: &[(&str, &str)]) -> String {
    let path = write(folder, "export.zip", "");
    let mut zip = ZipWriter::new(fs::File::create(&path).unwrap());
    for (name, text) in files {
        write(&folder.join("unpacked"), name, text);
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(text.as_bytes()).unwrap();
    }
    zip.finish().unwrap();
    path
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bulk_export_comes_whole_or_not_at_all_and_only_once() {
    let (cluster, folder) = (TestCluster::on_loopback(3).await, TempDir::new().unwrap());
    let url = &cluster.urls()[0];
    let (minji, haru) =
        (Person::sign_up(url, "minji").await.http(url), Person::sign_up(url, "haru").await.http(url));
    let import = |path: &str| cluster.node(1).ask(&["import", path, "--taken-names", "use", "--yes"]);
    let (whole, mut swapped) = (lines().concat(), lines());
    swapped.swap(6, 7);
    for (text, why) in [
        (&whole[..whole.len() - 9], "line 15: it is cut off"),
        (&swapped.concat(), "line 8: it is out of order"),
    ] {
        let said = import(&write(folder.path(), "bad.jsonl", text)).unwrap_err();
        assert!(said.contains(why), "{said}");
    }
    assert_eq!(get(&haru, "/v1/rooms", json!({})).await["rooms"], json!([]));

    // More than one request takes.
    let plan = "a plan\n".repeat(200_000);
    let zip = pack(
        folder.path(),
        &[("import.jsonl", &whole), (&format!("data/{PLAN}"), &plan), ("data/empty.txt", "")],
    );
    for ms in [150, 300] {
        cluster
            .node(2)
            .operate_for(Duration::from_millis(ms), &["import", &zip, "--taken-names", "use", "--yes"]);
    }
    let report = import(&zip).unwrap();
    assert!(report.contains("line 10: `../import.jsonl` is not in the export"), "{report}");
    let town = room(&haru, "town").await.unwrap();
    assert_eq!(json!([town["kind"], town["my"]["role"], town["my"]["unread"]]), json!(["open", "owner", 0]));
    let log = events(&minji, &town).await;
    let said = messages(&log);
    let brief =
        |it: &&Value| json!([it["user"], it["at_ms"].as_u64().unwrap() - BEGAN_MS, it["text"], it["thread"]]);
    let expected = json!([
        ["minji", 1, "root", null],
        ["haru", 1, "at once", null],
        ["haru", 3, "reply", 2],
        ["haru", 3, "", 2],
        ["haru", 3, "import.jsonl (not in the export)", 2],
        ["bora", 4, "last", null],
    ]);
    assert_eq!(said.iter().map(brief).collect::<Value>(), expected);
    assert_eq!(said[0]["reactions"][0]["emoji"], "🎉");
    for (message, bytes) in [(said[2], plan.as_bytes()), (said[3], &[])] {
        let file = message["content"]["file"].as_str().unwrap();
        assert!(minji.download(town["room"].as_str().unwrap(), file).await.unwrap() == bytes, "{message}");
    }
    assert_eq!(texts(&haru, "board").await.unwrap(), ["before she left"]);
    let board = room(&haru, "board").await.unwrap();
    assert!(minji.join(board["room"].as_str().unwrap()).await.is_err(), "private stays private");
    assert_eq!(texts(&minji, "").await.unwrap(), ["we two"]);
    assert_eq!(texts(&minji, "bora, haru, minji").await.unwrap(), ["we three"]);

    let with_herself = json!({ "kind": "direct", "with": "haru" });
    let notes: Value =
        haru.request(Method::POST, "/v1/rooms", &json!({}), Some(&with_herself)).await.unwrap();
    assert_eq!(messages(&events(&haru, &notes).await)[0]["text"], "a note");

    let edited = write(folder.path(), "unpacked/import.jsonl", &whole.replace("last", "edited"));
    for again in [&zip, &edited, edited.trim_end_matches("import.jsonl")] {
        assert!(import(again).unwrap().contains("10 imported (0 new"), "{again}");
    }
    assert_eq!(events(&minji, &town).await, log);
}
