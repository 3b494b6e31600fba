//! Encodes positions as `cursor`, the opaque text that clients keep. A text that is not exactly a cursor of
//! this cluster is refused without a reason, because all that a client can do is to start anew.
//!
//! Shape, in base64url without padding: version (1 byte), the cluster (4 bytes), one LEB128 number for each
//! shard, and the first 4 bytes of the SHA-256 of all that. For 16 shards that have logged a million events
//! each: 57 bytes, 76 characters.
//!
//! Clients rely on the first six characters: they are the same in all cursors of a cluster, and differ between clusters.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_rules::slots::SlotMap;
use sha2::{Digest, Sha256};

use super::Positions;

/// The current version. A retired version number is never used again.
const VERSION: u8 = 1;
/// Bytes that identify the cluster, and bytes of the checksum.
const MARK_BYTES: usize = 4;
/// The longest LEB128 encoding of a 64-bit number.
const NUMBER_BYTES_MAX: usize = 10;

/// Encodes and decodes the cursors of one cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cursors {
    cluster: [u8; MARK_BYTES],
    slots: SlotMap,
}

impl Cursors {
    /// For the cluster with this id and these shards.
    pub fn new(cluster_id: &str, slots: SlotMap) -> Self {
        Self { cluster: mark(cluster_id.as_bytes()), slots }
    }

    /// The beginning of all feeds.
    pub fn start(&self) -> Positions {
        Positions::start_of(self.slots)
    }

    /// The text that a client keeps.
    pub fn text(&self, positions: &Positions) -> String {
        let mut bytes = vec![VERSION];
        bytes.extend(self.cluster);
        positions.by_shard.iter().for_each(|pos| put(&mut bytes, *pos));
        bytes.extend(mark(&bytes));
        URL_SAFE_NO_PAD.encode(bytes)
    }

    /// The positions in a text; `None`: it is no cursor of this cluster. They are for the shards that the node knew
    /// which wrote it, and these may be fewer or more than here.
    pub fn read(&self, text: &str) -> Option<Positions> {
        // A longer text is no cursor, and is refused before it is decoded.
        let bytes_max = 1 + 2 * MARK_BYTES + usize::from(self.slots.shards_max()) * NUMBER_BYTES_MAX;
        if text.len() > bytes_max * 4 / 3 + 3 {
            return None;
        }
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (content, sum) = bytes.split_last_chunk::<MARK_BYTES>()?;
        if *sum != mark(content) {
            return None;
        }
        let (cluster, mut rest) = content.strip_prefix(&[VERSION])?.split_first_chunk::<MARK_BYTES>()?;
        if *cluster != self.cluster {
            return None;
        }
        let mut by_shard = Vec::new();
        while !rest.is_empty() {
            by_shard.push(take(&mut rest)?);
        }
        let first = self.slots.first_shards();
        let most = self.slots.shards_max();
        let is_possible = (usize::from(first)..=usize::from(most)).contains(&by_shard.len());
        if !is_possible {
            return None;
        }
        Some(Positions { first: SlotMap::new(first), by_shard })
    }
}

/// The first bytes of the SHA-256: enough to detect accidental changes. It proves nothing, and need not: a
/// forged cursor only shows the client its own rooms.
fn mark(bytes: &[u8]) -> [u8; MARK_BYTES] {
    let hash: [u8; 32] = Sha256::digest(bytes).into();
    let [a, b, c, d, ..] = hash;
    [a, b, c, d]
}

fn put(bytes: &mut Vec<u8>, mut number: u64) {
    loop {
        let low = u8::try_from(number & 0x7f).unwrap_or_default();
        number >>= 7;
        if number == 0 {
            return bytes.push(low);
        }
        bytes.push(low | 0x80);
    }
}

fn take(bytes: &mut &[u8]) -> Option<u64> {
    let mut number: u64 = 0;
    for shift in (0..u64::BITS).step_by(7) {
        let (byte, rest) = bytes.split_first()?;
        *bytes = rest;
        let low = u64::from(byte & 0x7f);
        // Bits beyond 64 are refused.
        if low << shift >> shift != low {
            return None;
        }
        number |= low << shift;
        if byte & 0x80 == 0 {
            return Some(number);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use madang_model::id::ShardId;
    use proptest::prelude::*;

    use super::*;

    const CLUSTER: &str = "000102030405060708090a0b0c0d0e0f";

    fn cursors() -> Cursors {
        Cursors::new(CLUSTER, SlotMap::new(4))
    }

    fn at(numbers: &[u64]) -> Positions {
        Positions { first: SlotMap::new(4), by_shard: numbers.into() }
    }

    #[test]
    fn the_first_six_characters_tell_the_cluster() {
        let head = |cursors: Cursors, pos| cursors.text(&at(&[pos; 4]))[..6].to_owned();
        assert_eq!(head(cursors(), 0), head(cursors(), u64::MAX));
        assert_ne!(head(cursors(), 0), head(Cursors::new("restored", SlotMap::new(4)), 0));
    }

    proptest! {
        #[test]
        fn positions_come_back_from_their_text(numbers: [u64; 4]) {
            let positions = at(&numbers);
            prop_assert_eq!(cursors().read(&cursors().text(&positions)), Some(positions));
        }

        #[test]
        fn arbitrary_text_is_no_cursor(text in ".{0,90}") {
            prop_assert_eq!(cursors().read(&text), None);
        }

        #[test]
        fn arbitrary_bytes_are_no_cursor_whatever_they_begin_with(tail: Vec<u8>, whole: bool) {
            let head = if whole { [&[VERSION][..], &cursors().cluster].concat() } else { Vec::new() };
            let _ = cursors().read(&URL_SAFE_NO_PAD.encode([head.clone(), tail.clone()].concat()));
            // With a valid checksum it may be a cursor, but then it must be the only encoding.
            let mut bytes = [head, tail].concat();
            bytes.extend(mark(&bytes));
            let text = URL_SAFE_NO_PAD.encode(bytes);
            if let Some(positions) = cursors().read(&text) {
                prop_assert_eq!(cursors().read(&cursors().text(&positions)), Some(positions));
            }
        }

        #[test]
        fn a_cursor_with_a_changed_byte_is_none(numbers: [u64; 4], index: prop::sample::Index, by in 1..=255_u8) {
            let mut bytes = URL_SAFE_NO_PAD.decode(cursors().text(&at(&numbers))).unwrap();
            let index = index.index(bytes.len());
            bytes[index] ^= by;
            prop_assert_eq!(cursors().read(&URL_SAFE_NO_PAD.encode(bytes)), None);
        }
    }

    #[test]
    fn a_cursor_keeps_its_shape() {
        let text = cursors().text(&at(&[0, 1, 300, u64::MAX]));
        assert_eq!(text, GOLDEN);
        assert_eq!(cursors().read(GOLDEN), Some(at(&[0, 1, 300, u64::MAX])));
    }

    const GOLDEN: &str = "AdZd-J8AAawC____________AY_zDYc";

    #[test]
    fn another_clusters_cursor_and_one_with_too_few_shards_are_none() {
        let text = cursors().text(&at(&[1, 2, 3, 4]));
        assert_eq!(Cursors::new("another", SlotMap::new(4)).read(&text), None);
        assert_eq!(Cursors::new(CLUSTER, SlotMap::new(5)).read(&text), None);
    }

    #[test]
    fn a_cursor_from_before_or_after_a_split_is_read() {
        let grown = Cursors::new(CLUSTER, SlotMap::new(4).with_shards(6));
        for positions in [at(&[1, 2, 3, 4]), at(&[1, 2, 3, 4, 5, 6, 7])] {
            assert_eq!(grown.read(&cursors().text(&positions)), Some(positions));
        }
    }

    #[test]
    fn a_cursor_of_256_shards_fits_into_a_header() {
        let cursors = Cursors::new(CLUSTER, SlotMap::new(8).with_shards(256));
        let mut positions = cursors.start();
        for shard in positions.shards() {
            positions.advance(shard, 10_000_000_000);
        }
        assert_eq!(cursors.text(&positions).len(), 1_719);
    }

    #[test]
    fn a_number_that_is_too_large_is_none() {
        let mut bytes = [&[VERSION][..], &cursors().cluster, &[0, 0, 0], &[0xff; 9], &[2]].concat();
        bytes.extend(mark(&bytes));
        assert_eq!(cursors().read(&URL_SAFE_NO_PAD.encode(bytes)), None);
    }

    #[test]
    fn a_cursor_of_sixteen_shards_is_short() {
        let cursors = Cursors::new(CLUSTER, SlotMap::new(16));
        let mut positions = cursors.start();
        for shard in 0..16 {
            positions.advance(ShardId(shard), 1_000_000);
        }
        assert_eq!(cursors.text(&positions).len(), 76);
        for shard in 0..16 {
            positions.advance(ShardId(shard), 1_000_000_000_000);
        }
        assert!(cursors.text(&positions).len() < 200);
    }
}
