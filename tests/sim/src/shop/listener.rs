//! Somebody at the desk who stays connected, resumes, and keeps what is pushed.

use std::cell::RefCell;
use std::rc::Rc;

use madang_loadtest::client::{ClientResume, HttpClient, Pushes, ReconnectingClient, ServerPush};
use madang_tests::people::Person;
use reqwest::Method;
use serde_json::Value;
use tokio::task::spawn_local;
use tokio::time::sleep;

use super::answer::DeskAnswer;
use crate::neighbours::{AGAIN_AFTER, ANSWER_WITHIN, always_connected, insist, number};
use crate::timeline::count_path;

pub(super) struct DeskListener {
    user: String,
    heard: Rc<RefCell<DeskHearing>>,
}

#[derive(Default)]
struct DeskHearing {
    is_connected: bool,
    desk: String,
    parts: Vec<Value>,
    events: Vec<Value>,
    /// It was told to read the history, so not all events are pushed.
    was_sent_to_history: bool,
}

impl DeskListener {
    /// Returns once it is connected, at the node of that number or behind it, and knows of its room.
    pub(super) async fn start(person: &Person, desk: &str, urls: &[String], node: usize) -> Self {
        let policy = always_connected();
        let client = person.client(urls, node, policy);
        let http = HttpClient::among(client.rotation.nodes(), ANSWER_WITHIN).expect("an HTTP client");
        let http = http.with_token(&person.token);
        while insist(&http, Method::GET, "/v1/rooms", Value::Null).await["rooms"][0]["room"] != desk {
            sleep(AGAIN_AFTER).await;
        }
        let heard = Rc::new(RefCell::new(DeskHearing { desk: desk.to_owned(), ..DeskHearing::default() }));
        spawn_local(listen(client, heard.clone()));
        while !heard.borrow().is_connected {
            sleep(AGAIN_AFTER).await;
        }
        Self { user: person.user.clone(), heard }
    }

    /// Each text that it has heard is a piece of its answer, and it has each end and each press of the log, and no other.
    pub(super) fn untruths(&self, answers: &[DeskAnswer], log: &[Value]) -> Vec<String> {
        let (heard, user) = (self.heard.borrow(), &self.user);
        let is_piece = |push: &Value, seq: &Value, offset: u64| {
            let answer = answers.iter().find(|answer| *seq == answer.seq);
            let rest = answer.and_then(|answer| answer.whole.get(offset as usize..));
            rest.zip(push["text"].as_str()).is_some_and(|(rest, text)| rest.starts_with(text))
        };
        let parts = heard.parts.iter().filter(|part| !is_piece(part, &part["seq"], number(&part["offset"])));
        let messages =
            heard.events.iter().filter(|it| it["kind"] == "message" && !is_piece(it, &it["seq"], 0));
        let mut found: Vec<_> =
            parts.chain(messages).map(|push| format!("{user} has heard {push}")).collect();

        let (logged, pushed) = (ends_and_presses(log), ends_and_presses(&heard.events));
        let unlogged = pushed.iter().filter(|event| !logged.contains(event));
        found.extend(unlogged.map(|event| format!("{user} has heard {event:?}, which is not logged")));
        let missed = logged.iter().filter(|event| !heard.was_sent_to_history && !pushed.contains(event));
        found.extend(missed.map(|event| format!("{user} has not heard {event:?}")));
        found
    }
}

/// After a resume an event may come again: clients know it by its seq.
fn ends_and_presses(events: &[Value]) -> Vec<[&Value; 6]> {
    let chosen = events.iter().filter(|event| event["kind"] == "edited" || event["kind"] == "pressed");
    chosen
        .map(|event| ["seq", "user", "target", "live", "text", "button"].map(|field| &event[field]))
        .collect()
}

async fn listen(client: ReconnectingClient, heard: Rc<RefCell<DeskHearing>>) {
    loop {
        let connected =
            client.retry(client.policy.deadline(), || client.connect(Pushes::Plain { max: 10_000 })).await;
        let (connection, mut feed, welcome) = connected.expect("a listener of the shop stays connected");
        heard.borrow_mut().is_connected = true;
        heard.borrow_mut().was_sent_to_history |=
            welcome.resume.is_some_and(|resume| resume != ClientResume::Ok);
        while let Some((_, push)) = feed.next().await {
            heard.borrow_mut().take(push);
        }
        client.keep_cursor(&connection);
        client.move_on(connection.goodbye(), 0).await;
    }
}

impl DeskHearing {
    fn take(&mut self, push: ServerPush) {
        match push {
            ServerPush::Other(name, body) if body["room"] == self.desk => match name.as_str() {
                "part" => {
                    count_path("part heard", 1);
                    self.parts.push(body);
                }
                "event" => self.events.push(body),
                _ => {}
            },
            ServerPush::Head { room, .. } => self.was_sent_to_history |= room == self.desk,
            _ => {}
        }
    }
}
