//! What a split of shards means for those who keep, count or wait for something by shard.
//!
//! The map of this node may have a shard before its META has, and has it before the parent has logged the split.

use std::iter::successors;
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::Cluster;
use madang_model::id::ShardId;
use madang_rules::meta::MetaRow;
use madang_rules::slots::SlotMap;
use tokio::time::timeout;

/// How often a read is repeated, each time after another split.
const REPEATS_MAX: usize = 8;
/// How long effects are waited for if a split hides whose they are. The wrong shard may never deliver one of that number.
const SETTLED_WITHIN: Duration = Duration::from_millis(500);

/// A shard, the one that it was split from, and so on up to one with which the cluster began.
pub(crate) fn lineage(slots: SlotMap, shard: ShardId) -> impl Iterator<Item = ShardId> {
    successors(Some(shard), move |shard| slots.parent(*shard))
}

/// The shard of the map that has all rows of `shard`, which may be one of a later map.
pub(crate) fn holding(slots: SlotMap, shard: ShardId) -> ShardId {
    lineage(slots, shard).find(|shard| shard.0 < slots.shards()).unwrap_or(shard)
}

/// The nodes that hold a shard, the preferred leader first. One that is newer than `meta` is where its parent is.
pub(crate) fn holders(meta: &MetaRow, shard: ShardId) -> Vec<u64> {
    meta.holders(MetaRow::shard_group(holding(meta.slots(), shard)))
}

/// Whether a shard may be a half of a split that is not over.
pub(crate) fn is_being_split(cluster: &Cluster, shard: ShardId) -> bool {
    let (slots, meta) = (cluster.slots(), cluster.meta());
    let meta = meta.borrow();
    meta.shards < slots.shards() || meta.is_being_split(MetaRow::shard_group(shard).0)
}

/// Reads, and reads again if that fails and a shard was split meanwhile.
pub(crate) async fn read_across<T, E, F>(cluster: &Cluster, read: impl Fn() -> F) -> Result<T, E>
where
    F: Future<Output = Result<T, E>>,
{
    let mut repeats = 0;
    loop {
        let slots = cluster.slots();
        let found = read().await;
        if found.is_ok() || cluster.slots() == slots || repeats == REPEATS_MAX {
            return found;
        }
        repeats += 1;
    }
}

/// Waits for the effects of a command, like [`Cluster::settle`]. Its room or user was in the shard `before` when it was
/// sent, and is in `after` now that it is answered. Either may have taken it.
pub(crate) async fn settle(cluster: &Cluster, before: ShardId, after: ShardId, outbox: &[u64]) {
    if before == after {
        return cluster.settle(after, outbox).await;
    }
    let shards = lineage(cluster.slots(), after).take_while(|shard| *shard >= before);
    let settled = join_all(shards.map(|shard| cluster.settle(shard, outbox)));
    // The effects are durable, and are delivered anyway.
    drop(timeout(SETTLED_WITHIN, settled).await);
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;

    use super::*;

    #[test]
    fn an_earlier_map_has_the_rooms_of_a_new_shard_in_one_of_its_lineage() {
        let later = SlotMap::new(3).with_shards(20);
        assert_eq!(lineage(later, ShardId(19)).map(|shard| shard.0).collect::<Vec<_>>(), [19, 7, 1]);
        for earlier in (3..=20).map(|shards| later.with_shards(shards)) {
            for room in (0..=u8::MAX).map(|byte| RoomId([byte; 16])) {
                assert_eq!(holding(earlier, later.of_room(&room)), earlier.of_room(&room));
            }
        }
    }
}
