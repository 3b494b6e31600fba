//! Finds out whose token a request has, and as whom it runs.

use std::time::Instant;

use madang_model::id::LinkCode;
use madang_protocol::operation::{BotAccess, KeyRule};
use madang_protocol::{ApiError, Operation, Request, Response};
use madang_service::service::ServiceError;
use madang_service::service::caller::Caller;

use super::Operations;
use super::access::{acting_caller, at_address, check_access, check_source};
use super::errors;
use crate::dispatch::ClientCaller;
use crate::identity::DeviceTokens;

impl Operations {
    /// The caller to whom a token belongs, for a connection that hears events. A bot's token needs the scope for it.
    pub async fn authenticate(&self, token: &str, client: &ClientCaller) -> Result<Caller, ApiError> {
        let caller = self.authenticate_for(token, Operation::Connect.bots()).await?;
        check_source(at_address(caller, client.remote), client.source)
    }

    /// The caller of a request that changes something. Errors: also if this node cannot tell whether the session has ended.
    pub async fn authenticate_command(&self, token: &str, needed: &[BotAccess]) -> Result<Caller, ApiError> {
        let caller = self.identify_for_command(token, needed).await?;
        self.check_demand(&caller).await.map(|()| caller)
    }

    pub(super) async fn identify_for_command(
        &self,
        token: &str,
        needed: &[BotAccess],
    ) -> Result<Caller, ApiError> {
        let began = Instant::now();
        let caller = self.identify(token, needed).await?;
        let checked = self.service.check_before_command(&caller, began).await;
        checked.map(|()| caller).map_err(|error| errors::api_error(Operation::Connect, &error))
    }

    /// The caller as whom an HTTP request runs, after its token was checked for [`Self::ANY_TOKEN`]. Errors: the token may not
    /// do this.
    pub async fn acting(
        &self,
        (caller, client): (&Caller, &ClientCaller),
        needed: &[BotAccess],
        rule: KeyRule,
    ) -> Result<Caller, ApiError> {
        let caller = at_address(check_source(caller.clone(), client.source)?, client.remote);
        acting_caller(&self.service, (&caller, client.as_user.clone()), (needed, rule)).await
    }

    /// The caller whose data is exported: the token's own user, or the one whom a server key names.
    pub(crate) async fn exported(&self, token: &str, client: &ClientCaller) -> Result<Caller, ApiError> {
        let Some(user) = client.as_user.clone() else {
            return self.authenticate_for(token, Operation::Sessions.bots()).await;
        };
        let key = self.authenticate_for(token, &[BotAccess::OnlyKeys, BotAccess::KeyAccounts]).await?;
        let exported = self.service.export_with_key(&check_source(key, client.source)?, user).await;
        exported.map_err(|error| errors::api_error(Operation::Account, &error))
    }

    /// Reads a part of an export for a server key, which cannot run most of these operations by itself.
    pub(crate) async fn read_exported(
        &self,
        token: &str,
        client: &ClientCaller,
        request: Request,
    ) -> Result<Response, ApiError> {
        let caller = self.exported(token, client).await?;
        self.paces.check(&caller, &request)?;
        self.begin_allowed(caller, request).await
    }

    /// The error for a request on an open connection whose session has no lease.
    pub fn session_unconfirmed(operation: Operation) -> ApiError {
        errors::api_error(operation, &ServiceError::session_unconfirmed())
    }

    /// The caller of a request that reads. Errors: a bot's token lacks a scope for it, or an account the second
    /// factor that the server demands.
    pub async fn authenticate_for(&self, token: &str, needed: &[BotAccess]) -> Result<Caller, ApiError> {
        let caller = self.identify(token, needed).await?;
        self.check_demand(&caller).await.map(|()| caller)
    }

    pub(super) async fn check_demand(&self, caller: &Caller) -> Result<(), ApiError> {
        if self.service.is_known_to_meet_demand(caller) {
            return Ok(());
        }
        // Boxed, so that this rare path does not enlarge the future of every request.
        let service = &self.service;
        let checked = Box::pin(service.read_across_splits(|| service.check_demand(caller))).await;
        checked.map_err(|error| errors::api_error(Operation::Connect, &error))
    }

    /// Whose token it is, whether or not the account meets a demand for a second factor.
    pub(super) async fn identify(&self, token: &str, needed: &[BotAccess]) -> Result<Caller, ApiError> {
        let caller = match (&self.issuers.tokens, LinkCode::parse(token)) {
            (_, Ok(code)) => Box::pin(self.service.authenticate_guest(&code)).await,
            (Some(tokens), _) if DeviceTokens::takes(token) => {
                let checked = tokens.check(token, self.service.now_ms()).await;
                self.service.authenticate_device(&checked.map_err(errors::of_issuer)?).await
            }
            _ => self.service.authenticate(token).await,
        };
        let caller = caller.map_err(|error| errors::api_error(Operation::Connect, &error))?;
        check_access(&caller, needed).map(|()| caller)
    }
}
