//! A machine of the world: an address, a clock, a disk, and the node that runs on it.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicI64, AtomicU64};
use std::time::Duration;
use std::{fmt, fs, io};

use madang_cluster::Cluster;
use parking_lot::Mutex;

use crate::network::Kernel;
use crate::node::{self, NodeHandle};
use crate::process::Process;
use crate::timeline::note;
use crate::world::World;

/// The number of the machine of the clients and the operator.
pub(crate) const CLIENTS: u8 = 100;

/// What a machine runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MachineRole {
    Node,
    Gateway,
}

pub(crate) struct Machine {
    /// From 1. The record of the clients calls it node 1; the ids that the cluster gives are others.
    pub(crate) number: u8,
    pub(crate) role: MachineRole,
    /// Why the cluster has refused its process.
    pub(crate) refusal: Mutex<Option<String>>,
    pub(crate) kernel: Kernel,
    pub(crate) clock_error_ms: AtomicI64,
    /// For how long all machines were suspended at once. The time of the world leaves that out.
    pub(crate) skipped_ms: AtomicU64,
    /// The longest that its disk takes for a job.
    pub(crate) disk_ms_max: AtomicU64,
    /// What each sync of its log takes on top of that.
    pub(crate) sync_takes: Mutex<Duration>,
    /// The same for each blocking job.
    pub(crate) job_takes: Mutex<Duration>,
    state: Mutex<MachineState>,
}

#[derive(Default)]
struct MachineState {
    /// `None`: nobody starts a node here.
    seeds: Option<Vec<String>>,
    /// The data folder of the last process.
    folder: Option<PathBuf>,
    /// The settings in which its node differs from the others.
    settings: Vec<(&'static str, String)>,
    starts: u64,
    running: Option<(&'static Process, Arc<NodeHandle>)>,
}

impl Machine {
    pub(crate) fn new(number: u8, role: MachineRole, disk_ms_max: u64) -> Self {
        let (refusal, kernel, clock_error_ms, skipped_ms, state) = Default::default();
        Self {
            number,
            role,
            refusal,
            kernel,
            clock_error_ms,
            skipped_ms,
            disk_ms_max: disk_ms_max.into(),
            sync_takes: Mutex::default(),
            job_takes: Mutex::default(),
            state,
        }
    }

    pub(crate) fn is_gateway(&self) -> bool {
        self.role == MachineRole::Gateway
    }

    /// An address for documentation (RFC 5737).
    pub(crate) fn ip(&self) -> IpAddr {
        Ipv4Addr::new(192, 0, 2, self.number).into()
    }

    pub(crate) fn http_address(&self) -> SocketAddr {
        (self.ip(), 7300).into()
    }

    pub(crate) fn peer_address(&self) -> String {
        SocketAddr::from((self.ip(), 7400)).to_string()
    }

    pub(crate) fn url(&self) -> String {
        format!("http://{}", self.http_address())
    }

    /// Whether a node is to run here.
    pub(crate) fn is_in_service(&self) -> bool {
        self.state.lock().seeds.is_some()
    }

    pub(crate) fn process(&self) -> Option<&'static Process> {
        self.state.lock().running.as_ref().map(|(process, _)| *process)
    }

    pub(crate) fn node(&self) -> Option<Arc<NodeHandle>> {
        self.state.lock().running.as_ref().map(|(_, node)| node.clone())
    }

    /// `None`: no node runs here, or it is still starting.
    pub(crate) fn cluster(&self) -> Option<Cluster> {
        self.node()?.cluster().cloned()
    }

    /// Gives its node a setting of its own, from its next start on.
    pub(crate) fn set(&self, key: &'static str, value: impl ToString) {
        self.state.lock().settings.push((key, value.to_string()));
    }

    pub(crate) fn settings(&self) -> Vec<(&'static str, String)> {
        self.state.lock().settings.clone()
    }

    /// Exchanges the data folder with which its node starts next. `None` is an empty disk.
    pub(crate) fn swap_folder(&self, folder: Option<PathBuf>) -> Option<PathBuf> {
        std::mem::replace(&mut self.state.lock().folder, folder)
    }

    /// Starts a node with an empty disk.
    pub(crate) fn install(&'static self, world: &'static World, seeds: Vec<String>) {
        self.retire(world);
        self.state.lock().seeds = Some(seeds);
        self.start(world);
    }

    /// Ends its node permanently, and forgets its disk.
    pub(crate) fn retire(&'static self, world: &'static World) {
        self.kill(world);
        let mut state = self.state.lock();
        (state.seeds, state.folder) = (None, None);
    }

    /// Starts its node, unless one runs or none is to.
    pub(crate) fn start(&'static self, world: &'static World) {
        let mut state = self.state.lock();
        let (Some(seeds), None) = (state.seeds.clone(), &state.running) else { return };
        state.starts += 1;
        // The process before keeps its files open, and RocksDB its lock.
        let folder = PathBuf::from(format!("node{}-{}", self.number, state.starts));
        let before = state.folder.replace(folder.clone());
        if let Some(before) = before.filter(|before| before.exists()) {
            copy_at_one_moment(&before, &folder);
        }
        let handle = Arc::new(NodeHandle::default());
        let shared = handle.clone();
        let process = world.spawn(self, move || node::run(world, self, (folder, seeds), shared));
        state.running = Some((process, handle));
    }

    /// Ends its process at once, if that has not ended by itself.
    pub(crate) fn kill(&'static self, world: &'static World) {
        let Some((process, node)) = self.state.lock().running.take() else { return };
        process.has_ended.store(true, SeqCst);
        node.count_paths();
        note(format_args!("the process of {self} is gone"));
        world.change_network(move |network| network.bounce(self.ip()));
    }
}

impl PartialEq for Machine {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl fmt::Display for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number {
            CLIENTS => f.pad("outside"),
            number if self.is_gateway() => f.pad(&format!("gateway {number}")),
            number => f.pad(&format!("node {number}")),
        }
    }
}

/// The threads of RocksDB may still be merging files. They change no row, so any moment will do.
fn copy_at_one_moment(from: &Path, to: &Path) {
    let copy = || -> io::Result<bool> {
        let listed = list(from)?;
        fs::create_dir(to)?;
        for (path, bytes) in &listed {
            let target = to.join(path.strip_prefix(from).expect("it is inside"));
            match bytes {
                None => fs::create_dir(target)?,
                Some(_) => drop(fs::copy(path, target)?),
            }
        }
        Ok(list(from)? == listed)
    };
    loop {
        match copy() {
            Ok(true) => return,
            Err(error) if error.kind() != io::ErrorKind::NotFound => panic!("{}: {error}", from.display()),
            _ => drop(fs::remove_dir_all(to)),
        }
    }
}

/// All that is in a folder, with the lengths of files.
fn list(folder: &Path) -> io::Result<BTreeMap<PathBuf, Option<u64>>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let about = path.metadata()?;
        if about.is_dir() {
            found.append(&mut list(&path)?);
        }
        found.insert(path, about.is_file().then_some(about.len()));
    }
    Ok(found)
}
