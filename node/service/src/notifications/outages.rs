//! Which push services are down, as this node's last requests to them have shown. Pure.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

/// So long without a success is an outage, and more than the failure of one attempt.
const OUTAGE_FROM: Duration = Duration::from_secs(8);
/// While notifications wait for a service, it gets a request more often than this.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(30);

/// By the name of the service: the first and the last of the failures since its last success.
#[derive(Default)]
pub(super) struct ServiceOutages(BTreeMap<String, (Instant, Instant)>);

impl ServiceOutages {
    /// Notes the end of a request. Returns whether it ends an outage.
    pub(super) fn note(&mut self, service: &str, has_failed: bool, now: Instant) -> bool {
        if !has_failed {
            return self.0.remove(service).is_some_and(|(first, _)| now - first >= OUTAGE_FROM);
        }
        let first = self
            .0
            .get(service)
            .filter(|failures| is_current(**failures, now))
            .map_or(now, |(first, _)| *first);
        self.0.insert(service.to_owned(), (first, now));
        false
    }

    /// The services that fail, and for how long.
    pub(super) fn failing(&self, now: Instant) -> Vec<(String, Duration)> {
        let current = self.0.iter().filter(|(_, failures)| is_current(**failures, now));
        current.map(|(service, (first, _))| (service.clone(), now - *first)).collect()
    }
}

fn is_current((_, last): (Instant, Instant), now: Instant) -> bool {
    now - last <= FORGOTTEN_AFTER
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_fails_from_its_first_failure_until_a_success_or_until_nothing_waits() {
        let (mut outages, start) = (ServiceOutages::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        assert!(
            !outages.note("fcm", true, at(0)) && !outages.note("fcm", false, at(5)),
            "one failure is no outage"
        );
        for seconds in [10, 15, 35] {
            outages.note("fcm", true, at(seconds));
        }
        assert!(!outages.note("apns", false, at(40)));
        assert_eq!(outages.failing(at(60)), [("fcm".to_owned(), Duration::from_secs(50))]);
        assert_eq!(outages.failing(at(150)), [], "nothing waits for it");
        assert!(outages.note("fcm", false, at(150)) && !outages.note("fcm", false, at(151)));
    }
}
