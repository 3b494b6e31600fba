//! Messages that are written live. The log has their opening and their end. In between, the node that leads the room's shard
//! holds the text in memory, and relays what is new to the listeners.
//!
//! A new leader has only the logged text. It answers the next part with `WrongOffset`, and the sender sends the rest again.
//! So every request may be repeated.
//!
//! Reading order: `wire` (what the leader is asked), `screened_text` (joins parts, and finds forbidden words across them),
//! `machine` (the held texts and their deadlines), `holder` (checks rights, and answers), `closer` (ends what is overdue).

mod closer;
mod holder;
mod machine;
mod screened_text;
mod wire;

#[cfg(test)]
mod machine_tests;

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use madang_actors::room::rate_limit::{TooFast, UserRates};
use madang_actors::runtime::options::SendRate;
use madang_actors::signals::live_parts::LivePartRelay;
use madang_cluster::{Cluster, Leader, ServiceId};
use madang_model::id::{RoomId, UserId};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::error::ServiceError;
pub(crate) use holder::{check_may_write, live_content};
use machine::LiveMachine;
pub(crate) use wire::{LiveAnswer, LiveAsk, LiveRequest, SentPart};
use wire::{LiveFailure, LiveOutcome};

/// How long a request waits for a leader.
const LEADER_WAIT: Duration = Duration::from_secs(3);
/// How often it is tried meanwhile.
const TRY_EVERY: Duration = Duration::from_millis(50);
/// A sender who has paused may send the parts of so many seconds at once.
const BURST_S: u32 = 10;

/// Checks the texts of live messages. The node implements it.
pub trait LiveFilter: Send + Sync + 'static {
    /// What is checked, and when.
    fn checks(&self) -> LiveChecks;

    /// Checks a text by the rules for words and links. Errors: the reason for the client.
    fn check(&self, text: &str) -> Result<(), &'static str>;

    /// Asks the hook about a whole text, if there is one.
    fn ask_hook(
        &self,
        user: UserId,
        room: RoomId,
        text: String,
    ) -> BoxFuture<'static, Result<(), ServiceError>>;
}

/// What is checked before listeners see a part.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LiveChecks {
    /// Nothing.
    None,
    /// The rules for words and links.
    Rules {
        /// The most whitespace characters inside one forbidden word.
        spaces: usize,
    },
    /// A hook decides on the whole text: no part is shown.
    AtEnd,
}

/// The limits of live messages.
#[derive(Debug, Clone, Copy)]
pub struct LiveOptions {
    /// After so long without a part, a message is closed.
    pub idle: Duration,
    /// Parts a second of one user on one node; 0: no limit.
    pub parts_per_s: u32,
}

/// What a node holds of messages that are being written.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LiveMetrics {
    /// Messages, also those that have ended in the last seconds.
    pub held: u64,
    /// Bytes of their texts.
    pub held_bytes: u64,
}

/// The live messages of a node. Clones share everything.
#[derive(Clone)]
pub struct LiveMessages(Arc<LiveShared>, Arc<Mutex<Option<TaskGuard>>>);

struct LiveShared {
    cluster: Cluster,
    relay: LivePartRelay,
    filter: Arc<dyn LiveFilter>,
    parts_per_s: u32,
    rates: Mutex<UserRates>,
    machine: Mutex<LiveMachine>,
    started: Instant,
}

impl LiveShared {
    async fn screen(&self, sender: &UserId, room: RoomId, text: &str) -> Result<(), ServiceError> {
        self.filter.check(text).map_err(|why| ServiceError::ContentRefused(why.to_owned()))?;
        self.filter.ask_hook(sender.clone(), room, text.to_owned()).await
    }
}

impl LiveMessages {
    /// Starts to hold the texts of the shards that this node leads. Must be called on a tokio runtime.
    pub fn start(
        cluster: Cluster,
        relay: LivePartRelay,
        filter: Arc<dyn LiveFilter>,
        options: LiveOptions,
    ) -> Self {
        let shared = Arc::new(LiveShared {
            cluster,
            relay,
            parts_per_s: options.parts_per_s,
            rates: Mutex::default(),
            machine: Mutex::new(LiveMachine::new(options.idle, filter.clone())),
            filter,
            started: Instant::now(),
        });
        let (supervisor, weak) = (shared.cluster.supervisor().clone(), Arc::downgrade(&shared));
        shared.cluster.serve(ServiceId::LIVE, Arc::new(holder::LiveForPeers(weak.clone())));
        let tasks = shared.cluster.known_shards().for_each(shared.cluster.supervisor(), move |shard| {
            let run = move |shared| closer::run(shared, shard);
            Some(supervisor.start_on("closer of live messages", &weak.upgrade()?, run))
        });
        Self(shared, Arc::new(Mutex::new(Some(tasks))))
    }

    /// Closes nothing any more. The nodes that lead next go on.
    pub fn stop(&self) {
        *self.1.lock() = None;
    }

    pub(crate) fn metrics(&self) -> LiveMetrics {
        self.0.machine.lock().metrics()
    }

    /// Refuses a whole text that does not pass the rules or the hook.
    pub(crate) async fn screen(&self, sender: &UserId, room: RoomId, text: &str) -> Result<(), ServiceError> {
        self.0.screen(sender, room, text).await
    }

    /// Counts a part towards its sender's pace.
    pub(crate) fn admit_part(&self, user: &UserId) -> Result<(), ServiceError> {
        let per_second = self.0.parts_per_s;
        if per_second == 0 {
            return Ok(());
        }
        let rate = SendRate { per_second, burst: per_second.saturating_mul(BURST_S) };
        let now_us = u64::try_from(self.0.started.elapsed().as_micros()).unwrap_or(u64::MAX);
        self.0.rates.lock().admit(user, rate, now_us).map_err(|why| match why {
            TooFast::Wait { retry_after_ms } => ServiceError::RateLimited { retry_after_ms },
            TooFast::TooMany { .. } => ServiceError::Overloaded,
        })
    }

    /// Asks the leader of the room's shard, on whichever node it is.
    pub(crate) async fn ask(&self, request: &LiveRequest) -> Result<LiveAnswer, ServiceError> {
        let until = Instant::now() + LEADER_WAIT;
        loop {
            match self.ask_once(request).await {
                Err(LiveFailure::Unavailable(_)) if Instant::now() < until => sleep(TRY_EVERY).await,
                outcome => return Ok(outcome?),
            }
        }
    }

    async fn ask_once(&self, request: &LiveRequest) -> LiveOutcome {
        let cluster = &self.0.cluster;
        let leader = *cluster.leader(cluster.slots().of_room(&request.room))?.borrow();
        match leader {
            Leader::Here => self.0.answer(request).await,
            Leader::Unknown => Err(LiveFailure::no_leader()),
            Leader::Node(node) => {
                let payload = madang_actors::runtime::wire::write(request)?;
                madang_actors::runtime::wire::read(&cluster.request(node, ServiceId::LIVE, payload).await?)?
            }
        }
    }
}
