//! Encodes the events that a resumed session missed as pushes.

use bytes::Bytes;
use madang_protocol::Push;
use madang_service::service::{MissedEvents, ResumeLimits, Resumed, responses};

use super::frame_encoder::encode;
use crate::forwarding::wire::EncodedResume;

/// The most that a session may have missed whose frames may have `bytes_max` together.
pub(crate) fn limits(bytes_max: usize) -> ResumeLimits {
    let limits = ResumeLimits::default();
    ResumeLimits { bytes_max: limits.bytes_max.min(bytes_max), ..limits }
}

pub(crate) fn encoded(resumed: Resumed, bytes_max: usize) -> EncodedResume {
    match resumed {
        Resumed::Missed(mut missed) => {
            let (told, ended_stays) = (missed.told.clone(), std::mem::take(&mut missed.ended_stays));
            EncodedResume::Missed { frames: frames(missed, bytes_max), told, ended_stays }
        }
        Resumed::Limited => EncodedResume::Limited,
        Resumed::Reset => EncodedResume::Reset,
    }
}

/// The frames of all pushes; `None` if they exceed `bytes_max` together. A client that gets more than its queue
/// holds is closed and would come back for the same events, so the encoded length counts.
fn frames(missed: MissedEvents, bytes_max: usize) -> Option<Vec<Bytes>> {
    let mut left = bytes_max;
    let frames = pushes(missed).map(|push| {
        let frame = encode(&push);
        left = left.checked_sub(frame.len())?;
        Some(frame)
    });
    frames.collect()
}

/// The changes of the room list first, then the events and heads of the rooms.
fn pushes(missed: MissedEvents) -> impl Iterator<Item = Push> {
    let MissedEvents { removed, added, events, heads, sections, .. } = missed;
    let removed = removed.into_iter().map(|room| Push::RoomRemoved { room });
    let added = added.into_iter().map(|view| Push::RoomAdded(responses::room(view)));
    let events = events.into_iter().map(|event| Push::Event(responses::event(&event)));
    let heads = heads.into_iter().map(|(room, last_seq)| Push::Head { room, last_seq });
    removed.chain(added).chain(sections.map(|row| Push::Sections(row.into()))).chain(events).chain(heads)
}
