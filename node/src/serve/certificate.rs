//! Keeps the certificate for clients current, if it comes from an authority.

use std::sync::Arc;

use madang_cluster::Cluster;
use tokio::sync::Mutex;

use super::background::BackgroundTasks;
use super::error::NodeError;
use crate::acme::{CertificateRenewal, ChallengeServer};
use crate::config::Config;
use crate::edge::Tls;

/// Starts what the settings ask for.
pub(super) fn keep_current(
    config: &Config,
    tls: &Arc<Tls>,
    cluster: &Cluster,
    tasks: &mut BackgroundTasks,
) -> Result<(), NodeError> {
    let Some(renewal) = CertificateRenewal::new(&config.http, cluster, tls)? else {
        return Ok(());
    };
    let server = ChallengeServer::start(&config.http, cluster);
    let server = server.map_err(|error| NodeError::Listen { address: config.http.acme_listen, error })?;
    // The schedule outlives a panic: an authority limits how often it may be asked.
    let parts = Arc::new((Mutex::new(renewal), server));
    tasks.start(
        "certificate renewal",
        parts,
        |parts, stop| async move { parts.0.lock().await.run(stop).await },
    );
    Ok(())
}
