//! The `madang` binary: sets the allocator and runs the command line.

/// Glibc's allocator keeps gigabytes after many sessions have started and stopped; jemalloc returns them.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() {
    madang_node::cli::main()
}
