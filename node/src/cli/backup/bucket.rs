//! Backups in an S3-compatible store. Nothing passes through a disk.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;

use anyhow::{Context, bail};
use bytes::{Bytes, BytesMut};
use futures_util::{Stream, TryStreamExt};
use madang_bucket::{Bucket, BucketOptions};
use madang_model::row::FileHash;
use sha2::{Digest, Sha256};

/// Backups in a folder of a bucket.
pub(super) struct BackupBucket {
    bucket: Bucket,
    /// What a place in the store is called, such as `s3://backups/madang`.
    name: String,
}

impl BackupBucket {
    /// `place` is `bucket/folder`. The store and the key are those in `options`.
    pub(super) fn new(place: &str, options: BucketOptions) -> anyhow::Result<Self> {
        let name = format!("s3://{place}");
        let (bucket, folder) = match place.split_once('/') {
            Some((bucket, folder)) if !bucket.is_empty() && !folder.trim_matches('/').is_empty() => {
                (bucket.to_owned(), folder.trim_matches('/').to_owned())
            }
            _ => bail!("{name} has no folder: write it as s3://BUCKET/FOLDER"),
        };
        Ok(Self { bucket: Bucket::patient(&BucketOptions { bucket, folder, ..options })?, name })
    }

    /// Stands for the place, as the number of a folder does.
    pub(super) fn number(&self) -> u64 {
        let hash: [u8; 32] = Sha256::digest(&self.name).into();
        hash.first_chunk().map_or(0, |bytes| u64::from_be_bytes(*bytes))
    }

    /// All objects and their sizes, and the names of everything else.
    pub(super) async fn list(&self) -> anyhow::Result<(BTreeMap<FileHash, u64>, BTreeSet<String>)> {
        let (mut objects, mut others) = (BTreeMap::new(), BTreeSet::new());
        let mut listed = self.bucket.list();
        while let Some(found) = listed.try_next().await? {
            if let Some(hash) = FileHash::parse(&found.name) {
                objects.insert(hash, found.bytes);
            } else {
                others.insert(found.name);
            }
        }
        Ok((objects, others))
    }

    /// Stores pieces of so many bytes together under a name. After an error, also of the pieces, the store has what it
    /// had.
    pub(super) async fn store(
        &self,
        name: &str,
        bytes: u64,
        pieces: impl Stream<Item = anyhow::Result<Bytes>>,
    ) -> anyhow::Result<()> {
        let mut upload = self.bucket.upload(name, bytes);
        let part_bytes = usize::try_from(upload.part_bytes())?;
        let stored = async {
            let (mut pieces, mut waiting) = (pin!(pieces), BytesMut::new());
            while let Some(piece) = pieces.try_next().await? {
                waiting.extend_from_slice(&piece);
                while waiting.len() > part_bytes {
                    upload.write(waiting.split_to(part_bytes).freeze()).await?;
                }
            }
            upload.write(waiting.freeze()).await?;
            anyhow::Ok(upload.finish().await?)
        };
        let stored = stored.await;
        if stored.is_err() {
            upload.give_up().await;
        }
        stored.with_context(|| format!("cannot store {name} in {}", self.name))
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
