//! The folder with the backups. An object gets its name only when it is complete and on stable storage, so whatever has
//! a name can be used again.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use madang_model::row::FileHash;
use sha2::{Digest, Sha256};

use super::manifest::BackupManifest;

const OBJECTS: &str = "objects";
const SCRATCH: &str = "incomplete";
/// Locked by the backup that runs. Holds the folder's number.
const LOCK: &str = "lock";
/// The ending of objects that were found to be damaged.
const DAMAGED: &str = "damaged";
/// How much is read at once, in bytes.
const READ_AT_ONCE: usize = 256 * 1024;

/// A folder with backups on a disk.
#[derive(Debug, Clone)]
pub(super) struct BackupFolder {
    root: PathBuf,
}

/// Keeps others from making a backup into the same folder.
pub(super) struct FolderLock {
    /// Stands for the folder: by it the nodes know that a backup goes on where one was cut short.
    pub(super) number: u64,
    _file: File,
}

/// An object that is being written.
pub(super) struct NewObject {
    file: File,
    path: PathBuf,
    hash: Sha256,
    bytes: u64,
}

impl BackupFolder {
    /// A folder that has backups. Errors: it has none.
    pub(super) fn open(root: &Path) -> anyhow::Result<Self> {
        if !root.join(OBJECTS).is_dir() {
            bail!("{} has no backup: `madang backup FOLDER` makes one", root.display());
        }
        Ok(Self { root: root.to_owned() })
    }

    /// A folder for backups, created if missing. Other users cannot read it. Only one backup at a time runs into it,
    /// until the answered lock is dropped.
    pub(super) fn create(root: &Path) -> anyhow::Result<(Self, FolderLock)> {
        let is_new = !root.exists();
        for folder in [root.to_owned(), root.join(OBJECTS), root.join(SCRATCH)] {
            fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
        }
        if is_new {
            use std::os::unix::fs::PermissionsExt;
            // Some file systems have no permissions.
            let _ = fs::set_permissions(root, fs::Permissions::from_mode(0o700));
        }
        let path = root.join(LOCK);
        let lock = File::options().read(true).write(true).create(true).truncate(false).open(&path);
        let mut lock = lock.with_context(|| format!("cannot open {}", path.display()))?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => bail!("another backup into {} is running", root.display()),
            // File systems without locks, such as some shares, are used without.
            Err(TryLockError::Error(_)) | Ok(()) => {}
        }
        let mut number = String::new();
        lock.read_to_string(&mut number).with_context(|| format!("cannot read {}", path.display()))?;
        let number = u64::from_str_radix(number.trim(), 16).or_else(|_| {
            let number = rand::random();
            lock.set_len(0).and_then(|()| write!(lock, "{number:016x}")).map(|()| number)
        });
        let number = number.with_context(|| format!("cannot write {}", path.display()))?;
        let folder = Self { root: root.to_owned() };
        for left in folder.names(&root.join(SCRATCH))? {
            let _ = fs::remove_file(root.join(SCRATCH).join(left));
        }
        Ok((folder, FolderLock { number, _file: lock }))
    }

    /// All complete objects and their sizes.
    pub(super) fn objects(&self) -> anyhow::Result<BTreeMap<FileHash, u64>> {
        let mut found = BTreeMap::new();
        for folder in self.names(&self.root.join(OBJECTS))? {
            let folder = self.root.join(OBJECTS).join(folder);
            for name in self.names(&folder)? {
                if let Some(hash) = FileHash::parse(&name) {
                    found.insert(hash, fs::metadata(folder.join(name))?.len());
                }
            }
        }
        Ok(found)
    }

    /// The names of all backups, oldest first.
    pub(super) fn backups(&self) -> anyhow::Result<BTreeSet<String>> {
        let names = self.names(&self.root)?;
        Ok(names.into_iter().filter(|name| BackupManifest::is_name(name)).collect())
    }

    /// What is in the manifest of a backup.
    pub(super) fn read_manifest(&self, name: &str) -> anyhow::Result<Vec<u8>> {
        let path = self.root.join(name);
        fs::read(&path).with_context(|| format!("cannot read {}", path.display()))
    }

    /// Stores the manifest of a backup.
    pub(super) fn write_manifest(&self, name: &str, json: &[u8]) -> anyhow::Result<()> {
        let mut object = self.begin()?;
        object.write(json)?;
        object.keep_as(&self.root.join(name))
    }

    pub(super) fn remove_manifest(&self, name: &str) -> anyhow::Result<()> {
        fs::remove_file(self.root.join(name)).with_context(|| format!("cannot remove {name}"))
    }

    pub(super) fn remove(&self, name: &FileHash) -> anyhow::Result<()> {
        fs::remove_file(self.path_of(name)).with_context(|| format!("cannot remove {name}"))
    }

    /// What the place is called.
    pub(super) fn name(&self) -> String {
        self.root.display().to_string()
    }

    /// Stores the bytes under their hash.
    pub(super) fn store(&self, name: &FileHash, bytes: &[u8]) -> anyhow::Result<()> {
        let mut object = self.begin()?;
        object.write(bytes)?;
        self.finish(object, name)
    }

    /// Begins an object whose bytes come one after the other.
    pub(super) fn begin(&self) -> anyhow::Result<NewObject> {
        let path = self.root.join(SCRATCH).join(format!("{:016x}", rand::random::<u64>()));
        let file = File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
        Ok(NewObject { file, path, hash: Sha256::new(), bytes: 0 })
    }

    /// Names an object. Errors: its bytes have another hash.
    pub(super) fn finish(&self, object: NewObject, name: &FileHash) -> anyhow::Result<()> {
        object.check(name)?;
        let path = self.path_of(name);
        let folder = path.parent().unwrap_or(&self.root);
        fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        object.keep_as(&path)
    }

    /// Reads an object piece by piece. Errors: it is missing or damaged, which shows after the last piece.
    pub(super) fn read_pieces(
        &self,
        name: &FileHash,
        mut take: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> anyhow::Result<()> {
        let path = self.path_of(name);
        let failed = || format!("cannot read {}", path.display());
        let mut file = File::open(&path).with_context(failed)?;
        let (mut hash, mut buffer) = (Sha256::new(), vec![0; READ_AT_ONCE]);
        loop {
            let read = file.read(&mut buffer).with_context(failed)?;
            let piece = buffer.get(..read).unwrap_or_default();
            if piece.is_empty() {
                break;
            }
            hash.update(piece);
            take(piece)?;
        }
        let found = FileHash(hash.finalize().into());
        if found != *name {
            bail!("{} is damaged: its bytes have the hash {found}", path.display());
        }
        Ok(())
    }

    /// Puts a damaged object aside, so that the next backup stores it again. Returns whether that was possible.
    pub(super) fn put_aside(&self, name: &FileHash) -> bool {
        let path = self.path_of(name);
        path.exists() && fs::rename(&path, path.with_extension(DAMAGED)).is_ok()
    }

    fn path_of(&self, name: &FileHash) -> PathBuf {
        let name = name.to_string();
        self.root.join(OBJECTS).join(name.get(..2).unwrap_or_default()).join(name)
    }

    fn names(&self, folder: &Path) -> anyhow::Result<Vec<String>> {
        let failed = || format!("cannot list {}", folder.display());
        let entries = fs::read_dir(folder).with_context(failed)?.collect::<io::Result<Vec<_>>>();
        Ok(entries
            .with_context(failed)?
            .iter()
            .filter_map(|entry| entry.file_name().into_string().ok())
            .collect())
    }
}

impl NewObject {
    pub(super) fn write(&mut self, bytes: &[u8]) -> anyhow::Result<()> {
        self.hash.update(bytes);
        self.bytes += bytes.len() as u64;
        self.file.write_all(bytes).with_context(|| format!("cannot write {}", self.path.display()))
    }

    /// How much has been written.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Errors: its bytes have another hash than this.
    fn check(&self, name: &FileHash) -> anyhow::Result<()> {
        let found = FileHash(self.hash.clone().finalize().into());
        if found != *name {
            let _ = fs::remove_file(&self.path);
            bail!("{name} arrived with other bytes, whose hash is {found}");
        }
        Ok(())
    }

    /// Leaves it where it is. Errors: its bytes have another hash than this.
    pub(super) fn close(self, name: &FileHash) -> anyhow::Result<PathBuf> {
        self.check(name)?;
        Ok(self.path)
    }

    fn keep_as(self, path: &Path) -> anyhow::Result<()> {
        let kept = self.file.sync_all().and_then(|()| fs::rename(&self.path, path));
        kept.with_context(|| format!("cannot store {}", path.display()))?;
        let folder = path.parent().map(File::open).transpose()?;
        // Some file systems cannot do this, and need not.
        let _ = folder.map(|folder| folder.sync_all());
        Ok(())
    }
}
