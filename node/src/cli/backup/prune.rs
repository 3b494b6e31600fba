//! `madang backup --keep`: the only place that removes backups and objects.
//!
//! A backup goes if it is known to be of this lineage, and enough of those have higher numbers. An object goes if every
//! manifest was read, and none that stays names it. The backup that was just made always stays, and so does
//! the newest one without losses.

use std::collections::BTreeSet;

use anyhow::{Context, ensure};
use madang_model::row::FileHash;

use super::catalog::damaged_note;
use super::lineage::BackupLineage;
use super::manifest::BackupManifest;
use super::target::BackupTarget;
use crate::cli::output::note;

/// Removes all backups but `newest` and the `keep - 1` before it, and the objects that only they need. Answers the
/// number of backups.
pub(super) async fn prune(
    target: &BackupTarget,
    lineage: &mut BackupLineage,
    newest: &str,
    keep: usize,
) -> anyhow::Result<usize> {
    let catalog = target.catalog().await?;
    let backups = catalog.backups();
    ensure!(
        backups.first() == Some(&newest),
        "{} does not list the new backup as its newest one",
        target.name()
    );
    let (mut needed, mut kept, mut old) = (BTreeSet::<FileHash>::new(), 0, Vec::new());
    let mut has_whole = false;
    for name in backups {
        let backup = BackupManifest::parse(name, &target.read_manifest(name).await?)
            .with_context(|| format!("remove {name} yourself if it is of no use"))?;
        let is_whole = backup.losses().is_empty();
        match lineage.has(target, &backup).await {
            Ok(true) if kept >= keep && is_whole && !has_whole => {
                note(&format!("{name} is kept: it is the newest backup that lacks no rows\n"));
                has_whole = true;
            }
            Ok(true) if kept >= keep => {
                old.push(name);
                continue;
            }
            Ok(true) => (kept, has_whole) = (kept + 1, has_whole || is_whole),
            Ok(false) => note(&format!("{name} is kept: it belongs to another cluster\n")),
            Err(error) => note(&format!("{name} is kept: it may belong to another cluster: {error:#}\n")),
        }
        // Of a file that the cluster has lost, a damaged copy is the best that there is.
        needed.extend(backup.objects().into_keys().chain(backup.missing.iter().map(|file| file.sha256)));
    }
    // The backups first: none may lack an object.
    for name in &old {
        target.remove(name).await?;
    }
    for object in target.objects().await?.into_keys().filter(|object| !needed.contains(object)) {
        target.remove_object(&object).await?;
    }
    for object in catalog.damaged().filter(|object| !needed.contains(object)) {
        target.remove(&damaged_note(&object)).await?;
    }
    Ok(old.len())
}
