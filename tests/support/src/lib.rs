//! What the tests of all crates share: waiting for a condition, skipping a test that cannot run, and fakes of what is
//! outside a node. It uses no crate of madang, so each of them can use it.

#![allow(clippy::new_without_default, reason = "each key is another")]

pub mod certificate;
pub mod issuer;
pub mod mls;
pub mod push_service;
mod skip;
mod wait;
pub mod web_site;

use std::path::PathBuf;

pub use skip::skip;
pub use wait::{ask_until, block_for, wait_for, wait_until};

/// Where the scripts of `deploy` keep what they build and install.
pub fn cache_folder() -> PathBuf {
    let home = || PathBuf::from(std::env::var_os("HOME").expect("HOME is set")).join(".cache");
    std::env::var_os("XDG_CACHE_HOME").map_or_else(home, PathBuf::from).join("madang")
}
