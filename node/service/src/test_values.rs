//! Values and checks for the tests of this crate.

use std::sync::Arc;

use madang_actors::runtime::wire;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{EventBody, EventRow};
use madang_rules::event::RoomEvent;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub(crate) fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

/// A message, in a room that has only messages.
pub(crate) fn event(room: RoomId, seq: u64, user: &UserId, text: &str) -> Arc<RoomEvent> {
    let body = EventBody::Message { cid: Cid::parse("c").unwrap(), text: text.to_owned(), extra: None };
    let row =
        EventRow { at_ms: 0, user: user.clone(), pos: seq, messages: seq, body, messages_in_threads: 0 };
    Arc::new(RoomEvent::new(room, seq, row))
}

/// Asserts that a message between nodes has these bytes, given in hexadecimal, and is decoded from them.
#[track_caller]
pub(crate) fn check<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(
    message: &T,
    golden: &str,
) {
    let bytes = wire::write(message).unwrap();
    assert_eq!(bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>(), golden, "{message:?}");
    assert_eq!(&wire::read::<T>(&bytes).unwrap(), message);
}
