//! An aged folder: the node's `data`, the plan, and a record of how far each team is.

use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::plan::HistoryPlan;
use crate::report::write_json;

const PLAN: &str = "plan.json";

pub(crate) struct AgedFolder {
    path: PathBuf,
    pub(crate) plan: HistoryPlan,
}

/// How far a team is.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum TeamStage {
    /// Its messages are there. They are not imported again, since some may be edited or deleted by now.
    Imported,
    /// Complete, with the ids of its rooms: the largest first, and no probe rooms.
    Done(Vec<String>),
}

impl AgedFolder {
    /// Begins a folder, or continues one that was begun with the same sizes.
    pub(super) fn begin(path: &Path, wanted: HistoryPlan) -> anyhow::Result<Self> {
        let shown = path.display();
        if !path.join(PLAN).exists() {
            std::fs::create_dir_all(path).with_context(|| format!("cannot make the folder {shown}"))?;
            ensure!(path.read_dir()?.next().is_none(), "{shown} holds something else; name a new folder");
            save(&path.join(PLAN), &wanted)?;
        }
        let folder = Self::open(path)?;
        let HistoryPlan { messages, rooms, probe_rooms, end_ms } = folder.plan;
        ensure!(
            folder.plan == HistoryPlan { end_ms, ..wanted },
            "{shown} was begun with --messages {messages} --rooms {rooms} --probe-rooms {probe_rooms}; repeat these, or \
             name a new folder"
        );
        Ok(folder)
    }

    pub(crate) fn open(path: &Path) -> anyhow::Result<Self> {
        let plan = load(&path.join(PLAN))?;
        let plan =
            plan.with_context(|| format!("{} is not a folder of `madang-loadtest age`", path.display()))?;
        Ok(Self { path: path.canonicalize()?, plan })
    }

    /// The node's data folder.
    pub(crate) fn data(&self) -> PathBuf {
        self.path.join("data")
    }

    /// A temporary folder on the same disk.
    pub(crate) fn scratch(&self) -> std::io::Result<tempfile::TempDir> {
        tempfile::Builder::new().prefix("scratch-").tempdir_in(&self.path)
    }

    /// The ids of each team's rooms, the largest first. An error unless all teams are done.
    pub(crate) fn rooms(&self) -> anyhow::Result<Vec<Vec<String>>> {
        let of_team = |team| match self.stage(team)? {
            Some(TeamStage::Done(rooms)) => Ok(rooms),
            _ => bail!("{} is not complete; run `madang-loadtest age` again", self.path.display()),
        };
        (0..self.plan.teams()).map(of_team).collect()
    }

    pub(super) fn stage(&self, team: usize) -> anyhow::Result<Option<TeamStage>> {
        load(&self.record(team))
    }

    pub(super) fn note(&self, team: usize, stage: &TeamStage) -> anyhow::Result<()> {
        save(&self.record(team), stage)
    }

    fn record(&self, team: usize) -> PathBuf {
        self.path.join(format!("team-{team}.json"))
    }
}

fn load<T: DeserializeOwned>(file: &Path) -> anyhow::Result<Option<T>> {
    let read = || anyhow::Ok(serde_json::from_slice(&std::fs::read(file)?)?);
    file.exists().then(read).transpose().with_context(|| format!("cannot read {}", file.display()))
}

/// Leaves no half of a file if the process is killed.
fn save(file: &Path, value: &impl Serialize) -> anyhow::Result<()> {
    let new = file.with_extension("new");
    write_json(&new, value)?;
    Ok(std::fs::rename(new, file)?)
}
