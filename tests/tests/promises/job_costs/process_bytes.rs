//! What Linux has counted of a process, whether or not its page cache had the bytes.

use std::fs;
use std::ops::{Add, Sub};
use std::process::Command;

use madang_tests::cluster::ClusterMember;

#[derive(Clone, Copy)]
pub(super) struct ProcessBytes {
    pub(super) read: u64,
    pub(super) written: u64,
}

impl ProcessBytes {
    /// Since its start. The pages that it has touched in mapped files of its data folder count as read.
    pub(super) fn of_node(node: &ClusterMember) -> Self {
        let file = |name: &str| fs::read_to_string(format!("/proc/{}/{name}", node.pid().unwrap())).unwrap();
        let (maps, data) = (file("smaps"), node.data_dir().canonicalize().unwrap());
        let mapped_kib: u64 = maps.split(data.to_str().unwrap()).skip(1).map(|map| field(map, "Rss:")).sum();
        Self::parse(&file("io")) + Self { read: 1_024 * mapped_kib, written: 0 }
    }

    /// Runs a command. The counts of a shell include those of its children that have ended.
    pub(super) fn of_command(command: &Command) -> Self {
        let mut shell = Command::new("sh");
        shell
            .args(["-c", r#""$@" >&2 && cat /proc/$$/io"#, "sh"])
            .arg(command.get_program())
            .args(command.get_args());
        let ended =
            shell.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?)))).output().unwrap();
        assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
        Self::parse(&String::from_utf8_lossy(&ended.stdout))
    }

    fn parse(io: &str) -> Self {
        Self { read: field(io, "rchar:"), written: field(io, "wchar:") }
    }
}

impl Add for ProcessBytes {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { read: self.read + other.read, written: self.written + other.written }
    }
}

impl Sub for ProcessBytes {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self {
            read: self.read.saturating_sub(other.read),
            written: self.written.saturating_sub(other.written),
        }
    }
}

/// The number in the first line with this name.
fn field(text: &str, name: &str) -> u64 {
    text.lines()
        .find_map(|line| line.strip_prefix(name)?.split_whitespace().next()?.parse().ok())
        .expect(name)
}
