//! Tells users what has happened to the ways into their accounts. The user's shard notifies the devices, and says in its
//! reply what this node must send by mail.

use madang_model::id::UserId;
use madang_model::row::{AccountChange, StaffRole};
use madang_rules::command::{AccountOp, Announcement, GuardOp, StaffOp};

use crate::service::{Service, ServiceError};

/// A notice that is to be mailed.
pub struct MailedNotice {
    /// The address that was confirmed before the change.
    pub address: String,
    /// The account.
    pub user: UserId,
    /// What has happened.
    pub change: AccountChange,
}

/// Takes notices without waiting.
pub(in crate::service) type NoticeMailer = Box<dyn Fn(MailedNotice) + Send + Sync>;

/// A change that a command of the staff is about to make, and whose account it concerns.
pub(in crate::service) type StaffChange = Option<(UserId, AccountChange)>;

impl Service {
    /// Names who mails the notices. Only the first call counts.
    pub fn mail_notices_by(&self, mailer: NoticeMailer) {
        self.0.notice_mailer.get_or_init(|| mailer);
    }

    /// Logs and mails what a command has announced.
    pub(in crate::service) fn pass_on(&self, user: &UserId, announced: &Announcement) {
        for &change in &announced.changes {
            if matches!(change, AccountChange::WrongCodes | AccountChange::WrongPasswords) {
                tracing::warn!(%user, what = change.name(), "somebody may be guessing: the account waits between tries");
            }
            if let Some((mailer, address)) = self.0.notice_mailer.get().zip(announced.address.clone()) {
                mailer(MailedNotice { address, user: user.clone(), change });
            }
        }
    }

    /// Announces a change that is stored outside the user's rows. It has happened, so a failure is only logged.
    pub(in crate::service) async fn announce(&self, user: &UserId, change: AccountChange, by: &UserId) {
        if user.is_server() {
            return;
        }
        match self.change_user(user, AccountOp::Guard(GuardOp::Announce { change, by: by.clone() })).await {
            // The account is deleted.
            Ok(()) | Err(ServiceError::Refused(_)) => {}
            Err(error) => {
                tracing::warn!(%error, %user, what = change.name(), "a user was not notified of a change")
            }
        }
    }

    /// What must be announced if this command succeeds. A repeat announces nothing.
    pub(in crate::service) async fn change_by_staff(
        &self,
        by: &UserId,
        op: &StaffOp,
    ) -> Result<StaffChange, ServiceError> {
        let op = if let StaffOp::ByKey { op, .. } = op { &**op } else { op };
        let (user, change) = match op {
            StaffOp::Appoint { user, role } if self.listed_role(user).await? != *role => {
                (user, AccountChange::RoleChanged)
            }
            StaffOp::StepDown { .. } => (by, AccountChange::RoleChanged),
            StaffOp::Suspend { user, .. } if !self.is_suspended_now(user).await? => {
                (user, AccountChange::Suspended)
            }
            StaffOp::Restore(user) if self.is_suspended_now(user).await? => (user, AccountChange::Restored),
            _ => return Ok(None),
        };
        Ok(Some((user.clone(), change)))
    }

    async fn listed_role(&self, user: &UserId) -> Result<Option<StaffRole>, ServiceError> {
        Ok(self.staff_reader().await?.staff(user).await?.map(|row| row.role))
    }

    async fn is_suspended_now(&self, user: &UserId) -> Result<bool, ServiceError> {
        let rows = self.staff_reader().await?.suspensions_of(vec![user.clone()]).await?;
        Ok(rows.iter().any(|(_, row)| row.until.holds(self.now_ms())))
    }
}
