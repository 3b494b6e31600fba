//! Bots: accounts without a password, which a user owns and gives tokens. A server key owns them for the product, as
//! [`UserId::of_server`].

use madang_model::Since;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{AccountChange, BotScope, BotScopes, ServerAct, SuspendedRow};
use madang_protocol::accounts::{Empty, Profile, SessionInfo};
use madang_protocol::bots::{
    BotToken, BotTokens, Bots, CreateBot, CreateBotToken, NewBotToken, OfBot, RevokeBotToken, Scope,
};
use madang_protocol::fields::{DeviceName, DisplayName};
use madang_rules::account::revocation::{is_made_by, marked};
use madang_rules::command::{AccountOp, BotOp, GuardOp, Refusal, ServerAccountOp};
use sha2::{Digest, Sha256};

use super::sessions::WRONG_TOKEN;
use crate::auth::SessionToken;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id, responses};
use crate::validity;

/// Bots of the product at most.
const PRODUCT_BOTS_MAX: u16 = 100;

/// The scopes of bots, as rows store them and as clients name them.
const SCOPES: [(BotScope, Scope); 3] =
    [(BotScope::Read, Scope::Read), (BotScope::Send, Scope::Send), (BotScope::Rooms, Scope::Rooms)];

impl Service {
    /// Creates a bot of the caller. A repeat changes nothing.
    pub async fn create_bot(&self, caller: &Caller, request: CreateBot) -> Result<Profile, ServiceError> {
        let CreateBot { bot, display_name } = request;
        // The settings make whoever has such a name an admin.
        if self.0.options.admins.contains(&bot) {
            return Err(Refusal::UserExists.into());
        }
        let bots_max = if caller.is_server() { PRODUCT_BOTS_MAX } else { self.0.options.bots_per_user_max };
        let list = AccountOp::Bot(BotOp::List { bot: bot.clone(), bots_max });
        match self.change_user(&caller.user, list.clone()).await {
            Err(ServiceError::Refused(Refusal::TooMany { .. })) if self.forget_strays(caller).await? => {
                self.change_user(&caller.user, list.clone()).await?;
            }
            listed => listed?,
        }
        let display_name = display_name.map_or_else(|| bot.as_str().to_owned(), DisplayName::into_string);
        let names = self.search_names(&display_name);
        let create = BotOp::Create { owner: caller.user.clone(), display_name, names };
        let created = self.change_user(&bot, AccountOp::Bot(create)).await;
        if let Err(ServiceError::Refused(_)) = created {
            self.unlist(caller, &bot).await?;
        }
        created?;
        // Without an account it was a stray: a request at the same time may have given its place away.
        let listed = self.change_user(&caller.user, list).await;
        if let Err(ServiceError::Refused(_)) = listed {
            self.change_user(&bot, AccountOp::Delete { checked: None, by: None }).await?;
        }
        listed?;
        self.audit_bot(caller, &bot, ServerAct::UserCreated).await?;
        Ok(responses::profile(self.readers().profile(&bot).await?))
    }

    /// The caller's bots, oldest first.
    pub async fn bots(&self, caller: &Caller, _: Empty) -> Result<Bots, ServiceError> {
        let readers = self.readers();
        let listed = readers.of_user(&caller.user).await?.bots(&caller.user).await?;
        let bots = readers.profiles(listed).await?.into_iter().filter_map(|(_, profile)| profile);
        // One that is being created or deleted is on the list too.
        let own = bots.filter(|profile| profile.bot_owner.as_ref() == Some(&caller.user));
        Ok(Bots { bots: own.map(responses::profile).collect() })
    }

    /// Deletes a bot of the caller, as if it deleted its account.
    pub async fn delete_bot(&self, caller: &Caller, request: OfBot) -> Result<(), ServiceError> {
        let bot = &request.bot;
        self.check_owns(caller, bot).await?;
        self.audit_bot(caller, bot, ServerAct::UserDeleted).await?;
        self.change_user(bot, AccountOp::Delete { checked: None, by: None }).await?;
        self.end_webhook_of_deleted(bot).await;
        self.announce(&caller.user, AccountChange::BotDeleted, &caller.user).await;
        self.unlist(caller, bot).await
    }

    /// Gives a bot of the caller a token.
    pub async fn create_bot_token(
        &self,
        caller: &Caller,
        request: CreateBotToken,
    ) -> Result<NewBotToken, ServiceError> {
        let CreateBotToken { bot, scopes, name, secret } = request;
        let named = SCOPES.map(|(_, named)| u8::from(scopes.contains(&named)));
        let name = name.map_or_else(String::new, DeviceName::into_string);
        let scopes = SCOPES
            .into_iter()
            .filter_map(|(stored, named)| scopes.contains(&named).then_some(stored))
            .collect();
        self.check_owns(caller, &bot).await?;
        let seed = secret.map(|secret| {
            let request = Sha256::new().chain_update("madang bot token 1").chain_update(caller.session.0);
            request.chain_update(named).chain_update(Sha256::digest(&name)).chain_update(secret.expose())
        });
        if let Some(known) = self.oldest_token_from(&bot, seed.as_ref()).await? {
            return Ok(known);
        }
        self.audit_bot(caller, &bot, ServerAct::TokenMade).await?;
        let session = SessionId(marked(fresh_id(self.now_ms()), &caller.session));
        let token = match &seed {
            Some(seed) => derived_token(&bot, session, seed),
            None => SessionToken::new(bot.clone(), session),
        };
        let (token_hash, tokens_max) = (token.hash(), self.0.options.tokens_per_bot_max);
        let add = BotOp::AddToken { session, token_hash, name, scopes, tokens_max };
        if let Err(error) = self.change_user(&bot, AccountOp::Bot(add)).await {
            // Many workers at once take all places for a moment.
            let is_full = matches!(error, ServiceError::Refused(Refusal::TooMany { .. }));
            return self.oldest_token_from(&bot, seed.as_ref().filter(|_| is_full)).await?.ok_or(error);
        }
        // A new password that is set just now may not have found it.
        if !self.is_logged_in(caller).await? {
            self.change_user(&bot, AccountOp::CloseSession(session)).await?;
            return Err(ServiceError::Unauthenticated(WRONG_TOKEN));
        }
        // The same request of another worker may have come first.
        if let Some(first) = self.oldest_token_from(&bot, seed.as_ref()).await?
            && first.session != session
        {
            self.change_user(&bot, AccountOp::CloseSession(session)).await?;
            return Ok(first);
        }
        self.announce(&caller.user, AccountChange::BotTokenMade, &caller.user).await;
        Ok(NewBotToken { session, token: token.reveal() })
    }

    async fn oldest_token_from(
        &self,
        bot: &UserId,
        seed: Option<&Sha256>,
    ) -> Result<Option<NewBotToken>, ServiceError> {
        let Some(seed) = seed else { return Ok(None) };
        let reader = validity::current(&self.0.cluster, self.0.cluster.slots().of_user(bot)).await?;
        for session in reader.user(bot).await?.map(|row| row.sessions).unwrap_or_default() {
            let token = derived_token(bot, session, seed);
            if reader.session(bot, &session).await?.is_some_and(|row| token.fits(&row.token_hash)) {
                return Ok(Some(NewBotToken { session, token: token.reveal() }));
            }
        }
        Ok(None)
    }

    /// Whether the caller's session still exists.
    pub(in crate::service) async fn is_logged_in(&self, caller: &Caller) -> Result<bool, ServiceError> {
        let reader = validity::current(&self.0.cluster, self.0.cluster.slots().of_user(&caller.user)).await?;
        Ok(reader.session(&caller.user, &caller.session).await?.is_some())
    }

    /// Sets a new password by `change`, and ends the ways to read that other sessions than `keep` have made: tokens of
    /// bots, and receivers of webhooks. They end before it too, so that a node that stops halfway leaves none behind.
    pub(in crate::service) async fn with_new_password(
        &self,
        user: &UserId,
        keep: Option<SessionId>,
        change: AccountOp,
    ) -> Result<(), ServiceError> {
        self.end_ways_in(user, keep.as_slice()).await?;
        self.change_user(user, change).await?;
        // The password is set: the answer must say so.
        if let Err(error) = self.end_ways_in(user, keep.as_slice()).await {
            tracing::warn!(%error, %user, "a token that was made while the password was changed may stay");
        }
        Ok(())
    }

    async fn end_ways_in(&self, user: &UserId, keep: &[SessionId]) -> Result<(), ServiceError> {
        let revoke = AccountOp::Guard(GuardOp::Revoke { kept: keep.to_vec() });
        self.end_bot_tokens(user, |token| !is_made_by(token.0, keep), revoke).await?;
        self.switch_receivers_off(user, keep).await
    }

    /// Ends some tokens of an owner's bots, and the receivers of webhooks that no other token has made. If a bot's shard is
    /// down, the owner's shard gets `revoke`, which ends the same tokens through its outbox.
    pub(in crate::service) async fn end_bot_tokens(
        &self,
        owner: &UserId,
        ends: impl Fn(&SessionId) -> bool,
        revoke: AccountOp,
    ) -> Result<(), ServiceError> {
        match self.end_bot_tokens_now(owner, ends).await {
            Err(error) if self.0.cluster.supports(Since::Revocations) => {
                tracing::debug!(%error, %owner, "the tokens of a bot end when its shard returns");
                self.change_user(owner, revoke).await
            }
            ended => ended,
        }
    }

    async fn end_bot_tokens_now(
        &self,
        owner: &UserId,
        ends: impl Fn(&SessionId) -> bool,
    ) -> Result<(), ServiceError> {
        for bot in self.bots_of(owner).await? {
            let reader = validity::current(&self.0.cluster, self.0.cluster.slots().of_user(&bot)).await?;
            let tokens = reader.user(&bot).await?.map(|row| row.sessions);
            let (ended, kept): (Vec<_>, Vec<_>) = tokens.into_iter().flatten().partition(&ends);
            // The end of a key leaves the bots of other keys as they are.
            if owner.is_server() && ended.is_empty() {
                continue;
            }
            for token in ended {
                self.change_user(&bot, AccountOp::CloseSession(token)).await?;
            }
            self.switch_receivers_off(&bot, &kept).await?;
        }
        Ok(())
    }

    /// The bots of a user.
    pub(in crate::service) async fn bots_of(&self, user: &UserId) -> Result<Vec<UserId>, ServiceError> {
        let listed = validity::current(&self.0.cluster, self.0.cluster.slots().of_user(user))
            .await?
            .bots(user)
            .await?;
        let (readers, mut bots) = (self.readers(), Vec::new());
        for bot in listed {
            // Any name is on the list for a moment, until it turns out to be somebody else's.
            if readers.of_user(&bot).await?.user(&bot).await?.is_some_and(|row| row.bot_owner() == Some(user))
            {
                bots.push(bot);
            }
        }
        Ok(bots)
    }

    /// The caller's owner, if the caller is a bot.
    pub(in crate::service) async fn owner_of_caller(
        &self,
        caller: &Caller,
    ) -> Result<Option<UserId>, ServiceError> {
        match caller.scopes {
            Some(_) => Ok(self.readers().profile(&caller.user).await?.bot_owner),
            None => Ok(None),
        }
    }

    /// The user whose share of the node the caller uses. A user's bot counts as its owner.
    pub async fn share_holder(&self, caller: &Caller) -> UserId {
        if !caller.is_bot() {
            return caller.user.clone();
        }
        // Boxed, so that this rare path does not enlarge the future of every request.
        Box::pin(self.0.bot_holders.of(&self.0.cluster, &caller.user)).await
    }

    /// The tokens of a bot of the caller, oldest first.
    pub async fn bot_tokens(&self, caller: &Caller, OfBot { bot }: OfBot) -> Result<BotTokens, ServiceError> {
        self.check_owns(caller, &bot).await?;
        let mut tokens = Vec::new();
        for SessionInfo { session, device: name, created_ms, seen_ms, online, .. } in
            self.sessions_of(&bot, None).await?
        {
            if let Some(scopes) = self.session_row(&bot, &session).await?.and_then(|row| row.scopes) {
                let scopes = SCOPES
                    .into_iter()
                    .filter_map(|(stored, named)| scopes.has(stored).then_some(named))
                    .collect();
                tokens.push(BotToken { session, name, scopes, created_ms, seen_ms, online });
            }
        }
        Ok(BotTokens { tokens })
    }

    /// Ends a token of a bot of the caller.
    pub async fn revoke_bot_token(
        &self,
        caller: &Caller,
        request: RevokeBotToken,
    ) -> Result<(), ServiceError> {
        let (bot, token) = (&request.bot, request.session);
        self.check_owns(caller, bot).await?;
        if self.readers().of_user(bot).await?.session(bot, &token).await?.is_none() {
            return Err(ServiceError::NoSession(token));
        }
        self.audit_bot(caller, bot, ServerAct::TokenRevoked).await?;
        self.change_user(bot, AccountOp::CloseSession(token)).await?;
        self.announce(&caller.user, AccountChange::BotTokenRevoked, &caller.user).await;
        Ok(())
    }

    /// Writes to the audit log, if the caller is a server key.
    async fn audit_bot(&self, caller: &Caller, bot: &UserId, act: ServerAct) -> Result<(), ServiceError> {
        if !caller.is_server() {
            return Ok(());
        }
        let key = self.key_name(caller, BotScope::Bots).await?;
        self.change_user(bot, AccountOp::Server(ServerAccountOp::AuditBot { key, act })).await
    }

    /// Refuses a bot while it, or its owner, is suspended. Its tokens work again afterwards.
    pub(in crate::service) async fn check_bot_is_on(&self, bot: &UserId) -> Result<(), ServiceError> {
        let reader = self.0.cluster.reader_now(self.0.cluster.slots().of_user(bot))?;
        let now_ms = self.now_ms();
        let holds = |row: &SuspendedRow| row.until.holds(now_ms);
        match reader.bot_suspensions(bot).await?.into_iter().find(holds) {
            Some(SuspendedRow { until, reason, .. }) => {
                Err(Refusal::Suspended { reason, retry_after_ms: until.remaining_ms(now_ms) }.into())
            }
            None => Ok(()),
        }
    }

    /// The caller of a session whose secret was checked. Errors: it is a bot's, and the bot is suspended.
    pub(in crate::service) async fn caller(
        &self,
        user: UserId,
        session: SessionId,
        scopes: Option<BotScopes>,
    ) -> Result<Caller, ServiceError> {
        if scopes.is_some() {
            self.check_bot_is_on(&user).await?;
        }
        Ok(Caller { user, session, scopes, token_until_ms: None, token_issued_ms: None, key: None })
    }

    /// Refuses whoever does not own the bot, as if there were none.
    async fn check_owns(&self, caller: &Caller, bot: &UserId) -> Result<(), ServiceError> {
        let row = self.readers().of_user(bot).await?.user(bot).await?;
        match row.filter(|row| row.bot_owner() == Some(&caller.user)) {
            Some(_) => Ok(()),
            None => Err(ServiceError::NoUser(bot.clone())),
        }
    }

    async fn unlist(&self, caller: &Caller, bot: &UserId) -> Result<(), ServiceError> {
        self.change_user(&caller.user, AccountOp::Bot(BotOp::Unlist(bot.clone()))).await
    }

    /// Takes names off the caller's list that are no bots of the caller: the node stopped before the account was created,
    /// or before it learned that the name was taken. Returns whether there were any.
    async fn forget_strays(&self, caller: &Caller) -> Result<bool, ServiceError> {
        let readers = self.readers();
        let mut is_shorter = false;
        for bot in readers.of_user(&caller.user).await?.bots(&caller.user).await? {
            let row = readers.of_user(&bot).await?.user(&bot).await?;
            if row.is_none_or(|row| row.bot_owner() != Some(&caller.user)) {
                self.unlist(caller, &bot).await?;
                is_shorter = true;
            }
        }
        Ok(is_shorter)
    }
}

/// It depends on the token's id, which is random, so a revoked token never comes back.
fn derived_token(bot: &UserId, session: SessionId, seed: &Sha256) -> SessionToken {
    SessionToken::with_secret(bot.clone(), session, seed.clone().chain_update(session.0).finalize().into())
}
