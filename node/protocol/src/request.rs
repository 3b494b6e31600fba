//! Reads what a client sends over WebSocket: a command such as `{"id":7,"send":{…}}`, or the ping `{}`.

use std::fmt;

use serde::de::{self, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::error::ApiError;
use super::json;
use super::operation::{Operation, Request, WrittenRequest};

/// The largest command id: the largest integer that JavaScript represents exactly.
pub const ID_MAX: u64 = (1 << 53) - 1;

/// One JSON object from a client.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(
    clippy::large_enum_variant,
    reason = "nearly every object is a command; a box would cost each an allocation"
)]
pub enum IncomingObject {
    /// `{}`: the client is still there.
    Ping,
    /// A request to carry out.
    Command(ClientCommand),
}

/// One command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientCommand {
    /// The id that the client chose; the reply repeats it.
    pub id: u64,
    /// The request.
    pub request: Request,
    /// The length of the JSON object in bytes.
    pub bytes: usize,
    /// The text of the request, if it was [kept](IncomingObject::parse_keeping).
    pub written: Option<WrittenRequest>,
    /// The trace to which the client counts it, as in the HTTP header of that name. It is not checked.
    pub traceparent: Option<String>,
}

/// An object that is not a valid command. The client gets an error, and the connection stays open.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidCommand {
    /// The id, if one could be read.
    pub id: Option<u64>,
    /// What is wrong with it.
    pub error: ApiError,
}

impl IncomingObject {
    /// Parses one object.
    ///
    /// # Errors
    /// `bad_request` with the reason. `id` is set if it could be read.
    pub fn parse(text: &str) -> Result<Self, InvalidCommand> {
        Self::parse_keeping(text, |_| false)
    }

    /// The same, with a copy of the request's text if `keeps` wants one.
    ///
    /// # Errors
    /// As [`parse`](Self::parse).
    pub fn parse_keeping(text: &str, keeps: impl FnOnce(&Request) -> bool) -> Result<Self, InvalidCommand> {
        let nameless = |error| InvalidCommand { id: None, error };
        let frame: RequestFrame<'_> = serde_json::from_str(json::strip_byte_order_mark(text))
            .map_err(|error| nameless(ApiError::bad_request(format!("not a command: {error}"))))?;
        let id = match frame.id {
            None => None,
            Some(raw) => match raw.get().parse::<u64>() {
                Ok(id) if (1..=ID_MAX).contains(&id) => Some(id),
                _ => {
                    let message = format!("field `id`: a whole number from 1 to {ID_MAX} is wanted");
                    return Err(nameless(ApiError::bad_request(message)));
                }
            },
        };
        let invalid = |message: String| InvalidCommand { id, error: ApiError::bad_request(message) };
        let (name, fields) = match (frame.operation, frame.further) {
            (None, _) if id.is_none() => return Ok(Self::Ping),
            (None, _) => return Err(invalid("there is no operation beside the id".into())),
            (Some(_), Some(second)) => {
                return Err(invalid(format!("one operation per object: `{second}` is one too many")));
            }
            (Some(operation), None) => operation,
        };
        let operation = Operation::from_name(&name)
            .ok_or_else(|| invalid(format!("there is no operation `{name}`{}", suggestion(&name))))?;
        let id = id.ok_or_else(|| invalid(format!("`{name}` needs an `id`")))?;
        let request = Request::read_text(operation, fields.get()).map_err(|error| InvalidCommand {
            id: Some(id),
            error: ApiError { message: format!("{name}: {}", error.message), ..error },
        })?;
        let written = keeps(&request).then(|| WrittenRequest::Text(fields.get().to_owned()));
        let traceparent = match frame.traceparent {
            Some(raw) => serde_json::from_str(raw.get())
                .map_err(|_| invalid("field `traceparent`: a string is wanted".into()))?,
            None => None,
        };
        Ok(Self::Command(ClientCommand { id, request, bytes: text.len(), written, traceparent }))
    }
}

fn suggestion(name: &str) -> String {
    Operation::ALL
        .iter()
        .map(|operation| operation.name())
        .map(|known| (strsim::jaro_winkler(known, name), known))
        .filter(|(likeness, _)| *likeness > 0.8)
        .max_by(|a, b| a.0.total_cmp(&b.0))
        .map(|(_, known)| format!("; did you mean `{known}`?"))
        .unwrap_or_default()
}

/// The outer object. Its values stay text until the operation is known, so the fields are parsed only once.
#[derive(Default)]
struct RequestFrame<'a> {
    id: Option<&'a RawValue>,
    traceparent: Option<&'a RawValue>,
    operation: Option<(String, &'a RawValue)>,
    further: Option<String>,
}

impl<'de> de::Deserialize<'de> for RequestFrame<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(FrameVisitor)
    }
}

struct FrameVisitor;

impl<'de> Visitor<'de> for FrameVisitor {
    type Value = RequestFrame<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with an id and one operation")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut frame = RequestFrame::default();
        while let Some(key) = map.next_key::<String>()? {
            if key == "id" {
                if frame.id.is_some() {
                    return Err(de::Error::duplicate_field("id"));
                }
                frame.id = Some(map.next_value()?);
            } else if key == "traceparent" {
                if frame.traceparent.is_some() {
                    return Err(de::Error::duplicate_field("traceparent"));
                }
                frame.traceparent = Some(map.next_value()?);
            } else if frame.operation.is_none() {
                frame.operation = Some((key, map.next_value()?));
            } else {
                map.next_value::<IgnoredAny>()?;
                frame.further.get_or_insert(key);
            }
        }
        Ok(frame)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ErrorKind;

    const ROOM: &str = "01K9ZZZZZZZZZZZZZZZZZZZZZZ";

    fn refusal(text: &str) -> (Option<u64>, String) {
        let invalid = IncomingObject::parse(text).unwrap_err();
        assert_eq!(invalid.error.kind, ErrorKind::BadRequest);
        (invalid.id, invalid.error.message)
    }

    #[test]
    fn a_command_is_its_id_and_its_operation_in_any_order() {
        let send = format!(r#"{{"room":"{ROOM}","cid":"c1","text":"안녕"}}"#);
        for text in [format!(r#"{{"id":7,"send":{send}}}"#), format!(r#"{{"send":{send},"id":7}}"#)] {
            let IncomingObject::Command(ClientCommand { id: 7, request: Request::Send(send), .. }) =
                IncomingObject::parse(&text).unwrap()
            else {
                panic!("{text}")
            };
            assert_eq!((send.room.to_string().as_str(), send.cid.as_str()), (ROOM, "c1"));
            assert_eq!((send.text.as_str(), send.after), ("안녕", None));
        }
    }

    #[test]
    fn a_command_may_name_its_trace_before_or_after_its_operation() {
        for (text, expected) in [
            (r#"{"id":7,"traceparent":"00-a","me":{}}"#, Some("00-a")),
            (r#"{"id":7,"me":{},"traceparent":"00-a"}"#, Some("00-a")),
            (r#"{"id":7,"me":{},"traceparent":null}"#, None),
        ] {
            let Ok(IncomingObject::Command(command)) = IncomingObject::parse(text) else { panic!("{text}") };
            assert_eq!(command.traceparent.as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn an_empty_object_is_a_ping() {
        assert_eq!(IncomingObject::parse(" {} "), Ok(IncomingObject::Ping));
    }

    #[test]
    fn what_is_wrong_is_named_and_the_id_given_back() {
        let rows = [
            ("hello", None, "not a command"),
            ("[1]", None, "an object with an id and one operation"),
            (r#"{"id":0,"me":{}}"#, None, "field `id`"),
            (r#"{"id":"7","me":{}}"#, None, "field `id`"),
            (r#"{"id":9007199254740992,"me":{}}"#, None, "field `id`"),
            (r#"{"id":1,"id":2,"me":{}}"#, None, "duplicate field `id`"),
            (r#"{"me":{}}"#, None, "`me` needs an `id`"),
            (r#"{"id":7}"#, Some(7), "no operation"),
            (r#"{"id":7,"sned":{}}"#, Some(7), "no operation `sned`; did you mean `send`?"),
            (r#"{"id":7,"me":{},"logout":{}}"#, Some(7), "`logout` is one too many"),
            (r#"{"id":7,"me":{},"traceparent":5}"#, Some(7), "field `traceparent`"),
            (r#"{"id":7,"me":{"x":1}}"#, Some(7), "unknown field `x`"),
            (r#"{"id":7,"me":5}"#, Some(7), "me: invalid type: integer `5`"),
            (r#"{"id":7,"send":{"cid":"a","text":"t"}}"#, Some(7), "send: missing field `room`"),
            (r#"{"id":7,"room":{"room":"x"}}"#, Some(7), "field `room`: a room id has 26 characters"),
            (r#"{"id":7,"profile":{"user":"Min Ji"}}"#, Some(7), "field `user`: a user id has"),
            (r#"{"id":7,"rooms":{"limit":101}}"#, Some(7), "field `limit`: a limit is 1 to 100, not 101"),
            (r#"{"id":7,"rooms":{"limit":"5"}}"#, Some(7), "field `limit`: invalid type"),
            (r#"{"id":7,"set_profile":{"display_name":""}}"#, Some(7), "field `display_name`: 1 to 64"),
            (
                r#"{"id":7,"create_room":{"kind":"group","members":["ab","C"]}}"#,
                Some(7),
                "field `members[1]`: a user id has",
            ),
            (r#"{"id":7,"create_room":{"kind":"club"}}"#, Some(7), "unknown variant `club`"),
            (r#"{"id":7,"create_room":{"kind":"direct"}}"#, Some(7), "field `with`"),
            (r#"{"id":7,"sign_up":{"user":"ab","password":"short"}}"#, Some(7), "8 to 256 bytes"),
        ];
        for (text, id, named) in rows {
            let (got_id, message) = refusal(text);
            assert_eq!(got_id, id, "{text}");
            assert!(message.contains(named), "{text}: {message}");
        }
    }

    fn request(text: &str) -> Request {
        match IncomingObject::parse(text) {
            Ok(IncomingObject::Command(command)) => command.request,
            other => panic!("{text}: {other:?}"),
        }
    }

    #[test]
    fn commands_are_read_as_clients_write_them() {
        let room = |fields: &str| format!(r#"{{"id":7,"set_room":{{"room":"{ROOM}",{fields}}}}}"#);
        for (written, meant) in [
            (room(r#""places_max":80.0"#), room(r#""places_max":80"#)),
            (format!("\u{feff}{}", room(r#""title":"T""#)), room(r#""title":"T""#)),
            (r#"{"id":7,"rooms":{"next":""}}"#.into(), r#"{"id":7,"rooms":{}}"#.into()),
            (
                r#"{"id":7,"open_rooms":{"search":"","next":null}}"#.into(),
                r#"{"id":7,"open_rooms":{}}"#.into(),
            ),
        ] {
            assert_eq!(request(&written), request(&meant), "{written}");
        }
        assert_eq!(IncomingObject::parse("\u{feff}{}"), Ok(IncomingObject::Ping));
    }

    #[test]
    fn mistakes_are_told_in_words_of_json() {
        let send =
            |fields: &str| format!(r#"{{"id":7,"send":{{"room":"{ROOM}","cid":"c","text":"t",{fields}}}}}"#);
        let rows = [
            (
                send(r#""mentions":["jun"]"#),
                "field `mentions`: invalid type: array, expected an object with `users` and `room`",
            ),
            (
                send(r#""mentions":{"users":"jun"}"#),
                "field `mentions.users`: invalid type: string \"jun\", expected an array",
            ),
            (send(r#""content":"x""#), "field `content`: invalid type: string \"x\", expected an object"),
            (
                send(r#""reply":"5""#),
                "field `reply`: invalid type: string \"5\", expected a whole number from 0 on",
            ),
            (
                send(r#""reply":5.5"#),
                "field `reply`: invalid type: floating point `5.5`, expected a whole number from 0 on",
            ),
            (send(r#""reply":5.0,"reply":6"#), "duplicate field `reply`"),
            (send(r#""text":"two""#), "duplicate field `text`"),
        ];
        for (text, named) in rows {
            assert_eq!(refusal(&text).1, format!("send: {named}"), "{text}");
        }
    }

    #[test]
    fn rules_between_fields_are_checked() {
        let rows = [
            (format!(r#"{{"id":1,"send":{{"room":"{ROOM}","cid":"c","text":""}}}}"#), "field `text`"),
            (format!(r#"{{"id":1,"history":{{"room":"{ROOM}","before":1,"after":2}}}}"#), "only one of them"),
            (format!(r#"{{"id":1,"set_room":{{"room":"{ROOM}"}}}}"#), "at least one field beside `room`"),
        ];
        for (text, named) in rows {
            let (_, message) = refusal(&text);
            assert!(message.contains(named), "{text}: {message}");
        }
    }

    #[test]
    fn passwords_and_tokens_do_not_show_in_debug_output() {
        let text = r#"{"id":1,"login":{"user":"minji","password":"hunter22-secret"}}"#;
        assert!(!format!("{:?}", IncomingObject::parse(text).unwrap()).contains("hunter22"));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_text_is_read_or_refused_but_never_more(text in ".{0,200}") {
            let _ = IncomingObject::parse(&text);
        }

        #[test]
        fn every_valid_id_is_given_back(id in 1..=ID_MAX) {
            let text = format!(r#"{{"id":{id},"me":{{}}}}"#);
            let request = Request::Me(Default::default());
            let expected = ClientCommand { id, request, bytes: text.len(), written: None, traceparent: None };
            proptest::prop_assert_eq!(IncomingObject::parse(&text), Ok(IncomingObject::Command(expected)));
        }
    }
}
