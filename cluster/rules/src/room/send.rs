//! Sending messages.

use madang_model::id::Cid;
use madang_model::row::{Content, EventBody, Extra, MemberRow, Mentions, SentRow, ServerAct, table};
use sha2::{Digest, Sha256};

use super::member_rows::save_member;
use super::rights::RoomAction;
use super::{MemberContext, files, live, markers, membership, mentions, message, server, threads};
use crate::command::{Refusal, Repeat, Reply, StandsIn};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;
use crate::fault_switch::FaultSwitch;

/// The content of a send.
pub(super) struct SendCommand<'a> {
    /// The client-chosen id of this send.
    pub(super) cid: &'a Cid,
    /// The text; empty if there is only other content.
    pub(super) text: &'a str,
    /// Content beside the text.
    pub(super) extra: Option<&'a Extra>,
    /// The cid of a send that must be in the log before this one.
    pub(super) after: Option<&'a Cid>,
    /// Where it is counted.
    pub(super) stands_in: StandsIn,
}

/// Sends a message at most once: the record of the send is written together with the message and lives as
/// long.
pub(super) fn send(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    said: &SendCommand<'_>,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let hash = said.hash()?;
    if let Some(reply) = repeated(scope, &context, said.cid, hash)? {
        return Ok(reply);
    }
    context.not_blocked(scope)?;
    check_order(scope, &context, said)?;
    context.may_speak()?;
    if let Some(extra) = said.extra {
        if extra.content == Content::System {
            context.may(RoomAction::Moderate)?;
        }
        mentions::check(&context, &extra.mentions)?;
    }
    let had_unread = context.joined()?.may_have_unread(&context.room_row);
    let (seq, at_ms) = log_message(scope, &mut context, said, hash)?;
    let mut me: MemberRow = context.joined()?.clone();
    scope.name_last_event(&me);
    me.last_send_ms = at_ms;
    match said.by_content() {
        _ if context.is_by_key => {
            markers::sent_by_key(scope, &context, &mut me, (said.by_content(), had_unread))?;
        }
        Some(extra) => markers::sent(scope, &context, &mut me, (extra, had_unread))?,
        None => markers::read_room_to_end(scope, &context, &mut me)?,
    }
    save_member(scope, context.room, context.user, &me)?;
    Ok(Reply::Sent { seq, at_ms, dup: Repeat::First })
}

/// The same for the system, which is in no room and has every right of a sender.
pub(super) fn send_as_system(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    said: &SendCommand<'_>,
) -> Result<Reply, CommandStop> {
    let hash = said.hash()?;
    if let Some(reply) = repeated(scope, &context, said.cid, hash)? {
        return Ok(reply);
    }
    check_order(scope, &context, said)?;
    context.live()?;
    let (seq, at_ms) = log_message(scope, &mut context, said, hash)?;
    if let Some(extra) = said.by_content() {
        markers::add_followers_of_reply(scope, &context, extra)?;
    }
    Ok(Reply::Sent { seq, at_ms, dup: Repeat::First })
}

/// The answer to the earlier command with this cid, if there was one. Refuses if that had another hash.
pub(super) fn repeated(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    cid: &Cid,
    hash: u64,
) -> Result<Option<Reply>, CommandStop> {
    let sent = scope.rows.load(table::SENT, (context.room, context.user, cid))?;
    match sent.filter(|_| scope.rows.fault_switch() != FaultSwitch::WithoutDedup) {
        Some(sent) if sent.hash.is_some_and(|known| known != hash) => Err(Refusal::CidConflict.into()),
        Some(sent) => Ok(Some(Reply::Sent { seq: sent.seq, at_ms: sent.at_ms, dup: Repeat::Again })),
        None => Ok(None),
    }
}

/// A direct room comes back for the user who has closed it, just before the other user's message. None is closed before
/// format 12.
fn bring_back(scope: &mut CommandScope<'_, '_>, context: &mut MemberContext<'_>) -> Result<(), CommandStop> {
    let has_two = context.room_row.pair.as_ref().is_some_and(|(one, other)| one != other);
    if has_two && context.room_row.joined < 2 && context.is_inside() {
        membership::reopen_direct(scope, context)?;
        *context = MemberContext::load(scope, context.room, context.user)?;
    }
    Ok(())
}

/// Refuses if the send that must come first is not in the log.
fn check_order(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    said: &SendCommand<'_>,
) -> Result<(), CommandStop> {
    match said.after {
        Some(after) if !scope.rows.has(table::SENT, (context.room, context.user, after))? => {
            Err(Refusal::OutOfOrder.into())
        }
        _ => Ok(()),
    }
}

/// Logs the message of a sender who may send it, with the record of the send. Answers its seq and time.
fn log_message(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    said: &SendCommand<'_>,
    hash: u64,
) -> Result<(u64, u64), CommandStop> {
    let (mut extra, changes) = match said.extra {
        Some(extra) => apply_extra(scope, context, extra)?,
        None => bring_back(scope, context).map(|()| (None, Vec::new()))?,
    };
    if let Some(extra) = &mut extra
        && extra.is_being_written()
        && said.stands_in == StandsIn::ByContentAtEnd
    {
        extra.counts_at_end = true;
        context.room_row.last_live_seq = context.room_row.last_seq + 1;
    }
    if said.stands_in == StandsIn::Thread || said.by_content().is_some_and(Extra::is_only_in_thread) {
        context.room_row.messages_in_threads += 1;
    }
    let body = EventBody::Message { cid: said.cid.clone(), text: said.text.to_owned(), extra };
    let seq = scope.log_changing(context.room, &mut context.room_row, context.user, body, changes)?;
    let at_ms = context.room_row.last_event_ms;
    let key = (context.room, context.user, said.cid);
    scope.rows.save(table::SENT, key, &SentRow { seq, at_ms, hash: Some(hash) })?;
    if let Some(key) = said.extra.and_then(|extra| extra.server.as_ref()) {
        server::audit_message(scope, context, (key, ServerAct::MessageSent), seq)?;
    }
    Ok((seq, at_ms))
}

/// Checks the content beside the text, and updates its thread and the mentioned members. Answers what is
/// stored with the message.
fn apply_extra(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    extra: &Extra,
) -> Result<(Option<Box<Extra>>, Vec<LogChange>), CommandStop> {
    if extra.live.is_some() {
        live::check_opening(scope, context, extra)?;
    }
    if let Some(reply) = extra.reply {
        message::find(scope, context.room, reply)?;
    }
    let thread = match extra.thread {
        Some(thread) => Some(threads::root(scope, context, thread.root)?),
        None => None,
    };
    let file = files::named(scope, context, &extra.content)?;
    // No refusal is possible after this line: it starts to write.
    bring_back(scope, context)?;
    let seq = context.room_row.last_seq + 1;
    if extra.is_being_written() {
        live::open(scope, context, seq)?;
    } else {
        mentions::change(scope, context, seq, (&Mentions::default(), &extra.mentions))?;
    }
    let mut stored = extra.clone();
    if let Some(file) = file {
        stored.content = file.send(scope, context.room, seq, stored.content)?;
    }
    let mut changes = Vec::new();
    if let Some(thread) = thread {
        let (in_thread, change) = thread.grow(scope, context.room, seq)?;
        stored.thread = Some(in_thread);
        changes.push(change);
    }
    Ok((stored.boxed(), changes))
}

impl SendCommand<'_> {
    /// The content beside the text, if that says where the message stands.
    fn by_content(&self) -> Option<&Extra> {
        self.extra.filter(|_| matches!(self.stands_in, StandsIn::ByContent | StandsIn::ByContentAtEnd))
    }

    /// A hash that distinguishes a retry from another message. A forwarded message is identified by its
    /// origin, since the original may be edited in the meantime.
    pub(super) fn hash(&self) -> Result<u64, Refusal> {
        // Commands before format 12 lack this wish, so a retry may differ in it.
        if let Some(extra) = self.extra.filter(|extra| extra.keeps_unread) {
            let without = Extra { keeps_unread: false, ..extra.clone() }.boxed();
            let (cid, text, after, stands_in) = (self.cid, self.text, self.after, self.stands_in);
            return SendCommand { cid, text, extra: without.as_deref(), after, stands_in }.hash();
        }
        let mut hash = Sha256::new();
        match self.extra {
            None => hash.update(self.text.as_bytes()),
            Some(Extra { forward: Some(forward), .. }) => {
                hash.update(b"forward");
                hash.update(forward.room.0);
                hash.update(forward.seq.to_be_bytes());
            }
            Some(extra) => {
                hash.update(self.text.as_bytes());
                // Byte 255 never occurs in a text.
                hash.update([u8::MAX]);
                // A server may repeat a send with its next key.
                let nameless =
                    extra.server.as_ref().map(|_| Extra { server: Some(String::new()), ..extra.clone() });
                let bytes = rmp_serde::to_vec(nameless.as_ref().unwrap_or(extra));
                hash.update(bytes.map_err(|_| Refusal::OtherContent)?);
            }
        }
        Ok(hash_of(hash))
    }
}

/// First 8 bytes of the digest: enough to distinguish a retry from a mistake.
pub(super) fn hash_of(hash: Sha256) -> u64 {
    hash.finalize().iter().take(8).fold(0, |hash, byte| (hash << 8) | u64::from(*byte))
}
