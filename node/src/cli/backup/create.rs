//! `madang backup`: copies the rows and the files of a running cluster.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::Context;
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use indicatif::HumanBytes;
use madang_cluster::{
    BackupCut, BackupPart, Operator, meta_row, stored_files, too_old_for_backups, unpack_part,
};
use madang_model::Since;
use madang_model::id::ShardId;
use madang_model::row::{FileHash, StoredFile, table};
use madang_service::files::read_stored;

use super::catalog::{BackupCatalog, begun_note, damaged_note};
use super::lineage::BackupLineage;
use super::manifest::{BackupManifest, BackupObject};
use super::progress::BackupProgress;
use super::prune::prune;
use super::target::BackupTarget;
use crate::cli::operator::contact::{ContactError, ContactFlags};
use crate::cli::operator::{patiently, stopped, wait};
use crate::cli::output::{CommandEnd, note, print};

/// How often the nodes hear that the backup goes on. They keep the rows for five minutes.
const KEPT_EVERY: Duration = Duration::from_secs(60);
/// How many objects are fetched at the same time.
const OBJECTS_AT_ONCE: usize = 4;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct BackupArgs {
    /// Folder for backups, or s3://BUCKET/FOLDER in the store of files.s3_endpoint. Later backups into the same folder
    /// are incremental
    #[arg(value_name = "FOLDER")]
    place: String,

    /// Afterwards, delete all but the newest N backups of this cluster from the folder [default: keep all]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    keep: Option<u16>,

    #[command(flatten)]
    contact: ContactFlags,
}

/// Exits with 1 if files were missing; everything else is in the backup then.
pub(in crate::cli) fn back_up(args: BackupArgs) -> anyhow::Result<CommandEnd> {
    let (target, lock) = BackupTarget::create(&args.place, &args.contact.config()?)?;
    let mut contact = args.contact.open()?;
    wait(async {
        let node = contact.node().await.map_err(name_first_release)?;
        let (catalog, mut known) = (target.catalog().await?, target.objects().await?);
        for damaged in catalog.damaged() {
            known.remove(&damaged);
        }
        let cut = patiently(async || node.begin_backup(lock.number).await).await?;
        let (name, manifest) = (catalog.next_name(cut.at_ms), BackupManifest::new(&cut));
        let mut backup =
            RunningBackup { target: &target, node: &node, known, manifest, written: 0, kept: Instant::now() };
        let copied = async {
            let lineage = backup.begin(&cut, &catalog, &name).await?;
            anyhow::Ok((lineage, backup.rows(&cut).await?))
        };
        let copied = copied.await;
        if let Err(error) = node.end_backup(&cut).await {
            tracing::debug!(%error, "the nodes keep the rows for some minutes");
        }
        let (mut lineage, files) = copied?;
        backup.files(files).await?;
        backup.end(&catalog, &name).await?;
        print(&backup.summary(&name))?;
        if let Some(keep) = args.keep {
            let removed = prune(&target, &mut lineage, &name, usize::from(keep)).await;
            let removed = removed
                .with_context(|| format!("{name} is complete, but older backups could not be removed"))?;
            note(&format!("{removed} older backups were removed\n"));
        }
        Ok(if backup.manifest.missing.is_empty() { CommandEnd::Done } else { CommandEnd::Unhealthy })
    })
}

/// Only release 0.1.0 does not know the request by which a node is found.
fn name_first_release(error: ContactError) -> anyhow::Error {
    match error {
        ContactError::Unavailable { address, why } if why == madang_cluster::OLDER_RELEASE => {
            too_old_for_backups(&format!("the node at {address}"), Some(1)).into()
        }
        other => other.into(),
    }
}

struct RunningBackup<'b> {
    target: &'b BackupTarget,
    node: &'b Operator,
    /// The objects that are there, and not known to be damaged.
    known: BTreeMap<FileHash, u64>,
    manifest: BackupManifest,
    /// How many bytes were new.
    written: u64,
    kept: Instant,
}

/// The files that rows name, each with a shard that does.
type NamedInBackup = BTreeMap<FileHash, (u64, ShardId)>;

impl RunningBackup<'_> {
    /// Refuses the place of another cluster, and notes in any other that this backup was begun.
    async fn begin(
        &self,
        cut: &BackupCut,
        catalog: &BackupCatalog,
        name: &str,
    ) -> anyhow::Result<BackupLineage> {
        let (node, mut rows) = (self.node, Vec::new());
        for part in
            patiently(async || node.backup_parts(cut, 0, Bytes::new()).await).await.map_err(stopped)?
        {
            let packed = patiently(async || node.backup_part(cut, 0, &part).await).await.map_err(stopped)?;
            rows.extend(unpack_part(&packed)?);
        }
        let mut lineage = BackupLineage::new(cut.cluster.clone(), meta_row(&rows)?);
        lineage.check(self.target, catalog).await?;
        self.target.note(&begun_note(name)).await?;
        self.forget(catalog.begun().filter(|earlier| *earlier != name).map(begun_note)).await;
        Ok(lineage)
    }

    /// Makes the backup count, in the place and, if no file is missing, in the cluster.
    async fn end(&self, catalog: &BackupCatalog, name: &str) -> anyhow::Result<()> {
        self.target.add(name, &self.manifest).await?;
        let objects = self.manifest.objects();
        let replaced = catalog.damaged().filter(|object| objects.contains_key(object));
        self.forget(replaced.map(|object| damaged_note(&object)).chain([begun_note(name)])).await;
        if self.manifest.missing.is_empty()
            && Since::BackupTimes.is_in(self.manifest.format)
            && let Err(error) = patiently(async || self.node.note_backup().await).await
        {
            note(&format!("the backup is complete, but `madang status` may not show it: {error}\n"));
        }
        Ok(())
    }

    /// Removes notes that are out of date. They do no harm, and the key to a store may lack the right to remove.
    async fn forget(&self, notes: impl Iterator<Item = String>) {
        for name in notes {
            if self.target.remove(&name).await.is_err() {
                return;
            }
        }
    }

    /// Copies the rows of all groups. Answers the files that they name.
    async fn rows(&mut self, cut: &BackupCut) -> anyhow::Result<NamedInBackup> {
        let mut files = NamedInBackup::new();
        let mut progress = BackupProgress::begin("rows", cut.nodes.len() as u64);
        for group in (0_u16..).take(cut.nodes.len()) {
            let (mut objects, mut after) = (Vec::new(), Bytes::new());
            loop {
                let parts = patiently(async || self.node.backup_parts(cut, group, after.clone()).await)
                    .await
                    .map_err(stopped)?;
                let Some(last) = parts.last() else { break };
                let next = last.last_key.clone();
                self.store(cut, group, &parts).await?;
                let shard = ShardId(group.saturating_sub(1));
                for stored in self.named_in(&parts, &after).await? {
                    files.insert(stored.hash, (stored.bytes, shard));
                }
                objects.extend(parts.into_iter().map(|part| {
                    let BackupPart { name, rows, bytes, .. } = part;
                    BackupObject { sha256: name, bytes, rows: Some(rows) }
                }));
                after = next;
                progress.add(0, self.written);
                if self.kept.elapsed() >= KEPT_EVERY {
                    patiently(async || self.node.keep_backup(cut).await).await.map_err(stopped)?;
                    self.kept = Instant::now();
                }
            }
            self.manifest.groups.push(objects);
            progress.add(1, self.written);
        }
        Ok(files)
    }

    /// Stores those parts that are not there.
    async fn store(&mut self, cut: &BackupCut, group: u16, parts: &[BackupPart]) -> anyhow::Result<()> {
        let new: Vec<&BackupPart> =
            parts.iter().filter(|part| self.known.get(&part.name) != Some(&part.bytes)).collect();
        let (node, target) = (self.node, self.target);
        let stored = stream::iter(new.clone()).map(|part| async move {
            let bytes =
                patiently(async || node.backup_part(cut, group, part).await).await.map_err(stopped)?;
            let object = BackupObject { sha256: part.name, bytes: part.bytes, rows: None };
            target.store(object, stream::iter([Ok(Bytes::from(bytes))])).await
        });
        stored.buffer_unordered(OBJECTS_AT_ONCE).try_collect::<()>().await?;
        for part in new {
            self.known.insert(part.name, part.bytes);
            self.written += part.bytes;
        }
        Ok(())
    }

    /// The files that these parts name. `before` is the key before them.
    async fn named_in(&self, parts: &[BackupPart], before: &[u8]) -> anyhow::Result<Vec<StoredFile>> {
        let (mut found, mut first) = (Vec::new(), before.first().copied().unwrap_or(0));
        for part in parts {
            let last = part.last_key.first().copied().unwrap_or(u8::MAX);
            if [table::id::FILE, table::id::PICTURE, table::id::ROOM_PICTURE]
                .iter()
                .any(|table| (first..=last).contains(table))
            {
                let object = BackupObject { sha256: part.name, bytes: part.bytes, rows: None };
                found.extend(stored_files(&self.target.rows(&[object]).await?)?);
            }
            first = last;
        }
        Ok(found)
    }

    /// Copies those files that are not there.
    async fn files(&mut self, named: NamedInBackup) -> anyhow::Result<()> {
        let mut progress = BackupProgress::begin("files", named.values().map(|(bytes, _)| bytes).sum());
        let (node, target, known) = (self.node, self.target, &self.known);
        let copies = stream::iter(named).map(|(sha256, (bytes, shard))| async move {
            let object = BackupObject { sha256, bytes, rows: None };
            if known.get(&sha256) == Some(&bytes) {
                return anyhow::Ok((object, CopiedFile::Known));
            }
            Ok((object, copy_file(node, target, shard, StoredFile { hash: sha256, bytes }).await?))
        });
        let mut copies = std::pin::pin!(copies.buffer_unordered(OBJECTS_AT_ONCE));
        let (mut files, mut missing) = (Vec::new(), Vec::new());
        while let Some((object, copied)) = copies.try_next().await? {
            match copied {
                CopiedFile::Known => files.push(object),
                CopiedFile::New => {
                    self.written += object.bytes;
                    files.push(object);
                }
                CopiedFile::Missing(why) => {
                    note(&format!("the file {} is missing: {why}\n", object.sha256));
                    missing.push(object);
                }
            }
            progress.add(object.bytes, self.written);
        }
        files.sort_by_key(|file| file.sha256);
        missing.sort_by_key(|file| file.sha256);
        (self.manifest.files, self.manifest.missing) = (files, missing);
        Ok(())
    }

    fn summary(&self, name: &str) -> String {
        let manifest = &self.manifest;
        let bytes = HumanBytes(manifest.objects().values().sum());
        let (rows, files, missing) = (manifest.rows(), manifest.files.len(), manifest.missing.len());
        let missing = if missing == 0 { String::new() } else { format!("; {missing} files are MISSING") };
        format!(
            "{name}: {rows} rows and {files} files, {bytes}, of which {} are new{missing}\n",
            HumanBytes(self.written)
        )
    }
}

enum CopiedFile {
    /// It is there already.
    Known,
    New,
    Missing(FileNotGiven),
}

/// No node has given a file, for this reason.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct FileNotGiven(String);

async fn copy_file(
    node: &Operator,
    target: &BackupTarget,
    shard: ShardId,
    stored: StoredFile,
) -> anyhow::Result<CopiedFile> {
    let pieces = stream::try_unfold(0, |at| async move {
        if at >= stored.bytes {
            return anyhow::Ok(None);
        }
        match patiently(async || read_stored(node, shard, stored, at).await).await {
            Ok(bytes) if !bytes.is_empty() => Ok(Some((bytes.clone(), at + bytes.len() as u64))),
            Ok(_) => Err(FileNotGiven("it is shorter than it should be".to_owned()).into()),
            Err(error) => Err(FileNotGiven(error.to_string()).into()),
        }
    });
    match target.store(BackupObject { sha256: stored.hash, bytes: stored.bytes, rows: None }, pieces).await {
        Ok(()) => Ok(CopiedFile::New),
        Err(error) => error.downcast().map(CopiedFile::Missing),
    }
}
