//! Tells the [machine](super::machine) whether processors are busy, here and at the leaders. It runs only while the window is
//! full or enlarged. A leader that does not say counts as neither busy nor idle.
//!
//! Each second it also reads the classes of work. A node on which one starves tells all others, since its requests enter there too.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join, join_all};
use madang_service::service::Service;
use madang_system::{ClassMeter, WorkClass};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::control::AdmissionControl;
use super::machine::Processors;
use super::report::{Remedy, exchange};
use super::starvation::{BUSY_PERCENT, IDLE_PERCENT};

pub(super) const TICK: Duration = Duration::from_millis(100);
/// How often the load and the classes of work are read, also while the machine is at rest.
const MEASURE_EVERY: Duration = Duration::from_secs(1);
/// Above this share of the time, connections are the limit. Refusals alone take it to about a half.
const CONNECTIONS_PERCENT: u8 = 66;
/// A leader is asked until no request has waited for it for so long.
const NEEDED_FOR: Duration = Duration::from_secs(3);
/// The advice for operators changes once so many more ticks have spoken against it than for it.
const ADVICE_CHANGES_AFTER: u8 = 30;

/// What would help during one overload. Where connections and shards take about the same time, single ticks disagree.
#[derive(Default)]
struct SteadyAdvice {
    remedy: Option<Remedy>,
    doubts: u8,
}

impl SteadyAdvice {
    fn on_tick(&mut self, remedy: Option<Remedy>) -> Option<Remedy> {
        self.doubts = if remedy == self.remedy { self.doubts.saturating_sub(1) } else { self.doubts + 1 };
        if remedy.is_none() || self.remedy.is_none() || self.doubts >= ADVICE_CHANGES_AFTER {
            *self = Self { remedy, doubts: 0 };
        }
        self.remedy
    }
}

/// What a leader said last, and the next request to it.
#[derive(Default)]
struct LeaderLoad {
    busy_percent: Option<u8>,
    asked: Option<BoxFuture<'static, Option<u8>>>,
    responses: u8,
    /// For how many ticks the request has waited, and the one before it.
    waited: (u32, u32),
}

impl LeaderLoad {
    /// The first response is an average since the leader was last asked, and a leader that has just become busy responds late.
    fn is_current(&self) -> bool {
        self.responses > 1 && self.waited.0 <= self.waited.1
    }
}

impl AdmissionControl {
    /// Runs until `stop`. Imports of the service give way while requests are refused.
    pub async fn regulate(self, service: Service, stop: CancellationToken) {
        let run = async {
            loop {
                if self.0.machine.lock().is_at_rest() {
                    self.0.window_full.notified().await;
                }
                self.tick_until_rest(&service).await;
            }
        };
        stop.run_until_cancelled(join(run, self.watch_classes(&service))).await;
    }

    async fn watch_classes(&self, service: &Service) {
        let shared = &self.0;
        let mut meter = ClassMeter::start();
        let mut read_at = Instant::now();
        loop {
            sleep(MEASURE_EVERY).await;
            let lags_ms = WorkClass::ALL.map(|class| service.class_lag_ms(class));
            let starvation = shared.board.read_classes(&shared.cluster, meter.take(), lags_ms);
            let is_here = starvation.is_here;
            let elapsed = std::mem::replace(&mut read_at, Instant::now()).elapsed();
            let is_at_rest = {
                let mut machine = shared.machine.lock();
                machine.on_starvation(elapsed, starvation);
                machine.is_at_rest()
            };
            if !is_at_rest {
                shared.window_full.notify_one();
            }
            if is_here {
                self.report_to_all().await;
            }
        }
    }

    /// A node that does not respond within a tick has the report all the same, or is away.
    async fn report_to_all(&self) {
        let cluster = &self.0.cluster;
        let own = self.0.board.own_report();
        let others = cluster.client_nodes().into_iter().filter(|node| *node != cluster.node_id());
        let _unanswered =
            timeout(TICK, join_all(others.filter_map(|node| exchange(cluster, node, own)))).await;
    }

    async fn tick_until_rest(&self, service: &Service) {
        let (shared, mut leaders, mut advice) = (&self.0, BTreeMap::new(), SteadyAdvice::default());
        shared.machine.lock().on_woken(Instant::now());
        shared.board.load();
        self.ask_leaders(&mut leaders);
        loop {
            sleep(TICK).await;
            let own = shared.board.load();
            let mut loads = self.ask_leaders(&mut leaders);
            loads.insert(shared.cluster.node_id(), own.busy_percent);
            let processors = match processors(own.busy_percent, &loads) {
                Processors::Free if !leaders.values().all(LeaderLoad::is_current) => Processors::Unknown,
                known => known,
            };
            let (verdicts, is_refusing, waiting, is_at_rest) = {
                let mut machine = shared.machine.lock();
                let verdicts = machine.on_tick(Instant::now(), processors);
                (verdicts, machine.is_refusing(), machine.waiting(), machine.is_at_rest())
            };
            self.deliver(verdicts);
            let has_too_many_clients = own.busy_percent >= BUSY_PERCENT
                && (shared.cluster.is_gateway() || own.connections_percent > CONNECTIONS_PERCENT);
            let remedy = if has_too_many_clients { Remedy::Gateway } else { Remedy::Node };
            shared.board.publish(advice.on_tick(is_refusing.then_some(remedy)), waiting);
            service.set_overloaded(is_refusing);
            if is_at_rest {
                return;
            }
        }
    }

    /// Returns the loads that are known. Each leader has one request at a time.
    fn ask_leaders(&self, leaders: &mut BTreeMap<u64, LeaderLoad>) -> BTreeMap<u64, u8> {
        let (cluster, own) = (&self.0.cluster, self.0.board.own_report());
        let needed = {
            let mut needed = self.0.needed_leaders.lock();
            needed.retain(|node, at| at.elapsed() < NEEDED_FOR && *node != cluster.node_id());
            needed.clone()
        };
        leaders.retain(|node, _| needed.contains_key(node));
        for node in needed.into_keys() {
            let leader = leaders.entry(node).or_default();
            if let Some(said) = leader.asked.as_mut().map_or(Some(None), FutureExt::now_or_never) {
                let responses = leader.responses.saturating_add(leader.asked.is_some().into());
                let (asked, waited) = (exchange(cluster, node, own), (0, leader.waited.0));
                *leader = LeaderLoad { busy_percent: said, asked, responses, waited };
            } else {
                leader.waited.0 += 1;
            }
        }
        leaders.iter().filter_map(|(node, leader)| Some((*node, leader.busy_percent?))).collect()
    }
}

fn processors(own_percent: u8, loads: &BTreeMap<u64, u8>) -> Processors {
    if loads.values().all(|percent| *percent < BUSY_PERCENT) {
        return Processors::Free;
    }
    let idle = loads.iter().filter(|(_, percent)| own_percent.max(**percent) < IDLE_PERCENT);
    Processors::Busy { idle_leaders: idle.map(|(node, _)| *node).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_advice_follows_a_lasting_change_and_not_single_ticks() {
        let (mut advice, [node, gateway]) =
            (SteadyAdvice::default(), [Remedy::Node, Remedy::Gateway].map(Some));
        assert!([node, gateway].repeat(100).into_iter().all(|tick| advice.on_tick(tick) == node));
        assert_eq!([gateway; 30].map(|tick| advice.on_tick(tick)).last(), Some(&gateway));
        assert_eq!([None, node].map(|tick| advice.on_tick(tick)), [None, node]);
    }

    #[test]
    fn one_busy_leader_limits_an_entry_but_not_its_requests_to_idle_ones() {
        let of = |loads: [u8; 3]| processors(loads[0], &(1..).zip(loads).collect());
        assert_eq!(of([10, 80, 10]), Processors::Free);
        assert_eq!(of([10, 100, 10]), Processors::Busy { idle_leaders: [1, 3].into() });
        assert_eq!(of([100, 10, 10]), Processors::Busy { idle_leaders: [].into() });
    }
}
