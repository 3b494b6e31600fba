//! The whole scenario, from signing up to the record.

use std::net::Ipv4Addr;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use anyhow::{Context, ensure};
use parking_lot::Mutex;
use rustix::process::{Resource, getrlimit};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::json;

use super::host::host;
use super::plan::LiveStreamArgs;
use super::report::findings;
use super::shared_state::{HOST, PATIENCE, StreamRooms, StreamState};
use super::watcher::watchers;
use super::writers::writers;
use crate::accounts::patiently;
use crate::client::{ClientConnection, NodeUrls, Pushes};
use crate::scenario::{Aside, Crowd, Record, Setting};

/// The messages that the room has when the crowd arrives: one full page.
const EARLIER_MESSAGES: usize = 50;
/// Open files for all but the WebSockets of watchers and normal rooms.
const OTHER_FILES: usize = 300;
const FIRST_LOOPBACK_ADDRESS: Ipv4Addr = Ipv4Addr::new(127, 254, 0, 1);

#[derive(Deserialize)]
struct WatchLinkCode {
    code: String,
}

/// Runs it.
pub async fn run(args: &LiveStreamArgs, setting: &Setting) -> anyhow::Result<Record> {
    let all_nodes = setting.nodes.clone();
    let setting = &Setting { nodes: lasting_nodes(args, setting)?, ..setting.clone() };
    // People are numbered in this order: members, joiners, normal rooms, watchers.
    let members = args.senders().max(1);
    let joiners = members..members + args.joiners();
    let neighbours = args.beside.neighbours(setting, joiners.end, args.busy());
    check_open_files(args.watchers + neighbours.people() + OTHER_FILES)?;
    let first_watcher = joiners.end + neighbours.people();
    let people = setting.gather(first_watcher + if args.with_accounts { args.watchers } else { 0 }).await?;
    let rooms = make_rooms(args, setting, &people, members).await.context("cannot prepare the live room")?;
    let tokens: Vec<String> = if args.with_accounts {
        people.sessions.iter().skip(first_watcher).map(|session| session.token.clone()).collect()
    } else {
        vec![rooms.code.clone(); args.watchers]
    };

    let epoch = Instant::now();
    let aside = Aside::start()?;
    let mut parts = Vec::new();
    if neighbours.people() > 0 {
        parts = neighbours.parts_on(&aside, &people, &setting.nodes, epoch).await?;
    }
    let state = Arc::new(StreamState {
        args: args.clone(),
        setting: setting.clone(),
        first_address: args.from.or_else(|| loopback_source(&all_nodes)),
        all_nodes,
        people,
        rooms,
        epoch,
        told_counts: (0..args.watchers).map(|_| AtomicUsize::new(0)).collect(),
        writers: AtomicUsize::new(0),
        messages: OnceLock::new(),
        watched: Mutex::default(),
        hosted: Mutex::default(),
    });
    parts.extend(writers(&state, &aside, joiners));
    parts.extend(watchers(&state, &tokens));
    parts.push(host(&state));
    let played = setting.play("live_stream", parts, args.beside.time_limit(args.busy(), args.drain)).await?;
    Ok(setting.record("live_stream", findings(&state, &played)))
}

/// The nodes that are not killed.
fn lasting_nodes(args: &LiveStreamArgs, setting: &Setting) -> anyhow::Result<NodeUrls> {
    let Some(after) = args.kill_after else { return Ok(setting.nodes.clone()) };
    ensure!(setting.data_folders.len() >= 3, "--kill-after needs --own-nodes 3 or more");
    ensure!(after < args.writing(), "--kill-after must be below {:?}, when the messages end", args.writing());
    let urls: Vec<&str> = setting.nodes.iter().take(setting.nodes.len() - 1).collect();
    Ok(urls.join(",").parse()?)
}

fn check_open_files(needed: usize) -> anyhow::Result<()> {
    let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    ensure!(
        needed as u64 <= limit,
        "this size needs {needed} open files, but the limit is {limit}; raise `ulimit -n`, or lower --watchers"
    );
    Ok(())
}

/// On Linux every address of 127.0.0.0/8 is the machine's own.
fn loopback_source(nodes: &NodeUrls) -> Option<Ipv4Addr> {
    let url = reqwest::Url::parse(nodes.first()).ok()?;
    let host = url.host_str()?;
    let is_loopback = host == "localhost" || host.parse::<Ipv4Addr>().is_ok_and(|host| host.is_loopback());
    is_loopback.then_some(FIRST_LOOPBACK_ADDRESS)
}

async fn make_rooms(
    args: &LiveStreamArgs,
    setting: &Setting,
    people: &Crowd,
    members: usize,
) -> anyhow::Result<StreamRooms> {
    let unwatched = people.hall(&format!("{} unwatched", setting.run_id), [HOST]).await?.room;
    let hall = people.hall(&format!("{} live", setting.run_id), 0..members).await?;
    let (url, token, limit) = (setting.nodes.home(HOST), &people.session(HOST)?.token, setting.limit);
    let (connection, ..) = ClientConnection::connect(url, token, Pushes::Ignored, limit).await?;
    let settings = json!({ "room": hall.room, "features": { "preview": true }, "signals": ["heart"] });
    patiently(PATIENCE, || connection.call::<IgnoredAny>("set_room", &settings, limit)).await?;
    let wanted = json!({ "room": hall.room, "signals": true });
    let link =
        patiently(PATIENCE, || connection.call::<WatchLinkCode>("create_watch_link", &wanted, limit)).await?;
    people.fill(setting, HOST, &hall, (EARLIER_MESSAGES, args.text_bytes)).await?;
    Ok(StreamRooms { live: hall.room, code: link.code, unwatched })
}
