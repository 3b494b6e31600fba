//! Makes a message of what a program posted: a form or JSON, whatever its `Content-Type` says, since `curl -d` calls
//! everything a form.

use madang_model::row::Mentions;
use madang_service::service::WebhookMessage;
use madang_text::unicode;
use serde_json::Value;

use super::{markup, slack};

/// The longest name that a program can show with a message, in characters.
const NAME_CHARS_MAX: usize = 64;
const HOW: &str = "send `text=hello` as a form, or {\"text\":\"hello\"} as JSON";

/// Reads a body. Errors: a sentence for the program's author.
pub fn read(body: &[u8]) -> Result<WebhookMessage, String> {
    let body = std::str::from_utf8(body).map_err(|_| "the body is no text in UTF-8".to_owned())?.trim();
    if body.is_empty() {
        return Err(format!("the body is empty: {HOW}"));
    }
    if body.starts_with('{') {
        return message(&json(body)?);
    }
    let (mut text, mut name, mut payload) = (None, None, None);
    for (field, value) in form_urlencoded::parse(body.as_bytes()) {
        match field.as_ref() {
            "text" => text = Some(value),
            "username" => name = Some(value),
            "payload" => payload = Some(value),
            _ => {}
        }
    }
    match (payload, text) {
        (Some(payload), _) => message(&json(&payload)?),
        (None, Some(text)) => {
            let mut mentions = Mentions::default();
            finish(markup::read(&text, &mut mentions), name.as_deref(), mentions)
        }
        (None, None) => Err(format!("there is no text: {HOW}")),
    }
}

fn json(text: &str) -> Result<Value, String> {
    serde_json::from_str(text).map_err(|error| format!("this is no JSON: {error}"))
}

fn message(message: &Value) -> Result<WebhookMessage, String> {
    let mut mentions = Mentions::default();
    let text = slack::text(message, &mut mentions);
    finish(text, slack::string(message, "username"), mentions)
}

fn finish(text: String, name: Option<&str>, mentions: Mentions) -> Result<WebhookMessage, String> {
    if text.trim().is_empty() {
        return Err(format!("there is no text: {HOW}"));
    }
    Ok(WebhookMessage { text, name: name.and_then(line), mentions, key: None })
}

/// A name as one visible line; `None`: nothing is left of it.
fn line(name: &str) -> Option<String> {
    let name: String = name.chars().filter(|c| !unicode::disturbs_layout(*c)).take(NAME_CHARS_MAX).collect();
    let name = unicode::trim(&name);
    unicode::is_visible(name).then(|| name.to_owned())
}

#[cfg(test)]
mod tests;
