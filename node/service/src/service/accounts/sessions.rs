//! Accounts and sessions: sign-up, log-in and log-out, passwords, profiles, tokens.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{AccountState, SessionRow, UserRow};
use madang_protocol::ErrorReason;
use madang_protocol::accounts::invitations::SignUpCode;
use madang_protocol::accounts::{
    ChangePassword, Empty, GetProfile, LoggedIn, Login, Profile, Revoke, SessionInfo, Sessions, SetProfile,
    SignUp,
};
use madang_protocol::fields::{DeviceName, DisplayName, Secret};
use madang_rules::account::NO_PASSWORD;
use madang_rules::command::{AccountOp, Refusal};
use madang_text::unicode;

use super::first_look::VisitorOrigin;
use super::last_seen::SeenReason;
use super::passwords;
use crate::auth::{Checked, SessionToken};
use crate::service::caller::Caller;
use crate::service::views::{bare_profile, profile_of_webhooks};
use crate::service::{Service, ServiceError, fresh_id, responses};

/// The error for a wrong user name or password. It never says which of the two is wrong.
const WRONG_LOGIN: &str = "the user name or the password is wrong; after 10 wrong passwords, a new device must wait up to 15 minutes";
pub(crate) const WRONG_TOKEN: &str = "the token is not valid (any more)";

const NO_PASSWORD_HERE: &str = "this account has no password here: its user logs in elsewhere";

/// How often a log-in is tried if the stored hash changes between check and log-in.
const LOOKS: usize = 2;

/// The precision of "last seen": each update costs a command.
pub(super) const SEEN_EVERY_MS: u64 = 5 * 60 * 1_000;

impl Service {
    /// Creates an account, brings it into its first rooms and logs in. Without a display name, others see the user id.
    pub async fn sign_up(&self, visitor: VisitorOrigin, request: SignUp) -> Result<LoggedIn, ServiceError> {
        let SignUp { user, password, display_name, device, invitation: ticket } = request;
        let display_name = display_name.map(DisplayName::into_string);
        let device = device.map_or_else(String::new, DeviceName::into_string);
        // This comes first, so that people who cannot sign up do not learn which names are taken.
        let needed = self.needed_ticket(self.sign_up_for(visitor, ticket), &user, ticket).await?;
        self.check_is_free(&user).await?;
        let makes_admin = needed.is_some_and(|ticket| ticket.makes_admin);
        if !makes_admin {
            self.check_listed_name(&user, visitor)?;
        }
        // Before the invitation is used: this can fail, and another user name would take another use.
        let password_hash =
            self.hash_chosen(&password, &user, display_name.as_deref().unwrap_or_default()).await?;
        let state = self.admit(&user, needed).await?;
        let created = self.create_account(&user, password_hash.clone(), display_name, state).await;
        if let Err(ServiceError::Refused(Refusal::UserExists)) = created {
            self.give_use_back(&user, needed).await?;
        }
        created?;
        if makes_admin {
            self.appoint_first_admin(&user).await?;
        }
        if let Some(SignUpCode::Link(code)) = ticket {
            self.enter_room_of_link(&user, code).await;
        }
        self.enter_default_rooms(&user).await;
        // An error that says "nothing was done" would be wrong from here on.
        self.open_session(user, device, Some(password_hash), None).await.map_err(|error| match error {
            ServiceError::Overloaded => ServiceError::Unavailable(
                "the account is made, but this device is not logged in: log in".to_owned(),
            ),
            other => other,
        })
    }

    /// Refuses a user name that somebody has. Checked first, because a hash is expensive; the state machine
    /// checks it again.
    pub(in crate::service) async fn check_is_free(&self, user: &UserId) -> Result<(), ServiceError> {
        match self.readers().of_user(user).await?.user(user).await? {
            Some(_) => Err(Refusal::UserExists.into()),
            None => Ok(()),
        }
    }

    /// Creates an account, whoever asks for it.
    pub(in crate::service) async fn create_account(
        &self,
        user: &UserId,
        password_hash: String,
        display_name: Option<String>,
        state: AccountState,
    ) -> Result<(), ServiceError> {
        let display_name = display_name.unwrap_or_else(|| user.as_str().to_owned());
        let names = self.search_names(&display_name);
        let op = match state {
            AccountState::Invited(invitation) => {
                AccountOp::SignUpInvited { display_name, password_hash, names, invitation }
            }
            _ => AccountOp::SignUp { display_name, password_hash, names },
        };
        self.change_user(user, op).await
    }

    /// Logs a device in. Here as in `sign_up`, the node fills in `nodes`.
    pub async fn login(
        &self,
        Login { user, password, code, device, device_key, is_transient }: Login,
    ) -> Result<LoggedIn, ServiceError> {
        let (password, device) =
            (password.expose(), device.map_or_else(String::new, DeviceName::into_string));
        for _ in 0..LOOKS {
            let row = self.readers().of_user(&user).await?.user(&user).await?;
            let mut stored = row.filter(|row| !row.is_deleted()).and_then(password_of);
            let from = device_key
                .as_ref()
                .zip(stored.as_ref())
                .and_then(|(key, hash)| passwords::known_device(key, hash));
            match self.guess(&user, from, password, stored.as_deref()).await? {
                Checked::Wrong => break,
                Checked::Right => {}
                Checked::Outdated => {
                    if let Some(old) = stored.take() {
                        stored = Some(self.renew(&user, password, old).await);
                    }
                }
            }
            self.check_not_expired(&user).await?;
            if is_transient {
                // Its `connect` would be refused, and at the limit its session would have displaced a device.
                self.check_demand(&self.caller(user.clone(), SessionId(fresh_id(0)), None).await?).await?;
            }
            match self.open_session(user.clone(), device.clone(), stored, code.as_ref()).await {
                // The hash was replaced after the check: the password has changed, or another device has
                // renewed the hash.
                Err(ServiceError::Refused(Refusal::PasswordChanged)) => {}
                Ok(login) => {
                    if !is_transient {
                        self.announce_login(&login, device).await;
                    }
                    return Ok(login);
                }
                Err(error) => return Err(error),
            }
        }
        Err(ServiceError::Unauthenticated(WRONG_LOGIN))
    }

    /// Renews the hash of a password that matched an outdated one. Returns the hash that is stored now, as
    /// far as known. A failure does not prevent the log-in.
    async fn renew(&self, user: &UserId, password: &str, old_hash: String) -> String {
        let Ok(new_hash) = self.0.passwords.hash(password).await else {
            return old_hash;
        };
        let op = AccountOp::RenewPassword { old_hash: old_hash.clone(), new_hash: new_hash.clone() };
        match self.change_user(user, op).await {
            Ok(()) => new_hash,
            Err(error) => {
                tracing::debug!(%error, "a password keeps its old hash for now");
                old_hash
            }
        }
    }

    /// The user and session of a token. Usually takes one local read.
    pub async fn authenticate(&self, token: &str) -> Result<Caller, ServiceError> {
        const WRONG: ServiceError = ServiceError::Unauthenticated(WRONG_TOKEN);
        let token = SessionToken::parse(token).map_err(|_| WRONG)?;
        let Some(row) = self.session_row(&token.user, &token.session).await? else {
            return Err(Box::pin(self.why_ended(&token.user, &token.session)).await?.unwrap_or(WRONG));
        };
        if !token.fits(&row.token_hash) {
            return Err(WRONG);
        }
        self.check_expiry(&token.user, token.session, &row).await?;
        let caller = self.caller(token.user, token.session, row.scopes).await?;
        self.note_seen(&caller, row.seen_ms);
        Ok(caller)
    }

    /// Has it stored that a device is active, if what is stored is old.
    pub(super) fn note_seen(&self, caller: &Caller, seen_ms: u64) {
        // Also if the stored time is in the future because of a wrong clock.
        if self.now_ms().abs_diff(seen_ms) > SEEN_EVERY_MS {
            self.0.seen.note(caller, SeenReason::Came);
        }
    }

    /// The caller's device has connected.
    pub fn device_connected(&self, caller: &Caller) {
        self.0.seen.back(caller);
    }

    /// The caller's device has disconnected. Unless it comes back, the time is stored a while later: the time
    /// of that write.
    pub fn device_disconnected(&self, caller: &Caller) {
        self.0.seen.note(caller, SeenReason::Went);
    }

    /// Ends the caller's session.
    pub async fn logout(&self, caller: &Caller, _: Empty) -> Result<(), ServiceError> {
        self.change_user(&caller.user, AccountOp::CloseSession(caller.session)).await
    }

    /// The caller's own profile.
    pub async fn me(&self, caller: &Caller, _: Empty) -> Result<Profile, ServiceError> {
        let profile = responses::profile(self.readers().profile(&caller.user).await?);
        let without_password = !profile.bot && !self.has_password(caller).await?;
        let subject = self.subject_of(&caller.user).await?;
        let must_change_password = self.account_guard(&caller.user).await?.given_ms.is_some();
        let may_erase = !profile.bot && self.check_own_erasure().is_ok();
        let profile = Profile { without_password, must_change_password, may_erase, subject, ..profile };
        self.with_permissions(profile).await
    }

    pub(in crate::service) async fn has_password(&self, caller: &Caller) -> Result<bool, ServiceError> {
        let row = self.readers().of_user(&caller.user).await?.user(&caller.user).await?;
        Ok(row.and_then(password_of).is_some())
    }

    /// A user's profile.
    pub async fn profile(&self, caller: &Caller, request: GetProfile) -> Result<Profile, ServiceError> {
        let GetProfile { user } = request;
        if user.is_server() {
            return Ok(responses::profile(bare_profile(user, self.options().system_name.clone())));
        }
        let profile = match self.readers().profile(&user).await {
            Err(ServiceError::NoUser(_)) if user == UserId::of_webhooks() => profile_of_webhooks(),
            profile => profile?,
        };
        let subject = if caller.is_server() { self.subject_of(&user).await? } else { None };
        Ok(Profile { subject, ..responses::profile(profile) })
    }

    /// Changes the caller's display name.
    pub async fn set_profile(&self, caller: &Caller, request: SetProfile) -> Result<Profile, ServiceError> {
        let display_name = request.display_name.into_string();
        let names = self.search_names(&display_name);
        self.change_profile(&caller.user, AccountOp::SetProfile { display_name, names }).await?;
        self.me(caller, Empty {}).await
    }

    /// Changes the password and ends all other sessions.
    pub async fn change_password(
        &self,
        caller: &Caller,
        request: ChangePassword,
    ) -> Result<(), ServiceError> {
        let (old, new) = (request.old_password.expose(), request.new_password.expose());
        let old_hash = self.check_own_password(caller, old).await?;
        if self.account_policy().strong_passwords && unicode::opaque(old) == unicode::opaque(new) {
            let what = "the new password is the old one (`auth.strong_passwords`): choose another".to_owned();
            return Err(ServiceError::BadRequest { what }.with_reason(ErrorReason::PasswordUnchanged));
        }
        let display_name = self.account_row(&caller.user).await?.display_name;
        let new_hash = self.hash_chosen(&request.new_password, &caller.user, &display_name).await?;
        let op = AccountOp::SetPassword { old_hash, new_hash, keep: caller.session };
        self.with_new_password(&caller.user, Some(caller.session), caller.own_change(op)).await
    }

    /// The hash of the caller's password. Errors: the account has none.
    pub(super) async fn own_password(&self, caller: &Caller) -> Result<String, ServiceError> {
        let row = self.account_row(&caller.user).await?;
        password_of(row).ok_or_else(|| ServiceError::BadRequest { what: NO_PASSWORD_HERE.to_owned() })
    }

    /// The caller's sessions, oldest first.
    pub async fn sessions(&self, caller: &Caller, _: Empty) -> Result<Sessions, ServiceError> {
        let mut sessions = self.sessions_of(&caller.user, Some(caller.session)).await?;
        let readers = self.readers();
        let devices = readers.of_user(&caller.user).await?.secret_devices(&caller.user).await?;
        for listed in &mut sessions {
            let device = devices.iter().find(|device| device.session == listed.session);
            listed.secret_key = device.map(|device| device.key);
        }
        Ok(Sessions { sessions })
    }

    /// A user's sessions, oldest first.
    pub(in crate::service) async fn sessions_of(
        &self,
        user: &UserId,
        current: Option<SessionId>,
    ) -> Result<Vec<SessionInfo>, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_user(user).await?;
        let row = reader.user(user).await?;
        let row = row.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
        let connected = self.0.devices.connected(user).await;
        let mut sessions = Vec::with_capacity(row.sessions.len());
        for session in row.sessions {
            // A session that ended between the two reads is left out.
            if let Some(row) = reader.session(user, &session).await? {
                let (online, current) = (connected.contains(&session), current == Some(session));
                let expired = self.has_expired(user, session, &row).await;
                let SessionRow { device, created_ms, seen_ms, .. } = row;
                let seen_ms = seen_ms.max(created_ms);
                let used_ms = if online { self.now_ms() } else { seen_ms };
                sessions.push(SessionInfo {
                    session,
                    device,
                    created_ms,
                    seen_ms,
                    used_ms,
                    online,
                    current,
                    expired,
                    secret_key: None,
                });
            }
        }
        Ok(sessions)
    }

    /// Ends one of the caller's sessions.
    pub async fn revoke(
        &self,
        caller: &Caller,
        Revoke { session, wipe }: Revoke,
    ) -> Result<(), ServiceError> {
        let readers = self.readers();
        if readers.of_user(&caller.user).await?.session(&caller.user, &session).await?.is_none() {
            return Err(ServiceError::NoSession(session));
        }
        let op = if wipe == Some(true) {
            // The device may have the only copy of a secret history.
            self.check_is_fresh(caller).await?;
            AccountOp::WipeSession(session)
        } else {
            AccountOp::CloseSession(session)
        };
        self.change_user(&caller.user, caller.own_change(op)).await
    }

    async fn open_session(
        &self,
        user: UserId,
        device: String,
        checked: Option<String>,
        code: Option<&Secret>,
    ) -> Result<LoggedIn, ServiceError> {
        let session = SessionId(fresh_id(self.now_ms()));
        let token = SessionToken::new(user.clone(), session);
        let (token_hash, sessions_max) = (token.hash(), self.0.options.sessions_max);
        let device_key = checked.as_ref().map(|hash| passwords::device_key(session, hash));
        let op = AccountOp::OpenSession { session, token_hash, device, sessions_max, checked };
        let op = self.login_command(&user, op).await?;
        let op = self.with_code(&user, op, code).await?;
        self.change_user(&user, op).await?;
        Ok(LoggedIn { user, session, token: token.reveal(), device_key, nodes: Vec::new() })
    }
}

/// The hash of the user's password; `None`: the user has none, and logs in elsewhere.
pub(super) fn password_of(row: UserRow) -> Option<String> {
    (row.password_hash != NO_PASSWORD).then_some(row.password_hash)
}
