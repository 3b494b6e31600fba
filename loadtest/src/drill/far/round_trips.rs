//! The case `round-trips`: for how many round trips between nodes does a client wait?
//!
//! Each round has a user and rooms of its own, which nobody has read at that node, and others keep the shards busy.

use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use serde::Serialize;
use serde_json::{Value, json};

use super::far_gateway::{noise, send_file};
use super::findings::{FarReport, median};
use super::line::LineShape;
use super::relayed_cluster::{APART, RelayedCluster, TOGETHER};
use super::{FarArgs, LIMIT, LOOK_EVERY};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientResume, HttpClient, NodeUrls, Pushes, SendMessage};
use crate::drill::DrillSetting;
use crate::drill::background_senders::Talkers;
use crate::drill::report::{FigureRow, row};
use crate::drill::setting::EIGHT_SHARDS;
use crate::goal::Goal;
use crate::scenario::Crowd;

/// The goals, in round trips. What needs none may take a part of one, for the work itself.
const NO_TRIP: f64 = 0.3;
const ONE_TRIP: f64 = 1.3;
const TWO_TRIPS: f64 = 2.3;
const SEND_IN_LEADING_REGION: f64 = 1.2;
const REGIONS: [&str; 3] = ["here", "east", "west"];
/// The timers have their defaults up to this round trip. Beyond it they grow with it, as the manual advises.
const NEAR_ROUND_TRIP_MAX: Duration = Duration::from_millis(100);
/// What the manual advises for nodes in several regions: no write waits for the one before.
const WITHOUT_WAITING: [(&str, &str); 2] =
    [("MADANG_RAFT__ENTRIES_IN_FLIGHT", "32"), ("MADANG_RAFT__GATHER_MS", "0")];
const ROOMS_EACH: usize = 5;
const FILE_BYTES: usize = 100_000;
const HOST: usize = 0;

/// For how long a client waits, in round trips.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct RoundTrips {
    pub send: f64,
    pub history: f64,
    pub rooms: f64,
    pub connect: f64,
    pub resume: f64,
    /// Only at a gateway.
    pub cached_page: Option<f64>,
    pub cached_file: Option<f64>,
}

/// The medians of all rounds at one node or gateway.
#[derive(Debug, Clone, Serialize)]
pub struct FarRow {
    pub client_at: &'static str,
    pub round_trip_ms: u128,
    #[serde(flatten)]
    pub trips: RoundTrips,
}

struct TripMeter<'a> {
    nodes: RelayedCluster,
    rounds: usize,
    run_id: &'a str,
    /// How many rows were measured.
    measured: usize,
}

/// One user of one round, whose rooms have a message each. That of the first room has a file.
struct FarUser {
    host: HttpClient,
    token: String,
    rooms: Vec<String>,
    file: String,
}

pub(super) async fn run(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let far_node = at_far_node(args, setting).await?;
    let [gateway, near_node] = at_far_gateway(args, setting).await?;
    let [spread, led_here] = in_three_regions(args, setting).await?;
    let (edge, here) = (gateway.trips, led_here.trips);
    let goals = [
        ("a send at the gateway", ONE_TRIP, edge.send),
        ("history at the gateway", ONE_TRIP, edge.history),
        ("the list of rooms at the gateway", ONE_TRIP, edge.rooms),
        ("a connect at the gateway", TWO_TRIPS, edge.connect),
        ("a resume at the gateway", TWO_TRIPS, edge.resume),
        ("a cached page", NO_TRIP, edge.cached_page.unwrap_or(f64::NAN)),
        ("a cached file", NO_TRIP, edge.cached_file.unwrap_or(f64::NAN)),
        ("a send in the region of the leaders", SEND_IN_LEADING_REGION, here.send),
        ("history in the region of the leaders", NO_TRIP, here.history),
        ("the list of rooms in the region of the leaders", NO_TRIP, here.rooms),
    ];
    report.goals.extend(goals.map(|(what, most, found)| Goal::below(what, most, found, "round trips")));
    report.figures.rows.extend([near_node, far_node, gateway, spread, led_here]);
    Ok(())
}

/// Three nodes together, and a far one with the least weight.
async fn at_far_node(args: &FarArgs, setting: &DrillSetting) -> anyhow::Result<FarRow> {
    let mut meter = TripMeter::prepare(&[0, 0, 0, 1], args.far, args, setting)?;
    meter.nodes.cluster.set(3, &[("MADANG_PEER__WEIGHT", "1")])?;
    meter.nodes.start_first(3).await?;
    meter.nodes.join(3..4).await?;
    let url = meter.nodes.url(3)?;
    meter.measure("a far node", &url, None).await
}

/// The second row shows what the machine itself takes, and that the three nodes are linked without delay.
async fn at_far_gateway(args: &FarArgs, setting: &DrillSetting) -> anyhow::Result<[FarRow; 2]> {
    let mut meter = TripMeter::prepare(TOGETHER, args.far, args, setting)?;
    meter.nodes.start_first(3).await?;
    let gateway = meter.nodes.cluster.start_gateway().await?;
    let (far, near) = (gateway.url(), meter.nodes.url(0)?);
    Ok([
        meter.measure("a far gateway", &far, Some(LIMIT)).await?,
        meter.measure("a near node", &near, None).await?,
    ])
}

/// One node in each region: with the leaders spread, and with all of them in the client's region.
async fn in_three_regions(args: &FarArgs, setting: &DrillSetting) -> anyhow::Result<[FarRow; 2]> {
    let mut meter = TripMeter::prepare(APART, args.between_regions, args, setting)?;
    for (index, region) in REGIONS.into_iter().enumerate() {
        meter.nodes.cluster.set(index, &[("MADANG_PEER__REGION", region), ("MADANG_PEER__ZONE", region)])?;
        meter.nodes.cluster.set(index, &WITHOUT_WAITING)?;
    }
    meter.nodes.start_first(3).await?;
    let (url, [here, ..]) = (meter.nodes.url(0)?, REGIONS);
    let spread = meter.measure("one of three regions", &url, None).await?;
    meter.nodes.cluster.command(0, &["lead-in", here])?.run().await?;
    let deadline = Instant::now() + LIMIT;
    while !meter.nodes.cluster.led_by(0).await.is_ok_and(|(led, shards)| led.len() == usize::from(shards)) {
        ensure!(Instant::now() < deadline, "the shards are not led in one region within {LIMIT:?}");
        tokio::time::sleep(LOOK_EVERY).await;
    }
    Ok([spread, meter.measure("the region of the leaders", &url, None).await?])
}

impl<'a> TripMeter<'a> {
    /// No node is started.
    fn prepare(
        sites: &'static [usize],
        round_trip: Duration,
        args: &FarArgs,
        setting: &'a DrillSetting,
    ) -> anyhow::Result<Self> {
        let trip_ms = NEAR_ROUND_TRIP_MAX.max(round_trip).as_millis();
        let [heartbeat_ms, min_ms, max_ms] = [2, 5, 10].map(|trips| (trips * trip_ms).to_string());
        let [shards] = EIGHT_SHARDS;
        let settings = [
            shards,
            ("MADANG_RAFT__HEARTBEAT_MS", heartbeat_ms.as_str()),
            ("MADANG_RAFT__ELECTION_MIN_MS", min_ms.as_str()),
            ("MADANG_RAFT__ELECTION_MAX_MS", max_ms.as_str()),
        ];
        let shape = LineShape { round_trip, mbit_per_s: args.mbit };
        let nodes = RelayedCluster::prepare(sites, shape, setting, &settings)?;
        Ok(Self { nodes, rounds: args.rounds, run_id: &setting.run_id, measured: 0 })
    }

    /// Measures at `url`. With `cached_within` it has a cache, which must have a page after this time.
    async fn measure(
        &mut self,
        client_at: &'static str,
        url: &str,
        cached_within: Option<Duration>,
    ) -> anyhow::Result<FarRow> {
        eprintln!("clients at {client_at}");
        self.measured += 1;
        let (near, run_id) = (self.nodes.cluster.nodes(3)?, format!("{}x{}", self.run_id, self.measured));
        let users = FarUser::settle(&near, &run_id, self.rounds).await?;
        let talkers = Talkers::begin(&near, &run_id, &[]).await?;
        let (round_trip, mut rounds) = (self.nodes.shape.round_trip, Vec::new());
        for user in &users {
            rounds.push(user.visit(url, round_trip, cached_within).await?);
        }
        talkers.end(&[]).await?;
        Ok(FarRow { client_at, round_trip_ms: round_trip.as_millis(), trips: medians(&rounds) })
    }
}

impl FarUser {
    async fn settle(near: &NodeUrls, run_id: &str, users: usize) -> anyhow::Result<Vec<Self>> {
        let crowd = Crowd::gather(HttpClient::among(near, LIMIT)?, run_id, 1 + users, 8).await?;
        let mut settled = Vec::new();
        for user in 1..=users {
            let halls = crowd.halls(run_id, vec![[HOST, user]; ROOMS_EACH]).await?;
            let rooms: Vec<String> = halls.into_iter().map(|hall| hall.room).collect();
            let (host, first) = (crowd.http(HOST)?, rooms.first().context("no room")?);
            let file = send_file(&host, first, &noise(FILE_BYTES)).await?;
            let user = Self { host, token: crowd.session(user)?.token.clone(), rooms, file };
            user.receive_in_each_room("hello").await?;
            settled.push(user);
        }
        Ok(settled)
    }

    async fn receive_in_each_room(&self, text: &str) -> anyhow::Result<()> {
        let sends = self.rooms.iter().map(|room| {
            patiently(LIMIT, move || self.host.send(SendMessage { room, cid: text, text, after: None }))
        });
        futures_util::future::try_join_all(sends).await?;
        Ok(())
    }

    /// Connects, reads and sends, misses a message in each room, and resumes.
    async fn visit(
        &self,
        url: &str,
        round_trip: Duration,
        cached_within: Option<Duration>,
    ) -> anyhow::Result<RoundTrips> {
        let [read, written, ..] = self.rooms.as_slice() else { bail!("a user in too few rooms") };
        let since = |began: Instant| began.elapsed().div_duration_f64(round_trip);
        let began = Instant::now();
        let (connection, _, welcome) =
            ClientConnection::connect(url, &self.token, Pushes::Ignored, LIMIT).await?;
        let mut trips = RoundTrips { connect: since(began), ..RoundTrips::default() };
        let call = async |operation: &str, fields: Value| {
            let began = Instant::now();
            let response: Value = connection.call(operation, &fields, LIMIT).await?;
            anyhow::Ok((since(began), response.get("cached").is_some()))
        };
        trips.rooms = call("rooms", json!({})).await?.0;
        trips.history = call("history", json!({ "room": read })).await?.0;
        trips.send = call("send", json!({ "room": written, "cid": "far", "text": "from far away" })).await?.0;
        if let Some(limit) = cached_within {
            let deadline = Instant::now() + limit;
            while trips.cached_page.is_none() {
                ensure!(Instant::now() < deadline, "no page is from the cache within {limit:?}");
                tokio::time::sleep(LOOK_EVERY).await;
                let (took, is_cached) = call("history", json!({ "room": read, "cached": true })).await?;
                trips.cached_page = is_cached.then_some(took);
            }
            let http = HttpClient::new(url, LIMIT)?.with_token(&self.token);
            let first = http.download(read, &self.file).await?;
            let began = Instant::now();
            let second = http.download(read, &self.file).await?;
            trips.cached_file = Some(since(began));
            ensure!(first.len() == FILE_BYTES && second == first, "the cached file has other bytes");
        }
        connection.close().await;

        self.receive_in_each_room("missed").await?;
        let (began, cursor) = (Instant::now(), Some(welcome.cursor.as_str()));
        let (connection, _, welcome) =
            ClientConnection::resume(url, &self.token, cursor, Pushes::Ignored, LIMIT).await?;
        trips.resume = since(began);
        ensure!(welcome.resume == Some(ClientResume::Ok), "a resume has ended with {:?}", welcome.resume);
        connection.close().await;
        Ok(trips)
    }
}

fn medians(rounds: &[RoundTrips]) -> RoundTrips {
    let median = |of: fn(&RoundTrips) -> Option<f64>| median(rounds.iter().filter_map(of));
    RoundTrips {
        send: median(|round| Some(round.send)).unwrap_or_default(),
        history: median(|round| Some(round.history)).unwrap_or_default(),
        rooms: median(|round| Some(round.rooms)).unwrap_or_default(),
        connect: median(|round| Some(round.connect)).unwrap_or_default(),
        resume: median(|round| Some(round.resume)).unwrap_or_default(),
        cached_page: median(|round| round.cached_page),
        cached_file: median(|round| round.cached_file),
    }
}

impl FarRow {
    pub(super) fn row(&self) -> FigureRow {
        let Self { client_at, round_trip_ms, trips } = self;
        row(format!("at {client_at}, in round trips of {round_trip_ms} ms"))
            .figure("send", trips.send, "")
            .figure("history", trips.history, "")
            .figure("rooms", trips.rooms, "")
            .figure("connect", trips.connect, "")
            .figure("resume", trips.resume, "")
            .figure("cached page", trips.cached_page, "")
            .figure("cached file", trips.cached_file, "")
            .headline(if trips.cached_page.is_some() {
                &["send", "history", "rooms", "connect", "resume", "cached page", "cached file"]
            } else {
                &["send", "history", "rooms", "connect", "resume"]
            })
    }
}
