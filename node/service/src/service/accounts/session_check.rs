//! Whether a session has ended, on a node whose rows may be behind.
//!
//! Rows count while their shard has a [lease](madang_actors::session::lease), or after a read barrier. A node that has
//! neither takes no command. It still shows what it has, if none of that is newer than the lease.

use std::time::{Duration, Instant};

use madang_actors::session::lease::SessionLeases;
use madang_cluster::Freshness;
use madang_model::id::{SessionId, UserId};
use madang_model::row::SessionRow;
use madang_rules::command::{AccountLinkOp, AccountOp, SecondFactorOp, ServerAccountOp};

use super::sessions::WRONG_TOKEN;
use crate::auth::SessionToken;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};
use crate::validity;

/// So long a check by another node counts.
const REMOTE_CHECK_COUNTS: Duration = Duration::from_millis(500);

/// Whether a command may end sessions of its user.
pub(in crate::service) fn ends_sessions(op: &AccountOp) -> bool {
    matches!(
        op.bare(),
        AccountOp::CloseSession(_)
            | AccountOp::WipeSession(_)
            | AccountOp::EndSession { .. }
            | AccountOp::SetPassword { .. }
            | AccountOp::GivePassword { .. }
            | AccountOp::Link(AccountLinkOp::UseReset { .. } | AccountLinkOp::SetIdentity { .. })
            | AccountOp::Delete { .. }
            | AccountOp::Erase { .. }
            | AccountOp::SecondFactor(SecondFactorOp::Confirm { .. })
            | AccountOp::Server(
                ServerAccountOp::RevokeKey { .. }
                    | ServerAccountOp::DeleteUser { .. }
                    | ServerAccountOp::EraseUser { .. }
            )
    )
}

impl ServiceError {
    /// This node has no lease for the caller's session.
    pub fn session_unconfirmed() -> Self {
        let why = "this node cannot reach the shard of your account, so it cannot tell whether you are still logged in: \
                   try again, or use another node";
        Self::Unavailable(why.to_owned())
    }
}

impl Service {
    /// For how long this node believes in the sessions of open connections.
    pub fn session_leases(&self) -> &SessionLeases {
        self.0.session_ends.leases()
    }

    /// Whether this node's rows of the user's sessions are new enough for all that it can show.
    pub fn may_show(&self, user: &UserId) -> bool {
        let leases = self.session_leases();
        leases.holds(user) || leases.end(user).is_some_and(|end| self.0.cluster.heard_at() <= Some(end))
    }

    /// What is stored of a session, new enough to let it read. Usually takes one local read. Errors: also if it is a server
    /// key that waits after a restore.
    pub(in crate::service) async fn session_row(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ServiceError> {
        let row = self.readable_session_row(user, session).await?;
        if user.is_server()
            && let Some(key) = &row
        {
            validity::check_confirmed(&self.0.cluster, key.created_ms)?;
        }
        Ok(row)
    }

    async fn readable_session_row(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ServiceError> {
        if !self.session_leases().holds(user) {
            if !self.may_show(user) {
                return self.current_session_row(user, session).await;
            }
            *self.0.unleased_check_at.lock() = Some(Instant::now());
        }
        self.known_session_row(user, session).await
    }

    /// The same for a download. A gateway remembers the sessions of the users who are connected to it.
    pub(in crate::service) async fn session_row_for_download(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ServiceError> {
        let stamped = self.0.cache.as_ref().and_then(|cache| Some((cache, cache.validity.user_stamp(user)?)));
        let Some((cache, stamp)) = stamped else { return self.session_row(user, session).await };
        let key = (user.clone(), *session);
        if let Some(row) = cache.sessions.get(&key, stamp) {
            return Ok(Some(row));
        }
        let row = self.current_session_row(user, session).await?;
        if let Some(row) = &row {
            cache.sessions.keep(key, stamp, row.clone());
        }
        Ok(row)
    }

    /// The caller of a download, if the token is that of a person who is connected to this gateway and may read. `None`:
    /// it needs the usual checks.
    pub async fn connected_person(&self, token: &str) -> Option<Caller> {
        let (cache, token) = (self.0.cache.as_ref()?, SessionToken::parse(token).ok()?);
        cache.validity.user_stamp(&token.user)?;
        let row = self.session_row_for_download(&token.user, &token.session).await.ok()??;
        if row.scopes.is_some() || !token.fits(&row.token_hash) {
            return None;
        }
        self.check_expiry(&token.user, token.session, &row).await.ok()?;
        let caller = self.caller(token.user, token.session, None).await.ok()?;
        self.is_known_to_meet_demand(&caller).then_some(caller)
    }

    /// Refuses a command if the caller's session, authenticated since `began`, may have ended.
    pub async fn check_before_command(&self, caller: &Caller, began: Instant) -> Result<(), ServiceError> {
        if caller.is_guest() || self.was_just_checked_elsewhere(caller, began) {
            return Ok(());
        }
        let row = match self.session_leases().holds(&caller.user) {
            true => self.known_session_row(&caller.user, &caller.session).await?,
            false => self.current_session_row(&caller.user, &caller.session).await?,
        };
        self.check_row(caller, row).await
    }

    /// Refuses what was read since `began` if the caller's session may have ended before that was written.
    pub async fn check_after_read(&self, caller: &Caller, began: Instant) -> Result<(), ServiceError> {
        if caller.is_guest() || self.was_just_checked_elsewhere(caller, began) {
            return Ok(());
        }
        self.check_row(caller, self.session_row(&caller.user, &caller.session).await?).await
    }

    /// Other nodes answer only with current rows. But this node may have asked its own old ones, and have heard only then that
    /// the shard was split or moved.
    fn was_just_checked_elsewhere(&self, caller: &Caller, began: Instant) -> bool {
        began.elapsed() < REMOTE_CHECK_COUNTS
            && !self.0.cluster.votes(self.0.cluster.slots().of_user(&caller.user))
            && *self.0.unleased_check_at.lock() < Some(began)
    }

    async fn check_row(&self, caller: &Caller, row: Option<SessionRow>) -> Result<(), ServiceError> {
        let scopes = row.ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))?.scopes;
        self.caller(caller.user.clone(), caller.session, scopes).await.map(drop)
    }

    async fn known_session_row(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ServiceError> {
        match self.0.cluster.reader_now(self.0.cluster.slots().of_user(user))?.session(user, session).await? {
            // The session may be so new that only its shard's leader has it.
            None => self.current_session_row(user, session).await,
            known => Ok(known),
        }
    }

    pub(super) async fn current_session_row(
        &self,
        user: &UserId,
        session: &SessionId,
    ) -> Result<Option<SessionRow>, ServiceError> {
        let reader = self.0.cluster.reader_of_user(user).await?;
        match reader.freshness() {
            Freshness::Current => Ok(reader.session(user, session).await?),
            Freshness::Stale => Err(ServiceError::session_unconfirmed()),
        }
    }
}
