//! Promise: retention removes nothing because a clock is wrong, and nothing by an operator's command that did not say
//! how much would go.

use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{HttpClient, SendMessage};
use madang_loadtest::local::SECRET;
use madang_test_support::{ask_until, skip};
use madang_tests::clock::{NodeClock, now_ms};
use madang_tests::cluster::{ClusterMember, Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

const DAY_S: u32 = 86_400;
const WRONG_S: u32 = 400 * DAY_S;
const WRONG_MS: u64 = WRONG_S as u64 * 1_000;
/// How long a clock stays wrong: every room is looked at in this time.
const WRONG_FOR: Duration = Duration::from_secs(4);

/// A cluster whose first node has a clock that can be set.
struct Scene {
    cluster: TestCluster,
    clock: NodeClock,
    minji: Person,
    files: TempDir,
}

impl Scene {
    async fn begin(nodes: usize) -> Option<Self> {
        Some(Self::with(nodes, NodeClock::ahead(0)?).await)
    }

    async fn with(nodes: usize, clock: NodeClock) -> Self {
        let mut cluster = TestCluster::prepare(nodes, Ground::default());
        for (name, value) in clock.settings() {
            cluster.node_mut(0).set(name, &value);
        }
        // A node without seeds would have none.
        cluster.node_mut(0).set("MADANG_PEER__SECRET", SECRET);
        cluster.start_all();
        cluster.wait_whole(WHOLE_WITHIN).await;
        cluster.node(0).operate(&["tune", "retention.days=365", "retention.every_ms=1000"]);
        let minji = Person::sign_up(&cluster.node(0).url(), "minji").await;
        Self { cluster, clock, minji, files: tempfile::tempdir().unwrap() }
    }

    fn node(&self) -> &ClusterMember {
        self.cluster.node(0)
    }

    /// Says something in a new room. Answers the room and the message's time.
    async fn say(&self) -> (String, u64) {
        let url = self.node().url();
        let (room, http) = (self.minji.open_room(&url, "yard").await, self.minji.http(&url));
        let send = || http.send(SendMessage { room: &room, cid: "today", text: "today", after: None });
        let at_ms = patiently(LIMIT, send).await.unwrap().at_ms;
        (room, at_ms)
    }

    async fn get(&self, path: &str) -> Value {
        let http = self.minji.http(&self.node().url());
        patiently(LIMIT, || http.request(Method::GET, path, &Value::Null, None::<&Value>)).await.unwrap()
    }

    async fn messages(&self, room: &str) -> usize {
        let page = self.get(&format!("/v1/rooms/{room}/messages")).await;
        page["events"].as_array().unwrap().iter().filter(|event| event["kind"] == "message").count()
    }

    /// The command that imports a chat of 2020 with three messages.
    fn import(&self, title: &str) -> Command {
        let line = |number| format!("2020-03-02 13:05:00,\"회원님\",\"{title} {number}\"\n");
        let file = self.files.path().join(format!("{title}.csv"));
        fs::write(&file, format!("Date,User,Message\n{}", (0..3).map(line).collect::<String>())).unwrap();
        let file = file.to_str().unwrap();
        self.node().operator(&[
            "import",
            file,
            "--title",
            title,
            "--time-zone",
            "UTC",
            "--user",
            "회원님=minji",
        ])
    }

    async fn room_called(&self, title: &str) -> Option<String> {
        let list = self.get("/v1/rooms").await;
        let room = list["rooms"].as_array()?.iter().find(|room| room["title"] == title)?;
        Some(room["room"].as_str()?.to_owned())
    }

    /// Waits until retention has removed old messages twice, so that it has looked at every room in between.
    async fn let_retention_look(&self, name: &str) {
        for title in [format!("{name}-1"), format!("{name}-2")] {
            assert!(run(self.import(&title)).0);
            let room = self.room_called(&title).await.expect("the imported room");
            ask_until("old messages are removed", LIMIT, async || self.messages(&room).await == 0).await;
        }
    }

    /// Waits until `madang clock` says this.
    async fn hear(&self, part: &str) {
        ask_until(part, LIMIT, async || run(self.node().operator(&["clock"])).1.contains(part)).await;
    }

    async fn metric(&self, name: &str) -> u64 {
        let text =
            reqwest::get(format!("{}/metrics", self.node().url())).await.unwrap().text().await.unwrap();
        text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).expect(name)
    }
}

/// Whether a command succeeds without a terminal, and all that it says.
fn run(mut command: Command) -> (bool, String) {
    let ran = command.output().unwrap();
    (ran.status.success(), String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned())
}

/// The same on a terminal on which somebody types this.
fn run_typing(command: &Command, typed: &str) -> (bool, String) {
    let words = [command.get_program()].into_iter().chain(command.get_args());
    let line: String = words.map(|word| format!("'{}' ", word.display())).collect();
    let mut script = Command::new("script");
    script.args(["--quiet", "--return", "--command", &line, "/dev/null"]);
    script.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let mut running = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    running.stdin.take().unwrap().write_all(typed.as_bytes()).unwrap();
    let ran = running.wait_with_output().unwrap();
    (ran.status.success(), String::from_utf8_lossy(&ran.stdout).into_owned())
}

#[track_caller]
fn assert_says((is_done, said): (bool, String), expected: (bool, &str)) {
    assert!(is_done == expected.0 && said.contains(expected.1), "not {expected:?} but {is_done}: {said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_is_ahead_for_seconds_removes_nothing() {
    let Some(scene) = Scene::begin(1).await else { return };
    let (room, _) = scene.say().await;
    scene.clock.set_ahead(WRONG_S);
    tokio::time::sleep(WRONG_FOR).await;
    assert_eq!(scene.messages(&room).await, 1);
    scene.hear("retention is paused: the clocks are 400 days ahead").await;
    assert_eq!(scene.metric("madang_retention_paused").await, 1);
    assert!(scene.metric("madang_clock_jump_seconds").await.abs_diff(WRONG_S.into()) < 60);

    scene.clock.set_ahead(0);
    scene.hear("retention is not paused").await;
    scene.let_retention_look("old").await;
    assert_eq!(scene.messages(&room).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_said_while_the_clock_is_behind_stays_also_after_a_kill() {
    let Some(mut scene) = Scene::begin(1).await else { return };
    scene.clock.set_behind(WRONG_S);
    ask_until("the clock is behind", LIMIT, async || scene.say().await.1 < now_ms() - WRONG_MS / 2).await;
    let (room, _) = scene.say().await;
    scene.cluster.node_mut(0).kill();
    scene.clock.set_ahead(0);
    scene.cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    scene.let_retention_look("old").await;
    assert_eq!(scene.messages(&room).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_was_behind_from_the_first_day_removes_nothing_when_it_is_set() {
    let Some(clock) = NodeClock::ahead(0) else { return };
    clock.set_behind(WRONG_S);
    let scene = Scene::with(1, clock).await;
    let (room, at_ms) = scene.say().await;
    assert!(at_ms < now_ms() - WRONG_MS / 2);
    scene.clock.set_ahead(0);
    scene.hear("retention is paused").await;
    scene.node().operate(&["clock", "--agree"]);
    scene.let_retention_look("old").await;
    assert_eq!(scene.messages(&room).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_long_stop_retention_waits_for_one_command() {
    let Some(mut scene) = Scene::begin(1).await else { return };
    let (room, _) = scene.say().await;
    assert!(scene.cluster.node_mut(0).stop().await.success());
    scene.clock.set_ahead(WRONG_S);
    scene.cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    tokio::time::sleep(WRONG_FOR).await;
    assert_eq!(scene.messages(&room).await, 1);
    scene.hear("run `madang clock --agree`").await;
    assert_says(run(scene.node().operator(&["clock", "--agree"])), (true, "1 message would be removed"));
    ask_until("the message is removed", LIMIT, async || scene.messages(&room).await == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_clock_and_a_right_one_do_not_meet_half_way() {
    let Some(mut scene) = Scene::begin(3).await else { return };
    let mut rooms = Vec::new();
    for _ in 0..8 {
        rooms.push(scene.say().await.0);
    }
    scene.node().operate(&["tune", "retention.days=30"]);
    scene.clock.set_ahead(WRONG_S);
    scene.hear("is 400 days ahead of the others").await;
    assert!(scene.metric("madang_clock_error_seconds").await.abs_diff(WRONG_S.into()) < 60);
    scene.cluster.node_mut(1).kill();
    assert!(scene.cluster.node_mut(2).stop().await.success());
    scene.cluster.node_mut(2).start_and_wait(WHOLE_WITHIN).await;
    tokio::time::sleep(WRONG_FOR).await;
    for room in &rooms {
        assert_eq!(scene.messages(room).await, 1);
    }
    for _ in &rooms {
        assert!(scene.say().await.1.abs_diff(now_ms()) < 60_000, "whichever node leads the room");
    }
    let clock = || run(scene.cluster.node(2).operator(&["clock"]));
    assert_says(clock(), (false, "the clocks of only 1 of 3 nodes"));
    assert_says(clock(), (false, "is 400 days ahead of the others"));
}

#[tokio::test(flavor = "multi_thread")]
async fn tune_and_import_say_how_many_messages_would_go_and_ask_on_a_terminal() {
    if Command::new("script").arg("--version").output().is_err() {
        return skip("script, of Debian's bsdutils");
    }
    let Some(scene) = Scene::begin(3).await else { return };
    let too_old = "3 of 3 messages are older than retention.days=365";
    assert_says(run_typing(&scene.import("refused"), "n\n"), (false, too_old));
    assert_eq!(scene.room_called("refused").await, None);
    assert_says(run(scene.import("scripted")), (true, too_old));
    let scripted = scene.room_called("scripted").await.unwrap();
    ask_until("they are removed", LIMIT, async || scene.messages(&scripted).await == 0).await;

    let tune = |more: &[&str]| scene.node().operator(&[&["tune"], more].concat());
    assert_says(run_typing(&tune(&["retention.days=0"]), "n\n"), (true, "retention.days"));
    for number in 0..6 {
        assert!(run(scene.import(&format!("kept-{number}"))).0);
    }
    // So that they are still there for each count.
    assert!(run(tune(&["retention.every_ms=3600000"])).0);
    let would_go = "18 messages would be removed permanently";
    let days = |days: &str| {
        let shown: Value = serde_json::from_str(&scene.node().ask(&["tune", "--json"]).unwrap()).unwrap();
        let mut all = shown["tunables"].as_array().unwrap().iter();
        assert_eq!(all.find(|one| one["name"] == "retention.days").unwrap()["value"].to_string(), days);
    };
    assert_says(run_typing(&tune(&["retention.days=1"]), "n\n"), (false, would_go));
    days("0");
    assert_says(run_typing(&tune(&["retention.days=2"]), "y\n"), (true, would_go));
    days("2");
    assert_says(run_typing(&tune(&["retention.days=3", "--yes"]), "n\n"), (true, would_go));
    assert_says(run(tune(&["retention.days=4"])), (true, would_go));
    days("4");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limit_counts_the_messages_that_only_their_first_hour_protects() {
    let Some(scene) = Scene::begin(1).await else { return };
    let (room, _) = scene.say().await;
    let http = scene.minji.http(&scene.node().url());
    patiently(LIMIT, || http.send(SendMessage { room: &room, cid: "next", text: "next", after: None }))
        .await
        .unwrap();
    let said = scene.node().output(&["tune", "retention.messages=1"]);
    assert!(said.contains("1 message would be removed"), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn data_buttons_presses_and_live_texts_expire_with_their_messages_and_keys_stay() {
    let Some(mut scene) = Scene::begin(1).await else { return };
    let (url, user) = (scene.node().url(), scene.minji.token.clone());
    let key = scene.node().ask(&["key", "create", "shop", "--scopes", "rooms,send"]).unwrap();
    let post = async |token: &str, path: &str, body: Value| {
        let http = HttpClient::new(&url, LIMIT).unwrap().with_token(token.trim());
        patiently(LIMIT, || http.request::<Value>(Method::POST, path, &Value::Null, Some(&body))).await
    };
    let order =
        json!({ "key": "order/7", "title": "Order 7", "members": ["minji"], "custom": { "total": 12 } });
    let room = post(&key, "/v1/server/rooms", order).await.unwrap()["room"].as_str().unwrap().to_owned();
    let mut messages = Vec::new();
    for cid in ["finished", "open"] {
        let (buttons, custom) = (json!([{ "id": "expiring", "label": "Track" }]), json!({ "expiring": 1 }));
        let opening =
            json!({ "cid": cid, "text": "expiring", "live": true, "buttons": buttons, "custom": custom });
        let sent = post(&key, &format!("/v1/server/rooms/{room}/messages"), opening).await.unwrap();
        messages.push(format!("/v1/rooms/{room}/messages/{}", sent["seq"]));
    }
    let (part, press) = (json!({ "offset": 8, "text": " soon" }), format!("{}/presses", messages[0]));
    post(&key, &format!("{}/finish", messages[0]), part.clone()).await.unwrap();
    post(&user, &press, json!({ "cid": "p1", "button": "expiring" })).await.unwrap();

    assert!(scene.cluster.node_mut(0).stop().await.success());
    scene.clock.set_ahead(WRONG_S);
    scene.cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    scene.hear("run `madang clock --agree`").await;
    scene.node().operate(&["clock", "--agree"]);
    let history = format!("/v1/rooms/{room}/messages");
    ask_until("nothing of them is shown", LIMIT, async || {
        !scene.get(&history).await.to_string().contains("expiring")
    })
    .await;
    let pressed = post(&user, &press, json!({ "cid": "p2", "button": "expiring" })).await.unwrap_err();
    let appended = post(&key, &format!("{}/parts", messages[1]), part).await.unwrap_err();
    assert!(pressed.is("not_found") && appended.is("not_found"), "{pressed}; {appended}");
    let found =
        post(&key, "/v1/server/rooms", json!({ "key": "order/7", "title": "Another" })).await.unwrap();
    assert_eq!(json!([found["room"], found["custom"]]), json!([room, { "total": 12 }]));
}
