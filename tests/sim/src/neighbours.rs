//! A few people beside the workload, for whom it is known what presence, unread counts, notifications and retention must
//! show in the end. One speaks. One stays connected and reads now and then, one goes away, and one never connects.

use std::time::Duration;

use madang_loadtest::client::{Backoff, ClientError, HttpClient, NodeUrls, RetryPolicy};
use madang_tests::people::{PASSWORD, Person};
use madang_tests::schedule::Dice;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep, timeout};

use crate::operator::PATIENCE;
use crate::timeline::{count_fault, note};
use crate::world::World;

pub(crate) const ANSWER_WITHIN: Duration = Duration::from_secs(3);
pub(crate) const AGAIN_AFTER: Duration = Duration::from_millis(100);
/// How many messages the room with retention keeps.
const KEPT: usize = 4;
/// Retention removes nothing that is younger than an hour.
const NIGHT: Duration = Duration::from_secs(2 * 3_600);
/// By then the nodes have stored that the night has passed. If all were killed before, they would rightly doubt it.
const COUNTED_WITHIN: Duration = Duration::from_secs(3);

pub(crate) struct Neighbours {
    world: &'static World,
    http: HttpClient,
    speaker: Person,
    staying: Person,
    leaving: Person,
    absent: Person,
    room: String,
    short_room: String,
    /// The seqs of what was said in the first room, and in the one with retention.
    said: [Vec<u64>; 2],
    /// How many messages of the room with retention are old enough to be removed.
    old: usize,
    read_seq: u64,
}

impl Neighbours {
    pub(crate) async fn meet(world: &'static World, urls: &[String]) -> Self {
        let nodes: NodeUrls = urls.join(",").parse().expect("addresses");
        let http = HttpClient::among(&nodes, ANSWER_WITHIN).expect("an HTTP client");
        let [speaker, staying, leaving, absent] =
            ["speaker", "staying", "leaving", "absent"].map(async |user| sign_up(&http, user).await);
        let (speaker, staying, leaving, absent) = tokio::join!(speaker, staying, leaving, absent);
        let [speaks, stays, leaves, is_absent] =
            [&speaker, &staying, &leaving, &absent].map(|person| http.with_token(&person.token));
        let open = async |title| {
            text(
                &insist(&speaks, Method::POST, "/v1/rooms", json!({ "kind": "open", "title": title })).await
                    ["room"],
            )
        };
        let (room, short_room) = tokio::join!(open("neighbours"), open("short"));
        let (join, set) = (format!("/v1/rooms/{room}/join"), format!("/v1/rooms/{short_room}"));
        let join_short = format!("{set}/join");
        tokio::join!(
            insist(&leaves, Method::POST, &join_short, json!({})),
            insist(&stays, Method::POST, &join, json!({})),
            insist(&is_absent, Method::POST, &join, json!({})),
            insist(&is_absent, Method::POST, "/v1/me/push", json!({ "type": "webhook", "address": "phone" })),
            insist(&speaks, Method::PATCH, &set, json!({ "retention": { "messages": KEPT } })),
        );
        let policy = always_connected();
        let (stays, leaves) = (staying.client(urls, 0, policy), leaving.client(urls, urls.len() / 2, policy));
        let leaves_after = Duration::from_millis(rand::random_range(0..world.plan.lasts_ms));
        spawn_local(async move { panic!("nobody can stay connected: {}", stays.keep().await) });
        spawn_local(
            async move { timeout(leaves_after, leaves.keep()).await.expect_err("to stay connected") },
        );
        Self {
            world,
            http,
            speaker,
            staying,
            leaving,
            absent,
            room,
            short_room,
            said: Default::default(),
            old: 0,
            read_seq: 0,
        }
    }

    /// The one who speaks, and all rooms of that person.
    pub(crate) fn speaker_with_rooms(&self) -> (Person, [String; 2]) {
        (self.speaker.clone(), [self.room.clone(), self.short_room.clone()])
    }

    /// Fills the room with retention. Then all machines are suspended until these messages are old.
    pub(crate) async fn pass_a_night(&mut self) {
        let (speaks, path) =
            (self.http.with_token(&self.speaker.token), format!("/v1/rooms/{}/messages", self.short_room));
        for cid in 0..=KEPT {
            let mut message = json!({ "cid": format!("old{cid}"), "text": "hello" });
            // Retention removes at least this one.
            if cid == 0 {
                message["mentions"] = json!({ "users": [self.leaving.user] });
            }
            let sent = insist(&speaks, Method::POST, &path, message).await;
            self.said[1].push(number(&sent["seq"]));
            self.old += 1;
        }
        count_fault("Night", format_args!("all machines are suspended for {NIGHT:?}"));
        self.world.suspend_all(NIGHT);
        sleep(COUNTED_WITHIN).await;
    }

    /// Speaks and reads while faults begin.
    pub(crate) async fn talk(&mut self) {
        let (dice, over) = (
            &mut Dice::new(rand::random()),
            Instant::now() + Duration::from_millis(self.world.plan.lasts_ms),
        );
        let [speaks, reads] =
            [&self.speaker, &self.staying].map(|person| self.http.with_token(&person.token));
        for cid in 0.. {
            let which = cid % 2;
            let path = format!("/v1/rooms/{}/messages", [&self.room, &self.short_room][which]);
            let mut message = json!({ "cid": format!("n{cid}"), "text": "hello" });
            if which == 0 {
                message["mentions"] = json!({ "users": [self.staying.user, self.absent.user] });
            }
            let seq = number(&insist(&speaks, Method::POST, &path, message).await["seq"]);
            self.said[which].push(seq);
            if which == 0 && dice.between(0, 2) == 0 {
                insist(&reads, Method::POST, &format!("/v1/rooms/{}/read", self.room), json!({ "seq": seq }))
                    .await;
                self.read_seq = seq;
            }
            note(format_args!("a neighbour has said seq {seq} in {path}; read up to {}", self.read_seq));
            sleep(Duration::from_millis(dice.between(0, 1_000))).await;
            if Instant::now() > over {
                break;
            }
        }
    }

    /// What the node at `url` shows that is not true.
    pub(crate) async fn untruths(&self, url: &str) -> Result<Vec<String>, ClientError> {
        let http = HttpClient::new(url, ANSWER_WITHIN)?;
        let get = async |person: &Person, path: &str| {
            ask(&http.with_token(&person.token), Method::GET, path, &Value::Null).await
        };
        let users = json!({ "users": [self.staying.user, self.leaving.user, self.absent.user] });
        let (speaks, page) =
            (http.with_token(&self.speaker.token), format!("/v1/rooms/{}/messages", self.short_room));
        let (presence, staying, absent, inbox, expired, page) = tokio::try_join!(
            ask(&speaks, Method::POST, "/v1/presence", &users),
            get(&self.staying, "/v1/me/unread"),
            get(&self.absent, "/v1/me/unread"),
            get(&self.absent, "/v1/me/inbox"),
            get(&self.leaving, "/v1/me/inbox"),
            get(&self.speaker, &page),
        )?;
        let list = |values: &Value| values.as_array().cloned().unwrap_or_default().into_iter();
        let [said, short] = &self.said;
        let unread = said.iter().filter(|seq| **seq > self.read_seq).count();
        let counts = |unread: &Value| json!([unread["unread"], unread["mentions"]]);
        let kept =
            list(&page["events"]).filter(|event| event["text"] == "hello").map(|event| event["seq"].clone());
        let pushes = self.world.pushes.lock();
        let notified =
            pushes.iter().filter(|push| push.to.as_str() == self.absent.user).filter_map(|push| push.seq);
        let compared = [
            (
                "presence",
                list(&presence["users"]).map(|user| user["state"].clone()).collect(),
                json!(["online", "offline", "offline"]),
            ),
            ("unread and mentions of the reader", counts(&staying), json!([unread, unread])),
            ("unread and mentions of the absent", counts(&absent), json!([said.len(), said.len()])),
            (
                "the inbox",
                list(&inbox["entries"]).map(|entry| entry["seq"].clone()).collect(),
                json!([said.last()]),
            ),
            ("the inbox with an expired mention", expired, json!({ "unread": 0, "entries": [] })),
            // A newer notification of a room takes the place of one that still waits.
            ("the newest notification", json!(notified.max()), json!(said.last())),
            (
                "what retention has kept",
                kept.collect(),
                json!(short[short.len().saturating_sub(KEPT).min(self.old)..]),
            ),
        ];
        let untrue = compared.into_iter().filter(|(_, shown, right): &(_, Value, Value)| shown != right);
        Ok(untrue.map(|(what, shown, right)| format!("{what} is {shown}, not {right}")).collect())
    }
}

/// For clients that must be back soon after the faults. The protocol's pauses of up to 30 s, each followed by a try at a spare
/// machine, can outlast the calm.
pub(crate) fn always_connected() -> RetryPolicy {
    let backoff = Backoff { cap: Duration::from_secs(2), ..Backoff::default() };
    RetryPolicy { give_up_after: 10 * PATIENCE, backoff, ..RetryPolicy::patient(ANSWER_WITHIN) }
}

pub(crate) async fn sign_up(http: &HttpClient, user: &str) -> Person {
    let (mut may_exist, deadline) = (false, Instant::now() + 4 * PATIENCE);
    loop {
        let session = match http.sign_up(user, PASSWORD, user).await {
            Err(error) if may_exist && error.is("already_exists") => http.login(user, PASSWORD).await,
            other => other,
        };
        match session {
            Ok(session) => return Person { user: session.user, token: session.token },
            // `overloaded` says that nothing was done.
            Err(error) if error.is_temporary() && Instant::now() < deadline => {
                may_exist |= !error.is("overloaded");
            }
            Err(error) => panic!("a neighbour's sign-up: {error}"),
        }
        sleep(AGAIN_AFTER).await;
    }
}

pub(crate) async fn ask(
    http: &HttpClient,
    method: Method,
    path: &str,
    body: &Value,
) -> Result<Value, ClientError> {
    http.request(method, path, &Value::Null, Some(body).filter(|body| !body.is_null())).await
}

/// Asks one node after the other until one answers.
pub(crate) async fn persist(
    http: &HttpClient,
    method: Method,
    path: &str,
    body: &Value,
) -> Result<Value, ClientError> {
    let deadline = Instant::now() + 2 * PATIENCE;
    loop {
        match ask(http, method.clone(), path, body).await {
            Err(error) if error.is_temporary() && Instant::now() < deadline => sleep(AGAIN_AFTER).await,
            answer => return answer,
        }
    }
}

/// The same for what must not be refused.
pub(crate) async fn insist(http: &HttpClient, method: Method, path: &str, body: Value) -> Value {
    persist(http, method.clone(), path, &body)
        .await
        .unwrap_or_else(|error| panic!("{method} {path}: {error}"))
}

pub(crate) fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}

pub(crate) fn number(value: &Value) -> u64 {
    value.as_u64().expect("a number")
}
