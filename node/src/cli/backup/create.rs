//! `madang backup`: copies the rows and the files of a running cluster.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use indicatif::HumanBytes;
use madang_cluster::{BackupCut, BackupPart, Operator, stored_files, unpack_part};
use madang_model::id::ShardId;
use madang_model::row::{FileHash, StoredFile, table};
use madang_service::files::read_stored;

use super::manifest::{BackupManifest, BackupObject};
use super::progress::BackupProgress;
use super::target::BackupTarget;
use crate::cli::operator::contact::ContactFlags;
use crate::cli::operator::{patiently, stopped, wait};
use crate::cli::output::{CommandEnd, note, print};

/// How often the nodes hear that the backup goes on. They keep the rows for five minutes.
const KEPT_EVERY: Duration = Duration::from_secs(60);
/// How many objects are fetched at the same time.
const OBJECTS_AT_ONCE: usize = 4;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct BackupArgs {
    /// Folder for backups, or s3://BUCKET/FOLDER in the store of files.s3_endpoint; the next backup into it stores only
    /// what is new
    #[arg(value_name = "FOLDER")]
    place: String,

    /// Then remove all backups in the folder but the newest N [default: all stay]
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
        let node = contact.node().await?;
        let known = target.objects().await?;
        let cut = patiently(async || node.begin_backup(lock.number).await).await.map_err(stopped)?;
        let mut backup = RunningBackup {
            target: &target,
            node: &node,
            known,
            manifest: BackupManifest::new(&cut),
            written: 0,
            kept: Instant::now(),
        };
        let copied = backup.rows(&cut).await;
        let ended = node.end_backup(&cut).await;
        let files = copied?;
        if let Err(error) = ended {
            tracing::debug!(%error, "the nodes keep the rows for some minutes");
        }
        backup.files(files).await?;
        let name = target.add(&backup.manifest).await?;
        print(&backup.summary(&name))?;
        if let Some(keep) = args.keep {
            let removed = target.prune(usize::from(keep)).await?;
            note(&format!("{removed} older backups were removed\n"));
        }
        Ok(if backup.manifest.missing.is_empty() { CommandEnd::Done } else { CommandEnd::Unhealthy })
    })
}

struct RunningBackup<'b> {
    target: &'b BackupTarget,
    node: &'b Operator,
    /// The objects that are there.
    known: BTreeMap<FileHash, u64>,
    manifest: BackupManifest,
    /// How many bytes were new.
    written: u64,
    kept: Instant,
}

/// The files that rows name, each with a shard that does.
type NamedInBackup = BTreeMap<FileHash, (u64, ShardId)>;

impl RunningBackup<'_> {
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
            target.store(part.name, bytes).await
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
            if [table::FILE, table::PICTURE].iter().any(|table| (first..=last).contains(table)) {
                let object = BackupObject { sha256: part.name, bytes: part.bytes, rows: None };
                found.extend(stored_files(&unpack_part(&self.target.read(&object).await?)?)?);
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
    /// No node has it, for this reason.
    Missing(String),
}

async fn copy_file(
    node: &Operator,
    target: &BackupTarget,
    shard: ShardId,
    stored: StoredFile,
) -> anyhow::Result<CopiedFile> {
    let mut object = target.begin()?;
    while object.bytes() < stored.bytes {
        let at = object.bytes();
        match patiently(async || read_stored(node, shard, stored, at).await).await {
            Ok(bytes) if !bytes.is_empty() => object.write(&bytes)?,
            Ok(_) => return Ok(CopiedFile::Missing("it is shorter than it should be".to_owned())),
            Err(error) => return Ok(CopiedFile::Missing(error.to_string())),
        }
    }
    target.finish(object, stored.hash).await?;
    Ok(CopiedFile::New)
}
