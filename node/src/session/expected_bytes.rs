//! Tracks how many bytes a command causes to be sent to its own client: the response and, for messages, the
//! event. They count as expected until both are in the client's queue, so a client's own commands never
//! overflow its queue.

use std::time::Duration;

use madang_actors::session::hub::Hubs;
use madang_model::id::RoomId;
use madang_protocol::operation::AnswerSize;
use madang_protocol::{ApiError, ClientCommand, IncomingObject, InvalidCommand, Request, Response};

use super::machine::AfterAnswer;

/// Shorter messages only count until they are answered: even with the most commands in flight they do not fill
/// a queue.
const LONG_BYTES: u32 = 2 * 1024;
/// How often to check whether the event has been pushed.
const LOOKS_EVERY: Duration = Duration::from_millis(10);
/// The highest number of checks. In a hot room events are pushed together within about a second, or not at all.
const LOOKS_MAX: usize = 100;

/// The output that one command causes.
#[derive(Debug, Clone, Copy)]
pub(super) struct ExpectedOutput {
    /// The room in which its event is logged, if it is a message.
    room: Option<RoomId>,
    /// The expected bytes.
    pub(super) bytes: u32,
    /// Whether the response waits while the client does not read. Pages have already waited before they were
    /// read. The last response of a session does not wait, since nothing would check it afterwards.
    pub(super) waits: bool,
}

/// Parses an object from the client. For a forward it adds the longest text, since the text is not in the
/// command. `keeps` says whether the request's text is needed too.
pub(super) fn read(
    text: &str,
    text_bytes_max: usize,
    keeps: impl FnOnce(&Request) -> bool,
) -> Result<IncomingObject, InvalidCommand> {
    let mut object = IncomingObject::parse_keeping(text, keeps);
    if let Ok(IncomingObject::Command(ClientCommand { request: Request::Forward(_), bytes, .. })) =
        &mut object
    {
        *bytes += text_bytes_max;
    }
    object
}

impl ExpectedOutput {
    /// The output of a command with `bytes` expected bytes.
    pub(super) fn of(request: &Request, bytes: u32, then: AfterAnswer) -> Self {
        let room = match request {
            Request::Send(send) => Some(send.room),
            Request::Forward(forward) => Some(forward.room),
            Request::Edit(edit) => Some(edit.room),
            Request::SecretSend(send) => Some(send.room),
            _ => None,
        };
        let waits = then == AfterAnswer::Continue && request.operation().answer_size() == AnswerSize::Small;
        Self { room, bytes, waits }
    }

    /// The room and seq of the event that belongs to this response.
    fn event(self, answer: &Result<Response, ApiError>) -> Option<(RoomId, u64)> {
        Some((self.room?, answer.as_ref().ok()?.summary().seq?))
    }

    /// Waits until the event that belongs to this response was pushed on this thread.
    pub(super) async fn wait_until_pushed(self, answer: &Result<Response, ApiError>, hubs: &Hubs) {
        let Some((room, seq)) = self.event(answer) else { return };
        for _ in 0..LOOKS_MAX {
            if self.bytes < LONG_BYTES || hubs.local().is_through(room, seq) {
                return;
            }
            tokio::time::sleep(LOOKS_EVERY).await;
        }
    }
}
