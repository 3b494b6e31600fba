//! Drill `failover`: all clients are on one node, which is killed with `kill -9`; they reconnect to the others.
//! Repeated with each node. Then `elections` measures what people at the other nodes notice.

mod elections;
mod report;

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use clap::Args;

pub use self::report::{ElectionReport, FailoverFigures, KillReport, KillSummary};

use super::all_clients::{Aftermath, CrowdArgs, DrillCrowd};
use super::client_control::Orders;
use super::client_report::ClientDiary;
use super::shard_of_room::shard_of;
use super::time_away::Absence;
use super::{DrillReport, DrillSetting};
use crate::chat::Plan;
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::latency::Latencies;
use crate::local::LocalCluster;

const NODES: usize = 3;
/// The goal for the first newly acknowledged send in a room that the dead node led.
const FIRST_ACK_S: f64 = 3.0;
/// The goal for a send whose leader is killed, while its sender stays connected.
const SEND_TO_ACK_S: f64 = 1.2;

#[derive(Debug, Args)]
pub struct FailoverArgs {
    /// How many times the node with all clients is killed
    #[arg(long, default_value_t = 6, value_name = "N", value_parser = number(1..=100))]
    kills: usize,
    /// How many times a leader is killed afterwards, while a few clients of the other nodes send
    #[arg(long, default_value_t = 15, value_name = "N", value_parser = number(1..=1_000))]
    leader_kills: usize,
    /// Seconds for which all cores are kept busy at the end, while elections are counted
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(1..=3_600))]
    busy: Duration,
    /// Seconds of undisturbed load before each kill, and after all clients have reconnected
    #[arg(long, default_value = "3", value_name = "S", value_parser = whole_seconds(1..=600))]
    settle: Duration,
    #[command(flatten)]
    crowd: CrowdArgs,
}

/// A kill, as it was done.
struct Kill {
    node: usize,
    at: Instant,
    led: BTreeSet<usize>,
    back: usize,
}

pub async fn run(
    args: &FailoverArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<FailoverFigures>> {
    let mut cluster = setting.start(NODES, &super::setting::EIGHT_SHARDS).await?;
    let mut orders = Orders::new(cluster.nodes(NODES)?);
    orders.gathering = Some(0);
    let crowd = DrillCrowd::gather(&args.crowd, &setting.run_id, orders).await?;
    crowd.talk();
    let mut kills = Vec::new();
    for round in 0..args.kills {
        let node = round % NODES;
        if round > 0 {
            crowd.march(Some(node)).await?;
        }
        let kill = strike(args, &mut cluster, &crowd, node).await?;
        eprintln!("node {} was killed: {} of {} are back", node + 1, kill.back, args.crowd.sockets);
        kills.push(kill);
        let seeds = cluster.peers();
        cluster.start(node, &seeds)?;
        cluster.wait_well(NODES).await?;
    }
    let aftermath = crowd.disperse().await?;
    let elections = elections::run(args, &setting.run_id, &mut cluster).await?;
    Ok(report(args, &kills, aftermath, elections))
}

/// Kills a node and waits until everybody is back.
async fn strike(
    args: &FailoverArgs,
    cluster: &mut LocalCluster,
    crowd: &DrillCrowd,
    node: usize,
) -> anyhow::Result<Kill> {
    tokio::time::sleep(args.settle).await;
    let (shards_led, shards) = cluster.led_by(node).await?;
    let is_led = |room: &str| shard_of(room, shards).is_some_and(|shard| shards_led.contains(&shard));
    let led = (0..).zip(crowd.rooms()).filter(|(_, room)| is_led(room)).map(|(number, _)| number).collect();
    // From now on whoever is level is so somewhere else.
    crowd.board.clear_places();
    let at = cluster.kill(node)?;
    let back = crowd.all_level(args.crowd.give_up_after).await;
    tokio::time::sleep(args.settle).await;
    Ok(Kill { node, at, led, back })
}

/// Times of one kill, or of several.
#[derive(Default)]
struct KillTimes {
    connected: Latencies,
    level: Latencies,
    news: Latencies,
    first_ack_led: Latencies,
    first_ack_other: Latencies,
    resyncs: u64,
}

impl KillTimes {
    /// Adds the times of a kill; the next kill was at `until`.
    fn add(&mut self, kill: &Kill, until: Option<Instant>, plan: Plan, diaries: &[ClientDiary]) {
        let is_of_kill = |at: Instant| at >= kill.at && until.is_none_or(|until| at < until);
        let mut first_acks: Vec<Option<Instant>> = vec![None; plan.rooms()];
        for diary in diaries {
            if let Some(absence) = diary.absences.iter().find(|absence| is_of_kill(absence.since)) {
                self.come_back(kill.at, absence);
            }
            // A connection that was made after the kill is to another node.
            let first = diary.acks.iter().find(|ack| is_of_kill(ack.connected));
            if let (Some(ack), Some(place)) = (first, first_acks.get_mut(plan.room_of(diary.user))) {
                *place = Some(place.map_or(ack.at, |known| known.min(ack.at)));
            }
        }
        for (room, first) in first_acks.iter().enumerate() {
            let Some(first) = first else { continue };
            let all =
                if kill.led.contains(&room) { &mut self.first_ack_led } else { &mut self.first_ack_other };
            all.record(first.saturating_duration_since(kill.at));
        }
    }

    fn come_back(&mut self, killed: Instant, absence: &Absence) {
        self.resyncs += u64::from(absence.is_resync());
        for (moment, all) in [
            (absence.connected, &mut self.connected),
            (absence.level, &mut self.level),
            (absence.news, &mut self.news),
        ] {
            if let Some(moment) = moment {
                all.record(moment.saturating_duration_since(killed));
            }
        }
    }

    fn summary(&self) -> KillSummary {
        KillSummary {
            resyncs: self.resyncs,
            connected: self.connected.summary(),
            level: self.level.summary(),
            news: self.news.summary(),
            first_ack_led: self.first_ack_led.summary(),
            first_ack_other: self.first_ack_other.summary(),
        }
    }
}

fn report(
    args: &FailoverArgs,
    kills: &[Kill],
    aftermath: Aftermath,
    elections: ElectionReport,
) -> DrillReport<FailoverFigures> {
    let (Aftermath { diaries, wrong }, plan) = (&aftermath, args.crowd.plan());
    let (mut all, mut reports) = (KillTimes::default(), Vec::new());
    for (number, kill) in kills.iter().enumerate() {
        let (mut own, until) = (KillTimes::default(), kills.get(number + 1).map(|next| next.at));
        own.add(kill, until, plan, diaries);
        all.add(kill, until, plan, diaries);
        let times = own.summary();
        reports.push(KillReport { node: kill.node + 1, rooms_led: kill.led.len(), back: kill.back, times });
    }
    let away = kills.iter().map(|kill| plan.users.saturating_sub(kill.back) as u64).sum();
    let all = all.summary();
    let first_ack_s = seconds(all.first_ack_led.p99_us);
    let send_to_ack_s = seconds(elections.send_to_ack_led.p99_us);
    let mut goals = vec![
        Goal::none_of("clients that are not back", away),
        Goal::none_of("gaps and duplicates", wrong.gaps + wrong.duplicates),
        Goal::none_of("full resyncs", all.resyncs),
        Goal::below("first ack in a room the dead node led, p99", FIRST_ACK_S, first_ack_s, "s"),
        Goal::below("send to ack when the leader is killed, p99", SEND_TO_ACK_S, send_to_ack_s, "s"),
    ];
    goals.extend(elections.elections_while_busy.map(|count| Goal::none_of("elections while busy", count)));
    let figures = FailoverFigures {
        sockets: plan.users,
        rooms: plan.rooms(),
        rate: args.crowd.rate,
        acked: aftermath.acks().count() as u64,
        failed_sends: aftermath.failed_sends(),
        repeats: diaries.iter().map(|diary| diary.hearing.repeats()).sum(),
        all,
        kills: reports,
        elections,
    };
    DrillReport { drill: "failover", figures, wrong: aftermath.wrong, goals }
}

fn seconds(us: u64) -> f64 {
    us as f64 / 1e6
}
