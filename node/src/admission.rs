//! Admission control: a node begins only as many requests as it can finish soon, and refuses what would wait too long.
//!
//! Each transport asks here before a request begins, and holds a [`RequestPermit`] until it has the response. So a new
//! request begins when an old one ends, and raft, heartbeats and responses never queue behind a crowd. Work that follows
//! from an admitted request, here or on another node, never asks again.
//!
//! While the window has space, a request costs two locks: no timer runs, nothing is measured, and no node is asked.
//!
//! Reading order: [`starvation`], [`throttle`] and [`machine`] (the decisions), [`control`] (permits), [`regulator`] (measures),
//! [`report`] (what peers and operators learn).

mod control;
mod machine;
#[cfg(test)]
mod machine_tests;
mod regulator;
mod report;
mod starvation;
mod throttle;

pub use control::AdmissionControl;
pub(crate) use control::{Entered, PermitOrWait, RequestPermit, overloaded};
pub(crate) use machine::RequestDemand;
pub(crate) use report::{OverloadReport, OverloadReports, Remedy, request_reports};
pub(crate) use starvation::{ClassReport, ClassReports};
