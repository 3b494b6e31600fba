//! All actors of a node with listeners, for tests. Runs on one thread, as hubs require.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use madang_cluster::{EventPage, LogPage};
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_rules::command::{Reply, RoomOp};
use madang_test_support::wait_until;

use crate::actors::{ActorParts, Actors};
use crate::feed::dispatcher::EventDispatchers;
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::error::ActorError;
use crate::runtime::options::{ActorOptions, PresenceOptions};
use crate::session::hub::{HubOptions, Hubs, LocalHub, SessionKey};
use crate::session::outbound::Outbound;
use crate::tests::fake_cluster::{FakeCluster, FakeViewer, LIMIT};
use crate::tests::fake_encoder::Words;

pub(crate) struct TestNode {
    cluster: Arc<dyn ClusterPort>,
    pub(crate) actors: Actors,
    pub(crate) dispatchers: EventDispatchers,
    pub(crate) hubs: Hubs,
}

/// One session of a user on this thread.
pub(crate) struct Listener {
    pub(crate) outbound: Outbound,
    pub(crate) hub: LocalHub,
    pub(crate) key: SessionKey,
    received: String,
}

pub(crate) fn options() -> ActorOptions {
    let presence = PresenceOptions { grace_ms: 100, ..PresenceOptions::default() };
    ActorOptions { restart_wait_ms_min: 1, send_rate: None, presence, ..ActorOptions::default() }
}

/// Runs a test on a runtime on which hubs can run.
pub(crate) fn run(test: impl Future<Output = ()>) {
    actix_rt::System::new().block_on(test);
}

impl TestNode {
    pub(crate) async fn start(cluster: Arc<dyn ClusterPort>, options: ActorOptions) -> Self {
        let dispatchers = EventDispatchers::new(cluster.clone());
        let hubs = Hubs::new(
            HubOptions { notice_after_ms: 1, ..HubOptions::default() },
            Some(Arc::new(dispatchers.clone())),
        );
        let encoder = Arc::new(Words);
        let parts = ActorParts {
            cluster: cluster.clone(),
            hubs: hubs.clone(),
            dispatchers: dispatchers.clone(),
            encoder,
            viewer: Arc::new(FakeViewer),
        };
        let actors = Actors::start(parts, options).await.unwrap();
        Self { cluster, actors, dispatchers, hubs }
    }

    pub(crate) async fn fake(options: ActorOptions) -> (Self, Arc<FakeCluster>) {
        let cluster = FakeCluster::new(1);
        (Self::start(cluster.clone(), options).await, cluster)
    }

    pub(crate) fn listener(&self, user: &UserId, session: SessionId) -> Listener {
        let (outbound, hub) = (Outbound::new(16 << 20), self.hubs.local());
        let key = hub.register(outbound.clone(), user.clone(), session).unwrap();
        Listener { outbound, hub, key, received: String::new() }
    }

    /// A page of a room's log as of now.
    pub(crate) async fn history(
        &self,
        room: RoomId,
        page: LogPage,
        limit: usize,
    ) -> Result<EventPage, ActorError> {
        let from = self.cluster.reader(self.cluster.slots().of_room(&room)).await.unwrap();
        self.actors.rooms().history(from, room, page, limit, 1 << 20).await
    }

    /// Sends until the command is acknowledged, as a client does.
    pub(crate) async fn insist(&self, room: RoomId, user: &UserId, op: &RoomOp) -> Reply {
        let tries = async {
            loop {
                match self.actors.rooms().submit(room, user.clone(), op.clone()).await.unwrap() {
                    Ok(outcome) => return outcome.unwrap(),
                    Err(ActorError::Restarted) => tokio::time::sleep(Duration::from_millis(1)).await,
                    Err(error) => panic!("{error}"),
                }
            }
        };
        tokio::time::timeout(Duration::from_secs(10), tries).await.expect("never acknowledged")
    }
}

impl Listener {
    pub(crate) fn join(&self, room: RoomId) {
        self.hub.join(self.key, &[(room, 0)]);
    }

    /// All frames so far.
    pub(crate) fn received(&mut self) -> &str {
        let received = &mut self.received;
        let mut take = || {
            self.outbound.write_batch(|slices| {
                let bytes: Vec<u8> = slices.iter().flat_map(|slice| slice.to_vec()).collect();
                received.push_str(std::str::from_utf8(&bytes).unwrap_or("(closed)"));
                Ok::<_, Infallible>(bytes.len())
            })
        };
        while take().is_some() {}
        &self.received
    }

    /// Waits until all of these lines have arrived, and checks that nothing else has.
    pub(crate) async fn expect_lines(&mut self, lines: &[String]) {
        let expected = lines.concat();
        wait_until("all is received", LIMIT, || self.received().len() >= expected.len()).await;
        assert_eq!(self.received, expected);
    }
}

pub(crate) const FIRST_SHARD: ShardId = ShardId(0);
