//! How much memory reading a line or a file of JSON may take, and what it would take.

/// The limit, unless that of the length is raised.
const MEMORY_MAX: u64 = 640 << 20;

/// The limit that goes with `--unpacked-max`.
pub(super) fn memory_max(bytes_max: u64) -> u64 {
    MEMORY_MAX.max(bytes_max.saturating_mul(5) / 2)
}

/// Errors: why so many bytes are refused, and which flag allows them.
pub(super) fn check_memory(needed: u64, memory_max: u64) -> Result<(), String> {
    if needed <= memory_max {
        return Ok(());
    }
    let needed_mib = (needed >> 20) + 1;
    let (flag, why) = (needed_mib * 2 / 5 + 1, "it holds so much that reading it may take");
    Err(format!("{why} {needed_mib} MiB of memory; `--unpacked-max {flag}` allows that"))
}

/// A high estimate of the bytes that a line takes as a tree, with all that is made of it. A small object takes a hundred
/// times its text.
pub(super) fn memory_of(line: &str) -> u64 {
    let (mut bytes, mut is_in_string, mut sum) = (line.bytes(), false, 12 * line.len() as u64);
    while let Some(byte) = bytes.next() {
        match (byte, is_in_string) {
            (b'\\', true) => _ = bytes.next(),
            (b'"', _) => is_in_string = !is_in_string,
            (b'{', false) => sum += 3_000,
            (b'[', false) => sum += 400,
            (b',', false) => sum += 200,
            _ => {}
        }
    }
    sum
}
