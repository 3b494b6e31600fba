//! How a node is started: its program, folder, addresses, settings, and the host it runs on.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::Context;

use super::LocalAddress;

/// Makes a process end together with the thread that started it, also when that one is killed.
const SETPRIV: &str = "/usr/bin/setpriv";
/// The setting with which a node speaks TLS with clients.
pub const TLS_CERTIFICATE: &str = "MADANG_HTTP__TLS_CERTIFICATE";
/// The private key of [`TLS_CERTIFICATE`].
pub const TLS_KEY: &str = "MADANG_HTTP__TLS_KEY";

/// Who may sign up. The users of all loads and tests do that by themselves.
const SIGN_UP: &str = "MADANG_AUTH__SIGN_UP";

/// How a node is started.
#[derive(Clone, Debug)]
pub struct Launch {
    program: PathBuf,
    pub(super) data_dir: PathBuf,
    pub(super) http: String,
    pub(super) ready_file: PathBuf,
    pub(super) log: PathBuf,
    seeds: Vec<String>,
    settings: Vec<(String, String)>,
    peer: Option<String>,
    namespace: Option<String>,
}

impl Launch {
    /// This program on this data folder, on any free port, with open sign-up and else default settings. Its log and its ready file are
    /// `files` with the endings `.log` and `.ready`: not in the data folder, whose disk may be full or gone.
    pub fn new(program: &Path, data_dir: &Path, files: &Path) -> Self {
        Self {
            program: program.to_owned(),
            data_dir: data_dir.to_owned(),
            http: "127.0.0.1:0".to_owned(),
            ready_file: with_ending(files, "ready"),
            log: with_ending(files, "log"),
            seeds: Vec::new(),
            settings: vec![(SIGN_UP.to_owned(), "open".to_owned())],
            peer: None,
            namespace: None,
        }
    }

    /// Serves clients at this address and port.
    #[must_use]
    pub fn http(mut self, address: &str) -> Self {
        address.clone_into(&mut self.http);
        self
    }

    /// Serves clients and other nodes at these addresses.
    #[must_use]
    pub fn at(mut self, address: &LocalAddress) -> Self {
        self.peer = Some(address.peer.to_string());
        self.http(&address.http.to_string())
    }

    /// Forms a cluster with the nodes at these addresses, or joins theirs; without any it is alone.
    #[must_use]
    pub fn seeds(mut self, seeds: &[String]) -> Self {
        seeds.clone_into(&mut self.seeds);
        self
    }

    /// With these settings, as environment variables.
    #[must_use]
    pub fn with<'a>(mut self, settings: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        self.settings.extend(settings.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())));
        self
    }

    /// With nothing said about who may sign up.
    #[must_use]
    pub fn with_default_sign_up(self) -> Self {
        self.without(SIGN_UP)
    }

    /// With the default of the setting that has this variable.
    #[must_use]
    pub(super) fn without(mut self, variable: &str) -> Self {
        self.settings.retain(|(name, _)| name != variable);
        self
    }

    /// By another program.
    #[must_use]
    pub fn by(mut self, program: &Path) -> Self {
        program.clone_into(&mut self.program);
        self
    }

    /// In this network namespace; `None`: in that of this process.
    #[must_use]
    pub fn on_host(mut self, namespace: Option<&str>) -> Self {
        self.namespace = namespace.map(str::to_owned);
        self
    }

    /// Writes what it says to this file.
    #[must_use]
    pub fn logging_to(mut self, log: PathBuf) -> Self {
        self.log = log;
        self
    }

    /// Where it keeps its data.
    pub fn data_dir(&self) -> &Path {
        &self.data_dir
    }

    /// Whether it speaks TLS with clients.
    pub fn is_secure(&self) -> bool {
        self.settings.iter().any(|(name, _)| name == TLS_CERTIFICATE)
    }

    /// The settings by which nodes, and who speaks to them as one, know each other.
    pub fn peer_settings(&self) -> impl Iterator<Item = (&str, &str)> {
        let peer = self.settings.iter().filter(|(name, _)| name.starts_with("MADANG_PEER__"));
        peer.map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// Starts it.
    pub(super) fn spawn(&self) -> anyhow::Result<Child> {
        let shown = self.program.display();
        let program = self.program.canonicalize().with_context(|| {
            format!("there is no server at {shown}; name it with --madang, or build it with `make build`")
        })?;
        let data = self.data_dir.display();
        std::fs::create_dir_all(&self.data_dir).with_context(|| format!("cannot make the folder {data}"))?;
        let log = File::options().create(true).append(true).open(&self.log);
        let log = log.with_context(|| format!("cannot write the node's log {}", self.log.display()))?;
        let words = self.before(&program);
        let (first, before) = words.split_first().context("no program")?;
        let mut command = Command::new(first);
        command.args(before).arg("serve").arg("--data-dir").arg(&self.data_dir);
        command.args(["--http-listen", &self.http, "--ready-file"]).arg(&self.ready_file);
        command.args(["--peer-listen", self.peer.as_deref().unwrap_or("127.0.0.1:0")]);
        if !self.seeds.is_empty() {
            command.args(["--seeds", &self.seeds.join(",")]);
        }
        command.envs(self.settings.iter().map(|(name, value)| (name, value)));
        // Where nobody keeps a madang.toml, and where no disk is held that is to be unmounted.
        command.current_dir("/");
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        command.spawn().with_context(|| format!("cannot start {shown}"))
    }

    /// The program and what starts it. Each of these replaces itself by the next, so that the child's process id is the
    /// node's.
    fn before(&self, program: &Path) -> Vec<String> {
        let mut words = Vec::new();
        if let Some(namespace) = &self.namespace {
            // Not `ip netns exec`: it copies the mounts, and a disk could not be unmounted any more.
            words.extend(["nsenter".to_owned(), format!("--net=/run/netns/{namespace}")]);
        }
        if Path::new(SETPRIV).exists() {
            words.extend([SETPRIV, "--pdeathsig", "KILL"].map(str::to_owned));
        }
        words.push(program.to_string_lossy().into_owned());
        words
    }
}

/// The whole name with an ending: there may be dots in it.
fn with_ending(files: &Path, ending: &str) -> PathBuf {
    let mut name = files.as_os_str().to_owned();
    name.push(".");
    name.push(ending);
    name.into()
}
