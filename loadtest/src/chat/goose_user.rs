//! One member of the chat as a goose user: runs for short turns, and reports sends and deliveries to goose.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

use goose::goose::{GooseUser, Scenario, TransactionResult};

use super::member::ChatMember;
use super::shared_state::ChatHall;
use crate::goose_attack::{Sample, TURN, finish, record, transaction};

/// While waiting for the last deliveries.
const SHORT_TURN: Duration = Duration::from_millis(50);

/// What a goose user keeps.
#[derive(Clone)]
struct GooseMember {
    user: usize,
    member: Arc<tokio::sync::Mutex<Option<ChatMember>>>,
    /// Whether the others know already that this one sends no more.
    told: Arc<AtomicBool>,
}

pub(super) fn scenario(hall: &Arc<ChatHall>) -> Scenario {
    let enter = transaction("connect", hall, |user, hall| Box::pin(enter(user, hall)));
    let live = transaction("chat", hall, |user, hall| Box::pin(live(user, hall)));
    Scenario::new("chat").register_transaction(enter.set_on_start()).register_transaction(live)
}

async fn enter(goose: &mut GooseUser, hall: Arc<ChatHall>) -> TransactionResult {
    let user = hall.entered.fetch_add(1, Ordering::Relaxed);
    let Some((role, session, last_seqs)) = hall.role(user) else { return Ok(()) };
    let started = Instant::now();
    let connected = hall.connect(user, session).await;
    let sample = Sample::of("connect", started, connected.as_ref().err());
    let member = match connected {
        Ok((connection, feed)) => Some(ChatMember::new(role, connection, feed, &last_seqs)),
        Err(error) => {
            let mut totals = hall.totals.lock().unwrap_or_else(PoisonError::into_inner);
            totals.disconnects += 1;
            totals.failure.get_or_insert_with(|| error.to_string());
            None
        }
    };
    if member.is_none() {
        hall.silent.fetch_add(1, Ordering::AcqRel);
    }
    let place = GooseMember { user, member: Arc::new(tokio::sync::Mutex::new(member)), told: Arc::default() };
    goose.set_session_data(place);
    hall.ready.fetch_add(1, Ordering::AcqRel);
    record(goose, &sample).await
}

/// One slice of a user's life.
async fn live(goose: &mut GooseUser, hall: Arc<ChatHall>) -> TransactionResult {
    let Some(place) = goose.get_session_data::<GooseMember>().cloned() else {
        finish(goose);
        return Ok(());
    };
    let mut slot = place.member.lock().await;
    let Some(member) = slot.as_mut() else {
        finish(goose);
        return Ok(());
    };
    let mut times = hall.times.subscribe();
    let waiting = tokio::time::timeout(TURN, times.wait_for(Option::is_some)).await;
    let Some(times) = waiting.ok().and_then(Result::ok).and_then(|times| *times) else { return Ok(()) };

    let now = Instant::now();
    let slice = if now < times.end { TURN.min(times.end - now) } else { SHORT_TURN };
    let lived = member.live(&times, now + slice).await;
    for sample in std::mem::take(&mut member.samples) {
        record(goose, &sample).await?;
    }
    let over = lived.is_err() || member.has_spoken(&times);
    if over && !place.told.swap(true, Ordering::Relaxed) {
        member.share_acked(hall.last_acked_of(place.user));
        hall.silent.fetch_add(1, Ordering::AcqRel);
    }
    let all_silent = hall.silent.load(Ordering::Acquire) >= hall.options.plan.users;
    let last = hall.last_acked_now(place.user);
    let patience_over = Instant::now() >= times.end + hall.options.drain;
    if (all_silent && member.has_heard(&last)) || patience_over || lived.is_err() {
        if let Err(error) = lived {
            member.totals.disconnects += 1;
            member.totals.failure.get_or_insert_with(|| error.to_string());
        }
        if let Some(member) = slot.take() {
            hall.totals.lock().unwrap_or_else(PoisonError::into_inner).add(member.close(&last));
        }
        finish(goose);
    }
    Ok(())
}
