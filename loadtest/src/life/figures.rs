//! The figures of a load, period by period, and the goals by which it is steady. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::Serialize;

use crate::goal::Goal;
use crate::latency::LatencySummary;

/// A backlog has grown if its age is so many seconds greater late in the run than early.
const GROWTH_MAX_S: f64 = 1.0;
/// At a steady rate, fewer than [`LATE_ACKS_MAX_PERCENT`] of the messages wait so long for their ack.
pub(super) const ACK_WITHIN: Duration = Duration::from_millis(250);
pub(super) const LATE_ACKS_MAX_PERCENT: f64 = 1.0;
/// At a steady rate, a median delay grows by less than this.
const MEDIAN_GROWTH_MAX_S: f64 = 0.5;
/// At a steady rate, nothing stays so far behind. Growth alone would miss a full queue in which new notifications replace
/// those that wait. A busy node gathers events for up to a second on purpose.
const BEHIND_MAX_S: f64 = 2.0;
/// Even an idle node reports up to 4 s: a notification waits 2 s for an open page, and the age is renewed every 2 s.
const NOTIFICATIONS_BEHIND_MAX_S: f64 = 5.0;
/// Who has just disconnected misses a message.
const DELIVERED_MIN_PERCENT: f64 = 97.0;

/// One part of the run. Memory is that of the largest node at the period's end.
#[derive(Debug, Clone, Default, Serialize)]
pub struct LifePeriod {
    /// When it ended, from the start of the load.
    pub end_s: f64,
    pub seconds: f64,
    /// Of all nodes together.
    pub cpu_seconds: f64,
    /// From when a message was due to its ack.
    pub acks: LatencySummary,
    /// Requests that failed.
    pub failed: u64,
    /// The recipients of the acknowledged messages who are online.
    pub to_online: u64,
    /// From a message to its arrival at such a recipient, who counts it at the next own message.
    pub deliveries: LatencySummary,
    /// The recipients with a phone of the acknowledged messages. One notification can stand for several messages.
    pub to_phones: u64,
    /// From a message to its notification at the push service.
    pub notifications: LatencySummary,
    /// The same without those that wait on purpose.
    pub prompt_notifications: LatencySummary,
    pub memory_bytes: u64,
    /// The part of the memory that does not hold files.
    pub heap_bytes: u64,
    /// The part of the memory that the block cache, the memtables and the raft log's newest entries take.
    pub store_bytes: Option<u64>,
    /// The age of the oldest work of each backlog that the nodes report.
    pub backlog_s: BTreeMap<String, f64>,
}

#[derive(Debug, Clone, Default, Serialize)]
pub struct LifeFigures {
    pub periods: Vec<LifePeriod>,
    /// Of all periods together.
    pub acks: LatencySummary,
    /// Acks that took 250 ms or more.
    pub late_acks: u64,
    /// Messages that were due, but whose sender still waited for an earlier ack at the end.
    pub unsent: u64,
    /// Of the load generator, with its push service.
    pub own_cpu_seconds: f64,
}

/// The result of a search for the highest steady rate.
#[derive(Debug, Clone, Serialize)]
pub struct RateFigures {
    /// Messages a second; `None` if no rate was steady.
    pub steady_rate: Option<f64>,
    pub trials: Vec<RateTrial>,
}

#[derive(Debug, Clone, Serialize)]
pub struct RateTrial {
    pub rate: f64,
    #[serde(flatten)]
    pub figures: LifeFigures,
    /// The rate is steady if all are met.
    pub goals: Vec<Goal>,
}

impl LifeFigures {
    /// The sum of a figure over all periods.
    pub(crate) fn sum(&self, figure: impl Fn(&LifePeriod) -> f64) -> f64 {
        self.periods.iter().map(figure).sum()
    }

    pub(crate) fn goals(&self, rate: f64) -> Vec<Goal> {
        let sent_per_s = self.per_second(|period| period.acks.count);
        // In a period without any notification, they may have waited since the start.
        let delay_s = |period: &LifePeriod| match period.notifications.count {
            0 => period.end_s,
            _ => period.prompt_notifications.p95_us as f64 / 1e6,
        };
        let grows =
            Goal::below("growth of the notifications' delay p95", GROWTH_MAX_S, self.growth(delay_s), "s");
        let mut goals = vec![Goal::about("messages", rate, 5.0, sent_per_s, "/s")];
        goals.extend(self.has_phones().then_some(grows));
        for name in self.backlogs() {
            let growth = self.growth(|period| period.backlog_s.get(name).copied().unwrap_or_default());
            goals.push(Goal::below(&format!("growth of the backlog of {name}"), GROWTH_MAX_S, growth, "s"));
        }
        goals
    }

    /// The goals that a steady rate meets.
    pub(crate) fn steadiness(&self) -> Vec<Goal> {
        let late = 100.0 * (self.late_acks + self.unsent) as f64 / (self.acks.count + self.unsent) as f64;
        let missing = self.sum(|period| period.to_online as f64 - period.deliveries.count as f64);
        let delivered = 100.0 - 100.0 * missing / self.sum(|period| period.to_online as f64).max(1.0);
        let late_name = format!("messages without an ack after {} ms", ACK_WITHIN.as_millis());
        let mut goals = vec![
            Goal::none_of("requests that failed", self.failed()),
            Goal::below(&late_name, LATE_ACKS_MAX_PERCENT, late, "%"),
            Goal::above("deliveries to those who are online", DELIVERED_MIN_PERCENT, delivered, "%"),
        ];
        goals.extend(self.delay_goals("deliveries", |period| period.deliveries));
        if self.has_phones() {
            // A period in which all notifications have waited on purpose has no delay.
            let prompt = |period: &LifePeriod| LatencySummary {
                count: period.notifications.count,
                ..period.prompt_notifications
            };
            goals.extend(self.delay_goals("notifications", prompt));
        }
        for name in self.backlogs() {
            let age_s = self.least_late(|period| period.backlog_s.get(name).copied().unwrap_or_default());
            goals.push(Goal::below(&format!("backlog of {name} at the end"), age_max_s(name), age_s, "s"));
        }
        goals
    }

    pub(crate) fn failed(&self) -> u64 {
        self.periods.iter().map(|period| period.failed).sum()
    }

    fn has_phones(&self) -> bool {
        self.periods.iter().any(|period| period.to_phones > 0)
    }

    fn delay_goals(&self, name: &str, delays: impl Fn(&LifePeriod) -> LatencySummary) -> [Goal; 2] {
        let median_s = |period: &LifePeriod| match delays(period) {
            LatencySummary { count: 0, .. } => period.end_s,
            delays => delays.p50_us as f64 / 1e6,
        };
        let (growth_s, late_s) = (self.growth(median_s), self.least_late(median_s));
        [
            Goal::below(&format!("growth of the {name}' delay p50"), MEDIAN_GROWTH_MAX_S, growth_s, "s"),
            Goal::below(&format!("{name}' delay p50 at the end"), BEHIND_MAX_S, late_s, "s"),
        ]
    }

    /// The least value in the last third of the run.
    fn least_late(&self, figure: impl Fn(&LifePeriod) -> f64) -> f64 {
        let third = self.periods.len().div_ceil(3);
        self.periods.iter().rev().take(third).map(figure).fold(f64::INFINITY, f64::min)
    }

    /// The least value in the last third of the run, minus the greatest in the first third. So a value that rises and
    /// falls again, as with work that is done in batches, has not grown.
    fn growth(&self, figure: impl Fn(&LifePeriod) -> f64) -> f64 {
        let third = self.periods.len().div_ceil(3);
        let early = self.periods.iter().take(third).map(&figure).fold(0.0, f64::max);
        self.least_late(figure) - early
    }

    pub(crate) fn per_second(&self, count: impl Fn(&LifePeriod) -> u64) -> f64 {
        self.sum(|period| count(period) as f64) / self.sum(|period| period.seconds)
    }

    pub(crate) fn backlogs(&self) -> BTreeSet<&str> {
        self.periods.iter().flat_map(|period| period.backlog_s.keys()).map(String::as_str).collect()
    }
}

/// Whether all work that waits has come after a load that ended so many whole seconds ago. Some always does, since
/// notifications that were put off keep falling due.
pub(super) fn has_caught_up(ages_s: &BTreeMap<String, f64>, since_end_s: u64) -> bool {
    ages_s.iter().all(|(name, age_s)| *age_s < age_max_s(name).min(since_end_s as f64))
}

fn age_max_s(backlog: &str) -> f64 {
    if backlog == "notifications" { NOTIFICATIONS_BEHIND_MAX_S } else { BEHIND_MAX_S }
}

impl RateTrial {
    pub(super) fn is_steady(&self) -> bool {
        self.goals.iter().all(|goal| goal.met)
    }

    /// "steady", or the first goal that was missed.
    pub(crate) fn verdict(&self) -> String {
        let missed = self.goals.iter().find(|goal| !goal.met);
        missed.map_or_else(|| "steady".to_owned(), |goal| goal.text().trim_end().to_owned())
    }
}

impl RateFigures {
    /// The trial of the highest steady rate.
    pub(crate) fn best(&self) -> Option<&RateTrial> {
        self.trials.iter().find(|trial| Some(trial.rate) == self.steady_rate)
    }

    /// The goals of the highest steady rate, or else of the last one tried.
    pub(crate) fn goals(&self) -> Vec<Goal> {
        self.best().or(self.trials.last()).map(|trial| trial.goals.clone()).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The goals that are missed by a run at the wanted rate, with these delays of notifications and ages of a backlog.
    fn missed(delays_s: [u64; 6], ages_s: [f64; 6]) -> Vec<String> {
        let period = |(delay_s, age_s): (u64, f64)| LifePeriod {
            seconds: 10.0,
            acks: LatencySummary { count: 100, ..LatencySummary::default() },
            to_phones: 1,
            notifications: LatencySummary { count: 1, ..LatencySummary::default() },
            prompt_notifications: LatencySummary { p95_us: delay_s * 1_000_000, ..LatencySummary::default() },
            backlog_s: BTreeMap::from([("search".to_owned(), age_s)]),
            ..LifePeriod::default()
        };
        let figures = LifeFigures {
            periods: delays_s.into_iter().zip(ages_s).map(period).collect(),
            ..LifeFigures::default()
        };
        figures.goals(10.0).into_iter().filter(|goal| !goal.met).map(|goal| goal.wanted).collect()
    }

    /// Checks which goals of steadiness a steady run of three periods and 300 messages misses after this change.
    #[track_caller]
    fn check(change: impl FnOnce(&mut LifeFigures), expected: &[&str]) {
        let quick = LatencySummary { count: 100, ..LatencySummary::default() };
        let period = |end_s| LifePeriod {
            end_s,
            to_online: 100,
            deliveries: quick,
            to_phones: 100,
            notifications: quick,
            ..LifePeriod::default()
        };
        let mut run =
            LifeFigures { periods: [5.0, 10.0, 15.0].map(period).to_vec(), ..LifeFigures::default() };
        run.acks.count = 300;
        change(&mut run);
        let missed = run.steadiness().into_iter().filter(|goal| !goal.met).map(|goal| goal.wanted);
        assert_eq!(missed.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_rate_is_not_steady_if_acks_deliveries_notifications_or_the_index_fall_behind() {
        let late = "messages without an ack after 250 ms under 1 %";
        check(|run| run.late_acks = 2, &[]);
        check(|run| run.late_acks = 3, &[late]);
        check(|run| run.unsent = 4, &[late]);
        check(|run| run.acks.count = 0, &[late]);
        check(|run| run.periods[0].failed = 1, &["no requests that failed"]);

        check(
            |run| run.periods[2].deliveries.count = 90,
            &["deliveries to those who are online at least 97 %"],
        );
        check(
            |run| run.periods[2].deliveries.p50_us = 600_000,
            &["growth of the deliveries' delay p50 under 0.5 s"],
        );

        let grows = "growth of the notifications' delay p50 under 0.5 s";
        let stays = "notifications' delay p50 at the end under 2 s";
        check(|run| run.periods[2].prompt_notifications.p50_us = 600_000, &[grows]);
        check(
            |run| run.periods.iter_mut().for_each(|all| all.prompt_notifications.p50_us = 3_000_000),
            &[stays],
        );
        check(|run| run.periods[2].notifications.p50_us = 60_000_000, &[]);
        check(|run| run.periods[2].notifications.count = 0, &[grows, stays]);

        let behind = || BTreeMap::from([("search".to_owned(), 2.0)]);
        check(|run| run.periods[1].backlog_s = behind(), &[]);
        check(|run| run.periods[2].backlog_s = behind(), &["backlog of search at the end under 2 s"]);
        check(|run| run.periods[2].backlog_s = notifications(4.0), &[]);
        check(
            |run| run.periods[2].backlog_s = notifications(5.0),
            &["backlog of notifications at the end under 5 s"],
        );
    }

    #[test]
    fn notifications_that_wait_a_minute_on_purpose_are_no_growth() {
        let mut run = LifeFigures { periods: vec![LifePeriod::default(); 2], ..LifeFigures::default() };
        run.periods.iter_mut().for_each(|period| (period.to_phones, period.notifications.count) = (1, 1));
        let grows = |run: &LifeFigures| run.goals(1.0).iter().any(|it| it.wanted.contains("p95") && !it.met);
        run.periods[1].notifications.p95_us = 60_300_000;
        assert!(!grows(&run));
        run.periods[1].prompt_notifications.p95_us = 2_000_000;
        assert!(grows(&run));
    }

    fn notifications(age_s: f64) -> BTreeMap<String, f64> {
        BTreeMap::from([("notifications".to_owned(), age_s)])
    }

    #[test]
    fn nodes_have_caught_up_when_what_waits_is_new() {
        let looks = [(0.0, 1), (1.0, 1), (3.0, 4), (5.0, 30)];
        let found = looks.map(|(age_s, since_end_s)| has_caught_up(&notifications(age_s), since_end_s));
        assert_eq!(found, [true, false, true, false]);
    }

    #[test]
    fn a_backlog_that_keeps_rising_misses_its_goal_and_one_that_falls_again_does_not() {
        let (batches, rising) = ([0.0, 9.0, 0.0, 9.0, 0.0, 20.0], [1.0, 2.0, 3.0, 4.0, 5.0, 6.0]);
        assert_eq!(missed([0; 6], batches), Vec::<String>::new());
        assert_eq!(missed([0; 6], rising), ["growth of the backlog of search under 1 s"]);
        assert_eq!(missed([1, 2, 3, 4, 5, 6], batches), ["growth of the notifications' delay p95 under 1 s"]);
    }
}
