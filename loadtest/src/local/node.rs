//! One node on this machine: a folder and addresses that stay, and a process that comes and goes.

use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::ExitStatusExt;
use std::process::{Child, ExitStatus};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use rcgen::{CertificateParams, KeyPair};
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};

use super::launch::{Launch, TLS_CERTIFICATE, TLS_KEY};
use crate::client::trust;

const LOOK_EVERY: Duration = Duration::from_millis(10);
/// Lines of the log that an error repeats.
const LAST_LINES: usize = 30;

/// One node. Dropping it kills its process and removes its ready file.
#[derive(Debug)]
pub struct LocalNode {
    launch: Launch,
    child: Option<Child>,
    /// Where clients find it, once it has said so.
    url: Option<String>,
}

impl LocalNode {
    /// A node that is not started.
    pub fn new(launch: Launch) -> Self {
        Self { launch, child: None, url: None }
    }

    /// How it is started next.
    pub fn launch(&self) -> &Launch {
        &self.launch
    }

    /// Changes how it is started next.
    pub fn relaunch(&mut self, change: impl FnOnce(Launch) -> Launch) {
        self.launch = change(self.launch.clone());
    }

    /// From its next start on it speaks TLS with clients, with a certificate that the clients of this process trust.
    pub fn secure(&mut self) -> anyhow::Result<()> {
        let (host, _) = self.launch.http.rsplit_once(':').context("an address without a port")?;
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let certificate = CertificateParams::new([host.to_owned()])?.self_signed(&key)?;
        let [certificate_file, key_file] =
            ["certificate.pem", "key.pem"].map(|ending| self.launch.ready_file.with_extension(ending));
        std::fs::write(&certificate_file, certificate.pem())?;
        std::fs::write(&key_file, key.serialize_pem())?;
        std::fs::set_permissions(&key_file, PermissionsExt::from_mode(0o600))?;
        trust(&certificate_file)?;
        let [certificate, key] = [&certificate_file, &key_file].map(|file| file.to_string_lossy());
        self.relaunch(|launch| launch.with([(TLS_CERTIFICATE, &*certificate), (TLS_KEY, &*key)]));
        Ok(())
    }

    /// Starts it, for the first time or again, and does not wait.
    pub fn start(&mut self) -> anyhow::Result<()> {
        ensure!(self.child.is_none(), "the node at {} runs already", self.url());
        // That of a former run must not be taken for this one's.
        self.forget_ready();
        self.child = Some(self.launch.spawn()?);
        Ok(())
    }

    /// Where clients find it: as it says itself, or as it was told if it has not said anything yet.
    pub fn url(&self) -> String {
        let scheme = if self.launch.is_secure() { "https" } else { "http" };
        self.url.clone().unwrap_or_else(|| format!("{scheme}://{}", self.launch.http))
    }

    /// Its process id, while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.child.as_ref().map(Child::id)
    }

    /// Whether it has said since its start that it is ready for clients.
    pub fn is_ready(&mut self) -> bool {
        if self.url.is_none() {
            let told = std::fs::read_to_string(&self.launch.ready_file).ok();
            self.url = told.as_deref().and_then(url_told);
            if self.url.is_some() {
                // Nobody else would remove it: a node does so only when it ends in good order.
                let _ = std::fs::remove_file(&self.launch.ready_file);
            }
        }
        self.url.is_some()
    }

    /// Waits until it is ready for clients. An error if it ends instead, or at the limit.
    pub async fn wait_ready(&mut self, limit: Duration) -> anyhow::Result<()> {
        let deadline = Instant::now() + limit;
        while !self.is_ready() {
            self.check_runs()?;
            ensure!(
                Instant::now() < deadline,
                "the node at {} is not ready within {limit:?}; its log ends with:\n{}",
                self.url(),
                self.last_words()
            );
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    /// `kill -9`: no goodbye, no flush. Answers the moment before.
    pub fn kill(&mut self) -> anyhow::Result<Instant> {
        let Some(mut child) = self.child.take() else { bail!("the node at {} does not run", self.url()) };
        let at = Instant::now();
        child.kill()?;
        let status = child.wait()?;
        self.forget_ready();
        ensure!(!has_aborted(status), "the node had aborted; its log ends with:\n{}", self.last_words());
        Ok(at)
    }

    /// SIGTERM: it hands over what it leads, sends its clients away and ends.
    pub fn ask_to_stop(&self) -> anyhow::Result<()> {
        self.signal(Signal::TERM)
    }

    /// SIGSTOP: it stands still, and its connections with it, without being closed.
    pub fn freeze(&self) -> anyhow::Result<()> {
        self.signal(Signal::STOP)?;
        // The signal reaches one thread. Until that one has run, the others still respond.
        let (process, options) =
            (WaitId::Pid(self.process()?), WaitIdOptions::STOPPED | WaitIdOptions::EXITED);
        rustix::io::retry_on_intr(|| waitid(process.clone(), options | WaitIdOptions::NOWAIT))?;
        Ok(())
    }

    /// SIGCONT: it goes on as if no time had passed.
    pub fn thaw(&self) -> anyhow::Result<()> {
        self.signal(Signal::CONT)
    }

    /// How its process has ended, if it has. Told once: from then on the node does not run.
    pub fn ended(&mut self) -> anyhow::Result<Option<ExitStatus>> {
        let Some(child) = &mut self.child else { return Ok(None) };
        let status = child.try_wait()?;
        if status.is_some() {
            self.child = None;
        }
        Ok(status)
    }

    /// Waits until its process has ended.
    pub async fn wait_ended(&mut self, limit: Duration) -> anyhow::Result<ExitStatus> {
        let deadline = Instant::now() + limit;
        loop {
            if let Some(status) = self.ended()? {
                return Ok(status);
            }
            ensure!(self.child.is_some(), "the node at {} does not run", self.url());
            ensure!(
                Instant::now() < deadline,
                "the node at {} has not ended within {limit:?}; its log ends with:\n{}",
                self.url(),
                self.last_words()
            );
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// An error if it should run and has ended.
    pub fn check_runs(&mut self) -> anyhow::Result<()> {
        match self.ended()? {
            Some(status) => {
                bail!(
                    "the node at {} ended with {status}; its log ends with:\n{}",
                    self.url(),
                    self.last_words()
                )
            }
            None => Ok(()),
        }
    }

    /// All that it has said, on standard output and error.
    pub fn log(&self) -> String {
        std::fs::read_to_string(&self.launch.log).unwrap_or_default()
    }

    /// The end of what it has said.
    pub fn last_words(&self) -> String {
        let text = self.log();
        let lines: Vec<&str> = text.lines().rev().take(LAST_LINES).collect();
        lines.into_iter().rev().collect::<Vec<_>>().join("\n")
    }

    fn process(&self) -> anyhow::Result<Pid> {
        let pid = self.pid().and_then(|pid| Pid::from_raw(i32::try_from(pid).ok()?));
        pid.with_context(|| format!("the node at {} does not run", self.url()))
    }

    fn signal(&self, signal: Signal) -> anyhow::Result<()> {
        let pid = self.process()?;
        kill_process(pid, signal).with_context(|| format!("cannot send {signal:?} to process {pid:?}"))
    }

    fn forget_ready(&mut self) {
        self.url = None;
        // It may have been read already, or never written.
        let _ = std::fs::remove_file(&self.launch.ready_file);
    }
}

impl Drop for LocalNode {
    fn drop(&mut self) {
        if let Some(mut child) = self.child.take() {
            // It may have ended already.
            let _ = child.kill();
            let was_aborted = child.wait().is_ok_and(has_aborted);
            // The other nodes may have hidden it from the test.
            debug_assert!(
                !was_aborted || std::thread::panicking(),
                "the node had aborted; its log ends with:\n{}",
                self.last_words()
            );
        }
        self.forget_ready();
    }
}

/// A node with debug assertions aborts when it finds a broken invariant.
fn has_aborted(status: ExitStatus) -> bool {
    status.signal() == Some(Signal::ABORT.as_raw())
}

fn url_told(ready: &str) -> Option<String> {
    let ready: serde_json::Value = serde_json::from_str(ready).ok()?;
    ready.get("http")?.as_str().map(str::to_owned)
}
