//! The host of the live room: checks the count of watchers, reads the nodes' meters, kills a node, and ends the stream.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::time::{sleep, sleep_until, timeout};

use super::plan::{SETTLE, StreamPhases};
use super::shared_state::{HOST, PATIENCE, RaftWrites, StreamState};
use crate::accounts::patiently;
use crate::client::{
    ClientConnection, ClientEventKind, PAGE_MAX, PushFeed, Pushes, SendMessage, ServerPush, read_log_forwards,
};
use crate::meters::{commands, counted};
use crate::process::cpu_time;
use crate::scenario::{Part, PartReporter};

const LOOK_EVERY: Duration = Duration::from_millis(100);
/// How long after the last phase the host waits for the count to become right.
const COUNT_WITHIN: Duration = Duration::from_secs(15);
/// The meters are read so long before a phase, so that none of it is in them.
const METER_LEAD: Duration = Duration::from_millis(500);
const FEED_MAX: usize = 1_000;

pub(super) fn host(state: &Arc<StreamState>) -> Part {
    let state = Arc::clone(state);
    Box::new(move |tell| Box::pin(async move { live(&state, tell).await.context("the host") }))
}

async fn live(state: &StreamState, mut tell: PartReporter) -> anyhow::Result<()> {
    let phases = state.args.phases(tell.in_place().await?);
    let (killed, (), ()) =
        tokio::join!(kill_node(state, phases), follow_count(state, phases), read_meters(state, phases));
    end_stream(state).await?;
    killed
}

/// The process is one that this run has started.
async fn kill_node(state: &StreamState, phases: StreamPhases) -> anyhow::Result<()> {
    let Some(after) = state.args.kill_after else { return Ok(()) };
    sleep_until((phases.messages.from + after).into()).await;
    let pid = *state.setting.server_pids.last().context("no node to kill")?;
    let pid = Pid::from_raw(i32::try_from(pid)?).context("no process id")?;
    kill_process(pid, Signal::KILL).context("cannot kill the node")
}

/// Compares what each watcher was told with their number. Returns when nothing more is written, signalled or counted.
async fn follow_count(state: &StreamState, phases: StreamPhases) {
    sleep_until(phases.arrival.to.into()).await;
    let mut wrong_since = Some(phases.arrival.to);
    let mut right_after = None;
    let mut longest_wrong = Duration::ZERO;
    loop {
        let now = Instant::now();
        let is_right =
            state.told_counts.iter().all(|told| told.load(Ordering::Relaxed) == state.args.watchers);
        let wrong_for = wrong_since.map_or(Duration::ZERO, |since| now.saturating_duration_since(since));
        if right_after.is_some() {
            longest_wrong = longest_wrong.max(wrong_for);
        } else if is_right {
            right_after = Some(wrong_for);
        }
        wrong_since = if is_right { None } else { wrong_since.or(Some(now)) };
        let wait = if is_right { SETTLE } else { COUNT_WITHIN };
        if now >= phases.hearts.to + wait && state.writers.load(Ordering::Acquire) == 0 {
            break;
        }
        sleep(LOOK_EVERY).await;
    }
    let mut figures = state.hosted.lock();
    figures.count_right_after = right_after;
    figures.count_wrong_for = longest_wrong;
}

async fn read_meters(state: &StreamState, phases: StreamPhases) {
    let arrival =
        writes_between(state, phases.arrival.from - METER_LEAD, phases.messages.from - METER_LEAD).await;
    state.hosted.lock().arrival_writes = arrival;
    sleep_until(phases.messages.from.into()).await;
    if !state.setting.server_pids.is_empty() {
        state.hosted.lock().cpu_before = state.setting.server_pids.iter().copied().map(cpu_time).sum();
    }
    if state.args.hearts > 0 {
        let hearts =
            writes_between(state, phases.hearts.from - METER_LEAD, phases.hearts.to + METER_LEAD).await;
        state.hosted.lock().heart_writes = hearts;
    }
}

/// `None` if the metrics of a node cannot be read.
async fn writes_between(state: &StreamState, from: Instant, to: Instant) -> Option<RaftWrites> {
    let before = writes_at(state, from).await?;
    let after = writes_at(state, to).await?;
    Some(RaftWrites {
        entries: after.entries.saturating_sub(before.entries),
        commands: after.commands.saturating_sub(before.commands),
    })
}

async fn writes_at(state: &StreamState, at: Instant) -> Option<RaftWrites> {
    sleep_until(at.into()).await;
    let urls: Vec<&str> = state.all_nodes.iter().collect();
    let entries = counted(urls.clone(), "madang_raft_proposed_entries_total").await?;
    Some(RaftWrites { entries, commands: commands(urls).await? })
}

/// Tells the watchers which messages there are, sends the last one, and watches them leave.
async fn end_stream(state: &StreamState) -> anyhow::Result<()> {
    let (room, limit) = (state.rooms.live.as_str(), state.setting.limit);
    let http = &state.people.http(HOST)?;
    let log = read_log_forwards(move |page| patiently(PATIENCE, move || http.history(room, page, PAGE_MAX)))
        .await
        .context("cannot read the log")?;
    let last_seq = log.last().map_or(0, |event| event.seq) + 1;
    let mut messages = Vec::new();
    for event in &log {
        if matches!(event.kind, ClientEventKind::Message { .. }) {
            messages.push(event.seq);
        }
    }
    messages.push(last_seq);
    state.messages.get_or_init(|| messages);

    let (url, token) = (state.setting.nodes.home(HOST), &state.people.session(HOST)?.token);
    let (connection, mut feed, _) =
        ClientConnection::connect(url, token, Pushes::Places { max: FEED_MAX }, limit).await?;
    let fields = json!({ "room": room });
    patiently(PATIENCE, || connection.call::<IgnoredAny>("watch", &fields, limit)).await?;
    let ended = Instant::now();
    let last = SendMessage { room, cid: "last", text: "That is all.", after: None };
    let seq = patiently(PATIENCE, || connection.send(last, limit)).await?.seq;
    ensure!(seq == last_seq, "the log seemed to end before seq {last_seq}, but the last message is {seq}");
    let emptied = timeout(state.args.drain / 2, wait_until_alone(&mut feed)).await;
    emptied.context("watchers are still counted long after the last message")??;
    state.hosted.lock().count_empty_after = Some(ended.elapsed());
    Ok(())
}

async fn wait_until_alone(feed: &mut PushFeed) -> anyhow::Result<()> {
    while let Some((_, push)) = feed.next().await {
        if let ServerPush::Other(name, fields) = push
            && name == "crowd"
            && fields.get("watchers").and_then(Value::as_u64) == Some(1)
        {
            return Ok(());
        }
    }
    bail!("the connection has ended")
}
