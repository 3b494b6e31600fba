//! Recognises a retry whose `custom` is the same object in other words, such as another order of fields.
//!
//! A room compares retries by a hash of their bytes. So a command that it refuses is submitted once more, with `custom` as
//! it was stored. The room then decides whether all else is the same too.

use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{CustomData, EventBody};
use madang_rules::command::{MessageOp, Refusal, Reply, RoomOp};
use serde_json::Value;

use crate::service::{Service, ServiceError};

/// A copy of a send or an edit that has a `cid` and custom data.
pub(super) struct CustomRetry {
    service: Service,
    room: RoomId,
    user: UserId,
    op: RoomOp,
}

impl CustomRetry {
    /// `None`: the command has no custom data.
    pub(super) fn of(service: &Service, room: RoomId, user: &UserId, op: &RoomOp) -> Option<Box<Self>> {
        let has_custom = match op.without_key() {
            RoomOp::Send { extra: Some(extra), .. } => extra.custom.is_some(),
            RoomOp::Message(MessageOp::Edit { to, .. }) => to.custom().is_some(),
            _ => false,
        };
        has_custom
            .then(|| Box::new(Self { service: service.clone(), room, user: user.clone(), op: op.clone() }))
    }

    /// The answer to the earlier command with this `cid`. Errors: that was another one.
    pub(super) async fn answer(self) -> Result<Reply, ServiceError> {
        let Self { service, room, user, mut op } = self;
        let is_for_user = matches!(op, RoomOp::ByKey { .. }) && !user.is_server();
        let (cid, custom) = cid_and_custom(&mut op).ok_or(Refusal::CidConflict)?;
        let cid = if is_for_user { cid.of_key() } else { cid.clone() };
        let reader = service.0.cluster.reader(service.0.cluster.slots().of_room(&room)).await?;
        let sent = reader.sent(&room, &user, &cid).await?.ok_or(Refusal::CidConflict)?;
        let event = reader.event(&room, sent.seq).await?.ok_or(Refusal::CidConflict)?;
        let stored = match &event.row.body {
            EventBody::Message { extra: Some(extra), .. } => extra.custom.as_ref(),
            EventBody::Edited { now: Some(now), .. } => now.custom(),
            _ => None,
        };
        let tree = |data: &CustomData| serde_json::from_str::<Value>(&data.0).ok();
        let asked = tree(custom);
        custom.clone_from(stored.filter(|stored| tree(stored) == asked).ok_or(Refusal::CidConflict)?);
        Ok(service.0.rooms.decide(room, &user, op).await??)
    }
}

fn cid_and_custom(op: &mut RoomOp) -> Option<(&Cid, &mut CustomData)> {
    match op {
        RoomOp::ByKey { op, .. } | RoomOp::ByOwningKey { op, .. } => cid_and_custom(op),
        RoomOp::Send { cid, extra: Some(extra), .. } => Some((&*cid, extra.custom.as_mut()?)),
        RoomOp::Message(MessageOp::Edit { cid: Some(cid), to, .. }) => {
            Some((&*cid, to.details.as_mut()?.custom.as_mut()?))
        }
        _ => None,
    }
}
