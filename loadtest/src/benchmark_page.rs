//! The page of benchmarks: one table, one row a measurement. Whoever measures replaces the row of that name and leaves
//! everything else on the page as it is. Pure but for [`write_row`].

use std::path::Path;

use anyhow::{Context, ensure};

use crate::report::machine_today;

/// The table stands between these two.
const BEGIN: &str = "<!-- measurements -->";
const END: &str = "<!-- end of measurements -->";
/// A page with this line stays short: it gets no new rows.
const CLOSED: &str = "<!-- only these rows -->";

/// One measurement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BenchmarkRow {
    /// By which it is found again.
    pub name: String,
    /// The figures, in a few words.
    pub result: String,
    /// What measures it.
    pub command: String,
    /// Where and when it was measured.
    pub machine: String,
}

/// Replaces the row of that name on a page, or adds it at the end of the table. A closed page stays without it, and it
/// is printed.
pub fn write_row(page: &Path, row: &BenchmarkRow) -> anyhow::Result<()> {
    let shown = page.display();
    let text = std::fs::read_to_string(page).with_context(|| format!("cannot read {shown}"))?;
    let text = with_row(&text, row).with_context(|| format!("cannot write a row into {shown}"))?;
    let Some(text) = text else {
        println!("{shown} takes no new row; paste it there to have it renewed:\n{}", row.line());
        return Ok(());
    };
    std::fs::write(page, text).with_context(|| format!("cannot write {shown}"))
}

/// The page with this row in its table; `None` if it takes no such row.
fn with_row(page: &str, row: &BenchmarkRow) -> anyhow::Result<Option<String>> {
    let (before, rest) = page.split_once(BEGIN).with_context(|| format!("there is no line {BEGIN}"))?;
    let (table, after) = rest.split_once(END).with_context(|| format!("there is no line {END}"))?;
    let mut lines: Vec<String> = table.trim().lines().map(str::to_owned).collect();
    ensure!(lines.len() >= 2, "there is no table below {BEGIN}");
    let written = row.line();
    let is_same = |line: &String| name_of(line) == name_of(&written);
    match lines.iter().skip(2).position(is_same) {
        Some(number) => lines.splice(number + 2..number + 3, [written]).for_each(drop),
        None if page.contains(CLOSED) => return Ok(None),
        None => lines.push(written),
    }
    Ok(Some(format!("{before}{BEGIN}\n\n{}\n\n{END}{after}", lines.join("\n"))))
}

/// The first cell of a line of the table.
fn name_of(line: &str) -> Option<&str> {
    Some(line.strip_prefix('|')?.split(" | ").next()?.trim())
}

impl BenchmarkRow {
    /// A measurement of this machine, today.
    pub(crate) fn here(name: &str, result: String, command: String) -> Self {
        Self { name: name.to_owned(), result, command, machine: machine_today() }
    }

    fn line(&self) -> String {
        let cell = |text: &str| text.replace('|', "/").split_whitespace().collect::<Vec<_>>().join(" ");
        let [name, result, command, machine] =
            [&self.name, &self.result, &self.command, &self.machine].map(|text| cell(text));
        format!("| {name} | {result} | `{command}` on {machine} |")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const PAGE: &str = "# Benchmarks\n\n<!-- measurements -->\n\n| measurement | result | command |\n\
                        |---|---|---|\n| storm | 9 s | `make a` |\n| storm of joins | 200 /s | `make b` |\n\n\
                        <!-- end of measurements -->\n\n| storm | another table |\n";

    fn row(name: &str, result: &str) -> BenchmarkRow {
        let [name, result, command, machine] = [name, result, "make c", "m2"].map(str::to_owned);
        BenchmarkRow { name, result, command, machine }
    }

    #[test]
    fn a_measurement_replaces_its_own_row_and_no_other() {
        let text = with_row(PAGE, &row("storm", "7 s")).unwrap().unwrap();
        assert_eq!(text, PAGE.replace("| storm | 9 s | `make a` |", "| storm | 7 s | `make c` on m2 |"));
    }

    #[test]
    fn a_new_measurement_comes_last() {
        let text = with_row(PAGE, &row("idle", "3 KiB")).unwrap().unwrap();
        let last = "| storm of joins | 200 /s | `make b` |\n";
        assert_eq!(text, PAGE.replace(last, &format!("{last}| idle | 3 KiB | `make c` on m2 |\n")));
    }

    #[test]
    fn a_closed_page_has_its_rows_replaced_and_gets_no_new_one() {
        let page = format!("{CLOSED}\n{PAGE}");
        assert_eq!(with_row(&page, &row("idle", "3 KiB")).unwrap(), None);
        assert!(with_row(&page, &row("storm", "7 s")).unwrap().unwrap().contains("| storm | 7 s |"));
    }

    #[test]
    fn a_page_without_a_table_is_left_alone_and_named() {
        for (page, named) in [("", BEGIN), ("<!-- measurements -->\n", END)] {
            assert!(with_row(page, &row("storm", "7 s")).unwrap_err().to_string().contains(named));
        }
        assert!(with_row(&format!("{BEGIN}\n{END}"), &row("storm", "7 s")).is_err());
    }

    proptest! {
        #[test]
        fn whatever_a_row_holds_it_stays_one_line_and_can_be_replaced(name in "\\PC{0,20}", result in "(?s).{0,40}") {
            let first = with_row(PAGE, &row(&name, &result)).unwrap().unwrap();
            let added = first.lines().count() - PAGE.lines().count();
            prop_assert!(added <= 1);
            let second = with_row(&first, &row(&name, &result)).unwrap().unwrap();
            prop_assert_eq!(first, second);
        }
    }
}
