//! The command line of measurements: what is measured, and the page that the results go to.

use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};

use crate::measure;
use crate::measure::{
    CurveSize, PeersArgs, ScenarioRun, ScenarioSize, bench_names, curve_names, drill_names, scenario_names,
    stage_names,
};
use crate::run_outcome::RunOutcome;

#[derive(Debug, Args)]
pub(super) struct MeasureArgs {
    #[command(subcommand)]
    what: Measurement,
    /// The page with the table of benchmarks
    #[arg(long, value_name = "FILE", default_value = "docs/benchmarks.md", global = true)]
    page: PathBuf,
}

#[derive(Debug, Subcommand)]
enum Measurement {
    /// One node, and three against one: the benches of cargo, acknowledged sends, and drills that tell what something
    /// costs (`make bench`)
    Bench(BenchArgs),
    /// How cost grows with size, as plots (`make curves`)
    Curves(CurvesArgs),
    /// Where the CPU time of a send and of a delivery goes, with perf (`make stages`)
    Stages(StagesArgs),
    /// The same load on madang, on an earlier commit of it and on NATS, alternately (`make bench-peers`)
    Peers(PeersArgs),
    /// Drills that do bad things to nodes (`make drill`)
    Drills(DrillsArgs),
    /// The scenarios at full size (`make scenarios`)
    Scenarios(ScenariosArgs),
    /// The scenarios at small sizes, compared with the run before; writes no page (`make bench-compare`)
    Compare(CompareScenariosArgs),
}

#[derive(Debug, Args)]
struct BenchArgs {
    /// What to measure; everything unless given
    #[arg(value_parser = PossibleValuesParser::new(bench_names()))]
    names: Vec<String>,
    /// Seconds of each row
    #[arg(long, value_name = "S", default_value_t = 5, env = "MADANG_BENCH_SECONDS",
        value_parser = clap::value_parser!(u32).range(1..=600))]
    seconds: u32,
}

#[derive(Debug, Args)]
struct StagesArgs {
    /// Which loads; all unless given
    #[arg(value_parser = PossibleValuesParser::new(stage_names()))]
    names: Vec<String>,
}

#[derive(Debug, Args)]
struct CurvesArgs {
    /// Which; all unless given
    #[arg(value_parser = PossibleValuesParser::new(curve_names()))]
    names: Vec<String>,
    /// Small sizes and builds without optimisation, to see that everything works; writes nothing in docs/
    #[arg(long)]
    small: bool,
}

#[derive(Debug, Args)]
struct DrillsArgs {
    /// Which; failover, rolling and grow unless given
    #[arg(value_parser = PossibleValuesParser::new(drill_names()))]
    names: Vec<String>,
    /// More flags for `madang-loadtest drill`
    #[arg(last = true, value_name = "FLAG")]
    more: Vec<String>,
}

#[derive(Debug, Args)]
struct ScenariosArgs {
    /// Which; all unless given
    #[arg(value_parser = scenario)]
    names: Vec<String>,
    /// Nodes of each scenario's cluster
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=9))]
    nodes: u32,
}

#[derive(Debug, Args)]
struct CompareScenariosArgs {
    #[command(flatten)]
    scenarios: ScenariosArgs,
    /// By how many percent a figure may become worse
    #[arg(long, value_name = "PERCENT", default_value_t = 10.0, value_parser = super::compare::tolerance)]
    tolerance: f64,
}

impl MeasureArgs {
    /// Measures, and writes the rows.
    pub(super) async fn run(self) -> anyhow::Result<RunOutcome> {
        let page = &self.page;
        match self.what {
            Measurement::Bench(args) => measure::bench(&args.names, args.seconds, page).await,
            Measurement::Curves(args) => {
                let size = if args.small { CurveSize::Small } else { CurveSize::Full };
                measure::curves(&args.names, size, page).await
            }
            Measurement::Peers(args) => measure::peers(&args, page).await,
            Measurement::Stages(args) => measure::stages(&args.names, page).await,
            Measurement::Drills(args) => measure::drills(&args.names, &args.more, page).await,
            Measurement::Scenarios(args) => {
                measure::scenarios(&args.wanted(ScenarioSize::Full, 0.0), page).await
            }
            Measurement::Compare(args) => {
                let wanted = args.scenarios.wanted(ScenarioSize::Small, args.tolerance);
                measure::scenarios(&wanted, page).await
            }
        }
    }
}

impl ScenariosArgs {
    fn wanted(self, size: ScenarioSize, tolerance: f64) -> ScenarioRun {
        ScenarioRun { names: self.names, size, nodes: self.nodes, tolerance }
    }
}

/// `hot_room`, as records have it, is `hot-room`, too.
fn scenario(text: &str) -> Result<String, String> {
    let name = text.replace('_', "-");
    let names: Vec<&str> = scenario_names().collect();
    if names.contains(&name.as_str()) { Ok(name) } else { Err(format!("there are {}", names.join(", "))) }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::super::LoadtestCli;

    fn fits(words: &str) -> bool {
        LoadtestCli::try_parse_from(words.split(' ')).is_ok()
    }

    #[test]
    fn measurements_are_named_as_make_names_them() {
        for words in [
            "x measure bench",
            "x measure bench sends log-writer --seconds 4",
            "x measure curves --small recovery",
            "x measure peers --seconds 3",
            "x measure peers --before old/madang --without-nats --turns 1 acks-ring hot",
            "x measure peers --madang new/madang --without-page --turns 9 acks-ring-8-shards acks-ring-many-rooms",
            "x measure peers --before old/madang --words logs acks life life-ring-rate",
            "x measure stages sends-ring",
            "x measure drills failover rolling -- --kills 2 --keep",
            "x measure drills -- --sockets 10",
            "x measure scenarios hot_room mixed-day --nodes 3 --page other.md",
            "x measure compare --tolerance 20 idle",
        ] {
            assert!(fits(words), "{words}");
        }
        for words in
            ["x measure", "x measure bench nothing", "x measure drills falover", "x measure scenarios chat"]
        {
            assert!(!fits(words), "{words}");
        }
    }
}
