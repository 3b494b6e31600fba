//! The caller's own messages, for the export of `node/src/http/export.rs`.

use madang_protocol::messages::Event;
use madang_protocol::{ApiError, Operation};
use madang_service::service::OwnMessagePage;
use madang_service::service::caller::Caller;

use super::dispatch::Operations;
use super::{errors, responses};

impl Operations {
    /// A page of the caller's messages in all rooms where the caller is or was, and where the next page begins.
    pub(crate) async fn own_messages(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(Vec<Event>, Option<String>), ApiError> {
        let page = self.service.own_messages(caller, limit, next).await;
        let OwnMessagePage { messages, next } =
            page.map_err(|error| errors::api_error(Operation::History, &error))?;
        Ok((messages.iter().map(|message| responses::event(message)).collect(), next))
    }
}
