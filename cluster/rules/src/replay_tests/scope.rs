//! A command changes only rows in its scope: those of its room, of its user, or of the staff shard.

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{DeletedWith, TableKey};
use madang_model::row::{Effect, EffectTarget, table};

use crate::audit_index::AUDIT_MARKS_KEY;
use crate::command::{AccountOp, Op, OwnWebhookOp, ReindexOp, SweepOp};
use crate::notice::NOTICED_KEY;
use crate::room::evidence_room;
use crate::room::expiry::RETENTION_KEY;
use crate::rows::{FILES_KEY, MemoryBase, RowKey};

/// Panics if the command changed a row outside its scope.
pub(super) fn check(before: &MemoryBase, after: &MemoryBase, op: &Op) {
    let changed = |one: &MemoryBase, other: &MemoryBase| -> Vec<RowKey> {
        let differs = one.0.iter().filter(|(key, row)| other.0.get(*key) != Some(*row));
        differs.map(|(key, _)| key.clone()).collect()
    };
    let all = changed(before, after).into_iter().chain(changed(after, before));
    // Any command may have effects on other shards.
    for (table, key) in all.filter(|(table, _)| *table != table::id::OUTBOX) {
        assert!(is_its_own(op, table, &key), "{op:?} changed {key:02x?} of table {table}");
    }
}

fn is_its_own(op: &Op, table: u8, key: &[u8]) -> bool {
    if table == table::id::AUDIT_USER || (table == table::id::SHARD && key == AUDIT_MARKS_KEY) {
        return is_its_own(op, table::id::AUDIT, &[]);
    }
    match op {
        Op::Room { room, .. } => {
            of_room(room, table, key) || of_files(room, table, key) || table == table::id::AUDIT
        }
        Op::User { user, op: AccountOp::WithCode { op, .. } | AccountOp::Guarded { op, .. } } => {
            is_its_own(&Op::User { user: user.clone(), op: (**op).clone() }, table, key)
        }
        // What others do to an account is audited with it.
        Op::User {
            user,
            op:
                AccountOp::Delete { .. }
                | AccountOp::Erase { .. }
                | AccountOp::SecondFactor(_)
                | AccountOp::EndSession { .. }
                | AccountOp::GivePassword { .. }
                | AccountOp::Link(_)
                | AccountOp::Server(_)
                | AccountOp::Readmit { .. },
        } => table == table::id::AUDIT || of_user(user, table, key),
        Op::User { user, .. } => of_user(user, table, key),
        Op::Notifications(page) => page.iter().any(|(user, _)| of_user(user, table, key)),
        Op::Sweep(SweepOp::Account { user, .. }) => {
            (table == table::id::SWEEP && key == user.key_prefix()) || of_user(user, table, key)
        }
        Op::Effect(effect) => of_effect(effect, table, key),
        Op::Staff { .. } => of_staff(table, key),
        Op::Sweep(SweepOp::Members { room, .. }) => {
            [table::id::ROOM, table::id::MEMBER].contains(&table) && key.starts_with(&room.0)
        }
        Op::Sweep(SweepOp::FreePlaces { room, .. }) => table == table::id::ARCHIVED_FOR && key == room.0,
        Op::Sweep(SweepOp::Rows { under, table: swept, .. }) => table == *swept && key.starts_with(under),
        Op::Sweep(SweepOp::Files { room, .. } | SweepOp::ReportedFile { room, .. }) => {
            of_files(room, table, key)
        }
        Op::Sweep(SweepOp::Expire { room, .. }) => of_room(room, table, key) || of_files(room, table, key),
        Op::Sweep(SweepOp::Erase { room, .. }) => of_room(room, table, key),
        Op::Sweep(SweepOp::EndQuotes { report, .. }) => table == table::id::REPORT && key == report.0,
        Op::Sweep(SweepOp::Done { under }) => {
            [table::id::ROOM, table::id::SWEEP].contains(&table) && key == under
        }
        Op::Reindex(ReindexOp::User { user, .. }) => {
            [table::id::CONTACT_SETTINGS, table::id::NAME, table::id::HIDDEN_NAME].contains(&table)
                && of_user(user, table, key)
        }
        Op::Reindex(ReindexOp::Room { room, .. }) => {
            [table::id::ROOM, table::id::DIRECTORY].contains(&table) && of_room(room, table, key)
        }
        Op::Reindex(ReindexOp::ServerRoom { room, .. }) => {
            [table::id::SERVER_ROOM, table::id::ROOM_TERM].contains(&table) && of_room(room, table, key)
        }
        Op::Sweep(SweepOp::CorrectTimes { table: wrong, keys }) => {
            table == *wrong && keys.iter().any(|wrong| key == wrong)
        }
        Op::OwnWebhook { owner, op: OwnWebhookOp::Advance { room, .. } } => {
            table == table::id::OWN_DELIVERY && key == (room, owner).key_bytes()
        }
        Op::OwnWebhook { op: OwnWebhookOp::AdvanceUnread { room, .. }, .. } => {
            [table::id::UNREAD_DELIVERY, table::id::UNREAD_POSTED].contains(&table)
                && key.starts_with(&room.0)
        }
        Op::OwnWebhook { owner, .. } => {
            [table::id::OWN_WEBHOOKS, table::id::REPORT_POST, table::id::AUDIT].contains(&table)
                || (table == table::id::OWN_WEBHOOK && key == owner.key_bytes())
        }
        Op::Sweep(SweepOp::Audit { .. } | SweepOp::IndexAudit { .. } | SweepOp::TrimAudit { .. }) => {
            table == table::id::AUDIT
        }
        Op::Sweep(SweepOp::RetentionAt(_)) => table == table::id::SHARD && key == RETENTION_KEY,
        Op::NameIdentity { identity, .. } => table == table::id::IDENTITY && key == identity.0,
        Op::Noticed(_) => table == table::id::SHARD && key == NOTICED_KEY,
        Op::Sweep(SweepOp::TimesCorrected) | Op::OutboxDone(_) | Op::Split(_) | Op::Meta(_) => false,
    }
}

fn of_staff(table: u8, key: &[u8]) -> bool {
    match table {
        table::id::STAFF
        | table::id::REPORT
        | table::id::REPORT_QUEUE
        | table::id::REPORT_POST
        | table::id::AUDIT
        | table::id::SUSPENSION
        | table::id::SIGN_UP_LINKS
        | table::id::SIGN_UP_USE
        | table::id::DEFAULT_ROOMS
        | table::id::COMMUNITY => true,
        table => table == table::id::SWEEP && key.len() == 17,
    }
}

fn of_files(room: &RoomId, table: u8, key: &[u8]) -> bool {
    match table {
        table::id::FILE | table::id::FILE_TOTAL => {
            key.starts_with(&room.0) || key.starts_with(&evidence_room(room).0)
        }
        table::id::WAITING_FILE => key[8..].starts_with(&room.0),
        table => table == table::id::SHARD && key == FILES_KEY,
    }
}

fn of_room(room: &RoomId, table: u8, key: &[u8]) -> bool {
    match table {
        table::id::DIRECTORY | table::id::ROOM_TERM => key.ends_with(&room.0),
        table::id::ROOM | table::id::MEMBER | table::id::SWEEP | table::id::ROOM_PICTURE => {
            key.starts_with(&room.0)
        }
        table => table::deleted_with(DeletedWith::Room).contains(&table) && key.starts_with(&room.0),
    }
}

fn of_user(user: &UserId, table: u8, key: &[u8]) -> bool {
    match table {
        table::id::LEFT_ROOMS
        | table::id::USER
        | table::id::PICTURE
        | table::id::SAVED
        | table::id::RECENT_ARCHIVE
        | table::id::ERASED_ACCOUNT
        | table::id::FORGOTTEN_ACCOUNT
        | table::id::REVOCATION
        | table::id::SECOND_FACTOR
        | table::id::ACCOUNT_GUARD
        | table::id::SECTIONS
        | table::id::SECRET_USER
        | table::id::DISPLACED_SESSIONS
        | table::id::RESET_LINK
        | table::id::MAIL
        | table::id::PRESENCE
        | table::id::CONTACT_SETTINGS
        | table::id::SUSPENDED
        | table::id::OWNER_SUSPENDED
        | table::id::BOTS
        | table::id::BOT_COMMANDS
        | table::id::ACCOUNT_IDENTITY
        | table::id::DELETED_ACCOUNT => key == user.key_bytes(),
        table::id::SESSION
        | table::id::KEY_PACKAGES
        | table::id::USER_ROOM
        | table::id::SHELVED_ROOM
        | table::id::LEFT_ROOM
        | table::id::CONTACT
        | table::id::BLOCK => key.starts_with(&user.key_prefix()),
        table::id::NOTIFICATION_SETTINGS | table::id::INBOX => key == user.key_bytes(),
        table::id::PUSH_DUE => key.starts_with(&user.key_prefix()),
        table::id::PUSH_QUEUE => key[8..].starts_with(&user.key_prefix()),
        table::id::NAME | table::id::HIDDEN_NAME | table::id::MAIL_ADDRESS => {
            key.ends_with(user.as_str().as_bytes())
        }
        _ => false,
    }
}

fn of_effect(effect: &Effect, table: u8, key: &[u8]) -> bool {
    match effect.target() {
        EffectTarget::User(user) => match table {
            table::id::MENTIONS => key == user.key_bytes(),
            table::id::USER_FILES_SUM => key == user.key_bytes(),
            table::id::USER_FILES => key.starts_with(&user.key_prefix()),
            table::id::MENTION | table::id::MENTION_AT => key.starts_with(&user.key_prefix()),
            _ => of_user(user, table, key),
        },
        EffectTarget::Room(room) => {
            (table == table::id::DIRECT_BLOCKS && key == room.0) || of_room(room, table, key)
        }
    }
}
