//! `GET /v1/cluster`: the state of the cluster, for operators.

use std::sync::Arc;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::room::hot_rooms::{HotRoomReporter, HotRooms};
use madang_cluster::{Cluster, FormatView, Overview};
use madang_link::LinkTrust;
use madang_rules::meta::{TunableValues, Tunables};
use serde::Serialize;

use super::operator_access::check_read_access;
use super::problem;
use super::state::HttpState;

/// Where the operators' routes get the state of the cluster from.
pub trait ClusterSource: Send + Sync {
    /// The state of the cluster as far as this node can tell. Works without a quorum too.
    fn overview(&self) -> BoxFuture<'static, Overview>;

    /// The format that the cluster writes, and what prevents a switch to the newest one.
    fn format(&self) -> BoxFuture<'static, FormatView>;

    /// The `limit` busiest rooms, hot ones first.
    fn rooms(&self, limit: usize) -> BoxFuture<'static, HotRooms>;

    /// Whether the cluster is new, and has had no sign of real use.
    fn first_look_lasts(&self) -> bool;

    /// The current values of all settings that can be tuned while the cluster runs.
    fn tunables(&self) -> Tunables;

    /// Changes some of these values. An error is a sentence that says why it failed.
    fn tune(&self, values: TunableValues) -> BoxFuture<'static, Result<(), String>>;
}

/// The [`ClusterSource`] of a running node: it asks the other nodes.
pub struct LiveClusterSource {
    /// The node's part of the cluster.
    pub cluster: Cluster,
    /// Reports on hot rooms.
    pub heats: HotRoomReporter,
}

impl ClusterSource for LiveClusterSource {
    fn overview(&self) -> BoxFuture<'static, Overview> {
        let cluster = self.cluster.clone();
        async move { cluster.overview().await }.boxed()
    }

    fn format(&self) -> BoxFuture<'static, FormatView> {
        let cluster = self.cluster.clone();
        async move { cluster.format().await }.boxed()
    }

    fn rooms(&self, limit: usize) -> BoxFuture<'static, HotRooms> {
        let heats = self.heats.clone();
        async move { heats.everywhere(limit).await }.boxed()
    }

    fn first_look_lasts(&self) -> bool {
        self.cluster.meta().borrow().community.first_look == Some(true)
    }

    fn tunables(&self) -> Tunables {
        self.cluster.meta().borrow().tunables.clone()
    }

    fn tune(&self, values: TunableValues) -> BoxFuture<'static, Result<(), String>> {
        let cluster = self.cluster.clone();
        async move {
            match cluster.tune(None, values).await {
                Ok(Ok(_)) => Ok(()),
                Ok(Err(refusal)) => Err(refusal.to_string()),
                Err(error) => Err(error.to_string()),
            }
        }
        .boxed()
    }
}

/// The source of the operators' routes, and the secret that protects them.
#[derive(Clone)]
pub struct ClusterAccess {
    /// The source.
    pub source: Arc<dyn ClusterSource>,
    /// Has the cluster's secret.
    pub trust: LinkTrust,
}

/// The state of the cluster, and whether it is healthy.
#[derive(Debug, Clone, Serialize)]
pub struct ClusterReport {
    /// Whether there are no problems.
    pub healthy: bool,
    /// The problems found, as sentences.
    pub ailments: Vec<String>,
    /// What needs an operator soon, also in a healthy cluster.
    pub warnings: Vec<String>,
    /// The format that the cluster writes, and what prevents a switch to the newest one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<FormatView>,
    /// Nodes and raft groups.
    #[serde(flatten)]
    pub overview: Overview,
}

impl ClusterReport {
    /// Makes a report and looks for problems in `overview`.
    pub fn new(overview: Overview, format: Option<FormatView>) -> Self {
        let ailments = overview.ailments();
        Self { healthy: ailments.is_empty(), ailments, warnings: overview.warnings(), format, overview }
    }
}

pub(super) fn routes(config: &mut web::ServiceConfig) {
    config.service(web::resource("/v1/cluster").route(web::get().to(cluster)));
}

async fn cluster(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    if let Err(stranger) = check_read_access(&request, &state) {
        return problem::answer(stranger);
    }
    let standing = &state.cluster.source;
    let (overview, format) = tokio::join!(standing.overview(), standing.format());
    HttpResponse::Ok()
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .json(ClusterReport::new(overview, Some(format)))
}
