//! A request as a line of text: `CALLER OPERATION {FIELDS} -> NAME`. The drill `neighbour` and the simulator's table of costs
//! are written in such lines. Pure.
//!
//! `<NAME/field>` stands for a field of the response that was saved as `NAME`, and `<n>` for the number of a repetition.

use serde_json::{Map, Value};

/// One request. All texts but the operation may have placeholders.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScriptedRequest {
    /// The name of the saved response that has the token, or the code of a watch link. `None`, written as `-`: the request has no token.
    pub caller: Option<String>,
    /// Its name in the API reference.
    pub operation: String,
    /// A JSON object.
    pub fields: String,
    /// The name under which its response is saved.
    pub saved_as: Option<String>,
}

/// Why a line gives no request.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScriptError {
    /// A placeholder has no value.
    #[error("no line has saved <{0}>")]
    NotSaved(String),
    /// A placeholder does not end, or the fields are no JSON object.
    #[error("{0}")]
    Malformed(String),
}

impl ScriptedRequest {
    /// Splits a line. Its fields are checked when they are filled.
    pub fn parse(line: &str) -> Self {
        let (request, saved_as) = cut(line.trim(), " -> ");
        let (caller, rest) = word(request);
        let (operation, fields) = word(rest);
        Self {
            caller: (caller != "-").then(|| caller.to_owned()),
            operation: operation.to_owned(),
            fields: if fields.is_empty() { "{}" } else { fields }.to_owned(),
            saved_as: saved_as.map(str::to_owned),
        }
    }

    /// The caller's token. `saved`: objects of saved responses, of which the first that has a name counts.
    pub fn token(&self, number: usize, saved: &[&Value]) -> Result<Option<String>, ScriptError> {
        self.caller.as_deref().map(|caller| token_of(caller, number, saved)).transpose()
    }

    /// The fields, with their placeholders replaced.
    pub fn filled_fields(&self, number: usize, saved: &[&Value]) -> Result<Map<String, Value>, ScriptError> {
        let text = filled(&self.fields, number, saved)?;
        serde_json::from_str(&text)
            .map_err(|error| ScriptError::Malformed(format!("{error} in {}", self.fields)))
    }

    /// The name under which the response of a repetition is saved.
    pub fn saved_name(&self, number: usize) -> Option<String> {
        self.saved_as.as_ref().map(|name| numbered(name, number))
    }
}

/// The token in the response that was saved as `caller`. Of a watch link it is the code.
pub fn token_of(caller: &str, number: usize, saved: &[&Value]) -> Result<String, ScriptError> {
    let field = |name: &str| filled(&format!("<{caller}/{name}>"), number, saved);
    field("token").or_else(|error| field("code").map_err(|_| error))
}

/// Replaces each placeholder by what is saved there.
pub fn filled(text: &str, number: usize, saved: &[&Value]) -> Result<String, ScriptError> {
    let text = numbered(text, number);
    let mut parts = text.split('<');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let unclosed = || ScriptError::Malformed(format!("`<` without `>` in {text}"));
        let (name, rest) = part.split_once('>').ok_or_else(unclosed)?;
        let pointer = format!("/{name}");
        let value = saved.iter().find_map(|saved| saved.pointer(&pointer));
        result.push_str(&plain(value.ok_or_else(|| ScriptError::NotSaved(name.to_owned()))?));
        result.push_str(rest);
    }
    Ok(result)
}

/// A value as JSON, but a string without its quotes.
pub fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// The first word, and the rest.
pub fn word(text: &str) -> (&str, &str) {
    let (first, rest) = cut(text, " ");
    (first, rest.unwrap_or_default())
}

/// What comes before the first mark, and what comes after it.
pub fn cut<'a>(text: &'a str, mark: &str) -> (&'a str, Option<&'a str>) {
    text.split_once(mark).map_or((text, None), |(before, after)| (before.trim(), Some(after.trim())))
}

fn numbered(text: &str, number: usize) -> String {
    text.replace("<n>", &number.to_string())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_line_is_filled_from_the_first_object_that_has_each_name() {
        let request = ScriptedRequest::parse(r#"p<n> react {"room":"<big/room>","seq":<m<n>/seq>} -> r<n>"#);
        let own = json!({ "m7": { "seq": 3 } });
        let world = json!({ "p7": { "token": "t" }, "big": { "room": "R" }, "m7": { "seq": 9 } });
        assert_eq!(request.token(7, &[&own, &world]), Ok(Some("t".to_owned())));
        let fields = request.filled_fields(7, &[&own, &world]).map(Value::Object);
        assert_eq!(fields, Ok(json!({ "room": "R", "seq": 3 })));
        assert_eq!(request.saved_name(7).as_deref(), Some("r7"));
        assert_eq!(request.token(8, &[&world]), Err(ScriptError::NotSaved("p8/token".to_owned())));
        assert_eq!(token_of("guest", 0, &[&json!({ "guest": { "code": "c" } })]), Ok("c".to_owned()));
        assert_eq!(ScriptedRequest::parse("- sign_up_policy").token(0, &[]), Ok(None));
    }

    proptest! {
        #[test]
        fn any_line_gives_fields_or_an_error(line in "(-|[a-z<>n/{}\":, ]|->|마){0,40}") {
            let request = ScriptedRequest::parse(&line);
            let fields = request.filled_fields(1, &[&json!({ "a": 1 })]);
            let is_object = request.fields.trim_start().starts_with('{');
            prop_assert!(fields.is_err() || is_object);
        }
    }
}
