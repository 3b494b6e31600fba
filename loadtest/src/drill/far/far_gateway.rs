//! The cases in which one slow line leads from a gateway to three nodes.

use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use futures_util::future::{join_all, try_join_all};
use futures_util::{StreamExt, TryStreamExt};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::conversation::{TalkingPeople, longest_s};
use super::findings::{FarReport, median};
use super::relayed_cluster::{RelayedCluster, TOGETHER};
use super::{BYTES_TIMES_MAX, FarArgs, LIMIT};
use crate::accounts::patiently;
use crate::client::{ClientConnection, HttpClient, NodeUrls, Pushes, UploadStep};
use crate::drill::DrillSetting;
use crate::drill::gateways::{ORDERED_AT_ONCE, wait_until_seen};
use crate::drill::holder_process::HolderGroup;
use crate::drill::setting::QUICK_SETUP;
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::scenario::Crowd;

const TIMES_WITH_IDLE_MAX: f64 = 1.3;
const SHARE_OF_RATE_MIN: f64 = 0.7;
const CUT: Duration = Duration::from_secs(2);
/// People talk for so long after a fault, which is longer than a lease.
const AFTER_FAULT: Duration = Duration::from_secs(3);
/// Requests of the set-up at a time, so that many share a raft entry.
const REQUESTS_AT_ONCE: usize = 64;
/// Each waits for two round trips.
const CONNECTS_AT_ONCE: usize = 256;

#[derive(Debug, Clone, Copy)]
enum GatewayFault {
    LeaderRestarts,
    LineIsCut,
}

const FAULTS: [(GatewayFault, &str); 2] = [
    (GatewayFault::LeaderRestarts, "a restart of the leader"),
    (GatewayFault::LineIsCut, "2 s without the line"),
];

/// The same cluster meets each fault before the idle users connect, and after.
pub(super) async fn idle_users(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    // The writes that follow the connects must be over before the faults.
    let settings = [QUICK_SETUP.as_slice(), &[("MADANG_SESSION__SEEN_AFTER_MS", "1000")]].concat();
    let mut nodes = RelayedCluster::prepare(TOGETHER, args.slow_line(args.far), setting, &settings)?;
    // Alone, a node needs a fraction of the CPU time for each sign-up.
    nodes.start_first(1).await?;
    eprintln!("{} people sign up, and each two open a direct room", args.idle);
    let http = HttpClient::new(&nodes.url(0)?, LIMIT)?;
    let crowd = Crowd::gather(http, &setting.run_id, args.idle, REQUESTS_AT_ONCE).await?;
    let rooms = futures_util::stream::iter(0..args.idle / 2).map(|pair| crowd.direct(2 * pair, 2 * pair + 1));
    rooms.buffer_unordered(REQUESTS_AT_ONCE).try_collect::<Vec<_>>().await?;
    let tokens = crowd.into_tokens();
    let people = TalkingPeople::gather(&nodes.url(0)?, &setting.run_id, 2).await?;
    nodes.join(1..3).await?;
    let gateway = nodes.cluster.start_gateway().await?;
    let at = NodeUrls::one(&gateway.url());
    let alone = longest_deliveries(args, &mut nodes, &people, &at).await?;

    eprintln!("they connect");
    let mut holders = HolderGroup::start(&at, CONNECTS_AT_ONCE)?;
    for some in tokens.chunks(ORDERED_AT_ONCE) {
        report.wrong.add_complaints(&holders.open(HeldKind::WebSocket, some).await?.complaints);
    }
    wait_until_seen(&nodes.cluster.nodes(3)?.iter().chain(at.iter()).collect::<Vec<_>>()).await?;
    let crowded = longest_deliveries(args, &mut nodes, &people, &at).await?;
    for (((_, what), alone), crowded) in FAULTS.into_iter().zip(alone).zip(crowded) {
        report.add_row(what, &[("longest delivery", alone, "s"), ("with idle users", crowded, "s")]);
        let what = format!("the cost of {what} with {} idle users", args.idle);
        report.goals.push(Goal::below(&what, TIMES_WITH_IDLE_MAX, crowded / alone, "times that without"));
    }
    // They do not come back, so later turns would be measured without them.
    report.wrong.add_complaints(&holders.complaints());
    Ok(())
}

/// For each of [`FAULTS`] the median of its turns, in seconds.
async fn longest_deliveries(
    args: &FarArgs,
    nodes: &mut RelayedCluster,
    people: &TalkingPeople,
    at: &NodeUrls,
) -> anyhow::Result<Vec<f64>> {
    let mut medians = Vec::new();
    for (fault, what) in FAULTS {
        let mut turns = Vec::new();
        for _ in 0..args.turns {
            let trouble = async {
                match fault {
                    GatewayFault::LeaderRestarts => nodes.restart(nodes.leader().await?).await?,
                    GatewayFault::LineIsCut => {
                        nodes.relays.cut_for(CUT);
                        sleep(CUT).await;
                    }
                }
                sleep(AFTER_FAULT).await;
                Ok(())
            };
            turns.push(longest_s(&people.talk((at, at), trouble).await?.0.deliveries));
        }
        eprintln!("{what}: {turns:.2?} s");
        medians.extend(median(turns));
    }
    Ok(medians)
}

/// Members at the gateway open a file that was uploaded at a node. Then one of them uploads files at the gateway.
pub(super) async fn files(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let mut nodes = RelayedCluster::prepare(TOGETHER, args.slow_line(args.far), setting, &QUICK_SETUP)?;
    nodes.start_first(3).await?;
    let http = HttpClient::new(&nodes.url(0)?, LIMIT)?;
    let crowd = Crowd::gather(http, &setting.run_id, args.readers, REQUESTS_AT_ONCE).await?;
    let room = &crowd.hall("files", 0..args.readers).await?.room;
    let gateway = nodes.cluster.start_gateway().await?;
    let (url, tokens) = (gateway.url(), || crowd.sessions.iter().map(|session| session.token.as_str()));
    let _connected =
        try_join_all(tokens().map(|token| ClientConnection::connect(&url, token, Pushes::Ignored, LIMIT)))
            .await?;
    let (far, bytes) = (&HttpClient::new(&url, LIMIT)?, &noise(args.bytes));
    let file = &send_file(&crowd.http(0)?, room, bytes).await?;

    let what = format!("{} readers of a new file", args.readers);
    let reading = async {
        let read = |token| async move {
            far.with_token(token).download(room, file).await.map(|read| read == *bytes)
        };
        for is_same in join_all(tokens().map(read)).await {
            ensure!(is_same?, "a reader has received other bytes");
        }
        Ok(())
    };
    let share = transfer(&what, args.bytes, &nodes, reading, report).await?;
    report.goals.push(Goal::above(&what, SHARE_OF_RATE_MIN, share, "of the line's rate"));

    let (uploader, first, second) =
        (far.with_token(&crowd.session(0)?.token), noise(args.bytes), noise(args.bytes));
    let whole = async { Ok(uploader.upload(room, "noise.bin", first).await.map(drop)?) };
    transfer("an upload in one request", args.bytes, &nodes, whole, report).await?;
    let resumable = async {
        let path = uploader.begin_upload(room, args.bytes as u64).await?;
        match uploader.upload_part(&path, 0, second).await? {
            UploadStep::Done(_) => Ok(()),
            UploadStep::At(offset) => bail!("an upload has stopped after {offset} bytes"),
        }
    };
    transfer("a resumable upload", args.bytes, &nodes, resumable, report).await.map(drop)
}

/// Measures `work`, for which so many bytes have to cross once. Returns its share of the line's rate.
async fn transfer(
    what: &str,
    bytes: usize,
    nodes: &RelayedCluster,
    work: impl Future<Output = anyhow::Result<()>>,
    report: &mut FarReport,
) -> anyhow::Result<f64> {
    nodes.relays.take_bytes();
    let began = Instant::now();
    work.await?;
    let (took, line_time) = (began.elapsed(), nodes.shape.time_for(bytes));
    // Copies that are made after the response count too.
    sleep(line_time).await;
    let (share, crossed) = (line_time.div_duration_f64(took), nodes.relays.take_bytes().times(bytes));
    report.add_row(
        what,
        &[("took", took.as_secs_f64(), "s"), ("share of the rate", share, ""), ("bytes", crossed, "times")],
    );
    report.goals.push(Goal::below(
        &format!("the bytes for {what}"),
        BYTES_TIMES_MAX,
        crossed,
        "times the file's",
    ));
    Ok(share)
}

/// Uploads a file, sends it to the room, and returns its id.
pub(super) async fn send_file(sender: &HttpClient, room: &str, bytes: &[u8]) -> anyhow::Result<String> {
    let file = patiently(LIMIT, || sender.upload(room, "noise.bin", bytes.to_vec())).await?.file;
    let path = format!("/v1/rooms/{room}/messages");
    let message = json!({ "cid": "file", "text": "a file", "content": { "type": "file", "file": file } });
    patiently(LIMIT, || sender.request::<Value>(Method::POST, &path, &Value::Null, Some(&message))).await?;
    Ok(file)
}

pub(super) fn noise(bytes: usize) -> Vec<u8> {
    let mut noise = vec![0_u8; bytes];
    rand::fill(noise.as_mut_slice());
    noise
}
