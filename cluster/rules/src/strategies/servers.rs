//! Arbitrary commands of servers and bots: keys, rooms, live messages, presses and own webhooks.

use madang_model::id::{IdentityId, LinkId, ReportId, RoomId, UserId};
use madang_model::row::{
    BotCommand, BotScope, Button, CustomData, EditDetails, EditedTo, Effect, Extra, InThread, LiveEnd,
    LiveState, OwnDeliveryRow, ServerAct, SigningSecret, Switch, UserPermit, WebhookVersion,
};
use proptest::prelude::*;

use super::accounts::session;
use super::commands::{SEQS, cid, mentions, role, text, user};
use crate::command::{
    AccountOp, Authority, BotOp, LiveOp, MessageOp, ModerationOp, Op, OwnWebhookOp, ReindexOp, RoomOp,
    RoomSetup, ServerAccountOp, ServerRoomOp, StaffOp, StandsIn, SweepOp, WantedWebhook,
};

/// The seq of the live message with which a sequence begins, behind its poll.
const FIRST_LIVE: u64 = 7;

/// Any of them.
pub(super) fn op() -> impl Strategy<Value = Op> {
    let by_server = (room(), room_op().boxed()).prop_map(|(room, op)| Op::Room {
        room,
        user: UserId::of_server(),
        op: RoomOp::ByServer { key: "k".into(), op },
    });
    prop_oneof![
        3 => by_server.boxed(),
        1 => (room(), super::imports::keyed_op())
            .prop_map(|(room, op)| Op::Room { room, user: UserId::of_server(), op: RoomOp::Import(op) })
            .boxed(),
        2 => (room(), sender(), send().boxed()).prop_map(|(room, user, op)| Op::Room { room, user, op }).boxed(),
        3 => (room(), sender(), follow_up().boxed()).prop_map(|(room, user, op)| Op::Room { room, user, op }).boxed(),
        2 => account_op().boxed(),
        2 => by_key().boxed(),
        1 => archiving().boxed(),
        1 => (sender(), webhook_op().boxed()).prop_map(|(owner, op)| Op::OwnWebhook { owner, op }).boxed(),
    ]
}

/// Ordinary operations that a key runs, and the listing of its older rooms.
fn by_key() -> impl Strategy<Value = Op> {
    let ordinary = prop_oneof![
        2 => send().boxed(),
        1 => SEQS.prop_map(|target| RoomOp::Message(MessageOp::Delete { target })),
        1 => user().prop_map(RoomOp::Kick),
        1 => Just(RoomOp::Moderation(ModerationOp::Archive)),
    ]
    .boxed();
    let sender = prop_oneof![user(), Just(UserId::of_server())];
    prop_oneof![
        1 => (room(), ordinary.clone()).prop_map(|(room, op)| {
            let op = RoomOp::ByOwningKey { key: "k".into(), op: Box::new(op) };
            Op::Room { room, user: UserId::of_server(), op }
        }),
        4 => (room(), sender, ordinary).prop_map(|(room, user, op)| {
            Op::Room { room, user, op: RoomOp::ByKey { key: "k".into(), op: Box::new(op) } }
        }),
        1 => user().prop_map(|user| {
            let op = StaffOp::ByKey { key: "k".into(), op: Box::new(StaffOp::Restore(user)) };
            Op::Staff { by: UserId::of_server(), standing: Authority::Named, op }
        }),
        1 => (room(), custom(), terms())
            .prop_map(|(room, custom, terms)| Op::Reindex(ReindexOp::ServerRoom { room, custom, terms })),
    ]
}

fn archiving() -> impl Strategy<Value = Op> {
    prop_oneof![
        (room(), user()).prop_map(|(room, user)| Op::Sweep(SweepOp::FreePlaces { room, users: vec![user] })),
        (user(), room(), SEQS).prop_map(|(user, room, room_seq)| {
            let now = if room_seq % 2 == 1 { Switch::On } else { Switch::Off };
            Op::Effect(Effect::Archived { user, room, now, room_seq })
        }),
    ]
}

pub(super) fn terms() -> impl Strategy<Value = Vec<u64>> {
    prop::collection::vec(0..3_u64, 0..3)
}

/// What opens a live message with a button.
pub(super) fn opening() -> Extra {
    let buttons = vec![Button { id: "a".into(), label: "A".into(), style: None, once: false }];
    Extra { live: Some(LiveState::Writing), buttons, ..Extra::default() }
}

/// The room that people made, or one that only a server makes.
pub(super) fn room() -> impl Strategy<Value = RoomId> {
    prop_oneof![2 => Just(RoomId([1; 16])), 1 => Just(RoomId([4; 16]))]
}

/// Often the sender of the first live message.
fn sender() -> impl Strategy<Value = UserId> {
    prop_oneof![2 => Just(UserId::parse("cc").unwrap()), 2 => user(), 1 => Just(UserId::of_server())]
}

fn custom() -> impl Strategy<Value = Option<CustomData>> {
    prop::option::of((0..3_u8).prop_map(|n| CustomData(format!("{{\"n\":{n}}}"))))
}

fn key() -> impl Strategy<Value = Option<String>> {
    prop::option::weighted(0.3, Just("k".to_owned()))
}

fn room_op() -> impl Strategy<Value = ServerRoomOp> {
    let parts = (prop::collection::vec(user(), 0..3), custom(), terms(), prop::option::of("[ab]"));
    let create = parts.prop_map(|(members, custom, terms, open_as)| {
        let setup = (!terms.is_empty()).then_some(RoomSetup { terms, places_max: None, open_as });
        let (title, topic) = ("t".to_owned(), String::new());
        ServerRoomOp::Create { room_key: Some("order".into()), title, topic, members, custom, setup }
    });
    let change = (prop::option::of("[ab]"), custom(), terms()).prop_map(|(title, custom, terms)| {
        ServerRoomOp::Change { title, topic: None, sort_title: "s".into(), custom, terms }
    });
    let add =
        (user(), prop::option::of(role()), prop::option::weighted(0.2, user()), any::<bool>()).prop_map(
            |(user, role, bot_owner, notify)| ServerRoomOp::AddMember { user, role, bot_owner, notify },
        );
    prop_oneof![3 => create, 1 => change, 3 => add, 1 => user().prop_map(ServerRoomOp::RemoveMember)]
}

fn send() -> impl Strategy<Value = RoomOp> {
    let thread = prop::option::weighted(0.2, SEQS.prop_map(|root| InThread { root, number: 0 }));
    let live = prop::option::of(Just(LiveState::Writing));
    let extra =
        (mentions(), custom(), key(), live, thread).prop_map(|(mentions, custom, server, live, thread)| {
            Extra { thread, mentions, custom, server, live, ..opening() }.boxed()
        });
    let stands_in = prop_oneof![Just(StandsIn::ByContent), Just(StandsIn::ByContentAtEnd)];
    (cid(), text(), extra, stands_in).prop_map(|(cid, text, extra, stands_in)| RoomOp::Send {
        cid,
        text,
        after: None,
        extra,
        stands_in,
    })
}

/// What follows a send: the end of its writing, an edit of its buttons, or a press.
fn follow_up() -> impl Strategy<Value = RoomOp> {
    let target = || prop_oneof![2 => Just(FIRST_LIVE), 1 => SEQS];
    let finish =
        (target(), text(), mentions(), custom(), key()).prop_map(|(target, text, mentions, custom, key)| {
            let removes_buttons = custom.is_none() && !mentions.is_empty();
            let end = Box::new(LiveEnd { state: LiveState::Finished, buttons: Vec::new(), custom });
            RoomOp::Live(LiveOp::Finish { target, text, mentions, end, key, removes_buttons })
        });
    let close = (target(), text(), mentions()).prop_map(|(target, text, mentions)| {
        RoomOp::Live(LiveOp::Close { target, text, mentions, state: LiveState::Abandoned })
    });
    let press = (target(), cid(), "[ab]")
        .prop_map(|(target, cid, button)| RoomOp::Message(MessageOp::Press { target, cid, button }));
    let stop = target().prop_map(|target| RoomOp::Live(LiveOp::AskToStop { target }));
    let button = Button { id: "b".into(), label: "B".into(), style: None, once: true };
    let buttons = prop::option::of(prop::collection::vec(Just(button), 0..2));
    let details = (any::<bool>(), buttons, custom()).prop_map(|(is_without_text, buttons, custom)| {
        Some(EditDetails { is_without_text, buttons, custom, stopped_by: None })
    });
    let edit = (target(), text(), mentions(), details).prop_map(|(target, text, mentions, details)| {
        let to = Box::new(EditedTo { text, data: None, mentions, live: None, details });
        RoomOp::Message(MessageOp::Edit { target, cid: None, to })
    });
    prop_oneof![4 => finish, 2 => close, 4 => press, 1 => stop, 2 => edit.boxed()]
}

fn account_op() -> impl Strategy<Value = Op> {
    let on_keys = prop_oneof![
        (session(), user()).prop_map(|(session, by)| {
            let scopes = BotScope::OF_KEYS.into_iter().collect();
            ServerAccountOp::AddKey { session, token_hash: [1; 32], name: "k".into(), scopes, by }
        }),
        (session(), user()).prop_map(|(session, by)| ServerAccountOp::RevokeKey { session, by }),
        Just(ServerAccountOp::NameSystem("s".into())),
    ];
    let name = prop::option::of(("[nm]", prop::collection::vec("[xy]{1,2}", 0..2)));
    let on_users = prop_oneof![
        (0..3_u8).prop_map(|n| {
            let (display_name, identity) = ("n".to_owned(), IdentityId([n; 32]));
            ServerAccountOp::CreateUser { key: "k".into(), display_name, names: Vec::new(), identity }
        }),
        (name, custom()).prop_map(|(name, custom)| ServerAccountOp::DescribeUser {
            key: "k".into(),
            name,
            custom
        }),
        prop_oneof![
            Just(ServerAccountOp::KeepSubject("7".into())),
            Just(ServerAccountOp::DeleteUser { key: "k".into() }),
            Just(ServerAccountOp::EraseUser { key: "k".into() }),
        ],
        prop_oneof![
            Just(ServerAccountOp::SetPermits { key: "k".into(), permits: vec![UserPermit::Rename] }),
            custom().prop_map(|custom| ServerAccountOp::CompleteUser { custom, permits: None }),
            Just(ServerAccountOp::AuditBot { key: "k".into(), act: ServerAct::UserChanged }),
        ],
    ];
    let command = BotCommand { name: "c".into(), description: String::new(), usage: None };
    let commands = prop::collection::vec(Just(command), 0..2);
    prop_oneof![
        2 => on_keys.prop_map(|op| Op::User { user: UserId::of_server(), op: AccountOp::Server(op) }),
        2 => (user(), on_users).prop_map(|(user, op)| Op::User { user, op: AccountOp::Server(op) }),
        1 => (user(), commands).prop_map(|(user, list)| Op::User { user, op: AccountOp::Bot(BotOp::SetCommands(list)) }),
    ]
}

fn webhook_op() -> impl Strategy<Value = OwnWebhookOp> {
    let id = LinkId([1; 16]);
    let version = move || (0..2_u8).prop_map(move |changes| WebhookVersion { id, changes: changes.into() });
    let place =
        move || (0..2_u64).prop_map(move |seq| OwnDeliveryRow { webhook: id, done_seq: seq, until_seq: seq });
    prop_oneof![
        3 => (session(), 0..3_u8, key()).prop_map(move |(session, n, key)| {
            let bot_owner = (n == 0).then(UserId::of_server);
            OwnWebhookOp::Set { id, session, address: "a".into(), secret: SigningSecret([n; 32]), key, bot_owner }
        }),
        1 => key().prop_map(|key| OwnWebhookOp::Delete { key }),
        1 => version().prop_map(OwnWebhookOp::End),
        1 => (version(), 0..500_u64)
            .prop_map(|(version, off_after_ms)| OwnWebhookOp::Fail { version, why: "w".into(), off_after_ms }),
        1 => version().prop_map(OwnWebhookOp::Recover),
        1 => (version(), 0..500_u64).prop_map(|(version, for_ms)| OwnWebhookOp::Pause { version, for_ms }),
        1 => (version(), room()).prop_map(|(version, room)| OwnWebhookOp::RefuseReply { version, room, why: "w".into() }),
        2 => (room(), prop::option::of(place()), place()).prop_map(|(room, from, to)| OwnWebhookOp::Advance { room, from, to }),
        2 => (session(), 0..3_u8, key()).prop_map(move |(session, n, key)| OwnWebhookOp::Ensure(Box::new(WantedWebhook {
            id, session, address: "a".into(), secret: SigningSecret([n; 32]), key, bot_owner: None,
            keeps_secret: n < 2, unread_after_ms: (n > 0).then_some(n.into()), has_reports: n > 0, resumes: n == 1,
        }))),
        2 => (room(), prop::option::of(place()), place(), user())
            .prop_map(|(room, from, to, user)| OwnWebhookOp::AdvanceUnread { room, from, to, posted: vec![(user, 1)] }),
        1 => (0..500_u64).prop_map(|at_ms| OwnWebhookOp::ReportPosted(at_ms, ReportId([1; 16]))),
    ]
}
