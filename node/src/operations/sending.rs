//! The handlers of `send`, `server_send` and `forward`. Messages of one session to one room keep their order.

use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::ready;
use madang_protocol::messages::Send;
use madang_protocol::messages::annotations::Forward;
use madang_protocol::server::ServerSend;
use madang_protocol::{Operation, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{MessageAt, ServiceError};

use super::dispatch::{Operations, ResponseFuture};
use super::message_content::new_message;
use super::{errors, responses};
use crate::content_filter::shown_text::ShownText;

/// Checks a message with the content filter and sends it. Without a webhook the message is queued before this
/// returns. With one, it waits for the webhook's verdict and for the session's earlier messages to the room.
/// A retry of a message that is in the log gets the first answer again, even if the filter refuses the text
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
        // If the message is in the log, the room repeats the first answer, or refuses a `cid` that was used
        // for another message.
        let answer = begin(&operations, &caller, send);
        drop(place);
        answer.await
    }
    .boxed()
}

/// The same for a product's server. The service reads the sender before it queues the message, so the key's next message
/// to the room waits until this one is answered.
pub(super) fn server_send(operations: &Operations, caller: Caller, ask: ServerSend) -> ResponseFuture {
    let mut place = operations.filter.reserve_turn(caller.session, ask.room);
    let Operations { service, filter, limits, .. } = operations.clone();
    async move {
        let (user, send) = ask.into_parts();
        let verdict = filter.check(user.as_ref().unwrap_or(&caller.user), &ShownText::from(&send)).await;
        place.first().await;
        if let Err(error) = verdict
            && !service.server_was_sent(&caller, send.room, user.clone(), &send.cid).await.unwrap_or(false)
        {
            return Err(error);
        }
        let room = send.room;
        let sent = service.server_send(&caller, room, user, new_message(send)).await;
        drop(place);
        let sent = sent.map_err(|error| errors::of_message(Operation::ServerSend, &error, &limits))?;
        Ok(Response::ServerSend(responses::sent(sent)))
    }
    .boxed()
}

/// Checks a message of another room with the content filter like a new one, and forwards it.
pub(super) fn forward(operations: &Operations, caller: Caller, ask: Forward) -> ResponseFuture {
    let limits = Arc::clone(&operations.limits);
    let fail = move |error: ServiceError| errors::of_message(Operation::Forward, &error, &limits);
    let mut place =
        operations.filter.has_webhook().then(|| operations.filter.reserve_turn(caller.session, ask.room));
    let Operations { service, filter, .. } = operations.clone();
    async move {
        let from = MessageAt { room: ask.from_room, seq: ask.from_seq };
        let quote = async {
            let mut quote = service.quote(&caller, from).await.map_err(&fail)?;
            filter
                .check(&caller.user, &ShownText::said_again(ask.room, quote.text(), quote.content()))
                .await?;
            let rooms = (ask.from_room, ask.room);
            service.take_file_along(&caller, rooms, &ask.cid, &mut quote).await.map_err(&fail)?;
            Ok(quote)
        };
        let quote = quote.await;
        if let Some(place) = &mut place {
            place.first().await;
        }
        let quote = match quote {
            Ok(quote) => quote,
            // The source may have been deleted since the first attempt: a retry gets the first answer again.
            Err(error) => {
                let before = service.forwarded(&caller, ask.room, &ask.cid).await.map_err(&fail)?;
                return before.map(|sent| Response::Forward(responses::sent(sent))).ok_or(error);
            }
        };
        let sending = service.forward(&caller, ask.room, ask.cid, quote, ask.after);
        drop(place);
        Ok(Response::Forward(responses::sent(sending.sent().await.map_err(&fail)?)))
    }
    .boxed()
}

/// Queues a message for its room before this returns.
fn begin(operations: &Operations, caller: &Caller, send: Send) -> ResponseFuture {
    let limits = Arc::clone(&operations.limits);
    let fail = move |error: ServiceError| errors::of_message(Operation::Send, &error, &limits);
    let room = send.room;
    match operations.service.send(caller, room, new_message(send)) {
        Ok(sending) => {
            sending.sent().map(move |sent| Ok(Response::Send(responses::sent(sent.map_err(fail)?)))).boxed()
        }
        Err(error) => ready(Err(fail(error))).boxed(),
    }
}
