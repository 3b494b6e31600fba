//! `madang import`: brings what people said in another program into a running cluster.
//!
//! Rooms come one after the other. Nobody sees a room before all its messages are in it. Everything is named after the
//! export, so the same command goes on where an earlier one has stopped, and adds what a later export has more.

mod args;
mod people;

use madang_cluster::Operator;
use madang_model::id::{RoomId, UserId};
use madang_model::row::RoomKind;
use madang_rules::command::{ImportOp, ImportedMessage, StandsIn};
use madang_service::service::import::client::{ImportOutcome, change_room};

use super::operator::user::date;
use super::operator::{expiry, patiently, stopped, wait};
use super::output::{CommandEnd, note, print};
use crate::import::{ChatExport, ExportedMessage, ExportedRoom};
pub(super) use args::ImportArgs;
use people::ImportedPeople;

/// Messages, and bytes of their texts, in one request. One request is one write of the cluster.
const MESSAGES_AT_ONCE: usize = 200;
const BYTES_AT_ONCE: usize = 256 * 1024;
/// Members whom a room gets at most. Others can join by themselves or be invited.
const MEMBERS_MAX: usize = 20_000;

/// Reads the export and sends it to a node.
pub(super) fn run(args: ImportArgs) -> anyhow::Result<CommandEnd> {
    let mut export = ChatExport::open(&args.file, &args.reading())?;
    args.check_people(&export)?;
    if args.check {
        return describe(&mut export);
    }
    let people = ImportedPeople::new(args.users, args.taken_names);
    let mut contact = args.contact.open()?;
    wait(async {
        let node = contact.node().await?;
        let days = contact.overview().await?.tunables.retention.days;
        if !expiry::is_accepted(too_old(&mut export, days)?, args.yes)? {
            return Ok(CommandEnd::Unhealthy);
        }
        let mut import = RunningImport { node, export, people, messages: 0, added: 0, rooms: 0 };
        let total = import.export.rooms().len();
        for index in 0..total {
            import.room(index, total).await?;
        }
        print(&import.summary())?;
        Ok(CommandEnd::Done)
    })
}

/// Says what is in an export.
fn describe(export: &mut ChatExport) -> anyhow::Result<CommandEnd> {
    for (index, room) in export.rooms().to_vec().into_iter().enumerate() {
        let (mut count, mut first_ms, mut last_ms) = (0, u64::MAX, 0);
        for part in 0..room.parts {
            for message in export.messages(index, part)? {
                count += 1;
                first_ms = first_ms.min(message.at_ms);
                last_ms = last_ms.max(message.at_ms);
            }
        }
        let dates =
            if count == 0 { String::new() } else { format!(", {} to {}", date(first_ms), date(last_ms)) };
        print(&format!("{}: {} members, {count} messages{dates}\n", room.title, room.members.len()))?;
    }
    Ok(CommandEnd::Done)
}

/// Says how many messages of an export are older than retention allows, if any are. 0 days: it allows all.
fn too_old(export: &mut ChatExport, days: u32) -> anyhow::Result<Option<String>> {
    if days == 0 {
        return Ok(None);
    }
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    let kept_ms = now_ms.saturating_sub(u64::from(days) * 24 * 3_600_000);
    let (mut old, mut all) = (0, 0);
    for (index, room) in export.rooms().to_vec().into_iter().enumerate() {
        for part in 0..room.parts {
            let messages = export.messages(index, part)?;
            old += messages.iter().filter(|message| message.at_ms <= kept_ms).count();
            all += messages.len();
        }
    }
    Ok((old > 0).then(|| {
        format!(
            "{old} of {all} messages are older than retention.days={days}. Retention removes them for good, and no \
             later import brings them back. `madang tune retention.days=0` before the import keeps them."
        )
    }))
}

struct RunningImport {
    node: Operator,
    export: ChatExport,
    people: ImportedPeople,
    messages: u64,
    added: u64,
    rooms: usize,
}

impl RunningImport {
    /// Imports one room.
    async fn room(&mut self, index: usize, total: usize) -> anyhow::Result<()> {
        let Some(room) = self.export.rooms().get(index).cloned() else { return Ok(()) };
        if room.kind == RoomKind::Group && room.members.is_empty() {
            note(&format!("{}: left out, since nobody is in it\n", room.title));
            return Ok(());
        }
        let known: Vec<String> =
            room.creator.iter().chain(room.members.iter().take(MEMBERS_MAX)).cloned().collect();
        self.people.find(&self.node, &self.export, &known).await?;
        let mut messages = self.export.messages(index, 0)?;
        let first_ms = messages.first().map_or(u64::MAX, |message| message.at_ms);
        let created_ms = room.created_ms.unwrap_or(first_ms).min(first_ms);
        let (title, topic) = (room.title.clone(), room.topic.clone());
        if self.change(&room, ImportOp::Begin { title, topic, created_ms }).await? == ImportOutcome::RoomGone
        {
            note(&format!("{}: left out, since somebody has deleted the room here\n", room.title));
            return Ok(());
        }
        let before = (self.messages, self.added);
        for part in 1..=room.parts.max(1) {
            self.add(&room, messages).await?;
            messages = if part < room.parts { self.export.messages(index, part)? } else { Vec::new() };
        }
        let members = room.members.iter().take(MEMBERS_MAX).filter_map(|key| self.people.account(key));
        let members: Vec<UserId> = members.collect();
        let (kind, life, sort_title) = (room.kind, room.life, String::new());
        self.change(&room, ImportOp::Admit { members, kind, life, sort_title }).await?;
        self.rooms += 1;
        let (messages, added) = (self.messages - before.0, self.added - before.1);
        note(&format!("{}/{total} {}: {messages} messages, {added} new\n", index + 1, room.title));
        Ok(())
    }

    /// Adds messages in requests of limited size.
    async fn add(&mut self, room: &ExportedRoom, messages: Vec<ExportedMessage>) -> anyhow::Result<()> {
        let authors: Vec<String> = messages.iter().map(|message| message.by.clone()).collect();
        self.people.find(&self.node, &self.export, &authors).await?;
        let (mut batch, mut bytes) = (Vec::new(), 0);
        for message in messages {
            let Some(message) = self.imported(message) else { continue };
            let is_full = batch.len() == MESSAGES_AT_ONCE || bytes + message.text.len() > BYTES_AT_ONCE;
            if is_full && !batch.is_empty() {
                self.send(room, std::mem::take(&mut batch)).await?;
                bytes = 0;
            }
            bytes += message.text.len();
            batch.push(message);
        }
        if batch.is_empty() { Ok(()) } else { self.send(room, batch).await }
    }

    async fn send(&mut self, room: &ExportedRoom, batch: Vec<ImportedMessage>) -> anyhow::Result<()> {
        self.messages += batch.len() as u64;
        if let ImportOutcome::Added(added) = self.change(room, ImportOp::Add(batch)).await? {
            self.added += added;
        }
        Ok(())
    }

    /// The message with accounts instead of the names in the export.
    fn imported(&self, message: ExportedMessage) -> Option<ImportedMessage> {
        let ExportedMessage { by, cid, at_ms, text, root, is_in_room } = message;
        let user = self.people.account(&by)?;
        let root = root.and_then(|(by, cid)| Some((self.people.account(&by)?, cid)));
        let stands_in = if root.is_none() || is_in_room { StandsIn::Room } else { StandsIn::Thread };
        Some(ImportedMessage { user, cid, at_ms, text, root, stands_in })
    }

    async fn change(&self, room: &ExportedRoom, op: ImportOp) -> anyhow::Result<ImportOutcome> {
        let by = room.creator.as_ref().and_then(|creator| self.people.account(creator));
        let id: RoomId = room.id;
        patiently(async || change_room(&self.node, id, by.clone(), op.clone()).await).await.map_err(stopped)
    }

    fn summary(&self) -> String {
        let (rooms, messages, added, people) = (self.rooms, self.messages, self.added, self.people.len());
        format!(
            "{rooms} rooms with {messages} messages, of which {added} are new, and {people} people\n\
             Who has no password yet gets one from `madang user password NAME`\n"
        )
    }
}
