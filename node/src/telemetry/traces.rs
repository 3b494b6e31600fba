//! Traces of requests, sent to a collector (OTLP over HTTP). Without an address of one, spans cost nothing.
//!
//! A span belongs to a trace if its target is [`TRACED`]. Spans that are taken too slowly are dropped.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use actix_web::HttpRequest;
use madang_cluster::TRACED;
use madang_model::id::RoomId;
use madang_protocol::{ApiError, Response};
use opentelemetry::propagation::{Extractor, TextMapPropagator};
use opentelemetry::trace::{TraceContextExt, TraceId, TracerProvider};
use opentelemetry::{Key, KeyValue};
use opentelemetry_otlp::{SpanExporter, WithExportConfig, WithHttpConfig};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::{Sampler, SdkTracerProvider, SpanData};
use parking_lot::Mutex;
use tracing::{Instrument, Metadata, Span, Subscriber, field};
use tracing_opentelemetry::OpenTelemetrySpanExt;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::registry::LookupSpan;
use url::Url;

use crate::config::Traces;
use crate::outgoing_http;

/// How long a collector may take to answer.
const TAKEN_WITHIN: Duration = Duration::from_secs(5);
/// How often the log says that it does not take them.
const WARNED_EVERY: Duration = Duration::from_secs(60);

/// Sends spans, and says in the log if that fails.
#[derive(Debug)]
struct WarningExporter {
    exporter: SpanExporter,
    warned: Mutex<Option<Instant>>,
}

impl opentelemetry_sdk::trace::SpanExporter for WarningExporter {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        self.exporter.export(batch).await.inspect_err(|error| {
            let mut warned = self.warned.lock();
            if warned.is_none_or(|at| at.elapsed() >= WARNED_EVERY) {
                *warned = Some(Instant::now());
                tracing::warn!("traces are lost, since traces.collector_url does not take them: {error}");
            }
        })
    }

    fn shutdown_with_timeout(&self, timeout: Duration) -> OTelSdkResult {
        self.exporter.shutdown_with_timeout(timeout)
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.exporter.set_resource(resource);
    }
}

/// Sends what is left when it is dropped, if the collector takes it in time.
#[derive(Debug)]
pub(super) struct TracesEnd(SdkTracerProvider);

impl Drop for TracesEnd {
    fn drop(&mut self) {
        // Nobody is left to be told that it failed.
        let _ = self.0.shutdown_with_timeout(TAKEN_WITHIN);
    }
}

/// The part of the subscriber that sends traces; `None`: no address is set. Errors: the address is wrong.
pub(super) fn layer<S>(traces: &Traces) -> anyhow::Result<Option<(impl Layer<S>, TracesEnd)>>
where
    S: Subscriber + for<'span> LookupSpan<'span>,
{
    if traces.collector_url.is_empty() {
        return Ok(None);
    }
    let exporter = SpanExporter::builder()
        .with_http()
        .with_http_client(outgoing_http::blocking_builder().timeout(TAKEN_WITHIN).build()?)
        .with_endpoint(endpoint(&traces.collector_url))
        .with_timeout(TAKEN_WITHIN)
        .build()?;
    let share = Sampler::TraceIdRatioBased(f64::from(traces.percent) / 100.0);
    let provider = SdkTracerProvider::builder()
        .with_batch_exporter(WarningExporter { exporter, warned: Mutex::default() })
        .with_sampler(Sampler::ParentBased(Box::new(share)))
        .with_resource(resource())
        .build();
    let sent = tracing_opentelemetry::layer()
        .with_location(false)
        .with_threads(false)
        .with_tracked_inactivity(false)
        .with_tracer(provider.tracer("madang"))
        .with_filter(filter_fn(is_traced));
    Ok(Some((sent, TracesEnd(provider))))
}

/// The collector's address, with the usual path if it has none.
fn endpoint(address: &str) -> String {
    match Url::parse(address) {
        Ok(mut url) if url.path() == "/" => {
            url.set_path("/v1/traces");
            url.into()
        }
        _ => address.to_owned(),
    }
}

/// Who sends the spans: `madang`, unless `OTEL_SERVICE_NAME` or `OTEL_RESOURCE_ATTRIBUTES` has a name.
fn resource() -> Resource {
    let given = || Resource::builder().build().get(&Key::new("service.name")).map(|name| name.to_string());
    let name = std::env::var("OTEL_SERVICE_NAME").ok().filter(|name| !name.is_empty()).or_else(given);
    let name =
        name.filter(|name| !name.starts_with("unknown_service")).unwrap_or_else(|| "madang".to_owned());
    let version = KeyValue::new("service.version", env!("CARGO_PKG_VERSION"));
    Resource::builder().with_service_name(name).with_attribute(version).build()
}

/// Whether a span belongs to a trace.
pub(super) fn is_traced(span: &Metadata<'_>) -> bool {
    span.target() == TRACED
}

/// The span of a request by HTTP, which belongs to the trace that the request names.
pub(crate) fn of_http(request: &HttpRequest, route: &str) -> Span {
    let (method, status) = (request.method().as_str(), field::Empty);
    let span = tracing::info_span!(
        target: TRACED, "http", otel.name = format!("{method} {route}"), otel.kind = "server",
        http.request.method = method, http.route = route, http.response.status_code = status,
    );
    if !span.is_disabled() {
        let caller = TraceContextPropagator::new().extract(&TraceHeaders(request));
        // Refused only if the span has begun already.
        let _ = span.set_parent(caller);
    }
    span
}

/// The span of a command over WebSocket that names a trace. As over HTTP, a malformed name begins a new trace.
pub(crate) fn of_websocket(traceparent: String) -> Span {
    let span = tracing::info_span!(target: TRACED, "websocket", otel.kind = "server");
    if !span.is_disabled() {
        let fields = HashMap::from([("traceparent".to_owned(), traceparent)]);
        // Refused only if the span has begun already.
        let _ = span.set_parent(TraceContextPropagator::new().extract(&fields));
    }
    span
}

/// The span of an operation, whichever way it came.
pub(crate) fn of_operation(name: &'static str, room: Option<RoomId>) -> Span {
    tracing::info_span!(
        target: TRACED, "operation", otel.name = name, madang.room = room.map(field::display), error.type = field::Empty,
    )
}

/// The trace of a span, if it is sent to the collector.
pub(super) fn sampled_trace(span: &Span) -> Option<TraceId> {
    let context = span.context();
    let ids = context.span().span_context().clone();
    ids.is_sampled().then(|| ids.trace_id())
}

/// Carries out an operation in its span, which names the error.
pub(crate) async fn follow(
    span: Span,
    response: impl Future<Output = Result<Response, ApiError>>,
) -> Result<Response, ApiError> {
    let response = response.instrument(span.clone()).await;
    if let Err(error) = &response {
        span.record("error.type", error.kind.name());
    }
    response
}

struct TraceHeaders<'a>(&'a HttpRequest);

impl Extractor for TraceHeaders<'_> {
    fn get(&self, name: &str) -> Option<&str> {
        self.0.headers().get(name)?.to_str().ok()
    }

    fn keys(&self) -> Vec<&str> {
        self.0.headers().keys().map(actix_web::http::header::HeaderName::as_str).collect()
    }
}
