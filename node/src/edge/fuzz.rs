//! What `make fuzz` does with the headers of WebSocket frames.

use madang_actors::session::outbound::Close;

use super::frame_guard::{EndedFrame, Guard};
use super::handler::WebSocketProtocol;

const MESSAGE_BYTES_MAX: usize = 1_000;

/// The guard ends the same frames, and closes for the same reason, however the network cuts the bytes.
pub fn websocket_frames(bytes: &[u8]) {
    for protocol in [WebSocketProtocol::Madang, WebSocketProtocol::Stomp { subprotocol: None }] {
        assert_eq!(pass(bytes, bytes.len().max(1), protocol), pass(bytes, 1, protocol));
    }
}

fn pass(bytes: &[u8], piece: usize, protocol: WebSocketProtocol) -> (Vec<EndedFrame>, Option<Close>) {
    let (mut guard, mut ended) = (Guard::new(MESSAGE_BYTES_MAX, protocol), Vec::new());
    for mut piece in bytes.chunks(piece) {
        while !piece.is_empty() {
            match guard.pass(piece) {
                Ok(passed) => {
                    assert!((1..=piece.len()).contains(&passed.bytes), "no progress");
                    ended.extend(passed.ends);
                    piece = piece.get(passed.bytes..).unwrap_or_default();
                }
                Err(close) => return (ended, Some(close)),
            }
        }
    }
    (ended, None)
}
