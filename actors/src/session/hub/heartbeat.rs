//! Heartbeats in both directions. A session that has been silent for too long gets a ping (`{}`), and is
//! closed if no response comes. A session to which nothing was sent for a while gets `{}` too, even if it sends
//! itself, because a proxy in between may cut a connection on which only one side sends.

use super::options::HubOptions;
use super::sessions::HubSession;
use crate::session::outbound::{Close, CoarseTime, Pushed, frame};

/// Checks one session. Returns whether something was written.
pub(super) fn check_heartbeat(session: &mut HubSession, now: CoarseTime, options: &HubOptions) -> bool {
    let outbound = &session.outbound;
    if !outbound.is_open() {
        return false;
    }
    if outbound.take_spoke() {
        session.sent_at = now;
    }
    let silent_ms = outbound.last_alive().age_ms(now);
    if silent_ms >= options.idle_ms {
        // Commands of a session that does not read its queue are not read, so it is not idle but slow.
        let close = if outbound.holds_commands() { Close::SLOW_READER } else { Close::IDLE };
        outbound.close_at_once(close);
        return true;
    }
    // What was sent to it does not count here: a session that only listens in a busy room needs a ping too.
    let is_asked = silent_ms >= options.ping_ms && session.pinged_at.age_ms(now) >= options.ping_ms;
    if !is_asked && session.sent_at.age_ms(now) < options.quiet_ms {
        return false;
    }
    let pinged = outbound.push(frame::PING) == Pushed::Queued;
    if pinged {
        outbound.take_spoke();
        session.pinged_at = now;
        session.sent_at = now;
    }
    pinged
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use madang_model::id::{SessionId, UserId};

    use super::super::sessions::HubSessions;
    use super::*;
    use crate::session::outbound::Outbound;

    const OPTIONS: HubOptions = HubOptions {
        ping_ms: 1_000,
        quiet_ms: 900,
        idle_ms: 2_500,
        backlog_bytes_max: 0,
        notice_after_ms: 0,
        room_writes_per_s: 0,
    };

    /// Takes the queued bytes, as a socket would.
    fn written(outbound: &Outbound) -> Vec<u8> {
        let mut bytes = Vec::new();
        outbound.write_batch(|slices| {
            bytes = slices.iter().flat_map(|slice| slice.iter().copied()).collect();
            Ok::<_, Infallible>(bytes.len())
        });
        bytes
    }

    /// Checks a session every 100 ms for 10 s. Returns when something was sent to it, by a ping or by `act`.
    fn write_times(act: impl Fn(&Outbound, CoarseTime, u32)) -> (Vec<u32>, Outbound) {
        let (mut sessions, outbound) = (HubSessions::default(), Outbound::new(100));
        let user = UserId::parse("minji").unwrap();
        let key = sessions.insert(outbound.clone(), user, SessionId([0; 16])).unwrap();
        let (start, mut times) = (outbound.last_alive(), Vec::new());
        for at_ms in (100..=10_000).step_by(100) {
            let now = start.plus_ms(at_ms);
            act(&outbound, now, at_ms);
            check_heartbeat(sessions.by_key(key).unwrap(), now, &OPTIONS);
            if !written(&outbound).is_empty() {
                times.push(at_ms);
            }
        }
        (times, outbound)
    }

    fn longest_silence(times: &[u32]) -> u32 {
        let pairs = std::iter::once(&0).chain(times).zip(times);
        pairs.map(|(before, next)| next - before).max().unwrap_or(u32::MAX)
    }

    #[test]
    fn who_gives_signs_of_life_by_itself_gets_some_too() {
        let (times, outbound) = write_times(|outbound, now, _| outbound.mark_alive(now));
        assert_eq!(outbound.closing(), None);
        assert!(longest_silence(&times) <= OPTIONS.ping_ms, "{times:?}");
        assert!(times.len() <= 11, "not more than needed: {times:?}");
    }

    #[test]
    fn who_is_sent_something_needs_no_sign_beside_it() {
        let (times, _) = write_times(|outbound, now, at_ms| {
            outbound.mark_alive(now);
            if at_ms % 500 == 0 {
                let _ = outbound.push(frame::text(b"news"));
            }
        });
        assert_eq!(times.len(), 20, "{times:?}");
    }

    #[test]
    fn who_does_not_take_what_waits_is_a_slow_reader_and_not_silent() {
        let (mut sessions, outbound) = (HubSessions::default(), Outbound::new(10));
        let user = UserId::parse("minji").unwrap();
        let key = sessions.insert(outbound.clone(), user, SessionId([0; 16])).unwrap();
        let _ = outbound.push(frame::text(b"eight by"));
        assert!(!outbound.accepts_commands());
        check_heartbeat(
            sessions.by_key(key).unwrap(),
            outbound.last_alive().plus_ms(OPTIONS.idle_ms),
            &OPTIONS,
        );
        assert_eq!(outbound.closing(), Some(Close::SLOW_READER));
    }
}
