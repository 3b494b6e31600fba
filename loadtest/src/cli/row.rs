//! The flags that write a result into its row of the page of benchmarks.

use std::path::PathBuf;

use clap::Args;

use crate::benchmark_page::{BenchmarkRow, write_row};

#[derive(Debug, Args)]
pub(super) struct RowArgs {
    /// Write the result into its row of this page, such as docs/benchmarks.md
    #[arg(long, value_name = "FILE", global = true)]
    benchmarks: Option<PathBuf>,
    /// The name of that row; the default is the name of the scenario or drill
    #[arg(long, value_name = "NAME", global = true)]
    row: Option<String>,
    /// The command that the row shows; the default is this command line
    #[arg(long, value_name = "WORDS", global = true)]
    row_command: Option<String>,
}

impl RowArgs {
    pub(super) fn is_wanted(&self) -> bool {
        self.benchmarks.is_some()
    }

    /// Writes the row, if it is wanted; `name` unless the command line has another.
    pub(super) fn write(&self, name: &str, result: impl FnOnce() -> String) -> anyhow::Result<()> {
        let Some(page) = &self.benchmarks else { return Ok(()) };
        let command = self.row_command.clone().unwrap_or_else(|| shown(std::env::args()));
        write_row(page, &BenchmarkRow::here(self.row.as_deref().unwrap_or(name), result(), command))
    }
}

/// Flags that say where things are, not what is done.
const PLACES: [&str; 7] =
    ["--madang", "--benchmarks", "--row", "--report-json", "--report-html", "--server-pid", "--url"];

/// A command line for people who run it elsewhere.
fn shown(words: impl Iterator<Item = String>) -> String {
    let mut kept = vec!["madang-loadtest".to_owned()];
    let mut words = words.skip(1);
    while let Some(word) = words.next() {
        match word.split_once('=') {
            Some((flag, _)) if PLACES.contains(&flag) => {}
            None if PLACES.contains(&word.as_str()) => drop(words.next()),
            _ => kept.push(word),
        }
    }
    kept.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_shown_without_the_places_of_this_machine() {
        let words = "/x/loadtest drill idle --madang /x/madang --tls --row=idle --benchmarks a.md --rest 3";
        assert_eq!(shown(words.split(' ').map(str::to_owned)), "madang-loadtest drill idle --tls --rest 3");
    }
}
