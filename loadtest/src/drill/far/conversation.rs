//! People who talk while something goes wrong. Each speaks to the next one in a room of their own, waits until that one
//! has received the message, and pauses. They retry and reconnect at once, so the times are the cluster's.

use std::convert::Infallible;
use std::time::{Duration, Instant};

use anyhow::Context;
use futures_util::future::try_join_all;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::LIMIT;
use crate::client::{
    Backoff, ClientResume, HttpClient, NewConnection, NodeUrls, Pushes, ReconnectingClient, RetryPolicy,
    SendAck, SendMessage, ServerPush,
};
use crate::latency::Latencies;
use crate::scenario::Crowd;
use crate::words::push_word;

const MESSAGE_BYTES: usize = 200;
/// A message that takes longer has failed, and counts with this time.
const GIVE_UP_AFTER: Duration = Duration::from_secs(30);
const PAUSE_MAX: Duration = Duration::from_millis(200);
const RETRY_WITHIN: Duration = Duration::from_millis(100);
const PUSHES: Pushes = Pushes::Places { max: 4_096 };

/// The people and their rooms. They are connected only while they talk.
pub(super) struct TalkingPeople {
    crowd: Crowd,
    rooms: Vec<String>,
}

/// Times count from a message's first attempt.
#[derive(Debug, Default)]
pub(super) struct TalkTimes {
    pub(super) acks: Latencies,
    pub(super) deliveries: Latencies,
    /// Messages whose first attempt failed, or that did not arrive.
    pub(super) failed: u64,
}

struct TalkingPair {
    room: String,
    speaker: ReconnectingClient,
    listener: ReconnectingClient,
    /// The newest seq that the listener knows of.
    received: watch::Sender<u64>,
}

impl TalkingPeople {
    pub(super) async fn gather(url: &str, run_id: &str, people: usize) -> anyhow::Result<Self> {
        let crowd =
            Crowd::gather(HttpClient::new(url, LIMIT)?, &format!("{run_id}-c"), people, people).await?;
        let pairs = (0..people).map(|speaker| [speaker, (speaker + 1) % people]).collect();
        let rooms = crowd.halls(run_id, pairs).await?.into_iter().map(|hall| hall.room).collect();
        Ok(Self { crowd, rooms })
    }

    /// Connects all, and lets them talk until `meanwhile` is done. Each then finishes the message that is under way.
    pub(super) async fn talk<T>(
        &self,
        (speak_at, listen_at): (&NodeUrls, &NodeUrls),
        meanwhile: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<(TalkTimes, T)> {
        let connecting = self.rooms.iter().enumerate().map(|(number, room)| async move {
            let next = (number + 1) % self.rooms.len();
            let speaker = eager_client(speak_at.home(number), &self.crowd.session(number)?.token);
            let listener = eager_client(listen_at.home(next), &self.crowd.session(next)?.token);
            let deadline = Instant::now() + LIMIT;
            speaker.connection(deadline).await?;
            let listening = listener.retry(deadline, || listener.connect(PUSHES)).await?;
            let received = watch::Sender::new(0);
            anyhow::Ok((TalkingPair { room: room.clone(), speaker, listener, received }, listening))
        });
        let ((hush, hushed), mut running) = (watch::channel(false), JoinSet::new());
        for (pair, listening) in try_join_all(connecting).await? {
            let hushed = hushed.clone();
            running.spawn(async move {
                tokio::select! {
                    times = pair.speak(hushed) => times,
                    ended = pair.listen(listening) => ended.map(|never| match never {}),
                }
            });
        }
        let done = meanwhile.await?;
        hush.send_replace(true);
        let mut all = TalkTimes::default();
        while let Some(times) = running.join_next().await {
            let times = times?.context("one of those who talk")?;
            all.acks.merge(&times.acks);
            all.deliveries.merge(&times.deliveries);
            all.failed += times.failed;
        }
        Ok((all, done))
    }
}

impl TalkingPair {
    async fn speak(&self, hushed: watch::Receiver<bool>) -> anyhow::Result<TalkTimes> {
        let (mut times, mut received) = (TalkTimes::default(), self.received.subscribe());
        loop {
            sleep(PAUSE_MAX.mul_f64(rand::random())).await;
            let (text, began) = (text_of(MESSAGE_BYTES), Instant::now());
            let acked = send_text(&self.speaker, &self.room, &text).await?;
            times.acks.record(began.elapsed());
            let mut has_failed = true;
            if let Some((seq, attempts)) = acked {
                let left = GIVE_UP_AFTER.saturating_sub(began.elapsed());
                has_failed =
                    timeout(left, received.wait_for(|newest| *newest >= seq)).await.is_err() || attempts > 1;
            }
            times.deliveries.record(began.elapsed());
            times.failed += u64::from(has_failed);
            if *hushed.borrow() {
                return Ok(times);
            }
        }
    }

    async fn listen(&self, (mut connection, mut feed, _): NewConnection) -> anyhow::Result<Infallible> {
        loop {
            while let Some((_, push)) = feed.next().await {
                self.received.send_replace(match push {
                    ServerPush::Events { room, seqs } if room == self.room => *seqs.end(),
                    ServerPush::Head { room, last_seq } if room == self.room => last_seq,
                    _ => continue,
                });
            }
            self.listener.keep_cursor(&connection);
            let resume = || async {
                let (connection, feed, welcome) = self.listener.connect(PUSHES).await?;
                if welcome.resume != Some(ClientResume::Ok) {
                    self.received.send_replace(connection.room(&self.room, LIMIT).await?.last_seq);
                }
                Ok((connection, feed))
            };
            (connection, feed) = self.listener.retry(self.listener.policy.deadline(), resume).await?;
        }
    }
}

/// A client that retries almost at once.
pub(super) fn eager_client(url: &str, token: &str) -> ReconnectingClient {
    let backoff = Backoff { base: RETRY_WITHIN, cap: RETRY_WITHIN };
    ReconnectingClient::new(
        &NodeUrls::one(url),
        0,
        token,
        RetryPolicy { backoff, ..RetryPolicy::patient(LIMIT) },
    )
}

/// Returns the message's seq and how many attempts it took, or `None` after [`GIVE_UP_AFTER`].
pub(super) async fn send_text(
    client: &ReconnectingClient,
    room: &str,
    text: &str,
) -> anyhow::Result<Option<(u64, u32)>> {
    let cid = rand::random::<u64>().to_string();
    let message = SendMessage { room, cid: &cid, text, after: None };
    let Ok((ack, attempts)) = timeout(GIVE_UP_AFTER, client.call::<SendAck>("send", &message)).await else {
        return Ok(None);
    };
    Ok(Some((ack?.seq, attempts)))
}

/// Made-up words.
pub(super) fn text_of(bytes: usize) -> String {
    let mut text = Vec::new();
    while text.len() < bytes {
        push_word(&mut text, rand::random());
    }
    text.truncate(bytes);
    String::from_utf8_lossy(&text).into_owned()
}

pub(super) fn longest_s(times: &Latencies) -> f64 {
    times.summary().max_us as f64 / 1e6
}
