//! What only Linux has. `macos.rs` has the same functions; `lib.rs` chooses one of the two as `os`.

use std::fs::File;
use std::io;
use std::time::Duration;

use rustix::fs::{FallocateFlags, fallocate};
use rustix::io::Errno;
use rustix::process::{Pid, Resource, getpid, getpriority_process, getrlimit, setpriority_process};
use rustix::thread::gettid;
use rustix::time::ClockId;

use crate::clock::read;
use crate::threads::SystemThread;

/// Sets the priority of the calling thread `niceness` below that of the process's first thread.
pub(crate) fn lower_own_priority(niceness: i32) -> io::Result<()> {
    let of_process = getpriority_process(Some(getpid()))?;
    Ok(setpriority_process(Some(gettid()), of_process + niceness)?)
}

/// Lowers the priority of all threads of this process but one, and of those that they start from now on. Nobody needs a
/// right for it, and nobody can take it back. Errors: the system does not tell which threads there are.
pub fn lower_priority_of_all_but(spared: SystemThread, niceness: i32) -> io::Result<()> {
    for task in std::fs::read_dir("/proc/self/task")? {
        let number = task?.file_name().to_str().and_then(|name| name.parse().ok());
        let Some(thread) = number.and_then(Pid::from_raw).filter(|thread| Some(*thread) != spared.0) else {
            continue;
        };
        match setpriority_process(Some(thread), niceness) {
            // It has ended meanwhile.
            Ok(()) | Err(Errno::SRCH) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

/// Gives a file blocks for `bytes` without changing its length. Errors: no space, or the file system cannot do this.
pub fn reserve_blocks(file: &File, bytes: u64) -> io::Result<()> {
    Ok(fallocate(file, FallocateFlags::KEEP_SIZE, 0, bytes)?)
}

/// How far this process may raise its limit of open files. `None`: without end.
pub fn open_files_ceiling() -> Option<u64> {
    getrlimit(Resource::Nofile).maximum
}

pub(crate) fn own_thread_id() -> Option<Pid> {
    Some(gettid())
}

/// The time since boot, suspensions included.
pub(crate) fn time_since_boot() -> Duration {
    read(ClockId::Boottime)
}

/// The time since boot without suspensions, at the same rate. `Instant` reads this clock.
pub(crate) fn time_awake() -> Duration {
    read(ClockId::Monotonic)
}
