//! Which events of a room an own webhook hears, and to which it may reply.

use std::sync::Arc;

use madang_cluster::{ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{AutomaticAuthor, EventBody, ListedWebhook};
use madang_rules::command::DeliveredUpTo;
use madang_rules::event::RoomEvent;

use crate::webhooks::receiver::{BYTES_MAX, EVENTS_MAX};

/// The product hears everything, a bot all but itself. Nobody hears what was imported.
pub(super) fn concerns(event: &RoomEvent, owner: &UserId) -> bool {
    // Bots do not vote. A vote in a bot's secret poll only stands under its name.
    let is_own = event.row.user == *owner && !matches!(event.row.body, EventBody::Voted { .. });
    !event.row.body.is_imported() && (owner.is_server() || !is_own)
}

/// Whether the answer to a request with this event can be a reply. No reply is such an event, so programs cannot talk to
/// each other for ever.
pub(super) fn invites_reply(event: &RoomEvent) -> bool {
    match &event.row.body {
        EventBody::Message { extra, .. } => {
            let author = extra.as_ref().and_then(|extra| extra.automatic.as_ref());
            !event.row.user.is_server()
                && !matches!(author, Some(AutomaticAuthor::Bot | AutomaticAuthor::Webhook { .. }))
        }
        EventBody::Pressed { .. } | EventBody::Joined | EventBody::Created { .. } => true,
        _ => false,
    }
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
    reader: &ShardReader,
    (room, owner): (&RoomId, &UserId),
    done_seq: u64,
) -> Result<DeliveredUpTo, ClusterError> {
    let (mut search, mut read_seq) = (RequestSearch::behind(done_seq), done_seq);
    while search.found.until_seq == search.found.done_seq {
        let page = reader.events(room, LogPage::After(read_seq), EVENTS_MAX, BYTES_MAX).await?;
        let Some(last) = page.events.last() else { break };
        read_seq = last.seq;
        search.look_at(&page.events, owner);
    }
    Ok(search.found)
}

fn is_joining(event: &RoomEvent, owner: &UserId) -> bool {
    event.row.user == *owner && event.row.body == EventBody::Joined
}

/// Invariant: what is found never begins or ends where the bot was outside the room, so the next search begins inside.
struct RequestSearch {
    found: DeliveredUpTo,
    is_outside: bool,
}

impl RequestSearch {
    fn behind(seq: u64) -> Self {
        Self { found: DeliveredUpTo { done_seq: seq, until_seq: seq }, is_outside: false }
    }

    fn look_at(&mut self, events: &[Arc<RoomEvent>], owner: &UserId) {
        for event in events {
            let is_empty = self.found.until_seq == self.found.done_seq;
            if self.is_outside {
                if is_joining(event, owner) {
                    *self = Self::behind(event.seq);
                }
            } else if event.row.removed_user() == Some(owner) {
                if !is_empty {
                    return;
                }
                self.is_outside = true;
            } else if concerns(event, owner) {
                self.found.until_seq = event.seq;
            } else if is_empty {
                *self = Self::behind(event.seq);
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

    /// `m`: a person writes; `b`: the bot writes; `k`: it is kicked; `j`: it joins.
    fn found(log: &str) -> (u64, u64) {
        let events = log.chars().zip(1..).map(|(letter, seq)| match letter {
            'm' => event(seq, user("minji"), message(None)),
            'b' => event(seq, user("helper"), message(Some(AutomaticAuthor::Bot))),
            'k' => event(seq, user("minji"), EventBody::Kicked { target: user("helper") }),
            _ => event(seq, user("helper"), EventBody::Joined),
        });
        let mut search = RequestSearch::behind(0);
        search.look_at(&events.collect::<Vec<_>>(), &user("helper"));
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
        ] {
            assert_eq!(found(log), expected, "{log}");
        }
    }

    #[test]
    fn nobody_replies_to_a_reply() {
        assert!(invites_reply(&event(1, user("minji"), message(None))));
        assert!(!invites_reply(&event(1, user("helper"), message(Some(AutomaticAuthor::Bot)))));
        assert!(!invites_reply(&event(1, UserId::of_server(), message(None))));
    }
}
