//! Brings each node's reports of its crowds to the rooms' actors, with one request to each leader.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_cluster::{Leader, PeerService, ServiceId};
use madang_supervision::TaskGuard;

use super::RoomActors;
use crate::room::RoomMessage;
use crate::room::crowd::{CrowdReport, Crowds};
use crate::room::router::ShardMessage;
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::wire;

impl RoomActors {
    /// Sends this node's reports as long as the result is kept, and takes those of other nodes.
    pub(crate) fn start_crowd_reports(&self, cluster: &Arc<dyn ClusterPort>, crowds: Crowds) -> TaskGuard {
        cluster.serve(ServiceId::CROWD_REPORTS, Arc::new(ReportsOfPeers(self.clone())));
        let rooms = self.clone();
        cluster.supervisor().start("reports of crowds", move || rooms.clone().report_crowds(crowds.clone()))
    }

    async fn report_crowds(self, crowds: Crowds) {
        loop {
            let reports = crowds.next_reports().await;
            let Some(cluster) = self.0.cluster.upgrade() else { return };
            self.send_reports(&*cluster, reports);
        }
    }

    /// A report that finds no leader is dropped. The next one has the count again.
    fn send_reports(&self, cluster: &dyn ClusterPort, reports: Vec<CrowdReport>) {
        let mut by_leader: BTreeMap<u64, Vec<CrowdReport>> = BTreeMap::new();
        for report in reports {
            let leader =
                self.router_handle(self.shard_of(&report.room)).map(|handle| *handle.leader.borrow());
            match leader {
                Some(Leader::Here) => self.take_report(cluster.node_id(), report),
                Some(Leader::Node(node)) => by_leader.entry(node).or_default().push(report),
                Some(Leader::Unknown) | None => {}
            }
        }
        for (node, reports) in by_leader {
            match wire::write(&reports) {
                Ok(payload) => drop(tokio::spawn(cluster.request(node, ServiceId::CROWD_REPORTS, payload))),
                Err(error) => tracing::error!(%error, "the crowds of this node are not reported"),
            }
        }
    }

    fn take_report(&self, node: u64, report: CrowdReport) {
        let room = report.room;
        if let Some(handle) = self.router_handle(self.shard_of(&room)) {
            handle
                .router
                .cast(ShardMessage::Route { room, message: RoomMessage::CrowdReport { node, report } });
        }
    }
}

struct ReportsOfPeers(RoomActors);

impl PeerService for ReportsOfPeers {
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let taken = wire::read::<Vec<CrowdReport>>(&payload).map(|reports| {
            for report in reports {
                self.0.take_report(from, report);
            }
            Bytes::new()
        });
        ready(taken.map_err(|error| error.to_string())).boxed()
    }
}
