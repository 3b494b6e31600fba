//! Answers the requests of operators.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_cluster::PeerService;
use madang_model::id::UserId;
use madang_model::row::ResetLinkMaker;
use serde::Serialize;

use super::accounts::operator;
use super::wire::{AccountAnswer, AccountRefusal, AccountRequest};
use crate::service::command_line::respond;
use crate::service::{Service, ServiceError, ServiceShared};

/// The handler of these requests.
pub(in crate::service) struct OperatorRequests(Weak<ServiceShared>);

impl OperatorRequests {
    pub(in crate::service) fn of(service: &Service) -> Self {
        Self(Arc::downgrade(&service.0))
    }
}

impl PeerService for OperatorRequests {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        respond(&self.0, &payload, |service, request| async move {
            match answer(&service, request).await {
                Ok(answer) => Ok(answer),
                Err(error) => Ok(AccountAnswer::Refused(refusal(error)?)),
            }
        })
    }
}

async fn answer(service: &Service, request: AccountRequest) -> Result<AccountAnswer, ServiceError> {
    match request {
        AccountRequest::List { search, limit, next } => {
            let limit = usize::try_from(limit).unwrap_or(usize::MAX);
            Ok(AccountAnswer::List(service.all_accounts(&search, limit, next.as_deref()).await?))
        }
        AccountRequest::Show(user) => Ok(AccountAnswer::Show(service.account_details(&user).await?)),
        AccountRequest::Notifications(user) => Ok(json(&service.notification_report(&user).await?)),
        AccountRequest::TestPush(user) => test_push(service, &user).await,
        AccountRequest::RenewPassword(user) => {
            Ok(AccountAnswer::Password(service.renew_password_as(&user, operator()?.0).await?))
        }
        AccountRequest::ResetLink(user) => {
            service.check_gets_reset_link(&user).await?;
            let made = service.make_reset_link(&user, ResetLinkMaker::Operator(operator()?.0)).await?;
            Ok(AccountAnswer::ResetLink(made.link, made.expires_ms))
        }
        AccountRequest::Suspend { user, for_ms, reason } => {
            service.suspend_by_operator(user, for_ms, reason).await
        }
        AccountRequest::Restore(user) => service.restore_by_operator(user).await,
        AccountRequest::Appoint { user, role } => service.appoint_by_operator(user, role).await,
        AccountRequest::Add { user, display_name } => {
            Ok(AccountAnswer::Password(service.add_account(&user, display_name).await?))
        }
        AccountRequest::Invite { for_ms, uses_max } => {
            let lasting = for_ms.map(Duration::from_millis);
            let link = service.invite_as(operator()?, lasting, uses_max).await?;
            Ok(AccountAnswer::Invitations(vec![link]))
        }
        AccountRequest::FirstAdmin => Ok(AccountAnswer::Invitations(vec![service.first_admin_link().await?])),
        AccountRequest::Delete(user) => {
            service.readers().existing(&user).await?;
            service.delete_account_of(&user, operator()?.0).await?;
            Ok(AccountAnswer::Done)
        }
        AccountRequest::Erase(user) => {
            service.readers().existing(&user).await?;
            service.erase_account_of(&user, operator()?.0).await.map(|()| AccountAnswer::Done)
        }
        AccountRequest::Readmit(user) => {
            service.readmit_as(&user, operator()?.0).await?;
            Ok(AccountAnswer::Done)
        }
        AccountRequest::RemoveSecondFactor(user) => {
            service.remove_second_factor_as(&user, operator()?.0).await.map(|()| AccountAnswer::Done)
        }
        AccountRequest::CreateKey { name, scopes } => {
            Ok(AccountAnswer::Key(service.create_key(name, scopes, operator()?.0).await?))
        }
        AccountRequest::WaitingCredentials(from) => {
            Ok(AccountAnswer::Credentials(service.waiting_credentials(from).await?))
        }
        AccountRequest::RevokeCredential(id) => {
            service.revoke_credential(id).await.map(|()| AccountAnswer::Done)
        }
        AccountRequest::Keys => Ok(AccountAnswer::Keys(service.all_keys().await?)),
        AccountRequest::RevokeKey(key) => {
            service.revoke_key(key, operator()?.0).await.map(|()| AccountAnswer::Done)
        }
        AccountRequest::Invitations => Ok(AccountAnswer::Invitations(service.valid_invitations().await?)),
        AccountRequest::RevokeInvitation(link) => service.revoke_invitation_by_operator(link).await,
    }
}

async fn test_push(service: &Service, user: &UserId) -> Result<AccountAnswer, ServiceError> {
    match service.test_push(user, None).await {
        Err(ServiceError::RateLimited { retry_after_ms }) => {
            let why =
                format!("{user} has had too many test pushes: wait {} s", retry_after_ms.div_ceil(1_000));
            Ok(AccountAnswer::Refused(AccountRefusal::Other(why)))
        }
        tested => Ok(json(&tested?)),
    }
}

fn json(response: &impl Serialize) -> AccountAnswer {
    AccountAnswer::Json(serde_json::json!(response).to_string())
}

/// The refusal for the operator. Errors: the cluster cannot answer now.
fn refusal(error: ServiceError) -> Result<AccountRefusal, String> {
    match error {
        ServiceError::NoUser(user) => Ok(AccountRefusal::NoUser(user)),
        ServiceError::NoSession(key) => {
            Ok(AccountRefusal::Other(format!("there is no key {key}: `madang key list` shows them all")))
        }
        ServiceError::BadRequest { .. }
        | ServiceError::Refused(_)
        | ServiceError::RefusedBecause { .. }
        | ServiceError::TooLarge { .. } => Ok(AccountRefusal::Other(error.to_string())),
        other => Err(other.to_string()),
    }
}
