//! The format of server-sent events (HTML Standard, section 9.2).

use madang_actors::session::outbound::Close;
use madang_protocol::watching::Watch;
use serde::Deserialize;
use serde_json::json;

/// Stands between a cursor and the proof of its ticket. Neither contains it.
const BEFORE_PROOF: char = '~';

/// Stands between a cursor and the seq of a watched room. No cursor contains it.
const BEFORE_SEQ: char = '@';

/// `Last-Event-ID`: where the stream before this one ended.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LastEvent {
    pub(super) cursor: String,
    /// How far it has brought the room that it watched.
    pub(super) watched_seq: Option<u64>,
    /// What opens an old ticket again.
    pub(super) proof: Option<String>,
}

impl LastEvent {
    pub(super) fn parse(text: &str) -> Self {
        let text = text.trim();
        let (rest, proof) =
            text.rsplit_once(BEFORE_PROOF).map_or((text, None), |(rest, proof)| (rest, Some(proof)));
        let (cursor, seq) = rest.split_once(BEFORE_SEQ).unwrap_or((rest, ""));
        Self { cursor: cursor.to_owned(), watched_seq: seq.parse().ok(), proof: proof.map(str::to_owned) }
    }
}

/// How far a stream has brought the room that it watches. Each of its events is a new id.
pub(super) struct WatchedPosition {
    /// How an event of the room begins, up to its seq.
    event_prefix: String,
    seq: Option<u64>,
    /// The newest cursor, which each id repeats.
    cursor: String,
}

#[derive(Deserialize)]
struct WatchAnswer {
    watch: AnsweredWatch,
}

#[derive(Deserialize)]
struct AnsweredWatch {
    page: AnsweredPage,
}

#[derive(Deserialize)]
struct AnsweredPage {
    through_seq: u64,
}

impl WatchedPosition {
    pub(super) fn new(watch: &Watch) -> Self {
        let event_prefix = format!(r#"{{"event":{{"room":"{}","seq":"#, watch.room);
        Self { event_prefix, seq: watch.after, cursor: String::new() }
    }

    /// The seq through which an object brings the room. A crowd gets each event, so only its beginning is parsed.
    fn seq_of(&self, object: &[u8]) -> Option<u64> {
        if let Some(rest) = object.strip_prefix(self.event_prefix.as_bytes()) {
            return str::from_utf8(rest.split(|byte| *byte == b',').next()?).ok()?.parse().ok();
        }
        if !object.starts_with(br#"{"watch":"#) {
            return None;
        }
        Some(serde_json::from_slice::<WatchAnswer>(object).ok()?.watch.page.through_seq)
    }
}

/// Writes objects as events.
pub(super) struct EventWriter {
    /// The proof of the ticket that opened the stream. It is a part of each id.
    pub(super) proof: Option<String>,
    pub(super) watched: Option<WatchedPosition>,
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
        let seq = self.watched.as_ref().and_then(|watched| watched.seq);
        let seq = seq.map(|seq| format!("{BEFORE_SEQ}{seq}")).unwrap_or_default();
        let proof = self.proof.as_ref().map(|proof| format!("{BEFORE_PROOF}{proof}")).unwrap_or_default();
        format!("{cursor}{seq}{proof}")
    }

    /// Writes an object, which is one line.
    pub(super) fn write(&mut self, object: &[u8], to: &mut Vec<u8>) {
        let mut cursor = cursor(object);
        if let Some(watched) = &mut self.watched {
            if let Some(cursor) = &cursor {
                watched.cursor.clone_from(cursor);
            } else if let Some(seq) = watched.seq_of(object) {
                watched.seq = Some(seq);
                cursor = Some(watched.cursor.clone());
            }
        }
        if let Some(cursor) = cursor {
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
        let written = |writer: &mut EventWriter, object: &str| {
            let mut text = Vec::new();
            writer.write(object.as_bytes(), &mut text);
            String::from_utf8(text).unwrap()
        };
        let mut plain = EventWriter { proof: None, watched: None };
        let event = r#"{"event":{"text":"\n\ncursor"}}"#;
        assert_eq!(written(&mut plain, event), format!("data: {event}\n\n"));
        assert_eq!(written(&mut plain, r#"{"cursor":"Ab"}"#), "id: Ab\ndata: {\"cursor\":\"Ab\"}\n\n");
        let mut ticket = EventWriter { proof: Some("p".into()), watched: None };
        let connect = r#"{"connect":{"user":"jun","cursor":"Ab"}}"#;
        assert_eq!(written(&mut ticket, connect), format!("id: Ab~p\ndata: {connect}\n\n"));
        let mut close = Vec::new();
        EventWriter::write_close(Close::REVOKED, &mut close);
        assert_eq!(close, b"data: {\"close\":{\"code\":3502,\"name\":\"revoked\"}}\n\n");
    }

    #[test]
    fn a_last_event_has_a_cursor_and_may_have_a_proof() {
        let last = |cursor: &str, proof: Option<&str>| LastEvent {
            watched_seq: None,
            cursor: cursor.to_owned(),
            proof: proof.map(str::to_owned),
        };
        assert_eq!(LastEvent::parse("Ab~p"), last("Ab", Some("p")));
        assert_eq!(LastEvent::parse(" Ab "), last("Ab", None));
        assert_eq!(LastEvent::parse(""), last("", None));
    }
}
