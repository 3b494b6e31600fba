//! The handlers of messages: history, edits, reactions, pins, threads, mentions and receipts.

use madang_cluster::LogPage;
use madang_model::row;
use madang_model::row::{EditedTo, Mentions, Switch, VersionRow};
use madang_protocol::Operation;
use madang_protocol::messages::{History, Page, Sent, annotations as json};
use madang_protocol::people::{MarkReceived, Receipt, Receipts, ReceivedMark};
use madang_protocol::rooms::InRoom;
use madang_rules::event::RoomEvent;
use madang_service::service::caller::Caller;
use madang_service::service::{MentionPage, MessageAt, MyReactions, PinPage, ReactionPage, ServiceError};

use super::dispatch::Operations;
use super::message_content::{content_shown, mentions_asked};
use super::{history_page, page_items, responses};

pub(super) async fn history(
    operations: &Operations,
    caller: &Caller,
    ask: History,
) -> Result<Page, ServiceError> {
    let asked = page_items(Operation::History, ask.limit);
    // The default is never more than the operator allows. A client that asks for more gets an error.
    let items =
        if ask.limit.is_some() { asked } else { asked.min(operations.service.options().history_page_max) };
    let wanted = history_position(&ask);
    Ok(history_page::page(&operations.service.history(caller, ask.room, wanted, items).await?, wanted))
}

pub(super) async fn edit(
    operations: &Operations,
    caller: &Caller,
    ask: json::Edit,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    let mentions = ask.mentions.map_or_else(Mentions::default, mentions_asked);
    let to = EditedTo { text: ask.text, data: ask.data, mentions, live: None };
    Ok(responses::sent(operations.service.edit(caller, at, ask.cid, to).await?))
}

pub(super) async fn delete(
    operations: &Operations,
    caller: &Caller,
    ask: json::AtMessage,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    Ok(responses::sent(operations.service.delete(caller, at).await?))
}

pub(super) async fn edits(
    operations: &Operations,
    caller: &Caller,
    ask: json::AtMessage,
) -> Result<json::Edits, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    Ok(edit_versions(operations.service.edits(caller, at).await?))
}

pub(super) async fn react(
    operations: &Operations,
    caller: &Caller,
    ask: json::React,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    Ok(responses::sent(operations.service.react(caller, at, ask.emoji, on_unless_false(ask.on)).await?))
}

pub(super) async fn reactions(
    operations: &Operations,
    caller: &Caller,
    ask: json::ReactionsPage,
) -> Result<json::Reactions, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    let items = page_items(Operation::Reactions, ask.limit);
    Ok(reaction_page(operations.service.reactions(caller, at, ask.emoji, items, ask.next.as_deref()).await?))
}

pub(super) async fn pin(
    operations: &Operations,
    caller: &Caller,
    ask: json::Pin,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    Ok(responses::sent(operations.service.pin(caller, at, on_unless_false(ask.on)).await?))
}

pub(super) async fn pins(
    operations: &Operations,
    caller: &Caller,
    ask: json::PinsPage,
) -> Result<json::Pins, ServiceError> {
    let items = page_items(Operation::Pins, ask.limit);
    Ok(pin_page(operations.service.pins(caller, ask.room, items, ask.next.as_deref()).await?))
}

pub(super) async fn thread(
    operations: &Operations,
    caller: &Caller,
    ask: json::ThreadPage,
) -> Result<Page, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    let items = page_items(Operation::Thread, ask.limit);
    let wanted = thread_position(&ask);
    Ok(history_page::page(&operations.service.thread(caller, at, wanted, items).await?, wanted))
}

pub(super) async fn mentions(
    operations: &Operations,
    caller: &Caller,
    ask: json::MentionsPage,
) -> Result<json::MentionList, ServiceError> {
    let items = page_items(Operation::Mentions, ask.limit);
    Ok(mention_page(operations.service.mentions(caller, items, ask.next.as_deref()).await?))
}

pub(super) async fn mark_received(
    operations: &Operations,
    caller: &Caller,
    ask: MarkReceived,
) -> Result<ReceivedMark, ServiceError> {
    let received_seq = operations.service.mark_received(caller, ask.room, ask.seq).await?;
    Ok(ReceivedMark { received_seq })
}

pub(super) async fn receipts(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<Receipts, ServiceError> {
    let receipts = operations.service.receipts(caller, ask.room).await?.into_iter().map(|receipt| Receipt {
        user: receipt.user,
        read_seq: receipt.read_seq,
        received_seq: receipt.received_seq,
    });
    Ok(Receipts { receipts: receipts.collect() })
}

fn history_position(ask: &History) -> LogPage {
    match (ask.before, ask.after, ask.around) {
        (Some(seq), ..) => LogPage::Before(seq),
        (None, Some(seq), _) => LogPage::After(seq),
        (None, None, Some(seq)) => LogPage::Around(seq),
        (None, None, None) => LogPage::Newest,
    }
}

/// Absent means on.
fn on_unless_false(on: Option<bool>) -> Switch {
    if on == Some(false) { Switch::Off } else { Switch::On }
}

fn thread_position(ask: &json::ThreadPage) -> LogPage {
    match (ask.before, ask.after) {
        (Some(seq), _) => LogPage::Before(seq),
        (None, Some(seq)) => LogPage::After(seq),
        (None, None) => LogPage::Newest,
    }
}

fn edit_versions(versions: Vec<VersionRow>) -> json::Edits {
    let version = |row: VersionRow| json::Version {
        at_ms: row.at_ms,
        text: row.text,
        content: content_shown(row.content),
    };
    json::Edits { versions: versions.into_iter().map(version).collect() }
}

fn reaction_page(page: ReactionPage) -> json::Reactions {
    let reaction = |(emoji, user, at_ms)| json::Reaction { emoji, user, at_ms };
    json::Reactions { reactions: page.reactions.into_iter().map(reaction).collect(), next: page.next }
}

fn pin_page(page: PinPage) -> json::Pins {
    let PinPage { pins, mine, next } = page;
    let pin = |(event, pin): (std::sync::Arc<RoomEvent>, row::Pin)| json::PinnedMessage {
        event: responses::event_for(&event, &mine),
        user: pin.user,
        at_ms: pin.at_ms,
    };
    json::Pins { pins: pins.into_iter().map(pin).collect(), next }
}

fn mention_page(page: MentionPage) -> json::MentionList {
    let nobody = MyReactions::new();
    let mentions = page.events.iter().map(|event| responses::event_for(event, &nobody)).collect();
    json::MentionList {
        mentions,
        next: page.next,
        stale: page.completeness.is_stale(),
        partial: page.completeness.is_partial(),
    }
}
