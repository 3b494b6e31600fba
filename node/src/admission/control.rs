//! Hands out the permits that the [machine](super::machine) grants, to all threads of a node.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::Arc;
use std::time::Duration;

use madang_actors::runtime::options::OnOff;
use madang_cluster::{Cluster, Leader};
use madang_model::id::ShardId;
use madang_protocol::operation::Priority;
use madang_protocol::{ApiError, ErrorKind};
use madang_system::EventLoop;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;

use super::machine::{
    AdmissionMachine, AdmissionRequest, RETRY_AFTER_MIN, RequestDemand, Verdicts, WindowShare,
};
use super::report::OverloadBoard;

/// A permit, or how long the client should wait.
pub(crate) type PermitOrWait = Result<RequestPermit, Duration>;
type PermitSender = oneshot::Sender<PermitOrWait>;

/// The admission control of a node. Clones share it.
#[derive(Clone)]
pub struct AdmissionControl(pub(super) Arc<AdmissionShared>);

pub(super) struct AdmissionShared {
    pub(super) cluster: Cluster,
    pub(super) machine: Mutex<AdmissionMachine<PermitSender>>,
    pub(super) board: Arc<OverloadBoard>,
    /// When a request for each leader last found the window full.
    pub(super) needed_leaders: Mutex<BTreeMap<u64, Instant>>,
    /// Wakes the regulator.
    pub(super) window_full: Notify,
    switch: OnOff,
}

/// Counts a request as running until it is dropped.
#[derive(Default)]
pub(crate) struct RequestPermit(Option<(AdmissionControl, WindowShare)>);

/// A request that has found the window full. Dropping this gives it up.
pub(crate) struct Entered(oneshot::Receiver<PermitOrWait>);

impl AdmissionControl {
    /// [`Self::regulate`] must run beside it. Only the negative control of a test switches it off.
    pub fn new(cluster: Cluster, switch: OnOff) -> Self {
        let (machine, board) =
            (Mutex::new(AdmissionMachine::new(Instant::now())), OverloadBoard::serve(&cluster));
        let (needed_leaders, window_full) = Default::default();
        Self(Arc::new(AdmissionShared { cluster, machine, board, needed_leaders, window_full, switch }))
    }

    /// A permit, unless the request must [`enter`](Self::enter).
    pub(crate) fn try_admit(&self, demand: RequestDemand) -> Option<RequestPermit> {
        if self.0.switch == OnOff::Off {
            return Some(RequestPermit::default());
        }
        EventLoop::Connections.watch_this_thread();
        let share = self.0.machine.lock().try_begin(demand)?;
        Some(RequestPermit(Some((self.clone(), share))))
    }

    /// Queues a request. `who` tells heavy users from light ones.
    pub(crate) fn enter(
        &self,
        demand: RequestDemand,
        who: impl Hash,
        shard: Option<ShardId>,
        arrived: Instant,
    ) -> Entered {
        let user = BuildHasherDefault::<DefaultHasher>::new().hash_one(who);
        let (leader, (reply, verdict)) = (shard.and_then(|shard| self.leader_of(shard)), oneshot::channel());
        self.0.needed_leaders.lock().extend(leader.map(|leader| (leader, arrived)));
        let request = AdmissionRequest { demand, user, leader, arrived, reply };
        let decided = self.0.machine.lock().on_request(request, Instant::now());
        self.deliver(decided.into_iter().collect());
        self.0.window_full.notify_one();
        Entered(verdict)
    }

    /// Counts a request that a session has refused by itself.
    pub(crate) fn count_refusal(&self, priority: Priority) {
        self.0.board.count_refusal(priority);
    }

    /// Call it without the machine's lock.
    pub(super) fn deliver(&self, mut verdicts: Verdicts<PermitSender>) {
        while !verdicts.is_empty() {
            for (AdmissionRequest { demand, reply, .. }, share) in std::mem::take(&mut verdicts) {
                let permit = share.map(|share| RequestPermit(Some((self.clone(), share))));
                if permit.is_err() {
                    self.count_refusal(demand.priority);
                }
                // Dropping the permits of many clients that have gone would recurse.
                if let Err(Ok(mut unused)) = reply.send(permit)
                    && let Some((_, share)) = unused.0.take()
                {
                    verdicts.extend(self.0.machine.lock().on_ended(share));
                }
            }
        }
    }

    fn leader_of(&self, shard: ShardId) -> Option<u64> {
        let leader = *self.0.cluster.leader(shard).ok()?.borrow();
        match leader {
            Leader::Here => Some(self.0.cluster.node_id()),
            Leader::Node(node) => Some(node),
            Leader::Unknown => None,
        }
    }
}

impl Entered {
    /// The verdict, if the request does not have to wait for it.
    pub(crate) fn early_verdict(&mut self) -> Option<PermitOrWait> {
        self.0.try_recv().ok()
    }

    /// Errors: how long the client should wait.
    pub(crate) async fn verdict(self) -> PermitOrWait {
        self.0.await.unwrap_or(Err(RETRY_AFTER_MIN))
    }
}

impl Drop for RequestPermit {
    fn drop(&mut self) {
        if let Some((control, share)) = self.0.take() {
            let verdicts = control.0.machine.lock().on_ended(share);
            control.deliver(verdicts);
        }
    }
}

/// The error for a refused request.
pub(crate) fn overloaded(retry_after: Duration) -> ApiError {
    let wait_ms = u64::try_from(retry_after.as_micros().div_ceil(1_000)).unwrap_or(u64::MAX);
    ApiError::new(
        ErrorKind::Overloaded,
        "the server is overloaded, and did nothing: retry after `retry_after_ms`",
    )
    .retry_after_ms(wait_ms)
}
