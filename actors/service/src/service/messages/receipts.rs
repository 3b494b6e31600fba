//! Read and delivery receipts, in one room and in all rooms.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_actors::views::ReadPosition;
use madang_cluster::Freshness;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, MemberState, ReadPrivacy};
use madang_rules::command::{Refusal, Reply, RoomOp};
use madang_rules::room::RECEIPTS_MEMBERS_MAX;
use tokio::task::coop;

use super::send::unexpected;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// Rooms that are read at the same time.
const READS_AT_ONCE: usize = 32;
/// Member rows that are read for a room's receipts. Rows beyond the joined members are invited users.
const MEMBERS_READ_MAX: usize = 2_000;

/// How far a member has read and received, as far as others may see it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberReceipt {
    /// The member.
    pub user: UserId,
    /// Everything up to this seq is read.
    pub read_seq: u64,
    /// Everything up to this seq has reached one of the member's devices.
    pub received_seq: u64,
}

/// A user's unread messages in all rooms together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnreadTotals {
    /// Rooms with unread messages.
    pub rooms: u64,
    /// Unread messages.
    pub unread: u64,
    /// How many of them mention the user.
    pub mentions: u64,
    /// How many of them stand only in threads.
    pub unread_in_threads: u64,
    /// Whether the numbers may be outdated.
    pub freshness: Freshness,
}

impl Service {
    /// Moves the caller's read marker, never backwards. With private reading, others do not see it.
    pub async fn mark_read(
        &self,
        caller: &Caller,
        room: RoomId,
        seq: u64,
    ) -> Result<ReadPosition, ServiceError> {
        let op = match self.reading(caller).await? {
            ReadPrivacy::Shown => RoomOp::MarkRead(seq),
            ReadPrivacy::Private => RoomOp::MarkReadPrivately(seq),
        };
        match self.0.rooms.decide(room, &caller.user, op).await?? {
            Reply::Read { read_seq, unread, mentions, unread_in_threads } => {
                Ok(ReadPosition { read_seq, unread, mentions, unread_in_threads })
            }
            other => Err(unexpected("mark_read", &other)),
        }
    }

    /// Moves the marker of what has reached one of the caller's devices, never backwards.
    pub async fn mark_received(&self, caller: &Caller, room: RoomId, seq: u64) -> Result<u64, ServiceError> {
        match self.0.rooms.decide(room, &caller.user, RoomOp::MarkReceived(seq)).await?? {
            Reply::Received { received_seq } => Ok(received_seq),
            other => Err(unexpected("mark_received", &other)),
        }
    }

    /// The receipts of a room's members. Errors: the room has too many members for receipts, or has them
    /// switched off.
    pub async fn receipts(&self, caller: &Caller, room: RoomId) -> Result<Vec<MemberReceipt>, ServiceError> {
        let readers = self.readers();
        if readers.member_row(&caller.user, &room).await?.state != MemberState::Joined {
            return Err(Refusal::NotMember.into());
        }
        let reader = readers.of_room(&room).await?;
        let head = reader.room(&room).await?.ok_or(ServiceError::NoRoom(room))?;
        if head.joined > RECEIPTS_MEMBERS_MAX {
            let what = "the number of members that are told of each other's receipts";
            return Err(ServiceError::TooLarge { what, limit: RECEIPTS_MEMBERS_MAX });
        }
        if !head.features.has(Feature::Receipts) {
            return Err(Refusal::FeatureOff.into());
        }
        let members = reader.members(&room, "", None, MEMBERS_READ_MAX).await?;
        let joined = members.into_iter().filter(|(_, row)| row.state == MemberState::Joined);
        Ok(joined
            .map(|(user, row)| MemberReceipt {
                user,
                read_seq: row.shown_seq,
                received_seq: row.received_seq.max(row.shown_seq),
            })
            .collect())
    }

    /// The caller's unread messages in all rooms together.
    pub async fn unread(&self, caller: &Caller) -> Result<UnreadTotals, ServiceError> {
        let readers = self.readers();
        let rooms = readers.of_user(&caller.user).await?.user_rooms(&caller.user).await?;
        let joined = rooms.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let counts = joined.map(|(room, _)| {
            let readers = &readers;
            async move {
                coop::consume_budget().await;
                let reader = readers.of_room(&room).await?;
                let (head, place) = (reader.room(&room).await?, reader.member(&room, &caller.user).await?);
                let (Some(head), Some(place)) = (head, place) else { return Ok([0; 3]) };
                let unread =
                    [place.unread(&head), place.unread_mentions(&head), place.unread_in_threads(&head)];
                Ok::<_, ServiceError>(unread)
            }
        });
        let counts: Vec<[u64; 3]> =
            stream::iter(counts).buffer_unordered(READS_AT_ONCE).try_collect().await?;
        Ok(UnreadTotals {
            rooms: counts.iter().filter(|[unread, ..]| *unread > 0).count() as u64,
            unread: counts.iter().map(|[unread, ..]| unread).sum(),
            mentions: counts.iter().map(|[_, mentions, _]| mentions).sum(),
            unread_in_threads: counts.iter().map(|[.., in_threads]| in_threads).sum(),
            freshness: readers.freshness(),
        })
    }

    /// Who may see how far the caller has read. Always current, even if this node lags behind, because a
    /// receipt that was shown cannot be taken back.
    async fn reading(&self, caller: &Caller) -> Result<ReadPrivacy, ServiceError> {
        let people = self.readers().of_user(&caller.user).await?.people(&caller.user).await?;
        Ok(people.unwrap_or_default().reading)
    }
}
