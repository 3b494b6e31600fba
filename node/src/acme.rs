//! The certificate for clients that the cluster orders and renews by itself, by ACME (RFC 8555).
//!
//! The node that leads META orders it, and META gives it to all nodes. No private key is stored or sent: every node
//! derives those of the certificate and of the account at the authority from the cluster's secret. So every node can
//! also answer the authority's questions (HTTP-01) about any order, whoever made it.
//!
//! Reading order: `keys`, `schedule` (when to order), `order` with `http`, `challenge` (port 80), then this file.

mod challenge;
mod http;
mod keys;
mod order;
mod schedule;

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use madang_cluster::Cluster;
use madang_rules::meta::{ClusterKey, MetaRow, SharedCertificate};
use tokio_util::sync::CancellationToken;

use crate::config::Http;
use crate::edge::Tls;
use keys::AcmeKeys;
use order::CertificateAuthority;
use schedule::OrderSchedule;

pub(crate) use challenge::ChallengeServer;
pub use order::AcmeError;

/// How often a node looks whether an order is due, and whether it is the one to make it.
const LOOK_EVERY: Duration = Duration::from_secs(5);
/// The time limit of an order. Authorities ask from several places, and some have a queue.
const ORDER_TIMEOUT: Duration = Duration::from_secs(300);
/// How long META may take to show a certificate that it has accepted.
const SHARED_WITHIN: Duration = Duration::from_secs(30);

/// Keeps the certificate of this node current.
pub(crate) struct CertificateRenewal {
    cluster: Cluster,
    tls: Arc<Tls>,
    authority: CertificateAuthority,
    names: Vec<String>,
    schedule: OrderSchedule,
    /// The certificate that this node uses.
    used: Option<SharedCertificate>,
}

impl CertificateRenewal {
    /// `None`: the settings name no host. Uses the certificate that META has already, so that the first client gets it.
    ///
    /// # Errors
    /// The authority's own certificate cannot be read.
    pub(crate) fn new(http: &Http, cluster: &Cluster, tls: &Arc<Tls>) -> Result<Option<Self>, AcmeError> {
        if http.acme_names.is_empty() {
            return Ok(None);
        }
        let mut renewal = Self {
            cluster: cluster.clone(),
            tls: Arc::clone(tls),
            authority: CertificateAuthority::new(http)?,
            names: http.acme_names.clone(),
            schedule: OrderSchedule::default(),
            used: None,
        };
        renewal.follow_meta();
        Ok(Some(renewal))
    }

    /// Runs until `stop`.
    pub(crate) async fn run(mut self, stop: CancellationToken) {
        let mut meta = self.cluster.meta();
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = meta.changed() => {}
                () = tokio::time::sleep(LOOK_EVERY) => {}
            }
            self.follow_meta();
            let is_due = self.schedule.due(self.in_force()) <= now();
            let secret = self.meta().key.clone().filter(|_| is_due && self.cluster.leads_meta());
            let Some(secret) = secret else { continue };
            tokio::select! {
                () = stop.cancelled() => return,
                () = self.renew(&secret) => {}
            }
        }
    }

    /// When the certificate in force is valid. `None`: there is none for these names.
    fn in_force(&self) -> Option<std::ops::Range<u64>> {
        let is_wanted = self.used.as_ref().is_some_and(|used| used.names == self.names);
        is_wanted.then(|| self.tls.valid())
    }

    async fn renew(&mut self, secret: &ClusterKey) {
        tracing::info!(names = ?self.names, "ordering a certificate for clients");
        match self.order(secret).await {
            Ok(()) => self.schedule.succeeded(),
            Err(error) => {
                let pause = self.schedule.failed(now());
                tracing::error!("no certificate for clients: {error}. The next try is in {pause} seconds");
            }
        }
    }

    async fn order(&self, secret: &ClusterKey) -> Result<(), AcmeError> {
        let keys = AcmeKeys::derive(secret).ok_or(AcmeError::Keys)?;
        let ordered = self.authority.order(&keys, &self.names);
        let chain = tokio::time::timeout(ORDER_TIMEOUT, ordered).await.map_err(|_| AcmeError::Timeout)??;
        let certificate = SharedCertificate { names: self.names.clone(), chain };
        match self.cluster.share_certificate(certificate.clone()).await {
            Ok(Ok(_)) => {}
            Ok(Err(refusal)) => return Err(AcmeError::Shared(refusal.to_string())),
            Err(error) => return Err(AcmeError::Shared(error.to_string())),
        }
        // Until this node has it too, another order would seem due.
        let mut meta = self.cluster.meta();
        let is_here = meta.wait_for(|row| row.certificate.as_ref() == Some(&certificate));
        let is_here = tokio::time::timeout(SHARED_WITHIN, is_here).await.is_ok();
        if is_here { Ok(()) } else { Err(AcmeError::Shared("META does not show it".to_owned())) }
    }

    /// Uses the certificate that META has, if it is another one.
    fn follow_meta(&mut self) {
        let meta = self.meta();
        let (Some(secret), Some(certificate)) = (&meta.key, &meta.certificate) else { return };
        if self.used.as_ref() == Some(certificate) {
            return;
        }
        let Some(keys) = AcmeKeys::derive(secret) else { return };
        match self.tls.use_issued(&certificate.chain, keys.certificate()) {
            Ok(()) => self.used = Some(certificate.clone()),
            Err(error) => tracing::error!("{error}"),
        }
    }

    fn meta(&self) -> Arc<MetaRow> {
        self.cluster.meta().borrow().clone()
    }
}

/// Seconds since 1970.
fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}
