//! Whose backups a place has. It belongs to one cluster and to those that were restored from it: a node that starts
//! with an empty folder is another cluster, and its backups must not take the place of the real ones.

use std::collections::BTreeMap;

use anyhow::{Context, anyhow};
use madang_cluster::meta_row;
use madang_rules::meta::MetaRow;

use super::catalog::BackupCatalog;
use super::manifest::BackupManifest;
use super::target::BackupTarget;

/// Tells the backups of a cluster and of its relatives from others.
pub(super) struct BackupLineage {
    own: MetaRow,
    /// Cluster → whether it has the same origin.
    related: BTreeMap<String, bool>,
}

impl BackupLineage {
    /// For the cluster with this id and this state of META.
    pub(super) fn new(cluster: String, own: MetaRow) -> Self {
        Self { own, related: BTreeMap::from([(cluster, true)]) }
    }

    /// Whether a backup is of this cluster or of a relative. Errors: its row of META cannot be read.
    pub(super) async fn has(
        &mut self,
        target: &BackupTarget,
        backup: &BackupManifest,
    ) -> anyhow::Result<bool> {
        if let Some(is_related) = self.related.get(&backup.cluster) {
            return Ok(*is_related);
        }
        let rows = target.rows(backup.groups.first().context("the backup has no groups")?).await?;
        let is_related = self.own.has_origin_of(&meta_row(&rows)?);
        self.related.insert(backup.cluster.clone(), is_related);
        Ok(is_related)
    }

    /// Refuses a place with backups, unless one of them is known to be of this lineage.
    pub(super) async fn check(
        &mut self,
        target: &BackupTarget,
        catalog: &BackupCatalog,
    ) -> anyhow::Result<()> {
        let mut refusal = None;
        for name in catalog.backups() {
            let found = match target.read_manifest(name).await.map(|json| BackupManifest::parse(name, &json))
            {
                Ok(Ok(backup)) => self.has(target, &backup).await,
                // It brings nothing back, and while it is there nothing is pruned.
                Ok(Err(_)) => continue,
                Err(error) => Err(error),
            };
            let place = target.name();
            refusal.get_or_insert(match found {
                Ok(true) => return Ok(()),
                Ok(false) => anyhow!(
                    "{place} has the backups of another cluster, such as {name}, and this one was not restored from \
                     it. Nothing was changed\nIf this cluster began with an empty data folder by mistake, `madang \
                     restore` brings the data back. Otherwise use another folder"
                ),
                Err(error) => error.context(format!("cannot tell whether {name} in {place} belongs to this cluster")),
            });
        }
        refusal.map_or(Ok(()), Err)
    }
}
