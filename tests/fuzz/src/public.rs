//! Targets whose parsers are public.

use std::fmt::{Debug, Display};

use madang_actors::session::feed_position::Cursors;
use madang_link::pem;
use madang_loadtest::irc::ChannelLog;
use madang_media::{MediaLimits, UploadedFile, file_name, prepare};
use madang_model::id::{LinkCode, RoomId, UserId};
use madang_model::record::{decode as decode_record, encode as encode_record};
use madang_model::row::{
    AccountIdentityRow, AnnotationsRow, AuditRow, BanRow, BlockRow, BotsRow, ContactRow, ContactSettingsRow,
    EventRow, FileRow, FormerMemberRow, IdentityRow, InboxRow, LeftRoomRow, LinksRow, MemberRow, MentionRow,
    MyReactionsRow, NotificationSettingsRow, OutboxRow, PictureRow, PinsRow, PresenceRow, QueuedPushRow,
    ReportRow, RoomRow, Row, SavedRow, SentRow, SessionRow, StaffRow, SuspensionRow, SweepRow, UserRoomRow,
    UserRow, VersionRow, WebhookTargetRow, WebhooksRow,
};
use madang_node::webhooks::payload;
use madang_protocol::{IncomingObject, Operation, Request};
use madang_rules::command::{Command, CommandBatch};
use madang_rules::meta::MetaRow;
use madang_search::{WordMatcher, WordReading};
use madang_service::auth::{SessionToken, SignedTicket};
use madang_storage::{KeyBuilder, KeyReader};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// One object on a WebSocket is a command, a ping or an error with a reason.
pub(crate) fn client_commands(object: &str) {
    if let Err(invalid) = IncomingObject::parse(object) {
        assert!(!invalid.error.message.is_empty());
    }
}

/// Every operation reads its fields from a query.
pub(crate) fn queries(query: &str) {
    for operation in Operation::ALL {
        assert!(
            Request::read_query(*operation, query)
                .map_or_else(|error| !error.message.is_empty(), |request| request.operation() == *operation)
        );
    }
}

/// Tokens, tickets, cursors, codes and ids have one text each.
pub(crate) fn tokens_and_ids(text: &str) {
    if let Ok(token) = SessionToken::parse(text) {
        assert_eq!(SessionToken::parse(&token.reveal()), Ok(token));
    }
    if let Some(ticket) = SignedTicket::parse(text) {
        assert!(!ticket.opens(&[7; 32], Some(text), 0));
        assert_eq!(SignedTicket::parse(&ticket.to_string()), Some(ticket));
    }
    let cursors = Cursors::new("cluster", madang_rules::slots::SlotMap::new(3));
    if let Some(positions) = cursors.read(text) {
        assert_eq!(cursors.read(&cursors.text(&positions)), Some(positions));
    }
    same(text, UserId::parse);
    same(text, UserId::typed);
    same(text, RoomId::parse);
    same(text, LinkCode::parse);
}

fn same<T: Display + Debug + PartialEq, E: Debug>(text: &str, parse: fn(&str) -> Result<T, E>) {
    if let Ok(id) = parse(text) {
        assert_eq!(parse(&id.to_string()).expect("its own text"), id);
    }
}

/// The marks of a search stand in the text, one behind the other. The first line is what somebody searches.
pub(crate) fn search_words(words_and_text: &str) {
    let (words, text) = words_and_text.split_once('\n').unwrap_or((words_and_text, words_and_text));
    let mut end = 0;
    let reading = WordReading {
        is_unfinished: true,
        is_loose: true,
        names: vec![("jun".to_owned(), words.to_owned())],
    };
    let marks =
        WordMatcher::new(words, &reading).ok().and_then(|words| words.marks(text, &["jun".to_owned()]));
    for (from, to) in marks.unwrap_or_default() {
        assert!(end <= from && from < to && to <= text.len(), "{from}..{to}");
        end = to;
    }
}

/// What a program posts becomes a message with a text, or an error with a reason.
pub(crate) fn webhook_message(body: &[u8]) {
    match payload::read(body) {
        Ok(body) => {
            assert!(!body.message.text.trim().is_empty());
            assert!(body.left_out.concat().bytes().all(|byte| (b' '..=b'~').contains(&byte)));
        }
        Err(why) => assert!(!why.is_empty()),
    }
}

/// Preparing an uploaded file ends with no error but the system's.
pub(crate) fn uploaded_file(bytes: &[u8]) {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("upload");
    std::fs::write(&path, bytes).expect("an upload");
    let name = file_name(&String::from_utf8_lossy(bytes));
    let upload = UploadedFile { path: &path, name: &name, declared_type: "audio/mp4" };
    let limits = MediaLimits { pixels_max: 1_000_000, memory_bytes_max: 16 << 20 };
    prepare(&upload, folder.path(), &limits).expect("no error but the system's");
}

/// A command in a log keeps its meaning when it is written again.
pub(crate) fn commands(bytes: &[u8]) {
    again::<Command>(bytes);
    again::<CommandBatch>(bytes);
}

fn again<T: Serialize + DeserializeOwned + PartialEq + Debug>(bytes: &[u8]) {
    if let Ok(value) = madang_model::msgpack::from_slice::<T>(bytes) {
        let written = rmp_serde::to_vec(&value).expect("it can be written");
        assert_eq!(madang_model::msgpack::from_slice::<T>(&written).expect("it can be read again"), value);
    }
}

macro_rules! each_row {
    ($bytes:ident: $($row:ty),* $(,)?) => {
        $( if let Ok(row) = <$row as Row>::decode($bytes) {
            let written = row.encode().expect("it can be written");
            assert_eq!(<$row as Row>::decode(&written).expect("it can be read again"), row);
        } )*
    };
}

/// A row keeps its meaning when it is written again.
pub(crate) fn rows(bytes: &[u8]) {
    // What earlier releases decode, with plain `rmp_serde`, is decoded the same.
    if let Ok(event) = rmp_serde::from_slice::<EventRow>(bytes) {
        assert_eq!(EventRow::decode(bytes), Ok(event));
    }
    each_row!(bytes: AccountIdentityRow, AnnotationsRow, AuditRow, BanRow, BlockRow, BotsRow, ContactRow,
        ContactSettingsRow, EventRow, FileRow, FormerMemberRow, IdentityRow, InboxRow, LeftRoomRow, LinksRow, MemberRow,
        MentionRow, MetaRow, MyReactionsRow, NotificationSettingsRow, OutboxRow, PictureRow, PinsRow, PresenceRow,
        QueuedPushRow, ReportRow, RoomRow, SavedRow, SentRow, SessionRow, StaffRow, SuspensionRow, SweepRow, UserRoomRow, UserRow,
        VersionRow, WebhookTargetRow, WebhooksRow);
}

/// Records and keys are read as they were written, or refused.
pub(crate) fn records_and_keys(bytes: &[u8]) {
    if let Ok((version, payload)) = decode_record(bytes) {
        assert_eq!(encode_record(version, payload), bytes);
    }
    madang_storage::log_fuzz::log_key(bytes);
    let Ok((reader, shard, generation, table)) = KeyReader::new(bytes) else { return };
    let key = || KeyBuilder::new(shard, generation, table);
    let (mut texts, mut ids) = (reader.clone(), reader);
    if let (Ok(text), Ok(number), Ok(())) = (texts.text(), texts.u64(), texts.finish()) {
        assert_eq!(key().text(&text).u64(number).finish(), bytes);
    }
    if let (Ok(id), Ok(text), Ok(())) = (ids.id(), ids.text(), ids.finish()) {
        assert_eq!(key().id(&id).text(&text).finish(), bytes);
    }
}

/// What can be decoded strictly is decoded alike when damaged bytes are allowed.
pub(crate) fn text_file(bytes: &[u8]) {
    let lossy = madang_text::decode_lossy(bytes);
    if let Ok(text) = madang_text::decode(bytes) {
        assert_eq!(text, lossy);
    }
}

/// A file with certificates or a key is read, or refused with a reason.
pub(crate) fn certificates(text: &str) {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), text).expect("a file with text");
    if let Err(error) = pem::certificates(file.path()) {
        assert!(!error.to_string().is_empty());
    }
    if let Err(error) = pem::private_key(file.path()) {
        assert!(!error.to_string().is_empty());
    }
}

/// Every line of a log is something.
pub(crate) fn irc_log(bytes: &[u8]) {
    for line in &ChannelLog::from_bytes("fuzz", bytes).lines {
        let _ = line.parse();
    }
}
