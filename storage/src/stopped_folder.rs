//! Opens the folder of a node that does not run, for a recovery. Unlike a start, it takes what a damaged store has before
//! the damage, and creates nothing.

use std::path::{Path, PathBuf};

use madang_model::StorageError;

use crate::log::{LogOptions, LogStore};
use crate::state::{StateOptions, StateStore};

/// The stores of a stopped node.
#[derive(Debug)]
pub struct StoppedFolder {
    /// The data folder.
    pub path: PathBuf,
    /// `None`: nothing of it can be read.
    pub log: Option<LogStore>,
    /// `None`: nothing of it can be read.
    pub state: Option<StateStore>,
    /// What is damaged and what that costs, in sentences. If there is any, the stores may lack what the node acknowledged.
    pub damage: Vec<String>,
}

impl StoppedFolder {
    /// Opens what can be read. Errors: `Locked` while the node runs, `Unsupported`, and `Io` that is no damage, such as a
    /// missing permission.
    pub fn open(path: &Path, log: &LogOptions, state: &StateOptions) -> Result<Self, StorageError> {
        let mut damage = Vec::new();
        let log = open_store(
            &path.join("log"),
            (|path| LogStore::open(path, log), |path| LogStore::open_before_damage(path, log)),
            ["The log is used up to the damage", "Only the rows of the last checkpoint are used"],
            &mut damage,
        )?;
        let state = open_store(
            &path.join("state"),
            (|path| StateStore::open(path, state), |path| StateStore::open_before_damage(path, state)),
            [
                "Only older rows are used, if there are any, and the log as far as it follows them",
                "The folder is left out",
            ],
            &mut damage,
        )?;
        Ok(Self { path: path.to_owned(), log, state, damage })
    }
}

/// Opens a store whole, or else up to its damage. Adds the damage, with the cost of a part and that of nothing.
fn open_store<'p, S>(
    path: &'p Path,
    (whole, before_damage): (
        impl FnOnce(&'p Path) -> Result<S, StorageError>,
        impl FnOnce(&'p Path) -> Result<S, StorageError>,
    ),
    [of_part, of_nothing]: [&str; 2],
    damage: &mut Vec<String>,
) -> Result<Option<S>, StorageError> {
    let current = path.join("CURRENT");
    let opened = match current.try_exists() {
        Ok(true) => whole(path),
        Ok(false) => Err(StorageError::Corrupt { what: format!("{} is missing", current.display()) }),
        Err(error) => Err(StorageError::Io { what: format!("read {}: {error}", current.display()) }),
    };
    let what = match opened {
        Err(StorageError::Corrupt { what }) => what,
        Err(StorageError::Io { what })
            if what.contains("No such file") || what.contains("Input/output error") =>
        {
            what
        }
        other => return other.map(Some),
    };
    let store = match before_damage(path) {
        Err(error @ StorageError::Unsupported { .. }) => return Err(error),
        opened => opened.ok(),
    };
    let cost = if store.is_some() { of_part } else { of_nothing };
    damage.push(format!("{} is damaged: {what}. {cost}", path.display()));
    Ok(store)
}
