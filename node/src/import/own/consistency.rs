//! Checks that the lines of a file fit together and into the cluster, and counts them.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use madang_model::row::RoomKind;
use madang_protocol::rooms::Role;
use madang_protocol::transfer::{
    BanLine, MemberLine, MemberPresence, MessageLine, RoomLine, SourceId, TransferLine, UserLine,
};
use madang_rules::room::{BANS_MAX, PINS_MAX};

use super::{OwnFile, SortedEntry};
use crate::import::error::ImportError;
use crate::import::source::BulkSource;

/// What the cluster takes and keeps.
#[derive(Debug, Clone, Copy)]
pub struct ClusterLimits {
    /// The longest text of a message.
    pub text_bytes_max: usize,
    /// Retention removes the messages up to this time.
    pub expired_ms: u64,
}

/// What a file has.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OwnSummary {
    pub rooms: u64,
    pub members: u64,
    pub bans: u64,
    pub blocks: u64,
    pub messages: u64,
    /// How many of them retention would remove.
    pub expired_messages: u64,
    /// Pins beyond those that their rooms can have.
    pub surplus_pins: u64,
    pub files: u64,
    /// The bytes of all attached files.
    pub file_bytes: u64,
}

/// What is known after the lines so far.
struct LineCheck<'a> {
    users: &'a BTreeMap<String, (u64, UserLine)>,
    source: &'a mut BulkSource,
    limits: ClusterLimits,
    room: RoomSoFar,
    summary: OwnSummary,
}

/// The room whose lines are coming.
#[derive(Default)]
struct RoomSoFar {
    line: RoomLine,
    owner: Option<SourceId>,
    banned: BTreeSet<SourceId>,
    pins: usize,
}

/// The last id that must have only one meaning.
#[derive(Default)]
struct SeenId {
    room_and_id: (String, String),
    number: u64,
    meaning: String,
}

impl OwnFile {
    /// # Errors
    /// The first line that does not fit, with the cause.
    pub fn check(&mut self, limits: ClusterLimits) -> Result<OwnSummary, ImportError> {
        let file = self.source.name();
        let bad =
            |number: u64, why: String| ImportError::BadLine { place: format!("{file}, line {number}"), why };
        check_subjects(&self.users).map_err(|(number, why)| bad(number, why))?;

        let (room, summary) = (RoomSoFar::default(), OwnSummary::default());
        let mut check = LineCheck { users: &self.users, source: &mut self.source, limits, room, summary };
        let mut seen = SeenId::default();
        self.sorter.for_each(|entry| match SortedEntry::read(entry)? {
            SortedEntry::Line(number, line) => check.line(line).map_err(|why| bad(number, why)),
            SortedEntry::UniqueId { room, id, number, meaning } => {
                let now = SeenId { room_and_id: (room.to_owned(), id.to_owned()), number, meaning: meaning.to_owned() };
                if now.room_and_id == seen.room_and_id && now.meaning != seen.meaning {
                    let why = match room {
"" => format!("line {} has {id} too, and they lead to one room here; make one room of the two", seen.number),
_ => format!("line {} has the id {id:?} too, for another author or time; an id is unique in its room", seen.number), };
return Err(bad(number, why));
                }
                seen = now;
                Ok(())
            }
        })?;
        Ok(check.summary)
    }
}

impl LineCheck<'_> {
    fn line(&mut self, line: TransferLine) -> Result<(), String> {
        if let Some(user) = line.users().into_iter().find(|user| !self.users.contains_key(&user.0)) {
            return Err(format!(
                "no line describes the user {user}; add {{\"type\":\"user\",\"id\":{user}}}"
            ));
        }
        match line {
            TransferLine::Madang(_) | TransferLine::User(_) => {}
            TransferLine::Block(_) => self.summary.blocks += 1,
            TransferLine::Room(room) => {
                self.summary.rooms += u64::from(room.id != self.room.line.id);
                self.room = RoomSoFar { line: *room, ..RoomSoFar::default() };
            }
            TransferLine::Member(member) => self.member(&member)?,
            TransferLine::Ban(ban) => self.ban(ban)?,
            TransferLine::Message(message) => self.message(&message)?,
        }
        Ok(())
    }

    fn check_room(&self, room: &SourceId) -> Result<RoomKind, String> {
        if *room != self.room.line.id {
            return Err(format!(
                "no line describes the room {room}; each file needs the whole lines of its rooms"
            ));
        }
        Ok(self.room.line.stored_kind())
    }

    fn member(&mut self, member: &MemberLine) -> Result<(), String> {
        let kind = self.check_room(&member.room)?;
        let role = member.role.unwrap_or(Role::Member);
        self.summary.members += u64::from(member.state != MemberPresence::Left);
        if kind == RoomKind::Direct && !self.room.line.users.contains(&member.user) {
            return Err(format!("{} is not among the `users` of this direct room", member.user));
        }
        if kind == RoomKind::Direct
            && (role != Role::Member || member.muted || member.state == MemberPresence::Invited)
        {
            return Err("a direct room has no roles, mutes or invitations".to_owned());
        }
        if kind != RoomKind::Open && !member.nickname.is_empty() {
            return Err("field `nickname`: only open rooms have nicknames".to_owned());
        }
        if role != Role::Owner || member.state != MemberPresence::Joined {
            return Ok(());
        }
        if self.room.line.key.is_some() {
            return Err(
                "a room with a `key` has no owner, since your server governs it; use the role `admin`"
                    .to_owned(),
            );
        }
        match self.room.owner.replace(member.user.clone()) {
            Some(other) if other != member.user => {
                Err(format!("the room's owner is {other} already; use the role `admin`"))
            }
            _ => Ok(()),
        }
    }

    fn ban(&mut self, ban: BanLine) -> Result<(), String> {
        if self.check_room(&ban.room)? == RoomKind::Direct {
            return Err("a direct room has no bans; use a `block` line".to_owned());
        }
        if ban.lifted {
            return Ok(());
        }
        if self.room.owner.as_ref() == Some(&ban.user) {
            return Err("the room's owner cannot be banned".to_owned());
        }
        self.summary.bans += 1;
        self.room.banned.insert(ban.user);
        if self.room.banned.len() as u64 > BANS_MAX {
            return Err(format!("a room has at most {BANS_MAX} bans"));
        }
        Ok(())
    }

    fn message(&mut self, message: &MessageLine) -> Result<(), String> {
        self.check_room(&message.room)?;
        self.summary.messages += 1;
        self.summary.expired_messages += u64::from(message.at_ms <= self.limits.expired_ms);
        if message.deleted {
            return Ok(());
        }
        let (bytes, limit) = (message.text_bytes(), self.limits.text_bytes_max);
        if bytes > limit {
            return Err(format!(
                "its text has {bytes} bytes, and the cluster allows {limit}; raise `limits.text_bytes_max`"
            ));
        }
        if message.pinned_ms.is_some() {
            self.room.pins += 1;
            self.summary.surplus_pins += u64::from(self.room.pins > PINS_MAX);
        }
        let Some(path) = message.attachment.as_ref().and_then(|attachment| attachment.path.as_ref()) else {
            return Ok(());
        };
        let bytes = self.source.size_of(path).map_err(|error| error.to_string())?;
        self.summary.files += 1;
        self.summary.file_bytes +=
            bytes.ok_or_else(|| format!("the file {path:?} is not in the folder `data`"))?;
        Ok(())
    }
}

/// Two users with one subject would be one account.
fn check_subjects(users: &BTreeMap<String, (u64, UserLine)>) -> Result<(), (u64, String)> {
    let mut lines = HashMap::new();
    for (number, user) in users.values() {
        let subjects = (&user.subject, &user.openid_subject);
        if subjects != (&None, &None)
            && let Some(other) = lines.insert(subjects, *number)
        {
            return Err((
                other.max(*number),
                format!("line {} has the same subject, for another user", other.min(*number)),
            ));
        }
    }
    Ok(())
}
