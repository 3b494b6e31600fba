//! Benches of cargo, and the tables that they print: cells with ` | ` between them, the first of each row a number.

use std::path::Path;
use std::process::Command;

use anyhow::ensure;

use crate::program::output;

/// One bench of the workspace.
#[derive(Debug, Clone, Copy)]
pub(super) struct CargoBench {
    pub(super) package: &'static str,
    pub(super) name: &'static str,
}

/// How a bench is built.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Optimised {
    Yes,
    /// As tests are: nothing is built for it alone.
    No,
}

impl CargoBench {
    /// Runs it and answers the rows of its tables, without their heads.
    pub(super) async fn rows(
        self,
        optimised: Optimised,
        words: &[&str],
        settings: &[(&str, &str)],
        folder: &Path,
    ) -> anyhow::Result<Vec<Vec<String>>> {
        let mut command = Command::new("cargo");
        command.args(["--quiet", "bench", "--locked"]);
        match optimised {
            Optimised::Yes => command.args(["--profile", "release", "-p", self.package]),
            Optimised::No => command.args(["--profile", "dev", "--workspace"]),
        };
        command.args(["--bench", self.name, "--"]).args(words).envs(settings.iter().copied());
        let said = output(&mut command, &folder.join(format!("{}.txt", self.name))).await?;
        println!("{said}");
        let rows = rows(&said);
        ensure!(!rows.is_empty(), "the bench {} has printed no table", self.name);
        Ok(rows)
    }
}

fn rows(text: &str) -> Vec<Vec<String>> {
    let cells = |line: &str| -> Vec<String> {
        line.trim().trim_matches('|').split('|').map(|cell| cell.trim().to_owned()).collect()
    };
    let tables = text.lines().filter(|line| line.contains(" | ")).map(cells);
    tables.filter(|row| row.first().is_some_and(|first| first.parse::<u64>().is_ok())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_read_from_both_kinds_of_tables_and_heads_are_left_out() {
        let text =
            "10 people\n\nevents | newest\n100 | 1.5 µs\n\n| nodes | presence |\n|---|---|\n| 2 | on |\n";
        assert_eq!(rows(text), [["100", "1.5 µs"], ["2", "on"]]);
    }
}
