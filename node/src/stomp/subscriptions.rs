//! The subscriptions of a connection: which message goes to which, and what has to be read for them. Pure.
//!
//! A room's events come from its pushes. What these leave out is read from the log: events before the subscription, in
//! a break, and of a hot room. One subscription reads at a time.

mod watches;

use std::collections::{BTreeMap, VecDeque};

use madang_model::id::RoomId;
use madang_protocol::{ApiError, ErrorKind};
use serde_json::json;

use super::effect::{StompEffect, Wake};
use super::frame::{ClientFrame, ServerFrame, StompVersion};
use super::room_position::{EventArrival, RoomPosition};
use super::session_object::{LoggedEvent, ReadRoom, RoomLogPage, SessionError, SessionObject};

/// Subscriptions of one connection.
const SUBSCRIPTIONS_MAX: usize = 1_000;
/// Of them, those to the same destination. Each gets a copy of every message.
const SAME_DESTINATION_MAX: usize = 10;
/// Events that are read at once.
const PAGE_EVENTS: u32 = 100;
/// How long a read waits that failed, unless the error says it.
const READ_AGAIN_MS: u64 = 1_000;
const JSON: &str = "application/json";

/// Where a client subscribes.
#[derive(Debug)]
pub(super) enum StompTopic {
    /// The events of a room.
    Room { room: RoomId, mode: RoomMode, position: RoomPosition, after: Option<u64>, spread_ms: u64 },
    /// All pushes.
    Pushes,
    /// What calls the user.
    Inbox,
    /// Frames that were refused.
    Errors,
}

/// As whom a subscription gets the events of its room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RoomMode {
    Member,
    /// A watcher whose session has yet to begin the watch.
    AboutToWatch,
    Watcher,
}

#[derive(Debug)]
pub(super) struct StompSubscription {
    /// The client's name for it, which clients of 1.0 may leave out.
    id: Option<String>,
    destination: String,
    topic: StompTopic,
    /// Whether messages name what acknowledges them.
    acknowledged: bool,
}

/// A subscription that has ended by itself.
pub(super) struct EndedSubscription {
    pub(super) id: Option<String>,
    pub(super) destination: String,
    pub(super) why: SessionError,
}

#[derive(Debug)]
pub(super) struct Subscriptions {
    pub(super) version: StompVersion,
    by_key: BTreeMap<u32, StompSubscription>,
    last_key: u32,
    last_message: u64,
    /// They wait to read.
    readers: VecDeque<u32>,
    /// Which command reads now, and for which subscription.
    reading: Option<(u64, u32)>,
    /// Commands for frames have even ids, reads have odd ones.
    last_read: u64,
}

impl StompSubscription {
    /// Reads a SUBSCRIBE frame.
    pub(super) fn parse(frame: &ClientFrame, version: StompVersion) -> Result<Self, ApiError> {
        let destination = frame.header("destination").unwrap_or_default();
        let topic = StompTopic::parse(destination, frame)?;
        let id = frame.header("id").map(str::to_owned);
        if id.is_none() && version > StompVersion::V10 {
            return Err(ApiError::bad_request("SUBSCRIBE needs a header `id`"));
        }
        let acknowledged = match frame.header("ack").unwrap_or("auto") {
            "auto" => false,
            "client" | "client-individual" => true,
            other => {
                let what = format!("`ack:{other}`: it is auto, client or client-individual");
                return Err(ApiError::bad_request(what));
            }
        };
        Ok(Self { id, destination: destination.to_owned(), topic, acknowledged })
    }
}

impl StompTopic {
    fn parse(destination: &str, frame: &ClientFrame) -> Result<Self, ApiError> {
        Ok(match destination {
            "/user/pushes" => Self::Pushes,
            "/user/inbox" => Self::Inbox,
            "/user/errors" => Self::Errors,
            _ => {
                let after = frame.header("after").map(|after| {
                    after.parse().map_err(|_| ApiError::bad_request(format!("`after:{after}` is no seq")))
                });
                let (room, mode) = match room_behind("/watch/", destination) {
                    Some(room) => (room, RoomMode::AboutToWatch),
                    None => (room_of(destination)?, RoomMode::Member),
                };
                Self::Room {
                    room,
                    mode,
                    position: RoomPosition::new(),
                    after: after.transpose()?,
                    spread_ms: 0,
                }
            }
        })
    }
}

/// The room that a destination names.
pub(super) fn room_of(destination: &str) -> Result<RoomId, ApiError> {
    room_behind("/room/", destination).ok_or_else(|| {
        let what = "the destinations are /room/{id}, to send also /signal/{id}, and to subscribe also /watch/{id}, \
                    /user/pushes, /user/inbox and /user/errors";
        ApiError::new(ErrorKind::NotFound, format!("there is no destination `{destination}`: {what}"))
    })
}

/// The room of a destination that begins with `prefix`.
pub(super) fn room_behind(prefix: &str, destination: &str) -> Option<RoomId> {
    RoomId::parse(destination.strip_prefix(prefix)?).ok()
}

impl Subscriptions {
    pub(super) fn new(version: StompVersion) -> Self {
        Self {
            version,
            by_key: BTreeMap::new(),
            last_key: 0,
            last_message: 0,
            readers: VecDeque::new(),
            reading: None,
            last_read: 1,
        }
    }

    /// Adds one, which begins to read if it has to. Returns its key.
    pub(super) fn add(
        &mut self,
        new: StompSubscription,
        out: &mut Vec<StompEffect>,
    ) -> Result<u32, ApiError> {
        if self.by_key.len() >= SUBSCRIPTIONS_MAX {
            let what = format!("a connection has at most {SUBSCRIPTIONS_MAX} subscriptions");
            return Err(ApiError::new(ErrorKind::TooLarge, what));
        }
        let same = self.by_key.values().filter(|other| other.destination == new.destination).count();
        if same >= SAME_DESTINATION_MAX {
            let what =
                format!("a connection has at most {SAME_DESTINATION_MAX} subscriptions to one destination");
            return Err(ApiError::new(ErrorKind::TooLarge, what));
        }
        if new.id.is_some() && self.by_key.values().any(|other| other.id == new.id) {
            return Err(ApiError::new(ErrorKind::Conflict, "this `id` has a subscription already"));
        }
        self.last_key += 1;
        if matches!(new.topic, StompTopic::Room { .. } | StompTopic::Inbox) {
            self.readers.push_back(self.last_key);
        }
        self.by_key.insert(self.last_key, new);
        self.read_next(out);
        Ok(self.last_key)
    }

    /// Ends the subscription that an UNSUBSCRIBE frame names. One that is not there has ended already.
    pub(super) fn remove(&mut self, frame: &ClientFrame, out: &mut Vec<StompEffect>) {
        let (id, destination) = (frame.header("id"), frame.header("destination"));
        let watched = self.watched_rooms();
        self.by_key.retain(|_, known| match id {
            Some(id) => known.id.as_deref() != Some(id),
            None => Some(known.destination.as_str()) != destination,
        });
        self.end_unused_watches(&watched, out);
    }

    /// Sends a body to all subscriptions of a topic. Returns whether there is one.
    pub(super) fn tell(
        &mut self,
        is_it: impl Fn(&StompTopic) -> bool,
        body: &str,
        out: &mut Vec<StompEffect>,
    ) -> bool {
        let keys: Vec<u32> =
            self.by_key.iter().filter(|(_, known)| is_it(&known.topic)).map(|(key, _)| *key).collect();
        keys.iter().for_each(|key| self.send(*key, body, None, out));
        !keys.is_empty()
    }

    /// Handles a push.
    pub(super) fn on_push(&mut self, push: &SessionObject<'_>, text: &str, out: &mut Vec<StompEffect>) {
        let event = push.event;
        let keys: Vec<u32> = self.by_key.keys().copied().collect();
        for key in keys {
            let Some(known) = self.by_key.get_mut(&key) else { continue };
            match &mut known.topic {
                StompTopic::Pushes => self.send(key, text, event, out),
                StompTopic::Inbox if push.inbox.is_some() || push.notification.is_some() => {
                    self.send(key, text, None, out);
                }
                StompTopic::Inbox | StompTopic::Errors => {}
                StompTopic::Room { room, mode, position, spread_ms, .. } => {
                    let (room, is_watcher) = (*room, *mode != RoomMode::Member);
                    if is_watcher && let Some(skip) = push.skip.as_ref().filter(|skip| skip.room == room) {
                        position.on_skip(skip.after, skip.through);
                    }
                    let reads = if let Some(event) = event.filter(|event| event.room == room) {
                        let pushed = position.on_event(event.seq);
                        if pushed == EventArrival::Next {
                            self.send(key, text, Some(event), out);
                        }
                        pushed == EventArrival::BehindGap
                    } else if let Some(head) = push.head.as_ref().filter(|head| head.room == room) {
                        position.on_head(head.last_seq)
                    } else {
                        if let Some(shed) = push.shed.as_ref().filter(|shed| shed.room == room) {
                            *spread_ms = if shed.level == "none" { 0 } else { shed.spread_ms };
                        }
                        if is_watcher && push.crowd.as_ref().is_some_and(|crowd| crowd.room == room) {
                            self.send(key, text, None, out);
                        }
                        let end = if is_watcher { &push.unwatched } else { &push.room_removed };
                        if end.as_ref().is_some_and(|end| end.room == room) {
                            self.send(key, text, None, out);
                            self.by_key.remove(&key);
                        }
                        false
                    };
                    if reads {
                        self.read(key, out);
                    }
                }
            }
        }
    }

    /// Another session begins: what was pushed in between is read.
    pub(super) fn on_break(&mut self, out: &mut Vec<StompEffect>) {
        // The answer to what was being read does not come any more.
        let unanswered = self.reading.take().map(|(_, key)| key);
        self.readers.extend(unanswered);
        for (key, known) in &mut self.by_key {
            let begins = match &mut known.topic {
                StompTopic::Room { mode, position, .. } => {
                    if *mode == RoomMode::Watcher {
                        *mode = RoomMode::AboutToWatch;
                    }
                    position.on_break()
                }
                StompTopic::Inbox => !self.readers.contains(key),
                StompTopic::Pushes | StompTopic::Errors => false,
            };
            if begins {
                self.readers.push_back(*key);
            }
        }
        self.read_next(out);
    }

    /// Whether this answers the read that is under way.
    pub(super) fn is_read(&self, id: u64) -> bool {
        self.reading.is_some_and(|(reading, _)| reading == id)
    }

    /// Handles the answer to the read that is under way. Returns the subscription if it cannot go on.
    pub(super) fn on_read(
        &mut self,
        answer: SessionObject<'_>,
        out: &mut Vec<StompEffect>,
    ) -> Option<EndedSubscription> {
        let (_, key) = self.reading.take()?;
        let ended = match answer {
            SessionObject { error: Some(error), .. } if error.temporary => {
                let at_least_ms = error.retry_after_ms.unwrap_or(READ_AGAIN_MS);
                out.push(StompEffect::Wake { wake: Wake::Read(key), at_least_ms, spread_ms: 0 });
                None
            }
            SessionObject { error: Some(error), .. } => self.end(key, error),
            SessionObject { room: Some(room), .. } => self.on_room(key, &room),
            SessionObject { watch: Some(watch), .. } => {
                self.on_watch(key, watch, out);
                None
            }
            SessionObject { history: Some(page), .. } => {
                self.on_page(key, &page, out);
                None
            }
            SessionObject { inbox: Some(inbox), .. } => {
                self.send(key, &format!("{{\"inbox\":{inbox}}}"), None, out);
                None
            }
            _ => None,
        };
        self.read_next(out);
        ended
    }

    /// It is time to read for a subscription.
    pub(super) fn on_wake(&mut self, key: u32, out: &mut Vec<StompEffect>) {
        self.readers.push_back(key);
        self.read_next(out);
    }

    fn on_room(&mut self, key: u32, read: &ReadRoom) -> Option<EndedSubscription> {
        if read.my.as_ref().is_none_or(|my| my.state != "joined") {
            let why =
                ApiError::new(ErrorKind::Forbidden, "only members hear what is said: join the room first");
            return self.end(key, why.into());
        }
        if let Some(StompTopic::Room { position, after, .. }) = self.topic(key) {
            position.on_room(read.last_seq, *after);
            if position.reads_on(false) {
                self.readers.push_back(key);
            }
        }
        None
    }

    fn on_page(&mut self, key: u32, page: &RoomLogPage<'_>, out: &mut Vec<StompEffect>) {
        for event in &page.events {
            let Ok(logged) = serde_json::from_str::<LoggedEvent>(event.get()) else { continue };
            if let Some(StompTopic::Room { position, .. }) = self.topic(key)
                && position.on_read(logged.seq)
            {
                self.send(key, &format!("{{\"event\":{event}}}"), Some(logged), out);
            }
        }
        if let Some(StompTopic::Room { position, .. }) = self.topic(key) {
            if let Some(through_seq) = page.through_seq {
                position.on_read(through_seq);
            }
            if page.events.is_empty() && !page.more {
                position.on_end();
            }
            if position.reads_on(page.more) {
                self.readers.push_back(key);
            }
        }
    }

    fn topic(&mut self, key: u32) -> Option<&mut StompTopic> {
        self.by_key.get_mut(&key).map(|known| &mut known.topic)
    }

    fn end(&mut self, key: u32, why: SessionError) -> Option<EndedSubscription> {
        let StompSubscription { id, destination, .. } = self.by_key.remove(&key)?;
        Some(EndedSubscription { id, destination, why })
    }

    /// Reads what a room's pushes have left out. Readers of a busy room do it one after the other.
    fn read(&mut self, key: u32, out: &mut Vec<StompEffect>) {
        match self.topic(key) {
            Some(StompTopic::Room { spread_ms: spread_ms @ 1.., .. }) => {
                let spread_ms = *spread_ms;
                out.push(StompEffect::Wake { wake: Wake::Read(key), at_least_ms: 0, spread_ms });
            }
            _ => self.on_wake(key, out),
        }
    }

    /// Begins the next read, unless one is under way.
    fn read_next(&mut self, out: &mut Vec<StompEffect>) {
        while self.reading.is_none()
            && let Some(key) = self.readers.pop_front()
        {
            let id = self.last_read + 2;
            let command = match self.topic(key) {
                Some(StompTopic::Room { room, mode: RoomMode::AboutToWatch, position, after, .. }) => {
                    json!({ "id": id, "watch": { "room": room, "after": position.through().or(*after) } })
                }
                Some(StompTopic::Room { room, mode: RoomMode::Watcher, position, .. }) => {
                    let page = json!({ "room": room, "after": position.through(), "limit": PAGE_EVENTS, "skip_members": true });
                    json!({ "id": id, "history": page })
                }
                Some(StompTopic::Room { room, position, .. }) => match position.through() {
                    None => json!({ "id": id, "room": { "room": room } }),
                    Some(after) => {
                        json!({ "id": id, "history": { "room": room, "after": after, "limit": PAGE_EVENTS } })
                    }
                },
                Some(StompTopic::Inbox) => json!({ "id": id, "inbox": {} }),
                // It was ended meanwhile.
                _ => continue,
            };
            (self.last_read, self.reading) = (id, Some((id, key)));
            out.push(StompEffect::Command(command.to_string()));
        }
    }

    /// Sends a message to one subscription. Acknowledging that of an event marks the room as read up to there.
    pub(super) fn send(
        &mut self,
        key: u32,
        body: &str,
        event: Option<LoggedEvent>,
        out: &mut Vec<StompEffect>,
    ) {
        let Some(known) = self.by_key.get(&key) else { return };
        self.last_message += 1;
        let position = event.map(|event| format!(".{}.{}", event.room, event.seq)).unwrap_or_default();
        let name = format!("{}{position}", self.last_message);
        let mut frame = ServerFrame::new(self.version, "MESSAGE")
            .header("destination", &known.destination)
            .header("message-id", &name);
        if let Some(id) = &known.id {
            frame = frame.header("subscription", id);
        }
        if known.acknowledged {
            frame = frame.header("ack", &name);
        }
        out.push(StompEffect::Frame(frame.body(JSON, body)));
    }
}

/// The room and seq of the message that an ACK names. `None`: it was no event. Errors: it was no message.
pub(super) fn acknowledged(name: &str) -> Result<Option<(RoomId, u64)>, ApiError> {
    let mut parts = name.split('.');
    let number = parts.next().and_then(|number| number.parse::<u64>().ok());
    let (room, seq) = (parts.next(), parts.next());
    let event = room.and_then(|room| RoomId::parse(room).ok()).zip(seq.and_then(|seq| seq.parse().ok()));
    match (number, room.is_some() == event.is_some(), parts.next()) {
        (Some(_), true, None) => Ok(event),
        _ => Err(ApiError::bad_request(format!("no message has the name `{name}`"))),
    }
}
