//! `madang restore`: writes a backup into the empty data folder of a node, which then begins a new cluster.

use std::fs;
use std::path::Path;

use anyhow::Context;
use madang_cluster::{Restore, meta_row, unpack_changes};
use madang_storage::FileStore;

use super::manifest::{BackupManifest, BackupObject};
use super::progress::BackupProgress;
use super::target::{BackupTarget, ChosenBackup};
use crate::cli::losses::SavedWithLosses;
use crate::cli::operator::wait;
use crate::cli::output::{CommandEnd, note, print};
use crate::cli::replaces::ReplacesFlag;
use crate::cli::set_aside::SetAsideFlag;
use crate::config::{Config, unused_shards};
use crate::plural::counted;
use crate::serve::{data_disk, open_stores};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct RestoreArgs {
    #[command(flatten)]
    chosen: ChosenBackup,

    #[command(flatten)]
    old_data: SetAsideFlag,

    #[command(flatten)]
    old_cluster: ReplacesFlag,
}

pub(in crate::cli) fn restore(
    RestoreArgs { chosen, old_data, old_cluster }: RestoreArgs,
) -> anyhow::Result<CommandEnd> {
    let loaded = chosen.settings.layers()?.load()?;
    let (shards_set, config) = (loaded.shards_set(), loaded.config);
    let target = BackupTarget::open(&chosen.place, &config)?;
    wait(async {
        let (name, manifest) = target.manifest(chosen.at.as_deref()).await?;
        let (meta, shards) = manifest.groups.split_first().context("the backup has no groups")?;
        let meta = target.rows(meta).await?;
        old_cluster.check(&config, &meta_row(&meta)?).await?;
        old_data.carry_out(&config)?;
        let (log, state) = open_stores(&config).await?;
        let restore = Restore::begin(log, state, &meta).await?.replacing(old_cluster.replaces);
        unused_shards(shards_set, restore.slots()).iter().for_each(|caution| note(&format!("{caution}\n")));
        let mut progress = BackupProgress::begin("restored", manifest.objects().values().sum());
        let mut written = 0;
        let mut count = |object: &BackupObject| {
            written += object.bytes;
            progress.add(object.bytes, written);
        };
        for group in (1_u16..).take(shards.len()) {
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
        let losses = manifest.losses();
        if !losses.is_empty() {
            restore.mend(&losses)?;
        }
        restore_files(&config, &target, &manifest, &mut count).await?;
        restore.finish().await?;
        drop(progress);
        print(&report(&name, &manifest, &config.node.data_dir))?;
        if losses.is_empty() {
            return Ok(CommandEnd::Done);
        }
        print(&format!(
            "The backup is INCOMPLETE; `--at` chooses an older one. It lacks rows of:\n{losses}\
             Back the new cluster up into a new folder: here `--keep` would delete the backups that have these rows\n"
        ))?;
        Err(SavedWithLosses.into())
    })
}

/// Puts the uploaded files onto the node's disk. It spreads them, or moves them to the store of the settings.
async fn restore_files(
    config: &Config,
    target: &BackupTarget,
    manifest: &BackupManifest,
    count: &mut impl FnMut(&BackupObject),
) -> anyhow::Result<()> {
    let files = FileStore::open(&config.node.data_dir.join("files"), data_disk(config))?;
    let path = files.scratch().join("restored");
    for file in &manifest.files {
        files.check_space(file.bytes)?;
        let mut copy =
            fs::File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
        target.read_pieces(file, |piece| std::io::Write::write_all(&mut copy, piece)).await?;
        files.keep(&path)?;
        fs::remove_file(&path).with_context(|| format!("cannot remove {}", path.display()))?;
        count(file);
    }
    Ok(())
}

fn report(name: &str, manifest: &BackupManifest, data_dir: &Path) -> String {
    let rows = counted(manifest.rows(), "row", "rows");
    let files = counted(manifest.files.len(), "file", "files");
    let data_dir = data_dir.display();
    format!(
        "{name} is restored into {data_dir}: {rows} and {files}\n\
         Accounts are as they were then: old passwords and used recovery codes work again, and so do server keys that \
         were revoked since. Tell the users, and revoke those keys again.\n\
         Start this node, then those that join it, with empty folders. Everybody has to log in again.\n"
    )
}
