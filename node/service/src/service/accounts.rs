//! Accounts: sign-up and invitations to it, users who log in elsewhere, bots, deletion, sessions, pictures, tickets for
//! event streams, and the last activity of devices.

pub(crate) mod bots;
pub(crate) mod deletion;
pub(crate) mod identities;
pub(crate) mod identity_names;
pub(crate) mod invitations;
pub(crate) mod last_seen;
pub(crate) mod picture;
pub(crate) mod readmission;
pub(crate) mod session_check;
pub(crate) mod sessions;
pub(crate) mod stream_tickets;

use super::{Service, ServiceError};

/// The first format with what operators manage: suspensions of listed accounts.
pub(super) const ACCOUNTS_SINCE_FORMAT: u32 = 4;
/// The first format in which accounts keep when their issuer's tokens were issued, and identities get a second account.
pub(super) const ISSUE_TIMES_SINCE_FORMAT: u32 = 8;
/// The first format with default rooms, and with links to rooms that are also invitations to sign up.
pub(super) const NEWCOMERS_SINCE_FORMAT: u32 = 9;

impl Service {
    /// Refuses while some nodes run a release that does not know these operations.
    pub(super) fn check_accounts_format(&self) -> Result<(), ServiceError> {
        self.check_format(ACCOUNTS_SINCE_FORMAT)
    }

    /// The same for operations that a later format brings.
    pub(super) fn check_format(&self, since: u32) -> Result<(), ServiceError> {
        if self.0.cluster.format_version() < since {
            let why = "this works once the upgrade of this cluster is finished";
            return Err(ServiceError::Unavailable(why.to_owned()));
        }
        Ok(())
    }
}
