//! Moves read markers, and shows the read and delivery receipts of a room.

use madang_cluster::Freshness;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, MemberState, ReadPrivacy, UnreadCounts};
use madang_rules::command::{MarkerMove, Refusal, Reply, RoomOp};
use madang_rules::room::RECEIPTS_MEMBERS_MAX;

use super::send::unexpected;
use super::unread::MARKERS_SINCE_FORMAT;
use crate::service::caller::Caller;
use crate::service::rooms::member_pages::MemberPages;
use crate::service::{Service, ServiceError};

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

impl Service {
    /// Moves one of the caller's read markers. With private reading, others do not see it.
    pub async fn mark(
        &self,
        caller: &Caller,
        room: RoomId,
        moved: MarkerMove,
    ) -> Result<UnreadCounts, ServiceError> {
        let is_older = self.0.cluster.format_version() < MARKERS_SINCE_FORMAT;
        let op = match (moved, self.reading(caller).await?) {
            // Nobody follows a thread yet.
            (MarkerMove::All(seq) | MarkerMove::Room(seq), reading) if is_older => match reading {
                ReadPrivacy::Shown => RoomOp::MarkRead(seq),
                ReadPrivacy::Private => RoomOp::MarkReadPrivately(seq),
            },
            (_, reading) => {
                self.check_format(MARKERS_SINCE_FORMAT)?;
                RoomOp::Mark(moved, reading)
            }
        };
        match self.0.rooms.decide(room, &caller.user, op).await?? {
            Reply::Marked(Some(counts)) => Ok(*counts),
            Reply::Marked(None) => {
                let readers = self.readers();
                // Old rows would show the markers as they were before.
                if readers.of_room(&room).await?.freshness() == Freshness::Stale {
                    let why = "the marker is moved, but this node cannot count what is unread now";
                    return Err(ServiceError::Unavailable(why.to_owned()));
                }
                Ok(readers.unread_in(&caller.user, &room).await?.ok_or(Refusal::NotMember)?)
            }
            Reply::Read { read_seq, unread, mentions, unread_in_threads } => {
                let (room_read_seq, rest) = (read_seq, UnreadCounts::default());
                Ok(UnreadCounts { read_seq, room_read_seq, unread, mentions, unread_in_threads, ..rest })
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
        let (mut pages, mut receipts) = (MemberPages::all(reader, room), Vec::new());
        while let Some(members) = pages.next_page().await? {
            receipts.extend(members.into_iter().map(|(user, row)| MemberReceipt {
                user,
                read_seq: row.shown_seq,
                received_seq: row.received_seq.max(row.shown_seq),
            }));
        }
        Ok(receipts)
    }

    /// Who may see how far the caller has read. Always current, even if this node lags behind, because a
    /// receipt that was shown cannot be taken back.
    async fn reading(&self, caller: &Caller) -> Result<ReadPrivacy, ServiceError> {
        let people = self.readers().of_user(&caller.user).await?.people(&caller.user).await?;
        Ok(people.unwrap_or_default().reading)
    }
}
