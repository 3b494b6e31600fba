//! Without a secret, a node has nothing for other users of the machine.

use std::fs::{self, File};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use madang_test_support::{block_for, skip};
use tempfile::TempDir;

use crate::program::{LIMIT, PROGRAM, Serving, program};

const ROOT: u32 = 0;
const OWNER: u32 = 64_001;
const STRANGER: u32 = 64_002;

/// A folder for everybody, with the program in it: other users may not reach the target folder.
struct Machine(TempDir);

impl Machine {
    fn new() -> Option<Self> {
        if !rustix::process::geteuid().is_root() {
            skip("root, to run programs as other users");
            return None;
        }
        let folder = TempDir::new().unwrap();
        open_to_all(folder.path());
        fs::copy(PROGRAM, folder.path().join("madang")).unwrap();
        Some(Self(folder))
    }

    fn command(&self, user: u32, folder: &Path, line: &[&str]) -> Command {
        open_to_all(folder);
        let mut command = program(self.0.path().join("madang").to_str().unwrap(), folder, line);
        command.uid(user).gid(user);
        command
    }

    fn node(&self, user: u32, more: &[&str]) -> Serving {
        Serving::start_by(|folder, line| self.command(user, folder, line), more)
    }

    /// Runs a command against a node, from a folder that is not the node's. Answers its code and errors.
    fn ask(&self, user: u32, node: &Serving, line: &[&str]) -> (Option<i32>, String) {
        let done = self.command(user, self.0.path(), line).args(["--node", node.peer()]).output().unwrap();
        (done.status.code(), String::from_utf8(done.stderr).unwrap())
    }

    /// Starts a node with `seed` as its only seed, and waits until its log has a text.
    fn knocks(&self, user: u32, seed: &Serving, said: &str) {
        let (folder, free) = (TempDir::new().unwrap(), TcpListener::bind("127.0.0.1:0").unwrap());
        let (log, listen) = (folder.path().join("log"), free.local_addr().unwrap().to_string());
        drop(free);
        let line =
            ["serve", "--http-listen", "127.0.0.1:0", "--peer-listen", &listen, "--seeds", seed.peer()];
        let mut command = self.command(user, folder.path(), &line);
        let _node =
            Knocking(command.stdout(Stdio::null()).stderr(File::create(&log).unwrap()).spawn().unwrap());
        block_for(said, LIMIT, || fs::read_to_string(&log).unwrap().contains(said).then_some(()));
    }
}

/// A node that is not let in. Dropping it kills it.
struct Knocking(Child);

impl Drop for Knocking {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn open_to_all(folder: &Path) {
    fs::set_permissions(folder, fs::Permissions::from_mode(0o777)).unwrap();
}

#[test]
fn without_a_secret_only_the_nodes_own_user_and_root_are_operators() {
    let Some(machine) = Machine::new() else { return };
    let node = machine.node(OWNER, &["--set", "auth.argon2_memory_kib=64"]);
    assert_eq!(machine.ask(OWNER, &node, &["user", "add", "anna"]).0, Some(0));
    for user in [STRANGER, OWNER, ROOT] {
        let folder = format!("backup-of-{user}");
        for line in
            [&["backup", &folder][..], &["user", "password", "anna"], &["user", "admin", "anna"], &["tune"]]
        {
            let (code, said) = machine.ask(user, &node, line);
            assert_eq!(code, Some(i32::from(user == STRANGER)), "{user} {line:?}: {said}");
            assert_eq!(said.contains("own user, 64001, not to user 64002"), user == STRANGER, "{said}");
        }
    }
}

#[test]
fn without_a_secret_nodes_of_two_users_never_become_a_cluster() {
    let Some(machine) = Machine::new() else { return };
    machine.knocks(STRANGER, &machine.node(OWNER, &[]), "own user, 64001, not to user 64002");
    // The stranger's node would take root's. But root's does not give its data to whoever listens at a seed.
    machine.knocks(ROOT, &machine.node(STRANGER, &[]), "own user, 0, not to user 64002");
}

#[test]
fn with_a_secret_whoever_knows_it_is_an_operator() {
    let Some(machine) = Machine::new() else { return };
    let node = machine.node(OWNER, &["--set", "peer.secret=5ecret"]);
    assert_eq!(machine.ask(STRANGER, &node, &["tune", "--set", "peer.secret=5ecret"]).0, Some(0));
    assert_eq!(machine.ask(ROOT, &node, &["tune"]).0, Some(1));
}
