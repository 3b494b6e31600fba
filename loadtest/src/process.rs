//! CPU time, memory and sockets of a process, from `/proc`. Linux only; elsewhere there are no figures.

use std::io::{BufRead, BufReader};
use std::net::SocketAddrV4;
use std::time::Duration;

use anyhow::Context;

/// Clock ticks per second in `/proc/<pid>/stat`: 100 on every Linux that Rust runs on.
const TICKS_PER_SECOND: u64 = 100;
/// Where the time in user mode stands there, behind the name; that in kernel mode follows.
const OWN_TIME_FIELD: usize = 11;
/// The same for children that have ended.
const CHILDREN_TIME_FIELD: usize = 13;
/// Where the inode stands in a line of `/proc/net/tcp`.
const INODE_FIELD: usize = 9;

/// CPU time a process has used, in user and kernel mode together.
pub fn cpu_time(pid: u32) -> Option<Duration> {
    parse_stat(&std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?, OWN_TIME_FIELD)
}

/// CPU time this process has used.
pub fn own_cpu_time() -> Option<Duration> {
    cpu_time(std::process::id())
}

/// CPU time of all children of this process that have ended and were waited for.
pub(crate) fn ended_children_cpu_time() -> anyhow::Result<Duration> {
    let stat = std::fs::read_to_string("/proc/self/stat").ok();
    stat.and_then(|stat| parse_stat(&stat, CHILDREN_TIME_FIELD))
        .context("CPU time is read from /proc: Linux only")
}

/// Memory that a process occupies, in bytes.
pub fn memory_bytes(pid: u32) -> Option<u64> {
    parse_status(&std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?, "VmRSS:")
}

/// The part of that which holds files, above all the program itself. The kernel can drop it and read it again.
pub fn file_memory_bytes(pid: u32) -> Option<u64> {
    parse_status(&std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?, "RssFile:")
}

/// The most memory that a process has ever occupied, in bytes.
pub fn peak_memory_bytes(pid: u32) -> Option<u64> {
    parse_status(&std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?, "VmHWM:")
}

/// The bytes that a process has caused to be written to disks.
pub(crate) fn written_bytes(pid: u32) -> Option<u64> {
    let counts = std::fs::read_to_string(format!("/proc/{pid}/io")).ok()?;
    counts.lines().find_map(|line| line.strip_prefix("write_bytes: "))?.parse().ok()
}

/// The inode of the TCP socket with these two ends, if a process has it open.
pub(crate) fn socket_inode(local: SocketAddrV4, remote: SocketAddrV4) -> Option<u64> {
    let hex = |end: SocketAddrV4| format!("{:08X}:{:04X}", u32::from_ne_bytes(end.ip().octets()), end.port());
    let ends = format!("{} {}", hex(local), hex(remote));
    // A read can miss a line while other sockets come and go.
    (0..3).find_map(|_| {
        let table = BufReader::new(std::fs::File::open("/proc/net/tcp").ok()?);
        let mut lines = table.lines().map_while(Result::ok);
        let line = lines.find(|line| {
            line.split_once(':').is_some_and(|(_, rest)| rest.trim_start().starts_with(&ends))
        })?;
        line.split_ascii_whitespace().nth(INODE_FIELD)?.parse().ok().filter(|inode| *inode != 0)
    })
}

/// Whether a process has the socket with this inode open.
pub(crate) fn has_socket(pid: u32, inode: u64) -> bool {
    let socket = format!("socket:[{inode}]");
    let mut files = std::fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    files
        .any(|file| std::fs::read_link(file.path()).is_ok_and(|target| target.as_os_str() == socket.as_str()))
}

fn parse_status(status: &str, name: &str) -> Option<u64> {
    let line = status.lines().find_map(|line| line.strip_prefix(name))?;
    let kib: u64 = line.split_ascii_whitespace().next()?.parse().ok()?;
    Some(kib * 1024)
}

fn parse_stat(stat: &str, field: usize) -> Option<Duration> {
    // The name in parentheses may hold anything, also spaces and parentheses.
    let (_, behind_name) = stat.rsplit_once(')')?;
    let mut fields = behind_name.split_ascii_whitespace().skip(field);
    let user: u64 = fields.next()?.parse().ok()?;
    let kernel: u64 = fields.next()?.parse().ok()?;
    Some(Duration::from_millis((user + kernel) * 1000 / TICKS_PER_SECOND))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_and_kernel_time_are_added_whatever_the_name_holds() {
        let stat = "42 (a) b) c) S 1 2 3 4 5 6 7 8 9 10 150 50 200 100 20 0";
        assert_eq!(parse_stat(stat, OWN_TIME_FIELD), Some(Duration::from_secs(2)));
        assert_eq!(parse_stat(stat, CHILDREN_TIME_FIELD), Some(Duration::from_secs(3)));
        assert_eq!(parse_stat("nonsense", OWN_TIME_FIELD), None);
    }

    #[test]
    fn memory_is_told_in_bytes() {
        let status = "Name:\tmadang\nVmHWM:\t   15 kB\nVmRSS:\t   12 kB\nThreads:\t3\n";
        assert_eq!(parse_status(status, "VmRSS:"), Some(12 * 1024));
        assert_eq!(parse_status(status, "VmHWM:"), Some(15 * 1024));
        assert_eq!(parse_status("Name:\tmadang\n", "VmRSS:"), None);
    }
}
