//! Promise: a data folder of any format opens, shows what its own release showed, and goes on. The folders are in
//! `tests/frozen`. Each is opened with the clock at the moment when it was frozen, so nothing in it ever expires.

mod backup;
mod cluster;
mod old_node;

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use madang_loadtest::local::SECRET;
use madang_test_support::ask_until;
use madang_tests::frozen::{Archive, Exchange, FrozenHost, KILLED, Question, STOPPED, Testimony, unpack};
use madang_tests::node::binary;
use madang_tests::people::LIMIT;
use serde_json::{Value, json};
use tempfile::TempDir;

/// The format of the release before. A start brings a cluster to it, and no further.
const FORMAT_BEFORE: u64 = 15;

/// An unpacked archive, and today's program for it.
struct Thawed {
    home: TempDir,
    said: Testimony,
    host: FrozenHost,
}

fn thaw(format: u64) -> Option<Thawed> {
    let (home, mut said) = unpack(format)?;
    assert_eq!(said.format, format);
    expect_changes(&mut said);
    let host = host_for(home.path(), &said)?;
    Some(Thawed { home, said, host })
}

fn host_for(home: &Path, said: &Testimony) -> Option<FrozenHost> {
    let mut host = FrozenHost::new(&binary(), said.frozen_at_s)?;
    // Without `safety.private_hosts`: the receivers that the folder names are gone, and nobody is called in their place.
    host.allow_outsiders(home);
    Some(host)
}

/// Makes a testimony say what today's program shows otherwise on purpose.
fn expect_changes(said: &mut Testimony) {
    let format = said.format;
    // From format 14 on, a start without a setting withdraws it, and the newest page of the staff's audit log says so.
    said.reads.retain(|read| {
        format < 14 || !["/v1/audit", "/v1/audit?by=staff"].contains(&read.question.path.as_str())
    });
    said.reads.iter_mut().for_each(change_defaults);
    if format < 5 {
        raise_thresholds(said);
    }
    if (4..9).contains(&format) {
        uncount_deleted(said);
    }
}

/// The defaults that have changed on purpose. No folder has a choice of its own for them.
fn change_defaults(read: &mut Exchange) {
    for place in ["/sign_up", "/configured/sign_up"] {
        if let Some(policy) = read.answer.body.pointer_mut(place).filter(|policy| **policy == "open") {
            *policy = json!("invited");
        }
    }
}

async fn differences<'a>(url: &str, exchanges: impl IntoIterator<Item = &'a Exchange>) -> Vec<String> {
    let mut found = Vec::new();
    for exchange in exchanges {
        found.extend(exchange.differences(url).await);
    }
    found
}

/// How what the node shows differs from what the older release showed.
async fn shown_otherwise(url: &str, said: &Testimony) -> Vec<String> {
    let (searches, reads): (Vec<_>, Vec<_>) =
        said.reads.iter().partition(|read| read.question.path.starts_with("/v1/search"));
    let found = differences(url, reads).await;
    if !found.is_empty() {
        return found;
    }
    // All other reads are current. The index of a search follows the log in the background.
    let end = Instant::now() + LIMIT;
    loop {
        let found = differences(url, searches.iter().copied()).await;
        if found.is_empty() || Instant::now() > end {
            return found;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

#[track_caller]
fn assert_none(when: &str, differences: &[String]) {
    assert!(differences.is_empty(), "{when}:\n{}", differences.join("\n"));
}

async fn get(url: &str, token: &str, path: &str) -> Value {
    let (token, path) = (Some(token.to_owned()), path.to_owned());
    let question = Question { who: String::new(), token, method: "GET".to_owned(), path, body: Value::Null };
    let answer = question.ask(url).await;
    assert_eq!(answer.status, 200, "{question:?}: {answer:?}");
    answer.body
}

/// Old passwords hold, old sends are recognised, and a new one follows them.
async fn goes_on(url: &str, said: &Testimony) {
    assert_none("logins", &differences(url, &said.logins).await);
    let mut repeats = said.sends.clone();
    for repeat in &mut repeats {
        repeat.answer.status = 200;
        repeat.answer.body["dup"] = json!(true);
    }
    assert_none("repeated sends", &differences(url, &repeats).await);

    let room = format!("/v1/rooms/{}", said.room);
    let shown = said.reads.iter().find(|read| read.question.path == room).expect("the room was read");
    let last_seq = shown.answer.body["last_seq"].as_u64().unwrap();
    let session = said.logins[0].question.ask(url).await.body;
    let token = session["token"].as_str().unwrap();
    let send = Question {
        who: session["user"].to_string(),
        token: Some(token.to_owned()),
        method: "POST".to_owned(),
        path: format!("{room}/messages"),
        body: json!({ "cid": "thawed", "text": "다시 안녕" }),
    };
    let sent = send.ask(url).await;
    assert_eq!((sent.status, &sent.body["seq"]), (201, &json!(last_seq + 1)), "{sent:?}");
    let page = get(url, token, &format!("{room}/messages?after={last_seq}")).await;
    assert_eq!(page["events"][0]["text"], "다시 안녕", "{page}");
    // Before format 4 no answer had what an operator has tuned.
    assert_eq!(get(url, token, "/v1/tunables").await["tunables"]["joins.per_s"], 77);
}

/// A cluster that was formed before format 5 gets today's thresholds.
fn raise_thresholds(said: &mut Testimony) {
    for read in said.reads.iter_mut().filter(|read| read.question.path == "/v1/tunables") {
        for name in ["typing", "presence", "receipts", "reactions", "coalesced", "heads"] {
            if let Some(value) = read.answer.body.pointer_mut(&format!("/tunables/shed.{name}")) {
                *value = json!(value.as_u64().unwrap() * 10);
            }
        }
    }
}

/// One of the messages that Yuna has not read is deleted, and counts no more.
fn uncount_deleted(said: &mut Testimony) {
    for read in
        said.reads.iter_mut().filter(|read| read.question.who == "yuna" && read.question.path == "/v1/rooms")
    {
        let rooms = read.answer.body["rooms"].as_array_mut().unwrap();
        let room = rooms.iter_mut().find(|room| room["room"] == said.room).unwrap();
        assert_eq!(room["my"]["unread"], 10);
        room["my"]["unread"] = json!(9);
    }
}

async fn opens_and_goes_on(format: u64) {
    let Some(Thawed { home, said, host }) = thaw(format) else { return };
    let node = host.start(&home.path().join(STOPPED)).await;
    assert_none("after a stop", &shown_otherwise(&node.url, &said).await);
    node.kill();

    let data = home.path().join(KILLED);
    let node = host.start(&data).await;
    assert_none("after a kill", &shown_otherwise(&node.url, &said).await);
    let formats = get(&node.url, SECRET, "/v1/cluster").await["format"].take();
    assert_eq!(formats["version"], FORMAT_BEFORE, "{formats}");
    // Today's own can be frozen only from a commit that has it.
    let before = formats["newest"].as_u64().unwrap() - 1;
    assert!(
        Archive::Folder(before).path().exists(),
        "format {before} is not frozen: see tests/frozen/README.md"
    );

    host.operate(&["upgrade", "--finish", "--yes"]);
    assert!(node.stop().await.success());
    let node = host.start(&data).await;
    assert_none("after the upgrade", &shown_otherwise(&node.url, &said).await);
    goes_on(&node.url, &said).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn threads_are_followed_and_unfollowed_only_once_the_upgrade_is_finished() {
    let Some(Thawed { home, said, host }) = thaw(FORMAT_BEFORE) else { return };
    let node = host.start(&home.path().join(STOPPED)).await;
    let session = said.logins[0].question.ask(&node.url).await.body;
    let ask = async |method: &str, path: &str, body: Value| {
        let question = Question {
            who: session["user"].to_string(),
            token: session["token"].as_str().map(str::to_owned),
            method: method.to_owned(),
            path: format!("/v1/rooms/{}/messages{path}", said.room),
            body,
        };
        question.ask(&node.url).await
    };
    let root = ask("POST", "", json!({ "cid": "root", "text": "Lunch?" })).await;
    let path = format!("/{}/follow", root.body["seq"]);
    for method in ["POST", "DELETE"] {
        assert_eq!(ask(method, &path, Value::Null).await.status, 403);
    }
    host.operate(&["upgrade", "--finish", "--yes"]);
    for method in ["POST", "DELETE"] {
        ask_until(method, LIMIT, async || ask(method, &path, Value::Null).await.status == 200).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_1_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_2_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_3_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(3).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_4_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(4).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_5_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(5).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_6_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(6).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_7_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(7).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_8_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(8).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_9_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(9).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_10_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(10).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_11_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(11).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_12_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(12).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_13_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(13).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_14_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(14).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_15_shows_what_it_showed_and_goes_on() {
    opens_and_goes_on(15).await;
}

async fn is_split_and_goes_on(format: u64) {
    let Some(Thawed { home, said, host }) = thaw(format) else { return };
    let data = home.path().join(KILLED);
    let node = host.start(&data).await;
    host.operate(&["shards", "11", "--timeout", "2m", "--yes"]);
    assert_none("after the splits", &shown_otherwise(&node.url, &said).await);
    node.kill();
    let node = host.start(&data).await;
    assert_none("after the splits and a kill", &shown_otherwise(&node.url, &said).await);
    goes_on(&node.url, &said).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_1_is_split_and_shows_what_it_showed() {
    is_split_and_goes_on(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_of_format_9_is_split_and_shows_what_it_showed() {
    is_split_and_goes_on(9).await;
}

/// The control. It also shows that the tests above replay a log.
#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_lacks_the_end_of_its_log_is_found() {
    let Some(Thawed { home, said, host }) = thaw(4) else { return };
    let data = home.path().join(KILLED);
    for path in fs::read_dir(data.join("log")).unwrap().map(|entry| entry.unwrap().path()) {
        if path.extension().is_some_and(|ending| ending == "log") {
            let bytes = fs::read(&path).unwrap();
            fs::write(&path, &bytes[..bytes.len() / 2]).unwrap();
        }
    }
    let node = host.start(&data).await;
    let found = shown_otherwise(&node.url, &said).await;
    assert!(found.iter().any(|line| line.contains(".body.last_seq: was")), "{found:#?}");
}
