//! All drills behind one function, and their results behind one type.

use std::fmt::Write;

use anyhow::bail;
use serde::Serialize;
use tokio::signal::unix::{SignalKind, signal};

use super::cost::{CostOptions, CostReport};
use super::failover::{FailoverOptions, FailoverReport};
use super::faults::Wrong;
use super::grow::{GrowOptions, GrowReport};
use super::idle::{IdleDrillReport, IdleOptions};
use super::lists::{ListsOptions, ListsReport};
use super::live::{LiveDrillOptions, LiveDrillReport};
use super::members::{MembersOptions, MembersReport};
use super::notifications::{NotificationsOptions, NotificationsReport};
use super::recovery::{RecoveryOptions, RecoveryReport};
use super::rolling::{RollingOptions, RollingReport};
use super::scale::{ScaleOptions, ScaleReport};
use super::slow::{SlowOptions, SlowReport};
use super::split::{SplitDrillOptions, SplitDrillReport};
use super::steady::{SteadyOptions, SteadyReport};
use super::storm::{StormOptions, StormReport};
use crate::drill::{
    cost, failover, grow, idle, lists, live, members, notifications, recovery, rolling, scale, slow, split,
    steady, storm,
};
use crate::goal::Goal;

/// What is to be done.
#[derive(Debug, Clone)]
pub enum Drill {
    /// The node with all sockets is killed.
    Failover(FailoverOptions),
    /// Every node in turn is stopped and started again.
    Rolling(RollingOptions),
    /// Nodes come and go.
    Grow(GrowOptions),
    /// One node against three.
    Cost(CostOptions),
    /// A node that is busy for long.
    Steady(SteadyOptions),
    /// The list of somebody in many rooms.
    Lists(ListsOptions),
    /// A room that grows large.
    Members(MembersOptions),
    /// Many connections that say nothing.
    Idle(IdleOptions),
    /// Everybody loses the connection and comes back at once.
    Storm(StormOptions),
    /// Many members of a busy room never read.
    Slow(SlowOptions),
    /// Many people are called through a bad push service.
    Notifications(NotificationsOptions),
    /// A node that holds much comes back.
    Recovery(RecoveryOptions),
    /// A full shard is split.
    Split(SplitDrillOptions),
    /// The same load on more and more nodes.
    Scale(ScaleOptions),
    /// Many answers are written at once.
    Live(LiveDrillOptions),
}

/// What came of it.
#[derive(Debug, Clone, Serialize)]
#[serde(untagged)]
pub enum DrillReport {
    /// Of `failover`.
    Failover(FailoverReport),
    /// Of `rolling`.
    Rolling(RollingReport),
    /// Of `grow`.
    Grow(GrowReport),
    /// Of `cost`.
    Cost(CostReport),
    /// Of `steady`.
    Steady(Box<SteadyReport>),
    /// Of `lists`.
    Lists(ListsReport),
    /// Of `members`.
    Members(MembersReport),
    /// Of `idle`.
    Idle(IdleDrillReport),
    /// Of `storm`.
    Storm(StormReport),
    /// Of `slow`.
    Slow(SlowReport),
    /// Of `notifications`.
    Notifications(NotificationsReport),
    /// Of `recovery`.
    Recovery(RecoveryReport),
    /// Of `split`.
    Split(Box<SplitDrillReport>),
    /// Of `scale`.
    Scale(ScaleReport),
    /// Of `live`.
    Live(Box<LiveDrillReport>),
}

/// Runs a drill. Its nodes end with it, whatever happens: also at Ctrl-C and SIGTERM.
pub async fn run(drill: &Drill) -> anyhow::Result<DrillReport> {
    let mut terminated = signal(SignalKind::terminate())?;
    tokio::select! {
        report = run_undisturbed(drill) => report,
        _ = tokio::signal::ctrl_c() => bail!("interrupted"),
        _ = terminated.recv() => bail!("terminated"),
    }
}

async fn run_undisturbed(drill: &Drill) -> anyhow::Result<DrillReport> {
    Ok(match drill {
        Drill::Failover(options) => DrillReport::Failover(failover::run(options).await?),
        Drill::Rolling(options) => DrillReport::Rolling(rolling::run(options).await?),
        Drill::Grow(options) => DrillReport::Grow(grow::run(options).await?),
        Drill::Cost(options) => DrillReport::Cost(cost::run(options).await?),
        Drill::Steady(options) => DrillReport::Steady(Box::new(steady::run(options).await?)),
        Drill::Lists(options) => DrillReport::Lists(lists::run(options).await?),
        Drill::Members(options) => DrillReport::Members(members::run(options).await?),
        Drill::Idle(options) => DrillReport::Idle(idle::run(options).await?),
        Drill::Storm(options) => DrillReport::Storm(storm::run(options).await?),
        Drill::Slow(options) => DrillReport::Slow(slow::run(options).await?),
        Drill::Notifications(options) => DrillReport::Notifications(notifications::run(options).await?),
        Drill::Recovery(options) => DrillReport::Recovery(recovery::run(options).await?),
        Drill::Split(options) => DrillReport::Split(Box::new(split::run(options).await?)),
        Drill::Scale(options) => DrillReport::Scale(scale::run(options).await?),
        Drill::Live(options) => DrillReport::Live(Box::new(live::run(options).await?)),
    })
}

impl DrillReport {
    /// Which drill it was.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Failover(report) => report.drill,
            Self::Rolling(report) => report.drill,
            Self::Grow(report) => report.drill,
            Self::Cost(report) => report.drill,
            Self::Steady(report) => report.drill,
            Self::Lists(report) => report.drill,
            Self::Members(report) => report.drill,
            Self::Idle(report) => report.drill,
            Self::Storm(report) => report.drill,
            Self::Slow(report) => report.drill,
            Self::Notifications(report) => report.drill,
            Self::Recovery(report) => report.drill,
            Self::Split(report) => report.drill,
            Self::Scale(report) => report.drill,
            Self::Live(report) => report.drill,
        }
    }

    /// What must not happen.
    pub fn wrong(&self) -> &Wrong {
        match self {
            Self::Failover(report) => &report.wrong,
            Self::Rolling(report) => &report.wrong,
            Self::Grow(report) => &report.wrong,
            Self::Cost(report) => &report.wrong,
            Self::Steady(report) => &report.wrong,
            Self::Lists(report) => &report.wrong,
            Self::Members(report) => &report.wrong,
            Self::Idle(report) => &report.wrong,
            Self::Storm(report) => &report.wrong,
            Self::Slow(report) => &report.wrong,
            Self::Notifications(report) => &report.wrong,
            Self::Recovery(report) => &report.wrong,
            Self::Split(report) => &report.wrong,
            Self::Scale(report) => &report.wrong,
            Self::Live(report) => &report.wrong,
        }
    }

    /// For people.
    pub fn text(&self) -> String {
        let (mut text, goals): (String, &[Goal]) = match self {
            Self::Failover(report) => (report.text(), &report.goals),
            Self::Rolling(report) => (report.text(), &report.goals),
            Self::Grow(report) => (report.text(), &report.goals),
            Self::Cost(report) => (report.text(), &report.goals),
            Self::Steady(report) => (report.text(), &report.goals),
            Self::Lists(report) => (report.text(), &report.goals),
            Self::Members(report) => (report.text(), &report.goals),
            Self::Idle(report) => (report.text(), &report.goals),
            Self::Storm(report) => (report.text(), &report.goals),
            Self::Slow(report) => (report.text(), &report.goals),
            Self::Notifications(report) => (report.text(), &report.goals),
            Self::Recovery(report) => (report.text(), &report.goals),
            Self::Split(report) => (report.text(), &report.goals),
            Self::Scale(report) => (report.text(), &report.goals),
            Self::Live(report) => (report.text(), &report.goals),
        };
        let _ = write!(text, "{}", self.wrong().text());
        for goal in goals {
            text.push_str(&goal.text());
        }
        text
    }
}
