//! Rules out the rooms that a segment does not have, or a search does not ask for, without a look at a dictionary.

/// With 16 bits for each room, one in 200 of the other rooms passes.
const ROOMS_A_WORD: usize = 4;

/// Stands for a room in all filters. Two rooms may have the same.
#[derive(Clone, Copy)]
pub(crate) struct RoomHash(u32);

impl RoomHash {
    pub(crate) fn of(room: [u8; 16]) -> Self {
        let (low, high) = halves(u128::from_le_bytes(room));
        Self((mix(mix(mix(low) ^ high)) >> 32) as u32)
    }

    pub(crate) fn bits(self) -> RoomBits {
        let mixed = mix(self.0.into());
        let bit = |shift: u32| 1_u64 << ((mixed >> shift) % 64);
        RoomBits { hash: self, bits: bit(32) | bit(38) | bit(44) | bit(50) }
    }
}

/// What a room sets in a filter. A search works that out once for all segments.
#[derive(Clone, Copy)]
pub(crate) struct RoomBits {
    hash: RoomHash,
    bits: u64,
}

/// A Bloom filter that has all four bits of a room in one word.
pub(crate) struct RoomFilter(Box<[u64]>);

impl RoomFilter {
    pub(crate) fn of(rooms: impl ExactSizeIterator<Item = RoomBits>) -> Self {
        let mut filter = Self(vec![0; rooms.len() / ROOMS_A_WORD + 1].into());
        for room in rooms {
            let index = filter.index_of(room);
            if let Some(word) = filter.0.get_mut(index) {
                *word |= room.bits;
            }
        }
        filter
    }

    #[inline]
    pub(crate) fn may_have(&self, room: RoomBits) -> bool {
        self.0.get(self.index_of(room)).is_some_and(|word| word & room.bits == room.bits)
    }

    #[inline]
    fn index_of(&self, room: RoomBits) -> usize {
        ((u64::from(room.hash.0) * self.0.len() as u64) >> 32) as usize
    }
}

fn mix(number: u64) -> u64 {
    let (low, high) = halves(u128::from(number) * 0x9e37_79b9_7f4a_7c15);
    low ^ high
}

#[expect(clippy::cast_possible_truncation, reason = "the other half has the rest")]
fn halves(number: u128) -> (u64, u64) {
    (number as u64, (number >> 64) as u64)
}
