//! What `make fuzz` does with exports.

use std::collections::HashSet;
use std::io::{Cursor, Write};
use std::path::Path;

use jiff::tz::TimeZone;
use madang_protocol::transfer::TransferLine;
use serde::de::IgnoredAny;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::export::{ExportedMessage, MemberList, ReadOptions, TEXT_BYTES_MAX};
use super::files::{ExportFiles, NamedText};
use super::kakaotalk::KakaoTalkExport;
use super::mattermost::MattermostExport;
use super::own::{ClusterLimits, OwnFile};
use super::slack::SlackExport;
use super::source::BulkSource;
use super::{ImportError, Remarks};

/// Files are small here, so that a bomb is one early.
const UNPACKED_BYTES_MAX: u64 = 1 << 20;

/// Messages have an author, a text and a name of their own.
fn check(messages: &[ExportedMessage]) {
    assert!(messages.iter().all(|message| !message.by.is_empty() && !message.text.is_empty()));
    assert!(messages.iter().all(|message| message.text.len() <= TEXT_BYTES_MAX + 1));
}

/// Of a text file each message has another cid, and nobody is both a member and gone.
pub fn kakaotalk_file(text: &str) {
    let options =
        ReadOptions { unpacked_bytes_max: UNPACKED_BYTES_MAX, time_zone: Some(TimeZone::UTC), title: None };
    // A form feed stands between files.
    let files =
        text.split('\u{c}').map(|text| NamedText { name: "chat.txt".to_owned(), text: text.to_owned() });
    let Ok(export) = KakaoTalkExport::read(Path::new("chat.txt"), files.collect(), &options) else { return };
    let (people, mut cids) = (export.people(), HashSet::new());
    for room in export.rooms() {
        if let MemberList::Partial { gone } = &room.member_list {
            assert!(!gone.iter().any(|name| room.members.contains(name)), "somebody who is gone is a member");
        }
        for part in 0..room.parts {
            let messages = export.messages(part, &mut Remarks::default());
            check(&messages);
            assert!(messages.iter().all(|message| people.contains(&message.by)), "an author is not listed");
            assert!(messages.into_iter().all(|message| cids.insert(message.cid)), "two messages share a cid");
        }
    }
}

/// The text is a day of a channel in a ZIP file that is otherwise good.
pub fn slack_day(text: &str) {
    let channels = r#"[{"id":"C000000001","name":"c"}]"#;
    let users = r#"[{"id":"U000000001","name":"u","profile":{"display_name":"U"}}]"#;
    let files = [("users.json", users), ("channels.json", channels), ("c/2024-03-02.json", text)];
    let Ok(zip) = pack(&files) else { return };
    let (mut files, mut remarks) = (ExportFiles::new(UNPACKED_BYTES_MAX), Remarks::default());
    let path = Path::new("export.zip");
    let opened =
        files.add_zip(Box::new(zip), path).and_then(|()| SlackExport::open(files, path, &mut remarks));
    let Ok(messages) = opened.and_then(|mut export| Ok((export.messages(0, 0, &mut remarks)?, export)))
    else {
        return;
    };
    let (messages, export) = messages;
    let entries = serde_json::from_str::<Vec<IgnoredAny>>(text.trim_start_matches('\u{feff}'));
    let counted = messages.len() as u64 + remarks.left_out.values().sum::<u64>();
    assert!(
        entries.is_err() || entries.is_ok_and(|all| all.len() as u64 == counted),
        "an entry is not counted"
    );
    check(&messages);
    for message in messages {
        assert!(!export.person(&message.by).display_name.is_empty());
        assert!(message.root.is_none_or(|root| root != message.cid), "a message answers itself");
    }
}

/// The text is the lines of a bulk export. No two messages of a room have the same author and cid, and a root comes
/// before its replies.
pub fn mattermost_lines(text: &str) {
    let Ok(Some(export)) = read_bulk(text, &mut Remarks::default()) else { return };
    for (index, room) in export.directory.rooms.iter().enumerate() {
        let mut known = HashSet::new();
        for part in (0..room.parts).map(|part| export.messages(index, part)) {
            assert!(part.is_ok(), "what was sorted cannot be read");
            for ExportedMessage { by, cid, text, root, root_by, file, .. } in part.unwrap_or_default() {
                assert!(
                    file.map_or(!text.is_empty(), |file| file.name == "a.txt"),
                    "it is empty, or has a foreign file"
                );
                assert!(root_by.zip(root).is_none_or(|root| known.contains(&root)), "a reply has no root");
                assert!(known.insert((by, cid)), "two messages share author and cid");
            }
        }
    }
}

pub(super) fn read_bulk(text: &str, remarks: &mut Remarks) -> Result<Option<MattermostExport>, ImportError> {
    source_of(text)?.map(|source| MattermostExport::read(vec![source], remarks)).transpose()
}

/// These lines in a ZIP file that also has the attachment `a.txt`.
fn source_of(text: &str) -> Result<Option<BulkSource>, ImportError> {
    let mut files = ExportFiles::new(UNPACKED_BYTES_MAX);
    files
        .add_zip(Box::new(pack(&[("import.jsonl", text), ("data/a.txt", "a")])?), Path::new("export.zip"))?;
    BulkSource::in_zip(files, UNPACKED_BYTES_MAX)
}

fn pack(files: &[(&str, &str)]) -> std::io::Result<Cursor<Vec<u8>>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        zip.start_file(*name, SimpleFileOptions::default().compression_method(CompressionMethod::Stored))?;
        zip.write_all(text.as_bytes())?;
    }
    Ok(zip.finish()?)
}

/// The text is a file in madang's format. A line that is read is written so that it reads the same, and a file that passes
/// its checks hands out each room before its other lines.
pub fn madang_lines(text: &str) {
    for line in text.lines().filter_map(|line| TransferLine::read(line).ok()) {
        let written = serde_json::to_string(&line).unwrap_or_default();
        assert_eq!(TransferLine::read(&written).as_ref(), Ok(&line), "{written}");
    }
    let Ok(Some(mut file)) = read_own(text) else { return };
    if file.check(ClusterLimits { text_bytes_max: 4_096, expired_ms: 0 }).is_err() {
        return;
    }
    let mut room = None;
    let handed_out = file.for_each(|line| {
        match line {
            TransferLine::Room(line) => room = Some(line.id),
            TransferLine::Member(line) => assert_eq!(room.as_ref(), Some(&line.room)),
            TransferLine::Ban(line) => assert_eq!(room.as_ref(), Some(&line.room)),
            TransferLine::Message(line) => assert_eq!(room.as_ref(), Some(&line.room)),
            TransferLine::Block(_) | TransferLine::Madang(_) | TransferLine::User(_) => {
                assert!(room.is_none())
            }
        }
        std::io::Result::Ok(())
    });
    assert!(handed_out.is_ok(), "what was sorted cannot be read");
}

pub(super) fn read_own(text: &str) -> Result<Option<OwnFile>, ImportError> {
    source_of(text)?.map(OwnFile::read).transpose()
}
