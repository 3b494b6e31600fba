//! Why an export cannot be read. Each error says what to do.

mod other_program;

use std::path::PathBuf;

use madang_text::TextError;

pub(super) use other_program::{head_of, refuse_other_program, refuse_other_program_among};

/// A part of each refusal of a file in an unknown form.
const FORMATS: &str = "madang reads its own JSON Lines, and the exports of Slack (a ZIP file or folder with channels.json), \
                       Mattermost (import.jsonl) and KakaoTalk (text or CSV files)";

/// Why an export cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// The file is in no form that is known here.
    #[error("{file} is in no known format: {why}. {formats}", formats = FORMATS)]
    Unknown {
        /// The file.
        file: PathBuf,
        /// What is missing.
        why: &'static str,
    },
    /// The export of a program for which there is no importer.
    #[error(
        "{file} seems to be an export of {program}, which is not read. {formats}. Convert it to the first of these, as \
         docs/operating/transfer.md describes",
        formats = FORMATS
    )]
    OtherProgram {
        /// The file, or the one within a ZIP file or folder.
        file: String,
        /// The program's name.
        program: &'static str,
    },
    /// The file cannot be read, or is no text.
    #[error(transparent)]
    Text(#[from] TextError),
    /// The ZIP file is damaged.
    #[error("{file} cannot be unpacked: {why}; download the export again")]
    Damaged {
        /// The file, or the one within it.
        file: String,
        /// What the library says.
        why: String,
    },
    /// Files that are not the parts of one export.
    #[error(
        "these files are not read as one export: import each program's files by themselves, and unpack a ZIP file that has several JSONL files"
    )]
    SeveralExports,
    /// A file of the export is not as Slack writes it.
    #[error("{file} in the export is not what Slack writes: {why}")]
    Malformed {
        /// The file.
        file: String,
        /// What is wrong, and where.
        why: String,
    },
    /// A line or an entry that is damaged, in the wrong place, or too much for the memory.
    #[error("{place}: {why}. Nothing was imported")]
    BadLine {
        /// The file and the line.
        place: String,
        /// What is wrong, and what to do.
        why: String,
    },
    /// The temporary files in which messages are sorted.
    #[error(
        "the messages cannot be sorted: {0}; set TMPDIR to a folder with space for three times the export's JSONL file"
    )]
    Sorting(#[from] std::io::Error),
    /// More than is read.
    #[error("{file} has more than {limit_mib} MiB; `--unpacked-max MIB` allows more")]
    TooLarge {
        /// The file.
        file: String,
        /// The limit.
        limit_mib: u64,
    },
    /// KakaoTalk writes times without their zone.
    #[error(
        "KakaoTalk writes no time zone: say where the phone or computer was that saved the file, such as \
         `--time-zone Asia/Seoul`"
    )]
    NoTimeZone,
    /// A table whose dates a spreadsheet has changed.
    #[error("{place}: `{value}` is no date with a time; KakaoTalk writes 2024-03-02 13:05:10")]
    NoDate {
        /// The file and the line.
        place: String,
        /// What stands there.
        value: String,
    },
    /// A line that no person wrote.
    #[error("{place}: a message of more than {limit_kib} KiB; is this an export of KakaoTalk?")]
    LongMessage {
        /// The file, and the line where the message begins.
        place: String,
        /// The limit.
        limit_kib: usize,
    },
    /// A text in which no line is a message.
    #[error(
        "{place}: `{value}` is not understood, and no line is a message of KakaoTalk. Its dates are read in Korean, \
         English, Japanese and Chinese: save the chat again with one of these languages. A table needs the columns \
         Date, User and Message. If another program wrote the file: {formats}",
        formats = FORMATS
    )]
    NoMessage {
        /// The file, and its first line that is not understood.
        place: String,
        /// What stands there.
        value: String,
    },
    /// Files of KakaoTalk that would become one room, in which people could read what was not for them.
    #[error("{file} does not seem to be of the same chat as the other files: {why}. Import each by itself")]
    OtherChat {
        /// The file.
        file: String,
        /// What differs.
        why: String,
    },
}
