//! Users who come and go when goose says so. Connecting, each deed and leaving are a goose transaction each, and the
//! waits between them are goose's.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::bail;
use goose::config::GooseConfiguration;
use goose::goose::{GooseUser, Scenario, Transaction, TransactionFunction, TransactionResult};
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};

use super::complaints::Complaints;
use crate::client::ClientError;
use crate::goose_attack::{Sample, execute, record};

/// Longer than any run, which goose ends.
pub(crate) const ENDLESS: Duration = Duration::from_secs(10 * 365 * 24 * 3600);
/// After a deed that went wrong: goose may have no wait of its own.
const PAUSE: Duration = Duration::from_secs(1);

/// Somebody with an account and rooms, whom one goose user after the other plays. An error makes the run faulty; a
/// row that failed only fails its transaction.
pub(crate) trait SteeredUser: Send + 'static {
    /// What a transaction does.
    type Deed: Copy + Send + Sync + 'static;

    fn is_connected(&self) -> bool;

    /// Connects, and listens from where the rooms' logs end now.
    fn connect(&mut self) -> impl Future<Output = Result<(), ClientError>> + Send;

    /// Does it, and waits for the answer.
    fn act(&mut self, deed: Self::Deed) -> impl Future<Output = anyhow::Result<()>> + Send;

    /// Waits for what was said until now, and disconnects.
    fn leave(&mut self) -> impl Future<Output = anyhow::Result<()>> + Send;

    /// Takes the rows that goose does not have yet.
    fn rows(&mut self) -> Vec<Sample>;
}

/// What each user does over and over.
pub(crate) struct Routine<D> {
    /// Of the scenario.
    pub(crate) name: &'static str,
    /// Name, weight and deed of each transaction.
    pub(crate) deeds: Vec<(&'static str, usize, D)>,
    /// The mean wait after each.
    pub(crate) wait: Duration,
}

/// What came of a steered run.
pub(crate) struct Steered {
    /// The most users at once.
    pub(crate) peak: usize,
    /// What went wrong with users, and what goose complains of, in words.
    pub(crate) wrong: Vec<String>,
}

#[derive(Clone, Copy)]
enum UserStep<D> {
    Connect,
    Act(D),
    Leave,
}

/// What a goose user keeps: whom it plays, and their number.
type PlayedUser<U> = Arc<tokio::sync::Mutex<Option<(usize, U)>>>;

struct UserPool<U> {
    /// Those whom nobody plays. The lowest number goes first, so that rooms fill one after the other.
    free: Mutex<BTreeMap<usize, U>>,
    ask: mpsc::Sender<oneshot::Sender<(usize, U)>>,
    peak: AtomicUsize,
    complaints: Complaints,
}

impl<D: Copy + Send + Sync + 'static> Routine<D> {
    /// Runs until goose ends it. When goose wants more users than there are, `more` signs up group 1, 2 and so on.
    ///
    /// Errors: no user began.
    pub(crate) async fn run<U: SteeredUser<Deed = D>>(
        &self,
        configuration: GooseConfiguration,
        first: Vec<U>,
        more: impl AsyncFn(usize) -> anyhow::Result<Vec<U>>,
    ) -> anyhow::Result<Steered> {
        let (ask, mut asked) = mpsc::channel(1);
        let mut numbers = first.len()..;
        let free = Mutex::new(first.into_iter().enumerate().collect());
        let pool: Arc<UserPool<U>> =
            Arc::new(UserPool { free, ask, peak: AtomicUsize::new(0), complaints: Complaints::default() });
        let hand_out = async {
            // None after a failure: everybody in line would wait for the same failure again.
            let mut next_group = Some(1);
            while let Some(answer) = asked.recv().await {
                if let Some(group) = next_group.filter(|_| pool.free.lock().is_empty()) {
                    let made = more(group).await.inspect_err(|error| pool.complaints.add(error));
                    next_group = made.is_ok().then_some(group + 1);
                    let numbered = made.into_iter().flatten().zip(&mut numbers);
                    pool.free.lock().extend(numbered.map(|(user, number)| (number, user)));
                }
                let Some((number, user)) = pool.free.lock().pop_first() else { continue };
                pool.peak.fetch_max(number + 1, Ordering::Relaxed);
                let _ = answer.send((number, user));
            }
        };
        let peak = || pool.peak.load(Ordering::Relaxed);
        let scenario = self.scenario(&pool)?;
        let of_goose = tokio::select! {
            complaints = execute(configuration, scenario, || peak() > 0) => complaints?,
            () = hand_out => bail!("nobody asks for users any more"),
        };
        Ok(Steered { peak: peak(), wrong: [pool.complaints.take(), of_goose].concat() })
    }

    fn scenario<U: SteeredUser<Deed = D>>(&self, pool: &Arc<UserPool<U>>) -> anyhow::Result<Scenario> {
        let transaction = |name: &str, step: UserStep<D>| {
            let pool = Arc::clone(pool);
            let function: TransactionFunction = Arc::new(move |goose| {
                let pool = Arc::clone(&pool);
                Box::pin(async move { pool.transact(goose, step).await })
            });
            Transaction::new(function).set_name(name)
        };
        let mut scenario = Scenario::new(self.name)
            .set_wait_time(Duration::ZERO, self.wait.saturating_mul(2))?
            .register_transaction(transaction("connect", UserStep::Connect).set_on_start());
        for (name, weight, deed) in &self.deeds {
            scenario =
                scenario.register_transaction(transaction(name, UserStep::Act(*deed)).set_weight(*weight)?);
        }
        Ok(scenario.register_transaction(transaction("leave", UserStep::Leave).set_on_stop()))
    }
}

impl<U: SteeredUser> UserPool<U> {
    async fn transact(&self, goose: &mut GooseUser, step: UserStep<U::Deed>) -> TransactionResult {
        if matches!(step, UserStep::Connect) {
            let (answer, answered) = oneshot::channel();
            let _ = self.ask.send(answer).await;
            let played: PlayedUser<U> = Arc::new(tokio::sync::Mutex::new(answered.await.ok()));
            goose.set_session_data(played);
        }
        let played = goose.get_session_data::<PlayedUser<U>>().cloned().unwrap_or_default();
        let mut played = played.lock().await;
        let Some((_, user)) = played.as_mut() else {
            tokio::time::sleep(PAUSE).await;
            return Err("could not sign up".into());
        };
        let mut rows = Vec::new();
        let done = take_step(user, step, &mut rows).await;
        rows.append(&mut user.rows());
        if matches!(step, UserStep::Leave) {
            self.free.lock().extend(played.take());
        }
        for row in &rows {
            record(goose, row).await?;
        }
        if let Err(error) = done {
            self.complaints.add(&error);
            if matches!(step, UserStep::Act(_)) {
                tokio::time::sleep(PAUSE).await;
            }
            return Err(format!("{error:#}").into());
        }
        rows.into_iter().find_map(|row| row.failure).map_or(Ok(()), |(_, text)| Err(text.into()))
    }
}

/// Who has no connection tries again before each deed.
async fn take_step<U: SteeredUser>(
    user: &mut U,
    step: UserStep<U::Deed>,
    rows: &mut Vec<Sample>,
) -> anyhow::Result<()> {
    if !user.is_connected() && !matches!(step, UserStep::Leave) {
        let started = Instant::now();
        let connected = user.connect().await;
        rows.push(Sample::of("connect", started, connected.as_ref().err()));
        connected?;
    }
    match step {
        UserStep::Connect => Ok(()),
        UserStep::Act(deed) => user.act(deed).await,
        UserStep::Leave => user.leave().await,
    }
}
