//! STOMP over WebSocket. Real clients are in `tests/browser/stomp.test.mjs`.

use futures_util::{SinkExt, StreamExt};
use madang_protocol::staff::community::SecondFactorPolicy;
use madang_test_support::ask_until;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};

pub(crate) struct StompClient(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl StompClient {
    pub(crate) async fn open(node: &TestNode) -> Self {
        let address = node.url("/v1/stomp").replace("http", "ws");
        Self(connect_async(address).await.unwrap().0)
    }

    /// Connected with a token.
    pub(crate) async fn connected(node: &TestNode, token: &str) -> Self {
        let mut client = Self::open(node).await;
        client.say(&format!("CONNECT\naccept-version:1.2\nauthorization:Bearer {token}\n\n\0")).await;
        let connected = client.frame("CONNECTED").await;
        assert!(connected.contains("\nversion:1.2\n"), "{connected}");
        client
    }

    pub(crate) async fn say(&mut self, frames: &str) {
        self.0.send(Message::text(frames)).await.unwrap();
    }

    /// The next message of the server that is no ping or heart-beat.
    async fn next(&mut self) -> Message {
        let found = async {
            loop {
                match self.0.next().await {
                    Some(Ok(Message::Ping(_))) => {}
                    Some(Ok(Message::Text(text))) if text.as_str() == "\n" => {}
                    Some(Ok(message)) => return message,
                    other => panic!("the connection was lost: {other:?}"),
                }
            }
        };
        tokio::time::timeout(LIMIT, found).await.expect("a message")
    }

    /// The next frame with that command.
    pub(crate) async fn frame(&mut self, command: &str) -> String {
        loop {
            match self.next().await {
                Message::Text(frame) if frame.starts_with(&format!("{command}\n")) => {
                    return frame.to_string();
                }
                Message::Text(frame) if !frame.starts_with("ERROR") => {}
                other => panic!("no {command} but {other:?}"),
            }
        }
    }

    /// The body of the next message that has this field.
    pub(crate) async fn told(&mut self, field: &str) -> Value {
        loop {
            let frame = self.frame("MESSAGE").await;
            let body = frame.split_once("\n\n").unwrap().1.trim_end_matches('\0');
            let mut body: Value = serde_json::from_str(body).unwrap();
            if body.get(field).is_some() {
                return body[field].take();
            }
        }
    }

    /// The last frame, which is an error, and the close code.
    pub(crate) async fn refused(&mut self) -> (String, u16) {
        let error = self.frame("ERROR").await;
        match self.next().await {
            Message::Close(Some(close)) => (error, close.code.into()),
            other => panic!("no close frame but {other:?}"),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_frame_is_told_before_the_connection_ends() {
    let node = TestNode::start().await;
    let minji = node.newcomer("minji").await;
    for (frames, cause, code) in [
        ("{\"id\":1}\n".to_owned(), "no command of a STOMP client", 3504),
        ("CONNECT\naccept-version:9\n\n\0".to_owned(), "STOMP 1.0, 1.1 and 1.2", 3504),
        ("CONNECT\npasscode:md1.wrong\n\n\0".to_owned(), "message:unauthenticated", 3500),
        ("CONNECT\nlogin:minji\npasscode:a guess\n\n\0".to_owned(), "message:unauthenticated", 3500),
        (format!("CONNECT\nlogin:minji\n\n{}", "x".repeat(60_000)), "limits.frame_bytes_max", 3504),
    ] {
        let mut client = StompClient::open(&node).await;
        client.say(&frames).await;
        if frames.len() > 60_000 {
            // A frame without an end.
            client.say(&"x".repeat(60_000)).await;
        }
        let (error, closed) = client.refused().await;
        assert!(error.contains(cause) && closed == code, "{closed} {error}");
    }
    let mut client = StompClient::connected(&node, &minji.token).await;
    client.say("SEND\ndestination:/topic/chat\nreceipt:r\n\nhi\0").await;
    let (error, _) = client.refused().await;
    assert!(error.contains("receipt-id:r") && error.contains("/room/{id}"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_that_logs_in_by_password_is_gone_with_its_connection() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let devices = async |client: &mut Client| {
        client.ask("sessions", json!({})).await["sessions"].as_array().unwrap().len()
    };
    assert_eq!(devices(&mut minji).await, 1);
    let mut client = StompClient::open(&node).await;
    client.say(&format!("CONNECT\nlogin:Minji\npasscode:{PASSWORD}\n\n\0")).await;
    client.frame("CONNECTED").await;
    assert_eq!(devices(&mut minji).await, 2);
    assert_eq!(minji.ask("inbox", json!({ "logins": true })).await["entries"], json!([]));
    // Like a phone that loses its network.
    drop(client);
    ask_until("the device is gone", LIMIT, async || devices(&mut minji).await == 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_ends_also_if_its_connection_closes_before_it_is_connected() {
    let node = TestNode::start_with(|config| config.limits.sessions_per_user_max = 2).await;
    let first = node.newcomer("minji").await;
    let mut minji = node.again("minji").await;
    let token = first.token.clone();
    drop(first);
    let mut client = StompClient::open(&node).await;
    client.say(&format!("CONNECT\nlogin:minji\npasscode:{PASSWORD}\n\n\0NONSENSE\n\n\0")).await;
    client.refused().await;
    drop(client);
    // That the first device is displaced shows that the login has happened.
    ask_until("one device is left", LIMIT, async || {
        minji.ask("sessions", json!({})).await["sessions"].as_array().unwrap().len() == 1
    })
    .await;
    assert!(!is_logged_in(&node, &token).await);
}

async fn is_logged_in(node: &TestNode, token: &str) -> bool {
    Http::new().get(node.url("/v1/me")).bearer_auth(token).send().await.unwrap().status().is_success()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_login_that_lacks_a_demanded_factor_displaces_no_device() {
    let node = TestNode::start_with(|config| {
        config.limits.sessions_per_user_max = 1;
        config.auth.second_factor = SecondFactorPolicy::Everybody;
    })
    .await;
    let account = json!({ "user": "minji", "password": PASSWORD });
    let laptop = Client::open(&node).await.ask("sign_up", account).await;
    let mut client = StompClient::open(&node).await;
    client.say(&format!("CONNECT\nlogin:minji\npasscode:{PASSWORD}\n\n\0")).await;
    let (error, code) = client.refused().await;
    assert!(error.contains("message:second_factor_required") && code == 3500, "{code} {error}");
    assert!(is_logged_in(&node, laptop["token"].as_str().unwrap()).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn who_hears_all_pushes_is_told_where_to_go_when_the_node_stops() {
    let node = TestNode::start().await;
    let minji = node.newcomer("minji").await;
    let mut client = StompClient::connected(&node, &minji.token).await;
    client.say("SUBSCRIBE\nid:0\ndestination:/user/pushes\n\n\0").await;
    assert_eq!(client.told("connect").await["user"], "minji");
    let stopped = tokio::spawn(node.stop());
    assert!(client.told("drain").await["reconnect_after_ms"].is_u64());
    let (error, code) = client.refused().await;
    assert!(error.contains("draining") && code == 4000, "{code} {error}");
    drop(client);
    stopped.await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_without_heart_beats_is_pinged_and_stays() {
    let node = TestNode::start_with(|config| config.session.ping_ms = 4_000).await;
    let minji = node.newcomer("minji").await;
    let mut client = StompClient::connected(&node, &minji.token).await;
    // It would be closed after ten silent seconds. Pings are at least two apart, and a late answer has six.
    let mut pings = 0;
    while pings < 6 {
        match tokio::time::timeout(LIMIT, client.0.next()).await.expect("a ping") {
            Some(Ok(Message::Ping(_))) => pings += 1,
            other => panic!("no ping but {other:?}"),
        }
    }
    client.say("DISCONNECT\nreceipt:bye\n\n\0").await;
    assert!(client.frame("RECEIPT").await.contains("receipt-id:bye"));
    assert!(matches!(client.next().await, Message::Close(Some(close)) if u16::from(close.code) == 1000));
}
