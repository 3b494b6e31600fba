//! Which account somebody in an export has, or gets.

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_model::id::{IdentityId, UserId};
use madang_rules::command::{AccountOp, Authority, Refusal, StaffOp};
use sha2::{Digest, Sha256};

use super::operator;
use super::wire::{AccountForecast, ImportAnswer, ImportedPerson, PEOPLE_AT_ONCE_MAX, TakenNames};
use crate::service::accounts::identity_names;
use crate::service::{Expiry, Service, ServiceError, VouchedIdentity};

/// Accounts that are created at the same time.
pub(super) const ACCOUNTS_AT_ONCE: usize = 25;

/// Why an import suspends a guest, or somebody whom the export does not describe.
pub const GUEST_SUSPENSION: &str = "a guest in Slack";

/// What is known of somebody before the import.
enum FoundAccount {
    /// The account that an earlier import has found or made.
    Known(UserId),
    /// The account that the operator chose.
    Chosen(UserId),
    /// An account has the name. Whether it is this person's, only people know.
    SameName(UserId),
    None,
}

/// Under which id an import remembers the account that was chosen for somebody. A login of the same person has another:
/// it must not open that account, and the account that it makes must not get the messages of the next import.
pub(super) fn author_id(identity: &IdentityId) -> IdentityId {
    derived("author of imported messages", identity)
}

pub(super) fn derived(purpose: &str, identity: &IdentityId) -> IdentityId {
    IdentityId(Sha256::new().chain_update(purpose).chain_update(identity.0).finalize().into())
}

impl ImportedPerson {
    /// The user names that a new account may get, the best one first.
    pub fn possible_names(&self) -> Vec<UserId> {
        let mut names = identity_names::names(Some(&self.user_name), &self.identity, [0; 10]);
        // The last one is random.
        names.pop();
        names
    }
}

impl Service {
    /// Which accounts people have or would get, in order. Changes nothing.
    pub(super) async fn forecast_accounts(
        &self,
        people: Vec<ImportedPerson>,
    ) -> Result<ImportAnswer, ServiceError> {
        let people = self.with_issuer(people)?;
        let found = self.find_accounts(&people).await?;
        let forecasts = people.into_iter().zip(found).map(|(person, found)| self.forecast(person, found));
        Ok(ImportAnswer::Forecast(stream::iter(forecasts).buffered(ACCOUNTS_AT_ONCE).try_collect().await?))
    }

    async fn forecast(
        &self,
        person: ImportedPerson,
        found: FoundAccount,
    ) -> Result<AccountForecast, ServiceError> {
        let readers = self.readers();
        let same_name = match found {
            FoundAccount::Known(user) | FoundAccount::Chosen(user) => {
                let is_deleted =
                    readers.of_user(&user).await?.user(&user).await?.is_some_and(|row| row.is_deleted());
                return Ok(if is_deleted {
                    AccountForecast::Deleted(user)
                } else {
                    AccountForecast::Has(user)
                });
            }
            FoundAccount::SameName(user) => Some(user),
            FoundAccount::None => None,
        };
        let mut free = Vec::new();
        for user in person.possible_names() {
            if !self.0.options.admins.contains(&user)
                && readers.of_user(&user).await?.user(&user).await?.is_none()
            {
                free.push(user);
            }
        }
        Ok(AccountForecast::None { same_name, free })
    }

    /// The accounts of people, in order. Who has none gets one, without a password.
    pub(super) async fn import_people(
        &self,
        people: Vec<ImportedPerson>,
        taken: TakenNames,
    ) -> Result<ImportAnswer, ServiceError> {
        let people = self.with_issuer(people)?;
        let found = self.find_accounts(&people).await?;
        if taken == TakenNames::Ask {
            let names = found.iter().filter_map(|found| match found {
                FoundAccount::SameName(user) => Some(user.clone()),
                _ => None,
            });
            let names: Vec<UserId> = names.collect();
            if !names.is_empty() {
                return Ok(ImportAnswer::NamesTaken(names));
            }
        }
        let accounts = people.into_iter().zip(found).map(|(person, found)| async move {
            let user = match found {
                FoundAccount::Known(user) => {
                    self.name_imported(&person, &user).await?;
                    user
                }
                FoundAccount::SameName(user) if taken == TakenNames::Use => {
                    self.assign(&author_id(&person.identity), user).await?
                }
                FoundAccount::Chosen(user) => self.assign(&author_id(&person.identity), user).await?,
                FoundAccount::SameName(_) | FoundAccount::None => {
                    let (user_name, display_name) = (Some(person.user_name), Some(person.display_name));
                    self.account_of(&VouchedIdentity {
                        id: person.identity,
                        subject: None,
                        user_name,
                        display_name,
                    })
                    .await?
                }
            };
            if person.subject.is_some() {
                self.keep_imported_subject(&user, person.identity, person.subject).await?;
            }
            if let Some(reason) = person.suspended_for {
                self.suspend_imported(&person.identity, &user, reason).await?;
            }
            Ok::<_, ServiceError>(user)
        });
        let accounts = stream::iter(accounts).buffered(ACCOUNTS_AT_ONCE).try_collect().await?;
        Ok(ImportAnswer::People(accounts))
    }

    /// Gives those who have a subject the identity of their tokens.
    fn with_issuer(&self, mut people: Vec<ImportedPerson>) -> Result<Vec<ImportedPerson>, ServiceError> {
        let issuer = self.0.options.import_issuer.clone();
        for person in &mut people {
            let Some(subject) = &person.subject else { continue };
            if issuer.is_empty() {
                let what = "the export names subjects, but the cluster has no issuer: set `jwt.issuer` first";
                return Err(ServiceError::BadRequest { what: what.to_owned() });
            }
            person.identity = VouchedIdentity::id_of(&issuer, subject);
        }
        Ok(people)
    }

    /// Not for an account that was deleted, or that the operator chose.
    async fn keep_imported_subject(
        &self,
        user: &UserId,
        id: IdentityId,
        subject: Option<String>,
    ) -> Result<(), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_user(user).await?;
        let is_alive = reader.user(user).await?.is_some_and(|row| !row.is_deleted());
        if is_alive && reader.account_identity(user).await?.is_some_and(|link| link.identity == id) {
            self.keep_subject(user, &VouchedIdentity { id, subject, user_name: None, display_name: None })
                .await?;
        }
        Ok(())
    }

    /// Gives a name to an unused account of which an earlier export had only Slack's id, and lifts the suspension that it
    /// got for that, if this export has no reason for one.
    async fn name_imported(&self, person: &ImportedPerson, user: &UserId) -> Result<(), ServiceError> {
        let id = user.as_str().to_ascii_uppercase();
        if !id.starts_with(['U', 'W'])
            || !id.contains(|c: char| c.is_ascii_digit())
            || person.display_name == id
        {
            return Ok(());
        }
        let readers = self.readers();
        let row = readers.of_user(user).await?.user(user).await?;
        let has_only_id = row.is_some_and(|row| {
            row.display_name == id
                && row.password_hash.is_empty()
                && row.sessions.is_empty()
                && !row.is_deleted()
        });
        if !has_only_id || self.identity_name(&person.identity).await?.as_ref() != Some(user) {
            return Ok(());
        }
        // The name comes last, so that an import that was stopped in between does both again.
        let by = operator()?;
        let suspensions = readers.of_staff().await?.suspensions_of(vec![user.clone()]).await?;
        let is_by_import = suspensions.iter().any(|(_, row)| row.by == by && row.reason == GUEST_SUSPENSION);
        if is_by_import && person.suspended_for.is_none() {
            self.change_staff_as((by, Authority::Named), StaffOp::Restore(user.clone())).await?;
        }
        let (display_name, names) = (person.display_name.clone(), self.search_names(&person.display_name));
        self.change_user(user, AccountOp::SetProfile { display_name, names }).await
    }

    /// Suspends an account that an import has made and nobody has used. Only once: whoever lifts that means it.
    async fn suspend_imported(
        &self,
        identity: &IdentityId,
        user: &UserId,
        reason: String,
    ) -> Result<(), ServiceError> {
        let done = derived("suspended by an import", identity);
        let row = self.readers().of_user(user).await?.user(user).await?;
        let is_unused = row
            .is_some_and(|row| row.password_hash.is_empty() && row.sessions.is_empty() && !row.is_deleted());
        let is_made_by_import = self.identity_name(identity).await?.as_ref() == Some(user);
        if !is_unused || !is_made_by_import || self.identity_name(&done).await?.is_some() {
            return Ok(());
        }
        match self.suspend_as((operator()?, Authority::Named), user.clone(), Expiry::Never, reason).await {
            Ok(()) | Err(ServiceError::Refused(Refusal::OfStaff)) => {}
            Err(error) => return Err(error),
        }
        self.assign(&done, user.clone()).await.map(drop)
    }

    async fn find_accounts(&self, people: &[ImportedPerson]) -> Result<Vec<FoundAccount>, ServiceError> {
        if people.len() > PEOPLE_AT_ONCE_MAX {
            let limit = PEOPLE_AT_ONCE_MAX as u64;
            return Err(ServiceError::TooLarge { what: "people of one request", limit });
        }
        let found: Vec<_> = people.iter().map(|person| self.find_account(person.clone())).collect();
        stream::iter(found).buffered(ACCOUNTS_AT_ONCE).try_collect().await
    }

    /// Whether somebody has an account. What an earlier import decided stays, or its messages would come twice.
    async fn find_account(&self, person: ImportedPerson) -> Result<FoundAccount, ServiceError> {
        let readers = self.readers();
        let chosen = self.identity_name(&author_id(&person.identity)).await?;
        let known = if chosen.is_some() { chosen } else { self.identity_name(&person.identity).await? };
        if let Some(user) = known
            && readers.of_user(&user).await?.user(&user).await?.is_some()
        {
            return match &person.account {
                Some(chosen) if *chosen != user => Err(ServiceError::BadRequest {
                    what: format!("{} is {user} since an earlier import, not {chosen}", person.display_name),
                }),
                _ => Ok(FoundAccount::Known(user)),
            };
        }
        if let Some(user) = person.account.clone() {
            readers.existing(&user).await?;
            return Ok(FoundAccount::Chosen(user));
        }
        // A subject says who somebody is, whoever has the same name.
        let (Ok(user), None) = (UserId::typed(&person.user_name), &person.subject) else {
            return Ok(FoundAccount::None);
        };
        let is_taken = readers.of_user(&user).await?.user(&user).await?.is_some_and(|row| !row.is_deleted());
        Ok(if is_taken { FoundAccount::SameName(user) } else { FoundAccount::None })
    }
}
