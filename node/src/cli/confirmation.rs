//! Asks the operator before a command does something that cannot be undone.

use std::io::{BufRead, IsTerminal, Write};

use super::output::note;

/// Whether to ask. Nobody is asked after `--yes`, or without a terminal, so that scripts do not wait.
pub(super) fn is_needed(yes: bool) -> bool {
    !yes && std::io::stdin().is_terminal() && std::io::stderr().is_terminal()
}

/// Shows the consequences, and returns whether the operator wants to go on.
pub(super) fn ask(consequences: &str) -> anyhow::Result<bool> {
    note(&format!("{consequences}\nGo on? [y/N] "));
    let is_accepted = is_yes()?;
    if !is_accepted {
        note("Nothing was done.\n");
    }
    Ok(is_accepted)
}

/// Shows the warning, if there is one, also to scripts. On a terminal it asks whether to go on.
pub(super) fn is_accepted(warning: Option<String>, yes: bool) -> anyhow::Result<bool> {
    let Some(warning) = warning else { return Ok(true) };
    if is_needed(yes) {
        return ask(&warning);
    }
    note(&format!("{warning}\n"));
    Ok(true)
}

/// Reads the answer to a question.
pub(super) fn is_yes() -> anyhow::Result<bool> {
    std::io::stdout().flush()?;
    let mut answer = String::new();
    std::io::stdin().lock().read_line(&mut answer)?;
    Ok(matches!(answer.trim(), "y" | "Y" | "yes"))
}
