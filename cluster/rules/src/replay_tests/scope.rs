//! A command changes only rows in its scope: those of its room, of its user, or of the staff shard.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{Effect, EffectTarget, table};

use crate::command::{AccountOp, Op, OwnWebhookOp, ReindexOp, SweepOp};
use crate::notice::NOTICED_KEY;
use crate::room::evidence_room;
use crate::rows::{FILES_KEY, MemoryBase, RowKey, member_key, user_key, user_prefix};

/// Panics if the command changed a row outside its scope.
pub(super) fn check(before: &MemoryBase, after: &MemoryBase, op: &Op) {
    let changed = |one: &MemoryBase, other: &MemoryBase| -> Vec<RowKey> {
        let differs = one.0.iter().filter(|(key, row)| other.0.get(*key) != Some(*row));
        differs.map(|(key, _)| key.clone()).collect()
    };
    let all = changed(before, after).into_iter().chain(changed(after, before));
    // Any command may have effects on other shards.
    for (table, key) in all.filter(|(table, _)| *table != table::OUTBOX) {
        assert!(is_its_own(op, table, &key), "{op:?} changed {key:02x?} of table {table}");
    }
}

fn is_its_own(op: &Op, table: u8, key: &[u8]) -> bool {
    match op {
        Op::Room { room, .. } => {
            of_room(room, table, key) || of_files(room, table, key) || table == table::AUDIT
        }
        // What others do to an account is audited with it.
        Op::User {
            user,
            op:
                AccountOp::Delete { .. }
                | AccountOp::EndSession { .. }
                | AccountOp::GivePassword { .. }
                | AccountOp::Server(_)
                | AccountOp::Readmit { .. },
        } => table == table::AUDIT || of_user(user, table, key),
        Op::User { user, .. } => of_user(user, table, key),
        Op::Sweep(SweepOp::Account { user, .. }) => {
            (table == table::SWEEP && key == user_prefix(user)) || of_user(user, table, key)
        }
        Op::Effect(effect) => of_effect(effect, table, key),
        Op::Staff { .. } => {
            [table::STAFF, table::REPORT, table::REPORT_QUEUE, table::AUDIT, table::SUSPENSION]
                .contains(&table)
                || [table::SIGN_UP_LINKS, table::SIGN_UP_USE, table::DEFAULT_ROOMS].contains(&table)
                || (table == table::SWEEP && key.len() == 17)
        }
        Op::Sweep(SweepOp::Members { room, .. }) => {
            [table::ROOM, table::MEMBER].contains(&table) && key.starts_with(&room.0)
        }
        Op::Sweep(SweepOp::Rows { under, table: swept, .. }) => table == *swept && key.starts_with(under),
        Op::Sweep(SweepOp::Files { room, .. } | SweepOp::ReportedFile { room, .. }) => {
            of_files(room, table, key)
        }
        Op::Sweep(SweepOp::Expire { room, .. }) => of_room(room, table, key) || of_files(room, table, key),
        Op::Sweep(SweepOp::Done { under }) => [table::ROOM, table::SWEEP].contains(&table) && key == under,
        Op::Reindex(ReindexOp::User { user, .. }) => {
            [table::CONTACT_SETTINGS, table::NAME, table::HIDDEN_NAME].contains(&table)
                && of_user(user, table, key)
        }
        Op::Reindex(ReindexOp::Room { room, .. }) => {
            [table::ROOM, table::DIRECTORY].contains(&table) && of_room(room, table, key)
        }
        Op::Sweep(SweepOp::CorrectTimes { table: wrong, keys }) => {
            table == *wrong && keys.iter().any(|wrong| key == wrong)
        }
        Op::OwnWebhook { owner, op: OwnWebhookOp::Advance { room, .. } } => {
            table == table::OWN_DELIVERY && key == member_key(room, owner)
        }
        Op::OwnWebhook { owner, .. } => {
            [table::OWN_WEBHOOKS, table::AUDIT].contains(&table)
                || (table == table::OWN_WEBHOOK && key == user_key(owner))
        }
        Op::NameIdentity { identity, .. } => table == table::IDENTITY && key == identity.0,
        Op::Noticed(_) => table == table::SHARD && key == NOTICED_KEY,
        Op::Sweep(SweepOp::TimesCorrected) | Op::OutboxDone(_) | Op::Split(_) | Op::Meta(_) => false,
    }
}

fn of_files(room: &RoomId, table: u8, key: &[u8]) -> bool {
    match table {
        table::FILE | table::FILE_TOTAL => {
            key.starts_with(&room.0) || key.starts_with(&evidence_room(room).0)
        }
        table::WAITING_FILE => key[8..].starts_with(&room.0),
        table => table == table::SHARD && key == FILES_KEY,
    }
}

fn of_room(room: &RoomId, table: u8, key: &[u8]) -> bool {
    match table {
        table::DIRECTORY => key.ends_with(&room.0),
        table::ROOM | table::MEMBER | table::SWEEP | table::ROOM_PICTURE => key.starts_with(&room.0),
        table => table::ROOM_TABLES.contains(&table) && key.starts_with(&room.0),
    }
}

fn of_user(user: &UserId, table: u8, key: &[u8]) -> bool {
    match table {
        table::LEFT_ROOMS
        | table::USER
        | table::PICTURE
        | table::SAVED
        | table::PRESENCE
        | table::CONTACT_SETTINGS
        | table::SUSPENDED
        | table::OWNER_SUSPENDED
        | table::BOTS
        | table::BOT_COMMANDS
        | table::ACCOUNT_IDENTITY
        | table::DELETED_ACCOUNT => key == user_key(user),
        table::SESSION | table::USER_ROOM | table::LEFT_ROOM | table::CONTACT | table::BLOCK => {
            key.starts_with(&user_prefix(user))
        }
        table::NOTIFICATION_SETTINGS | table::INBOX => key == user_key(user),
        table::PUSH_DUE => key.starts_with(&user_prefix(user)),
        table::PUSH_QUEUE => key[8..].starts_with(&user_prefix(user)),
        table::NAME | table::HIDDEN_NAME => key.ends_with(user.as_str().as_bytes()),
        _ => false,
    }
}

fn of_effect(effect: &Effect, table: u8, key: &[u8]) -> bool {
    match effect.target() {
        EffectTarget::User(user) => match table {
            table::MENTIONS => key == user_key(user),
            table::USER_FILES_SUM => key == user_key(user),
            table::USER_FILES => key.starts_with(&user_prefix(user)),
            table::MENTION | table::MENTION_AT => key.starts_with(&user_prefix(user)),
            _ => of_user(user, table, key),
        },
        EffectTarget::Room(room) => {
            (table == table::DIRECT_BLOCKS && key == room.0) || of_room(room, table, key)
        }
    }
}
