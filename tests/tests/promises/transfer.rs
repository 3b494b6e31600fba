//! Promise: what `madang export` writes, `madang import` brings into another cluster whole, with the same unread counts. A later
//! export catches up, and both commands go on after they were killed.

mod random_use;

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use madang_loadtest::client::HttpClient;
use madang_loadtest::local::SECRET;
use madang_test_support::wait_for;
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::node::{NO_RATE_LIMITS, write_secret};
use madang_tests::people::{LIMIT, PASSWORD, Person};
use serde_json::{Value, json};
use tempfile::TempDir;

use random_use::{NAMES, RandomUse};

async fn cluster(nodes: usize, folder: &Path) -> TestCluster {
    let secret = folder.join("jwt-secret");
    write_secret(&secret, [7; 32]);
    let settings = [
        ("MADANG_PEER__SECRET", SECRET),
        ("MADANG_JWT__ISSUER", "shop"),
        ("MADANG_JWT__AUDIENCE", "chat"),
        ("MADANG_JWT__SECRET_FILE", secret.to_str().unwrap()),
    ];
    let settings =
        settings.into_iter().chain(NO_RATE_LIMITS).map(|(name, value)| (name.to_owned(), value.to_owned()));
    TestCluster::form(nodes, Ground { settings: settings.collect(), ..Ground::default() }).await
}

fn export(cluster: &TestCluster, folder: &Path, name: &str, flags: &[&str]) -> PathBuf {
    let path = folder.join(name);
    cluster.node(0).operate(&[&["export", path.to_str().unwrap()], flags].concat());
    path
}

fn import(cluster: &TestCluster, path: &Path) -> String {
    cluster.node(0).ask(&["import", path.to_str().unwrap(), "--yes"]).unwrap()
}

/// Without the first line, which names the cluster.
fn lines(export: &Path) -> Vec<String> {
    fs::read_to_string(export.join("madang.jsonl")).unwrap().lines().skip(1).map(str::to_owned).collect()
}

fn parsed(export: &Path) -> Vec<Value> {
    lines(export).iter().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn files(export: &Path) -> BTreeMap<std::ffi::OsString, Vec<u8>> {
    let entries = fs::read_dir(export.join("data")).unwrap().map(Result::unwrap);
    entries.map(|entry| (entry.file_name(), fs::read(entry.path()).unwrap())).collect()
}

fn assert_same(one: &[String], other: &[String]) {
    for (one, other) in one.iter().zip(other) {
        assert_eq!(one, other);
    }
    assert_eq!(one.len(), other.len());
}

/// What each user sees as unread in each room, after a login with the old password.
async fn unread(cluster: &TestCluster) -> BTreeMap<(String, String), Value> {
    let (url, mut all) = (&cluster.urls()[0], BTreeMap::new());
    for name in NAMES {
        let token = HttpClient::new(url, LIMIT).unwrap().login(name, PASSWORD).await.unwrap().token;
        let connection = Person { user: name.to_owned(), token }.connect(url).await.unwrap();
        let page: Value = connection.call("rooms", &json!({ "limit": 100 }), LIMIT).await.unwrap();
        for room in page["rooms"].as_array().unwrap() {
            let my = &room["my"];
            let threads = my["threads"].as_array().into_iter().flatten();
            let threads: Vec<Value> =
                threads.map(|thread| json!([thread["unread"], thread["mentions"]])).collect();
            let counts = json!([my["unread"], my["mentions"], my["unread_in_threads"], threads]);
            all.insert((name.to_owned(), room["room"].to_string()), counts);
        }
    }
    all
}

/// Each field of the schema that no line has.
fn unused_fields(lines: &[Value]) -> Vec<String> {
    let schema: Value = serde_json::from_str(include_str!("../../../docs/transfer.schema.json")).unwrap();
    let mut unused = Vec::new();
    for kind in schema["oneOf"].as_array().unwrap() {
        let name = &kind["properties"]["type"]["const"];
        for field in kind["properties"].as_object().unwrap().keys().filter(|_| name != "madang") {
            if !lines.iter().any(|line| line["type"] == *name && line.get(field).is_some()) {
                unused.push(format!("{}.{field}", name.as_str().unwrap()));
            }
        }
    }
    unused.sort();
    unused
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_comes_back_equal_with_its_unread_counts_and_a_later_one_catches_up() {
    let folder = TempDir::new().unwrap();
    let folder = folder.path();
    let (old, new) = tokio::join!(cluster(1, folder), cluster(3, folder));
    let mut people = RandomUse::begin(&old, folder, 115).await;
    people.act(700).await;
    people.finish_first_part(&old).await;

    let first = export(&old, folder, "first", &["--password-hashes"]);
    // An export writes none of these, but for the subject of a provider, which this cluster lacks.
    assert_eq!(
        unused_fields(&parsed(&first)),
        ["ban.lifted", "block.lifted", "user.openid_subject", "user.user_name"]
    );
    for ms in [100, 300, 600] {
        new.node(1).operate_for(Duration::from_millis(ms), &["import", first.to_str().unwrap(), "--yes"]);
    }
    import(&new, &first);
    let again = export(&new, folder, "again", &["--password-hashes"]);
    assert_same(&lines(&first), &lines(&again));
    assert!(!files(&first).is_empty() && files(&first) == files(&again));
    let expected = unread(&old).await;
    assert!(
        expected.values().any(|counts| counts[1].as_u64() > Some(0) && counts[2].as_u64() > Some(0)),
        "{expected:?}"
    );
    assert_eq!(unread(&new).await, expected);
    assert!(import(&new, &first).contains("0 new rooms, 0 new messages, 0 edited, 0 deleted"));

    people.act_in_ways_that_catch_up(300).await;
    let second = export(&old, folder, "second", &["--password-hashes"]);
    let report = import(&new, &second);
    assert!(
        !report.contains(" 0 new messages")
            && !report.contains(" 0 edited")
            && !report.contains(" 0 deleted"),
        "{report}"
    );
    let of_rooms = |export: &Path| -> Vec<String> {
        let mut all = parsed(export);
        for line in &mut all {
            // The order of emojis and of threads is that of the last changes.
            for list in ["reactions", "threads"] {
                if let Some(Value::Array(items)) = line.get_mut(list) {
                    items.sort_by_key(Value::to_string);
                }
            }
        }
        all.iter().map(Value::to_string).collect()
    };
    assert_same(&of_rooms(&second), &of_rooms(&export(&new, folder, "caught-up", &["--password-hashes"])));
    assert_eq!(unread(&new).await, unread(&old).await);
}

/// So many messages that an export takes many pages.
fn long_history(folder: &Path) -> PathBuf {
    let mut lines = vec![json!({ "type": "madang", "version": 1, "source": "shop" })];
    lines.extend(["minji", "jun", "ara"].map(|id| json!({ "type": "user", "id": id })));
    for (room, user) in [("a", "minji"), ("b", "jun")] {
        lines.push(json!({ "type": "room", "id": room, "kind": "group", "title": room }));
        lines.push(json!({ "type": "member", "room": room, "user": user, "read_ms": 0 }));
        for id in 0..3_000_u64 {
            let at_ms = 1_700_000_000_000 + id * 1_000;
            lines.push(json!({ "type": "message", "room": room, "id": id, "at_ms": at_ms, "user": user, "text": "x".repeat(1_000) }));
        }
    }
    let path = folder.join("history.jsonl");
    fs::write(&path, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).unwrap();
    path
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_goes_on_after_a_break_and_is_private_and_audited() {
    let folder = TempDir::new().unwrap();
    let (cluster, folder) = (cluster(1, folder.path()).await, folder.path());
    let admin = Person::sign_up(&cluster.urls()[0], "haru").await;
    cluster.node(0).operate(&["user", "admin", "haru"]);
    import(&cluster, &long_history(folder));
    let whole = export(&cluster, folder, "whole", &[]);
    assert!(!lines(&whole).iter().any(|line| line.contains("argon2")));
    for path in [whole.clone(), whole.join("madang.jsonl"), whole.join("data")] {
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o077, 0, "{path:?}");
    }

    // As a command leaves it that was killed within a line, after its checkpoint in the first room.
    let (broken, all) = (folder.join("broken"), fs::read_to_string(whole.join("madang.jsonl")).unwrap());
    let bytes: usize = all.split_inclusive('\n').take(2 + 10).map(str::len).sum();
    let room = parsed(&whole)[0]["id"].clone();
    let source = serde_json::from_str::<Value>(all.lines().next().unwrap()).unwrap()["source"].clone();
    let scope = json!({ "rooms": [], "from_ms": null, "until_ms": null, "has_password_hashes": false });
    let checkpoint = json!({ "source": source, "scope": scope, "next": { "2": [room, { "1": { "after": 11 } }] },
                             "bytes": bytes, "rooms": 1, "messages": 10, "secret_rooms": 0 });
    fs::create_dir(&broken).unwrap();
    fs::write(broken.join("madang.checkpoint"), checkpoint.to_string()).unwrap();
    fs::write(broken.join("madang.unfinished"), &all[..bytes + 100]).unwrap();
    let said = cluster.node(0).ask(&["export", broken.to_str().unwrap(), "--password-hashes"]).unwrap_err();
    assert!(said.contains("a part of another export"), "{said}");
    assert_same(&lines(&export(&cluster, folder, "broken", &[])), &lines(&whole));

    let killed = folder.join("killed");
    cluster.node(0).operate_for(Duration::from_millis(150), &["export", killed.to_str().unwrap()]);
    if !killed.join("madang.jsonl").exists() {
        export(&cluster, folder, "killed", &[]);
    }
    assert_same(&lines(&killed), &lines(&whole));

    let flags = [
        "--room",
        room.as_str().unwrap(),
        "--from",
        "2023-11-14T22:13:30Z",
        "--until",
        "2023-11-15T07:13:35+09:00",
    ];
    let part = parsed(&export(&cluster, folder, "part", &flags));
    let kinds: Vec<&str> = part.iter().map(|line| line["type"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["room", "message", "message", "message", "message", "message", "member", "user"]);
    assert_eq!(part[1]["id"], "10");

    let said = cluster.node(0).ask(&["import", whole.to_str().unwrap()]).unwrap_err();
    assert!(said.contains("an export of this cluster"), "{said}");
    let connection = admin.connect(&cluster.urls()[0]).await.unwrap();
    wait_for("the export in the audit log", LIMIT, async || {
        let audit: Value = connection.call("audit", &json!({}), LIMIT).await.unwrap();
        audit["entries"]
            .as_array()?
            .iter()
            .any(|entry| entry["field"] == "exported" && entry["value"] == room)
            .then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_file_finds_its_users_by_their_ids_and_brings_nothing_of_an_erased_one() {
    let folder = TempDir::new().unwrap();
    let (cluster, folder) = (cluster(1, folder.path()).await, folder.path());
    let run = |users: [Value; 2], id: u64| {
        let said = |user: u64| json!({ "type": "message", "room": "r", "id": id + user, "at_ms": 1_700_000_000_000 + id, "user": user, "text": "hi" });
        let lines = [
            json!({ "type": "madang", "version": 1, "source": "shop" }),
            json!({ "type": "room", "id": "r", "kind": "group" }),
            said(1),
            said(2),
        ];
        let path = folder.join(format!("{id}.jsonl"));
        fs::write(&path, lines.iter().chain(&users).map(|line| format!("{line}\n")).collect::<String>())
            .unwrap();
        import(&cluster, &path)
    };
    let whole = |id: u64, name: &str| json!({ "type": "user", "id": id, "subject": name, "user_name": name });
    run([whole(1, "minji"), whole(2, "jun")], 10);
    let made = cluster.node(0).ask(&["key", "create", "shop", "--scopes", "accounts"]).unwrap();
    let key = made.split_whitespace().max_by_key(|word| word.len()).unwrap();
    let server = Person { user: String::new(), token: key.to_owned() }.http(&cluster.urls()[0]);
    let erase = json!({ "messages": true });
    server
        .request::<Value>(reqwest::Method::DELETE, "/v1/server/users/jun", &erase, None::<&Value>)
        .await
        .unwrap();

    let report =
        run([json!({ "type": "user", "id": 1 }), json!({ "type": "user", "id": 2, "deleted": true })], 20);
    assert!(report.contains("1 new message,"), "{report}");
    assert!(report.contains("their authors were deleted here: 1\n"), "{report}");
    let lines = parsed(&export(&cluster, folder, "after", &[]));
    assert_eq!(lines.iter().find(|line| line["id"] == "21").unwrap()["user"], "minji");
    assert_eq!(lines.iter().filter(|line| line["type"] == "user").count(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_whom_one_file_has_called_deleted_keeps_messages_and_reactions_in_later_files() {
    let folder = TempDir::new().unwrap();
    let (cluster, folder) = (cluster(1, folder.path()).await, folder.path());
    let run = |jun: Value, id: u64| {
        let at_ms = 1_700_000_000_000_u64;
        let lines = [
            json!({ "type": "madang", "version": 1, "source": "shop" }),
            jun,
            json!({ "type": "user", "id": "minji" }),
            json!({ "type": "room", "id": "r", "kind": "group" }),
            json!({ "type": "message", "room": "r", "id": 1, "at_ms": at_ms, "user": "minji", "text": "hi",
                    "reactions": [{ "emoji": "👍", "users": ["jun"] }] }),
            json!({ "type": "message", "room": "r", "id": id, "at_ms": at_ms + id, "user": "jun", "text": "ho" }),
        ];
        let path = folder.join("history.jsonl");
        fs::write(&path, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).unwrap();
        import(&cluster, &path)
    };
    run(json!({ "type": "user", "id": "jun", "deleted": true }), 2);
    let report = run(json!({ "type": "user", "id": "jun" }), 3);
    assert!(report.contains("1 new message,"), "{report}");
    let lines = parsed(&export(&cluster, folder, "after", &[]));
    let liked = lines.iter().find(|line| line["id"] == "1").unwrap();
    assert_eq!(liked["reactions"], json!([{ "emoji": "👍", "users": ["jun"] }]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_file_deletes_a_message_of_a_deleted_account() {
    let folder = TempDir::new().unwrap();
    let (cluster, folder) = (cluster(1, folder.path()).await, folder.path());
    let run = |is_user_deleted: bool, is_message_deleted: bool| {
        let lines = [
            json!({ "type": "madang", "version": 1, "source": "shop" }),
            json!({ "type": "user", "id": "jun", "deleted": is_user_deleted }),
            json!({ "type": "room", "id": "r", "kind": "group" }),
            json!({ "type": "message", "room": "r", "id": 1, "at_ms": 1_700_000_000_000_u64, "user": "jun", "text": "hi",
                    "deleted": is_message_deleted }),
        ];
        let path = folder.join("history.jsonl");
        fs::write(&path, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).unwrap();
        import(&cluster, &path)
    };
    let report = run(true, false);
    assert!(report.contains("1 new message,"), "{report}");
    let report = run(false, true);
    assert!(report.contains("0 new messages, 0 edited, 1 deleted"), "{report}");
}
