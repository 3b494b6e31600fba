//! The rooms of a shard that have changed lately, by position in its feed. With it, search and notifications catch up without
//! looking into every room. The journal belongs to the node, and is in no snapshot or backup.
//!
//! Each write of the state machine that moves the position replaces the newest page, in the same atomic write. That page says
//! which positions the journal covers. So a reader sees if events came in a snapshot, or were applied by an older release.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use madang_model::id::RoomId;
use madang_model::row::{Row, table};
use madang_model::{GroupId, StorageError};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::rows::RowKey;
use madang_storage::{Direction, KeyRange, RowChange, ScanLimit, StateStore};
use parking_lot::Mutex;

use super::group_state::{AppliedSplit, GroupState};
use super::row_layout::{KeyPrefix, META_SHARD};

const OF_JOURNAL: KeyPrefix = KeyPrefix { shard: META_SHARD - 3, generation: 0 };
/// By group and number: `since` and `through`, then each room with its position.
const PAGES: u8 = 1;
/// By group: the group from which it was split off, and the position at that moment.
const PARENTS: u8 = 2;
const ROOMS_ON_PAGE: usize = 64;
const ROOM_BYTES: usize = size_of::<RoomId>() + size_of::<u64>();
/// About 3 MB, and three times the messages that the search index may lose in a crash.
const PAGES_MAX: u64 = 2_048;

/// The newest page of one replica, and the [copy](GroupState::copy) of the rows that it follows.
#[derive(Default)]
pub(crate) struct RoomJournal(Mutex<Option<(Option<u64>, JournalPage)>>);

#[derive(Default)]
struct JournalPage {
    number: u64,
    /// This page and those before it have all rooms with events after `since`, up to `through`.
    since: u64,
    through: u64,
    /// With the position after the last write that changed the room. No earlier page has a later one.
    rooms: Vec<(RoomId, u64)>,
}

impl RoomJournal {
    /// Adds its rows to the `changes` of a write that is about to bring `state` to `pos`.
    pub(super) fn record<V>(
        &self,
        state: &GroupState,
        pos: u64,
        writes: &BTreeMap<RowKey, V>,
        splits: &[AppliedSplit],
        changes: &mut Vec<RowChange>,
    ) {
        let (group, copy, mut newest) = (state.group(), state.copy(), self.0.lock());
        if group == GroupId::META {
            return;
        }
        changes.extend(splits.iter().filter_map(|split| parent_row(group, split)));
        if newest.as_ref().is_none_or(|(follows, _)| *follows != copy) {
            // The store has noted any damage, and readers see that the journal ends early.
            *newest = JournalPage::continuing(state).ok().map(|page| (copy, page));
        }
        if let Some((_, page)) = newest.as_mut().filter(|(_, page)| page.through != pos) {
            let keys = writes.keys().filter(|(table, _)| *table == table::id::ROOM);
            let rooms = keys.filter_map(|(_, key)| key.as_slice().try_into().ok().map(RoomId));
            page.add(group, pos, rooms, changes);
        }
    }

    /// All rooms that have events after `pos`, and perhaps others. `None`: the journal does not reach back so far.
    pub(crate) fn rooms_since(state: &GroupState, pos: u64) -> Option<BTreeSet<RoomId>> {
        let (store, mut rooms) = (state.store().uncached(), BTreeSet::new());
        let (mut group, mut through) = (state.group(), stored_pos(state).ok()?);
        while let Some((parent, split_at)) = parent_of(&store, group).filter(|(_, split_at)| pos < *split_at)
        {
            rooms.extend(rooms_between(&store, group, split_at, through)?);
            (group, through) = (parent, split_at);
        }
        rooms.extend(rooms_between(&store, group, pos, through)?);
        Some(rooms)
    }
}

impl JournalPage {
    /// The page that takes the next write of these rows.
    fn continuing(state: &GroupState) -> Result<Self, StorageError> {
        let (pos, mut newest) = (stored_pos(state)?, Self::default());
        newest_first(state.store(), state.group(), &mut |page| {
            newest = page;
            ControlFlow::Break(())
        })?;
        Ok(if newest.through == pos { newest } else { Self { since: pos, through: pos, ..newest } })
    }

    fn add(
        &mut self,
        group: GroupId,
        pos: u64,
        rooms: impl Iterator<Item = RoomId>,
        changes: &mut Vec<RowChange>,
    ) {
        for room in rooms {
            if let Some((_, changed_at)) = self.rooms.iter_mut().find(|(known, _)| *known == room) {
                *changed_at = pos;
                continue;
            }
            if self.rooms.len() >= ROOMS_ON_PAGE {
                changes.push(self.row(group));
                self.rooms.clear();
                self.number += 1;
                changes
                    .extend(self.number.checked_sub(PAGES_MAX).map(|oldest| (page_key(group, oldest), None)));
            }
            self.rooms.push((room, pos));
        }
        self.through = pos;
        changes.push(self.row(group));
    }

    fn row(&self, group: GroupId) -> RowChange {
        let mut row = Vec::with_capacity(2 * size_of::<u64>() + ROOM_BYTES * self.rooms.len());
        row.extend_from_slice(&self.since.to_be_bytes());
        row.extend_from_slice(&self.through.to_be_bytes());
        for (room, pos) in &self.rooms {
            row.extend_from_slice(&room.0);
            row.extend_from_slice(&pos.to_be_bytes());
        }
        (page_key(group, self.number), Some(row))
    }

    fn parse(key: &[u8], row: &[u8]) -> Option<Self> {
        let (since, row) = row.split_first_chunk()?;
        let (through, rooms) = row.split_first_chunk()?;
        let room =
            |bytes: &[u8]| Some((RoomId(*bytes.first_chunk()?), u64::from_be_bytes(*bytes.last_chunk()?)));
        Some(Self {
            number: u64::from_be_bytes(*key.last_chunk()?),
            since: u64::from_be_bytes(*since),
            through: u64::from_be_bytes(*through),
            rooms: rooms.chunks(ROOM_BYTES).map(room).collect::<Option<_>>()?,
        })
    }
}

/// The rooms that have changed after `since`, if a group's pages cover all positions from there up to `through`.
fn rooms_between(store: &StateStore, group: GroupId, since: u64, through: u64) -> Option<Vec<RoomId>> {
    if through <= since {
        return Some(Vec::new());
    }
    let (mut rooms, mut is_covered, mut is_complete) = (Vec::new(), false, false);
    let mut take = |page: JournalPage| {
        is_covered |= page.since <= since && through <= page.through;
        is_complete = page.number == 0 || page.rooms.iter().any(|(_, pos)| *pos <= since);
        rooms.extend(page.rooms.iter().filter(|(_, pos)| *pos > since).map(|(room, _)| *room));
        if is_covered && !is_complete { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    };
    newest_first(store, group, &mut take).ok()?;
    (is_covered && is_complete).then_some(rooms)
}

fn newest_first(
    store: &StateStore,
    group: GroupId,
    visit: &mut dyn FnMut(JournalPage) -> ControlFlow<()>,
) -> Result<(), StorageError> {
    let pages = KeyRange { from: page_key(group, 0), to: page_key(group, u64::MAX) };
    let mut take =
        |key: &[u8], row: &[u8]| JournalPage::parse(key, row).map_or(ControlFlow::Break(()), &mut *visit);
    store.scan(&pages, Direction::Descending, ScanLimit::NONE, &mut take).map(drop)
}

fn stored_pos(state: &GroupState) -> Result<u64, StorageError> {
    Ok(state.load::<ShardCounters>(COUNTERS_KEY)?.map_or(0, |counters| counters.pos))
}

fn page_key(group: GroupId, number: u64) -> Vec<u8> {
    OF_JOURNAL.key(PAGES, &[group.0.to_be_bytes().as_slice(), &number.to_be_bytes()].concat())
}

fn parent_row(parent: GroupId, (op, rows): &AppliedSplit) -> Option<RowChange> {
    let (_, counters) =
        rows.iter().find(|(key, _)| key.split_first() == Some((&table::id::SHARD, COUNTERS_KEY)))?;
    let (child, pos) = (op.child.checked_add(1)?, ShardCounters::decode(counters).ok()?.pos);
    let row = [parent.0.to_be_bytes().as_slice(), &pos.to_be_bytes()].concat();
    (parent.0 < child).then(|| (OF_JOURNAL.key(PARENTS, &child.to_be_bytes()), Some(row)))
}

fn parent_of(store: &StateStore, group: GroupId) -> Option<(GroupId, u64)> {
    let row = store.get(&OF_JOURNAL.key(PARENTS, &group.0.to_be_bytes())).ok()??;
    Some((GroupId(u16::from_be_bytes(*row.first_chunk()?)), u64::from_be_bytes(*row.last_chunk()?)))
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use madang_model::id::ShardId;
    use madang_rules::command::{Command, Op};
    use madang_rules::event::ShardEvent;
    use madang_rules::slots::SlotMap;
    use madang_rules::split::SplitOp;
    use madang_rules::strategies::commands;
    use madang_storage::StateOptions;
    use proptest::strategy::{Strategy, ValueTree};
    use proptest::test_runner::TestRunner;
    use tempfile::TempDir;

    use super::super::ShardSeed;
    use super::super::snapshot_transfer_tests::Replica;
    use super::*;

    const GROUP: GroupId = GroupId(1);

    fn open(folder: &TempDir) -> StateStore {
        StateStore::open(folder.path(), &StateOptions::default()).unwrap()
    }

    /// Applies random commands until rooms have events. Returns the position and the room of each.
    async fn talk(replica: &mut Replica, runner: &mut TestRunner) -> Vec<(u64, RoomId)> {
        let mut told = Vec::new();
        for _ in 0..200 {
            let mut some = commands().new_tree(runner).unwrap().current();
            some.retain(|command| !matches!(command.op, Op::Split(_)));
            for write in some.chunks(3) {
                told.extend(replica.run(write, 1).await.iter().filter_map(|event| match event {
                    ShardEvent::Room(event) => Some((event.row.pos, event.room)),
                    _ => None,
                }));
            }
            if !told.is_empty() {
                return told;
            }
        }
        panic!("no room had an event");
    }

    fn has_all(state: &GroupState, events: &[(u64, RoomId)]) -> bool {
        events.iter().all(|(pos, room)| {
            RoomJournal::rooms_since(state, pos - 1).is_some_and(|rooms| rooms.contains(room))
        })
    }

    #[tokio::test]
    async fn it_reaches_back_through_a_split_but_not_through_a_snapshot() {
        let (folders, mut runner) = ([(); 2].map(|()| TempDir::new().unwrap()), TestRunner::deterministic());
        let stores = folders.each_ref().map(open);
        let [mut one, mut other] = stores.each_ref().map(|store| Replica::open(store, GROUP));
        let early = talk(&mut one, &mut runner).await;
        assert!(has_all(&one.state, &early));

        other.run(&[], 1).await;
        other.install(&one).await;
        let missed = stored_pos(&other.state).unwrap() - 1;
        assert_eq!(RoomJournal::rooms_since(&other.state, missed), None);
        let late = talk(&mut other, &mut runner).await;
        assert_eq!(RoomJournal::rooms_since(&other.state, missed), None);
        assert!(has_all(&other.state, &late));

        let (_, op) = SplitOp::of(SlotMap::new(1), ShardId(1)).unwrap();
        one.run(&[Command::by_node(1, Op::Split(op))], 1).await;
        let child = GroupState::open(stores[0].clone(), GroupId(2)).unwrap();
        child.adopt(&ShardSeed::all(&stores[0]).unwrap()[0]).unwrap();
        assert!(has_all(&child, &early));
    }

    #[test]
    fn it_has_exactly_the_later_rooms_as_long_as_their_pages_are_kept() {
        let (folder, mut page) = (TempDir::new().unwrap(), JournalPage::default());
        let (store, mut changes) = (open(&folder), Vec::new());
        let rooms = |numbers: Range<u64>| numbers.map(|number| RoomId(u128::from(number).to_be_bytes()));
        for write in 0..1_400 {
            page.add(GROUP, write + 1, rooms(100 * write..100 * (write + 1)), &mut changes);
        }
        store.write_later(changes).unwrap();
        let since = |pos| rooms_between(&store, GROUP, pos, 1_400).map(BTreeSet::from_iter);
        for pos in [1_400, 1_399, 1_392, 100] {
            assert!(since(pos) == Some(rooms(100 * pos..140_000).collect()), "{pos}");
        }
        assert!(since(80).is_none() && rooms_between(&store, GROUP, 1_399, 1_401).is_none());
    }

    #[test]
    fn a_page_never_changes() {
        let page = JournalPage { number: 9, since: 5, through: 7, rooms: vec![(RoomId([b'r'; 16]), 6)] };
        let (key, row) = page.row(GROUP);
        assert_eq!(key, b"\xff\xfc\0\0\0\0\x01\0\x01\0\0\0\0\0\0\0\x09");
        assert_eq!(row.unwrap(), b"\0\0\0\0\0\0\0\x05\0\0\0\0\0\0\0\x07rrrrrrrrrrrrrrrr\0\0\0\0\0\0\0\x06");
    }
}
