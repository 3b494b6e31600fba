//! The sections of logs and traces.

use crate::config::choice::LogFormat;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Logging, to standard error.
    Log = "log" {
        /// What to log: a comma-separated list of levels (error, warn, info, debug, trace), each either for everything
        /// or for one module. Nothing that users write is logged at any level.
        filter: String = "info,ractor=warn,ractor_cluster=error,openraft=off,actix_server=warn".to_owned(), ValueShape::Text("filter"), Reload, Machine, Common;
        /// How many log lines may be buffered if the program that reads the log is slow. Further lines are dropped, so
        /// that a stalled reader cannot block the node. `madang_log_lines_dropped_total` counts them.
        lines_waiting_max: usize = 8_192, number("lines", 16, 1_000_000), Restart, Machine;
        /// `text` for people, `json` for machines.
        format: LogFormat = LogFormat::Text, ValueShape::Word(&["text", "json"]), Restart, Machine, Common;
    }
}

section! {
    /// Traces of requests, for OpenTelemetry. They contain the names of operations, the ids of rooms, times and errors,
    /// but nothing that users write.
    Traces = "traces" {
        /// The collector's URL for OTLP over HTTP, such as `http://localhost:4318/v1/traces`. Empty: no traces.
        collector_url: String = String::new(), ValueShape::Url, Restart, Machine;
        /// The percentage of requests that is sampled. If a request has a `traceparent` header, the sampling decision
        /// in that header applies instead.
        percent: u32 = 10, number("percent", 1, 100), Restart, Machine;
    }
}
