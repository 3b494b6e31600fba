//! The messages of a room in an export. A deleted one keeps its line, so that an import can delete it too.

use std::collections::HashMap;

use madang_cluster::LogPage;
use madang_model::row::{
    AnnotationsRow, AutomaticAuthor, Ballot, Content, EventBody, EventRow, Everybody, Extra, Media,
    MediaPlace, Poll, PollChoice,
};
use madang_protocol::custom::Custom;
use madang_protocol::transfer::{
    Attachment, AttachmentKind, ForwardedFrom, MessageLine, OpaqueData, PollWithResult, ReactionUsers,
    SourceId, TRANSFER_REACTIONS_MAX, TransferLine,
};
use madang_rules::command::ImportKey;
use madang_rules::event::RoomEvent;

use super::rooms::ExportedRoomRows;
use super::wire::RoomExportStage;
use super::{PageWriter, id_of, person};
use crate::service::ServiceError;

/// Events that are read at once, and the bytes of their rows.
const EVENTS_AT_ONCE: usize = 500;
const EVENT_BYTES_AT_ONCE: usize = 128 * 1024;

/// The counters of a room's log at one event.
#[derive(Clone, Copy)]
struct MessageCounters {
    messages: u64,
    in_threads: u64,
}

/// The id that a message has in every export.
pub(super) fn message_id(event: &RoomEvent) -> SourceId {
    let imported = event.row.body.imported_id().map(str::to_owned);
    SourceId(imported.unwrap_or_else(|| ImportKey::own_id(event.seq, event.row.at_ms)))
}

impl ExportedRoomRows<'_> {
    /// `None`: retention has removed the message.
    pub(super) async fn id_at(&self, seq: u64) -> Result<Option<SourceId>, ServiceError> {
        Ok(self.reader.event(&self.id, seq).await?.map(|event| message_id(&event)))
    }

    async fn counters_at(&self, seq: u64) -> Result<MessageCounters, ServiceError> {
        let expired = self.head.retention.expired;
        let event = if seq > expired.through { self.reader.event(&self.id, seq).await? } else { None };
        let at_start =
            MessageCounters { messages: expired.messages, in_threads: expired.messages_in_threads };
        Ok(event.map_or(at_start, |event| MessageCounters::of(&event.row)))
    }
}

impl MessageCounters {
    fn of(row: &EventRow) -> Self {
        Self { messages: row.messages, in_threads: row.messages_in_threads }
    }
}

impl PageWriter<'_> {
    pub(super) async fn messages(
        &mut self,
        room: &ExportedRoomRows<'_>,
        after: u64,
    ) -> Result<RoomExportStage, ServiceError> {
        let after = after.max(room.head.retention.expired.through);
        let page =
            room.reader.events(&room.id, LogPage::After(after), EVENTS_AT_ONCE, EVENT_BYTES_AT_ONCE).await?;
        let mut before = room.counters_at(after).await?;
        let mut ids = HashMap::new();
        for event in &page.events {
            self.rows_read += 1;
            if event.row.body.is_message() {
                ids.insert(event.seq, message_id(event));
                if self.is_in_period(event) {
                    let line = self.message(room, event, before, &ids).await?;
                    self.write(&TransferLine::Message(Box::new(line)))?;
                    self.page.messages += 1;
                }
            }
            before = MessageCounters::of(&event.row);
            if self.is_full() {
                return Ok(RoomExportStage::Messages { after: event.seq });
            }
        }
        match page.events.last() {
            Some(last) if page.more => Ok(RoomExportStage::Messages { after: last.seq }),
            _ => Ok(RoomExportStage::Members { after: None }),
        }
    }

    fn is_in_period(&self, event: &RoomEvent) -> bool {
        let period = self.scope.from_ms.unwrap_or(0)..self.scope.until_ms.unwrap_or(u64::MAX);
        let changed_ms = match event.row.body {
            EventBody::Tombstone { deleted_ms, .. } => Some(deleted_ms),
            _ => event.overlay.as_ref().and_then(|overlay| overlay.edited).map(|edited| edited.at_ms),
        };
        period.contains(&event.row.at_ms) || changed_ms.is_some_and(|changed_ms| period.contains(&changed_ms))
    }

    /// `ids` has those of some messages before it.
    async fn message(
        &mut self,
        room: &ExportedRoomRows<'_>,
        event: &RoomEvent,
        before: MessageCounters,
        ids: &HashMap<u64, SourceId>,
    ) -> Result<MessageLine, ServiceError> {
        let mut line = MessageLine {
            room: id_of(&room.id),
            id: message_id(event),
            at_ms: event.row.at_ms,
            user: person(&event.row.user),
            never_unread: event.row.messages == before.messages,
            ..MessageLine::default()
        };
        let (mut thread, mut reply) = (None, None);
        match &event.row.body {
            EventBody::Message { text, extra, .. } => {
                line.text.clone_from(text);
                let overlay = event.overlay.as_deref().cloned().unwrap_or_default();
                if let Some(extra) = extra {
                    thread = extra.thread.map(|thread| thread.root);
                    reply = extra.reply;
                    describe(&mut line, extra);
                    self.add_content(room, &mut line, &extra.content, &overlay).await?;
                }
                self.add_annotations(room, &mut line, event.seq, &overlay).await?;
            }
            EventBody::Tombstone { thread: root, .. } => {
                line.deleted = true;
                thread = *root;
                // Only the counters still say that it stood in the room too.
                if !line.never_unread && event.row.messages_in_threads == before.in_threads {
                    reply = *root;
                }
            }
            _ => {}
        }
        for (seq, field) in [(thread, &mut line.thread), (reply, &mut line.reply)] {
            let Some(seq) = seq else { continue };
            *field = match ids.get(&seq) {
                Some(id) => Some(id.clone()),
                None => room.id_at(seq).await?,
            };
        }
        Ok(line)
    }

    async fn add_content(
        &mut self,
        room: &ExportedRoomRows<'_>,
        line: &mut MessageLine,
        content: &Content,
        overlay: &AnnotationsRow,
    ) -> Result<(), ServiceError> {
        match content {
            Content::Text => {}
            Content::System => line.system = true,
            Content::Image(media) => {
                line.attachment = self.attachment(room, AttachmentKind::Image, media).await?
            }
            Content::Voice(media) => {
                line.attachment = self.attachment(room, AttachmentKind::Voice, media).await?
            }
            Content::File(media) => {
                line.attachment = self.attachment(room, AttachmentKind::File, media).await?
            }
            Content::Opaque { scheme, data, .. } => {
                line.opaque = Some(OpaqueData { scheme: scheme.clone(), data: data.clone() })
            }
            Content::Poll(poll) => line.poll = Some(with_result(poll, overlay)),
        }
        Ok(())
    }

    /// `None`: the file was deleted just now.
    async fn attachment(
        &mut self,
        room: &ExportedRoomRows<'_>,
        kind: AttachmentKind,
        media: &Media,
    ) -> Result<Option<Attachment>, ServiceError> {
        let Media { place, name, mime, bytes, width, height, duration_ms, waveform } = media.clone();
        let mut attachment = Attachment {
            kind: Some(kind),
            name,
            mime,
            bytes,
            width,
            height,
            duration_ms,
            waveform,
            ..Attachment::default()
        };
        match place {
            MediaPlace::Url(url) => attachment.url = Some(url),
            MediaPlace::Id(id) => attachment.media = Some(id),
            MediaPlace::File(file) => {
                let Some(row) = room.reader.file(&room.id, &file).await? else { return Ok(None) };
                attachment.path = Some(format!("data/{}", row.details.original.hash));
                self.page.files.push((room.id, row.details.original));
            }
        }
        Ok(Some(attachment))
    }

    async fn add_annotations(
        &mut self,
        room: &ExportedRoomRows<'_>,
        line: &mut MessageLine,
        seq: u64,
        overlay: &AnnotationsRow,
    ) -> Result<(), ServiceError> {
        line.edited_ms = overlay.edited.map(|edited| edited.at_ms);
        if overlay.pinned_ms.is_some() {
            let pins = room.reader.pins(&room.id).await?.pins;
            line.pinned_ms = overlay.pinned_ms;
            line.pinned_by = pins.iter().find(|pin| pin.seq == seq).and_then(|pin| person(&pin.user));
            line.pinned_by.take_if(|user| line.user.as_ref() == Some(user));
        }
        if overlay.reactions.is_empty() {
            return Ok(());
        }
        let all = room.reader.reactions(&room.id, seq, None, None, TRANSFER_REACTIONS_MAX).await?;
        self.rows_read += all.len();
        for kind in &overlay.reactions {
            let reactors = all.iter().filter(|(emoji, ..)| *emoji == kind.emoji);
            let users: Vec<SourceId> = reactors.filter_map(|(_, user, _)| person(user)).collect();
            if !users.is_empty() {
                line.reactions.push(ReactionUsers { emoji: kind.emoji.to_string(), users });
            }
        }
        Ok(())
    }
}

fn describe(line: &mut MessageLine, extra: &Extra) {
    line.custom = extra.custom.as_ref().and_then(|custom| Custom::stored(&custom.0));
    line.mentions = extra.mentions.users.iter().filter_map(person).collect();
    line.mentions_room = extra.mentions.everybody == Everybody::Yes;
    line.forward = extra
        .forward
        .as_ref()
        .map(|original| ForwardedFrom { at_ms: original.at_ms, user: person(&original.user) });
    if let Some(AutomaticAuthor::Webhook { name, .. }) = &extra.automatic {
        line.webhook = Some(name.clone());
    }
    // A live message is unread only once it has words.
    line.never_unread |= extra.counts_at_end && line.text.is_empty();
}

fn with_result(poll: &Poll, overlay: &AnnotationsRow) -> PollWithResult {
    let tally = overlay.poll.as_ref();
    PollWithResult {
        answers: poll.answers.clone(),
        counts: tally.map_or_else(|| vec![0; poll.answers.len()], |tally| tally.counts.clone()),
        voters: tally.map_or(0, |tally| tally.voters),
        multiple: poll.choice == PollChoice::Several,
        secret: poll.ballot == Ballot::Secret,
    }
}
