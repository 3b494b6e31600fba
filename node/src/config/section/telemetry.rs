//! The sections of logs and traces.

use crate::config::choice::LogFormat;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Logging, to standard error.
    Log = "log" {
        /// What is logged: levels (error, warn, info, debug, trace), for everything or by module, separated
        /// by commas. Whatever it says, nothing that people write is logged.
        filter: String = "info,ractor=warn,ractor_cluster=error,openraft=off,actix_server=warn".to_owned(), ValueShape::Text("filter"), Reload, Common;
        /// Lines that may wait for a slow reader of the log. Further ones are dropped, and counted in
        /// `madang_log_lines_dropped_total`: a reader that stops does not stop the node.
        lines_waiting_max: usize = 8_192, number("lines", 16, 1_000_000), Restart;
        /// `text` for people, `json` for machines.
        format: LogFormat = LogFormat::Text, ValueShape::Word(&["text", "json"]), Restart, Common;
    }
}

section! {
    /// Traces of requests, for OpenTelemetry. They have names of operations, times and errors, and nothing that people
    /// write.
    Traces = "traces" {
        /// The collector's URL for OTLP over HTTP: `http://localhost:4318/v1/traces`. Empty: no traces.
        collector_url: String = String::new(), ValueShape::Text("address"), Restart;
        /// The share of requests that is sampled. A request with a `traceparent` header follows its caller's decision.
        percent: u32 = 10, number("percent", 1, 100), Restart;
    }
}
