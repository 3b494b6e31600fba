//! Answers requests about live messages on the leader of their shard. Parts are in no log, so no replicated state machine
//! decides on them: the rights follow the shard's current rows, which are read for every request.

use std::sync::Weak;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire;
use madang_cluster::{Freshness, PeerService, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    Blocked, EventBody, Extra, MemberRow, MemberState, Right, RoomKind, RoomLife, RoomRow,
};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;

use super::LiveShared;
use super::machine::LoggedOpening;
use super::wire::{LiveAsk, LiveFailure, LiveOutcome, LiveRequest};
use crate::error::ServiceError;
use crate::validity::{self, AccountValidity};

/// The logged text of a live message, open or ended, and the rest of its content.
pub(crate) fn live_content(event: &RoomEvent) -> Result<(&str, &Extra), Refusal> {
    match &event.row.body {
        EventBody::Message { text, extra: Some(extra), .. } if extra.live.is_some() => Ok((text, extra)),
        EventBody::Message { .. } => Err(Refusal::NotLive),
        EventBody::Tombstone { .. } => Err(Refusal::MessageGone),
        _ => Err(Refusal::NoMessage),
    }
}

impl LiveShared {
    /// Carries out a request, if this node leads the room's shard.
    pub(super) async fn answer(&self, request: &LiveRequest) -> LiveOutcome {
        let (room, seq) = (&request.room, request.seq);
        let reader = self.reader(room, seq).await?;
        let head = reader.room(room).await?.filter(|head| head.life != RoomLife::Deleted);
        let head = head.ok_or(Refusal::NoRoom)?;
        let writer = match &request.ask {
            LiveAsk::Append(part) | LiveAsk::Whole(part) => Some(&part.writer),
            LiveAsk::Stop | LiveAsk::Shown => None,
        };
        // First, so that a stranger learns nothing of the room's messages.
        let mut member = match writer {
            Some(writer) => joined(&reader, room, &head, writer).await?,
            None => None,
        };
        let event = reader.event(room, seq).await?.ok_or(Refusal::NoMessage)?;
        let (text, extra) = live_content(&event)?;
        let owner = if extra.server.is_some() { &UserId::of_server() } else { &event.row.user };
        if writer.is_some_and(|writer| writer != owner) {
            return Err(Refusal::Forbidden.into());
        }
        if !extra.is_being_written() {
            return Err(Refusal::LiveEnded.into());
        }
        let now_ms = self.cluster.now_ms();
        if let Some(writer) = writer {
            if *writer != event.row.user {
                member = joined(&reader, room, &head, &event.row.user).await?;
                self.check_account(request, &event.row.user).await?;
            }
            may_write(&reader, room, &head, member.as_ref(), now_ms).await?;
        }
        let age = Duration::from_millis(now_ms.saturating_sub(event.row.at_ms));
        let opening = LoggedOpening { sender: &event.row.user, text, age, last_seq: head.last_seq };
        let mut machine = self.machine.lock();
        let (answer, part) = machine.on(request, opening, self.started.elapsed())?;
        // Under the lock, so that parts leave in their order.
        part.iter().for_each(|part| self.relay.broadcast(part));
        Ok(answer)
    }

    /// A suspension or deletion ends a user's sessions, but a server that writes in the user's name needs none of them.
    async fn check_account(&self, request: &LiveRequest, sender: &UserId) -> Result<(), LiveFailure> {
        let now = self.started.elapsed();
        if self.machine.lock().believes_account(request.room, request.seq, now) {
            return Ok(());
        }
        match validity::of_account(&self.cluster, sender).await? {
            AccountValidity::Good => self.machine.lock().account_read(request.room, request.seq, now),
            AccountValidity::Deleted => return Err(Refusal::NoUser.into()),
            AccountValidity::Suspended => {
                return Err(Refusal::Suspended { reason: String::new(), retry_after_ms: None }.into());
            }
        }
        Ok(())
    }

    /// A leader's rows have all that it has acknowledged. For a message that it does not hold, it makes sure that they also
    /// have what earlier leaders did.
    async fn reader(&self, room: &RoomId, seq: u64) -> Result<ShardReader, LiveFailure> {
        let shard = self.cluster.slots().of_room(room);
        if !self.cluster.leads(shard) {
            return Err(LiveFailure::no_leader());
        }
        if self.machine.lock().holds(*room, seq) {
            return Ok(self.cluster.reader_now(shard)?);
        }
        let reader = self.cluster.reader(shard).await?;
        if reader.freshness() == Freshness::Current { Ok(reader) } else { Err(LiveFailure::no_leader()) }
    }
}

/// The row of a member who has joined; `None`: it is the server, which needs none.
async fn joined(
    reader: &ShardReader,
    room: &RoomId,
    head: &RoomRow,
    user: &UserId,
) -> Result<Option<MemberRow>, LiveFailure> {
    if user.is_server() {
        return Ok(None);
    }
    match reader.member(room, user).await? {
        Some(member) if member.state == MemberState::Joined => Ok(Some(member)),
        None if head.kind != RoomKind::Open => Err(Refusal::NoRoom.into()),
        _ => Err(Refusal::NotMember.into()),
    }
}

/// Refuses a member who could not send a message now, slow mode aside.
pub(crate) async fn check_may_write(
    reader: &ShardReader,
    room: &RoomId,
    head: &RoomRow,
    member: &MemberRow,
    now_ms: u64,
) -> Result<(), ServiceError> {
    Ok(may_write(reader, room, head, Some(member), now_ms).await?)
}

/// The same for a sender, who needs no row if it is the server.
async fn may_write(
    reader: &ShardReader,
    room: &RoomId,
    head: &RoomRow,
    member: Option<&MemberRow>,
    now_ms: u64,
) -> Result<(), LiveFailure> {
    if head.life != RoomLife::Live {
        return Err(Refusal::Archived.into());
    }
    let Some(member) = member else { return Ok(()) };
    if head.kind == RoomKind::Direct
        && let Some(pair) = reader.direct_blocks(room).await?
        && [pair.lesser.0, pair.greater.0].contains(&Blocked::Yes)
    {
        return Err(Refusal::Private.into());
    }
    if member.role < head.rights.least(Right::Send) {
        return Err(Refusal::Forbidden.into());
    }
    if member.muted.holds(now_ms) {
        return Err(Refusal::Muted { retry_after_ms: member.muted.remaining_ms(now_ms) }.into());
    }
    Ok(())
}

/// Handles the requests of other nodes. The reference is weak, because the cluster holds this handler.
pub(super) struct LiveForPeers(pub(super) Weak<LiveShared>);

impl PeerService for LiveForPeers {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let shared = self.0.upgrade();
        async move {
            let shared = shared.ok_or("this node is stopping")?;
            let request: LiveRequest = wire::read(&payload).map_err(|error| error.to_string())?;
            wire::write(&shared.answer(&request).await).map_err(|error| error.to_string())
        }
        .boxed()
    }
}
