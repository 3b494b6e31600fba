//! Rules out the rooms that a segment does not have, without a look at its dictionary.

/// With 16 bits for each room, one in 200 of the other rooms passes.
const ROOMS_A_WORD: usize = 4;

/// A Bloom filter that has all four bits of a room in one word.
pub(crate) struct RoomFilter(Vec<u64>);

impl RoomFilter {
    pub(crate) fn of(rooms: &[[u8; 16]]) -> Self {
        let mut filter = Self(vec![0; rooms.len() / ROOMS_A_WORD + 1]);
        for room in rooms {
            let (index, bits) = filter.place(*room);
            if let Some(word) = filter.0.get_mut(index) {
                *word |= bits;
            }
        }
        filter
    }

    pub(crate) fn may_have(&self, room: [u8; 16]) -> bool {
        let (index, bits) = self.place(room);
        self.0.get(index).is_some_and(|word| word & bits == bits)
    }

    #[expect(clippy::cast_possible_truncation, reason = "halves of a number, and an index below the length")]
    fn place(&self, room: [u8; 16]) -> (usize, u64) {
        let mix = |number: u64| {
            let product = u128::from(number) * 0x9e37_79b9_7f4a_7c15;
            product as u64 ^ (product >> 64) as u64
        };
        let room = u128::from_le_bytes(room);
        let hash = mix(mix(mix(room as u64) ^ (room >> 64) as u64));
        let bit = |shift: u32| 1_u64 << ((hash >> shift) % 64);
        ((((hash >> 32) * self.0.len() as u64) >> 32) as usize, bit(0) | bit(6) | bit(12) | bit(18))
    }
}
