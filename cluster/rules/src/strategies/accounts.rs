//! Arbitrary commands on accounts.

use madang_model::id::{FileId, IdentityId, LinkId, SessionId};
use madang_model::row::{
    AccountChange, AuthenticatorKey, FileHash, PictureRow, RecoveryHash, ResetLinkMaker, SectionEntry,
    Status, StoredFile, Visibility,
};
use proptest::prelude::*;

use super::commands::{room, switch, user};
use super::moderation::for_ms;
use super::{bots, notifications, people};
use crate::account::ways_in;
use crate::command::{
    AccountLinkOp, AccountOp, CodeProof, GuardOp, Op, PresenceOp, SecondFactorOp, StatusChange,
};

pub(super) fn session() -> impl Strategy<Value = SessionId> {
    (0..6_u8).prop_map(|n| SessionId([n; 16]))
}

fn set_sections() -> impl Strategy<Value = AccountOp> {
    (0..2_u64, room(), any::<bool>()).prop_map(|(version, room, folded)| {
        let section = SectionEntry { id: "a".into(), name: "A".into(), rooms: vec![room], folded };
        AccountOp::SetSections { version, sections: vec![section] }
    })
}

/// The hash of a current or former password.
fn hash() -> impl Strategy<Value = String> {
    prop_oneof!["h1", "h2"]
}

fn presence() -> impl Strategy<Value = PresenceOp> {
    let visibility = prop::option::of(prop_oneof![Just(Visibility::Visible), Just(Visibility::Invisible)]);
    let set = (0..2_000_u64).prop_map(|expires_ms| {
        StatusChange::Set(Status { text: "s".into(), emoji: String::new(), expires_ms: Some(expires_ms) })
    });
    let status = prop::option::of(prop_oneof![set, Just(StatusChange::Clear)]);
    prop_oneof![
        2 => (visibility, status, for_ms()).prop_map(|(visibility, status, status_for_ms)| PresenceOp::Show {
            visibility,
            status,
            status_for_ms,
        }),
        1 => (0..1_000_u64).prop_map(|last_active_ms| PresenceOp::WentOffline { last_active_ms }),
    ]
}

pub(super) fn picture() -> impl Strategy<Value = PictureRow> {
    (0..5_u8).prop_map(|n| PictureRow {
        picture: FileId([n; 16]),
        mime: "m".into(),
        stored: StoredFile { hash: FileHash([n; 32]), bytes: 1 },
    })
}

fn identity() -> impl Strategy<Value = IdentityId> {
    (0..3_u8).prop_map(|n| IdentityId([n; 32]))
}

/// A name for an identity.
pub(super) fn name_identity() -> impl Strategy<Value = Op> {
    (identity(), user(), prop::option::of(user()), prop::option::of(0..1_000_u64)).prop_map(
        |(identity, user, instead_of, tokens_until_ms)| Op::NameIdentity {
            identity,
            user,
            instead_of,
            tokens_until_ms,
        },
    )
}

fn open_for_identity() -> impl Strategy<Value = AccountOp> {
    (identity(), session(), 1..4_u16, 0..1_000_u64, any::<bool>()).prop_map(
        |(identity, session, sessions_max, issued_ms, keeps_time)| {
            let (token_hash, device) = ([session.0[0]; 32], String::new());
            AccountOp::OpenIdentitySession {
                identity,
                session,
                token_hash,
                device,
                sessions_max,
                issued_ms,
                keeps_time,
            }
        },
    )
}

/// Operations on the second factor, and those that need it, with a code or without.
fn second_factor() -> BoxedStrategy<AccountOp> {
    let (key, recovery) = (AuthenticatorKey([1; 20]), RecoveryHash([1; 32]));
    let own = prop_oneof![
        3 => (session(), hash())
            .prop_map(move |(session, checked)| SecondFactorOp::Begin { id: 1, key, session, checked }),
        3 => Just(SecondFactorOp::Confirm { id: 1, step: 1, recovery: vec![recovery] }),
        1 => Just(SecondFactorOp::RenewRecovery(vec![recovery])),
        1 => Just(SecondFactorOp::Check),
        1 => Just(SecondFactorOp::End),
        1 => user().prop_map(|by| SecondFactorOp::Remove { by }),
    ];
    let guarded = prop_oneof![
        log_in(),
        link().prop_map(AccountOp::Link),
        Just(AccountOp::SecondFactor(SecondFactorOp::End))
    ];
    let app = (0..4_u64).prop_map(|step| CodeProof::App { id: 1, step });
    let proof = prop_oneof![app, Just(CodeProof::Recovery(recovery)), Just(CodeProof::Wrong)];
    let with_code = (proof, guarded).prop_map(|(proof, op)| AccountOp::WithCode { proof, op: Box::new(op) });
    prop_oneof![2 => own.prop_map(AccountOp::SecondFactor), 1 => with_code].boxed()
}

fn log_in() -> impl Strategy<Value = AccountOp> {
    (session(), 1..4_u16, prop::collection::vec(session(), 0..3)).prop_map(
        |(session, sessions_max, in_use)| {
            let (token_hash, device) = ([session.0[0]; 32], String::new());
            let open = AccountOp::OpenSession { session, token_hash, device, sessions_max, checked: None };
            AccountOp::LogIn { open: Box::new(open), in_use }
        },
    )
}

fn link() -> impl Strategy<Value = AccountLinkOp> {
    let (secret, for_ms) = ([1_u8; 32], 2_000_u64);
    let maker = prop_oneof![
        session().prop_map(ResetLinkMaker::Device),
        Just(ResetLinkMaker::Mail("A@b".to_owned())),
        user().prop_map(ResetLinkMaker::Operator),
    ];
    prop_oneof![
        maker.prop_map(move |maker| AccountLinkOp::MakeReset { hash: secret, for_ms, maker }),
        (hash(), session()).prop_map(move |(new_hash, session)| AccountLinkOp::UseReset {
            hash: secret,
            new_hash,
            session,
            token_hash: secret,
            device: String::new(),
        }),
        hash().prop_map(move |checked| AccountLinkOp::SetMail {
            address: "A@b".to_owned(),
            hash: secret,
            for_ms,
            checked,
        }),
        Just(AccountLinkOp::ConfirmMail { hash: secret }),
        Just(AccountLinkOp::RemoveMail),
        (identity(), prop::option::of(Just("s".to_owned())), user())
            .prop_map(|(identity, subject, by)| AccountLinkOp::SetIdentity { identity, subject, by }),
        Just(AccountLinkOp::ResetMailed { hash: secret, for_ms }),
    ]
}

fn guard() -> impl Strategy<Value = GuardOp> {
    prop_oneof![
        (session(), prop::option::of(hash()))
            .prop_map(|(session, checked)| GuardOp::Prove { session, checked }),
        prop::option::of(session()).prop_map(GuardOp::WrongPassword),
        prop::option::of(session()).prop_map(|from| match from {
            Some(session) if matches!(session.0[0], 1 | 3) => GuardOp::LimitSession { session, for_ms: 9 },
            _ => GuardOp::RightPassword(from),
        }),
        Just(GuardOp::HandOut),
        prop::collection::vec(session(), 0..3).prop_map(|kept| GuardOp::Revoke { kept }),
        user().prop_map(|by| GuardOp::Announce { change: AccountChange::Restored, by }),
    ]
}

/// An operation on an account. Half of those that can be guarded are.
pub(super) fn op() -> impl Strategy<Value = AccountOp> {
    (unguarded().boxed(), prop::option::of(session()), any::<bool>()).prop_map(|(op, session, is_guarded)| {
        if is_guarded && ways_in::may_change(&op) {
            AccountOp::Guarded { session, op: Box::new(op) }
        } else {
            op
        }
    })
}

fn unguarded() -> impl Strategy<Value = AccountOp> {
    let names = || prop::collection::vec("[xy]{1,2}", 0..2);
    let open =
        (session(), 1..4_u16, prop::option::of(hash())).prop_map(|(session, sessions_max, checked)| {
            let (token_hash, device) = ([session.0[0]; 32], String::new());
            AccountOp::OpenSession { session, token_hash, device, sessions_max, checked }
        });
    let password = (hash(), hash(), session());
    let quiet = prop::option::of((0..2_000_u64).prop_map(madang_model::row::Until));
    prop_oneof![
        3 => (names(), hash()).prop_map(|(names, password_hash)| AccountOp::SignUp {
            display_name: "n".into(), password_hash, names
        }),
        1 => (names(), hash()).prop_map(|(names, password_hash)| AccountOp::SignUpInvited {
            display_name: "i".into(), password_hash, names, invitation: LinkId([1; 16])
        }),
        1 => (prop::option::of(hash()), prop::option::of(user()), any::<bool>()).prop_map(|(checked, by, erases)| {
            if erases { AccountOp::Erase { checked, by } } else { AccountOp::Delete { checked, by } }
        }),
        1 => names().prop_map(|names| AccountOp::SetProfile { display_name: "m".into(), names }),
        2 => prop::option::of(picture()).prop_map(AccountOp::SetPicture),
        1 => (names(), identity()).prop_map(|(names, identity)| AccountOp::SignUpIdentity {
            display_name: "e".into(), names, identity
        }),
        3 => open_for_identity().boxed(),
        1 => user().prop_map(|by| AccountOp::Readmit { by }).boxed(),
        3 => open,
        3 => second_factor(),
        2 => guard().prop_map(AccountOp::Guard).boxed(),
        2 => log_in().boxed(),
        4 => link().prop_map(AccountOp::Link).boxed(),
        1 => session().prop_map(|session| match session.0[0] {
            1 | 3 | 5 => AccountOp::WipeSession(session),
            _ => AccountOp::CloseSession(session),
        }),
        1 => (session(), user()).prop_map(|(session, by)| AccountOp::EndSession { session, by }),
        1 => (hash(), user()).prop_map(|(new_hash, by)| AccountOp::GivePassword { new_hash, by }),
        1 => session().prop_map(AccountOp::SessionSeen),
        1 => password.prop_map(|(old_hash, new_hash, keep)| AccountOp::SetPassword { old_hash, new_hash, keep }),
        1 => (hash(), hash()).prop_map(|(old_hash, new_hash)| AccountOp::RenewPassword { old_hash, new_hash }),
        1 => (room(), quiet, prop::option::of(switch()), for_ms())
            .prop_map(|(room, quiet, pinned, quiet_for_ms)| AccountOp::SetRoom { room, quiet, pinned, quiet_for_ms }),
        1 => (room(), 0..3_u64, switch()).prop_map(|(room, seq, to)| AccountOp::SetSaved { room, seq, to }).boxed(),
        1 => set_sections().boxed(),
        2 => presence().prop_map(AccountOp::Presence),
        4 => notifications::op().prop_map(AccountOp::Notification),
        4 => bots::op().prop_map(AccountOp::Bot),
        8 => people::of_people().prop_map(AccountOp::Contact),
    ]
}
