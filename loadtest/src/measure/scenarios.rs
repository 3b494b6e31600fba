//! The scenarios, each on a fresh cluster of its own: at full size for their rows, or small to compare with the run
//! before.

use std::path::{Path, PathBuf};

use anyhow::Context;

use super::{is_wanted, row_flags, target_folder};
use crate::compare::{compare, read_records};
use crate::program::{loadtest, run};
use crate::report::now_ms;
use crate::run_outcome::RunOutcome;
use crate::scenario::Record;

/// One scenario; its full size is that of its flags' defaults.
struct MeasuredScenario {
    name: &'static str,
    small: &'static str,
}

const SCENARIOS: [MeasuredScenario; 11] = [
    MeasuredScenario {
        name: "hot-room",
        small: "--members 500 --rate 50 --normal-rooms 20 --calm 5 --hot 10 --drain 30",
    },
    MeasuredScenario { name: "live-stream", small: "--watchers 600 --arrive 3 --hearts 500 --duration 5" },
    MeasuredScenario {
        name: "join-storm",
        small: "--joins-per-s 1000 --storm 6 --people 1500 --normal-rooms 20 --calm 5",
    },
    MeasuredScenario {
        name: "fetch-storm",
        small: "--readers 300 --messages 5000 --waves 3 --normal-rooms 20 --calm 5",
    },
    MeasuredScenario {
        name: "reconnect-storm",
        small: "--connections 500 --storm 10 --normal-rooms 20 --calm 5",
    },
    MeasuredScenario { name: "presence-flap", small: "--people 300 --share 2 --calm 5 --flap 15" },
    MeasuredScenario { name: "history", small: "--rooms-of 2000,10000 --read 4" },
    MeasuredScenario { name: "idle", small: "--connections 600 --step 3 --hold 8" },
    MeasuredScenario { name: "mixed-day", small: "--users 100 --messages 40 --day-seconds 20" },
    MeasuredScenario {
        name: "media",
        small: "--uploaders 8 --pictures 2 --picture-kb 200 --file-kb 6000 --normal-rooms 20 --calm 5 --busy 10",
    },
    MeasuredScenario { name: "search", small: "--messages 5000 --rooms 20 --search 4" },
];

/// How a scenario runs once more at full size.
struct Variant {
    of: &'static str,
    row: &'static str,
    words: &'static str,
    settings: &'static [(&'static str, &'static str)],
    /// Without the mechanism that the scenario is about it is meant to look worse: it has to come to its end, no more.
    is_control: bool,
}

const VARIANTS: [Variant; 2] = [
    Variant {
        of: "hot-room",
        row: "hot-room, followed by pages",
        words: "--tune shed.heads=100000",
        settings: &[],
        is_control: false,
    },
    Variant {
        of: "hot-room",
        row: "hot-room, shedding off",
        words: "",
        settings: &[("MADANG_SHEDDING__ENABLED", "false")],
        is_control: true,
    },
];

/// How large scenarios are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScenarioSize {
    /// Small enough for every day; the figures are compared with those of the run before.
    Small,
    /// As they are when no flag says otherwise; the figures go into rows of the page.
    Full,
}

/// What is run, and how.
#[derive(Debug, Clone)]
pub struct ScenarioRun {
    /// All unless some are named.
    pub names: Vec<String>,
    /// How large they are.
    pub size: ScenarioSize,
    /// Nodes of each cluster.
    pub nodes: u32,
    /// By how many percent a figure may become worse.
    pub tolerance: f64,
}

/// The scenarios that can be measured.
pub fn scenario_names() -> impl Iterator<Item = &'static str> {
    SCENARIOS.iter().map(|scenario| scenario.name)
}

/// Runs scenarios one after the other. Faulty when one found something wrong, or a figure has become worse.
pub async fn scenarios(wanted: &ScenarioRun, page: &Path) -> anyhow::Result<RunOutcome> {
    let size = if wanted.size == ScenarioSize::Small { "small" } else { "full" };
    let shelf = target_folder().join("bench").join(format!("{size}-{}", wanted.nodes));
    let earlier = folders(&shelf);
    let folder = shelf.join(timestamp());
    let mut outcome = RunOutcome::Clean;
    for scenario in SCENARIOS.iter().filter(|scenario| is_wanted(&wanted.names, scenario.name)) {
        let mut words = common_words(scenario.name, wanted.nodes, &folder)?;
        if wanted.size == ScenarioSize::Small {
            words.extend(scenario.small.split(' ').map(str::to_owned));
        } else {
            words.extend(row_flags(page, scenario.name, &command(scenario.name)));
        }
        if !run(&mut loadtest(&words)?).await?.success() {
            outcome = RunOutcome::Faulty;
        }
        let variants = VARIANTS.iter().filter(|variant| variant.of == scenario.name);
        for variant in variants.filter(|_| wanted.size == ScenarioSize::Full) {
            if vary(variant, wanted.nodes, &folder, page).await? == RunOutcome::Faulty {
                outcome = RunOutcome::Faulty;
            }
        }
    }
    println!("records and pages are in {}", folder.display());
    if wanted.size == ScenarioSize::Small
        && compared(&folder, &earlier, wanted.tolerance)? == RunOutcome::Faulty
    {
        outcome = RunOutcome::Faulty;
    }
    Ok(outcome)
}

async fn vary(variant: &Variant, nodes: u32, folder: &Path, page: &Path) -> anyhow::Result<RunOutcome> {
    println!("\n{}:\n", variant.row);
    // Its record is not to be taken for one of the scenario.
    let aside = folder.join(variant.row.replace([',', ' '], "-"));
    let mut words = common_words(variant.of, nodes, &aside)?;
    words.extend(variant.words.split_whitespace().map(str::to_owned));
    words.extend(row_flags(page, variant.row, &command(variant.of)));
    let status = run(loadtest(&words)?.envs(variant.settings.iter().copied())).await?;
    let has_ended = matches!(status.code(), Some(0 | 1));
    let is_well = if variant.is_control { has_ended } else { status.success() };
    Ok(if is_well { RunOutcome::Clean } else { RunOutcome::Faulty })
}

/// What is said to every scenario; its record and page go into the folder.
fn common_words(name: &str, nodes: u32, folder: &Path) -> anyhow::Result<Vec<String>> {
    std::fs::create_dir_all(folder)
        .with_context(|| format!("cannot make the folder {}", folder.display()))?;
    let file = |ending: &str| folder.join(format!("{name}.{ending}")).to_string_lossy().into_owned();
    let words = [name, "--own-nodes", &nodes.to_string(), "--sign-ups", "16"].map(str::to_owned);
    let records = ["--report-json".to_owned(), file("json"), "--report-html".to_owned(), file("html")];
    Ok(words.into_iter().chain(records).collect())
}

fn command(name: &str) -> String {
    format!("make scenarios SCENARIOS={name}")
}

/// Compares with the newest record before of each scenario, since a run need not have had all of them.
fn compared(folder: &Path, earlier: &[PathBuf], tolerance: f64) -> anyhow::Result<RunOutcome> {
    let newest = |name: &str| -> Option<Vec<Record>> {
        earlier.iter().rev().find_map(|run| read_records(&run.join(format!("{name}.json"))).ok())
    };
    let before: Vec<Record> = scenario_names().filter_map(newest).flatten().collect();
    if before.is_empty() {
        return Ok(RunOutcome::Clean);
    }
    let after = read_records(folder)?;
    let before: Vec<Record> =
        before.into_iter().filter(|old| after.iter().any(|new| new.scenario == old.scenario)).collect();
    let compared = compare(&before, &after, tolerance);
    print!("{}", compared.text);
    Ok(if compared.worse == 0 { RunOutcome::Clean } else { RunOutcome::Faulty })
}

/// The folders of runs before, the oldest first.
fn folders(shelf: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(shelf).into_iter().flatten();
    let mut folders: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
    folders.sort();
    folders
}

/// A name for the folder of a run: later ones sort behind earlier ones.
fn timestamp() -> String {
    let now = i64::try_from(now_ms()).ok().and_then(chrono::DateTime::from_timestamp_millis);
    now.map(|now| now.format("%Y-%m-%dT%H-%M-%S").to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_is_compared_with_the_newest_record_of_each_scenario() {
        let shelf = tempfile::tempdir().unwrap();
        let record = |run: &str, scenario: &str, p99: f64| {
            let folder = shelf.path().join(run);
            std::fs::create_dir_all(&folder).unwrap();
            let text = format!(
                r#"{{"scenario":"{}","run_id":"r","at_ms":1,"machine":"m","knobs":[],"charts":[],"marks":[],"goals":[],
                "wrong":[],"figures":[{{"name":"p99","value":{p99},"unit":"ms","better":"lower"}}]}}"#,
                scenario.replace('-', "_")
            );
            std::fs::write(folder.join(format!("{scenario}.json")), text).unwrap();
            folder
        };
        record("2026-01-01", "hot-room", 10.0);
        record("2026-01-01", "idle", 5.0);
        record("2026-01-02", "hot-room", 20.0);
        let earlier = folders(shelf.path());
        let now = record("2026-01-03", "hot-room", 21.0);
        assert_eq!(compared(&now, &earlier, 10.0).unwrap(), RunOutcome::Clean, "within 10 % of 20");
        record("2026-01-03", "idle", 50.0);
        assert_eq!(compared(&now, &earlier, 10.0).unwrap(), RunOutcome::Faulty, "idle became worse");
        assert_eq!(compared(&now, &[], 10.0).unwrap(), RunOutcome::Clean, "nothing to compare with");
    }
}
