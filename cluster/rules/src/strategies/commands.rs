//! Arbitrary commands from arbitrary users.

use madang_model::id::{Cid, Emoji, RoomId, UserId};
use madang_model::row::{
    Ballot, Content, EditedTo, Effect, Everybody, Extra, Forward, InThread, Mentions, Poll, PollChoice,
    ReadPrivacy, Role, RoomKind, Switch,
};
use proptest::prelude::*;

use crate::command::{Command, MarkerMove, MessageOp, MetaOp, Op, ReindexOp, RoomOp, StandsIn, SweepOp};
use crate::slots::{SLOTS, SlotRange};
use crate::split::SplitOp;

/// The seqs that commands refer to; most of them exist.
pub(super) const SEQS: std::ops::Range<u64> = 0..40;

/// The seq behind the room's creation, two invitations and two entries.
const FIRST_POLL: u64 = 6;

/// How long after everything else retention looks at the rooms: some limits are reached then.
pub(super) const DAY_AND_HOUR_MS: u64 = 25 * 3_600_000;

pub(super) fn user() -> impl Strategy<Value = UserId> {
    prop_oneof!["aa", "bb", "cc", "dd"].prop_map(|name| UserId::parse(&name).unwrap())
}

pub(super) fn role() -> impl Strategy<Value = Role> {
    prop_oneof![Just(Role::Member), Just(Role::Moderator), Just(Role::Admin), Just(Role::Owner)]
}

pub(super) fn cid() -> impl Strategy<Value = Cid> {
    (0..12_u8).prop_map(|n| Cid::parse(&n.to_string()).unwrap())
}

/// A text that is almost certainly unique among all commands.
pub(super) fn text() -> impl Strategy<Value = String> {
    any::<u32>().prop_map(|n| format!("words{n:08x}"))
}

pub(super) fn switch() -> impl Strategy<Value = Switch> {
    prop_oneof![3 => Just(Switch::On), 2 => Just(Switch::Off)]
}

pub(super) fn mentions() -> impl Strategy<Value = Mentions> {
    let everybody = prop_oneof![3 => Just(Everybody::No), 1 => Just(Everybody::Yes)];
    (prop::collection::btree_set(user(), 0..3), everybody)
        .prop_map(|(users, everybody)| Mentions { users: users.into_iter().collect(), everybody })
}

fn poll() -> impl Strategy<Value = Content> {
    let choice = prop_oneof![Just(PollChoice::One), Just(PollChoice::Several)];
    let ballot = prop_oneof![Just(Ballot::Open), Just(Ballot::Secret)];
    (prop::collection::vec(text(), 2..4), choice, ballot, prop::option::of(0..100_000_u64))
        .prop_map(|(answers, choice, ballot, for_ms)| Content::Poll(Poll { answers, choice, ballot, for_ms }))
}

fn extra() -> impl Strategy<Value = Extra> {
    let opaque = text().prop_map(|data| Content::Opaque { scheme: "x".into(), data, file: None });
    let content = prop_oneof![5 => Just(Content::Text), 1 => Just(Content::System), 1 => opaque, 2 => poll().boxed(), 3 => super::files::content()];
    let from = (user(), SEQS).prop_map(|(user, seq)| Forward { room: RoomId([2; 16]), seq, user, at_ms: 1 });
    let thread = SEQS.prop_map(|root| InThread { root, number: 0 });
    let parts = (
        content,
        prop::option::weighted(0.2, SEQS),
        prop::option::weighted(0.3, thread),
        mentions(),
        prop::option::weighted(0.1, from),
        prop::bool::weighted(0.1),
    );
    parts.prop_map(|(content, reply, thread, mentions, forward, keeps_unread)| Extra {
        content,
        reply,
        thread,
        mentions,
        forward,
        keeps_unread,
        ..Extra::default()
    })
}

/// Mostly the seq of the poll with which a sequence begins.
fn poll_seq() -> impl Strategy<Value = u64> {
    prop_oneof![3 => Just(FIRST_POLL), 1 => SEQS]
}

fn talk() -> impl Strategy<Value = MessageOp> {
    let emoji = prop_oneof!["👍", "🎉"].prop_map(|text| Emoji::parse(&text).unwrap());
    let to = (text(), prop::option::weighted(0.1, text()), mentions()).prop_map(|(text, data, mentions)| {
        Box::new(EditedTo { text, data, mentions, live: None, details: None })
    });
    prop_oneof![
        3 => (SEQS, prop::option::of(cid()), to).prop_map(|(target, cid, to)| MessageOp::Edit { target, cid, to }),
        1 => SEQS.prop_map(|target| MessageOp::Delete { target }),
        1 => SEQS.prop_map(|target| MessageOp::DeleteCounted { target }),
        3 => (SEQS, emoji, switch()).prop_map(|(target, emoji, to)| MessageOp::React { target, emoji, to }),
        2 => (SEQS, switch()).prop_map(|(target, to)| MessageOp::Pin { target, to }),
        3 => (poll_seq(), prop::collection::btree_set(0..3_u8, 0..3))
            .prop_map(|(target, answers)| MessageOp::Vote { target, answers }),
        1 => poll_seq().prop_map(|target| MessageOp::EndPoll { target }),
    ]
}

fn create() -> impl Strategy<Value = RoomOp> {
    let kind = prop_oneof![Just(RoomKind::Direct), Just(RoomKind::Group), Just(RoomKind::Open)];
    (kind, prop::collection::vec(user(), 0..3)).prop_map(|(kind, members)| RoomOp::Create {
        kind,
        title: "t".into(),
        topic: String::new(),
        members,
        sort_title: String::new(),
    })
}

fn send() -> impl Strategy<Value = RoomOp> {
    // Nodes learn at different times which format is written.
    let format = prop_oneof![1 => Just(3), 1 => Just(8), 3 => Just(9)];
    let parts = (cid(), text(), prop::option::weighted(0.2, cid()), prop::option::of(extra()), format);
    parts.prop_map(|(cid, text, after, extra, format)| {
        let extra = extra.and_then(Extra::boxed);
        let stands_in = match (&extra, format) {
            (Some(_), 9) => StandsIn::ByContent,
            (Some(extra), 8) => StandsIn::of(extra),
            _ => StandsIn::Room,
        };
        RoomOp::Send { cid, text, after, extra, stands_in }
    })
}

fn mark() -> impl Strategy<Value = RoomOp> {
    let moved = prop_oneof![
        SEQS.prop_map(MarkerMove::All),
        SEQS.prop_map(MarkerMove::Room),
        (SEQS, SEQS).prop_map(|(root, seq)| MarkerMove::Thread { root, seq }),
        SEQS.prop_map(MarkerMove::Unread),
        SEQS.prop_map(MarkerMove::Follow),
        SEQS.prop_map(MarkerMove::Unfollow),
    ];
    let reading = prop_oneof![Just(ReadPrivacy::Shown), Just(ReadPrivacy::Private)];
    (moved, reading).prop_map(|(moved, reading)| RoomOp::Mark(moved, reading))
}

fn room_op() -> impl Strategy<Value = RoomOp> {
    prop_oneof![
        1 => create(),
        1 => prop_oneof![
            Just(RoomOp::CreateSelfChat),
            Just(RoomOp::DeleteSelfChat),
            super::accounts::picture().prop_map(|row| RoomOp::Moderation(crate::command::ModerationOp::SetPicture(Box::new(row)))),
        ].boxed(),
        8 => send().boxed(),
        8 => talk().prop_map(RoomOp::Message).boxed(),
        3 => Just(RoomOp::Join),
        1 => prop_oneof![Just(RoomOp::CloseDirect), Just(RoomOp::ReopenDirect)].boxed(),
        1 => user().prop_map(|target| RoomOp::UnlessMuted(Box::new(RoomOp::Invite(target)))).boxed(),
        1 => Just(RoomOp::Leave),
        2 => user().prop_map(RoomOp::Invite),
        1 => user().prop_map(RoomOp::Kick),
        2 => (user(), role()).prop_map(|(user, role)| RoomOp::SetRole(user, role)),
        2 => SEQS.prop_map(RoomOp::MarkRead),
        1 => SEQS.prop_map(RoomOp::MarkReadPrivately),
        3 => mark().boxed(),
        1 => SEQS.prop_map(RoomOp::MarkReceived),
        1 => Just(RoomOp::Decline),
        1 => prop::option::of(user()).prop_map(|successor| RoomOp::LeaveForGood { successor }),
        4 => super::moderation::op().boxed(),
        4 => super::files::op().boxed(),
        3 => super::bots::webhook_op().prop_map(RoomOp::Webhook).boxed(),
        4 => super::imports::op().prop_map(RoomOp::Import).boxed(),
    ]
}

/// The third room only comes into being by an import.
pub(super) fn room() -> impl Strategy<Value = RoomId> {
    prop_oneof![6 => Just(RoomId([1; 16])), 2 => Just(RoomId([2; 16])), 1 => Just(RoomId([3; 16]))]
}

fn mention() -> impl Strategy<Value = Op> {
    (user(), room(), SEQS, switch(), SEQS).prop_map(|(user, room, seq, state, room_seq)| {
        Op::Effect(Effect::Mention { user, room, seq, state, room_seq })
    })
}

/// Names that users and rooms may or may not have at that time.
fn refile() -> impl Strategy<Value = ReindexOp> {
    prop_oneof![
        (user(), "[nm]", prop::collection::vec("[xy]{1,2}", 0..2))
            .prop_map(|(user, display_name, names)| ReindexOp::User { user, display_name, names }),
        (room(), "[tabc]", "[a-c]?").prop_map(|(room, title, sort_title)| ReindexOp::Room {
            room,
            title,
            sort_title
        }),
    ]
}

/// How far the cluster's clock is ahead, if it stamps the command: a little, or so far that setting it back
/// matters.
fn clock() -> impl Strategy<Value = Option<u64>> {
    prop_oneof![6 => Just(None), 3 => Just(Some(0)), 1 => Just(Some(3_000)), 3 => Just(Some(70_000)), 1 => Just(Some(200_000))]
}

/// A sequence of commands. It starts by creating a room with members, a poll and a live message. Some end with the
/// life of a secret room.
pub fn commands() -> impl Strategy<Value = Vec<Command>> {
    let op = prop_oneof![
        // Boxed: as one type these strategies would be larger than a test's stack.
        16 => (room(), user(), room_op().boxed()).prop_map(|(room, user, op)| Op::Room { room, user, op }),
        1 => mention(),
        5 => super::servers::op().boxed(),
        4 => super::people::op().boxed(),
        3 => super::crowds::op().boxed(),
        1 => super::moderation::sweep().prop_map(Op::Sweep).boxed(),
        1 => super::files::sweep().prop_map(Op::Sweep).boxed(),
        1 => super::moderation::expire().prop_map(Op::Sweep).boxed(),
        1 => super::people::sweep().prop_map(Op::Sweep).boxed(),
        1 => super::files::effect().prop_map(Op::Effect).boxed(),
        1 => super::bots::effect().prop_map(Op::Effect).boxed(),
        1 => refile().prop_map(Op::Reindex).boxed(),
        1 => prop::collection::vec(0..40_u64, 0..8).prop_map(Op::OutboxDone),
        1 => (0..60_u64).prop_map(Op::Noticed),
        1 => prop::collection::vec((user(), super::notifications::op().boxed()), 0..4).prop_map(Op::Notifications).boxed(),
        1 => super::accounts::name_identity().boxed(),
        // It gives no slot away, so that the commands behind it still do something.
        1 => Just(Op::Split(SplitOp { child: 0, kept: SlotRange { from: 0, to: SLOTS }, given: SlotRange { from: SLOTS, to: SLOTS } })),
        1 => Just(Op::Meta(MetaOp::Remove { node: 1 })),
    ];
    let command = (0..1_000_u64, clock(), op).prop_map(|(at_ms, cluster_ms, op)| match cluster_ms {
        _ if matches!(op, Op::Sweep(SweepOp::Expire { .. })) => Command::by_node(at_ms + DAY_AND_HOUR_MS, op),
        Some(later_ms) => Command::by_cluster(at_ms + later_ms, op),
        None => Command::by_node(at_ms, op),
    });
    let kind = prop_oneof![Just(RoomKind::Group), Just(RoomKind::Open)];
    let secret = prop::option::weighted(0.3, super::secret::commands());
    let parts = (kind, poll().boxed(), prop::collection::vec(command, 1..120), secret);
    parts.prop_map(|(kind, content, commands, secret)| {
        let room = RoomId([1; 16]);
        let people = ["aa", "bb", "cc"].map(|name| UserId::parse(name).unwrap());
        let begin = RoomOp::Create {
            kind,
            title: "t".into(),
            topic: String::new(),
            members: people.to_vec(),
            sort_title: String::new(),
        };
        let joins = people.iter().map(|user| (user.clone(), RoomOp::Join));
        let (cid, extra) = (Cid::parse("poll").unwrap(), Extra { content, ..Extra::default() }.boxed());
        let ask =
            RoomOp::Send { cid, text: "which one?".into(), after: None, extra, stands_in: StandsIn::Room };
        let (cid, extra) = (Cid::parse("live").unwrap(), super::servers::opening().boxed());
        let open =
            RoomOp::Send { cid, text: "let me see".into(), after: None, extra, stands_in: StandsIn::Room };
        let said = [(people[1].clone(), ask), (people[2].clone(), open)];
        let first = std::iter::once((people[0].clone(), begin)).chain(joins).chain(said);
        let first = first.map(|(user, op)| Command::by_node(1, Op::Room { room, user, op }));
        first.chain(commands).chain(secret.into_iter().flatten()).collect()
    })
}
