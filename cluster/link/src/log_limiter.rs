//! Limits repeated log messages: a misconfigured node tries to connect for as long as it runs.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// How long the same message is suppressed after it was logged.
const AGAIN_AFTER: Duration = Duration::from_secs(60);
/// How many messages are remembered; unauthenticated callers must not fill the memory.
const THINGS_MAX: usize = 256;

/// The messages logged recently.
#[derive(Debug, Default)]
pub(super) struct LogLimiter(Mutex<HashMap<String, Instant>>);

impl LogLimiter {
    /// Whether the message `thing` should be logged now.
    pub(super) fn should_log(&self, thing: String, now: Instant) -> bool {
        let mut said = self.0.lock();
        if said.get(&thing).is_some_and(|at| now.saturating_duration_since(*at) < AGAIN_AFTER) {
            return false;
        }
        if said.len() >= THINGS_MAX {
            said.retain(|_, at| now.saturating_duration_since(*at) < AGAIN_AFTER);
        }
        if said.len() >= THINGS_MAX {
            return false;
        }
        said.insert(thing, now);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_thing_is_said_once_a_minute() {
        let (quiet, now) = (LogLimiter::default(), Instant::now());
        assert!(quiet.should_log("a".into(), now));
        assert!(!quiet.should_log("a".into(), now + AGAIN_AFTER / 2));
        assert!(quiet.should_log("b".into(), now));
        assert!(quiet.should_log("a".into(), now + AGAIN_AFTER));
    }

    #[test]
    fn many_different_things_do_not_fill_the_memory() {
        let (quiet, now) = (LogLimiter::default(), Instant::now());
        let said = (0..1_000).filter(|n| quiet.should_log(n.to_string(), now)).count();
        assert_eq!(said, THINGS_MAX);
        assert!(quiet.should_log("later".into(), now + AGAIN_AFTER));
    }
}
