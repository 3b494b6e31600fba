//! Exits the process.
#![expect(unexpected_cfgs, reason = "deploy/dist/guided-build.sh sets `profiling`")]

use std::io::Write;
use std::time::Duration;

use crate::telemetry::bounded_write::run_with_timeout;

/// Exits without running the global destructors of the C++ libraries. They would destroy locks that RocksDB
/// threads still use, and abort a process that had shut down cleanly. Everything that must be on disk is synced
/// before.
#[expect(unsafe_code, reason = "the standard library can only exit with destructors, or abort")]
pub(super) fn exit_without_destructors(code: i32) -> ! {
    // Flushing is limited in time: the reader of standard output may be gone or blocked.
    run_with_timeout(Duration::from_secs(1), || drop(std::io::stdout().flush()));
    #[cfg(profiling)]
    {
        // SAFETY: LLVM's runtime defines this function without arguments. A destructor would have called it.
        unsafe extern "C" {
            safe fn __llvm_profile_write_file() -> libc::c_int;
        }
        __llvm_profile_write_file();
    }
    // SAFETY: `_exit` takes any code, touches no memory of ours and does not return.
    unsafe { libc::_exit(code) }
}
