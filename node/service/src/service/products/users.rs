//! Users that a server makes: the same accounts to which the tokens of its product lead.

use madang_model::id::UserId;
use madang_model::row::{BotScope, CustomData};
use madang_protocol::accounts::Profile;
use madang_protocol::custom::Custom;
use madang_protocol::server::{DeleteServerUser, Permission};
use madang_rules::command::{AccountOp, Refusal, ServerAccountOp};

use crate::service::accounts::identities::TRIES;
use crate::service::accounts::readmission::deleted_ms;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, VouchedIdentity, responses};

impl Service {
    /// Creates the account of an identity, or changes its name, data and permissions. What is `None` stays as it is.
    pub async fn server_user(
        &self,
        caller: &Caller,
        identity: &VouchedIdentity,
        custom: Option<Custom>,
        may: Option<Vec<Permission>>,
    ) -> Result<Profile, ServiceError> {
        let key = self.key_name(caller, BotScope::Users).await?;
        let (user, is_new) = self.living_account(&key, identity).await?;
        let custom = custom.map(CustomData::from);
        if may.as_ref().is_some_and(|may| may.contains(&Permission::FindRooms)) {
            self.check_crowds_format()?;
        }
        let permits: Option<Vec<_>> = may.map(|may| {
            Permission::ALL.into_iter().filter(|it| may.contains(it)).map(Permission::stored).collect()
        });
        self.keep_subject(&user, identity).await?;
        if is_new && (custom.is_some() || permits.is_some()) {
            self.change_user(&user, AccountOp::Server(ServerAccountOp::CompleteUser { custom, permits }))
                .await?;
        } else {
            if let Some(permits) = permits {
                let set = ServerAccountOp::SetPermits { key: key.clone(), permits };
                self.change_user(&user, AccountOp::Server(set)).await?;
            }
            let name = identity.display_name.clone().map(|name| {
                let names = self.search_names(&name);
                (name, names)
            });
            if name.is_some() || custom.is_some() {
                let describe = ServerAccountOp::DescribeUser { key, name, custom };
                self.change_profile(&user, AccountOp::Server(describe)).await?;
            }
        }
        self.with_permissions(responses::profile(self.readers().profile(&user).await?)).await
    }

    /// Deletes the account of a user of the product. Can be repeated.
    pub async fn server_delete_user(
        &self,
        caller: &Caller,
        DeleteServerUser { user, messages }: DeleteServerUser,
    ) -> Result<(), ServiceError> {
        let key = self.key_over_person(caller, &user).await?;
        if messages != Some(true) {
            return self.change_user(&user, AccountOp::Server(ServerAccountOp::DeleteUser { key })).await;
        }
        match self.change_user(&user, AccountOp::Server(ServerAccountOp::EraseUser { key })).await {
            Err(ServiceError::Refused(refusal @ Refusal::Forbidden)) => {
                let why =
                    "that user was deleted without the messages, and its rooms are forgotten: use `delete`";
                Err(ServiceError::RefusedBecause { refusal, why })
            }
            erased => erased,
        }
    }

    /// The name of the caller's key, if the account is its to read and to delete: of the product, and no bot or staff.
    pub(in crate::service) async fn key_over_person(
        &self,
        caller: &Caller,
        user: &UserId,
    ) -> Result<String, ServiceError> {
        let key = self.key_over_account(caller, user).await?;
        if self.readers().profile(user).await?.bot_owner.is_some() {
            let why = "that is a bot: delete it with `delete_bot`, and see its tokens with `bot_tokens`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        if self.has_staff_role(user).await? {
            return Err(Refusal::OfStaff.into());
        }
        Ok(key)
    }

    /// The name of the caller's key, if it may suspend and delete this user.
    pub(in crate::service) async fn key_over_account(
        &self,
        caller: &Caller,
        user: &UserId,
    ) -> Result<String, ServiceError> {
        let key = self.key_name(caller, BotScope::Accounts).await?;
        if self.check_of_product(user).await?.is_some() {
            caller.check_scope(BotScope::Bots)?;
        }
        Ok(key)
    }

    /// What the issuer calls a user, if that is known.
    pub(in crate::service) async fn subject_of(&self, user: &UserId) -> Result<Option<String>, ServiceError> {
        let link = self.readers().of_user(user).await?.account_identity(user).await?;
        Ok(link.and_then(|link| link.subject))
    }

    /// Stores the subject of a user's identity, unless it is known. The id of an identity is a hash, which does not lead back.
    pub(in crate::service) async fn keep_subject(
        &self,
        user: &UserId,
        identity: &VouchedIdentity,
    ) -> Result<(), ServiceError> {
        let Some(subject) = &identity.subject else { return Ok(()) };
        if self.subject_of(user).await?.is_some() {
            return Ok(());
        }
        self.change_user(user, AccountOp::Server(ServerAccountOp::KeepSubject(subject.clone()))).await
    }

    /// The account that a login of this identity would open now. It is created by the same steps, so servers and logins
    /// at the same time agree on one. Also returns whether it is new.
    async fn living_account(
        &self,
        key: &str,
        identity: &VouchedIdentity,
    ) -> Result<(UserId, bool), ServiceError> {
        for _ in 0..TRIES {
            let Some(user) = self.identity_row(&identity.id).await?.map(|row| row.user) else {
                self.name_identity(identity, None, None).await?;
                continue;
            };
            let readers = self.readers();
            let reader = readers.of_user(&user).await?;
            if let Some(deleted_ms) = reader.user(&user).await?.as_ref().and_then(deleted_ms) {
                let tokens_until_ms = self.end_of_tokens(&identity.id, (&user, deleted_ms)).await;
                self.name_identity(identity, Some(user), tokens_until_ms.map_err(not_of_the_key)?).await?;
                continue;
            }
            if reader.account_identity(&user).await?.is_some_and(|link| link.identity == identity.id) {
                return Ok((user, false));
            }
            let display_name = identity.display_name.clone().unwrap_or_else(|| user.as_str().to_owned());
            let (key, names) = (key.to_owned(), self.search_names(&display_name));
            let create = ServerAccountOp::CreateUser { key, display_name, names, identity: identity.id };
            match self.change_user(&user, AccountOp::Server(create)).await {
                Err(ServiceError::Refused(Refusal::UserExists)) => {
                    self.name_identity(identity, Some(user), None).await?;
                }
                // It was deleted just now.
                Err(ServiceError::Refused(Refusal::NoUser)) => {}
                created => return created.map(|()| (user, true)),
            }
        }
        Err(ServiceError::Overloaded)
    }
}

/// What refuses a user's token must not look as if the key had ended.
fn not_of_the_key(error: ServiceError) -> ServiceError {
    match error {
        ServiceError::Unauthenticated(why) => {
            ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why }
        }
        ServiceError::Refused(Refusal::Suspended { .. }) => ServiceError::RefusedBecause {
            refusal: Refusal::Forbidden,
            why: "the staff has suspended this subject's deleted account: it gets a new one when they restore that",
        },
        other => other,
    }
}
