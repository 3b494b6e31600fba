//! A few users who send all the time, each in a room alone: their acks tell what others notice of a drill. They have a
//! thread of their own, so that the drill's other users in this process do not delay them.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::client::{ClientConnection, HttpClient, NodeUrls, Pushes, SendMessage};
use crate::latency::{Latencies, LatencySummary};
use crate::scenario::{Aside, Crowd, join_room};

pub(super) const TALKERS: usize = 20;
pub(super) const TALK_EVERY: Duration = Duration::from_millis(200);
/// How long signing up, and an ack, may take.
const PATIENCE: Duration = Duration::from_secs(30);
/// Sign-ups at a time.
const AT_ONCE: usize = 8;
pub(super) const TEXT: &str = "Is anybody else having trouble today?";

/// One message.
#[derive(Debug, Clone, Copy)]
struct Said {
    due: Instant,
    took: Duration,
    is_refused: bool,
}

/// What one of them said.
struct Monologue {
    room: String,
    last_seq: u64,
    said: Vec<Said>,
}

/// What they leave.
#[derive(Debug, Default)]
pub(super) struct Talked {
    /// How long acks took, for each span of time that was asked for.
    pub(super) acks: Vec<LatencySummary>,
    /// The messages that were refused with `overloaded`, for each span.
    pub(super) refused: Vec<u64>,
    /// The same at any time, also outside the spans.
    refused_in_all: usize,
    /// Where the log of each of their rooms ends.
    pub(super) ends: BTreeMap<String, u64>,
}

/// People who talk. Dropping it ends them.
#[derive(Debug)]
pub(super) struct Talkers {
    hush: watch::Sender<bool>,
    running: JoinSet<anyhow::Result<Monologue>>,
}

impl Talkers {
    /// They begin to send, each in a room with one group of `listeners`, which are given by their tokens.
    pub(super) async fn begin(
        nodes: &NodeUrls,
        run_id: &str,
        listeners: &[&[String]],
    ) -> anyhow::Result<Self> {
        Self::begin_some(TALKERS, nodes, run_id, listeners).await
    }

    /// The same with another number of them.
    pub(super) async fn begin_some(
        talkers: usize,
        nodes: &NodeUrls,
        run_id: &str,
        listeners: &[&[String]],
    ) -> anyhow::Result<Self> {
        let http = HttpClient::among(nodes, PATIENCE)?;
        let crowd = Crowd::gather(http.clone(), &format!("{run_id}-t"), talkers, AT_ONCE).await?;
        let (hush, hushed) = watch::channel(false);
        let (mut running, begun, aside) = (JoinSet::new(), Instant::now(), Aside::start()?);
        for (number, session) in crowd.sessions.iter().enumerate() {
            let room = crowd.hall(&format!("{run_id} talk {number}"), [number]).await?.room;
            for token in listeners.get(number).copied().unwrap_or_default() {
                join_room(&http.numbered(number).with_token(token), &room).await?;
            }
            let (url, token, hushed) = (nodes.home(number).to_owned(), session.token.clone(), hushed.clone());
            let first = begun + TALK_EVERY.mul_f64(number as f64 / talkers as f64);
            running.spawn(aside.clone().live(async move {
                let (connection, ..) =
                    ClientConnection::connect(&url, &token, Pushes::Ignored, PATIENCE).await?;
                talk(connection, room, first, hushed).await
            }));
        }
        Ok(Self { hush, running })
    }

    /// They end; how long acks took of what was due in each of these spans of time. Errors: also if one was refused.
    pub(super) async fn end(self, spans: &[(Instant, Instant)]) -> anyhow::Result<Talked> {
        let talked = self.end_with_refusals(spans).await?;
        let refused = talked.refused_in_all;
        ensure!(refused == 0, "{refused} messages of the talkers were refused with `overloaded`");
        Ok(talked)
    }

    /// The same for a drill in which refusals are a figure.
    pub(super) async fn end_with_refusals(mut self, spans: &[(Instant, Instant)]) -> anyhow::Result<Talked> {
        self.hush.send_replace(true);
        let (mut ends, mut all) = (BTreeMap::new(), Vec::new());
        while let Some(talk) = self.running.join_next().await {
            let Monologue { room, last_seq, said } = talk.context("a talker")??;
            ends.insert(room, last_seq);
            all.extend(said);
        }
        let refused_in_all = all.iter().filter(|said| said.is_refused).count();
        let mut talked = Talked { ends, refused_in_all, ..Talked::default() };
        for (from, to) in spans {
            let (mut acks, mut refused) = (Latencies::default(), 0);
            for said in all.iter().filter(|said| (*from..*to).contains(&said.due)) {
                match said.is_refused {
                    true => refused += 1,
                    false => acks.record(said.took),
                }
            }
            talked.acks.push(acks.summary());
            talked.refused.push(refused);
        }
        Ok(talked)
    }
}

/// Says something whenever it is due, and waits for the ack. What is late because of a late ack counts from when
/// it was due.
async fn talk(
    connection: ClientConnection,
    room: String,
    first: Instant,
    hushed: watch::Receiver<bool>,
) -> anyhow::Result<Monologue> {
    let (mut said, mut due, mut last_seq) = (Vec::new(), first, 0);
    while !*hushed.borrow() {
        tokio::time::sleep_until(due.into()).await;
        let cid = said.len().to_string();
        let message = SendMessage { room: &room, cid: &cid, text: TEXT, after: None };
        let sent = connection.send(message, PATIENCE).await;
        let is_refused = sent.as_ref().is_err_and(|error| error.is("overloaded"));
        if !is_refused {
            last_seq = sent.context("a talker's message")?.seq;
        }
        said.push(Said { due, took: due.elapsed(), is_refused });
        due += TALK_EVERY;
    }
    Ok(Monologue { room, last_seq, said })
}
