//! Moves read markers, and shows the read and delivery receipts of a room.

use madang_cluster::Freshness;
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, MemberRow, MemberState, ReadPrivacy, UnreadCounts, UserRoomRow};
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::messages::reading::{MarkRead, ReadMark, ReadScope};
use madang_protocol::people::{MarkReceived, Receipt, Receipts, ReceivedMark};
use madang_protocol::rooms::InRoom;
use madang_rules::command::{MarkerMove, Refusal, Reply, RoomOp};
use madang_rules::room::RECEIPTS_MEMBERS_MAX;

use super::send::unexpected;
use crate::service::caller::Caller;
use crate::service::room_views::LIST_ENTRIES;
use crate::service::rooms::member_pages::MemberPages;
use crate::service::{Service, ServiceError};

impl Service {
    pub async fn mark_read(&self, caller: &Caller, request: MarkRead) -> Result<ReadMark, ServiceError> {
        let moved = match (request.thread, request.scope) {
            (Some(root), _) => MarkerMove::Thread { root, seq: request.seq },
            (None, Some(ReadScope::Room)) => MarkerMove::Room(request.seq),
            (None, Some(ReadScope::All) | None) => MarkerMove::All(request.seq),
        };
        Ok(self.mark(caller, request.room, moved).await?.into())
    }

    pub async fn mark_unread(&self, caller: &Caller, at: AtMessage) -> Result<ReadMark, ServiceError> {
        Ok(self.mark(caller, at.room, MarkerMove::Unread(at.seq)).await?.into())
    }

    pub async fn follow_thread(&self, caller: &Caller, root: AtMessage) -> Result<ReadMark, ServiceError> {
        self.check_thread_following()?;
        Ok(self.mark(caller, root.room, MarkerMove::Follow(root.seq)).await?.into())
    }

    pub async fn unfollow_thread(&self, caller: &Caller, root: AtMessage) -> Result<ReadMark, ServiceError> {
        self.check_thread_following()?;
        Ok(self.mark(caller, root.room, MarkerMove::Unfollow(root.seq)).await?.into())
    }

    fn check_thread_following(&self) -> Result<(), ServiceError> {
        if self.0.cluster.supports(Since::ThreadFollowing) {
            return Ok(());
        }
        let why = "threads cannot be followed or unfollowed until the upgrade of this cluster is finished";
        Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why })
    }

    /// Moves one of the caller's read markers. With private reading, others do not see it.
    async fn mark(
        &self,
        caller: &Caller,
        room: RoomId,
        moved: MarkerMove,
    ) -> Result<UnreadCounts, ServiceError> {
        let op = RoomOp::Mark(moved, self.reading(caller).await?);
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
            other => Err(unexpected("mark_read", &other)),
        }
    }

    /// Moves the marker of what has reached one of the caller's devices, never backwards.
    pub async fn mark_received(
        &self,
        caller: &Caller,
        MarkReceived { room, seq }: MarkReceived,
    ) -> Result<ReceivedMark, ServiceError> {
        match self.0.rooms.decide(room, &caller.user, RoomOp::MarkReceived(seq)).await?? {
            Reply::Received { received_seq } => Ok(ReceivedMark { received_seq }),
            other => Err(unexpected("mark_received", &other)),
        }
    }

    /// The receipts of a room's members. Errors: the room has too many members for receipts, or has them
    /// switched off.
    pub async fn receipts(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Receipts, ServiceError> {
        let readers = self.readers();
        if readers.member_row(&caller.user, &room).await?.state != MemberState::Joined {
            return Err(Refusal::NotMember.into());
        }
        let reader = readers.of_room(&room).await?;
        let room_row = reader.room(&room).await?.ok_or(ServiceError::NoRoom(room))?;
        if room_row.joined > RECEIPTS_MEMBERS_MAX {
            let what = "the number of members that are told of each other's receipts";
            return Err(ServiceError::TooLarge { what, limit: RECEIPTS_MEMBERS_MAX });
        }
        if !room_row.features.has(Feature::Receipts) {
            return Err(Refusal::FeatureOff.into());
        }
        let (mut pages, mut receipts) = (MemberPages::all(reader, room), Vec::new());
        while let Some(members) = pages.next_page().await? {
            let listed = readers
                .look_up_all(&LIST_ENTRIES, &(), members.iter().map(|(user, _)| (user.clone(), room)))
                .await?;
            receipts.extend(
                members.into_iter().zip(listed).map(|((user, row), (_, listed))| receipt(user, &row, listed)),
            );
        }
        Ok(Receipts { receipts })
    }

    /// Who may see how far the caller has read. Always current, even if this node lags behind, because a
    /// receipt that was shown cannot be taken back.
    async fn reading(&self, caller: &Caller) -> Result<ReadPrivacy, ServiceError> {
        let people = self.readers().of_user(&caller.user).await?.people(&caller.user).await?;
        Ok(people.unwrap_or_default().reading)
    }
}

/// The receipt of a member. The entry in the member's own list of rooms says since when, if that could be read.
fn receipt(user: UserId, row: &MemberRow, listed: Option<Option<UserRoomRow>>) -> Receipt {
    // If the list lacks the room, the member has come a moment ago, and the receipt began there.
    let since = listed.map(|listed| {
        let joined = listed.filter(|listed| listed.state == Some(MemberState::Joined));
        joined.map_or(row.shown_seq, |listed| listed.room_seq)
    });
    Receipt { user, read_seq: row.shown_seq, received_seq: row.received_seq.max(row.shown_seq), since }
}
