//! Devices and their key packages, by script.

use madang_model::id::RoomId;
use madang_model::row::{Effect, MemberState, SecretDevice, SecretUserRow, SuspendedRow, Until, table};

use super::key_packages::{KEY_PACKAGES_MAX, LAST_VERSION};
use crate::command::{AccountOp, KeyPackageOp, Op, Refusal, Reply};
use crate::strategies::secret::{device, open_session, publish};
use crate::test_shard::{TestShard, user};

const ROOM: RoomId = RoomId([1; 16]);

/// Minji with device 1, which has so many packages.
fn with_packages(packages: u8) -> TestShard {
    let mut shard = TestShard::with_users(&["minji"]);
    shard.tell("minji", open_session(1)).unwrap();
    shard.tell("minji", publish(device(1), 1, packages)).unwrap();
    shard
}

fn row(shard: &TestShard) -> SecretUserRow {
    shard.load(table::SECRET_USER, &user("minji")).unwrap_or_default()
}

fn stocks(shard: &TestShard) -> usize {
    shard.base.0.keys().filter(|(table, _)| *table == table::id::KEY_PACKAGES).count()
}

/// The batch and the number of the package of device 1 that `by` gets.
fn claim(shard: &mut TestShard, by: &str) -> Option<(u8, u8)> {
    let keys = vec![device(1).key, device(1).key, device(9).key];
    let reply = shard.tell("minji", AccountOp::KeyPackages(KeyPackageOp::Claim { by: user(by), keys }));
    let Ok(Reply::KeyPackages(claimed)) = reply else { panic!("{reply:?}") };
    assert!(claimed.len() <= 1);
    claimed.first().map(|(_, package)| (package[0], package[1]))
}

fn joined(joined_seq: u64) -> Op {
    Op::Effect(Effect::SecretJoined { user: user("minji"), room: ROOM, joined_seq })
}

fn listed(state: Option<MemberState>, room_seq: u64) -> Op {
    Op::Effect(Effect::UserRoom { user: user("minji"), room: ROOM, state, room_seq, by: None, at_ms: 1 })
}

fn sent(version: u64, devices: Vec<SecretDevice>) -> Effect {
    Effect::SecretDevices { room: ROOM, user: user("minji"), joined_seq: 1, version, devices }
}

#[test]
fn each_package_is_handed_out_once_also_if_its_batch_is_repeated() {
    let mut shard = with_packages(2);
    assert_eq!(claim(&mut shard, "jun"), Some((1, 1)));
    shard.tell("minji", publish(device(1), 1, 2)).unwrap();
    assert_eq!([(); 3].map(|()| claim(&mut shard, "jun")), [(1, 2), (1, 0), (1, 0)].map(Some));
    shard.tell("minji", publish(device(1), 2, 1)).unwrap();
    assert_eq!([(); 2].map(|()| claim(&mut shard, "jun")), [(2, 1), (2, 0)].map(Some));
    assert_eq!(row(&shard).version, 1);
}

#[test]
fn a_stock_is_bounded_and_one_user_cannot_drain_it() {
    let mut shard = with_packages(40);
    let stock = shard.load(table::KEY_PACKAGES, (&user("minji"), &device(1).session)).unwrap();
    assert_eq!(stock.packages.len(), KEY_PACKAGES_MAX);
    assert_eq!([(); 10].map(|()| claim(&mut shard, "jun").unwrap().1), [1, 2, 3, 4, 5, 6, 7, 8, 0, 0]);
    assert_eq!(claim(&mut shard, "hana"), Some((1, 9)));
    shard.now += 3_600_000;
    assert_eq!(claim(&mut shard, "jun"), Some((1, 10)));
}

#[test]
fn a_device_needs_an_open_session_a_key_of_its_own_and_a_last_resort() {
    let mut shard = with_packages(1);
    assert_eq!(shard.tell("minji", publish(device(2), 1, 1)), Err(Refusal::NoDevice));
    shard.tell("minji", open_session(2)).unwrap();
    let bare = KeyPackageOp::Publish { device: device(2), batch: 1, packages: Vec::new(), last_resort: None };
    for op in [publish(SecretDevice { key: device(1).key, ..device(2) }, 1, 1), AccountOp::KeyPackages(bare)]
    {
        assert!(matches!(shard.tell("minji", op), Err(Refusal::BadSecret { .. })));
    }
}

#[test]
fn a_new_key_ends_the_former_device_of_its_session() {
    let (mut shard, new) = (with_packages(1), SecretDevice { key: device(2).key, ..device(1) });
    shard.tell("minji", publish(new, 1, 1)).unwrap();
    assert_eq!((row(&shard).devices, stocks(&shard)), (vec![new], 1));
    assert_eq!(claim(&mut shard, "jun"), None);
}

#[test]
fn an_eleventh_device_ends_the_one_that_was_seen_longest_ago_but_not_its_session() {
    let mut shard = with_packages(1);
    for number in 2..=11 {
        shard.now += 10;
        shard.tell("minji", AccountOp::SessionSeen(device(1).session)).unwrap();
        shard.tell("minji", open_session(number)).unwrap();
        shard.tell("minji", publish(device(number), 1, 1)).unwrap();
    }
    let left: Vec<SecretDevice> = (1..=11).filter(|number| *number != 2).map(device).collect();
    assert_eq!((row(&shard).devices, stocks(&shard)), (left, 10));
    assert_eq!(shard.load(table::USER, &user("minji")).unwrap().sessions.len(), 11);
}

#[test]
fn every_end_of_a_session_ends_its_device_and_tells_the_rooms() {
    let (session, other, by) = (device(1).session, device(2).session, || user("admin"));
    let (token_hash, old_hash, new_hash) = ([2; 32], "hash".to_owned(), || "new".to_owned());
    let of_account = [
        AccountOp::CloseSession(session),
        AccountOp::EndSession { session, by: by() },
        AccountOp::SetPassword { old_hash, new_hash: new_hash(), keep: other },
        AccountOp::GivePassword { new_hash: new_hash(), by: by() },
        AccountOp::OpenSession {
            session: other,
            token_hash,
            device: String::new(),
            sessions_max: 1,
            checked: None,
        },
        AccountOp::Delete { checked: None, by: None },
    ];
    let now = SuspendedRow { until: Until::FOREVER, reason: String::new(), version: 1, at_ms: 0 };
    let suspension = Op::Effect(Effect::Suspended { user: user("minji"), now });
    for op in of_account.map(|op| Op::User { user: user("minji"), op }).into_iter().chain([suspension]) {
        let mut shard = with_packages(1);
        shard.apply(joined(1)).unwrap();
        assert_eq!(shard.take_effects(), [sent(1, vec![device(1)])]);
        shard.apply(op.clone()).unwrap();
        assert_eq!(shard.effects(), [sent(2, Vec::new())], "{op:?}");
        assert_eq!((stocks(&shard), claim(&mut shard, "jun")), (0, None), "{op:?}");
    }
}

#[test]
fn a_deleted_account_keeps_no_row_and_lets_no_room_wait() {
    let mut shard = with_packages(1);
    shard.tell("minji", AccountOp::Delete { checked: None, by: None }).unwrap();
    shard.apply(joined(1)).unwrap();
    assert_eq!(shard.effects(), [sent(LAST_VERSION, Vec::new())]);
    assert_eq!(shard.load(table::SECRET_USER, &user("minji")), None);
}

#[test]
fn joins_and_departures_give_the_same_rooms_in_any_order_and_twice() {
    let (left, invited) = (listed(None, 3), listed(Some(MemberState::Invited), 4));
    let back = listed(Some(MemberState::Joined), 5);
    for (effects, joined_seq) in [
        ([joined(1), left.clone(), invited], None),
        ([joined(1), left.clone(), joined(5)], Some(5)),
        ([joined(5), left, back], Some(5)),
    ] {
        for order in [[0_usize, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
            let mut shard = with_packages(1);
            for index in order.into_iter().chain(order) {
                shard.apply(effects[index].clone()).unwrap();
            }
            assert_eq!(row(&shard).rooms.get(&ROOM).copied(), joined_seq, "{effects:?} as {order:?}");
        }
    }
}

#[test]
fn unlinked_logins_displace_each_other_and_no_linked_device() {
    let mut shard = with_packages(1);
    for number in 2..20 {
        shard.tell("minji", open_session(number)).unwrap();
        shard.tell("minji", publish(SecretDevice { is_unlinked: true, ..device(number) }, 1, 1)).unwrap();
    }
    assert_eq!((row(&shard).devices[0], stocks(&shard)), (device(1), 10));
}

#[test]
fn each_reset_of_the_person_key_is_later_than_the_last_and_ends_all_devices() {
    let mut shard = with_packages(1);
    for _ in 0..2 {
        let before_ms = row(&shard).person_since_ms().unwrap();
        shard.tell("minji", AccountOp::KeyPackages(KeyPackageOp::ResetPersonKey)).unwrap();
        assert!(row(&shard).person_since_ms().unwrap() > before_ms);
        assert_eq!((row(&shard).devices.len(), stocks(&shard)), (0, 0));
    }
}
