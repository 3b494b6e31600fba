//! What readers get of the activity of rooms is what is stored, whenever rows are written.

use std::sync::Arc;

use madang_model::GroupId;
use madang_model::id::RoomId;
use madang_model::row::{RoomActivity, RoomKind, RoomLife, RoomRow, Row, table};
use madang_storage::{StateOptions, StateStore};
use proptest::prelude::*;

use super::activity_cache::{ActivityCache, ROOMS_MAX};
use super::group_state::{Applied, GroupState};
use crate::reads::reader::LocalReader;

fn room(number: usize) -> RoomId {
    RoomId((number as u128).to_be_bytes())
}

fn at(last_seq: u64) -> RoomActivity {
    RoomActivity { last_seq, last_message_seq: 0, created_ms: 0, last_event_ms: 0, life: RoomLife::default() }
}

proptest! {
    /// A writer and a reader take three steps each, in any order.
    #[test]
    fn what_is_cached_is_what_is_stored(steps in prop::collection::vec((any::<bool>(), 0..4_usize), 0..200)) {
        let (mut cache, mut stored) = (ActivityCache::default(), [0_u64; 3]);
        let rooms = [0, 1, 2].map(room);
        // The fourth room stands for all of them.
        let (mut writer, mut written) = (0, 0..0);
        let (mut reader, mut read, mut seen) = (0, cache.get(&[]).1, stored);
        for (is_writer, number) in steps {
            match (is_writer, writer % 3, reader % 3) {
                (true, 0, _) if number == 3 => {
                    written = 0..3;
                    cache.begin_replacing();
                }
                (true, 0, _) => {
                    written = number..number + 1;
                    cache.begin_write([room(number)].into_iter());
                }
                (true, 1, _) => stored[written.clone()].iter_mut().for_each(|seq| *seq += 1),
                (true, ..) => cache.end_write(),
                (false, _, 0) => read = cache.get(&rooms).1,
                (false, _, 1) => seen = stored,
                (false, ..) => cache.keep(read, rooms.into_iter().zip(seen.map(at))),
            }
            *(if is_writer { &mut writer } else { &mut reader }) += 1;
            for (cached, seq) in cache.get(&rooms).0.into_iter().zip(stored) {
                prop_assert!(cached.is_none_or(|cached| cached == at(seq)));
            }
        }
    }
}

#[test]
fn a_reader_sees_rows_that_are_written_after_it_has_cached_them_and_fails_when_they_go_away() {
    let folder = tempfile::tempdir().unwrap();
    let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
    let state = Arc::new(GroupState::open(store, GroupId(1)).unwrap());
    let (reader, rooms) = (LocalReader::new(Arc::clone(&state)), [0, 1, 2, 3, 4].map(room));
    let seqs = || reader.newest_seqs(&rooms).unwrap().into_iter().map(|(_, seq)| seq).collect::<Vec<_>>();
    let write = |number, last_seq| {
        let row = RoomRow { last_seq, ..RoomRow::new(RoomKind::Group, String::new(), String::new(), 0) };
        let writes = [(table::ROOM.row_key(&room(number)), Some(row.encode().unwrap()))].into();
        state.write(writes, &Applied::new(None, Default::default()), &Default::default(), &[]).unwrap();
    };
    [(0, 5), (2, 6), (3, 7)].into_iter().for_each(|(number, seq)| write(number, seq));
    assert_eq!(seqs(), [5, 0, 6, 7, 0]);
    assert_eq!(state.activity.lock().get(&rooms).0.iter().flatten().count(), 3);
    write(2, 8);
    write(4, 1);
    assert_eq!(seqs(), [5, 0, 8, 7, 1]);

    let all_fail = |reader: &LocalReader| {
        reader.newest_seqs(&rooms).is_err()
            && reader.room(&room(0)).is_err()
            && reader.rooms_after(None, 9).is_err()
            && reader.events(&room(0), crate::LogPage::After(0), 9, 999).is_err()
    };
    state.switch(state.begin_stage().unwrap()).unwrap();
    assert!(all_fail(&reader), "replaced");
    let next = LocalReader::new(Arc::clone(&state));
    assert_eq!(next.newest_seqs(&rooms).unwrap(), rooms.map(|room| (room, 0)));
    state.remove_all().unwrap();
    assert!(all_fail(&next) && all_fail(&LocalReader::new(Arc::clone(&state))), "removed");
}

#[test]
fn the_rooms_that_were_read_last_stay_until_they_are_written() {
    let mut cache = ActivityCache::default();
    let rooms: Vec<RoomId> = (0..3 * ROOMS_MAX).map(room).collect();
    let read = cache.get(&[]).1;
    cache.keep(read, rooms.iter().map(|room| (*room, at(7))));
    cache.begin_write([rooms[ROOMS_MAX], rooms[3 * ROOMS_MAX - 1]].into_iter());
    let (cached, _) = cache.get(&rooms);
    let kept: Vec<usize> = (0..rooms.len()).filter(|number| cached[*number] == Some(at(7))).collect();
    assert_eq!(kept, (ROOMS_MAX + 1..3 * ROOMS_MAX - 1).collect::<Vec<_>>());
}
