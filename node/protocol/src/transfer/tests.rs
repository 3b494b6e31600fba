//! One line at a time.

use super::*;

const MESSAGE: &str = r#"{"type":"message","room":"r","id":"m","at_ms":1700000000000"#;

#[test]
fn a_line_reads_the_same_however_a_program_has_written_it() {
    let plain = r#"{"type":"message","room":"7","id":"8","at_ms":1700000000000,"custom":{"price":1.50}}"#;
    let other = r#" { "custom": { "price" : 1.50 }, "text": null, "reactions": null, "at_ms": 1700000000000, "id": 8, "room": 7, "type": "message" }"#;
    let line = TransferLine::read(other).unwrap();
    assert_eq!(serde_json::to_string(&line).unwrap(), plain);
}

#[test]
fn a_wrong_line_names_its_cause() {
    let message = |rest: &str| format!("{MESSAGE},{rest}}}");
    for (line, cause) in [
        (MESSAGE.to_owned(), "cut off"),
        ("[1]".to_owned(), "one whole JSON object"),
        (r#"{"id":1}"#.to_owned(), "`type` is missing"),
        (r#"{"type":"post"}"#.to_owned(), "one of madang, user"),
        (r#"{"type":"madang","version":2,"source":"s"}"#.to_owned(), "version 1"),
        (r#"{"type":"message","room":"r","id":"m"}"#.to_owned(), "missing field `at_ms`"),
        (
            r#"{"type":"message","room":"r","id":"m","at_ms":1700000000}"#.to_owned(),
            "no time in milliseconds",
        ),
        (r#"{"type":"user","id":1.5}"#.to_owned(), "field `id`: an id is a string"),
        (r#"{"type":"user","id":"a","password_hash":"$2b$12$x"}"#.to_owned(), "only Argon2id"),
        (r#"{"type":"user","id":"a","subject":"1","mail":"a@example.org"}"#.to_owned(), "only one of"),
        (
            r#"{"type":"room","id":"r","kind":"direct","users":["a","b"],"title":"t"}"#.to_owned(),
            "make it a group",
        ),
        (r#"{"type":"room","id":"r","kind":"open","slow_mode_s":100000}"#.to_owned(), "field `slow_mode_s`"),
        (r#"{"type":"room","id":"r","kind":"open","picture":"javascript:x"}"#.to_owned(), "field `picture`"),
        (r#"{"type":"room","id":"r"}"#.to_owned(), "missing field `kind`"),
        (message(r#""txet":"a""#), "unknown field `txet`"),
        (message(r#""text":"a","text":"b""#), "duplicate field `text`"),
        (message(r#""attachment":{"url":"javascript:x"}"#), "field `attachment.url`"),
        (message(r#""attachment":{}"#), "`attachment.path`"),
        (message(r#""poll":{"answers":["a","b"],"counts":[1],"voters":1}"#), "`poll.counts`"),
        (message(r#""reactions":[{"emoji":"a b","users":[]}]"#), "`reactions[].emoji`"),
    ] {
        let why = TransferLine::read(&line).unwrap_err();
        assert!(why.contains(cause), "{line}: {why}");
    }
}

#[test]
fn the_manual_has_the_present_schema() {
    assert!(include_str!("../../../../docs/transfer.schema.json") == json_schema(), "run `make docs`");
}
