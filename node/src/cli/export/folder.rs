//! The folder of an export. Its lines get their name only when they are complete. Until then a checkpoint says how many of
//! their bytes are on disk, and where the next page begins.

use std::collections::HashSet;
use std::fs::{self, File, OpenOptions};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{anyhow, bail, ensure};
use madang_model::row::StoredFile;
use madang_protocol::transfer::{HeaderLine, SourceId, TRANSFER_VERSION, TransferLine};
use madang_service::service::export::{ExportPage, ExportPosition, ExportScope};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::import::UNFINISHED_EXPORT;

const LINES: &str = "madang.jsonl";

const CHECKPOINT: &str = "madang.checkpoint";
const NEXT_CHECKPOINT: &str = "madang.checkpoint.new";
const FILES: &str = "data";
const CHECKPOINT_EVERY: Duration = Duration::from_secs(1);

pub(super) struct ExportFolder {
    path: PathBuf,
    /// Locked, so that no second command writes here.
    lines: File,
    pub(super) state: ExportCheckpoint,
    saved: Instant,
}

/// How far an export is.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ExportCheckpoint {
    /// The id of the cluster.
    source: String,
    scope: ExportScope,
    /// `None`: all pages are written.
    pub(super) next: Option<ExportPosition>,
    pub(super) bytes: u64,
    pub(super) rooms: u64,
    pub(super) messages: u64,
    pub(super) secret_rooms: u64,
}

/// A file while it is downloaded.
pub(super) struct FileDownload {
    file: File,
    path: PathBuf,
    stored: StoredFile,
    hash: Sha256,
    pub(super) bytes: u64,
}

impl ExportFolder {
    /// Begins an export, or goes on with the one that the folder has.
    pub(super) fn open(path: &Path, scope: &ExportScope, source: String) -> anyhow::Result<Self> {
        ensure!(!path.join(LINES).exists(), "it has a finished export; name another folder");
        let is_foreign = !path.join(UNFINISHED_EXPORT).exists()
            && fs::read_dir(path).is_ok_and(|mut all| all.next().is_some());
        ensure!(!is_foreign, "it has other files; name a new or an empty folder");
        fs::create_dir_all(path)?;

        let lines = OpenOptions::new().create(true).append(true).open(path.join(UNFINISHED_EXPORT))?;
        lines.try_lock().map_err(|_| anyhow!("another export is writing into it"))?;
        fs::create_dir_all(path.join(FILES))?;
        let state = match fs::read(path.join(CHECKPOINT)) {
            Ok(saved) => serde_json::from_slice(&saved)?,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                ExportCheckpoint::new(scope.clone(), source.clone())
            }
            Err(error) => return Err(error.into()),
        };
        if state.source != source || state.scope != *scope || lines.metadata()?.len() < state.bytes {
            bail!("it has a part of another export; repeat that command as it was, or name another folder");
        }
        lines.set_len(state.bytes)?;
        let mut folder = Self { path: path.to_owned(), lines, state, saved: Instant::now() };
        if folder.state.bytes == 0 {
            let header = HeaderLine { version: TRANSFER_VERSION, source: SourceId(source), ordered: true };
            folder.write(&(serde_json::to_string(&TransferLine::Madang(header))? + "\n"))?;
            folder.save()?;
        }
        Ok(folder)
    }

    /// Call it once the page's files are here.
    pub(super) fn append(&mut self, page: ExportPage) -> anyhow::Result<()> {
        self.write(&page.lines)?;
        self.state.next = page.next;
        self.state.rooms += page.rooms;
        self.state.messages += page.messages;
        self.state.secret_rooms += page.secret_rooms;
        if self.saved.elapsed() >= CHECKPOINT_EVERY {
            self.save()?;
        }
        Ok(())
    }

    pub(super) fn finish(mut self) -> anyhow::Result<ExportCheckpoint> {
        self.save()?;
        fs::rename(self.path.join(UNFINISHED_EXPORT), self.path.join(LINES))?;
        fs::remove_file(self.path.join(CHECKPOINT))?;
        File::open(&self.path)?.sync_all()?;
        Ok(self.state)
    }

    /// The users whom the lines so far name or mention.
    pub(super) fn named_users(&self) -> anyhow::Result<HashSet<String>> {
        let mut users = HashSet::new();
        for text in BufReader::new(File::open(self.path.join(UNFINISHED_EXPORT))?).lines() {
            let line = TransferLine::read(&text?)
                .map_err(|why| anyhow!("a line of the export cannot be read: {why}"))?;
            users.extend(line.users().into_iter().map(|user| user.0.clone()));
            if let TransferLine::Message(message) = line {
                users.extend(message.mentions.into_iter().map(|user| user.0));
            }
        }
        Ok(users)
    }

    /// `None`: the folder has it.
    pub(super) fn begin_file(&self, stored: StoredFile) -> anyhow::Result<Option<FileDownload>> {
        let path = self.path.join(FILES).join(stored.hash.to_string());
        if path.exists() {
            return Ok(None);
        }
        let file = File::create(path.with_extension("unfinished"))?;
        Ok(Some(FileDownload { file, path, stored, hash: Sha256::new(), bytes: 0 }))
    }

    fn write(&mut self, text: &str) -> std::io::Result<()> {
        self.state.bytes += text.len() as u64;
        self.lines.write_all(text.as_bytes())
    }

    fn save(&mut self) -> anyhow::Result<()> {
        self.lines.sync_data()?;
        File::open(self.path.join(FILES))?.sync_all()?;
        let mut checkpoint = File::create(self.path.join(NEXT_CHECKPOINT))?;
        checkpoint.write_all(&serde_json::to_vec(&self.state)?)?;
        checkpoint.sync_data()?;
        fs::rename(self.path.join(NEXT_CHECKPOINT), self.path.join(CHECKPOINT))?;
        self.saved = Instant::now();
        Ok(())
    }
}

impl ExportCheckpoint {
    fn new(scope: ExportScope, source: String) -> Self {
        let next = Some(ExportPosition::Rooms { after: None });
        Self { source, scope, next, bytes: 0, rooms: 0, messages: 0, secret_rooms: 0 }
    }
}

impl FileDownload {
    pub(super) fn write(&mut self, part: &[u8]) -> std::io::Result<()> {
        self.hash.update(part);
        self.bytes += part.len() as u64;
        self.file.write_all(part)
    }

    pub(super) fn finish(self) -> anyhow::Result<()> {
        let hash: [u8; 32] = self.hash.finalize().into();
        ensure!(
            hash == self.stored.hash.0,
            "the file {} has arrived damaged. Run the same command again to resume",
            self.stored.hash
        );
        self.file.sync_data()?;
        Ok(fs::rename(self.path.with_extension("unfinished"), &self.path)?)
    }
}
