//! Decides from the bytes of a write-ahead log whether its last record was never written whole or was damaged
//! later. Pure; `torn_end.rs` beside it reads the file and acts. A manifest has the same shape.
//!
//! The writer syncs each batch, which is one record, before it writes the next. So after a power cut only the
//! last record can be incomplete, and it was never acknowledged. What is missing are whole sectors, which
//! read as zeros, or the end of the file. A record with any other error was whole once and may have been
//! acknowledged; the same holds for any record that a whole record follows.
//!
//! Shape: blocks of 32 KiB with fragments of records, none of which crosses a block: `masked crc32c u32 |
//! length u16 | kind u8 | payload`, little-endian; the checksum covers kind and payload. If less than a
//! header fits at the end of a block, the rest is zeros. Source: RocksDB 11.8, `db/log_format.h` and
//! `db/log_writer.cc`; these are the kinds of a log that is neither recycled nor compressed.

use crate::rocks::correct_bit;

const BLOCK_BYTES: usize = 32 << 10;
const HEAD_BYTES: usize = 7;
const WHOLE: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;
/// The unit that a disk writes whole or not at all.
const SECTOR_BYTES: usize = 512;
/// A shorter run of zeros at the edge of a sector does not prove that the sector is missing.
const LOST_BYTES_MIN: usize = 4;

/// How a write-ahead log ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum WalEnd {
    /// The last record is whole.
    Whole,
    /// The last record was never written whole; it begins at `at`.
    Torn { at: usize },
    /// The bytes at `at` were valid once, so a record that was acknowledged may be damaged.
    Damaged { at: usize, why: &'static str },
}

/// The header of a fragment, not yet verified.
struct FragmentHeader {
    checksum: u32,
    length: usize,
    kind: u8,
}

/// Reads a log from its beginning up to the first invalid fragment.
pub(super) fn end_of(log: &[u8]) -> WalEnd {
    let (mut at, mut record) = (0, None);
    while at < log.len() {
        let block = block_end(at);
        if block - at < HEAD_BYTES && block <= log.len() {
            at = block;
            continue;
        }
        let Some((kind, end)) = whole_fragment(log, at) else { return judge(log, at, record.unwrap_or(at)) };
        record = match (kind, record) {
            (WHOLE, None) | (LAST, Some(_)) => None,
            (FIRST, None) => Some(at),
            (MIDDLE, Some(begun)) => Some(begun),
            _ => return WalEnd::Damaged { at, why: "a part of a record is missing before it" },
        };
        at = end;
    }
    record.map_or(WalEnd::Whole, |at| WalEnd::Torn { at })
}

/// Corrects the fragments in which one bit has flipped, up to the first that is otherwise invalid. Returns these bits.
pub(crate) fn correct_bits(log: &mut [u8]) -> Vec<usize> {
    let (mut at, mut corrected) = (0, Vec::new());
    while let Some(head) = head(log, at) {
        if block_end(at) - at < HEAD_BYTES {
            at = block_end(at);
        } else if let Some((_, end)) = whole_fragment(log, at) {
            at = end;
        } else {
            let claimed = at..block_end(at).min(at + HEAD_BYTES + head.length);
            let Some(bit) = correct_bit(log, claimed, |log| whole_fragment(log, at).is_some()) else { break };
            corrected.push(bit);
        }
    }
    corrected
}

/// A log with this one record.
pub(crate) fn of_record(record: &[u8]) -> Vec<u8> {
    let (mut log, mut parts) = (Vec::new(), record.chunks(BLOCK_BYTES - HEAD_BYTES).peekable());
    while let Some(part) = parts.next() {
        let kind = match (log.is_empty(), parts.peek().is_none()) {
            (true, true) => WHOLE,
            (true, false) => FIRST,
            (false, false) => MIDDLE,
            (false, true) => LAST,
        };
        let covered = [&[kind], part].concat();
        log.extend(masked(crc32c::crc32c(&covered)).to_le_bytes());
        log.extend(part.len().to_le_bytes().into_iter().take(2));
        log.extend(covered);
    }
    log
}

/// Classifies the damage when the fragment at `at` is invalid; `record` is where its record begins.
fn judge(log: &[u8], at: usize, record: usize) -> WalEnd {
    if (at + 1..log.len()).any(|later| begins_record(log, later)) {
        return WalEnd::Damaged { at, why: "whole records come after it" };
    }
    if is_whole_but_for_its_length(log, at) {
        return WalEnd::Damaged { at, why: "nothing is wrong with it but its length" };
    }
    if !lacks_something(log, at) {
        return WalEnd::Damaged { at, why: "all of it was written once" };
    }
    WalEnd::Torn { at: record }
}

/// Kind and end of the fragment at `at`, if its checksum is right.
fn whole_fragment(log: &[u8], at: usize) -> Option<(u8, usize)> {
    let head = head(log, at)?;
    let end = at + HEAD_BYTES + head.length;
    let covered = log.get(at + HEAD_BYTES - 1..end).filter(|_| end <= block_end(at))?;
    let known = (WHOLE..=LAST).contains(&head.kind);
    (known && masked(crc32c::crc32c(covered)) == head.checksum).then_some((head.kind, end))
}

/// Whether a whole record, or the whole first fragment of one, begins at `at`, which may be any offset.
fn begins_record(log: &[u8], at: usize) -> bool {
    // Checked first: it rules out most offsets, and a checksum is expensive.
    let fits = head(log, at).is_some_and(|head| match head.kind {
        WHOLE => true,
        FIRST => at + HEAD_BYTES + head.length == block_end(at),
        _ => false,
    });
    fits && whole_fragment(log, at).is_some()
}

/// Whether the checksum matches some other length than the stored one. The checksum does not cover the
/// length, so a log that looks cut off may only have a damaged length.
fn is_whole_but_for_its_length(log: &[u8], at: usize) -> bool {
    let Some(head) = head(log, at) else { return false };
    let end = block_end(at).min(log.len());
    let mut checksum = crc32c::crc32c(&[head.kind]);
    let payload = log.get(at + HEAD_BYTES..end).unwrap_or_default();
    masked(checksum) == head.checksum
        || payload.iter().any(|byte| {
            checksum = crc32c::crc32c_append(checksum, &[*byte]);
            masked(checksum) == head.checksum
        })
}

/// Whether the log ends within the fragment, or one of its sectors is empty.
fn lacks_something(log: &[u8], at: usize) -> bool {
    let Some(head) = head(log, at) else { return true };
    let block = block_end(at);
    let claimed = match head {
        // An empty header does not tell where the fragment ends.
        FragmentHeader { kind: 0, length: 0, .. } => block.min(log.len()),
        FragmentHeader { length, .. } => block.min(at + HEAD_BYTES + length),
    };
    if claimed > log.len() {
        return true;
    }
    let first_sector = at - at % SECTOR_BYTES;
    (first_sector..claimed).step_by(SECTOR_BYTES).any(|sector| {
        let written = log.get(sector.max(at)..claimed.min(sector + SECTOR_BYTES)).unwrap_or_default();
        written.len() >= LOST_BYTES_MIN && written.iter().all(|byte| *byte == 0)
    })
}

fn head(log: &[u8], at: usize) -> Option<FragmentHeader> {
    let (&[a, b, c, d, low, high, kind], _) = log.get(at..)?.split_first_chunk::<HEAD_BYTES>()?;
    let length = usize::from(u16::from_le_bytes([low, high]));
    Some(FragmentHeader { checksum: u32::from_le_bytes([a, b, c, d]), length, kind })
}

fn block_end(at: usize) -> usize {
    (at / BLOCK_BYTES + 1) * BLOCK_BYTES
}

/// Masks a checksum as RocksDB stores it. Source: `util/crc32c.h`.
fn masked(checksum: u32) -> u32 {
    checksum.rotate_right(15).wrapping_add(0xa282_ead8)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// A log with records of these sizes, written as RocksDB does, and where each begins. No payload contains
    /// a zero byte.
    fn log_of(records: &[usize]) -> (Vec<u8>, Vec<usize>) {
        let (mut log, mut begins) = (Vec::new(), Vec::new());
        for (number, bytes) in records.iter().enumerate() {
            let payload: Vec<u8> =
                (0..*bytes).map(|n| 1 + u8::try_from((n * 7 + number * 13) % 255).unwrap()).collect();
            let (mut left, mut begun) = (payload.as_slice(), false);
            loop {
                if block_end(log.len()) - log.len() < HEAD_BYTES {
                    log.resize(block_end(log.len()), 0);
                }
                if !begun {
                    begins.push(log.len());
                }
                let room = block_end(log.len()) - log.len() - HEAD_BYTES;
                let (part, rest) = left.split_at(left.len().min(room));
                let kind = match (begun, rest.is_empty()) {
                    (false, true) => WHOLE,
                    (false, false) => FIRST,
                    (true, false) => MIDDLE,
                    (true, true) => LAST,
                };
                let covered = [&[kind], part].concat();
                log.extend(masked(crc32c::crc32c(&covered)).to_le_bytes());
                log.extend(u16::try_from(part.len()).unwrap().to_le_bytes());
                log.extend(covered);
                (left, begun) = (rest, true);
                if left.is_empty() {
                    break;
                }
            }
        }
        (log, begins)
    }

    fn sizes() -> impl Strategy<Value = Vec<usize>> {
        proptest::collection::vec(prop_oneof![12..900_usize, 12..90_000_usize], 1..6)
    }

    #[test]
    fn a_hole_with_a_whole_record_behind_it_is_no_end() {
        let (mut log, begins) = log_of(&[2_000, 2_000, 2_000]);
        log[begins[1]..begins[2]].fill(0);
        assert_eq!(end_of(&log), WalEnd::Damaged { at: begins[1], why: "whole records come after it" });
    }

    #[test]
    fn a_damaged_length_is_not_taken_for_a_cut_off_end() {
        let (mut log, begins) = log_of(&[2_000, 2_000]);
        log[begins[1] + 5] ^= 0x40;
        let why = "nothing is wrong with it but its length";
        assert_eq!(end_of(&log), WalEnd::Damaged { at: begins[1], why });
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

        #[test]
        fn whatever_is_cut_off_belongs_to_one_record(sizes in sizes(), cut: prop::sample::Index) {
            let (log, begins) = log_of(&sizes);
            prop_assert_eq!(end_of(&log), WalEnd::Whole);
            let length = cut.index(log.len());
            let last = begins.iter().copied().rfind(|begin| *begin <= length).unwrap();
            match end_of(&log[..length]) {
                // Exactly between two records, or in the zeros that fill a block.
                WalEnd::Whole => prop_assert!(begins.contains(&length) || length % BLOCK_BYTES == 0),
                WalEnd::Torn { at } => prop_assert!(at == last || log[at..length].iter().all(|byte| *byte == 0)),
                damaged => prop_assert!(false, "{damaged:?}"),
            }
        }

        #[test]
        fn a_page_that_was_never_written_ends_the_log_only_in_the_last_record(
            sizes in sizes(),
            page: prop::sample::Index,
        ) {
            const PAGE_BYTES: usize = 4_096;
            let (mut log, begins) = log_of(&sizes);
            let (last, length) = (*begins.last().unwrap(), log.len());
            let from = page.index(length.div_ceil(PAGE_BYTES)) * PAGE_BYTES;
            let lost = from.max(last)..(from + PAGE_BYTES).min(length);
            if lost.len() >= LOST_BYTES_MIN {
                log[lost].fill(0);
                prop_assert_eq!(end_of(&log), WalEnd::Torn { at: last });
            } else if from + PAGE_BYTES <= last {
                log[from..from + PAGE_BYTES].fill(0);
                let end = end_of(&log);
                prop_assert!(matches!(end, WalEnd::Damaged { .. }), "{end:?}");
            }
        }

        #[test]
        fn a_flipped_bit_never_ends_a_log(sizes in sizes(), at: prop::sample::Index, bit in 0..8_u8) {
            let (mut log, _) = log_of(&sizes);
            let at = at.index(log.len());
            log[at] ^= 1 << bit;
            let end = end_of(&log);
            let filler = log.len() > block_end(at) && block_end(at) - at < HEAD_BYTES && end == WalEnd::Whole;
            prop_assert!(filler || matches!(end, WalEnd::Damaged { .. }), "{end:?}");
        }

        #[test]
        fn a_flipped_bit_is_corrected(at: prop::sample::Index) {
            let (sound, _) = log_of(&[12; 2_000]);
            let (mut log, bit) = (sound.clone(), at.index(sound.len() * 8));
            log[bit / 8] ^= 1 << (bit % 8);
            prop_assert_eq!(correct_bits(&mut log), [bit]);
            prop_assert!(log == sound);
        }

        #[test]
        fn arbitrary_bytes_do_no_harm(log: Vec<u8>) {
            let _ = end_of(&log);
            correct_bits(&mut log.clone());
        }
    }
}
