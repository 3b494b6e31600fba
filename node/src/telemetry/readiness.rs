//! The readiness of the node that `/readyz` reports.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;

/// Whether the node is ready for clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ready {
    /// The node is starting.
    Starting,
    /// The node is ready.
    Ready,
    /// The node is stopping, or an operator drains it.
    Draining,
    /// The node cannot serve now, with the reason.
    Failing(String),
}

impl fmt::Display for Ready {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Starting => f.write_str("the node is starting"),
            Self::Ready => f.write_str("the node is ready"),
            Self::Draining => f.write_str("the node is draining"),
            Self::Failing(reason) => f.write_str(reason),
        }
    }
}

/// The result of one probe of a shard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The shard.
    pub shard: u16,
    /// The node that leads it, as far as this node knows.
    pub leader: Option<u64>,
    /// How long a write took to come back, or the error.
    pub took: Result<Duration, String>,
    /// Whether the shard has failed for all nodes, so that no other would serve clients better.
    pub fails_everywhere: bool,
}

impl Finding {
    /// The failure that keeps a node from being ready: one of its own, or any if no shard works.
    pub fn obstacle(findings: &[Self]) -> Option<&Self> {
        let has_working_shard = findings.iter().any(|finding| finding.took.is_ok());
        findings
            .iter()
            .find(|finding| finding.took.is_err() && !(finding.fails_everywhere && has_working_shard))
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let leader =
            self.leader.map_or_else(|| "no leader known".to_owned(), |node| format!("leader node {node}"));
        match &self.took {
            Ok(took) => write!(f, "shard {}: ok, {leader}, {} ms", self.shard, took.as_millis()),
            Err(why) if self.fails_everywhere => write!(f, "shard {}: has no majority: {why}", self.shard),
            Err(why) => write!(f, "shard {}: failed, {leader}: {why}", self.shard),
        }
    }
}

/// The shared readiness of the node, and the latest probe results.
#[derive(Debug, Clone)]
pub struct Readiness {
    ready: watch::Sender<Ready>,
    findings: watch::Sender<Arc<[Finding]>>,
    /// What the node lacks to be in its place.
    missing_replicas: watch::Sender<Option<String>>,
}

impl Readiness {
    /// Starts with [`Ready::Starting`].
    pub fn starting() -> Self {
        Self {
            ready: watch::Sender::new(Ready::Starting),
            findings: watch::Sender::new(Arc::new([])),
            missing_replicas: watch::Sender::new(Some(Ready::Starting.to_string())),
        }
    }

    /// The readiness for a rolling update: the node is ready, and has taken its place in all its groups.
    pub fn with_replicas(&self) -> Ready {
        match (self.get(), self.missing_replicas.borrow().clone()) {
            (Ready::Ready, Some(missing)) => Ready::Failing(missing),
            (ready, _) => ready,
        }
    }

    /// Stores what the node lacks to be in its place.
    pub fn set_missing_replicas(&self, missing: Option<String>) {
        self.missing_replicas.send_replace(missing);
    }

    /// The current readiness.
    pub fn get(&self) -> Ready {
        self.ready.borrow().clone()
    }

    /// The latest result for each shard.
    pub fn findings(&self) -> Arc<[Finding]> {
        self.findings.borrow().clone()
    }

    /// Stores new results. The node is ready unless they have an [obstacle](Finding::obstacle).
    pub fn found(&self, findings: Vec<Finding>) {
        let failed = Finding::obstacle(&findings).map(Finding::to_string);
        self.findings.send_replace(findings.into());
        self.set(failed.map_or(Ready::Ready, Ready::Failing));
    }

    /// Changes the readiness. A draining node stays so until [`Self::serve_again`] is called, whatever is
    /// reported in the meantime.
    pub fn set(&self, ready: Ready) {
        self.ready.send_if_modified(|current| {
            let change = *current != Ready::Draining && *current != ready;
            if change {
                *current = ready;
            }
            change
        });
    }

    /// Ends a drain: the node counts as starting until the next good probe.
    pub fn serve_again(&self) {
        self.ready.send_if_modified(|current| {
            let drained = *current == Ready::Draining;
            if drained {
                *current = Ready::Starting;
            }
            drained
        });
    }

    /// Subscribes to changes.
    pub fn subscribe(&self) -> watch::Receiver<Ready> {
        self.ready.subscribe()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_that_failed_is_why_the_node_is_not_ready_unless_it_fails_everywhere_and_another_works() {
        let readiness = Readiness::starting();
        let well = Finding {
            shard: 0,
            leader: Some(2),
            took: Ok(Duration::from_millis(3)),
            fails_everywhere: false,
        };
        let sick = Finding {
            shard: 1,
            leader: None,
            took: Err("its feed ended".to_owned()),
            fails_everywhere: false,
        };
        readiness.found(vec![well.clone(), sick.clone()]);
        let why = "shard 1: failed, no leader known: its feed ended".to_owned();
        assert_eq!(readiness.get(), Ready::Failing(why.clone()));
        let lost = Finding { shard: 2, fails_everywhere: true, ..sick.clone() };
        readiness.found(vec![lost.clone(), sick, well.clone()]);
        assert_eq!(readiness.get(), Ready::Failing(why));
        readiness.found(vec![lost.clone()]);
        assert_eq!(readiness.get(), Ready::Failing("shard 2: has no majority: its feed ended".to_owned()));
        readiness.found(vec![well, lost]);
        assert_eq!(readiness.get(), Ready::Ready);
        assert_eq!(readiness.findings()[0].to_string(), "shard 0: ok, leader node 2, 3 ms");
    }

    #[test]
    fn a_draining_node_becomes_ready_again_only_when_it_is_to_serve_again() {
        let readiness = Readiness::starting();
        for ready in [Ready::Ready, Ready::Failing("no quorum".into()), Ready::Ready, Ready::Draining] {
            readiness.set(ready.clone());
            assert_eq!(readiness.get(), ready);
        }
        readiness.set(Ready::Ready);
        assert_eq!(readiness.get(), Ready::Draining);
        readiness.serve_again();
        assert_eq!(readiness.get(), Ready::Starting);
        readiness.set(Ready::Ready);
        readiness.serve_again();
        assert_eq!(readiness.get(), Ready::Ready);
    }
}
