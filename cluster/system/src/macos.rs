//! The functions of `linux.rs` for macOS.
//!
//! Source: `clock_gettime(3)`, `fsync(2)` and `setrlimit(2)` of macOS.

#![expect(unsafe_code, reason = "rustix lacks these clocks, classes of threads and sysctl")]

use std::fs::File;
use std::time::Duration;
use std::{io, ptr};

use rustix::process::{Pid, Resource, getrlimit};

use crate::threads::SystemThread;

// Here `fsync` leaves data in the drive's cache. The standard library asks for more, but RocksDB only if it is compiled
// with this flag. `.cargo/config.toml` sets it, which `cargo install --git` does not read.
const _: () = assert!(
    has_full_sync(option_env!("CXXFLAGS")) || has_full_sync(TARGET_CXXFLAGS),
    "set CXXFLAGS=-DHAVE_FULLFSYNC: without it, a power cut may lose acknowledged messages on macOS"
);

const TARGET_CXXFLAGS: Option<&str> = if cfg!(target_arch = "aarch64") {
    option_env!("CXXFLAGS_aarch64_apple_darwin")
} else {
    option_env!("CXXFLAGS_x86_64_apple_darwin")
};

/// `OPEN_MAX`, which every version of macOS allows.
const OPEN_FILES_ALWAYS_ALLOWED: u64 = 10_240;

/// Lowers the priority of the calling thread. Threads have no niceness here, but one of a few classes.
pub(crate) fn lower_own_priority(_niceness: i32) -> io::Result<()> {
    // SAFETY: it takes two numbers and touches no memory of ours.
    match unsafe { libc::pthread_set_qos_class_self_np(libc::qos_class_t::QOS_CLASS_UTILITY, 0) } {
        0 => Ok(()),
        code => Err(io::Error::from_raw_os_error(code)),
    }
}

/// Errors: always, since a thread can change only its own class.
pub fn lower_priority_of_all_but(_spared: SystemThread, _niceness: i32) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Errors: always. A file with a length instead would go into every copy of its folder.
pub fn reserve_blocks(_file: &File, _bytes: u64) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// How far this process may raise its limit of open files. The hard limit is usually infinite, but the kernel has its own.
pub fn open_files_ceiling() -> Option<u64> {
    let (mut files, mut bytes): (libc::c_int, _) = (0, size_of::<libc::c_int>());
    let name = c"kern.maxfilesperproc";
    // SAFETY: the name ends with a zero, and `bytes` is the size of `files`. Nothing is set.
    let status = unsafe {
        libc::sysctlbyname(name.as_ptr(), (&raw mut files).cast(), &raw mut bytes, ptr::null_mut(), 0)
    };
    let allowed = u64::try_from(files).ok().filter(|_| status == 0).unwrap_or(OPEN_FILES_ALWAYS_ALLOWED);
    Some(getrlimit(Resource::Nofile).maximum.map_or(allowed, |hard| hard.min(allowed)))
}

/// Threads have no process id of their own here.
pub(crate) fn own_thread_id() -> Option<Pid> {
    None
}

/// The time since boot, sleep included. `CLOCK_MONOTONIC` includes it too, but is adjusted, so it would drift from
/// `time_awake`.
pub(crate) fn time_since_boot() -> Duration {
    read(libc::CLOCK_MONOTONIC_RAW)
}

/// The time since boot without sleep, at the same rate. `Instant` reads this clock.
pub(crate) fn time_awake() -> Duration {
    read(libc::CLOCK_UPTIME_RAW)
}

fn read(clock: libc::clockid_t) -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: it writes only to `time`. It fails only for an unknown clock, and macOS has had both since 10.12.
    unsafe { libc::clock_gettime(clock, &raw mut time) };
    Duration::new(
        u64::try_from(time.tv_sec).unwrap_or_default(),
        u32::try_from(time.tv_nsec).unwrap_or_default(),
    )
}

/// `str::contains` cannot run while compiling.
const fn has_full_sync(flags: Option<&str>) -> bool {
    const fn begins_with(text: &[u8], start: &[u8]) -> bool {
        match (text, start) {
            (_, []) => true,
            ([found, text @ ..], [wanted, start @ ..]) => *found == *wanted && begins_with(text, start),
            ([], _) => false,
        }
    }
    let Some(flags) = flags else { return false };
    let mut flags = flags.as_bytes();
    while let [_, rest @ ..] = flags {
        if begins_with(flags, b"-DHAVE_FULLFSYNC") {
            return true;
        }
        flags = rest;
    }
    false
}
