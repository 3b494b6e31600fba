//! The invariants of secret rooms and of devices.

use std::collections::BTreeSet;

use madang_model::row::{Content, EventBody, MemberState, table};

use super::invariants::{count, rows};
use crate::account::key_packages::{KEY_PACKAGES_MAX, SECRET_DEVICES_MAX};
use crate::rows::MemoryBase;

/// `base` has no rows of deleted rooms.
pub(super) fn check(base: &MemoryBase) {
    check_rooms(base);
    check_logs(base);
    check_devices(base);
}

/// A secret room knows exactly its joined members, and takes no message while its roster has a device of anybody else.
fn check_rooms(base: &MemoryBase) {
    let (mut secret_rows, members) = (rows(base, table::SECRET_ROOM), rows(base, table::MEMBER));
    for (room, room_row) in rows(base, table::ROOM) {
        let row = secret_rows.remove(&room);
        assert_eq!(room_row.is_secret, row.is_some(), "{room_row:?}");
        let Some(row) = row else { continue };
        let joined = members.iter().filter(|(_, member)| member.state == MemberState::Joined);
        let joined: Vec<&[u8]> = joined.filter_map(|(key, _)| key.strip_prefix(room.as_slice())).collect();
        let known: Vec<&[u8]> = row.members.keys().map(|user| user.as_str().as_bytes()).collect();
        assert_eq!(joined, known);
        let is_rightful =
            row.roster.iter().all(|(user, keys)| keys.iter().all(|key| row.has_device(user, key)));
        assert!(row.commit_needed || (is_rightful && row.at.is_some()), "{row:?}");
    }
}

/// Each commit in a log has its row and names the one before it. A secret room has no plain text.
fn check_logs(base: &MemoryBase) {
    let (room_rows, mut commits) = (rows(base, table::ROOM), rows(base, table::SECRET_COMMIT));
    let mut followed = BTreeSet::new();
    for (key, event) in rows(base, table::ROOM_LOG) {
        match event.body {
            EventBody::Commit { previous, is_restart, .. } => {
                assert_eq!(commits.remove(&key).unwrap().commit.is_none(), is_restart);
                assert!(followed.insert((key[..16].to_vec(), previous)), "two commits follow {previous}");
            }
            EventBody::Message { text, extra, .. } if room_rows[&key[..16]].is_secret => {
                assert!(text.is_empty() && matches!(extra.unwrap().content, Content::Opaque { .. }));
            }
            _ => {}
        }
    }
    assert!(commits.is_empty(), "{commits:?}");
}

/// Each device is an open session and has a stock of packages. Nothing else has one.
fn check_devices(base: &MemoryBase) {
    let (accounts, stocks) = (rows(base, table::USER), rows(base, table::KEY_PACKAGES));
    let mut devices = 0;
    for (user, row) in rows(base, table::SECRET_USER) {
        assert!(row.version > 0 && row.devices.len() <= SECRET_DEVICES_MAX, "{row:?}");
        for device in &row.devices {
            assert!(accounts[&user].sessions.contains(&device.session), "{row:?}");
            let key = [user.as_slice(), &[0], &device.session.0].concat();
            assert!(stocks[&key].packages.len() <= KEY_PACKAGES_MAX);
            devices += 1;
        }
    }
    assert_eq!(count(base, table::id::KEY_PACKAGES, &[]), devices);
}
