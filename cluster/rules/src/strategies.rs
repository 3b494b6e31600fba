//! Random commands of every kind, for property tests here and in the crates above (feature `test-support`).

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "only tests use it")]

mod accounts;
mod bots;
mod commands;
mod crowds;
mod files;
mod imports;
mod moderation;
mod notifications;
mod people;
pub(crate) mod secret;
mod servers;

pub use commands::commands;
