//! Corrects single flipped bits in the stores of a node that does not run. Each block and each record has a checksum of 32
//! bits, so the bit is found by trying all. Without this, a bit in an index or a footer would cost a whole file, and one in
//! a manifest or a write-ahead log everything behind it.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use madang_model::StorageError;

use crate::log::wal;
use crate::rocks::{
    self, FOOTER_BYTES, TRAILER_BYTES, blamed_block, correct_bit, is_sound_block, is_sound_footer,
    listed_blocks, metaindex_block, table_number,
};
use crate::state::TableSet;

/// The time of the search grows with the square of a block's size, and is about half a minute for this one.
const BLOCK_BYTES_MAX: usize = 256 << 10;

/// Reads all files of both stores in a data folder, and corrects them in place. Returns a sentence for each bit, and for
/// each file that could not be examined. A store that is missing or in use is left alone.
pub fn correct_flipped_bits(folder: &Path) -> Vec<String> {
    let mut sentences = Vec::new();
    for store in ["log", "state"].map(|name| folder.join(name)) {
        let (Ok(_lock), Ok(files)) = (rocks::lock(&store), fs::read_dir(&store)) else { continue };
        TableSet::remove_all(&store);
        for name in files.flatten().filter_map(|file| file.file_name().into_string().ok()) {
            let path = store.join(&name).display().to_string();
            match correct_file(&store, &name) {
                Ok(bits) => sentences.extend(bits.iter().map(|bit| {
                    format!(
                        "{path} was damaged: bit {} of byte {} had flipped, and is corrected",
                        bit % 8,
                        bit / 8
                    )
                })),
                Err(error) => sentences.push(format!("{path} cannot be checked for flipped bits: {error}")),
            }
        }
        TableSet::remove_all(&store);
    }
    sentences
}

/// Refuses a manifest with a flipped bit. RocksDB may take a wrong length for the end of the file, and would then delete
/// the tables that the rest names.
pub(crate) fn check_manifest(store: &Path) -> Result<(), StorageError> {
    // RocksDB reports the files that cannot be read.
    let path = store.join(fs::read_to_string(store.join("CURRENT")).unwrap_or_default().trim_end());
    match wal::correct_bits(&mut fs::read(&path).unwrap_or_default()).first() {
        Some(bit) => {
            Err(StorageError::Corrupt { what: format!("{} is damaged at byte {}", path.display(), bit / 8) })
        }
        None => Ok(()),
    }
}

fn correct_file(store: &Path, name: &str) -> io::Result<Vec<u64>> {
    let path = store.join(name);
    let bits = match name {
        "CURRENT" => {
            let is_sound = |text: &[u8]| {
                let name = str::from_utf8(text).ok().and_then(|text| text.strip_suffix('\n'));
                name.is_some_and(|name| name.starts_with("MANIFEST-") && store.join(name).is_file())
            };
            Vec::from_iter(wrong_bit(&mut fs::read(&path)?, is_sound))
        }
        _ if name.starts_with("MANIFEST-") || name.ends_with(".log") => {
            wal::correct_bits(&mut fs::read(&path)?)
        }
        _ if name.ends_with(".sst") => {
            return table_number(name).map_or(Ok(Vec::new()), |number| correct_table(store, &path, number));
        }
        _ => Vec::new(),
    };
    bits.into_iter().map(|bit| flip(&path, bit as u64)).collect()
}

/// Corrects the footer, the blocks that it leads to, and then those that RocksDB blames, up to the first that has other damage.
fn correct_table(store: &Path, path: &Path, number: u64) -> io::Result<Vec<u64>> {
    let (file, mut footer, mut corrected) = (File::open(path)?, [0; FOOTER_BYTES], Vec::new());
    let bytes = file.metadata()?.len();
    let Some(offset) = bytes.checked_sub(FOOTER_BYTES as u64) else { return Ok(corrected) };
    file.read_exact_at(&mut footer, offset)?;
    if let Some(bit) = wrong_bit(&mut footer, |footer| is_sound_footer(footer, offset)) {
        corrected.push(flip(path, offset * 8 + bit as u64)?);
    }
    let correct_block =
        |(offset, size): (u64, u64), corrected: &mut Vec<u64>| -> io::Result<Option<Vec<u8>>> {
            let Some(size) = usize::try_from(size).ok().filter(|size| *size <= BLOCK_BYTES_MAX) else {
                return Ok(None);
            };
            let (mut block, is_sound) =
                (vec![0; size + TRAILER_BYTES], |block: &[u8]| is_sound_block(block, offset, &footer));
            file.read_exact_at(&mut block, offset)?;
            if let Some(bit) = wrong_bit(&mut block, is_sound) {
                corrected.push(flip(path, offset * 8 + bit as u64)?);
            }
            Ok(is_sound(&block).then_some(block))
        };
    // RocksDB blames none of these for certain: it parses properties before it checks them, and does without a filter.
    let Some(metaindex) = metaindex_block(&footer, offset).filter(|_| is_sound_footer(&footer, offset))
    else {
        return Ok(corrected);
    };
    for block in
        correct_block(metaindex, &mut corrected)?.and_then(|list| listed_blocks(&list)).unwrap_or_default()
    {
        correct_block(block, &mut corrected)?;
    }
    while let Err(error) =
        TableSet::of_file(store, number, bytes).and_then(|table| table.check(&[], u64::MAX))
    {
        let Some(block) = blamed_block(&error) else {
            if !matches!(error, StorageError::Corrupt { .. }) {
                return Err(io::Error::other(error));
            }
            // The last bit may have fitted its checksum by chance.
            corrected.pop().map(|bit| flip(path, bit)).transpose()?;
            break;
        };
        let before = corrected.len();
        correct_block(block, &mut corrected)?;
        if corrected.len() == before {
            break;
        }
    }
    Ok(corrected)
}

/// Corrects the bytes in memory, if one bit of them is wrong.
fn wrong_bit(bytes: &mut [u8], is_sound: impl Fn(&[u8]) -> bool) -> Option<usize> {
    if is_sound(bytes) { None } else { correct_bit(bytes, 0..bytes.len(), is_sound) }
}

fn flip(path: &Path, bit: u64) -> io::Result<u64> {
    let (file, mut byte) = (File::options().read(true).write(true).open(path)?, [0_u8]);
    file.read_exact_at(&mut byte, bit / 8)?;
    file.write_all_at(&byte.map(|byte| byte ^ (1 << (bit % 8))), bit / 8)?;
    file.sync_data().map(|()| bit)
}
