//! Pushes over HTTP: event streams and long polls.

use std::collections::VecDeque;
use std::time::Duration;

use madang_test_support::ask_until;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::checked_http::{Http, HttpRequest};
use crate::client;
use crate::http::metric;
use crate::large_rooms::many_rooms;
use crate::node::{LIMIT, TestNode};

/// An open event stream, read as an `EventSource` does.
pub(crate) struct EventStream {
    response: reqwest::Response,
    unread: Vec<u8>,
    events: VecDeque<Value>,
    /// What an `EventSource` would send as `Last-Event-ID`.
    pub(crate) id: String,
}

impl EventStream {
    pub(crate) async fn open(request: HttpRequest) -> Self {
        let response = request.send().await.unwrap();
        assert_eq!(response.status(), StatusCode::OK);
        assert_eq!(response.headers()["content-type"], "text/event-stream");
        Self { response, unread: Vec::new(), events: VecDeque::new(), id: String::new() }
    }

    /// The next object; `None`: the stream has ended.
    async fn next(&mut self) -> Option<Value> {
        while self.events.is_empty() {
            let chunk =
                tokio::time::timeout(LIMIT, self.response.chunk()).await.expect("an event").unwrap()?;
            self.unread.extend_from_slice(&chunk);
            while let Some(end) = self.unread.windows(2).position(|pair| pair == b"\n\n") {
                let event: Vec<u8> = self.unread.drain(..end + 2).collect();
                for line in String::from_utf8(event).unwrap().lines() {
                    if let Some(id) = line.strip_prefix("id: ") {
                        id.clone_into(&mut self.id);
                    }
                    if let Some(data) = line.strip_prefix("data: ") {
                        self.events.push_back(serde_json::from_str(data).unwrap());
                    }
                }
            }
        }
        self.events.pop_front()
    }

    /// The next object with this name.
    pub(crate) async fn push(&mut self, name: &str) -> Value {
        let found = async {
            loop {
                let mut object = self.next().await.unwrap_or_else(|| panic!("it ended without `{name}`"));
                if object.get(name).is_some() {
                    return object[name].take();
                }
            }
        };
        tokio::time::timeout(LIMIT, found).await.unwrap_or_else(|_| panic!("no `{name}`"))
    }

    /// Reads the texts of the next messages.
    async fn texts(&mut self, count: usize) -> Vec<String> {
        let mut texts = Vec::new();
        while texts.len() < count {
            let event = self.push("event").await;
            texts.extend(event["text"].as_str().map(str::to_owned));
        }
        texts
    }
}

fn texts(numbers: std::ops::Range<u32>) -> Vec<String> {
    numbers.map(|number| format!("text {number}")).collect()
}

async fn say(client: &mut client::Client, room: &str, numbers: std::ops::Range<u32>) {
    for number in numbers {
        client.send(room, &format!("c{number}"), &format!("text {number}")).await;
    }
}

async fn body(response: reqwest::Response) -> Value {
    serde_json::from_slice(&response.bytes().await.unwrap()).unwrap()
}

async fn ticket(http: &Http, node: &TestNode, token: &str) -> String {
    let response = http.post(node.url("/v1/stream-tickets")).bearer_auth(token).send().await.unwrap();
    assert_eq!(response.status(), StatusCode::CREATED);
    body(response).await["ticket"].as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_stream_goes_on_after_a_break_where_it_was() {
    let (node, http) = (TestNode::start().await, Http::new());
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let poller = Poller::new(&node, &minji.token).await;
    let open =
        || http.get(node.url("/v1/stream")).bearer_auth(&minji.token).query(&[("cursor", &poller.cursor)]);
    let mut stream = EventStream::open(open()).await;
    let answer = stream.push("connect").await;
    assert_eq!((answer["user"].as_str(), answer["resume"].as_str()), (Some("minji"), Some("ok")));
    assert_eq!(stream.id, answer["cursor"].as_str().unwrap());
    let id = stream.id.clone();
    let open = open().header("Last-Event-ID", &id);
    say(&mut minji, &room, 0..5).await;
    assert_eq!(stream.texts(5).await, texts(0..5));
    drop(stream);

    say(&mut minji, &room, 5..8).await;
    let mut again = EventStream::open(open).await;
    assert_eq!(again.texts(8).await, texts(0..8), "all behind the last id");
    assert_eq!(again.push("connect").await["resume"], "ok");
    say(&mut minji, &room, 8..9).await;
    assert_eq!(again.texts(1).await, texts(8..9));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_opens_a_stream_of_its_session_and_ends_with_it() {
    let (node, http) = (TestNode::start().await, Http::new());
    let mut minji = node.newcomer("minji").await;
    let ticket = ticket(&http, &node, &minji.token).await;
    let open = |ticket: &str| http.get(node.url("/v1/stream")).query(&[("ticket", ticket)]);
    let mut stream = EventStream::open(open(&ticket)).await;
    assert_eq!(stream.push("connect").await["user"], "minji");
    assert!(stream.id.contains('~'), "the id has the proof: {}", stream.id);
    let mut again = EventStream::open(open(&ticket).header("Last-Event-ID", &stream.id)).await;
    assert_eq!(again.push("connect").await["resume"], "ok");

    for wrong in ["", "no ticket", &ticket.replace("minji", "nobody"), &format!("{ticket}x")] {
        let response = open(wrong).send().await.unwrap();
        assert_eq!(response.status(), StatusCode::UNAUTHORIZED, "{wrong}");
    }
    let response = http.get(node.url("/v1/stream")).send().await.unwrap();
    assert_eq!(response.status(), StatusCode::UNAUTHORIZED);

    minji.ask("logout", json!({})).await;
    for stream in [&mut stream, &mut again] {
        assert_eq!(stream.push("close").await, json!({ "code": 3502, "name": "revoked" }));
        assert_eq!(stream.next().await, None);
    }
    let response = open(&ticket).header("Last-Event-ID", &again.id).send().await.unwrap();
    assert_eq!(response.status(), StatusCode::UNAUTHORIZED);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_stream_gets_the_proof_that_keeps_its_ticket_valid_and_keeps_its_cursor() {
    let (node, http) = (TestNode::start_with(|config| config.http.connections_max = 2).await, Http::new());
    let mut minji = node.newcomer("minji").await;
    let (room, ticket) = (minji.create_room("open", &[]).await, ticket(&http, &node, &minji.token).await);
    let open = || http.get(node.url("/v1/stream")).query(&[("ticket", &ticket)]);
    let mut stream = EventStream::open(open()).await;
    stream.push("connect").await;
    let id = stream.id.clone();
    let (cursor, proof) = id.split_once('~').unwrap();
    say(&mut minji, &room, 0..1).await;

    let first_try = || open().query(&[("cursor", cursor)]);
    for (request, expected) in
        [(first_try(), format!("~{proof}")), (open().header("Last-Event-ID", &id), id.clone())]
    {
        let mut refused = EventStream::open(request).await;
        assert_eq!((refused.next().await, refused.id), (None, expected));
    }
    drop(stream);
    ask_until("the stream to resume at the cursor of its address", LIMIT, async || {
        let mut again = EventStream::open(first_try().header("Last-Event-ID", format!("~{proof}"))).await;
        again.next().await.is_some_and(|first| first["event"]["text"] == "text 0")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_has_the_headers_of_all_responses_and_says_that_its_connection_ends() {
    const PAGE: &str = "https://app.example";
    let node = TestNode::start_with(|config| config.http.allowed_origins = vec![PAGE.parse().unwrap()]).await;
    let minji = node.newcomer("minji").await;
    let request = Http::new().get(node.url("/v1/stream")).bearer_auth(&minji.token).header("Origin", PAGE);
    let mut stream = EventStream::open(request).await;
    for (name, value) in [
        ("access-control-allow-origin", PAGE),
        ("x-content-type-options", "nosniff"),
        ("x-accel-buffering", "no"),
        ("connection", "close"),
    ] {
        assert_eq!(stream.response.headers()[name], value, "{name}");
    }
    assert_eq!(stream.push("connect").await["user"], "minji");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_stops_ends_its_streams_in_order() {
    let (node, http) = (TestNode::start().await, Http::new());
    let minji = node.newcomer("minji").await;
    let mut stream = EventStream::open(http.get(node.url("/v1/stream")).bearer_auth(&minji.token)).await;
    stream.push("connect").await;
    let (_, close) = tokio::join!(node.stop(), stream.push("close"));
    assert_eq!(close["code"], 4000);
}

struct Poller {
    http: Http,
    token: String,
    cursor: String,
}

impl Poller {
    /// Begins at the present.
    async fn new(node: &TestNode, token: &str) -> Self {
        let mut poller = Self { http: Http::new(), token: token.to_owned(), cursor: String::new() };
        assert_eq!(poller.poll(node, 0).await, (Vec::new(), None));
        poller
    }

    /// The pushes since the last poll, and whether it could resume.
    async fn poll(&mut self, node: &TestNode, wait_ms: u64) -> (Vec<Value>, Option<String>) {
        let query = [("cursor", self.cursor.clone()), ("wait_ms", wait_ms.to_string())];
        let request = self.http.get(node.url("/v1/poll")).query(&query).bearer_auth(&self.token);
        let response = request.send().await.unwrap();
        assert_eq!(response.status(), StatusCode::OK);
        let mut polled = body(response).await;
        polled["cursor"].as_str().unwrap().clone_into(&mut self.cursor);
        let Value::Array(pushes) = polled["pushes"].take() else { panic!("no list: {polled}") };
        (pushes, polled["resume"].as_str().map(str::to_owned))
    }

    /// Polls until nothing comes.
    async fn settle(&mut self, node: &TestNode) {
        while !self.poll(node, 0).await.0.is_empty() {}
    }

    /// The texts of the next messages, by as many polls as they take.
    async fn texts(&mut self, node: &TestNode, count: usize) -> Vec<String> {
        let mut texts = Vec::new();
        while texts.len() < count {
            let (pushes, resume) = self.poll(node, 20_000).await;
            assert_eq!(resume.as_deref(), Some("ok"));
            texts.extend(pushes.iter().filter_map(|push| push["event"]["text"].as_str()).map(str::to_owned));
        }
        texts
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_poll_waits_for_pushes_and_none_comes_twice() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut poller = Poller::new(&node, &minji.token).await;
    poller.settle(&node).await;
    say(&mut minji, &room, 0..3).await;
    assert_eq!(poller.texts(&node, 3).await, texts(0..3));
    poller.settle(&node).await;
    let later = async {
        tokio::time::sleep(Duration::from_millis(300)).await;
        say(&mut minji, &room, 3..6).await;
    };
    let (heard, ()) = tokio::join!(poller.texts(&node, 3), later);
    assert_eq!(heard, texts(3..6));
    poller.settle(&node).await;
    assert_eq!(poller.poll(&node, 200).await, (Vec::new(), Some("ok".into())), "the time is over");

    let too_long = [("cursor", poller.cursor.as_str()), ("wait_ms", "50001")];
    let request = poller.http.get(node.url("/v1/poll")).query(&too_long).bearer_auth(&minji.token);
    assert_eq!(request.send().await.unwrap().status(), StatusCode::BAD_REQUEST);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_polls_of_a_user_with_many_rooms_share_a_session_and_each_cursor_is_exact() {
    let node = TestNode::start().await;
    node.newcomer("minji").await;
    let rooms = many_rooms(&node, 120).await;
    let mut minji = node.again("minji").await;
    let mut poller = Poller::new(&node, &minji.token).await;
    poller.settle(&node).await;

    let mut round = 0;
    ask_until("a push that is not replayed waits for the next poll", LIMIT, async || {
        round += 1;
        poller.poll(&node, 1_000).await;
        let status = json!({ "text": format!("round {round}") });
        minji.ask("set_presence", json!({ "status": status })).await;
        while minji.push("my_presence").await["status"] != status {}
        poller.poll(&node, 1_000).await.0.iter().any(|push| push["my_presence"]["status"] == status)
    })
    .await;

    for (number, room) in (0..8).zip(&rooms) {
        say(&mut minji, &room.to_string(), number..number + 1).await;
        assert_eq!(poller.texts(&node, 1).await, texts(number..number + 1));
        let mut elsewhere =
            Poller { http: Http::new(), token: poller.token.clone(), cursor: poller.cursor.clone() };
        let (pushes, resume) = elsewhere.poll(&node, 0).await;
        assert_eq!(resume.as_deref(), Some("ok"));
        assert!(pushes.iter().all(|push| push.get("event").is_none()), "{pushes:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_polls_get_the_same_event_and_leave_one_session_behind() {
    let node = TestNode::start().await;
    node.newcomer("minji").await;
    let rooms = many_rooms(&node, 120).await;
    let mut minji = node.again("minji").await;
    let mut poller = Poller::new(&node, &minji.token).await;
    poller.settle(&node).await;
    let (cursor, before) = (poller.cursor.clone(), metric(&node, "madang_sessions").await);
    say(&mut minji, &rooms[0].to_string(), 0..1).await;
    for _ in 0..10 {
        poller.cursor.clone_from(&cursor);
        assert_eq!(poller.texts(&node, 1).await, texts(0..1));
    }
    let after = metric(&node, "madang_sessions").await;
    assert!(after <= before + 1.0, "{before} sessions, then {after}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_poll_stops_waiting_when_the_client_closes_its_side() {
    let node = TestNode::start().await;
    let minji = node.newcomer("minji").await;
    let mut poller = Poller::new(&node, &minji.token).await;
    poller.settle(&node).await;
    let query =
        serde_urlencoded::to_string([("cursor", poller.cursor.as_str()), ("wait_ms", "50000")]).unwrap();
    let (host, token) = (minji.host(), &minji.token);
    let request =
        format!("GET /v1/poll?{query} HTTP/1.1\r\nhost: {host}\r\nauthorization: Bearer {token}\r\n\r\n");
    let mut socket = TcpStream::connect(host).await.unwrap();
    socket.write_all(request.as_bytes()).await.unwrap();
    socket.shutdown().await.unwrap();
    let mut response = String::new();
    let read = tokio::time::timeout(Duration::from_secs(25), socket.read_to_string(&mut response));
    read.await.expect("a response long before `wait_ms`").unwrap();
    assert!(response.starts_with("HTTP/1.1 200") && response.contains(r#""pushes":[]"#), "{response}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_second_poll_has_what_was_said_since_the_first_in_a_new_room() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut poller = Poller::new(&node, &minji.token).await;
    say(&mut minji, &room, 0..3).await;
    let (pushes, _) = poller.poll(&node, 0).await;
    let heard: Vec<_> = pushes.iter().filter_map(|push| push["event"]["text"].as_str()).collect();
    assert_eq!(heard, texts(0..3), "{pushes:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_cursor_goes_through_websocket_stream_and_poll() {
    let (node, http) = (TestNode::start().await, Http::new());
    let mut jun = node.newcomer("jun").await;
    let room = jun.create_room("open", &[]).await;
    jun.push("room_added").await;
    let mut minji = node.newcomer("minji").await;
    minji.ask("join", json!({ "room": room })).await;
    // It comes a second after the join, and a first poll that opens just then would bring it.
    jun.push("size").await;
    let mut poller = Poller::new(&node, &minji.token).await;
    poller.settle(&node).await;
    let token = minji.token.clone();
    drop(minji);

    say(&mut jun, &room, 0..2).await;
    let mut back = client::Client::open(&node).await;
    let answer = back.resume(&token, &poller.cursor).await;
    let heard = back.pushes();
    let heard = heard.iter().filter_map(|push| push["event"]["text"].as_str()).collect::<Vec<_>>();
    assert_eq!(heard, texts(0..2));
    drop(back);

    say(&mut jun, &room, 2..4).await;
    let request = http.get(node.url("/v1/stream")).query(&[("cursor", answer["cursor"].as_str().unwrap())]);
    let mut stream = EventStream::open(request.bearer_auth(&token)).await;
    assert_eq!(stream.texts(2).await, texts(2..4));
    stream.push("connect").await;
    stream.id.clone_into(&mut poller.cursor);
    drop(stream);

    say(&mut jun, &room, 4..6).await;
    assert_eq!(poller.texts(&node, 2).await, texts(4..6));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_idempotency_key_names_a_send() {
    let (node, http) = (TestNode::start().await, Http::new());
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let messages = node.url(&format!("/v1/rooms/{room}/messages"));
    let send = |key: &str| {
        let request = http.post(&messages).bearer_auth(&minji.token).header("Idempotency-Key", key);
        request.json(&json!({ "text": "once" })).send()
    };
    let first = send("k1").await.unwrap();
    assert_eq!(first.status(), StatusCode::CREATED);
    let again = send("\"k1\"").await.unwrap();
    assert_eq!(again.status(), StatusCode::OK);
    assert_eq!(body(first).await["seq"], body(again).await["seq"]);
    assert_eq!(send("k2").await.unwrap().status(), StatusCode::CREATED);
}

async fn is_shown_as(reader: &mut client::Client, user: &str, state: &str) -> bool {
    reader.ask("presence", json!({ "users": [user] })).await["users"][0]["state"] == state
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_over_http_is_activity_of_the_device_with_the_event_stream() {
    let node = TestNode::start_with(|config| config.presence.idle_after_ms = 1_000).await;
    let mut minji = node.newcomer("minji").await;
    let token = node.newcomer("jun").await.token.clone();
    let http = Http::new();
    let mut stream = EventStream::open(http.get(node.url("/v1/stream")).bearer_auth(&token)).await;
    stream.push("connect").await;
    ask_until("jun is idle", LIMIT, async || is_shown_as(&mut minji, "jun", "idle").await).await;
    ask_until("jun is online again", LIMIT, async || {
        http.get(node.url("/v1/me")).bearer_auth(&token).send().await.unwrap();
        is_shown_as(&mut minji, "jun", "online").await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_that_says_idle_between_two_polls_is_idle() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let token = node.newcomer("jun").await.token.clone();
    let mut poller = Poller::new(&node, &token).await;
    poller.settle(&node).await;
    let request = poller.http.request(reqwest::Method::PATCH, node.url("/v1/me/presence"));
    let response = request.bearer_auth(&token).json(&json!({ "state": "idle" })).send().await.unwrap();
    assert_eq!(response.status(), StatusCode::OK);
    ask_until("jun is idle", LIMIT, async || {
        poller.poll(&node, 50).await;
        is_shown_as(&mut minji, "jun", "idle").await
    })
    .await;
}
