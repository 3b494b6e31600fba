//! The folder of a gateway. Its stores stay empty, and uploads are prepared there. Nothing in it outlasts the process.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

use madang_model::StorageError;

use super::error::NodeError;
use super::stopped_node::has_stores;
use crate::config::Config;

/// The folder within `node.data_dir`.
const FOLDER: &str = "gateway";
/// The file beside it that a running gateway has locked.
const LOCK: &str = "gateway.lock";

/// The folder with this node's stores, files and index.
pub(super) fn of(config: &Config) -> PathBuf {
    let data_dir = &config.node.data_dir;
    if config.gateway.enabled { data_dir.join(FOLDER) } else { data_dir.clone() }
}

/// Empties the folder. It belongs to this gateway until the file is closed. Blocks.
pub(super) fn claim(data_dir: &Path) -> Result<File, NodeError> {
    if has_stores(data_dir) {
        return Err(NodeError::GatewayOnData);
    }
    let failed = |error| NodeError::System { what: "emptying the gateway's folder".to_owned(), error };
    fs::create_dir_all(data_dir).map_err(failed)?;
    let lock = File::create(data_dir.join(LOCK)).map_err(failed)?;
    match lock.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            return Err(StorageError::Locked { path: data_dir.to_owned() }.into());
        }
        Err(TryLockError::Error(error)) => return Err(failed(error)),
    }
    match fs::remove_dir_all(data_dir.join(FOLDER)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(error)),
        _ => Ok(lock),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_folder_is_emptied_unless_a_gateway_runs_in_it() {
        let data_dir = tempfile::tempdir().unwrap();
        let upload = data_dir.path().join(FOLDER).join("upload");
        fs::create_dir_all(&upload).unwrap();
        let _lock = claim(data_dir.path()).unwrap();
        assert!(!upload.exists());
        fs::create_dir_all(&upload).unwrap();
        assert!(matches!(claim(data_dir.path()), Err(NodeError::Storage(StorageError::Locked { .. }))));
        assert!(upload.exists());
    }
}
