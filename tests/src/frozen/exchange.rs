//! A request over HTTP with its answer, in a form that can be stored, asked again and compared.

use madang_loadtest::client::http_builder;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::people::LIMIT;

/// A request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Question {
    /// Who asks, for those who read a failure.
    pub who: String,
    /// Proof of the session, if any.
    pub token: Option<String>,
    /// Such as `GET`.
    pub method: String,
    /// With the query.
    pub path: String,
    /// Null: none.
    pub body: Value,
}

/// What came back.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    /// Of HTTP.
    pub status: u16,
    /// The JSON; of anything else its type and its bytes in hexadecimal.
    pub body: Value,
}

/// Both.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Exchange {
    /// What was asked.
    pub question: Question,
    /// What the older release answered.
    pub answer: Answer,
}

impl Question {
    /// Asks the node at `url`, once.
    pub async fn ask(&self, url: &str) -> Answer {
        let request = self.request(url);
        Answer::to(if self.body.is_null() { request } else { request.json(&self.body) }).await
    }

    /// The request without its body.
    pub fn request(&self, url: &str) -> reqwest::RequestBuilder {
        thread_local! {
            // Without idle connections: nodes end between two questions.
            static HTTP: reqwest::Client =
                http_builder().expect("TLS").pool_max_idle_per_host(0).timeout(LIMIT).build().expect("a client");
        }
        let method = self.method.parse().expect("a method");
        let request = HTTP.with(|http| http.request(method, format!("{url}{}", self.path)));
        match &self.token {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }
}

impl Answer {
    /// Sends a request. Leaves out of the answer what is the program's and not the folder's: the words of a refusal, and
    /// how settings are described.
    pub async fn to(request: reqwest::RequestBuilder) -> Self {
        let response = request.send().await.expect("an answer");
        let status = response.status().as_u16();
        let mime = response.headers().get("content-type").and_then(|mime| mime.to_str().ok());
        let mime = mime.unwrap_or_default().to_owned();
        let bytes = response.bytes().await.expect("a body");
        let parsed = || serde_json::from_slice::<Value>(&bytes).expect("JSON");
        let mut body = match mime.split(';').next() {
            Some("application/json") => parsed(),
            Some("application/problem+json") => json!({ "code": parsed()["code"] }),
            _ => {
                json!({ "type": mime, "bytes": bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>() })
            }
        };
        if let Some(tunables) = body["tunables"].as_array() {
            let named =
                |one: &Value| (one["name"].as_str().expect("a name").to_owned(), one["value"].clone());
            body["tunables"] = Value::Object(tunables.iter().map(named).collect());
        }
        Self { status, body }
    }
}

impl Exchange {
    /// Asks again. Answers a line for each part of the old answer that the new one lacks or has otherwise. It may have
    /// more fields, but no longer lists.
    pub async fn differences(&self, url: &str) -> Vec<String> {
        let Question { who, method, path, .. } = &self.question;
        let new = self.question.ask(url).await;
        let mut found = Vec::new();
        compare(&format!("{who}: {method} {path} "), &json!(self.answer), &json!(new), &mut found);
        found
    }
}

/// Adds a line to `found` for each part of an old answer that a new one lacks or has otherwise.
pub fn compare(place: &str, old: &Value, new: &Value, found: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (name, old) in old {
                match new.get(name) {
                    Some(new) => compare(&format!("{place}.{name}"), old, new, found),
                    None => found.push(format!("{place}.{name}: was {:.200}, is absent", old.to_string())),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let (mut old, mut new): (Vec<&Value>, Vec<&Value>) = (old.iter().collect(), new.iter().collect());
            // Up to format 11 a user's rooms are ordered by their newest event, and since then by their newest message.
            if place.ends_with("/v1/rooms .body.rooms") || place.ends_with("/v1/rooms.rooms") {
                old.sort_by_key(|room| room["room"].to_string());
                new.sort_by_key(|room| room["room"].to_string());
            }
            for (index, (old, new)) in old.into_iter().zip(new).enumerate() {
                compare(&format!("{place}[{index}]"), old, new, found);
            }
        }
        _ if old == new => {}
        _ => found.push(format!("{place}: was {:.200}, is {:.200}", old.to_string(), new.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_may_gain_fields_and_nothing_else() {
        let old = json!({ "events": [{ "seq": 1 }], "next": null });
        for (new, expected) in [
            (json!({ "events": [{ "seq": 1, "bot": true }], "next": null, "more": false }), 0),
            (json!({ "events": [{ "seq": 2 }], "next": null }), 1),
            (json!({ "events": [{ "seq": 1 }, { "seq": 2 }], "next": null }), 1),
            (json!({ "events": [] }), 2),
        ] {
            let mut found = Vec::new();
            compare("", &old, &new, &mut found);
            assert_eq!(found.len(), expected, "{new}: {found:?}");
        }
    }
}
