//! What a node does for a backup of the groups that it leads: it pauses them, marks their rows, and answers with them.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use madang_model::GroupId;
use madang_rules::meta::{META_KEY, MetaRow};
use parking_lot::Mutex;
use tokio::time::timeout;

use super::cut::NodeCut;
use super::tracking::track;
use crate::error::ClusterError;
use crate::peers::backup::{BackupAnswer, BackupRequest};
use crate::remote_reads::read_barrier::current_here;
use crate::replication::batcher::BatcherPause;
use crate::replication::group_handle::Replica;
use crate::router::ClusterRouter;

/// How long a group may take to finish its entries on their way.
const PAUSED_WITHIN: Duration = Duration::from_millis(1_000);
/// How long the groups wait for the mark, and all commands with them.
const PAUSE_MAX: Duration = Duration::from_millis(1_500);
/// A backup that was not continued for so long makes room for another one.
const IDLE_AFTER: Duration = Duration::from_secs(60);

/// The backup that this node takes part in: one at a time.
#[derive(Default)]
pub(crate) struct NodeBackups {
    paused: Mutex<Option<PausedGroups>>,
    cut: Mutex<Option<Arc<NodeCut>>>,
    /// Held while the places of the journal are changed.
    pub(super) tracking: Mutex<()>,
}

struct PausedGroups {
    cut: u64,
    /// The place that the backup is for.
    by: u64,
    groups: Vec<PausedGroup>,
}

struct PausedGroup {
    group: u16,
    replica: Replica,
    /// The term in which this node leads it.
    term: u64,
    pause: BatcherPause,
}

impl NodeBackups {
    /// Handles a request.
    pub(crate) async fn answer(
        self: &Arc<Self>,
        router: &ClusterRouter,
        request: BackupRequest,
    ) -> Result<BackupAnswer, ClusterError> {
        match request {
            BackupRequest::Pause { cut, groups, by } => {
                self.pause(router, (cut, by), groups).await.map(|()| BackupAnswer::Done)
            }
            BackupRequest::Mark { cut } => self.mark(router, cut).await.map(|()| BackupAnswer::Done),
            BackupRequest::Parts { cut, group, after } => {
                self.cut(cut)?.parts(group, after).await.map(BackupAnswer::Parts)
            }
            BackupRequest::Step { cut, group, from } => {
                let mut step = self.cut(cut)?.step(group, from.map(|from| *from)).await?;
                let (holders, linked) = (router.meta.now().holders(GroupId(group)), router.peers.linked());
                step.has_other_replica =
                    holders.iter().any(|node| *node != router.identity.node && linked.contains(node));
                Ok(BackupAnswer::Step(Box::new(step)))
            }
            BackupRequest::Track { by, stage } => {
                track(router, self, Some((by, stage))).await.map(|()| BackupAnswer::Done)
            }
            BackupRequest::Part { cut, name, at } => self.cut(cut)?.part(&name, at).map(BackupAnswer::Part),
            BackupRequest::Keep { cut } => self.cut(cut)?.keep().map(|()| BackupAnswer::Done),
            BackupRequest::End { cut } => {
                self.resume(cut);
                self.cut.lock().take_if(|kept| kept.id == cut);
                Ok(BackupAnswer::Done)
            }
        }
    }

    fn cut(&self, id: u64) -> Result<Arc<NodeCut>, ClusterError> {
        let kept = self.cut.lock().clone().filter(|cut| cut.id == id);
        let why = "the node keeps no rows for this backup: it was restarted, or another backup has begun; begin again";
        kept.ok_or_else(|| ClusterError::Misfit(why.to_owned()))
    }

    async fn pause(
        self: &Arc<Self>,
        router: &ClusterRouter,
        (cut, by): (u64, u64),
        groups: Vec<u16>,
    ) -> Result<(), ClusterError> {
        self.check_free(by)?;
        let groups = try_join_all(groups.into_iter().map(|group| pause(router, group)));
        let late = |_| ClusterError::Unavailable { why: "a shard did not come to rest".to_owned() };
        let groups = timeout(PAUSED_WITHIN, groups).await.map_err(late)??;
        *self.paused.lock() = Some(PausedGroups { cut, by, groups });
        // Whoever has asked may not come back.
        let backups = Arc::downgrade(self);
        tokio::spawn(async move {
            tokio::time::sleep(PAUSE_MAX).await;
            if let Some(backups) = backups.upgrade() {
                backups.resume(cut);
            }
        });
        Ok(())
    }

    /// Refuses while a backup for another place is running.
    fn check_free(&self, by: u64) -> Result<(), ClusterError> {
        let kept = self.cut.lock().clone().filter(|kept| kept.by != by);
        let Some(idle) = kept.map(|kept| kept.unused_for()).filter(|idle| *idle < IDLE_AFTER) else {
            return Ok(());
        };
        let (idle, after) = (idle.as_secs(), IDLE_AFTER.as_secs());
        let why = format!(
            "a backup into another place is running, and was continued {idle} s ago; if it was cut short, try again \
             {after} s after its end"
        );
        Err(ClusterError::Misfit(why))
    }

    /// Lets the groups go on.
    fn resume(&self, cut: u64) {
        self.paused.lock().take_if(|paused| paused.cut == cut);
    }

    async fn mark(&self, router: &ClusterRouter, cut: u64) -> Result<(), ClusterError> {
        let late =
            || ClusterError::Unavailable { why: "the shards went on before all had paused".to_owned() };
        let paused = self.paused.lock().take_if(|paused| paused.cut == cut).ok_or_else(late)?;
        let groups = paused
            .groups
            .iter()
            .map(|paused| (paused.group, paused.replica.group.state().layout()))
            .collect();
        let options = router.groups.options();
        let marked = NodeCut::mark((cut, paused.by), router.groups.state().clone(), groups, options).await?;
        let groups = paused.groups.into_iter().map(|paused| {
            // Commands go on from here.
            drop(paused.pause);
            confirm(paused.replica, paused.term)
        });
        try_join_all(groups).await?;
        *self.cut.lock() = Some(Arc::new(marked));
        Ok(())
    }
}

/// Pauses a group that this node leads, once its rows show everything that was acknowledged.
async fn pause(router: &ClusterRouter, group: u16) -> Result<PausedGroup, ClusterError> {
    let replica = router.groups.get(group)?.here()?;
    let pause = replica.batcher.pause().await?;
    let entries = current_here(&replica).await?;
    replica.group.applied().reached(entries).await;
    if group == GroupId::META.0 {
        // The answer tells the number to the node that asks, which then knows whether it has left out a new shard.
        let row: Option<MetaRow> = replica.group.state().load(META_KEY)?;
        router.groups.known_shards().raise(row.map_or(0, |row| row.shards));
    }
    let term = replica.group.applied().now().term;
    Ok(PausedGroup { group, replica, term, pause })
}

/// Confirms that this node has led the group since it was paused: another leader would not have paused.
async fn confirm(replica: Replica, term: u64) -> Result<(), ClusterError> {
    current_here(&replica).await?;
    let same = replica.group.applied().now().term == term;
    let why = "the leader of a shard changed while its rows were marked";
    if same { Ok(()) } else { Err(ClusterError::Unavailable { why: why.to_owned() }) }
}
