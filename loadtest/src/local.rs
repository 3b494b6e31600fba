//! Nodes on this machine: one module starts, kills, freezes and restarts them, for drills, measurements, replays and
//! the process tests.
//!
//! A [`Launch`] says how a node is started, a [`LocalNode`] is its process, a [`LocalCluster`] several of them that
//! know each other. Every process ends with whoever started it, also after `kill -9`.

mod address;

mod launch;

mod node;

mod cluster_status;

mod operator_command;

mod cluster;

mod syscall_fault;

pub use address::{LocalAddress, free_addresses};
pub use cluster::{KeepFiles, LocalCluster};
pub use launch::{Launch, TLS_CERTIFICATE, TLS_KEY};
pub use node::LocalNode;
pub use syscall_fault::SyscallFault;

use std::path::PathBuf;

/// Proves to nodes that they, or who asks about the cluster, belong to it.
pub const SECRET: &str = "a secret of nodes on one machine";

/// All users of a replay come from one address; what they may say in a second stays limited.
pub const REPLAY_SETTINGS: [(&str, &str); 2] =
    [("MADANG_LIMITS__SIGN_UPS_PER_MINUTE", "0"), ("MADANG_LIMITS__LOGINS_PER_MINUTE", "0")];

/// No limits by person, address or room, since a few users on this machine send as much as they can; cheap passwords,
/// since nobody measures them.
pub const LOAD_SETTINGS: [(&str, &str); 7] = [
    ("MADANG_LIMITS__SENDS_PER_SECOND", "1000000"),
    ("MADANG_LIMITS__SENDS_BURST", "1000000"),
    ("MADANG_LIMITS__ROOM_SENDS_PER_SECOND", "0"),
    ("MADANG_LIMITS__SIGN_UPS_PER_MINUTE", "0"),
    ("MADANG_LIMITS__LOGINS_PER_MINUTE", "0"),
    ("MADANG_LIMITS__REQUESTS_PER_MINUTE", "0"),
    ("MADANG_AUTH__ARGON2_MEMORY_KIB", "64"),
];

/// As [`LOAD_SETTINGS`], and no limits by connection or of searches: scenarios want to see what the node can take.
pub const SCENARIO_SETTINGS: [(&str, &str); 9] = {
    let [sends, burst, room_sends, sign_ups, logins, requests, passwords] = LOAD_SETTINGS;
    [
        sends,
        burst,
        room_sends,
        sign_ups,
        logins,
        requests,
        passwords,
        ("MADANG_LIMITS__COMMANDS_PER_SECOND", "0"),
        ("MADANG_LIMITS__SEARCHES_PER_MINUTE", "0"),
    ]
};

/// The server's binary: the one that was named, or `MADANG_BIN`, or the one beside this program.
pub fn server_binary(named: Option<PathBuf>) -> PathBuf {
    let beside = || std::env::current_exe().ok().map(|program| program.with_file_name("madang"));
    named
        .or_else(|| std::env::var_os("MADANG_BIN").map(PathBuf::from))
        .or_else(beside)
        .unwrap_or_else(|| PathBuf::from("madang"))
}
