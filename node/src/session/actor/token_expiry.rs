//! Tokens that expire, which are those of other issuers: a connection ends with its token, unless the client replaces
//! it.

use std::convert::Infallible;
use std::rc::Rc;
use std::time::Duration;

use madang_actors::session::outbound::Close;
use madang_protocol::accounts::TokenRenewed;
use madang_protocol::fields::Secret;
use madang_protocol::{ApiError, ErrorKind, Response};
use madang_service::service::caller::Caller;
use tokio::sync::oneshot;

use super::SessionShared;

/// A token is watched until this is dropped.
pub(super) type TokenWatch = oneshot::Sender<Infallible>;

impl SessionShared {
    /// Replaces the token with which the client connected.
    pub(super) async fn renew_token(
        self: Rc<Self>,
        caller: Caller,
        token: Secret,
    ) -> Result<Response, ApiError> {
        if caller.is_guest() {
            return Err(ApiError::new(
                ErrorKind::Forbidden,
                "a guest connects again with the code of a newer link",
            ));
        }
        let renewed = self.parts.operations.authenticate(token.expose(), &self.client()).await?;
        if (&renewed.user, renewed.session) != (&caller.user, caller.session) {
            let message = "the token is for another user or device: open another connection with it";
            return Err(ApiError::bad_request(message));
        }
        if let Some(place) = self.place.borrow_mut().as_mut() {
            place.caller = renewed.clone();
        }
        let token_ms = self.token_ms(&renewed);
        self.machine.borrow_mut().on_renewed(renewed);
        Ok(Response::RenewToken(TokenRenewed { token_ms }))
    }

    /// How long the caller's token is still valid; `None`: as long as the session exists.
    pub(super) fn token_ms(&self, caller: &Caller) -> Option<u64> {
        let now_ms = self.parts.operations.service().now_ms();
        caller.token_until_ms.map(|until_ms| until_ms.saturating_sub(now_ms))
    }

    /// Closes the connection when the caller's token expires, unless it is replaced. `None`: it does not expire.
    pub(super) fn watch_token(self: &Rc<Self>, caller: &Caller) -> Option<TokenWatch> {
        caller.token_until_ms?;
        let (watch, ended) = oneshot::channel();
        let (watched, session) = (Rc::downgrade(self), Rc::downgrade(self));
        let left_ms = move || {
            let live = watched.upgrade()?;
            let place = live.place.borrow();
            place.as_ref().and_then(|place| live.token_ms(&place.caller))
        };
        self.link.spawn(async move {
            if expires(left_ms, ended).await
                && let Some(live) = session.upgrade()
            {
                live.link.close(Close::UNAUTHENTICATED);
            }
        });
        Some(watch)
    }
}

/// Waits until no time is left. `false`: the watch ended before.
async fn expires(left_ms: impl Fn() -> Option<u64>, mut ended: oneshot::Receiver<Infallible>) -> bool {
    while let Some(left_ms) = left_ms() {
        if left_ms == 0 {
            return true;
        }
        if tokio::time::timeout(Duration::from_millis(left_ms), &mut ended).await.is_ok() {
            return false;
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::time::Instant;

    use super::*;

    #[tokio::test]
    async fn the_watch_ends_with_the_connection_or_when_the_newest_token_expires() {
        let (watch, ended) = oneshot::channel();
        let began = Instant::now();
        drop(watch);
        assert!(
            !expires(|| Some(3_600_000), ended).await,
            "nobody waits for the token of a closed connection"
        );
        assert!(began.elapsed() < Duration::from_secs(60));

        let (_watch, ended) = oneshot::channel();
        let began = Instant::now();
        // When ten milliseconds are over, there is a new token that has twenty more.
        let left_ms = Cell::new([0, 20, 10].as_slice());
        let next = || left_ms.get().split_last().map(|(next, rest)| (left_ms.set(rest), *next).1);
        assert!(expires(next, ended).await);
        assert!(began.elapsed() >= Duration::from_millis(30));
    }
}
