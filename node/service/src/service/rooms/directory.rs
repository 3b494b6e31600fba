//! The directory of open rooms, sorted by title over all shards.

use madang_cluster::DirectoryEntry;
use madang_model::id::ShardId;
use madang_protocol::Operation;
use madang_protocol::rooms::Rooms;
use madang_protocol::rooms::moderation::OpenRoomsPage;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses};

impl Service {
    /// The open rooms that anyone may join, by title; with `search`, those whose normalized title begins with
    /// it.
    pub async fn open_rooms(&self, caller: &Caller, request: OpenRoomsPage) -> Result<Rooms, ServiceError> {
        let limit = Operation::OpenRooms.page_items(request.limit);
        let after = page_cursor::parse::<DirectoryEntry>(request.next.as_deref())?;
        let folding = self.folding();
        let prefix = request.search.map(|search| folding.sort_title(search.as_str())).unwrap_or_default();
        let readers = self.readers();
        let found = self.listed(&readers, &prefix, after.as_ref(), limit + 1).await?;
        let page = found.iter().take(limit).map(|(_, room)| *room).collect();
        let (rooms, taken) = self.views_of(&readers, &caller.user, page).await?;
        let last = taken.checked_sub(1).and_then(|last| found.get(last)).filter(|_| found.len() > taken);
        let next = last.map(page_cursor::text);
        let (stale, partial) = readers.stale_and_partial();
        Ok(Rooms { rooms: rooms.into_iter().map(responses::room).collect(), next, stale, partial })
    }

    /// The first `limit` entries of all shards together. Each shard is asked for that many, because all may
    /// be in one shard.
    async fn listed(
        &self,
        readers: &ShardReaders,
        prefix: &str,
        after: Option<&DirectoryEntry>,
        limit: usize,
    ) -> Result<Vec<DirectoryEntry>, ServiceError> {
        let of_shard = |shard: ShardId| async move {
            Ok::<_, ServiceError>(readers.of(shard).await?.directory(prefix, after, limit).await?)
        };
        let mut found: Vec<DirectoryEntry> = readers.of_each_shard(of_shard).await?.concat();
        found.sort_unstable();
        found.truncate(limit);
        Ok(found)
    }
}
