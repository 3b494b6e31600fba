//! Secret rooms, by script. The accounts are in the room's shard, so that the test can deliver their effects.

use bytes::Bytes;
use madang_model::id::{Emoji, FileId, LinkId, RoomId, UserId};
use madang_model::row::{
    DefaultRetention, EditedTo, Effect, EventBody, FileState, Mentions, Retention, RoomChange, RoomKind,
    Roster, SecretRoomRow, Switch, Until, table,
};

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    AccountOp, AccountSweep, BotEntry, ContactOp, FileOp, ImportOp, MessageOp, ModerationOp, NewcomerOp, Op,
    Outcome, Refusal, Repeat, Reply, RoomOp, SecretOp, ServerRoomOp, SweepOp, WebhookOp,
};
use crate::direct_room::{direct_room, secret_direct_room};
use crate::slots::Slot;
use crate::strategies::secret::{add_file, device, epoch_of, open_session, publish};
use crate::test_shard::sign_up;

/// The owner of each device, by its number. Only the first two exist at the beginning.
const OWNERS: [&str; 3] = ["owner", "jun", "jun"];

fn owner_of(number: u8) -> &'static str {
    OWNERS[usize::from(number)]
}

fn roster(numbers: &[u8]) -> Roster {
    let mut roster = Roster::new();
    for number in numbers {
        roster.entry(user(owner_of(*number))).or_default().insert(device(*number).key);
    }
    roster
}

fn create(kind: RoomKind) -> RoomOp {
    RoomOp::Secret(SecretOp::Create {
        kind,
        title: String::new(),
        topic: String::new(),
        members: vec![user("jun")],
    })
}

/// What a commit has beside its roster.
#[derive(Clone, Copy)]
enum Carries {
    Commit,
    CommitAndWelcome,
    /// With the number of the new group, and a welcome unless the committer is alone.
    Restart(u8),
}

/// A secret room of the owner and Jun.
struct TestSecretRoom {
    shard: TestRoom,
    room: RoomId,
}

impl TestSecretRoom {
    /// Both have a device, and there is no commit yet.
    fn without_commit(kind: RoomKind) -> Self {
        let is_direct = kind == RoomKind::Direct;
        let room = if is_direct { secret_direct_room(&user("owner"), &user("jun")) } else { ROOM };
        let mut yard = Self { shard: TestRoom::default(), room };
        for number in [0, 1] {
            yard.shard.tell(owner_of(number), sign_up(owner_of(number))).unwrap();
            yard.add_device(number);
        }
        yard.run("owner", create(kind)).unwrap();
        yard.run("jun", RoomOp::Join).unwrap();
        yard.shard.deliver_all();
        yard
    }

    /// Both devices are in group 0, at epoch 1.
    fn of(kind: RoomKind) -> Self {
        let mut yard = Self::without_commit(kind);
        yard.commit(0, &[0, 1], Carries::Restart(0)).unwrap();
        yard
    }

    fn add_device(&mut self, number: u8) {
        for op in [open_session(number), publish(device(number), 1, 1)] {
            self.shard.tell(owner_of(number), op).unwrap();
        }
        self.shard.deliver_all();
    }

    fn run(&mut self, who: &str, op: RoomOp) -> Outcome {
        self.shard.apply(Op::Room { room: self.room, user: user(who), op })
    }

    fn row(&self) -> SecretRoomRow {
        self.shard.load(table::SECRET_ROOM, &self.room).unwrap()
    }

    fn last_seq(&self) -> u64 {
        self.shard.load(table::ROOM, &self.room).unwrap().last_seq
    }

    /// A commit of a device that has read the log as it is now.
    fn next_commit(&self, by: u8, devices: &[u8], carries: Carries) -> RoomOp {
        let (row, blob) = (self.row(), Some(Bytes::from_static(b"mls")));
        let current = row.at.unwrap_or_else(|| epoch_of(&self.room, 0, 1));
        let (at, commit, welcome) = match carries {
            Carries::Commit => (current, blob, None),
            Carries::CommitAndWelcome => (current, blob.clone(), blob),
            Carries::Restart(group) => {
                (epoch_of(&self.room, group, 0), None, blob.filter(|_| devices.len() > 1))
            }
        };
        let (session, cid, previous) =
            (device(by).session, cid(&format!("k{}", self.last_seq())), row.commit_seq);
        RoomOp::Secret(SecretOp::Commit {
            session,
            cid,
            previous,
            at,
            roster: roster(devices),
            commit,
            welcome,
        })
    }

    fn commit(&mut self, by: u8, devices: &[u8], carries: Carries) -> Outcome {
        let op = self.next_commit(by, devices, carries);
        self.run(owner_of(by), op)
    }

    /// The same for a send.
    fn next_send(&self, by: u8, file: Option<FileId>, target: Option<u64>) -> RoomOp {
        let at = self.row().at.unwrap_or_else(|| epoch_of(&self.room, 0, 1));
        let (session, cid) = (device(by).session, cid(&format!("c{}", self.last_seq())));
        RoomOp::Secret(SecretOp::Send { session, cid, at, data: "AAAA".into(), file, target })
    }

    fn say(&mut self, by: u8) -> Result<u64, Refusal> {
        let op = self.next_send(by, None, None);
        self.run(owner_of(by), op).map(|_| self.last_seq())
    }

    fn turn(&mut self, by: u8) -> Outcome {
        let op = SecretOp::Turn { session: device(by).session, previous: self.row().commit_seq };
        self.run(owner_of(by), RoomOp::Secret(op))
    }
}

fn is_bad(outcome: &Outcome) -> bool {
    matches!(outcome, Err(Refusal::BadSecret { .. }))
}

fn is_repeat(outcome: &Outcome) -> bool {
    matches!(outcome, Ok(Reply::Sent { dup: Repeat::Again, .. }))
}

#[test]
fn of_two_commits_for_one_epoch_the_log_takes_one_and_recognizes_retries() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let (said, late) = (yard.next_send(1, None, None), yard.next_send(0, None, None));
    yard.run("jun", said.clone()).unwrap();
    let [first, second] = [0, 1].map(|by| yard.next_commit(by, &[0, 1], Carries::Commit));
    let restart = yard.next_commit(1, &[0, 1], Carries::Restart(1));
    yard.run("owner", first.clone()).unwrap();
    for (who, op) in [("jun", second), ("jun", restart), ("owner", late)] {
        assert_eq!(yard.run(who, op), Err(Refusal::StaleEpoch));
    }
    assert!(is_repeat(&yard.run("owner", first)) && is_repeat(&yard.run("jun", said)));
    let row = yard.row();
    assert_eq!((row.commit_seq, row.at), (yard.last_seq(), Some(epoch_of(&ROOM, 0, 2))));
}

#[test]
fn a_message_and_a_change_are_recognized_after_their_sender_has_left() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let message = yard.next_send(1, None, None);
    yard.run("jun", message.clone()).unwrap();
    let change = yard.next_send(1, None, Some(yard.last_seq()));
    yard.run("jun", change.clone()).unwrap();
    yard.run("jun", RoomOp::Leave).unwrap();
    assert!(is_repeat(&yard.run("jun", message)) && is_repeat(&yard.run("jun", change)));
    assert_eq!(yard.say(1), Err(Refusal::NoRoom));
}

#[test]
fn the_first_commit_is_a_restart_and_no_message_comes_before_it() {
    let mut yard = TestSecretRoom::without_commit(RoomKind::Group);
    assert_eq!(yard.say(0), Err(Refusal::CommitNeeded));
    assert_eq!(yard.commit(0, &[0], Carries::Commit), Err(Refusal::CommitNeeded));
    yard.commit(0, &[0, 1], Carries::Restart(0)).unwrap();
    let stored = yard.shard.load(table::SECRET_COMMIT, (&ROOM, yard.last_seq())).unwrap();
    assert!(stored.commit.is_none() && stored.welcome.is_some());
    assert_eq!((stored.roster, stored.added), (roster(&[0, 1]), roster(&[1])));
    let target = yard.say(0).unwrap();
    let change = yard.next_send(0, None, Some(target));
    yard.run("owner", change.clone()).unwrap();
    assert!(is_repeat(&yard.run("owner", change)));
    assert_eq!(yard.shard.unread("jun"), 1, "only the message is unread");
}

#[test]
fn a_commit_that_does_not_fit_its_roster_is_refused() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    assert_eq!(yard.commit(2, &[0, 1], Carries::Commit), Err(Refusal::NoDevice));
    assert_eq!(yard.commit(0, &[0, 1, 2], Carries::CommitAndWelcome), Err(Refusal::CommitNeeded));
    yard.add_device(2);
    assert_eq!(yard.commit(2, &[0, 1, 2], Carries::CommitAndWelcome), Err(Refusal::CommitNeeded));
    assert!(is_bad(&yard.commit(0, &[1], Carries::Commit)), "without the committer");
    assert!(is_bad(&yard.commit(0, &[0, 1, 2], Carries::Commit)), "without a welcome");
    assert!(is_bad(&yard.commit(0, &[0, 1], Carries::CommitAndWelcome)), "with a needless welcome");
    assert!(is_bad(&yard.commit(0, &[0, 1], Carries::Restart(0))), "with the current group");
    let mut foreign = yard.next_commit(0, &[0], Carries::Restart(1));
    if let RoomOp::Secret(SecretOp::Commit { at, .. }) = &mut foreign {
        *at = epoch_of(&RoomId([2; 16]), 1, 0);
    }
    assert!(is_bad(&yard.run("owner", foreign)), "with the group of another room");
}

#[test]
fn a_new_device_stops_nobody_and_sends_once_it_is_added_or_has_restarted() {
    for (by, carries) in [(0, Carries::CommitAndWelcome), (2, Carries::Restart(1))] {
        let mut yard = TestSecretRoom::of(RoomKind::Group);
        let first = yard.last_seq();
        yard.add_device(2);
        assert_eq!(yard.shard.entry(first + 1).body, EventBody::Devices);
        yard.say(0).unwrap();
        assert_eq!(yard.say(2), Err(Refusal::CommitNeeded));
        yard.commit(by, &[0, 1, 2], carries).unwrap();
        assert_eq!(
            yard.row().members[&user("jun")].devices,
            [(device(1), first), (device(2), yard.last_seq())]
        );
        yard.say(2).unwrap();
    }
}

#[test]
fn after_each_loss_of_a_right_no_message_is_taken_until_a_commit_has_removed_the_device() {
    let in_room = |user: UserId, op| Op::Room { room: ROOM, user, op };
    let ban =
        ModerationOp::Ban { target: user("jun"), until: Until::FOREVER, reason: String::new(), for_ms: None };
    let by_server = RoomOp::ByServer { key: "shop".into(), op: ServerRoomOp::RemoveMember(user("jun")) };
    for loss in [
        in_room(user("jun"), RoomOp::Leave),
        in_room(user("owner"), RoomOp::Kick(user("jun"))),
        in_room(user("owner"), RoomOp::Moderation(ban)),
        in_room(UserId::of_server(), by_server),
        Op::User { user: user("jun"), op: AccountOp::CloseSession(device(1).session) },
        Op::User { user: user("jun"), op: AccountOp::Delete { checked: None, by: None } },
    ] {
        let mut yard = TestSecretRoom::of(RoomKind::Group);
        yard.shard.apply(loss.clone()).unwrap();
        yard.shard.deliver_all();
        assert_eq!(yard.say(0), Err(Refusal::CommitNeeded), "{loss:?}");
        assert_eq!(yard.commit(0, &[0, 1], Carries::Commit), Err(Refusal::CommitNeeded), "{loss:?}");
        assert!(yard.commit(1, &[1], Carries::Restart(1)).is_err(), "{loss:?}");
        yard.commit(0, &[0], Carries::Commit).unwrap();
        yard.say(0).unwrap();
    }
}

#[test]
fn devices_that_come_late_twice_or_for_a_former_membership_change_nothing() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let former = yard.row().members[&user("jun")].joined_seq;
    for (who, op) in [("jun", RoomOp::Leave), ("owner", RoomOp::Invite(user("jun"))), ("jun", RoomOp::Join)] {
        yard.run(who, op).unwrap();
    }
    let current = yard.last_seq();
    assert_eq!(yard.row().members[&user("jun")].version, 0);
    yard.add_device(2);
    let before = yard.shard.base.clone();
    for (joined_seq, version) in [(former, 9), (current, 1), (current, 2)] {
        let effect =
            Effect::SecretDevices { room: ROOM, user: user("jun"), joined_seq, version, devices: Vec::new() };
        yard.shard.apply(Op::Effect(effect)).unwrap();
    }
    assert_eq!(yard.shard.base, before);
    assert_eq!(yard.row().members[&user("jun")].devices, [(device(1), 0), (device(2), 0)]);
    assert!(yard.row().commit_needed);
}

#[test]
fn a_turn_ends_after_ten_seconds_or_with_any_commit() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    yard.turn(0).unwrap();
    yard.shard.now += 4_000;
    assert_eq!(yard.turn(1), Err(Refusal::TurnTaken { retry_after_ms: 6_000 }));
    yard.turn(0).unwrap();
    yard.shard.now += 10_000;
    yard.turn(1).unwrap();
    yard.commit(0, &[0, 1], Carries::Commit).unwrap();
    yard.turn(0).unwrap();
}

#[test]
fn a_muted_member_commits_and_sends_nothing() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let target = yard.say(1).unwrap();
    let mute = ModerationOp::Mute { target: user("jun"), until: Until::FOREVER, for_ms: None };
    yard.run("owner", RoomOp::Moderation(mute)).unwrap();
    yard.commit(1, &[0, 1], Carries::Commit).unwrap();
    for op in [yard.next_send(1, None, None), yard.next_send(1, None, Some(target))] {
        assert_eq!(yard.run("jun", op), Err(Refusal::Muted { retry_after_ms: None }));
    }
}

#[test]
fn a_secret_room_refuses_all_that_is_plain_and_tells_outsiders_nothing() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let target = yard.say(0).unwrap();
    let to = EditedTo {
        text: "words".into(),
        data: None,
        mentions: Mentions::default(),
        live: None,
        details: None,
    };
    let change = Box::new(RoomChange { places_max: Some(101), ..RoomChange::default() });
    let bot = || RoomOp::BotEnters { owner: user("owner"), entry: BotEntry::Invite(user("robot")) };
    for (who, op) in [
        ("owner", send("p", "words")),
        ("_server", send("p", "words")),
        ("owner", RoomOp::ByKey { key: "shop".into(), op: Box::new(send("p", "words")) }),
        ("owner", RoomOp::Message(MessageOp::Edit { target, cid: None, to: Box::new(to) })),
        (
            "owner",
            RoomOp::Message(MessageOp::React { target, emoji: Emoji::parse("+1").unwrap(), to: Switch::On }),
        ),
        ("owner", RoomOp::Moderation(ModerationOp::Change { change, sort_title: String::new() })),
        (
            "owner",
            RoomOp::Webhook(WebhookOp::Add { webhook: LinkId([1; 16]), name: "n".into(), target: None }),
        ),
        ("owner", RoomOp::Import(ImportOp::Add(Vec::new()))),
        ("owner", RoomOp::Import(ImportOp::Enter(vec![user("hana")]))),
        ("hana", RoomOp::Newcomer(NewcomerOp::BringIn { by: user("owner") })),
        ("owner", add_file(FileId([1; 16]), "plans.pdf")),
        ("owner", bot()),
    ] {
        assert_eq!(yard.run(who, op.clone()), Err(Refusal::SecretRoom), "{op:?}");
    }
    for op in [send("p", "words"), bot(), yard.next_send(0, None, None)] {
        assert_eq!(yard.run("hana", op), Err(Refusal::NoRoom));
    }
    let op = yard.next_send(0, None, None);
    assert_eq!(TestRoom::of(RoomKind::Group, &[]).run("owner", op), Err(Refusal::NotSecret));
    assert!(is_bad(&TestRoom::default().run("owner", create(RoomKind::Open))));
}

#[test]
fn a_file_is_deleted_with_its_message_also_if_that_was_reported() {
    let (mut yard, file) = (TestSecretRoom::of(RoomKind::Group), FileId([1; 16]));
    let op = yard.next_send(0, Some(file), None);
    assert_eq!(yard.run("owner", op.clone()), Err(Refusal::NoFile));
    yard.run("owner", add_file(file, "secret")).unwrap();
    yard.run("owner", op).unwrap();
    let seq = yard.last_seq();
    yard.run("jun", RoomOp::File(FileOp::Hold { seq })).unwrap();
    assert_eq!(yard.shard.load(table::FILE, (&ROOM, &file)).unwrap().state, FileState::Sent { seq });
    yard.run("owner", RoomOp::Message(MessageOp::Delete { target: seq })).unwrap();
    assert!(yard.shard.base.0.keys().all(|(table, _)| *table != table::id::FILE));
    let change = yard.next_send(1, None, Some(seq));
    assert_eq!(yard.run("jun", change), Err(Refusal::MessageGone));
}

#[test]
fn retention_removes_commits_and_the_group_goes_on() {
    let mut yard = TestSecretRoom::of(RoomKind::Group);
    let target = yard.say(0).unwrap();
    let change = yard.next_send(1, None, Some(target));
    yard.run("jun", change).unwrap();
    yard.shard.now += 25 * 3_600_000;
    let default = DefaultRetention { limits: Retention { days: 1, messages: 0 }, longer: Switch::Off };
    yard.shard.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default })).unwrap();
    let gone = [table::id::SECRET_COMMIT, table::id::SENT];
    assert!(yard.shard.base.0.keys().all(|(table, _)| !gone.contains(table)));
    yard.commit(1, &[0, 1], Carries::Commit).unwrap();
    yard.say(0).unwrap();
}

#[test]
fn a_pair_has_one_secret_room_in_the_slot_of_its_plain_one() {
    let (minji, jun) = (user("minji"), user("jun"));
    let room = secret_direct_room(&minji, &jun);
    assert_eq!(room, secret_direct_room(&jun, &minji));
    assert_eq!(Slot::of_room(&room), Slot::of_room(&direct_room(&minji, &jun)));
    assert_eq!(room.to_string(), "23FV29WNBSMTEV75BBFM3TWETK");
    assert_eq!(TestRoom::default().run("minji", create(RoomKind::Direct)), Err(Refusal::DirectRoom));
}

#[test]
fn a_closed_direct_room_takes_no_message_until_it_is_reopened() {
    let mut yard = TestSecretRoom::of(RoomKind::Direct);
    yard.run("jun", RoomOp::CloseDirect).unwrap();
    yard.commit(0, &[0], Carries::Commit).unwrap();
    assert_eq!(yard.say(0), Err(Refusal::CommitNeeded));
    yard.run("owner", RoomOp::ReopenDirect).unwrap();
    yard.shard.deliver_all();
    yard.commit(0, &[0, 1], Carries::CommitAndWelcome).unwrap();
    yard.say(1).unwrap();
}

#[test]
fn a_block_and_a_deletion_reach_the_secret_room_of_a_pair() {
    let mut yard = TestSecretRoom::of(RoomKind::Direct);
    yard.shard.tell("jun", AccountOp::Contact(ContactOp::Block(user("owner")))).unwrap();
    yard.shard.deliver_all();
    assert_eq!(yard.say(0), Err(Refusal::Private));
    assert_eq!(yard.commit(0, &[0, 1], Carries::Commit), Err(Refusal::Private));
    yard.shard.tell("jun", AccountOp::Delete { checked: None, by: None }).unwrap();
    let step = AccountSweep::DirectRoom(user("owner"));
    yard.shard.apply(Op::Sweep(SweepOp::Account { user: user("jun"), step })).unwrap();
    assert_eq!(yard.shard.load(table::USER_ROOM, (&user("jun"), &yard.room)), None);
}
