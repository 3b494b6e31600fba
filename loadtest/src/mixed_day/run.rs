//! The whole scenario, from signing up to the record.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::Context;
use clap::Args;
use tokio::sync::watch;

use super::incoming::Mail;
use super::person::{DayPerson, Office};
use super::report::findings;
use crate::chat::Plan;
use crate::client::{NodeUrls, ReconnectingClient};
use crate::flag_values::seconds;
use crate::scenario::{Crowd, Hall, Part, PartReporter, Record, Setting, Steering};
use crate::spike::SpikeArgs;

/// The knobs.
#[derive(Debug, Clone, Args)]
pub struct MixedDayArgs {
    /// People of the company; an even number
    #[arg(long, default_value_t = 400, value_name = "N", value_parser = clap::value_parser!(u32).range(4..=10_000), conflicts_with = "test_plan")]
    users: u32,
    /// Messages of each on that day
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub(super) messages: u32,
    /// Bytes of a message
    #[arg(long, default_value_t = 100, value_name = "BYTES", value_parser = clap::value_parser!(u32).range(64..=16_384))]
    text_bytes: u32,
    /// People of a team
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u32).range(2..=200))]
    team: u32,
    /// Seconds that the day takes
    #[arg(long, default_value = "60", value_name = "S", value_parser = seconds)]
    pub(super) day_seconds: Duration,
    /// Seconds that people then have to end level; in a spike, to end their retries after each phase
    #[arg(long, default_value = "30", value_name = "S", value_parser = seconds)]
    drain: Duration,
    /// What chance decides is the same for the same number
    #[arg(long, default_value_t = 1, value_name = "N")]
    seed: u64,
    #[command(flatten)]
    pub(super) steering: Steering,
    #[command(flatten)]
    spike: SpikeArgs,
}

impl MixedDayArgs {
    pub(super) fn people(&self) -> usize {
        self.users as usize & !1
    }
}

/// People with their accounts and rooms.
pub(super) struct DayCompany {
    pub(super) crowd: Crowd,
    pub(super) office: Arc<Office>,
    /// How long somebody may take to be level, or to get an answer through lost connections.
    pub(super) patience: Duration,
    nodes: NodeUrls,
    team: usize,
    teams: Vec<Hall>,
    pairs: Vec<Hall>,
    everybody: Hall,
}

/// Runs it.
pub async fn run(args: &MixedDayArgs, setting: &Setting) -> anyhow::Result<Record> {
    if args.spike.is_wanted() {
        return args.spike.run(setting, args.drain).await;
    }
    if args.steering.is_wanted() {
        return super::steered::run(args, setting).await;
    }
    let users = args.people();
    let company = DayCompany::found(args, setting, users).await?;
    let mut parts: Vec<Part> = Vec::new();
    for user in 0..users {
        let person = company.person(user)?;
        parts.push(Box::new(move |tell| Box::pin(async move { person.live(tell).await })));
    }
    let limit = args.day_seconds + company.patience;
    let DayCompany { crowd, office, team, teams, pairs, everybody, .. } = company;
    let mut owned: Vec<(usize, Hall)> =
        teams.into_iter().enumerate().map(|(n, hall)| (n * team, hall)).collect();
    owned.extend(pairs.into_iter().enumerate().map(|(n, hall)| (n * 2, hall)));
    owned.push((0, everybody));
    parts.push(Box::new(move |tell| {
        Box::pin(async move { conduct(&crowd, owned, users, &office, tell).await })
    }));
    let played = setting.play("mixed_day", parts, limit).await?;
    let messages = users as u64 * u64::from(args.messages);
    Ok(setting.record("mixed_day", findings(args.day_seconds, users as u64, Some(messages), played)))
}

impl DayCompany {
    /// Signs an even number of people up, and makes their rooms.
    pub(super) async fn found(args: &MixedDayArgs, setting: &Setting, users: usize) -> anyhow::Result<Self> {
        let team = args.team as usize;
        let crowd = setting.gather(users).await?;
        let groups = Plan::new(users, team, None).groups();
        let teams = crowd.halls(&format!("{} team", setting.run_id), groups).await?;
        let everybody = crowd.hall(&format!("{} company", setting.run_id), 0..users).await?;
        let mut pairs = Vec::new();
        for pair in 0..users / 2 {
            pairs.push(crowd.direct(pair * 2, pair * 2 + 1).await.context("two people cannot talk")?);
        }
        let office = Arc::new(Office {
            day: args.day_seconds,
            messages: args.messages as usize,
            text_bytes: args.text_bytes as usize,
            epoch: Instant::now(),
            limit: setting.limit,
            run_id: setting.run_id.clone(),
            seed: args.seed,
            home: AtomicUsize::new(0),
            ends: watch::channel(None).0,
        });
        let (patience, nodes) = (args.drain + setting.limit, setting.nodes.clone());
        Ok(Self { crowd, office, patience, nodes, team, teams, pairs, everybody })
    }

    /// One of them, not connected yet.
    pub(super) fn person(&self, user: usize) -> anyhow::Result<DayPerson> {
        let (session, limit) = (self.crowd.session(user)?, self.office.limit);
        let rooms = [self.teams.get(user / self.team), self.pairs.get(user / 2), Some(&self.everybody)];
        let mail = Mail {
            user,
            client: ReconnectingClient::of_node(self.nodes.home(user), &session.token, limit),
            rooms: rooms.into_iter().flatten().cloned().collect(),
            line: watch::channel(None).0,
            newest: Mutex::default(),
            epoch: self.office.epoch,
            limit,
        };
        Ok(DayPerson { mail, office: Arc::clone(&self.office) })
    }
}

/// When all have gone home, tells everybody where their rooms' logs end.
async fn conduct(
    crowd: &Crowd,
    rooms: Vec<(usize, Hall)>,
    users: usize,
    office: &Office,
    mut tell: PartReporter,
) -> anyhow::Result<()> {
    tell.in_place().await?;
    let mut look = tokio::time::interval(Duration::from_millis(50));
    while office.home.load(Ordering::Acquire) < users {
        look.tick().await;
    }
    let mut ends = HashMap::new();
    for (member, hall) in rooms {
        ends.insert(hall.room.clone(), crowd.last_seq(member, &hall.room).await?);
    }
    office.ends.send_replace(Some(Arc::new(ends)));
    Ok(())
}
