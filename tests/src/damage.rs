//! Damages the files of a node: half a record at the end of its log, a flipped bit in the middle of it or of the rows,
//! or everything deleted.

use std::fs;
use std::io::Write;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// Leaves half a record at the end of the newest log file, as a crash in the middle of a write does. Nothing
/// that was synced is touched, so nothing may be lost.
///
/// Cutting synced records off the end would be something else: a disk that lies, which no node can notice.
pub fn tear_tail(data_dir: &Path) {
    let path = newest_log(data_dir).expect("a log file");
    let mut file = fs::OpenOptions::new().append(true).open(path).expect("the log file opens");
    let bytes = file.metadata().expect("the log file has a size").len();
    file.write_all(&torn_record(bytes)).expect("a torn record");
}

/// The beginning of a record at this place of a log file. RocksDB never lets a fragment cross the end of a block.
fn torn_record(at: u64) -> Vec<u8> {
    const BLOCK_BYTES: u64 = 32 << 10;
    const HEAD_BYTES: u16 = 7;
    let left = u16::try_from(BLOCK_BYTES - at % BLOCK_BYTES).expect("less than a block");
    let Some(space) = left.checked_sub(HEAD_BYTES) else {
        return [vec![0; left.into()], torn_record(0)].concat();
    };
    // Checksum (4 bytes), length (2), kind (1: a full record), then fewer bytes than the length says.
    let length = space.min(4_096);
    let mut record =
        [&[0xde, 0xad, 0xbe, 0xef], length.to_le_bytes().as_slice(), &[1], &[0x5a; 100]].concat();
    record.truncate(usize::from(HEAD_BYTES + length - 1));
    record
}

/// Flips one bit in the middle of the newest log file. Answers where, or `None` when the log is too short to
/// have a middle.
pub fn flip_bit(data_dir: &Path) -> Option<String> {
    let path = newest_log(data_dir)?;
    let mut bytes = fs::read(&path).expect("the log file can be read");
    let middle = bytes.len() / 2;
    if middle < 1024 {
        return None;
    }
    *bytes.get_mut(middle)? ^= 0b0001_0000;
    fs::write(&path, bytes).expect("the log file can be written");
    Some(format!("bit 4 of byte {middle} of {}", path.display()))
}

/// The size of the newest log file.
pub fn log_bytes(data_dir: &Path) -> u64 {
    newest_log(data_dir).expect("a log file").metadata().expect("the log file has a size").len()
}

/// Changes more at this byte of the newest log file than can be corrected.
pub fn garble_log(data_dir: &Path, at: u64) {
    garble(&newest_log(data_dir).expect("a log file"), at);
}

/// Changes four bytes in a row, so at least two under one checksum.
pub fn garble(path: &Path, at: u64) {
    (at..at + 4).for_each(|at| drop(flip_bit_at(path, at).expect("the file is there")));
}

/// Changes a byte of the rows in each of the larger files on the disk; the node may run. Returns where, or `None` while
/// there are no rows there.
///
/// One file would not do: a node that stops during a compaction leaves its output, often the largest file, and the next
/// start deletes that unread.
pub fn rot_rows(data_dir: &Path) -> Option<String> {
    // In a smaller file the first quarter may end behind the rows, in what helps to find them.
    const LARGE_BYTES: u64 = 4 << 10;
    let files = fs::read_dir(data_dir.join("state")).ok()?.flatten().map(|entry| entry.path());
    let tables = files.filter(|path| path.extension().is_some_and(|end| end == "sst"));
    let sized: Vec<_> = tables.filter_map(|path| Some((path.metadata().ok()?.len(), path))).collect();
    let least = LARGE_BYTES.min(sized.iter().max()?.0);
    let large = sized.iter().filter(|(length, _)| *length >= least);
    let places: Vec<_> = large.filter_map(|(length, path)| flip_bit_at(path, length / 4)).collect();
    (!places.is_empty()).then(|| places.join(", "))
}

/// `None` if a compaction has deleted the file meanwhile.
pub fn flip_bit_at(path: &Path, at: u64) -> Option<String> {
    let file = fs::OpenOptions::new().read(true).write(true).open(path).ok()?;
    let mut byte = [0];
    file.read_exact_at(&mut byte, at).expect("the byte can be read");
    file.write_all_at(&[byte[0] ^ 0x10], at).expect("the byte can be written");
    Some(format!("bit 4 of byte {at} of {}", path.display()))
}

/// Throws away everything a node has.
pub fn wipe(data_dir: &Path) {
    fs::remove_dir_all(data_dir).expect("the data folder can be removed");
}

/// The file that the log was written to last. RocksDB numbers them.
fn newest_log(data_dir: &Path) -> Option<PathBuf> {
    let entries = fs::read_dir(data_dir.join("log")).ok()?;
    let logs = entries.flatten().map(|entry| entry.path());
    let numbered = logs.filter_map(|path| {
        let number: u64 = path.file_name()?.to_str()?.strip_suffix(".log")?.parse().ok()?;
        Some((number, path))
    });
    numbered.max_by_key(|(number, _)| *number).map(|(_, path)| path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_torn_record_is_never_whole_and_never_crosses_the_end_of_a_block() {
        assert_eq!((torn_record(0).len(), &torn_record(0)[4..6]), (107, [0, 16].as_slice()));
        assert_eq!((torn_record(32_671).len(), &torn_record(32_671)[4..6]), (96, [90, 0].as_slice()));
        assert_eq!(torn_record(32_761).len(), 6);
        assert_eq!(torn_record(32_766), [vec![0; 2], torn_record(0)].concat());
    }
}
