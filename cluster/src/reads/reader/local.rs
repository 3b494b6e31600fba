//! Reads the rows that were applied on this node, without asking other nodes.
//!
//! Invariant: a reader belongs to one copy of the rows. Once that is replaced or removed, each read fails: it never
//! returns "no rows" instead.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use madang_model::StorageError;
use madang_model::id::{IdentityId, RoomId, SessionId, ShardId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{
    AccountIdentityRow, CachedRow, DirectBlocksRow, Effect, EventRow, IdentityRow, MemberRow, OutboxRow,
    PresenceRow, RoomActivity, RoomRow, Row, SecondFactorRow, SessionRow, UserRoomRow, UserRow, table,
};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::event::RoomEvent;
use madang_rules::slots::{SlotMap, SlotRange};
use madang_storage::{
    Direction, KeyChoice, KeyRange, RoomPage, RoomPageLimit, ScanLimit, StateStore, prefix_end,
};

use crate::error::ClusterError;
use crate::reads::reader::log_page::{EventPage, LogEnd, LogEnds, LogPage};
use crate::replication::raft::{GroupState, KeyPrefix, choose_within};

/// Fewer rooms are read from their rows: it takes little time, and the lists of most people take no memory then.
const CACHED_FROM_ROOMS: usize = 4;

/// The entries of a user's list by id, and the id before which shelved ones are left out.
pub(super) type WholeRoomList = (Vec<(RoomId, UserRoomRow)>, Option<RoomId>);

/// Reads one group's rows on this node.
#[derive(Clone)]
pub(crate) struct LocalReader {
    state: Arc<GroupState>,
    store: StateStore,
    copy: Option<u64>,
    /// Lists have only rows of these slots; `None`: all rows.
    slots: Option<SlotRange>,
    /// Where the bytes of single rows and of lists are added up.
    bytes_read: Option<Arc<AtomicU64>>,
}

impl LocalReader {
    pub(crate) fn new(state: Arc<GroupState>) -> Self {
        let (store, copy) = (state.store().clone(), state.copy());
        Self { slots: state.layout().slots(), state, store, copy, bytes_read: None }
    }

    /// A reader that adds the bytes of single rows and of lists to `bytes`.
    pub(crate) fn counting(self, bytes: Arc<AtomicU64>) -> Self {
        Self { bytes_read: Some(bytes), ..self }
    }

    fn count(&self, key: &[u8], row: &[u8]) {
        if let Some(bytes) = &self.bytes_read {
            bytes.fetch_add((key.len() + row.len()) as u64, Ordering::Relaxed);
        }
    }

    /// A reader of the rows that the shard has by this map, which may know of a split that is not applied here yet.
    pub(crate) fn within(self, slots: SlotMap) -> Self {
        let range = self.state.shard().filter(|_| slots.has_grown()).map(|shard| slots.range(shard));
        Self { slots: range.or(self.slots), ..self }
    }

    /// Where the rows are: their prefix, and their first slot if the prefix is shared.
    pub(super) fn place(&self) -> ((ShardId, u32), Option<u16>) {
        (self.room_logs(), self.slots.map(|slots| slots.from))
    }

    /// A reader whose lists also have the rows of `next`; `None` unless these are of the next slots under the same prefix.
    pub(super) fn joined_with(&self, next: &Self) -> Option<Self> {
        let (own, other) = (self.slots?, next.slots?);
        let slots = Some(SlotRange { from: own.from, to: other.to });
        (own.to == other.from && self.room_logs() == next.room_logs()).then(|| Self { slots, ..self.clone() })
    }

    /// Errors: the rows have been replaced or removed since this reader was made. Called after each read.
    pub(super) fn check_rows_are_here(&self) -> Result<(), ClusterError> {
        if self.copy.is_some() && self.state.copy() == self.copy {
            return Ok(());
        }
        Err(ClusterError::Unavailable {
            why: "the shard's rows on this node were replaced or moved".to_owned(),
        })
    }

    /// A reader that fails with `NotInMemory` instead of waiting for the disk.
    pub(super) fn in_memory(&self) -> Self {
        Self { state: Arc::clone(&self.state), store: self.store.in_memory(), bytes_read: None, ..*self }
    }

    /// A reader for scans, which adds nothing to the caches.
    pub(crate) fn uncached(&self) -> Self {
        Self { store: self.store.uncached(), ..self.clone() }
    }

    /// A room's row.
    pub(crate) fn room(&self, room: &RoomId) -> Result<Option<RoomRow>, ClusterError> {
        self.load(table::ROOM, room)
    }

    /// The rows of the shard's rooms by id, after this one, deleted ones included.
    pub(crate) fn room_rows(
        &self,
        after: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<(RoomId, RoomRow)>, ClusterError> {
        let after = after.as_ref().map(|room| room.0.as_slice());
        self.list(table::ROOM, &[], after, limit, |key, row| Ok((room_id(key)?, RoomRow::decode(row)?)))
    }

    /// The newest seq of each room; 0 if it does not exist.
    pub(crate) fn newest_seqs(&self, rooms: &[RoomId]) -> Result<Vec<(RoomId, u64)>, ClusterError> {
        let rows = self.activity(rooms)?.into_iter();
        Ok(rooms.iter().zip(rows).map(|(room, row)| (*room, row.map_or(0, |row| row.last_seq))).collect())
    }

    /// How active rooms are, in order.
    pub(super) fn activity(&self, rooms: &[RoomId]) -> Result<Vec<Option<RoomActivity>>, ClusterError> {
        if rooms.len() < CACHED_FROM_ROOMS {
            return self.stored_activity(rooms);
        }
        let (mut found, read) = self.state.activity.lock().get(rooms);
        let missing: Vec<RoomId> =
            rooms.iter().zip(&found).filter(|(_, found)| found.is_none()).map(|(room, _)| *room).collect();
        if missing.is_empty() {
            return self.check_rows_are_here().map(|()| found);
        }
        let stored = self.stored_activity(&missing)?;
        let existing = missing.into_iter().zip(&stored).filter_map(|(room, row)| Some((room, (*row)?)));
        self.state.activity.lock().keep(read, existing);
        found.iter_mut().filter(|found| found.is_none()).zip(stored).for_each(|(found, row)| *found = row);
        Ok(found)
    }

    fn stored_activity(&self, rooms: &[RoomId]) -> Result<Vec<Option<RoomActivity>>, ClusterError> {
        self.decode_all(table::ROOM, rooms, |row| RoomActivity::decode(row.bytes()))
    }

    /// The position of the shard's feed, and the ends of these rooms' logs.
    pub(crate) fn log_ends(&self, rooms: &[RoomId]) -> Result<LogEnds, ClusterError> {
        // Read first, so that the rows below are at least as new.
        let pos = self.own::<ShardCounters>(COUNTERS_KEY)?.map_or(0, |counters| counters.pos);
        if rooms.is_empty() {
            return Ok(LogEnds { pos, rooms: Vec::new() });
        }
        let heads = self.newest_seqs(rooms)?;
        let keys = heads.iter().map(|(room, seq)| (room, *seq));
        // A room without events has no event with seq 0 either.
        let newest = self.load_all(table::ROOM_LOG, keys)?.into_iter();
        let tail = |((room, seq), event): ((RoomId, u64), Option<EventRow>)| LogEnd {
            room,
            seq,
            pos: event.map_or(0, |event| event.pos),
        };
        Ok(LogEnds { pos, rooms: heads.into_iter().zip(newest).map(tail).collect() })
    }

    /// A user's membership in a room.
    pub(crate) fn member(&self, room: &RoomId, user: &UserId) -> Result<Option<MemberRow>, ClusterError> {
        self.load(table::MEMBER, (room, user))
    }

    /// The first few members of a room, through the row cache.
    pub(super) fn first_members(
        &self,
        room: &RoomId,
        limit: usize,
    ) -> Result<Vec<(UserId, MemberRow)>, ClusterError> {
        let prefix = self.state.key(table::MEMBER, &room.0);
        let is_here = choose_within(self.slots, &prefix) == KeyChoice::Visit;
        let rows = if is_here { self.store.list_cached(&prefix, limit)? } else { Vec::new() };
        self.check_rows_are_here()?;
        let members = rows.into_iter().map(|(key, row)| {
            self.count(&key, row.bytes());
            Ok((text_id(key.get(prefix.len()..).unwrap_or_default(), UserId::parse)?, row.decode()?))
        });
        members.collect()
    }

    /// A page of a room's log, limited by events and by bytes of stored rows (one event always fits).
    pub(crate) fn events(
        &self,
        room: &RoomId,
        page: LogPage,
        limit: usize,
        bytes_max: usize,
    ) -> Result<EventPage, ClusterError> {
        let (store, (home, generation)) = (&self.store, self.room_logs());
        let limit = RoomPageLimit { items: limit, bytes: bytes_max };
        let oldest =
            || Ok::<_, ClusterError>(self.room(room)?.map_or(0, |row| row.retention.expired.through + 1));
        let found: RoomPage = match page {
            LogPage::Newest => store.page_between(home, generation, *room, oldest()?..u64::MAX, limit),
            LogPage::Before(seq) => store.page_between(home, generation, *room, oldest()?..seq, limit),
            LogPage::After(seq) => store.page_after(home, generation, *room, seq, limit),
            LogPage::Around(seq) => store.page_around(home, generation, *room, seq, limit),
        }?;
        self.check_rows_are_here()?;
        let events = found.events.iter().map(|(seq, bytes)| {
            let row = EventRow::decode(bytes)?;
            Ok(RoomEvent::new(*room, *seq, row))
        });
        let mut events = events.collect::<Result<Vec<_>, ClusterError>>()?;
        self.hang(room, &mut events)?;
        self.add_names(room, &mut events)?;
        Ok(EventPage { events: events.into_iter().map(Arc::new).collect(), more: found.more })
    }

    /// An account.
    pub(crate) fn user(&self, user: &UserId) -> Result<Option<UserRow>, ClusterError> {
        self.load(table::USER, user)
    }

    /// One of a user's sessions.
    pub(crate) fn session(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ClusterError> {
        self.load(table::SESSION, (user, session))
    }

    /// Which user an identity is.
    pub(crate) fn identity(&self, identity: &IdentityId) -> Result<Option<IdentityRow>, ClusterError> {
        self.load(table::IDENTITY, identity)
    }

    /// The second factor of an account.
    pub(crate) fn second_factor(&self, user: &UserId) -> Result<Option<SecondFactorRow>, ClusterError> {
        self.load(table::SECOND_FACTOR, user)
    }

    /// To which identity an account belongs.
    pub(crate) fn account_identity(&self, user: &UserId) -> Result<Option<AccountIdentityRow>, ClusterError> {
        self.load(table::ACCOUNT_IDENTITY, user)
    }

    /// Blocks between the two users of a direct room.
    pub(crate) fn pair(&self, room: &RoomId) -> Result<Option<DirectBlocksRow>, ClusterError> {
        self.load(table::DIRECT_BLOCKS, room)
    }

    /// A user's stored presence.
    pub(crate) fn presence(&self, user: &UserId) -> Result<Option<PresenceRow>, ClusterError> {
        self.load(table::PRESENCE, user)
    }

    /// All rooms in a user's list, including tombstones of former rooms.
    pub(crate) fn user_rooms(&self, user: &UserId) -> Result<Vec<(RoomId, UserRoomRow)>, ClusterError> {
        self.first_user_rooms(user, usize::MAX)
    }

    /// The same with the newest `shelved_max` shelved rooms.
    pub(super) fn whole_room_list(
        &self,
        user: &UserId,
        shelved_max: usize,
    ) -> Result<WholeRoomList, ClusterError> {
        let unshelved = self.user_rooms(user)?;
        if self.shelved_pos(user)? == 0 {
            return Ok((unshelved, None));
        }
        let prefix = self.state.key(table::SHELVED_ROOM, &user.key_prefix());
        let range = KeyRange { to: prefix_end(&prefix), from: prefix.clone() };
        let mut shelved =
            self.walk(&range, Direction::Descending, shelved_max.saturating_add(1), |key, row| {
                Ok((room_id(key.get(prefix.len()..).unwrap_or_default())?, UserRoomRow::decode(row)?))
            })?;
        let has_more = shelved.len() > shelved_max;
        shelved.truncate(shelved_max);
        let rest_before = shelved.last().filter(|_| has_more).map(|(room, _)| *room);
        // An entry may move either way between two reads. The last one that has it is right.
        let mut rooms = BTreeMap::new();
        rooms.extend(unshelved.into_iter().chain(shelved).chain(self.user_rooms(user)?));
        Ok((rooms.into_iter().collect(), rest_before))
    }

    /// The position of the feed at which the last shelved room was archived; 0: there never was one.
    pub(super) fn shelved_pos(&self, user: &UserId) -> Result<u64, ClusterError> {
        Ok(self.load(table::RECENT_ARCHIVE, user)?.map_or(0, |recent| recent.shelved_pos))
    }

    /// The first `limit` rooms in a user's list.
    pub(super) fn first_user_rooms(
        &self,
        user: &UserId,
        limit: usize,
    ) -> Result<Vec<(RoomId, UserRoomRow)>, ClusterError> {
        self.list_entries(table::USER_ROOM, user, None, limit)
    }

    /// The ids of the first `limit` rooms in a user's list, from `from` on, shelved ones included.
    pub(super) fn user_room_ids(
        &self,
        user: &UserId,
        from: Option<RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomId>, ClusterError> {
        let before = from.and_then(|from| u128::from_be_bytes(from.0).checked_sub(1)).map(u128::to_be_bytes);
        let after = before.as_ref().map(<[u8; 16]>::as_slice);
        let mut ids = self.list(table::USER_ROOM, &user.key_prefix(), after, limit, |key, _| room_id(key))?;
        ids.extend(self.list(table::SHELVED_ROOM, &user.key_prefix(), after, limit, |key, _| room_id(key))?);
        ids.sort_unstable();
        ids.dedup();
        ids.truncate(limit);
        Ok(ids)
    }

    /// The entries of a user in one of the two tables, by id, after `after`.
    pub(super) fn list_entries(
        &self,
        table: Table<(&UserId, &RoomId), UserRoomRow>,
        user: &UserId,
        after: Option<&RoomId>,
        limit: usize,
    ) -> Result<Vec<(RoomId, UserRoomRow)>, ClusterError> {
        self.list(table, &user.key_prefix(), after.map(|room| room.0.as_slice()), limit, |key, bytes| {
            Ok((room_id(key)?, UserRoomRow::decode(bytes)?))
        })
    }

    /// The user's list has every room that was left or archived after this position of the shard's feed.
    pub(crate) fn gone_before(&self, user: &UserId) -> Result<u64, ClusterError> {
        let gones = self.load(table::LEFT_ROOMS, user)?;
        Ok(gones.map_or(0, |gones| gones.forgotten_pos).max(self.shelved_pos(user)?))
    }

    /// One room in a user's list.
    pub(crate) fn user_room(
        &self,
        user: &UserId,
        room: &RoomId,
    ) -> Result<Option<UserRoomRow>, ClusterError> {
        match self.load(table::USER_ROOM, (user, room))? {
            None => self.load(table::SHELVED_ROOM, (user, room)),
            listed => Ok(listed),
        }
    }

    /// The oldest undelivered effects with an id above `after`.
    pub(crate) fn outbox(&self, after: u64, limit: usize) -> Result<Vec<(u64, Effect)>, ClusterError> {
        self.list(table::OUTBOX, &[], Some(&after.to_be_bytes()), limit, |key, bytes| {
            let id = key.try_into().map(u64::from_be_bytes).map_err(|_| odd_key(key))?;
            Ok((id, OutboxRow::decode(bytes)?.effect))
        })
    }

    /// A row of the group itself.
    pub(crate) fn own<R: Row>(&self, key: &[u8]) -> Result<Option<R>, ClusterError> {
        self.load(table::shard_rows(), key)
    }

    /// The shard number and the generation in the keys of rooms' logs.
    pub(super) fn room_logs(&self) -> (ShardId, u32) {
        let KeyPrefix { shard, generation } = self.state.layout().prefix_of(table::id::ROOM_LOG);
        (ShardId(shard), generation)
    }

    /// The group's state.
    pub(super) fn state(&self) -> &GroupState {
        &self.state
    }

    pub(super) fn load<K: TableKey, R: Row>(
        &self,
        table: Table<K, R>,
        key: K,
    ) -> Result<Option<R>, ClusterError> {
        let (table, key) = table.row_key(key);
        let row = self.store.get_cached(&self.state.key(table, &key))?;
        self.count(&key, row.as_deref().map(CachedRow::bytes).unwrap_or_default());
        self.check_rows_are_here()?;
        Ok(row.map(|row| row.decode()).transpose()?)
    }

    pub(super) fn load_all<K: TableKey, R: Row>(
        &self,
        table: Table<K, R>,
        keys: impl IntoIterator<Item = K>,
    ) -> Result<Vec<Option<R>>, ClusterError> {
        self.decode_all(table, keys, CachedRow::decode::<R>)
    }

    /// The rows under these keys, in order; cheaper than single reads.
    fn decode_all<K: TableKey, R, T>(
        &self,
        table: Table<K, R>,
        keys: impl IntoIterator<Item = K>,
        decode: impl Fn(&CachedRow) -> Result<T, StorageError>,
    ) -> Result<Vec<Option<T>>, ClusterError> {
        let whole: Vec<Vec<u8>> =
            keys.into_iter().map(|key| self.state.key(table, &table.row_key(key).1)).collect();
        let rows = self.store.multi_get_cached(&whole)?.into_iter();
        self.check_rows_are_here()?;
        rows.map(|row| Ok(row.map(|row| decode(&row)).transpose()?)).collect()
    }

    /// Rows of `table` under `prefix`, ordered by the rest of their keys, after `after`.
    pub(super) fn list<T>(
        &self,
        table: impl Into<u8>,
        prefix: &[u8],
        after: Option<&[u8]>,
        limit: usize,
        read: impl Fn(&[u8], &[u8]) -> Result<T, StorageError>,
    ) -> Result<Vec<T>, ClusterError> {
        let whole = self.state.key(table, prefix);
        let from = match after {
            // The smallest key after another is that key with a zero byte appended.
            Some(after) => [whole.as_slice(), after, &[0]].concat(),
            None => whole.clone(),
        };
        let range = KeyRange { from, to: prefix_end(&whole) };
        self.walk(&range, Direction::Ascending, limit, |key, value| {
            read(key.get(whole.len()..).unwrap_or_default(), value)
        })
    }

    /// Rows in a range of complete keys.
    pub(super) fn walk<T>(
        &self,
        range: &KeyRange,
        direction: Direction,
        limit: usize,
        read: impl Fn(&[u8], &[u8]) -> Result<T, StorageError>,
    ) -> Result<Vec<T>, ClusterError> {
        // A range that ends before its start is empty; RocksDB would reject it.
        if !range.to.is_empty() && range.from >= range.to {
            return self.check_rows_are_here().map(|()| Vec::new());
        }
        let mut rows = Vec::new();
        let mut broken = None;
        let limit = ScanLimit { items: limit, bytes: usize::MAX };
        let filter = |key: &[u8]| choose_within(self.slots, key);
        self.store.scan_where(
            range,
            direction,
            limit,
            &filter,
            &mut |key, value| match read(key, value) {
                Ok(row) => {
                    self.count(key, value);
                    rows.push(row);
                    ControlFlow::Continue(())
                }
                Err(error) => {
                    broken = Some(error);
                    ControlFlow::Break(())
                }
            },
        )?;
        self.check_rows_are_here()?;
        broken.map_or(Ok(rows), |error| Err(error.into()))
    }
}

fn room_id(key: &[u8]) -> Result<RoomId, StorageError> {
    key.try_into().map(RoomId).map_err(|_| odd_key(key))
}

pub(super) fn text_id<T, E>(key: &[u8], parse: impl Fn(&str) -> Result<T, E>) -> Result<T, StorageError> {
    let text = std::str::from_utf8(key).map_err(|_| odd_key(key))?;
    parse(text).map_err(|_| odd_key(key))
}

pub(super) fn odd_key(key: &[u8]) -> StorageError {
    StorageError::Corrupt { what: format!("a key that no row has: {key:02x?}") }
}
