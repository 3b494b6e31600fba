//! The realistic workloads, which NATS has no part in.
//!
//! Each program gets its people and rooms once. Its nodes are started for each turn and stopped after it, so the rows
//! of the set-up are on the disk, and the last flush writes only those of the turn.

use std::path::Path;
use std::time::Duration;

use clap::{Args, Command, FromArgMatches};
use tokio::sync::{Barrier, Mutex};

use super::figures::PeerFigure::{self, AckP99, IdleCores, MessageCpu, Messages, Notifications, SteadyRate};
use super::figures::{PeerTurn, idle_cores};
use crate::accounts::fresh_run_id;
use crate::drill::DrillSetting;
use crate::drill::life::{LifeArgs, found};
use crate::life::{LifeFigures, LifeWorld, RateSearch, Workload};
use crate::process::ended_children_cpu_time;

const COST: &[PeerFigure] = &[MessageCpu, Messages, Notifications, AckP99];
/// Two in each third of a turn. Each costs the nodes a request for their metrics.
const PERIODS: u32 = 6;

/// Held during a search, which needs the whole machine, and to stop nodes, whose CPU time is only known as a sum.
static ALONE: Mutex<()> = Mutex::const_new(());

pub(super) struct LifePeerLoad {
    pub(super) name: &'static str,
    pub(super) row: &'static str,
    /// As `drill life` takes them.
    flags: &'static str,
    pub(super) figures: &'static [PeerFigure],
}

pub(super) static LIFE_LOADS: [LifePeerLoad; 6] = [
    LifePeerLoad {
        name: "life-ring-rate",
        row: "the highest steady rate of a realistic workload, three nodes",
        flags: "--find-rate",
        figures: &[SteadyRate, Notifications, AckP99, IdleCores],
    },
    LifePeerLoad {
        name: "life-ring",
        row: "a realistic workload, three nodes",
        flags: "--nodes 3",
        figures: COST,
    },
    LifePeerLoad { name: "life", row: "a realistic workload", flags: "--nodes 1", figures: COST },
    // Few messages of a group share a notification here. Nodes that fell behind would merge more, and seem cheaper.
    LifePeerLoad {
        name: "life-ring-many-groups",
        row: "a realistic workload in 20,000 groups, three nodes",
        flags: "--groups 20000 --groups-each 10 --rate 400",
        figures: COST,
    },
    LifePeerLoad {
        name: "life-many-groups",
        row: "a realistic workload in 20,000 groups",
        flags: "--groups 20000 --groups-each 10 --rate 400 --nodes 1",
        figures: COST,
    },
    LifePeerLoad {
        name: "life-ring-light",
        row: "a realistic workload in 5,000 groups, three nodes",
        flags: "--groups 5000 --groups-each 10 --rate 400",
        figures: COST,
    },
];

/// One program under one load. Between its turns the nodes do not run.
pub(super) struct LifePeer {
    world: LifeWorld,
    /// How the next turn begins, if the load is a search.
    search: Option<RateSearch>,
}

impl LifePeerLoad {
    fn args(&self, duration: Duration) -> anyhow::Result<LifeArgs> {
        let command = LifeArgs::augment_args(Command::new("life").no_binary_name(true));
        let args = LifeArgs::from_arg_matches(&command.try_get_matches_from(self.flags.split(' '))?)?;
        Ok(LifeArgs { workload: Workload { duration, ..args.workload }, periods: PERIODS, ..args })
    }
}

impl LifePeer {
    pub(super) async fn set_up(load: &LifePeerLoad, lasts: Duration, madang: &Path) -> anyhow::Result<Self> {
        eprintln!("{}: making the people and rooms for {}", load.name, madang.display());
        let args = load.args(lasts)?;
        let setting = DrillSetting { madang: Some(madang.to_owned()), keep: false, run_id: fresh_run_id() };
        let mut world = found(&args, &setting).await?;
        world.drain().await?;
        world.nodes_alone()?.stop_all().await?;
        let search = args.workload.find_rate.then(|| RateSearch::from_guess(args.workload.rate));
        Ok(Self { world, search })
    }

    /// At a fixed rate, all programs begin `together`, so that the machine's noise is the same for them.
    pub(super) async fn measure(&mut self, together: &Barrier) -> anyhow::Result<PeerTurn> {
        let world = &mut self.world;
        if let Some(search) = &mut self.search {
            let _alone = ALONE.lock().await;
            world.nodes_alone()?.start_all().await?;
            let found = world.find_rate(*search).await?;
            world.nodes_alone()?.stop_all().await?;
            let Some(best) = found.best() else { return Ok(PeerTurn::default()) };
            *search = RateSearch::near(best.rate);
            return Ok(PeerTurn { steady_rate: best.rate, ..turn_of(&best.figures) });
        }
        world.nodes_alone()?.start_all().await?;
        world.warm_up().await?;
        together.wait().await;
        let before = world.cpu_time()?;
        let figures = world.play().await?;
        world.drain().await?;
        together.wait().await;
        let _alone = ALONE.lock().await;
        let (others, until_stop) = (ended_children_cpu_time()?, world.cpu_time()?.saturating_sub(before));
        world.nodes_alone()?.stop_all().await?;
        let cpu = ended_children_cpu_time()?.saturating_sub(others + before);
        eprintln!(
            "CPU time of the nodes {:.2} s, of which {:.2} s under load and {:.2} s to stop; of the load generator {:.2} s",
            cpu.as_secs_f64(),
            figures.sum(|period| period.cpu_seconds),
            cpu.saturating_sub(until_stop).as_secs_f64(),
            figures.own_cpu_seconds
        );
        Ok(PeerTurn { cpu, ..turn_of(&figures) })
    }
}

fn turn_of(figures: &LifeFigures) -> PeerTurn {
    let lasts = Duration::from_secs_f64(figures.sum(|period| period.seconds));
    let busy = Duration::from_secs_f64(figures.sum(|period| period.cpu_seconds) + figures.own_cpu_seconds);
    PeerTurn {
        lasts,
        acks: figures.acks.into(),
        notifications_per_s: figures.per_second(|period| period.notifications.count),
        idle_cores: idle_cores(busy, lasts),
        is_faulty: figures.failed() > 0,
        ..PeerTurn::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_drill_takes_the_flags_of_each_load_and_they_fit_its_row() {
        for load in &LIFE_LOADS {
            let LifeArgs { nodes, workload, .. } = load.args(Duration::ZERO).unwrap();
            let said = ["three nodes", "20,000 groups", "highest"].map(|words| load.row.contains(words));
            assert_eq!([nodes == 3, workload.groups == 20_000, workload.find_rate], said, "{}", load.name);
        }
    }
}
