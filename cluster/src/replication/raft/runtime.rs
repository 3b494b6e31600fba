//! The async runtime of openraft's tasks: tokio, with timers aligned to common ticks, and supervised tasks.
//!
//! Each group has timers for heartbeats and elections, at its own offset. With many groups
//! on a node, each of them would wake the processor separately and send a separate frame to each peer. Here
//! all timers wait for the next common tick, so the groups wake together and their messages to a peer share a
//! frame. On three idle nodes with 17 groups, that saves more than half of the processor time.

use std::future::Future;
use std::sync::OnceLock;
use std::time::Duration;

use madang_supervision::TaskSupervisor;
use openraft_rt::{AsyncRuntime, Instant, OptionalSend};
use openraft_rt_tokio::{TokioInstant, TokioRuntime};

/// The interval of the ticks. An election may start up to this much later.
pub(crate) const TIMER_TICK: Duration = Duration::from_millis(100);

tokio::task_local! {
    /// Of the node to which the running task of openraft belongs: a process may have several.
    static SUPERVISOR: TaskSupervisor;
}

/// Makes all tasks vital that openraft starts during `work`, and those that they start: it restarts none of them.
pub(super) fn supervised<F: Future>(supervisor: TaskSupervisor, work: F) -> impl Future<Output = F::Output> {
    SUPERVISOR.scope(supervisor, work)
}

/// Tokio, with timers that fire on common ticks.
#[derive(Debug)]
pub(crate) struct AlignedRuntime(TokioRuntime);

/// The first tick at or after `deadline`.
fn next_tick(deadline: TokioInstant) -> TokioInstant {
    static FIRST: OnceLock<TokioInstant> = OnceLock::new();
    let first = *FIRST.get_or_init(TokioInstant::now);
    if deadline <= first {
        return deadline;
    }
    let beats = (deadline - first).as_nanos().div_ceil(TIMER_TICK.as_nanos());
    first + TIMER_TICK * u32::try_from(beats).unwrap_or(u32::MAX)
}

/// Sleeps for `time` at most: until the last tick before its end, if there is one. For deadlines that are mostly put off.
pub(super) async fn sleep_or_wake_on_tick(time: Duration) {
    let now = TokioInstant::now();
    match time.checked_sub(TIMER_TICK).filter(|early| !early.is_zero()) {
        Some(early) => TokioRuntime::sleep_until(next_tick(now + early)).await,
        None => TokioRuntime::sleep(time).await,
    }
}

impl AsyncRuntime for AlignedRuntime {
    type JoinError = <TokioRuntime as AsyncRuntime>::JoinError;
    type JoinHandle<T: OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::JoinHandle<T>;
    type Sleep = <TokioRuntime as AsyncRuntime>::Sleep;
    type Instant = TokioInstant;
    type TimeoutError = <TokioRuntime as AsyncRuntime>::TimeoutError;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = <TokioRuntime as AsyncRuntime>::Timeout<R, T>;
    type ThreadLocalRng = <TokioRuntime as AsyncRuntime>::ThreadLocalRng;
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Watch = <TokioRuntime as AsyncRuntime>::Watch;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        match SUPERVISOR.try_with(Clone::clone) {
            Ok(supervisor) => {
                TokioRuntime::spawn(supervised(supervisor.clone(), supervisor.vital("raft", future)))
            }
            // It serves one call from outside, which gets its error.
            Err(_) => TokioRuntime::spawn(future),
        }
    }

    /// A pause within one operation: not aligned.
    fn sleep(duration: Duration) -> Self::Sleep {
        TokioRuntime::sleep(duration)
    }

    /// Used by timers: aligned.
    fn sleep_until(deadline: Self::Instant) -> Self::Sleep {
        TokioRuntime::sleep_until(next_tick(deadline))
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(
        duration: Duration,
        future: F,
    ) -> Self::Timeout<R, F> {
        TokioRuntime::timeout(duration, future)
    }

    /// Used by timers: aligned.
    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(
        deadline: Self::Instant,
        future: F,
    ) -> Self::Timeout<R, F> {
        TokioRuntime::timeout_at(next_tick(deadline), future)
    }

    fn is_panic(join_error: &Self::JoinError) -> bool {
        TokioRuntime::is_panic(join_error)
    }

    fn thread_rng() -> Self::ThreadLocalRng {
        TokioRuntime::thread_rng()
    }

    fn new(threads: usize) -> Self {
        Self(TokioRuntime::new(threads))
    }

    fn block_on<F, T>(&mut self, future: F) -> T
    where
        F: Future<Output = T>,
    {
        self.0.block_on(future)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn timers_meet_on_the_beat_and_never_fire_early() {
        let now = TokioInstant::now();
        let origin = next_tick(now + TIMER_TICK);
        for ms in [100, 101, 140, 199, 200, 250, 1_000] {
            let deadline = now + Duration::from_millis(ms);
            let beat = next_tick(deadline);
            assert!(beat >= deadline && beat - deadline < TIMER_TICK, "{ms} ms");
            let apart = if beat > origin { beat - origin } else { origin - beat };
            assert_eq!(apart.as_nanos() % TIMER_TICK.as_nanos(), 0, "{ms} ms");
        }
    }
}
