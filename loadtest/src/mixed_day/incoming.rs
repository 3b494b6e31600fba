//! Receives for one person: keeps several rooms up to date, also after lost connections.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::watch;

use crate::chat::Payload;
use crate::client::{
    ClientConnection, ClientError, ClientEvent, ClientEventKind, ClientPage, Follower, PAGE_MAX, PushFeed,
    PushedEvent, Pushes, ReconnectingClient, ServerPush,
};
use crate::scenario::{Hall, PartReporter};

/// What others said, from when it was due.
pub(super) const HEAR: &str = "hear";
/// Connections that were lost, for whatever reason.
pub(super) const LOST: &str = "connections lost";
/// Events that were taken.
pub(super) const TAKEN: &str = "events";
/// Pages read to fill holes.
pub(super) const FILLED: &str = "pages to fill holes";
/// Pushes that may wait.
const FEED_MAX: usize = 50_000;

/// Where each room's log ends, once nobody says anything more.
pub(super) type Ends = Arc<HashMap<String, u64>>;

/// The connection as it is now; those who do something take it from here.
pub(super) type LiveConnection = watch::Sender<Option<Arc<ClientConnection>>>;

/// The mail of one person.
pub(super) struct Mail {
    /// Number of the person.
    pub(super) user: usize,
    pub(super) client: ReconnectingClient,
    pub(super) rooms: Vec<Hall>,
    pub(super) line: LiveConnection,
    /// The newest message of others in each room.
    pub(super) newest: Mutex<HashMap<String, u64>>,
    pub(super) epoch: Instant,
    pub(super) limit: Duration,
}

impl Mail {
    /// The last message somebody else said there.
    pub(super) fn newest(&self, room: &str) -> Option<u64> {
        self.newest.lock().unwrap_or_else(PoisonError::into_inner).get(room).copied()
    }

    /// One attempt to connect.
    pub(super) async fn open(&self) -> Result<PushFeed, ClientError> {
        let (connection, feed, _) = self.client.connect(Pushes::Kept { max: FEED_MAX }).await?;
        self.line.send_replace(Some(Arc::new(connection)));
        Ok(feed)
    }

    /// Begins where the rooms' logs end now, as somebody does who comes in later.
    pub(super) async fn skip_the_past(&mut self) -> Result<(), ClientError> {
        let current = self.line.borrow().clone();
        let Some(connection) = current else { return Ok(()) };
        for hall in &mut self.rooms {
            let room = connection.room(&hall.room, self.limit).await?;
            hall.last_seq = room.last_seq;
            let newest = self.newest.get_mut().unwrap_or_else(PoisonError::into_inner);
            newest.extend(room.last.map(|message| (room.room, message.seq)));
        }
        Ok(())
    }

    /// Listens until `ends` is told and everything up to there was taken.
    pub(super) async fn listen(
        &self,
        mut feed: PushFeed,
        tell: &PartReporter,
        ends: &mut watch::Receiver<Option<Ends>>,
    ) -> anyhow::Result<()> {
        let mut follower = Follower::default();
        for hall in &self.rooms {
            follower.begin(&hall.room, hall.last_seq);
        }
        loop {
            let known = ends.borrow_and_update().clone();
            if let Some(known) = &known {
                for hall in &self.rooms {
                    follower.head(&hall.room, known.get(&hall.room).copied().unwrap_or(0));
                }
            }
            let filled = self.fill(&mut follower, tell).await;
            if filled.is_ok() && known.is_some() {
                return Ok(());
            }
            let listened = match filled {
                Ok(()) => self.hear(&mut feed, &mut follower, tell, ends).await,
                Err(error) => Err(error),
            };
            match listened {
                Ok(()) => {}
                Err(error) if error.is_temporary() || matches!(error, ClientError::Disconnected(_)) => {
                    feed = self.come_back(feed, &mut follower, tell).await?;
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Takes what is pushed until something is missing or the ends are told.
    async fn hear(
        &self,
        feed: &mut PushFeed,
        follower: &mut Follower,
        tell: &PartReporter,
        ends: &mut watch::Receiver<Option<Ends>>,
    ) -> Result<(), ClientError> {
        loop {
            let push = tokio::select! {
                push = feed.next() => push,
                // A conductor that has gone has told all it knows.
                _ = ends.changed() => return Ok(()),
            };
            let Some((_, push)) = push else {
                let lost = "the connection ended".to_owned();
                return Err(ClientError::Disconnected(crate::client::CloseReason {
                    code: None,
                    reason: lost,
                }));
            };
            if self.take(push, follower, tell) == PushedEvent::Beyond {
                return Ok(());
            }
        }
    }

    /// Takes one push; [`PushedEvent::Beyond`] says that something is to be read.
    fn take(&self, push: ServerPush, follower: &mut Follower, tell: &PartReporter) -> PushedEvent {
        match push {
            ServerPush::Event(event) => {
                let place = follower.event(&event.room, event.seq);
                if place == PushedEvent::Next {
                    self.note(&event, tell);
                }
                place
            }
            ServerPush::Head { room, last_seq } => {
                follower.head(&room, last_seq);
                PushedEvent::Beyond
            }
            ServerPush::Shed { room, level, spread_ms } => {
                follower.shed(&room, &level, spread_ms);
                PushedEvent::Known
            }
            _ => PushedEvent::Known,
        }
    }

    fn note(&self, event: &ClientEvent, tell: &PartReporter) {
        tell.count(TAKEN, 1);
        let ClientEventKind::Message { text, .. } = &event.kind else { return };
        let Some(payload) = Payload::read(text).filter(|payload| payload.user != self.user) else { return };
        tell.done(HEAR, self.epoch + payload.sent);
        let mut newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        newest.insert(event.room.clone(), event.seq);
    }

    /// Reads what was not pushed, room by room.
    async fn fill(&self, follower: &mut Follower, tell: &PartReporter) -> Result<(), ClientError> {
        for hall in &self.rooms {
            while let Some((mut after, wait)) = follower.wants(&hall.room, rand::random::<f64>()) {
                tokio::time::sleep(wait).await;
                loop {
                    let current = self.line.borrow().clone();
                    let Some(connection) = current else { break };
                    let page =
                        connection.history(&hall.room, ClientPage::After(after), PAGE_MAX, self.limit).await;
                    let page = match page {
                        Ok(page) => page,
                        Err(error) => {
                            follower.read(&hall.room, false);
                            return Err(error);
                        }
                    };
                    tell.count(FILLED, 1);
                    for event in &page.events {
                        if follower.event(&hall.room, event.seq) == PushedEvent::Next {
                            self.note(event, tell);
                        }
                    }
                    match follower.read(&hall.room, page.more) {
                        Some(through) => after = through,
                        None => break,
                    }
                }
            }
        }
        Ok(())
    }

    async fn come_back(
        &self,
        mut feed: PushFeed,
        follower: &mut Follower,
        tell: &PartReporter,
    ) -> Result<PushFeed, ClientError> {
        let last = self.line.send_replace(None);
        if let Some(connection) = &last {
            connection.hang_up();
            // What came before the end counts, and the cursor may cover it.
            while let Some((_, push)) = feed.next().await {
                self.take(push, follower, tell);
            }
            self.client.keep_cursor(connection);
        }
        tell.count(LOST, 1);
        self.client.move_on(last.and_then(|connection| connection.goodbye()), 0).await;
        let feed = self.client.retry(self.client.policy.deadline(), || self.open()).await?;
        // Whatever the cursor did not cover shows by where the logs end.
        self.look_at_rooms(follower).await?;
        Ok(feed)
    }

    async fn look_at_rooms(&self, follower: &mut Follower) -> Result<(), ClientError> {
        let current = self.line.borrow().clone();
        let Some(connection) = current else { return Ok(()) };
        for hall in &self.rooms {
            follower.shed(&hall.room, "none", 0);
            let last_seq = connection.room(&hall.room, self.limit).await?.last_seq;
            follower.head(&hall.room, last_seq);
        }
        Ok(())
    }
}
