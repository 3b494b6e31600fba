//! What operators observe: logs, metrics, traces and readiness.

mod backlog_metric;
pub(crate) mod bounded_write;
mod collector;
mod log;
mod metric_tables;
mod metrics;
mod prometheus_text;
mod readiness;
mod slow_requests;
pub(crate) mod traces;

pub(crate) use log::unknown_level;
pub use log::{LogFilter, LogGuard, start_logging};
pub use metric_tables::MeasuredParts;
pub use metrics::{HttpMetrics, Metrics, OperationTimes};
pub use readiness::{Finding, Readiness, Ready};
pub(crate) use slow_requests::SlowRequestLog;
