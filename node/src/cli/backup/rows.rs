//! Copies the rows of all groups, as far as the place lacks them.
//!
//! A run begins with the chains of the newest backup, and saves its manifest now and then in the note that it was begun. A run
//! after a break begins with the chains in that note instead, and the nodes bring them up to its own moment in the same way.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use madang_cluster::{
    BackupChange, BackupContent, BackupCut, BackupPart, BackupStage, BackupStep, ClusterError, stored_files,
    unpack_changes,
};
use madang_model::row::{StoredFile, table};

use super::catalog::{BackupCatalog, begun_note, damaged_note};
use super::chain::BackupChain;
use super::create::{OBJECTS_AT_ONCE, RunningBackup, stopped, track};
use super::manifest::{BackupManifest, BackupObject};
use super::target::BackupObjectError;
use crate::cli::operator::patiently;
use crate::cli::output::note;
use crate::cli::progress::CommandProgress;

/// How often the nodes hear that the backup goes on. They keep the rows for five minutes.
const KEPT_EVERY: Duration = Duration::from_secs(60);
/// The manifest is saved after so many bytes for each part that it lists, which is 50 times its own size.
const SAVED_AFTER_BYTES_PER_PART: u64 = 5_000;
const SAVED_AFTER_BYTES_MIN: u64 = 256 << 10;
/// How often a new moment is marked, while a node with damaged rows hands its shards over.
const DAMAGE_TRIES: u32 = 30;
const DAMAGE_PAUSE: Duration = Duration::from_secs(2);
const FILE_TABLES: [u8; 3] = [table::id::FILE, table::id::PICTURE, table::id::ROOM_PICTURE];

/// What becomes of rows that a leader cannot read, while another node has them too.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OnDamage {
    Stop,
    PassOver,
}

#[derive(Debug, thiserror::Error)]
#[error("the leader of a shard has damaged rows")]
struct LeaderDamaged;

impl RunningBackup<'_> {
    /// Takes over the chains that can be continued. Returns whether they are those of an interrupted run.
    pub(super) async fn take_chains(&mut self, catalog: &BackupCatalog, age_ms_max: u64) -> bool {
        let interrupted = catalog.unfinished().map(begun_note);
        for name in interrupted.as_deref().into_iter().chain(catalog.backups()) {
            let earlier = self.target.load(name).await;
            let Some(earlier) = earlier.ok().filter(|earlier| earlier.cluster == self.manifest.cluster)
            else {
                continue;
            };
            let is_there = |part: &BackupObject| self.known.get(&part.sha256) == Some(&part.bytes);
            let chains = earlier.groups.into_iter().zip(earlier.chains).map(|(full, chain)| {
                if chain.goes_on(&full, self.manifest.at_ms, age_ms_max)
                    && full.iter().chain(&chain.changes).all(is_there)
                {
                    (full, BackupChain { continued: chain.continued + 1, ..chain })
                } else {
                    Default::default()
                }
            });
            (self.manifest.groups, self.manifest.chains) = chains.unzip();
            return interrupted.as_deref() == Some(name);
        }
        false
    }

    /// Copies the rows of `cut`. If some are damaged, it goes on with a later cut in which another replica leads.
    pub(super) async fn rows(&mut self, cut: &mut BackupCut) -> anyhow::Result<()> {
        let mut copied = self.groups(cut, OnDamage::Stop).await;
        if copied.as_ref().is_err_and(anyhow::Error::is::<LeaderDamaged>) {
            note(&format!("{LeaderDamaged}: waiting for another replica to lead\n"));
            for left in (0..DAMAGE_TRIES).rev() {
                let _ = self.node.end_backup(cut).await;
                tokio::time::sleep(DAMAGE_PAUSE).await;
                // Any error may pass now: the damaged node restarts.
                copied =
                    self.groups_anew(cut, if left == 0 { OnDamage::PassOver } else { OnDamage::Stop }).await;
                if copied.is_ok() {
                    break;
                }
            }
        }
        if copied.is_err() && self.unsaved > 0 {
            let _ = self.save().await;
        }
        copied
    }

    /// Saves how far the run is.
    pub(super) async fn save(&mut self) -> anyhow::Result<()> {
        self.unsaved = 0;
        self.target.add(&begun_note(&self.name), &self.manifest).await
    }

    /// The files that the rows of a group name, by the keys of these rows.
    pub(super) async fn files_of(
        &self,
        full: &[BackupObject],
        chain: &BackupChain,
    ) -> anyhow::Result<BTreeMap<Bytes, Vec<StoredFile>>> {
        let mut files = BTreeMap::new();
        for part in chain.with_files(full) {
            for (key, value) in self.file_rows(part).await? {
                let row = value.map(|value| (key.clone(), value));
                files.insert(key, stored_files(row.as_slice())?);
            }
        }
        Ok(files)
    }

    async fn groups_anew(&mut self, cut: &mut BackupCut, on_damage: OnDamage) -> anyhow::Result<()> {
        *cut = patiently(async || self.node.begin_backup(self.by).await).await?;
        anyhow::ensure!(cut.cluster == self.manifest.cluster, "the node belongs to another cluster now");
        (self.manifest.at_ms, self.manifest.format) = (cut.at_ms, cut.format);
        // Only the cut that met the damage could name its rooms.
        for chain in self.manifest.chains.iter_mut().filter(|chain| !chain.losses.is_empty()) {
            chain.position = None;
        }
        self.groups(cut, on_damage).await
    }

    async fn groups(&mut self, cut: &BackupCut, on_damage: OnDamage) -> anyhow::Result<()> {
        track(self.node, self.by, BackupStage::Marked { cut: cut.id }).await;
        self.manifest.groups.resize_with(cut.nodes.len(), Vec::new);
        self.manifest.chains.resize_with(cut.nodes.len(), BackupChain::default);
        let shards = cut.nodes.len().saturating_sub(1) as u64;
        let (mut progress, mut kept) =
            (CommandProgress::begin("rows", shards * BackupStep::WHOLE), Instant::now());
        for group in (0_u16..).take(cut.nodes.len()) {
            let (mut after, mut done, mut is_last) = (Bytes::new(), 0, false);
            while !is_last {
                let step = patiently(async || self.step(cut, group).await).await.map_err(stopped)?;
                if !step.losses.is_empty() && step.has_other_replica && on_damage == OnDamage::Stop {
                    return Err(LeaderDamaged.into());
                }
                self.store(cut, group, &step.parts).await?;
                let (now, bytes) = (step.progress(done), step.parts.iter().map(|part| part.bytes).sum());
                progress.add(if group == 0 { 0 } else { now - done }, self.written);
                (done, is_last) = (now, step.is_last);
                self.add(group, step, &mut after).await?;
                self.unsaved += bytes;
                if self.unsaved
                    >= SAVED_AFTER_BYTES_MIN.max(self.manifest.part_count() * SAVED_AFTER_BYTES_PER_PART)
                {
                    self.save().await?;
                }
                self.budget.spend(bytes).await;
                if kept.elapsed() >= KEPT_EVERY {
                    patiently(async || self.node.keep_backup(cut).await).await.map_err(stopped)?;
                    kept = Instant::now();
                }
            }
        }
        Ok(())
    }

    /// What the group's chain needs next.
    async fn step(&self, cut: &BackupCut, group: u16) -> Result<BackupStep, ClusterError> {
        let from = self.manifest.chains.get(usize::from(group)).and_then(|chain| chain.position.clone());
        self.node.backup_step(cut, group, from).await
    }

    /// Stores those parts that are not there, or do not have their bytes any more.
    async fn store(&mut self, cut: &BackupCut, group: u16, parts: &[BackupPart]) -> anyhow::Result<()> {
        let (node, target, known) = (self.node, self.target, &self.known);
        let stored = stream::iter(parts).map(|part| async move {
            if known.get(&part.name) == Some(&part.bytes) && target.check(&object_of(part)).await.is_ok() {
                return anyhow::Ok(None);
            }
            let bytes =
                patiently(async || node.backup_part(cut, group, part).await).await.map_err(stopped)?;
            target.store(object_of(part), stream::iter([Ok(Bytes::from(bytes))])).await?;
            Ok(Some(part))
        });
        let stored: Vec<Option<&BackupPart>> = stored.buffer_unordered(OBJECTS_AT_ONCE).try_collect().await?;
        for part in stored.into_iter().flatten() {
            self.known.insert(part.name, part.bytes);
            self.written += part.bytes;
        }
        Ok(())
    }

    /// Adds a step whose parts are stored to its chain, wholly or not at all. `after` is the last key of the full copy that
    /// this run has seen.
    async fn add(&mut self, group: u16, step: BackupStep, after: &mut Bytes) -> anyhow::Result<()> {
        let mut before =
            if step.content == BackupContent::FurtherRows { after.clone() } else { Bytes::new() };
        let mut with_files = Vec::new();
        for (index, part) in step.parts.iter().enumerate() {
            let tables =
                before.first().copied().unwrap_or(0)..=part.last_key.first().copied().unwrap_or(u8::MAX);
            if FILE_TABLES.iter().any(|table| tables.contains(table))
                && !self.file_rows(&object_of(part)).await?.is_empty()
            {
                with_files.push(index);
            }
            before = part.last_key.clone();
        }
        let BackupManifest { groups, chains, at_ms, .. } = &mut self.manifest;
        let Some((full, chain)) = groups.iter_mut().zip(chains).nth(usize::from(group)) else {
            anyhow::bail!("the backup has no group {group}");
        };
        if step.content == BackupContent::FirstRows {
            (*full, *chain) = (Vec::new(), BackupChain { full_ms: *at_ms, ..BackupChain::default() });
        }
        let (parts, indexes) = if step.content == BackupContent::Changes {
            (&mut chain.changes, &mut chain.changes_with_files)
        } else {
            *after = before;
            (full, &mut chain.rows_with_files)
        };
        indexes.extend(with_files.into_iter().map(|index| parts.len() + index));
        parts.extend(step.parts.iter().map(object_of));
        chain.position = step.position;
        chain.losses.merge(step.losses);
        Ok(())
    }

    async fn file_rows(&self, part: &BackupObject) -> anyhow::Result<Vec<BackupChange>> {
        let packed = self.target.read(part).await;
        if let Err(error @ BackupObjectError::Damaged { name, .. }) = &packed {
            self.target.note(&damaged_note(name)).await?;
            anyhow::bail!("{error}\nRun the same command again to store its rows anew");
        }
        let mut rows = unpack_changes(&packed?)?;
        rows.retain(|(key, _)| key.first().is_some_and(|table| FILE_TABLES.contains(table)));
        Ok(rows)
    }
}

fn object_of(part: &BackupPart) -> BackupObject {
    BackupObject { sha256: part.name, bytes: part.bytes, rows: Some(part.rows) }
}
