//! Runs the pending replies of all sessions on a thread in one task.
//!
//! Responses come from other threads, often many at the same time. If each had its own task, each would be
//! woken by a system call of its own, and would write to its client before the next response is there. One task
//! is woken once for all of them. It runs before the connections' drivers, so several responses to one client
//! leave in one write.

use std::cell::{Cell, RefCell};
use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;

/// How many futures may complete between two looks at the clock.
const ENDS_AT_ONCE: usize = 16;
/// This is one task among thousands of connections, which begin new requests while it waits. So it runs for as long as it has
/// waited, within these limits. Without the upper one, requests would wait in their sockets, where nothing refuses them.
const RUN_MIN: Duration = Duration::from_millis(2);
const RUN_MAX: Duration = Duration::from_millis(50);
const _: () = assert!(RUN_MIN.as_millis() <= RUN_MAX.as_millis());

type PendingReplyTask = Pin<Box<dyn Future<Output = ()>>>;

thread_local! {
    /// The board of the thread's current runtime. The task holds it alive, and ends with the runtime.
    static BOARD: RefCell<Weak<TaskBoard>> = const { RefCell::new(Weak::new()) };
}

/// New futures that wait for the task.
#[derive(Default)]
struct TaskBoard {
    new: Cell<Vec<PendingReplyTask>>,
    task: Cell<Option<Waker>>,
    /// When the task last stopped with work left.
    yielded_at: Cell<Option<Instant>>,
}

/// Runs a future on this thread, concurrently with all others. It must not panic.
pub(super) fn spawn(work: impl Future<Output = ()> + 'static) {
    let board = BOARD.with_borrow_mut(|known| {
        known.upgrade().unwrap_or_else(|| {
            let board = Rc::<TaskBoard>::default();
            *known = Rc::downgrade(&board);
            drop(actix_rt::spawn(run(Rc::clone(&board))));
            board
        })
    });
    board.add(Box::pin(work));
}

async fn run(board: Rc<TaskBoard>) {
    let mut under_way = FuturesUnordered::new();
    // Tokio's budget would stop it after 128 responses.
    tokio::task::unconstrained(poll_fn(|cx| board.turn(&mut under_way, cx))).await
}

impl TaskBoard {
    fn add(&self, work: PendingReplyTask) {
        let mut new = self.new.take();
        new.push(work);
        self.new.set(new);
        if let Some(task) = self.task.take() {
            task.wake();
        }
    }

    /// Never ready: more work may come as long as the thread runs.
    fn turn(&self, under_way: &mut FuturesUnordered<PendingReplyTask>, cx: &mut Context<'_>) -> Poll<()> {
        let (waited, mut until) = (self.yielded_at.take().map(|at| at.elapsed()), None);
        for count in 1_usize.. {
            if count.is_multiple_of(ENDS_AT_ONCE) {
                let now = Instant::now();
                if now >= *until.get_or_insert(now + waited.unwrap_or_default().clamp(RUN_MIN, RUN_MAX)) {
                    self.yielded_at.set(Some(now));
                    break;
                }
            }
            // Includes futures that the work itself has spawned.
            under_way.extend(self.new.take());
            if !matches!(under_way.poll_next_unpin(cx), Poll::Ready(Some(()))) {
                let new = self.new.take();
                if new.is_empty() {
                    self.task.set(Some(cx.waker().clone()));
                    return Poll::Pending;
                }
                self.new.set(new);
            }
        }
        // Unlike a plain wake, this has the runtime look for new input first.
        let _ = pin!(tokio::task::yield_now()).poll(cx);
        Poll::Pending
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;

    use super::*;

    /// A future that is ready after it was polled `count` times.
    async fn turns(count: usize) {
        for _ in 0..count {
            tokio::task::yield_now().await;
        }
    }

    #[actix_rt::test]
    async fn work_goes_on_side_by_side_and_may_begin_more() {
        let (done, mut all_done) = tokio::sync::mpsc::unbounded_channel();
        for number in 0..1_000 {
            let done = done.clone();
            spawn(async move {
                turns(number % 5).await;
                spawn(async move {
                    turns(number % 3).await;
                    let _ = done.send(number);
                });
            });
        }
        drop(done);
        let mut numbers = Vec::new();
        while let Some(number) = all_done.recv().await {
            numbers.push(number);
        }
        numbers.sort_unstable();
        assert_eq!(numbers, (0..1_000).collect::<Vec<_>>());
    }

    #[actix_rt::test]
    async fn answers_of_other_threads_are_all_heard() {
        let (senders, receivers): (Vec<_>, Vec<_>) = (0..5_000).map(|_| oneshot::channel::<()>()).unzip();
        let heard = Rc::new(Cell::new(0));
        for receiver in receivers {
            let heard = Rc::clone(&heard);
            spawn(async move {
                receiver.await.unwrap();
                heard.set(heard.get() + 1);
            });
        }
        std::thread::spawn(move || senders.into_iter().for_each(|sender| sender.send(()).unwrap()));
        let all = async {
            while heard.get() < 5_000 {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(20), all).await.unwrap();
    }

    #[actix_rt::test]
    async fn responses_that_take_long_let_connections_be_read_in_between() {
        let ended = Rc::new(Cell::new(0));
        for _ in 0..100 {
            let ended = Rc::clone(&ended);
            spawn(async move {
                std::thread::sleep(RUN_MIN);
                ended.set(ended.get() + 1);
            });
        }
        assert_eq!(actix_rt::spawn(async move { ended.get() }).await.unwrap(), 2 * ENDS_AT_ONCE - 1);
    }

    #[test]
    fn a_thread_may_have_one_runtime_after_the_other() {
        for _ in 0..2 {
            let (done, heard) = oneshot::channel();
            actix_rt::System::new().block_on(async move {
                spawn(async move { done.send(()).unwrap() });
                tokio::time::timeout(Duration::from_secs(20), heard).await.unwrap().unwrap();
            });
        }
    }
}
