//! Data of a product's own on messages, rooms and users: a small JSON object that the server keeps. It reads only
//! the top level of a room's, to find the room by it.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::value::RawValue;
use utoipa::openapi::schema::{AdditionalProperties, ObjectBuilder};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

use super::error::{ApiError, ErrorKind};
use super::json;

/// The most bytes of the object, without spaces between its parts.
pub const CUSTOM_BYTES_MAX: usize = 4_096;
/// How deep objects and arrays may be inside each other. The object itself is the first.
pub const CUSTOM_DEPTH_MAX: usize = 8;

/// A JSON object as it was written, without spaces between its parts. So numbers keep their digits, and it is one line.
#[derive(Debug, Clone, Serialize)]
#[serde(transparent)]
pub struct Custom(Box<RawValue>);

impl Custom {
    /// What [`into_string`](Self::into_string) gave to be stored. `None`: it is no JSON.
    pub fn stored(text: &str) -> Option<Self> {
        RawValue::from_string(text.to_owned()).ok().map(Self)
    }

    /// The field `custom` of a request, from its JSON text. A tree of it has lost how numbers were written.
    ///
    /// # Errors
    /// `bad_request` with the reason.
    pub fn written_in(request: &[u8]) -> Result<Option<Self>, ApiError> {
        #[derive(Deserialize)]
        struct WithCustom {
            custom: Option<Custom>,
        }
        let request = request.strip_prefix("\u{feff}".as_bytes()).unwrap_or(request);
        let read = serde_json::from_slice::<WithCustom>(request).map_err(|error| {
            ApiError::bad_request(format!("field `custom`: {}", json::strip_position(&error.to_string())))
        });
        Ok(read?.custom)
    }

    /// The JSON text.
    pub fn as_str(&self) -> &str {
        self.0.get()
    }

    /// The strings, numbers and booleans at its top level, by name. Numbers are as they were written.
    pub fn plain_fields(&self) -> BTreeMap<String, String> {
        let fields: BTreeMap<String, Box<RawValue>> = serde_json::from_str(self.as_str()).unwrap_or_default();
        let plain = |json: &str| match json.chars().next()? {
            '"' => serde_json::from_str::<String>(json).ok(),
            '{' | '[' | 'n' => None,
            _ => Some(json.to_owned()),
        };
        fields.into_iter().filter_map(|(name, value)| Some((name, plain(value.get())?))).collect()
    }

    /// Takes the JSON text out.
    pub fn into_string(self) -> String {
        Box::<str>::from(self.0).into_string()
    }

    /// Checks the size, which reading does not: it is another kind of error.
    ///
    /// # Errors
    /// `too_large`, with the limit.
    pub fn check_size(&self) -> Result<(), ApiError> {
        match self.as_str().len() {
            0..=CUSTOM_BYTES_MAX => Ok(()),
            bytes => Err(ApiError::new(
                ErrorKind::TooLarge,
                format!(
                    "field `custom`: it has {bytes} bytes, and {CUSTOM_BYTES_MAX} are allowed; keep the rest elsewhere"
                ),
            )),
        }
    }
}

impl PartialEq for Custom {
    fn eq(&self, other: &Self) -> bool {
        self.as_str() == other.as_str()
    }
}

impl Eq for Custom {}

impl<'de> Deserialize<'de> for Custom {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let (text, depth) = compact(Box::<RawValue>::deserialize(from)?.get());
        if !text.starts_with('{') {
            return Err(de::Error::custom("an object is wanted"));
        }
        if depth > CUSTOM_DEPTH_MAX {
            return Err(de::Error::custom(format_args!(
                "it is {depth} deep, and {CUSTOM_DEPTH_MAX} are allowed"
            )));
        }
        // Refuses what readers would fail on or disagree about: half a character, a field twice, `1e999`.
        json::parse_strict(text.as_bytes()).map_err(de::Error::custom)?;
        let text = if text.len() > CUSTOM_BYTES_MAX { unescaped(&text) } else { text };
        RawValue::from_string(text).map(Self).map_err(de::Error::custom)
    }
}

impl PartialSchema for Custom {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .description(Some("Data of your own: a JSON object of up to 4,096 bytes, up to 8 deep."))
            .additional_properties(Some(AdditionalProperties::FreeForm(true)))
            .into()
    }
}

impl ToSchema for Custom {}

/// Valid JSON without the spaces between its parts, and how deep it is.
fn compact(json: &str) -> (String, usize) {
    let mut text = String::with_capacity(json.len());
    let (mut depth, mut deepest, mut in_string, mut escaped) = (0_usize, 0, false, false);
    for c in json.chars() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => in_string = !in_string,
            _ if in_string => {}
            '{' | '[' => depth += 1,
            '}' | ']' => depth = depth.saturating_sub(1),
            _ if c.is_ascii_whitespace() => continue,
            _ => {}
        }
        deepest = deepest.max(depth);
        text.push(c);
    }
    (text, deepest)
}

/// Valid JSON whose strings have only the escapes that JSON requires. Some libraries escape all but ASCII.
fn unescaped(json: &str) -> String {
    let (mut text, mut rest) = (String::with_capacity(json.len()), json);
    while let Some((before, from_quote)) = rest.find('"').and_then(|at| rest.split_at_checked(at)) {
        let mut strings = serde_json::Deserializer::from_str(from_quote).into_iter::<String>();
        let Some(Ok(string)) = strings.next() else { break };
        text.push_str(before);
        text.push_str(&serde_json::Value::String(string).to_string());
        rest = from_quote.get(strings.byte_offset()..).unwrap_or_default();
    }
    text + rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Operation, Request};

    /// The `custom` of a `send` with these further fields, by the way of WebSocket and by that of HTTP.
    fn sent(fields: &str) -> [Result<Option<String>, ApiError>; 2] {
        let text = format!(r#"{{"room":"01K9ZZZZZZZZZZZZZZZZZZZZZZ","cid":"c","text":"t",{fields}}}"#);
        let tree = json::parse_strict(text.as_bytes()).unwrap();
        let read = [
            Request::read_text(Operation::Send, &text),
            Request::read_parsed(Operation::Send, tree, text.as_bytes()),
        ];
        read.map(|request| match request? {
            Request::Send(send) => Ok(send.custom.map(Custom::into_string)),
            other => panic!("{other:?}"),
        })
    }

    #[test]
    fn numbers_texts_and_the_order_of_fields_stay_as_they_were_written() {
        let written =
            "{ \"z\" : [1.50, 123456789012345678901234567890, 1e3],\n\"a\": \" {\\\" \\u00e9\\\\\" }";
        let kept = r#"{"z":[1.50,123456789012345678901234567890,1e3],"a":" {\" \u00e9\\"}"#;
        // With `5.0` a text is read through a tree too.
        for beside in ["", r#","reply":5.0"#] {
            for read in sent(&format!(r#""custom":{written}{beside}"#)) {
                assert_eq!(read.unwrap().as_deref(), Some(kept));
            }
        }
        assert_eq!(serde_json::to_string(&Custom::stored(kept)).unwrap(), kept);
        assert_eq!(sent(r#""custom":null"#), [Ok(None), Ok(None)]);
    }

    #[test]
    fn the_limits_are_exact_and_named() {
        let deep = |depth: usize| format!(r#"{{"a":{}{}}}"#, "[".repeat(depth - 1), "]".repeat(depth - 1));
        let long = |bytes: usize| format!(r#"{{ "a": "{}" }}"#, "x".repeat(bytes - 8));
        for fits in [deep(8), long(4_096)] {
            assert!(sent(&format!(r#""custom":{fits}"#)).iter().all(Result::is_ok), "{fits}");
        }
        for (custom, kind, named) in [
            (deep(9), ErrorKind::BadRequest, "9 deep"),
            (long(4_097), ErrorKind::TooLarge, "4096"),
            ("[1]".to_owned(), ErrorKind::BadRequest, "an object"),
            (r#""{}""#.to_owned(), ErrorKind::BadRequest, "an object"),
        ] {
            for read in sent(&format!(r#""custom":{custom}"#)) {
                let error = read.unwrap_err();
                assert_eq!(error.kind, kind, "{error}");
                assert!(error.message.contains("`custom`") && error.message.contains(named), "{error}");
            }
        }
    }

    #[test]
    fn escapes_do_not_count_against_the_limit() {
        let with = |letter: &str, count| format!(r#"{{"a":"{}\"","n":1.50}}"#, letter.repeat(count));
        for read in sent(&format!(r#""custom":{}"#, with(r"\ud55c", 700))) {
            assert_eq!(read, Ok(Some(with("한", 700))));
        }
        assert!(sent(&format!(r#""custom":{}"#, with(r"\ud55c", 1_400))).iter().all(Result::is_err));
    }

    #[test]
    fn what_readers_would_fail_on_is_refused() {
        for text in [r#"{"a":"\ud800"}"#, r#"{"a":1,"a":2}"#, r#"{"a":1e999}"#] {
            assert!(serde_json::from_str::<Custom>(text).is_err(), "{text}");
        }
    }

    proptest::proptest! {
        #[test]
        fn any_texts_mean_the_same_afterwards_and_are_one_line(name in r#"[ "\\{\[a-c\n]{0,12}"#, text in ".{0,40}") {
            let object = serde_json::json!({ name: [text, { "a": null }] });
            let custom: Custom = serde_json::from_str(&format!("{object:#}")).unwrap();
            proptest::prop_assert_eq!(custom.as_str(), object.to_string());
        }
    }
}
