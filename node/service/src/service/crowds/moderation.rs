//! What moderating a crowd needs beyond a room's ordinary moderation.

use futures_util::future::try_join_all;
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, Role, RoomChange, RoomKind};
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::rooms::moderation::BanOutcome;
use madang_rules::command::{CrowdOp, Refusal, RoomOp};

use crate::caller::Caller;
use crate::service::messages::send::last_seq_before;
use crate::service::products::room_terms::terms_of;
use crate::service::{Service, ServiceError};

/// The most messages that one ban deletes.
const DELETIONS_MAX: u64 = 1_000;
/// Messages that are deleted at the same time.
const DELETIONS_AT_ONCE: usize = 50;
/// Records of sends that are read at once.
const SENDS_AT_ONCE: usize = 1_000;

impl Service {
    /// The command for a change that moderators may make. `None`: it needs a higher role.
    pub(in crate::service) fn restraint_of(&self, change: &RoomChange) -> Option<CrowdOp> {
        let (slow_mode_s, is_frozen) = (change.slow_mode_s, change.is_frozen);
        let has_no_more = *change == RoomChange { slow_mode_s, is_frozen, ..RoomChange::default() };
        (has_no_more && self.0.cluster.supports(Since::Crowds))
            .then_some(CrowdOp::Restrain { slow_mode_s, is_frozen })
    }

    /// Deletes the newest messages that a user has sent to a room since a time, with the caller's rights.
    pub(in crate::service) async fn delete_messages_since(
        &self,
        caller: &Caller,
        room: RoomId,
        author: &UserId,
        since_ms: u64,
    ) -> Result<BanOutcome, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let older_seq = last_seq_before(reader, &room, since_ms).await?;
        let (mut seqs, mut after) = (Vec::new(), None);
        loop {
            let mut sends = reader.sends(&room, author, after, SENDS_AT_ONCE).await?;
            seqs.extend(sends.iter().map(|(_, seq)| *seq).filter(|seq| *seq > older_seq));
            let Some((last, _)) = sends.pop() else { break };
            after = Some(last);
        }
        seqs.sort_unstable();
        let mut deleted = 0;
        for some in seqs.rchunks(DELETIONS_AT_ONCE) {
            let events = reader.events_at(&room, some.to_vec(), usize::MAX).await?;
            let mut deletions = Vec::new();
            for event in
                events.iter().rev().filter(|event| matches!(event.row.body, EventBody::Message { .. }))
            {
                if deleted == DELETIONS_MAX {
                    try_join_all(deletions).await?;
                    return Ok(BanOutcome { deleted, more: true });
                }
                deleted += 1;
                deletions.push(self.delete_unless_gone(caller, AtMessage { room, seq: event.seq }));
            }
            try_join_all(deletions).await?;
        }
        Ok(BanOutcome { deleted, more: false })
    }

    async fn delete_unless_gone(&self, caller: &Caller, at: AtMessage) -> Result<(), ServiceError> {
        match self.delete(caller, at).await {
            Ok(_) | Err(ServiceError::Refused(Refusal::NoMessage | Refusal::MessageGone)) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Before a key as the room's owner acts on `target`: see [`Self::take_room_over`].
    pub(in crate::service) async fn outrank_owner(
        &self,
        caller: &Caller,
        room: RoomId,
        target: &UserId,
    ) -> Result<(), ServiceError> {
        match &caller.key {
            Some(key) if caller.is_server() => self.take_room_over(&key.name, room, target).await,
            _ => Ok(()),
        }
    }

    /// If `target` owns an open room that keys govern, the room becomes the product's, and `target` one of its admins.
    pub(in crate::service) async fn take_room_over(
        &self,
        key: &str,
        room: RoomId,
        target: &UserId,
    ) -> Result<(), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        if reader.member(&room, target).await?.is_none_or(|member| member.role != Role::Owner) {
            return Ok(());
        }
        let Some(row) = reader.room(&room).await?.filter(|row| row.kind == RoomKind::Open) else {
            return Ok(());
        };
        if readers.standing_of_keys(&room, &row).await?.is_none() {
            return Ok(());
        }
        self.check_crowds_format()?;
        let custom = reader.server_room(&room).await?.and_then(|row| row.custom);
        let take = CrowdOp::TakeOver { owner: target.clone(), terms: terms_of(custom.as_ref()) };
        let op = RoomOp::ByOwningKey { key: key.to_owned(), op: Box::new(RoomOp::Crowd(take)) };
        self.change_room(room, &UserId::of_server(), op).await
    }
}
