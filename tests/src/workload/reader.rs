//! A reader of the workload: listens to all rooms, reads what it missed after each reconnect, and moves its read
//! markers.

use std::future::Future;
use std::pin::Pin;
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use madang_loadtest::client::{
    AwaitedReply, ClientConnection, ClientError, ClientEvent, ClientPage, PAGE_MAX, PushFeed, ServerPush,
};
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::{Interval, MissedTickBehavior};

use super::WorkloadClient;
use super::phase::WorkloadStage;
use super::recorder::{COMMAND_LIMIT, Recorder};
use crate::record::{Ears, Moment, RoomIndex, Seen, Told};

/// How long a node that cannot ask the leaders is left alone.
const STALE_AGAIN_AFTER: Duration = Duration::from_millis(100);
/// After so many events a reader moves its marker.
const MARK_EVERY: u64 = 10;
/// How often a reader makes sure that its node is still there: a frozen one closes nothing.
const PROBE_EVERY: Duration = Duration::from_secs(1);

/// Somebody who listens.
pub(super) struct WorkloadReader {
    recorder: Recorder,
    rooms: Vec<String>,
    /// The newest seq that it has, by room.
    known: Vec<u64>,
    heard: u64,
    probe: Interval,
    probed: usize,
    stage: watch::Receiver<WorkloadStage>,
}

/// An answer that holds the reader's own marker in a room.
struct ReaderAnswer {
    room: usize,
    begin: Moment,
    result: Result<(Value, Instant), ClientError>,
}

type ReaderAnswers = FuturesUnordered<Pin<Box<dyn Future<Output = ReaderAnswer> + Send>>>;

impl WorkloadReader {
    pub(super) fn new(recorder: Recorder, rooms: Vec<String>, stage: watch::Receiver<WorkloadStage>) -> Self {
        let mut probe = tokio::time::interval(PROBE_EVERY);
        probe.set_missed_tick_behavior(MissedTickBehavior::Skip);
        Self { recorder, known: vec![0; rooms.len()], rooms, heard: 0, probe, probed: 0, stage }
    }

    /// Listens until everything was heard, or it is too late for that.
    pub(super) async fn run(mut self) -> WorkloadClient {
        while !self.is_done() {
            if let Some((connection, feed)) = self.recorder.connect(Ears::Open).await
                && let Err(error) = self.listen(connection, feed).await
            {
                self.recorder.judge(&error);
                self.recorder.leave(error.to_string()).await;
            }
        }
        let unheard = self.unheard();
        let (record, mut complaints) = self.recorder.into_record();
        complaints.extend(unheard);
        WorkloadClient { record, unanswered: Vec::new(), complaints }
    }

    /// What it should have heard and did not, whether connected or not.
    fn unheard(&self) -> Vec<String> {
        let WorkloadStage::Hearing { seqs, .. } = &*self.stage.borrow() else { return Vec::new() };
        let rooms = self.rooms.iter().zip(self.known.iter().zip(seqs));
        let behind = rooms.filter(|(_, (known, seq))| known < seq);
        let sentence = |(room, (known, seq)): (&String, (&u64, &u64))| {
            format!(
                "{} by way of {} has room {room} up to seq {known} only; seq {seq} was acknowledged",
                self.recorder.person.user,
                self.recorder.node()
            )
        };
        behind.map(sentence).collect()
    }

    fn is_done(&self) -> bool {
        match &*self.stage.borrow() {
            WorkloadStage::Hearing { seqs, .. }
                if self.known.iter().zip(seqs).all(|(known, seq)| known >= seq) =>
            {
                true
            }
            WorkloadStage::Hearing { until, .. } => Instant::now() >= *until,
            WorkloadStage::Talking | WorkloadStage::Settling { .. } => false,
        }
    }

    /// One connection's worth.
    ///
    /// Errors: why it came to an end before all was heard.
    async fn listen(&mut self, connection: ClientConnection, mut feed: PushFeed) -> Result<(), ClientError> {
        for room in 0..self.rooms.len() {
            self.read_up(&connection, room).await?;
        }
        self.recorder.is_served();
        // Listening goes on while an answer is on its way: a slow answer is no reason to be behind.
        let mut answers = ReaderAnswers::new();
        while !self.is_done() {
            tokio::select! {
                push = feed.next() => match push {
                    Some((at, ServerPush::Event(event))) => {
                        if let Some(room) = self.hear(at, &event) && answers.is_empty() {
                            let fields = json!({ "room": event.room, "seq": event.seq });
                            self.ask(&connection, "mark_read", fields, room, &mut answers).await?;
                        }
                    }
                    Some(_) => {}
                    None => return Err(ClientError::Disconnected(connection.wait_closed().await)),
                },
                Some(answer) = answers.next() => self.take(answer)?,
                _ = self.probe.tick(), if answers.is_empty() => {
                    let room = self.probed % self.rooms.len();
                    self.probed += 1;
                    let fields = json!({ "room": self.rooms[room] });
                    self.ask(&connection, "room", fields, room, &mut answers).await?;
                }
                _ = self.stage.changed() => {}
            }
        }
        Ok(())
    }

    /// Reads what it missed in a room.
    async fn read_up(&mut self, connection: &ClientConnection, room: usize) -> Result<(), ClientError> {
        loop {
            let (begin, page) = (self.recorder.clock.now(), ClientPage::After(self.known[room]));
            let found = connection.history(&self.rooms[room], page, PAGE_MAX, COMMAND_LIMIT).await?;
            let events: Vec<Seen> = found.events.iter().map(Seen::from).collect();
            if found.stale {
                let told = Told::PagedStale { room: RoomIndex(room), events };
                self.recorder.note(begin, self.recorder.clock.now(), told);
                tokio::time::sleep(STALE_AGAIN_AFTER).await;
                continue;
            }
            if let Some(last) = events.last() {
                self.known[room] = last.seq.max(self.known[room]);
            }
            let more = found.more;
            let told = Told::Paged { room: RoomIndex(room), page, events, more };
            self.recorder.note(begin, self.recorder.clock.now(), told);
            if !more {
                return Ok(());
            }
        }
    }

    /// Notes an event down. Answers its room when it is time to move the marker there.
    fn hear(&mut self, at: Instant, event: &ClientEvent) -> Option<usize> {
        let room = self.rooms.iter().position(|room| *room == event.room)?;
        let at = self.recorder.clock.at(at);
        self.recorder.note(at, at, Told::Heard { room: RoomIndex(room), event: Seen::from(event) });
        self.known[room] = event.seq.max(self.known[room]);
        self.heard += 1;
        self.heard.is_multiple_of(MARK_EVERY).then_some(room)
    }

    /// Asks something whose answer holds its own marker in a room.
    async fn ask(
        &self,
        connection: &ClientConnection,
        operation: &str,
        fields: Value,
        room: usize,
        answers: &mut ReaderAnswers,
    ) -> Result<(), ClientError> {
        let begin = self.recorder.clock.now();
        let reply = connection.begin(operation, &fields).await?;
        answers.push(Box::pin(answered(room, begin, reply)));
        Ok(())
    }

    fn take(&mut self, answer: ReaderAnswer) -> Result<(), ClientError> {
        let (found, at) = answer.result?;
        if found.get("stale").and_then(Value::as_bool) == Some(true) {
            // It says itself that it may be old.
            return Ok(());
        }
        let read_seq = found.get("read_seq").or_else(|| found.pointer("/my/read_seq"));
        let read_seq = read_seq.and_then(Value::as_u64).ok_or_else(|| {
            ClientError::Protocol(format!("a member has no read marker in {}", self.rooms[answer.room]))
        })?;
        let told = Told::Marker { room: RoomIndex(answer.room), read_seq };
        self.recorder.note(answer.begin, self.recorder.clock.at(at), told);
        Ok(())
    }
}

async fn answered(room: usize, begin: Moment, reply: AwaitedReply) -> ReaderAnswer {
    ReaderAnswer { room, begin, result: reply.wait_timed(COMMAND_LIMIT).await }
}
