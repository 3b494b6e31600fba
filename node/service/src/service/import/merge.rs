//! Carries out the steps of rooms. The commands go around the rooms' owners, whose limits are for people.

use futures_util::future::try_join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_model::id::{Cid, FileId, RoomId, UserId};
use madang_model::row::{MemberState, Role, RoomLife};
use madang_protocol::rows::switch;
use madang_rules::command::{
    AccountOp, ImportItem, ImportKey, ImportOp, MergeCounts, MergedMember, MergedMessage, NotificationOp, Op,
    Refusal, Reply, RoomOp,
};

use super::operator;
use super::steps::{KeptList, KeptUsers, ListPreferences, RoomOutcome, RoomStep, StepBatch};
use super::wire::ImportAnswer;
use crate::service::command_line::refusal;
use crate::service::crowds::nicknames;
use crate::service::products::room_terms::terms_of;
use crate::service::{Service, ServiceError, search_names};
use crate::splits;

/// Members or bans that are read, and at most removed, at once.
const USERS_AT_ONCE: usize = 200;
/// Members whose settings are changed at the same time.
const PREFERENCES_AT_ONCE: usize = 16;

/// One batch under way. Items that follow each other become one command.
struct BatchRun<'a> {
    service: &'a Service,
    room: RoomId,
    items: Vec<ImportItem>,
    counts: MergeCounts,
}

impl Service {
    /// The rooms are independent, so their commands share raft entries.
    pub(super) async fn merge_rooms(&self, batches: Vec<StepBatch>) -> Result<ImportAnswer, ServiceError> {
        self.check_transfers_format()?;
        let outcomes = try_join_all(batches.into_iter().map(|batch| self.merge_room(batch))).await?;
        Ok(ImportAnswer::Merged(outcomes))
    }

    async fn merge_room(&self, StepBatch { room, steps }: StepBatch) -> Result<RoomOutcome, ServiceError> {
        let mut run = BatchRun { service: self, room, items: Vec::new(), counts: MergeCounts::default() };
        match run.all(steps).await {
            Ok(()) => Ok(RoomOutcome::Merged(run.counts)),
            Err(ServiceError::Refused(Refusal::NoRoom)) => Ok(RoomOutcome::Gone),
            Err(ServiceError::Refused(Refusal::RoomExists)) => {
                Ok(RoomOutcome::Refused("it is here with another kind, which never changes".to_owned()))
            }
            Err(error) => refusal(error.clone()).map(RoomOutcome::Refused).map_err(|_| error),
        }
    }

    /// A secret room refuses messages itself, but only when their words are in the raft log.
    pub(super) async fn check_importable(&self, room: RoomId) -> Result<(), ServiceError> {
        if self.readers().of_room(&room).await?.room(&room).await?.is_some_and(|row| row.is_secret) {
            return Err(Refusal::SecretRoom.into());
        }
        Ok(())
    }
}

impl BatchRun<'_> {
    async fn all(&mut self, steps: Vec<RoomStep>) -> Result<(), ServiceError> {
        let is_direct =
            matches!(steps.first(), Some(RoomStep::Item(ImportItem::Start(start))) if start.pair.is_some());
        if !is_direct {
            self.service.check_importable(self.room).await?;
        }
        let mut preferences = Vec::new();
        for step in steps {
            match step {
                RoomStep::Item(item) => self.push(item)?,
                RoomStep::Uploaded(file, message) => self.add_uploaded(file, *message).await?,
                RoomStep::Leave { user, successor } => self.leave(user, successor).await?,
                RoomStep::Owner(member) => self.give_to(member).await?,
                RoomStep::KeepOnly(kept) => self.keep_only(kept).await?,
                RoomStep::Preferences(user, wanted) => preferences.push((user, wanted)),
            }
        }
        self.flush().await?;
        if self.counts.rooms > 0 {
            preferences.retain(|(_, wanted)| *wanted != ListPreferences::default());
        }
        let run = &*self;
        let changes = stream::iter(preferences).map(|(user, wanted)| run.set_preferences(user, wanted));
        changes.buffer_unordered(PREFERENCES_AT_ONCE).try_collect().await
    }

    /// Adds what only a node may compute, because it depends on Unicode's tables or on settings.
    fn push(&mut self, mut item: ImportItem) -> Result<(), ServiceError> {
        match &mut item {
            ImportItem::Start(start) => {
                if let Some(row) = start.server.as_mut().filter(|row| row.is_ownerless) {
                    row.terms = terms_of(row.custom.as_ref());
                }
            }
            ImportItem::Finish(finish) => {
                finish.sort_title =
                    search_names::sort_title(finish.change.title.as_deref().unwrap_or_default());
                finish.terms = terms_of(finish.change.custom.as_ref());
            }
            ImportItem::Member(member) => {
                if let Some(nickname) = &mut member.nickname {
                    nickname.key = nicknames::key_of(&nickname.text);
                }
            }
            ImportItem::Message(message) if message.text.len() > self.service.text_bytes_max() => {
                return self.push_in_parts(message);
            }
            _ => {}
        }
        self.items.push(item);
        Ok(())
    }

    /// A message that is never updated may be longer than a message may be here. Its first part has all but the text.
    fn push_in_parts(&mut self, message: &MergedMessage) -> Result<(), ServiceError> {
        let limit = self.service.text_bytes_max();
        let ImportKey::Sent(user, cid) = &message.key else {
            return Err(ServiceError::TooLarge { what: "the text of a message", limit: limit as u64 });
        };
        for (number, text) in parts(&message.text, limit).enumerate() {
            let mut part = MergedMessage { text: text.to_owned(), ..message.clone() };
            if number > 0 {
                let cid = Cid::parse(&format!("{cid}.{number}"))
                    .map_err(|error| ServiceError::BadRequest { what: error.to_string() })?;
                let plain = MergedMessage::plain(
                    ImportKey::Sent(user.clone(), cid),
                    part.user,
                    part.at_ms,
                    part.text,
                );
                part = MergedMessage {
                    automatic: part.automatic,
                    reply: part.reply,
                    thread: part.thread,
                    ..plain
                };
            }
            self.items.push(ImportItem::Message(Box::new(part)));
        }
        Ok(())
    }

    async fn flush(&mut self) -> Result<(), ServiceError> {
        if self.items.is_empty() {
            return Ok(());
        }
        let items = std::mem::take(&mut self.items);
        let archives = items
            .iter()
            .any(|item| matches!(item, ImportItem::Finish(finish) if finish.life == RoomLife::Archived));
        self.propose(operator()?, RoomOp::Import(ImportOp::Merge(items))).await?;
        if archives {
            self.service.free_places_of(self.room).await;
        }
        Ok(())
    }

    /// Also waits for the command's effects, so that an import cannot fill the outbox.
    async fn propose(&mut self, user: UserId, op: RoomOp) -> Result<(), ServiceError> {
        let (cluster, room) = (&self.service.0.cluster, self.room);
        let shard = cluster.slots().of_room(&room);
        let outbox = match cluster.propose(shard, Op::Room { room, user, op }).await?? {
            Reply::Merged(counts, outbox) => {
                self.counts += counts;
                outbox
            }
            Reply::Done { outbox } => outbox,
            other => return Err(ServiceError::Internal(format!("an import is answered with {other:?}"))),
        };
        splits::settle(cluster, shard, cluster.slots().of_room(&room), &outbox).await;
        Ok(())
    }

    async fn add_uploaded(&mut self, file: FileId, mut message: MergedMessage) -> Result<(), ServiceError> {
        let (service, room) = (self.service, self.room);
        // A repeat waits for the first request, and finds what that has stored.
        let _turn = service.0.completing.lock(&file).await;
        if service.readers().of_room(&room).await?.file(&room, &file).await?.is_some() {
            return Ok(());
        }
        let upload = service.0.files.upload(&room, file).await?.ok_or(Refusal::NoFile)?;
        let details = service.0.files.complete(file, &upload.about).await?.details;
        message.file = Some((file, Box::new(details)));
        self.push(ImportItem::Message(Box::new(message)))?;
        self.flush().await?;
        service.remove_upload(&room, file).await;
        Ok(())
    }

    async fn leave(&mut self, user: UserId, successor: Option<UserId>) -> Result<(), ServiceError> {
        self.flush().await?;
        match self.propose(user, RoomOp::LeaveForGood { successor }).await {
            // The request is repeated. Who is not in a group is told that it does not exist.
            Err(ServiceError::Refused(Refusal::NotMember | Refusal::NoRoom)) => Ok(()),
            other => other,
        }
    }

    /// A room does not know its owner, so the members are looked through if it is somebody else.
    async fn give_to(&mut self, member: Box<MergedMember>) -> Result<(), ServiceError> {
        self.flush().await?;
        if self.counts.rooms > 0 {
            return Ok(());
        }
        let (readers, room) = (self.service.readers(), self.room);
        let reader = readers.of_room(&room).await?;
        if reader.member(&room, &member.user).await?.is_some_and(|row| row.role == Role::Owner) {
            return Ok(());
        }
        let mut after = None;
        loop {
            let page = reader.members(&room, "", after.as_ref(), USERS_AT_ONCE).await?;
            if let Some((owner, _)) = page.iter().find(|(_, row)| row.role == Role::Owner) {
                let handover = ImportItem::Handover { from: owner.clone(), to: member.user.clone() };
                self.push(ImportItem::Member(member))?;
                return self.push(handover);
            }
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = Some(last.clone());
        }
    }

    async fn keep_only(
        &mut self,
        KeptUsers { list, mut after, through, users }: KeptUsers,
    ) -> Result<(), ServiceError> {
        self.flush().await?;
        if self.counts.rooms > 0 {
            return Ok(());
        }
        let (readers, room) = (self.service.readers(), self.room);
        let reader = readers.of_room(&room).await?;
        loop {
            let mut page = match list {
                KeptList::Members => keys(reader.members(&room, "", after.as_ref(), USERS_AT_ONCE).await?),
                KeptList::Bans => keys(reader.bans(&room, after.as_ref(), USERS_AT_ONCE).await?),
            };
            page.retain(|user| through.as_ref().is_none_or(|through| user <= through));
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.clone());
            page.retain(|user| users.binary_search(user).is_err());
            self.items.extend(page.into_iter().map(|user| match list {
                KeptList::Members => ImportItem::Departure(user),
                KeptList::Bans => ImportItem::Ban(user, None),
            }));
            self.flush().await?;
        }
    }

    async fn set_preferences(&self, user: UserId, wanted: ListPreferences) -> Result<(), ServiceError> {
        let (service, room) = (self.service, self.room);
        let known = service.readers().of_user(&user).await?.user_room(&user, &room).await?;
        let Some(known) = known.filter(|row| row.state == Some(MemberState::Joined)) else { return Ok(()) };
        let changed = async {
            if known.notify != wanted.notify {
                service.notify(&user, NotificationOp::SetRoom(room, wanted.notify)).await?;
            }
            if known.quiet != wanted.quiet || (known.pinned_ms > 0) != wanted.is_pinned {
                let (quiet, pinned) = (Some(wanted.quiet), Some(switch(wanted.is_pinned)));
                service
                    .change_user(&user, AccountOp::SetRoom { room, quiet, pinned, quiet_for_ms: None })
                    .await?;
            }
            Ok(())
        };
        match changed.await {
            // The user has left just now, or is deleted.
            Err(ServiceError::Refused(_)) => Ok(()),
            other => other,
        }
    }
}

fn keys<R>(rows: Vec<(UserId, R)>) -> Vec<UserId> {
    rows.into_iter().map(|(user, _)| user).collect()
}

/// Cuts a text into parts of at most `limit` bytes, between characters.
fn parts(text: &str, limit: usize) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let first = rest.chars().next().map_or(0, char::len_utf8);
        let end = rest.floor_char_boundary(limit).max(first);
        let (part, behind) = rest.split_at_checked(end).filter(|(part, _)| !part.is_empty())?;
        rest = behind;
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_long_text_is_cut_between_characters(text in "[aé민🌸]{0,40}", limit in 4..20_usize) {
            let parts: Vec<&str> = parts(&text, limit).collect();
            prop_assert!(parts.iter().all(|part| !part.is_empty() && part.len() <= limit));
            prop_assert_eq!(parts.concat(), text);
        }
    }
}
