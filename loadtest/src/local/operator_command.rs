//! An operator's command of `madang`, such as `shards` or `import`, for a node on this machine.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::ensure;

use super::SECRET;
use crate::process::peak_memory_bytes;
use crate::program::Program;

/// Lines of what it said that an error repeats.
const LAST_LINES: usize = 10;
const READ_MEMORY_EVERY: Duration = Duration::from_millis(20);

/// A command that can be run, also more than once, while its cluster is changed.
#[derive(Debug)]
pub(crate) struct LocalCommand {
    pub(super) madang: PathBuf,
    pub(super) words: Vec<String>,
    /// Where it runs: a folder without a `madang.toml`.
    pub(super) folder: PathBuf,
}

impl LocalCommand {
    /// Runs it to its end, which must be a good one.
    pub(crate) async fn run(&self) -> anyhow::Result<()> {
        self.run_for_peak_memory().await.map(drop)
    }

    /// The same, and returns the most bytes of memory that it has occupied until shortly before its end.
    pub(crate) async fn run_for_peak_memory(&self) -> anyhow::Result<u64> {
        let log = tempfile::NamedTempFile::new_in(&self.folder)?;
        let mut command = self.command();
        command.stdout(log.as_file().try_clone()?).stderr(log.as_file().try_clone()?);
        let mut program = Program::start(&mut command)?;
        let mut peak_bytes = 0;
        let status = loop {
            peak_bytes = peak_memory_bytes(program.pid()).unwrap_or(peak_bytes);
            if let Ok(status) = tokio::time::timeout(READ_MEMORY_EVERY, program.wait()).await {
                break status?;
            }
        };
        let said = std::fs::read_to_string(log.path())?;
        let last: Vec<&str> = said.lines().skip(said.lines().count().saturating_sub(LAST_LINES)).collect();
        ensure!(
            status.success(),
            "madang {} ended with {status}:\n{}",
            self.words.join(" "),
            last.join("\n")
        );
        Ok(peak_bytes)
    }

    /// Runs it to its end, which must be a good one, and returns its standard output.
    pub(crate) fn printed(&self) -> anyhow::Result<String> {
        let output = self.command().output()?;
        let complaint = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "madang {}: {complaint}", self.words.join(" "));
        Ok(String::from_utf8(output.stdout)?)
    }

    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.madang);
        command.args(&self.words).env("MADANG_PEER__SECRET", SECRET);
        command.current_dir(&self.folder).stdin(Stdio::null());
        command
    }
}
