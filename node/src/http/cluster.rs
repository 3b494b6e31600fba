//! `GET /v1/cluster`: the state of the cluster, for operators. It shows addresses, so the request must carry
//! the cluster's secret as a bearer token. Without a configured secret, requests from this machine itself may
//! read, and nobody may change anything, because a proxy on this machine does not always say that it forwards a
//! request.

use std::hint::black_box;
use std::net::IpAddr;
use std::sync::Arc;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::hot_rooms::{HotRoomReporter, HotRooms};
use madang_cluster::{Cluster, FormatView, Overview};
use madang_link::{ClusterSecret, LinkTrust};
use madang_protocol::{ApiError, ErrorKind};
use madang_rules::meta::Tunables;
use serde::Serialize;

use super::problem;
use super::state::HttpState;

/// Headers that a proxy adds when it forwards a request.
const FORWARDED: [&str; 3] = ["forwarded", "x-forwarded-for", "via"];

/// Where the operators' routes get the state of the cluster from.
pub trait ClusterSource: Send + Sync {
    /// The state of the cluster as far as this node can tell. Works without a quorum too.
    fn overview(&self) -> BoxFuture<'static, Overview>;

    /// The format that the cluster writes, and what prevents a switch to the newest one.
    fn format(&self) -> BoxFuture<'static, FormatView>;

    /// The `limit` busiest rooms, hot ones first.
    fn rooms(&self, limit: usize) -> BoxFuture<'static, HotRooms>;

    /// The current values of all settings that can be tuned while the cluster runs.
    fn tunables(&self) -> Tunables;

    /// Replaces these values. An error is a sentence that says why it failed.
    fn tune(&self, tunables: Tunables) -> BoxFuture<'static, Result<(), String>>;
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

    fn tunables(&self) -> Tunables {
        self.cluster.meta().borrow().tunables.clone()
    }

    fn tune(&self, tunables: Tunables) -> BoxFuture<'static, Result<(), String>> {
        let cluster = self.cluster.clone();
        async move {
            match cluster.tune(None, tunables).await {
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
    /// Has the cluster's secret. Without one, only this machine may read.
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
    if let Err(stranger) = check_read_access(&request, &state.cluster) {
        return problem::answer(stranger);
    }
    let standing = &state.cluster.source;
    let (overview, format) = tokio::join!(standing.overview(), standing.format());
    HttpResponse::Ok()
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .json(ClusterReport::new(overview, Some(format)))
}

/// Checks that `request` may read: it carries the cluster's secret or, where there is none, comes from this
/// machine.
pub(super) fn check_read_access(request: &HttpRequest, door: &ClusterAccess) -> Result<(), ApiError> {
    match door.trust.secret() {
        secret if !secret.is_empty() => check_secret(request, &secret),
        _ if is_local(request) => Ok(()),
        _ => Err(forbidden(
            "this shows addresses: ask from the node's own machine, or set peer.secret on every node",
        )),
    }
}

/// Checks that `request` may change something: it carries the cluster's secret. Where there is none, nothing
/// may be changed.
pub(super) fn check_write_access(request: &HttpRequest, door: &ClusterAccess) -> Result<(), ApiError> {
    match door.trust.secret() {
        secret if !secret.is_empty() => check_secret(request, &secret),
        _ => Err(forbidden(
            "nothing is changed over HTTP without a secret: use `madang tune`, or set peer.secret on every node",
        )),
    }
}

fn check_secret(request: &HttpRequest, secret: &ClusterSecret) -> Result<(), ApiError> {
    if secret.each().any(|one| sends_secret(request, &one)) {
        return Ok(());
    }
    Err(forbidden(
        "this is for operators: send the cluster's secret (peer.secret) as `Authorization: Bearer <secret>`",
    ))
}

fn forbidden(message: &str) -> ApiError {
    ApiError::new(ErrorKind::Forbidden, message)
}

/// Whether the request comes directly from this machine: not through a proxy, and not from a page of another
/// site whose host name was made to resolve to this machine (DNS rebinding).
fn is_local(request: &HttpRequest) -> bool {
    let from_here = request.peer_addr().is_some_and(|from| from.ip().to_canonical().is_loopback());
    let is_forwarded = FORWARDED.iter().any(|name| request.headers().contains_key(*name));
    // The `Host` header itself, not a forwarded one: any page can set that.
    let host = request.headers().get(header::HOST).and_then(|host| host.to_str().ok());
    from_here && !is_forwarded && host.is_some_and(names_this_machine)
}

/// Whether `host`, with or without a port, always means this machine.
fn names_this_machine(host: &str) -> bool {
    let name = match host.strip_prefix('[') {
        Some(rest) => rest.split(']').next().unwrap_or_default(),
        None => host.split(':').next().unwrap_or_default(),
    };
    name.eq_ignore_ascii_case("localhost") || name.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

fn sends_secret(request: &HttpRequest, secret: &ClusterSecret) -> bool {
    // Links may use a form with spaces around it, which no header can carry.
    let secret = String::from_utf8_lossy(secret.reveal());
    let said = request.headers().get(header::AUTHORIZATION).map(header::HeaderValue::as_bytes);
    let said = said.and_then(|value| value.split_at_checked("Bearer ".len()));
    said.is_some_and(|(scheme, said)| {
        scheme.eq_ignore_ascii_case(b"Bearer ")
            && equal_in_constant_time(said, madang_text::trim(&secret).as_bytes())
    })
}

/// Compares in constant time, so that the time taken does not reveal where the first difference is.
fn equal_in_constant_time(a: &[u8], b: &[u8]) -> bool {
    let differences = a.iter().zip(b).fold(0, |all, (x, y)| black_box(all | (x ^ y)));
    a.len() == b.len() && differences == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_of_this_machine_are_its_names() {
        for host in ["localhost", "LOCALHOST:7300", "127.0.0.1", "127.9.9.9:1", "[::1]:7300", "[::1]"] {
            assert!(names_this_machine(host), "{host}");
        }
        for host in
            ["", "localhost.example.org", "10.0.0.1:7300", "[::2]:7300", "127.0.0.1.example.org", "::1"]
        {
            assert!(!names_this_machine(host), "{host}");
        }
    }

    #[test]
    fn secrets_are_compared_to_their_ends() {
        assert!(equal_in_constant_time(b"secret", b"secret") && equal_in_constant_time(b"", b""));
        for other in [&b"secre"[..], b"secret1", b"Secret", b""] {
            assert!(!equal_in_constant_time(b"secret", other));
        }
    }
}
