//! Whether rows of the state were found damaged on disk, and what follows: RocksDB would stop all writes once it
//! merges the damaged file, so it merges nothing any more. That costs speed, and only a new folder ends it. So the
//! finding is kept in a file beside the rows: the next start must know it before it opens them.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use madang_model::StorageError;
use rocksdb::DB;

/// The file with the first damage, as text.
pub(super) const DAMAGED: &str = "DAMAGED";
/// The file that says why all rows are wrong.
pub(super) const CONDEMNED: &str = "CONDEMNED";
/// Switches off the merging of files.
const WITHOUT_MERGES: [(&str, &str); 1] = [("disable_auto_compactions", "true")];

/// The first damage that was found in a state.
pub(super) struct Damage {
    file: PathBuf,
    found: OnceLock<String>,
}

impl Damage {
    /// What earlier runs found in the state in `folder`, and saved under this name.
    pub(super) fn recall(folder: &Path, name: &str) -> Self {
        let file = folder.join(name);
        // A file that cannot be read as text tells as much.
        let known = file.exists().then(|| fs::read_to_string(&file).unwrap_or_default());
        Self { file, found: known.map_or_else(OnceLock::new, OnceLock::from) }
    }

    /// What was found first; `None`: no damage.
    pub(super) fn found(&self) -> Option<&str> {
        self.found.get().map(String::as_str)
    }

    /// Records the damage, if `error` is one and the first.
    pub(super) fn note(&self, db: &DB, error: &StorageError) {
        let StorageError::Corrupt { what } = error else { return };
        if self.keep(what)
            && let Err(error) = db.set_options(&WITHOUT_MERGES)
        {
            tracing::warn!(%error, "the damaged files may still be merged");
        }
    }

    /// Records a finding, also for the next start. Answers whether it is the first.
    pub(super) fn keep(&self, what: &str) -> bool {
        if self.found.set(what.to_owned()).is_err() {
            return false;
        }
        tracing::error!(%what, "this node's rows are damaged: other nodes serve theirs instead");
        let kept = File::create(&self.file).and_then(|mut file| {
            file.write_all(what.as_bytes())?;
            file.sync_all()
        });
        if let Err(error) = kept {
            tracing::warn!(%error, "the next start will not know of the damage: {}", self.file.display());
        }
        true
    }
}
