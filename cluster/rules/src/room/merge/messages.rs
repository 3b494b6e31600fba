//! The messages of an import. One that is deleted here stays deleted, an edit here stays until a newer one comes, and
//! pins and reactions that were made here are left alone.

use std::collections::BTreeSet;

use madang_model::id::{Cid, Emoji, UserId};
use madang_model::row::{
    AutomaticAuthor, Content, EditDetails, EditMark, EditedTo, EventBody, Extra, Forward, Mentions, Pin,
    ReactionRow, SentRow, Switch, table,
};

use super::records::ImportRecord;
use super::{RoomMerge, unless_refused};
use crate::command::{ImportKey, MergedMessage};
use crate::command_scope::CommandStop;
use crate::event::LogChange;
use crate::room::edits::{self, AcceptedEdit, EDITS_MAX};
use crate::room::member_rows::save_member;
use crate::room::message::{self, FoundMessage, LoggedMessage};
use crate::room::threads::{self, ReplyCount};
use crate::room::{MemberContext, files, mentions, pins, reactions};

impl<'a> RoomMerge<'_, '_, '_, 'a> {
    pub(super) fn message(&mut self, message: &'a MergedMessage) -> Result<(), CommandStop> {
        self.context.user = &message.user;
        match (self.seq_of(&message.key)?, &message.key) {
            (None, _) => self.add(message),
            (Some(seq), ImportKey::Id(_)) => self.update(seq, message),
            (Some(_), ImportKey::Sent(..)) => Ok(()),
        }
    }

    /// The seq of a message that the room has or had.
    pub(super) fn seq_of(&self, key: &ImportKey) -> Result<Option<u64>, CommandStop> {
        let room = self.context.room;
        let Some(cid) = key.cid() else { return Ok(None) };
        match key {
            ImportKey::Sent(user, _) => {
                Ok(self.scope.rows.load(table::SENT, (room, user, &cid))?.map(|sent| sent.seq))
            }
            ImportKey::Id(id) => match ImportRecord::Message(&cid).load(self.scope, room)? {
                None => self.seq_of_own(id),
                seq => Ok(seq),
            },
        }
    }

    /// A message that was written here may come back with the export of another cluster.
    fn seq_of_own(&self, id: &str) -> Result<Option<u64>, CommandStop> {
        let Some(seq) = id.split_once('-').and_then(|(seq, _)| seq.parse::<u64>().ok()) else {
            return Ok(None);
        };
        let Some(event) = self.scope.rows.load(table::ROOM_LOG, (self.context.room, seq))? else {
            return Ok(None);
        };
        let is_own = event.body.is_message() && event.body.imported_id().is_none();
        Ok((is_own && id == ImportKey::own_id(seq, event.at_ms)).then_some(seq))
    }

    /// The seq of a message that another one names, unless retention has removed it.
    fn referenced(&mut self, key: Option<&ImportKey>) -> Result<Option<u64>, CommandStop> {
        let Some(key) = key else { return Ok(None) };
        let seq = self.seq_of(key)?;
        self.counts.unknown_messages += u64::from(seq.is_none());
        Ok(seq.filter(|seq| *seq > self.context.room_row.retention.expired.through))
    }

    fn add(&mut self, message: &'a MergedMessage) -> Result<(), CommandStop> {
        let room = self.context.room;
        let Some(cid) = message.key.cid() else { return Ok(()) };
        // A recovery rebuilds the record of the send, but not that of the import.
        if let Some(sent) = self.scope.rows.load(table::SENT, (room, &message.user, &cid))? {
            ImportRecord::Message(&cid).save(self.scope, room, sent.seq)?;
            return self.update(sent.seq, message);
        }
        let seq = self.context.room_row.last_seq + 1;
        let at_ms = message.at_ms.min(self.scope.at_ms);
        let Some(content) = self.content(seq, message)? else { return Ok(()) };
        let mut extra = extra_of(&self.context, seq, message, content);
        let changes = self.connect(seq, message, &mut extra)?;
        if message.automatic != Some(AutomaticAuthor::Import) {
            self.count_as_unread(seq, message, &extra)?;
        }
        let body = body_of(message, cid.clone(), at_ms, extra);
        self.scope.log_imported(room, &mut self.context.room_row, (&message.user, at_ms), body, changes)?;
        // Without a hash every repeat counts as the same message.
        self.scope.rows.save(
            table::SENT,
            (room, &message.user, &cid),
            &SentRow { seq, at_ms, hash: None },
        )?;
        if let ImportKey::Id(_) = message.key {
            ImportRecord::Message(&cid).save(self.scope, room, seq)?;
        }
        ImportRecord::NewestMessage.save(self.scope, room, seq)?;
        if !message.is_deleted {
            self.annotate(seq, at_ms, message)?;
        }
        self.counts.added += 1;
        Ok(())
    }

    /// Stores the file of a new message. `None`: the message lacks its file.
    fn content(&mut self, seq: u64, message: &MergedMessage) -> Result<Option<Content>, CommandStop> {
        if message.is_deleted {
            return Ok(Some(Content::Text));
        }
        let content = message.content.clone();
        if files::file_of(&content).is_none() {
            return Ok(Some(content));
        }
        let Some((file, details)) = &message.file else { return Ok(None) };
        if self.scope.rows.has(table::FILE, (self.context.room, file))? {
            return Ok(None);
        }
        files::merge(self.scope, &self.context, seq, (*file, details), content).map(Some)
    }

    /// Puts a new message into its thread, and finds what it answers. Returns the change of the thread's root.
    fn connect(
        &mut self,
        seq: u64,
        message: &MergedMessage,
        extra: &mut Extra,
    ) -> Result<Vec<LogChange>, CommandStop> {
        let room = self.context.room;
        extra.reply = self.referenced(message.reply.as_ref())?;
        let Some(root_seq) = self.referenced(message.thread.as_ref())? else { return Ok(Vec::new()) };
        let Some(root) = threads::imported_root(self.scope, room, root_seq)? else {
            // Threads do not nest, so it answers the reply under which it stood.
            extra.reply = extra.reply.or(Some(root_seq));
            return Ok(Vec::new());
        };
        let (in_thread, mut change) = root.grow(self.scope, room, seq)?;
        extra.thread = Some(in_thread);
        if message.is_deleted
            && let Some((_, counted)) = threads::count_deleted(self.scope, room, root_seq)?
        {
            change = counted;
        }
        Ok(vec![change])
    }

    fn count_as_unread(
        &mut self,
        seq: u64,
        message: &MergedMessage,
        extra: &Extra,
    ) -> Result<(), CommandStop> {
        self.context.room_row.messages += 1;
        self.context.room_row.messages_in_threads += u64::from(extra.is_only_in_thread());
        if self.context.room_row.joined > 0
            && let Some(mut author) = self.context.other(self.scope, &message.user)?
        {
            author.markers.inexact_through = seq;
            save_member(self.scope, self.context.room, &message.user, &author)?;
        }
        if message.is_deleted {
            return Ok(());
        }
        mentions::change(self.scope, &mut self.context, seq, (&Mentions::default(), &extra.mentions))
    }

    /// Gives the message that was logged last its reactions, its pin, the mark of its edit and its votes.
    fn annotate(&mut self, seq: u64, at_ms: u64, message: &MergedMessage) -> Result<(), CommandStop> {
        let room = self.context.room;
        reactions::import(self.scope, room, (seq, at_ms), &message.reactions)?;
        if let Some((user, pinned_ms)) = &message.pin {
            pins::import(self.scope, room, Pin { seq, user: user.clone(), at_ms: *pinned_ms })?;
            pins::sort(self.scope, room)?;
            ImportRecord::Pin(seq).save(self.scope, room, seq)?;
        }
        if message.edited_ms.is_some() || message.tally.is_some() {
            let mut overlay = message::annotations(self.scope, room, seq)?;
            overlay.edited = message.edited_ms.map(|at_ms| EditMark { seq, at_ms, count: 0 });
            overlay.poll.clone_from(&message.tally);
            let saved = message::save_annotations(self.scope, room, seq, overlay, None)?;
            self.scope.annotate_last_event(saved.overlay);
        }
        Ok(())
    }

    fn update(&mut self, seq: u64, message: &'a MergedMessage) -> Result<(), CommandStop> {
        let Some(FoundMessage::Message(known)) = message::find_kept(self.scope, self.context.room, seq)?
        else {
            return Ok(());
        };
        if known.extra.imported_id.is_none() {
            return Ok(());
        }
        if message.is_deleted {
            // The line of a deleted message need not name its author any more.
            self.counts.deleted += 1;
            return edits::erase(self.scope, &mut self.context, *known, ReplyCount::Updated).map(drop);
        }
        if known.user != message.user {
            return Ok(());
        }
        let at_ms = known.at_ms;
        self.update_words(*known, message)?;
        self.update_tally(seq, message)?;
        self.update_pin(seq, message)?;
        self.update_reactions(seq, at_ms, &message.reactions)
    }

    fn update_words(&mut self, known: LoggedMessage, message: &MergedMessage) -> Result<(), CommandStop> {
        let custom = message.custom.clone().or_else(|| known.extra.custom.clone());
        let mut extra = Extra { mentions: message.mentions.clone(), custom, ..known.extra.clone() };
        let mut data = None;
        if let (Content::Opaque { data: stored, .. }, Content::Opaque { data: new, .. }) =
            (&mut extra.content, &message.content)
        {
            stored.clone_from(new);
            data = Some(new.clone());
        }
        let lacks_text = message.text.is_empty() && !known.text.is_empty() && message.edited_ms.is_none();
        if lacks_text || (known.text == message.text && known.extra == extra) {
            return Ok(());
        }
        let at_ms = message.edited_ms.unwrap_or(known.at_ms);
        let edited = message::annotations(self.scope, self.context.room, known.seq)?.edited;
        if edited.is_some_and(|edited| edited.at_ms > at_ms || edited.count >= EDITS_MAX) {
            return Ok(());
        }
        let details = EditDetails { custom: extra.custom.clone(), ..EditDetails::default() };
        let asked = EditedTo {
            text: message.text.clone(),
            data,
            mentions: extra.mentions.clone(),
            live: None,
            details: details.if_any(),
        };
        let edit = AcceptedEdit { text: message.text.clone(), extra, asked: &asked, cid: None, at_ms };
        edits::store_edit(self.scope, &mut self.context, known, edit)?;
        self.counts.edited += 1;
        Ok(())
    }

    fn update_tally(&mut self, target: u64, message: &MergedMessage) -> Result<(), CommandStop> {
        let Some(tally) = &message.tally else { return Ok(()) };
        let room = self.context.room;
        let mut overlay = message::annotations(self.scope, room, target)?;
        if overlay
            .poll
            .as_ref()
            .is_none_or(|known| known == tally || known.counts.len() != tally.counts.len())
        {
            return Ok(());
        }
        overlay.poll = Some(tally.clone());
        let changes = vec![message::save_annotations(self.scope, room, target, overlay, None)?];
        let body =
            EventBody::Voted { target, answers: None, counts: tally.counts.clone(), voters: tally.voters };
        self.scope.log_changing(room, &mut self.context.room_row, &message.user, body, changes)?;
        Ok(())
    }

    fn update_pin(&mut self, seq: u64, message: &'a MergedMessage) -> Result<(), CommandStop> {
        let (room, record) = (self.context.room, ImportRecord::Pin(seq));
        match (&message.pin, record.load(self.scope, room)?) {
            (Some((user, at_ms)), None) => {
                record.save(self.scope, room, seq)?;
                self.context.user = user;
                unless_refused(pins::set(self.scope, &mut self.context, seq, Switch::On, *at_ms))
            }
            (None, Some(_)) => {
                record.remove(self.scope, room);
                self.context.user = self.importer;
                pins::set(self.scope, &mut self.context, seq, Switch::Off, 0).map(drop)
            }
            (Some(_), Some(_)) | (None, None) => Ok(()),
        }
    }

    /// An imported reaction is known by its time, which is `at_ms`, that of its message.
    fn update_reactions(
        &mut self,
        seq: u64,
        at_ms: u64,
        wanted: &[(Emoji, UserId)],
    ) -> Result<(), CommandStop> {
        let room = self.context.room;
        let reactors = message::annotations(self.scope, room, seq)?.imported_reactors;
        let mut present = BTreeSet::new();
        for user in &reactors {
            let mine = self.scope.rows.load(table::MY_REACTIONS, (room, user, seq))?.unwrap_or_default();
            for emoji in mine.emojis {
                if self.scope.rows.load(table::REACTION, (room, seq, &emoji, user))?
                    == Some(ReactionRow { at_ms })
                {
                    present.insert((emoji, user.clone()));
                }
            }
        }
        let kept: BTreeSet<(Emoji, UserId)> = wanted.iter().cloned().collect();
        if present == kept {
            return Ok(());
        }
        for (emoji, user) in present.difference(&kept) {
            self.react(seq, emoji, user, Switch::Off)?;
        }
        for (emoji, user) in wanted.iter().filter(|reaction| !present.contains(reaction)) {
            self.react(seq, emoji, user, Switch::On)?;
            if self.scope.rows.has(table::REACTION, (room, seq, emoji, user))? {
                self.scope.rows.save(table::REACTION, (room, seq, emoji, user), &ReactionRow { at_ms })?;
            }
        }
        let users: BTreeSet<UserId> = kept.into_iter().map(|(_, user)| user).collect();
        let mut overlay = message::annotations(self.scope, room, seq)?;
        overlay.imported_reactors = users.into_iter().collect();
        message::save_annotations(self.scope, room, seq, overlay, None)?;
        Ok(())
    }

    fn react(&mut self, seq: u64, emoji: &Emoji, user: &UserId, to: Switch) -> Result<(), CommandStop> {
        let room_row = self.context.room_row.clone();
        let mut reactor = MemberContext { user, room_row, me: None, ban: None, ..self.context };
        unless_refused(reactions::set(self.scope, &mut reactor, seq, emoji, to))?;
        self.context.room_row = reactor.room_row;
        Ok(())
    }
}

fn extra_of(context: &MemberContext<'_>, seq: u64, message: &MergedMessage, content: Content) -> Extra {
    let imported_id = match &message.key {
        ImportKey::Id(id) => Some(id.clone()),
        ImportKey::Sent(..) => None,
    };
    // The original is not known here, so the message stands for it.
    let forward =
        message.forward.clone().map(|(user, at_ms)| Forward { room: *context.room, seq, user, at_ms });
    Extra {
        content,
        mentions: message.mentions.clone(),
        forward,
        automatic: message.automatic.clone(),
        custom: message.custom.clone(),
        imported_id,
        ..Extra::default()
    }
}

fn body_of(message: &MergedMessage, cid: Cid, at_ms: u64, extra: Extra) -> EventBody {
    if !message.is_deleted {
        return EventBody::Message { cid, text: message.text.clone(), extra: extra.boxed() };
    }
    let thread = extra.thread.map(|thread| thread.root);
    EventBody::Tombstone {
        cid,
        thread,
        by: message.user.clone(),
        deleted_ms: at_ms,
        imported_id: extra.imported_id,
    }
}
