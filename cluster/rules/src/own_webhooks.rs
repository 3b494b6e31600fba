//! Own webhooks. The staff shard has their addresses, and each room has how far they are in its log.
//!
//! Before a request its end is stored, so that another leader repeats exactly this request, with the same id. Whether an
//! owner may have one is checked by the service: tokens and keys are in other shards.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AuditAction, ListedWebhook, OwnDeliveryRow, OwnWebhookRow, OwnWebhooksRow, ReceiverState, RoomLife,
    ServerAct, Switch, WebhookVersion, table,
};

use crate::command::{OwnWebhookOp, Refusal};
use crate::command_scope::{CommandScope, CommandStop};

/// The most bots with an own webhook: every node that leads a shard reads their list.
pub const BOT_WEBHOOKS_MAX: u64 = 500;

/// Applies one operation.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    op: &OwnWebhookOp,
) -> Result<(), CommandStop> {
    match op {
        OwnWebhookOp::Set { id, session, address, secret, key } => {
            let new = OwnWebhookRow {
                version: WebhookVersion { id: *id, changes: 0 },
                session: *session,
                address: address.clone(),
                secret: *secret,
                created_ms: scope.at_ms,
                state: ReceiverState::Working,
            };
            set(scope, owner, new, key.as_deref())?;
        }
        OwnWebhookOp::Delete { key } => {
            if load(scope, owner)?.is_some() {
                save(scope, owner, None)?;
                audit(scope, owner, key.as_deref(), ServerAct::WebhookRemoved)?;
            }
        }
        OwnWebhookOp::End(version) => {
            if load(scope, owner)?.is_some_and(|row| row.version == *version) {
                save(scope, owner, None)?;
            }
        }
        OwnWebhookOp::Fail { version, why, off_after_ms } => {
            report(scope, owner, *version, Some((why, *off_after_ms)))?;
        }
        OwnWebhookOp::Recover(version) => report(scope, owner, *version, None)?,
        OwnWebhookOp::Advance { room, from, to } => advance(scope, (room, owner), *from, to)?,
    }
    Ok(())
}

fn set(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    mut new: OwnWebhookRow,
    key: Option<&str>,
) -> Result<(), CommandStop> {
    match load(scope, owner)? {
        Some(known) if known.secret == new.secret => return Ok(()),
        Some(OwnWebhookRow { state: ReceiverState::Off { .. }, .. }) => {}
        Some(OwnWebhookRow { version, created_ms, .. }) => {
            new.version = WebhookVersion { changes: version.changes.saturating_add(1), ..version };
            new.created_ms = created_ms;
        }
        // Bots cannot take the product's place.
        None if owner.is_server() => {}
        None => {
            let list = load_list(scope)?;
            let of_bots = list.webhooks.iter().filter(|listed| !listed.owner.is_server());
            if of_bots.count() as u64 >= BOT_WEBHOOKS_MAX {
                let what = "bots with a webhook of their own".to_owned();
                return Err(Refusal::TooMany { what, max: BOT_WEBHOOKS_MAX }.into());
            }
        }
    }
    save(scope, owner, Some(&new))?;
    Ok(audit(scope, owner, key, ServerAct::WebhookSet)?)
}

/// Stores how a request went. After failures for a long time the webhook is off, and stays so.
fn report(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    version: WebhookVersion,
    failure: Option<(&String, u64)>,
) -> Result<(), StorageError> {
    let Some(row) = load(scope, owner)?.filter(|row| row.version == version) else { return Ok(()) };
    let since_ms = match row.state {
        // A time in the future was stored while the clock was ahead.
        ReceiverState::Failing { since_ms, .. } => since_ms.min(scope.at_ms),
        ReceiverState::Working => scope.at_ms,
        ReceiverState::Off { .. } => return Ok(()),
    };
    let state = match failure {
        None => ReceiverState::Working,
        Some((why, off_after_ms)) if scope.at_ms.saturating_sub(since_ms) >= off_after_ms => {
            ReceiverState::Off { since_ms: scope.at_ms, why: why.clone() }
        }
        Some((why, _)) => ReceiverState::Failing { since_ms, why: why.clone() },
    };
    save(scope, owner, Some(&OwnWebhookRow { state, ..row }))
}

/// Stores how far a webhook is in a room, unless it is elsewhere by now.
fn advance(
    scope: &mut CommandScope<'_, '_>,
    (room, owner): (&RoomId, &UserId),
    from: Option<OwnDeliveryRow>,
    to: &OwnDeliveryRow,
) -> Result<(), CommandStop> {
    // The rows of a deleted room may have been swept already.
    let room_row = scope.rows.load(table::ROOM, room)?;
    room_row.filter(|room_row| room_row.life != RoomLife::Deleted).ok_or(Refusal::NoRoom)?;
    let key = (room, owner);
    if scope.rows.load(table::OWN_DELIVERY, key)? == from {
        scope.rows.save(table::OWN_DELIVERY, key, to)?;
    }
    Ok(())
}

fn audit(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    key: Option<&str>,
    act: ServerAct,
) -> Result<(), StorageError> {
    let Some(key) = key.map(str::to_owned) else { return Ok(()) };
    scope.audit(owner, AuditAction::Server { key, act, room: None, user: None, seq: None })
}

fn load(scope: &CommandScope<'_, '_>, owner: &UserId) -> Result<Option<OwnWebhookRow>, StorageError> {
    scope.rows.load(table::OWN_WEBHOOK, owner)
}

fn load_list(scope: &CommandScope<'_, '_>) -> Result<OwnWebhooksRow, StorageError> {
    Ok(scope.rows.load(table::OWN_WEBHOOKS, ())?.unwrap_or_default())
}

/// Writes or removes an owner's webhook, and its line in the list.
fn save(
    scope: &mut CommandScope<'_, '_>,
    owner: &UserId,
    row: Option<&OwnWebhookRow>,
) -> Result<(), StorageError> {
    let mut list = load_list(scope)?;
    list.webhooks.retain(|listed| listed.owner != *owner);
    match row {
        Some(row) => {
            let posting =
                if matches!(row.state, ReceiverState::Off { .. }) { Switch::Off } else { Switch::On };
            let at = list.webhooks.partition_point(|listed| listed.owner < *owner);
            let OwnWebhookRow { version, created_ms, .. } = *row;
            list.webhooks.insert(at, ListedWebhook { owner: owner.clone(), version, created_ms, posting });
            scope.rows.save(table::OWN_WEBHOOK, owner, row)?;
        }
        None => scope.rows.remove(table::OWN_WEBHOOK, owner),
    }
    scope.rows.save(table::OWN_WEBHOOKS, (), &list)
}
