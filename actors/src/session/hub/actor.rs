//! The hub actor: receives messages, runs the machine in batches, and yields between them.

use std::cell::RefCell;
use std::future::Future;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Context as TaskContext, Poll};
use std::time::{Duration, Instant};

use actix::fut::ActorFuture;
use actix::{Actor, AsyncContext, Context, Handler, MessageResult};
use madang_system::ThreadLoadMeter;
use tokio::sync::Notify;

use super::backlog::Backlog;
use super::delivery::OutgoingFrame;
use super::hubs::Hubs;
use super::interest::{HubId, Interest};
use super::machine::{BatchEnd, HubMachine, RoomChanges};
use super::mailbox::{
    BeginRoom, ChangeWatches, CloseSession, Deliver, DeliverUser, Handled, LeaseRenewed, LeaveUser, Notice,
    Reached, SetRooms, TransientFrame,
};
use super::write_pacing::{TICK, others_wait};
use crate::session::outbound::CoarseTime;

/// Writes to sessions in one batch, before the thread's other tasks run.
const BATCH_WRITES: u32 = 64;
/// The hub is one task among thousands of connections. So that it does not fall behind their new requests, it makes that
/// many writes for each millisecond that it has waited, up to this many times.
const CATCH_UP_TIMES_MAX: u32 = 32;
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);
/// How often the deliveries of rooms are reported, and the thread's load is measured.
const COUNT_INTERVAL: Duration = Duration::from_millis(100);
/// Sweeps between two cursors. Whatever a client got after its last cursor is sent again when it resumes.
const SWEEPS_PER_CURSOR: u32 = 2;

/// The fan-out actor of one worker thread. Started by [`Hubs::local`](super::Hubs::local).
pub struct Hub {
    pub(super) id: HubId,
    pub(super) machine: Rc<RefCell<HubMachine>>,
    pub(super) backlog: Arc<Backlog>,
    pub(super) interest: Option<Arc<dyn Interest>>,
    pub(super) hubs: Hubs,
    pub(super) runs_batches: bool,
    /// Whether a timer is set that sends the collected notices.
    pub(super) has_notice_timer: bool,
    /// Whether a timer is set for the next tick.
    pub(super) has_tick_timer: bool,
    pub(super) load: ThreadLoadMeter,
    /// Whether a timer is set that reports the deliveries.
    pub(super) has_report_timer: bool,
    pub(super) sweeps: u32,
    /// When the next lease ends; `None`: there is none.
    pub(super) lease_ends: Option<tokio::time::Instant>,
    /// Notified when sessions are admitted to a room.
    pub(super) admitted: Rc<Notify>,
}

/// Reports the rooms that a hub has begun or stopped to listen to.
pub(super) fn report_interest(interest: Option<&dyn Interest>, hub: HubId, changes: &RoomChanges) {
    let Some(interest) = interest else { return };
    if !changes.gained.is_empty() {
        interest.gained(hub, &changes.gained);
    }
    changes.lost.iter().for_each(|room| interest.lost(hub, *room));
}

impl Hub {
    /// Called before anything new is taken in. A timer would be too late after a pause of the whole process.
    fn check_leases(&mut self) {
        let leases = self.interest.as_ref().and_then(|interest| interest.leases());
        if self
            .lease_ends
            .zip(leases)
            .is_some_and(|(end, leases)| leases.real_end(end) <= tokio::time::Instant::now())
        {
            self.read_leases();
        }
    }

    fn read_leases(&mut self) {
        let leases = self.interest.as_ref().and_then(|interest| interest.leases());
        let (expired, next) =
            leases.map(|leases| leases.expired(tokio::time::Instant::now())).unwrap_or_default();
        self.lease_ends = next;
        self.machine.borrow_mut().set_expired_leases(expired);
    }

    /// Starts the batches, unless they are running.
    fn start_batches(&mut self, ctx: &mut Context<Self>) {
        if !std::mem::replace(&mut self.runs_batches, true) {
            ctx.spawn(Pump { yielded_at: None });
        }
    }

    /// Sets the timer for the next tick if anything waits for one.
    fn tick_later(&mut self, ctx: &mut Context<Self>) {
        if self.machine.borrow().has_held_rooms() && !std::mem::replace(&mut self.has_tick_timer, true) {
            ctx.run_later(TICK, |hub, ctx| {
                hub.has_tick_timer = false;
                hub.machine.borrow_mut().tick();
                hub.start_batches(ctx);
                hub.tick_later(ctx);
            });
        }
    }

    /// Sets the timer that reports the deliveries, by which `shed` decides, if there are any.
    fn count_later(&mut self, ctx: &mut Context<Self>) {
        if self.machine.borrow().has_deliveries() && !std::mem::replace(&mut self.has_report_timer, true) {
            ctx.run_later(COUNT_INTERVAL, |hub, _| {
                hub.has_report_timer = false;
                let mut machine = hub.machine.borrow_mut();
                let load = hub.load.take();
                machine.measured(load);
                hub.hubs.levels().count(machine.take_demands(), others_wait(load));
            });
        }
    }

    fn sweep(&mut self) {
        let mut machine = self.machine.borrow_mut();
        machine.sweep(CoarseTime::now());
        self.sweeps = self.sweeps.wrapping_add(1);
        if self.sweeps.is_multiple_of(SWEEPS_PER_CURSOR)
            && let Some(encoder) = self.hubs.encoder()
            && let Some(delivered) = machine.next_cursor()
        {
            let encoder = Arc::clone(encoder);
            machine.push_cursor(delivered, move |positions| encoder.cursor(positions));
        }
    }
}

impl Actor for Hub {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Context<Self>) {
        ctx.run_interval(SWEEP_INTERVAL, |hub, ctx| {
            hub.sweep();
            hub.start_batches(ctx);
        });
    }
}

impl Drop for Hub {
    fn drop(&mut self) {
        self.backlog.close();
    }
}

/// Runs batches until all work is done. Between two batches the thread's other tasks run, and new messages are
/// received.
struct Pump {
    yielded_at: Option<Instant>,
}

impl ActorFuture<Hub> for Pump {
    type Output = ();

    fn poll(
        mut self: Pin<&mut Self>,
        hub: &mut Hub,
        ctx: &mut Context<Hub>,
        task: &mut TaskContext<'_>,
    ) -> Poll<()> {
        let waited_ms = self.yielded_at.map_or(0, |at| at.elapsed().as_millis());
        let times = u32::try_from(waited_ms).unwrap_or(u32::MAX).clamp(1, CATCH_UP_TIMES_MAX);
        let batch_end = hub.machine.borrow_mut().run_batch(BATCH_WRITES * times);
        // A room whose run has ended may have frames that wait for a tick.
        hub.tick_later(ctx);
        match batch_end {
            BatchEnd::More => {
                self.yielded_at = Some(Instant::now());
                // Yields behind all ready tasks, and has the runtime poll for new IO before the next batch,
                // which it otherwise does only once in dozens of polls.
                let _ = pin!(tokio::task::yield_now()).poll(task);
                Poll::Pending
            }
            BatchEnd::Idle => {
                hub.runs_batches = false;
                Poll::Ready(())
            }
        }
    }
}

impl Handler<Deliver> for Hub {
    type Result = ();

    fn handle(&mut self, message: Deliver, ctx: &mut Context<Self>) {
        self.check_leases();
        self.machine.borrow_mut().deliver(message);
        self.start_batches(ctx);
        self.count_later(ctx);
        self.tick_later(ctx);
    }
}

impl Handler<Reached> for Hub {
    type Result = ();

    fn handle(&mut self, Reached { at, shards }: Reached, _: &mut Context<Self>) {
        let mut machine = self.machine.borrow_mut();
        machine.count_shards(shards);
        machine.reached(at);
    }
}

impl Handler<DeliverUser> for Hub {
    type Result = ();

    fn handle(&mut self, message: DeliverUser, _: &mut Context<Self>) {
        self.check_leases();
        let frame = OutgoingFrame::one(message.at, message.frame);
        self.machine.borrow_mut().deliver_user(&message.user, &frame, &message.exceptions);
    }
}

impl Handler<LeaveUser> for Hub {
    type Result = ();

    fn handle(&mut self, LeaveUser { user, room, seq }: LeaveUser, _: &mut Context<Self>) {
        let changes = self.machine.borrow_mut().leave_user(&user, room, seq);
        report_interest(self.interest.as_deref(), self.id, &changes);
    }
}

impl Handler<ChangeWatches> for Hub {
    type Result = ();

    fn handle(&mut self, message: ChangeWatches, _: &mut Context<Self>) {
        let changes = self.machine.borrow_mut().change_watches(&message);
        report_interest(self.interest.as_deref(), self.id, &changes);
    }
}

impl Handler<SetRooms> for Hub {
    type Result = MessageResult<SetRooms>;

    fn handle(&mut self, message: SetRooms, _: &mut Context<Self>) -> Self::Result {
        let changes = self.machine.borrow_mut().set_rooms(&message.user, &message.entries);
        report_interest(self.interest.as_deref(), self.id, &changes);
        MessageResult(changes.changed)
    }
}

impl Handler<BeginRoom> for Hub {
    type Result = ();

    fn handle(&mut self, BeginRoom { user, room, seq, pushes }: BeginRoom, _: &mut Context<Self>) {
        self.check_leases();
        let changes = self.machine.borrow_mut().begin_room(&user, room, seq, pushes.as_ref());
        report_interest(self.interest.as_deref(), self.id, &changes);
        self.admitted.notify_waiters();
    }
}

impl Handler<LeaseRenewed> for Hub {
    type Result = ();

    fn handle(&mut self, _: LeaseRenewed, _: &mut Context<Self>) {
        self.read_leases();
    }
}

impl Handler<CloseSession> for Hub {
    type Result = ();

    fn handle(&mut self, message: CloseSession, _: &mut Context<Self>) {
        self.machine.borrow_mut().close_session(message.session, message.close);
    }
}

impl Handler<Notice> for Hub {
    type Result = ();

    fn handle(&mut self, message: Notice, ctx: &mut Context<Self>) {
        self.check_leases();
        self.machine.borrow_mut().notice(&message);
        if !std::mem::replace(&mut self.has_notice_timer, true) {
            ctx.run_later(self.hubs.notice_after(), |hub, ctx| {
                hub.has_notice_timer = false;
                if let Some(encoder) = hub.hubs.encoder() {
                    hub.machine.borrow_mut().send_notices(|lines| encoder.lines(lines));
                }
                hub.start_batches(ctx);
            });
        }
    }
}

impl Handler<TransientFrame> for Hub {
    type Result = ();

    fn handle(&mut self, message: TransientFrame, _: &mut Context<Self>) {
        self.check_leases();
        self.machine.borrow_mut().send_transient(&message);
    }
}

impl Handler<Handled> for Hub {
    type Result = ();

    fn handle(&mut self, _: Handled, _: &mut Context<Self>) {}
}
