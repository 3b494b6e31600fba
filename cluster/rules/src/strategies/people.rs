//! Arbitrary commands and effects on contacts and staff.

use madang_model::id::{LinkSecret, ReportId};
use madang_model::row::{
    Blocked, CommunityValues, ContactSide, Effect, Findable, MemberState, ReadPrivacy, Reason, ReportState,
    ReportTarget, StaffRole, SubscriberRow, SuspendedRow,
};
use proptest::prelude::*;

use super::accounts;
use super::commands::{room, switch, user};
use super::moderation::{for_ms, until};
use crate::command::{AccountSweep, Authority, ContactOp, Op, StaffOp, SweepOp};
use crate::room::links::link_id;

fn blocked() -> impl Strategy<Value = Blocked> {
    prop_oneof![Just(Blocked::Yes), Just(Blocked::No)]
}

/// An operation on contacts, blocks or privacy settings.
pub(super) fn of_people() -> impl Strategy<Value = ContactOp> {
    let reading = prop::option::of(prop_oneof![Just(ReadPrivacy::Shown), Just(ReadPrivacy::Private)]);
    let findable = prop::option::of(prop_oneof![Just(Findable::Yes), Just(Findable::No)]);
    prop_oneof![
        3 => user().prop_map(ContactOp::Request),
        2 => user().prop_map(ContactOp::Accept),
        1 => user().prop_map(ContactOp::Decline),
        1 => user().prop_map(ContactOp::Remove),
        1 => user().prop_map(ContactOp::Block),
        1 => user().prop_map(ContactOp::Unblock),
        1 => (reading, findable).prop_map(|(reading, findable)| ContactOp::Show { reading, findable }),
    ]
}

fn effect() -> impl Strategy<Value = Effect> {
    let side = (0..6_u64, 0..6_u64, 0..6_u64).prop_map(|(version, given, cancelled)| ContactSide {
        version,
        given: given.min(version),
        cancelled,
    });
    let state = prop_oneof![Just(None), Just(Some(MemberState::Joined)), Just(Some(MemberState::Invited))];
    prop_oneof![
        2 => (user(), user(), side).prop_map(|(from, to, side)| Effect::Contact { from, to, side }),
        1 => (room(), user(), user(), blocked(), 0..5_u64).prop_map(
            |(room, by, other, blocked, version)| Effect::PairBlock { room, by, other, blocked, version }
        ),
        1 => (room(), user(), 0..40_u64)
            .prop_map(|(room, user, room_seq)| Effect::Declined { room, user, room_seq }),
        1 => (room(), user(), 0..9_u64, 1..4_u64).prop_map(|(room, user, room_seq, version)| {
            Effect::Subscriber { room, user, now: SubscriberRow { room_seq, version, is_on: version % 2 == 1 } }
        }),
        1 => (user(), until(), 0..6_u64).prop_map(|(user, until, version)| {
            let now = SuspendedRow { until, reason: String::new(), version, at_ms: 0 };
            Effect::Suspended { user, now }
        }),
        2 => (user(), room(), state, 0..40_u64, prop::option::of(user())).prop_map(
            |(user, room, state, room_seq, by)| Effect::UserRoom { user, room, state, room_seq, by, at_ms: 1 }
        ),
    ]
}

/// A step of the deletion of an account, deleted or not, or the end of what a report quotes.
pub(super) fn sweep() -> impl Strategy<Value = SweepOp> {
    let step = prop_oneof![
        prop::collection::vec(room(), 1..3).prop_map(AccountSweep::FormerRooms),
        user().prop_map(AccountSweep::DirectRoom),
        prop::collection::vec(user(), 1..4).prop_map(AccountSweep::Contacts),
        Just(AccountSweep::Done),
        Just(AccountSweep::Erased),
    ];
    let seqs = (0..12_u64).prop_map(|first| (first..first + 32).collect::<Vec<_>>());
    prop_oneof![
        4 => (user(), step).prop_map(|(user, step)| SweepOp::Account { user, step }),
        2 => (room(), user(), seqs).prop_map(|(room, user, seqs)| SweepOp::Erase { room, user, seqs }),
        1 => (0..3_u8, 0..1_000_u64)
            .prop_map(|(n, closed_ms)| SweepOp::EndQuotes { report: ReportId([n; 16]), closed_ms }),
    ]
}

fn secret() -> impl Strategy<Value = LinkSecret> {
    (0..3_u8).prop_map(|n| LinkSecret([n; 16]))
}

fn safety() -> impl Strategy<Value = StaffOp> {
    let report = || (0..3_u8).prop_map(|n| ReportId([n; 16]));
    let to = prop_oneof![
        Just(ReportState::Open),
        Just(ReportState::Taken),
        Just(ReportState::Resolved),
        Just(ReportState::Dismissed)
    ];
    let role = prop::option::of(prop_oneof![Just(StaffRole::Moderator), Just(StaffRole::Admin)]);
    prop_oneof![
        2 => (report(), user()).prop_map(|(report, user)| StaffOp::Report {
            report,
            target: ReportTarget::User(user),
            reason: Reason::Other,
            note: String::new(),
            context: Vec::new(),
            is_unverified: false,
        }),
        4 => (report(), to).prop_map(|(report, to)| StaffOp::Move { report, to, note: String::new() }),
        3 => (user(), role, 0..3u8).prop_map(|(user, role, kind)| {
            if kind == 0 { StaffOp::StepDown { role, remaining: user } } else { StaffOp::Appoint { user, role } }
        }),
        2 => (user(), until(), for_ms()).prop_map(|(user, until, for_ms)| StaffOp::Suspend {
            user,
            until,
            reason: String::new(),
            for_ms,
        }),
        1 => user().prop_map(StaffOp::Restore),
        2 => (secret(), for_ms(), prop::option::of(1..3_u32)).prop_map(|(secret, for_ms, uses_max)| {
            StaffOp::Invite { secret, for_ms, uses_max, makes_admin: uses_max == Some(1) }
        }),
        1 => secret().prop_map(|secret| StaffOp::RevokeInvitation(link_id(&secret))),
        2 => secret().prop_map(StaffOp::UseInvitation),
        1 => secret().prop_map(|secret| StaffOp::ReturnInvitation(link_id(&secret))),
        1 => (room(), switch()).prop_map(|(room, to)| StaffOp::SetDefaultRoom(room, to)),
        1 => (0..3_u64, any::<Option<bool>>()).prop_map(|(change, web_previews)| {
            if web_previews.is_none() {
                return StaffOp::NoteSettings { change, values: vec![("k".to_owned(), "v".to_owned())] };
            }
            let values = Box::new(CommunityValues { web_previews, ..CommunityValues::default() });
            StaffOp::ChangeCommunity { change, values, logo: None }
        }).boxed(),
    ]
}

/// An operation or effect on users.
pub(super) fn op() -> impl Strategy<Value = Op> {
    let standing = prop_oneof![4 => Just(Authority::Listed), 1 => Just(Authority::Named)];
    prop_oneof![
        4 => (user(), accounts::op().boxed()).prop_map(|(user, op)| Op::User { user, op }),
        2 => effect().prop_map(Op::Effect),
        2 => (user(), standing, safety()).prop_map(|(by, standing, op)| Op::Staff { by, standing, op }),
    ]
}
