//! Removes messages that are too old, or too many. Regularly the leader of a shard looks at the oldest event of each
//! room, and proposes steps as long as it is due. What is due the state machine decides (`cluster/rules/src/room/expiry.rs`).
//!
//! A step is stamped with the time that has surely come (`cluster/src/clock/counted.rs`), not with the cluster's. So the
//! state machine removes nothing by a wrong clock, in any format.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_model::Since;
use madang_model::id::{RoomId, ShardId};
use madang_model::row::{DefaultRetention, EventRow, ExpiredLog, Retention, RoomRetention, RoomRow};
use madang_rules::command::{Command, Op, Reply, SweepOp};
use madang_rules::room::expiry::{EVENTS_PER_STEP, has_expired, is_due};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::error::ClusterError;
use crate::peers::clocks::CountedTime;
use crate::reads::reader::LocalReader;
use crate::router::ClusterRouter;

/// How often to check whether a shard is due.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// Rooms that are read at once.
const ROOMS_AT_ONCE: usize = 200;
/// The shortest pause between two steps, and between two reads of rooms, for what people do meanwhile.
const PAUSE: Duration = Duration::from_millis(10);
/// How many times as long as a step the pause after it is: a node that is busy needs longer for both.
const PAUSE_OF_STEP: u32 = 4;

/// Runs until the cluster stops: one shard after the other.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let mut looked_at: BTreeMap<ShardId, Instant> = BTreeMap::new();
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(LOOK_EVERY) => {}
        }
        let Some(router) = router.upgrade() else { return };
        if !router.meta.supports(Since::Retention) || time(&router).is_none() {
            continue;
        }
        for shard in router.groups.slots().all() {
            if !router.groups.leads(shard) {
                looked_at.remove(&shard);
                continue;
            }
            let every = Duration::from_millis(router.meta.now().tunables.retention.every_ms);
            // A new leader waits, too: a clock that was wrong when the machine started is set right by then.
            let last = looked_at.entry(shard).or_insert_with(Instant::now);
            if last.elapsed() < every {
                continue;
            }
            *last = Instant::now();
            if let Err(error) = (ExpiringShard { router: &router, shard }).look().await {
                tracing::debug!(%shard, %error, "old messages are removed later");
            }
        }
    }
}

/// The time by which messages are removed; `None`: retention is paused.
pub(super) fn time(router: &ClusterRouter) -> Option<CountedTime> {
    router.clock.keep(|keeper, at| keeper.for_retention(at))
}

/// Whether an event is due by the time when it was really written.
pub(super) fn is_surely_due(
    head: &RoomRow,
    event: &EventRow,
    default: DefaultRetention,
    time: &CountedTime,
) -> bool {
    is_due(head, event, default, event.at_ms.saturating_add(time.age_ms(event.at_ms)))
}

/// A shard that this node leads.
struct ExpiringShard<'a> {
    router: &'a ClusterRouter,
    shard: ShardId,
}

impl ExpiringShard<'_> {
    /// Looks at all rooms. If this node stops leading, the new leader begins anew.
    async fn look(&self) -> Result<(), ClusterError> {
        let (mut after, mut removed) = (None, 0);
        while self.is_mine() {
            let rooms = self.rows()?.rooms_after(after.as_ref(), ROOMS_AT_ONCE)?;
            let Some(last) = rooms.last() else { break };
            after = Some(*last);
            for room in rooms {
                removed += self.clear(room).await?;
            }
            tokio::time::sleep(PAUSE).await;
        }
        if removed > 0 {
            tracing::info!(shard = %self.shard, events = removed, "the beginnings of rooms have expired");
        }
        Ok(())
    }

    /// Removes all that is due in a room. Answers how many events.
    async fn clear(&self, room: RoomId) -> Result<u64, ClusterError> {
        let (mut first, mut before) = (None, None);
        while let Some((step, expired)) = self.due(&room)? {
            // A step that changed nothing will not do so the next time.
            if before.replace(expired) == Some(expired) {
                break;
            }
            first.get_or_insert(expired.through);
            let begun = Instant::now();
            // Only to this node's replica: another leader would stamp it anew.
            let handle = self.router.groups.shard(self.shard)?;
            let answer = handle.here()?.batcher.ask(step);
            // The next step waits for the effects of this one, so that others in the outbox do not wait for many.
            if let Ok(Reply::Done { outbox }) = self.router.answered(handle.id().0, answer).await?
                && let Some(last) = outbox.iter().max()
            {
                self.router.settle(self.shard, *last).await;
            }
            tokio::time::sleep(PAUSE.max(begun.elapsed() * PAUSE_OF_STEP)).await;
        }
        let Some(first) = first else { return Ok(0) };
        Ok(self.rows()?.room(&room)?.map_or(0, |head| head.retention.expired.through.saturating_sub(first)))
    }

    /// The next step, and what was removed so far, if there is something to do in the room.
    fn due(&self, room: &RoomId) -> Result<Option<(Command, ExpiredLog)>, ClusterError> {
        let default = self.router.meta.now().tunables.retention.in_rooms();
        let rows = self.rows()?;
        let Some(head) = rows.room(room)?.filter(|_| self.is_mine()) else { return Ok(None) };
        let RoomRetention { own, expired } = head.retention;
        if default.in_room(own) == Retention::default() && expired.told == expired.through {
            return Ok(None);
        }
        let Some(oldest) = rows.event_row(room, expired.through + 1)? else { return Ok(None) };
        let at_ms = match time(self.router) {
            Some(time) if !takes_early(&rows, (room, &head), default, &time)? => time.now_ms,
            // Nothing is due at this time: such a step only tells the room what went before.
            _ => 0,
        };
        // The shard's own clock follows only the cluster's stamps.
        let step = Command::by_node(at_ms, Op::Sweep(SweepOp::Expire { room: *room, default }));
        Ok(has_expired(&head, &oldest, default, at_ms).then_some((step, expired)))
    }

    fn is_mine(&self) -> bool {
        // After consensus has been stopped, this node may still look like the leader.
        !self.router.stop.is_cancelled() && self.router.groups.leads(self.shard)
    }

    fn rows(&self) -> Result<LocalReader, ClusterError> {
        let group = self.router.groups.shard(self.shard)?.here()?.group;
        Ok(LocalReader::new(Arc::clone(group.state())))
    }
}

/// Whether the next step would take an event that only looks old, since the clocks were behind when it was written.
fn takes_early(
    rows: &LocalReader,
    (room, head): (&RoomId, &RoomRow),
    default: DefaultRetention,
    time: &CountedTime,
) -> Result<bool, ClusterError> {
    if time.early.is_empty() {
        return Ok(false);
    }
    for seq in (head.retention.expired.through + 1..).take(EVENTS_PER_STEP) {
        match rows.event_row(room, seq)? {
            Some(event) if is_surely_due(head, &event, default, time) => {}
            event => return Ok(event.is_some_and(|event| is_due(head, &event, default, time.now_ms))),
        }
    }
    Ok(false)
}
