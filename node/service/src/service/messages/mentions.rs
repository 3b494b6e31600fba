//! Lists the messages that mention a user, in all rooms, newest first.
//!
//! A mention by name is a row in the user's own shard. A mention of everybody costs one number in the room's
//! row, however many members there are. So it is found only when the list is read: one read of the row of
//! each of the user's rooms, then the newest of these mentions in the rooms with the latest activity.

use std::sync::Arc;

use futures_util::TryStreamExt;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, Everybody, MemberState, MentionRow, Mentions, RoomLife, Switch};
use madang_protocol::Operation;
use madang_protocol::messages::annotations::{MentionList, MentionsPage};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::page_cursor::{EverybodyMentionKey, MentionsCursor};
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, page_cursor, responses};

/// Bytes of one room's mentions of everybody in a page. The rest follows on the next page.
const CALL_BYTES_MAX: usize = 64 * 1024;

/// A mention by name: its number in the user's list, and the message if it still mentions the user.
type Named = (u64, Option<Arc<RoomEvent>>);

/// Mentions of everybody.
#[derive(Serialize, Deserialize)]
pub(crate) struct EverybodyMentions {
    /// The messages, newest first.
    found: Vec<Arc<RoomEvent>>,
    /// Older mentions may exist behind this one.
    cut: Option<EverybodyMentionKey>,
}

impl Service {
    /// The messages that mention the caller, by name or with everybody, in all rooms that the caller has
    /// joined, newest first. A page may have fewer messages than `limit` although more follow, because
    /// outdated mentions, and those by people whom the caller blocks, are left out.
    pub async fn mentions(
        &self,
        caller: &Caller,
        request: MentionsPage,
    ) -> Result<MentionList, ServiceError> {
        let limit = Operation::Mentions.page_items(request.limit);
        let after = page_cursor::parse::<MentionsCursor>(request.next.as_deref())?.unwrap_or_default();
        self.check_list_is_short(caller).await?;
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        let rows = reader.mentions(&caller.user, after.number, limit + 1).await?;
        let (user, keys) = (&caller.user, rows.into_iter().map(|(number, row)| (row.room, (number, row))));
        let found = readers.look_up_all(&MENTIONS_BY_NAME, user, keys).await?;
        let mut named: Vec<Named> =
            found.into_iter().map(|((_, (number, _)), event)| (number, event.flatten())).collect();
        let mut calls = readers.calls_of_everybody(&caller.user, after.call, limit).await?;
        let blocked = readers.blocked_by(user).await?;
        calls.found.retain(|event| !blocked.contains(&event.row.user));
        for (_, event) in &mut named {
            event.take_if(|event| blocked.contains(&event.row.user));
        }
        let (events, next) = merge(named, calls, after, (limit, self.0.options.history_bytes_max));
        let mentions = events.iter().map(|event| responses::event(event)).collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(MentionList { mentions, next: next.as_ref().map(page_cursor::text), stale, partial })
    }
}

/// Merges the two lists, each newest first, and returns the cursor of the next page if there is more.
fn merge(
    named: Vec<Named>,
    EverybodyMentions { found, cut }: EverybodyMentions,
    after: MentionsCursor,
    (limit, bytes_max): (usize, usize),
) -> (Vec<Arc<RoomEvent>>, Option<MentionsCursor>) {
    let (mut named, mut calls) = (named.into_iter().peekable(), found.into_iter().peekable());
    let (mut events, mut bytes, mut taken, mut at) = (Vec::new(), 0, 0, after);
    while taken < limit && bytes <= bytes_max {
        // An outdated mention is skipped at once.
        let by_name = match (named.peek(), calls.peek()) {
            // A mention by name may be older than mentions of everybody that were not read yet.
            (_, None) if cut.is_some() => {
                at.call = cut;
                return (events, Some(at));
            }
            (None, None) => return (events, None),
            (Some((_, None)), _) | (Some(_), None) => true,
            (None, Some(_)) => false,
            (Some((_, Some(named))), Some(call)) => named.row.at_ms >= call.row.at_ms,
        };
        let event = if by_name {
            named.next().and_then(|(number, event)| {
                at.number = Some(number);
                event
            })
        } else {
            calls.next().inspect(|call| at.call = Some(key_of(call)))
        };
        taken += 1;
        if let Some(event) = event {
            bytes += json_size::event(&event);
            events.push(event);
        }
    }
    let more = named.peek().is_some() || calls.peek().is_some() || cut.is_some();
    (events, more.then_some(at))
}

fn key_of(call: &RoomEvent) -> EverybodyMentionKey {
    EverybodyMentionKey { at_ms: call.row.at_ms, room: call.room, seq: call.seq }
}

/// Whether the message mentions the user by name in its current version. The user's list may lag behind an
/// edit.
fn mentions_by_name(event: &RoomEvent, user: &UserId) -> bool {
    let EventBody::Message { extra: Some(extra), .. } = &event.row.body else { return false };
    extra.mentions.users.contains(user)
}

/// Whether the message mentions everybody, and does not also mention the user by name.
fn mentions_everybody(event: &RoomEvent, user: &UserId) -> bool {
    let EventBody::Message { extra: Some(extra), .. } = &event.row.body else { return false };
    let Mentions { users, everybody } = &extra.mentions;
    *everybody == Everybody::Yes && event.row.user != *user && !users.contains(user)
}

lookup!(MENTIONS_BY_NAME version 1 (
    readers, user: UserId, (_, (_, row)): (RoomId, (u64, MentionRow))
) -> Option<Arc<RoomEvent>> {
    readers.mentioned(user, row).await
});

lookup! {
    /// If a room has mentions of everybody since the user has entered it: the time of its last event, and their seqs, newest first.
    EVERYBODY_SEQS version 1 (readers, (): (), (room, entered_seq): (RoomId, u64)) -> Option<(u64, Vec<u64>)> {
        let row = readers.of_room(room).await?.room(room).await?;
        let Some(row) = row.filter(|row| row.life != RoomLife::Deleted) else { return Ok(None) };
        let seqs: Vec<u64> = row.calls.into_iter().rev().filter(|seq| seq > entered_seq).collect();
        Ok((!seqs.is_empty()).then_some((row.last_event_ms, seqs)))
    }
}

lookup!(EVERYBODY_MENTIONS version 1 (
    readers, after: Option<EverybodyMentionKey>, (room, (_, seqs)): (RoomId, (u64, Vec<u64>))
) -> EverybodyMentions {
    readers.calls_of_room(*room, seqs.clone(), *after).await
});

impl ShardReaders {
    /// The message of a mention, if it still mentions the user and the user may read it.
    async fn mentioned(
        &self,
        user: &UserId,
        row: &MentionRow,
    ) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
        if row.state == Switch::Off {
            return Ok(None);
        }
        match self.joined(user, &row.room).await {
            Ok(_) => {
                let event = self.of_room(&row.room).await?.event(&row.room, row.seq).await?;
                Ok(event.filter(|event| mentions_by_name(event, user)))
            }
            Err(ServiceError::NoRoom(_) | ServiceError::Refused(Refusal::NotMember)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The mentions of everybody in the user's rooms since the user joined, newest first, starting behind
    /// `after`: at most `limit` of them.
    async fn calls_of_everybody(
        &self,
        user: &UserId,
        after: Option<EverybodyMentionKey>,
        limit: usize,
    ) -> Result<EverybodyMentions, ServiceError> {
        let (rooms, _) = self.room_list(user).await?;
        let joined = rooms.into_iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let rooms =
            self.look_up_all(&EVERYBODY_SEQS, &(), joined.map(|(room, row)| (room, row.room_seq))).await?;
        let mut rooms: Vec<_> =
            rooms.into_iter().filter_map(|((room, _), found)| Some((room, found??))).collect();
        rooms.sort_unstable_by_key(|(room, (last_ms, _))| std::cmp::Reverse((*last_ms, *room)));
        let mut rooms = self.look_up(&EVERYBODY_MENTIONS, &after, rooms);
        // Down to the newest cut the mentions of all rooms are complete.
        let (mut found, mut cut) = (Vec::new(), None::<EverybodyMentionKey>);
        while let Some(((_, (last_ms, _)), calls)) = rooms.try_next().await? {
            let Some(calls) = calls else { continue };
            // This room and all further ones have been silent since before the cut.
            if cut.is_some_and(|cut| last_ms < cut.at_ms) {
                break;
            }
            cut = cut.max(calls.cut);
            found.extend(calls.found.into_iter().filter(|call| mentions_everybody(call, user)));
            found.sort_unstable_by_key(|call| std::cmp::Reverse(key_of(call)));
            if found.len() > limit {
                found.truncate(limit);
                cut = cut.max(found.last().map(|call| key_of(call)));
            }
        }
        found.retain(|call| cut.is_none_or(|cut| key_of(call) >= cut));
        Ok(EverybodyMentions { found, cut })
    }

    /// The newest mentions of everybody in a room behind `after`. `seqs` has all of them, newest first.
    async fn calls_of_room(
        &self,
        room: RoomId,
        mut seqs: Vec<u64>,
        after: Option<EverybodyMentionKey>,
    ) -> Result<EverybodyMentions, ServiceError> {
        loop {
            let part = self.of_room(&room).await?.events_at(&room, seqs.clone(), CALL_BYTES_MAX).await?;
            let Some(oldest) = part.last().map(|call| key_of(call)) else {
                return Ok(EverybodyMentions { found: Vec::new(), cut: None });
            };
            seqs.retain(|seq| *seq < oldest.seq);
            let is_behind = |call: &Arc<RoomEvent>| after.is_none_or(|after| key_of(call) < after);
            let found: Vec<_> = part.into_iter().filter(is_behind).collect();
            if !found.is_empty() || seqs.is_empty() {
                return Ok(EverybodyMentions { found, cut: (!seqs.is_empty()).then_some(oldest) });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::Cid;
    use madang_model::row::{EventRow, Extra};
    use proptest::prelude::*;

    use super::*;

    fn event(room: u8, seq: u64, at_ms: u64) -> Arc<RoomEvent> {
        let user = UserId::parse("minji").unwrap();
        let row =
            EventRow { at_ms, user, pos: 0, messages: 0, body: EventBody::Joined, messages_in_threads: 0 };
        Arc::new(RoomEvent::new(RoomId([room; 16]), seq, row))
    }

    #[test]
    fn only_whom_the_message_names_now_is_called_by_name() {
        let user = |name: &str| UserId::parse(name).unwrap();
        let named = |names: &[&str]| {
            let users = names.iter().map(|name| user(name)).collect();
            let mentions = Mentions { users, everybody: Everybody::No };
            let extra = Extra { mentions, ..Extra::default() }.boxed();
            let body = EventBody::Message { cid: Cid::parse("c").unwrap(), text: "hey".into(), extra };
            let row =
                EventRow { at_ms: 1, user: user("sora"), pos: 0, messages: 0, body, messages_in_threads: 0 };
            RoomEvent::new(RoomId([1; 16]), 1, row)
        };
        assert!(mentions_by_name(&named(&["jun", "minji"]), &user("minji")));
        assert!(!mentions_by_name(&named(&["jun"]), &user("minji")));
        assert!(!mentions_by_name(&named(&[]), &user("minji")));
        assert!(!mentions_by_name(&event(1, 1, 1), &user("minji")));
    }

    proptest! {
        #[test]
        fn page_by_page_each_call_comes_once_and_the_newest_first(
            mut named in prop::collection::vec((0..50_u64, any::<bool>()), 0..20),
            mut calls in prop::collection::vec(0..50_u64, 0..20),
            limit in 1..7_usize,
            window in 1..7_usize,
        ) {
            named.sort_unstable_by_key(|(at_ms, _)| std::cmp::Reverse(*at_ms));
            calls.sort_unstable_by_key(|at_ms| std::cmp::Reverse(*at_ms));
            let count = named.len() as u64;
            let named: Vec<Named> = (1..=count).rev().zip(&named)
                .map(|(number, (at_ms, lives))| (number, lives.then(|| event(1, number, *at_ms))))
                .collect();
            let calls: Vec<_> = (0..calls.len() as u64).rev().zip(&calls)
                .map(|(seq, at_ms)| event(2, seq, *at_ms)).collect();
            let (mut after, mut read) = (MentionsCursor::default(), Vec::new());
            loop {
                let rest = |number: &u64| after.number.is_none_or(|after| *number < after);
                let named = named.iter().filter(|(number, _)| rest(number)).take(limit + 1).cloned().collect();
                let rest = |call: &&Arc<RoomEvent>| after.call.is_none_or(|after| key_of(call) < after);
                let mut found: Vec<_> = calls.iter().filter(rest).cloned().collect();
                let is_cut = found.len() > window;
                found.truncate(window);
                let cut = found.last().filter(|_| is_cut).map(|call| key_of(call));
                let (events, next) = merge(named, EverybodyMentions { found, cut }, after, (limit, usize::MAX));
                prop_assert!(events.len() <= limit);
                read.extend(events);
                match next {
                    Some(next) => after = page_cursor::parse(Some(&page_cursor::text(&next))).unwrap().unwrap(),
                    None => break,
                }
            }
            let mut expected: Vec<_> = named.iter().filter_map(|(_, event)| event.clone()).chain(calls).collect();
            expected.sort_by_key(|event| std::cmp::Reverse(event.row.at_ms));
            let times = |events: &[Arc<RoomEvent>]| events.iter().map(|e| e.row.at_ms).collect::<Vec<_>>();
            prop_assert_eq!(times(&read), times(&expected));
            let distinct: std::collections::BTreeSet<_> = read.iter().map(|e| (e.room, e.seq)).collect();
            prop_assert_eq!(distinct.len(), read.len());
        }
    }
}
