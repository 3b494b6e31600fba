//! The format of server-sent events (HTML Standard, section 9.2).

use madang_actors::outbound::Close;
use serde::Deserialize;
use serde_json::json;

/// Stands between a cursor and the proof of its ticket. Neither contains it.
const BEFORE_PROOF: char = '~';

/// `Last-Event-ID`: where the stream before this one ended.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LastEvent {
    pub(super) cursor: String,
    /// What opens an old ticket again.
    pub(super) proof: Option<String>,
}

impl LastEvent {
    pub(super) fn parse(text: &str) -> Self {
        let text = text.trim();
        match text.rsplit_once(BEFORE_PROOF) {
            Some((cursor, proof)) => Self { cursor: cursor.to_owned(), proof: Some(proof.to_owned()) },
            None => Self { cursor: text.to_owned(), proof: None },
        }
    }
}

/// Writes objects as events.
pub(super) struct EventWriter {
    /// The proof of the ticket that opened the stream. It is a part of each id.
    pub(super) proof: Option<String>,
}

/// An object with a cursor: `{"cursor":"…"}`, or the answer to `connect`.
#[derive(Deserialize)]
struct WithCursor {
    cursor: Option<String>,
    connect: Option<AnsweredCursor>,
}

#[derive(Deserialize)]
struct AnsweredCursor {
    cursor: String,
}

impl EventWriter {
    /// What the client sends as `Last-Event-ID` to go on at this cursor.
    pub(super) fn id(&self, cursor: &str) -> String {
        self.proof
            .as_ref()
            .map_or_else(|| cursor.to_owned(), |proof| format!("{cursor}{BEFORE_PROOF}{proof}"))
    }

    /// Writes an object, which is one line.
    pub(super) fn write(&self, object: &[u8], to: &mut Vec<u8>) {
        if let Some(cursor) = cursor(object) {
            to.extend_from_slice(format!("id: {}\n", self.id(&cursor)).as_bytes());
        }
        to.extend_from_slice(b"data: ");
        to.extend_from_slice(object);
        to.extend_from_slice(b"\n\n");
    }

    /// Writes why the stream ends.
    pub(super) fn write_close(Close { code, reason }: Close, to: &mut Vec<u8>) {
        let object = json!({ "close": { "code": code, "name": reason } });
        to.extend_from_slice(format!("data: {object}\n\n").as_bytes());
    }
}

/// The cursor in an object that has one.
pub(super) fn cursor(object: &[u8]) -> Option<String> {
    let has_one = object.starts_with(br#"{"cursor":"#) || object.starts_with(br#"{"connect":"#);
    let read: WithCursor = has_one.then(|| serde_json::from_slice(object).ok())??;
    read.cursor.or(read.connect.map(|answer| answer.cursor))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_object_is_an_event_and_a_cursor_is_its_id() {
        let written = |writer: &EventWriter, object: &str| {
            let mut text = Vec::new();
            writer.write(object.as_bytes(), &mut text);
            String::from_utf8(text).unwrap()
        };
        let plain = EventWriter { proof: None };
        let event = r#"{"event":{"text":"\n\ncursor"}}"#;
        assert_eq!(written(&plain, event), format!("data: {event}\n\n"));
        assert_eq!(written(&plain, r#"{"cursor":"Ab"}"#), "id: Ab\ndata: {\"cursor\":\"Ab\"}\n\n");
        let ticket = EventWriter { proof: Some("p".into()) };
        let connect = r#"{"connect":{"user":"jun","cursor":"Ab"}}"#;
        assert_eq!(written(&ticket, connect), format!("id: Ab~p\ndata: {connect}\n\n"));
        let mut close = Vec::new();
        EventWriter::write_close(Close::REVOKED, &mut close);
        assert_eq!(close, b"data: {\"close\":{\"code\":3502,\"name\":\"revoked\"}}\n\n");
    }

    #[test]
    fn a_last_event_has_a_cursor_and_may_have_a_proof() {
        let last = |cursor: &str, proof: Option<&str>| LastEvent {
            cursor: cursor.to_owned(),
            proof: proof.map(str::to_owned),
        };
        assert_eq!(LastEvent::parse("Ab~p"), last("Ab", Some("p")));
        assert_eq!(LastEvent::parse(" Ab "), last("Ab", None));
        assert_eq!(LastEvent::parse(""), last("", None));
    }
}
