//! A user's mail address, and the links that go to it. The node sends the mails.

use madang_model::id::{ShardId, UserId};
use madang_model::row::{MailRow, ResetLinkMaker};
use madang_protocol::accounts::Empty;
use madang_protocol::accounts::reset_links::{ByAccountLink, MyMail, SetMail};
use madang_rules::command::{AccountLinkOp, AccountOp, Refusal};

use super::reset_links::link_code;
use crate::auth::AccountLinkCode;
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};
use crate::validity::current;

/// For how long a link is valid that confirms an address.
const CONFIRMATION_MS: u64 = 24 * 3_600_000;
/// If more accounts have one address, only the first by name get a reset link.
const ACCOUNTS_MAX: usize = 5;

lookup!(USERS_WITH_MAIL version 1 (readers, address: String, shard: ShardId) -> Vec<UserId> {
    Ok(readers.of(*shard).await?.users_with_mail(address, ACCOUNTS_MAX).await?)
});

/// A link that is to be mailed.
pub struct MailedLink {
    /// The address, as its user wrote it.
    pub address: String,
    /// The account.
    pub user: UserId,
    /// The secret code.
    pub code: String,
}

impl Service {
    /// The caller's mail address.
    pub async fn mail(&self, caller: &Caller, _: Empty) -> Result<MyMail, ServiceError> {
        let row = self.readers().of_user(&caller.user).await?.mail(&caller.user).await?;
        let pending = self.account_guard(&caller.user).await?.pending_mail.map(|(mail, _)| mail.address);
        Ok(row
            .map(|row| MyMail { address: Some(row.address), confirmed: row.is_confirmed, pending })
            .unwrap_or_default())
    }

    /// Sets the caller's next address, if the password is right and `admit` then agrees. Returns the link that confirms it.
    pub async fn set_mail(
        &self,
        caller: &Caller,
        request: &SetMail,
        admit: impl FnOnce() -> Result<(), ServiceError>,
    ) -> Result<MailedLink, ServiceError> {
        let checked = self.check_own_password(caller, request.password.expose()).await?;
        admit()?;
        let (user, address) = (caller.user.clone(), request.address.as_str().to_owned());
        let code = AccountLinkCode::new(user.clone());
        let (hash, for_ms) = (code.hash(), CONFIRMATION_MS);
        let op = AccountLinkOp::SetMail { address: address.clone(), hash, for_ms, checked };
        self.change_user(&user, caller.own_change(AccountOp::Link(op))).await?;
        Ok(MailedLink { address, user, code: code.reveal() })
    }

    /// Confirms the address to which this link was sent.
    pub async fn confirm_mail(&self, request: ByAccountLink) -> Result<Empty, ServiceError> {
        let (code, cluster) = (link_code(&request.link)?, &self.0.cluster);
        // A guess causes no command, and does not show whether the account exists.
        let mail = current(cluster, cluster.slots().of_user(&code.user)).await?.mail(&code.user).await?;
        let hash = code.hash();
        let mail = self.account_guard(&code.user).await?.pending_mail.map(|(pending, _)| pending).or(mail);
        if !mail.and_then(|mail| mail.link).is_some_and(|link| link.opens(&hash, self.now_ms())) {
            return Err(Refusal::LinkExpired.into());
        }
        self.change_user(&code.user, AccountOp::Link(AccountLinkOp::ConfirmMail { hash })).await?;
        Ok(Empty {})
    }

    /// Removes the caller's address, if there is one.
    pub async fn remove_mail(&self, caller: &Caller, _: Empty) -> Result<(), ServiceError> {
        self.change_user(&caller.user, caller.own_change(AccountOp::Link(AccountLinkOp::RemoveMail))).await
    }

    /// The accounts that have confirmed this address. Errors: also if none was found and a shard could not be read.
    pub async fn users_with_mail(&self, address: &str) -> Result<Vec<UserId>, ServiceError> {
        self.read_across_splits(|| self.find_by_mail(address)).await
    }

    async fn find_by_mail(&self, address: &str) -> Result<Vec<UserId>, ServiceError> {
        let readers = &self.readers();
        let mut users = readers
            .look_up_available(&USERS_WITH_MAIL, &address.to_owned(), readers.shards())
            .await?
            .concat();
        if users.is_empty() && readers.completeness().is_partial() {
            return Err(ServiceError::Unavailable("a shard with accounts cannot be read".to_owned()));
        }
        users.sort();
        users.truncate(ACCOUNTS_MAX);
        Ok(users)
    }

    /// Makes a reset link that is to be sent to a user's confirmed address. `None`: the user's present link stays, or
    /// `admit` does not agree.
    ///
    /// A link that is made between the read and the command is replaced. That gives nobody access, and it can be made again.
    pub async fn reset_link_by_mail(
        &self,
        user: UserId,
        admit: impl FnOnce() -> bool,
    ) -> Result<Option<MailedLink>, ServiceError> {
        if self.keeps_reset_link(&user).await? || !admit() {
            return Ok(None);
        }
        let mail = self.readers().of_user(&user).await?.mail(&user).await?;
        let MailRow { address, .. } = mail.ok_or(Refusal::LinkExpired)?;
        let code = self.make_reset_link(&user, ResetLinkMaker::Mail(address.clone())).await?.link;
        Ok(Some(MailedLink { address, user, code }))
    }
}
