//! Which events of a room an own webhook hears, and to which it may reply.

use std::sync::Arc;

use madang_cluster::{Cluster, ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{AutomaticAuthor, EventBody, ListedWebhook, MemberState};
use madang_rules::command::DeliveredUpTo;
use madang_rules::event::RoomEvent;

use crate::webhooks::receiver::{BYTES_MAX, EVENTS_MAX};

/// The product hears everything, a bot all but itself. Nobody hears what was imported.
pub(super) fn concerns(event: &RoomEvent, owner: &UserId) -> bool {
    // Bots do not vote. A vote in a bot's secret poll only stands under its name.
    let is_own = event.row.user == *owner && !matches!(event.row.body, EventBody::Voted { .. });
    !event.row.body.is_imported() && (owner.is_server() || !is_own)
}

/// Whether the answer to a request with these events can be a reply. No reply is such an event, so programs cannot talk to
/// each other for ever. A live message counts at its end, not at its opening.
pub(super) async fn takes_reply(
    reader: &ShardReader,
    events: &[Arc<RoomEvent>],
) -> Result<bool, ClusterError> {
    if events.iter().any(|event| invites_reply(event)) {
        return Ok(true);
    }
    for event in events {
        // Only the message says whether a program has written it.
        if let EventBody::Edited { target, .. } = event.row.body
            && let Some(message) = reader.event(&event.room, target).await?
            && let EventBody::Message { extra: Some(extra), .. } = &message.row.body
            && extra.live_end_seq == event.seq
            && is_of_person(&message.row.user, extra.automatic.as_ref())
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn invites_reply(event: &RoomEvent) -> bool {
    match &event.row.body {
        EventBody::Message { extra: None, .. } => is_of_person(&event.row.user, None),
        EventBody::Message { extra: Some(extra), .. } => {
            extra.live.is_none() && is_of_person(&event.row.user, extra.automatic.as_ref())
        }
        EventBody::Pressed { .. } | EventBody::Joined | EventBody::Created { .. } => true,
        _ => false,
    }
}

fn is_of_person(sender: &UserId, author: Option<&AutomaticAuthor>) -> bool {
    !sender.is_server() && !matches!(author, Some(AutomaticAuthor::Bot | AutomaticAuthor::Webhook { .. }))
}

/// The seq behind which a webhook begins in a room: it was made then, or its bot has joined.
pub(super) async fn beginning(
    reader: &ShardReader,
    room: &RoomId,
    webhook: &ListedWebhook,
) -> Result<u64, ClusterError> {
    let is_before = |event: &&Arc<RoomEvent>| {
        is_joining(event, &webhook.owner)
            || (event.row.at_ms <= webhook.created_ms && !event.row.body.is_imported())
    };
    // Mostly it is among the very last.
    let (mut page, mut limit) = (LogPage::Newest, 4);
    loop {
        let read = reader.events(room, page, limit, BYTES_MAX).await?;
        match (read.events.iter().rfind(is_before), read.events.first()) {
            (Some(before), _) => return Ok(before.seq),
            (None, Some(first)) if read.more => (page, limit) = (LogPage::Before(first.seq), EVENTS_MAX),
            (None, _) => return Ok(0),
        }
    }
}

/// What the next request behind `done_seq` covers, without the events before it that the webhook does not hear. It is empty
/// if nothing waits.
pub(super) async fn next_request(
    (cluster, reader): (&Cluster, &ShardReader),
    (room, owner): (&RoomId, &UserId),
    done_seq: u64,
) -> Result<DeliveredUpTo, ClusterError> {
    let search = RequestSearch::behind(done_seq).run(reader, room, owner).await?;
    if !search.is_outside {
        return Ok(search.found);
    }
    // An import brings a bot back without an event. Only the bot's own list of rooms tells when.
    let listed = cluster.reader_of_user(owner).await?.user_room(owner, room).await?;
    let entered_seq = listed.filter(|row| row.state == Some(MemberState::Joined)).map(|row| row.room_seq);
    Ok(RequestSearch { entered_seq, ..RequestSearch::behind(done_seq) }.run(reader, room, owner).await?.found)
}

fn is_joining(event: &RoomEvent, owner: &UserId) -> bool {
    event.row.user == *owner && event.row.body == EventBody::Joined
}

/// Invariant: what is found never begins or ends where the bot was outside the room, so the next search begins inside.
struct RequestSearch {
    found: DeliveredUpTo,
    /// The events up to this seq were looked at.
    read_seq: u64,
    is_outside: bool,
    /// Retention has removed events, perhaps the one by which the bot went. Then its joining is still to come.
    has_gap: bool,
    /// The bot is known to be inside right after this seq.
    entered_seq: Option<u64>,
}

impl RequestSearch {
    fn behind(seq: u64) -> Self {
        let found = DeliveredUpTo { done_seq: seq, until_seq: seq };
        Self { found, read_seq: seq, is_outside: false, has_gap: false, entered_seq: None }
    }

    async fn run(
        mut self,
        reader: &ShardReader,
        room: &RoomId,
        owner: &UserId,
    ) -> Result<Self, ClusterError> {
        while self.goes_on() {
            let page = reader.events(room, LogPage::After(self.read_seq), EVENTS_MAX, BYTES_MAX).await?;
            if page.events.is_empty() {
                break;
            }
            self.look_at(&page.events, owner);
        }
        Ok(self)
    }

    fn goes_on(&self) -> bool {
        self.is_empty() || self.has_gap
    }

    fn is_empty(&self) -> bool {
        self.found.until_seq == self.found.done_seq
    }

    /// Takes the next page of the log.
    fn look_at(&mut self, events: &[Arc<RoomEvent>], owner: &UserId) {
        let (Some(first), Some(last)) = (events.first(), events.last()) else { return };
        self.has_gap |= first.seq > self.read_seq + 1 && !owner.is_server();
        self.read_seq = last.seq;
        if self.has_gap && events.iter().any(|event| is_joining(event, owner)) {
            self.found.until_seq = self.found.done_seq;
            (self.is_outside, self.has_gap) = (true, false);
        }
        if self.is_empty() {
            self.choose(events, owner);
        }
    }

    fn choose(&mut self, events: &[Arc<RoomEvent>], owner: &UserId) {
        for event in events {
            if let Some(seq) = self.entered_seq.filter(|seq| self.is_outside && seq + 1 == event.seq) {
                (self.found, self.is_outside) = (DeliveredUpTo { done_seq: seq, until_seq: seq }, false);
            }
            let is_empty = self.is_empty();
            let passed = DeliveredUpTo { done_seq: event.seq, until_seq: event.seq };
            if self.is_outside {
                if is_joining(event, owner) {
                    (self.found, self.is_outside) = (passed, false);
                }
            } else if event.row.removed_user() == Some(owner) {
                if !is_empty {
                    return;
                }
                self.is_outside = true;
            } else if concerns(event, owner) {
                self.found.until_seq = event.seq;
            } else if is_empty {
                self.found = passed;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::Cid;
    use madang_model::row::{EventRow, Extra};

    use super::*;
    use crate::test_values::user;

    fn event(seq: u64, user: UserId, body: EventBody) -> Arc<RoomEvent> {
        let row = EventRow { at_ms: 1, user, pos: seq, messages: 0, body, messages_in_threads: 0 };
        Arc::new(RoomEvent::new(RoomId([1; 16]), seq, row))
    }

    fn message(automatic: Option<AutomaticAuthor>) -> EventBody {
        let extra = Extra { automatic, ..Extra::default() }.boxed();
        EventBody::Message { cid: Cid::parse("c").unwrap(), text: "hi".into(), extra }
    }

    /// `m`: a person writes; `b`: the bot writes; `k`: it is kicked; `j`: it joins; `-`: removed by retention.
    /// `i`: an import brings it back after a person has written.
    fn found(log: &str, page_events: usize) -> (u64, u64) {
        let left = log.chars().zip(1_u64..).filter(|(letter, _)| *letter != '-');
        let events = left.map(|(letter, seq)| match letter {
            'm' | 'i' => event(seq, user("minji"), message(None)),
            'b' => event(seq, user("helper"), message(Some(AutomaticAuthor::Bot))),
            'k' => event(seq, user("minji"), EventBody::Kicked { target: user("helper") }),
            _ => event(seq, user("helper"), EventBody::Joined),
        });
        let mut search = RequestSearch::behind(0);
        search.entered_seq = log.find('i').map(|at| at as u64 + 1);
        let events: Vec<_> = events.collect();
        for page in events.chunks(page_events) {
            if search.goes_on() {
                search.look_at(page, &user("helper"));
            }
        }
        (search.found.done_seq, search.found.until_seq)
    }

    #[test]
    fn a_request_has_nothing_of_the_time_when_the_bot_was_outside() {
        for (log, expected) in [
            ("bb", (2, 2)),
            ("bmbmb", (1, 4)),
            ("mkmjm", (0, 1)),
            ("bkmm", (1, 1)),
            ("kmmjm", (4, 5)),
            ("kmjkmj", (6, 6)),
            ("kmimm", (3, 5)),
            ("kikm", (2, 2)),
        ] {
            assert_eq!(found(log, EVENTS_MAX), expected, "{log}");
        }
    }

    #[test]
    fn nor_of_that_time_if_retention_has_removed_its_beginning() {
        for (log, page_events, expected) in [
            ("--mmjm", EVENTS_MAX, (5, 6)),
            ("--mmjm", 1, (5, 6)),
            ("--bmkmj", 2, (7, 7)),
            ("--mm", EVENTS_MAX, (0, 4)),
            ("--mmmm", 2, (0, 4)),
        ] {
            assert_eq!(found(log, page_events), expected, "{log} in pages of {page_events}");
        }
    }

    #[test]
    fn nobody_replies_to_a_reply() {
        assert!(invites_reply(&event(1, user("minji"), message(None))));
        assert!(!invites_reply(&event(1, user("helper"), message(Some(AutomaticAuthor::Bot)))));
        assert!(!invites_reply(&event(1, UserId::of_server(), message(None))));
    }
}
