//! Collects the warmest rooms of all reachable nodes, and serves other nodes' requests for those of this
//! node.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join_all, ready};
use madang_cluster::{ClusterError, Leader, Operator, PeerService, ServiceId};
use madang_model::id::{RoomId, ShardId};
use tokio::time::timeout;

use super::board::HotRoomBoard;
use super::merge::merge;
use super::wire::{HeatRequest, HotRoom, HotRooms, RoomLoad};
use crate::runtime::cluster_port::{ClusterPort, RoomHead};
use crate::runtime::wire::{WireError, read, write};
use crate::session::shed::ShedTable;

/// Rooms in a report at most.
const ROOMS_MAX: usize = 100;
/// How long a node may take to respond.
const RESPONSE_WITHIN: Duration = Duration::from_secs(2);
/// How long the look-up of a room's kind and size may take; the report does without them.
const LOOKUP_WITHIN: Duration = Duration::from_millis(500);

/// Reports which rooms are hot. Clones share it.
#[derive(Clone)]
pub struct HotRoomReporter(Arc<ReporterShared>);

struct ReporterShared {
    cluster: Arc<dyn ClusterPort>,
    board: HotRoomBoard,
    levels: ShedTable,
}

impl HotRoomReporter {
    pub(crate) fn new(cluster: Arc<dyn ClusterPort>, board: HotRoomBoard, levels: ShedTable) -> Self {
        Self(Arc::new(ReporterShared { cluster, board, levels }))
    }

    /// The handler of requests from other nodes and operators. It works as long as a clone of this exists.
    pub(crate) fn for_peers(&self) -> Arc<dyn PeerService> {
        Arc::new(HeatForPeers(Arc::downgrade(&self.0)))
    }

    /// Whether a room whose actor is on this node is hot.
    pub fn is_hot(&self, room: &RoomId) -> bool {
        self.0.board.is_hot(room)
    }

    /// The `limit` warmest rooms of the cluster, a hundred at most. Takes two and a half seconds at the
    /// longest: nodes that have not responded by then are listed as silent.
    pub async fn everywhere(&self, limit: usize) -> HotRooms {
        self.0.everywhere(limit).await
    }
}

impl ReporterShared {
    async fn everywhere(&self, limit: usize) -> HotRooms {
        let limit = limit.min(ROOMS_MAX);
        let nodes = self.cluster.client_nodes();
        let mut loads = self.here(limit);
        let mut silent = Vec::new();
        for (node, response) in join_all(nodes.into_iter().map(|node| self.ask(node, limit))).await {
            match response {
                Some(warm) => loads.extend(warm),
                None => silent.push(node),
            }
        }
        let warmest = merge(loads, limit, &self.cluster.tuned().heat);
        HotRooms { rooms: join_all(warmest.into_iter().map(|warm| self.describe(warm))).await, silent }
    }

    /// The warmest rooms of this node.
    fn here(&self, limit: usize) -> Vec<RoomLoad> {
        let asked = self.board.all().into_iter();
        let asked = asked.map(|(room, reading)| RoomLoad::asked(room, reading.heat, reading.hot_for_ms));
        let delivered = self.levels.all().into_iter().map(|(room, shed)| RoomLoad::delivered(room, shed));
        merge(asked.chain(delivered), limit, &self.cluster.tuned().heat)
    }

    async fn ask(&self, node: u64, limit: usize) -> (u64, Option<Vec<RoomLoad>>) {
        let question = HeatRequest::Here(u32::try_from(limit).unwrap_or(u32::MAX));
        let response = async {
            let response = self.cluster.request(node, ServiceId::HEAT, write(&question).ok()?).await.ok()?;
            read(&response).ok()
        };
        (node, timeout(RESPONSE_WITHIN, response).await.ok().flatten())
    }

    async fn describe(&self, warm: RoomLoad) -> HotRoom {
        let shard = self.cluster.slots().of_room(&warm.room);
        let head = timeout(LOOKUP_WITHIN, self.head(&warm, shard)).await.ok().flatten();
        let RoomLoad { room, sends_per_s, fetches_per_s, joins_per_s, hot_for_ms, deliveries_per_s, level } =
            warm;
        HotRoom {
            room,
            kind: head.map(|head| head.kind),
            members: head.map(|head| head.joined),
            leader: self.leader(shard),
            sends_per_s,
            fetches_per_s,
            joins_per_s,
            hot_for_ms,
            deliveries_per_s,
            level,
        }
    }

    async fn head(&self, warm: &RoomLoad, shard: ShardId) -> Option<RoomHead> {
        self.cluster.reader_now(shard).ok()?.head(&warm.room).await.ok()?
    }

    fn leader(&self, shard: ShardId) -> Option<u64> {
        let leader = *self.cluster.leader(shard).ok()?.borrow();
        match leader {
            Leader::Here => Some(self.cluster.node_id()),
            Leader::Node(node) => Some(node),
            Leader::Unknown => None,
        }
    }
}

/// Responds to other nodes and operators. The reference is weak, because the cluster holds this handler and must
/// not be kept alive by it.
struct HeatForPeers(Weak<ReporterShared>);

impl PeerService for HeatForPeers {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let wrong = |error: WireError| error.to_string();
        let Some(heats) = self.0.upgrade() else {
            return ready(Err("this node is stopping".to_owned())).boxed();
        };
        match read(&payload) {
            Ok(HeatRequest::Here(limit)) => ready(write(&heats.here(size(limit))).map_err(wrong)).boxed(),
            Ok(HeatRequest::Everywhere(limit)) => {
                async move { write(&heats.everywhere(size(limit)).await).map_err(wrong) }.boxed()
            }
            Err(error) => ready(Err(wrong(error))).boxed(),
        }
    }
}

fn size(limit: u32) -> usize {
    usize::try_from(limit).unwrap_or(ROOMS_MAX).min(ROOMS_MAX)
}

/// Asks a node, as an operator, for the `limit` warmest rooms of the cluster.
pub async fn ask(node: &Operator, limit: usize) -> Result<HotRooms, ClusterError> {
    let odd = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let question = HeatRequest::Everywhere(u32::try_from(limit).unwrap_or(u32::MAX));
    let response = node.request(ServiceId::HEAT, write(&question).map_err(odd)?).await?;
    read(&response).map_err(odd)
}
