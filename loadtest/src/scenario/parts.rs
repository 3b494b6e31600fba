//! Runs the tasks of a scenario's users under goose.
//!
//! Goose runs its users in short turns and cannot interrupt one. So each user has a task of its own, and its goose
//! user only writes the task's results into goose's report until the task ends.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use futures_util::future::BoxFuture;
use goose::goose::{GooseUser, Scenario, TransactionResult};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant as Moment;

use super::complaints::Complaints;
use super::timeline::Board;
use crate::client::ClientError;
use crate::goose_attack::{AttackOptions, Sample, finish, forward, transaction};

/// Rows that may wait for goose; the board has what does not fit here.
const ROWS_MAX: usize = 256;
/// The same for a user who takes them only between goose's waits.
const ROWS_ALONE_MAX: usize = 50_000;

/// What one user does from the beginning to the end.
pub(crate) type Part = Box<dyn FnOnce(PartReporter) -> BoxFuture<'static, anyhow::Result<()>> + Send>;

/// When everything starts: known once every part is in its place.
#[derive(Debug, Clone)]
pub(crate) struct Start {
    in_place: Arc<AtomicUsize>,
    at: watch::Receiver<Option<Instant>>,
}

impl Start {
    /// Waits for the start.
    pub(crate) async fn wait(&mut self) -> anyhow::Result<Instant> {
        let at = self.at.wait_for(Option::is_some).await.context("the run ended before it began")?;
        at.context("no start")
    }
}

/// With which a part tells what it did.
#[derive(Debug)]
pub(crate) struct PartReporter {
    board: Arc<Board>,
    rows: mpsc::Sender<Sample>,
    start: Start,
    in_place: AtomicBool,
}

impl PartReporter {
    /// Of a user who starts together with nobody, and its rows for goose.
    pub(crate) fn alone(board: &Arc<Board>) -> (Self, mpsc::Receiver<Sample>) {
        let (rows, told) = mpsc::channel(ROWS_ALONE_MAX);
        let start = Start { in_place: Arc::default(), at: watch::channel(None).1 };
        (Self { board: Arc::clone(board), rows, start, in_place: AtomicBool::new(true) }, told)
    }

    /// This part is where it should be; waits until all are.
    pub(crate) async fn in_place(&mut self) -> anyhow::Result<Instant> {
        self.take_place();
        self.start.wait().await
    }

    /// Something that was due at `due` is done now.
    pub(crate) fn done(&self, operation: &'static str, due: Instant) {
        self.took(operation, due, due.elapsed());
    }

    /// Something that was due at `due` took so long.
    pub(crate) fn took(&self, operation: &'static str, due: Instant, took: Duration) {
        self.board.took(operation, due, took);
        let _ = self.rows.try_send(Sample::good(operation, took));
    }

    /// Something that was due at `due` failed, which `what` counts.
    pub(crate) fn failed(
        &self,
        operation: &'static str,
        what: &'static str,
        due: Instant,
        error: &ClientError,
    ) {
        self.board.count(what, Instant::now(), 1);
        let _ = self.rows.try_send(Sample::of(operation, due, Some(error)));
    }

    /// Something happened so many times, now.
    pub(crate) fn count(&self, what: &'static str, times: u64) {
        self.board.count(what, Instant::now(), times);
    }

    fn take_place(&self) {
        if !self.in_place.swap(true, Ordering::AcqRel) {
            self.start.in_place.fetch_add(1, Ordering::AcqRel);
        }
    }
}

impl Drop for PartReporter {
    fn drop(&mut self) {
        // Nobody waits for a part that failed on its way in.
        self.take_place();
    }
}

/// All parts of a run, and what came of them.
pub(crate) struct ScenarioCast {
    name: &'static str,
    parts: Mutex<VecDeque<Part>>,
    size: usize,
    board: Arc<Board>,
    start: Start,
    at: watch::Sender<Option<Instant>>,
    complaints: Complaints,
    /// No part lasts longer than this from the start.
    limit: Duration,
}

impl ScenarioCast {
    /// The parts of the scenario `name`; each must have ended `limit` after the start.
    pub(crate) fn new(
        name: &'static str,
        parts: Vec<Part>,
        board: &Arc<Board>,
        limit: Duration,
    ) -> Arc<Self> {
        let (at, started) = watch::channel(None);
        Arc::new(Self {
            name,
            size: parts.len(),
            parts: Mutex::new(parts.into()),
            board: Arc::clone(board),
            start: Start { in_place: Arc::default(), at: started },
            at,
            complaints: Complaints::default(),
            limit,
        })
    }

    /// When it started, if it did.
    pub(crate) fn started(&self) -> anyhow::Result<Instant> {
        (*self.at.borrow()).context("the run ended before it began")
    }

    /// Lets goose users play all parts, `lead` before the start when the last is in its place; answers what went
    /// wrong with parts, and what goose complains of, in words.
    pub(crate) async fn play(
        self: &Arc<Self>,
        attack: &AttackOptions,
        lead: Duration,
    ) -> anyhow::Result<Vec<String>> {
        let cast = Arc::clone(self);
        let starter = tokio::spawn(async move {
            let mut look = tokio::time::interval(Duration::from_millis(20));
            while cast.start.in_place.load(Ordering::Acquire) < cast.size {
                look.tick().await;
            }
            cast.at.send_replace(Some(cast.board.whole_second(Instant::now() + lead)));
        });
        let attack = AttackOptions { users: self.size, ..attack.clone() };
        let played = crate::goose_attack::run(&attack, self.scenario()).await;
        starter.abort();
        Ok([self.complaints.take(), played?].concat())
    }

    fn scenario(self: &Arc<Self>) -> Scenario {
        let enter = transaction("enter", self, |user, cast| Box::pin(async move { cast.enter(user) }));
        let live = transaction("live", self, |user, _| Box::pin(write_down(user)));
        Scenario::new(self.name).register_transaction(enter.set_on_start()).register_transaction(live)
    }

    fn enter(self: &Arc<Self>, user: &mut GooseUser) -> TransactionResult {
        let part = self.parts.lock().unwrap_or_else(PoisonError::into_inner).pop_front();
        let Some(part) = part else { return Ok(()) };
        let (rows, told) = mpsc::channel(ROWS_MAX);
        let start = self.start.clone();
        let reporter =
            PartReporter { board: Arc::clone(&self.board), rows, start, in_place: AtomicBool::new(false) };
        let (playing, cast) = (Arc::clone(self), Arc::clone(self));
        let played = tokio::spawn(async move { playing.within_limit(part(reporter)).await });
        tokio::spawn(async move {
            // A part that panicked went wrong like any other.
            if let Err(error) = played.await.unwrap_or_else(|panic| Err(panic.into())) {
                cast.complaints.add(&error);
            }
        });
        user.set_session_data(Rows(Arc::new(tokio::sync::Mutex::new(told))));
        Ok(())
    }

    async fn within_limit(&self, part: BoxFuture<'static, anyhow::Result<()>>) -> anyhow::Result<()> {
        let mut start = self.start.clone();
        let too_long = async {
            // Without a start there is no limit yet: whoever is not in place holds all others up, and says why.
            let at = start.wait().await.unwrap_or_else(|_| Instant::now());
            tokio::time::sleep_until(Moment::from_std(at + self.limit)).await;
        };
        tokio::select! {
            ended = part => ended,
            () = too_long => anyhow::bail!("a user had not finished {:?} after the start", self.limit),
        }
    }
}

/// What a goose user keeps.
#[derive(Clone)]
struct Rows(Arc<tokio::sync::Mutex<mpsc::Receiver<Sample>>>);

/// One turn of a goose user.
async fn write_down(user: &mut GooseUser) -> TransactionResult {
    let Some(Rows(told)) = user.get_session_data::<Rows>().cloned() else {
        finish(user);
        return Ok(());
    };
    forward(user, &mut *told.lock().await, |_| ()).await
}
