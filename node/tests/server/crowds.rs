//! Open rooms with a crowd. What needs several nodes is in `tests/sim/src/scripts/watchers.rs`.

mod doors;
mod following;
mod guests;
mod moderation;
mod nicknames;
mod signals;
mod watching;

use madang_node::http::ROUTES;
use reqwest::Method;
use serde_json::{Map, Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::json_of;
use crate::node::TestNode;

/// An open room that anybody can watch, with the signals `heart` and `clap`.
async fn stage(host: &mut Client) -> String {
    let room = host.create_room("open", &[]).await;
    let settings = json!({ "room": room, "features": { "preview": true }, "signals": ["heart", "clap"] });
    host.ask("set_room", settings).await;
    room
}

/// A new user who has joined the room.
async fn member(node: &TestNode, user: &str, room: &str) -> Client {
    let mut client = node.newcomer(user).await;
    client.ask("join", json!({ "room": room })).await;
    client
}

/// Sends a message whose `cid` is its text, and returns its seq.
async fn say(who: &mut Client, room: &str, text: &str) -> u64 {
    who.send(room, text, text).await["seq"].as_u64().unwrap()
}

/// The code of a new watch link.
async fn watch_code(host: &mut Client, fields: Value) -> String {
    plain(&host.ask("create_watch_link", fields).await["code"])
}

fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn events_of(page: &Value) -> &[Value] {
    page["events"].as_array().unwrap()
}

/// The texts of the messages among events.
fn texts(events: &[Value]) -> Vec<&str> {
    let messages = events.iter().filter(|event| event["kind"] == "message");
    messages.map(|message| message["text"].as_str().unwrap()).collect()
}

fn kinds(events: &[Value]) -> Vec<&str> {
    events.iter().map(|event| event["kind"].as_str().unwrap()).collect()
}

/// Runs an operation on its route. Returns the response, or the name of the error.
pub(crate) async fn over_http(
    node: &TestNode,
    token: &str,
    operation: &str,
    fields: &Value,
) -> Result<Value, String> {
    let route = ROUTES.iter().find(|route| route.operation.name() == operation).unwrap();
    let mut path = route.path.to_owned();
    let mut others = Map::new();
    for (name, value) in fields.as_object().unwrap() {
        let place = format!("{{{name}}}");
        if path.contains(&place) {
            path = path.replace(&place, &plain(value));
        } else {
            others.insert(name.clone(), value.clone());
        }
    }
    let method: Method = route.method.as_str().parse().unwrap();
    let has_body = method != Method::GET && method != Method::DELETE;
    let request = Http::new().request(method, node.url(&path)).bearer_auth(token);
    let request = if has_body { request.json(&others) } else { request.query(&others) };
    let response = request.send().await.unwrap();
    let is_done = response.status().is_success();
    let body = json_of(response).await;
    if is_done { Ok(body) } else { Err(plain(&body["title"])) }
}

/// A connection that watches one room as docs/protocol.md says. It fails at a gap, and at an event that comes twice.
struct Spectator {
    client: Client,
    room: String,
    /// The response to `watch`.
    first: Value,
    /// It has the room up to here.
    seq: u64,
    /// The events that were pushed.
    events: Vec<Value>,
}

impl Spectator {
    async fn new(mut client: Client, room: &str) -> Self {
        let first = client.ask("watch", json!({ "room": room })).await;
        let seq = first["page"]["through_seq"].as_u64().unwrap();
        Self { client, room: room.to_owned(), first, seq, events: Vec::new() }
    }

    /// Takes pushes until it has the room through `seq`.
    async fn follow_through(&mut self, seq: u64) {
        while self.seq < seq {
            let push = self.client.anything().await;
            assert!(push.get("unwatched").is_none(), "it has only seq {} of {seq}: {push}", self.seq);
            self.take(&push);
        }
    }

    /// Takes pushes until the server ends the watch, and returns the reason.
    async fn follow_to_the_end(&mut self) -> String {
        loop {
            let push = self.client.anything().await;
            if push["unwatched"]["room"] == self.room {
                return plain(&push["unwatched"]["reason"]);
            }
            self.take(&push);
        }
    }

    fn take(&mut self, push: &Value) {
        let (event, skip) = (&push["event"], &push["skip"]);
        if event["room"] == self.room {
            assert_eq!(event["seq"], self.seq + 1, "{event}");
            self.seq += 1;
            self.events.push(event.clone());
        } else if skip["room"] == self.room {
            assert!(skip["after"].as_u64().unwrap() <= self.seq, "a gap behind {}: {skip}", self.seq);
            self.seq = self.seq.max(skip["through"].as_u64().unwrap());
        }
    }
}

/// The host says something and hears it, but `outsider` does not.
async fn assert_hears_no_more(outsider: &mut Client, host: &mut Client, room: &str) {
    say(host, room, "afterwards").await;
    while host.hears(room).await.1 != "afterwards" {}
    outsider.ask("me", json!({})).await;
    let pushes = outsider.pushes();
    assert!(pushes.iter().all(|push| push["event"]["text"] != "afterwards"), "{pushes:?}");
}
