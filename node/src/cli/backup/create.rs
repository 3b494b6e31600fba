//! `madang backup`: copies the rows and the files of a running cluster.

use std::collections::BTreeMap;

use anyhow::Context;
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use indicatif::HumanBytes;
use madang_cluster::{BackupCut, BackupStage, ClusterError, Job, Jobs, Operator, meta_row, unpack_part};
use madang_model::id::{RoomId, ShardId};
use madang_model::row::{FileHash, StoredFile, table};
use madang_service::files::read_stored;

use super::catalog::{BackupCatalog, begun_note, damaged_note};
use super::lineage::BackupLineage;
use super::manifest::{BackupManifest, BackupObject};
use super::prune::prune;
use super::target::{BackupTarget, OtherBytesArrived};
use crate::cli::losses::{OlderBackupsStay, SavedWithLosses};
use crate::cli::operator::contact::ContactFlags;
use crate::cli::operator::{self, patiently, wait};
use crate::cli::output::{CommandEnd, note, print};
use crate::cli::progress::CommandProgress;
use crate::plural::counted;

const AFTER_DAMAGE: &str = "If the damaged node is the only one, stop it and run `madang recover`, which also corrects \
                            single flipped bits: see docs/operating/damage.md";
const DAY_MS: u64 = 24 * 3_600_000;
/// How many objects are fetched at the same time.
pub(super) const OBJECTS_AT_ONCE: usize = 4;

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct BackupArgs {
    /// Folder for backups, or s3://BUCKET/FOLDER in the store of files.s3_endpoint. Later backups into the same folder
    /// are incremental
    #[arg(value_name = "FOLDER")]
    place: String,

    /// Afterwards, delete all but the newest N backups of this cluster from the folder. Incomplete ones are counted
    /// apart, and replace no complete one. Backups with data that the cluster lacks stay [default: keep all]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    keep: Option<u16>,

    /// Copy all rows again, and check the stored files, if the last full copy is this many days old. Only a full copy leaves out deleted messages. 0: now
    #[arg(long, value_name = "DAYS", default_value_t = 30)]
    full_every: u16,

    /// Read at most this many MiB of compressed rows and of files per second. 0: no limit
    #[arg(long, value_name = "MIB", default_value_t = 100)]
    mib_per_second: u32,

    #[command(flatten)]
    contact: ContactFlags,
}

/// Exits with 1 only if no backup is written, so that another try adds none. With 3, it has all but what it names.
pub(in crate::cli) fn back_up(args: BackupArgs) -> anyhow::Result<CommandEnd> {
    let (target, lock) = BackupTarget::create(&args.place, &args.contact.config()?)?;
    let mut contact = args.contact.open()?;
    wait(async {
        let node = contact.node().await?;
        let (catalog, mut known) = (target.catalog().await?, target.objects().await?);
        // A backup notes that it has begun before it stores an object. `--keep` would remove these.
        anyhow::ensure!(
            known.is_empty() || !catalog.backups().is_empty() || catalog.begun().next().is_some(),
            "{} has objects, but no backup that they could belong to: use an empty folder",
            target.name()
        );
        for damaged in catalog.damaged() {
            known.remove(&damaged);
        }
        track(&node, lock.number, BackupStage::Planned).await;
        let mut cut = patiently(async || node.begin_backup(lock.number).await).await?;
        let name = catalog.next_name(cut.at_ms);
        let mut backup = RunningBackup {
            target: &target,
            node: &node,
            by: lock.number,
            budget: BackupBudget {
                spent: Jobs::default(),
                bytes_per_second: u64::from(args.mib_per_second) << 20,
            },
            known,
            name: name.clone(),
            manifest: BackupManifest::new(&cut),
            written: 0,
            unsaved: 0,
        };
        let copied = async {
            let lineage = backup.begin(&cut, &catalog, u64::from(args.full_every) * DAY_MS).await?;
            backup.rows(&mut cut).await.map(|()| lineage)
        };
        let copied = copied.await;
        if let Err(error) = node.end_backup(&cut).await {
            tracing::debug!(%error, "the nodes keep the rows for some minutes");
        }
        let lineage = copied?;
        backup.files().await?;
        backup.end(&catalog).await?;
        print(&backup.summary())?;
        if let Some(keep) = args.keep {
            let removed = prune(&target, &lineage, &name, usize::from(keep)).await;
            let removed = removed.with_context(|| OlderBackupsStay(name.clone()))?;
            let backups = if removed == 1 { "backup was" } else { "backups were" };
            note(&format!("{removed} older {backups} removed\n"));
        }
        anyhow::ensure!(backup.manifest.is_complete(), SavedWithLosses);
        Ok(CommandEnd::Done)
    })
}

/// What to do after an error of a node. Damage cannot be passed over in META.
pub(super) fn stopped(error: ClusterError) -> anyhow::Error {
    // Nodes send their errors as text.
    if error.to_string().contains("corrupt: ") {
        anyhow::anyhow!("{error}\n{AFTER_DAMAGE}")
    } else {
        operator::stopped(error)
    }
}

/// Tells the nodes how far the backup is. Without that a later backup reads all rows.
pub(super) async fn track(node: &Operator, by: u64, stage: BackupStage) {
    if let Err(error) = node.track_backup(by, stage).await {
        tracing::debug!(%error, "the next backup may be a full copy");
    }
}

pub(super) struct RunningBackup<'b> {
    pub(super) target: &'b BackupTarget,
    pub(super) node: &'b Operator,
    /// The number of the place.
    pub(super) by: u64,
    pub(super) budget: BackupBudget,
    /// The objects that are there, and not known to be damaged.
    pub(super) known: BTreeMap<FileHash, u64>,
    pub(super) name: String,
    pub(super) manifest: BackupManifest,
    /// How many bytes were new.
    pub(super) written: u64,
    /// How many bytes of rows a run after a break would read again.
    pub(super) unsaved: u64,
}

pub(super) struct BackupBudget {
    spent: Jobs,
    bytes_per_second: u64,
}

impl BackupBudget {
    pub(super) async fn spend(&self, bytes: u64) {
        self.spent.pace(Job::Backup, bytes, self.bytes_per_second).await;
    }
}

/// The files that rows name: each with its size, a shard that names it, and the keys of these rows.
type NamedInBackup = BTreeMap<FileHash, (u64, ShardId, Vec<Bytes>)>;

impl RunningBackup<'_> {
    /// Refuses the place of another cluster, and notes in any other that this backup was begun.
    async fn begin(
        &mut self,
        cut: &BackupCut,
        catalog: &BackupCatalog,
        chain_ms_max: u64,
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
        if self.take_chains(catalog, chain_ms_max).await {
            self.save().await?;
        } else {
            self.target.note(&begun_note(&self.name)).await?;
        }
        self.forget(catalog.begun().filter(|earlier| *earlier != self.name).map(begun_note)).await;
        Ok(lineage)
    }

    /// Makes the backup count, in the place and, if nothing is missing, in the cluster.
    async fn end(&mut self, catalog: &BackupCatalog) -> anyhow::Result<()> {
        self.manifest.set_version();
        self.target.add(&self.name, &self.manifest).await?;
        let entries =
            self.manifest.chains.iter().map(|chain| chain.position.as_ref().map_or(0, |at| at.entries));
        track(self.node, self.by, BackupStage::Stored { entries: entries.collect() }).await;
        let objects = self.manifest.objects();
        let replaced = catalog.damaged().filter(|object| objects.contains_key(object));
        self.forget(replaced.map(|object| damaged_note(&object)).chain([begun_note(&self.name)])).await;
        if self.manifest.is_complete()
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

    async fn named_files(&self) -> anyhow::Result<NamedInBackup> {
        let mut named = NamedInBackup::new();
        for (shard, (full, chain)) in
            (0..).zip(self.manifest.groups.iter().zip(&self.manifest.chains).skip(1))
        {
            for (key, files) in self.files_of(full, chain).await? {
                for file in files {
                    named
                        .entry(file.hash)
                        .or_insert((file.bytes, ShardId(shard), Vec::new()))
                        .2
                        .push(key.clone());
                }
            }
        }
        Ok(named)
    }

    /// Copies those files that are not there. A full copy of a shard also reads those that are, and replaces damaged ones.
    async fn files(&mut self) -> anyhow::Result<()> {
        let named = self.named_files().await?;
        let mut progress = CommandProgress::begin("files", named.values().map(|(bytes, ..)| bytes).sum());
        let (node, target, budget, known) = (self.node, self.target, &self.budget, &self.known);
        let chains = &self.manifest.chains;
        let copies = stream::iter(&named).map(|(&sha256, &(bytes, shard, _))| async move {
            let object = BackupObject { sha256, bytes, rows: None };
            let is_known = known.get(&sha256) == Some(&bytes);
            if is_known && chains.get(usize::from(shard.0) + 1).is_some_and(|chain| chain.continued > 0) {
                return anyhow::Ok((object, CopiedFile::Known));
            }
            if is_known {
                budget.spend(bytes).await;
                if target.check(&object).await.is_ok() {
                    return Ok((object, CopiedFile::Known));
                }
            }
            let copied = copy_file(node, target, budget, shard, StoredFile { hash: sha256, bytes }).await?;
            if is_known && matches!(copied, CopiedFile::Missing(_)) {
                // Or the next backup would take it by its size.
                target.note(&damaged_note(&sha256)).await?;
            }
            Ok((object, copied))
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
                    let keys = named.get(&object.sha256).into_iter().flat_map(|(.., keys)| keys);
                    let owners: String = keys.map(|key| format!("  {}\n", owner_of(key))).collect();
                    note(&format!("the file {} is missing: {why}\n{owners}", object.sha256));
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

    fn summary(&self) -> String {
        let Self { name, manifest, .. } = self;
        let lost = match manifest.losses() {
            losses if losses.is_empty() => String::new(),
            losses => format!(
                "The backup is INCOMPLETE. The disk of a node is damaged, and rows of these could not be read:\n{losses}{AFTER_DAMAGE}\n"
            ),
        };
        let bytes = HumanBytes(manifest.objects().values().sum());
        let rows = counted(manifest.rows(), "row", "rows");
        let files = counted(manifest.files.len(), "file", "files");
        let missing = match manifest.missing.len() {
            0 => String::new(),
            missing => format!("; {} MISSING", counted(missing, "file is", "files are")),
        };
        format!(
            "{name}: {rows} and {files}, {bytes}, of which {} are new{missing}\n{lost}",
            HumanBytes(self.written)
        )
    }
}

/// Whose the row of a file or a picture is.
fn owner_of(key: &[u8]) -> String {
    let rest = key.get(1..).unwrap_or_default();
    match rest.first_chunk().filter(|_| key.first() != Some(&table::id::PICTURE)) {
        Some(room) => format!("room {}", RoomId(*room)),
        None => format!("account {}", String::from_utf8_lossy(rest)),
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
    budget: &BackupBudget,
    shard: ShardId,
    stored: StoredFile,
) -> anyhow::Result<CopiedFile> {
    let pieces = stream::try_unfold(0, |at| async move {
        if at >= stored.bytes {
            return anyhow::Ok(None);
        }
        match patiently(async || read_stored(node, shard, stored, at).await).await {
            Ok(bytes) if !bytes.is_empty() => {
                budget.spend(bytes.len() as u64).await;
                Ok(Some((bytes.clone(), at + bytes.len() as u64)))
            }
            Ok(_) => Err(FileNotGiven("it is shorter than it should be".to_owned()).into()),
            Err(error) => Err(FileNotGiven(error.to_string()).into()),
        }
    });
    match target.store(BackupObject { sha256: stored.hash, bytes: stored.bytes, rows: None }, pieces).await {
        Ok(()) => Ok(CopiedFile::New),
        Err(error) if error.is::<OtherBytesArrived>() => {
            Ok(CopiedFile::Missing(FileNotGiven("the node's copy is damaged".to_owned())))
        }
        Err(error) => error.downcast().map(CopiedFile::Missing),
    }
}
