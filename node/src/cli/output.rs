//! What a command prints, and how it ends.

use std::io::Write;

/// The result of a command that did not fail.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CommandEnd {
    /// The command did what was asked.
    Done,
    /// The command worked, but the cluster is not healthy, an upgrade is not complete, or the operator
    /// cancelled it.
    Unhealthy,
}

/// Says something to people beside the output, on standard error, so that programs get the output alone.
pub(crate) fn note(text: &str) {
    let _ = std::io::stderr().lock().write_all(text.as_bytes());
}

/// Writes to standard output. A reader that closes the pipe early (`| head`) is not an error.
pub(crate) fn print(text: &str) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => Err(error.into()),
        _ => Ok(()),
    }
}

/// A text that a user has chosen, without the characters that would command the terminal or turn its line around.
pub(super) fn printable(text: &str) -> String {
    text.replace(madang_text::unicode::disturbs_layout, " ")
}
