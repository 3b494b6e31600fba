//! What a login means for the user's other devices: one of them may lose its session, and all are told.

use madang_model::Since;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject};
use madang_protocol::accounts::LoggedIn;
use madang_rules::command::AccountOp;

use crate::service::{Service, ServiceError};

impl Service {
    /// The command for a login that `open` describes. Only if the user is at the limit of sessions are the nodes asked which
    /// of them are connected. For the others the stored time counts, so using a session costs no command of its own.
    pub(super) async fn login_command(
        &self,
        user: &UserId,
        open: AccountOp,
    ) -> Result<AccountOp, ServiceError> {
        if !self.0.cluster.supports(Since::ResetLinks) {
            return Ok(open);
        }
        let row = self.readers().of_user(user).await?.user(user).await?;
        let mut in_use = row.map(|row| row.sessions).unwrap_or_default();
        if in_use.len() < usize::from(self.0.options.sessions_max) {
            in_use.clear();
        } else {
            let connected = self.0.devices.connected(user).await;
            in_use.retain(|session| connected.contains(session) || self.0.seen.is_waiting(session));
        }
        Ok(AccountOp::LogIn { open: Box::new(open), in_use })
    }

    /// Whether a session has ended because its user had too many. False if that cannot be read.
    pub(super) async fn is_displaced(&self, user: &UserId, session: &SessionId) -> bool {
        if !self.0.cluster.supports(Since::ResetLinks) {
            return false;
        }
        let Ok(reader) = self.0.cluster.reader_of_user(user).await else { return false };
        matches!(reader.displaced_sessions(user).await, Ok(Some(row)) if row.sessions.contains(session))
    }

    /// Tells the user's other devices of a login. A failure does not prevent the login.
    pub(super) async fn announce_login(&self, login: &LoggedIn, device: String) {
        if self.0.cluster.supports(Since::ResetLinks) {
            let subject = NotificationSubject::Login(login.session, device);
            self.0.notifications.concern(&login.user, subject, NotificationReason::Login, &login.user).await;
        }
    }
}
