//! `madang restore`: writes a backup into the empty data folder of a node, which then begins a new cluster.

use std::fs;
use std::path::Path;

use anyhow::{Context, anyhow, ensure};
use madang_cluster::{Restore, meta_row, unpack_changes};
use madang_rules::meta::RestoreSource;
use madang_storage::FileStore;

use super::lineage::rival_of;
use super::manifest::{BackupManifest, BackupObject, DamagedManifest};
use super::salvage::{ReadableBackup, salvage};
use super::target::{BackupObjectError, BackupTarget, ChosenBackup};
use crate::cli::losses::{CREDENTIALS_WAIT, LockoutFlag, SavedWithLosses};
use crate::cli::operator::wait;
use crate::cli::output::{CommandEnd, note, print};
use crate::cli::progress::CommandProgress;
use crate::cli::replaces::ReplacesFlag;
use crate::cli::set_aside::SetAsideFlag;
use crate::config::{Config, UsedSettings, unused_shards};
use crate::plural::counted;
use crate::serve::{data_disk, open_stores};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct RestoreArgs {
    #[command(flatten)]
    chosen: ChosenBackup,

    /// Continue even if rows in the folder are damaged. Each shard is then taken from the backup that has the most of it
    #[arg(long)]
    without_damaged_rows: bool,

    #[command(flatten)]
    lockouts: LockoutFlag,

    #[command(flatten)]
    old_data: SetAsideFlag,

    #[command(flatten)]
    old_cluster: ReplacesFlag,
}

/// Exits with 3 if the new cluster lacks anything that the old one had at the time of the backup.
pub(in crate::cli) fn restore(args: RestoreArgs) -> anyhow::Result<CommandEnd> {
    let RestoreArgs { chosen, without_damaged_rows, lockouts, old_data, old_cluster } = args;
    let loaded = chosen.settings.layers()?.load_for(UsedSettings::PeerAndStore)?;
    let (shards_set, config) = (loaded.shards_set(), loaded.config);
    let target = BackupTarget::open(&chosen.place, &config)?;
    let restored = wait(async {
        let backup = if without_damaged_rows {
            salvage(&target, chosen.at.as_deref()).await?
        } else {
            let (name, manifest) = target.manifest(chosen.at.as_deref()).await?;
            ReadableBackup { name, manifest, gaps: String::new() }
        };
        let (manifest, losses) = (&backup.manifest, backup.manifest.losses());
        let meta = target.rows(manifest.groups.first().context("the backup has no groups")?).await?;
        if chosen.at.is_none()
            && let Some(rival) = rival_of(&target, manifest, meta_row(&meta)?).await?
        {
            note(&format!(
                "two clusters have backups here, such as the real one and a copy. {} is the newest: `--at {rival}` \
                 chooses the other cluster's\n",
                backup.name
            ));
        }
        old_cluster.check(&config, &meta_row(&meta)?).await?;
        if !lockouts.accepts(&losses)? {
            return Ok(CommandEnd::Unhealthy);
        }
        old_data.carry_out(&config)?;
        let (log, state) = open_stores(&config).await?;
        let restore = old_cluster.mark(Restore::begin(log, state, &meta).await?);
        unused_shards(shards_set, restore.slots()).iter().for_each(|caution| note(&format!("{caution}\n")));
        let mut progress = CommandProgress::begin("restored", manifest.objects().values().sum());
        let mut written = 0;
        let mut count = |object: &BackupObject| {
            written += object.bytes;
            progress.add(object.bytes, written);
        };
        restore_rows(&restore, &target, manifest, &mut count).await?;
        let has_all_rows = losses.is_empty() && backup.gaps.is_empty();
        if !has_all_rows {
            restore.mend(&losses)?;
        }
        let mut missing = restore_files(&config, &target, manifest, &mut count).await?;
        missing.extend(
            manifest.missing.iter().map(|file| format!("{} was missing in the cluster", file.sha256)),
        );
        let is_whole = has_all_rows && missing.is_empty();
        let source = if is_whole {
            RestoreSource::Backup { at_ms: manifest.at_ms }
        } else {
            RestoreSource::BackupWithLosses
        };
        restore.finish(source).await?;
        drop(progress);
        print(&report(&backup, &missing, &config.node.data_dir, &old_cluster))?;
        ensure!(is_whole, SavedWithLosses);
        Ok(CommandEnd::Done)
    });
    restored.map_err(name_way_on)
}

fn name_way_on(error: anyhow::Error) -> anyhow::Error {
    if error.is::<DamagedManifest>()
        || error.downcast_ref::<BackupObjectError>().is_some_and(BackupObjectError::is_damage)
    {
        anyhow!(
            "{error}\nNothing is restored. `--without-damaged-rows` restores all that can be read, and names the rest. \
             `--at` chooses an older backup"
        )
    } else {
        error
    }
}

async fn restore_rows(
    restore: &Restore,
    target: &BackupTarget,
    manifest: &BackupManifest,
    count: &mut impl FnMut(&BackupObject),
) -> anyhow::Result<()> {
    for group in (0_u16..).take(manifest.groups.len()).skip(1) {
        let shard = restore.group(group)?;
        for part in manifest.parts_of(usize::from(group)) {
            let (mut written, mut deleted) = (Vec::new(), Vec::new());
            for (key, value) in unpack_changes(&target.read(part).await?)? {
                match value {
                    Some(value) => written.push((key, value)),
                    None => deleted.push(key),
                }
            }
            shard.write(written)?;
            shard.remove(&deleted)?;
            count(part);
        }
        shard.finish().await?;
    }
    Ok(())
}

/// Puts the uploaded files onto the node's disk. It spreads them, or moves them to the store of the settings. Returns a
/// sentence for each one that is lost.
async fn restore_files(
    config: &Config,
    target: &BackupTarget,
    manifest: &BackupManifest,
    count: &mut impl FnMut(&BackupObject),
) -> anyhow::Result<Vec<String>> {
    let files = FileStore::open(&config.node.data_dir.join("files"), data_disk(config))?;
    let (path, mut lost) = (files.scratch().join("restored"), Vec::new());
    for file in &manifest.files {
        files.check_space(file.bytes)?;
        let mut copy =
            fs::File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
        match target.read_pieces(file, |piece| std::io::Write::write_all(&mut copy, piece)).await {
            Ok(()) => {
                files.keep(&path)?;
            }
            Err(error) if error.is_damage() => lost.push(error.to_string()),
            Err(error) => return Err(error.into()),
        }
        fs::remove_file(&path).with_context(|| format!("cannot remove {}", path.display()))?;
        count(file);
    }
    Ok(lost)
}

fn report(backup: &ReadableBackup, missing: &[String], data_dir: &Path, flags: &ReplacesFlag) -> String {
    let ReadableBackup { name, manifest, gaps } = backup;
    let rows = counted(manifest.rows(), "row", "rows");
    let files = counted(manifest.files.len() + manifest.missing.len() - missing.len(), "file", "files");
    let data_dir = data_dir.display();
    let advice = if flags.trial { "" } else { " Tell the users." };
    let mut text = format!(
        "{name} is restored into {data_dir}: {rows} and {files}\n\
         Accounts are as they were then: old passwords and used recovery codes work again.{advice}\n\
         Start this node, then those that join it, with empty folders. Everybody has to log in again.\n\
         {CREDENTIALS_WAIT}"
    );
    let (losses, missing) = (manifest.losses().to_string(), missing.iter().map(|why| format!("  {why}\n")));
    let lists = [
        ("Passed over", gaps.clone()),
        ("It lacks rows of", losses),
        ("It lacks these uploaded files, whose messages stay", missing.collect()),
    ];
    let lists = lists.iter().filter(|(_, list)| !list.is_empty());
    let lists: String = lists.map(|(what, list)| format!("{what}:\n{list}")).collect();
    if !lists.is_empty() {
        text += "The new cluster is INCOMPLETE; `--at` chooses an older backup.\n";
        text += &lists;
    }
    text
}
