//! Updates the search index for users and open rooms that were stored by a build with other normalization
//! rules: an older release, or one with older Unicode tables. The leader of each shard scans it slowly, once for each
//! [`NameForm`], and writes only what has changed. In the same way it lists the rooms that server keys have made before format 12.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_cluster::{Cluster, DirectoryEntry, Name, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::command::{Op, ReindexOp};
use madang_supervision::TaskGuard;
use madang_system::WorkClass;
use tokio::time::sleep;

use super::products::room_terms::terms_of;
use super::search_names::NameForm;
use super::{ServiceError, search_names};

/// How often the task checks whether there is a shard to scan.
const TURN: Duration = Duration::from_secs(1);
/// Names in one read.
const NAMES_AT_ONCE: usize = 256;
/// The pause between two reads.
const PAUSE: Duration = Duration::from_millis(10);

/// Updates the index as long as this exists.
pub(super) struct Reindexing {
    _running: TaskGuard,
}

impl Reindexing {
    /// Starts the task on the current runtime.
    pub(super) fn start(cluster: Cluster) -> Self {
        let supervisor = cluster.supervisor().clone();
        let start = || supervisor.start("reindexing", move || run(cluster.clone()));
        Self { _running: WorkClass::Background.start(start) }
    }
}

async fn run(cluster: Cluster) {
    let mut done = BTreeSet::new();
    loop {
        sleep(TURN).await;
        for shard in cluster.slots().all() {
            let form = NameForm::of(&cluster);
            if done.contains(&(shard, form)) || !cluster.leads(shard) {
                continue;
            }
            match (ShardScan { cluster: &cluster, shard, form }).whole().await {
                Ok(()) => drop(done.insert((shard, form))),
                Err(error) => tracing::debug!(%error, %shard, "names are looked through again later"),
            }
        }
    }
}

struct ShardScan<'a> {
    cluster: &'a Cluster,
    shard: ShardId,
    form: NameForm,
}

impl ShardScan<'_> {
    async fn whole(&self) -> Result<(), ServiceError> {
        self.server_rooms().await?;
        let mut last: Option<Name> = None;
        loop {
            let names = self.reader().await?.all_names("", last.as_ref(), NAMES_AT_ONCE).await?;
            for (name, user) in &names {
                if self.form.may_be_outdated(name) {
                    self.user(user).await?;
                }
            }
            let Some(end) = names.into_iter().nth(NAMES_AT_ONCE - 1) else { break };
            last = Some(end);
            sleep(PAUSE).await;
        }
        let mut last: Option<DirectoryEntry> = None;
        loop {
            let rooms = self.reader().await?.directory("", last.as_ref(), NAMES_AT_ONCE).await?;
            for (title, room) in &rooms {
                if search_names::sort_title(title) != *title {
                    self.room(room, title).await?;
                }
            }
            let Some(end) = rooms.into_iter().nth(NAMES_AT_ONCE - 1) else { return Ok(()) };
            last = Some(end);
            sleep(PAUSE).await;
        }
    }

    /// Lists the rooms of keys whose terms are missing or outdated.
    async fn server_rooms(&self) -> Result<(), ServiceError> {
        let mut last = None;
        loop {
            let rows = self.reader().await?.server_rooms(last, NAMES_AT_ONCE).await?;
            last = rows.get(NAMES_AT_ONCE - 1).map(|(room, _)| *room);
            let mut filing = Vec::new();
            for (room, row) in rows {
                let terms = terms_of(row.custom.as_ref());
                if row.is_ownerless && row.terms != terms {
                    filing.push(self.file(ReindexOp::ServerRoom { room, custom: row.custom, terms }));
                }
            }
            futures_util::future::try_join_all(filing).await?;
            if last.is_none() {
                return Ok(());
            }
            sleep(PAUSE).await;
        }
    }

    /// Updates the index for a user, if it has other names than it should.
    async fn user(&self, user: &UserId) -> Result<(), ServiceError> {
        let reader = self.reader().await?;
        let row = reader.user(user).await?.filter(|row| !row.is_deleted());
        let Some(display_name) = row.map(|row| row.display_name) else { return Ok(()) };
        let names = self.form.names(&display_name);
        if reader.people(user).await?.unwrap_or_default().names == names {
            return Ok(());
        }
        self.file(ReindexOp::User { user: user.clone(), display_name, names }).await
    }

    /// Updates the index for a room that was found under `listed`.
    async fn room(&self, room: &RoomId, listed: &str) -> Result<(), ServiceError> {
        let room_row = self.reader().await?.room(room).await?;
        let Some(title) = room_row.map(|row| row.title) else { return Ok(()) };
        let sort_title = search_names::sort_title(&title);
        if sort_title == listed {
            return Ok(());
        }
        self.file(ReindexOp::Room { room: *room, title, sort_title }).await
    }

    async fn reader(&self) -> Result<ShardReader, ServiceError> {
        Ok(self.cluster.reader(self.shard).await?.uncached())
    }

    async fn file(&self, op: ReindexOp) -> Result<(), ServiceError> {
        self.cluster.propose(self.shard, Op::Reindex(op)).await??;
        Ok(())
    }
}
