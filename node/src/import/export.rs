//! What an export is made of, whatever program wrote it.

use std::io::{self, Read};
use std::path::PathBuf;
use std::sync::Arc;

use jiff::tz::TimeZone;
use madang_model::id::{Cid, Emoji, IdentityId, RoomId};
use madang_model::row::{RoomKind, RoomLife, ServerRoomRow};
use serde::{Deserialize, Serialize};

use super::files::ExportFiles;
use super::kakaotalk::KakaoTalkExport;
use super::mattermost::MattermostExport;
use super::slack::SlackExport;
use super::source::BulkSource;
use super::{ImportError, Remarks};

/// The longest message that is read, in bytes. Longer ones are no words of people.
pub(super) const TEXT_BYTES_MAX: usize = 256 * 1024;
/// Reactions of one message that are imported.
pub(super) const REACTIONS_MAX: usize = 1_000;

/// How an export is read.
#[derive(Debug, Clone)]
pub struct ReadOptions {
    /// The most bytes of one file, after it is unpacked.
    pub unpacked_bytes_max: u64,
    /// Where times without a zone were written.
    pub time_zone: Option<TimeZone>,
    /// The room's title, if the export has only one room.
    pub title: Option<String>,
}

/// An export that was opened.
pub enum ChatExport {
    /// A Slack workspace, or all of an organisation.
    Slack(Box<SlackExport>),
    /// A server of Mattermost, or the history of a product in that format.
    Mattermost(Box<MattermostExport>),
    /// One chat of KakaoTalk.
    KakaoTalk(Box<KakaoTalkExport>),
}

/// Somebody in an export.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportedPerson {
    /// Who it is, in every export.
    pub identity: IdentityId,
    /// What the other program calls the person, if that is like a user name.
    pub user_name: String,
    /// The name that others see.
    pub display_name: String,
    /// What the person could do there.
    pub kind: PersonKind,
    /// What the tokens of a product call the person.
    pub subject: Option<String>,
    /// The name of the other program.
    pub program: &'static str,
    /// How the person logged in there.
    pub login: ExportedLogin,
}

/// What an account gets only if the operator agrees.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ExportedLogin {
    /// The mail address, as it is written.
    pub mail: Option<String>,
    /// Whether the export has this person with another address too, as the files of two servers may.
    pub has_other_mail: bool,
    /// The service of single sign-on, and what it calls the person.
    pub sign_on: Option<(String, String)>,
    /// Whether the person was an admin of the whole server or workspace.
    pub is_admin: bool,
}

impl ExportedLogin {
    /// Whether the person is known with another address than this one, or with two.
    pub(super) fn conflicts_with(&self, mail: Option<&str>) -> bool {
        let differs =
            self.mail.as_ref().zip(mail).is_some_and(|(known, mail)| !known.eq_ignore_ascii_case(mail));
        self.has_other_mail || differs
    }
}

/// What somebody could do in the other program. The first ones are the first choice for an owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PersonKind {
    /// All that people can.
    Ordinary,
    /// Read only the rooms to which they were added.
    Guest,
    /// The export has only the name, perhaps because another part of it has the rest.
    Undescribed,
    /// A bot, or a name under which a webhook has posted.
    Program,
    /// Nothing any more.
    Deactivated,
}

/// How much an export knows of a room's members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MemberList {
    /// It lists them, so all others are none.
    Whole,
    /// It lists none. Those who wrote stand in for them, once all messages are read.
    Missing,
    /// It knows those who wrote, and those who went.
    Partial {
        /// Who has left or was removed.
        gone: Vec<String>,
    },
}

/// A room in an export. People are named by the keys that [`ChatExport::person`] takes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExportedRoom {
    /// Its id here.
    pub id: RoomId,
    /// Other ids, which earlier releases gave it.
    pub earlier_ids: Vec<RoomId>,
    /// Title.
    pub title: String,
    /// Topic.
    pub topic: String,
    /// Group or open, or direct with two members.
    pub kind: RoomKind,
    /// Live or archived.
    pub life: RoomLife,
    /// When it was created, milliseconds since the epoch, if the export says so.
    pub created_ms: Option<u64>,
    /// Who created it.
    pub creator: Option<String>,
    /// Who is in it, the future owner first.
    pub members: Vec<String>,
    /// Whether these are all.
    pub member_list: MemberList,
    /// Those of them who were its admins.
    pub admins: Vec<String>,
    /// Who could not join it although it was public, since they were not in its team. With any, it is read as a group.
    pub outsiders: Arc<[String]>,
    /// In how many parts its messages are read.
    pub parts: usize,
    /// Its key and its data, if it is a room of a product.
    pub keyed: Option<ServerRoomRow>,
}

/// A message in an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedMessage {
    /// Who said it.
    pub by: String,
    /// The same in every export.
    pub cid: Cid,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// The text.
    pub text: String,
    /// The root of its thread.
    pub root: Option<Cid>,
    /// Whether it was sent to the room too, if it is in a thread.
    pub is_in_room: bool,
    /// Who reacted with what.
    pub reactions: Vec<(Emoji, Vec<String>)>,
    /// The author of its root, where only author and cid together name a message.
    pub root_by: Option<String>,
    /// Its file. The text may then be empty.
    pub file: Option<ExportedFile>,
    /// Whether it is pinned.
    pub is_pinned: bool,
}

/// A file that the export contains.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedFile {
    /// The index of the part of the export that has it.
    pub source: usize,
    /// Where its message says that it is.
    pub path: String,
    /// Its name for people.
    pub name: String,
    /// Its size.
    pub bytes: u64,
}

impl ChatExport {
    /// Opens files, ZIP files and folders. The names of the files in them say which program wrote them.
    ///
    /// # Errors
    /// A file cannot be read, or they are no export.
    pub fn open(
        paths: &[PathBuf],
        options: &ReadOptions,
        remarks: &mut Remarks,
    ) -> Result<Self, ImportError> {
        let path = paths.first().cloned().unwrap_or_default();
        let found = paths.iter().map(|path| BulkSource::find(path, options.unpacked_bytes_max));
        let found = found.collect::<Result<Vec<_>, _>>()?;
        if found.iter().any(|sources| !sources.is_empty()) {
            if found.iter().any(Vec::is_empty) {
                return Err(ImportError::SeveralExports);
            }
            let sources = found.into_iter().flatten().collect();
            return Ok(Self::Mattermost(Box::new(MattermostExport::read(sources, remarks)?)));
        }
        let (mut files, mut chats) = (ExportFiles::new(options.unpacked_bytes_max), Vec::new());
        for path in paths {
            let first = files.names().len();
            let is_named = files.add(path)?;
            if paths.len() > 1 {
                SlackExport::align(files.names_from(first));
            }
            let added = files.names().iter().enumerate().skip(first);
            // Beside the chat stand the files that were sent in it, texts among them.
            let texts = added.filter(|(_, name)| is_named || is_text(name));
            let (of_kakaotalk, others): (Vec<_>, Vec<_>) = texts.partition(|(_, name)| is_of_kakaotalk(name));
            let found = if of_kakaotalk.is_empty() { others } else { of_kakaotalk };
            chats.extend(found.into_iter().map(|(number, _)| number));
        }
        if SlackExport::is_among(files.names()) {
            return Ok(Self::Slack(Box::new(SlackExport::open(files, &path, remarks)?)));
        }
        let has_pipe = paths.iter().any(|path| !path.is_file() && !path.is_dir());
        if !has_pipe && !files.names().iter().any(|name| is_of_kakaotalk(name)) {
            super::error::refuse_other_program_among(&mut files)?;
        }
        if chats.is_empty() {
            return Err(ImportError::Unknown { file: path, why: "it holds none of these files" });
        }
        let others = (0..files.names().len()).filter(|number| chats.binary_search(number).is_err());
        remarks.other_files.extend(others.map(|number| files.shown(number)));
        Ok(Self::KakaoTalk(Box::new(KakaoTalkExport::read(&path, files.texts(&chats)?, options)?)))
    }

    /// Whether rooms and messages have ids there. Otherwise they are known by what is said in them.
    pub fn has_ids(&self) -> bool {
        !matches!(self, Self::KakaoTalk(_))
    }

    /// Whether each message comes once and names the author of its root, so that none has to be kept in memory.
    pub fn is_streamed(&self) -> bool {
        matches!(self, Self::Mattermost(_))
    }

    /// The ids that a chat has if another device gave its first message a slightly different time.
    pub fn shifted_ids(&self) -> &[RoomId] {
        match self {
            Self::KakaoTalk(export) => &export.shifted_ids,
            Self::Slack(_) | Self::Mattermost(_) => &[],
        }
    }

    /// From now on leaves out what these people, who have subjects, have written.
    pub fn forget(&mut self, keys: Vec<String>) {
        if let Self::Mattermost(export) = self {
            export.forgotten.extend(keys);
            export.directory.unname(&export.forgotten);
        }
    }

    /// Opens the file of a message.
    ///
    /// # Errors
    /// It is not there any more.
    pub fn file(&mut self, file: &ExportedFile) -> io::Result<Box<dyn Read + '_>> {
        match self {
            Self::Mattermost(export) => {
                export.sources.get_mut(file.source).ok_or(io::ErrorKind::NotFound)?.attachment(&file.path)
            }
            Self::Slack(_) | Self::KakaoTalk(_) => Err(io::ErrorKind::NotFound.into()),
        }
    }

    /// The rooms.
    pub fn rooms(&self) -> &[ExportedRoom] {
        match self {
            Self::Slack(export) => export.rooms(),
            Self::Mattermost(export) => &export.directory.rooms,
            Self::KakaoTalk(export) => export.rooms(),
        }
    }

    /// Somebody who is a member, or has written a message that was read.
    pub fn person(&self, key: &str) -> ExportedPerson {
        match self {
            Self::Slack(export) => export.person(key),
            Self::Mattermost(export) => export.directory.person(key),
            Self::KakaoTalk(export) => export.person(key),
        }
    }

    /// The keys of all people: those who are listed, and the authors of what was read.
    pub fn people(&self) -> Vec<String> {
        match self {
            Self::Slack(export) => export.people(),
            Self::Mattermost(export) => export.directory.people(),
            Self::KakaoTalk(export) => export.people(),
        }
    }

    /// A part of the messages of the room at `index`, oldest first. Parts are read in order.
    ///
    /// # Errors
    /// The export is damaged.
    pub fn messages(
        &mut self,
        index: usize,
        part: usize,
        remarks: &mut Remarks,
    ) -> Result<Vec<ExportedMessage>, ImportError> {
        match self {
            Self::Slack(export) => export.messages(index, part, remarks),
            Self::Mattermost(export) => Ok(export.without_forgotten(export.messages(index, part)?, remarks)),
            Self::KakaoTalk(export) => Ok(export.messages(part, remarks)),
        }
    }
}

/// The kind and the members of a conversation of these people. Somebody's notes to themselves have that person twice.
pub(super) fn conversation(people: Vec<String>) -> (RoomKind, Vec<String>) {
    match people.as_slice() {
        [one] => (RoomKind::Direct, vec![one.clone(), one.clone()]),
        [_, _] => (RoomKind::Direct, people),
        _ => (RoomKind::Group, people),
    }
}

fn is_text(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, end)| ["txt", "csv"].contains(&end.to_ascii_lowercase().as_str()))
}

/// Whether a file is called as KakaoTalk calls its own.
pub(super) fn is_of_kakaotalk(path: &str) -> bool {
    path.rsplit('/').next().is_some_and(|name| name.starts_with("KakaoTalk") || name.starts_with("Talk_"))
}
