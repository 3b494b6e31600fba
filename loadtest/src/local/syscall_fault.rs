//! Makes system calls of a running process fail or take longer, with `strace`. Needs strace and the right to trace.

use std::fs::{self, File};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{anyhow, ensure};

const ATTACHED_WITHIN: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// The fault lasts for as long as this lives.
#[derive(Debug)]
pub struct SyscallFault {
    strace: Child,
    home: tempfile::TempDir,
}

impl SyscallFault {
    /// From now on these `calls` fail with `error`, such as `EIO`. Errors: what is missing.
    pub async fn fail(pid: u32, calls: &str, error: &str) -> anyhow::Result<Self> {
        Self::attach(pid, calls, &format!("error={error}")).await
    }

    /// From now on these `calls` take this much longer. Errors: what is missing.
    pub async fn delay(pid: u32, calls: &str, delay: Duration) -> anyhow::Result<Self> {
        Self::attach(pid, calls, &format!("delay_enter={}", delay.as_micros())).await
    }

    /// How many calls have failed or were delayed so far.
    pub fn count(&self) -> usize {
        let trace = fs::read_to_string(self.home.path().join("trace")).unwrap_or_default();
        trace.matches("(INJECTED)").count() + trace.matches("(DELAYED)").count()
    }

    async fn attach(pid: u32, calls: &str, instead: &str) -> anyhow::Result<Self> {
        let home = tempfile::tempdir()?;
        let said = home.path().join("said");
        let spawned = Command::new("strace")
            .args(["-f", "-p", &pid.to_string(), "-o"])
            .arg(home.path().join("trace"))
            .args(["-e", &format!("trace={calls}"), "-e", &format!("inject={calls}:{instead}")])
            .stdin(Stdio::null())
            .stderr(File::create(&said)?)
            .spawn();
        let mut fault = Self { strace: spawned.map_err(|error| anyhow!("strace ({error})"))?, home };
        let deadline = Instant::now() + ATTACHED_WITHIN;
        loop {
            // It ends with the process, which may be the moment after it has attached.
            let has_ended = fault.strace.try_wait()?.is_some();
            let said = fs::read_to_string(&said)?;
            if said.contains("attached") {
                return Ok(fault);
            }
            ensure!(!has_ended && Instant::now() < deadline, "the right to trace ({})", said.trim());
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

impl Drop for SyscallFault {
    fn drop(&mut self) {
        // It may have ended with the process.
        let _ = self.strace.kill();
        let _ = self.strace.wait();
    }
}
