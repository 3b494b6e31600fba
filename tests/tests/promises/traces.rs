//! Promise: with a collector's address set, a request shows up there as one trace, which its caller may have begun, and
//! which has nothing that people write.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;

use futures_util::{SinkExt, StreamExt};
use madang_test_support::push_service::PushService as Refusing;
use madang_test_support::wait_until;
use madang_tests::node::Node;
use madang_tests::people::{LIMIT, Person};
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use serde_json::json;

/// The trace and the span of whoever sends the request.
const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
const CALLER: &str = "00f067aa0ba902b7";
const SAID: &str = "nobody else may read this";

/// A collector that passes on all it takes.
fn collector() -> (String, Receiver<ExportTraceServiceRequest>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/v1/traces", listener.local_addr().unwrap());
    let (taken, received) = channel();
    thread::spawn(move || {
        for connection in listener.incoming() {
            let taken = taken.clone();
            thread::spawn(move || take(&connection.unwrap(), &taken));
        }
    });
    (url, received)
}

fn take(connection: &TcpStream, taken: &Sender<ExportTraceServiceRequest>) {
    let (mut reader, mut writer) = (BufReader::new(connection), connection);
    loop {
        let (mut length, mut line) = (0, String::new());
        while reader.read_line(&mut line).unwrap_or(0) > 2 {
            let head = line.to_ascii_lowercase();
            length =
                head.strip_prefix("content-length:").map_or(length, |value| value.trim().parse().unwrap());
            line.clear();
        }
        if line.is_empty() {
            return;
        }
        let mut body = vec![0; length];
        reader.read_exact(&mut body).unwrap();
        let _ = taken.send(ExportTraceServiceRequest::decode(body.as_slice()).unwrap());
        writer.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n").unwrap();
    }
}

fn hex(id: &[u8]) -> String {
    id.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_belongs_to_the_trace_of_its_caller_and_tells_nothing_that_people_write() {
    let (url, received) = collector();
    let dir = tempfile::tempdir().unwrap();
    // Whether a request without a trace of its own is traced is left to chance.
    let node =
        Node::start(dir.path(), &[("MADANG_TRACES__COLLECTOR_URL", &url), ("MADANG_TRACES__PERCENT", "1")])
            .await;
    let person = Person::sign_up(&node.url, "haru").await;
    let room = person.open_room(&node.url, "yard").await;
    let sent = madang_tests::http_client()
        .post(format!("{}/v1/rooms/{room}/messages", node.url))
        .bearer_auth(&person.token)
        .header("traceparent", format!("00-{TRACE}-{CALLER}-01"))
        .json(&json!({ "cid": "c1", "text": SAID }))
        .send();
    assert!(sent.await.unwrap().status().is_success());

    check_trace_of_send(&received, "POST /v1/rooms/{room}/messages", &room);

    let address = format!("{}/v1/ws", node.url.replacen("http", "ws", 1));
    let (mut socket, _) = tokio_tungstenite::connect_async(address).await.unwrap();
    let send = json!({ "room": room, "cid": "c2", "text": SAID });
    for command in [
        json!({ "id": 1, "connect": { "token": person.token } }),
        json!({ "id": 2, "traceparent": format!("00-{TRACE}-{CALLER}-01"), "send": send }),
    ] {
        socket.send(command.to_string().into()).await.unwrap();
    }
    loop {
        let frame = tokio::time::timeout(LIMIT, socket.next()).await.unwrap().unwrap().unwrap().to_string();
        assert!(!frame.contains(r#""error""#), "{frame}");
        if frame.contains(r#""send""#) {
            break;
        }
    }
    drop(socket);
    check_trace_of_send(&received, "websocket", &room);
    assert!(node.stop().await.success());
}

/// Waits for the next send in the caller's trace, whose first span is called `entry`.
fn check_trace_of_send(received: &Receiver<ExportTraceServiceRequest>, entry: &str, room: &str) {
    let mut spans: Vec<Span> = Vec::new();
    while !spans.iter().any(|span| hex(&span.parent_span_id) == CALLER) {
        let taken = received.recv_timeout(LIMIT).unwrap();
        assert!(!format!("{taken:?}").contains(SAID));
        let of_scopes = taken.resource_spans.into_iter().flat_map(|resource| resource.scope_spans);
        spans.extend(of_scopes.flat_map(|scope| scope.spans).filter(|span| hex(&span.trace_id) == TRACE));
    }
    // Right after its start a node also reads whether the session has ended.
    [entry, "send", "room"].into_iter().fold(CALLER.to_owned(), |parent, name| {
        let span = spans.iter().find(|span| hex(&span.parent_span_id) == parent && span.name == name);
        hex(&span.unwrap_or_else(|| panic!("no span {name} below {parent}")).span_id)
    });
    let send = spans.iter().find(|span| span.name == "send").unwrap();
    let named = send.attributes.iter().find(|attribute| attribute.key == "madang.room").unwrap();
    assert!(format!("{:?}", named.value).contains(room), "{named:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_collector_is_asked_at_the_usual_path_under_the_given_name_and_its_refusal_is_in_the_log() {
    for (variable, name) in [("", "madang"), ("yard-chat", "yard-chat")] {
        let (mut collector, dir) = (Refusing::that_says(404).await, tempfile::tempdir().unwrap());
        let url = collector.url("");
        let settings = [
            ("MADANG_TRACES__COLLECTOR_URL", url.as_str()),
            ("MADANG_TRACES__PERCENT", "100"),
            ("OTEL_SERVICE_NAME", variable),
            ("OTEL_BSP_SCHEDULE_DELAY", "100"),
        ];
        let node = Node::start(dir.path(), &settings).await;
        Person::sign_up(&node.url, "haru").await;
        let request = collector.next().await;
        assert_eq!(request.path, "/v1/traces");
        let mut taken = ExportTraceServiceRequest::decode(request.body.as_slice()).unwrap();
        let about = taken.resource_spans.remove(0).resource.unwrap().attributes;
        let service = about.iter().find(|attribute| attribute.key == "service.name").unwrap();
        assert!(format!("{:?}", service.value).contains(&format!("\"{name}\"")), "{service:?}");
        wait_until("the log to say it", LIMIT, || node.log().contains("traces are lost")).await;
        Person::sign_up(&node.url, "jun").await;
        let (_, log) = node.stop_and_tell().await;
        let warnings: Vec<&str> = log.lines().filter(|line| line.contains("traces are lost")).collect();
        assert!(warnings.len() == 1 && warnings[0].contains("404"), "{warnings:?}");
    }
}
