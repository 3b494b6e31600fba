//! How sessions and accounts of users who log in elsewhere end, and how these users come back.

use std::io::Write;
use std::process::Command;

use madang_cluster::{Cluster, ClusterOptions};
use madang_model::id::{SessionId, UserId};
use madang_rules::command::{AccountOp, Op};
use madang_storage::{LogOptions, LogStore, StateOptions, StateStore};
use madang_test_support::ask_until;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;

/// A token of a user who is called like the subject, from a device, issued at this time.
fn issued(name: &str, device: &str, at_s: u64) -> String {
    issuer().sign(&claims_with(name, json!({ "preferred_username": name, "sid": device, "iat": at_s })))
}

/// A token that is newer than all that has happened: the clock of an issuer may be ahead.
fn newer(name: &str, by_s: u64) -> String {
    issued(name, "phone", now_s() + by_s)
}

async fn connected(node: &TestNode, token: &str) -> Client {
    let mut client = Client::open(node).await;
    client.connect(token).await;
    client
}

async fn staffed(folder: Arc<TempDir>, issuer: &str) -> (TestNode, Client) {
    let by_secret = by_secret(folder.path());
    let node = TestNode::start_in(folder, |config| {
        by_secret(config);
        config.jwt.issuer = issuer.to_owned();
        config.safety.admins = vec!["root".to_owned()];
    })
    .await;
    let root = node.newcomer("root").await;
    (node, root)
}

/// What the program prints, or its complaint.
fn operate(node: &TestNode, arguments: &[&str]) -> Result<String, String> {
    let mut program = Command::new(env!("CARGO_BIN_EXE_madang"));
    program.args(arguments).args(["--node", &node.peer()]);
    let ended = tokio::task::block_in_place(|| program.output().unwrap());
    let text = |bytes| String::from_utf8(bytes).unwrap();
    if ended.status.success() { Ok(text(ended.stdout)) } else { Err(text(ended.stderr)) }
}

/// Those of whom the staff sees that they log in elsewhere.
async fn elsewhere(root: &mut Client) -> Vec<String> {
    let accounts = root.ask("accounts", json!({})).await["accounts"].take();
    let marked = accounts.as_array().unwrap().iter().filter(|account| account["logs_in_elsewhere"] == true);
    marked.map(|account| account["user"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_issuer_that_dates_back_opens_with_a_fresh_token_and_with_no_old_one() {
    let node = node_by_secret().await;
    let first_s = now_s() - 300;
    let (first, renewed) = (issued("minji", "phone", first_s), issued("minji", "phone", first_s + 1));
    let mut phone = connected(&node, &first).await;
    me(&node, &renewed).await;
    phone.ask("logout", json!({})).await;
    for old in [&first, &renewed] {
        refused(&node, old, "only a newer token").await;
    }
    let fresh = issued("minji", "phone", now_s() - 298);
    let mut phone = connected(&node, &fresh).await;
    refused(&node, &renewed, "only a newer token").await;

    phone.ask("delete_account", json!({})).await;
    refused(&node, &fresh, "only a newer token makes a new one").await;
    assert!(me(&node, &issued("minji", "phone", now_s() - 290)).await.starts_with("minji-"));
}

#[tokio::test(flavor = "multi_thread")]
async fn who_deleted_their_account_gets_a_new_one_and_whom_the_operator_deleted_only_when_readmitted() {
    let (node, mut root) = staffed(Arc::new(TempDir::new().unwrap()), ISSUER).await;
    let (old, unused) = (newer("minji", 2), issued("minji", "tablet", now_s()));
    let never_refused = issued("minji", "watch", now_s() - 1);
    let mut minji = connected(&node, &old).await;
    minji.create_room("group", &[]).await;
    minji.ask("delete_account", json!({})).await;
    for old in [&old, &unused] {
        refused(&node, old, "only a newer token makes a new one").await;
    }
    let fresh = newer("minji", 10);
    let users = join_all([(); 4].map(|()| me(&node, &fresh))).await;
    assert!(users[0].starts_with("minji-") && users.iter().all(|user| *user == users[0]), "{users:?}");
    assert_eq!(get(&node, "/v1/rooms", &fresh).await.1["rooms"], json!([]));
    // Nor do the old tokens open the new account. The node has not refused this one before.
    for old in [&old, &never_refused] {
        refused(&node, old, "was deleted").await;
    }
    assert!(operate(&node, &["user", "readmit", "minji"]).unwrap_err().contains("by its own user"));

    let second = &users[0];
    assert!(operate(&node, &["user", "readmit", second]).unwrap_err().contains("is not deleted"));
    operate(&node, &["user", "delete", second, "--yes"]).unwrap();
    refused(&node, &newer("minji", 20), "deleted by the operator").await;
    let mut moderator = node.newcomer("mod").await;
    root.ask("appoint", json!({ "user": "mod", "role": "moderator" })).await;
    assert_eq!(moderator.refused("readmit", json!({ "user": second })).await, "forbidden");
    assert_eq!(root.refused("readmit", json!({ "user": "nobody" })).await, "not_found");
    root.ask("readmit", json!({ "user": second })).await;
    operate(&node, &["user", "readmit", second]).unwrap();
    let third = me(&node, &newer("minji", 30)).await;
    assert!(third.starts_with("minji-") && third != *second, "{third}");
    refused(&node, &fresh, "was deleted").await;
    let audit = root.ask("audit", json!({})).await["entries"].take();
    let readmissions = audit.as_array().unwrap().iter().filter(|entry| entry["act"] == "readmitted");
    let readmissions: Vec<_> = readmissions.map(|entry| (&entry["by"], &entry["user"])).collect();
    assert_eq!(readmissions, [(&json!("root"), &json!(second))]);
}

#[tokio::test(flavor = "multi_thread")]
async fn whom_the_operator_deleted_stays_out_when_the_account_is_in_a_new_shard() {
    let (node, _root) = staffed(Arc::new(TempDir::new().unwrap()), ISSUER).await;
    let slots = node.cluster().slots().with_shards(5);
    let mut names = (0..1_000).map(|number| format!("user{number}"));
    let name =
        names.find(|name| slots.of_user(&madang_model::id::UserId::parse(name).unwrap()).0 == 4).unwrap();
    assert_eq!(me(&node, &newer(&name, 2)).await, name);
    operate(&node, &["user", "delete", &name, "--yes"]).unwrap();
    crate::splits::grow(&node, 5).await;
    refused(&node, &newer(&name, 20), "deleted by the operator").await;
    operate(&node, &["user", "readmit", &name]).unwrap();
    assert_ne!(me(&node, &newer(&name, 30)).await, name);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_account_gets_a_password_until_its_user_logs_in_elsewhere_and_is_imported_once() {
    const SLACK: &str = "https://slack.com";
    let (node, mut root) = staffed(Arc::new(TempDir::new().unwrap()), SLACK).await;
    let said = |user: &str, ts: &str| json!({ "type": "message", "user": user, "text": "hi", "ts": ts });
    let path = node.folder().path().join("export.zip");
    let mut export = ZipWriter::new(std::fs::File::create(&path).unwrap());
    for (name, content) in [
        ("users.json", json!([{ "id": "U1", "name": "minji" }, { "id": "U2", "name": "jun" }])),
        ("channels.json", json!([{ "id": "C1", "name": "yard", "creator": "U2", "members": ["U1", "U2"] }])),
        ("yard/2024-03-02.json", json!([said("U1", "1709380000.000100"), said("U2", "1709380001.000100")])),
    ] {
        export.start_file(name, SimpleFileOptions::default()).unwrap();
        export.write_all(content.to_string().as_bytes()).unwrap();
    }
    export.finish().unwrap();
    let import = || operate(&node, &["import", path.to_str().unwrap(), "--yes"]).unwrap();
    import();
    assert!(elsewhere(&mut root).await.is_empty());
    let password = root.ask("renew_password", json!({ "user": "jun" })).await["password"].take();
    let login = json!({ "user": "jun", "password": password });
    let jun = Client::open(&node).await.ask("login", login).await["token"].take();

    let of_minji = |by_s: u64| {
        let claims = json!({ "iss": SLACK, "preferred_username": "minji", "iat": now_s() + by_s });
        issuer().sign(&claims_with("U1", claims))
    };
    connected(&node, &of_minji(0)).await.ask("logout", json!({})).await;
    assert_eq!(elsewhere(&mut root).await, ["minji"]);
    assert!(operate(&node, &["user", "show", "minji"]).unwrap().contains("login      elsewhere"));
    assert_eq!(root.refused("renew_password", json!({ "user": "minji" })).await, "bad_request");
    assert!(operate(&node, &["user", "password", "minji"]).unwrap_err().contains("minji logs in elsewhere"));

    connected(&node, &of_minji(2)).await.ask("delete_account", json!({})).await;
    import();
    assert_eq!(root.ask("accounts", json!({ "search": "minji" })).await["accounts"], json!([]));
    let back = of_minji(10);
    assert!(me(&node, &back).await.starts_with("minji-"));
    import();
    assert_eq!(get(&node, "/v1/rooms", &back).await.1["rooms"], json!([]));
    let mut jun = connected(&node, jun.as_str().unwrap()).await;
    let room = jun.ask("rooms", json!({})).await["rooms"][0]["room"].take();
    let events = jun.ask("history", json!({ "room": room })).await["events"].take();
    assert_eq!(
        events.as_array().unwrap().iter().filter(|event| event["text"] == "hi").count(),
        2,
        "{events}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_without_people_is_stopped_and_a_later_one_names_their_accounts() {
    let (node, mut root) = staffed(Arc::new(TempDir::new().unwrap()), "https://slack.com").await;
    let folder = node.folder().path().join("export");
    std::fs::create_dir_all(folder.join("yard")).unwrap();
    let write = |name: &str, content: Value| std::fs::write(folder.join(name), content.to_string()).unwrap();
    write("channels.json", json!([{ "id": "C1", "name": "yard", "members": ["U0MINJI001", "U0GUEST002"] }]));
    write("yard/2024-03-02.json", json!([{ "user": "U0MINJI001", "text": "hi", "ts": "1709380000.000100" }]));
    let import = ["import", folder.to_str().unwrap(), "--yes", "--without-user-list"];
    assert!(operate(&node, &import[..3]).unwrap_err().contains("no list of people"));
    operate(&node, &import).unwrap();
    let suspended = |page: Value| ["u0minji001", "u0guest002"].map(|user| page.to_string().contains(user));
    assert_eq!(suspended(root.ask("suspensions", json!({})).await), [true, true]);

    let guest = json!({ "id": "U0GUEST002", "name": "guest", "is_restricted": true });
    write("users.json", json!([{ "id": "U0MINJI001", "name": "minji", "real_name": "Minji" }, guest]));
    operate(&node, &import[..3]).unwrap();
    assert_eq!(suspended(root.ask("suspensions", json!({})).await), [false, true]);
    assert!(operate(&node, &["user", "show", "u0minji001"]).unwrap().contains("Minji"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_export_removes_nobody_who_was_brought_into_its_group() {
    let (node, mut root) = staffed(Arc::new(TempDir::new().unwrap()), "https://slack.com").await;
    let folder = node.folder().path().join("export");
    std::fs::create_dir_all(folder.join("yard")).unwrap();
    let write = |name: &str, content: Value| std::fs::write(folder.join(name), content.to_string()).unwrap();
    let said = |ts: &str| json!([{ "user": "U0ROOT0001", "text": ts, "ts": ts }]);
    write("users.json", json!([{ "id": "U0ROOT0001", "name": "root" }]));
    write("channels.json", json!([]));
    write("groups.json", json!([{ "id": "G1", "name": "yard", "members": ["U0ROOT0001"] }]));
    write("yard/2024-03-02.json", said("1709380000.000100"));
    let import = ["import", folder.to_str().unwrap(), "--yes", "--taken-names", "use"];
    operate(&node, &import).unwrap();
    ask_until("the room is listed", LIMIT, async || {
        root.ask("rooms", json!({})).await["rooms"][0].is_object()
    })
    .await;
    let room = root.ask("rooms", json!({})).await["rooms"][0]["room"].take();
    root.ask("set_default_room", json!({ "room": room, "on": true })).await;
    node.newcomer("new").await;

    write("yard/2024-03-03.json", said("1709466400.000100"));
    operate(&node, &import).unwrap();
    let room = root.ask("room", json!({ "room": room })).await;
    assert_eq!((&room["members"], &room["last"]["text"]), (&json!(2), &json!("1709466400.000100")));
}

/// Stores accounts by the commands of format 7: each name with what happens after its first login.
async fn store_as_format_7(data: &Path, accounts: Vec<(&str, Option<AccountOp>)>) {
    let log = LogStore::open(&data.join("log"), &LogOptions::default()).unwrap();
    let state = StateStore::open(&data.join("state"), &StateOptions::default()).unwrap();
    let cluster = Cluster::start(ClusterOptions { shards: 4, ..ClusterOptions::default() }, log, state);
    let cluster = cluster.await.unwrap();
    for (name, then) in accounts {
        let (user, identity) = (UserId::parse(name).unwrap(), VouchedIdentity::id_of(ISSUER, name));
        let named =
            Op::NameIdentity { identity, user: user.clone(), instead_of: None, tokens_until_ms: None };
        cluster.propose(cluster.slots().of_identity(&identity), named).await.unwrap().unwrap();
        let sign_up = AccountOp::SignUpIdentity { display_name: name.into(), names: vec![], identity };
        let open = AccountOp::OpenIdentitySession {
            identity,
            session: SessionId([1; 16]),
            token_hash: [2; 32],
            device: String::new(),
            sessions_max: 4,
            issued_ms: 1,
            keeps_time: false,
        };
        for op in [sign_up, open].into_iter().chain(then) {
            let op = Op::User { user: user.clone(), op };
            cluster.propose(cluster.slots().of_user(&user), op).await.unwrap().unwrap();
        }
    }
    cluster.shutdown().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_that_an_earlier_release_made_and_deleted_are_told_apart() {
    let (folder, by) = (Arc::new(TempDir::new().unwrap()), UserId::parse("operator").unwrap());
    let accounts = vec![
        ("here", None),
        ("away", Some(AccountOp::CloseSession(SessionId([1; 16])))),
        ("given", Some(AccountOp::GivePassword { new_hash: "hash".into(), by: by.clone() })),
        ("left", Some(AccountOp::Delete { checked: None, by: None })),
        ("removed", Some(AccountOp::Delete { checked: None, by: Some(by) })),
    ];
    let before_s = now_s();
    store_as_format_7(&folder.path().join("data"), accounts).await;
    let (node, mut root) = staffed(folder, ISSUER).await;
    ask_until("the newest format", LIMIT, async || elsewhere(&mut root).await == ["away", "here"]).await;
    assert_eq!(root.refused("renew_password", json!({ "user": "away" })).await, "bad_request");
    // With a password it looks like an imported account, until its user comes.
    let mut given = connected(&node, &newer("given", 1)).await;
    assert_eq!(elsewhere(&mut root).await, ["away", "given", "here"]);
    given.ask("delete_account", json!({})).await;

    refused(&node, &issued("left", "phone", before_s), "only a newer token").await;
    assert!(me(&node, &newer("left", 2)).await.starts_with("left-"));
    refused(&node, &newer("removed", 2), "deleted by the operator").await;
    operate(&node, &["user", "readmit", "removed"]).unwrap();
    assert!(me(&node, &newer("removed", 10)).await.starts_with("removed-"));
}
