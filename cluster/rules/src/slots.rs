//! Maps rooms and users to shards: an id is hashed to a slot, and each shard has a range of slots.
//!
//! A cluster begins with equal ranges. Each further shard takes the upper half of one range, in a fixed order (linear
//! hashing): so two numbers are the whole map, and of two maps of a cluster the one with more shards is the newer.

use madang_model::id::{IdentityId, RoomId, ShardId, UserId};
use serde::{Deserialize, Serialize};

/// The number of slots; never changes.
pub const SLOTS: u16 = 1024;

/// One of [`SLOTS`] equal parts of the hash space.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Slot(u16);

impl Slot {
    /// The slot of a room.
    pub fn of_room(room: &RoomId) -> Self {
        Self::of_hash(hash(1, &room.0))
    }

    /// The slot of a user's account.
    pub fn of_user(user: &UserId) -> Self {
        Self::of_user_name(user.as_str().as_bytes())
    }

    /// The slot that knows which user an identity is.
    pub fn of_identity(identity: &IdentityId) -> Self {
        Self::of_hash(hash(100, &identity.0))
    }

    /// The slot of staff, reports and suspensions.
    pub fn of_staff() -> Self {
        Self::of_hash(hash(3, b"desk"))
    }

    pub(crate) fn of_user_name(name: &[u8]) -> Self {
        Self::of_hash(hash(2, name))
    }

    fn of_hash(hash: u64) -> Self {
        Self(u16::try_from(hash >> (64 - SLOTS.trailing_zeros())).unwrap_or(0))
    }
}

/// The slots of one shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SlotRange {
    /// The first one.
    pub from: u16,
    /// The one behind the last.
    pub to: u16,
}

impl SlotRange {
    /// Whether the slot is among them.
    pub fn contains(self, slot: Slot) -> bool {
        (self.from..self.to).contains(&slot.0)
    }

    fn halves(self) -> (Self, Self) {
        let middle = self.from.midpoint(self.to);
        (Self { to: middle, ..self }, Self { from: middle, ..self })
    }
}

/// The map from slots to shards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SlotMap {
    first: u16,
    shards: u16,
}

impl SlotMap {
    /// The map of a cluster that begins with `shards` shards, at least 1 and at most [`SLOTS`].
    pub fn new(shards: u16) -> Self {
        let shards = shards.clamp(1, SLOTS);
        Self { first: shards, shards }
    }

    /// The same cluster's map when it has so many shards, as far as that is possible.
    #[must_use]
    pub fn with_shards(self, shards: u16) -> Self {
        Self { shards: shards.clamp(self.first, self.shards_max()), ..self }
    }

    /// The number of shards.
    pub fn shards(&self) -> u16 {
        self.shards
    }

    /// The number of shards with which the cluster began.
    pub fn first_shards(&self) -> u16 {
        self.first
    }

    /// Whether a shard has been split.
    pub fn has_grown(&self) -> bool {
        self.shards > self.first
    }

    /// The most shards that the cluster can have: each needs a slot.
    pub fn shards_max(&self) -> u16 {
        self.first << (SLOTS / self.first).ilog2()
    }

    /// All shards.
    pub fn all(&self) -> impl Iterator<Item = ShardId> + use<> {
        (0..self.shards).map(ShardId)
    }

    /// The shard from which this one is split off, now or later; `None`: the cluster began with it.
    pub fn parent(&self, shard: ShardId) -> Option<ShardId> {
        let splits = (shard.0 / self.first).checked_ilog2()?;
        Some(ShardId(shard.0 - (self.first << splits)))
    }

    /// The slots of a shard of this map.
    pub fn range(&self, shard: ShardId) -> SlotRange {
        self.descend(shard.0 % self.first, |step, _| shard.0 / step % 2 == 1).1
    }

    /// The shard that holds a slot.
    pub fn of_slot(&self, slot: Slot) -> ShardId {
        let root = u16::try_from(u32::from(slot.0) * u32::from(self.first) / u32::from(SLOTS)).unwrap_or(0);
        if !self.has_grown() {
            return ShardId(root);
        }
        self.descend(root, |_, upper| upper.contains(slot)).0
    }

    /// The shard that holds a room.
    pub fn of_room(&self, room: &RoomId) -> ShardId {
        self.of_slot(Slot::of_room(room))
    }

    /// The shard that holds a user's account.
    pub fn of_user(&self, user: &UserId) -> ShardId {
        self.of_slot(Slot::of_user(user))
    }

    /// The shard that knows which user an identity is.
    pub fn of_identity(&self, identity: &IdentityId) -> ShardId {
        self.of_slot(Slot::of_identity(identity))
    }

    /// The staff shard: the one shard that holds staff, reports and suspensions.
    pub fn staff_shard(&self) -> ShardId {
        self.of_slot(Slot::of_staff())
    }

    /// Follows the splits of one of the first shards, each time into the upper half if `is_upper` says so. That gets the
    /// difference between the numbers of the two shards, and the slots of the new one.
    fn descend(&self, root: u16, is_upper: impl Fn(u16, SlotRange) -> bool) -> (ShardId, SlotRange) {
        let edge = |shard: u16| {
            u16::try_from((u32::from(shard) * u32::from(SLOTS)).div_ceil(u32::from(self.first)))
                .unwrap_or(SLOTS)
        };
        let (mut shard, mut range) = (root, SlotRange { from: edge(root), to: edge(root + 1) });
        let mut step = self.first;
        while shard + step < self.shards {
            let (lower, upper) = range.halves();
            (shard, range) = if is_upper(step, upper) { (shard + step, upper) } else { (shard, lower) };
            step *= 2;
        }
        (ShardId(shard), range)
    }
}

/// FNV-1a over `kind` and `bytes`, finished with the mixer of MurmurHash3 so that the top bits are evenly
/// distributed. Data on disk depends on it: never change it.
pub fn hash(kind: u8, bytes: &[u8]) -> u64 {
    let mut hash = 0xcbf2_9ce4_8422_2325_u64;
    for byte in std::iter::once(&kind).chain(bytes) {
        hash = (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
    }
    hash = (hash ^ (hash >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    hash = (hash ^ (hash >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
    hash ^ (hash >> 33)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_spread_evenly_over_shards() {
        let map = SlotMap::new(16);
        let mut counts = [0_u32; 16];
        for i in 0..16_000 {
            let user = UserId::parse(&format!("user-{i}")).unwrap();
            counts[usize::from(map.of_user(&user).0)] += 1;
        }
        assert!(counts.iter().all(|&n| (850..1150).contains(&n)), "{counts:?}");
    }

    #[test]
    fn placement_never_changes() {
        let map = SlotMap::new(16);
        let shard = |name: &str| map.of_user(&UserId::parse(name).unwrap()).0;
        assert_eq!([shard("minji"), shard("jun"), shard("haneul")], [9, 10, 8]);
        assert_eq!(hash(1, b"madang"), GOLDEN_HASH);
        assert_eq!(map.of_identity(&IdentityId([1; 32])).0, 5);
    }

    #[test]
    fn each_split_gives_the_upper_half_of_one_shard_to_the_new_one() {
        for first in [1, 3, 8, 100, 700] {
            let mut before = SlotMap::new(first);
            while before.shards() < before.shards_max() {
                let (child, after) = (ShardId(before.shards()), before.with_shards(before.shards() + 1));
                let parent = after.parent(child).unwrap();
                assert_eq!(before.range(parent).halves(), (after.range(parent), after.range(child)));
                assert!(
                    [parent, child].iter().all(|shard| after.range(*shard).from < after.range(*shard).to)
                );
                for slot in (0..SLOTS).map(Slot) {
                    let expected =
                        if after.range(child).contains(slot) { child } else { before.of_slot(slot) };
                    assert_eq!(after.of_slot(slot), expected);
                    assert!(after.range(expected).contains(slot));
                }
                before = after;
            }
        }
    }

    #[test]
    fn the_order_of_splits_never_changes() {
        let map = SlotMap::new(3).with_shards(8);
        let parents: Vec<_> = map.all().map(|shard| map.parent(shard).map(|parent| parent.0)).collect();
        assert_eq!(parents, [None, None, None, Some(0), Some(1), Some(2), Some(0), Some(1)]);
        let starts: Vec<_> = map.all().map(|shard| map.range(shard).from).collect();
        assert_eq!(starts, [0, 342, 683, 171, 512, 853, 85, 427]);
        assert_eq!(map.shards_max(), 768);
    }

    const GOLDEN_HASH: u64 = 2_889_950_193_599_305_352;
}
