//! What a file has, and what its import has changed.

use std::io::{self, Read};

use indicatif::HumanBytes;
use madang_rules::command::MergeCounts;
use madang_rules::room::PINS_MAX;
use madang_service::service::import::RoomOutcome;

use crate::cli::import::lanes::RoomSource;
use crate::cli::import::people::{AccountSource, ImportedPeople};
use crate::cli::import::spool::SpooledRoom;
use crate::cli::output::{CommandEnd, printable};
use crate::import::{ExportedFile, OwnFile, OwnSummary, some_of};
use crate::plural::counted;

/// Refusals that are named. The others are only counted.
const NAMED_MAX: usize = 20;

/// Collects the outcomes of the rooms.
pub(super) struct OwnReport<'a> {
    file: &'a mut OwnFile,
    counts: MergeCounts,
    rooms_deleted_here: u64,
    deletions_without_room: u64,
    deleted_rooms: u64,
    forgotten_messages: u64,
    refusals: Vec<String>,
    refused: usize,
}

/// What the file has, and who gets another name than it says.
pub(super) fn contents(summary: &OwnSummary, people: &ImportedPeople) -> String {
    let parts = [
        counted(people.0.len(), "user", "users"),
        counted(summary.blocks, "block", "blocks"),
        counted(summary.rooms, "room", "rooms"),
        counted(summary.members, "member", "members"),
        counted(summary.bans, "ban", "bans"),
        counted(summary.messages, "message", "messages"),
        format!("{} ({})", counted(summary.files, "file", "files"), HumanBytes(summary.file_bytes)),
    ];
    let mut text = format!("The file has {}.\n", parts.join(", "));
    let new = people.0.values().filter(|planned| planned.source == AccountSource::New);
    let renamed = new.filter(|planned| planned.account.as_str() != planned.person.user_name);
    let names = some_of(
        renamed.map(|planned| format!("{} is {}", printable(&planned.person.user_name), planned.account)),
    );
    if !names.is_empty() {
        text += &format!("Some user names are taken or not valid: {names}.\n");
    }
    if summary.surplus_pins > 0 {
        text += &format!(
            "{} left out, since a room has at most {PINS_MAX}.\n",
            counted(summary.surplus_pins, "pin is", "pins are")
        );
    }
    text
}

impl<'a> OwnReport<'a> {
    pub(super) fn new(file: &'a mut OwnFile, mut refusals: Vec<String>, forgotten_messages: u64) -> Self {
        let refused = refusals.len();
        refusals.truncate(NAMED_MAX);
        Self {
            file,
            counts: MergeCounts::default(),
            rooms_deleted_here: 0,
            deletions_without_room: 0,
            deleted_rooms: 0,
            forgotten_messages,
            refusals,
            refused,
        }
    }

    pub(super) fn text(&self) -> String {
        let MergeCounts { rooms, added, edited, deleted, unknown_messages, kept_out } = self.counts;
        let (rooms, added) =
            (counted(rooms, "new room", "new rooms"), counted(added, "new message", "new messages"));
        let mut text = format!("Imported: {rooms}, {added}, {edited} edited, {deleted} deleted.\n");
        for (count, what) in [
            (self.deleted_rooms, "Rooms that are now deleted"),
            (unknown_messages, "Replies and read markers that name a message which their room does not have"),
            (kept_out, "Members who stay out, since they have left or were removed or banned"),
            (
                self.forgotten_messages,
                "Messages that are not added or changed, since their authors were deleted here",
            ),
            (self.rooms_deleted_here, "Rooms that are left out, since they were deleted here"),
            (
                self.deletions_without_room,
                "Deleted rooms that were not here (the line of a room with a `key` needs it)",
            ),
            (self.refused as u64, "Refused"),
        ] {
            if count > 0 {
                text += &format!("{what}: {count}\n");
            }
        }
        for refusal in &self.refusals {
            text += &format!("  {}\n", printable(refusal));
        }
        text
    }

    /// A script learns by the exit code that something was refused.
    pub(super) fn end(&self) -> CommandEnd {
        if self.refused == 0 { CommandEnd::Done } else { CommandEnd::Unhealthy }
    }
}

impl RoomSource for OwnReport<'_> {
    fn file(&mut self, file: &ExportedFile) -> io::Result<Box<dyn Read + '_>> {
        self.file.file(file)
    }

    fn done(&mut self, room: &SpooledRoom, outcome: RoomOutcome) {
        match outcome {
            RoomOutcome::Merged(counts) if room.is_deleted && counts.rooms == 0 => self.deleted_rooms += 1,
            RoomOutcome::Merged(counts) if room.is_deleted => self.deletions_without_room += counts.rooms,
            RoomOutcome::Gone if room.is_deleted => {}
            RoomOutcome::Merged(counts) => self.counts += counts,
            RoomOutcome::Gone => self.rooms_deleted_here += 1,
            RoomOutcome::Refused(why) => {
                self.refused += 1;
                if self.refusals.len() < NAMED_MAX {
                    self.refusals.push(format!("the room {}: {why}", room.name));
                }
            }
        }
    }
}
