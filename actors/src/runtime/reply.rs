//! The reply to a request. A caller always gets one: a reply that is dropped without a response, for example
//! with the mailbox of a failed actor, sends [`ActorError::Restarted`].

use tokio::sync::oneshot;

use crate::runtime::error::ActorError;

/// Where the one response to a request goes.
#[derive(Debug)]
pub(crate) struct ReplyTo<T>(Option<oneshot::Sender<Result<T, ActorError>>>);

impl<T> ReplyTo<T> {
    /// Creates both ends.
    pub(crate) fn new() -> (Self, oneshot::Receiver<Result<T, ActorError>>) {
        let (sender, receiver) = oneshot::channel();
        (Self(Some(sender)), receiver)
    }

    /// Whether the caller has given up.
    pub(crate) fn is_abandoned(&self) -> bool {
        self.0.as_ref().is_none_or(oneshot::Sender::is_closed)
    }

    /// Sends the response. It is dropped if the caller has given up.
    pub(crate) fn send(mut self, result: Result<T, ActorError>) {
        if let Some(sender) = self.0.take() {
            let _ = sender.send(result);
        }
    }
}

impl<T> Drop for ReplyTo<T> {
    fn drop(&mut self) {
        if let Some(sender) = self.0.take() {
            let _ = sender.send(Err(ActorError::Restarted));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_response_that_is_dropped_says_so() {
        let (response, mut receiver) = ReplyTo::<u8>::new();
        drop(response);
        assert!(matches!(receiver.try_recv(), Ok(Err(ActorError::Restarted))));
        let (response, mut receiver) = ReplyTo::new();
        response.send(Ok(7));
        assert!(matches!(receiver.try_recv(), Ok(Ok(7))));
    }
}
