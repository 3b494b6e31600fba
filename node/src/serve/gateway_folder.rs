//! The folder of a gateway. Its stores stay empty, and uploads are prepared there. Nothing in it outlasts the process.

use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use madang_model::StorageError;

use super::error::NodeError;
use super::stopped_node::has_stores;
use crate::config::Config;

/// The folder within `node.data_dir`.
const FOLDER: &str = "gateway";
/// The file in it that a running gateway has locked. It stays, and marks the folder as one that may be emptied.
const LOCK: &str = "gateway.lock";

/// The folder with this node's stores, files and index.
pub(super) fn of(config: &Config) -> PathBuf {
    let data_dir = &config.node.data_dir;
    if config.gateway.enabled { data_dir.join(FOLDER) } else { data_dir.clone() }
}

/// Empties the folder, unless something else has made it. It belongs to this gateway until the file is closed. Blocks.
pub(super) fn claim(data_dir: &Path) -> Result<File, NodeError> {
    if has_stores(data_dir) {
        return Err(NodeError::GatewayOnData);
    }
    let failed = |error| NodeError::System { what: "emptying the gateway's folder".to_owned(), error };
    let folder = data_dir.join(FOLDER);
    DirBuilder::new().recursive(true).mode(0o700).create(&folder).map_err(failed)?;
    if fs::read_dir(&folder).map_err(failed)?.next().is_some() && !is_marked(&folder) {
        return Err(NodeError::ForeignGatewayFolder { folder });
    }
    let lock = File::create(folder.join(LOCK)).map_err(failed)?;
    match lock.try_lock().map_err(io::Error::from).and_then(|()| empty(&folder)) {
        Ok(()) => Ok(lock),
        // A gateway that has just stopped releases the lock before its stores have written their last files.
        Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::DirectoryNotEmpty) => {
            Err(StorageError::Locked { path: data_dir.to_owned() }.into())
        }
        Err(error) => Err(failed(error)),
    }
}

/// Whether a gateway empties this folder when it starts.
pub(super) fn is_marked(folder: &Path) -> bool {
    folder.join(LOCK).is_file()
}

/// Removes all but the mark, and makes that outlast a power failure. Follows no symbolic link.
fn empty(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            fs::remove_dir_all(entry.path())?;
        } else if entry.file_name() != LOCK {
            fs::remove_file(entry.path())?;
        }
    }
    File::open(folder)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_folder_is_emptied_unless_a_gateway_runs_in_it() {
        let data_dir = tempfile::tempdir().unwrap();
        let folder = data_dir.path().join(FOLDER);
        let upload = folder.join("upload");
        fs::create_dir_all(&upload).unwrap();
        fs::write(folder.join(LOCK), "").unwrap();
        let _lock = claim(data_dir.path()).unwrap();
        assert!(!upload.exists() && is_marked(&folder));
        fs::create_dir_all(&upload).unwrap();
        assert!(matches!(claim(data_dir.path()), Err(NodeError::Storage(StorageError::Locked { .. }))));
        assert!(upload.exists());
    }

    #[test]
    fn a_folder_of_that_name_which_no_gateway_has_made_is_left_alone() {
        let data_dir = tempfile::tempdir().unwrap();
        let folder = data_dir.path().join(FOLDER);
        fs::create_dir_all(folder.join("log")).unwrap();
        assert!(matches!(claim(data_dir.path()), Err(NodeError::ForeignGatewayFolder { .. })));
        assert!(folder.join("log").exists() && !is_marked(&folder));
    }
}
