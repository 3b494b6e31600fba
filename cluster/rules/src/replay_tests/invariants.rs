//! The invariants that hold in every state.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::row::table::{DeletedWith, Table};
use madang_model::row::{
    EventBody, EventRow, MemberRow, MemberState, Role, RoomKind, RoomLife, RoomRow, Row, SentRow,
    ServerRoomRow, Switch, table,
};

use crate::event::ShardEvent;
use crate::rows::MemoryBase;

pub(super) fn rows<K, R: Row>(base: &MemoryBase, wanted: Table<K, R>) -> BTreeMap<Vec<u8>, R> {
    let of_table = base.0.iter().filter(|((table, _), _)| *table == u8::from(wanted));
    of_table.map(|((_, key), bytes)| (key.clone(), R::decode(bytes).unwrap())).collect()
}

/// The number of keys in a table that begin with a prefix.
pub(super) fn count(base: &MemoryBase, wanted: u8, prefix: &[u8]) -> u64 {
    base.0.keys().filter(|(table, key)| *table == wanted && key.starts_with(prefix)).count() as u64
}

pub(super) fn check(base: &MemoryBase, events: &[ShardEvent]) {
    check_that_deleted_texts_are_gone(base, events);
    // The rows of a deleted room are removed in any order.
    let base = &living(base);
    let log = rows(base, table::ROOM_LOG);
    let members = rows(base, table::MEMBER);
    for (room, room_row) in rows(base, table::ROOM) {
        let of_room: Vec<&MemberRow> =
            members.iter().filter(|(key, _)| key.starts_with(&room)).map(|(_, row)| row).collect();
        let of_server = rows(base, table::SERVER_ROOM).remove(&room);
        assert_eq!(room_row.has_server_row, of_server.is_some(), "{room_row:?}");
        check_people(&room_row, &of_server.unwrap_or_default(), &of_room);
        let seqs: Vec<u64> =
            log.keys().filter_map(|key| key.strip_prefix(room.as_slice())).map(number).collect();
        let expired = room_row.retention.expired;
        assert_eq!(seqs, (expired.through + 1..=room_row.last_seq).collect::<Vec<_>>(), "{room_row:?}");
        assert_eq!(expired.told, expired.through, "one step was enough");
        assert!(
            !seqs.is_empty() && room_row.calls.iter().all(|call| *call > expired.through),
            "{room_row:?}"
        );
    }
    check_memory_of_sends(base, &log);
    check_what_hangs_on_messages(base, &log);
    check_votes(base);
    check_open_live(base, &log);
    check_doors(base);
    check_nicknames(base);
    super::secret::check(base);
}

/// The rows without those of deleted rooms, except the room rows themselves.
fn living(base: &MemoryBase) -> MemoryBase {
    let room_rows = rows(base, table::ROOM);
    let is_dead = |room: &[u8]| room_rows.get(room).is_none_or(|room_row| room_row.life == RoomLife::Deleted);
    let of_rooms = table::deleted_with(DeletedWith::Room);
    let stays = |table: u8, key: &[u8]| match table {
        table::id::MEMBER => !room_rows.contains_key(&key[..16]) || !is_dead(&key[..16]),
        table::id::ROOM => !is_dead(key),
        table => !of_rooms.contains(&table) || !is_dead(&key[..16]),
    };
    let mut living = base.clone();
    living.0.retain(|(table, key), _| stays(*table, key));
    living
}

/// Bans and directory entries match their counts. Each link has at least as many rows of uses as it counts.
/// No member has a row of a former membership.
fn check_doors(base: &MemoryBase) {
    let room_rows = rows(base, table::ROOM);
    for (room, room_row) in &room_rows {
        assert_eq!(room_row.bans, count(base, table::id::BAN, room), "{room_row:?}");
        let listed = room_row.kind == RoomKind::Open && room_row.life == RoomLife::Live;
        let in_directory =
            base.0.keys().filter(|(table, key)| *table == table::id::DIRECTORY && key.ends_with(room));
        assert_eq!(in_directory.count(), usize::from(listed), "{room_row:?}");
    }
    for (room, links) in rows(base, table::LINKS) {
        for link in links.links {
            assert!(link.uses_max.is_none_or(|max| link.uses <= max), "{link:?}");
            let used = count(base, table::id::LINK_USE, &[room.as_slice(), &link.id.0].concat());
            assert!(used >= u64::from(link.uses), "{link:?} was used {used} times");
        }
    }
    for key in base.0.keys().filter(|(table, _)| *table == table::id::FORMER_MEMBER).map(|(_, key)| key) {
        assert!(
            !base.0.contains_key(&(table::id::MEMBER, key.clone())),
            "who is inside has left nothing behind"
        );
    }
}

/// The table of nicknames lists exactly those in the members' rows. It has one row for a key, so no two members of a room
/// have the same.
fn check_nicknames(base: &MemoryBase) {
    let mut held = Vec::new();
    for (key, member) in rows(base, table::MEMBER) {
        let Some(nickname) = member.nickname else { continue };
        let (room, user) = key.split_at(16);
        held.push(([room, nickname.key.to_be_bytes().as_slice()].concat(), user.to_vec()));
    }
    held.sort();
    let mut listed = Vec::new();
    for (key, row) in rows(base, table::NICKNAME) {
        listed.push((key, row.user.as_str().as_bytes().to_vec()));
    }
    assert_eq!(listed, held);
}

fn check_people(room_row: &RoomRow, of_server: &ServerRoomRow, people: &[&MemberRow]) {
    let count = |state| people.iter().filter(|row| row.state == state).count() as u64;
    assert_eq!(
        (room_row.joined, room_row.invited),
        (count(MemberState::Joined), count(MemberState::Invited))
    );
    let owners = people.iter().filter(|row| row.role == Role::Owner).count();
    let expected =
        usize::from(room_row.kind != RoomKind::Direct && room_row.joined > 0 && !of_server.is_ownerless);
    assert_eq!(owners, expected, "{room_row:?} {people:?}");
    for row in people {
        assert!(row.read_seq <= room_row.last_seq && row.read_messages <= room_row.messages, "{row:?}");
        assert!(row.read_messages_in_threads <= room_row.messages_in_threads, "{row:?} {room_row:?}");
        assert!(row.unread_in_threads(room_row) <= row.unread(room_row), "{row:?} {room_row:?}");
        assert!(row.mentions.is_sorted() && row.mentions.iter().all(|seq| *seq > row.read_seq), "{row:?}");
        let roots: BTreeSet<u64> = row.markers.threads.iter().map(|thread| thread.root).collect();
        assert_eq!(roots.len(), row.markers.threads.len(), "{row:?}");
        for thread in &row.markers.threads {
            assert!(thread.follows == Switch::Off || !row.markers.has_unfollowed(thread.root), "{row:?}");
            let is_needed = thread.follows == Switch::On || thread.read_seq > row.read_seq;
            assert!(is_needed && thread.read_seq <= room_row.last_seq, "{row:?}");
        }
    }
}

/// One row for each message, press, commit and secret change, and each edit with a cid.
/// Those of imported messages stay for good.
fn check_memory_of_sends(base: &MemoryBase, log: &BTreeMap<Vec<u8>, EventRow>) {
    let room_rows = rows(base, table::ROOM);
    let is_left = |(key, row): &(Vec<u8>, SentRow)| row.seq > room_rows[&key[..16]].retention.expired.through;
    let (left, expired): (Vec<_>, Vec<_>) = rows(base, table::SENT).into_iter().partition(is_left);
    assert!(expired.iter().all(|(_, row)| row.hash.is_none()), "{expired:?}");
    let named = log.values().filter(|row| match &row.body {
        EventBody::Edited { cid, .. } => cid.is_some(),
        EventBody::Pressed { .. } | EventBody::Commit { .. } | EventBody::SecretChange { .. } => true,
        body => body.is_message(),
    });
    assert_eq!(left.len(), named.count());
}

fn check_what_hangs_on_messages(base: &MemoryBase, log: &BTreeMap<Vec<u8>, EventRow>) {
    let overlays = rows(base, table::ANNOTATIONS);
    let pins = rows(base, table::PINS);
    for (key, overlay) in &overlays {
        assert!(!overlay.is_empty());
        let body = &log[key].body;
        assert!(body.is_message());
        assert_eq!(overlay.thread.map_or(0, |thread| thread.replies), count(base, table::id::THREAD, key));
        assert_eq!(overlay.edited.map_or(0, |edited| edited.count), count(base, table::id::VERSION, key));
        let counted: u64 = overlay.reactions.iter().map(|reaction| reaction.count).sum();
        assert!(overlay.reactions.iter().all(|reaction| reaction.count > 0));
        if matches!(body, EventBody::Message { .. }) {
            assert_eq!(counted, count(base, table::id::REACTION, key));
        }
        let (room, seq) = (&key[..16], number(&key[16..]));
        let pinned = pins.get(room).is_some_and(|row| row.pins.iter().any(|pin| pin.seq == seq));
        assert_eq!(overlay.pinned_ms.is_some(), pinned);
    }
    let pinned: usize = pins.values().map(|row| row.pins.len()).sum();
    assert_eq!(pinned, overlays.values().filter(|overlay| overlay.pinned_ms.is_some()).count());
    let mine = rows(base, table::MY_REACTIONS);
    let mine: usize = mine.values().map(|row| row.emojis.len()).sum();
    assert_eq!(mine as u64, count(base, table::id::REACTION, &[]));
}

/// The table of open messages names exactly those that are being written, under their senders.
fn check_open_live(base: &MemoryBase, log: &BTreeMap<Vec<u8>, EventRow>) {
    let mut listed = BTreeSet::new();
    for (key, row) in rows(base, table::OPEN_LIVE) {
        assert!(!row.open.is_empty());
        listed.extend(row.open.iter().map(|open| (key.clone(), open.seq)));
    }
    let written = log.iter().filter_map(|(key, row)| match &row.body {
        EventBody::Message { extra: Some(extra), .. } if extra.is_being_written() => {
            Some(([&key[..16], row.user.as_str().as_bytes()].concat(), number(&key[16..])))
        }
        _ => None,
    });
    assert_eq!(listed, written.collect::<BTreeSet<_>>());
}

/// A result is the sum of its votes, and of those of erased voters. Votes without a result are about to be swept.
fn check_votes(base: &MemoryBase) {
    let mut votes = rows(base, table::VOTE);
    for (poll, overlay) in rows(base, table::ANNOTATIONS) {
        let Some(tally) = overlay.poll else { continue };
        assert_eq!(tally.voters, count(base, table::id::VOTE, &poll) + tally.erased_voters);
        for (answer, counted) in (0..).zip(tally.counts) {
            let chosen =
                votes.iter().filter(|(key, row)| key.starts_with(&poll) && row.answers.contains(&answer));
            let known = chosen.count() as u64;
            assert!((known..=known + tally.erased_voters).contains(&counted), "{known} of {counted} votes");
        }
        votes.retain(|key, _| !key.starts_with(&poll));
    }
    assert!(votes.keys().all(|key| count(base, table::id::SWEEP, &key[..24]) == 1), "{votes:?}");
}

/// No row contains any version of a deleted message's text.
fn check_that_deleted_texts_are_gone(base: &MemoryBase, events: &[ShardEvent]) {
    let mut texts: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    let mut dead = BTreeSet::new();
    for event in events {
        let ShardEvent::Room(event) = event else { continue };
        match &event.row.body {
            EventBody::Message { text, extra, .. } => {
                let known = texts.entry((event.room, event.seq)).or_default();
                known.insert(text.clone());
                if let Some(extra) = extra
                    && let madang_model::row::Content::Opaque { data, .. } = &extra.content
                {
                    known.insert(data.clone());
                }
            }
            EventBody::Edited { target, now: Some(now), .. } => {
                let known = texts.entry((event.room, *target)).or_default();
                known.insert(now.text.clone());
                known.extend(now.data.clone());
            }
            EventBody::Deleted { target, .. } => dead.extend(texts.remove(&(event.room, *target))),
            EventBody::Expired { after, before } => {
                dead.extend((after + 1..*before).filter_map(|seq| texts.remove(&(event.room, seq))));
            }
            _ => {}
        }
    }
    let alive: BTreeSet<String> = texts.into_values().flatten().collect();
    for text in dead.iter().flatten().filter(|text| !text.is_empty() && !alive.contains(*text)) {
        let holds = |row: &[u8]| row.windows(text.len()).any(|part| part == text.as_bytes());
        let kept = base.0.iter().find(|(_, row)| holds(row));
        assert!(kept.is_none(), "{text} was deleted and is in {kept:?}");
    }
}

fn number(key: &[u8]) -> u64 {
    u64::from_be_bytes(key.try_into().unwrap())
}
