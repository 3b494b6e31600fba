//! Data folders that lack files.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use bytes::Bytes;
use madang_model::GroupId;

use super::*;
use crate::{LogEntry, StateBatch};

const GROUP: GroupId = GroupId(1);

type FolderContents = BTreeMap<PathBuf, Vec<u8>>;

fn open(folder: &Path) -> Result<(LogStore, StateStore), StorageError> {
    open_data_folder(folder, &LogOptions::default(), &StateOptions::default())
}

/// A folder with a row, and a log that is purged up to its last two entries, of which one is in a table.
fn used_folder() -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    let entry = |index| LogEntry { index, bytes: Bytes::from_static(b"entry") };
    let (log, state) = open(folder.path()).unwrap();
    let mut batch = StateBatch::new();
    batch.put(b"row", b"kept");
    state.write(batch).unwrap();
    state.flush().unwrap();
    log.append(GROUP, vec![entry(1), entry(2)], Box::new(drop)).unwrap();
    log.purge(GROUP, 1, Bytes::new(), Box::new(drop)).unwrap();
    drop((log, state));
    open(folder.path()).unwrap().0.append(GROUP, vec![entry(3)], Box::new(drop)).unwrap();
    folder
}

/// All files of both stores, but for RocksDB's diaries.
fn contents(folder: &Path) -> FolderContents {
    let files =
        ["log", "state"].into_iter().filter_map(|store| fs::read_dir(folder.join(store)).ok()).flatten();
    let files =
        files.map(Result::unwrap).filter(|file| !file.file_name().to_string_lossy().starts_with("LOG"));
    files.map(|file| (file.path(), fs::read(file.path()).unwrap())).collect()
}

#[test]
fn a_folder_that_lacks_files_is_left_alone_and_opens_once_they_are_back() {
    // The store, a part of the names that are missing, and what the error names.
    for (store, lacking, named) in [
        ("log", "CURRENT", "log/CURRENT"),
        ("log", "MANIFEST", "log/MANIFEST"),
        ("log", ".log", "log/NUMBER.log"),
        ("log", ".sst", ".sst"),
        ("log", "", "log is missing"),
        ("state", "CURRENT", "state/CURRENT"),
        ("state", "MANIFEST", "state/MANIFEST"),
        ("state", ".sst", ".sst"),
        ("state", "", "state is missing"),
    ] {
        let folder = used_folder();
        let (folder, store) = (folder.path(), folder.path().join(store));
        let (missing, left): (FolderContents, FolderContents) =
            contents(folder).into_iter().partition(|(path, _)| {
                path.starts_with(&store) && path.file_name().unwrap().to_string_lossy().contains(lacking)
            });
        missing.keys().for_each(|path| fs::remove_file(path).unwrap());

        let error = open(folder).unwrap_err().to_string();
        assert!(error.contains(named) && error.contains("restore a backup"), "{named}: {error}");
        // A sound log may have been opened before the state was refused.
        let of_store = |mut files: FolderContents| {
            files.retain(|path, _| path.starts_with(&store));
            files
        };
        assert!(of_store(contents(folder)) == of_store(left), "{named}: files were changed");

        missing.iter().for_each(|(path, bytes)| fs::write(path, bytes).unwrap());
        let (log, state) = open(folder).unwrap();
        assert_eq!(log.read(GROUP, 0..9, usize::MAX).unwrap().len(), 2, "{named}");
        assert_eq!(state.get(b"row").unwrap().unwrap(), b"kept", "{named}");
    }
}

#[test]
fn a_first_start_that_was_cut_short_goes_on() {
    let before_current = ["LOG", "LOCK", "IDENTITY", "MANIFEST-000001", "000001.dbtmp"];
    for store in ["log", "state"] {
        for written in 0..=before_current.len() {
            let folder = tempfile::tempdir().unwrap();
            if store == "state" {
                drop(LogStore::open(&folder.path().join("log"), &LogOptions::default()).unwrap());
            }
            let path = folder.path().join(store);
            fs::create_dir_all(path.join("lost+found")).unwrap();
            before_current[..written].iter().for_each(|name| fs::write(path.join(name), b"").unwrap());
            open(folder.path()).unwrap();
        }
    }
}
