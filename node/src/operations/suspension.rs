//! The handlers of suspensions.

use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::OfUser;
use madang_protocol::staff::suspension as json;
use madang_service::service::caller::Caller;
use madang_service::service::{PeopleList, ServiceError};

use super::dispatch::Operations;
use super::page_items;
use super::room_settings::{duration, until_ms};

pub(super) async fn suspend(
    operations: &Operations,
    caller: &Caller,
    ask: json::Suspend,
) -> Result<Empty, ServiceError> {
    let reason = ask.reason.map_or_else(String::new, |reason| reason.into_string());
    operations.service.suspend(caller, ask.user, duration(ask.for_ms), reason).await?;
    Ok(Empty {})
}

pub(super) async fn restore(
    operations: &Operations,
    caller: &Caller,
    ask: OfUser,
) -> Result<Empty, ServiceError> {
    operations.service.restore(caller, ask.user).await?;
    Ok(Empty {})
}

pub(super) async fn suspensions(
    operations: &Operations,
    caller: &Caller,
    ask: json::SuspensionsPage,
) -> Result<json::Suspensions, ServiceError> {
    let limit = page_items(Operation::Suspensions, ask.limit);
    let PeopleList { items, next, .. } =
        operations.service.suspensions(caller, limit, ask.next.as_deref()).await?;
    let suspensions = items.into_iter().map(|view| json::Suspension {
        user: view.user,
        by: view.row.by,
        at_ms: view.row.at_ms,
        until_ms: until_ms(view.row.until),
        reason: view.row.reason,
    });
    Ok(json::Suspensions { suspensions: suspensions.collect(), next })
}
