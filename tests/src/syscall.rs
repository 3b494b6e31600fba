//! Makes system calls of a running process fail or take longer, with `strace`. Needs strace and the right to trace.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use madang_test_support::{skip, wait_for};

/// A process whose system calls fail or drag for as long as this lives.
pub struct Failing {
    strace: Child,
    home: tempfile::TempDir,
}

impl Failing {
    /// From now on every `call` of the process fails with `error`, such as `EIO`. `None` where that is not possible:
    /// the test is skipped.
    pub async fn start(pid: u32, call: &str, error: &str) -> Option<Self> {
        Self::try_start(pid, call, error).await.map_err(skip).ok()
    }

    /// As [`Failing::start`]. Errors: what is missing.
    pub async fn try_start(pid: u32, call: &str, error: &str) -> Result<Self, String> {
        Self::attach(pid, call, &format!("error={error}")).await
    }

    /// From now on every `call` of the process takes this much longer. Errors: what is missing.
    pub async fn try_drag(pid: u32, call: &str, delay: Duration) -> Result<Self, String> {
        Self::attach(pid, call, &format!("delay_enter={}", delay.as_micros())).await
    }

    /// Tries it on a process that does nothing: for a test that needs it in the middle of a schedule. Errors: what is
    /// missing.
    pub async fn probe() -> Result<(), String> {
        let mut idle = Command::new("cat").stdin(Stdio::piped()).spawn().expect("cat starts");
        let attached = Self::try_start(idle.id(), "fdatasync", "EIO").await.map(drop);
        // Closes its input, which ends it.
        idle.wait().expect("cat ends");
        attached
    }

    async fn attach(pid: u32, call: &str, instead: &str) -> Result<Self, String> {
        let home = tempfile::tempdir().expect("a temporary directory");
        let said = home.path().join("said");
        let spawned = Command::new("strace")
            .args(["-f", "-p", &pid.to_string(), "-o"])
            .arg(home.path().join("trace"))
            .args(["-e", &format!("trace={call}"), "-e", &format!("inject={call}:{instead}")])
            .stdin(Stdio::null())
            .stderr(File::create(&said).expect("a file for strace's messages"))
            .spawn();
        let strace = spawned.map_err(|error| format!("strace ({error})"))?;
        let mut failing = Self { strace, home };
        let attached = wait_for("strace is attached", Duration::from_secs(30), || {
            let ended = failing.strace.try_wait().expect("strace can be waited for").is_some();
            let said = fs::read_to_string(&said).unwrap_or_default();
            // It ends with the process, which may be the moment after it has attached.
            let outcome = if said.contains("attached") { Some(Ok(())) } else { ended.then_some(Err(said)) };
            async move { outcome }
        });
        attached.await.map_err(|said| format!("the right to trace ({})", said.trim()))?;
        Ok(failing)
    }

    /// How many calls have failed or dragged so far.
    pub fn failed(&self) -> usize {
        let trace: PathBuf = self.home.path().join("trace");
        let trace = fs::read_to_string(trace).unwrap_or_default();
        trace.matches("(INJECTED)").count() + trace.matches("(DELAYED)").count()
    }
}

impl Drop for Failing {
    fn drop(&mut self) {
        // Ended with the process, perhaps: then there is nothing to do.
        let _ = self.strace.kill();
        let _ = self.strace.wait();
    }
}
