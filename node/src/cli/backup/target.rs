//! Where backups are: in a folder, or in an S3-compatible store.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use anyhow::{Context, bail};
use madang_model::row::FileHash;
use sha2::{Digest, Sha256};

use super::bucket::BackupBucket;
use super::folder::{BackupFolder, FolderLock, NewObject};
use super::manifest::{BackupManifest, BackupObject};
use crate::cli::settings::SettingFlags;
use crate::config::Config;
use crate::serve::bucket_options;

/// What the name of a place in a store begins with.
const IN_STORE: &str = "s3://";

/// The backup that a command reads.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct ChosenBackup {
    /// Folder with backups, or s3://BUCKET/FOLDER in the store of files.s3_endpoint
    #[arg(value_name = "FOLDER")]
    pub(super) place: String,

    /// Take the newest backup whose name has this text, such as 2026-12-23 [default: the newest]
    #[arg(long, value_name = "TIME")]
    pub(super) at: Option<String>,

    #[command(flatten)]
    pub(super) settings: SettingFlags,
}

/// A place with backups.
pub(super) enum BackupTarget {
    Folder(BackupFolder),
    Bucket(Box<BackupBucket>),
}

/// Keeps the place for one backup at a time, where that is possible.
pub(super) struct TargetLock {
    /// Stands for the place: by it the nodes know that a backup goes on where one was cut short.
    pub(super) number: u64,
    _folder: Option<FolderLock>,
}

impl BackupTarget {
    /// A place that has backups.
    pub(super) fn open(place: &str, config: &Config) -> anyhow::Result<Self> {
        match place.strip_prefix(IN_STORE) {
            Some(in_store) => Ok(Self::Bucket(in_bucket(in_store, config)?)),
            None => Ok(Self::Folder(BackupFolder::open(Path::new(place))?)),
        }
    }

    /// A place for backups, created if missing.
    pub(super) fn create(place: &str, config: &Config) -> anyhow::Result<(Self, TargetLock)> {
        if let Some(in_store) = place.strip_prefix(IN_STORE) {
            let bucket = in_bucket(in_store, config)?;
            let lock = TargetLock { number: bucket.number(), _folder: None };
            return Ok((Self::Bucket(bucket), lock));
        }
        let (folder, lock) = BackupFolder::create(Path::new(place))?;
        Ok((Self::Folder(folder), TargetLock { number: lock.number, _folder: Some(lock) }))
    }

    /// All complete objects and their sizes.
    pub(super) async fn objects(&self) -> anyhow::Result<BTreeMap<FileHash, u64>> {
        match self {
            Self::Folder(folder) => folder.objects(),
            Self::Bucket(bucket) => Ok(bucket.list().await?.0),
        }
    }

    /// The names of all backups, oldest first.
    async fn backups(&self) -> anyhow::Result<BTreeSet<String>> {
        match self {
            Self::Folder(folder) => folder.backups(),
            Self::Bucket(bucket) => Ok(bucket.list().await?.1),
        }
    }

    /// The newest backup whose name has this text; `None`: the newest of all.
    pub(super) async fn manifest(&self, wanted: Option<&str>) -> anyhow::Result<(String, BackupManifest)> {
        let backups = self.backups().await?;
        let is_wanted = |name: &&String| wanted.is_none_or(|wanted| name.contains(wanted));
        let Some(name) = backups.iter().rfind(is_wanted) else {
            let wanted = wanted.map(|wanted| format!(" `{wanted}`")).unwrap_or_default();
            let all: Vec<&str> = backups.iter().map(String::as_str).collect();
            let all = if all.is_empty() { String::new() } else { format!("; it has {}", all.join(", ")) };
            bail!("{} has no complete backup{wanted}{all}", self.name());
        };
        let json = match self {
            Self::Folder(folder) => folder.read_manifest(name)?,
            Self::Bucket(bucket) => {
                let (bytes, mut json) = (bucket.size(name).await?.unwrap_or(0), Vec::new());
                let read = bucket.read_pieces(name, bytes, |piece| {
                    json.extend_from_slice(piece);
                    Ok(())
                });
                read.await?.with_context(|| format!("{name} is gone"))?;
                json
            }
        };
        Ok((name.clone(), BackupManifest::parse(name, &json)?))
    }

    /// Completes a backup: from now on it counts. Answers its name.
    pub(super) async fn add(&self, manifest: &BackupManifest) -> anyhow::Result<String> {
        let (name, json) = (manifest.name(), serde_json::to_vec(manifest)?);
        match self {
            Self::Folder(folder) => folder.write_manifest(&name, &json)?,
            Self::Bucket(bucket) => bucket.store(&name, &json).await?,
        }
        Ok(name)
    }

    /// Removes all backups but the newest `keep`, and the objects that only they need. Answers the number of backups.
    pub(super) async fn prune(&self, keep: usize) -> anyhow::Result<usize> {
        let backups = self.backups().await?;
        let (mut needed, mut removed) = (BTreeSet::new(), 0);
        for name in backups.iter().rev().take(keep) {
            needed.extend(self.manifest(Some(name)).await?.1.objects().into_keys());
        }
        // The backups first: none may lack an object.
        for name in backups.iter().rev().skip(keep) {
            match self {
                Self::Folder(folder) => folder.remove_manifest(name)?,
                Self::Bucket(bucket) => bucket.remove(name).await?,
            }
            removed += 1;
        }
        for name in self.objects().await?.into_keys().filter(|name| !needed.contains(name)) {
            match self {
                Self::Folder(folder) => folder.remove(&name)?,
                Self::Bucket(bucket) => bucket.remove(&name.to_string()).await?,
            }
        }
        Ok(removed)
    }

    /// Stores the bytes under their hash.
    pub(super) async fn store(&self, name: FileHash, bytes: Vec<u8>) -> anyhow::Result<()> {
        match self {
            Self::Folder(folder) => {
                let folder = folder.clone();
                tokio::task::spawn_blocking(move || folder.store(&name, &bytes)).await?
            }
            Self::Bucket(bucket) => {
                let found = FileHash(Sha256::digest(&bytes).into());
                if found != name {
                    bail!("{name} arrived with other bytes, whose hash is {found}");
                }
                bucket.store(&name.to_string(), &bytes).await
            }
        }
    }

    /// Begins an object whose bytes come one after the other.
    pub(super) fn begin(&self) -> anyhow::Result<NewObject> {
        match self {
            Self::Folder(folder) => folder.begin(),
            Self::Bucket(bucket) => bucket.begin(),
        }
    }

    /// Stores such an object. Errors: its bytes have another hash.
    pub(super) async fn finish(&self, object: NewObject, name: FileHash) -> anyhow::Result<()> {
        match self {
            Self::Folder(folder) => {
                let folder = folder.clone();
                tokio::task::spawn_blocking(move || folder.finish(object, &name)).await?
            }
            Self::Bucket(bucket) => bucket.finish(object, &name).await,
        }
    }

    /// The bytes of an object. Errors: it is missing or damaged.
    pub(super) async fn read(&self, object: &BackupObject) -> anyhow::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let read = self.read_pieces(object, |piece| {
            bytes.extend_from_slice(piece);
            Ok(())
        });
        read.await?;
        Ok(bytes)
    }

    /// Reads an object piece by piece. Errors: it is missing or damaged, which shows after the last piece.
    pub(super) async fn read_pieces(
        &self,
        object: &BackupObject,
        mut take: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> anyhow::Result<()> {
        let bucket = match self {
            Self::Folder(folder) => return folder.read_pieces(&object.sha256, take),
            Self::Bucket(bucket) => bucket,
        };
        let (name, mut hash) = (object.sha256.to_string(), Sha256::new());
        let read = bucket.read_pieces(&name, object.bytes, |piece| {
            hash.update(piece);
            take(piece)
        });
        read.await?.with_context(|| format!("{} lacks {name}", bucket.name()))?;
        let found = FileHash(hash.finalize().into());
        if found != object.sha256 {
            bail!("{name} in {} is damaged: its bytes have the hash {found}", bucket.name());
        }
        Ok(())
    }

    /// Takes a damaged object away, so that the next backup stores it again. Returns whether that was possible.
    pub(super) async fn put_aside(&self, name: &FileHash) -> bool {
        match self {
            Self::Folder(folder) => folder.put_aside(name),
            Self::Bucket(bucket) => bucket.remove(&name.to_string()).await.is_ok(),
        }
    }

    fn name(&self) -> String {
        match self {
            Self::Folder(folder) => folder.name(),
            Self::Bucket(bucket) => bucket.name().to_owned(),
        }
    }
}

fn in_bucket(place: &str, config: &Config) -> anyhow::Result<Box<BackupBucket>> {
    let Some(options) = bucket_options(&config.files)? else {
        bail!(
            "{IN_STORE}{place} needs the store and its key in files.s3_endpoint, files.s3_access_key and \
               files.s3_secret_key_file; `--set` or another `--config` names a store for backups alone"
        );
    };
    Ok(Box::new(BackupBucket::new(place, options)?))
}
