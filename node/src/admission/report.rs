//! What a node says about its load: to the nodes whose requests wait for it, to `madang status`, in metrics and in its log.
//!
//! A node that asks sends its own report along. So data nodes can tell operators about gateways, which have no address for them.

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire::{self, WireError};
use madang_cluster::{Cluster, ClusterError, Operator, PeerService, ServiceId};
use madang_model::Since;
use madang_protocol::operation::Priority;
use madang_system::{ClassLoad, EventLoopLoad, EventLoopMeter, WorkClass};
use parking_lot::Mutex;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::control::AdmissionControl;
use super::regulator::TICK;
use super::starvation::{ClassReport, ClassReports, Starvation, starving_lag_ms};

/// For how long another node's report is passed on.
const REPORT_VALID_FOR: Duration = Duration::from_secs(2);
/// The time in which an earlier load loses about two thirds of its weight in the average.
const AVERAGE_OVER: Duration = Duration::from_secs(10);

/// What would help a node that refuses requests. The names are sent between nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Remedy {
    /// More data nodes or cores: the shards take most of the time.
    Node,
    /// A further gateway: the connections do.
    Gateway,
}

/// The load of one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OverloadReport {
    pub(crate) busy_percent: u8,
    /// `None`: it refuses nothing.
    pub(crate) needs: Option<Remedy>,
    /// From format 16 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) classes: Option<ClassReports>,
}

/// By node id.
pub(crate) type OverloadReports = BTreeMap<u64, OverloadReport>;

/// This node's load, and the reports of those that have asked for it.
pub(super) struct OverloadBoard {
    node: u64,
    meter: Mutex<(EventLoopMeter, EventLoopLoad)>,
    /// The recent average of its readings, from 0 to 1.
    busy: Gauge<f64, AtomicU64>,
    needs: Mutex<Option<Remedy>>,
    /// `None`: other nodes may not know them yet.
    classes: Mutex<Option<ClassReports>>,
    class_gauges: ClassGauges,
    others: Mutex<BTreeMap<u64, (OverloadReport, Instant)>>,
    refused: Family<[(&'static str, &'static str); 1], Counter>,
    overloaded: Family<[(&'static str, &'static str); 1], Gauge>,
    waiting: Gauge,
}

type ClassGauge = Family<[(&'static str, &'static str); 1], Gauge<f64, AtomicU64>>;

/// The fields of [`ClassReport`] as metrics.
#[derive(Default)]
struct ClassGauges {
    cores: ClassGauge,
    waited: ClassGauge,
    lag: ClassGauge,
    starving: ClassGauge,
}

impl ClassGauges {
    fn set(&self, classes: &ClassReports) {
        for (class, report) in WorkClass::ALL.iter().zip(classes) {
            let label = [("class", class.name())];
            self.cores.get_or_create(&label).set(f64::from(report.cores_percent) / 100.0);
            self.waited.get_or_create(&label).set(f64::from(report.waited_percent) / 100.0);
            self.lag.get_or_create(&label).set(Duration::from_millis(report.lag_ms).as_secs_f64());
            self.starving.get_or_create(&label).set(f64::from(report.is_starving));
        }
    }
}

impl OverloadBoard {
    pub(super) fn serve(cluster: &Cluster) -> Arc<Self> {
        let (busy, needs, others, refused, overloaded, waiting) = Default::default();
        let meter = Mutex::new((EventLoopMeter::start(), EventLoopLoad::default()));
        let board = Arc::new(Self {
            node: cluster.node_id(),
            meter,
            busy,
            needs,
            classes: Mutex::default(),
            class_gauges: ClassGauges::default(),
            others,
            refused,
            overloaded,
            waiting,
        });
        board.publish(None, 0);
        board.class_gauges.set(&ClassReports::default());
        for priority in [Priority::Typing, Priority::List, Priority::Read, Priority::Write] {
            drop(board.refused.get_or_create(&label(priority)));
        }
        cluster.serve(ServiceId::OVERLOAD, board.clone());
        board
    }

    /// The load since the last reading. However many ask, there is about one reading in a tick.
    pub(super) fn load(&self) -> EventLoopLoad {
        let (meter, load) = &mut *self.meter.lock();
        let elapsed = meter.elapsed();
        if elapsed >= TICK * 3 / 4 {
            *load = meter.take();
            self.busy.set(averaged(self.busy.get(), load.busy_percent, elapsed));
        }
        *load
    }

    pub(super) fn own_report(&self) -> OverloadReport {
        let busy_percent = self.load().busy_percent;
        OverloadReport { busy_percent, needs: *self.needs.lock(), classes: *self.classes.lock() }
    }

    /// Takes the loads and lags of this node's classes of work. Returns where work starves, here and on the nodes that have
    /// reported.
    pub(super) fn read_classes(
        &self,
        cluster: &Cluster,
        loads: [ClassLoad; 3],
        lags_ms: [u64; 3],
    ) -> Starvation {
        let busy_percent = self.load().busy_percent;
        let mut own = ClassReports::default();
        for ((report, load), lag_ms) in own.iter_mut().zip(loads).zip(lags_ms) {
            *report = ClassReport::new(load, lag_ms, busy_percent);
        }
        self.class_gauges.set(&own);
        *self.classes.lock() = cluster.supports(Since::WorkClasses).then_some(own);
        let lag_ms = starving_lag_ms(&own);
        let mut starvation = Starvation { lag_ms, is_here: lag_ms.is_some(), ..Starvation::default() };
        for (node, (report, at)) in self.others.lock().iter() {
            let lag_ms = report.classes.as_ref().and_then(starving_lag_ms);
            if lag_ms.is_some() && at.elapsed() < REPORT_VALID_FOR {
                starvation.lag_ms = starvation.lag_ms.max(lag_ms);
                starvation.elsewhere.insert(*node);
            }
        }
        starvation
    }

    pub(super) fn count_refusal(&self, priority: Priority) {
        self.refused.get_or_create(&label(priority)).inc();
    }

    pub(super) fn publish(&self, needs: Option<Remedy>, waiting: usize) {
        let before = std::mem::replace(&mut *self.needs.lock(), needs);
        match (before, needs) {
            (None, Some(_)) => {
                tracing::warn!("overloaded, so requests are refused: `madang status` says what would help")
            }
            (Some(_), None) => tracing::info!("no longer overloaded"),
            _ => {}
        }
        for (remedy, name) in [(Remedy::Node, "node"), (Remedy::Gateway, "gateway")] {
            self.overloaded.get_or_create(&[("needs", name)]).set((needs == Some(remedy)).into());
        }
        self.waiting.set(waiting.try_into().unwrap_or(i64::MAX));
    }

    /// `theirs`: `None` from an operator, who also gets the reports of the others.
    fn reports(&self, from: u64, theirs: Option<OverloadReport>) -> OverloadReports {
        let mut reports = OverloadReports::from([(self.node, self.own_report())]);
        let mut others = self.others.lock();
        others.retain(|_, (_, at)| at.elapsed() < REPORT_VALID_FOR);
        match theirs {
            Some(theirs) => others.extend([(from, (theirs, Instant::now()))]),
            None => {
                // Unless it refuses just now, the last moment says little.
                for own in reports.values_mut().filter(|own| own.needs.is_none()) {
                    own.busy_percent = (0..=100)
                        .rfind(|percent| f64::from(*percent) <= self.busy.get() * 100.0 + 0.5)
                        .unwrap_or(0);
                }
                reports.extend(others.iter().map(|(node, (report, _))| (*node, *report)));
            }
        }
        reports
    }
}

impl PeerService for OverloadBoard {
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let response = wire::read(&payload).and_then(|theirs| wire::write(&self.reports(from, theirs)));
        ready(response.map_err(|error| error.to_string())).boxed()
    }
}

impl AdmissionControl {
    /// Adds its metrics to the node's.
    pub fn register(&self, registry: &mut Registry) {
        let board = &self.0.board;
        let help = "Requests that the admission control has refused, by priority";
        registry.register("refused_requests", help, board.refused.clone());
        let help = "1 while requests are refused, by whether a further node or a gateway would help";
        registry.register("overloaded", help, board.overloaded.clone());
        let help =
            "How busy the processors were in about the last 10 s; from 0.85 on, requests may be refused";
        registry.register("busy_ratio", help, board.busy.clone());
        registry.register("waiting_requests", "Requests that wait to be admitted", board.waiting.clone());
        let ClassGauges { cores, waited, lag, starving } = &board.class_gauges;
        registry.register(
            "class_cores",
            "The cores that a class of work used in the last second",
            cores.clone(),
        );
        let help = "For how much of the last second a thread of a class of work waited for a processor";
        registry.register("class_waited_ratio", help, waited.clone());
        let help = "Age of the oldest work that waits for the threads of a class";
        registry.register("class_lag_seconds", help, lag.clone());
        let help = "1 while a class of work is so far behind that requests give way to it";
        registry.register("class_starving", help, starving.clone());
    }
}

/// Sends this node's report to a leader, for the leader's load.
pub(super) fn exchange(
    cluster: &Cluster,
    leader: u64,
    own: OverloadReport,
) -> Option<BoxFuture<'static, Option<u8>>> {
    let response = cluster.request(leader, ServiceId::OVERLOAD, wire::write(&Some(own)).ok()?);
    let load =
        move |bytes: Bytes| Some(wire::read::<OverloadReports>(&bytes).ok()?.get(&leader)?.busy_percent);
    Some(response.map(move |response| load(response.ok()?)).boxed())
}

/// Requests the reports that a node has, as an operator.
pub(crate) async fn request_reports(node: &Operator) -> Result<OverloadReports, ClusterError> {
    let unreadable = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let request = wire::write(&None::<OverloadReport>).map_err(unreadable)?;
    wire::read(&node.request(ServiceId::OVERLOAD, request).await?).map_err(unreadable)
}

/// The average after a further reading, which covers `elapsed`.
fn averaged(before: f64, busy_percent: u8, elapsed: Duration) -> f64 {
    let kept = (-elapsed.div_duration_f64(AVERAGE_OVER)).exp();
    before * kept + f64::from(busy_percent) / 100.0 * (1.0 - kept)
}

fn label(priority: Priority) -> [(&'static str, &'static str); 1] {
    let name = match priority {
        Priority::Typing => "typing",
        Priority::List => "list",
        Priority::Read => "read",
        Priority::Write | Priority::Always => "write",
    };
    [("priority", name)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_average_goes_by_time_and_not_by_the_number_of_readings() {
        let in_ticks = (0..100).fold(0.0, |before, _| averaged(before, 80, TICK));
        assert!((in_ticks - averaged(0.0, 80, 100 * TICK)).abs() < 1e-9);
        assert!((0.5..0.51).contains(&in_ticks), "{in_ticks}");
    }

    #[test]
    fn the_bytes_of_reports_never_change() {
        let reports = [None, Some(Remedy::Node), Some(Remedy::Gateway)].map(|needs| OverloadReport {
            busy_percent: 9,
            needs,
            classes: None,
        });
        let reports: OverloadReports = (1..).zip(reports).collect();
        let bytes = wire::write(&reports).unwrap();
        assert_eq!(bytes[..], b"\x83\x01\x92\x09\xc0\x02\x92\x09\xa4node\x03\x92\x09\xa7gateway"[..]);
        assert_eq!(wire::read::<OverloadReports>(&bytes).unwrap(), reports);
        let class = ClassReport { cores_percent: 1, waited_percent: 2, lag_ms: 3, is_starving: true };
        let report = OverloadReport { busy_percent: 9, needs: None, classes: Some([class; 3]) };
        let expected = [&b"\x93\x09\xc0\x93"[..], &b"\x94\x01\x02\x03\xc3".repeat(3)].concat();
        assert_eq!(wire::write(&report).unwrap()[..], expected[..]);
    }
}
