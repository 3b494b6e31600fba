//! Closes the live messages of a shard that are overdue. It goes by the shard's rows, so a new leader, also of a new shard,
//! finds the messages whose senders are gone.

use std::sync::Weak;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use madang_actors::runtime::options::shard_share;
use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::command::{LiveOp, Op, RoomOp};

use super::holder::live_content;
use super::machine::LiveDue;
use super::wire::{LiveAsk, LiveRequest};
use super::{LiveChecks, LiveShared};

/// How often the open messages are looked at.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Senders that are read at once: so few are read on the calling thread, and most shards have none.
const READ_AT_ONCE: usize = 32;
/// Messages that are being closed at the same time. Each shard has its [`shard_share`].
const CLOSED_AT_ONCE: usize = 512;

/// So long a hook has for the text of a message that is being closed.
const HOOK_WITHIN: Duration = Duration::from_secs(2);

/// A message about which something must be done.
struct DueMessage {
    room: RoomId,
    seq: u64,
    sender: UserId,
    due: LiveDue,
}

/// Runs until the live messages stop.
pub(super) async fn run(shared: Weak<LiveShared>, shard: ShardId) {
    let Some(Ok(mut changes)) = shared.upgrade().map(|shared| shared.cluster.changes(shard)) else { return };
    let mut has_work = true;
    loop {
        changes.next_look(LOOK_EVERY, has_work).await;
        let Some(shared) = shared.upgrade() else { return };
        has_work = shared.cluster.leads(shard)
            && shared.look(shard).await.unwrap_or_else(|error| {
                tracing::debug!(%shard, %error, "live messages are closed later");
                true
            });
        // The first closer never sleeps: it drops the old texts of the whole node.
        if shard == ShardId(0) {
            shared.machine.lock().forget(shared.started.elapsed());
            has_work = true;
        }
    }
}

impl LiveShared {
    /// Returns whether the shard has open messages.
    async fn look(&self, shard: ShardId) -> Result<bool, ClusterError> {
        let reader = &self.cluster.reader_now(shard)?;
        let (mut found, mut after, mut has_open) = (Vec::new(), None, false);
        loop {
            let senders = reader.open_live(after, READ_AT_ONCE).await?;
            has_open |= !senders.is_empty();
            for ((room, sender), open) in &senders {
                for message in open {
                    let (seq, now) = (message.seq, self.started.elapsed());
                    if message.stopped_by.is_some() {
                        self.machine.lock().ask_to_stop(*room, seq, now);
                    }
                    let due = self.machine.lock().due(*room, seq, now);
                    if due != LiveDue::Nothing {
                        found.push(DueMessage { room: *room, seq, sender: sender.clone(), due });
                    }
                }
            }
            if senders.len() < READ_AT_ONCE {
                break;
            }
            after = senders.last().map(|(key, _)| key.clone());
        }
        let settle = |message| async move {
            if let Err(error) = self.settle(shard, reader, message).await {
                tracing::debug!(%shard, %error, "a live message is closed later");
            }
        };
        let at_once = shard_share(CLOSED_AT_ONCE, self.cluster.slots().shards());
        stream::iter(found).for_each_concurrent(at_once, settle).await;
        Ok(has_open)
    }

    /// With a hook no part was shown. Returns the text that is held, if the hook allows it.
    async fn passed_by_hook(&self, sender: &UserId, room: RoomId, seq: u64) -> Option<String> {
        if self.filter.checks() != LiveChecks::AtEnd {
            return None;
        }
        let text = self.machine.lock().text_beyond_shown(room, seq)?;
        tokio::time::timeout(HOOK_WITHIN, self.screen(sender, room, &text)).await.ok()?.ok()?;
        Some(text)
    }

    async fn settle(
        &self,
        shard: ShardId,
        reader: &ShardReader,
        message: DueMessage,
    ) -> Result<(), ClusterError> {
        let DueMessage { room, seq, sender, due } = message;
        let (state, text) = match due {
            LiveDue::Nothing => return Ok(()),
            LiveDue::Close(state, text) => (state, text),
            LiveDue::Hold => {
                // If this fails, the message has ended meanwhile, or the next look tries again.
                let _ = self.answer(&LiveRequest { room, seq, ask: LiveAsk::Shown }).await;
                return Ok(());
            }
        };
        let text = self.passed_by_hook(&sender, room, seq).await.unwrap_or(text);
        let event = reader.event(&room, seq).await?;
        let content = event.as_deref().and_then(|event| live_content(event).ok());
        let mentions = content.map(|(_, extra)| extra.mentions.clone()).unwrap_or_default();
        let op = RoomOp::Live(LiveOp::Close { target: seq, text, mentions, state });
        if let Err(refusal) = self.cluster.propose(shard, Op::Room { room, user: sender, op }).await? {
            tracing::debug!(%shard, %refusal, "a live message was not closed");
        }
        Ok(())
    }
}
