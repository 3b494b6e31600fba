//! Asks a node as one of several people, and remembers tokens, ids and sends.

use std::collections::BTreeMap;

use madang_tests::frozen::{Answer, Exchange, Question};
use serde_json::Value;

/// A request is written `METHOD /path`. There and in bodies `{name}` stands for what was kept under that name.
pub(crate) struct Visit {
    url: String,
    pub(crate) format: u64,
    tokens: BTreeMap<String, String>,
    kept: BTreeMap<String, String>,
    pub(crate) sends: Vec<Exchange>,
}

impl Visit {
    pub(crate) fn new(url: &str, format: u64) -> Self {
        Self {
            url: url.to_owned(),
            format,
            tokens: BTreeMap::new(),
            kept: BTreeMap::new(),
            sends: Vec::new(),
        }
    }

    /// From now on `who` asks with this token.
    pub(crate) fn admit(&mut self, who: &str, token: &Value) {
        self.tokens.insert(who.to_owned(), token.as_str().expect("a token").to_owned());
    }

    pub(crate) fn keep(&mut self, name: &str, value: &Value) {
        assert!(!value.is_null(), "nothing to keep as {name}");
        self.kept
            .insert(format!("{{{name}}}"), value.as_str().map_or_else(|| value.to_string(), str::to_owned));
    }

    pub(crate) fn fill(&self, text: &str) -> String {
        self.kept.iter().fold(text.to_owned(), |text, (name, value)| text.replace(name, value))
    }

    /// Whatever the answer is. `None`: the request names something that does not exist yet, or in this format.
    pub(crate) async fn exchange(&self, who: &str, request: &str, body: Value) -> Option<Exchange> {
        let question = self.question(who, request, &body);
        if question.path.contains('{') {
            return None;
        }
        Some(Exchange { answer: question.ask(&self.url).await, question })
    }

    /// The answer, which must be a success.
    pub(crate) async fn done(&self, who: &str, request: &str, body: Value) -> Value {
        self.succeeded(who, request, body).await.answer.body
    }

    /// Sends a message to the room of this name; answers its seq.
    pub(crate) async fn send(&mut self, who: &str, room: &str, message: Value) -> Value {
        let sent = self.succeeded(who, &format!("POST /v1/rooms/{{{room}}}/messages"), message).await;
        let seq = sent.answer.body["seq"].clone();
        self.sends.push(sent);
        seq
    }

    pub(crate) async fn upload(&self, who: &str, request: &str, mime: &str, bytes: &[u8]) -> Value {
        let upload = self.question(who, request, &Value::Null).request(&self.url);
        let answer = Answer::to(upload.header("content-type", mime).body(bytes.to_vec())).await;
        assert!(answer.status < 300, "{who}: {request}: {answer:?}");
        answer.body
    }

    async fn succeeded(&self, who: &str, request: &str, body: Value) -> Exchange {
        let exchange = self.exchange(who, request, body).await.expect(request);
        assert!(exchange.answer.status < 300, "{exchange:?}");
        exchange
    }

    fn question(&self, who: &str, request: &str, body: &Value) -> Question {
        let (method, path) = request.split_once(' ').expect("a method and a path");
        Question {
            who: who.to_owned(),
            token: self.tokens.get(who).cloned(),
            method: method.to_owned(),
            path: self.fill(path),
            body: serde_json::from_str(&self.fill(&body.to_string())).unwrap(),
        }
    }
}
