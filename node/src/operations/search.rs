//! The handler of the search for messages.

use madang_protocol::Operation;
use madang_protocol::search::{FoundEvent, FoundMessages, HasContent, SearchMessages};
use madang_service::search::SearchedContent;
use madang_service::service::caller::Caller;
use madang_service::service::{MyReactions, SearchFor, SearchResults, ServiceError};

use super::dispatch::Operations;
use super::{page_items, responses};

pub(super) async fn search(
    operations: &Operations,
    caller: &Caller,
    ask: SearchMessages,
) -> Result<FoundMessages, ServiceError> {
    let items = page_items(Operation::Search, ask.limit);
    let SearchMessages { text, room, from, has, after_ms, before_ms, next, .. } = ask;
    let has = has.map(|has| match has {
        HasContent::Image => SearchedContent::Image,
        HasContent::File => SearchedContent::File,
        HasContent::Link => SearchedContent::Link,
    });
    let wanted = SearchFor { words: text, room, from, has, after_ms, before_ms };
    let page = operations.service.search_messages(caller, wanted, items, next.as_deref()).await?;
    let SearchResults { found, next, partial } = page;
    let nobody = MyReactions::new();
    let found = found.into_iter().map(|found| FoundEvent {
        event: responses::event_for(&found.event, &nobody),
        marks: found.marks.into_iter().map(|(from, to)| [from, to]).collect(),
    });
    Ok(FoundMessages { found: found.collect(), next, partial })
}
