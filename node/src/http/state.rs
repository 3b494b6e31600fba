//! What the handlers of HTTP requests use.

use std::sync::Arc;

use crate::client::TrustedProxies;
use crate::config::LiveConfig;
use crate::dispatch::Dispatch;
use crate::edge::Origins;
use crate::http::cluster::ClusterAccess;
use crate::operations::Operations;
use crate::session::SessionParts;
use crate::telemetry::{Metrics, Readiness};

/// State that all handlers share.
#[derive(Clone)]
pub struct HttpState {
    /// Carries out requests.
    pub dispatch: Arc<dyn Dispatch>,
    /// The settings in force.
    pub config: LiveConfig,
    /// The proxies whose forwarding headers are trusted.
    pub trusted_proxies: TrustedProxies,
    /// The source of `/v1/cluster` and the paths below it, and the secret that protects them.
    pub cluster: ClusterAccess,
    /// The state that `/readyz` reports.
    pub readiness: Readiness,
    /// The metrics that `/metrics` exports.
    pub metrics: Arc<Metrics>,
    /// Takes and gives files; `None`: this node does not.
    pub files: Option<Operations>,
    /// Opens sessions that listen over HTTP; `None`: this node does not.
    pub sessions: Option<Arc<SessionParts>>,
    /// Addresses of the cluster's nodes. The page may connect to any of them.
    pub nodes: NodeAddresses,
    /// Origins of the pages that the cluster has served. The same may open WebSockets.
    pub peer_origins: Option<Arc<dyn Origins>>,
}

/// Tells the addresses of the cluster's nodes.
pub type NodeAddresses = Arc<dyn Fn() -> Vec<String> + Send + Sync>;
