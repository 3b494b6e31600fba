//! Users who log in elsewhere: an issuer that the settings name vouches for them, and they have no password here.
//!
//! The first login creates their account. Anybody may have an account at a public provider, so the sign-up policy holds
//! for its people too, unless the settings say whom it admits.

use std::time::Duration;

use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{IdentityRow, SessionRow, UserRow};
use madang_protocol::accounts::LoggedIn;
use madang_protocol::accounts::invitations::{SignUpBy, SignUpCode};
use madang_rules::account::NO_PASSWORD;
use madang_rules::command::{AccountOp, Op, Refusal};
use moka::sync::Cache;
use sha2::{Digest, Sha256};

use super::identity_names;
use super::invitations::NeededTicket;
use super::readmission::{TOKEN_OF_DELETED, deleted_ms};
use crate::auth::SessionToken;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, fresh_id};

/// Identities whose user name is kept in memory.
const KNOWN_MAX: u64 = 100_000;
/// Refused tokens that are kept in memory.
const REFUSED_MAX: u64 = 10_000;
/// How long. An app that asks on and on with such a token costs one command in this time.
const REFUSED_FOR: Duration = Duration::from_secs(1);
/// How often a login tries to agree with others on a name: more than there are names for an identity.
pub(in crate::service) const TRIES: usize = 12;
/// Keeps the ids of these sessions apart from other hashes.
const SESSION: &[u8] = b"madang session of an identity 1";

const NOT_ADMITTED: &str = "you have no account here, and the provider's word alone makes none: ask for an invitation. The \
                            operator admits people with `required_claims`, or all with `openid.admit_everybody`";

/// Somebody for whom an issuer vouches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VouchedIdentity {
    /// Who it is.
    pub id: IdentityId,
    /// The issuer's id of the user. `None` for an imported one.
    pub subject: Option<String>,
    /// What the issuer calls the user. Only a new account gets its user name from it.
    pub user_name: Option<String>,
    /// The name to show. Only a new account gets it.
    pub display_name: Option<String>,
}

impl VouchedIdentity {
    /// The id of the account that `issuer` calls `subject`.
    pub fn id_of(issuer: &str, subject: &str) -> IdentityId {
        // The length keeps the two apart.
        let length = u64::try_from(issuer.len()).unwrap_or(u64::MAX).to_be_bytes();
        let hash = Sha256::new().chain_update(length).chain_update(issuer).chain_update(subject);
        IdentityId(hash.finalize().into())
    }
}

/// The token of a device, as its issuer made it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeviceToken {
    /// Whose it is.
    pub identity: VouchedIdentity,
    /// What the issuer says of the device; the same in all its tokens. Empty: the user's only one.
    pub device: String,
    /// When it was issued, milliseconds since the epoch.
    pub issued_ms: u64,
    /// When it expires, milliseconds since the epoch.
    pub until_ms: u64,
}

impl DeviceToken {
    /// The session of the device. All its tokens have the same, so that a fresh token is no new device.
    fn session(&self) -> SessionId {
        let hash: [u8; 32] = Sha256::new()
            .chain_update(SESSION)
            .chain_update(self.identity.id.0)
            .chain_update(&self.device)
            .finalize()
            .into();
        let mut id = [0; 16];
        id.iter_mut().zip(hash).for_each(|(to, from)| *to = from);
        SessionId(id)
    }
}

/// What this node remembers of identities that were here lately.
pub(in crate::service) struct KnownIdentities {
    /// Their user names. One changes only after its account was deleted, which then has no session.
    names: Cache<IdentityId, IdentityRow>,
    /// Tokens that were refused just now, by session and time of issue.
    refused: Cache<(SessionId, u64), ServiceError>,
}

impl Default for KnownIdentities {
    fn default() -> Self {
        let refused = Cache::builder().max_capacity(REFUSED_MAX).time_to_live(REFUSED_FOR).build();
        Self { names: Cache::new(KNOWN_MAX), refused }
    }
}

/// A session that is to be opened.
struct WantedSession {
    session: SessionId,
    token_hash: [u8; 32],
    device: String,
    issued_ms: u64,
    /// Whether the issuer's word is enough for a new account.
    is_admitted: bool,
    ticket: Option<SignUpCode>,
}

impl Service {
    /// The session of a device's token, which the caller has checked. Usually takes one local read; the first token
    /// of a user creates the account.
    pub async fn authenticate_device(&self, token: &DeviceToken) -> Result<Caller, ServiceError> {
        let (identity, session, known) = (&token.identity, token.session(), &self.0.identities);
        let caller = |user| Caller {
            user,
            session,
            scopes: None,
            token_until_ms: Some(token.until_ms),
            key: None,
            token_issued_ms: Some(token.issued_ms),
        };
        if let Some(refusal) = known.refused.get(&(session, token.issued_ms)) {
            return Err(refusal);
        }
        let name = match known.names.get(&identity.id) {
            None => self.identity_row(&identity.id).await?,
            name => name,
        };
        if let Some(name) = name.filter(|name| !is_for_former(name, token.issued_ms))
            && let Some(row) = self.session_row(&name.user, &session).await?
            && takes(&row, token.issued_ms)
        {
            let caller = caller(name.user.clone());
            if !known.names.contains_key(&identity.id) {
                known.names.insert(identity.id, name);
            }
            self.note_seen(&caller, row.seen_ms);
            return Ok(caller);
        }
        // The hash only signs addresses of files, and tickets. What the issuer says of the device is no name for
        // people.
        let (token_hash, device) = (rand::random(), String::new());
        let is_admitted = self.options().newcomers.token_admits;
        let wanted = WantedSession {
            session,
            token_hash,
            device,
            issued_ms: token.issued_ms,
            is_admitted,
            ticket: None,
        };
        let opened = self.open_identity_session(identity, &wanted).await.map_err(|error| match error {
            ServiceError::SignUpClosed(why) => ServiceError::Unauthenticated(why),
            other => other,
        });
        if let Err(
            refusal @ (ServiceError::Refused(_)
            | ServiceError::Unauthenticated(_)
            | ServiceError::SessionDisplaced
            | ServiceError::SessionWiped(_)),
        ) = &opened
        {
            known.refused.insert((session, token.issued_ms), refusal.clone());
        }
        Ok(caller(opened?))
    }

    /// Logs a device in for which an issuer vouched just now. The session is like one after a login with a password.
    pub async fn log_in_identity(
        &self,
        identity: &VouchedIdentity,
        device: String,
        ticket: Option<SignUpCode>,
    ) -> Result<LoggedIn, ServiceError> {
        let (session, secret) = (SessionId(fresh_id(self.now_ms())), rand::random());
        let token_hash = SessionToken::hash_of(&secret);
        let is_admitted = self.options().newcomers.provider_admits;
        let wanted =
            WantedSession { session, token_hash, device, issued_ms: self.now_ms(), is_admitted, ticket };
        let user = self.open_identity_session(identity, &wanted).await?;
        let token = SessionToken::with_secret(user.clone(), session, secret).reveal();
        let login = LoggedIn { user, session, token, device_key: None, nodes: Vec::new() };
        self.announce_login(&login, wanted.device).await;
        Ok(login)
    }

    /// Opens a session, and creates the account before if there is none. Answers the user. Logins at the same time,
    /// on any node, agree on one account: see `cluster/rules/src/account/identity.rs`.
    async fn open_identity_session(
        &self,
        identity: &VouchedIdentity,
        wanted: &WantedSession,
    ) -> Result<UserId, ServiceError> {
        let open = AccountOp::OpenIdentitySession {
            identity: identity.id,
            session: wanted.session,
            token_hash: wanted.token_hash,
            device: wanted.device.clone(),
            sessions_max: self.0.options.sessions_max,
            issued_ms: wanted.issued_ms,
            keeps_time: true,
        };
        let mut used = None;
        for _ in 0..TRIES {
            let Some(name) = self.identity_row(&identity.id).await? else {
                used = self.admit_identity(identity, wanted).await?;
                continue;
            };
            if is_for_former(&name, wanted.issued_ms) {
                return Err(self.refusal_for_former(&name).await);
            }
            let user = name.user.clone();
            let account = self.readers().of_user(&user).await?.user(&user).await?;
            if let Some(deleted_ms) = account.as_ref().and_then(deleted_ms) {
                let tokens_until_ms = self.end_of_tokens(&identity.id, (&user, deleted_ms)).await?;
                if tokens_until_ms.is_some_and(|until_ms| wanted.issued_ms <= until_ms) {
                    return Err(TOKEN_OF_DELETED);
                }
                self.name_identity(identity, Some(user), tokens_until_ms).await?;
                continue;
            }
            let opened = async {
                if account.is_none() {
                    self.sign_up_identity(identity, &user).await?;
                }
                let op = self.login_command(&user, open.clone()).await?;
                self.change_user(&user, op).await
            };
            match opened.await {
                Ok(()) => {
                    if used.is_some_and(|ticket| ticket.makes_admin) {
                        self.appoint_first_admin(&user).await?;
                    }
                    if let Some(SignUpCode::Link(code)) = used.map(|ticket| ticket.code) {
                        self.enter_room_of_link(&user, code).await;
                    }
                    if account.is_none_or(|row| row.sessions.is_empty()) {
                        self.enter_default_rooms(&user).await;
                    }
                    if let Err(error) = self.keep_subject(&user, identity).await {
                        tracing::debug!(%error, "a subject is stored at the next login");
                    }
                    self.0.identities.names.insert(identity.id, name);
                    return Ok(user);
                }
                // It was deleted just now.
                Err(ServiceError::Refused(Refusal::NoUser)) => {}
                Err(ServiceError::Refused(Refusal::UserExists | Refusal::OtherIdentity)) => {
                    self.name_identity(identity, Some(user), None).await?;
                }
                Err(outdated @ ServiceError::Refused(Refusal::TokenOutdated)) => {
                    return Err(self.why_ended(&user, &wanted.session).await?.unwrap_or(outdated));
                }
                Err(error) => return Err(error),
            }
        }
        Err(ServiceError::Overloaded)
    }

    /// Gives a name to an identity that is new here, if it may get in. Returns the ticket of which that took a use.
    async fn admit_identity(
        &self,
        identity: &VouchedIdentity,
        wanted: &WantedSession,
    ) -> Result<Option<NeededTicket>, ServiceError> {
        let policy = if wanted.is_admitted { SignUpBy::Open } else { self.sign_up_by() };
        let ticket = match (policy, wanted.ticket) {
            // The client enters the room afterwards, and a link that is over must not keep it from its account.
            (SignUpBy::Open, Some(SignUpCode::Link(_))) => None,
            (SignUpBy::Invited | SignUpBy::Closed, None) => {
                return Err(ServiceError::SignUpClosed(NOT_ADMITTED));
            }
            (_, ticket) => ticket,
        };
        let user = self.free_name(identity, None).await?;
        let needed = self.needed_ticket(policy, &user, ticket).await?;
        self.admit(&user, needed).await?;
        let op = Op::NameIdentity { identity: identity.id, user, instead_of: None, tokens_until_ms: None };
        self.0.cluster.propose(self.0.cluster.slots().of_identity(&identity.id), op).await??;
        Ok(needed)
    }

    /// The first account of an identity, which is created if there is none. It may be deleted.
    pub(in crate::service) async fn account_of(
        &self,
        identity: &VouchedIdentity,
    ) -> Result<UserId, ServiceError> {
        for _ in 0..TRIES {
            let Some(user) = self.identity_name(&identity.id).await? else {
                self.name_identity(identity, None, None).await?;
                continue;
            };
            match self.sign_up_identity(identity, &user).await {
                Err(ServiceError::Refused(Refusal::UserExists)) => {
                    self.name_identity(identity, Some(user), None).await?;
                }
                other => return other.map(|()| user),
            }
        }
        Err(ServiceError::Overloaded)
    }

    /// Says whose messages an import brings: those of somebody who has an account. It opens no way into the account,
    /// which still belongs to nobody or to another identity.
    pub(in crate::service) async fn assign(
        &self,
        identity: &IdentityId,
        user: UserId,
    ) -> Result<UserId, ServiceError> {
        let instead_of = self.identity_row(identity).await?.map(|row| row.user);
        let shard = self.0.cluster.slots().of_identity(identity);
        let op =
            Op::NameIdentity { identity: *identity, user: user.clone(), instead_of, tokens_until_ms: None };
        self.0.cluster.propose(shard, op).await??;
        Ok(user)
    }

    /// The name of the first account of an identity. An import stays with it when its user has deleted it and come back.
    pub(in crate::service) async fn identity_name(
        &self,
        identity: &IdentityId,
    ) -> Result<Option<UserId>, ServiceError> {
        let row = self.identity_row(identity).await?;
        Ok(row.map(|row| row.former.map_or(row.user, |former| former.first)))
    }

    /// The user name of an identity, if it has one.
    pub(in crate::service) async fn identity_row(
        &self,
        identity: &IdentityId,
    ) -> Result<Option<IdentityRow>, ServiceError> {
        let shard = self.0.cluster.slots().of_identity(identity);
        Ok(self.0.cluster.reader(shard).await?.identity(identity).await?)
    }

    /// Gives an identity the first free name, unless another login did so first. `tokens_until_ms`: `taken` is its own
    /// deleted account, and tokens up to this time were for that.
    pub(in crate::service) async fn name_identity(
        &self,
        identity: &VouchedIdentity,
        taken: Option<UserId>,
        tokens_until_ms: Option<u64>,
    ) -> Result<(), ServiceError> {
        let user = self.free_name(identity, taken.as_ref()).await?;
        let op = Op::NameIdentity { identity: identity.id, user, instead_of: taken, tokens_until_ms };
        self.0.cluster.propose(self.0.cluster.slots().of_identity(&identity.id), op).await??;
        Ok(())
    }

    async fn free_name(
        &self,
        identity: &VouchedIdentity,
        taken: Option<&UserId>,
    ) -> Result<UserId, ServiceError> {
        let readers = self.readers();
        for user in identity_names::names(identity.user_name.as_deref(), &identity.id, rand::random()) {
            // Who is named in the settings becomes an admin with the account, so nobody gets such a name by chance.
            let is_free = taken != Some(&user)
                && !self.0.options.admins.contains(&user)
                && readers.of_user(&user).await?.user(&user).await?.is_none();
            if is_free {
                return Ok(user);
            }
        }
        Err(Refusal::UserExists.into())
    }

    async fn sign_up_identity(&self, identity: &VouchedIdentity, user: &UserId) -> Result<(), ServiceError> {
        let display_name = identity.display_name.clone().unwrap_or_else(|| user.as_str().to_owned());
        let names = self.search_names(&display_name);
        self.change_user(user, AccountOp::SignUpIdentity { display_name, names, identity: identity.id }).await
    }
}

/// Whether a token of this time was for an account that the identity had before.
fn is_for_former(name: &IdentityRow, issued_ms: u64) -> bool {
    name.former.as_ref().is_some_and(|former| issued_ms <= former.tokens_until_ms)
}

/// Whether a session takes a token of this time without a command. An older one may be from before the device was
/// logged out, and a session whose issuer dates back must know the newest.
fn takes(session: &SessionRow, issued_ms: u64) -> bool {
    issued_ms >= session.created_ms && session.late.is_none_or(|late| issued_ms <= late.newest_issued_ms)
}

impl ShardReaders {
    /// Whether the user of an account has logged in at an issuer. Where that was before format 8, only a session without
    /// a password tells it: an imported account has had none.
    pub(in crate::service) async fn logs_in_elsewhere(
        &self,
        user: &UserId,
        row: &UserRow,
    ) -> Result<bool, ServiceError> {
        let needs_issuer = row.password_hash == NO_PASSWORD && row.bot_owner().is_none();
        if needs_issuer && !row.sessions.is_empty() {
            return Ok(true);
        }
        let link = self.of_user(user).await?.account_identity(user).await?;
        Ok(link
            .is_some_and(|link| link.newest_issued_ms.is_some() || (needs_issuer && !link.ended.is_empty())))
    }
}
