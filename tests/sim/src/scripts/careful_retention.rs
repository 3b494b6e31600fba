//! Promise: retention removes nothing because a clock is wrong, and it reads little besides what it removes.

use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::{ClockReport, ClocksBefore, RetentionPause};
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::SendMessage;
use madang_model::id::{RoomId, UserId};
use madang_model::row::BotScope;

use madang_service::service::backlogs::request_jobs;

use madang_service::service::operators::client::create_key;
use madang_test_support::{ask_until, wait_for};
use madang_tests::clock::now_ms;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::imports::import_old_message;
use crate::machine::Machine;
use crate::neighbours::text;
use crate::operator::operator_at;
use crate::script::{Script, SimCluster, get, metric, millis, request, secs};

const WRONG_S: u64 = 400 * 86_400;
const WRONG_MS: i64 = WRONG_S as i64 * 1_000;
/// How long a clock stays wrong: every room is looked at in this time.
const WRONG_FOR: Duration = secs(4);
/// A day in March 2020.
const LONG_AGO_MS: u64 = 1_583_154_300_000;

scripts![
    a_clock_that_is_ahead_for_seconds_removes_nothing,
    what_is_said_while_the_clock_is_behind_stays_also_after_a_kill,
    a_clock_that_was_behind_from_the_first_day_removes_nothing_when_it_is_set,
    a_wrong_clock_and_a_right_one_do_not_meet_half_way,
    data_buttons_presses_and_live_texts_expire_with_their_messages_and_keys_stay,
    the_audit_log_loses_only_old_sends_of_keys_and_only_if_asked,
    a_new_leader_continues_a_pass_where_it_was,
    a_pass_that_removes_nothing_reads_one_row_of_each_room,
    a_long_audit_log_is_read_neither_for_one_user_nor_after_a_restart,
];

fn a_clock_that_is_ahead_for_seconds_removes_nothing() -> Script {
    Script::nodes(1).run(async |cluster| {
        let scene = Scene::begin(cluster).await;
        let (room, _) = scene.say().await;
        cluster.set_clock(scene.node, WRONG_MS);
        sleep(WRONG_FOR).await;
        assert_eq!(scene.messages(&room).await, 1);
        wait_for_clocks(scene.node, "retention is paused: the clocks are 400 days ahead").await;
        assert_eq!(metric(scene.node, "madang_retention_paused").await, 1);
        assert!(metric(scene.node, "madang_clock_jump_seconds").await.abs_diff(WRONG_S) < 60);

        cluster.set_clock(scene.node, 0);
        let goes_on = async || cluster.operator().clocks().await.unwrap().pause.is_none();
        ask_until("retention is not paused", LIMIT, goes_on).await;
        scene.let_retention_look().await;
        assert_eq!(scene.messages(&room).await, 1);
    })
}

fn what_is_said_while_the_clock_is_behind_stays_also_after_a_kill() -> Script {
    Script::nodes(1).run(async |cluster| {
        let scene = Scene::begin(cluster).await;
        cluster.set_clock(scene.node, -WRONG_MS);
        ask_until("the clock is behind", LIMIT, async || is_far_behind(scene.say().await.1)).await;
        let (room, _) = scene.say().await;
        cluster.kill(scene.node);
        cluster.set_clock(scene.node, 0);
        cluster.start_and_wait(scene.node).await;
        scene.let_retention_look().await;
        assert_eq!(scene.messages(&room).await, 1);
    })
}

fn a_clock_that_was_behind_from_the_first_day_removes_nothing_when_it_is_set() -> Script {
    let behind = |cluster: SimCluster| cluster.set_clock(cluster.nodes::<1>()[0], -WRONG_MS);
    Script::nodes(1).before_start(behind).run(async |cluster| {
        let scene = Scene::begin(cluster).await;
        let (room, at_ms) = scene.say().await;
        assert!(is_far_behind(at_ms));
        cluster.set_clock(scene.node, 0);
        agree_to_the_jump(scene.node).await;
        scene.let_retention_look().await;
        assert_eq!(scene.messages(&room).await, 1);
    })
}

fn a_wrong_clock_and_a_right_one_do_not_meet_half_way() -> Script {
    Script::nodes(3).shards(6).run(async |cluster| {
        let (scene, [wrong, dead, right]) = (Scene::begin(cluster).await, cluster.nodes());
        let mut rooms = Vec::new();
        for _ in 0..8 {
            rooms.push(scene.say().await.0);
        }
        cluster.tune(&[("retention.days", 30)]).await;
        cluster.set_clock(wrong, WRONG_MS);
        wait_for_clocks(wrong, "is 400 days ahead of the others").await;
        assert!(metric(wrong, "madang_clock_error_seconds").await.abs_diff(WRONG_S) < 60);
        cluster.kill(dead);
        cluster.stop(right).await;
        cluster.start_and_wait(right).await;
        sleep(WRONG_FOR).await;
        for room in &rooms {
            assert_eq!(scene.messages(room).await, 1);
        }
        for _ in &rooms {
            assert!(scene.say().await.1.abs_diff(now_ms()) < 60_000, "whichever node leads the room");
        }
        let report = operator_at(right).clocks().await.unwrap();
        assert_eq!(report.pause, Some(RetentionPause::ClocksDiffer { agreeing: 1, voters: 3 }));
        assert!(says(&report, "is 400 days ahead of the others"), "{report:?}");
    })
}

fn data_buttons_presses_and_live_texts_expire_with_their_messages_and_keys_stay() -> Script {
    Script::nodes(1).set("limits.live_idle_ms", 30_000).run(async |cluster| {
        let Scene { node, minji } = Scene::begin(cluster).await;
        let scopes = [BotScope::Rooms, BotScope::Send].into_iter().collect();
        let key = create_key(&cluster.operator(), "shop".to_owned(), scopes).await.unwrap().unwrap();
        let (url, shop) = (node.url(), Person { user: "shop".to_owned(), token: key.token });
        let post =
            async |who: &Person, path: &str, body: Value| request(who, &url, Method::POST, path, body).await;
        let order =
            json!({ "key": "order/7", "title": "Order 7", "members": ["minji"], "custom": { "total": 12 } });
        let room = text(&post(&shop, "/v1/server/rooms", order).await.unwrap()["room"]);
        let mut messages = Vec::new();
        for cid in ["finished", "open"] {
            let (buttons, custom) =
                (json!([{ "id": "expiring", "label": "Track" }]), json!({ "expiring": 1 }));
            let opening =
                json!({ "cid": cid, "text": "expiring", "live": true, "buttons": buttons, "custom": custom });
            let sent = post(&shop, &format!("/v1/server/rooms/{room}/messages"), opening).await.unwrap();
            messages.push(format!("/v1/rooms/{room}/messages/{}", sent["seq"]));
        }
        let (part, press) = (json!({ "offset": 8, "text": " soon" }), format!("{}/presses", messages[0]));
        post(&shop, &format!("{}/finish", messages[0]), part.clone()).await.unwrap();
        post(&minji, &press, json!({ "cid": "p1", "button": "expiring" })).await.unwrap();

        cluster.stop(node).await;
        cluster.set_clock(node, WRONG_MS);
        cluster.start_and_wait(node).await;
        agree_to_the_jump(node).await;
        let history = format!("/v1/rooms/{room}/messages");
        ask_until("nothing of them is shown", LIMIT, async || {
            !get(&minji, &url, &history).await.unwrap().to_string().contains("expiring")
        })
        .await;
        let pressed = post(&minji, &press, json!({ "cid": "p2", "button": "expiring" })).await.unwrap_err();
        let appended = post(&shop, &format!("{}/parts", messages[1]), part).await.unwrap_err();
        assert!(pressed.is("not_found") && appended.is("not_found"), "{pressed}; {appended}");
        let found =
            post(&shop, "/v1/server/rooms", json!({ "key": "order/7", "title": "Another" })).await.unwrap();
        assert_eq!(json!([found["room"], found["custom"]]), json!([room, { "total": 12 }]));
    })
}

fn the_audit_log_loses_only_old_sends_of_keys_and_only_if_asked() -> Script {
    /// Longer than the pause between two looks at the audit log.
    const LOOKED: Duration = secs(12);
    Script::nodes(1).set("safety.admins", "minji").run(async |cluster| {
        let Scene { node, minji } = Scene::begin(cluster).await;
        let scopes = [BotScope::Rooms, BotScope::Send].into_iter().collect();
        let key = create_key(&cluster.operator(), "shop".to_owned(), scopes).await.unwrap().unwrap();
        let (url, shop) = (node.url(), Person { user: "shop".to_owned(), token: key.token });
        let post =
            async |path: &str, body: Value| request(&shop, &url, Method::POST, path, body).await.unwrap();
        let deeds = async || -> Vec<String> {
            let page = patiently(LIMIT, || get(&minji, &url, "/v1/audit?by=keys")).await.unwrap();
            page["entries"].as_array().unwrap().iter().rev().map(|entry| text(&entry["deed"])).collect()
        };
        let room = text(&post("/v1/server/rooms", json!({ "title": "Order 7" })).await["room"]);
        let messages = format!("/v1/server/rooms/{room}/messages");
        let seq = post(&messages, json!({ "cid": "old", "text": "a", "live": true })).await["seq"].take();
        post(&format!("/v1/server/rooms/{room}/members/minji"), json!({})).await;
        post(&format!("/v1/rooms/{room}/messages/{seq}/finish"), json!({ "offset": 1 })).await;
        let all = ["room_made", "sent", "member_added", "finished"];

        cluster.tune(&[("retention.audit_sends_days", 7)]).await;
        cluster.stop(node).await;
        cluster.set_clock(node, 10 * 86_400_000);
        cluster.start_and_wait(node).await;
        sleep(LOOKED).await;
        assert_eq!(deeds().await, all, "the clock may be wrong");
        cluster.tune(&[("retention.audit_sends_days", 0)]).await;
        agree_to_the_jump(node).await;
        for days in [0, 11] {
            cluster.tune(&[("retention.audit_sends_days", days)]).await;
            sleep(LOOKED).await;
            assert_eq!(deeds().await, all, "{days} days");
        }
        post(&messages, json!({ "cid": "new", "text": "a" })).await;
        cluster.tune(&[("retention.audit_sends_days", 7)]).await;
        sleep(LOOKED).await;
        assert_eq!(deeds().await, ["room_made", "member_added", "sent"]);
    })
}

fn a_new_leader_continues_a_pass_where_it_was() -> Script {
    Script::nodes(3).shards(1).run(async |cluster| {
        let mut scene = Scene::begin(cluster).await;
        cluster.tune(&[("retention.every_ms", 3_600_000)]).await;
        let rooms = join_all((1..=40).map(|id| scene.import_into(RoomId([id; 16])))).await;
        let leader = cluster.leader_of_room(&rooms[0]).await;
        scene.node = cluster.running().into_iter().find(|node| node.url() != leader.url()).unwrap();
        // A step and its pause take half a second.
        cluster.slow_syncs(millis(100));
        cluster.tune(&[("retention.every_ms", 1_000)]).await;
        sleep(secs(14)).await;
        let report = request_jobs(&operator_at(leader)).await.unwrap()["retention"];
        assert!(report.running == 1 && report.total == 40 && report.done > 0, "{report:?}");
        cluster.tune(&[("retention.every_ms", 3_600_000)]).await;
        cluster.kill(leader);
        cluster.slow_syncs(Duration::ZERO);
        sleep(secs(10)).await;
        assert_eq!(scene.messages(&rooms[39]).await, 1, "the pass was interrupted");
        let passed = scene.import_into(RoomId(1_u128.to_be_bytes())).await;
        sleep(secs(60)).await;
        assert_eq!(join_all(rooms.iter().map(|room| scene.messages(room))).await, [0; 40]);
        assert_eq!(scene.messages(&passed).await, 1, "it waits for the next pass");
    })
}

fn a_pass_that_removes_nothing_reads_one_row_of_each_room() -> Script {
    Script::nodes(1).shards(1).run(async |cluster| {
        let scene = Scene::begin(cluster).await;
        let of_ten_passes = async || {
            sleep(secs(10)).await;
            let before = rows_read(scene.node).await;
            sleep(secs(10)).await;
            rows_read(scene.node).await - before
        };
        let idle = of_ten_passes().await;
        for _ in 0..30 {
            scene.say().await;
        }
        let read = of_ten_passes().await - idle;
        assert!((150..400).contains(&read), "{read} rows for 30 rooms");
    })
}

fn a_long_audit_log_is_read_neither_for_one_user_nor_after_a_restart() -> Script {
    let setup = Script::nodes(1).shards(1).set("safety.admins", "minji");
    let setup = setup.set("limits.bot_commands_per_second", 0).set("limits.room_sends_per_second", 0);
    setup.run(async |cluster| {
        let (node, [minji, _]) = (cluster.any(), cluster.people(["minji", "jun"]).await);
        let scopes = [BotScope::Rooms, BotScope::Send].into_iter().collect();
        let key = create_key(&cluster.operator(), "shop".to_owned(), scopes).await.unwrap().unwrap();
        let (url, shop) = (node.url(), Person { user: "shop".to_owned(), token: key.token });
        let call = async |method: Method, path: &str, body: Value| {
            request(&shop, &url, method, path, body).await.unwrap()
        };
        let room = text(&call(Method::POST, "/v1/server/rooms", json!({ "title": "Order 7" })).await["room"]);
        let [member, messages] =
            ["members/jun", "messages"].map(|end| format!("/v1/server/rooms/{room}/{end}"));
        // One entry from before the index, and one from after it.
        call(Method::POST, &member, json!({})).await;
        for round in 0..22 {
            let send = |number: u32| {
                call(Method::POST, &messages, json!({ "cid": format!("c{round}-{number}"), "text": "a" }))
            };
            join_all((0..50).map(send)).await;
        }
        sleep(secs(12)).await;
        shop.http(&url)
            .request::<Value>(Method::DELETE, &member, &Value::Null, None::<&Value>)
            .await
            .unwrap();
        sleep(secs(12)).await;
        cluster.stop(node).await;
        cluster.start_and_wait(node).await;
        sleep(secs(12)).await;
        let bytes = request_jobs(&cluster.operator()).await.unwrap()["audit_log"].bytes;
        assert!((1..1_000).contains(&bytes), "{bytes} bytes after a restart");

        let before = rows_read(node).await;
        let page =
            async |query: &str| get(&minji, &url, &format!("/v1/audit?user=jun&{query}")).await.unwrap();
        let first = page("limit=1").await;
        let second = page(&format!("limit=1&by=keys&next={}", text(&first["next"]))).await;
        let found = json!([first["entries"][0]["deed"], second["entries"][0]["deed"], second["next"]]);
        assert_eq!(found, json!(["member_removed", "member_added", null]));
        assert_eq!(page("by=staff").await["entries"], json!([]));
        let read = rows_read(node).await - before;
        assert!(read < 100, "{read} rows for three pages");
    })
}

async fn rows_read(node: &Machine) -> u64 {
    metric(node, "madang_rows_read_total").await
}

/// A cluster that keeps messages for a year, and somebody at its first node.
struct Scene {
    node: &'static Machine,
    minji: Person,
}

impl Scene {
    async fn begin(cluster: SimCluster) -> Self {
        cluster.tune(&[("retention.days", 365), ("retention.every_ms", 1_000)]).await;
        let [minji] = cluster.people(["minji"]).await;
        Self { node: cluster.any(), minji }
    }

    /// Sends a message to a new room. Returns the room and the message's time.
    async fn say(&self) -> (String, u64) {
        let url = self.node.url();
        let (room, http) = (self.minji.open_room(&url, "yard").await, self.minji.http(&url));
        let send = || http.send(SendMessage { room: &room, cid: "today", text: "today", after: None });
        let at_ms = patiently(LIMIT, send).await.unwrap().at_ms;
        (room, at_ms)
    }

    async fn messages(&self, room: &str) -> usize {
        let (url, path) = (self.node.url(), format!("/v1/rooms/{room}/messages"));
        let page = patiently(LIMIT, || get(&self.minji, &url, &path)).await.unwrap();
        page["events"].as_array().unwrap().iter().filter(|event| event["kind"] == "message").count()
    }

    /// Waits until retention has removed an old message twice, so that it has looked at every room in between.
    async fn let_retention_look(&self) {
        for _ in 0..2 {
            let room = self.import_an_old_message().await;
            ask_until("the old message is removed", LIMIT, async || self.messages(&room).await == 0).await;
        }
    }

    /// Returns the new room that has it.
    async fn import_an_old_message(&self) -> String {
        self.import_into(RoomId(rand::random())).await
    }

    async fn import_into(&self, room: RoomId) -> String {
        let user = UserId::parse(&self.minji.user).unwrap();
        import_old_message(&operator_at(self.node), room, &user, LONG_AGO_MS).await;
        room.to_string()
    }
}

fn is_far_behind(at_ms: u64) -> bool {
    at_ms < now_ms() - WRONG_MS.unsigned_abs() / 2
}

/// Whether `madang clock` prints this.
fn says(report: &ClockReport, part: &str) -> bool {
    report.wrong_clocks().chain(report.pause.map(|pause| pause.to_string())).any(|line| line.contains(part))
}

async fn wait_for_clocks(node: &Machine, part: &str) -> ClockReport {
    wait_for(part, LIMIT, || async { operator_at(node).clocks().await.ok().filter(|it| says(it, part)) })
        .await
}

/// `madang clock --agree`, once the node asks for it.
async fn agree_to_the_jump(node: &Machine) {
    let report = wait_for_clocks(node, "run `madang clock --agree`").await;
    let Some(RetentionPause::ClocksJumped { ahead_ms }) = report.pause else { panic!("{report:?}") };
    let report = operator_at(node).agree_to_clocks(ahead_ms, ClocksBefore::Right).await.unwrap();
    assert_eq!(report.pause, None);
}
