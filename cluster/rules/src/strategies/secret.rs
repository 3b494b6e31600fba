//! Arbitrary commands on a secret room and on the devices of its members. They have a room and users of their own.

use bytes::Bytes;
use madang_model::id::{Cid, DeviceKey, FileId, RoomId, SessionId, UserId};
use madang_model::row::{
    Effect, FileDetails, FileHash, FileKind, GroupEpoch, RoomKind, Roster, SecretDevice, StoredFile,
};
use proptest::prelude::*;

use super::commands::{DAY_AND_HOUR_MS, cid, text};
use crate::command::{
    AccountOp, Command, FileOp, KeyPackageOp, MessageOp, ModerationOp, Op, RoomOp, SecretOp, StandsIn,
    SweepOp,
};
use crate::room::secret::SECRET_FILE_NAME;

const ROOM: RoomId = RoomId([5; 16]);
const FILE: FileId = FileId([1; 16]);
/// The seq of the commit with which a sequence begins: behind the creation, an invitation, a join and two lists of devices.
const FIRST_COMMIT: u64 = 6;

/// The device with a session and a key of this number.
pub(crate) fn device(number: u8) -> SecretDevice {
    SecretDevice { session: SessionId([number; 16]), key: DeviceKey([number; 32]), is_unlinked: false }
}

/// An epoch of the room's group with this number.
pub(crate) fn epoch_of(room: &RoomId, group: u8, epoch: u64) -> GroupEpoch {
    GroupEpoch { group: [room.to_string().into_bytes(), vec![group; 16]].concat().into(), epoch }
}

pub(crate) fn open_session(number: u8) -> AccountOp {
    let (session, token_hash) = (device(number).session, [number; 32]);
    AccountOp::OpenSession { session, token_hash, device: String::new(), sessions_max: 50, checked: None }
}

/// The packages of a batch are two bytes each: the batch, and a number from 1. Its last resort has the number 0.
pub(crate) fn publish(device: SecretDevice, batch: u8, packages: u8) -> AccountOp {
    let package = |number: u8| Bytes::from(vec![batch, number]);
    let (packages, last_resort) = ((1..=packages).map(package).collect(), Some(package(0)));
    AccountOp::KeyPackages(KeyPackageOp::Publish { device, batch: batch.into(), packages, last_resort })
}

pub(crate) fn add_file(file: FileId, name: &str) -> RoomOp {
    let details = Box::new(FileDetails {
        name: name.into(),
        mime: "m".into(),
        kind: FileKind::File,
        original: StoredFile { hash: FileHash([1; 32]), bytes: 7 },
        previews: Vec::new(),
        width: None,
        height: None,
        duration_ms: None,
    });
    RoomOp::File(FileOp::Add { file, details })
}

/// Each of the two users begins with the device of its number, 0 or 1.
fn user(number: u8) -> UserId {
    UserId::parse(if number == 0 { "ee" } else { "ff" }).unwrap()
}

fn joined_seq(number: u8) -> u64 {
    if number == 0 { 1 } else { 3 }
}

fn roster(numbers: &[u8]) -> Roster {
    numbers.iter().map(|number| (user(*number), [device(*number).key].into())).collect()
}

fn in_room(number: u8, op: RoomOp) -> Op {
    Op::Room { room: ROOM, user: user(number), op }
}

fn of_account(number: u8, op: AccountOp) -> Op {
    Op::User { user: user(number), op }
}

fn devices_of(number: u8, version: u64, devices: Vec<SecretDevice>) -> Op {
    let (user, joined_seq) = (user(number), joined_seq(number));
    Op::Effect(Effect::SecretDevices { room: ROOM, user, joined_seq, version, devices })
}

/// Both users get a device, join, and are in the first group.
fn beginning() -> Vec<Op> {
    let (title, topic) = ("t".to_owned(), String::new());
    let create = SecretOp::Create { kind: RoomKind::Group, title, topic, members: vec![user(1)] };
    let mut ops = vec![in_room(0, RoomOp::Secret(create)), in_room(1, RoomOp::Join)];
    for number in [0, 1] {
        let sign_up =
            AccountOp::SignUp { display_name: "n".into(), password_hash: "h".into(), names: Vec::new() };
        ops.extend(
            [sign_up, open_session(number), publish(device(number), 1, 2)].map(|op| of_account(number, op)),
        );
        ops.push(Op::Effect(Effect::SecretJoined {
            user: user(number),
            room: ROOM,
            joined_seq: joined_seq(number),
        }));
        ops.push(devices_of(number, 1, vec![device(number)]));
    }
    let restart = SecretOp::Commit {
        session: device(0).session,
        cid: Cid::parse("first").unwrap(),
        previous: 0,
        at: epoch_of(&ROOM, 0, 0),
        roster: roster(&[0, 1]),
        commit: None,
        welcome: Some(Bytes::from_static(b"welcome")),
    };
    ops.push(in_room(0, RoomOp::Secret(restart)));
    ops
}

fn secret_op(me: u8) -> BoxedStrategy<SecretOp> {
    let (session, seqs) = (device(me).session, || FIRST_COMMIT..FIRST_COMMIT + 8);
    let previous = || prop_oneof![Just(FIRST_COMMIT), seqs()];
    let at = || prop_oneof![4 => Just((0_u8, 1_u64)), 1 => Just((0_u8, 2_u64)), 1 => (0..2_u8, 0..2_u64)];
    let blob = || prop::option::of(Just(Bytes::from_static(b"mls")));
    let rosters = prop::sample::select(vec![roster(&[me]), roster(&[0, 1])]);
    let commit = (cid(), previous(), at(), rosters, blob(), blob()).prop_map(
        move |(cid, previous, (group, epoch), roster, commit, welcome)| {
            let at = if commit.is_some() { epoch_of(&ROOM, group, epoch) } else { epoch_of(&ROOM, 1, 0) };
            SecretOp::Commit { session, cid, previous, at, roster, commit, welcome }
        },
    );
    let (file, target) = (prop::option::weighted(0.2, Just(FILE)), prop::option::weighted(0.3, seqs()));
    let send =
        (cid(), at(), text(), file, target).prop_map(move |(cid, (group, epoch), data, file, target)| {
            SecretOp::Send { session, cid, at: epoch_of(&ROOM, group, epoch), data, file, target }
        });
    let turn = previous().prop_map(move |previous| SecretOp::Turn { session, previous });
    prop_oneof![3 => commit.boxed(), 5 => send.boxed(), 1 => turn.boxed()].boxed()
}

fn op(me: u8) -> BoxedStrategy<Op> {
    let (other, plain) = (user(1 - me), Cid::parse("plain").unwrap());
    let ordinary = prop::sample::select(vec![
        RoomOp::Join,
        RoomOp::Leave,
        RoomOp::Invite(other.clone()),
        RoomOp::Kick(other.clone()),
        RoomOp::Moderation(ModerationOp::Archive),
        RoomOp::Message(MessageOp::Delete { target: FIRST_COMMIT + 1 }),
        RoomOp::Send {
            cid: plain,
            text: "plain".into(),
            after: None,
            extra: None,
            stands_in: StandsIn::Room,
        },
        add_file(FILE, SECRET_FILE_NAME),
        add_file(FILE, SECRET_FILE_NAME),
    ]);
    let account = prop::sample::select(vec![
        AccountOp::CloseSession(device(me).session),
        open_session(2),
        publish(device(2), 1, 1),
        publish(device(me), 2, 40),
        publish(SecretDevice { is_unlinked: true, ..device(2) }, 1, 1),
        AccountOp::KeyPackages(KeyPackageOp::ResetPersonKey),
        publish(SecretDevice { key: device(3).key, ..device(me) }, 1, 1),
        AccountOp::KeyPackages(KeyPackageOp::Claim { by: other, keys: vec![device(me).key, device(2).key] }),
    ]);
    let devices = (0..4_u64, prop::sample::select(vec![Vec::new(), vec![device(me), device(2)]]));
    let expire = super::moderation::expire().prop_map(|op| match op {
        SweepOp::Expire { default, .. } => Op::Sweep(SweepOp::Expire { room: ROOM, default }),
        other => Op::Sweep(other),
    });
    prop_oneof![
        12 => secret_op(me).prop_map(move |op| in_room(me, RoomOp::Secret(op))).boxed(),
        4 => ordinary.prop_map(move |op| in_room(me, op)).boxed(),
        4 => account.prop_map(move |op| of_account(me, op)).boxed(),
        1 => devices.prop_map(move |(version, devices)| devices_of(me, version, devices)).boxed(),
        1 => expire.boxed(),
    ]
    .boxed()
}

/// The life of a secret room.
pub(super) fn commands() -> BoxedStrategy<Vec<Command>> {
    let stamped =
        |op: Op| Command::by_node(if matches!(op, Op::Sweep(_)) { DAY_AND_HOUR_MS + 1 } else { 1 }, op);
    let ops = prop::collection::vec(prop_oneof![op(0), op(1)], 1..30);
    ops.prop_map(move |ops| beginning().into_iter().chain(ops).map(stamped).collect::<Vec<Command>>()).boxed()
}
