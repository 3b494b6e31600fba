//! Encodes events as frames and offers them to the hubs.

use std::sync::Arc;

use bytes::Bytes;
use madang_model::id::{RoomId, ShardId};
use madang_model::row::EventBody;
use madang_rules::event::{EventRun, RoomEvent};

use super::machine::{OfferOutcome, Sink};
use crate::session::feed_position::FeedPos;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{ChangeWatches, Deliver, DeliveryPace, HubId, HubRef, Hubs, Logged, Receivers};
use crate::session::shed::ShedClass;

/// Encodes each event once, for all hubs.
pub(super) struct HubSink<'a> {
    hubs: &'a Hubs,
    known: Arc<[HubRef]>,
    encoder: &'a dyn FrameEncoder,
    shard: ShardId,
    last: Option<EncodedEvent>,
}

struct EncodedEvent {
    room: RoomId,
    seq: u64,
    shape: EventShape,
    frame: Bytes,
}

/// What is sent for an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum EventShape {
    /// The event itself.
    Whole,
    /// Only the newest seq of the room's log.
    Head,
}

impl<'a> HubSink<'a> {
    pub(super) fn new(hubs: &'a Hubs, encoder: &'a dyn FrameEncoder, shard: ShardId) -> Self {
        Self { hubs, known: hubs.all(), encoder, shard, last: None }
    }

    /// Sends a frame that is not logged to the room's members. A full hub misses it.
    pub(super) fn send_to_members(&mut self, hub: HubId, room: RoomId, frame: &Bytes) {
        self.send_to(Receivers::Members, hub, room, frame);
    }

    /// Sends a frame that is not logged to these receivers. A full hub misses it.
    pub(super) fn send_to(&mut self, to: Receivers, hub: HubId, room: RoomId, frame: &Bytes) {
        if let Some(hub) = self.hub(hub) {
            let _ = hub.try_deliver(Deliver {
                room,
                logged: None,
                frame: frame.clone(),
                pace: DeliveryPace::AtOnce,
                to,
            });
        }
    }

    /// Offers a head instead of these events. Returns whether the hub has taken it.
    pub(super) fn offer_head(&mut self, hub: HubId, run: EventRun) -> bool {
        let logged = Some(Logged { seq: run.seq, at: FeedPos { shard: self.shard, pos: run.pos } });
        let frame = self.encoder.head(&run.room, run.seq);
        // At once, or the next event would replace it.
        let head = Deliver { room: run.room, logged, frame, pace: DeliveryPace::AtOnce, to: Receivers::All };
        self.hub(hub).is_some_and(|hub| hub.try_deliver(head).is_ok())
    }

    /// Reads the list of hubs again for an unknown id: a hub that has just started may listen already, and
    /// must not count as gone.
    fn hub(&mut self, id: HubId) -> Option<&HubRef> {
        if self.known.iter().all(|hub| hub.id() != id) {
            self.known = self.hubs.all();
        }
        self.known.iter().find(|hub| hub.id() == id)
    }

    fn frame(&mut self, event: &RoomEvent, shape: EventShape) -> Bytes {
        match &self.last {
            Some(last) if last.room == event.room && last.seq == event.seq && last.shape == shape => {
                last.frame.clone()
            }
            _ => {
                let frame = match shape {
                    EventShape::Whole => self.encoder.event(event),
                    EventShape::Head => self.encoder.head(&event.room, event.seq),
                };
                self.last =
                    Some(EncodedEvent { room: event.room, seq: event.seq, shape, frame: frame.clone() });
                frame
            }
        }
    }

    /// What is sent for an event and how soon, depending on how much the room is shed.
    fn shape(&self, event: &RoomEvent) -> (EventShape, DeliveryPace) {
        let taken = self.hubs.levels().taken(&event.room);
        let is_left_out =
            taken.has(ShedClass::Heads) || taken.has(ShedClass::Reactions) && only_counts(&event.row.body);
        match (is_left_out, taken.has(ShedClass::Coalesced)) {
            (true, _) => (EventShape::Head, DeliveryPace::Head),
            (false, true) => (EventShape::Whole, DeliveryPace::Gathered),
            (false, false) => (EventShape::Whole, DeliveryPace::AtOnce),
        }
    }
}

impl Sink for HubSink<'_> {
    fn offer(&mut self, hub: HubId, event: &Arc<RoomEvent>) -> OfferOutcome {
        let (shape, pace) = self.shape(event);
        let frame = self.frame(event, shape);
        let shard = self.shard;
        let to = receivers(&event.row.body, shape);
        let Some(hub) = self.hub(hub) else { return OfferOutcome::Gone };
        let at = FeedPos { shard, pos: event.row.pos };
        let logged = Some(Logged { seq: event.seq, at });
        if hub.try_deliver(Deliver { room: event.room, logged, frame, pace, to }).is_err() {
            return OfferOutcome::Full;
        }
        // The user's own shard says it too, but that may take any time.
        if let Some(user) = event.row.removed_user() {
            hub.leave_user(user, event.room, event.seq);
        }
        if let Some(change) = event.watch_change() {
            hub.change_watches(ChangeWatches { room: event.room, seq: event.seq, change });
        }
        OfferOutcome::Yes
    }
}

/// Watchers skip what is about members. They also skip a count that is shed, or all of them would read the log for it.
fn receivers(body: &EventBody, shape: EventShape) -> Receivers {
    let is_skipped = body.is_about_members() || (shape == EventShape::Head && only_counts(body));
    if is_skipped { Receivers::Members } else { Receivers::All }
}

/// Whether an event only changes a displayed number: of reactions, votes or members.
fn only_counts(body: &EventBody) -> bool {
    matches!(body, EventBody::Reacted { .. } | EventBody::Voted { .. } | EventBody::Joined | EventBody::Left)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::hub::HubOptions;
    use crate::tests::fake_cluster::{event, user};
    use crate::tests::fake_encoder::Words;
    use crate::tests::test_node::run;

    #[test]
    fn votes_are_shed_with_reactions_but_the_end_of_a_poll_is_not() {
        assert!(only_counts(&EventBody::Voted { target: 1, answers: None, counts: vec![1], voters: 1 }));
        assert!(!only_counts(&EventBody::PollEnded { target: 1 }));
    }

    #[test]
    fn a_hub_that_started_meanwhile_is_found_and_one_that_never_was_is_gone() {
        run(async {
            let hubs = Hubs::new(HubOptions::default(), None);
            let mut sink = HubSink::new(&hubs, &Words, ShardId(0));
            let event = event(RoomId([1; 16]), 1, &user("minji"), "hi");
            let started = hubs.local().hub().id();
            assert_eq!(sink.offer(started, &event), OfferOutcome::Yes);
            assert_eq!(sink.offer(HubId(7), &event), OfferOutcome::Gone);
        });
    }
}
