//! One nick as a goose user: reports to goose what the nick's clients did, until the replay is over.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use goose::goose::{GooseUser, Scenario, TransactionResult};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::nick_client::Performer;
use crate::client::{ClientError, ReconnectingClient};
use crate::goose_attack::{AttackOptions, Sample, finish, forward, record, run, transaction};
use crate::latency::Latencies;

/// One nick.
pub(super) struct Seat {
    /// Its connection.
    pub(super) client: Arc<ReconnectingClient>,
    /// Its performers, one per room.
    pub(super) performers: Vec<Performer>,
    /// What they did.
    pub(super) samples: mpsc::Receiver<Sample>,
}

type Seats = Arc<Mutex<VecDeque<Seat>>>;

/// What a goose user keeps: what its performers did, and its connection.
#[derive(Clone)]
struct WatchedNick {
    samples: Arc<tokio::sync::Mutex<mpsc::Receiver<Sample>>>,
    _keeper: Arc<Keeper>,
}

/// Brings a nick back after a lost connection also while it has nothing to do, until dropped.
struct Keeper(JoinHandle<ClientError>);

impl Drop for Keeper {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Runs the play; ends when every performer has ended. Gives the durations of all sends, and what goose complains of.
pub(super) async fn perform(
    options: &AttackOptions,
    seats: Vec<Seat>,
) -> anyhow::Result<(Latencies, Vec<String>)> {
    let seats: Seats = Arc::new(Mutex::new(seats.into()));
    let sends = Arc::new(Mutex::new(Latencies::default()));
    let enter = transaction("connect", &seats, |user, seats| Box::pin(take_seat(user, seats)));
    let play = transaction("play", &sends, |user, sends| Box::pin(watch(user, sends)));
    let scenario =
        Scenario::new("replay").register_transaction(enter.set_on_start()).register_transaction(play);
    let wrong = run(options, scenario).await?;
    let sends = sends.lock().unwrap_or_else(PoisonError::into_inner).clone();
    Ok((sends, wrong))
}

async fn take_seat(user: &mut GooseUser, seats: Seats) -> TransactionResult {
    let seat = seats.lock().unwrap_or_else(PoisonError::into_inner).pop_front();
    let Some(seat) = seat else { return Ok(()) };
    let started = Instant::now();
    let connected = seat.client.connection(started + seat.client.policy.give_up_after).await;
    let sample = Sample::of("connect", started, connected.err().as_ref());
    // Also without a connection: the performers then answer their cues with the reason.
    for performer in seat.performers {
        tokio::spawn(performer.play());
    }
    let client = Arc::clone(&seat.client);
    let keeper = Keeper(tokio::spawn(async move { client.keep().await }));
    let samples = Arc::new(tokio::sync::Mutex::new(seat.samples));
    user.set_session_data(WatchedNick { samples, _keeper: Arc::new(keeper) });
    record(user, &sample).await
}

async fn watch(user: &mut GooseUser, sends: Arc<Mutex<Latencies>>) -> TransactionResult {
    let Some(WatchedNick { samples, _keeper }) = user.get_session_data::<WatchedNick>().cloned() else {
        finish(user);
        return Ok(());
    };
    let count_send = |sample: &Sample| {
        if sample.operation == "send" && sample.failure.is_none() {
            sends.lock().unwrap_or_else(PoisonError::into_inner).record(sample.took);
        }
    };
    forward(user, &mut *samples.lock().await, count_send).await
}
