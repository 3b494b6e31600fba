//! A user's own settings for a room: which messages call, muted notifications, and the pin in the
//! room list.

use std::time::Duration;

use madang_actors::views::RoomView;
use madang_model::id::RoomId;
use madang_model::row::{RoomNotifications, Switch, Until};
use madang_rules::command::{AccountOp, NotificationOp};

use super::moderation::{Expiry, check_end};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// How long a user wants no notifications of a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuietPeriod {
    /// Until this time; [`Until::OVER`]: notifications are on again.
    Until(Until),
    /// For this duration from now on.
    For(Duration),
}

impl Service {
    /// Changes the caller's own settings for a room; `None` leaves a setting as it is.
    pub async fn set_my_room(
        &self,
        caller: &Caller,
        room: RoomId,
        quiet: Option<QuietPeriod>,
        pinned: Option<Switch>,
        notify: Option<RoomNotifications>,
    ) -> Result<RoomView, ServiceError> {
        let (quiet, quiet_for_ms) = match quiet {
            None => (None, None),
            Some(QuietPeriod::Until(until)) => {
                check_end("quiet_until_ms", until.0, self.now_ms())?;
                (Some(until), None)
            }
            Some(QuietPeriod::For(time)) => {
                let (until, for_ms) = Expiry::For(time).end(&self.0.cluster);
                (Some(until), for_ms)
            }
        };
        if let Some(notify) = notify {
            self.notify(&caller.user, NotificationOp::SetRoom(room, notify)).await?;
        }
        if (quiet, quiet_for_ms, pinned) == (None, None, None) {
            return self.readers().room(&caller.user, &room).await;
        }
        self.change_user(&caller.user, AccountOp::SetRoom { room, quiet, pinned, quiet_for_ms }).await?;
        self.readers().room(&caller.user, &room).await
    }
}
