//! The files of a room: a row for each. The bytes are on the nodes that hold the room, and every node removes
//! those that no row names.

use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{
    Content, Effect, FileDetails, FileKind, FileRow, FileState, FileTotalRow, Media, MediaPlace, RoomLife,
    Switch, table,
};

use super::secret::SECRET_FILE_NAME;
use super::{MemberContext, message};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::rows::FILES_KEY;
use crate::slots::{SLOTS, SlotMap};

/// How long a file may wait for a message that names it, in milliseconds.
pub const WAITING_FILE_MS: u64 = 24 * 3_600_000;

/// A file that a message is about to name.
pub(super) struct WaitingFile {
    file: FileId,
    row: FileRow,
}

/// Adds a file that was uploaded. A repeat changes nothing.
pub(super) fn add(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    file: &FileId,
    details: &FileDetails,
) -> Result<(), CommandStop> {
    context.may_take_part()?;
    if details.kind != FileKind::File || details.name != SECRET_FILE_NAME {
        context.not_secret()?;
    }
    let key = (context.room, file);
    if let Some(known) = scope.rows.load(table::FILE, key)? {
        return if known.user == *context.user { Ok(()) } else { Err(Refusal::NoFile.into()) };
    }
    let (user, at_ms, details) = (context.user.clone(), scope.at_ms, details.clone());
    let bytes = details.bytes();
    scope.rows.save(table::FILE, key, &FileRow { user, at_ms, state: FileState::Waiting, details })?;
    scope.rows.mark(table::WAITING_FILE, (at_ms, context.room, file));
    count(scope, context.room, context.user, i128::from(bytes))
}

/// Adds the file of the imported message at `seq`. Answers that message's content.
pub(super) fn import(
    scope: &mut CommandScope<'_, '_>,
    (room, user, seq): (&RoomId, &UserId, u64),
    (file, details): (&FileId, &FileDetails),
) -> Result<Content, CommandStop> {
    let row = FileRow {
        user: user.clone(),
        at_ms: scope.at_ms,
        state: FileState::Sent { seq },
        details: details.clone(),
    };
    scope.rows.save(table::FILE, (room, file), &row)?;
    count(scope, room, user, i128::from(details.bytes()))?;
    let FileDetails { name, mime, kind, original, width, height, duration_ms, .. } = row.details;
    let (place, bytes) = (MediaPlace::File(*file), Some(original.bytes));
    let media = Media { place, name, mime, bytes, width, height, duration_ms, waveform: Vec::new() };
    Ok(if kind == FileKind::Image { Content::Image(media) } else { Content::File(media) })
}

/// Adds the file of the merged message at `seq`, as if it had been uploaded and sent. Returns that message's content.
pub(super) fn merge(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    (file, details): (FileId, &FileDetails),
    content: Content,
) -> Result<Content, CommandStop> {
    count(scope, context.room, context.user, i128::from(details.bytes()))?;
    let row = FileRow {
        user: context.user.clone(),
        at_ms: scope.at_ms,
        state: FileState::Waiting,
        details: details.clone(),
    };
    WaitingFile { file, row }.send(scope, context.room, seq, content)
}

/// The file that a new message names. Refuses if it is not the sender's, or if another message names it.
pub(super) fn named(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    content: &Content,
) -> Result<Option<WaitingFile>, CommandStop> {
    let Some(file) = file_of(content) else { return Ok(None) };
    let row = scope.rows.load(table::FILE, (context.room, &file))?;
    let is_ready = |row: &FileRow| row.user == *context.user && row.state == FileState::Waiting;
    Ok(Some(WaitingFile { file, row: row.filter(is_ready).ok_or(Refusal::NoFile)? }))
}

impl WaitingFile {
    /// Records that the message at `seq` names the file. Answers the message's content: what the client said
    /// about the file is replaced by what is known.
    pub(super) fn send(
        self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        seq: u64,
        content: Content,
    ) -> Result<Content, CommandStop> {
        let Self { file, row } = self;
        scope.rows.remove(table::WAITING_FILE, (row.at_ms, room, &file));
        let row = FileRow { state: FileState::Sent { seq }, ..row };
        scope.rows.save(table::FILE, (room, &file), &row)?;
        let FileDetails { name, mime, kind, original, width, height, duration_ms, .. } = row.details;
        let known = |said: Media| Media {
            place: MediaPlace::File(file),
            name,
            mime,
            bytes: Some(original.bytes),
            width,
            height,
            duration_ms: duration_ms.or(said.duration_ms),
            waveform: said.waveform,
        };
        Ok(match (content, kind) {
            (Content::Image(said), FileKind::Image) => Content::Image(known(said)),
            (Content::Voice(said), FileKind::Voice) => Content::Voice(known(said)),
            (Content::Image(said) | Content::Voice(said) | Content::File(said), _) => {
                Content::File(known(said))
            }
            (other, _) => other,
        })
    }
}

/// Keeps the file of a message for the staff. A message without a file is no error. An encrypted file is not kept,
/// since the staff could not read it.
pub(super) fn report(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    state: FileState,
) -> Result<(), CommandStop> {
    context.joined()?;
    let message = message::find_alive(scope, context.room, seq)?;
    let Some(file) = file_of(&message.extra.content).filter(|_| !context.room_row.is_secret) else {
        return Ok(());
    };
    let key = (context.room, &file);
    if let Some(row) = scope.rows.load(table::FILE, key)? {
        scope.rows.save(table::FILE, key, &FileRow { state, ..row })?;
    }
    Ok(())
}

/// Removes the file of a deleted message, unless the staff needs it.
pub(super) fn release(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    content: &Content,
) -> Result<(), CommandStop> {
    let Some(file) = file_of(content) else { return Ok(()) };
    let key = (room, &file);
    match scope.rows.load(table::FILE, key)? {
        Some(row) if matches!(row.state, FileState::Reported { .. }) => {
            Ok(scope.rows.save(table::FILE, key, &FileRow { state: FileState::Evidence, ..row })?)
        }
        Some(row) => take_out(scope, room, &file, row),
        None => Ok(()),
    }
}

/// Removes files that no message has named for a day, and any files of a deleted room. Others stay.
pub(crate) fn sweep_files(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    files: &[FileId],
) -> Result<(), CommandStop> {
    let room_row = scope.rows.load(table::ROOM, room)?;
    let is_deleted = room_row.is_none_or(|room_row| room_row.life == RoomLife::Deleted);
    for file in files {
        let Some(row) = scope.rows.load(table::FILE, (room, file))? else { continue };
        let waited_ms = scope.at_ms.saturating_sub(row.at_ms);
        if is_deleted || row.state == FileState::Waiting && waited_ms >= WAITING_FILE_MS {
            take_out(scope, room, file, row)?;
        }
    }
    Ok(())
}

/// Holds a reported file, or lets it go: one without a message is removed.
pub(crate) fn review_reported(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    file: &FileId,
    needed: Switch,
) -> Result<(), CommandStop> {
    let key = (room, file);
    let Some(row) = scope.rows.load(table::FILE, key)? else { return Ok(()) };
    let state = match (row.state, needed) {
        (FileState::Reported { seq }, Switch::On) => FileState::Held { seq },
        (FileState::Reported { seq } | FileState::Held { seq }, Switch::Off) => FileState::Sent { seq },
        (FileState::Evidence, Switch::Off) => return remove(scope, room, file, &row),
        (FileState::Evidence, Switch::On) if *room != evidence_room(room) => {
            return keep_as_evidence(scope, room, file, row);
        }
        _ => return Ok(()),
    };
    Ok(scope.rows.save(table::FILE, key, &FileRow { state, ..row })?)
}

/// The id under which the reported files of a room are stored once their messages are gone. No room has it, so they
/// are not deleted with one. It is in the room's slot, and is its own such id.
pub fn evidence_room(room: &RoomId) -> RoomId {
    let slots = SlotMap::new(SLOTS);
    let slot = slots.of_room(room);
    let [_, _, _, _, _, _, rest @ ..] = room.0;
    let mut numbered = (0..=u32::MAX).map(|number| {
        let mut id = [u8::MAX; 16];
        let parts = number.to_be_bytes().into_iter().chain(rest);
        id.iter_mut().skip(2).zip(parts).for_each(|(to, from)| *to = from);
        RoomId(id)
    });
    numbered.find(|id| slots.of_room(id) == slot).unwrap_or(*room)
}

/// Takes a file out of its room. It is gone, unless a report holds it.
fn take_out(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    file: &FileId,
    row: FileRow,
) -> Result<(), CommandStop> {
    match row.state {
        FileState::Held { .. } => keep_as_evidence(scope, room, file, row),
        _ => remove(scope, room, file, &row),
    }
}

/// It still counts for its sender, so that reports are no way around the limit of a user's files.
fn keep_as_evidence(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    file: &FileId,
    row: FileRow,
) -> Result<(), CommandStop> {
    remove(scope, room, file, &row)?;
    let (room, bytes) = (evidence_room(room), row.details.bytes());
    // The id of a forwarded file can be used again.
    if scope.rows.has(table::FILE, (&room, file))? {
        return Ok(());
    }
    count(scope, &room, &row.user, i128::from(bytes))?;
    Ok(scope.rows.save(table::FILE, (&room, file), &FileRow { state: FileState::Evidence, ..row })?)
}

fn remove(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    file: &FileId,
    row: &FileRow,
) -> Result<(), CommandStop> {
    scope.rows.remove(table::FILE, (room, file));
    if row.state == FileState::Waiting {
        scope.rows.remove(table::WAITING_FILE, (row.at_ms, room, file));
    }
    let bytes = row.details.bytes();
    count(scope, room, &row.user, -i128::from(bytes))
}

/// Changes how many bytes the shard stores for a user in a room, and for everybody. The user's shard hears of
/// it, since it knows the sum over all rooms.
fn count(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    change: i128,
) -> Result<(), CommandStop> {
    let bounded = |bytes: i128| bytes.clamp(0, u64::MAX.into());
    // The files of a new shard stay in the total of the one that it was split from, so its own may go below zero.
    let wrapping = |bytes: i128| bytes.rem_euclid(1 << u64::BITS);
    let of_shard: fn(i128) -> i128 = if scope.counters.held.is_some() { wrapping } else { bounded };
    let mut of = |table: Table<&[u8], FileTotalRow>, key: &[u8], fit: fn(i128) -> i128| {
        let known = scope.rows.load(table, key)?.unwrap_or_default();
        let bytes = u64::try_from(fit(i128::from(known.bytes) + change)).unwrap_or_default();
        let total = FileTotalRow { bytes, version: known.version + 1 };
        scope.rows.save(table, key, &total).map(|()| total)
    };
    of(table::shard_rows(), FILES_KEY, of_shard)?;
    let total = of(table::FILE_TOTAL.by_bytes(), &(room, user).key_bytes(), bounded)?;
    Ok(scope.effect(Effect::Files { user: user.clone(), room: *room, total })?)
}

/// The uploaded file that a message names.
pub(super) fn file_of(content: &Content) -> Option<FileId> {
    match content {
        Content::Image(media) | Content::Voice(media) | Content::File(media) => match media.place {
            MediaPlace::File(file) => Some(file),
            MediaPlace::Url(_) | MediaPlace::Id(_) => None,
        },
        Content::Opaque { file, .. } => *file,
        Content::Text | Content::System | Content::Poll(_) => None,
    }
}
