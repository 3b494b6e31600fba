//! Replaces the secret and the certificates of running links.
//!
//! Certificates count when a connection is made. The secret counts for as long as it is open: see `LinkProof`.

use std::fmt;
use std::sync::Arc;

use parking_lot::RwLock;

use super::error::LinkError;
use super::options::LinkTls;
use super::secret::ClusterSecret;
use super::tls::TlsEnds;

/// What counts instead of the secret and the files with which the links began. Clones share it.
#[derive(Clone, Default)]
pub struct LinkTrust {
    secret: Arc<RwLock<ClusterSecret>>,
    tls: Arc<RwLock<Option<TlsEnds>>>,
}

impl LinkTrust {
    /// The secret that was set last; empty if none was.
    pub fn secret(&self) -> ClusterSecret {
        self.secret.read().clone()
    }

    /// Links whose peers know neither of its secrets end within a few heartbeats. The others are not interrupted.
    pub fn set_secret(&self, secret: ClusterSecret) {
        *self.secret.write() = secret;
    }

    /// Reads the files, for new connections.
    ///
    /// # Errors
    /// `Tls`; the old ones stay in force.
    pub fn load_tls(&self, files: &LinkTls) -> Result<(), LinkError> {
        let ends = TlsEnds::load(files)?;
        *self.tls.write() = Some(ends);
        Ok(())
    }

    pub(super) fn tls(&self) -> Option<TlsEnds> {
        self.tls.read().clone()
    }
}

impl fmt::Debug for LinkTrust {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LinkTrust").finish_non_exhaustive()
    }
}
