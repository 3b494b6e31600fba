//! What madang's own format says of accounts beside their names, and whom they block.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_model::id::{IdentityId, UserId};
use madang_model::row::{CustomData, Findable, ReadPrivacy, Switch, Until, UserPermit, UserRow};
use madang_rules::account::NO_PASSWORD;
use madang_rules::command::{AccountOp, Authority, ContactOp, ServerAccountOp, StaffOp};
use serde::{Deserialize, Serialize};

use super::accounts::{ACCOUNTS_AT_ONCE, derived};
use super::operator;
use super::wire::{AccountGrant, ImportAnswer, ImportedPerson};
use crate::service::command_line::refusal;
use crate::service::{Service, ServiceError, VouchedIdentity};

/// An account as it is elsewhere. It is a part of `wire`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DescribedAccount {
    /// Whose it is. An account that the operator has chosen for somebody stays as it is.
    pub person: ImportedPerson,
    pub display_name: Option<String>,
    pub custom: Option<CustomData>,
    /// Sorted. `None`: they stay as they are.
    pub permits: Option<Vec<UserPermit>>,
    pub reading: ReadPrivacy,
    pub findable: Findable,
    pub mail: Option<String>,
    pub openid_subject: Option<String>,
    /// Only an account that nobody has used gets it.
    pub password_hash: Option<String>,
    /// The end of a suspension, and its reason.
    pub suspension: Option<(Until, String)>,
    pub is_deleted: bool,
}

/// A block that begins or ends. It is a part of `wire`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedBlock {
    pub user: UserId,
    pub blocked: UserId,
    pub to: Switch,
}

/// It has a name once a file has called the person deleted. Later files need not repeat that.
fn deletion_at_source(identity: &IdentityId) -> IdentityId {
    derived("deleted by an import", identity)
}

impl Service {
    /// Answers with a sentence for each account that has refused something.
    pub(super) async fn describe_accounts(
        &self,
        accounts: Vec<DescribedAccount>,
    ) -> Result<ImportAnswer, ServiceError> {
        let described = stream::iter(accounts).map(|details| async move {
            let name = format!("the user {:?}", details.person.user_name);
            said(&name, self.describe_account(details).await)
        });
        let refusals: Vec<Option<String>> = described.buffered(ACCOUNTS_AT_ONCE).try_collect().await?;
        Ok(ImportAnswer::Refusals(refusals.into_iter().flatten().collect()))
    }

    /// Answers with a sentence for each block that was refused.
    pub(super) async fn import_blocks(
        &self,
        blocks: Vec<ImportedBlock>,
    ) -> Result<ImportAnswer, ServiceError> {
        let changed = stream::iter(blocks).map(|ImportedBlock { user, blocked, to }| async move {
            let name = format!("the block of {blocked} by {user}");
            let op = if to == Switch::On { ContactOp::Block(blocked) } else { ContactOp::Unblock(blocked) };
            said(&name, self.change_user(&user, AccountOp::Contact(op)).await)
        });
        let refusals: Vec<Option<String>> = changed.buffered(ACCOUNTS_AT_ONCE).try_collect().await?;
        Ok(ImportAnswer::Refusals(refusals.into_iter().flatten().collect()))
    }

    /// The account that an import has made for somebody, or that a subject leads to. From then on the id alone leads to it.
    async fn described_user(&self, person: &ImportedPerson) -> Result<Option<UserId>, ServiceError> {
        if let Some(user) = self.identity_name(&person.identity).await? {
            return Ok(Some(user));
        }
        let Some(subject) = &person.subject else { return Ok(None) };
        match self.identity_name(&VouchedIdentity::id_of(&self.0.options.import_issuer, subject)).await? {
            Some(user) => self.assign(&person.identity, user).await.map(Some),
            None => Ok(None),
        }
    }

    /// Those of these deleted accounts that were deleted only here, or with all that they had written.
    pub(super) async fn forgotten_among(
        &self,
        deleted: Vec<(IdentityId, UserId)>,
    ) -> Result<ImportAnswer, ServiceError> {
        let (readers, mut forgotten) = (self.readers(), Vec::new());
        for (identity, user) in deleted {
            let is_deleted_at_source = self.identity_name(&deletion_at_source(&identity)).await?.is_some();
            if !is_deleted_at_source || readers.of_user(&user).await?.is_erased(&user).await? {
                forgotten.push(user);
            }
        }
        Ok(ImportAnswer::People(forgotten))
    }

    async fn describe_account(&self, details: DescribedAccount) -> Result<(), ServiceError> {
        let Some(user) = self.described_user(&details.person).await? else { return Ok(()) };
        let deletion = deletion_at_source(&details.person.identity);
        if details.is_deleted && self.identity_name(&deletion).await?.is_none() {
            self.assign(&deletion, user.clone()).await?;
        }
        let row = self.readers().of_user(&user).await?.user(&user).await?;
        let Some(row) = row.filter(|row| !row.is_deleted()) else { return Ok(()) };
        if details.is_deleted {
            return self.delete_account_of(&user, operator()?).await;
        }
        self.suspend_described(&user, &details).await?;
        self.update_profile(&user, &row, &details).await?;
        self.hide_described(&user, &details).await?;
        self.give_ways_in(&user, &row, details).await
    }

    /// Each suspension comes only once: whoever lifts it here means it.
    async fn suspend_described(&self, user: &UserId, details: &DescribedAccount) -> Result<(), ServiceError> {
        let Some((until, reason)) = &details.suspension else { return Ok(()) };
        let done = derived(&format!("suspended by an import until {}", until.0), &details.person.identity);
        if !until.holds(self.now_ms()) || self.identity_name(&done).await?.is_some() {
            return Ok(());
        }
        let suspend =
            StaffOp::Suspend { user: user.clone(), until: *until, reason: reason.clone(), for_ms: None };
        self.change_staff_as((operator()?, Authority::Named), suspend).await?;
        self.assign(&done, user.clone()).await.map(drop)
    }

    async fn update_profile(
        &self,
        user: &UserId,
        row: &UserRow,
        details: &DescribedAccount,
    ) -> Result<(), ServiceError> {
        if let Some(display_name) = details.display_name.clone().filter(|name| *name != row.display_name) {
            let names = self.search_names(&display_name);
            self.change_profile(user, AccountOp::SetProfile { display_name, names }).await?;
        }
        let link = self.readers().of_user(user).await?.account_identity(user).await?;
        let custom = details.custom.clone().filter(|custom| row.custom.as_ref() != Some(custom));
        let permits =
            details.permits.clone().filter(|permits| link.is_some_and(|link| link.permits != *permits));
        if custom.is_some() || permits.is_some() {
            self.change_profile(user, AccountOp::Server(ServerAccountOp::CompleteUser { custom, permits }))
                .await?;
        }
        Ok(())
    }

    /// An import never shows what a user hides here.
    async fn hide_described(&self, user: &UserId, details: &DescribedAccount) -> Result<(), ServiceError> {
        let reading = Some(details.reading).filter(|reading| *reading == ReadPrivacy::Private);
        let findable = Some(details.findable).filter(|findable| *findable == Findable::No);
        if reading.is_none() && findable.is_none() {
            return Ok(());
        }
        self.change_user(user, AccountOp::Contact(ContactOp::Show { reading, findable })).await
    }

    /// The password comes last, since only an account without one gets an address.
    async fn give_ways_in(
        &self,
        user: &UserId,
        row: &UserRow,
        details: DescribedAccount,
    ) -> Result<(), ServiceError> {
        if let Some(address) = details.mail {
            self.grant_to_account(user, AccountGrant::Mail(details.person.identity, address)).await?;
        }
        let options = &self.0.options;
        for (subject, issuer, setting) in [
            (details.person.subject, &options.import_issuer, "jwt.issuer"),
            (details.openid_subject, &options.openid_issuer, "openid.issuer"),
        ] {
            let Some(subject) = subject else { continue };
            if issuer.is_empty() {
                return Err(ServiceError::BadRequest {
                    what: format!("it has a subject: set `{setting}`, and import again"),
                });
            }
            if self.subject_of(user).await?.as_ref() != Some(&subject) {
                self.grant_to_account(
                    user,
                    AccountGrant::Subject { issuer: issuer.clone(), subject, replaces: false },
                )
                .await?;
            }
        }
        let Some(new_hash) = details.password_hash else { return Ok(()) };
        if row.password_hash != NO_PASSWORD || self.readers().logs_in_elsewhere(user, row).await? {
            return Ok(());
        }
        self.change_user(user, AccountOp::GivePassword { new_hash, by: operator()? }).await
    }
}

/// A refusal as a sentence. Errors: the cluster cannot answer now.
fn said(name: &str, result: Result<(), ServiceError>) -> Result<Option<String>, ServiceError> {
    let Err(error) = result else { return Ok(None) };
    let why = refusal(error.clone()).map_err(|_| error)?;
    Ok(Some(format!("{name}: {why}")))
}
