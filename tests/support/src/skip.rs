//! The one place that decides what becomes of a test that cannot run on this machine.
//!
//! Rust's test runners have no way to skip a test once it runs. So it is written to the file that `MADANG_SKIPPED`
//! names, and `tests/run.sh` takes it from those that passed.

use std::fmt::Display;
use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;

/// Says that the running test lacks something, after which the test returns. `missing` names it, and how to get it.
///
/// Call it on the test's own thread, which has the test's name. Panics if `CI` is set.
pub fn skip(missing: impl Display) {
    let thread = std::thread::current();
    let list = std::env::var_os("MADANG_SKIPPED");
    let line = decide(thread.name().unwrap_or("a test"), &missing, std::env::var("CI").ok().as_deref());
    // Not `eprintln!`, which is hidden when a test passes.
    std::io::stderr().write_all(format!("SKIPPED {line}").as_bytes()).expect("standard error is open");
    if let Some(list) = list {
        append(Path::new(&list), &line);
    }
}

fn decide(test: &str, missing: &dyn Display, ci: Option<&str>) -> String {
    assert!(ci.is_none_or(str::is_empty), "{test} cannot run, and CI is set: it needs {missing}");
    format!("{test}: needs {}\n", missing.to_string().replace('\n', " "))
}

/// One write, so that the lines of tests that run at once do not mix.
fn append(list: &Path, line: &str) {
    let file = OpenOptions::new().create(true).append(true).open(list);
    let written = file.and_then(|mut file| file.write_all(line.as_bytes()));
    written.unwrap_or_else(|error| panic!("MADANG_SKIPPED={}: {error}", list.display()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skipped_test_is_one_line_with_its_name_and_what_is_missing() {
        assert_eq!(
            decide("acme::renews", &"pebble:\nnot found", None),
            "acme::renews: needs pebble: not found\n"
        );
    }

    #[test]
    #[should_panic(expected = "acme::renews cannot run, and CI is set: it needs pebble")]
    fn in_ci_it_fails() {
        decide("acme::renews", &"pebble", Some("true"));
    }
}
