//! Takes each uploaded file of a recovery from the first place that has it undamaged.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::path::PathBuf;

use anyhow::Context;
use futures_util::TryStreamExt;
use madang_bucket::Bucket;
use madang_model::row::FileHash;
use madang_storage::{DataDisk, FileStore};

use crate::cli::output::note;
use crate::config::Config;
use crate::serve::data_disk;

/// How much of a file is copied at once.
const PIECE_BYTES: usize = 1 << 20;

/// The old cluster's part of the S3-compatible store.
pub(super) enum OldStore {
    /// The settings name none.
    Unknown,
    /// Its files are downloaded.
    Copied(Bucket),
    /// The operator copies its files within the store.
    Left(Bucket),
}

/// Puts the uploaded files onto the node's disk. Names those that are nowhere, and returns their number.
pub(super) async fn copy_files(
    config: &Config,
    folders: &[PathBuf],
    store: &OldStore,
    wanted: &BTreeMap<FileHash, u64>,
) -> anyhow::Result<usize> {
    let files = FileStore::open(&config.node.data_dir.join("files"), data_disk(config))?;
    let mut sources = Vec::new();
    for folder in folders {
        match FileStore::open(&folder.join("files"), DataDisk::default()) {
            Ok(source) => sources.push(FileSource::Folder(source)),
            Err(error) => {
                note(&format!("The uploaded files in {} are left out: {error}.\n", folder.display()))
            }
        }
    }
    if let OldStore::Copied(bucket) = store {
        sources.push(FileSource::Store(bucket));
    }
    let (path, mut missing) = (files.scratch().join("recovered"), 0);
    for (hash, &bytes) in wanted {
        files.check_space(bytes)?;
        let mut is_there = false;
        for source in &sources {
            let mut copy =
                File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
            is_there = source.copy(hash, bytes, &mut copy).await? && files.keep(&path)?.hash == *hash;
            fs::remove_file(&path).with_context(|| format!("cannot remove {}", path.display()))?;
            if is_there {
                break;
            }
        }
        if !is_there && let OldStore::Left(bucket) = store {
            is_there = bucket.find(&hash.to_string()).await?.is_some();
        }
        if !is_there {
            note(&format!(
                "The uploaded file {hash} is missing or damaged, and is left out. Its messages stay.\n"
            ));
            missing += 1;
        }
    }
    if missing > 0 && matches!(store, OldStore::Unknown) {
        note(
            "If the cluster kept its files in an S3-compatible store, run this command again with the settings \
             files.s3_… of that store.\n",
        );
    }
    Ok(missing)
}

/// Where an uploaded file may be.
enum FileSource<'a> {
    Folder(FileStore),
    Store(&'a Bucket),
}

impl FileSource<'_> {
    /// Answers whether the file is there. An error of the store ends the recovery, since it may pass.
    async fn copy(&self, hash: &FileHash, bytes: u64, to: &mut File) -> anyhow::Result<bool> {
        match self {
            Self::Folder(files) => {
                for at in (0..bytes).step_by(PIECE_BYTES) {
                    let read =
                        files.read(hash, at, PIECE_BYTES).inspect_err(|error| note(&format!("{error}.\n")));
                    let Ok(Some(piece)) = read else { return Ok(false) };
                    to.write_all(&piece)?;
                }
            }
            Self::Store(bucket) => {
                let Some(mut pieces) = bucket.read(&hash.to_string(), 0..bytes).await? else {
                    return Ok(false);
                };
                while let Some(piece) = pieces.try_next().await? {
                    to.write_all(&piece)?;
                }
            }
        }
        Ok(true)
    }
}
