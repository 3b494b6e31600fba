//! What a mute takes beside the right to send. The room's state machine refuses messages, reactions, votes and presses. It
//! cannot refuse these commands, because a logged command gives the same rows in every release.

use madang_model::id::RoomId;
use madang_rules::command::{BotEntry, MessageOp, ModerationOp, NewcomerOp, Refusal, RoomOp, WebhookOp};

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

impl Service {
    /// Refuses a muted member who would show something to the others by this command. All else is left to the room.
    pub(in crate::service) async fn check_not_muted(
        &self,
        caller: &Caller,
        room: &RoomId,
        op: &RoomOp,
    ) -> Result<(), ServiceError> {
        if !is_ended_by_mute(op) {
            return Ok(());
        }
        let (readers, now_ms) = (self.readers(), self.now_ms());
        match Box::pin(readers.member_row(&caller.user, room)).await {
            Ok(me) if me.muted.holds(now_ms) => {
                Err(Refusal::Muted { retry_after_ms: me.muted.remaining_ms(now_ms) }.into())
            }
            Ok(_) | Err(ServiceError::NoRoom(_) | ServiceError::Refused(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }
}

fn is_ended_by_mute(op: &RoomOp) -> bool {
    matches!(
        op,
        RoomOp::Message(MessageOp::Pin { .. } | MessageOp::EndPoll { .. })
            | RoomOp::Moderation(
                ModerationOp::Change { .. } | ModerationOp::SetPicture(_) | ModerationOp::MakeLink { .. }
            )
            | RoomOp::Invite(_)
            | RoomOp::BotEnters { entry: BotEntry::Invite(_), .. }
            | RoomOp::Newcomer(NewcomerOp::MakeLink { .. })
            | RoomOp::Webhook(
                WebhookOp::Add { .. }
                    | WebhookOp::Listen { .. }
                    | WebhookOp::TakeOver(_)
                    | WebhookOp::Resume(_)
            )
    )
}
