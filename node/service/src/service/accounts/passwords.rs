//! Every password that a client sends passes here: a new one may be too weak, and a wrong one is counted.
//!
//! Each known device has a count of its own, and all unknown devices share one. So guesses from many addresses are
//! limited together, and do not lock the user's own devices out.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_model::id::{SessionId, UserId};
use madang_protocol::ErrorReason;
use madang_protocol::accounts::passwords::{CheckPassword, CheckedPassword, PasswordWeakness};
use madang_protocol::fields::{Password, Secret};
use madang_rules::account::guard::{password_wait_ms, wrong_passwords};
use madang_rules::command::{AccountOp, GuardOp};
use sha2::{Digest, Sha256};

use crate::auth::{Checked, weak_password};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// For how long a password that was handed out works once somebody has set `auth.strong_passwords`.
const HANDED_OUT_MS: u64 = 7 * 24 * 3_600_000;
/// Keeps the keys of devices apart from other things that are signed.
const DEVICE_KEY: &[u8] = b"madang known device 1";

impl Service {
    /// Says whether a password is weak. It reads no account.
    pub async fn check_password(&self, request: CheckPassword) -> Result<CheckedPassword, ServiceError> {
        let (user, display_name) =
            (request.user.unwrap_or_default(), request.display_name.unwrap_or_default());
        Ok(CheckedPassword { weakness: self.weakness(request.password.expose(), &user, &display_name) })
    }

    /// The hash of a password that a user has chosen. Errors: it is weak, and the server refuses that.
    pub(super) async fn hash_chosen(
        &self,
        password: &Password,
        user: &UserId,
        display_name: &str,
    ) -> Result<String, ServiceError> {
        if self.account_policy().strong_passwords
            && let Some(weakness) = self.weakness(password.expose(), user.as_str(), display_name)
        {
            let (why, reason) = match weakness {
                PasswordWeakness::Short => ("has fewer than 8 characters", ErrorReason::PasswordShort),
                PasswordWeakness::Common => ("is too common", ErrorReason::PasswordCommon),
                PasswordWeakness::Name => {
                    ("is too like the name of the account or of the server", ErrorReason::PasswordLikeName)
                }
            };
            let what = format!(
                "the new password {why} (`auth.strong_passwords`): choose another, such as a few words"
            );
            return Err(ServiceError::BadRequest { what }.with_reason(reason));
        }
        Ok(self.0.passwords.hash(password.expose()).await?)
    }

    /// Checks the password of a caller who is logged in. Returns the hash that it fits.
    pub(super) async fn check_own_password(
        &self,
        caller: &Caller,
        password: &str,
    ) -> Result<String, ServiceError> {
        let hash = self.own_password(caller).await?;
        match self.guess(&caller.user, Some(caller.session), password, Some(&hash)).await? {
            Checked::Wrong => Err(ServiceError::Unauthenticated("the password is wrong")
                .with_reason(ErrorReason::WrongPassword)),
            Checked::Right | Checked::Outdated => Ok(hash),
        }
    }

    /// Checks and counts a password from the device of the session `from`, or from an unknown one. While unknown devices
    /// must wait, each of their passwords is wrong: another response would show that the account exists.
    pub(super) async fn guess(
        &self,
        user: &UserId,
        from: Option<SessionId>,
        password: &str,
        hash: Option<&str>,
    ) -> Result<Checked, ServiceError> {
        let checked = self.0.passwords.check(password, hash).await?;
        if hash.is_none() {
            return Ok(checked);
        }
        // Read after the slow hash, so that guesses which arrive together see each other.
        let wrong = wrong_passwords(&self.account_guard(user).await?, from);
        let op = match wrong.map(|wrong| password_wait_ms(&wrong, self.now_ms())) {
            Some(1..) if from.is_none() => return Ok(Checked::Wrong),
            Some(retry_after_ms @ 1..) => return Err(ServiceError::TooManyPasswords { retry_after_ms }),
            _ if checked == Checked::Wrong => GuardOp::WrongPassword(from),
            Some(_) => GuardOp::RightPassword(from),
            None => return Ok(checked),
        };
        self.change_user(user, AccountOp::Guard(op)).await.map(|()| checked)
    }

    /// Refuses a login with a password that was handed out too long ago.
    pub(super) async fn check_not_expired(&self, user: &UserId) -> Result<(), ServiceError> {
        if self.has_chosen_strong_passwords()
            && let Some(given_ms) = self.account_guard(user).await?.given_ms
            && self.now_ms().saturating_sub(given_ms) > HANDED_OUT_MS
        {
            return Err(ServiceError::Unauthenticated(
                "this password was handed out more than 7 days ago and never changed (`auth.strong_passwords`): ask an \
                 admin for a reset link",
            ).with_reason(ErrorReason::PasswordExpired));
        }
        Ok(())
    }

    fn weakness(&self, password: &str, user: &str, display_name: &str) -> Option<PasswordWeakness> {
        weak_password::weakness(password, &[user, display_name, &self.community().team_name, "madang"])
    }
}

/// What shows at a later login that the device of this session has known the password with this hash. The
/// salted hash is the secret, so the key outlives a restore. Whoever has that hash can guess without a server anyway.
pub(super) fn device_key(session: SessionId, hash: &str) -> String {
    let signed = Sha256::new().chain_update(DEVICE_KEY).chain_update(session.0).chain_update(hash);
    let signature = signed.finalize();
    URL_SAFE_NO_PAD.encode([session.0.as_slice(), signature.as_slice()].concat())
}

/// The session that got this key, if it is valid.
pub(super) fn known_device(key: &Secret, hash: &str) -> Option<SessionId> {
    let session = SessionId(*URL_SAFE_NO_PAD.decode(key.expose()).ok()?.first_chunk()?);
    // Comparing hashes takes a time that tells nothing about the key.
    (Sha256::digest(device_key(session, hash)) == Sha256::digest(key.expose())).then_some(session)
}
