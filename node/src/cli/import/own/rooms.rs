//! Turns the sorted lines of a file into the steps of its rooms.
//!
//! Whoever goes is removed before the messages come. Members come after them, so that nobody sees half a room, and their
//! markers find their messages.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::io;

use madang_model::id::{RoomId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::{
    BanRow, MemberState, Nickname, Role, RoomKind, RoomLife, RoomNotifications, ServerRoomRow, Until,
};
use madang_protocol::rooms::RoomNotify;
use madang_protocol::rows::switch;
use madang_protocol::transfer::{
    BanLine, BlockLine, MemberLine, MemberPresence, MessageLine, RoomLine, SourceId, TransferLine,
};
use madang_rules::command::{
    ImportItem, ImportKey, MergedMember, MergedThread, ReadPoint, RoomFinish, RoomStart,
};
use madang_rules::direct_room::direct_room;
use madang_rules::room::{UNREAD_MENTIONS_MAX, keyed_room};
use madang_service::service::import::{ImportedBlock, KeptList, KeptUsers, ListPreferences, RoomStep};

use super::accounts::{FileAccounts, until};
use super::messages::{self, key_of};
use crate::cli::import::spool::{RecordFile, RoomSpool, SpooledRoom};
use crate::import::OwnFile;

/// Users of one [`KeptUsers`].
const KEPT_AT_ONCE: usize = 5_000;
/// How often a key may have been used again after its room was deleted.
const GENERATIONS_MAX: u32 = 1_000;

/// Takes the lines in the order of [`OwnFile::for_each`].
pub(super) struct RoomSpooler<'a> {
    source: SourceId,
    accounts: &'a FileAccounts,
    spool: RoomSpool,
    blocks: RecordFile,
    room: Option<RoomLines>,
    /// Messages that were left out, since their authors are forgotten.
    pub(super) forgotten_messages: u64,
}

/// What is known of the room whose lines are coming. Of two lines about the same, the later one counts.
struct RoomLines {
    line: RoomLine,
    members: BTreeMap<UserId, MemberLine>,
    bans: BTreeMap<UserId, Option<BanRow>>,
    /// The newest messages that mention each member.
    mentions: HashMap<UserId, VecDeque<ImportKey>>,
    is_started: bool,
}

impl<'a> RoomSpooler<'a> {
    pub(super) fn new(source: SourceId, accounts: &'a FileAccounts) -> io::Result<Self> {
        let (spool, blocks) = (RoomSpool::new()?, RecordFile::new()?);
        Ok(Self { source, accounts, spool, blocks, room: None, forgotten_messages: 0 })
    }

    pub(super) fn line(&mut self, line: TransferLine) -> anyhow::Result<()> {
        match line {
            TransferLine::Madang(_) | TransferLine::User(_) => {}
            TransferLine::Block(block) => self.block(&block)?,
            TransferLine::Room(line) => {
                if let Some(room) = self.room.take().filter(|room| room.line.id != line.id) {
                    self.end(room)?;
                }
                self.room = Some(RoomLines {
                    line: *line,
                    members: BTreeMap::new(),
                    bans: BTreeMap::new(),
                    mentions: HashMap::new(),
                    is_started: false,
                });
            }
            TransferLine::Member(member) => self.member(*member),
            TransferLine::Ban(ban) => self.ban(ban)?,
            TransferLine::Message(message) => {
                if let Some(mut room) = self.room.take() {
                    self.message(&mut room, &message)?;
                    self.room = Some(room);
                }
            }
        }
        Ok(())
    }

    /// The rooms and the blocks.
    pub(super) fn finish(mut self) -> anyhow::Result<(RoomSpool, RecordFile)> {
        if let Some(room) = self.room.take() {
            self.end(room)?;
        }
        self.blocks.finish()?;
        Ok((self.spool, self.blocks))
    }

    fn block(&mut self, line: &BlockLine) -> io::Result<()> {
        let user = self.accounts.get(&line.user).filter(|account| !account.is_deleted);
        let Some((user, blocked)) = user.zip(self.accounts.user(&line.blocked)) else { return Ok(()) };
        self.blocks.write(&ImportedBlock { user: user.user.clone(), blocked, to: switch(!line.lifted) })
    }

    fn member(&mut self, mut line: MemberLine) {
        let (Some(room), Some(account)) = (&mut self.room, self.accounts.get(&line.user)) else { return };
        // A deleted account stays only in its direct rooms.
        if account.is_deleted && room.line.stored_kind() != RoomKind::Direct {
            line.state = MemberPresence::Left;
        }
        room.members.insert(account.user.clone(), line);
    }

    fn ban(&mut self, line: BanLine) -> anyhow::Result<()> {
        let (Some(room), Some(user)) = (&mut self.room, self.accounts.user(&line.user)) else {
            return Ok(());
        };
        let by = match line.by.as_ref().and_then(|id| self.accounts.user(id)) {
            Some(by) => by,
            None => UserId::parse(OPERATOR_NAME)?,
        };
        let ban = BanRow {
            by,
            at_ms: line.at_ms,
            until: line.until_ms.map_or(Until::FOREVER, Until),
            reason: line.reason,
        };
        room.bans.insert(user, (!line.lifted).then_some(ban));
        Ok(())
    }

    fn message(&mut self, room: &mut RoomLines, line: &MessageLine) -> anyhow::Result<()> {
        if room.line.deleted {
            return Ok(());
        }
        let Some(message) = messages::merged(line, self.accounts) else {
            self.forgotten_messages += 1;
            return Ok(());
        };
        self.start(room, line.at_ms)?;
        let named = message.mentions.users.iter().filter(|user| **user != message.user && !line.never_unread);
        for user in named.filter(|user| room.members.contains_key(user)) {
            let mentions = room.mentions.entry(user.clone()).or_default();
            mentions.push_back(message.key.clone());
            if mentions.len() > UNREAD_MENTIONS_MAX {
                mentions.pop_front();
            }
        }
        Ok(self.spool.message(message, messages::file_of(line))?)
    }

    /// Writes what comes before the messages, once.
    fn start(&mut self, room: &mut RoomLines, first_ms: u64) -> anyhow::Result<()> {
        if std::mem::replace(&mut room.is_started, true) {
            return Ok(());
        }
        let (line, pair, owner) = (&room.line, self.pair(&room.line), room.owner());
        let is_ownerless = pair.is_none() && owner.is_none();
        let custom = line.custom.clone().map(Into::into);
        let server = ServerRoomRow {
            key: line.key.as_ref().map(|key| key.0.clone()),
            custom,
            is_ownerless,
            terms: Vec::new(),
        };
        let creator = pair.as_ref().map(|(one, _)| one).or(owner.map(|(user, _)| user));
        self.spool.item(ImportItem::Start(Box::new(RoomStart {
            kind: line.stored_kind(),
            creator: creator.cloned().unwrap_or_else(UserId::of_server),
            pair,
            title: line.change().ok().and_then(|change| change.title).unwrap_or_default(),
            topic: line.topic.clone(),
            created_ms: line.created_ms.unwrap_or(first_ms),
            server: Some(server).filter(|server| *server != ServerRoomRow::default()),
        })))?;
        if let Some((user, line)) = owner {
            self.spool.step(RoomStep::Owner(Box::new(self.merged_member(room, user, line))))?;
        }
        Ok(self.remove_those_who_go(room)?)
    }

    fn remove_those_who_go(&mut self, room: &RoomLines) -> io::Result<()> {
        let (left, staying): (Vec<_>, Vec<_>) =
            room.members.iter().partition(|(_, line)| line.state == MemberPresence::Left);
        for (user, _) in left {
            self.spool.item(ImportItem::Departure(user.clone()))?;
        }
        for (user, ban) in &room.bans {
            self.spool.item(ImportItem::Ban(user.clone(), ban.clone()))?;
        }
        if room.line.complete && room.line.stored_kind() != RoomKind::Direct {
            self.keep_only(KeptList::Members, staying.into_iter().map(|(user, _)| user.clone()).collect())?;
            self.keep_only(KeptList::Bans, room.bans.keys().cloned().collect())?;
        }
        Ok(())
    }

    fn keep_only(&mut self, list: KeptList, all: Vec<UserId>) -> io::Result<()> {
        let (mut after, mut rest) = (None, all.as_slice());
        while let Some((users, behind)) = rest.split_at_checked(KEPT_AT_ONCE) {
            let through = users.last().cloned();
            self.spool.step(RoomStep::KeepOnly(KeptUsers {
                list,
                after,
                through: through.clone(),
                users: users.to_vec(),
            }))?;
            (after, rest) = (through, behind);
        }
        self.spool.step(RoomStep::KeepOnly(KeptUsers { list, after, through: None, users: rest.to_vec() }))
    }

    /// Writes what comes after the messages.
    fn end(&mut self, mut room: RoomLines) -> anyhow::Result<()> {
        if room.line.deleted {
            self.spool.item(ImportItem::Delete)?;
        } else {
            self.start(&mut room, u64::MAX)?;
            self.members(&room)?;
            let line = &room.line;
            self.spool.item(ImportItem::Finish(Box::new(RoomFinish {
                kind: line.stored_kind(),
                life: if line.archived { RoomLife::Archived } else { RoomLife::Live },
                change: line.change().map_err(anyhow::Error::msg)?,
                sort_title: String::new(),
                terms: Vec::new(),
                is_update: true,
            })))?;
        }
        let line = &room.line;
        let spooled = SpooledRoom {
            id: self.id_of(line),
            name: line.id.to_string(),
            index: 0,
            is_deleted: line.deleted,
        };
        Ok(self.spool.end_room(&spooled)?)
    }

    fn members(&mut self, room: &RoomLines) -> io::Result<()> {
        let mut members: Vec<_> =
            room.members.iter().filter(|(_, line)| line.state != MemberPresence::Left).collect();
        // The first member becomes the owner.
        members.sort_by_key(|(_, line)| !is_owner(line));
        for (user, line) in members {
            self.spool.item(ImportItem::Member(Box::new(self.merged_member(room, user, line))))?;
            self.spool.step(RoomStep::Preferences(user.clone(), preferences(line)))?;
        }
        for account in room.line.users.iter().filter_map(|id| self.accounts.get(id)) {
            if !room.members.contains_key(&account.user) {
                let plain = MergedMember::plain(account.user.clone(), Role::Member);
                self.spool.item(ImportItem::Member(Box::new(MergedMember {
                    reading: account.reading,
                    is_assumed: true,
                    ..plain
                })))?;
            }
        }
        Ok(())
    }

    fn merged_member(&self, room: &RoomLines, user: &UserId, line: &MemberLine) -> MergedMember {
        let mut member = MergedMember::plain(user.clone(), line.role.map_or(Role::Member, Into::into));
        if line.state == MemberPresence::Invited {
            member.state = MemberState::Invited;
            member.invited_by = line.invited_by.as_ref().and_then(|id| self.accounts.user(id));
        }
        if let Some(account) = self.accounts.get(&line.user) {
            member.reading = account.reading;
            if room.line.stored_kind() == RoomKind::Open {
                member.display_name.clone_from(&account.display_name);
            }
        }
        let nickname = Some(line.stored_nickname()).filter(|text| !text.is_empty());
        member.nickname = nickname.map(|text| Nickname { text, key: 0 });
        member.muted = until(line.muted, line.muted_until_ms);
        member.read = ReadPoint { message: line.read.as_ref().map(key_of), at_ms: line.read_ms };
        for thread in &line.threads {
            let read = ReadPoint { message: thread.read.as_ref().map(key_of), at_ms: thread.read_ms };
            member.threads.push(MergedThread {
                root: key_of(&thread.thread),
                read,
                follows: switch(thread.follows),
            });
        }
        member.mentions = room.mentions.get(user).into_iter().flatten().cloned().collect();
        member
    }

    fn pair(&self, line: &RoomLine) -> Option<(UserId, UserId)> {
        let users = || line.users.iter().filter_map(|id| self.accounts.user(id));
        users().min().zip(users().max())
    }

    /// A key and a pair lead to their room here, as they do for clients.
    fn id_of(&self, line: &RoomLine) -> RoomId {
        if let Some((one, other)) = self.pair(line) {
            return direct_room(&one, &other);
        }
        let id = OwnFile::room_id(&self.source, &line.id);
        let Some(key) = &line.key else { return id };
        let is_of_madang = id.to_string() == line.id.0;
        if is_of_madang && (0..GENERATIONS_MAX).any(|generation| keyed_room(&key.0, generation) == id) {
            return id;
        }
        keyed_room(&key.0, 0)
    }
}

impl RoomLines {
    fn owner(&self) -> Option<(&UserId, &MemberLine)> {
        self.members.iter().find(|(_, line)| is_owner(line))
    }
}

fn is_owner(line: &MemberLine) -> bool {
    line.state == MemberPresence::Joined && line.role.map(Role::from) == Some(Role::Owner)
}

fn preferences(line: &MemberLine) -> ListPreferences {
    let notify = match line.notify {
        None => RoomNotifications::All,
        Some(RoomNotify::All) => RoomNotifications::ChosenAll,
        Some(RoomNotify::Mentions) => RoomNotifications::Mentions,
        Some(RoomNotify::Nothing) => RoomNotifications::Nothing,
    };
    ListPreferences { notify, quiet: until(line.quiet, line.quiet_until_ms), is_pinned: line.pinned }
}
