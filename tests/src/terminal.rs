//! Runs a command on a terminal, as a person would.

use std::io::Write;
use std::process::{Command, Stdio};

use madang_test_support::skip;

/// Whether [`run_typing`] works on this machine. If not, the test is skipped.
pub fn has_terminal() -> bool {
    let is_installed = Command::new("script").arg("--version").output().is_ok();
    if !is_installed {
        skip("script, of Debian's bsdutils");
    }
    is_installed
}

/// Runs the command and types this text. Returns whether it succeeded, and all that the terminal showed.
pub fn run_typing(command: &Command, typed: &str) -> (bool, String) {
    let words = [command.get_program()].into_iter().chain(command.get_args());
    let line: String = words.map(|word| format!("'{}' ", word.display())).collect();
    let mut script = Command::new("script");
    script.args(["--quiet", "--return", "--command", &line, "/dev/null"]);
    script.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let mut running = script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("script starts");
    running.stdin.take().expect("a pipe").write_all(typed.as_bytes()).expect("it is typed");
    let ran = running.wait_with_output().expect("script ends");
    (ran.status.success(), String::from_utf8_lossy(&ran.stdout).into_owned())
}
