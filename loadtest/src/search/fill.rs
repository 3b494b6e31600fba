//! Fills the rooms, and waits until the index has everything.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use futures_util::{StreamExt, TryStreamExt};
use tokio::task::JoinSet;

use super::run::SearchedRooms;
use super::texts::Saying;
use crate::accounts::patiently;
use crate::client::{ClientConnection, NodeUrls, SendMessage};
use crate::meters::counted;
use crate::report::Progress;

/// Sends of one person under way, well below what a connection may have.
const AT_ONCE: usize = 200;
/// How long one message may take, with all its repeats.
const PATIENCE: Duration = Duration::from_secs(120);
/// An index that takes nothing for so long has everything.
const QUIET: Duration = Duration::from_millis(1_500);
/// How long it may be behind.
const INDEXED_WITHIN: Duration = Duration::from_secs(600);
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Lets everybody say what they have to say.
pub(super) async fn fill(rooms: &Arc<SearchedRooms>, people: &[Arc<ClientConnection>]) -> anyhow::Result<()> {
    let sent = Arc::new(AtomicUsize::new(0));
    let told = Arc::clone(&sent);
    let _progress =
        Progress::start("messages sent", rooms.texts.messages, move || told.load(Ordering::Relaxed));
    let mut writing = JoinSet::new();
    for (user, connection) in people.iter().enumerate() {
        let (rooms, connection, sent) = (Arc::clone(rooms), Arc::clone(connection), Arc::clone(&sent));
        writing.spawn(async move { write(&rooms, user, &connection, &sent).await });
    }
    while let Some(written) = writing.join_next().await {
        written?.context("cannot fill the rooms")?;
    }
    Ok(())
}

async fn write(
    rooms: &SearchedRooms,
    user: usize,
    connection: &ClientConnection,
    sent: &AtomicUsize,
) -> anyhow::Result<()> {
    let sends = (user..rooms.texts.messages).step_by(rooms.texts.people).map(|number| async move {
        let Saying { room, text, .. } = rooms.texts.saying(number);
        let (room, cid) = (rooms.id(room)?, format!("said-{number}"));
        let message = SendMessage { room, cid: &cid, text: &text, after: None };
        patiently(PATIENCE, || connection.send(message, rooms.limit)).await?;
        sent.fetch_add(1, Ordering::Relaxed);
        anyhow::Ok(())
    });
    futures_util::stream::iter(sends).buffer_unordered(AT_ONCE).try_collect().await
}

/// What the indexes of all nodes have taken since they started, if they say so.
pub(super) async fn indexed(nodes: &NodeUrls) -> Option<u64> {
    counted(nodes.iter(), "madang_search_indexed_total").await
}

/// Waits until the indexes have taken so many messages since `before`, and nothing is left. Answers how long that took.
pub(crate) async fn wait_indexed(
    nodes: &NodeUrls,
    before: Option<u64>,
    messages: usize,
) -> anyhow::Result<Duration> {
    let begun = Instant::now();
    let (mut taken, mut since) = (None, begun);
    loop {
        let behind = counted(nodes.iter(), "madang_search_shards_behind").await.unwrap_or(0);
        let now = indexed(nodes).await;
        if behind > 0 || now != taken {
            (taken, since) = (now, Instant::now());
        }
        let new = before.zip(now).map(|(before, now)| now.saturating_sub(before));
        if since.elapsed() >= QUIET && new.is_none_or(|new| new >= messages as u64) {
            return Ok(since - begun);
        }
        if begun.elapsed() >= INDEXED_WITHIN {
            bail!("the index has {new:?} of {messages} messages after {INDEXED_WITHIN:?}");
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}
