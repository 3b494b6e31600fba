//! Gives the account its data, and saves the responses that later lines name.

use anyhow::Context;
use futures_util::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::requester::{FilledRequest, PATIENCE, Requester};
use super::script::Preparation;
use crate::accounts::patiently;

/// Repetitions of a line that are under way together.
const AT_ONCE: usize = 64;
/// The syllables of a text that nearly fills `limits.text_bytes_max`.
const SYLLABLES: usize = 4_800;
/// The most users that a request may name.
const NAMED_MAX: usize = 99;

/// The values of the placeholders that are no responses.
pub(super) fn constants(size: usize) -> Value {
    let people: Vec<String> = (0..size.min(NAMED_MAX)).map(|number| format!("person{number}")).collect();
    json!({
        "password": "a password that no list has",
        "people": people,
        "words": rare_words(),
        "laughter": "하".repeat(SYLLABLES),
        "laugh": "하".repeat(120),
    })
}

/// Sends these lines one after the other, each to its end.
pub(super) async fn prepare(
    requester: &Requester,
    lines: &[Preparation],
    size: usize,
    saved: &mut Value,
) -> anyhow::Result<()> {
    for line in lines {
        let known = [&*saved];
        let send = async |number: usize| {
            let request = FilledRequest::new(&line.request, number, &known)?;
            let response = patiently(PATIENCE, || requester.send(&request, number, None)).await?;
            anyhow::Ok(line.request.saved_name(number).map(|name| (name, response)))
        };
        let sent = stream::iter(0..line.times(size)).map(send).buffer_unordered(AT_ONCE);
        let responses: anyhow::Result<Vec<Option<(String, Value)>>> = sent.try_collect().await;
        let responses =
            responses.with_context(|| format!("`{}` {}", line.request.operation, line.request.fields))?;
        if let Some(saved) = saved.as_object_mut() {
            saved.extend(responses.into_iter().flatten());
        }
    }
    Ok(())
}

/// Words of three syllables, of which none comes twice: the most work for the search index.
fn rare_words() -> String {
    let syllables: Vec<char> = ('가'..='힣').step_by(2).take(SYLLABLES).collect();
    let words: Vec<String> = syllables.chunks(3).map(String::from_iter).collect();
    words.join(" ")
}
