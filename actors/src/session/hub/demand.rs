//! Counts the deliveries of a thread's rooms, as if nothing were shed. Pure.

use std::collections::HashMap;

use madang_model::id::RoomId;

use crate::session::shed::Demand;

/// A room with fewer deliveries on one thread since the last report is left out: it is far from every limit,
/// on all threads together too.
const REPORTED_MIN: u64 = 4;

/// Deliveries since the last report.
#[derive(Debug, Default)]
pub(super) struct Demands(HashMap<RoomId, Demand>);

impl Demands {
    /// Counts one logged event of a room with this many listeners.
    pub(super) fn count(&mut self, room: RoomId, listeners: usize) {
        let listeners = listeners as u64;
        let demand = self.0.entry(room).or_default();
        demand.deliveries = demand.deliveries.saturating_add(listeners);
        demand.listeners = listeners;
    }

    /// Whether there is nothing to report.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Takes the report; rooms with few deliveries are left out.
    pub(super) fn take(&mut self) -> impl Iterator<Item = (RoomId, Demand)> + use<> {
        std::mem::take(&mut self.0).into_iter().filter(|(_, demand)| demand.deliveries >= REPORTED_MIN)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_worth_reporting_is_reported_once() {
        let (busy, quiet) = (RoomId([1; 16]), RoomId([2; 16]));
        let mut demands = Demands::default();
        assert!(demands.is_empty());
        for _ in 0..3 {
            demands.count(busy, 20);
        }
        demands.count(quiet, 3);
        let report: Vec<_> = demands.take().collect();
        assert_eq!(report, [(busy, Demand { deliveries: 60, listeners: 20 })]);
        assert!(demands.is_empty());
    }
}
