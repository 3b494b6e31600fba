//! Programs that a measurement or a drill runs. Each ends with it, in good order if it can.

use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use rustix::process::{Pid, Signal, kill_process};

const LOOK_EVERY: Duration = Duration::from_millis(50);
/// How long a program may take to end what it has started itself.
const ENDS_WITHIN: Duration = Duration::from_secs(10);

/// A program that runs. Dropping it ends it.
pub(crate) struct Program(Child);

impl Program {
    pub(crate) fn start(command: &mut Command) -> anyhow::Result<Self> {
        let started = command.stdin(Stdio::null()).spawn();
        started.map(Self).with_context(|| format!("cannot start {}", command.get_program().display()))
    }

    /// Its process id.
    pub(crate) fn pid(&self) -> u32 {
        self.0.id()
    }

    /// Its standard output, once, if that was piped.
    pub(crate) fn take_stdout(&mut self) -> Option<std::process::ChildStdout> {
        self.0.stdout.take()
    }

    /// Waits until it has ended.
    pub(crate) async fn wait(&mut self) -> anyhow::Result<ExitStatus> {
        loop {
            if let Some(status) = self.0.try_wait()? {
                return Ok(status);
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        let pid = i32::try_from(self.0.id()).ok().and_then(Pid::from_raw);
        let deadline = Instant::now() + ENDS_WITHIN;
        let mut asked = false;
        // What cannot be waited for has ended already.
        while let Ok(None) = self.0.try_wait() {
            if !asked {
                asked = pid.is_some_and(|pid| kill_process(pid, Signal::TERM).is_ok());
            }
            if !asked || Instant::now() >= deadline {
                let _ = self.0.kill();
                let _ = self.0.wait();
                return;
            }
            std::thread::sleep(LOOK_EVERY);
        }
    }
}

/// This program once more, with other words.
pub(crate) fn loadtest(words: &[String]) -> anyhow::Result<Command> {
    let program = std::env::current_exe().context("where is this program?")?;
    let mut command = Command::new(program);
    command.args(words);
    Ok(command)
}

/// Runs a program to its end.
pub(crate) async fn run(command: &mut Command) -> anyhow::Result<ExitStatus> {
    Program::start(command)?.wait().await
}

/// Runs a program to its end, which must be a good one; what it prints goes to a file, and comes back.
pub(crate) async fn output(command: &mut Command, file: &Path) -> anyhow::Result<String> {
    let out = File::create(file).with_context(|| format!("cannot write {}", file.display()))?;
    let status = run(command.stdout(out)).await?;
    let said = String::from_utf8_lossy(&std::fs::read(file)?).into_owned();
    let name = command.get_program().display();
    ensure!(status.success(), "{name} ended with {status}; it said:\n{said}");
    Ok(said)
}
