//! A node on a copy of an aged folder.

use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use futures_util::{StreamExt, TryStreamExt, stream};
use rand::SeedableRng;
use rand::rngs::StdRng;
use tempfile::TempDir;

use crate::accounts::patiently;
use crate::age::{AgedFolder, connect, person, token_of};
use crate::client::{ClientConnection, HttpClient, SendMessage};
use crate::drill::DrillSetting;
use crate::drill::setting::QUICK_SETUP;
use crate::local::LocalCluster;
use crate::words::sentence;

pub(super) const PATIENCE: Duration = Duration::from_secs(120);
/// The endings of the files that a node never changes: tables of rows, and segments of the search index.
const UNCHANGING: [&str; 6] = ["sst", "idx", "pos", "term", "store", "fast"];
/// Sends of one user under way.
const AT_ONCE: usize = 128;

pub(super) struct AgedCopy {
    /// The first node has the history. The second is empty, and not started.
    pub(super) cluster: LocalCluster,
    /// The ids of each team's rooms, the largest first.
    pub(super) teams: Vec<Vec<String>>,
    /// Last, so that it goes after the nodes.
    pub(super) home: TempDir,
}

/// The connected owner of a team's rooms.
pub(super) struct TeamOwner {
    pub(super) token: String,
    pub(super) connection: ClientConnection,
    pub(super) rooms: Vec<String>,
}

impl AgedCopy {
    pub(super) async fn start(folder: &AgedFolder, setting: &DrillSetting) -> anyhow::Result<Self> {
        let (teams, mut home) = (folder.rooms()?, folder.scratch()?);
        if setting.keep {
            home.disable_cleanup(true);
            eprintln!("the copy stays in {}", home.path().display());
        }
        let data = home.path().join("data");
        copy_folder(&folder.data(), &data)
            .with_context(|| format!("cannot copy {}", folder.data().display()))?;
        let mut cluster = setting.prepare(2, &QUICK_SETUP)?;
        cluster.use_folder(0, &data)?;
        cluster.use_folder(1, &home.path().join("replica"))?;
        cluster.start_first(1).await?;
        Ok(Self { cluster, teams, home })
    }

    pub(super) fn pid(&self) -> anyhow::Result<u32> {
        self.cluster.pid(0).context("the node does not run")
    }

    pub(super) fn http(&self) -> anyhow::Result<HttpClient> {
        Ok(HttpClient::among(&self.cluster.nodes(1)?, PATIENCE)?)
    }

    /// The owners of up to so many teams, from all over the year.
    pub(super) async fn owners(&self, count: usize) -> anyhow::Result<Vec<TeamOwner>> {
        let (http, mut owners) = (self.http()?, Vec::new());
        for (team, rooms) in
            self.teams.iter().enumerate().step_by((self.teams.len() / count).max(1)).take(count)
        {
            let token = token_of(&http, &person(team, 0)).await?;
            owners.push(TeamOwner {
                connection: connect(&self.cluster, &token).await?,
                token,
                rooms: rooms.clone(),
            });
        }
        Ok(owners)
    }
}

impl TeamOwner {
    /// One of the rooms, beginning again behind the last.
    pub(super) fn room(&self, index: usize) -> anyhow::Result<&str> {
        Ok(self.rooms.get(index % self.rooms.len().max(1)).context("a team without rooms")?)
    }

    /// Sends a message. Its number must be new in that room.
    pub(super) async fn send(&self, room: &str, number: usize) -> anyhow::Result<()> {
        let (cid, text) = (format!("drill-{number}"), sentence(&mut StdRng::seed_from_u64(number as u64)));
        let message = SendMessage { room, cid: &cid, text: &text, after: None };
        patiently(PATIENCE, || self.connection.send(message, PATIENCE)).await?;
        Ok(())
    }

    /// Sends the messages with these numbers to one room of twenty.
    pub(super) async fn send_all(&self, numbers: impl Iterator<Item = usize>) -> anyhow::Result<()> {
        let sends =
            numbers.zip(self.rooms.iter().step_by(20).cycle()).map(|(number, room)| self.send(room, number));
        stream::iter(sends).buffer_unordered(AT_ONCE).try_collect().await
    }
}

fn copy_folder(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir(to)?;
    std::fs::set_permissions(to, from.metadata()?.permissions())?;
    for entry in from.read_dir()? {
        let entry = entry?;
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        if from.is_dir() {
            copy_folder(&from, &to)?;
        } else if from.extension().is_some_and(|ending| UNCHANGING.iter().any(|known| ending == *known)) {
            std::fs::hard_link(from, to)?;
        } else {
            std::fs::copy(from, to)?;
        }
    }
    Ok(())
}
