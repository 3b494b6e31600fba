//! What all stages spend beside their work: system calls, switches of threads, allocating and copying. Reads what `perf`
//! prints. Pure.

/// The events that `perf stat` counts, and their names in a row.
pub(super) const COUNTED: [(&str, &str); 2] =
    [("raw_syscalls:sys_enter", "system calls"), ("context-switches", "switches of threads")];

/// Entries of jemalloc, and of glibc's allocator, which RocksDB uses.
const ALLOCATING: [&str; 7] =
    ["_rjem_", "do_rallocx", "malloc", "cfree", "_int_malloc", "_int_free", "operator new"];
/// Copies in the program and between it and the kernel.
const COPYING: [&str; 5] = ["__memmove", "__memcpy", "_copy_from_iter", "_copy_to_iter", "rep_movs"];

/// The events for each of `done` sends or deliveries, from the output of `perf stat -x,`. Leaves out what was not counted.
pub(super) fn events_each(counted: &str, done: f64) -> Vec<String> {
    let each = |(event, name): &(&str, &str)| {
        let line = counted.lines().find(|line| line.split(',').nth(2) == Some(event))?;
        let count: f64 = line.split(',').next()?.parse().ok()?;
        Some(format!("{:.2} {name}", count / done))
    };
    COUNTED.iter().filter_map(each).collect()
}

/// The shares of the samples in which the node allocates or copies. A stack has the names of its functions.
pub(super) fn memory_shares(stacks: &[Vec<&str>]) -> String {
    let percent = |beginnings: &[&str]| {
        let fits = |function: &&str| beginnings.iter().any(|beginning| function.starts_with(beginning));
        100.0 * stacks.iter().filter(|stack| stack.iter().any(fits)).count() as f64 / stacks.len() as f64
    };
    format!("allocating {:.0} %, copying {:.0} %", percent(&ALLOCATING), percent(&COPYING))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_perf_could_not_count_is_left_out() {
        let counted = "# started on Friday\n\n450,,raw_syscalls:sys_enter,18,100.00,,\n25,,context-switches,18,100.00,,\n";
        assert_eq!(events_each(counted, 100.0), ["4.50 system calls", "0.25 switches of threads"]);
        assert_eq!(
            events_each(&counted.replace("450", "<not counted>"), 100.0),
            ["0.25 switches of threads"]
        );
        assert!(events_each("", 100.0).is_empty());
    }

    #[test]
    fn what_the_kernel_does_for_the_allocator_counts_for_it() {
        let stacks = [
            vec!["do_user_addr_fault", "_rjem_malloc", "madang_node::start"],
            vec!["_int_malloc", "malloc"],
            vec!["__memmove_avx_unaligned_erms"],
            vec!["__kmalloc", "epoll_wait"],
        ];
        assert_eq!(memory_shares(&stacks), "allocating 50 %, copying 25 %");
    }
}
