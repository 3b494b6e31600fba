//! The program itself. Since it is tested here, `cargo test` also builds it for the test of the Debian package.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

use std::fs;
use std::process::Command;

#[test]
fn the_program_writes_a_manual_page_for_each_command() {
    let folder = tempfile::tempdir().unwrap();
    let mut program = Command::new(env!("CARGO_BIN_EXE_madang-loadtest"));
    let output = program.arg("man-pages").arg(folder.path()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let page = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    assert!(page("madang-loadtest.1").contains("madang\\-loadtest\\-chat(1)"));
    assert!(page("madang-loadtest-chat.1").contains("\\-\\-users"));
}
