//! A user's own settings for a room: which messages call, muted notifications, and the pin in the
//! room list.

use madang_model::Since;
use madang_model::row::{RoomNotifications, Until};
use madang_protocol::rooms::moderation::SetMyRoom;
use madang_protocol::rooms::{InRoom, Room, RoomNotify};
use madang_protocol::rows::switch;
use madang_rules::command::{AccountOp, NotificationOp};

use super::moderation::{Expiry, check_end};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

impl Service {
    /// Changes the caller's own settings for a room; `None` leaves a setting as it is.
    pub async fn set_my_room(&self, caller: &Caller, request: SetMyRoom) -> Result<Room, ServiceError> {
        let (room, pinned) = (request.room, request.pinned.map(switch));
        let (quiet, quiet_for_ms) = match (request.quiet_until_ms, request.quiet_for_ms) {
            (None, None) => (None, None),
            (Some(end_ms), _) => {
                check_end("quiet_until_ms", end_ms, self.now_ms())?;
                (Some(Until(end_ms)), None)
            }
            (None, for_ms) => {
                let (until, for_ms) = Expiry::from(for_ms).end(&self.0.cluster);
                (Some(until), for_ms)
            }
        };
        let notify = match request.notify {
            Some(RoomNotify::All) if self.0.cluster.supports(Since::NotificationChoices) => {
                Some(RoomNotifications::ChosenAll)
            }
            Some(RoomNotify::All) => Some(RoomNotifications::All),
            Some(RoomNotify::Mentions) => Some(RoomNotifications::Mentions),
            Some(RoomNotify::Nothing) => Some(RoomNotifications::Nothing),
            None => (request.reset_notify == Some(true)).then(RoomNotifications::default),
        };
        if let Some(notify) = notify {
            self.notify(&caller.user, NotificationOp::SetRoom(room, notify)).await?;
        }
        if (quiet, quiet_for_ms, pinned) != (None, None, None) {
            self.change_user(&caller.user, AccountOp::SetRoom { room, quiet, pinned, quiet_for_ms }).await?;
        }
        self.room(caller, InRoom { room }).await
    }
}
