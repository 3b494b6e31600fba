//! Reads what a session says, for those who write it in another form: event streams, long polls and STOMP.

use std::convert::Infallible;
use std::task::{Context, Poll};

use madang_actors::session::outbound::Close;

use crate::edge::{SessionLink, frame};

/// What a session said.
#[derive(Debug, PartialEq, Eq)]
pub enum SessionOutput {
    /// Some objects.
    Objects,
    /// Nothing more comes.
    Closed(Close),
}

/// Hands each object that waits on the link to `take`, pings (`{}`) too.
pub fn poll_heard(link: &SessionLink, cx: &Context<'_>, mut take: impl FnMut(&[u8])) -> Poll<SessionOutput> {
    let outbound = link.outbound();
    outbound.register(cx);
    let taken = outbound.write_batch(|frames| {
        for frames in frames {
            let lines = frame::texts(frames).flat_map(|text| text.split(|byte| *byte == b'\n'));
            lines.filter(|line| !line.is_empty()).for_each(&mut take);
        }
        Ok::<_, Infallible>(frames.iter().map(|frames| frames.len()).sum())
    });
    match taken {
        Some(_) => Poll::Ready(SessionOutput::Objects),
        None if outbound.is_open() => Poll::Pending,
        None => Poll::Ready(SessionOutput::Closed(outbound.closing().unwrap_or(Close::INTERNAL))),
    }
}
