//! The handlers of `send`, `server_send` and `forward`. Messages of one session to one room keep their order.

use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::ready;
use madang_protocol::messages::Send;
use madang_protocol::messages::annotations::{AtMessage, Forward};
use madang_protocol::server::ServerSend;
use madang_protocol::{Operation, Response};
use madang_service::service::ServiceError;
use madang_service::service::caller::Caller;

use super::dispatch::{Operations, ResponseFuture};
use super::errors;
use crate::content_filter::shown_text::ShownText;

/// Checks a message with the content filter and sends it. Without a webhook the message is queued before this
/// returns. With one, it waits for the webhook's verdict and for the session's earlier messages to the room.
/// A retry of a message that is in the log gets the first response again, even if the filter refuses the text
/// now.
pub(super) fn send(operations: &Operations, caller: Caller, send: Send) -> ResponseFuture {
    let looked = operations.filter.check_rules(&ShownText::from(&send));
    if looked.is_ok() && !operations.filter.has_webhook() {
        return begin(operations, &caller, send);
    }
    let mut place = operations.filter.reserve_turn(caller.session, send.room);
    let operations = operations.clone();
    async move {
        let verdict = match looked {
            Ok(()) => operations.filter.ask_webhook(&caller.user, &ShownText::from(&send)).await,
            Err(error) => Err(error),
        };
        place.first().await;
        if let Err(error) = verdict
            && !operations.service.was_sent(&caller, send.room, &send.cid).await.unwrap_or(false)
        {
            return Err(error);
        }
        // If the message is in the log, the room repeats the first response, or refuses a `cid` that was used
        // for another message.
        let response = begin(&operations, &caller, send);
        drop(place);
        response.await
    }
    .boxed()
}

/// The same for a product's server. The service reads the sender before it queues the message, so the key's next message
/// to the room waits until this one is answered.
pub(super) fn server_send(operations: &Operations, caller: Caller, request: ServerSend) -> ResponseFuture {
    let mut place = operations.filter.reserve_turn(caller.session, request.room);
    let Operations { service, filter, limits, .. } = operations.clone();
    async move {
        let (user, send) = request.into_parts();
        let verdict = filter.check(user.as_ref().unwrap_or(&caller.user), &ShownText::from(&send)).await;
        place.first().await;
        if let Err(error) = verdict
            && !service.server_was_sent(&caller, send.room, user.clone(), &send.cid).await.unwrap_or(false)
        {
            return Err(error);
        }
        let sent = service.server_send(&caller, user, send).await;
        drop(place);
        sent.map(Response::ServerSend)
            .map_err(|error| errors::of_message(Operation::ServerSend, &error, &limits))
    }
    .boxed()
}

/// Checks a message of another room with the content filter like a new one, and forwards it.
pub(super) fn forward(operations: &Operations, caller: Caller, request: Forward) -> ResponseFuture {
    let limits = Arc::clone(&operations.limits);
    let fail = move |error: ServiceError| errors::of_message(Operation::Forward, &error, &limits);
    let mut place =
        operations.filter.has_webhook().then(|| operations.filter.reserve_turn(caller.session, request.room));
    let Operations { service, filter, .. } = operations.clone();
    async move {
        let from = AtMessage { room: request.from_room, seq: request.from_seq };
        let quote = async {
            let mut quote = service.quote(&caller, from).await.map_err(&fail)?;
            filter
                .check(&caller.user, &ShownText::said_again(request.room, quote.text(), quote.content()))
                .await?;
            let rooms = (request.from_room, request.room);
            service.take_file_along(&caller, rooms, &request.cid, &mut quote).await.map_err(&fail)?;
            Ok(quote)
        };
        let quote = quote.await;
        if let Some(place) = &mut place {
            place.first().await;
        }
        let quote = match quote {
            Ok(quote) => quote,
            // The source may have been deleted since the first attempt: a retry gets the first response again.
            Err(error) => {
                let before = service.forwarded(&caller, request.room, &request.cid).await.map_err(&fail)?;
                return before.map(Response::Forward).ok_or(error);
            }
        };
        let sending = service.forward(&caller, request.room, request.cid, quote, request.after);
        drop(place);
        sending.sent().await.map(Response::Forward).map_err(&fail)
    }
    .boxed()
}

/// Queues a message for its room before this returns.
fn begin(operations: &Operations, caller: &Caller, send: Send) -> ResponseFuture {
    let limits = Arc::clone(&operations.limits);
    let fail = move |error: ServiceError| errors::of_message(Operation::Send, &error, &limits);
    match operations.service.send(caller, send) {
        Ok(sending) => sending.sent().map(move |sent| sent.map(Response::Send).map_err(fail)).boxed(),
        Err(error) => ready(Err(fail(error))).boxed(),
    }
}
