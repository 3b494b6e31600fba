//! Names slow requests in the log. An overloaded node has thousands of them, so most are only counted.

use std::sync::Arc;
use std::time::Duration;

use madang_model::id::RoomId;
use parking_lot::Mutex;
use tokio::time::Instant;
use tracing::{Span, field};

use super::traces;

/// A request that takes this long is slow.
const SLOW_FROM: Duration = Duration::from_secs(1);
/// The least time between two lines.
const LOGGED_EVERY: Duration = Duration::from_secs(10);

/// The slow requests of a node. Clones share the limit.
#[derive(Clone, Default)]
pub(crate) struct SlowRequestLog(Arc<Mutex<SlowRequestLines>>);

/// A request that is under way. It ends when this is dropped, so one whose client has given up counts too.
pub(crate) struct WatchedRequest {
    log: SlowRequestLog,
    operation: &'static str,
    room: Option<RoomId>,
    span: Span,
    began: Instant,
}

#[derive(Default)]
struct SlowRequestLines {
    last_at: Option<Instant>,
    /// The slow requests since the last line.
    skipped: u64,
}

impl SlowRequestLog {
    /// Watches a request that begins now.
    pub(crate) fn watch(&self, operation: &'static str, room: Option<RoomId>, span: &Span) -> WatchedRequest {
        WatchedRequest { log: self.clone(), operation, room, span: span.clone(), began: Instant::now() }
    }
}

impl Drop for WatchedRequest {
    fn drop(&mut self) {
        let now = Instant::now();
        let took = now.duration_since(self.began);
        if took < SLOW_FROM {
            return;
        }
        let Some(skipped) = self.log.0.lock().take_line(now) else { return };
        let took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        let room = self.room.map(field::display);
        let trace_id = traces::sampled_trace(&self.span).map(field::display);
        tracing::info!(operation = self.operation, room, took_ms, trace_id, skipped, "slow request");
    }
}

impl SlowRequestLines {
    /// Returns how many slow requests got no line since the last one. `None`: this one gets none either.
    fn take_line(&mut self, now: Instant) -> Option<u64> {
        if self.last_at.is_some_and(|at| now.duration_since(at) < LOGGED_EVERY) {
            self.skipped += 1;
            return None;
        }
        self.last_at = Some(now);
        Some(std::mem::take(&mut self.skipped))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: RoomId = RoomId([7; 16]);

    #[test]
    fn only_a_slow_request_is_logged_and_only_one_at_a_time() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let subscriber =
            tracing_subscriber::fmt().with_ansi(false).with_writer(file.reopen().unwrap()).finish();
        let log = SlowRequestLog::default();
        tracing::subscriber::with_default(subscriber, || {
            for (operation, took) in [("me", Duration::ZERO), ("send", SLOW_FROM), ("edit", SLOW_FROM)] {
                let mut request = log.watch(operation, Some(ROOM), &Span::none());
                request.began -= took;
            }
        });
        let text = std::fs::read_to_string(file.path()).unwrap();
        assert_eq!(text.lines().count(), 1, "{text}");
        assert!(text.contains(&format!("slow request operation=\"send\" room={ROOM} took_ms=")), "{text}");
    }

    #[test]
    fn a_line_counts_the_slow_requests_since_the_last_one() {
        let (mut lines, start) = (SlowRequestLines::default(), Instant::now());
        let taken = [0, 1, 9, 10, 25].map(|seconds| lines.take_line(start + Duration::from_secs(seconds)));
        assert_eq!(taken, [Some(0), None, None, Some(2), Some(0)]);
    }
}
