//! Decides when the cluster switches to the newest format of rows, log entries and messages. Pure.
//!
//! Until the switch, a node can go back to the previous release. So the switch waits until all nodes have run
//! the new release for a configured time, or until an operator asks for it. META checks this again when it
//! applies the command: it refuses the switch if a node has come back with the older release meanwhile.

use std::time::{Duration, Instant};

use madang_link::PROTOCOL_VERSION;
use madang_rules::meta::MetaRow;

/// Since when every node can read the newest format, as this node has observed it. This is not stored: a
/// restarted node starts to count again.
#[derive(Debug, Default)]
pub(crate) struct FormatSwitch {
    ready_since: Option<Instant>,
}

impl FormatSwitch {
    /// Updates since when every node can read the newest format. Returns that format once it is time to
    /// switch. `after`: how long nodes can go back to the previous release; `None`: until an operator asks
    /// for the switch, or while an older gateway is linked. That time does not count: the gateway may only have lost its link.
    pub(crate) fn on_look(&mut self, meta: &MetaRow, now: Instant, after: Option<Duration>) -> Option<u32> {
        self.ready_since =
            if is_ready(meta) && after.is_some() { self.ready_since.or(Some(now)) } else { None };
        self.due_in(now, after).filter(Duration::is_zero).map(|_| PROTOCOL_VERSION)
    }

    /// How long until it is time to switch. `None`: a node or an operator has to do something first.
    pub(crate) fn due_in(&self, now: Instant, after: Option<Duration>) -> Option<Duration> {
        Some(after?.saturating_sub(now.saturating_duration_since(self.ready_since?)))
    }
}

/// Whether there is a newer format that every node reads.
fn is_ready(meta: &MetaRow) -> bool {
    meta.version > 0
        && meta.format_version() < PROTOCOL_VERSION
        && meta.reading_less_than(PROTOCOL_VERSION).next().is_none()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use madang_rules::meta::{NodeRow, NodeState};

    use super::*;

    const AFTER: Duration = Duration::from_secs(3_600);

    fn meta(protocols: &[u32]) -> MetaRow {
        let node = |protocol: &u32| NodeRow {
            incarnation: 1,
            state: NodeState::Up,
            peer: String::new(),
            http: String::new(),
            zone: String::new(),
            weight: 100,
            protocol: *protocol,
            since_ms: 0,
            stamp: None,
            renews: false,
        };
        MetaRow {
            version: 1,
            replication: 3,
            machine_version: 1,
            next_node: 9,
            nodes: (1..).zip(protocols.iter().map(node)).collect(),
            ..MetaRow::empty([1; 16], 1)
        }
    }

    #[test]
    fn it_switches_a_stated_time_after_the_last_node_is_new() {
        let (mut switch, start) = (FormatSwitch::default(), Instant::now());
        let at = |part: u32| start + AFTER * part / 4;
        let (now, before) = (PROTOCOL_VERSION, PROTOCOL_VERSION - 1);
        let (mixed, new) = (meta(&[now, before, now]), meta(&[now, now, now]));
        assert_eq!(switch.on_look(&mixed, at(0), Some(AFTER)), None);
        assert_eq!(switch.due_in(at(0), Some(AFTER)), None);
        assert_eq!(switch.on_look(&new, at(1), Some(AFTER)), None);
        assert_eq!(switch.due_in(at(2), Some(AFTER)), Some(AFTER * 3 / 4));
        // One node goes back to the older release: the time starts again.
        assert_eq!(switch.on_look(&mixed, at(3), Some(AFTER)), None);
        assert_eq!(switch.on_look(&new, at(4), Some(AFTER)), None);
        assert_eq!(switch.on_look(&new, at(7), Some(AFTER)), None);
        assert_eq!(switch.on_look(&new, at(8), None), None, "an operator decides");
        assert_eq!(switch.on_look(&new, at(8), Some(AFTER)), None, "an older gateway may come back");
        assert_eq!(switch.on_look(&new, at(12), Some(AFTER)), Some(now));
        let switched = MetaRow { machine_version: now, ..new };
        assert_eq!(switch.on_look(&switched, at(13), Some(AFTER)), None);
    }

    #[test]
    fn a_node_that_has_not_heard_meta_waits() {
        let unheard = MetaRow { version: 0, nodes: BTreeMap::new(), ..meta(&[]) };
        assert_eq!(FormatSwitch::default().on_look(&unheard, Instant::now(), Some(Duration::ZERO)), None);
    }
}
