//! The metrics of a gateway's cache.

use madang_service::service::GatewayCacheMetrics;

use super::{bytes, counter};
use crate::telemetry::collector::{MetricRow, MetricSource};

pub(super) const CACHE: &[MetricRow<GatewayCacheMetrics>] = &[
    counter("cache_hits", "Pages of history and parts of files that came from a gateway's cache", |cache| {
        cache.hits
    }),
    counter("cache_misses", "Those that the cache lacked, or could not use", |cache| cache.misses),
    bytes(
        "cache",
        "Memory of that cache; bounded by `gateway.cache_bytes`",
        MetricSource::Gauge(|cache| cache.bytes),
    ),
];
