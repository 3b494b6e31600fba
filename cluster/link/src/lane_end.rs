//! This node's end of a lane: its carrier, and the routing of arriving batches to links.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use madang_supervision::TaskSupervisor;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use super::carrier::{Carrier, CarrierOptions, Inbox};
use super::envelope::EnvelopeBatch;
use super::handshake::LinkToken;
use super::identity::Lane;
use super::metrics::LaneCounters;
use super::request_handler::RequestHandler;
use super::session::LinkSession;
use crate::envelope;

/// The delay before the next attempt, if restarting the carrier fails.
const RESTART_AFTER: Duration = Duration::from_secs(1);

pub(super) struct LaneEnd {
    lane: Lane,
    handler: Arc<dyn RequestHandler>,
    counters: Arc<LaneCounters>,
    carrier: Mutex<Option<Arc<Carrier>>>,
    routes: Mutex<HashMap<LinkToken, Arc<LinkSession>>>,
}

impl LaneEnd {
    pub(super) fn new(lane: Lane, door: Arc<dyn RequestHandler>, counters: Arc<LaneCounters>) -> Self {
        Self { lane, handler: door, counters, carrier: Mutex::default(), routes: Mutex::default() }
    }

    pub(super) fn counters(&self) -> &Arc<LaneCounters> {
        &self.counters
    }

    /// The running carrier; `None` before this node has joined.
    pub(super) fn carrier(&self) -> Option<Arc<Carrier>> {
        self.carrier.lock().clone()
    }

    /// Routes batches that begin with `token` to `session`.
    pub(super) fn route(&self, token: LinkToken, session: &Arc<LinkSession>) {
        self.routes.lock().insert(token, Arc::clone(session));
    }

    /// Removes the route; later batches for the link are dropped.
    pub(super) fn unroute(&self, token: &LinkToken) {
        self.routes.lock().remove(token);
    }

    /// Starts the carrier on the current runtime, which must be that of the links. Errors: the reason as text.
    pub(super) async fn start(self: &Arc<Self>, options: &CarrierOptions) -> Result<(), String> {
        let inbox = Arc::clone(self);
        let carrier = Carrier::start(options, inbox).await?;
        *self.carrier.lock() = Some(Arc::new(carrier));
        Ok(())
    }

    /// Keeps the carrier running until `stop`. If one of its actors ends, all links of the lane are cut,
    /// since their peers send to a pipe that no longer exists.
    pub(super) async fn keep(
        self: Arc<Self>,
        options: CarrierOptions,
        supervisor: TaskSupervisor,
        stop: CancellationToken,
    ) {
        while let Some(carrier) = self.carrier() {
            tokio::select! {
                () = stop.cancelled() => {}
                () = carrier.ended() => supervisor.count_failure(),
            }
            self.cut_all();
            carrier.stop().await;
            *self.carrier.lock() = None;
            while !stop.is_cancelled() {
                tracing::error!(lane = self.lane.name(), "the actors of a lane ended: starting them again");
                match self.start(&options).await {
                    Ok(()) => break,
                    Err(why) => tracing::error!(lane = self.lane.name(), "cannot start them: {why}"),
                }
                tokio::select! {
                    () = stop.cancelled() => {}
                    () = tokio::time::sleep(RESTART_AFTER) => {}
                }
            }
        }
    }

    fn cut_all(&self) {
        for session in self.routes.lock().values() {
            session.kill().cancel();
        }
    }
}

impl Inbox for LaneEnd {
    fn deliver(&self, bytes: &[u8]) {
        let Some((token, encoded)) = envelope::address(bytes) else { return };
        let session = self.routes.lock().get(token).cloned();
        // The token is unknown, or its link has ended.
        let Some(session) = session else { return };
        match EnvelopeBatch::decode(encoded) {
            Ok(batch) => session.receive(batch, &self.handler),
            Err(error) => {
                tracing::error!(node = session.node(), "a batch makes no sense, the link is cut: {error}");
                session.kill().cancel();
            }
        }
    }
}
