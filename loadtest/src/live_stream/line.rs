//! What a watcher reads of one object from the server. It is parsed in one pass, and nothing is copied. Pure.

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::client::{ClientError, ServerError};

/// Beside `id`, at most one field is present.
#[derive(Debug, Deserialize)]
pub(super) struct WatcherLine<'a> {
    pub(super) id: Option<u64>,
    pub(super) error: Option<ServerError>,
    pub(super) connect: Option<IgnoredAny>,
    pub(super) signal: Option<IgnoredAny>,
    #[serde(borrow)]
    pub(super) watch: Option<WatcherWelcome<'a>>,
    #[serde(borrow)]
    pub(super) history: Option<WatcherPage<'a>>,
    #[serde(borrow)]
    pub(super) event: Option<WatcherEvent<'a>>,
    pub(super) skip: Option<WatcherSkip>,
    pub(super) head: Option<WatcherHead>,
    pub(super) shed: Option<WatcherShed>,
    pub(super) crowd: Option<WatcherCrowd>,
    pub(super) unwatched: Option<IgnoredAny>,
}

/// The response to `watch`.
#[derive(Debug, Deserialize)]
pub(super) struct WatcherWelcome<'a> {
    #[serde(borrow)]
    pub(super) page: WatcherPage<'a>,
    pub(super) watchers: usize,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherPage<'a> {
    #[serde(borrow)]
    pub(super) events: Vec<WatcherEvent<'a>>,
    pub(super) more: bool,
    pub(super) from_seq: u64,
    pub(super) through_seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherEvent<'a> {
    pub(super) seq: u64,
    /// The texts of this scenario have no escapes.
    #[serde(borrow)]
    pub(super) text: Option<&'a str>,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherSkip {
    pub(super) after: u64,
    pub(super) through: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherHead {
    pub(super) last_seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherShed {
    pub(super) spread_ms: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct WatcherCrowd {
    pub(super) watchers: usize,
    #[serde(default)]
    pub(super) signals: WatcherSignals,
}

#[derive(Debug, Default, Deserialize)]
pub(super) struct WatcherSignals {
    #[serde(default)]
    pub(super) heart: u64,
}

impl<'a> WatcherLine<'a> {
    pub(super) fn read(line: &'a str) -> Result<Self, ClientError> {
        serde_json::from_str(line).map_err(|error| ClientError::Protocol(format!("{error} in {line:.300}")))
    }
}
