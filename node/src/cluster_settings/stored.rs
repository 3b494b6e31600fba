//! The rules of the other nodes, as a node keeps them in its data folder until META has the record.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::machine::{BEFORE_RESTORE, Declaration};
use super::strictest::strictest;
use super::values::{create_private, shared};

const FILE: &str = "cluster-settings.json";

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct StoredRules {
    pub(super) cluster: String,
    pub(super) nodes: BTreeMap<u64, Declaration>,
}

impl StoredRules {
    /// What node `me` stores of these declarations. `None`: there is nothing.
    pub(super) fn of(cluster: String, me: u64, nodes: &BTreeMap<u64, Declaration>) -> Option<Self> {
        let rules =
            |it: &Declaration| Declaration { version: it.version, rules: it.rules.clone(), others: None };
        let nodes: BTreeMap<_, _> =
            nodes.iter().filter(|(node, _)| **node != me).map(|(node, it)| (*node, rules(it))).collect();
        (!nodes.is_empty()).then_some(Self { cluster, nodes })
    }

    /// `None`: there is no such file, or it is damaged.
    pub(super) fn load(folder: &Path) -> Option<Self> {
        let read = fs::read(folder.join(FILE)).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
        if read.as_ref().is_err_and(|error| error.kind() != ErrorKind::NotFound) {
            tracing::warn!("{FILE} cannot be read: the other nodes are asked for the cluster's rules");
        }
        read.ok()
    }

    /// Removes the file that an earlier node has left in this folder.
    pub(super) fn remove(folder: &Path) {
        let _ = fs::remove_file(folder.join(FILE));
    }

    /// The declarations for this cluster. After a restore in this folder, the old nodes count as one that was removed.
    pub(super) fn for_cluster(self, cluster: &str) -> BTreeMap<u64, Declaration> {
        if self.cluster == cluster {
            return self.nodes;
        }
        let rules = shared().filter_map(|setting| {
            let values: Vec<_> = self.nodes.values().filter_map(|node| node.value(setting)).collect();
            Some((setting.key.to_owned(), strictest(setting, &values)?))
        });
        [(BEFORE_RESTORE, Declaration { rules: rules.collect(), ..Declaration::default() })].into()
    }

    /// Replaces the file in one step. Blocks.
    pub(super) fn save(&self, folder: &Path) -> io::Result<()> {
        let unfinished = folder.join(format!("{FILE}.part"));
        let mut file = create_private(&unfinished)?;
        file.write_all(&serde_json::to_vec(self)?)?;
        file.sync_all()?;
        fs::rename(unfinished, folder.join(FILE))?;
        File::open(folder)?.sync_all()
    }
}

/// Gives a recovery the newest rules that any of the old folders has of each node.
pub(crate) fn copy_stored_rules(folders: &[PathBuf], to: &Path) -> io::Result<()> {
    let all = folders.iter().filter_map(|folder| StoredRules::load(folder)).reduce(|mut all, mut other| {
        other.nodes.retain(|node, it| all.nodes.get(node).is_none_or(|known| known.version < it.version));
        all.nodes.extend(other.nodes);
        all
    });
    all.map_or(Ok(()), |all| all.save(to))
}
