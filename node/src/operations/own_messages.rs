//! The caller's own messages, reactions and votes, for the export of `node/src/http/export.rs`. A page may look into many
//! rooms, so it is background work.

use futures_util::FutureExt;
use madang_protocol::messages::Event;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::{ApiError, Operation};
use madang_service::service::caller::Caller;
use madang_service::service::{OwnReactions, OwnVote};
use madang_system::WorkClass;
use serde_json::{Value, json};

use super::dispatch::Operations;
use super::errors;

impl Operations {
    /// A page of the caller's messages in all rooms, and where the next page begins.
    pub(crate) async fn own_messages(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(Vec<Event>, Option<String>), ApiError> {
        let (service, caller, next) = (self.service.clone(), caller.clone(), next.map(str::to_owned));
        let page = async move { service.own_messages(&caller, limit, next.as_deref()).await };
        let page = WorkClass::Background.run(page.boxed()).await;
        page.map_err(|error| errors::api_error(Operation::History, &error))
    }

    /// The same for the caller's reactions.
    pub(crate) async fn own_reactions(
        &self,
        caller: &Caller,
        after: Option<AtMessage>,
    ) -> Result<(Vec<Value>, Option<AtMessage>), ApiError> {
        let (service, caller) = (self.service.clone(), caller.clone());
        let page = async move { service.own_reactions(&caller, after).await };
        let page = WorkClass::Background.run(page.boxed()).await;
        let (reactions, next) = page.map_err(|error| errors::api_error(Operation::History, &error))?;
        let line = |OwnReactions { at, emojis }| json!({ "room": at.room, "seq": at.seq, "emojis": emojis });
        Ok((reactions.into_iter().map(line).collect(), next))
    }

    /// The same for the caller's votes, also the secret ones.
    pub(crate) async fn own_votes(
        &self,
        caller: &Caller,
        after: Option<AtMessage>,
    ) -> Result<(Vec<Value>, Option<AtMessage>), ApiError> {
        let (service, caller) = (self.service.clone(), caller.clone());
        let page = async move { service.own_votes(&caller, after).await };
        let page = WorkClass::Background.run(page.boxed()).await;
        let (votes, next) = page.map_err(|error| errors::api_error(Operation::PollVotes, &error))?;
        let line = |OwnVote { at, question, answers }| json!({ "room": at.room, "seq": at.seq, "question": question, "answers": answers });
        Ok((votes.into_iter().map(line).collect(), next))
    }
}
