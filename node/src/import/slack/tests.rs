//! A made-up export, packed in memory.

use std::io::{Cursor, Write};

use serde_json::{Value, json};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;
use crate::import::PersonKind;
use madang_model::row::RoomLife;

const LIMIT: u64 = 1 << 20;

fn pack(files: &[(&str, Value)]) -> Cursor<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(text.to_string().as_bytes()).unwrap();
    }
    zip.finish().unwrap()
}

fn open_with(files: &[(&str, Value)], remarks: &mut Remarks) -> Result<SlackExport, ImportError> {
    let (mut packed, path) = (ExportFiles::new(LIMIT), Path::new("export.zip"));
    packed.add_zip(Box::new(pack(files)), path)?;
    SlackExport::open(packed, path, remarks)
}

fn open(files: &[(&str, Value)]) -> Result<SlackExport, ImportError> {
    open_with(files, &mut Remarks::default())
}

fn users() -> Value {
    json!([
        { "id": "U0000MINJI", "name": "minji", "profile": { "display_name": "민지", "real_name": "Kim Minji" } },
        { "id": "U00000JUN", "name": "jun", "deleted": true, "profile": { "real_name": "Lee Jun" } },
    ])
}

fn all(export: &mut SlackExport, room: usize) -> Vec<ExportedMessage> {
    let parts = export.rooms()[room].parts;
    (0..parts).flat_map(|part| export.messages(room, part, &mut Remarks::default()).unwrap()).collect()
}

fn texts(export: &mut SlackExport, room: usize) -> Vec<String> {
    all(export, room).into_iter().map(|message| message.text).collect()
}

fn day(text: &str) -> Value {
    json!([{ "user": "U0000MINJI", "ts": "1700000001.000100", "text": text }])
}

#[test]
fn rooms_people_threads_and_dates_are_read() {
    let mut export = open(&[
        ("users.json", users()),
        (
            "channels.json",
            json!([{ "id": "C000000001", "name": "일반", "created": 1_700_000_000, "creator": "U00000JUN",
                     "members": ["U0000MINJI", "U00000JUN"], "purpose": { "value": "see <#C000000001>" } },
                   { "id": "C000000002", "name": "old", "is_archived": true }]),
        ),
        ("dms.json", json!([{ "id": "D000000001", "members": ["U0000MINJI", "U00000JUN"] }])),
        (
            "일반/2023-11-16.json",
            json!([
                { "type": "message", "user": "U0000MINJI", "ts": "1700100000.000200", "text": "late",
                  "thread_ts": "1700000001.000100" },
                { "type": "message", "user": "U00000JUN", "ts": "1700100001.000000", "text": "for all",
                  "subtype": "thread_broadcast", "thread_ts": "1700000001.000100" },
            ]),
        ),
        (
            "일반/2023-11-14.json",
            json!([
                { "type": "message", "subtype": "channel_join", "user": "U00000JUN", "ts": "1700000000.5", "text": "joined" },
                { "type": "message", "user": "U00000JUN", "ts": "1700000001.000100", "reply_count": 2,
                  "thread_ts": "1700000001.000100", "text": "hi <@U0000MINJI> &amp; <https://a.example|all>" },
            ]),
        ),
    ])
    .unwrap();
    let rooms = export.rooms().to_vec();
    assert_eq!((rooms[0].title.as_str(), rooms[0].topic.as_str()), ("일반", "see #일반"));
    assert_eq!((rooms[0].kind, rooms[0].created_ms), (RoomKind::Open, Some(1_700_000_000_000)));
    assert_eq!(rooms[0].members, ["U00000JUN", "U0000MINJI"], "the creator becomes the owner");
    assert_eq!((rooms[1].life, rooms[1].parts), (RoomLife::Archived, 0));
    assert_eq!((rooms[2].title.as_str(), rooms[2].kind), ("민지, Lee Jun", RoomKind::Direct));

    let messages = all(&mut export, 0);
    let texts: Vec<&str> = messages.iter().map(|message| message.text.as_str()).collect();
    assert_eq!(texts, ["hi @민지 & all (https://a.example)", "late", "for all"]);
    assert_eq!((messages[0].at_ms, messages[0].by.as_str()), (1_700_000_001_000, "U00000JUN"));
    let root = Some(messages[0].cid.clone());
    assert_eq!((&messages[0].root, &messages[1].root, &messages[2].root), (&None, &root, &root));
    assert_eq!((messages[1].is_in_room, messages[2].is_in_room), (false, true));
    let minji = export.person("U0000MINJI");
    assert_eq!((minji.user_name.as_str(), minji.display_name.as_str()), ("minji", "민지"));
}

#[test]
fn programs_strangers_and_files_are_read_and_no_key_is_passed_on() {
    let mut export = open(&[
        ("my team/users.json", users()),
        ("my team/channels.json", json!([{ "id": "C000000001", "name": "dev" }])),
        (
            "my team/dev/2023-11-14.json",
            json!([
                { "ts": "1700000001.1", "subtype": "bot_message", "bot_id": "B1", "username": "CI", "text": "fallback",
                  "blocks": [{ "type": "section", "text": { "type": "mrkdwn", "text": "built *7*" } }] },
                { "ts": "1700000002.1", "user": "U0STRANGER", "user_profile": { "display_name": "Ann", "name": "ann" },
                  "text": "", "blocks": [{ "type": "rich_text", "elements": [{ "type": "rich_text_section",
                  "elements": [{ "type": "user", "user_id": "U0000MINJI" }] }] }] },
                { "ts": "1700000003.1", "user": "U00000JUN", "text": "", "files": [
                  { "name": "a.pdf", "url_private": "https://files.example/a.pdf?t=xoxe-secret" },
                  { "mode": "tombstone" }] },
                { "ts": "1700000004.1", "user": "U00000JUN", "text": "see <https://a.example>",
                  "attachments": [{ "from_url": "https://a.example", "title": "A page" }] },
                { "ts": "1700000005.1", "user": "U00000JUN", "subtype": "tombstone", "text": "deleted" },
                { "ts": "odd", "user": "U00000JUN", "text": "when?" },
            ]),
        ),
    ])
    .unwrap();
    let texts = texts(&mut export, 0);
    let files = "a.pdf (https://files.example/a.pdf)\nfile (not in the export)";
    assert_eq!(texts, ["built **7**", "@민지", files, "see https://a.example"]);
    let name = |key| export.person(key).display_name;
    assert_eq!((name("B1/CI"), name("U0STRANGER")), ("CI".to_owned(), "Ann".to_owned()));
    assert_eq!(name("USLACKBOT"), "Slackbot");
}

#[test]
fn what_is_no_export_or_too_large_is_named() {
    let why = |files: &[(&str, Value)]| open(files).err().unwrap().to_string();
    assert!(why(&[("users.json", users())]).contains("name no channel"));
    assert!(why(&[("users.json", json!({}))]).contains("users.json in the export"));
    let bomb = why(&[("users.json", json!(" ".repeat(LIMIT as usize)))]);
    assert!(bomb.contains("more than 1 MiB") && bomb.contains("--unpacked-max"), "{bomb}");
    let bytes = Box::new(Cursor::new(b"PK\x03\x04 and nothing else".to_vec()));
    let cut = ExportFiles::new(LIMIT).add_zip(bytes, Path::new("export.zip")).unwrap_err().to_string();
    assert!(cut.contains("download the export again"), "{cut}");
}

#[test]
fn lists_are_read_as_old_exports_and_other_programs_write_them() {
    let channels = json!([
        { "id": "C000000001", "name": "a", "created": "1433558319", "members": null, "topic": null, "creator": null },
        { "id": "C000000002", "name": "b", "is_channel": true, "is_group": false, "is_private": true },
        { "id": "D000000003", "name": "", "is_im": true, "members": ["U0000MINJI", "U0000MINJI"] },
    ]);
    let export =
        open(&[("org_users.json", users()), ("channels.json", channels), ("groups.json", Value::Null)])
            .unwrap();
    let kinds: Vec<RoomKind> = export.rooms().iter().map(|room| room.kind).collect();
    assert_eq!(kinds, [RoomKind::Open, RoomKind::Group, RoomKind::Direct]);
    assert_eq!(
        (export.rooms()[0].created_ms, export.rooms()[2].title.as_str()),
        (Some(1_433_558_319_000), "민지")
    );
}

#[test]
fn each_folder_finds_its_channel_or_is_named() {
    let channel = |id: &str, name: &str| json!({ "id": id, "name": name, "members": ["U0000MINJI"] });
    let (decomposed, mut remarks) =
        ("\u{110b}\u{1175}\u{11af}\u{1107}\u{1161}\u{11ab}/2025-03-04.json", Remarks::default());
    let files = [
        ("channels.json", json!([channel("C000000001", "일반"), channel("C000000002", "twice")])),
        ("groups.json", json!([channel("G000000003", "Twice")])),
        (decomposed, day("found")),
        ("twice/2025-03-04.json", day("private or not")),
        ("nobody/2025-03-04.json", day("lost")),
        ("일반/canvas_in_the_conversation.json", json!([])),
        ("__MACOSX/일반/._2025-03-04.json", json!("none")),
    ];
    let mut export = open_with(&files, &mut remarks).unwrap();
    assert_eq!([0, 1, 2].map(|room| texts(&mut export, room).concat()), ["found", "", ""]);
    let named: Vec<_> =
        remarks.folders.iter().map(|folder| (folder.name.as_str(), folder.entries, folder.why)).collect();
    assert_eq!(
        named,
        [("nobody", 1, "no list of channels names it"), ("twice", 1, "several channels have its name")]
    );
    assert_eq!(remarks.other_files, ["일반/canvas_in_the_conversation.json"]);
}

#[test]
fn all_workspaces_of_a_grid_come_and_none_reads_anothers_channels() {
    let list = |id: &str, name: &str| json!([{ "id": id, "name": name, "members": ["U0000MINJI"] }]);
    let files = [
        ("x/teams/sales/channels.json", list("C000000003", "general")),
        ("x/teams/sales/general/2025-03-04.json", day("of sales")),
        ("x/teams/design/channels.json", list("C000000002", "general")),
        ("x/teams/design/general/2025-03-04.json", day("of design")),
        ("x/channels.json", list("C000000001", "teams")),
        ("x/teams/2025-03-04.json", day("shared")),
    ];
    let rooms = |files: &[(&str, Value)]| {
        let mut export = open(files).unwrap();
        let rooms = 0..export.rooms().len();
        rooms.map(|room| (export.rooms()[room].kind, texts(&mut export, room).concat())).collect::<Vec<_>>()
    };
    let room = |kind, text: &str| (kind, text.to_owned());
    let of_teams = [room(RoomKind::Group, "of design"), room(RoomKind::Group, "of sales")];
    assert_eq!(rooms(&files), [&[room(RoomKind::Open, "shared")], &of_teams[..]].concat());
    assert_eq!(rooms(&files[..4]), of_teams);
}

#[test]
fn who_wrote_stands_in_for_missing_members_unless_they_left_a_private_channel() {
    let said = json!([
        { "user": "U0000MINJI", "ts": "1.1", "text": "a" },
        { "user": "U0000HARU", "ts": "2.1", "text": "b" },
        { "user": "U0000HARU", "ts": "3.1", "subtype": "group_leave", "text": "left" },
        { "bot_id": "B1", "ts": "4.1", "subtype": "bot_message", "text": "c" },
    ]);
    let list = |id: &str| json!([{ "id": id, "name": id, "creator": "U0000MINJI", "is_archived": true, "members": [] }]);
    let files = [
        ("channels.json", list("a")),
        ("groups.json", list("b")),
        ("a/1.json", said.clone()),
        ("b/1.json", said),
    ];
    let mut export = open(&files).unwrap();
    let [public, private] = [0, 1].map(|room| {
        all(&mut export, room);
        export.rooms()[room].members.clone()
    });
    assert_eq!(export.rooms()[1].member_list, MemberList::Partial { gone: vec!["U0000HARU".to_owned()] });
    assert_eq!(
        (public.join(" "), private.join(" ")),
        ("U0000MINJI U0000HARU".to_owned(), "U0000MINJI".to_owned())
    );
}

#[test]
fn each_entry_is_a_message_with_its_own_author_or_is_counted() {
    let thumbs = json!({ "name": "+1", "count": 3, "users": ["U0000MINJI", "U00000JUN"] });
    let entries = json!([
        { "ts": "1.1", "user": "U0000MINJI", "text": "ok :tada:", "reactions": [thumbs, { "name": "ours", "users": ["U00000JUN"] }] },
        { "ts": "2.1", "subtype": "file_comment", "text": "<@U00000JUN> commented", "file": { "name": "plan.pdf" },
          "comment": { "user": "U00000JUN", "comment": "Page 2 is wrong" } },
        { "ts": "3.1", "bot_id": "B1", "username": "Builds", "text": "built" },
        { "ts": "4.1", "bot_id": "B1", "username": "Alerts", "text": "full" },
        { "ts": "5.1", "user": "USLACKBOT", "subtype": "huddle_thread", "text": "", "reply_count": 1 },
        { "ts": "6.1", "username": "U0000MINJI", "text": "not minji" },
        { "ts": "1.1", "user": "U0000MINJI", "text": "ok :tada:", "reactions": [thumbs] },
        { "ts": "7.1", "user": "U0000MINJI", "subtype": "channel_topic", "text": "set the topic" },
        { "ts": "8.1", "user": "U0000MINJI", "subtype": "message_deleted", "text": "" },
        { "ts": "9.1", "user": "U0000MINJI", "text": " " },
        { "ts": "10.1", "text": "whose?" },
        null,
    ]);
    let channels = json!([{ "id": "C000000001", "name": "a" }]);
    let mut export =
        open(&[("users.json", users()), ("channels.json", channels), ("a/1.json", entries)]).unwrap();
    let mut remarks = Remarks::default();
    let messages = export.messages(0, 0, &mut remarks).unwrap();
    let said = messages
        .iter()
        .map(|message| format!("{}: {}", export.person(&message.by).display_name, message.text));
    let comment = "Lee Jun: Page 2 is wrong\nplan.pdf (not in the export)";
    assert_eq!(
        said.collect::<Vec<_>>(),
        [
            "민지: ok 🎉",
            comment,
            "Builds: built",
            "Alerts: full",
            "Slackbot: A huddle started.",
            "U0000MINJI: not minji"
        ]
    );
    let reactions = messages[0].reactions.iter().map(|(emoji, users)| (emoji.as_str(), users.len()));
    assert_eq!((reactions.collect::<Vec<_>>(), remarks.lost_reactions), (vec![("👍", 2), (":ours:", 1)], 1));
    let reasons = [
        LeftOut::Notice,
        LeftOut::Deleted,
        LeftOut::Empty,
        LeftOut::NoAuthor,
        LeftOut::NoTime,
        LeftOut::Repeated,
    ];
    assert_eq!(remarks.left_out, reasons.map(|why| (why, 1)).into());
    let kinds = ["U0000MINJI", "U00000JUN", "B1/Builds", "U0NOBODY1"].map(|key| export.person(key).kind);
    assert_eq!(
        kinds,
        [PersonKind::Ordinary, PersonKind::Deactivated, PersonKind::Program, PersonKind::Guest]
    );
}

#[test]
fn half_an_emoji_refuses_no_export_and_a_picture_beside_a_text_comes() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("a")).unwrap();
    std::fs::write(folder.path().join("channels.json"), r#"[{"id":"C1","name":"a"}]"#).unwrap();
    let day = r#"[{"user":"U1","ts":"1.1","text":"cut \ud83c",
                   "blocks":[{"type":"image","image_url":"https://a.example/cat","alt_text":"cat"}]}]"#;
    std::fs::write(folder.path().join("a/1.json"), day).unwrap();
    let mut files = ExportFiles::new(LIMIT);
    files.add(folder.path()).unwrap();
    let mut export = SlackExport::open(files, folder.path(), &mut Remarks::default()).unwrap();
    assert_eq!(texts(&mut export, 0), ["cut \u{fffd}\ncat (https://a.example/cat)"]);
    std::fs::write(folder.path().join("a/1.json"), "").unwrap();
    let said = export.messages(0, 0, &mut Remarks::default()).unwrap_err().to_string();
    assert!(said.starts_with("a/1.json") && said.ends_with("it is empty"), "{said}");
}

#[test]
fn a_person_of_another_company_is_a_guest_and_a_workspace_of_everybody_is_open() {
    let user = |id: &str, team: &str| json!({ "id": id, "team_id": team, "is_primary_owner": id == "U1" });
    let users = json!([user("U1", "T1"), user("U2", "T2"), user("U3", "T2")]);
    let kind_with = |of_team: Value| {
        let channels = json!([{ "id": "C1", "name": "a" }]);
        let files = [
            ("org_users.json", users.clone()),
            ("teams/x/users.json", of_team),
            ("teams/x/channels.json", channels),
        ];
        let export = open(&files).unwrap();
        assert_eq!(
            ["U1", "U2"].map(|key| export.person(key).kind),
            [PersonKind::Ordinary, PersonKind::Guest]
        );
        export.rooms()[0].kind
    };
    assert_eq!((kind_with(users.clone()), kind_with(json!([users[0]]))), (RoomKind::Open, RoomKind::Group));
}

#[test]
fn comments_on_canvases_files_and_a_missing_list_of_people_are_remarked() {
    let channels = || ("channels.json", json!([{ "id": "C000000001", "name": "a" }]));
    let files =
        json!([{ "mode": "hidden_by_limit" }, { "name": "plan.pdf", "permalink": "https://a.example/p" }]);
    let entry = json!({ "user": "U0000MINJI", "ts": "1700000001.000100", "files": files });
    let mut remarks = Remarks::default();
    let packed = [
        ("users.json", users()),
        channels(),
        ("a/2025-01-06.json", json!([entry, entry])),
        ("FC:F0CANVAS01:House rules/2025-01-06.json", day("Quiet after ten")),
    ];
    open_with(&packed, &mut remarks).unwrap().messages(0, 0, &mut remarks).unwrap();
    assert_eq!(remarks.left_out, [(LeftOut::Repeated, 1), (LeftOut::CanvasComment, 1)].into());
    assert_eq!(remarks.fields.get("profile.real_name"), Some(&1));
    assert_eq!((remarks.linked_files, remarks.lost_files), (1, 1));
    assert!(remarks.folders.is_empty() && !remarks.lacks_user_list, "{remarks:?}");
    open_with(&[channels()], &mut remarks).unwrap();
    assert!(remarks.lacks_user_list);
}

#[test]
fn a_day_that_would_fill_the_memory_is_refused_with_its_place() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("a")).unwrap();
    std::fs::write(folder.path().join("channels.json"), r#"[{"id":"C1","name":"a"}]"#).unwrap();
    for (text, place) in [
        (format!("[0,[{}0]]", "{},".repeat(250_000)), "a/1.json, up to entry 2: "),
        (format!("[{}0]", "0,".repeat(1_000_000)), "a/1.json: "),
    ] {
        std::fs::write(folder.path().join("a/1.json"), text).unwrap();
        let read = |limit_mib: u64| {
            let (mut files, mut remarks) = (ExportFiles::new(limit_mib << 20), Remarks::default());
            files.add(folder.path()).unwrap();
            let mut export = SlackExport::open(files, folder.path(), &mut remarks).unwrap();
            export.messages(0, 0, &mut remarks).map_err(|error| error.to_string())
        };
        let said = read(256).unwrap_err();
        assert!(said.starts_with(place) && said.contains("--unpacked-max"), "{said}");
        assert!(read(320).unwrap().is_empty());
    }
}

#[test]
fn what_is_not_read_of_attachments_and_files_is_counted() {
    let card = json!({ "text": "built", "color": "good", "fields": [{ "title": "a", "short": true }] });
    let mut said = day("hi");
    said[0]["attachments"] = json!([card, { "from_url": "https://a.example", "title": "A" }]);
    said[0]["files"] = json!([{ "name": "a.txt", "preview": "words" }]);
    let files = [("channels.json", json!([{ "id": "C1", "name": "a" }])), ("a/1.json", said)];
    let mut remarks = Remarks::default();
    open(&files).unwrap().messages(0, 0, &mut remarks).unwrap();
    let unread = ["attachments.color", "attachments.from_url", "fields.short", "files.preview"];
    assert_eq!(Vec::from_iter(remarks.fields), unread.map(|name| (name.to_owned(), 1)));
    assert_eq!(Vec::from_iter(remarks.details), [("previews of links".to_owned(), 1)]);
}
