//! The members who write to the live room, and the people who join it.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::Context;
use tokio::task::JoinSet;

use super::shared_state::{JOIN, SENDS_REFUSED, STREAM_ACK, StreamState};
use crate::client::{ClientConnection, Pushes};
use crate::scenario::{Aside, Part, PartReporter, Speaker, join_room};

/// A part for each sender, and one for all `joiners`. Each counts `StreamState::writers` down when it ends.
/// The senders live `aside`: each waits for its ack, so behind thousands of watchers it would fall further and further behind.
pub(super) fn writers(state: &Arc<StreamState>, aside: &Aside, joiners: Range<usize>) -> Vec<Part> {
    let mut parts: Vec<Part> = Vec::new();
    for user in 0..state.args.senders() {
        let state = Arc::clone(state);
        let aside = aside.clone();
        parts.push(Box::new(move |tell| {
            aside.live(async move {
                let written = write(&state, user, tell).await;
                state.writers.fetch_sub(1, Ordering::AcqRel);
                written.context("a member who writes")
            })
        }));
    }
    state.writers.store(parts.len() + 1, Ordering::Release);
    let state = Arc::clone(state);
    parts.push(Box::new(move |tell| {
        Box::pin(async move {
            let joined = join_all(&state, joiners, tell).await;
            state.writers.fetch_sub(1, Ordering::AcqRel);
            joined.context("somebody who joins")
        })
    }));
    parts
}

async fn write(state: &StreamState, user: usize, mut tell: PartReporter) -> anyhow::Result<()> {
    let (args, setting) = (&state.args, &state.setting);
    let token = &state.people.session(user)?.token;
    let (connection, ..) =
        ClientConnection::connect(setting.nodes.home(user), token, Pushes::Ignored, setting.limit).await?;
    let writing = args.phases(tell.in_place().await?).writing();
    let speaker = Speaker {
        user,
        room: state.rooms.live.clone(),
        run_id: setting.run_id.clone(),
        // They take turns, so that the whole is even.
        first: writing.from + Duration::from_secs_f64(user as f64 / args.rate as f64),
        every: Duration::from_secs_f64(args.senders() as f64 / args.rate as f64),
        end: writing.to,
        text_bytes: args.text_bytes,
        poll: None,
        epoch: state.epoch,
        limit: setting.limit,
    };
    speaker.speak(&connection, &tell, STREAM_ACK, SENDS_REFUSED).await
}

async fn join_all(
    state: &Arc<StreamState>,
    joiners: Range<usize>,
    mut tell: PartReporter,
) -> anyhow::Result<()> {
    let writing = state.args.phases(tell.in_place().await?).writing();
    let tell = Arc::new(tell);
    let mut joins = JoinSet::new();
    for (turn, user) in joiners.enumerate() {
        let due = writing.from + Duration::from_secs_f64(turn as f64 / state.args.joins as f64);
        tokio::time::sleep_until(due.into()).await;
        joins.spawn(join(Arc::clone(state), Arc::clone(&tell), user, due));
    }
    joins.join_all().await.into_iter().collect()
}

async fn join(
    state: Arc<StreamState>,
    tell: Arc<PartReporter>,
    user: usize,
    due: Instant,
) -> anyhow::Result<()> {
    let http = state.people.http(user)?;
    join_room(&http, &state.rooms.live).await?;
    tell.done(JOIN, due);
    Ok(())
}
