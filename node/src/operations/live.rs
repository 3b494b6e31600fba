//! The handlers of messages that are written live. The service asks the content filter about their text, since only it
//! has the parts together.

use madang_model::row;
use madang_protocol::accounts::Empty;
use madang_protocol::messages::Sent;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::messages::live::{AppendPart, FinishMessage, LiveState, PartAppended, TextSoFar};
use madang_service::service::caller::Caller;
use madang_service::service::{LiveEnding, MessageAt, ServiceError};

use super::dispatch::Operations;
use super::message_content::custom_asked;
use super::{buttons, responses};

pub(super) async fn append(
    operations: &Operations,
    caller: &Caller,
    ask: AppendPart,
) -> Result<PartAppended, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    let appended = operations.service.append(caller, at, ask.offset, ask.text).await?;
    Ok(PartAppended { length: appended.length, stop_asked: appended.stop_asked })
}

pub(super) async fn finish(
    operations: &Operations,
    caller: &Caller,
    ask: FinishMessage,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    let ending = LiveEnding {
        offset: ask.offset,
        text: ask.text.unwrap_or_default(),
        buttons: buttons::asked(ask.buttons),
        custom: ask.custom.map(custom_asked),
    };
    Ok(responses::sent(operations.service.finish(caller, at, ending).await?))
}

pub(super) async fn text(
    operations: &Operations,
    caller: &Caller,
    ask: AtMessage,
) -> Result<TextSoFar, ServiceError> {
    let now = operations.service.live_text(caller, MessageAt { room: ask.room, seq: ask.seq }).await?;
    let length = u64::try_from(now.text.len()).unwrap_or(u64::MAX);
    Ok(TextSoFar { text: now.text, length, live: state(now.live) })
}

pub(super) async fn ask_to_stop(
    operations: &Operations,
    caller: &Caller,
    ask: AtMessage,
) -> Result<Empty, ServiceError> {
    operations.service.ask_to_stop(caller, MessageAt { room: ask.room, seq: ask.seq }).await?;
    Ok(Empty {})
}

pub(super) fn state(state: row::LiveState) -> LiveState {
    match state {
        row::LiveState::Writing => LiveState::Writing,
        row::LiveState::Finished => LiveState::Finished,
        row::LiveState::Stopped => LiveState::Stopped,
        row::LiveState::Abandoned => LiveState::Abandoned,
    }
}
