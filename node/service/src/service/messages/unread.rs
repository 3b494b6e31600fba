//! The unread messages of a user in all rooms. `crate::unread_counts` counts those of each room.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{MemberRow, MemberState, RoomLife, RoomRow, UnreadCounts};
use madang_protocol::accounts::Empty;
use madang_protocol::people::Unread;
use tokio::task::coop;

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Rooms of one shard that are read at the same time.
const READS_AT_ONCE: usize = 8;
/// Rooms of a shard whose rows one query reads.
const ROOMS_PER_QUERY: usize = 64;

/// The row of a room, and that of a user in it.
type MembershipRows = (RoomRow, MemberRow);

/// A joined room, and what is unread there.
pub(super) struct CountedRoom {
    pub(super) room: RoomId,
    pub(super) counts: UnreadCounts,
}

impl Service {
    /// The caller's unread messages in all rooms together.
    pub async fn unread(&self, caller: &Caller, _: Empty) -> Result<Unread, ServiceError> {
        self.check_list_is_short(caller).await?;
        let readers = self.readers();
        let rooms = readers.joined_rooms(&caller.user).await?;
        readers.share_blocks_of(&caller.user).await;
        let sums = readers.look_up_available(&UNREAD_SUMS, &caller.user, readers.by_shard(rooms)).await?;
        let [rooms, unread, mentions, unread_in_threads, threads, read_version] =
            std::array::from_fn(|index| sums.iter().filter_map(|sums| sums.get(index)).sum());
        let (stale, partial) = readers.stale_and_partial();
        Ok(Unread { rooms, unread, mentions, unread_in_threads, threads, read_version, stale, partial })
    }
}

lookup!(UNREAD_SUMS version 1 (readers, user: UserId, (shard, rooms): (ShardId, Vec<RoomId>)) -> [u64; 6] {
    let rooms = readers.counted_rooms(user, (*shard, rooms), |_| true).await?;
    let sum = |of: fn(&UnreadCounts) -> u64| rooms.iter().map(|room| of(&room.counts)).sum();
    Ok([
        sum(|counts| u64::from(counts.unread > 0)),
        sum(|counts| counts.unread),
        sum(|counts| counts.mentions),
        sum(|counts| counts.unread_in_threads),
        sum(|counts| counts.threads.iter().filter(|thread| thread.unread > 0).count() as u64),
        sum(|counts| counts.version),
    ])
});

impl ShardReaders {
    /// What is unread for a user in a room. `None`: the user has not joined it.
    pub(crate) async fn unread_in(
        &self,
        user: &UserId,
        room: &RoomId,
    ) -> Result<Option<UnreadCounts>, ServiceError> {
        Ok(self.counted_room(user, *room, None, |_| true).await?.map(|counted| counted.counts))
    }

    /// The rooms that a user has joined, by the user's list.
    pub(super) async fn joined_rooms(&self, user: &UserId) -> Result<Vec<RoomId>, ServiceError> {
        let (rooms, _) = self.room_list(user).await?;
        let joined = rooms.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        Ok(joined.map(|(room, _)| room).collect())
    }

    /// What is unread for a user in those of these rooms of a shard in which the user's row is wanted.
    pub(super) async fn counted_rooms(
        &self,
        user: &UserId,
        (shard, joined): (ShardId, &[RoomId]),
        is_wanted: fn(&MemberRow) -> bool,
    ) -> Result<Vec<CountedRoom>, ServiceError> {
        let counted =
            self.memberships(user, shard, joined).await.into_iter().map(|(room, rows)| async move {
                coop::consume_budget().await;
                self.if_available(shard, self.counted_room(user, room, rows, is_wanted)).await
            });
        let counted: Vec<_> = stream::iter(counted).buffer_unordered(READS_AT_ONCE).try_collect().await?;
        Ok(counted.into_iter().flatten().flatten().collect())
    }

    /// The rooms with their rows, from a few queries. A room without them is to be read alone: that follows a split, and
    /// tells a row that does not exist from one that a stale replica lacks.
    async fn memberships(
        &self,
        user: &UserId,
        shard: ShardId,
        rooms: &[RoomId],
    ) -> Vec<(RoomId, Option<MembershipRows>)> {
        let mut reads = Vec::new();
        for rooms in rooms.chunks(ROOMS_PER_QUERY) {
            reads.push(async move {
                let read = async {
                    Ok::<_, ServiceError>(self.of(shard).await?.memberships(user, rooms.to_vec()).await?)
                };
                let found = self.if_available(shard, read).await;
                let mut rows = found.ok().flatten().into_iter().flatten();
                rooms.iter().map(|room| (*room, rows.next().flatten())).collect::<Vec<_>>()
            });
        }
        stream::iter(reads).buffer_unordered(READS_AT_ONCE).concat().await
    }

    async fn counted_room(
        &self,
        user: &UserId,
        room: RoomId,
        mut rows: Option<MembershipRows>,
        is_wanted: fn(&MemberRow) -> bool,
    ) -> Result<Option<CountedRoom>, ServiceError> {
        if rows.is_none() {
            let reader = self.of_room(&room).await?;
            rows = reader.room(&room).await?.zip(reader.member(&room, user).await?);
        }
        let Some((head, row)) = rows else { return Ok(None) };
        if head.life == RoomLife::Deleted || row.state != MemberState::Joined || !is_wanted(&row) {
            return Ok(None);
        }
        let counts = self.count_unread(user, &room, &head, &row).await?;
        Ok(Some(CountedRoom { room, counts }))
    }
}
