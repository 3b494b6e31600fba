//! Carries out requests: translates the client API's types to calls of the service, and the results back.
//! Each operation has one handler; the table in [`madang_protocol::operation`] names it.
//!
//! HTTP requests come through [`Dispatch`] with a token. A WebSocket session has checked its token when it
//! connected, and calls [`Operations::run`]. Deliberately absent: decisions. Everything but translation
//! belongs to the service.

mod access;
mod accounts;
mod buttons;
mod dispatch;
mod errors;
mod files;
mod history_page;
mod live;
mod message_content;
mod messages;
mod notifications;
mod own_messages;
mod people;
mod polls;
mod presence;
mod reading;
mod responses;
pub(crate) mod room_settings;
mod saved;
mod search;
mod sending;
mod server;
mod tunables;
mod web_previews;
mod webhooks;

use madang_protocol::Operation;
use madang_protocol::fields::PageLimit;
use madang_protocol::operation::AnswerSize;

pub use dispatch::{OperationParts, Operations};
pub(crate) use files::{file_error, uploaded};
pub use notifications::{notification as notification_answer, room_notify as room_notify_answer};
pub use people::contact_state;
pub use presence::{my_presence as my_presence_answer, presence as presence_answer};
pub use reading::read_mark as read_mark_answer;

pub use responses::{event as event_answer, room as room_answer};
pub use room_settings::until_ms as until_answer;

#[cfg(doc)]
use crate::dispatch::Dispatch;

/// The number of items on a page: what the client asks for, or the default in the table of operations.
fn page_items<const MAX: u32>(operation: Operation, asked: Option<PageLimit<MAX>>) -> usize {
    let usual = match operation.answer_size() {
        AnswerSize::Pages(items) => items,
        AnswerSize::Small | AnswerSize::Large => 1,
    };
    usize::try_from(asked.map_or(usual, PageLimit::get)).unwrap_or(usize::MAX)
}
