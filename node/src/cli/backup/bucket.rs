//! Backups in an S3-compatible store. Objects pass through a folder for temporary files, since their hash is known only
//! after the last byte.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::PathBuf;

use anyhow::{Context, bail};
use bytes::Bytes;
use futures_util::TryStreamExt;
use madang_bucket::{Bucket, BucketOptions};
use madang_model::row::FileHash;
use sha2::{Digest, Sha256};

use super::folder::{BackupFolder, NewObject};
use super::manifest::BackupManifest;

/// Backups in a folder of a bucket.
pub(super) struct BackupBucket {
    bucket: Bucket,
    /// What a place in the store is called, such as `s3://backups/madang`.
    name: String,
    scratch: ScratchFolder,
}

/// A folder that is removed at the end.
struct ScratchFolder {
    path: PathBuf,
    folder: BackupFolder,
}

impl Drop for ScratchFolder {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.path);
    }
}

impl BackupBucket {
    /// `place` is `bucket/folder`. The store and the key are those in `options`.
    pub(super) fn new(place: &str, options: BucketOptions) -> anyhow::Result<Self> {
        let name = format!("s3://{place}");
        let (bucket, folder) = match place.split_once('/') {
            Some((bucket, folder)) if !bucket.is_empty() && !folder.trim_matches('/').is_empty() => {
                (bucket.to_owned(), folder.trim_matches('/').to_owned())
            }
            _ => bail!("{name} has no folder: s3://BUCKET/FOLDER is wanted"),
        };
        let bucket = Bucket::new(&BucketOptions { bucket, folder, ..options })?;
        let path = std::env::temp_dir().join(format!("madang-backup-{:016x}", rand::random::<u64>()));
        let folder = BackupFolder::create(&path)?.0;
        Ok(Self { bucket, name, scratch: ScratchFolder { path, folder } })
    }

    /// Stands for the place, as the number of a folder does.
    pub(super) fn number(&self) -> u64 {
        let hash: [u8; 32] = Sha256::digest(&self.name).into();
        hash.first_chunk().map_or(0, |bytes| u64::from_be_bytes(*bytes))
    }

    /// All objects and their sizes, and the names of all backups.
    pub(super) async fn list(&self) -> anyhow::Result<(BTreeMap<FileHash, u64>, BTreeSet<String>)> {
        let (mut objects, mut backups) = (BTreeMap::new(), BTreeSet::new());
        let mut listed = self.bucket.list();
        while let Some(found) = listed.try_next().await? {
            if BackupManifest::is_name(&found.name) {
                backups.insert(found.name);
            } else if let Some(hash) = FileHash::parse(&found.name) {
                objects.insert(hash, found.bytes);
            }
        }
        Ok((objects, backups))
    }

    /// Begins an object whose bytes come one after the other.
    pub(super) fn begin(&self) -> anyhow::Result<NewObject> {
        self.scratch.folder.begin()
    }

    /// Stores an object. Errors: its bytes have another hash.
    pub(super) async fn finish(&self, object: NewObject, name: &FileHash) -> anyhow::Result<()> {
        let bytes = object.bytes();
        let path = object.close(name)?;
        let mut file = std::fs::File::open(&path)?;
        let stored = self.upload(&name.to_string(), bytes, &mut file).await;
        std::fs::remove_file(&path)?;
        stored
    }

    /// Stores bytes under a name.
    pub(super) async fn store(&self, name: &str, bytes: &[u8]) -> anyhow::Result<()> {
        self.upload(name, bytes.len() as u64, &mut &*bytes).await
    }

    async fn upload(&self, name: &str, bytes: u64, from: &mut impl Read) -> anyhow::Result<()> {
        let mut upload = self.bucket.upload(name, bytes);
        let mut left = bytes;
        while left > 0 {
            let size = left.min(upload.part_bytes());
            let mut part = vec![0; usize::try_from(size)?];
            from.read_exact(&mut part)?;
            if let Err(error) = upload.write(Bytes::from(part)).await {
                upload.give_up().await;
                return Err(error).with_context(|| format!("cannot store {name} in {}", self.name));
            }
            left -= size;
        }
        upload.finish().await.with_context(|| format!("cannot store {name} in {}", self.name))
    }

    /// Reads an object piece by piece; `None`: it is not there.
    pub(super) async fn read_pieces(
        &self,
        name: &str,
        bytes: u64,
        mut take: impl FnMut(&[u8]) -> std::io::Result<()>,
    ) -> anyhow::Result<Option<()>> {
        if bytes == 0 {
            return Ok(self.bucket.find(name).await?.map(|_| ()));
        }
        let Some(mut pieces) = self.bucket.read(name, 0..bytes).await? else { return Ok(None) };
        while let Some(piece) = pieces.try_next().await? {
            take(&piece)?;
        }
        Ok(Some(()))
    }

    /// Removes an object.
    pub(super) async fn remove(&self, name: &str) -> anyhow::Result<()> {
        Ok(self.bucket.remove(name).await?)
    }

    /// What the place is called.
    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// How large an object is; `None`: it is not there.
    pub(super) async fn size(&self, name: &str) -> anyhow::Result<Option<u64>> {
        Ok(self.bucket.find(name).await?.map(|found| found.bytes))
    }
}
