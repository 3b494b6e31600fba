//! Whole files in madang's format.

use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;
use crate::import::fuzz::{madang_lines, read_own};

const HEADER: &str = r#"{"type":"madang","version":1,"source":"s"}"#;
const BEGAN_MS: u64 = 1_700_000_000_000;
const LIMITS: ClusterLimits = ClusterLimits { text_bytes_max: 10, expired_ms: 0 };

fn file_of(lines: &[Value]) -> String {
    lines.iter().fold(HEADER.to_owned(), |file, line| format!("{file}\n{line}"))
}

fn lines_of(mut file: OwnFile) -> Vec<TransferLine> {
    let mut lines = Vec::new();
    let keep = |line| {
        lines.push(line);
        io::Result::Ok(())
    };
    file.for_each(keep).unwrap();
    lines
}

fn said(room: &str, id: u64, at: u64) -> Value {
    json!({ "type": "message", "room": room, "id": id, "at_ms": BEGAN_MS + at, "user": "a", "text": "안녕" })
}

fn known() -> Vec<Value> {
    vec![
        json!({ "type": "user", "id": "a", "subject": "1" }),
        json!({ "type": "user", "id": "b" }),
        json!({ "type": "room", "id": "r", "kind": "group" }),
        json!({ "type": "room", "id": "keyed", "kind": "group", "key": "k" }),
        json!({ "type": "room", "id": "two", "kind": "direct", "users": ["a"] }),
        json!({ "type": "member", "room": "r", "user": "a", "role": "owner" }),
        said("r", 1, 0),
    ]
}

#[test]
fn a_line_that_does_not_fit_the_others_is_named_with_its_cause() {
    let with = |mut line: Value, name: &str, value: Value| {
        line[name] = value;
        line
    };
    let member = |room: &str| json!({ "type": "member", "room": room, "user": "b" });
    for (line, cause) in [
        (said("other", 2, 0), r#"no line describes the room "other""#),
        (with(said("r", 2, 0), "user", json!(7)), r#"no line describes the user "7""#),
        (said("r", 1, 5), "line 8 has the id \"1\" too"),
        (with(said("r", 2, 0), "text", json!("longer than ten")), "`limits.text_bytes_max`"),
        (
            with(said("r", 2, 0), "attachment", json!({ "path": "../import.jsonl" })),
            "is not in the folder `data`",
        ),
        (with(member("r"), "role", json!("owner")), r#"owner is "a" already"#),
        (with(member("keyed"), "role", json!("owner")), "has no owner"),
        (with(member("r"), "nickname", json!("n")), "only open rooms"),
        (json!({ "type": "room", "id": "again", "kind": "direct", "users": ["a"] }), "line 6 has the users"),
        (member("two"), "not among the `users`"),
        (json!({ "type": "ban", "room": "r", "user": "a" }), "owner cannot be banned"),
        (json!({ "type": "user", "id": "c", "subject": 1 }), "line 2 has the same subject"),
        (json!({ "type": "madang", "version": 1, "source": "other" }), "differs from the first line"),
    ] {
        let text = file_of(&[known(), vec![line]].concat());
        let why = read_own(&text).and_then(|file| file.unwrap().check(LIMITS)).unwrap_err().to_string();
        assert!(
            why.contains("line 9: ") && why.contains(cause) && why.contains("Nothing was imported"),
            "{why}"
        );
    }
    let repeated = file_of(&[known(), known()].concat());
    assert_eq!(read_own(&repeated).unwrap().unwrap().check(LIMITS).unwrap().rooms, 3);
}

#[test]
fn a_second_line_of_a_user_keeps_what_it_leaves_out() {
    let user = |lines: &[Value]| read_own(&file_of(lines)).unwrap().unwrap().users["1"].1.clone();
    let whole = |name: &str| {
        json!({ "type": "user", "id": 1, "user_name": "minji", "display_name": name, "subject": "7", "custom": { "a": 1 },
                "may": ["rename"], "hides_reading": true, "suspended": true, "suspended_reason": "spam", "deleted": true })
    };
    let bare = json!({ "type": "user", "id": 1 });
    let renamed = json!({ "type": "user", "id": 1, "display_name": "Min" });
    assert_eq!(user(&[whole("Minji"), bare.clone()]), user(&[whole("Minji")]));
    assert_eq!(user(&[bare, whole("Minji")]), user(&[whole("Minji")]));
    assert_eq!(user(&[whole("Minji"), renamed]), user(&[whole("Min")]));
    let by_mail = user(&[whole("Minji"), json!({ "type": "user", "id": 1, "mail": "minji@example.org" })]);
    assert!(by_mail.mail.is_some() && by_mail.subject.is_none(), "a user has one way in");
}

#[test]
fn a_file_reads_the_same_however_it_was_saved() {
    let (folder, clean) = (tempfile::tempdir().unwrap(), file_of(&known()));
    let open = |bytes: &[u8]| {
        let path = folder.path().join("history.jsonl");
        std::fs::write(&path, bytes).unwrap();
        OwnFile::open(&[path], 1 << 20).map(|file| lines_of(file.unwrap()))
    };
    let expected = open(clean.as_bytes()).unwrap();
    let utf16: Vec<u8> = format!("\u{feff}{clean}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(open(&utf16).unwrap(), expected);
    for text in [
        format!("\u{feff}{clean}"),
        clean.replace('\n', "\r\n"),
        format!("\n{}\n\n", clean.replace('\n', " \n\n\t")),
    ] {
        assert_eq!(open(text.as_bytes()).unwrap(), expected, "{text:?}");
    }
    let why = open(&encoding_rs::EUC_KR.encode(&clean).0).unwrap_err().to_string();
    assert!(why.contains("line 8") && why.contains("UTF-8"), "{why}");
}

proptest! {
    #[test]
    fn the_order_of_the_lines_does_not_matter(lines in Just([known(), (2..20).map(|id| said(["r", "two"][id % 2], id as u64, 100 - id as u64)).collect()].concat()).prop_flat_map(|lines| (Just(lines.clone()), Just(lines).prop_shuffle()))) {
        let [one, other] = [lines.0, lines.1].map(|lines| lines_of(read_own(&file_of(&lines)).unwrap().unwrap()));
        prop_assert_eq!(one, other);
    }

    #[test]
    fn a_damaged_file_is_refused_or_read(at: prop::sample::Index, cut in 0..8_usize, added in r#"[\t\n"{}:,0a\[\]]{0,3}"#) {
        let mut chars: Vec<char> = file_of(&known()).chars().collect();
        let at = at.index(chars.len() - cut);
        chars.splice(at..at + cut, added.chars());
        madang_lines(&String::from_iter(chars));
    }
}
