use serde_json::Value;

use super::*;
use crate::stomp::parser::Parser;

const ROOM: &str = "01ARZ3NDEKTSV4RRFFQ69G5FAV";
const CONNECTED: &str = r#"{"id":2,"connect":{"user":"minji","session":"01KA","node":"1","cursor":"AbPw"}}"#;

/// A connection whose effects are written as short lines.
struct Connection(StompMachine, Instant);

impl Connection {
    fn new() -> Self {
        let now = Instant::now();
        Self(StompMachine::new(None, "c".into(), now), now)
    }

    /// SessionOpened with version 1.2.
    fn open() -> Self {
        let mut connection = Self::new();
        let asked = connection.frame("CONNECT\naccept-version:1.2\nauthorization:Bearer md1.x\n\n\0");
        assert_eq!(asked, [r#"> {"connect":{"token":"md1.x"},"id":2}"#]);
        let answered = connection.says(CONNECTED);
        assert!(answered[0].starts_with("CONNECTED|version:1.2|heart-beat:10000,60000|"), "{answered:?}");
        connection
    }

    /// The same, with a subscription to errors.
    fn open_with_errors() -> Self {
        let mut connection = Self::open();
        connection.frame("SUBSCRIBE\nid:e\ndestination:/user/errors\n\n\0");
        connection
    }

    fn frame(&mut self, bytes: &str) -> Vec<String> {
        let mut effects = Vec::new();
        let mut parser = Parser::new(10_000);
        let read = parser.read(bytes.as_bytes(), |frame| effects.extend(self.0.on_frame(frame, self.1)));
        if let Err(problem) = read {
            effects.extend(self.0.on_broken(&problem.to_string(), parser.receipt()));
        }
        written(effects)
    }

    fn says(&mut self, object: &str) -> Vec<String> {
        written(self.0.on_object(object, self.1))
    }
}

fn written(effects: Vec<StompEffect>) -> Vec<String> {
    let line = |effect| match effect {
        StompEffect::Command(command) => format!("> {command}"),
        StompEffect::Frame(frame) => frame.replace('\n', "|").replace('\0', ""),
        StompEffect::Close(close) => format!("close {}", close.code),
        other => format!("{other:?}"),
    };
    effects.into_iter().map(line).collect()
}

fn check(effects: &[String], expected: &[&str]) {
    assert_eq!(effects, expected);
}

#[test]
fn a_password_begins_a_session_and_ends_those_that_were_left_behind() {
    let mut connection = Connection::new();
    let asked = connection.frame("CONNECT\nlogin:minji\npasscode:correct:horse\nheart-beat:0,20000\n\n\0");
    check(
        &asked,
        &[
            r#"> {"id":2,"login":{"device":"STOMP, until it disconnects","password":"correct:horse","user":"minji"}}"#,
        ],
    );
    let asked =
        connection.says(r#"{"id":2,"login":{"user":"minji","session":"01KA","token":"md1.y","nodes":[]}}"#);
    check(&asked, &[r#"> {"connect":{"token":"md1.y"},"id":4}"#]);
    let answered = connection.says(&CONNECTED.replace("\"id\":2", "\"id\":4"));
    assert!(answered[0].starts_with("CONNECTED|version:1.0|"), "{answered:?}");
    check(&answered[1..], &["HeartBeat(15s)", r#"> {"id":6,"sessions":{}}"#]);
    let device = |session: &str, created_ms: u64, online: bool, current: bool| json!({ "session": session, "device": DEVICE, "created_ms": created_ms, "online": online, "current": current });
    let mut devices = [
        device("left", 1, false, false),
        device("used", 1, true, false),
        device("new", 100_000, false, false),
    ]
    .to_vec();
    devices.push(device("this", 100_001, true, true));
    devices.push(
        json!({ "session": "phone", "device": "", "created_ms": 1, "online": false, "current": false }),
    );
    let left_behind = connection.says(&json!({ "id": 6, "sessions": { "sessions": devices } }).to_string());
    check(&left_behind, &[r#"> {"id":8,"revoke":{"session":"left"}}"#]);
}

#[test]
fn a_password_keeps_its_spaces() {
    let asked = Connection::new().frame("CONNECT\r\nlogin:minji\r\npasscode: correct horse \r\n\r\n\0");
    assert!(asked[0].contains(r#""password":" correct horse ""#), "{asked:?}");
}

#[test]
fn a_frame_that_cannot_be_read_is_named_by_its_receipt() {
    for frame in [
        "SEND\nreceipt:a\\c7\ncontent-length:2\n\nabc\0",
        "SEND\ncontent-length:two\nreceipt:a\\c7\n\nab\0",
        "SEND\nreceipt:a\\c7\ncontent-length:99999\n\n",
        "SEND\nreceipt:a\\c7\ndestination:\\t\n\n\0",
        "PUBLISH\nreceipt:a\\c7\n\n\0",
        "ACK\nreceipt:a\\c7\n\nbody\0",
    ] {
        let told = Connection::open().frame(frame);
        assert!(told[0].starts_with("ERROR|") && told[0].contains("|receipt-id:a\\c7|"), "{told:?}");
    }
    let told = Connection::open().frame("SEND\nno colon\n\nreceipt:body\0SEND\nreceipt:next\n\n\0");
    assert!(told[0].starts_with("ERROR|") && !told[0].contains("receipt-id"), "{told:?}");
}

#[test]
fn who_cannot_connect_is_told_why() {
    for (frame, cause) in [
        ("SEND\ndestination:/room/1\n\n\0", "CONNECT is the first frame"),
        ("CONNECT\naccept-version:2.0\n\n\0", "STOMP 1.0, 1.1 and 1.2"),
        ("CONNECT\nlogin:minji\n\n\0", "`login` and `passcode`"),
        ("CONNECT\nheart-beat:often\npasscode:x\n\n\0", "two numbers"),
    ] {
        let told = Connection::new().frame(frame);
        assert!(told[0].starts_with("ERROR|message:") && told[0].contains(cause), "{told:?}");
        assert!(told[1].starts_with("close 35") && told.len() == 2, "{told:?}");
    }
    let mut connection = Connection::new();
    connection.frame("CONNECT\npasscode:old\n\n\0");
    let refused =
        r#"{"id":2,"error":{"code":1001,"name":"unauthenticated","message":"no","temporary":false}}"#;
    let told = connection.says(refused);
    check(
        &told,
        &["ERROR|message:unauthenticated|content-type:text/plain|content-length:2||no", "close 3500"],
    );
    assert!(connection.0.on_session_closed(Close::UNAUTHENTICATED).is_empty(), "once is enough");
}

#[test]
fn a_receipt_comes_with_the_answer_and_frames_wait_for_each_other() {
    let mut connection = Connection::open();
    let send = |receipt: &str, text: &str| {
        format!("SEND\ndestination:/room/{ROOM}\nreceipt:{receipt}\ncid:{receipt}\n\n{text}\0")
    };
    let asked = connection.frame(&(send("a", "one") + &send("b", "two")));
    check(&asked, &[&format!(r#"> {{"id":4,"send":{{"cid":"a","room":"{ROOM}","text":"one"}}}}"#)]);
    assert!(connection.0.is_busy());
    let answered = connection.says(r#"{"id":4,"send":{"seq":7,"at_ms":1,"dup":false}}"#);
    let second = format!(r#"> {{"id":6,"send":{{"cid":"b","room":"{ROOM}","text":"two"}}}}"#);
    check(&answered, &["RECEIPT|receipt-id:a|seq:7||", &second]);
    check(&connection.frame("DISCONNECT\nreceipt:z\n\n\0"), &[]);
    let last = connection.says(r#"{"id":6,"send":{"seq":8,"at_ms":1,"dup":false}}"#);
    check(&last, &["RECEIPT|receipt-id:b|seq:8||", "RECEIPT|receipt-id:z||", "close 1000"]);
    check(&connection.frame(&send("c", "three")), &[]);
}

#[test]
fn a_message_is_a_text_or_has_the_fields_of_an_object() {
    let mut connection = Connection::open_with_errors();
    let mut sent = |headers: &str, body: &str| {
        let asked = connection.frame(&format!("SEND\ndestination:/room/{ROOM}\n{headers}\n{body}\0"));
        let Some(command) = asked[0].strip_prefix("> ") else { return json!(asked[0]) };
        let mut command: Value = serde_json::from_str(command).unwrap();
        let id = command["id"].as_u64().unwrap();
        connection.says(&format!(r#"{{"id":{id},"send":{{"seq":1,"at_ms":1,"dup":false}}}}"#));
        command["send"].take()
    };
    let text = sent("", "{}");
    assert_eq!(text["text"], "{}");
    assert!(text["cid"].as_str().unwrap().starts_with("c-"), "{text}");
    let json = "content-type:application/json;charset=UTF-8\n";
    let reply = sent(json, r#"{"text":"hi","reply":3,"cid":"mine"}"#);
    assert_eq!(reply, json!({ "room": ROOM, "cid": "mine", "text": "hi", "reply": 3 }));
    assert_eq!(sent(json, "\"hi\"")["text"], "hi");
    assert!(sent(json, "[1]").as_str().unwrap().contains("neither an object nor a text"));
    assert!(sent("transaction:t\n", "hi").as_str().unwrap().contains("there are no transactions"));
}

#[test]
fn a_server_key_sends_as_a_server_and_its_data_stays_as_it_was_written() {
    let mut connection = Connection::new();
    connection.frame("CONNECT\naccept-version:1.2\npasscode:md1.x\n\n\0");
    connection.says(&CONNECTED.replace("minji", "_server"));
    let head = format!("SEND\ndestination:/room/{ROOM}\ncid:c\nreceipt:r\ncontent-type:application/json\n");
    let body = r#"{"text":"hi","custom":{"b": 1.50, "a": 1}}"#;
    let fields = format!(r#""cid":"c","room":"{ROOM}","text":"hi","custom":{{"b":1.50,"a":1}}"#);
    check(
        &connection.frame(&format!("{head}\n{body}\0")),
        &[&format!(r#"> {{"id":4,"server_send":{{{fields}}}}}"#)],
    );
    let answered = connection.says(r#"{"id":4,"server_send":{"seq":5,"at_ms":1,"dup":false}}"#);
    assert!(answered[0].starts_with("RECEIPT|receipt-id:r|seq:5|"), "{answered:?}");
}

#[test]
fn what_is_refused_for_a_moment_is_repeated_and_the_rest_is_told() {
    let mut connection = Connection::open_with_errors();
    let send = format!("SEND\ndestination:/room/{ROOM}\nreceipt:r\ncid:1\n\nhi\0");
    let asked = connection.frame(&send);
    let busy = r#"{"id":4,"error":{"code":1008,"name":"rate_limited","message":"slower","temporary":true,"retry_after_ms":4000}}"#;
    let wait = "Wake { wake: Command, at_least_ms: 4000, spread_ms: 0 }";
    check(&connection.says(busy), &[wait]);
    assert_eq!(written(connection.0.on_wake(Wake::Command)), asked, "the same command, with its cid");
    // The wait, and as long for the answer.
    connection.1 += Duration::from_secs(6);
    check(&connection.says(busy), &[wait]);
    connection.1 += Duration::from_secs(4);
    let told = connection.says(busy);
    assert!(told[0].starts_with("MESSAGE|destination:/user/errors|message-id:1|subscription:e|"), "{told:?}");
    assert!(told[0].contains(r#""name":"rate_limited""#) && told[0].contains(r#""receipt":"r""#), "{told:?}");
    assert!(!connection.0.is_busy());

    let mut connection = Connection::open();
    connection.frame(&send);
    let muted = r#"{"id":4,"error":{"code":1030,"name":"muted","message":"not now","temporary":false}}"#;
    let told = connection.says(muted);
    let error = "ERROR|message:muted|receipt-id:r|content-type:text/plain|content-length:7||not now";
    check(&told, &[error, "close 3504"]);
    check(&connection.frame(&send), &[]);
}

fn event(seq: u64) -> String {
    format!(r#"{{"event":{{"room":"{ROOM}","seq":{seq},"text":"{seq}"}}}}"#)
}

/// The seqs of the events in messages.
fn seqs(effects: &[String]) -> Vec<u64> {
    let messages = effects.iter().filter(|effect| effect.starts_with("MESSAGE"));
    let seq = |message: &String| message.split("\"seq\":").nth(1)?.split(',').next()?.parse().ok();
    messages.filter_map(seq).collect()
}

#[test]
fn a_room_is_heard_from_a_position_on_without_holes() {
    let mut connection = Connection::open();
    let asked =
        connection.frame(&format!("SUBSCRIBE\nid:0\ndestination:/room/{ROOM}\nafter:3\nack:client\n\n\0"));
    check(&asked, &[&format!(r#"> {{"id":3,"room":{{"room":"{ROOM}"}}}}"#)]);
    check(&connection.says(&event(5)), &[]);
    let asked = connection.says(r#"{"id":3,"room":{"last_seq":5,"my":{"state":"joined"}}}"#);
    let history = format!(r#"> {{"history":{{"after":3,"limit":100,"room":"{ROOM}"}},"id":5}}"#);
    check(&asked, &[&history]);
    let inner = |seq| event(seq).strip_prefix("{\"event\":").unwrap().strip_suffix('}').unwrap().to_owned();
    let page = format!(r#"{{"id":5,"history":{{"events":[{},{}],"more":false}}}}"#, inner(4), inner(5));
    let heard = connection.says(&page);
    assert_eq!(seqs(&heard), [4, 5]);
    assert_eq!(seqs(&connection.says(&event(5))), [0; 0], "once");
    let heard = connection.says(&event(6));
    assert_eq!(seqs(&heard), [6]);
    let ack = heard[0].split('|').find_map(|header| header.strip_prefix("ack:")).unwrap().to_owned();
    let read = format!(r#"> {{"id":4,"mark_read":{{"room":"{ROOM}","seq":6}}}}"#);
    check(&connection.frame(&format!("ACK\nid:{ack}\n\n\0")), &[&read]);
    connection.says(r#"{"id":4,"mark_read":{"read_seq":6}}"#);

    check(
        &connection.says(&format!(r#"{{"shed":{{"room":"{ROOM}","level":"heads","spread_ms":900}}}}"#)),
        &[],
    );
    let head = connection.says(&format!(r#"{{"head":{{"room":"{ROOM}","last_seq":8}}}}"#));
    check(&head, &["Wake { wake: Read(1), at_least_ms: 0, spread_ms: 900 }"]);
    let asked = written(connection.0.on_wake(Wake::Read(1)));
    check(&asked, &[&history.replace("\"after\":3", "\"after\":6").replace("\"id\":5", "\"id\":7")]);
    let page = format!(r#"{{"id":7,"history":{{"events":[{},{}],"more":false}}}}"#, inner(7), inner(8));
    assert_eq!(seqs(&connection.says(&page)), [7, 8]);
    let removed = connection.says(&format!(r#"{{"room_removed":{{"room":"{ROOM}"}}}}"#));
    assert!(removed[0].contains("room_removed"), "{removed:?}");
    check(&connection.says(&event(9)), &[]);
}

#[test]
fn a_destination_is_copied_to_few_subscriptions() {
    let mut connection = Connection::open_with_errors();
    let mut subscribe =
        |id: usize| connection.frame(&format!("SUBSCRIBE\nid:{id}\ndestination:/user/pushes\n\n\0"));
    assert!((0..10).all(|id| !subscribe(id)[0].contains("/user/errors")));
    assert!(subscribe(10)[0].contains("at most 10 subscriptions"));
}

#[test]
fn who_is_no_member_cannot_subscribe() {
    let mut connection = Connection::open_with_errors();
    connection.frame(&format!("SUBSCRIBE\nid:0\ndestination:/room/{ROOM}\n\n\0"));
    let told = connection.says(r#"{"id":3,"room":{"last_seq":5,"my":null}}"#);
    assert!(told[0].contains("join the room first") && told[0].contains(r#""id":"0""#), "{told:?}");
    check(&connection.says(&event(6)), &[]);
}

#[test]
fn all_pushes_go_on_from_a_cursor_in_a_session_of_their_own() {
    let mut connection = Connection::open();
    connection.frame(&format!("SUBSCRIBE\nid:0\ndestination:/room/{ROOM}\n\n\0"));
    connection.says(r#"{"id":3,"room":{"last_seq":5,"my":{"state":"joined"}}}"#);
    let asked =
        connection.frame("SUBSCRIBE\nid:all\ndestination:/user/pushes\ncursor:AbOld\nreceipt:r\n\n\0");
    check(&asked, &["NewSession"]);
    assert_eq!(seqs(&connection.says(&event(6))), [6], "what the old session says is for the room alone");
    let asked = connection.says(BETWEEN_SESSIONS);
    check(&asked, &[r#"> {"connect":{"cursor":"AbOld","token":"md1.x"},"id":4}"#]);
    assert_eq!(seqs(&connection.says(&event(6))), [6], "it is missed by the client of the cursor");
    let answer =
        CONNECTED.replace("\"id\":2", "\"id\":4").replace("\"cursor\"", "\"resume\":\"ok\",\"cursor\"");
    let answered = connection.says(&answer);
    assert!(answered[0].contains(r#""resume":"ok""#), "{answered:?}");
    let read = format!(r#"> {{"history":{{"after":6,"limit":100,"room":"{ROOM}"}},"id":5}}"#);
    check(&answered[1..], &[&read, "RECEIPT|receipt-id:r||"]);
}

#[test]
fn without_a_cursor_all_pushes_begin_with_the_newest() {
    let mut connection = Connection::open();
    connection.says(r#"{"cursor":"AbPx"}"#);
    let told = connection.frame("SUBSCRIBE\nid:all\ndestination:/user/pushes\n\n\0");
    assert!(told[0].contains(r#"{"connect":{"cursor":"AbPx""#), "{told:?}");
    let typing = format!(r#"{{"typing":{{"room":"{ROOM}","user":"jun","on":true}}}}"#);
    assert!(connection.says(&typing)[0].ends_with(&typing));
    connection.frame("UNSUBSCRIBE\nid:all\n\n\0");
    check(&connection.says(&typing), &[]);
}

#[test]
fn the_inbox_begins_with_what_is_in_it() {
    let mut connection = Connection::open();
    let asked = connection.frame("SUBSCRIBE\nid:i\ndestination:/user/inbox\n\n\0");
    check(&asked, &[r#"> {"id":3,"inbox":{}}"#]);
    let told = connection.says(r#"{"id":3,"inbox":{"unread":1,"entries":[{"tag":"t"}]}}"#);
    assert!(told[0].ends_with(r#"||{"inbox":{"unread":1,"entries":[{"tag":"t"}]}}"#), "{told:?}");
    assert_eq!(connection.says(r#"{"notification":{"id":"n"}}"#).len(), 1);
    assert_eq!(connection.says(r#"{"notification_changed":{"id":"n"}}"#).len(), 1);
    assert_eq!(connection.says(&event(1)).len(), 0);
}

#[test]
fn the_scheme_of_a_token_is_optional_and_in_any_case() {
    for header in ["authorization:bearer md1.x", "Authorization: BEARER  md1.x ", "authorization:md1.x"] {
        let asked = Connection::new().frame(&format!("CONNECT\naccept-version:1.2\n{header}\n\n\0"));
        assert_eq!(asked, [r#"> {"connect":{"token":"md1.x"},"id":2}"#], "{header}");
    }
}
