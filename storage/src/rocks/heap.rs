//! Returns the memory that RocksDB has freed to the system. RocksDB uses the C library's allocator, and that of glibc
//! keeps free pages between used ones.

/// Takes some milliseconds, in which other threads may wait to allocate.
#[cfg(target_env = "gnu")]
#[expect(unsafe_code, reason = "only glibc's malloc_trim returns these pages")]
pub(crate) fn trim_heap() {
    unsafe extern "C" {
        // SAFETY: it takes any number, and touches only memory that is free.
        safe fn malloc_trim(kept_bytes: usize) -> std::ffi::c_int;
    }

    malloc_trim(0);
}

#[cfg(not(target_env = "gnu"))]
pub(crate) fn trim_heap() {}
