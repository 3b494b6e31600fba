//! Runs the built program.

use std::path::Path;
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::time::Duration;

use madang_test_support::block_for;
use serde_json::Value;
use tempfile::TempDir;

/// The time limit of every wait, long enough for a busy machine.
pub(crate) const LIMIT: Duration = Duration::from_secs(90);

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_madang");

const MEMORY_FOLDER: &str = "/dev/shm";

/// The output of a command and its exit code.
pub(crate) struct Said {
    pub(crate) code: Option<i32>,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// The program in an empty folder, without settings in its environment.
pub(crate) fn madang(folder: &Path, line: &[&str]) -> Command {
    program(PROGRAM, folder, line)
}

/// The same, with a limit of open files.
pub(crate) fn confined(open_files: u32, folder: &Path, line: &[&str]) -> Command {
    let script = format!("ulimit -n {open_files} && exec \"$0\" \"$@\"");
    program("sh", folder, &[&["-c", &script, PROGRAM], line].concat())
}

/// Any program, likewise.
pub(crate) fn program(name: &str, folder: &Path, line: &[&str]) -> Command {
    let mut command = Command::new(name);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("MADANG_")) {
        command.env_remove(name);
    }
    command.args(line).current_dir(folder).stdin(Stdio::null());
    command
}

/// Runs the program to its end.
pub(crate) fn run(line: &[&str]) -> Said {
    let folder = TempDir::new().unwrap();
    let Output { status, stdout, stderr } = madang(folder.path(), line).output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    Said { code: status.code(), out: text(stdout), err: text(stderr) }
}

/// A node that runs during the test.
pub(crate) struct Serving {
    child: Child,
    _folder: TempDir,
    pub(crate) about: Value,
}

impl Serving {
    /// Starts a node on free ports and waits until it is ready.
    pub(crate) fn start(more: &[&str]) -> Self {
        Self::start_by(madang, more)
    }

    /// The same, started by the caller's command.
    pub(crate) fn start_by(command: impl Fn(&Path, &[&str]) -> Command, more: &[&str]) -> Self {
        Self::start_with(command, more, Stdio::null())
    }

    /// The same, with its log sent to `log`.
    pub(crate) fn start_with(command: impl Fn(&Path, &[&str]) -> Command, more: &[&str], log: Stdio) -> Self {
        Self::start_in(TempDir::new().unwrap(), command, more, log)
    }

    /// A node that must not warn, however full this machine's disk is: its data is in memory, if that has room.
    pub(crate) fn start_with_space(log: Stdio) -> Self {
        let has_room = rustix::fs::statvfs(MEMORY_FOLDER)
            .is_ok_and(|it| it.f_bavail > it.f_blocks / 2 && it.f_bavail * it.f_frsize > (1 << 30));
        let folder = if has_room { TempDir::new_in(MEMORY_FOLDER) } else { TempDir::new() };
        Self::start_in(folder.unwrap(), madang, &[], log)
    }

    fn start_in(
        folder: TempDir,
        command: impl Fn(&Path, &[&str]) -> Command,
        more: &[&str],
        log: Stdio,
    ) -> Self {
        let ready = folder.path().join("ready");
        let mut line = vec!["serve", "--http-listen", "127.0.0.1:0", "--peer-listen", "127.0.0.1:0"];
        line.extend(["--set", "raft.shards=2", "--ready-file", ready.to_str().unwrap()]);
        line.extend(more);
        let mut command = command(folder.path(), &line);
        let mut child = command.stdout(Stdio::null()).stderr(log).spawn().unwrap();
        let about = block_for("the node to be ready", LIMIT, || {
            assert!(child.try_wait().unwrap().is_none(), "the node ended");
            serde_json::from_str(&std::fs::read_to_string(&ready).ok()?).ok()
        });
        Self { child, _folder: folder, about }
    }

    /// Asks the node to stop, and waits until it has.
    pub(crate) fn terminate(&mut self) -> ExitStatus {
        let asked = Command::new("kill").arg(self.child.id().to_string()).status().unwrap();
        assert!(asked.success());
        block_for("the node to end", LIMIT, || self.child.try_wait().unwrap())
    }

    /// Its log, if that went to a pipe.
    pub(crate) fn log(&mut self) -> String {
        std::io::read_to_string(self.child.stderr.take().unwrap()).unwrap()
    }

    /// The listen address for other nodes.
    pub(crate) fn peer(&self) -> &str {
        self.about["peer"].as_str().unwrap()
    }
}

impl Drop for Serving {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
