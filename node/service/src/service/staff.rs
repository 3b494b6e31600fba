//! What the staff does: reports, suspensions, the audit log, accounts, rooms, and settings of the running cluster.

pub(crate) mod accounts;
mod audit;
pub(crate) mod community;
mod last_admin;
pub(crate) mod reports;
pub(crate) mod rooms;
pub(crate) mod suspension;
pub(crate) mod tunables;
