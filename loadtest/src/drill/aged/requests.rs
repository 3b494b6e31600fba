//! The cases that clients notice. Both nodes run, and get each request in turn, so a busy machine slows both alike.

use std::time::Instant;

use anyhow::{Context, ensure};

use super::copy::{AgedCopy, PATIENCE, TeamOwner};
use super::{AgedDrill, AgedFigure, figure, megabytes};
use crate::accounts::patiently;
use crate::age::{PROBES, connect, token_of};
use crate::client::{ClientConnection, ClientPage, FindMessages, SendMessage};
use crate::drill::far::median;
use crate::process::{file_memory_bytes, memory_bytes};

/// Messages before each stop, so that the start has something to recover.
const SENT_BEFORE_STOP: usize = 200;
/// Teams whose rooms are used.
const TEAMS_MAX: usize = 20;
const FOUND_ON_PAGE: usize = 20;
const EVENTS_ON_PAGE: usize = 50;

#[derive(Clone, Copy)]
enum StoppedBy {
    Term,
    Kill,
}

pub(super) async fn start(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let (mut copies, mut figures, mut restarts) = (start_both(drill).await?, Vec::new(), 0);
    for (name, by) in [("SIGTERM", StoppedBy::Term), ("kill -9", StoppedBy::Kill)] {
        let mut times = [Vec::new(), Vec::new()];
        for _ in 0..drill.args.turns {
            for (copy, times) in copies.iter_mut().zip(&mut times) {
                times.push(restart_ms(copy, by, restarts).await?);
            }
            restarts += 1;
        }
        figures.push(medians(&format!("start to first ack after {name}"), times).times_below(1.5));
    }
    Ok(figures)
}

async fn restart_ms(copy: &mut AgedCopy, by: StoppedBy, restarts: usize) -> anyhow::Result<f64> {
    let owner = copy.owners(1).await?.pop().context("no team")?;
    owner.send_all((restarts * SENT_BEFORE_STOP..).take(SENT_BEFORE_STOP)).await?;
    let (http, room) = (copy.http()?.with_token(&owner.token), owner.room(0)?.to_owned());
    owner.connection.close().await;
    match by {
        StoppedBy::Term => copy.cluster.stop(0).await?,
        StoppedBy::Kill => copy.cluster.kill(0)?,
    };
    let (begun, cid) = (Instant::now(), format!("start-{restarts}"));
    copy.cluster.start(0, &[])?;
    copy.cluster.wait_ready(0).await?;
    patiently(PATIENCE, || http.send(SendMessage { room: &room, cid: &cid, text: "back", after: None }))
        .await?;
    Ok(begun.elapsed().as_secs_f64() * 1e3)
}

pub(super) async fn search(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let (copies, mut figures) = (start_both(drill).await?, Vec::new());
    tokio::time::sleep(drill.args.settle).await;
    for (rooms, probes) in probes(drill, &copies).await? {
        for term in &drill.args.terms {
            let found = [find(&probes[0], term).await?, find(&probes[1], term).await?];
            let name = format!("search for \"{term}\" in {rooms} rooms");
            ensure!(
                found[0] == found[1],
                "the {name} finds {found:?}; were both aged with the same --words?"
            );
            let name = format!("{name}, {} found", found[0]);
            let request = async |probe: &ClientConnection, _| find(probe, term).await.map(drop);
            figures.extend(in_turns(drill, &copies, (&name, 1.5), &probes, request).await?);
        }
    }
    Ok(figures)
}

/// Follows `next` until a page is full or nothing is left, and returns how many messages were found.
async fn find(probe: &ClientConnection, text: &str) -> anyhow::Result<usize> {
    let (mut found, mut next) = (0, None::<String>);
    loop {
        let wanted = FindMessages { text, room: None, limit: FOUND_ON_PAGE - found, next: next.as_deref() };
        let page = patiently(PATIENCE, || probe.search(wanted, PATIENCE)).await?;
        (found, next) = (found + page.found.len(), page.next);
        if found >= FOUND_ON_PAGE || next.is_none() {
            return Ok(found);
        }
    }
}

pub(super) async fn operations(drill: &AgedDrill<'_>) -> anyhow::Result<Vec<AgedFigure>> {
    let (copies, mut figures) = (start_both(drill).await?, Vec::new());
    tokio::time::sleep(drill.args.settle).await;
    let teams = copies.iter().map(|copy| copy.teams.len()).fold(TEAMS_MAX, usize::min);
    let owners = [copies[0].owners(teams).await?, copies[1].owners(teams).await?];
    // Each round takes another page or room, so that the node's caches hide nothing.
    let page = async |owners: &Vec<TeamOwner>, round: usize| {
        let owner = owners.get(round % teams).context("no team")?;
        let (room, page) = (owner.room(round / teams % 8)?, round / teams / 8 % 8);
        let after = ClientPage::After((page * EVENTS_ON_PAGE) as u64);
        owner.connection.history(room, after, EVENTS_ON_PAGE, PATIENCE).await?;
        anyhow::Ok(())
    };
    figures.extend(in_turns(drill, &copies, ("page of old history", 1.3), &owners, page).await?);
    let send = async |owners: &Vec<TeamOwner>, round: usize| {
        let owner = owners.get(round % teams).context("no team")?;
        owner.send(owner.room(round / teams)?, round).await
    };
    figures.extend(in_turns(drill, &copies, ("send", 1.3), &owners, send).await?);
    for (rooms, probes) in probes(drill, &copies).await? {
        let list =
            async |probe: &ClientConnection, _| anyhow::Ok(probe.rooms(None, PATIENCE).await.map(drop)?);
        figures
            .extend(in_turns(drill, &copies, (&format!("list of {rooms} rooms"), 1.3), &probes, list).await?);
    }
    let memory = |copy: &AgedCopy| {
        let (all, files) =
            memory_bytes(copy.pid()?).zip(file_memory_bytes(copy.pid()?)).context("no /proc")?;
        anyhow::Ok(all.saturating_sub(files))
    };
    let bytes = [memory(&copies[0])?, memory(&copies[1])?];
    figures.push(megabytes("memory without mapped files", bytes).times_below(1.3));
    Ok(figures)
}

async fn start_both(drill: &AgedDrill<'_>) -> anyhow::Result<[AgedCopy; 2]> {
    let [small, large] = &drill.folders;
    Ok([AgedCopy::start(small, drill.setting).await?, AgedCopy::start(large, drill.setting).await?])
}

/// For each probe the number of its rooms, and its connections to both nodes.
async fn probes(
    drill: &AgedDrill<'_>,
    copies: &[AgedCopy; 2],
) -> anyhow::Result<Vec<(usize, [ClientConnection; 2])>> {
    let mut probes = Vec::new();
    for (probe, rooms) in PROBES.into_iter().zip(drill.folders[0].plan.rooms_of_probes()) {
        let at = async |copy: &AgedCopy| connect(&copy.cluster, &token_of(&copy.http()?, probe).await?).await;
        probes.push((rooms, [at(&copies[0]).await?, at(&copies[1]).await?]));
    }
    Ok(probes)
}

/// The median time of a request, with its goal, and the node's CPU time for each. That includes its background jobs.
async fn in_turns<C>(
    drill: &AgedDrill<'_>,
    copies: &[AgedCopy; 2],
    (name, times_max): (&str, f64),
    clients: &[C; 2],
    request: impl AsyncFn(&C, usize) -> anyhow::Result<()>,
) -> anyhow::Result<[AgedFigure; 2]> {
    let cpu = || anyhow::Ok([copies[0].cluster.cpu_total()?, copies[1].cluster.cpu_total()?]);
    let (before, begun, mut rounds, mut times) = (cpu()?, Instant::now(), 0, [Vec::new(), Vec::new()]);
    while rounds == 0 || begun.elapsed() < drill.args.duration {
        for (client, times) in clients.iter().zip(&mut times) {
            let asked = Instant::now();
            request(client, rounds).await?;
            times.push(asked.elapsed().as_secs_f64() * 1e3);
        }
        rounds += 1;
    }
    let after = cpu()?;
    let used = [after[0].saturating_sub(before[0]), after[1].saturating_sub(before[1])];
    let cpu_ms = used.map(|used| used.as_secs_f64() * 1e3 / rounds as f64);
    Ok([medians(name, times).times_below(times_max), figure(&format!("{name}, CPU"), "ms", cpu_ms)])
}

fn medians(name: &str, times_ms: [Vec<f64>; 2]) -> AgedFigure {
    figure(name, "ms", times_ms.map(|times| median(times).unwrap_or(f64::NAN)))
}
