//! The second factor: setting it up, commands that need a code, and a server's demand for one.
//!
//! The demand depends on the user's shard and the staff's. Reading both for each request would double its cost, so a
//! node remembers for a while that a session meets it.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{AuthenticatorKey, RecoveryHash, SecondFactorRow};
use madang_protocol::accounts::Empty;
use madang_protocol::accounts::second_factor::{
    AuthenticatorSetup, BeginSecondFactor, ConfirmSecondFactor, PasswordAndCode, RecoveryCodes, SecondFactor,
};
use madang_protocol::fields::Secret;
use madang_protocol::staff::community::SecondFactorPolicy;
use madang_rules::command::{AccountOp, CodeProof, Refusal, SecondFactorOp};
use moka::sync::Cache;

use crate::auth::{one_time_code, random_recovery_code};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// How many recovery codes a user gets.
const RECOVERY_CODES: usize = 10;
/// For how long a node remembers that a session meets the demand.
const MET_FOR_MS: u64 = 30_000;
/// Of how many sessions it remembers that. The others are checked again.
const MET_MAX: u64 = 200_000;

/// The sessions that have met the server's demand: which demand, and when.
pub(in crate::service) struct MetDemands(Cache<(UserId, SessionId), (SecondFactorPolicy, u64)>);

impl Default for MetDemands {
    fn default() -> Self {
        Self(Cache::new(MET_MAX))
    }
}

impl MetDemands {
    /// Has all sessions checked again, because a role or a factor has changed.
    pub(in crate::service) fn forget(&self) {
        self.0.invalidate_all();
    }
}

impl Service {
    /// The state of the caller's second factor.
    pub async fn second_factor(&self, caller: &Caller, _: Empty) -> Result<SecondFactor, ServiceError> {
        let factor = self.factor_row(&caller.user).await?.filter(SecondFactorRow::is_enabled);
        let available = self.has_password(caller).await?;
        let left = factor.as_ref().map_or(0, |factor| factor.recovery.len());
        Ok(SecondFactor {
            enabled: factor.is_some(),
            required: available && self.is_demanded_of(caller, self.second_factor_policy()).await,
            available,
            recovery_codes_left: u32::try_from(left).unwrap_or(u32::MAX),
        })
    }

    /// Creates a key for an authenticator app.
    pub async fn begin_second_factor(
        &self,
        caller: &Caller,
        request: BeginSecondFactor,
    ) -> Result<AuthenticatorSetup, ServiceError> {
        let checked = self.check_own_password(caller, request.password.expose()).await?;
        let key = AuthenticatorKey(rand::random());
        let team_name = self.community().team_name;
        let issuer = if team_name.is_empty() { "madang" } else { team_name.as_str() };
        let setup = one_time_code::setup(&key, issuer, &caller.user, &self.public_url())
            .map_err(ServiceError::Internal)?;
        let op = SecondFactorOp::Begin { id: rand::random(), key, session: caller.session, checked };
        self.change_user(&caller.user, AccountOp::SecondFactor(op)).await?;
        Ok(setup)
    }

    /// Turns the second factor on. Wrong codes are not counted, because this session was shown the key.
    pub async fn confirm_second_factor(
        &self,
        caller: &Caller,
        request: ConfirmSecondFactor,
    ) -> Result<RecoveryCodes, ServiceError> {
        let begun = match self.factor_row(&caller.user).await? {
            Some(factor) if factor.is_enabled() => return Err(Refusal::HasSecondFactor.into()),
            Some(begun) if begun.begun_by == Some(caller.session) => begun,
            _ => return Err(Refusal::NoSecondFactor.into()),
        };
        let proof = one_time_code::proof(&begun, &caller.user, request.code.expose(), self.now_ms());
        let CodeProof::App { id, step } = proof.ok_or(ServiceError::NotACode)? else {
            return Err(ServiceError::WrongCode);
        };
        let (codes, recovery) = new_recovery_codes(&caller.user);
        let op = SecondFactorOp::Confirm { id, step, recovery };
        self.change_user(&caller.user, caller.own_change(AccountOp::SecondFactor(op))).await.map(|()| codes)
    }

    /// Replaces the caller's recovery codes.
    pub async fn renew_recovery_codes(
        &self,
        caller: &Caller,
        request: PasswordAndCode,
    ) -> Result<RecoveryCodes, ServiceError> {
        let (codes, recovery) = new_recovery_codes(&caller.user);
        self.change_own_factor(caller, &request, SecondFactorOp::RenewRecovery(recovery))
            .await
            .map(|()| codes)
    }

    /// Turns the caller's second factor off.
    pub async fn end_second_factor(
        &self,
        caller: &Caller,
        request: PasswordAndCode,
    ) -> Result<(), ServiceError> {
        self.change_own_factor(caller, &request, SecondFactorOp::End).await?;
        self.0.met_demands.forget();
        Ok(())
    }

    /// Removes the second factor of a user, for an admin or an operator.
    pub(in crate::service) async fn remove_second_factor_as(
        &self,
        user: &UserId,
        by: UserId,
    ) -> Result<(), ServiceError> {
        match self.change_user(user, AccountOp::SecondFactor(SecondFactorOp::Remove { by })).await {
            Err(ServiceError::Refused(Refusal::NoUser)) => Err(ServiceError::NoUser(user.clone())),
            other => other.map(|()| self.0.met_demands.forget()),
        }
    }

    /// Whether the user's logins need a code.
    pub(in crate::service) async fn has_second_factor(&self, user: &UserId) -> Result<bool, ServiceError> {
        Ok(self.factor_row(user).await?.is_some_and(|factor| factor.is_enabled()))
    }

    /// The command that runs `op` with the code that the user has typed. A wrong code counts as a guess, so the caller
    /// must have checked the password or the link. Without a second factor the code is ignored.
    pub(in crate::service) async fn with_code(
        &self,
        user: &UserId,
        op: AccountOp,
        code: Option<&Secret>,
    ) -> Result<AccountOp, ServiceError> {
        let Some(code) = code.map(Secret::expose).filter(|code| !code.trim().is_empty()) else {
            return Ok(op);
        };
        let Some(factor) = self.factor_row(user).await?.filter(SecondFactorRow::is_enabled) else {
            return Ok(op);
        };
        let proof = one_time_code::proof(&factor, user, code, self.now_ms()).ok_or(ServiceError::NotACode)?;
        Ok(AccountOp::WithCode { proof, op: Box::new(op) })
    }

    /// Refuses if the user has a second factor and the code is not right, without using the code up. It counts as a guess
    /// too.
    pub(super) async fn check_code(&self, user: &UserId, code: Option<&Secret>) -> Result<(), ServiceError> {
        let op = self.with_code(user, AccountOp::SecondFactor(SecondFactorOp::Check), code).await?;
        self.change_user(user, op).await
    }

    /// Whether it is known without a read that the caller needs no second factor, or has one.
    pub fn is_known_to_meet_demand(&self, caller: &Caller) -> bool {
        let policy = self.second_factor_policy();
        let is_recent = |(met, at_ms): (SecondFactorPolicy, u64)| {
            met == policy && self.now_ms().abs_diff(at_ms) < MET_FOR_MS
        };
        policy == SecondFactorPolicy::Optional
            || caller.scopes.is_some()
            || caller.is_guest()
            || self.0.met_demands.0.get(&(caller.user.clone(), caller.session)).is_some_and(is_recent)
    }

    /// Refuses a caller of whom the server demands a second factor, and who has none. A refusal is never remembered, so
    /// a new factor counts at once on all nodes.
    pub async fn check_demand(&self, caller: &Caller) -> Result<(), ServiceError> {
        if self.is_known_to_meet_demand(caller) {
            return Ok(());
        }
        let (policy, at_ms) = (self.second_factor_policy(), self.now_ms());
        if self.is_demanded_of(caller, policy).await
            && !self.has_second_factor(&caller.user).await?
            && self.has_password(caller).await?
        {
            return Err(ServiceError::SecondFactorRequired);
        }
        self.0.met_demands.0.insert((caller.user.clone(), caller.session), (policy, at_ms));
        Ok(())
    }

    /// While the staff's shard cannot be read, no role that it stores can be used. So that does not stop anybody's chat.
    async fn is_demanded_of(&self, caller: &Caller, policy: SecondFactorPolicy) -> bool {
        match policy {
            SecondFactorPolicy::Optional => false,
            SecondFactorPolicy::Staff => self.check_staff(caller).await.is_ok(),
            SecondFactorPolicy::Everybody => true,
        }
    }

    async fn change_own_factor(
        &self,
        caller: &Caller,
        request: &PasswordAndCode,
        op: SecondFactorOp,
    ) -> Result<(), ServiceError> {
        self.check_own_password(caller, request.password.expose()).await?;
        let op = self.with_code(&caller.user, AccountOp::SecondFactor(op), Some(&request.code)).await?;
        self.change_user(&caller.user, caller.own_change(op)).await
    }

    async fn factor_row(&self, user: &UserId) -> Result<Option<SecondFactorRow>, ServiceError> {
        Ok(self.readers().of_user(user).await?.second_factor(user).await?)
    }
}

/// The codes for the user, and what is stored of them.
fn new_recovery_codes(user: &UserId) -> (RecoveryCodes, Vec<RecoveryHash>) {
    let recovery_codes: Vec<String> =
        std::iter::repeat_with(random_recovery_code).take(RECOVERY_CODES).collect();
    let hashes = recovery_codes.iter().map(|code| one_time_code::recovery_hash(user, code)).collect();
    (RecoveryCodes { recovery_codes }, hashes)
}
