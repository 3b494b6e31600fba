//! Changes to a node that no setting makes.

use std::sync::Arc;
use std::time::Duration;

use madang_actors::runtime::options::{ActorOptions, OnOff};
use madang_cluster::ClusterOptions;
use madang_service::notifications::PushGateway;
use madang_storage::{LogOptions, StateOptions};

use crate::edge::EdgeConfig;
use crate::mail::MailSink;

/// Changes what the settings have given, before each part starts. The simulator reaches rare paths with small limits.
pub trait Overrides: Sync {
    /// The options of the two stores.
    fn stores(&self, _log: &mut LogOptions, _state: &mut StateOptions) {}

    /// The options of raft and the links.
    fn cluster(&self, _options: &mut ClusterOptions) {}

    /// The options of the actors.
    fn actors(&self, _options: &mut ActorOptions) {}

    /// The options of the edge.
    fn edge(&self, _config: &mut EdgeConfig) {}

    /// For how long a file that no row names stays on the disk.
    fn files_removed_after(&self) -> Duration {
        madang_service::files::REMOVED_AFTER
    }

    /// Whether the names of `safety.admins` are kept from strangers.
    fn guard_of_listed_names(&self) -> OnOff {
        super::options::guard_of_listed_names()
    }

    /// What brings notifications to devices.
    fn push_gateway(&self, configured: Arc<dyn PushGateway>) -> Arc<dyn PushGateway> {
        configured
    }

    /// What takes the links of mails instead of the SMTP server.
    fn mail_sink(&self) -> Option<MailSink> {
        None
    }
}

/// Changes nothing.
pub(super) struct NoOverrides;

impl Overrides for NoOverrides {}
