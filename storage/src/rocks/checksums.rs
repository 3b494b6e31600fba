//! The checksums of a table file, and the search for the one bit that makes a checksum wrong. Pure.
//!
//! Shape: each block is followed by `compression u8 | checksum u32`. The file ends with a footer,
//! `kind of checksum u8 | magic u32 | checksum u32 | salt u32 | size of the metaindex u32 | 36 further bytes`. The metaindex is
//! the last block, and lists the properties, the index and the filter. Numbers are little-endian. Source:
//! RocksDB 11.8, `table/format.cc`, for XXH3 and table formats from 6 on, which all releases have written.

use std::ops::Range;

use twox_hash::XxHash3_64;

pub(crate) const FOOTER_BYTES: usize = 53;
pub(crate) const TRAILER_BYTES: usize = 5;
/// The last byte is not hashed, but multiplied with this.
const LAST_BYTE_FACTOR: u32 = 0x6b90_83d9;

/// Flips the bit in these bytes after which `is_sound` holds, and returns its number. Changes nothing if there is none.
pub(crate) fn correct_bit(
    bytes: &mut [u8],
    within: Range<usize>,
    is_sound: impl Fn(&[u8]) -> bool,
) -> Option<usize> {
    for bit in within.start * 8..within.end * 8 {
        *bytes.get_mut(bit / 8)? ^= 1 << (bit % 8);
        if is_sound(bytes) {
            return Some(bit);
        }
        *bytes.get_mut(bit / 8)? ^= 1 << (bit % 8);
    }
    None
}

/// Whether a block with its trailer is right for this offset in the file with this footer.
pub(crate) fn is_sound_block(block: &[u8], offset: u64, footer: &[u8]) -> bool {
    block
        .split_last_chunk()
        .is_some_and(|(covered, stored)| checksum(covered, offset, footer) == Some(*stored))
}

pub(crate) fn is_sound_footer(footer: &[u8], offset: u64) -> bool {
    let mut covered = footer.to_vec();
    let stored = covered.get_mut(5..).and_then(<[u8]>::first_chunk_mut::<4>).map(std::mem::take);
    stored.is_some() && stored == checksum(&covered, offset, footer)
}

/// Offset and size of the metaindex, from the footer at `offset`.
pub(crate) fn metaindex_block(footer: &[u8], offset: u64) -> Option<(u64, u64)> {
    let size = u64::from(u32::from_le_bytes(*footer.get(13..)?.first_chunk()?));
    Some((offset.checked_sub(size + TRAILER_BYTES as u64)?, size))
}

/// Offsets and sizes of the blocks in a metaindex with its trailer. It ends with their number. Each is
/// `0 | length of the name | length of the rest | name | offset | size`, in varints.
pub(crate) fn listed_blocks(mut metaindex: &[u8]) -> Option<Vec<(u64, u64)>> {
    let ([count, ..], rest) = (*metaindex.last_chunk::<{ 4 + TRAILER_BYTES }>()?, &mut metaindex);
    let next = |_| {
        let (_, name, _) = (varint(rest)?, varint(rest)?, varint(rest)?);
        *rest = rest.get(usize::try_from(name).ok()?..)?;
        Some((varint(rest)?, varint(rest)?))
    };
    (0..count).map(next).collect()
}

fn varint(rest: &mut &[u8]) -> Option<u64> {
    let bytes = rest.split_off(..rest.iter().position(|byte| *byte < 0x80)? + 1)?;
    Some(bytes.iter().rev().fold(0, |number, byte| (number << 7) | u64::from(byte & 0x7f)))
}

#[expect(clippy::cast_possible_truncation, reason = "the format takes halves of these numbers")]
fn checksum(covered: &[u8], offset: u64, footer: &[u8]) -> Option<[u8; 4]> {
    let (last, hashed) = covered.split_last()?;
    let of_content = XxHash3_64::oneshot(hashed) as u32 ^ u32::from(*last).wrapping_mul(LAST_BYTE_FACTOR);
    let salt = u32::from_le_bytes(*footer.get(9..)?.first_chunk()?);
    let of_place = salt ^ (offset as u32).wrapping_add((offset >> 32) as u32);
    Some(of_content.wrapping_add(of_place).to_le_bytes())
}
