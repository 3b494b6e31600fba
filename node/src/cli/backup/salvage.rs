//! Finds what a restore can take from a backup with damaged parts of rows. It reads, and writes nothing.
//!
//! A damaged group comes from the backup that has the most readable rows of it. A lost part of a full copy is a hole between
//! two known keys. A lost part of changes may have any keys, so a backup that needs it gives only its full copy.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, bail};
use madang_cluster::{meta_row, unpack_changes};
use madang_model::id::ShardId;
use madang_model::row::FileHash;
use madang_rules::reconcile::Losses;

use super::chain::BackupChain;
use super::holes::ShardHoles;
use super::manifest::{BackupManifest, BackupObject};
use super::target::BackupTarget;
use crate::cli::output::note;

/// What a restore writes.
pub(super) struct ReadableBackup {
    pub(super) name: String,
    /// The losses of its chains include those of the parts that are left out.
    pub(super) manifest: BackupManifest,
    /// An indented line for each backup or group that is not taken as it was made.
    pub(super) gaps: String,
}

/// Begins with the newest backup whose name has the text `wanted`, and uses only older ones beside it.
pub(super) async fn salvage(target: &BackupTarget, wanted: Option<&str>) -> anyhow::Result<ReadableBackup> {
    let (catalog, mut gaps) = (target.catalog().await?, String::new());
    let mut names =
        catalog.backups().into_iter().skip_while(|name| wanted.is_some_and(|wanted| !name.contains(wanted)));
    let (name, manifest) = loop {
        let Some(name) = names.next() else {
            bail!("{} has no such backup that can be read\n{gaps}", target.name())
        };
        match target.load(name).await {
            Ok(manifest) => break (name.to_owned(), manifest),
            Err(error) => gaps += &format!("  {error:#}\n"),
        }
    };
    let mut backup = ReadableBackup { name, manifest, gaps };
    backup.manifest.chains.resize_with(backup.manifest.groups.len(), BackupChain::default);
    let mut parts = PartReader { target, older: names.collect(), is_sound: BTreeMap::new() };
    for group in 0..backup.manifest.groups.len() {
        parts.salvage_group(&mut backup, group).await?;
    }
    Ok(backup)
}

/// What can be read of a group in one backup.
struct GroupCopy {
    /// `None`: the part is lost.
    full: Vec<Option<BackupObject>>,
    /// `None`: a part of them is lost.
    changes: Option<Vec<BackupObject>>,
    /// What the cluster could not read.
    losses: Losses,
}

impl GroupCopy {
    fn rows(&self) -> u64 {
        self.full.iter().flatten().chain(self.changes.iter().flatten()).filter_map(|part| part.rows).sum()
    }
}

struct PartReader<'t> {
    target: &'t BackupTarget,
    /// The names of the older backups, newest first.
    older: Vec<&'t str>,
    is_sound: BTreeMap<FileHash, bool>,
}

impl PartReader<'_> {
    /// Replaces the group in `backup` if it is damaged. META comes first, since a shard needs its map.
    async fn salvage_group(&mut self, backup: &mut ReadableBackup, group: usize) -> anyhow::Result<()> {
        let ReadableBackup { name, manifest, gaps } = backup;
        let mut best = self.copy(manifest, group).await?;
        if best.changes.is_some() && !best.full.contains(&None) {
            return Ok(());
        }
        let (mut from, mut files) = (name.as_str(), Vec::new());
        for other in self.older.clone() {
            let Ok(older) = self.target.load(other).await else { continue };
            let rows: u64 = older.parts_of(group).filter_map(|part| part.rows).sum();
            // Before a split or a restore, the group was another one.
            let is_same = older.cluster == manifest.cluster && older.groups.len() == manifest.groups.len();
            if is_same && rows > best.rows() {
                let copy = self.copy(&older, group).await?;
                if copy.rows() > best.rows() {
                    (best, from, files) = (copy, other, older.files);
                }
            }
        }
        let what = group.checked_sub(1).map_or_else(|| "META".to_owned(), |shard| format!("shard {shard}"));
        let has_holes = best.full.contains(&None);
        if has_holes {
            let Some(shard) = group.checked_sub(1) else {
                bail!(
                    "META is damaged in {name} and in all backups like it: `--at` chooses one from before a split"
                );
            };
            let losses = self.losses(manifest, &best, ShardId(u16::try_from(shard)?)).await?;
            best.losses.merge(losses);
        }
        let age = if best.changes.is_some() { "" } else { "only the last full copy in " };
        let holes = if has_holes { ", without its damaged parts" } else { "" };
        *gaps += &format!("  {what} is damaged, and is taken from {age}{from}{holes}\n");
        let known: BTreeSet<FileHash> =
            manifest.files.iter().chain(&manifest.missing).map(|file| file.sha256).collect();
        manifest.files.extend(files.into_iter().filter(|file| !known.contains(&file.sha256)));
        if let Some((full, chain)) = manifest.groups.iter_mut().zip(&mut manifest.chains).nth(group) {
            *full = best.full.into_iter().flatten().collect();
            (chain.changes, chain.losses) = (best.changes.unwrap_or_default(), best.losses);
        }
        Ok(())
    }

    async fn copy(&mut self, manifest: &BackupManifest, group: usize) -> anyhow::Result<GroupCopy> {
        let BackupChain { changes, losses, .. } = manifest.chains.get(group).cloned().unwrap_or_default();
        let mut full = Vec::new();
        for part in manifest.groups.get(group).into_iter().flatten() {
            full.push(self.can_read(part).await?.then_some(*part));
        }
        for part in &changes {
            if !self.can_read(part).await? {
                return Ok(GroupCopy { full, changes: None, losses });
            }
        }
        Ok(GroupCopy { full, changes: Some(changes), losses })
    }

    async fn can_read(&mut self, part: &BackupObject) -> anyhow::Result<bool> {
        if let Some(is_sound) = self.is_sound.get(&part.sha256) {
            return Ok(*is_sound);
        }
        let is_sound = match self.target.check(part).await {
            Ok(()) => true,
            Err(error) if error.is_damage() => {
                note(&format!("{error}\n"));
                false
            }
            Err(error) => return Err(error.into()),
        };
        self.is_sound.insert(part.sha256, is_sound);
        Ok(is_sound)
    }

    /// What the lost parts of a full copy cost.
    async fn losses(
        &self,
        manifest: &BackupManifest,
        copy: &GroupCopy,
        shard: ShardId,
    ) -> anyhow::Result<Losses> {
        let meta = self.target.rows(manifest.groups.first().context("the backup has no groups")?).await?;
        let mut holes = ShardHoles::new(meta_row(&meta)?.slots(), shard);
        for part in &copy.full {
            match part {
                Some(part) => holes.add_rows(&unpack_changes(&self.target.read(part).await?)?),
                None => holes.add_lost_part(),
            }
        }
        for part in copy.changes.iter().flatten() {
            holes.add_changes(&unpack_changes(&self.target.read(part).await?)?);
        }
        Ok(holes.losses())
    }
}
