//! Users that a server makes: the same accounts to which the tokens of its product lead.

use madang_model::id::UserId;
use madang_model::row::{BotScope, CustomData};
use madang_protocol::accounts::Profile;
use madang_protocol::custom::Custom;
use madang_rules::command::{AccountOp, Refusal, ServerAccountOp};

use crate::service::accounts::identities::TRIES;
use crate::service::accounts::readmission::deleted_ms;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, VouchedIdentity, responses};

impl Service {
    /// Creates the account of an identity, or changes its name and data. What is `None` stays as it is.
    pub async fn server_user(
        &self,
        caller: &Caller,
        identity: &VouchedIdentity,
        custom: Option<Custom>,
    ) -> Result<Profile, ServiceError> {
        let key = self.key_name(caller, BotScope::Users).await?;
        let user = self.living_account(&key, identity).await?;
        let name = identity.display_name.clone().map(|name| {
            let names = self.folding().names(&name);
            (name, names)
        });
        if name.is_some() || custom.is_some() {
            let describe = ServerAccountOp::DescribeUser { key, name, custom: custom.map(CustomData::from) };
            self.change_user(&user, AccountOp::Server(describe)).await?;
        }
        Ok(responses::profile(self.readers().profile(&user).await?))
    }

    /// The account that a login of this identity would open now. It is created by the same steps, so servers and logins
    /// at the same time agree on one.
    async fn living_account(&self, key: &str, identity: &VouchedIdentity) -> Result<UserId, ServiceError> {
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
                return Ok(user);
            }
            let display_name = identity.display_name.clone().unwrap_or_else(|| user.as_str().to_owned());
            let (key, names) = (key.to_owned(), self.folding().names(&display_name));
            let create = ServerAccountOp::CreateUser { key, display_name, names, identity: identity.id };
            match self.change_user(&user, AccountOp::Server(create)).await {
                Err(ServiceError::Refused(Refusal::UserExists)) => {
                    self.name_identity(identity, Some(user), None).await?;
                }
                // It was deleted just now.
                Err(ServiceError::Refused(Refusal::NoUser)) => {}
                created => return created.map(|()| user),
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
        other => other,
    }
}
