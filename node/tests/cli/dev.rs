//! `madang dev`: restarts killed nodes and leaves no processes behind.

use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};

use madang_test_support::block_for;
use serde_json::Value;
use tempfile::TempDir;

use crate::program::{LIMIT, madang, run};

/// The distance between the first port for clients and the first for other nodes.
const PEER_OFFSET: u16 = 10_000;

/// The first of several free ports, with free ports for the other nodes above it.
fn free_port() -> u16 {
    // Both ranges are below the ports that the system assigns on its own.
    let range = 12_000..22_000_u16;
    // Tests of one process run in parallel, so each starts at another port.
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let offset = u16::try_from(std::process::id() % 900).unwrap() * 10;
    let offset = offset + NEXT.fetch_add(100, Ordering::Relaxed);
    let mut ports = (0..900).map(|step| range.start + (offset + step * 10) % 9_900);
    let is_free = |port: u16| TcpListener::bind(("127.0.0.1", port)).is_ok();
    ports.find(|port| (0..3).all(|next| is_free(port + next) && is_free(port + PEER_OFFSET + next))).unwrap()
}

struct Dev {
    child: Child,
    folder: TempDir,
    peer_port: u16,
}

impl Dev {
    fn start() -> Self {
        let folder = TempDir::new().unwrap();
        let http_port = free_port();
        let peer_port = http_port + PEER_OFFSET;
        let (http, peer) = (http_port.to_string(), peer_port.to_string());
        let mut line = vec!["dev", "--http-port", &http, "--peer-port", &peer, "--log-files"];
        line.extend(["--restart-after", "100ms", "--set", "raft.shards=2"]);
        let child = madang(folder.path(), &line).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        Self { child, folder, peer_port }
    }

    /// The process id of a node that is ready.
    fn ready(&self, number: u16) -> Option<u32> {
        let file = self.folder.path().join(format!("madang-dev/node-{number}.ready"));
        let about: Value = serde_json::from_str(&std::fs::read_to_string(file).ok()?).ok()?;
        u32::try_from(about["pid"].as_u64()?).ok()
    }

    fn wait_ready(&mut self) -> Vec<u32> {
        block_for("three nodes to be ready", LIMIT, || {
            assert!(self.child.try_wait().unwrap().is_none(), "madang dev ended");
            (1..=3).map(|number| self.ready(number)).collect()
        })
    }

    fn peer(&self, number: u16) -> String {
        format!("127.0.0.1:{}", self.peer_port + number - 1)
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn kill_9(pid: u32) {
    let killed = std::process::Command::new("kill").args(["-9", &pid.to_string()]).status().unwrap();
    assert!(killed.success());
}

/// Whether the process runs. A zombie does not count.
fn runs(pid: u32) -> bool {
    let status = std::fs::read_to_string(Path::new("/proc").join(pid.to_string()).join("stat"));
    status.is_ok_and(|stat| !stat.rsplit(") ").next().unwrap_or_default().starts_with('Z'))
}

#[test]
fn a_killed_node_comes_back_and_a_killed_parent_takes_its_nodes_along() {
    let mut dev = Dev::start();
    let first = dev.wait_ready();
    kill_9(first[2]);
    let status = run(&["status", "--exit-when-healthy", "--node", &dev.peer(1)]);
    assert_eq!(status.code, Some(0), "{}{}", status.out, status.err);
    block_for("another process of node 3", LIMIT, || dev.ready(3).filter(|pid| *pid != first[2]));

    let second = dev.wait_ready();
    dev.child.kill().unwrap();
    dev.child.wait().unwrap();
    block_for("all nodes to end", LIMIT, || second.iter().all(|pid| !runs(*pid)).then_some(()));
}

#[test]
fn no_node_starts_if_one_of_the_ports_is_taken() {
    let (folder, port) = (TempDir::new().unwrap(), free_port());
    let (http, peer) = (port.to_string(), (port + PEER_OFFSET).to_string());
    for taken in [port + PEER_OFFSET, port + 2] {
        let _other_program = TcpListener::bind(("127.0.0.1", taken)).unwrap();
        let ended =
            madang(folder.path(), &["dev", "--http-port", &http, "--peer-port", &peer]).output().unwrap();
        let said = String::from_utf8(ended.stderr).unwrap();
        assert_eq!(ended.status.code(), Some(1), "{said}");
        assert!(!folder.path().join("madang-dev").exists(), "{said}");
        assert!(said.contains("cannot listen on 127.0.0.1:") && said.contains("--peer-port"), "{said}");
    }
}

#[test]
fn a_node_whose_port_is_taken_names_the_flag_and_does_not_blame_its_folder() {
    let other_program = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = other_program.local_addr().unwrap().to_string();
    for (taken, free) in [("--peer-listen", "--http-listen"), ("--http-listen", "--peer-listen")] {
        let said = run(&["serve", taken, &address, free, "127.0.0.1:0"]);
        assert_eq!(said.code, Some(1), "{}", said.err);
        let error = said.err.lines().last().unwrap();
        assert!(error.contains(&address) && error.contains(taken) && !error.contains("folder"), "{error}");
    }
}

#[test]
fn sigterm_ends_all_nodes_in_good_order() {
    let mut dev = Dev::start();
    let pids = dev.wait_ready();
    let asked = std::process::Command::new("kill").arg(dev.child.id().to_string()).status().unwrap();
    assert!(asked.success());
    let status = block_for("madang dev to end", LIMIT, || dev.child.try_wait().unwrap());
    assert_eq!(status.code(), Some(0));
    assert!(pids.iter().all(|pid| !runs(*pid)));
    for number in 1..=3 {
        let log = std::fs::read_to_string(dev.folder.path().join(format!("madang-dev/node-{number}.log")));
        assert!(log.unwrap().contains("stopped"), "node {number} did not stop in good order");
    }
}
