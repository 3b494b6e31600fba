//! One step of ageing: starts a node on the folder, adds teams until all are there or the time is over, and stops it.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::export;
use super::folder::{AgedFolder, TeamStage};
use super::plan::{HistoryPlan, PROBES, person};
use super::texts::LineHalves;
use crate::accounts::{Applicant, enter, patiently};
use crate::client::{ClientConnection, HttpClient, Pushes};
use crate::flag_values::{number, whole_seconds};
use crate::folder_size::folder_bytes;
use crate::local::{KeepFiles, LocalCluster, SCENARIO_SETTINGS, server_binary};
use crate::report::now_ms;
use crate::search::wait_indexed;

const PATIENCE: Duration = Duration::from_secs(120);
/// Commands of one user under way.
const AT_ONCE: usize = 32;
/// Somebody leaves one room of so many.
const LEFT_EVERY: usize = 20;

#[derive(Debug, Args)]
pub struct AgeArgs {
    /// A new folder outside the checkout, or one to continue. The node's data folder is `data` in it
    #[arg(value_name = "FOLDER")]
    pub folder: PathBuf,
    /// Messages in all, without those of the probe rooms
    #[arg(long, default_value_t = 10_000_000, value_name = "N", value_parser = number(1..=1_000_000_000))]
    pub messages: usize,
    /// Rooms, of which a few are large and most are small
    #[arg(long, default_value_t = 100_000, value_name = "N", value_parser = number(1..=10_000_000))]
    pub rooms: usize,
    /// Further rooms that hold the same in every folder. One user is in all of them, and one in every hundredth
    #[arg(long, default_value_t = 2_000, value_name = "N", value_parser = number(1..=2_000))]
    pub probe_rooms: usize,
    /// An IRC log, or a folder of them, from which the texts are made; without it the words are made up
    #[arg(long, value_name = "PATH")]
    pub words: Option<PathBuf>,
    /// Begin no further import after this many seconds. The same command continues
    #[arg(long, default_value = "900", value_name = "S", value_parser = whole_seconds(0..=86_400))]
    pub step: Duration,
    /// Imports at the same time, of about 500 rooms each
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = number(1..=32))]
    pub at_once: usize,
    /// The server's binary; the default is `MADANG_BIN`, or the one beside this program
    #[arg(long, value_name = "FILE")]
    pub madang: Option<PathBuf>,
}

/// Runs one step, and returns how many messages are still missing.
pub async fn run(args: &AgeArgs) -> anyhow::Result<usize> {
    let AgeArgs { messages, rooms, probe_rooms, .. } = *args;
    ensure!(messages >= rooms, "each room needs a message: raise --messages or lower --rooms");
    let texts = Arc::new(LineHalves::read(args.words.as_deref())?);
    let folder =
        AgedFolder::begin(&args.folder, HistoryPlan { messages, rooms, probe_rooms, end_ms: now_ms() })?;
    let mut waiting = Vec::new();
    for team in 0..folder.plan.teams() {
        if !matches!(folder.stage(team)?, Some(TeamStage::Done(_))) {
            let own = folder.plan.rooms_of(team).into_iter().filter(|room| room.probes.is_empty());
            waiting.push((team, own.map(|room| room.messages).sum::<usize>()));
        }
    }
    let madang = server_binary(args.madang.clone());
    let mut cluster = LocalCluster::prepare_with(&madang, 1, KeepFiles::No, &SCENARIO_SETTINGS)?;
    cluster.use_folder(0, &folder.data())?;
    cluster.start_all().await?;
    let http = HttpClient::among(&cluster.nodes(1)?, PATIENCE)?;
    for probe in PROBES {
        token_of(&http, probe).await?;
    }

    let (begun, mut missing) = (Instant::now(), waiting.iter().map(|(_, size)| size).sum::<usize>());
    let node = &AgeingNode { cluster: &cluster, http, folder: &folder, texts };
    let in_time =
        waiting.into_iter().enumerate().take_while(|(index, _)| *index == 0 || begun.elapsed() < args.step);
    let adding = in_time.map(|(_, (team, size))| async move { node.add(team).await.map(|()| size) });
    let mut added = stream::iter(adding).buffer_unordered(args.at_once);
    while let Some(size) = added.try_next().await? {
        missing -= size;
        let (seconds, megabytes) = (begun.elapsed().as_secs(), folder_bytes(&folder.data())? / 1_000_000);
        eprintln!("{} of {messages} messages after {seconds} s, {megabytes} MB", messages - missing);
    }
    drop(added);
    wait_indexed(&cluster.nodes(1)?, None, 0).await?;
    cluster.wait_quiet().await?;
    cluster.stop_all().await?;
    Ok(missing)
}

/// A new session of a user, who is signed up if need be.
pub(crate) async fn token_of(http: &HttpClient, user: &str) -> anyhow::Result<String> {
    let applicant = Applicant { user: user.to_owned(), display_name: user.to_owned() };
    Ok(enter(http, &applicant, PATIENCE).await?.token)
}

/// A connection to the first node.
pub(crate) async fn connect(cluster: &LocalCluster, token: &str) -> anyhow::Result<ClientConnection> {
    let nodes = cluster.nodes(1)?;
    let url = nodes.iter().next().context("no node")?;
    Ok(patiently(PATIENCE, || ClientConnection::connect(url, token, Pushes::Ignored, PATIENCE)).await?.0)
}

struct AgeingNode<'a> {
    cluster: &'a LocalCluster,
    http: HttpClient,
    folder: &'a AgedFolder,
    texts: Arc<LineHalves>,
}

impl AgeingNode<'_> {
    async fn add(&self, team: usize) -> anyhow::Result<()> {
        // Before the import, whose accounts have no password.
        let owner = token_of(&self.http, &person(team, 0)).await?;
        let leaver = token_of(&self.http, &person(team, 1)).await?;
        if self.folder.stage(team)?.is_none() {
            let export = self.folder.scratch()?;
            let (path, plan, texts) = (export.path().to_owned(), self.folder.plan, Arc::clone(&self.texts));
            // All teams share one task, and a node closes the connections of those that stand still.
            tokio::task::spawn_blocking(move || export::write(&path, &plan, team, &texts)).await??;
            let path = export.path().to_string_lossy();
            self.cluster.command(0, &["import", "--yes", "--taken-names", "use", &path])?.run().await?;
            self.folder.note(team, &TeamStage::Imported)?;
        }
        let rooms = self.change_messages(team, &connect(self.cluster, &owner).await?).await?;
        let leaver = &connect(self.cluster, &leaver).await?;
        let leave = |room| async move {
            match patiently(PATIENCE, || leaver.leave(room, PATIENCE)).await {
                // An interrupted step has done it.
                Err(error) if error.is("not_found") => Ok(()),
                other => other,
            }
        };
        let left = rooms.iter().step_by(LEFT_EVERY).map(String::as_str).map(leave);
        stream::iter(left).buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        self.folder.note(team, &TeamStage::Done(rooms))
    }

    /// Edits and deletes some of a team's messages, and returns the ids of its rooms.
    async fn change_messages(&self, team: usize, owner: &ClientConnection) -> anyhow::Result<Vec<String>> {
        let (mut listed, mut next) = (HashMap::new(), None::<String>);
        loop {
            let page = patiently(PATIENCE, || owner.rooms(next.as_deref(), PATIENCE)).await?;
            listed.extend(page.rooms.into_iter().map(|room| (room.title, (room.room, room.last_seq))));
            next = page.next;
            if next.is_none() {
                break;
            }
        }
        let (mut ids, mut changes, mut before) = (Vec::new(), Vec::new(), 0);
        for room in self.folder.plan.rooms_of(team).iter().filter(|room| room.probes.is_empty()) {
            let whole =
                listed.remove(&Some(room.title.clone())).filter(|(_, last)| *last > room.messages as u64);
            let (id, _) =
                whole.with_context(|| format!("the import has left out messages of {}", room.title))?;
            for seq in room.changed_seqs(before) {
                changes.push(match changes.len() % 3 {
                    1 => ("delete", json!({"room": id, "seq": seq})),
                    _ => ("edit", json!({"room": id, "seq": seq, "text": "never mind, it works now"})),
                });
            }
            before += room.messages;
            ids.push(id);
        }
        let changed = changes.iter().map(|(operation, fields)| async move {
            let done = patiently(PATIENCE, || owner.call::<Value>(operation, fields, PATIENCE)).await;
            done.map(drop).with_context(|| format!("cannot {operation} {fields}"))
        });
        stream::iter(changed).buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        Ok(ids)
    }
}
