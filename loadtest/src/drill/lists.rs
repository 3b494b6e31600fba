//! Drill `lists`: users in a thousand rooms and in ten connect in turns and read the first page of their list of
//! rooms, on one node and on three.

use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use futures_util::{StreamExt, TryStreamExt};
use serde::Serialize;
use serde_json::json;

use super::DrillSetting;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientRoomPage, HttpClient, NodeUrls, Pushes, SendMessage};
use crate::flag_values::number;
use crate::goal::Goal;
use crate::latency::{Latencies, LatencySummary};
use crate::report::count;
use crate::scenario::Crowd;

/// The goal: so many times as long for somebody in many rooms.
const TIMES_MAX: f64 = 5.0;
/// Rooms on a page if the client does not say how many.
const PAGE_ROOMS: usize = 50;
/// How long one request may take, and how long it is tried.
const COMMAND: Duration = Duration::from_secs(20);
const PATIENCE: Duration = Duration::from_secs(120);
/// Requests at the same time while the rooms are made.
const AT_ONCE: usize = 16;
/// Rounds that do not count: what is read for the first time comes from the disk.
const WARM_UP_ROUNDS: usize = 5;

#[derive(Debug, Args)]
pub struct ListsArgs {
    /// Rooms of the user who is in few rooms
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = number(1..=1_000))]
    few: usize,
    /// Rooms of the user who is in many rooms
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = number(2..=2_000))]
    many: usize,
    /// How many times each of the two connects
    #[arg(long, default_value_t = 300, value_name = "N", value_parser = number(1..=100_000))]
    rounds: usize,
}

/// What one of the two saw.
#[derive(Debug, Clone, Serialize)]
pub struct ListsRow {
    pub nodes: usize,
    /// Rooms that the user is in.
    pub rooms: usize,
    /// From nothing to the answer to `connect`.
    pub connect: LatencySummary,
    /// From there to the first page of rooms.
    pub list: LatencySummary,
    pub both: LatencySummary,
}

#[derive(Debug, Clone, Serialize)]
pub struct ListsFigures {
    /// One for each number of nodes and each of the two.
    pub rows: Vec<ListsRow>,
}

/// Somebody who connects again and again.
#[derive(Default)]
struct Visitor {
    rooms: usize,
    token: String,
    connect: Latencies,
    list: Latencies,
    both: Latencies,
}

pub async fn run(args: &ListsArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<ListsFigures>> {
    ensure!(args.few < args.many, "few rooms must be fewer than many");
    let (mut rows, mut goals) = (Vec::new(), Vec::new());
    for nodes in [1, 3] {
        let cluster = setting.start(nodes, &[]).await?;
        let list = cluster.nodes(nodes)?;
        let mut visitors = settle(&list, args, &setting.run_id).await?;
        for round in 0..WARM_UP_ROUNDS + args.rounds {
            let counts = round >= WARM_UP_ROUNDS;
            for visitor in &mut visitors {
                visitor.visit(&list, round, counts).await?;
            }
        }
        let [few, many] = visitors.map(|visitor| visitor.row(nodes));
        let times = many.both.p50_us as f64 / few.both.p50_us.max(1) as f64;
        eprintln!("{nodes} nodes, {} rooms against {}: {times:.2} times as long", many.rooms, few.rooms);
        let what = format!("{} rooms against {} on {nodes} nodes, in the middle", many.rooms, few.rooms);
        goals.push(Goal::below(&what, TIMES_MAX, times, "times as long"));
        rows.extend([few, many]);
    }
    let figures = ListsFigures { rows };
    Ok(DrillReport { drill: "lists", figures, wrong: Wrong::default(), goals })
}

/// Makes rooms with a message in each; one person joins the first few of them, another one all.
async fn settle(nodes: &NodeUrls, args: &ListsArgs, run_id: &str) -> anyhow::Result<[Visitor; 2]> {
    let (host, few, many) = (0, 1, 2);
    let crowd = &Crowd::gather(HttpClient::among(nodes, COMMAND)?, run_id, 3, AT_ONCE).await?;
    let making = (0..args.many).map(|number| async move {
        let members = if number < args.few { vec![host, few, many] } else { vec![host, many] };
        let (room, http) = (crowd.hall(&format!("room {number}"), members).await?.room, crowd.http(host)?);
        let hello =
            SendMessage { room: &room, cid: "hello", text: "what is shown of it in a list", after: None };
        anyhow::Ok(patiently(PATIENCE, || http.send(hello)).await?)
    });
    futures_util::stream::iter(making).buffer_unordered(AT_ONCE).try_collect::<Vec<_>>().await?;
    let visitor = |rooms, user| {
        anyhow::Ok(Visitor { rooms, token: crowd.session(user)?.token.clone(), ..Visitor::default() })
    };
    Ok([visitor(args.few, few)?, visitor(args.many, many)?])
}

impl Visitor {
    /// Connects to one node after the other, reads the first page and goes.
    async fn visit(&mut self, nodes: &NodeUrls, round: usize, counts: bool) -> anyhow::Result<()> {
        let begun = Instant::now();
        let (connection, ..) =
            ClientConnection::connect(nodes.home(round), &self.token, Pushes::Ignored, COMMAND).await?;
        let connected = begun.elapsed();
        let page: ClientRoomPage = connection.call("rooms", &json!({}), COMMAND).await?;
        let both = begun.elapsed();
        let wanted = self.rooms.min(PAGE_ROOMS);
        ensure!(page.rooms.len() == wanted, "{} rooms on the first page, not {wanted}", page.rooms.len());
        connection.close().await;
        if counts {
            self.connect.record(connected);
            self.list.record(both.saturating_sub(connected));
            self.both.record(both);
        }
        Ok(())
    }

    fn row(self, nodes: usize) -> ListsRow {
        let (connect, list, both) = (self.connect.summary(), self.list.summary(), self.both.summary());
        ListsRow { nodes, rooms: self.rooms, connect, list, both }
    }
}

impl DrillFigures for ListsFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_user = |user: &ListsRow| {
            row(format!("{}, {} rooms", count(user.nodes, "node"), user.rooms))
                .times("connect", &user.connect)
                .times("list", &user.list)
                .times("both", &user.both)
                .headline(&["both p50"])
        };
        self.rows.iter().map(of_user).collect()
    }
}
