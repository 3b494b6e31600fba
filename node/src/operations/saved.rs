//! The handlers of saved messages.

use madang_model::row::SavedEntry;
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::messages::saved::{
    MessageSaved, SavedContent, SavedMessage, SavedMessages, SavedMessagesPage,
};
use madang_rules::event::RoomEvent;
use madang_service::service::caller::Caller;
use madang_service::service::{SavedDetail, ServiceError};

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn save(
    operations: &Operations,
    caller: &Caller,
    ask: AtMessage,
) -> Result<MessageSaved, ServiceError> {
    let dropped = operations.service.save_message(caller, ask.room, ask.seq).await?;
    Ok(MessageSaved { dropped: dropped.map(|entry| saved_message(entry, None)) })
}

pub(super) async fn unsave(
    operations: &Operations,
    caller: &Caller,
    ask: AtMessage,
) -> Result<Empty, ServiceError> {
    operations.service.unsave_message(caller, ask.room, ask.seq).await.map(|()| Empty {})
}

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: SavedMessagesPage,
) -> Result<SavedMessages, ServiceError> {
    let detail = match ask.with {
        Some(SavedContent::References) => SavedDetail::References,
        Some(SavedContent::Messages) | None => SavedDetail::Messages,
    };
    let limit = match (detail, ask.limit) {
        (SavedDetail::References, None) => usize::MAX,
        (_, limit) => page_items(Operation::SavedMessages, limit),
    };
    let page = operations.service.saved_messages(caller, detail, limit, ask.next.as_deref()).await?;
    let saved = page.entries.into_iter().map(|(entry, message)| saved_message(entry, message.as_deref()));
    Ok(SavedMessages {
        saved: saved.collect(),
        next: page.next,
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    })
}

fn saved_message(entry: SavedEntry, message: Option<&RoomEvent>) -> SavedMessage {
    let SavedEntry { number: _, room, seq, at_ms } = entry;
    SavedMessage { room, seq, at_ms, message: message.map(|message| Box::new(responses::event(message))) }
}
