//! The outbound queue of one connection: shared, already encoded WebSocket frames.
//!
//! Code on the connection's thread fills it (the session's handler, the fan-out hub); the connection's driver
//! empties it. The queue belongs to one worker thread, so it needs no locks, and the hub reaches it without a
//! message. Invariants: at most `limit_bytes` wait (one frame may overshoot); nothing follows a close frame;
//! a partly written frame is always completed first.

mod back_pressure;
mod coarse_time;
mod direct_write;
pub mod frame;
mod queue;
mod request_batch;

use std::cell::{Cell, OnceCell, RefCell};
use std::fmt;
use std::io::IoSlice;
use std::rc::{Rc, Weak};
use std::task::{Context, Waker};

use bytes::Bytes;

pub use coarse_time::CoarseTime;
pub use direct_write::Direct;
use queue::{Kept, Queue};
use request_batch::RequestBatchPhase;

/// Frames in one vectored write at most.
pub const BATCH_FRAMES_MAX: usize = 64;
/// Bytes in one vectored write at most (one frame may overshoot), so that no connection blocks its thread for
/// long.
pub const BATCH_BYTES_MAX: usize = 256 * 1024;

/// The result of pushing a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use = "a session that is behind must be closed or fed from the log"]
pub enum Pushed {
    /// The frame is queued.
    Queued,
    /// The byte limit is reached; the frame was not taken.
    Behind,
    /// The connection is closing or gone; the frame was not taken.
    Closed,
}

/// Why the server closes a connection: the content of its close frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Close {
    /// The close code. docs/protocol.md lists them.
    pub code: u16,
    /// The close code's name.
    pub reason: &'static str,
}

impl Close {
    /// The client closed the connection.
    pub const NORMAL: Self = Self::new(1000, "");
    /// The client violated the WebSocket protocol.
    pub const BROKEN: Self = Self::new(1002, "broken");
    /// The client sent a binary frame.
    pub const BINARY: Self = Self::new(1003, "binary");
    /// The client sent text that is not UTF-8.
    pub const NOT_UTF8: Self = Self::new(1007, "not_utf8");
    /// The client sent a message over the size limit.
    pub const TOO_LARGE: Self = Self::new(1009, "too_large");
    /// The node is stopping.
    pub const DRAINING: Self = Self::new(4000, "draining");
    /// The client was silent for too long.
    pub const IDLE: Self = Self::new(3001, "idle");
    /// The client reads its events too slowly.
    pub const SLOW_READER: Self = Self::new(3002, "slow_reader");
    /// The node is full, and this client's user or address holds the most connections.
    pub const TOO_MANY_CONNECTIONS: Self = Self::new(3003, "too_many_connections");
    /// The session failed because of an error in the server.
    pub const INTERNAL: Self = Self::new(4003, "internal");
    /// The token is not valid.
    pub const UNAUTHENTICATED: Self = Self::new(3500, "unauthenticated");
    /// No `connect` came in time.
    pub const AUTH_DEADLINE: Self = Self::new(3501, "auth_deadline");
    /// The user ended the session.
    pub const REVOKED: Self = Self::new(3502, "revoked");
    /// The user logged in on more devices than allowed; this session was unused longest.
    pub const DEVICE_LIMIT: Self = Self::new(3503, "device_limit");
    /// The staff suspended the user.
    pub const SUSPENDED: Self = Self::new(3505, "suspended");
    /// Too many invalid objects.
    pub const PROTOCOL: Self = Self::new(3504, "protocol");

    /// A close frame with any code.
    pub const fn new(code: u16, reason: &'static str) -> Self {
        Self { code, reason }
    }
}

/// The outbound queue of one connection. Clones share it.
#[derive(Clone)]
pub struct Outbound(Rc<OutboundState>);

struct OutboundState {
    queue: RefCell<Queue>,
    /// Queued bytes, including the rest of a partly written frame.
    bytes: Cell<usize>,
    /// Bytes of the first frame that are already written.
    front_sent: Cell<usize>,
    limit_bytes: usize,
    waker: Cell<Option<Waker>>,
    direct: OnceCell<Weak<dyn Direct>>,
    phase: Cell<OutboundPhase>,
    alive: Cell<CoarseTime>,
    /// When the client last sent a request or got a response.
    active: Cell<CoarseTime>,
    request_batch: Cell<RequestBatchPhase>,
    /// Bytes that the client's commands in progress may bring to it.
    expected: Cell<u32>,
    holds_commands: Cell<bool>,
    /// Whether anything was queued since this was last read.
    spoke: Cell<bool>,
    /// How often [`Outbound::count_stall`] was called since the last write.
    stalls: Cell<u16>,
    is_cut_off: Cell<bool>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum OutboundPhase {
    Open,
    /// Open. A close waits for the response to a command.
    Responding,
    /// Open. This close waits for the response to a command.
    ClosingAfterResponse(Close),
    /// The close frame is the last one in the queue, or is written.
    Closing(Close),
    Gone,
}

impl Outbound {
    /// An empty queue that takes up to `limit_bytes`.
    pub fn new(limit_bytes: usize) -> Self {
        Self(Rc::new(OutboundState {
            queue: RefCell::default(),
            bytes: Cell::new(0),
            front_sent: Cell::new(0),
            limit_bytes,
            waker: Cell::new(None),
            direct: OnceCell::new(),
            phase: Cell::new(OutboundPhase::Open),
            alive: Cell::new(CoarseTime::now()),
            active: Cell::new(CoarseTime::now()),
            request_batch: Cell::new(RequestBatchPhase::Outside),
            expected: Cell::new(0),
            holds_commands: Cell::new(false),
            spoke: Cell::new(false),
            stalls: Cell::new(0),
            is_cut_off: Cell::new(false),
        }))
    }

    /// Queues an encoded frame and wakes the driver.
    pub fn push(&self, frame: Bytes) -> Pushed {
        let put = self.put(frame);
        if put == Pushed::Queued {
            self.wake();
        }
        put
    }

    /// Queues an encoded frame. A connection that is behind is closed with `slow_reader`.
    pub fn push_or_close(&self, frame: Bytes) -> Pushed {
        let pushed = self.push(frame);
        if pushed == Pushed::Behind {
            self.close_at_once(Close::SLOW_READER);
        }
        pushed
    }

    /// From now on a close waits for [`Self::release_close`]: a command is under way that has the connection closed, and
    /// its response comes first.
    pub fn hold_close(&self) {
        if self.0.phase.get() == OutboundPhase::Open {
            self.0.phase.set(OutboundPhase::Responding);
        }
    }

    /// The response is queued.
    pub fn release_close(&self) {
        let phase = self.0.phase.get();
        if matches!(phase, OutboundPhase::Responding | OutboundPhase::ClosingAfterResponse(_)) {
            self.0.phase.set(OutboundPhase::Open);
        }
        if let OutboundPhase::ClosingAfterResponse(close) = phase {
            self.close_after_queue(close);
        }
    }

    /// Closes the connection after the queue is written. Only the first close counts.
    pub fn close_after_queue(&self, close: Close) {
        if self.0.phase.get() == OutboundPhase::Responding {
            self.0.phase.set(OutboundPhase::ClosingAfterResponse(close));
        }
        if self.0.phase.get() == OutboundPhase::Open {
            self.0.phase.set(OutboundPhase::Closing(close));
            self.append(frame::close(close.code, close.reason));
            self.wake();
        }
    }

    /// Closes the connection and drops the queue, except for a partly written frame. Only the first close
    /// counts.
    pub fn close_at_once(&self, close: Close) {
        if self.is_open() {
            let kept = self.half_written();
            let dropped = self.0.queue.borrow_mut().clear(kept);
            self.0.bytes.set(self.0.bytes.get().saturating_sub(dropped));
            // It waits for no response.
            self.0.phase.set(OutboundPhase::Open);
            self.close_after_queue(close);
        }
    }

    /// Closes the connection without waiting for the client, because others need its permit or its memory. A client whose
    /// socket is full does not learn why.
    pub fn cut_off(&self, close: Close) {
        self.close_at_once(close);
        self.0.is_cut_off.set(true);
        self.wake();
    }

    /// Whether [`Self::cut_off`] was called.
    pub fn is_cut_off(&self) -> bool {
        self.0.is_cut_off.get()
    }

    /// Counts that frames were found waiting. Returns how often they were since the last write.
    pub fn count_stall(&self) -> u16 {
        self.0.stalls.update(|stalls| stalls.saturating_add(1));
        self.0.stalls.get()
    }

    /// Shows each queued frame. Those that several queues share have the same address.
    pub fn for_each_frame(&self, mut visit: impl FnMut(&[u8])) {
        self.0.queue.borrow().iter().for_each(|frame| visit(frame));
    }

    /// Why the connection is being closed; `None`: it is not.
    pub fn closing(&self) -> Option<Close> {
        match self.0.phase.get() {
            OutboundPhase::Closing(close) => Some(close),
            _ => None,
        }
    }

    /// Whether frames are still taken.
    pub fn is_open(&self) -> bool {
        !matches!(self.0.phase.get(), OutboundPhase::Closing(_) | OutboundPhase::Gone)
    }

    /// Whether the connection is closed, or only stays open for a response.
    pub fn is_ending(&self) -> bool {
        !matches!(self.0.phase.get(), OutboundPhase::Open | OutboundPhase::Responding)
    }

    /// Bytes that may be queued.
    pub fn limit_bytes(&self) -> usize {
        self.0.limit_bytes
    }

    /// Bytes that are queued.
    pub fn waiting_bytes(&self) -> usize {
        self.0.bytes.get()
    }

    /// When the client last showed that it is alive.
    pub fn last_alive(&self) -> CoarseTime {
        self.0.alive.get()
    }

    /// Whether anything was queued since the last call.
    pub(crate) fn take_spoke(&self) -> bool {
        self.0.spoke.take()
    }

    /// The part of the queue that must stay when it is cleared.
    fn half_written(&self) -> Kept {
        match (self.0.front_sent.get(), self.0.queue.borrow().first()) {
            (sent @ 1.., Some(front)) => Kept::Through(frame::end_after(front, sent)),
            _ => Kept::None,
        }
    }

    /// Queues an encoded frame, or several in one piece, without waking the driver.
    fn put(&self, frame: Bytes) -> Pushed {
        if !self.is_open() {
            return Pushed::Closed;
        }
        if self.0.bytes.get() >= self.0.limit_bytes {
            return Pushed::Behind;
        }
        self.append(frame);
        Pushed::Queued
    }

    fn append(&self, frame: Bytes) {
        self.0.spoke.set(true);
        self.0.bytes.set(self.0.bytes.get() + frame.len());
        self.0.queue.borrow_mut().push(frame);
    }

    /// Wakes the driver. The waker is taken, so further pushes before the driver runs cost nothing.
    pub(crate) fn wake(&self) {
        if let Some(waker) = self.0.waker.take() {
            waker.wake();
        }
    }
}

/// The methods for the connection's driver.
impl Outbound {
    /// Stores the driver's waker for the next push. Valid for one wake.
    pub fn register(&self, cx: &Context<'_>) {
        let waker = match self.0.waker.take() {
            Some(waker) if waker.will_wake(cx.waker()) => waker,
            _ => cx.waker().clone(),
        };
        self.0.waker.set(Some(waker));
    }

    /// Passes the queue to `write` as one batch, in order, and removes as many bytes as `write` returns.
    /// `None`: the queue is empty.
    pub fn write_batch<E>(
        &self,
        write: impl FnOnce(&[IoSlice<'_>]) -> Result<usize, E>,
    ) -> Option<Result<usize, E>> {
        let written = {
            let queue = self.0.queue.borrow();
            let mut slices = [IoSlice::new(&[]); BATCH_FRAMES_MAX];
            let mut count = 0;
            let mut bytes = 0;
            let mut skip = self.0.front_sent.get();
            for (slice, frame) in slices.iter_mut().zip(queue.iter()) {
                if bytes >= BATCH_BYTES_MAX {
                    break;
                }
                let rest = frame.get(skip..).unwrap_or_default();
                *slice = IoSlice::new(rest);
                count += 1;
                bytes += rest.len();
                skip = 0;
            }
            if count == 0 {
                return None;
            }
            write(slices.get(..count).unwrap_or_default())
        };
        if let Ok(bytes) = written {
            self.advance(bytes);
        }
        Some(written)
    }

    /// Records that the client is alive.
    pub fn mark_alive(&self, now: CoarseTime) {
        self.0.alive.set(now);
    }

    /// The connection is gone: drops the queue and takes no more frames.
    pub fn hang_up(&self) {
        self.0.phase.set(OutboundPhase::Gone);
        self.0.bytes.set(0);
        self.0.front_sent.set(0);
        self.0.waker.take();
        self.0.queue.take();
    }

    fn advance(&self, written: usize) {
        self.0.bytes.set(self.0.bytes.get().saturating_sub(written));
        let mut queue = self.0.queue.borrow_mut();
        let mut sent = self.0.front_sent.get() + written;
        while let Some(front) = queue.first() {
            if sent < front.len() {
                break;
            }
            sent -= front.len();
            queue.pop();
        }
        drop(queue);
        self.0.front_sent.set(sent);
        self.0.stalls.set(0);
        self.taken();
    }
}

impl fmt::Debug for Outbound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Outbound")
            .field("waiting_bytes", &self.waiting_bytes())
            .field("closing", &self.closing())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
