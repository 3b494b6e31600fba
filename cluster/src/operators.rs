//! Requests of operators to a running cluster: the client for their command lines, and the node's answers.

pub(crate) mod client;
mod clocks;
mod gateways;
mod growth;
mod lead_region;
pub(crate) mod overview;
pub(crate) mod requests;
