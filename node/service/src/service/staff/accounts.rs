//! Accounts, as the staff sees and changes them. Staff members are dismissed before somebody acts on their account.

use madang_model::id::{SessionId, UserId};
use madang_rules::command::{AccountOp, Refusal};

use crate::service::caller::Caller;
use crate::service::operators::AccountSummary;
use crate::service::{PeopleList, Service, ServiceError, SessionView};

/// Everything that the staff sees of one account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountView {
    /// What a list shows.
    pub summary: AccountSummary,
    /// The number of rooms that the user is in.
    pub rooms: u32,
    /// The user's sessions, oldest first.
    pub sessions: Vec<SessionView>,
}

impl Service {
    /// Accounts whose user name or display name begins with `search`, or all of them by user name. Only for the staff.
    pub async fn accounts_for_staff(
        &self,
        caller: &Caller,
        search: &str,
        limit: usize,
        next: Option<&str>,
    ) -> Result<PeopleList<AccountSummary>, ServiceError> {
        self.check_staff(caller).await?;
        self.accounts(search, limit, next).await
    }

    /// One account. Only for the staff.
    pub async fn account_for_staff(
        &self,
        caller: &Caller,
        user: &UserId,
    ) -> Result<AccountView, ServiceError> {
        self.check_staff(caller).await?;
        self.account_view(user).await
    }

    /// Ends a session of another user. Only for the staff.
    pub async fn end_session(
        &self,
        caller: &Caller,
        user: &UserId,
        session: SessionId,
    ) -> Result<(), ServiceError> {
        self.check_accounts_format()?;
        self.check_staff(caller).await?;
        self.check_not_staff(user).await?;
        if self.readers().of_user(user).await?.session(user, &session).await?.is_none() {
            return Err(ServiceError::NoSession(session));
        }
        self.change_user(user, AccountOp::EndSession { session, by: caller.user.clone() }).await
    }

    /// Gives another user a random password, which ends all sessions. Answers it. Only for admins: whoever has it can
    /// log in as that user.
    pub async fn give_password(&self, caller: &Caller, user: &UserId) -> Result<String, ServiceError> {
        self.check_accounts_format()?;
        self.check_admin(caller).await?;
        self.check_not_staff(user).await?;
        self.renew_password(user, caller.user.clone()).await
    }

    /// Lets somebody who logs in elsewhere have a new account after an operator deleted theirs. Only for admins.
    pub async fn readmit_for_staff(&self, caller: &Caller, user: &UserId) -> Result<(), ServiceError> {
        self.check_admin(caller).await?;
        self.readmit(user, caller.user.clone()).await
    }

    async fn check_not_staff(&self, user: &UserId) -> Result<(), ServiceError> {
        let is_staff =
            self.is_named_admin(user).await? || self.staff_reader().await?.staff(user).await?.is_some();
        if is_staff { Err(Refusal::OfStaff.into()) } else { Ok(()) }
    }
}
