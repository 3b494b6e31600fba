//! A WebSocket client written after docs/protocol.md. It checks what it hears against the OpenAPI document.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use rustls::ClientConfig;
use serde_json::{Map, Value, json};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{
    Connector, MaybeTlsStream, WebSocketStream, connect_async, connect_async_tls_with_config,
};

use crate::document::{check_command, check_error, check_frame};
use crate::node::{LIMIT, TestNode};

pub(crate) struct Client {
    host: String,
    socket: WebSocketStream<MaybeTlsStream<TcpStream>>,
    next_id: u64,
    /// Objects that arrived while the client waited for another.
    waiting: VecDeque<Value>,
    /// Commands without a reply, by id.
    begun: HashMap<u64, (String, Value)>,
    pub(crate) token: String,
    pub(crate) session: String,
}

impl Client {
    pub(crate) async fn open(node: &TestNode) -> Self {
        Self::open_at(&node.host).await
    }

    pub(crate) async fn open_at(host: &str) -> Self {
        let (socket, _) = connect_async(format!("ws://{host}/v1/ws")).await.unwrap();
        Self::over(host, socket)
    }

    /// Connects as a proxy that forwards for a client at `address`.
    pub(crate) async fn open_behind(node: &TestNode, address: &str) -> Self {
        let mut request = format!("ws://{}/v1/ws", node.host).into_client_request().unwrap();
        request.headers_mut().insert("x-forwarded-for", address.parse().unwrap());
        let (socket, _) = connect_async(request).await.unwrap();
        Self::over(&node.host, socket)
    }

    /// Connects under TLS.
    pub(crate) async fn open_secured(node: &TestNode, config: &Arc<ClientConfig>) -> Self {
        let (url, connector) = (format!("wss://{}/v1/ws", node.host), Connector::Rustls(Arc::clone(config)));
        let (socket, _) = connect_async_tls_with_config(url, None, true, Some(connector)).await.unwrap();
        Self::over(&node.host, socket)
    }

    fn over(host: &str, socket: WebSocketStream<MaybeTlsStream<TcpStream>>) -> Self {
        let (token, session) = (String::new(), String::new());
        Self {
            host: host.to_owned(),
            socket,
            next_id: 1,
            waiting: VecDeque::new(),
            begun: HashMap::new(),
            token,
            session,
        }
    }

    /// The address it is connected to.
    pub(crate) fn host(&self) -> &str {
        &self.host
    }

    pub(crate) async fn connect(&mut self, token: &str) -> Value {
        self.connect_with(json!({ "token": token })).await
    }

    /// Connects with a cursor.
    pub(crate) async fn resume(&mut self, token: &str, cursor: &str) -> Value {
        self.connect_with(json!({ "token": token, "cursor": cursor })).await
    }

    async fn connect_with(&mut self, fields: Value) -> Value {
        let token = fields["token"].as_str().unwrap().to_owned();
        let connected = self.ask("connect", fields).await;
        self.token = token;
        connected["session"].as_str().unwrap().clone_into(&mut self.session);
        connected
    }

    /// Sends a command without waiting for its reply. Returns its id.
    pub(crate) async fn begin(&mut self, operation: &str, fields: Value) -> u64 {
        let id = self.next_id;
        self.next_id += 1;
        self.begun.insert(id, (operation.to_owned(), fields.clone()));
        let command = Map::from_iter([("id".to_owned(), json!(id)), (operation.to_owned(), fields)]);
        self.say(&Value::Object(command).to_string()).await;
        id
    }

    pub(crate) async fn say(&mut self, text: &str) {
        self.message(Message::text(text)).await;
    }

    pub(crate) async fn message(&mut self, message: Message) {
        self.socket.send(message).await.unwrap();
    }

    /// Sends a message that the server may refuse before it has read all of it.
    pub(crate) async fn message_anyway(&mut self, message: Message) {
        let _ = self.socket.send(message).await;
    }

    /// Sends all texts as fast as possible and reads at the same time, as browsers do.
    pub(crate) async fn say_all(&mut self, texts: Vec<String>) {
        let (mut sink, mut stream) = (&mut self.socket).split();
        let say = async move {
            for text in texts {
                sink.send(Message::text(text)).await.unwrap();
            }
        };
        tokio::pin!(say);
        loop {
            tokio::select! {
                () = &mut say => return,
                heard = stream.next() => match heard {
                    Some(Ok(Message::Text(text))) => self.waiting.extend(objects(&text, &mut self.begun)),
                    Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                    other => panic!("while it says something it gets {other:?}"),
                }
            }
        }
    }

    /// Sends `{}` one after another until the server sends one.
    pub(crate) async fn gives_signs_of_life_until_it_gets_one(&mut self) {
        let exchange = async {
            let mut every = tokio::time::interval(Duration::from_millis(50));
            loop {
                tokio::select! {
                    _ = every.tick() => self.socket.send(Message::text("{}")).await.unwrap(),
                    heard = self.socket.next() => {
                        if heard.unwrap().unwrap() == Message::text("{}") {
                            return;
                        }
                    }
                }
            }
        };
        tokio::time::timeout(LIMIT, exchange).await.expect("a sign of life");
    }

    /// The reply to a command, as a whole object.
    pub(crate) async fn reply(&mut self, id: u64) -> Value {
        self.next(&format!("reply {id}"), |object| object["id"] == json!(id)).await
    }

    /// Runs a command that succeeds. Returns its response.
    pub(crate) async fn ask(&mut self, operation: &str, fields: Value) -> Value {
        let id = self.begin(operation, fields).await;
        let mut reply = self.reply(id).await;
        assert!(reply.get("error").is_none(), "`{operation}` was refused: {reply}");
        reply[operation].take()
    }

    /// Runs a command that is refused. Returns the name of the error.
    pub(crate) async fn refused(&mut self, operation: &str, fields: Value) -> String {
        let id = self.begin(operation, fields).await;
        let reply = self.reply(id).await;
        reply["error"]["name"].as_str().unwrap_or_else(|| panic!("not refused: {reply}")).to_owned()
    }

    /// The next push of that name.
    pub(crate) async fn push(&mut self, name: &str) -> Value {
        self.next(name, |object| object.get("id").is_none() && object.get(name).is_some()).await[name].take()
    }

    /// All pushes that arrived while the client waited for another object, in order.
    pub(crate) fn pushes(&mut self) -> Vec<Value> {
        let is_push = |object: &Value| object.get("id").is_none();
        let (pushes, others): (Vec<_>, Vec<_>) = self.waiting.drain(..).partition(is_push);
        self.waiting = others.into();
        pushes
    }

    /// The next object of any kind.
    pub(crate) async fn anything(&mut self) -> Value {
        self.next("anything", |object| object != &json!({})).await
    }

    /// The next error without an id.
    pub(crate) async fn error(&mut self) -> Value {
        self.next("error", |object| object.get("id").is_none() && object.get("error").is_some()).await["error"]
            .take()
    }

    /// The sender and the text of the next message event of a room.
    pub(crate) async fn hears(&mut self, room: &str) -> (String, String) {
        let event = self
            .next("a message", |object| {
                object["event"]["room"] == room && object["event"]["kind"] == "message"
            })
            .await;
        let text = |field: &str| event["event"][field].as_str().unwrap().to_owned();
        (text("user"), text("text"))
    }

    /// The code with which the server closes. [`Self::pushes`] has what came until then.
    pub(crate) async fn closed(&mut self) -> u16 {
        let close = async {
            loop {
                match self.socket.next().await {
                    Some(Ok(Message::Close(Some(frame)))) => return u16::from(frame.code),
                    Some(Ok(Message::Text(text))) => self.waiting.extend(objects(&text, &mut self.begun)),
                    Some(Ok(_)) => {}
                    other => panic!("no close frame but {other:?}"),
                }
            }
        };
        tokio::time::timeout(LIMIT, close).await.expect("a close frame")
    }

    pub(crate) async fn create_room(&mut self, kind: &str, members: &[&str]) -> String {
        let fields = json!({ "kind": kind, "title": "a room", "members": members });
        let room = self.ask("create_room", fields).await;
        room["room"].as_str().unwrap().to_owned()
    }

    pub(crate) async fn send(&mut self, room: &str, cid: &str, text: &str) -> Value {
        self.ask("send", json!({ "room": room, "cid": cid, "text": text })).await
    }

    async fn next(&mut self, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        if let Some(index) = self.waiting.iter().position(&wanted) {
            return self.waiting.remove(index).unwrap();
        }
        let found = async {
            loop {
                match self.socket.next().await {
                    Some(Ok(Message::Text(text))) => {
                        let mut found = None;
                        for object in objects(&text, &mut self.begun) {
                            match found {
                                None if wanted(&object) => found = Some(object),
                                _ => self.waiting.push_back(object),
                            }
                        }
                        if let Some(found) = found {
                            return found;
                        }
                    }
                    Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                    other => panic!("waiting for {what}, got {other:?}"),
                }
            }
        };
        match tokio::time::timeout(LIMIT, found).await {
            Ok(found) => found,
            Err(_) => panic!("no {what} within {LIMIT:?}; others: {:?}", self.waiting),
        }
    }
}

/// The objects of a frame. They fit the document, and so do their errors and the commands that have succeeded.
fn objects(frame: &str, begun: &mut HashMap<u64, (String, Value)>) -> Vec<Value> {
    let objects: Vec<Value> = frame.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    for object in &objects {
        check_frame(object);
        let Some((operation, fields)) = object["id"].as_u64().and_then(|id| begun.remove(&id)) else {
            continue;
        };
        if object.get(&operation).is_some() {
            check_command(&operation, &fields);
        } else if let Some(error) = object.get("error") {
            check_error(&operation, &error["name"]);
        }
    }
    objects
}
