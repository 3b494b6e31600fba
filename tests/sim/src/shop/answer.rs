//! One answer that is written live, and what the room's log must have of it in the end.

use std::time::Duration;

use madang_loadtest::client::HttpClient;
use madang_tests::schedule::Dice;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{any_node, ask_two_nodes};
use crate::neighbours::{insist, number, persist};
use crate::timeline::{complain, count_path, note};

/// Offsets count bytes, and these have characters of every length.
const WORDS: [&str; 4] = ["yes ", "grüße ", "마당 ", "🙂 "];

#[derive(Clone, Copy)]
pub(super) enum DeskWriter {
    Bot,
    Server,
}

pub(super) struct DeskAnswer {
    http: HttpClient,
    /// Of the message.
    path: String,
    cid: String,
    pub(super) seq: u64,
    /// All that its writer has to say.
    pub(super) whole: String,
    /// The length of the text after the opening, and after each part.
    lengths: Vec<usize>,
    /// The seq that its finish was answered with.
    finish: Option<u64>,
    /// The same for its press.
    press: Option<u64>,
}

impl DeskAnswer {
    pub(super) async fn open(
        http: HttpClient,
        by: DeskWriter,
        room: &str,
        index: usize,
        dice: &mut Dice,
    ) -> Self {
        let cid = format!("a{index}");
        let (mut whole, mut lengths) = (format!("{cid} "), Vec::new());
        for _ in 0..dice.between(2, 8) {
            lengths.push(whole.len());
            whole.push_str(dice.pick(&WORDS));
        }
        whole.push('.');
        lengths.push(whole.len());
        let messages = format!("/v1/rooms/{room}/messages");
        let path = match by {
            DeskWriter::Bot => messages.clone(),
            DeskWriter::Server => format!("/v1/server/rooms/{room}/messages"),
        };
        let opening = json!({ "cid": cid, "text": whole[..lengths[0]], "live": true });
        let seq = number(&insist(&http, Method::POST, &path, opening).await["seq"]);
        note(format_args!("the shop has opened {cid} as seq {seq}"));
        Self { http, path: format!("{messages}/{seq}"), cid, seq, whole, lengths, finish: None, press: None }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.finish.is_some()
    }

    /// Appends its parts, now and then at another node, and finishes it with the last one, unless it is closed before.
    pub(super) async fn write(&mut self, dice: &mut Dice) {
        for pair in self.lengths.clone().windows(2) {
            sleep(Duration::from_millis(dice.between(10, 150))).await;
            if dice.between(0, 3) == 0 {
                self.http = any_node(&self.http, dice);
            }
            let Some(answer) = self.send(pair[0], pair[1]).await else {
                return note(format_args!("the shop finds {} closed", self.cid));
            };
            if pair[1] == self.whole.len() {
                self.finish = Some(number(&answer["seq"]));
            } else if answer["length"] != pair[1] {
                complain(format!("a part of {} up to {} is answered with {answer}", self.cid, pair[1]));
            }
        }
    }

    /// Sends a part or the finish. `None`: the message has ended.
    async fn send(&self, mut offset: usize, end: usize) -> Option<Value> {
        loop {
            let (mut body, mut route) =
                (json!({ "offset": offset, "text": self.whole[offset..end] }), "parts");
            if end == self.whole.len() {
                (body["buttons"], body["custom"], route) = (buttons(), json!({ "of": self.cid }), "finish");
            }
            match persist(&self.http, Method::POST, &format!("{}/{route}", self.path), &body).await {
                Ok(answer) => return Some(answer),
                Err(error) if error.is("live_ended") => return None,
                // A new leader has only the opening text.
                Err(error) if error.is("wrong_offset") && offset > self.lengths[0] => {
                    count_path("live text sent again", 1);
                    offset = self.lengths[0];
                }
                Err(error) => panic!("{route} of {} with {body}: {error}", self.cid),
            }
        }
    }

    /// One press, which reaches two nodes.
    pub(super) async fn press(&mut self, buyer: &HttpClient, dice: &mut Dice) {
        let (path, press) = (format!("{}/presses", self.path), json!({ "cid": self.cid, "button": "more" }));
        self.press = Some(number(&ask_two_nodes(buyer, dice, &path, press, "seq").await));
    }

    /// What these events of the room have of it that is not true.
    pub(super) fn untruths(&self, log: &[Value]) -> Vec<String> {
        let messages: Vec<&Value> =
            log.iter().filter(|it| it["kind"] == "message" && it["cid"] == self.cid).collect();
        let [message] = messages[..] else { return vec![format!("{} is logged as {messages:?}", self.cid)] };
        let about = |kind: &str| -> Vec<u64> {
            let events = log.iter().filter(|event| event["kind"] == kind && event["target"] == self.seq);
            events.map(|event| number(&event["seq"])).collect()
        };
        let (ends, presses, text) =
            (about("edited"), about("pressed"), message["text"].as_str().unwrap_or_default());
        let has_ended_well = match self.finish {
            Some(finish) => {
                json!([message["live"], text, message["buttons"], message["custom"]["of"], ends])
                    == json!(["finished", self.whole, buttons(), self.cid, [finish]])
            }
            None => {
                let is_beginning = self.whole.starts_with(text) && text.len() >= self.lengths[0];
                message["live"] == "abandoned" && is_beginning && ends.len() == 1
            }
        };
        if has_ended_well && message["seq"] == self.seq && presses == self.press.as_slice() {
            return Vec::new();
        }
        let Self { whole, seq, finish, press, .. } = self;
        vec![format!(
            "{whole:?} at {seq}, with the finish {finish:?} and the press {press:?}, is {message}, with the ends {ends:?} \
             and the presses {presses:?}"
        )]
    }
}

fn buttons() -> Value {
    json!([{ "id": "more", "label": "More" }])
}
