//! One budget for all that waits for clients to read it: the queues of sessions, and HTTP responses. Beyond it the slowest
//! readers are cut off.
//!
//! A delivery counts nothing. Each thread counts its own connections, ten times a second, and only while a socket of it is
//! full. A thread may use what the others leave, and always its equal part. The kernel's buffers are not counted.

use std::cell::{Cell, RefCell};
use std::collections::HashSet;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::AbortHandle;
use madang_actors::session::outbound::Close;
use slab::Slab;
use tokio::sync::Notify;

use super::handler::SessionLink;

const COUNTED_EVERY: Duration = Duration::from_millis(100);
/// What a frame costs in each queue that has it. It is more than the place takes, which bounds the time of a count.
const QUEUED_FRAME_BYTES: usize = 256;

/// The budget of a node.
#[derive(Debug)]
pub(super) struct OutputBudget {
    bytes_max: usize,
    threads: usize,
    /// The sum of the threads' last counts.
    bytes: AtomicUsize,
    cut_off: AtomicU64,
}

/// What waits on one thread.
pub(super) struct ThreadOutput {
    budget: Arc<OutputBudget>,
    responses: RefCell<Slab<UnreadResponse>>,
    /// The last count.
    bytes: Cell<usize>,
    stalled: Notify,
}

/// A part of an HTTP response that its socket has not taken.
struct UnreadResponse {
    bytes: usize,
    /// The counts since the last write.
    stalls: u16,
    connection: AbortHandle,
}

/// Counts a part of a response until it is dropped.
pub(super) struct CountedResponse {
    output: Rc<ThreadOutput>,
    key: usize,
}

/// A client for which something waits.
enum WaitingReader {
    Session(SessionLink),
    Response { bytes: usize, connection: AbortHandle },
}

impl OutputBudget {
    pub(super) fn new(bytes_max: usize, threads: usize) -> Arc<Self> {
        Arc::new(Self { bytes_max, threads, bytes: AtomicUsize::new(0), cut_off: AtomicU64::new(0) })
    }

    /// The bytes that wait, and how many readers were cut off.
    pub(super) fn read(&self) -> (usize, u64) {
        (self.bytes.load(Ordering::Relaxed), self.cut_off.load(Ordering::Relaxed))
    }
}

impl ThreadOutput {
    pub(super) fn new(budget: Arc<OutputBudget>) -> Rc<Self> {
        Rc::new(Self { budget, responses: RefCell::default(), bytes: Cell::new(0), stalled: Notify::new() })
    }

    /// A socket has not taken all that waits for it.
    pub(super) fn note_stall(&self) {
        self.stalled.notify_one();
    }

    /// The same for so many bytes of a response.
    pub(super) fn count_response(self: &Rc<Self>, bytes: usize, connection: AbortHandle) -> CountedResponse {
        self.note_stall();
        let key = self.responses.borrow_mut().insert(UnreadResponse { bytes, stalls: 0, connection });
        CountedResponse { output: Rc::clone(self), key }
    }

    /// Keeps the thread within the budget. `sessions` gives those whose queues are not empty; `None` ends this.
    pub(super) async fn watch(self: Rc<Self>, sessions: impl Fn() -> Option<Vec<SessionLink>>) {
        loop {
            if self.bytes.get() == 0 {
                self.stalled.notified().await;
            }
            tokio::time::sleep(COUNTED_EVERY).await;
            let Some(sessions) = sessions() else { return };
            self.cut_off_slowest(self.readers(sessions));
        }
    }

    /// From the quickest to the slowest. Among equally slow ones, those for whom more waits come later.
    fn readers(&self, sessions: Vec<SessionLink>) -> Vec<WaitingReader> {
        let mut readers = Vec::new();
        for link in sessions {
            let stalls = link.queues().map(|queue| queue.count_stall()).max().unwrap_or(0);
            readers.push(((stalls, link.waiting_bytes()), WaitingReader::Session(link)));
        }
        for (_, UnreadResponse { bytes, stalls, connection }) in self.responses.borrow_mut().iter_mut() {
            *stalls = stalls.saturating_add(1);
            readers.push((
                (*stalls, *bytes),
                WaitingReader::Response { bytes: *bytes, connection: connection.clone() },
            ));
        }
        readers.sort_by_key(|(slowness, _)| *slowness);
        readers.into_iter().map(|(_, reader)| reader).collect()
    }

    fn cut_off_slowest(&self, mut readers: Vec<WaitingReader>) {
        let budget = &self.budget;
        let of_others = budget.bytes.load(Ordering::Relaxed).saturating_sub(self.bytes.get());
        let allowed = budget.bytes_max.saturating_sub(of_others).max(budget.bytes_max / budget.threads);
        let (kept, bytes) = fitting(&readers, allowed);
        for reader in readers.split_off(kept) {
            budget.cut_off.fetch_add(1, Ordering::Relaxed);
            match reader {
                WaitingReader::Session(link) => link.cut_off(Close::SLOW_READER),
                WaitingReader::Response { connection, .. } => connection.abort(),
            }
        }
        budget.bytes.fetch_add(bytes, Ordering::Relaxed);
        budget.bytes.fetch_sub(self.bytes.replace(bytes), Ordering::Relaxed);
    }
}

impl CountedResponse {
    /// The socket has taken some of it. The memory is freed only with the last byte.
    pub(super) fn note_write(&self) {
        if let Some(response) = self.output.responses.borrow_mut().get_mut(self.key) {
            response.stalls = 0;
        }
    }
}

impl Drop for CountedResponse {
    fn drop(&mut self) {
        self.output.responses.borrow_mut().try_remove(self.key);
    }
}

/// How many readers from the start fit into `bytes_max`, and their bytes. A frame that several share counts once.
fn fitting(readers: &[WaitingReader], bytes_max: usize) -> (usize, usize) {
    let mut seen = HashSet::new();
    let mut sum = 0;
    for (index, reader) in readers.iter().enumerate() {
        let mut more = 0;
        match reader {
            WaitingReader::Response { bytes, .. } => more = *bytes,
            WaitingReader::Session(link) => link.queues().for_each(|queue| {
                queue.for_each_frame(|frame| {
                    let is_new = seen.insert(frame.as_ptr());
                    more += QUEUED_FRAME_BYTES + if is_new { frame.len() } else { 0 };
                });
            }),
        }
        if sum + more > bytes_max {
            return (index, sum);
        }
        sum += more;
    }
    (readers.len(), sum)
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use madang_actors::session::outbound::Outbound;

    use super::*;
    use crate::client::{ClientAddress, RequestSource};

    const FRAME_BYTES: usize = 100_000;

    fn own_frame() -> Bytes {
        vec![0; FRAME_BYTES].into()
    }

    fn reader_of(frame: Bytes) -> SessionLink {
        let address = ClientAddress::Peer([127, 0, 0, 1].into());
        let link = SessionLink::new(Outbound::new(usize::MAX), address, RequestSource::Page);
        let _ = link.push(frame);
        link
    }

    /// Counts once, and returns which of the sessions stay.
    fn count(output: &ThreadOutput, sessions: &[SessionLink]) -> Vec<bool> {
        output.cut_off_slowest(output.readers(sessions.to_vec()));
        sessions.iter().map(SessionLink::is_open).collect()
    }

    #[test]
    fn a_frame_that_many_share_counts_once() {
        let output = ThreadOutput::new(OutputBudget::new(2 * FRAME_BYTES, 1));
        let shared = own_frame();
        let crowd: Vec<_> = (0..100).map(|_| reader_of(shared.clone())).collect();
        assert_eq!(count(&output, &crowd), [true; 100]);
        assert_eq!(output.budget.read(), (FRAME_BYTES + 100 * QUEUED_FRAME_BYTES, 0));
    }

    #[test]
    fn who_has_read_nothing_for_longest_goes_first_also_with_a_translated_queue_or_a_response() {
        let output = ThreadOutput::new(OutputBudget::new(3 * FRAME_BYTES + 1_000, 1));
        let (reading, translating) = (reader_of(own_frame()), reader_of(Bytes::from_static(b"x")));
        let _ = translating.translated().push(own_frame());
        let (connection, _) = AbortHandle::new_pair();
        let _response = output.count_response(FRAME_BYTES, connection.clone());
        assert_eq!(count(&output, &[reading.clone(), translating.clone()]), [true, true]);
        assert!(!connection.is_aborted());

        reading.outbound().write_batch(|_| Ok::<_, ()>(1));
        let sessions = [reading, translating, reader_of(own_frame()), reader_of(own_frame())];
        assert_eq!(count(&output, &sessions), [true, false, true, true]);
        assert!(connection.is_aborted());
        assert_eq!(output.budget.read().1, 2);
    }

    #[test]
    fn a_thread_uses_what_the_others_leave_until_they_need_their_part() {
        let budget = OutputBudget::new(4 * (FRAME_BYTES + QUEUED_FRAME_BYTES), 2);
        let [first, second] = [(); 2].map(|()| ThreadOutput::new(Arc::clone(&budget)));
        let [of_first, of_second] = [(); 2].map(|()| [(); 4].map(|()| reader_of(own_frame())));
        assert_eq!(count(&first, &of_first), [true; 4]);
        assert_eq!(count(&second, &of_second), [true, true, false, false]);
        assert_eq!(count(&first, &of_first), [true, true, false, false]);
    }
}
