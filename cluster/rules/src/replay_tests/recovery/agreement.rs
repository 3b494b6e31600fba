//! What holds between the shards of a cluster in which no effect waits.

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{
    BlockRow, Blocked, MemberState, Relation, ReportTarget, Role, RoomKind, RoomLife, Row, SuspendedRow,
    UserRow, table,
};

use super::{NOW_MS, SHARDS};
use crate::command_scope::{COUNTERS_KEY, ShardCounters};
use crate::direct_room::direct_room;
use crate::replay_tests::invariants::{count, rows};
use crate::rows::{MemoryBase, RowSet};
use crate::slots::SlotMap;

/// The rows of all shards together.
struct AllRows(MemoryBase);

impl AllRows {
    fn of(shards: &[MemoryBase]) -> Self {
        Self(MemoryBase(shards.iter().flat_map(|shard| shard.0.clone()).collect()))
    }

    fn get<K: TableKey, R: Row>(&self, table: Table<K, R>, key: K) -> Option<R> {
        RowSet::new(&self.0).load(table, key).unwrap()
    }

    /// A name without an account could be taken by a stranger.
    fn account(&self, user: &UserId) -> UserRow {
        self.get(table::USER, user).unwrap_or_else(|| panic!("the name {user} is free"))
    }

    fn has_event(&self, room: &RoomId, seq: u64) -> bool {
        self.get(table::ROOM, room).is_some_and(|room_row| seq <= room_row.last_seq)
    }

    fn is_suspended(&self, table: Table<&UserId, SuspendedRow>, key: &[u8]) -> bool {
        self.get(table.by_bytes(), key).is_some_and(|row| row.until.holds(NOW_MS))
    }
}

fn name(bytes: &[u8]) -> UserId {
    UserId::stored(str::from_utf8(bytes).unwrap()).unwrap()
}

fn user_first(key: &[u8]) -> (UserId, &[u8]) {
    let end = key.iter().position(|byte| *byte == 0).unwrap();
    (name(&key[..end]), &key[end + 1..])
}

fn room(key: &[u8]) -> RoomId {
    RoomId(key[..16].try_into().unwrap())
}

fn staff_version(shards: &[MemoryBase]) -> u64 {
    let staff = RowSet::new(&shards[usize::from(SlotMap::new(SHARDS).staff_shard().0)]);
    staff.load(table::shard_rows::<ShardCounters>(), COUNTERS_KEY).unwrap().unwrap_or_default().audit
}

pub(super) fn check(shards: &[MemoryBase]) {
    let all = AllRows::of(shards);
    assert_eq!(count(&all.0, table::id::OUTBOX, &[]), 0);
    check_rooms(&all);
    check_secret_rooms(&all);
    check_references(&all);
    check_contacts(&all);
    check_accounts(&all, staff_version(shards));
}

fn check_rooms(all: &AllRows) {
    for (key, member) in rows(&all.0, table::MEMBER) {
        let (room, user) = (room(&key), name(&key[16..]));
        let (room_row, account) = (all.get(table::ROOM, &room).unwrap(), all.account(&user));
        let entry = all.get(table::USER_ROOM, (&user, &room));
        if room_row.life == RoomLife::Deleted
            || (account.is_deleted() && room_row.pair.is_some() && entry.is_none())
        {
            continue;
        }
        assert_eq!(entry.and_then(|entry| entry.state), Some(member.state), "{user} in {room}");
        let is_leaving = all.0.0.contains_key(&table::DELETED_ACCOUNT.row_key(&user));
        assert_eq!(is_leaving, account.is_deleted(), "{user} in {room}");
    }
    for (key, entry) in rows(&all.0, table::USER_ROOM) {
        let (user, rest) = user_first(&key);
        assert!(all.has_event(&room(rest), entry.room_seq), "{user}: {entry:?}");
        let member = all.get(table::MEMBER, (&room(rest), &user));
        assert!(entry.state.is_none() || member.is_some(), "{user} gets pushes without being a member");
    }
    for (key, row) in rows(&all.0, table::FILE_TOTAL) {
        assert_eq!(all.get(table::USER_FILES, (&name(&key[16..]), &room(&key))).unwrap_or_default(), row);
    }
    for (key, row) in rows(&all.0, table::USER_FILES) {
        let (user, rest) = user_first(&key);
        assert_eq!(all.get(table::FILE_TOTAL, (&room(rest), &user)).unwrap_or_default(), row);
    }
    for event in rows(&all.0, table::ROOM_LOG).into_values() {
        if !event.user.is_server() && !["webhook", "operator"].contains(&event.user.as_str()) {
            all.account(&event.user);
        }
    }
}

/// No device is left and no member is pending. The next devices of each member reach the room.
fn check_secret_rooms(all: &AllRows) {
    let mut memberships = 0;
    for (key, row) in rows(&all.0, table::SECRET_ROOM) {
        assert!(row.commit_needed, "{row:?}");
        for (user, member) in &row.members {
            assert!(member.devices.is_empty() && member.version > 0, "{row:?}");
            if !all.account(user).is_deleted() {
                let of_user = all.get(table::SECRET_USER, user).unwrap();
                assert_eq!(
                    (of_user.version, of_user.rooms[&room(&key)]),
                    (member.version, member.joined_seq)
                );
                memberships += 1;
            }
        }
    }
    let users = rows(&all.0, table::SECRET_USER);
    assert_eq!(users.values().map(|row| row.rooms.len()).sum::<usize>(), memberships);
    assert!(users.values().all(|row| row.devices.is_empty()));
}

fn check_references(all: &AllRows) {
    let mut named = Vec::new();
    for row in rows(&all.0, table::MENTION).into_values() {
        named.push((row.room, row.seq.max(row.room_seq)));
    }
    for row in rows(&all.0, table::INBOX).into_values() {
        named.extend(row.entries.iter().filter_map(|entry| Some((*entry.subject.room()?, entry.seq))));
    }
    for row in rows(&all.0, table::SAVED).into_values() {
        named.extend(row.entries.iter().map(|entry| (entry.room, entry.seq)));
    }
    for (key, row) in rows(&all.0, table::PUSH_DUE) {
        named.extend(user_first(&key).1.strip_prefix(&[1]).map(|rest| (room(rest), row.seq)));
    }
    for row in rows(&all.0, table::REPORT).into_values() {
        if let ReportTarget::Message { room, seq, .. } = row.target {
            named.push((room, seq));
        }
    }
    named.retain(|(room, seq)| !all.has_event(room, *seq));
    assert_eq!(named, [], "new events would take these seqs");
}

fn check_contacts(all: &AllRows) {
    let block = |user, other| all.get(table::BLOCK, (user, other)).unwrap_or_default();
    let people: Vec<UserId> = rows(&all.0, table::USER).keys().map(|key| name(key)).collect();
    let living: Vec<&UserId> = people.iter().filter(|user| !all.account(user).is_deleted()).collect();
    for (user, other) in living.iter().flat_map(|user| living.iter().map(move |other| (*user, *other))) {
        let copy = all.get(table::DIRECT_BLOCKS, &direct_room(user, other)).unwrap_or_default();
        let BlockRow { blocked, version, .. } = block(user, other);
        assert_eq!(
            if user < other { copy.lesser } else { copy.greater },
            (blocked, version),
            "{user}, {other}"
        );
        let contact = all.get(table::CONTACT, (user, other)).unwrap_or_default();
        assert!(blocked == Blocked::No || contact.relation() == Relation::None, "{user} blocks {other}");
    }
    for (key, row) in rows(&all.0, table::CONTACT) {
        let (user, other) = user_first(&key);
        let other = name(other);
        match (all.get(table::CONTACT, (&other, &user)), all.account(&other)) {
            (Some(reverse), _) => assert_eq!((row.mine, row.theirs), (reverse.theirs, reverse.mine)),
            (None, account) => assert!(account.is_deleted() && row.relation() == Relation::None, "{row:?}"),
        }
    }
}

fn check_accounts(all: &AllRows, staff_version: u64) {
    for (key, account) in rows(&all.0, table::USER) {
        let decided = all.get(table::SUSPENSION.by_bytes(), &key).is_some_and(|row| row.until.holds(NOW_MS));
        assert_eq!(all.is_suspended(table::SUSPENDED, &key), decided, "{}", name(&key));
        for table in [table::SUSPENDED, table::OWNER_SUSPENDED] {
            let copy = all.get(table.by_bytes(), &key).unwrap_or_default();
            assert!(copy.version <= staff_version, "the staff's next decision would be dropped");
        }
        if let Some(owner) = account.bot_owner() {
            assert!(!all.account(owner).is_deleted());
            assert!(all.get(table::BOTS, owner).unwrap().bots.contains(&name(&key)));
            let of_owner = all.is_suspended(table::SUSPENDED, &owner.key_bytes());
            assert_eq!(all.is_suspended(table::OWNER_SUSPENDED, &key), of_owner);
        }
    }
    for (owner, list) in rows(&all.0, table::BOTS) {
        assert!(list.bots.iter().all(|bot| all.account(bot).bot_owner() == Some(&name(&owner))));
    }
    for (_, user) in all.0.0.keys().filter(|(table, _)| *table == table::id::STAFF) {
        assert!(!all.account(&name(user)).is_deleted());
    }
    for link in rows(&all.0, table::ACCOUNT_IDENTITY).into_values() {
        let named = all.get(table::IDENTITY, &link.identity).unwrap();
        all.account(&named.user);
    }
}

/// Nobody is in a room, or can log in, of whom one of the folders knew otherwise.
pub(super) fn check_access(before: &[MemoryBase], after: &[MemoryBase]) {
    let (staff_version, before, after) = (staff_version(before), AllRows::of(before), AllRows::of(after));
    for (key, member) in rows(&after.0, table::MEMBER) {
        let (room, user) = (room(&key), name(&key[16..]));
        let was = before.get(table::MEMBER.by_bytes(), &key).expect("a new member");
        let has_accepted = was.state == MemberState::Invited && user.as_str() == "robot";
        let is_bot = has_accepted
            || before
                .get(table::USER.by_bytes(), &key[16..])
                .is_some_and(|row: UserRow| row.bot_owner().is_some());
        assert!(was.state == member.state || is_bot, "{user} has joined {room}");
        let room_row = before.get(table::ROOM, &room).unwrap();
        let entry = before.get(table::USER_ROOM, (&user, &room));
        let has_left = entry.is_some_and(|entry| entry.state.is_none() && entry.room_seq > room_row.last_seq);
        let cannot_leave = member.role == Role::Owner || room_row.kind == RoomKind::Direct;
        assert!(!has_left || cannot_leave, "{user} is back in {room}");
    }
    for (key, account) in rows(&after.0, table::USER) {
        let was = before.get(table::USER.by_bytes(), &key);
        let is_same = |was: UserRow| was.state == account.state && was.password_hash == account.password_hash;
        assert!(account.is_deleted() || was.is_some_and(is_same), "{}", name(&key));
    }
    for (key, copy) in rows(&before.0, table::SUSPENDED) {
        let is_newest = copy.version > staff_version;
        let of_bots = rows(&before.0, table::OWNER_SUSPENDED);
        let is_on_its_way = count(&before.0, table::id::OUTBOX, &[]) > 0;
        if is_newest && !is_on_its_way && of_bots.values().all(|row| row.version <= copy.version) {
            assert_eq!(after.is_suspended(table::SUSPENDED, &key), copy.until.holds(NOW_MS));
        }
    }
}
