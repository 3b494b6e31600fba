//! Open rooms with a crowd: watching and signals, watch links and their guests, nicknames, and what moderators and keys
//! need for a crowd.

mod guests;
mod moderation;
pub(super) mod nicknames;
mod watching;

use madang_model::Since;

use super::{Service, ServiceError};

impl Service {
    /// Refuses what nodes of the last release could not apply or read.
    pub(super) fn check_crowds_format(&self) -> Result<(), ServiceError> {
        if self.0.cluster.supports(Since::Crowds) {
            return Ok(());
        }
        Err(ServiceError::Unavailable(
            "this works once the operator has finished the cluster's upgrade".to_owned(),
        ))
    }
}
