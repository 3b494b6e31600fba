//! The registry of metrics, and the metrics of the HTTP API. There is no global registry, so several nodes can
//! run in one process.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use prometheus_client::encoding::EncodeLabelSet;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::metrics::info::Info;
use prometheus_client::registry::{Registry, Unit};

use super::prometheus_text;

/// All metrics of a node.
#[derive(Debug)]
pub struct Metrics {
    registry: Registry,
    /// The metrics of the HTTP API.
    pub http: HttpMetrics,
}

impl Metrics {
    /// Builds the registry. `register` adds the metrics of the node's other parts. Names get the prefix
    /// `madang_`.
    pub fn new(register: impl FnOnce(&mut Registry)) -> Self {
        let mut registry = Registry::with_prefix("madang");
        let started = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64();
        registry.register(
            "build",
            "The version of the program",
            Info::new([("version", env!("CARGO_PKG_VERSION"))]),
        );
        registry.register(
            "format_newest",
            "The newest format that this program reads and writes",
            ConstGauge::new(i64::from(madang_link::PROTOCOL_VERSION)),
        );
        registry.register_with_unit(
            "start_time",
            "When the node was started, since 1970-01-01 UTC",
            Unit::Seconds,
            ConstGauge::new(started),
        );
        let http = HttpMetrics::register(&mut registry);
        register(&mut registry);
        Self { registry, http }
    }

    /// Exports all metrics in the Prometheus text format 0.0.4.
    ///
    /// # Errors
    /// As [`encode`](Self::encode).
    pub fn encode_as_prometheus_text(&self) -> Result<String, std::fmt::Error> {
        Ok(prometheus_text::from_openmetrics(&self.encode()?))
    }

    /// Exports all metrics as OpenMetrics text.
    ///
    /// # Errors
    /// A collector failed to write its metrics.
    pub fn encode(&self) -> Result<String, std::fmt::Error> {
        let mut text = String::new();
        encode(&mut text, &self.registry)?;
        Ok(text)
    }
}

/// Metrics of HTTP requests.
#[derive(Debug)]
pub struct HttpMetrics {
    requests: Family<RequestLabel, Counter>,
    durations: Family<OperationLabel, Histogram>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, EncodeLabelSet)]
struct RequestLabel {
    operation: &'static str,
    status: u16,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, EncodeLabelSet)]
struct OperationLabel {
    operation: &'static str,
}

impl HttpMetrics {
    fn register(registry: &mut Registry) -> Self {
        let requests = Family::<RequestLabel, Counter>::default();
        let durations = durations();
        registry.register("http_requests", "Operations asked for over HTTP", requests.clone());
        registry.register_with_unit(
            "http_request_duration",
            "From the head of a request to its answer",
            Unit::Seconds,
            durations.clone(),
        );
        Self { requests, durations }
    }

    /// Counts one request.
    pub fn observe(&self, operation: &'static str, status: u16, took: Duration) {
        self.requests.get_or_create(&RequestLabel { operation, status }).inc();
        self.durations.get_or_create(&OperationLabel { operation }).observe(took.as_secs_f64());
    }
}

/// How long operations of sessions take, by whichever door they come. Clones share the figures.
#[derive(Debug, Clone)]
pub struct OperationTimes(Family<OperationLabel, Histogram>);

impl Default for OperationTimes {
    fn default() -> Self {
        Self(durations())
    }
}

impl OperationTimes {
    /// Adds the metric.
    pub fn register(&self, registry: &mut Registry) {
        let help = "From the start of an operation of a session to its result, over any transport";
        // Alarms ask for sends, also before the first one.
        drop(self.0.get_or_create(&OperationLabel { operation: "send" }));
        registry.register_with_unit("operation_duration", help, Unit::Seconds, self.0.clone());
    }

    /// Measures an operation that begins now.
    pub fn measure<F: Future>(
        &self,
        operation: &'static str,
        work: F,
    ) -> impl Future<Output = F::Output> + use<F> {
        let (histogram, began) =
            (self.0.get_or_create(&OperationLabel { operation }).clone(), Instant::now());
        async move {
            let result = work.await;
            histogram.observe(began.elapsed().as_secs_f64());
            result
        }
    }
}

/// Buckets from 0.25 ms to 4 s, and one above.
fn durations() -> Family<OperationLabel, Histogram> {
    Family::new_with_constructor(|| Histogram::new(exponential_buckets(0.000_25, 2.0, 15)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_counted_by_operation_and_status() {
        let metrics = Metrics::new(|_| {});
        metrics.http.observe("send", 201, Duration::from_millis(3));
        metrics.http.observe("send", 201, Duration::from_millis(3));
        let text = metrics.encode().unwrap();
        assert!(text.contains(r#"madang_http_requests_total{operation="send",status="201"} 2"#), "{text}");
        assert!(text.contains(r#"madang_http_request_duration_seconds_count{operation="send"} 2"#), "{text}");
        assert!(text.ends_with("# EOF\n"));
    }
}
