//! A session is not its owner: what gives or takes a way into an account needs a fresh proof that the owner is there.

use madang_model::id::UserId;
use madang_model::row::AccountGuardRow;
use madang_protocol::accounts::passwords::Reauthenticate;
use madang_protocol::{ErrorReason, Request};
use madang_rules::command::{AccountOp, GuardOp, Refusal};

use super::identities::VouchedIdentity;
use super::sessions::WRONG_TOKEN;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

impl Service {
    /// Takes the password, and the code if there is a second factor, as a fresh proof for the caller's session.
    pub async fn reauthenticate(&self, caller: &Caller, request: Reauthenticate) -> Result<(), ServiceError> {
        let checked = Some(self.check_own_password(caller, request.password.expose()).await?);
        let op = AccountOp::Guard(GuardOp::Prove { session: caller.session, checked });
        let op = self.with_code(&caller.user, op, request.code.as_ref()).await?;
        self.change_user(&caller.user, op).await
    }

    /// The same for somebody for whom an issuer has vouched just now.
    pub async fn reauthenticate_identity(
        &self,
        caller: &Caller,
        identity: &VouchedIdentity,
    ) -> Result<(), ServiceError> {
        let own = self.readers().of_user(&caller.user).await?.account_identity(&caller.user).await?;
        if own.is_none_or(|own| own.identity != identity.id) {
            let why = "you have logged in at the provider as somebody else: use the login of this account";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why }
                .with_reason(ErrorReason::OtherLogin));
        }
        let op = GuardOp::Prove { session: caller.session, checked: None };
        self.change_user(&caller.user, AccountOp::Guard(op)).await
    }

    /// For the operations that the table marks so: refuses a request without a fresh proof, if it needs one.
    pub async fn check_fresh_proof(&self, caller: &Caller, request: &Request) -> Result<(), ServiceError> {
        let is_needed = match request {
            Request::DeleteAccount(_) => !self.deletion_needs_password(caller).await?,
            Request::SetCommunity(asked) => {
                asked.sign_up.is_some() || asked.second_factor.is_some() || asked.strong_passwords.is_some()
            }
            _ => true,
        };
        if is_needed { self.check_is_fresh(caller).await } else { Ok(()) }
    }

    /// Refuses a session whose login and last reauthentication are too long ago. Bots and server keys have no other proof
    /// than their token. So the tokens that a key makes end with it.
    pub(in crate::service) async fn check_is_fresh(&self, caller: &Caller) -> Result<(), ServiceError> {
        if caller.scopes.is_some() {
            return Ok(());
        }
        let fresh_ms = self.account_policy().reauthenticate_after_ms;
        let is_fresh = |at_ms: u64| self.now_ms().abs_diff(at_ms) < fresh_ms;
        let row = self.session_row(&caller.user, &caller.session).await?;
        let created_ms = row.ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))?.created_ms;
        if is_fresh(caller.token_issued_ms.unwrap_or(created_ms)) {
            return Ok(());
        }
        let proofs = self.account_guard(&caller.user).await?.proofs;
        let is_proved = proofs.iter().any(|(session, at_ms)| *session == caller.session && is_fresh(*at_ms));
        if is_proved { Ok(()) } else { Err(ServiceError::ReauthenticationRequired) }
    }

    pub(super) async fn account_guard(&self, user: &UserId) -> Result<AccountGuardRow, ServiceError> {
        Ok(self.readers().of_user(user).await?.account_guard(user).await?.unwrap_or_default())
    }
}
