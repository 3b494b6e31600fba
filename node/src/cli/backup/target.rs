//! Where backups are: in a folder, or in an S3-compatible store.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use futures_util::{Stream, TryStreamExt, stream};
use madang_cluster::{BackupRow, unpack_part};
use madang_model::row::FileHash;
use sha2::{Digest, Sha256};

use super::bucket::BackupBucket;
use super::catalog::BackupCatalog;
use super::folder::{BackupFolder, FolderLock};
use super::manifest::{BackupManifest, BackupObject};
use crate::cli::output::note;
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

    /// Use the newest backup whose name contains this text, such as 2026-12-23 [default: the newest]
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

/// Why the bytes of an object were not had.
#[derive(Debug, thiserror::Error)]
pub(super) enum BackupObjectError {
    #[error("{place} lacks {name}")]
    Missing { place: String, name: FileHash },
    /// All bytes were read.
    #[error("{name} in {place} is damaged: its bytes have the hash {found}")]
    Damaged { place: String, name: FileHash, found: FileHash },
    /// This says nothing about the object.
    #[error("{name} could not be read: {why:#}")]
    Unread { name: FileHash, why: anyhow::Error },
}

impl BackupObjectError {
    /// Whether the object is lost, also to a sector that the disk cannot read. Any other error may pass, or can be mended.
    pub(super) fn is_damage(&self) -> bool {
        match self {
            Self::Missing { .. } | Self::Damaged { .. } => true,
            Self::Unread { why, .. } => {
                why.downcast_ref::<io::Error>().is_some_and(|error| error.raw_os_error() == Some(libc::EIO))
            }
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{name} arrived with other bytes, whose hash is {found}")]
pub(super) struct OtherBytesArrived {
    name: FileHash,
    found: FileHash,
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

    /// Its manifests and notes.
    pub(super) async fn catalog(&self) -> anyhow::Result<BackupCatalog> {
        Ok(BackupCatalog(match self {
            Self::Folder(folder) => folder.others()?,
            Self::Bucket(bucket) => bucket.list().await?.1,
        }))
    }

    /// The newest backup whose name has this text; `None`: the newest of all. Says so if a later one did not end.
    pub(super) async fn manifest(&self, wanted: Option<&str>) -> anyhow::Result<(String, BackupManifest)> {
        let catalog = self.catalog().await?;
        if let Some(name) = catalog.unfinished() {
            note(&format!(
                "the last backup, {name}, was interrupted or is still running: `madang backup` resumes it\n"
            ));
        }
        let backups = catalog.backups();
        let Some(name) = backups.iter().find(|name| wanted.is_none_or(|wanted| name.contains(wanted))) else {
            let wanted = wanted.map(|wanted| format!(" `{wanted}`")).unwrap_or_default();
            let all =
                if backups.is_empty() { String::new() } else { format!("; it has {}", backups.join(", ")) };
            bail!("{} has no complete backup{wanted}{all}", self.name());
        };
        if let Some(other) = catalog.dated_after(name).filter(|_| wanted.is_none()) {
            note(&format!(
                "{other}, which an older release made, has a later date: if that date is right, choose it with \
                 `--at`\n"
            ));
        }
        Ok(((*name).to_owned(), self.load(name).await?))
    }

    /// The manifest of this name.
    pub(super) async fn load(&self, name: &str) -> anyhow::Result<BackupManifest> {
        BackupManifest::parse(name, &self.read_manifest(name).await?)
    }

    /// What is in the manifest of a backup.
    pub(super) async fn read_manifest(&self, name: &str) -> anyhow::Result<Vec<u8>> {
        let bucket = match self {
            Self::Folder(folder) => return folder.read_manifest(name),
            Self::Bucket(bucket) => bucket,
        };
        let gone = || format!("{name} is gone");
        let (bytes, mut json) = (bucket.size(name).await?.with_context(gone)?, Vec::new());
        bucket
            .read_pieces(name, bytes, |piece| io::Write::write_all(&mut json, piece))
            .await?
            .with_context(gone)?;
        Ok(json)
    }

    /// Stores a manifest. Under the name of a backup, that completes the backup.
    pub(super) async fn add(&self, name: &str, manifest: &BackupManifest) -> anyhow::Result<()> {
        let json = Bytes::from(serde_json::to_vec(manifest)?);
        let (bytes, json) = (json.len() as u64, stream::iter([Ok(json)]));
        match self {
            Self::Folder(folder) => folder.store_manifest(name, json).await,
            Self::Bucket(bucket) => bucket.store(name, bytes, json).await,
        }
    }

    /// Leaves a note with this name.
    pub(super) async fn note(&self, name: &str) -> anyhow::Result<()> {
        match self {
            Self::Folder(folder) => folder.note(name),
            Self::Bucket(bucket) => bucket.store(name, 0, stream::empty()).await,
        }
    }

    /// Removes a manifest or a note.
    pub(super) async fn remove(&self, name: &str) -> anyhow::Result<()> {
        match self {
            Self::Folder(folder) => folder.remove(name),
            Self::Bucket(bucket) => bucket.remove(name).await,
        }
    }

    pub(super) async fn remove_object(&self, name: &FileHash) -> anyhow::Result<()> {
        match self {
            Self::Folder(folder) => folder.remove_object(name),
            Self::Bucket(bucket) => bucket.remove(&name.to_string()).await,
        }
    }

    /// Stores an object whose bytes come one after the other. Errors: also those of the pieces, and another hash.
    pub(super) async fn store(
        &self,
        object: BackupObject,
        pieces: impl Stream<Item = anyhow::Result<Bytes>>,
    ) -> anyhow::Result<()> {
        let pieces = with_hash(object.sha256, pieces);
        match self {
            Self::Folder(folder) => folder.store_object(&object.sha256, pieces).await,
            Self::Bucket(bucket) => bucket.store(&object.sha256.to_string(), object.bytes, pieces).await,
        }
    }

    /// The rows in these parts.
    pub(super) async fn rows(&self, parts: &[BackupObject]) -> anyhow::Result<Vec<BackupRow>> {
        let mut rows = Vec::new();
        for part in parts {
            rows.extend(unpack_part(&self.read(part).await?)?);
        }
        Ok(rows)
    }

    /// The bytes of an object.
    pub(super) async fn read(&self, object: &BackupObject) -> Result<Vec<u8>, BackupObjectError> {
        let mut bytes = Vec::new();
        self.read_pieces(object, |piece| io::Write::write_all(&mut bytes, piece)).await?;
        Ok(bytes)
    }

    /// Reads an object only to compare it with its hash.
    pub(super) async fn check(&self, object: &BackupObject) -> Result<(), BackupObjectError> {
        self.read_pieces(object, |_| Ok(())).await
    }

    /// Reads an object piece by piece. Damage shows after the last piece.
    pub(super) async fn read_pieces(
        &self,
        object: &BackupObject,
        mut take: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> Result<(), BackupObjectError> {
        let (name, mut hash) = (object.sha256, Sha256::new());
        let take = |piece: &[u8]| {
            hash.update(piece);
            // Not to be taken for an error of the place.
            take(piece).map_err(io::Error::other)
        };
        let read = match self {
            Self::Folder(folder) => folder.read_pieces(&name, take),
            Self::Bucket(bucket) => bucket.read_pieces(&name.to_string(), object.bytes, take).await,
        };
        let found = FileHash(hash.finalize().into());
        match read {
            Ok(Some(())) if found == name => Ok(()),
            Ok(Some(())) => Err(BackupObjectError::Damaged { place: self.name(), name, found }),
            Ok(None) => Err(BackupObjectError::Missing { place: self.name(), name }),
            Err(why) => Err(BackupObjectError::Unread { name, why }),
        }
    }

    /// What the place is called.
    pub(super) fn name(&self) -> String {
        match self {
            Self::Folder(folder) => folder.name(),
            Self::Bucket(bucket) => bucket.name().to_owned(),
        }
    }
}

/// The same pieces, and an error after them if they have another hash.
fn with_hash(
    name: FileHash,
    pieces: impl Stream<Item = anyhow::Result<Bytes>>,
) -> impl Stream<Item = anyhow::Result<Bytes>> {
    stream::try_unfold((Box::pin(pieces), Sha256::new()), move |(mut pieces, mut hash)| async move {
        let Some(piece) = pieces.try_next().await? else {
            let found = FileHash(hash.finalize().into());
            ensure!(found == name, OtherBytesArrived { name, found });
            return Ok(None);
        };
        hash.update(&piece);
        Ok(Some((piece, (pieces, hash))))
    })
}

fn in_bucket(place: &str, config: &Config) -> anyhow::Result<Box<BackupBucket>> {
    let Some(options) = bucket_options(&config.files)? else {
        bail!(
            "{IN_STORE}{place} needs the store and its key in files.s3_endpoint, files.s3_access_key and \
             files.s3_secret_key_file; `--set` or another `--config` can set a separate store for backups"
        );
    };
    Ok(Box::new(BackupBucket::new(place, options)?))
}
