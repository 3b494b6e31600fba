//! Accounts as `madang user` prints them with `--json`. A field never changes its name or meaning.

use madang_model::id::UserId;
use madang_model::row::StaffRole;
use madang_service::service::operators::{AccountDetails, AccountSummary};
use serde::Serialize;

/// A page of accounts.
#[derive(Debug, Serialize)]
pub(super) struct AccountsReport {
    pub(super) accounts: Vec<AccountReport>,
    /// For `--next`; `null` at the end of the list.
    pub(super) next: Option<String>,
}

/// An account.
#[derive(Debug, Serialize)]
pub(super) struct AccountReport {
    pub(super) user: UserId,
    pub(super) display_name: String,
    pub(super) created_ms: u64,
    pub(super) devices: u32,
    /// `admin`, `moderator` or `null`.
    pub(super) role: Option<&'static str>,
    /// `null`: not suspended.
    pub(super) suspended: Option<SuspensionReport>,
    /// With tokens of another issuer, or by OpenID Connect.
    pub(super) logs_in_elsewhere: bool,
}

#[derive(Debug, Serialize)]
pub(super) struct SuspensionReport {
    pub(super) by: UserId,
    pub(super) at_ms: u64,
    /// `null`: until the user is restored.
    pub(super) until_ms: Option<u64>,
    pub(super) reason: String,
}

/// An account with its devices.
#[derive(Debug, Serialize)]
pub(super) struct DetailsReport {
    #[serde(flatten)]
    pub(super) account: AccountReport,
    pub(super) second_factor: bool,
    pub(super) rooms: u32,
    pub(super) sessions: Vec<DeviceReport>,
}

#[derive(Debug, Serialize)]
pub(super) struct DeviceReport {
    pub(super) device: String,
    pub(super) created_ms: u64,
    pub(super) seen_ms: u64,
    pub(super) online: bool,
}

/// A generated password.
#[derive(Debug, Serialize)]
pub(super) struct PasswordReport {
    pub(super) user: UserId,
    pub(super) password: String,
}

impl AccountReport {
    pub(super) fn new(summary: AccountSummary) -> Self {
        let AccountSummary { user, display_name, created_ms, devices, role, suspended, logs_in_elsewhere } =
            summary;
        let suspended = suspended.map(|row| SuspensionReport {
            by: row.by,
            at_ms: row.at_ms,
            until_ms: row.until.end_ms(),
            reason: row.reason,
        });
        Self {
            user,
            display_name,
            created_ms,
            devices,
            role: role.map(role_name),
            suspended,
            logs_in_elsewhere,
        }
    }
}

impl DetailsReport {
    pub(super) fn new(details: AccountDetails) -> Self {
        let sessions = details.devices.into_iter().map(|device| DeviceReport {
            device: device.device,
            created_ms: device.created_ms,
            seen_ms: device.seen_ms,
            online: device.online,
        });
        let (account, rooms) = (AccountReport::new(details.summary), details.rooms);
        Self { account, second_factor: details.has_second_factor, rooms, sessions: sessions.collect() }
    }
}

impl PasswordReport {
    pub(super) fn new(user: &UserId, password: String) -> Self {
        Self { user: user.clone(), password }
    }
}

/// The name of a role in the staff.
pub(super) fn role_name(role: StaffRole) -> &'static str {
    match role {
        StaffRole::Moderator => "moderator",
        StaffRole::Admin => "admin",
    }
}
