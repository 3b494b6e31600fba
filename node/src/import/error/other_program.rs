//! Recognises the exports of well-known programs that are not read, so that the refusal can name them. Otherwise their
//! JSON would be taken for a damaged export of Mattermost, and their texts for chats of KakaoTalk.

use std::io::Read;

use super::ImportError;
use crate::import::files::ExportFiles;

/// The first bytes of a file, by which it is recognised.
const HEAD_BYTES: u64 = 1024;
/// The files of a ZIP file or folder that are looked into, and their endings.
const FILES_MAX: usize = 50;
const ENDINGS: [&str; 4] = ["json", "csv", "txt", "html"];

/// How a file begins without its white space, what its head has too, and who writes such files.
const BEGINNINGS: [(&str, &str, &str); 9] = [
    // Discord's own package of a user's data.
    (r#"[{"ID":"#, r#""Timestamp":"#, "Discord"),
    ("ID,Timestamp,Contents", "", "Discord"),
    // DiscordChatExporter.
    (r#"{"guild":"#, r#""channel":"#, "Discord"),
    ("AuthorID,Author,Date,Content", "", "Discord"),
    ("=====", "=Guild:", "Discord"),
    // Telegram Desktop: a whole account, one chat, the saved messages, and each as a page.
    (r#"{"about":"#, "Telegram", "Telegram"),
    (r#"{"name":"#, r#""messages":[{"id":"#, "Telegram"),
    (r#"{"type":"saved_messages""#, "", "Telegram"),
    ("<!DOCTYPEhtml>", "<title>ExportedData</title>", "Telegram"),
];
/// What the first line of a chat of KakaoTalk has behind the room's name.
const KAKAOTALK: [&str; 3] = ["KakaoTalk", "카카오톡", "カカオトーク"];
const HALVES_OF_A_DAY: [&str; 6] = ["am", "pm", "a.m.", "p.m.", "오전", "오후"];

/// The beginning of a file. It is empty if that cannot be read, which whoever reads the whole file reports.
pub(in crate::import) fn head_of(files: &mut ExportFiles, number: usize) -> String {
    let mut head = Vec::new();
    let read = files.reader(number).and_then(|reader| reader.take(HEAD_BYTES).read_to_end(&mut head));
    if read.is_ok() { madang_text::decode_lossy(&head) } else { String::new() }
}

/// Refuses a file with this name and this head, if one of those programs has written it.
pub(in crate::import) fn refuse_other_program(file: &str, head: &str) -> Result<(), ImportError> {
    match program_of(file, head) {
        Some(program) => Err(ImportError::OtherProgram { file: file.to_owned(), program }),
        None => Ok(()),
    }
}

/// Refuses the files of such an export. None of them may be a pipe, which can be read only once.
pub(in crate::import) fn refuse_other_program_among(files: &mut ExportFiles) -> Result<(), ImportError> {
    let is_text = |name: &str| name.rsplit_once('.').is_some_and(|(_, ending)| ENDINGS.contains(&ending));
    let texts = files.names().iter().enumerate().filter(|(_, name)| is_text(name));
    let numbers: Vec<usize> = texts.map(|(number, _)| number).take(FILES_MAX).collect();
    for number in numbers {
        let head = head_of(files, number);
        refuse_other_program(&files.shown(number), &head)?;
    }
    Ok(())
}

fn program_of(file: &str, head: &str) -> Option<&'static str> {
    let dense: String = head.split_whitespace().collect();
    for (begins, has, program) in BEGINNINGS {
        if dense.starts_with(begins) && dense.contains(has) {
            return Some(program);
        }
    }
    let line = head.lines().next().unwrap_or_default();
    if is_of_whatsapp(line) {
        return Some("WhatsApp");
    }
    is_of_line(file, line).then_some("LINE")
}

/// A chat has no heading. Its lines begin with `[02/03/2024, 13:05:10] ` or `3/2/24, 1:05 PM - `, in the phone's language.
fn is_of_whatsapp(line: &str) -> bool {
    // An iPhone begins some lines with a mark of the text's direction.
    let line = line.trim_start_matches('\u{200e}');
    let parts = match line.strip_prefix('[') {
        Some(rest) => rest.split_once("] "),
        None => line.split_once(" - "),
    };
    let Some((stamp, _)) = parts else { return false };
    let stamp = HALVES_OF_A_DAY.iter().fold(stamp.to_lowercase(), |stamp, half| stamp.replace(half, ""));
    // In KakaoTalk a comma and a name follow the time.
    let ends_with_time = stamp.rsplit_once(':').is_some_and(|(_, rest)| !rest.contains(','));
    let numbers = stamp.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty()).count();
    ends_with_time && numbers >= 5 && !stamp.contains(char::is_alphabetic)
}

/// A phone writes `[LINE]` into the heading, and a computer only into the file's name. In KakaoTalk, a room or a person
/// may be called so too.
fn is_of_line(file: &str, line: &str) -> bool {
    let name = file.rsplit('/').next().unwrap_or_default();
    let is_marked = name.starts_with("[LINE]") || line.starts_with("[LINE]");
    is_marked && !line.starts_with("[LINE] [") && !KAKAOTALK.iter().any(|word| line.contains(word))
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;
    use crate::import::{ChatExport, ReadOptions, Remarks};

    const EXPORTS: [(&str, &str, &str); 13] = [
        ("Discord", "general.json", "{\n  \"guild\": {\n    \"id\": \"1\"\n  },\n  \"channel\": {}\n}"),
        ("Discord", "general.csv", "AuthorID,Author,Date,Content,Attachments,Reactions\n"),
        ("Discord", "general.txt", "==========\nGuild: Club\nChannel: general\n==========\n"),
        ("Discord", "messages.json", r#"[{"ID": 7, "Timestamp": "2024-03-02 13:05:10", "Contents": "hi"}]"#),
        ("Telegram", "result.json", "{\n \"name\": \"Jun\",\n \"id\": 7,\n \"messages\": [\n  {\"id\": 1}]}"),
        (
            "Telegram",
            "result.json",
            "{\n \"about\": \"Here is the data you requested. Remember: Telegram is\"}",
        ),
        ("Telegram", "messages.html", "<!DOCTYPE html>\n<html>\n <head>\n<title>Exported Data</title>"),
        ("WhatsApp", "_chat.txt", "\u{200e}[02/03/2024, 13:05:10] Jun: hi\r\n"),
        ("WhatsApp", "WhatsApp Chat with Jun.txt", "3/2/24, 1:05\u{202f}PM - Jun: hi\n"),
        ("WhatsApp", "chat.txt", "2024. 3. 2. 오후 1:05 - 민지: 안녕\n"),
        ("LINE", "chat.txt", "\u{feff}[LINE] Chat history with Jun\nSaved on: 2024/03/02 13:05\n"),
        ("LINE", "chat.txt", "[LINE] 山とのトーク履歴\n保存日時：2024/03/02 13:05\n"),
        ("LINE", "[LINE]Jun.txt", "2024.03.02 Saturday\n13:05 Jun hi\n"),
    ];

    fn refusal(path: &Path) -> String {
        let options = ReadOptions { unpacked_bytes_max: 1 << 20, time_zone: None, title: None };
        let opened = ChatExport::open(&[path.to_owned()], &options, &mut Remarks::default());
        let said = opened.err().expect("it is refused").to_string();
        for format in ["its own JSON Lines", "Slack", "Mattermost", "KakaoTalk"] {
            assert!(said.contains(format), "{said}");
        }
        said
    }

    #[test]
    fn the_refusal_names_the_program_and_the_formats_for_a_file_and_for_its_folder() {
        for (program, name, text) in EXPORTS {
            let folder = tempfile::tempdir().unwrap();
            let file = folder.path().join(name);
            fs::write(&file, text).unwrap();
            for said in [refusal(&file), refusal(folder.path())] {
                assert!(said.contains(&format!("an export of {program},")), "{text}: {said}");
            }
        }
    }

    #[test]
    fn the_refusal_of_an_unknown_file_names_the_formats() {
        let files: [(&[u8], &str); 4] = [
            (b"{\n  \"participants\": []\n}\n", "one JSON document"),
            (b"[\n  {\n    \"type\": \"madang\"\n  }\n]\n", "one JSON document"),
            (b"\x1f\x8b\x08\0\0\0\0\0\0\x03", "packed with gzip"),
            (b"Jun: hi\n", "not understood"),
        ];
        for (text, why) in files {
            let folder = tempfile::tempdir().unwrap();
            let file = folder.path().join("chat");
            fs::write(&file, text).unwrap();
            let said = refusal(&file);
            assert!(said.contains(why), "{said}");
        }
    }

    #[test]
    fn what_is_read_is_not_taken_for_another_program() {
        for head in [
            r#"{"type":"version","version":1}"#,
            "[LINE] 팀 님과 카카오톡 대화",
            "[LINE] [오전 9:00] 안녕",
            "[민지] [오전 9:00] 1:05 - 2:05",
            "2024. 3. 2. 13:05, 1 - 2 : 안녕",
            "2024-03-02 13:05:10,Jun,a - b",
        ] {
            assert_eq!(program_of("a.txt", head), None, "{head}");
        }
    }
}
